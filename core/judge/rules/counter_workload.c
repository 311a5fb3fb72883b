/* counter_workload.c - an eventually consistent counter: which adds a read must count, and which it may. */
#include "counter_workload.h"

#include "base/array.h"
#include "judge/check/counter_sums.h"
#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/op_claims.h"
#include "judge/play/diagnosis/stale_read.h"
#include "judge/play/kit.h"
#include "judge/play/situation.h"
#include "trace/field.h"

const struct call counter_calls[] = {
	{ "add {delta:int}", "add_ok {}", "adds to the counter", NULL, CALL_WRITES },
	{ "read {}", "read_ok {value:int}", "returns the counter's value", NULL, CALL_READS | CALL_FIRST },
	{ 0 },
};

/* --- clients --- */

void counter_write_add(struct op *op, struct buf *body, int64_t delta)
{
	op->value = delta;
	buf_printf(body, "{\"type\":\"add\",\"delta\":%lld}", (long long)delta);
}

void pn_counter_next(struct play *, struct op *op, struct rng *rng, struct buf *body, void *)
{
	if (rng_below(rng, 2))
		buf_str(body, COUNTER_READ);
	else
		counter_write_add(op, body, rng_between(rng, -5, 4));
}

/* Maelstrom drops the negative half of the adds, which leaves two reads for each add. */
void g_counter_next(struct play *, struct op *op, struct rng *rng, struct buf *body, void *)
{
	if (rng_below(rng, 3))
		buf_str(body, COUNTER_READ);
	else
		counter_write_add(op, body, rng_between(rng, 0, 4));
}

void counter_live_request(struct play *p, struct op *op)
{
	enum { LARGEST = 1000000 }; /* the checker needs a bit for each unit */
	op->value = op_is(op, "add") ? field_int_or(op->request, "delta", 0) : 0;
	if (op->value > LARGEST || op->value < -LARGEST)
		live_exclude(p, op, "a delta is too large to try all the sums that a read may return");
}

/* --- one read --- */

static bool is_add(const struct op *op)
{
	return op_counts(op) && strcmp(op->f, "add") == 0;
}

/* A final read that gets error 20 says that the counter has no adds. */
static bool is_read(const struct op *op)
{
	return (op->status == OP_OK || (op->final && op->code == ERROR_NO_KEY)) && strcmp(op->f, "read") == 0;
}

static int64_t value_of(struct play *p, const struct op *read)
{
	int64_t value = 0;
	if (read->status == OP_OK && field_int(read->answer, "value", &value) != FIELD_READ)
		FAIL_OPS(p, OPS(read), .rule = "reply format: read_ok contains the counter's value", .kind = FINDING_OTHER,
			.expected = "read_ok {value:int}", .seen = say_answer(p, read),
			.hint = "put an integer in the field \"value\"; a new counter is 0",
			.property = "reply format");
	return value;
}

static bool must_count(const struct op *read, const struct op *add)
{
	return add->status == OP_OK && add->return_seq < read->call_seq && (read->final || add->node == read->node);
}

/* `deltas` has room for one entry per operation. Returns how many it got. */
static size_t deltas_for(struct play *p, const struct op *read, struct counter_delta *deltas)
{
	size_t n = 0;
	FOR_OPS(add, p, NULL)
		if (is_add(add) && (read->final || was_known(p, add->call_seq, read->return_seq, PAST_POSSIBLE)))
			deltas[n++] = (struct counter_delta){ add->value, must_count(read, add) };
	return n;
}

static const char *say_sums(struct play *p, const struct counter_sums *s)
{
	if (s->least == s->most)
		return play_text(p, "%lld", (long long)s->least);
	return play_text(p, "a sum from %lld to %lld", (long long)s->least, (long long)s->most);
}

static const char *say_read(struct play *p, const struct op *read)
{
	if (read->status != OP_OK)
		return say_answer(p, read);
	return play_text(p, "%s returned %lld at %s", play_node_name(p, read->node), (long long)value_of(p, read),
		say_time(p, read->return_ns));
}

