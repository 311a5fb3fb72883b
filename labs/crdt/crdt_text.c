/* crdt_text.c - a replicated list, checked against the weak list specification (Attiya et al. 2016): a reply has the
 * words that its node knows to be inserted and not deleted, an edit happens at its index, and no two replies order two
 * words differently.
 *
 * A test's words are "w1", "w2", ... An edit has its index in op->key, and an insert its word's number in op->value. */
#include "crdt.h"

#include "calls.h"
#include "op_claims.h"
#include "scene.h"
#include "swarm.h"

/* --- clients --- */

void text_next_edit(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	enum { INSERT, DELETE, READ };
	static const unsigned weights[] = { 5, 3, 2 };
	struct crdt_run *run = PLAY_STATE(p, struct crdt_run);
	int type = swarm_operation(p, rng, weights, ARRAY_LEN(weights));
	size_t span = swarm_option(p, "edits at the start") ? 2 : run->length + 2;
	op->key = (int64_t)(rng_unit(rng) * (double)span);
	if (op->key > (int64_t)run->length && rng_below(rng, 2))
		op->key = INT64_C(1) << 32;
	if (type == INSERT) {
		op->value = ++run->updates;
		buf_printf(body, "{\"type\":\"insert\",\"index\":%lld,\"word\":\"w%lld\"}", (long long)op->key,
			(long long)op->value);
	} else if (type == DELETE) {
		buf_printf(body, "{\"type\":\"delete\",\"index\":%lld}", (long long)op->key);
	} else {
		buf_str(body, CRDT_READ);
	}
}

void text_each(struct play *p, const struct op *op)
{
	if (op->status == OP_OK)
		PLAY_STATE(p, struct crdt_run)->length = json_array_size(crdt_value(p, op));
}

/* --- one reply --- */

enum { SHOWN = 1, DELETED = 2 };

/* What an acknowledged operation saw. For a delete, that includes the deleted word. */
struct view {
	const struct op *op;
	size_t *words, n;
	size_t deleted; /* by this operation; 0: none */
	uint8_t *fate;  /* by word: what this operation, or one that it certainly saw, has SHOWN or DELETED */
};

struct text {
	struct play *play;
	size_t words;              /* 1 + the number of inserts */
	const struct op **insert;  /* by word */
	struct view *views;
	size_t n, unknown_deletes; /* deletes without a reply, which may have removed any word */
	const struct op **before;  /* [a * words + b]: a reply in which a precedes b; or NULL */
};

/* 0: it has none. */
static int64_t number_of(struct play *p, const char *word)
{
	int64_t number;
	if (play_is_live(p))
		return live_index_of(p, word) + 1;
	return *word == 'w' && slice_int(slice_of(word + 1), &number) ? number : 0;
}

static const char *say_word(struct play *p, size_t word)
{
	return play_is_live(p) ? play_quote(p, slice_of(live_text_at(p, (int64_t)word - 1))) : play_text(p, "w%zu", word);
}

static size_t word_number(const struct text *t, const struct op *op, const json_t *word)
{
	const char *s = json_string_value(word);
	int64_t number = s ? number_of(t->play, s) : 0;
	if (number < 1 || number >= (int64_t)t->words ||
		!t->insert[number] || t->insert[number]->call_seq > op->return_seq)
		FAIL_OPS(t->play, OPS(op), .rule = "integrity: the text has only words that clients inserted",
			.kind = FINDING_SAFETY, .expected = "only inserted words", .seen = say_answer(t->play, op),
			.hint = "does the reply contain the words themselves, without IDs or tombstones?",
			.lesson_rule = RULE_TEXT_CONTENTS,
			.subject = SUBJECT("word", s && *s ? play_quote(t->play, slice_of(s)) : "?", 0),
			.claims = { CLAIM_WRONG(op->return_seq, "returned it") });
	return (size_t)number;
}

