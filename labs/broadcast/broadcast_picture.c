/* broadcast_picture.c - which node has which value, and how one value at a time spreads. */
#include "carried.h"
#include "parts/pictures.h"

enum { FOLLOW_MS = 10000 }; /* after this, a new value replaces one that has not reached every node */

/* The value that the timeline follows. */
struct followed {
	struct chart_text value;
	uint32_t since_ms;
	int unreached, look;
	bool evidence;
	struct { uint32_t item, sends; bool reached; } to[NODES_MAX];
};

/* True if the message contains the value, and is for a node that the value has not reached. */
static bool spreads(const struct observation *o, int to)
{
	const struct followed *f = o->memory;
	int64_t value;
	return f->unreached && lane_is_node(o->lanes, to) && !f->to[to].reached &&
		slice_int(slice_of(f->value.s), &value) && text_holds_number(o->body, value);
}

/* Each destination has one item, which moves to the latest send, and finally to the arrival. */
static void draw_step(const struct observation *o, int to, int sender, struct chart_text text)
{
	struct followed *f = o->memory;
	if (f->to[to].sends > 1)
		text = chart_printf("%s (%u sends so far)", text.s, f->to[to].sends);
	for (struct chart_item *item = o->chart->item; item < o->chart->item + o->chart->items; item++) {
		if (item->id != f->to[to].item || item->evidence)
			continue;
		item->text = text;
		item->first = item->last = item->changed = (uint32_t)o->event->seq;
		item->first_ms = item->last_ms = observed_ms(o);
		item->lane = (int16_t)o->node;
		item->sender = (int16_t)sender;
		item->evidence = o->evidence;
		return;
	}
	f->to[to].item = picture_point(o, o->node, sender, f->look, text.s)->id;
}

static void sent(const struct observation *o)
{
	struct followed *f = o->memory;
	if (!spreads(o, o->peer))
		return;
	f->to[o->peer].sends++;
	draw_step(o, o->peer, o->node, chart_printf("%s to %s", f->value.s, lane_name(o->lanes, o->peer)));
}

static void received(const struct observation *o)
{
	struct followed *f = o->memory;
	if (!spreads(o, o->node))
		return;
	f->to[o->node].reached = true;
	f->unreached--;
	draw_step(o, o->node, o->peer, chart_printf("gets %s", f->value.s));
	struct chart_column *column = picture_column(o, 0, f->value.s, (int64_t)o->event->seq);
	if (column && !(chart_cell(column, o->node)->look & CHART_FILLED))
		picture_put(o, column, o->node, CHART_TEAL, "arrived");
}

static void request(const struct observation *o)
{
	struct followed *f = o->memory;
	struct chart_text value = picture_field(o->body, "message");
	bool busy = f->unreached && observed_ms(o) - f->since_ms < FOLLOW_MS;
	if (!observed(o, "broadcast") || !*value.s || f->evidence || (busy && !o->evidence))
		return;
	*f = (struct followed){ .value = value, .since_ms = observed_ms(o), .unreached = o->lanes->nodes - 1,
		.look = f->look == CHART_BLUE ? CHART_PURPLE : CHART_BLUE, .evidence = o->evidence };
	f->to[o->node].reached = true;
	if (!o->evidence) /* the observer draws evidence as a bar */
		picture_point(o, o->node, o->node, f->look, picture_call(o->body).s);
}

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
	.timeline = "How one value at a time reaches each node", .memory = sizeof(struct followed),
	.request = request, .reply = reply, .send = sent, .receive = received,
};