static bool has_decrements(struct play *p)
{
	FOR_OPS(op, p, NULL)
		if (is_add(op) && op->value < 0)
			return true;
	return false;
}

/* Whether the value would be possible if decrements could be lost. `deltas` is scratch space. */
static bool fits_without_decrements(struct play *p, const struct op *read, struct counter_delta *deltas)
{
	size_t n = deltas_for(p, read, deltas);
	for (size_t i = 0; i < n; i++)
		deltas[i].certain &= deltas[i].delta >= 0;
	struct counter_sums s = counter_sums_of(play_arena(p), deltas, n);
	return counter_sums_contain(&s, value_of(p, read));
}

/* Whether the increments alone give the value. `deltas` is scratch space. */
static bool fits_increments(struct play *p, const struct op *read, struct counter_delta *deltas)
{
	size_t all = deltas_for(p, read, deltas), n = 0;
	for (size_t i = 0; i < all; i++)
		if (deltas[i].delta >= 0)
			deltas[n++] = deltas[i];
	struct counter_sums s = counter_sums_of(play_arena(p), deltas, n);
	return counter_sums_contain(&s, value_of(p, read));
}

/* `left_out` is "all" or "some" if the value fits without those decrements, or else NULL. */
static const char *hint_for(struct play *p, const struct counter_sums *s, const struct op *read, const char *left_out)
{
	int64_t value = value_of(p, read);
	const char *lost = value < s->most || has_decrements(p) ? hint_for_lost_update(p, read->return_seq) : nullptr;
	if (lost)
		return lost;
	lane_set nodes = lanes_all_nodes(play_lanes(p));
	if (value < s->most && !message_since(p, 0, EVENT_SEND, nullptr, nodes, nodes))
		return "no node has sent a message to another. Is every add stored before it is acknowledged, where each "
			"node's read finds it? Can one write replace another, or a failed cas go without a retry?";
	if (left_out)
		return play_text(p, "the value is too high, as if %s decrements were left out. Can a merge discard a "
			"decrement? A maximum works only on counts that never fall", left_out);
	if (has_decrements(p) && value < s->least)
		return "can a merge lose an increment, or count a decrement again?";
	if (value > s->most)
		return "is an add counted twice? What happens when the same update arrives again, or is retried?";
	return "does every add reach every node, and can a merge overwrite a newer or concurrent count?";
}

static void need_sum(struct play *p, const struct op *read, struct counter_delta *scratch)
{
	struct counter_sums s = counter_sums_of(play_arena(p), scratch, deltas_for(p, read, scratch));
	int64_t value = value_of(p, read);
	if (counter_sums_contain(&s, value))
		return;
	const char *left_out = NULL;
	if (value > s.most && fits_without_decrements(p, read, scratch))
		left_out = fits_increments(p, read, scratch) ? "all" : "some";
	const char *why = !read->final ? "the adds that this node has acknowledged, and any that could have reached it" :
		s.least == s.most ? "the sum of all acknowledged adds" :
		"all adds that were acknowledged in time, and any of the others";
	FAIL_OPS(p, OPS(read), .rule = read->final ? "eventual consistency: every node converges to the sum of the adds" :
			"counter semantics: a read counts each known add once",
		.kind = read->final ? FINDING_LIVENESS : FINDING_SAFETY,
		.expected = play_text(p, "%s: %s", say_sums(p, &s), why), .hint = hint_for(p, &s, read, left_out),
		.seen = play_text(p, "%s%s%s", say_read(p, read), read->final ? ", after the quiet phase" : "",
			value > s.least && value < s.most ? ", which no combination of these adds produces" : ""),
		.property = read->final ? "counter convergence" : "counter semantics",
		.subject = SUBJECT("request", read->f, read->call_seq),
		.claims = { claim_wrong_result(p, read, "value") });
}

/* --- all reads --- */

/* The adds of one node, in the order of their requests. */
struct node_adds {
	struct running_sum {
		const struct op *add;
		int64_t acknowledged; /* the sum up to here */
	} *at;
	size_t n, cap;
};

