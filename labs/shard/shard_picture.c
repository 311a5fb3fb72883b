/* shard_picture.c - where the keys are, and how a change of members moves them. */
#include "parts/pictures.h"

enum { COUNTS, OWNERS };

struct latest_change {
	uint64_t seq;
	uint64_t listed[NODES_MAX]; /* the event at which each node last listed its keys */
};

/* Until a node lists its keys, only the way of a request is known. That explains a failure, but not where a key is. */
static void arrived(const struct observation *o)
{
	bool routed = lane_is_node(o->lanes, o->peer);
	if (o->event->request || !o->subject[OWNERS])
		return;
	struct chart_column *c = picture_column(o, OWNERS, picture_field(o->body, "key").s, 0);
	if (c && !*chart_cell(c, o->node)->text.s)
		picture_put(o, c, o->node, routed ? CHART_BLUE | CHART_FILLED : CHART_PLAIN, routed ? "routed to" : "asked");
}

static bool holds(const struct observation *o, const struct chart_column *c, int node)
{
	const struct latest_change *change = o->memory;
	int look = chart_cell(c, node)->look;
	return change->listed[node] > change->seq && look & CHART_FILLED && (look & CHART_COLOUR) != CHART_BLUE;
}

/* Keeps the owners that were listed since the previous change, in a row of their own. */
static void remember_owners(const struct observation *o)
{
	struct chart_table *t = &o->chart->table[OWNERS];
	for (struct chart_column *c = t->column; c < t->column + t->columns; c++) {
		const char *owner = "";
		for (int node = 0; node < o->lanes->nodes; node++)
			if (holds(o, c, node))
				owner = *owner ? "several" : lane_name(o->lanes, node);
		picture_put(o, c, picture_row(o, OWNERS, "owner before"), CHART_PLAIN, owner);
	}
}

/* Marks a key that has moved, or that several nodes have listed since the latest change. */
static void compare_owners(const struct observation *o, struct chart_column *c)
{
	struct chart_text before = chart_cell(c, o->lanes->nodes)->text;
	int copies = 0;
	for (int node = 0; node < o->lanes->nodes; node++)
		copies += holds(o, c, node);
	for (int node = 0; node < o->lanes->nodes; node++) {
		if (!holds(o, c, node))
			continue;
		struct chart_cell cell = *chart_cell(c, node);
		bool moved = before.s[0] == 'n' && strcmp(before.s, lane_name(o->lanes, node)) != 0;
		cell.text = chart_text_of(slice_of(moved ? "new" : "has"));
		cell.text = copies > 1 ? (struct chart_text){ "duplicate" } : cell.text;
		cell.look = CHART_FILLED | (copies > 1 ? CHART_ORANGE : moved ? CHART_PURPLE : CHART_GREEN);
		chart_set(c, node, &cell);
	}
}

static void reply(const struct observation *o)
{
	struct latest_change *change = o->memory;
	if (observed(o, "join_ok") || observed(o, "leave_ok") || observed(o, "place_ok")) {
		remember_owners(o);
		*change = (struct latest_change){ .seq = o->event->seq };
	}
	struct slice keys = json_member(o->body, "keys"), key;
	if (!observed(o, "keys_ok") || !keys.n || keys.s[0] != '[')
		return;
	uint32_t count = 0;
	for (size_t pos = 0; json_item_next(keys, &pos, &key);)
		count++;
	picture_put_set(o, OWNERS, keys, "has", "-");
	change->listed[o->node] = o->event->seq;
	for (int i = 0; i < o->chart->table[OWNERS].columns; i++)
		compare_owners(o, &o->chart->table[OWNERS].column[i]);
	picture_put_amount(o, picture_column(o, COUNTS, "keys", 0), count, chart_printf("%u", count).s);
}

const struct lab_picture shard_picture = {
	.table = { { "Load: the keys that each node last listed", "number of", ROWS_NODE_HISTORY },
		{ "Which node has each key, as last listed (new: it has moved there)", "key", ROWS_NODE_HISTORY } },
	.timeline = "Requests and their routing", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES,
	.memory = sizeof(struct latest_change), .request = arrived, .receive = arrived, .reply = reply,
};
