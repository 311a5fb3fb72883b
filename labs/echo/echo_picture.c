/* echo_picture.c - each request beside its reply. */
#include "parts/pictures.h"

static void draw_message(const struct observation *o, uint64_t request_seq, const char *row, int look)
{
	const struct event *e = o->event;
	struct slice value = json_member(o->body, "echo");
	struct chart_text text = value.n ? chart_text_of(value) : picture_call(o->body);
	struct chart_text id = picture_field(o->body, e->kind == EVENT_REPLY ? "in_reply_to" : "msg_id");
	picture_put(o, chart_find_column(&o->chart->table[0], request_seq), picture_row(o, 0, row), look, text.s);
	picture_point(o, e->dst, e->src, look, chart_printf("%.*s #%s", SLICE_ARG(o->type), *id.s ? id.s : "?").s);
}

static void request(const struct observation *o)
{
	uint64_t seq = o->event->seq;
	picture_keyed(o, 0, seq, chart_printf("%s to %s #%s", lane_name(o->lanes, o->peer), lane_name(o->lanes, o->node),
		picture_field(o->body, "msg_id").s).s, (int64_t)seq);
	draw_message(o, seq, "request", CHART_BLUE | CHART_FILLED);
}

static void reply(const struct observation *o)
{
	draw_message(o, o->request_seq, "reply", CHART_GREEN | CHART_FILLED);
}

const struct lab_picture echo_picture = {
	.table = { { "The value in each request and in its reply", "", ROWS_NAMED } },
	.timeline = "Requests (#msg_id) and replies (#in_reply_to)", .request = request, .reply = reply,
};
