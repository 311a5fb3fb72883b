/* raft_tear.c - crashes a Raft node between two file writes, such as its snapshot and its log. */
#include "raft.h"

#include "judge/lab/phase.h"
#include "judge/play/faults/stored_data.h"
#include "judge/play/faults/weather.h"
#include "judge/play/scene.h"

bool raft_can_tear(struct play *p)
{
	return play_supports(p, EXACT_TIME, "the crash between two file writes") && play_watch_saves(p, scene_all(p));
}

void raft_tear(struct raft *r, struct play *p, int node)
{
	enum { LOST_MS = 100 };
	scene_alone(p, scene_all(p));
	play_kill(p, node);
	if (!play_is_partial(p) && play_tear(p, node)) {
		r->node[node].torn_seq = trace_count(play_trace(p));
		if (r->node[node].acknowledged.seq &&
			trace_at(play_trace(p), r->node[node].acknowledged.seq)->t_ns == play_now(p))
			r->node[node].acknowledged.seq = 0;
	}
	play_for(p, LOST_MS);
	scene_start(p, lane_bit(node));
	play_heal(p);
}