static const char *why_wrong_position(struct play *p, const struct op *op, bool is_beyond)
{
	if (is_beyond && op_is(op, "insert"))
		return "this index is beyond the end. Does such an insert append, even if the index needs 64 bits?";
	if (is_beyond)
		return "this index is beyond the end. Does such a delete change nothing, even if the index needs 64 bits?";
	if (PLAY_STATE(p, struct crdt_run)->has_skew)
		return "the wall clocks differ. Is a new word's ID higher than every ID that its node has received, even from "
			"a node whose clock is ahead?";
	if (op_is(op, "delete"))
		return "which word did the node find at this index? Does the index start at 0 and skip tombstones? Does the "
			"reply have the text as it is after the delete?";
	return play_nodes(p) == 1 ? "after which word did the node insert, and how does it order the siblings there? Does "
		"the index start at 0 and skip tombstones? Do newer siblings come first?" :
		"after which word did the node insert, and how does it order the siblings there? Does the index skip "
		"tombstones? Is a new word's ID higher than those of its siblings from all nodes?";
}

[[noreturn]] static void fail_position(struct play *p, const struct op *op, const char *expected)
{
	bool is_beyond = (size_t)op->key > json_array_size(crdt_value(p, op));
	(play_fail_ops)(p, OPS(op), (struct finding){
		.rule = "list semantics: an edit happens at its index", .expected = expected,
		.seen = play_text(p, "the request was %s, and %s", play_quote(p, op->request), say_answer(p, op)),
		.kind = FINDING_SAFETY, .hint = why_wrong_position(p, op, is_beyond),
		.lesson_rule = is_beyond ? RULE_BEYOND_THE_END : RULE_LIST_SEMANTICS,
		.subject = subject_in_request(p, op, "index"),
		.claims = { CLAIM_WRONG(op->return_seq, play_text(p, "misplaced the %s", op->f)) } });
}
#define fail_position(p, ...) fail_position(CHECK_HERE(p), __VA_ARGS__)

static void restore_deleted(struct text *t, struct view *v)
{
	const json_t *word = json_get(play_answer(t->play, v->op), "word");
	size_t index = (size_t)v->op->key;
	if (!word || json_is_null(word)) {
		if (index < v->n)
			fail_position(t->play, v->op, play_text(t->play, "the word at index %zu is deleted and returned", index));
		return;
	}
	if (index > v->n)
		fail_position(t->play, v->op, "nothing is deleted, because the index is beyond the end");
	v->deleted = word_number(t, v->op, word);
	memmove(v->words + index + 1, v->words + index, (v->n++ - index) * sizeof *v->words);
	v->words[index] = v->deleted;
}

static struct view view_of(struct text *t, const struct op *op)
{
	struct play *p = t->play;
	const json_t *list = crdt_value(p, op);
	if (!call_fits(SLICE("[text]"), list))
		crdt_fail_format(p, op, "a list of strings");
	struct view v = { .op = op, .n = json_array_size(list), .fate = arena_zero(play_arena(p), t->words) };
	v.words = arena_alloc(play_arena(p), (v.n + 1) * sizeof *v.words);
	for (size_t i = 0; i < v.n; i++)
		v.words[i] = word_number(t, op, json_array_get(list, i));
	size_t index = (size_t)op->key < v.n ? (size_t)op->key : v.n - 1;
	if (op_is(op, "insert") && (v.n == 0 || v.words[index] != (size_t)op->value))
		fail_position(p, op, play_text(p, "%s is at index %lld, or last if the text is shorter",
			say_word(p, (size_t)op->value), (long long)op->key));
	if (op_is(op, "delete"))
		restore_deleted(t, &v);
	return v;
}

/* --- which words a reply has --- */

/* Whether the node had itself replied without the word, when it received this request. */
static bool knew_of_delete(const struct text *t, const struct view *v, size_t word)
{
	for (const struct view *own = t->views; own < v; own++)
		if (own->op->node == v->op->node && (own->fate[word] & DELETED) && crdt_certainly_saw(v->op, own->op))
			return true;
	return false;
}

