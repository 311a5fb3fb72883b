/* clock_picture.c - space-time diagrams with Lamport or vector timestamps. */
#include "parts/pictures.h"

enum { CLOCKS, USE };
static const uint64_t LOCK_BAR = UINT64_C(1) << 40; /* plus the node; above the keys of requests */

static struct chart_text entry_of(const struct observation *o, struct slice vector, int node)
{
	struct chart_text entry = picture_field(vector, lane_name(o->lanes, node));
	return *entry.s ? entry : (struct chart_text){ "0" };
}

/* "t=7", or a vector in the order of the nodes: "[2,0,1]". */
static struct chart_text timestamp(const struct observation *o, struct slice time)
{
	struct slice name, value;
	if (time.s[0] != '{')
		return chart_printf("t=%s", chart_value(time).s);
	for (size_t pos = 0; json_member_next(time, &pos, &name, &value);)
		if (!lane_is_node(o->lanes, lane_find(o->lanes, name)))
			return chart_value(time);
	struct chart_text text = entry_of(o, time, 0);
	for (int node = 1; node < o->lanes->nodes; node++)
		text = chart_printf("%s,%s", text.s, entry_of(o, time, node).s);
	return chart_printf("[%s]", text.s);
}

static void issue(const struct observation *o, const char *what, int look)
{
	struct slice time = json_member(o->body, "time");
	if (!time.n)
		return;
	picture_point(o, o->node, o->node, look, chart_printf("%s %s", what, timestamp(o, time).s).s);
	if (time.s[0] != '{')
		picture_put(o, picture_column(o, CLOCKS, "clock", 0), o->node, CHART_BLUE | CHART_FILLED, chart_value(time).s);
	for (int node = 0; time.s[0] == '{' && node < o->lanes->nodes; node++)
		picture_put(o, picture_column(o, CLOCKS, lane_name(o->lanes, node), node), o->node,
			CHART_BLUE | (node == o->node ? CHART_FILLED : 0), entry_of(o, time, node).s);
}

static void sent(const struct observation *o)
{
	issue(o, "send", CHART_BLUE);
}

static void received(const struct observation *o)
{
	struct slice time = json_member(o->body, "time");
	if (time.n)
		picture_point(o, o->node, o->peer, CHART_TEAL, chart_printf("gets %s", timestamp(o, time).s).s);
}

static void request(const struct observation *o)
{
	if (observed(o, "receive"))
		received(o);
	if (observed(o, "lock"))
		picture_put(o, picture_column(o, USE, "lock", 0), o->node, CHART_ORANGE, "waiting");
	if (observed(o, "unlock")) {
		picture_put(o, picture_column(o, USE, "lock", 0), o->node, CHART_DIM, "released");
		picture_end_bar(o, LOCK_BAR + (uint64_t)o->node, "");
	}
}

static void reply(const struct observation *o)
{
	if (observed(o, "event_ok") || observed(o, "receive_ok")) {
		issue(o, "event", CHART_PURPLE);
	} else if (observed(o, "lock_ok")) {
		struct chart_text text = chart_printf("holds the lock, asked at t=%s", picture_field(o->body, "asked").s);
		picture_put(o, picture_column(o, USE, "lock", 0), o->node, CHART_GREEN | CHART_FILLED, text.s);
		picture_bar(o, o->node, LOCK_BAR + (uint64_t)o->node, CHART_GREEN, text.s);
	} else if (!observed(o, "send_ok") && !observed(o, "unlock_ok") && !observed(o, "error")) {
		struct chart_text result = picture_result(o->body);
		picture_put(o, picture_column(o, USE, picture_field(o->request, "type").s, 0), o->node, chart_colour(result.s),
			chart_printf("%s: %s", picture_call(o->request).s, result.s).s);
	}
}

#define CLOCK_PICTURE .timeline = "Events and messages, with their timestamps", .shows = TIMELINE_MESSAGES, \
	.request = request, .reply = reply, .send = sent, .receive = received

const struct lab_picture lamport_picture = {
	.table = { { "Each node's latest timestamp", "", ROWS_NODE_STATE }, { "Ordering and locking", "", ROWS_NODE_STATE } },
	CLOCK_PICTURE,
};

const struct lab_picture vector_picture = {
	.table = { { "Each node's latest vector timestamp", "entry", ROWS_NODE_STATE },
		{ "Comparisons and siblings", "", ROWS_NODE_STATE } },
	CLOCK_PICTURE,
};
