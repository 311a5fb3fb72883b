#include "number_doubt.h"

#include "judge/lab/query.h"
#include "judge/play/kit.h"
#include "scenario/run_command.h"
#include "trace/field.h"

static bool has_inexact_number(struct slice value)
{
	struct slice key, inner;
	int64_t number;
	if (value.n < strlen("9007199254740992"))
		return false;
	for (size_t pos = 0; value.s[0] == '{' && json_member_next(value, &pos, &key, &inner);)
		if (has_inexact_number(inner))
			return true;
	for (size_t pos = 0; value.s[0] == '[' && json_item_next(value, &pos, &inner);)
		if (has_inexact_number(inner))
			return true;
	return strchr("-123456789", value.s[0]) && (!slice_int(value, &number) || !number_is_exact(number));
}

static bool takes_any_value(const struct live_check *check, struct slice field)
{
	for (struct slice rest = slice_of(check->any_values ? check->any_values : ""); rest.n;)
		if (slice_eq(line_take_word(&rest), field))
			return true;
	return false;
}

bool number_is_in_doubt(const struct live_check *check, const struct op *request)
{
	struct slice field, value;
	for (size_t pos = 0; json_member_next(request->request, &pos, &field, &value);)
		if (has_inexact_number(value) && !takes_any_value(check, field))
			return true;
	return false;
}

/* The body of the client's request that this event is, or answers; empty for any other event. */
static struct slice request_at(const struct play *p, uint64_t seq)
{
	const struct trace *t = play_trace(p);
	const struct event *e = seq && seq <= trace_count(t) ? trace_at(t, seq) : NULL;
	if (e && e->kind == EVENT_REPLY)
		e = trace_request(t, e);
	return e && e->kind == EVENT_CALL ? trace_body(t, e) : SLICE_NONE;
}

/* The finding cites requests, and they all have other keys than this one. Two large keys may be the same to a node. */
static bool is_about_other_keys(const struct play *p, const char *field, const struct finding *f, const struct op *op)
{
	struct slice key = field_value(op->request, field);
	bool cites_request = false;
	for (size_t i = 0; key.s && i < ARRAY_LEN(f->evidence) + ARRAY_LEN(f->claims); i++) {
		size_t claim = i - ARRAY_LEN(f->evidence);
		struct slice cited = request_at(p, i < ARRAY_LEN(f->evidence) ? f->evidence[i] : f->claims[claim].seq);
		if (!cited.n)
			continue;
		struct slice other = field_value(cited, field);
		bool are_large = has_inexact_number(key) && has_inexact_number(other);
		if (!other.s || fields_same(cited, op->request, field) || are_large)
			return false;
		cites_request = true;
	}
	return cites_request;
}

const struct op *number_doubt_find(struct play *p, const struct live_check *check, const struct finding *f)
{
	FOR_OPS(op, p, NULL) {
		if (op->status == OP_FAILED || op->status == OP_SKIPPED || !number_is_in_doubt(check, op))
			continue;
		if (!check->key || !is_about_other_keys(p, check->key, f, op))
			return op;
	}
	return NULL;
}
