/* clock_picture.c - space-time diagrams with Lamport or vector timestamps. */
#include "parts/pictures.h"

enum { CLOCKS, USE };
enum { BEFORE, RECEIVED, NEXT, LATEST };
enum { COMPARED_NODES = 16 }; /* a larger cluster gets only the column LATEST */
static const char NOT_REPORTED[] = "not reported yet";
static const uint64_t LOCK_BAR = UINT64_C(1) << 40; /* plus the node; above the keys of requests */

/* A Lamport timestamp has one entry. */
struct clock_value {
	int64_t entry[COMPARED_NODES];
	bool is_vector;
};

struct node_clock {
	struct clock_value reported, received; /* the latest, and the maximum of what has arrived since */
};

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

static bool read_clock(const struct observation *o, struct slice time, struct clock_value *out)
{
	struct slice name, value;
	*out = (struct clock_value){ .is_vector = time.s[0] == '{' };
	if (o->lanes->nodes > COMPARED_NODES)
		return false;
	for (size_t pos = 0; out->is_vector && json_member_next(time, &pos, &name, &value);) {
		int node = lane_find(o->lanes, name);
		if (!lane_is_node(o->lanes, node) || !slice_int(value, &out->entry[node]))
			return false;
	}
	return out->is_vector || slice_int(time, &out->entry[0]);
}

static struct chart_text clock_text(const struct observation *o, const struct clock_value *c)
{
	struct chart_text text = chart_printf("%lld", (long long)c->entry[0]);
	for (int node = 1; c->is_vector && node < o->lanes->nodes; node++)
		text = chart_printf("%s,%lld", text.s, (long long)c->entry[node]);
	return chart_printf(c->is_vector ? "[%s]" : "t=%s", text.s);
}

static struct chart_text clock_cell(const struct observation *o, int column)
{
	const struct chart_column *c = chart_find_column(&o->chart->table[CLOCKS], (uint64_t)column);
	return c ? chart_cell(c, o->node)->text : (struct chart_text){ "" };
}

static void put_clock(const struct observation *o, int column, int look, const char *text)
{
	static const char *const names[] = { "reported before", "highest received", "reported next", "last reported" };
	picture_put(o, picture_keyed(o, CLOCKS, (uint64_t)column, names[column], column), o->node, look, text);
}

/* Where a timestamp falls short of what the node has received, or "". */
static struct chart_text shortfall(const struct observation *o, const struct node_clock *c,
	const struct clock_value *now)
{
	const int64_t *got = c->received.entry;
	if (!now->is_vector && now->entry[0] <= got[0])
		return chart_printf(": not above %lld", (long long)got[0]);
	for (int node = 0; now->is_vector && node < o->lanes->nodes; node++)
		if (now->entry[node] < got[node])
			return chart_printf(": entry %s is %lld < %lld", lane_name(o->lanes, node), (long long)now->entry[node],
				(long long)got[node]);
	return (struct chart_text){ "" };
}

/* How what the node has received raised its clock, or "". */
static struct chart_text jump(const struct observation *o, const struct node_clock *c)
{
	struct chart_text text = { "" };
	if (!*clock_cell(o, BEFORE).s)
		return text;
	if (!c->received.is_vector && c->received.entry[0] > c->reported.entry[0])
		return chart_printf(": jumps past %lld", (long long)c->received.entry[0]);
	for (int node = 0; node < o->lanes->nodes; node++)
		if (c->received.entry[node] > c->reported.entry[node])
			text = chart_printf("%s%s %s", text.s, *text.s ? "," : ": raises entry", lane_name(o->lanes, node));
	return text;
}

static void issue(const struct observation *o, const char *what, int look)
{
	struct slice time = json_member(o->body, "time");
	struct node_clock *clocks = o->memory;
	struct clock_value now;
	if (!time.n)
		return;
	struct chart_text text = timestamp(o, time), low = { "" }, note = { "" };
	bool comparable = read_clock(o, time, &now);
	if (!strcmp(clock_cell(o, NEXT).s, NOT_REPORTED)) {
		if (comparable) {
			low = shortfall(o, &clocks[o->node], &now);
			note = *low.s ? low : jump(o, &clocks[o->node]);
		}
		put_clock(o, NEXT, *low.s ? CHART_ORANGE : CHART_GREEN | CHART_FILLED,
			chart_printf("%s%s", text.s, note.s).s);
	}
	if (comparable)
		clocks[o->node].reported = now;
	put_clock(o, LATEST, CHART_BLUE, text.s);
	bool jumped = *note.s && !*low.s;
	picture_point(o, o->node, o->node, jumped ? CHART_GREEN : look,
		chart_printf("%s %s%s", what, text.s, jumped ? " (jump)" : "").s);
}

static void sent(const struct observation *o)
{
	issue(o, "send", CHART_BLUE);
}

static void received(const struct observation *o)
{
	struct slice time = json_member(o->body, "time");
	struct node_clock *clocks = o->memory;
	struct clock_value got;
	if (!time.n)
		return;
	picture_point(o, o->node, o->peer, CHART_TEAL, chart_printf("gets %s", timestamp(o, time).s).s);
	if (!read_clock(o, time, &got))
		return;
	struct clock_value *highest = &clocks[o->node].received;
	if (strcmp(clock_cell(o, NEXT).s, NOT_REPORTED) != 0)
		*highest = got;
	for (int node = 0; node < o->lanes->nodes; node++)
		if (got.entry[node] > highest->entry[node])
			highest->entry[node] = got.entry[node];
	put_clock(o, BEFORE, CHART_PLAIN, clock_cell(o, LATEST).s);
	put_clock(o, RECEIVED, CHART_TEAL, clock_text(o, highest).s);
	put_clock(o, NEXT, CHART_DIM, NOT_REPORTED);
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
	.memory = COMPARED_NODES * sizeof(struct node_clock), \
	.request = request, .reply = reply, .send = sent, .receive = received

const struct lab_picture lamport_picture = {
	.table = { { "Each node's clock, before and after it last received messages", "", ROWS_NODE_STATE },
		{ "Ordering and locking", "", ROWS_NODE_STATE } },
	CLOCK_PICTURE,
};

const struct lab_picture vector_picture = {
	.table = { { "Each node's vector [n1,n2,...], before and after it last received messages", "", ROWS_NODE_STATE },
		{ "Comparisons and siblings", "", ROWS_NODE_STATE } },
	CLOCK_PICTURE,
};
