#include "raft_suspects.h"

#include "judge/play/diagnosis/hint_conditions.h"
#include "judge/play/kit.h"

const char *raft_snapshot_hint(struct play *p, int node, uint64_t before, const char *state)
{
	const struct trace *t = play_trace(p);
	while ((before = last_event(p, EVENT_RECV, LANE_NONE, node, before))) {
		const struct event *e = trace_at(t, before);
		if (lane_is_node(play_lanes(p), e->src) && slice_is(trace_type_name(t, e->type), "install_snapshot"))
			return play_text(p, " Note that %s received install_snapshot at %s. Does installing it replace %s with "
				"exactly what the leader saved" IF_DELAY(", even if messages are duplicated or late") "?",
				play_node_name(p, node), say_time(p, e->t_ns), state);
	}
	return "";
}
