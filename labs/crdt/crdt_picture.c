/* crdt_picture.c - the value at each replica, as replicas diverge and converge. */
#include "parts/pictures.h"

enum { ELEMENTS, VALUES };

static void reply(const struct observation *o)
{
	struct slice value = json_member(o->body, "value"), element = json_member(o->request, "element");
	bool is_set = value.n && value.s[0] == '[' && !memchr(value.s, '"', value.n) && !o->chart->table[VALUES].columns;
	if (observed(o, "error"))
		return;
	if (element.n)
		picture_put(o, picture_column(o, ELEMENTS, chart_value(element).s, 0), o->node, CHART_BLUE | CHART_FILLED,
			observed(o, "remove_ok") ? "removed" : "added");
	else if (!observed(o, "read_ok") && o->request_seq)
		picture_put(o, picture_column(o, VALUES, "update", 0), o->node, CHART_PLAIN, picture_call(o->request).s);
	if (is_set)
		picture_put_set(o, ELEMENTS, value, "has", "lacks");
	else if (value.n)
		picture_put(o, picture_column(o, VALUES, "value", 1), o->node, chart_colour(chart_value(value).s) | CHART_FILLED,
			chart_value(value).s);
}

const struct lab_picture crdt_picture = {
	.table = { { "The set at each replica, as of its latest reply", "element", ROWS_NODE_STATE },
		{ "Each replica's latest update, and the value it last returned", "", ROWS_NODE_STATE } },
	.timeline = "Local operations, and messages between replicas", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES,
	.reply = reply,
};