[[noreturn]]
static void fail_unapplied_delete(struct play *p, const struct op *gone, const struct op *read, size_t word)
{
	const char *from = play_node_name(p, gone->node), *to = play_node_name(p, read->node);
	const char *hint = crdt_why_missing(p, gone, read, "what became of this word's tombstone at that node? Is a "
		"tombstone resent until an acknowledgement covers that very update? Does it survive every merge, also where "
		"its word is already known?");
	FAIL_OPS(p, OPS(gone, read), .rule = "convergence: every node applies every delete", .kind = FINDING_LIVENESS,
		.expected = play_text(p, "no %s, once the replicas have had time to synchronize", say_word(p, word)),
		.hint = hint,
		.seen = play_text(p, "%s was gone from %s at %s, but %s still had it at %s", say_word(p, word), from,
			say_time(p, gone->return_ns), to, say_time(p, read->return_ns)),
		.lesson_rule = RULE_CONVERGENCE, .subject = SUBJECT("word", say_word(p, word), 0),
		.claims = { CLAIM(gone->return_seq, "had deleted it"), CLAIM_WRONG(read->return_seq, "still has it") });
}

static void need_not_deleted(struct text *t, const struct view *v, size_t word)
{
	struct play *p = t->play;
	const struct view *earlier = t->views;
	if (!(v->fate[word] & DELETED))
		return;
	while (!(earlier->fate[word] & DELETED) || !crdt_certainly_saw(v->op, earlier->op))
		earlier++;
	if (!knew_of_delete(t, v, word))
		fail_unapplied_delete(p, earlier->op, v->op, word);
	FAIL_OPS(p, OPS(earlier->op, v->op), .rule = "monotonic reads: a deleted word never returns",
		.kind = FINDING_SAFETY, .expected = play_text(p, "no %s", say_word(p, word)),
		.seen = play_text(p, "%s was gone from %s at %s, but %s had it at %s", say_word(p, word),
			play_node_name(p, earlier->op->node),
			say_time(p, earlier->op->return_ns), play_node_name(p, v->op->node), say_time(p, v->op->return_ns)),
		.hint = "does a delete leave a tombstone that reaches every node and survives every merge?",
		.lesson_rule = RULE_TEXT_CONTENTS,
		.subject = SUBJECT("word", say_word(p, word), t->insert[word]->call_seq),
		.claims = { CLAIM(earlier->op->return_seq, "had deleted it"),
			CLAIM_WRONG(v->op->return_seq, "has it again") });
}

static bool may_be_deleted(struct text *t, const struct view *v, size_t word)
{
	for (size_t i = 0; i < t->n; i++)
		if (t->views[i].deleted == word && crdt_possibly_saw(t->play, v->op, t->views[i].op))
			return true;
	return false;
}

[[noreturn]] static void fail_lost(struct text *t, const struct view *v, size_t word)
{
	struct play *p = t->play;
	const struct op *insert = t->insert[word];
	FAIL_OPS(p, OPS(insert, v->op), .rule = "no lost updates: a word stays until it is deleted", .kind = FINDING_SAFETY,
		.expected = play_text(p, "the text has %s", say_word(p, word)),
		.seen = play_text(p, "%s inserted %s at %s, and no delete explains its absence: %s",
			play_node_name(p, insert->node), say_word(p, word), say_time(p, insert->call_ns), crdt_say_value(p, v->op)),
		.hint = crdt_why_missing(p, insert, v->op,
			"what became of this word at the node that lacks it? Does it reach every node, with a unique ID? What "
			"becomes of it when the word before it is deleted?"),
		.lesson_rule = crdt_possibly_saw(p, v->op, insert) ? RULE_TEXT_CONTENTS : RULE_CONVERGENCE,
		.subject = SUBJECT("word", say_word(p, word), insert->call_seq),
		.claims = { CLAIM(insert->call_seq, "got its insert"), CLAIM_LACKS(v->op->return_seq, "lacks it") });
}

