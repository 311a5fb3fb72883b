/* broadcast_picture.c - which node has which value. */
#include "parts/pictures.h"

static void reply(const struct observation *o)
{
	if (observed(o, "broadcast_ok"))
		picture_put(o, picture_column(o, 0, picture_field(o->request, "message").s, (int64_t)o->event->seq), o->node,
			CHART_BLUE | CHART_FILLED, "new");
	if (observed(o, "read_ok"))
		picture_put_set(o, 0, json_member(o->body, "messages"), "has", "lacks");
}

const struct lab_picture broadcast_picture = {
	.table = { { "Who has which value, as of each node's latest read", "value", ROWS_NODE_STATE } },
	.timeline = "Broadcasts and gossip", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES, .reply = reply,
};
