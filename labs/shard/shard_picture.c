/* shard_picture.c - where the keys are, and how a change of members moves them. */
#include "parts/pictures.h"

enum { OWNERS, COUNTS };

struct latest_change {
	uint64_t seq;
	struct chart_text name;
};

/* Until a node lists its keys, only the way of a request is known. */
static void arrived(const struct observation *o)
{
	bool routed = lane_is_node(o->lanes, o->peer);
	if (json_member(o->body, "in_reply_to").n)
		return;
	struct chart_column *c = picture_column(o, OWNERS, picture_field(o->body, "key").s, 0);
	if (c && !*chart_cell(c, o->node)->text.s)
		picture_put(o, c, o->node, routed ? CHART_BLUE | CHART_FILLED : CHART_PLAIN, routed ? "routed to" : "asked");
}

static void reply(const struct observation *o)
{
	struct latest_change *change = o->memory;
	if (observed(o, "join_ok") || observed(o, "leave_ok") || observed(o, "place_ok"))
		*change = (struct latest_change){ o->event->seq, chart_printf("after %s", picture_call(o->request).s) };
	struct slice keys = json_member(o->body, "keys"), key;
	if (!observed(o, "keys_ok") || !keys.n || keys.s[0] != '[')
		return;
	int count = 0;
	for (size_t pos = 0; json_item_next(keys, &pos, &key);)
		count++;
	picture_put_set(o, OWNERS, keys, "stores", "-");
	picture_put_among(o, picture_keyed(o, COUNTS, change->seq, change->seq ? change->name.s : "initial members",
		(int64_t)change->seq), o->node, CHART_BLUE | (count ? CHART_FILLED : 0), chart_printf("%d keys", count).s);
}

const struct lab_picture shard_picture = {
	.table = { { "Where each key was routed, and who last listed it as stored", "key", ROWS_NODE_STATE },
		{ "Keys per node", "", ROWS_NODE_HISTORY } },
	.timeline = "Requests and their routing", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES,
	.memory = sizeof(struct latest_change), .request = arrived, .receive = arrived, .reply = reply,
};
