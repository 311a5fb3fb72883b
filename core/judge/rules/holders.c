/* holders.c - one at a time: a lock, a lease, a shard. */
#include <stdlib.h>

#include "judge/lab/claims.h"
#include "judge/play/kit.h"

enum { KEPT_MS = 20 };

static int by_from(const void *a, const void *b)
{
	uint64_t x = ((const struct hold *)a)->from, y = ((const struct hold *)b)->from;
	return x < y ? -1 : x > y;
}

/* --- clients --- */

void clients_take(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)p, (void)rng, (void)arg;
	buf_str(body, op->before ? "{\"type\":\"unlock\"}" : "{\"type\":\"lock\"}");
}

int64_t clients_give_back(struct play *p, struct op *op, void *arg)
{
	(void)p, (void)arg;
	return !op->before && op->status == OP_OK ? KEPT_MS : -1;
}

size_t clients_holds(struct play *p, struct hold **out)
{
	const struct history *h = play_history(p);
	struct hold *hold = *out = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *hold);
	size_t n = 0;
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *back = history_at(h, i), *taken = back->before;
		if (taken && taken->status == OP_OK)
			hold[n++] = (struct hold){ play_node_name(p, taken->node), taken->return_seq, back->call_seq, taken };
	}
	qsort(hold, n, sizeof *hold, by_from);
	return n;
}

/* --- the rule --- */

static _Noreturn void fail_two(struct play *p, const struct hold *a, const struct hold *b, const char *what,
	const char *hint)
{
	const struct event *first = trace_at(play_trace(p), a->from), *second = trace_at(play_trace(p), b->from);
	const char *until = a->to ? say_time(p, trace_at(play_trace(p), a->to)->t_ns) : "the end of the run";
	FAIL(p, .rule = play_text(p, "mutual exclusion: %s has at most one holder at a time", what), .kind = FINDING_SAFETY,
		.expected = play_text(p, "%s releases %s before %s acquires it", a->who, what, b->who),
		.seen = play_text(p, "%s held it from %s until %s, but %s acquired it at %s", a->who, say_time(p, first->t_ns), until,
			b->who, say_time(p, second->t_ns)),
		.hint = hint, .nodes = lane_bit(event_lane(first)) | lane_bit(event_lane(second)), .t_ns = second->t_ns,
		.evidence = { a->from, b->from, a->to },
		.property = "mutual exclusion", .subject = SUBJECT("holder", b->who, b->op ? b->op->call_seq : 0),
		.claims = { CLAIM(a->from, play_text(p, "acquired %s", what)), CLAIM(a->to, "released it"),
			CLAIM_WRONG(b->from, "acquired it too") });
}

void need_one_holder(struct play *p, const struct hold *given, size_t n, const char *what, const char *hint)
{
	struct hold *h = arena_alloc(play_arena(p), (n + 1) * sizeof *h);
	if (n)
		memcpy(h, given, n * sizeof *h);
	qsort(h, n, sizeof *h, by_from);
	for (size_t i = 1; i < n; i++)
		if (!h[i - 1].to || h[i - 1].to > h[i].from)
			fail_two(p, &h[i - 1], &h[i], what, hint);
	play_measure(p, play_text(p, "times that %s was granted", what), (double)n, "", NULL);
}
