#include "late_requests.h"

#include "judge/lab/query.h"

enum { UNTIL_RELEASED_MS = 600000, DELIVERY_MS = 20 };

struct late_requests late_requests_hold(struct play *p, int node, const char *service, const char *type)
{
	struct fault late = { .kind = FAULT_LATE, .from = lane_bit(node),
		.to = lane_bit(lane_find(play_lanes(p), slice_of(service))), .mean_ns = UNTIL_RELEASED_MS * NS_PER_MS };
	fault_set_type(&late, slice_of(type));
	play_fault(p, late);
	return (struct late_requests){ late, trace_count(play_trace(p)) };
}

static bool is_sent(struct play *p, void *arg)
{
	struct late_requests *held = arg;
	FOR_EVENTS(e, p, held->since, EVENT_SEND, held->fault.type)
		if (fault_matches_message(&held->fault, e->src, e->dst, e->text))
			return true;
	held->since = trace_count(play_trace(p));
	return false;
}

bool late_requests_await(struct play *p, struct late_requests held, int64_t limit_ms)
{
	return play_until(p, is_sent, &held, limit_ms);
}

void late_requests_release(struct play *p, struct late_requests held)
{
	held.fault.mean_ns = 0;
	play_fault(p, held.fault);
	play_for(p, DELIVERY_MS);
}
