/* output.c - many machines have worked on it, and the output is that of one. */
#include "judge/lab/claims.h"
#include "judge/play/kit.h"

/* 7 and 7.0 are one number. */
static bool same(const json_t *a, const json_t *b)
{
	int64_t x, y;
	if (json_whole(a, &x) && json_whole(b, &y))
		return x == y;
	if (!json_is_array(a) || !json_is_array(b) || json_array_size(a) != json_array_size(b))
		return json_equal(a, b);
	for (size_t i = 0; i < json_array_size(a); i++)
		if (!same(json_array_get(a, i), json_array_get(b, i)))
			return false;
	return true;
}

/* A greater number, or a longer list. */
static bool is_more(const json_t *a, const json_t *b)
{
	int64_t x, y;
	return json_whole(a, &x) && json_whole(b, &y) ? x > y : json_array_size(a) > json_array_size(b);
}

/* A list of the same things in another order. */
static bool is_mixed(const json_t *a, const json_t *b)
{
	for (size_t i = 0; i < json_array_size(b); i++) {
		size_t at = 0;
		while (at < json_array_size(a) && !same(json_array_get(a, at), json_array_get(b, i)))
			at++;
		if (at == json_array_size(a))
			return false;
	}
	return json_is_array(a) && json_array_size(a) == json_array_size(b);
}

/* "\"kalo\": 7" */
static const char *say_result(struct play *p, const char *name, const json_t *value)
{
	json_t *text = json_string(name);
	struct buf b = BUF_EMPTY;
	json_print(&b, text);
	buf_str(&b, ": ");
	json_print(&b, value);
	const char *said = play_quote(p, buf_as_slice(&b));
	buf_done(&b);
	json_decref(text);
	return said;
}

struct wrong {
	const char *name; /* the first one; borrowed */
	size_t n;
};

/* Results of `a` that `b` has not, or has in another way. */
static struct wrong differences(const json_t *a, const json_t *b, bool only_missing)
{
	struct wrong w = { NULL, 0 };
	void *at = json_object_iter((json_t *)(uintptr_t)a);
	for (; at; at = json_object_iter_next((json_t *)(uintptr_t)a, at)) {
		const json_t *other = json_get(b, json_object_iter_key(at));
		if (other && (only_missing || same(json_object_iter_value(at), other)))
			continue;
		w.name = w.n++ ? w.name : json_object_iter_key(at);
	}
	return w;
}

static const char *say_others(struct play *p, const struct wrong *w, const char *what)
{
	return w->n == 1 ? "" : play_text(p, "; %zu more %s wrong", w->n - 1, w->n == 2 ? play_text(p, "%s is", what) :
		play_text(p, "%ss are", what));
}

static const char *say_value(struct play *p, const json_t *value)
{
	struct buf b = BUF_EMPTY;
	json_print(&b, value);
	const char *said = play_quote(p, buf_as_slice(&b));
	buf_done(&b);
	return said;
}

/* The property is named after the request, as in "correct count" and "correct index". */
void need_output(struct play *p, const struct op *op, const struct output *o)
{
	static const char rule[] = "Correct output: the result matches a sequential run";
	const char *property = play_text(p, "correct %s", op->f);
	const json_t *seen = json_get(play_answer(p, op), o->key);
	struct wrong odd = differences(seen, o->right, true), wrong = differences(o->right, seen, false);
	if (odd.n)
		FAIL_OPS(p, OPS(op), .rule = rule, .kind = FINDING_SAFETY,
			.expected = play_text(p, "only the %zu %ss that occur in the input", json_object_size(o->right), o->what),
			.seen = play_text(p, "%s returned %s%s", play_node_name(p, op->node),
				say_result(p, odd.name, json_get(seen, odd.name)), say_others(p, &odd, o->what)),
			.hint = o->if_odd,
			.property = property, .subject = SUBJECT(o->what, odd.name, op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "returned it") });
	if (wrong.n && !json_get(seen, wrong.name))
		FAIL_OPS(p, OPS(op), .rule = rule, .expected = say_result(p, wrong.name, json_get(o->right, wrong.name)),
			.seen = play_text(p, "this %s is missing%s", o->what, say_others(p, &wrong, o->what)), .hint = o->if_missing,
			.kind = FINDING_SAFETY,
			.property = property, .subject = SUBJECT(o->what, wrong.name, op->call_seq),
			.claims = { CLAIM_LACKS(op->return_seq, "left it out") });
	if (!wrong.n)
		return;
	const json_t *is = json_get(seen, wrong.name), *should = json_get(o->right, wrong.name);
	FAIL_OPS(p, OPS(op), .rule = rule, .kind = FINDING_SAFETY, .expected = say_result(p, wrong.name, should),
		.seen = play_text(p, "%s returned %s%s", play_node_name(p, op->node), say_result(p, wrong.name, is),
			say_others(p, &wrong, o->what)),
		.hint = is_more(is, should) ? o->if_more : is_mixed(is, should) ? o->if_mixed : o->if_wrong,
		.property = property, .subject = SUBJECT(o->what, wrong.name, op->call_seq),
		.claims = { CLAIM_WRONG(op->return_seq, play_text(p, "returned %s", say_value(p, is))) });
}
