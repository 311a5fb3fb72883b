/* topologies_picture.c - the path of one value through its overlay: after how many hops it reached each node. */
#include "parts/elective_pictures.h"

enum { QUIET_MS = 30, FEW_NODES = 3 };

struct spread {
	int64_t value;
	uint32_t moved_ms;
	int reached, destination; /* destination -1: a broadcast */
	struct chart_text what;
	struct { int16_t hops, from; bool has; } node[NODES_MAX];
};

static void draw(const struct observation *o)
{
	const struct spread *s = o->memory;
	picture_reset(o, 0);
	for (int node = 0; node < o->lanes->nodes; node++) {
		int hops = s->node[node].hops;
		if (!s->node[node].has)
			continue;
		struct chart_text name = hops ? chart_printf("hop %d", hops) : chart_printf("origin");
		picture_put(o, picture_keyed(o, 0, (uint64_t)hops, name.s, hops), node,
			(CHART_BLUE + hops % CHART_TAN) | CHART_FILLED,
			hops ? chart_printf("from %s", lane_name(o->lanes, s->node[node].from)).s : s->what.s);
	}
}

/* The next value is followed once the last has stopped moving. */
static void request(const struct observation *o)
{
	struct spread *s = o->memory;
	int64_t value;
	if (!(observed(o, "broadcast") || observed(o, "route")) || !picture_int(o->body, "value", &value) ||
	    (s->reached && observed_ms(o) < s->moved_ms + QUIET_MS))
		return;
	*s = (struct spread){ .value = value, .moved_ms = observed_ms(o), .reached = 1,
		.destination = picture_node(o, json_member(o->body, "to")) };
	s->what = s->destination < 0 ? chart_printf("%s broadcast", picture_field(o->body, "overlay").s) :
		chart_printf("%s route to %s", picture_field(o->body, "overlay").s, lane_name(o->lanes, s->destination));
	s->node[o->node].has = true;
	if (!o->chart->table[0].columns)
		draw(o);
}

/* The previous value stays in the picture until this one has come some way. */
static void received(const struct observation *o)
{
	struct spread *s = o->memory;
	int64_t value;
	if (!observed(o, "packet") || !picture_int(o->body, "value", &value) || value != s->value ||
	    !lane_is_node(o->lanes, o->peer) || !s->node[o->peer].has || s->node[o->node].has)
		return;
	s->node[o->node].has = true;
	s->node[o->node].from = (int16_t)o->peer;
	s->node[o->node].hops = (int16_t)(s->node[o->peer].hops + 1);
	s->moved_ms = observed_ms(o);
	if (++s->reached >= FEW_NODES || s->reached == o->lanes->nodes || o->node == s->destination)
		draw(o);
}

const struct lab_picture topologies_picture = {
	.table = { { "How one value has spread through the overlay, hop by hop", "", ROWS_NODE_HISTORY } },
	.timeline = "Packets", .shows = TIMELINE_MESSAGES, .before_board = true, .memory = sizeof(struct spread),
	.request = request, .receive = received,
};
