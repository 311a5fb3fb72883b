#include "strategy_parts.h"

#include "trace/message_fault.h"

enum {
	STORM_DELAY_MS = 1000, /* every storm with delays has some of this length (storm.c) */
	OUTAGE_MS = 60000,     /* the default of swarm_bounds.longest_ms */
};

static bool allows(const struct play *p, unsigned kinds)
{
	return !(play_test(p)->swarm.without & kinds);
}

bool model_allows_holding(const struct play *p)
{
	return allows(p, SWARM_DELAY) && (allows(p, SWARM_REORDER) || play_test(p)->network.in_order);
}

bool model_allows_redelivery(const struct play *p)
{
	return allows(p, SWARM_DELAY | SWARM_REORDER | SWARM_DUPLICATE) && !play_test(p)->network.in_order;
}

int64_t model_longest_delay_ms(const struct play *p)
{
	int64_t ms = play_test(p)->swarm.longest_ms;
	return ms == 0 ? OUTAGE_MS : ms > STORM_DELAY_MS ? ms : STORM_DELAY_MS;
}

bool model_covers_message(const struct play *p, const struct event *e)
{
	return e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->dst) && message_fault_can_name(play_trace(p), e);
}