static void collect_adds(struct play *p, struct node_adds *by_node)
{
	FOR_OPS(op, p, NULL) {
		if (!is_add(op) || op->status != OP_OK)
			continue;
		struct node_adds *adds = &by_node[op->node];
		int64_t before = adds->n ? adds->at[adds->n - 1].acknowledged : 0;
		ARENA_APPEND(play_arena(p), adds->at, adds->n, adds->cap, (struct running_sum){ op, before + op->value });
	}
}

/* The usual case, which is much cheaper than all the sums of a long run: the read counts every acknowledged add that
 * can have reached it, except for some of each node's latest. */
static bool lacks_only_recent_adds(struct play *p, const struct node_adds *by_node, const struct op *read,
	int recent, struct counter_delta *deltas)
{
	int64_t older = 0;
	size_t n = 0;
	for (int node = 0; node < play_nodes(p); node++) {
		const struct running_sum *at = by_node[node].at;
		uint64_t known = known_until(p, node, read->return_seq, PAST_POSSIBLE);
		size_t i = by_node[node].n;
		while (i > 0 && at[i - 1].add->call_seq > known)
			i--;
		for (int k = 0; k < recent && i > 0; k++, i--)
			deltas[n++] = (struct counter_delta){ at[i - 1].add->value, must_count(read, at[i - 1].add) };
		older += i ? at[i - 1].acknowledged : 0;
	}
	deltas[n++] = (struct counter_delta){ older, true };
	struct counter_sums s = counter_sums_of(play_arena(p), deltas, n);
	return counter_sums_contain(&s, value_of(p, read));
}

static bool is_usual_sum(struct play *p, const struct node_adds *by_node, const struct op *read,
	struct counter_delta *scratch)
{
	static const int recent[] = { 0, 2, 16 };
	for (size_t i = 0; i < ARRAY_LEN(recent); i++)
		if (lacks_only_recent_adds(p, by_node, read, recent[i], scratch))
			return true;
	return false;
}

static size_t need_sums(struct play *p, bool final)
{
	const struct history *h = play_history(p);
	struct counter_delta *scratch = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *scratch);
	struct node_adds adds[NODES_MAX] = { { 0 } };
	size_t reads = 0;
	if (play_is_live(p))
		collect_adds(p, adds);
	FOR_OPS(op, p, NULL)
		if (is_read(op) && op->final == final && !live_is_judged(p, op)) {
			if (!play_is_live(p) || !is_usual_sum(p, adds, op, scratch))
				need_sum(p, op, scratch);
			reads++;
		}
	return reads;
}

void need_final_sum(struct play *p)
{
	play_measure(p, "final counter reads checked", (double)need_sums(p, true), "", NULL);
}

static void need_growth(struct play *p)
{
	const struct op *highest[NODES_MAX] = { NULL };
	int64_t most[NODES_MAX] = { 0 };
	FOR_OPS(read, p, NULL) {
		if (!is_read(read))
			continue;
		const struct op *before = highest[read->node];
		int64_t value = value_of(p, read);
		if (before && before->return_seq < read->call_seq && value < most[read->node])
			FAIL_OPS(p, OPS(before, read), .rule = "monotonic reads: a grow-only counter never decreases on a node",
				.kind = FINDING_SAFETY, .expected = play_text(p, "no less than before, when %s", say_read(p, before)),
				.seen = say_read(p, read),
				.hint =
				"how did this node's count go down? Can a merge replace a count with an older one?"
				IF_RESTART(" Does the node reload its counts after a restart?"),
				.property = "monotonic counter", .subject = SUBJECT("request", read->f, read->call_seq),
				.claims = { CLAIM(before->return_seq, play_text(p, "returned %lld", (long long)most[read->node])),
					CLAIM_WRONG(read->return_seq, play_text(p, "returned %lld", (long long)value)) });
		if (!before || value > most[read->node]) {
			highest[read->node] = read;
			most[read->node] = value;
		}
	}
}

void need_local_sums(struct play *p)
{
	need_sums(p, false);
	if (!has_decrements(p))
		need_growth(p);
}
