/* snapshot_picture.c - the latest snapshot: which nodes have recorded their state, and which channels. */
#include "parts/elective_pictures.h"

enum { SENDERS = 8 };

struct recording {
	int64_t id;
	bool begun;
	lane_set recorded, closed[NODES_MAX]; /* closed: by receiver, the senders whose marker has come */
	int64_t amount[NODES_MAX][SENDERS];   /* by receiver and sender, for the first senders */
};

static struct chart_column *channel_column(const struct observation *o, int sender)
{
	return picture_column(o, 0, chart_printf("channel from %s", lane_name(o->lanes, sender)).s, sender);
}

static void put_channel(const struct observation *o, int sender)
{
	const struct recording *r = o->memory;
	bool closed = r->closed[o->node] & lane_bit(sender);
	picture_put(o, channel_column(o, sender), o->node, closed ? CHART_GREEN | CHART_FILLED : CHART_ORANGE,
		chart_printf("%s %lld", closed ? "marker; held" : "recording", (long long)r->amount[o->node][sender]).s);
}

static int senders(const struct observation *o)
{
	return o->lanes->nodes < SENDERS ? o->lanes->nodes : SENDERS;
}

/* False for a marker of an earlier snapshot. A node records its state with its first marker, sent or received. */
static bool see_marker(const struct observation *o)
{
	struct recording *r = o->memory;
	int64_t id;
	if (!observed(o, "marker") || !picture_int(o->body, "id", &id) || (r->begun && id < r->id))
		return false;
	if (!r->begun || id > r->id) {
		*r = (struct recording){ .id = id, .begun = true };
		picture_reset(o, 0);
	}
	if (r->recorded & lane_bit(o->node))
		return true;
	r->recorded |= lane_bit(o->node);
	picture_put(o, picture_column(o, 0, "own state", -1), o->node, CHART_BLUE | CHART_FILLED,
		chart_printf("recorded for %lld", (long long)id).s);
	for (int sender = 0; sender < senders(o); sender++)
		if (sender != o->node)
			put_channel(o, sender);
	return true;
}

static void sent(const struct observation *o)
{
	const struct recording *r = o->memory;
	if (!see_marker(o) && !r->begun && observed(o, "deposit") && lane_is_node(o->lanes, o->peer))
		picture_put(o, channel_column(o, o->node), o->peer, CHART_DIM,
			chart_printf("transfer of %s", picture_field(o->body, "amount").s).s);
}

static void received(const struct observation *o)
{
	struct recording *r = o->memory;
	int64_t amount;
	if (o->peer >= senders(o))
		return;
	if (see_marker(o))
		r->closed[o->node] |= lane_bit(o->peer);
	else if (r->recorded & lane_bit(o->node) && !(r->closed[o->node] & lane_bit(o->peer)) &&
		observed(o, "deposit") && picture_int(o->body, "amount", &amount) && amount >= 0 && amount <= INT32_MAX)
		r->amount[o->node][o->peer] += amount;
	else
		return;
	put_channel(o, o->peer);
}

const struct lab_picture snapshot_picture = {
	.table = { { "The latest snapshot: a node records its state, then each channel's money until its marker", "",
		ROWS_NODE_HISTORY } },
	.timeline = "Transfers and markers", .shows = TIMELINE_MESSAGES, .before_board = true,
	.memory = sizeof(struct recording), .send = sent, .receive = received,
};