/* Also completes the view's `fate`. `present` is scratch space. */
static void check_content(struct text *t, struct view *v, bool *present)
{
	size_t unexplained = 0;
	memset(present, 0, t->words);
	for (const struct view *earlier = t->views; earlier < v; earlier++)
		if (crdt_certainly_saw(v->op, earlier->op))
			for (size_t word = 1; word < t->words; word++)
				v->fate[word] |= earlier->fate[word];
	for (size_t i = 0; i < v->n; i++) {
		size_t word = v->words[i];
		if (present[word])
			FAIL_OPS(t->play, OPS(v->op), .rule = "no duplication: each insert takes effect once",
				.expected = play_text(t->play, "%s appears once, or not at all if this reply deleted it",
					say_word(t->play, word)), .kind = FINDING_SAFETY,
				.seen = say_answer(t->play, v->op), .hint = "is the merge idempotent? Does it recognize a known ID?",
				.lesson_rule = RULE_TEXT_CONTENTS,
				.subject = SUBJECT("word", say_word(t->play, word), t->insert[word]->call_seq),
				.claims = { CLAIM(t->insert[word]->call_seq, "got its insert"),
					CLAIM_WRONG(v->op->return_seq, "has it twice") });
		need_not_deleted(t, v, word);
		if (!v->fate[word])
			need_way(t->play, t->insert[word]->call_seq, v->op->return_seq, "an inserted word");
		present[word] = true;
		v->fate[word] |= SHOWN;
	}
	for (size_t word = 1; word < t->words; word++) {
		if (present[word] || !v->fate[word])
			continue;
		if (!may_be_deleted(t, v, word) && ++unexplained > t->unknown_deletes)
			fail_lost(t, v, word);
		v->fate[word] |= DELETED;
	}
	v->fate[v->deleted] |= DELETED;
}

/* --- their order --- */

/* The word that preceded this one in the reply to its insert; 0 if there is none, or no reply. */
static size_t parent_of(const struct text *t, size_t word)
{
	for (const struct view *v = t->views; v < t->views + t->n; v++)
		for (size_t i = 1; v->op == t->insert[word] && i < v->n; i++)
			if (v->words[i] == word)
				return v->words[i - 1];
	return 0;
}

/* The word was deleted before the reply, and its node had never listed it: it may know only the tombstone. */
static bool knows_only_tombstone(const struct text *t, const struct op *reply, size_t word)
{
	bool is_deleted = false;
	for (const struct view *v = t->views; v < t->views + t->n && v->op->call_seq < reply->return_seq; v++) {
		is_deleted |= v->deleted == word;
		for (size_t i = 0; v->op->node == reply->node && i < v->n; i++)
			if (v->words[i] == word)
				return false;
	}
	return is_deleted;
}

/* A hint about an ancestor of the word that the reply's node may know only as a tombstone; NULL if there is none. */
static const char *why_misplaced(const struct text *t, const struct op *reply, size_t word)
{
	size_t ancestor = word;
	for (size_t depth = 0; depth < t->words && (ancestor = parent_of(t, ancestor)); depth++)
		if (knows_only_tombstone(t, reply, ancestor))
			return play_text(t->play, "the place of %s depends on %s, which was deleted before %s ever listed it. "
				"Does a tombstone keep its own parent, also in messages? If so, ", say_word(t->play, word),
				say_word(t->play, ancestor), play_node_name(t->play, reply->node));
	return NULL;
}

static const char *why_reordered(const struct text *t, const struct op *first, const struct op *second,
	size_t a, size_t b)
{
	const char *tombstone = NULL;
	for (int i = 0; i < 4 && !tombstone && parent_of(t, a) != parent_of(t, b); i++)
		tombstone = why_misplaced(t, i < 2 ? second : first, i % 2 ? a : b);
	return play_text(t->play,
		"%swhat orders two words that were inserted at the same place: their IDs, or their arrival?",
		tombstone ? tombstone : "");
}

static void check_order(struct text *t, const struct view *v)
{
	struct play *p = t->play;
	for (size_t i = 0; i < v->n; i++)
		for (size_t k = i + 1; k < v->n; k++) {
			size_t a = v->words[i], b = v->words[k];
			const struct op *other = t->before[b * t->words + a];
			if (other)
				FAIL_OPS(p, OPS(other, v->op), .rule = "total order: all replicas order any two words the same way",
					.expected = "the order of two words never changes, and is the same on every node",
					.seen = play_text(p, "%s was before %s on %s at %s, but after it on %s at %s",
						say_word(p, b), say_word(p, a),
						play_node_name(p, other->node), say_time(p, other->return_ns), play_node_name(p, v->op->node),
						say_time(p, v->op->return_ns)), .kind = FINDING_SAFETY,
					.hint = why_reordered(t, other, v->op, a, b),
					.lesson_rule = RULE_TOTAL_ORDER,
					.subject = SUBJECT("word", say_word(p, b), t->insert[b]->call_seq),
					.claims = { CLAIM(other->return_seq, play_text(p, "put it before %s", say_word(p, a))),
						CLAIM_WRONG(v->op->return_seq, play_text(p, "put it after %s", say_word(p, a))) });
			t->before[a * t->words + b] = v->op;
		}
}

