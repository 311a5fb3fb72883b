#include "pbft.h"

#include "array.h"
#include "need_field.h"
#include "swarm.h"

enum { READ_MS = 5000 };

struct assignment {
	struct slice digest;
	int64_t interval; /* how many checkpoints come before its sequence number */
};

/* False unless the event is a correct replica's vote for a request. */
static bool read_assignment(struct play *p, const struct event *e, int64_t checkpoint, struct assignment *a)
{
	int64_t number;
	if (e->kind != EVENT_SEND || !slice_is(trace_type_name(play_trace(p), e->type), "prepare") ||
		(play_traitors(p) & lane_bit(e->src)) || field_int(e->text, "number", &number) != FIELD_READ || number < 1)
		return false;
	*a = (struct assignment){ pbft_digest(p, e), (number - 1) / checkpoint };
	return !slice_is(a->digest, "\"null\"");
}

/* The lesson lets a replica delete a request at the next stable checkpoint. If a Byzantine primary has also given that
 * request a later sequence number, the replica may wait for it forever. */
static bool is_ordered_across_checkpoint(struct play *p)
{
	int64_t checkpoint = json_get_int(play_json(p, slice_of(play_test(p)->config)), "checkpoint", 1);
	struct assignment *first = NULL, a;
	size_t n = 0, cap = 0;
	for (uint64_t seq = 1; seq <= trace_count(play_trace(p)); seq++) {
		if (!read_assignment(p, trace_at(play_trace(p), seq), checkpoint, &a))
			continue;
		size_t i = 0;
		while (i < n && !slice_eq(first[i].digest, a.digest))
			i++;
		if (i < n && first[i].interval != a.interval)
			return true;
		if (i == n)
			ARENA_APPEND(play_arena(p), first, n, cap, a);
	}
	return false;
}

void pbft_read_and_judge(struct play *p)
{
	struct op *read = play_send_body(p, -1, ALL_NODES, SLICE("{\"type\":\"read\"}"), READ_MS + swarm_recovery_ms(p));
	read->final = true;
	play_wait(p, read);
	pbft_judge_votes(p);
	if (read->status != OP_OK && is_ordered_across_checkpoint(p)) {
		play_note(p,
			"a request has sequence numbers on both sides of a checkpoint, so the final read need not succeed");
		return;
	}
	need_answer(p, read);
	need_keys(p, read);
}
