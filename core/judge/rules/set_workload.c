/* set_workload.c - a grow-only set, checked only as far as Maelstrom checks it. */
#include "set_workload.h"

#include "judge/lab/claims.h"
#include "judge/lab/no_verdict.h"
#include "judge/play/diagnosis/stale_read.h"
#include "trace/canon.h"
#include "trace/field.h"

const struct call g_set_calls[] = {
	{ "add {element:int}", "add_ok {}", "adds an element to the set", NULL, CALL_WRITES },
	{ "read {}", "read_ok {value:[any]}", "returns all elements, in any order", NULL, CALL_READS | CALL_FIRST },
	{ 0 },
};

const struct replicas g_set_fields = { .add = "add", .value = "element", .read = "read", .list = "value" };
const struct replicas broadcast_set_fields = { .add = "broadcast", .value = "message", .read = "read",
	.list = "messages" };

void g_set_begin(struct play *p)
{
	play_set_data(p, arena_zero(play_arena(p), sizeof(int64_t)));
}

void g_set_next(struct play *p, struct op *, struct rng *rng, struct buf *body, void *)
{
	int64_t *added = play_data(p);
	if (rng_below(rng, 2))
		buf_str(body, G_SET_READ);
	else
		buf_printf(body, "{\"type\":\"add\",\"element\":%lld}", (long long)(*added)++);
}

void g_set_judge(struct play *p)
{
	need_set_full(p, &g_set_fields);
}

/* --- set-full --- */

static struct set_add take_add(const struct op *op, const struct replicas *fields)
{
	struct set_add add = { .call = op->call_seq, .ret = op->status == OP_OK ? op->return_seq : 0,
		.ret_ns = op->return_ns };
	slice_int(json_member(op->request, fields->value), &add.value);
	return add;
}

/* The document is freed at once, because a run has thousands of long reads. */
static struct set_read take_read(struct arena *a, const struct op *op, const struct replicas *fields)
{
	json_t *reply = field_document(op->answer);
	const json_t *list = json_get(reply, fields->list);
	int64_t *values = arena_alloc(a, (json_array_size(list) + 1) * sizeof *values);
	size_t n = 0;
	for (size_t i = 0; i < json_array_size(list); i++)
		n += json_whole(json_array_get(list, i), &values[n]);
	json_decref(reply);
	return (struct set_read){ .call = op->call_seq, .ret = op->return_seq, .call_ns = op->call_ns,
		.ret_ns = op->return_ns, .values = values, .n = n };
}

[[noreturn]] static void fail_lost(struct play *p, const struct set_report *r, const struct set_value *v,
	const struct op *add, const struct op *read)
{
	const char *lost = hint_for_lost_update(p, read->return_seq);
	FAIL_OPS(p, OPS(add, read), .rule = "eventual consistency: no element is lost", .kind = FINDING_LIVENESS,
		.expected = play_text(p, "the last %s returns every element that was acknowledged or read before it", read->f),
		.seen = play_text(p, "%zu of %zu elements are lost. For example, %lld was sent to %s at %s, and %s did not "
			"have it at %s", r->lost, r->n, (long long)v->value, play_node_name(p, add->node),
			say_time(p, add->call_ns), play_node_name(p, read->node), say_time(p, read->return_ns)),
		.hint = lost ? lost : "how does an element reach the other nodes?",
		.property = "eventual consistency",
		.subject = SUBJECT("element", play_text(p, "%lld", (long long)v->value), add->call_seq),
		.claims = { CLAIM(add->call_seq, "was given it"), CLAIM_LACKS(read->return_seq, "lacks it") });
}

static void measure_latency(struct play *p, const struct set_report *r)
{
	int64_t *latency = arena_alloc(play_arena(p), r->n * sizeof *latency);
	size_t n = 0;
	for (size_t i = 0; i < r->n; i++)
		if (r->values[i].fate == SET_STABLE)
			latency[n++] = r->values[i].stable_ns;
	play_measure(p, "stable elements", (double)n, "", NULL);
	play_measure(p, "stable latency, median", (double)measure_quantile(latency, n, 0.5) / (double)NS_PER_S, "s", NULL);
	play_measure(p, "stable latency, slowest", (double)measure_quantile(latency, n, 1) / (double)NS_PER_S, "s", NULL);
}

struct set_full set_full_check(struct arena *a, const struct history *h, const struct replicas *fields)
{
	size_t room = history_count(h) + 1, adds_n = 0, reads_n = 0;
	struct set_add *adds = arena_alloc(a, room * sizeof *adds);
	struct set_read *reads = arena_alloc(a, room * sizeof *reads);
	size_t *add_at = arena_alloc(a, room * sizeof *add_at), *read_at = arena_alloc(a, room * sizeof *read_at);
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		bool found_no_set = op->final && op->code == ERROR_NO_KEY;
		if (op_counts(op) && strcmp(op->f, fields->add) == 0) {
			add_at[adds_n] = i;
			adds[adds_n++] = take_add(op, fields);
		} else if ((op->status == OP_OK || found_no_set) && strcmp(op->f, fields->read) == 0) {
			read_at[reads_n] = i;
			reads[reads_n++] = take_read(a, op, fields);
		}
	}
	return (struct set_full){ set_check(a, adds, adds_n, reads, reads_n), add_at, read_at };
}

void need_set_full(struct play *p, const struct replicas *fields)
{
	const struct history *h = play_history(p);
	if (!day_is_whole(p))
		return;
	struct set_full checked = set_full_check(play_arena(p), h, fields);
	struct set_report r = checked.report;
	for (const struct set_value *v = r.values; v < r.values + r.n; v++)
		if (v->fate == SET_LOST)
			fail_lost(p, &r, v, history_at(h, checked.add_at[v->add]), history_at(h, checked.read_at[v->absent]));
	if (r.stable == 0)
		play_inconclusive(p, "no element was both added and read, so there is nothing to check");
	measure_latency(p, &r);
}