void text_judge(struct play *p)
{
	struct arena *a = play_arena(p);
	struct crdt_history h = crdt_history(p);
	struct text t = { .play = p, .words = (size_t)PLAY_STATE(p, struct crdt_run)->updates + 1 };
	t.insert = arena_zero(a, t.words * sizeof(struct op *));
	t.before = arena_zero(a, t.words * t.words * sizeof(struct op *));
	t.views = arena_alloc(a, (h.n + 1) * sizeof *t.views);
	for (size_t i = 0; i < h.n; i++) {
		t.insert[h.op[i]->value] = h.op[i];
		t.unknown_deletes += h.op[i]->status != OP_OK && op_is(h.op[i], "delete");
	}
	for (size_t i = 0; i < h.n; i++)
		if (h.op[i]->status == OP_OK)
			t.views[t.n++] = view_of(&t, h.op[i]);
	bool *present = arena_alloc(a, t.words);
	for (size_t i = 0; i < t.n; i++) {
		check_content(&t, &t.views[i], present);
		check_order(&t, &t.views[i]);
	}
	need_same_values(p, false, "do all inserts and deletes reach every node?");
}

/* --- edits that arrive before the words that they refer to --- */

static void send_edit(struct play *p, int node, bool inserts, int index)
{
	struct crdt_run *run = PLAY_STATE(p, struct crdt_run);
	int64_t word = inserts ? ++run->updates : 0;
	struct op *op = crdt_send_body(p, node, inserts ?
		play_text(p, "{\"type\":\"insert\",\"index\":%d,\"word\":\"w%lld\"}", index, (long long)word) :
		play_text(p, "{\"type\":\"delete\",\"index\":%d}", index));
	op->key = index;
	op->value = word;
	crdt_wait(p, op);
}

/* Each node inserts two words after the first one of the text. The later nodes then delete that one. */
static void relay_edit(struct play *p, int node, int step)
{
	send_edit(p, node, true, step ? 1 : 0);
	send_edit(p, node, true, step ? 2 : 1);
	if (step)
		send_edit(p, node, false, 0);
}

void text_play_relay(struct play *p)
{
	crdt_relay(p, relay_edit, text_judge);
}

/* --- edits that no later edit carries along --- */

void text_play_lone_edits(struct play *p)
{
	int node = play_one(p, scene_all(p));
	send_edit(p, node, true, 0);
	crdt_sync(p);
	send_edit(p, node, false, 0);
	crdt_sync(p);
	text_judge(p);
}

/* --- skewed clocks --- */

static void set_skew(struct play *p, lane_set nodes, int64_t ms)
{
	play_fault(p, (struct fault){ .kind = FAULT_SKEW, .from = nodes, .offset_ns = ms * NS_PER_MS });
}

/* The clocks differ by more than CRDT_SYNC_MS. So when the slow nodes have certainly received the fast node's words,
 * their wall clocks still show an earlier time than its own did at the inserts. */
void text_play_skew(struct play *p)
{
	enum { SKEW_MS = 1900 };
	int fast = play_one(p, scene_all(p));
	lane_set slow = scene_all(p) & ~lane_bit(fast);
	PLAY_STATE(p, struct crdt_run)->has_skew = true;
	set_skew(p, lane_bit(fast), SKEW_MS);
	set_skew(p, slow, -SKEW_MS);
	play_for(p, SKEW_MS); /* the jump delays any timer that follows the wall clock */
	send_edit(p, fast, true, 0);
	send_edit(p, fast, true, 1);
	crdt_sync(p);
	for (; slow; slow &= slow - 1) {
		send_edit(p, lane_first(slow), true, 1);
		send_edit(p, lane_first(slow), true, 0);
	}
	crdt_sync(p);
	text_judge(p);
}
