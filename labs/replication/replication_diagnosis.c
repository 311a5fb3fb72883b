/* replication_diagnosis.c - chooses the hint for a failover that lost a write or left the old leader in service. */
#include "carried.h"
#include "copies.h"
#include "kit.h"
#include "query.h"
#include "replication.h"
#include "scene.h"
#include "suspects.h"

const char *repl_why_unfenced(struct play *p, const struct op *failover, const struct op *request)
{
	lane_set asked = possible_copies(p, request);
	lane_set fenced = asked & possible_copies(p, failover) & ~lane_bit(request->node);
	uint64_t crash = blamed_crash(p, fenced, failover->call_seq, request->return_seq);
	if (!repl_is_write(request) && 2 * lane_set_count(asked) <= play_nodes(p))
		return hint_diagnosis(p, request->call_seq, request->return_seq, play_text(p, "no majority had answered a "
			"message that %s sent after this read arrived. Does a leader confirm that it still leads, for each read?",
			play_node_name(p, request->node)));
	if (crash)
		return hint_diagnosis(p, crash, 0, play_text(p, "%s took part in the failover, crashed, and then heard from "
			"the old leader. Does it reject its old epoch, even after a restart?",
			play_node_name(p, trace_at(play_trace(p), crash)->src)));
	return play_text(p, "%s had been replaced when it got this %s. Does every follower reject its old epoch, and does "
		"no rejection count toward its majority?", play_node_name(p, request->node), request->f);
}

/* A message that was sent before the write, and reached the new leader during its failover; or 0. */
static uint64_t stale_arrival(struct play *p, const struct op *write, const struct op *failover)
{
	FOR_EVENTS(e, p, failover->call_seq, EVENT_RECV, NULL)
		if (e->seq < failover->return_seq && e->dst == failover->node && lane_is_node(play_lanes(p), e->src) &&
			trace_message(play_trace(p), e->msg)->seq < write->call_seq)
			return e->seq;
	return 0;
}

/* The last message that brought the write to the new leader before it took over, or the request itself; or 0. */
static uint64_t last_arrival(struct play *p, const struct op *write, const struct op *failover)
{
	int64_t value = repl_value_in(p, write->request);
	uint64_t last = write->node == failover->node ? write->call_seq : 0;
	const struct event *e = NULL;
	while ((e = next_carrying(p, EVENT_RECV, value, e ? e->seq + 1 : write->call_seq, failover->return_seq, ANY_LANE,
		lane_bit(failover->node))))
		last = e->seq;
	return last;
}

const char *repl_why_lost(struct play *p, const struct op *write, const struct op *failover)
{
	const char *leader = play_node_name(p, failover->node);
	uint64_t torn = suspect_torn_save(p, possible_copies(p, failover), write->call_seq, failover->return_seq);
	uint64_t stale = stale_arrival(p, write, failover), arrival = last_arrival(p, write, failover);
	const struct event *copy = next_carrying(p, EVENT_RECV, repl_value_in(p, write->request), write->call_seq,
		write->return_seq, ANY_LANE, possible_copies(p, write) & possible_copies(p, failover));
	if (torn)
		return hint_diagnosis(p, torn, 0, "a node of this failover had crashed between two saves. Does it save its log "
			"and the log's epoch in one step?");
	if (stale)
		return hint_diagnosis(p, stale, 0, play_text(p, "during the failover, %s got a message that is older than this "
			"write. Did it count a delayed reply from an earlier epoch?", leader));
	if (arrival)
		return hint_diagnosis(p, arrival, 0, play_text(p, "this value had reached %s when it took over. Which logs did "
			"it compare, and which one did it adopt? Compare their epochs first, then lengths", leader));
	if (copy)
		return hint_diagnosis(p, copy->seq, 0, play_text(p, "%s had received this value, but did not pass it on to %s. "
			"Did it put the value in its log, at the leader's position%s?", play_node_name(p, copy->dst), leader,
			suspect_crash(p, lane_bit(copy->dst), copy->seq, failover->return_seq) ? ", and save that log" : ""));
	return play_text(p, "no message to %s had this value as text. Does each node send its whole log, and is that a "
		"prefix of its leader's log, even after overlapping appends?", leader);
}
