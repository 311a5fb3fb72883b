/* membership_picture.c - a failure detector: what each node believes about each other node. */
#include "parts/pictures.h"

static lane_set nodes_in(const struct observation *o, struct slice list)
{
	lane_set nodes = 0;
	struct slice name;
	for (size_t pos = 0; json_item_next(picture_array(list), &pos, &name);) {
		int node = picture_node(o, name);
		nodes |= node < 0 ? 0 : lane_bit(node);
	}
	return nodes;
}

static void reply(const struct observation *o)
{
	bool members = observed(o, "members_ok");
	struct slice list = json_member(o->body, members ? "alive" : "suspected");
	if (!(members || observed(o, "suspects_ok")) || !list.n || list.s[0] != '[')
		return;
	lane_set alive = members ? nodes_in(o, list) : lanes_all_nodes(o->lanes);
	lane_set suspected = nodes_in(o, json_member(o->body, "suspected"));
	for (int node = 0; node < o->lanes->nodes; node++) {
		struct chart_column *c = picture_column(o, 0, lane_name(o->lanes, node), node);
		if (!(alive >> node & 1))
			picture_put(o, c, o->node, CHART_PURPLE | CHART_FILLED, "dead");
		else if (suspected >> node & 1)
			picture_put(o, c, o->node, CHART_ORANGE | CHART_FILLED, "suspect");
		else
			picture_put(o, c, o->node, CHART_GREEN, "alive");
	}
}

const struct lab_picture membership_picture = {
	.table = { { "What each node last said about the others (dead: not in its list)", "node", ROWS_NODE_STATE } },
	.timeline = "Probes and failures", .shows = TIMELINE_MESSAGES, .reply = reply,
};
