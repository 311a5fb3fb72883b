/* sockets_picture.c - the bytes on each connection, from the steps that sock.c records. */
#include <stdckdint.h>

#include "compare.h"
#include "parts/pictures.h"
#include "slice_split.h"
#include "socket_step.h"

static void put(const struct observation *o, struct chart_column *c, const char *row, int look, const char *text)
{
	picture_put(o, c, picture_row(o, 0, row), look, text);
}

/* Adds the count that begins `text` to the one in the cell. */
static void add_bytes(const struct observation *o, struct chart_column *c, const char *row, int look, struct slice text)
{
	int64_t before, more, sum;
	if (!slice_int(slice_before(slice_of(chart_cell(c, picture_row(o, 0, row))->text.s), ' '), &before))
		before = 0;
	if (!slice_int(slice_before(text, ' '), &more) || more < 0 || ckd_add(&sum, before, more))
		return;
	put(o, c, row, look, chart_printf("%lld byte%s", (long long)sum, sum == 1 ? "" : "s").s);
}

/* A bar for as long as a connection's bytes end inside a line. The end of a shortened quote is unknown. */
static void draw_framing(const struct observation *o, struct slice client, struct slice sent)
{
	uint64_t connection = (uint64_t)o->event->arg;
	picture_end_bar(o, connection, memmem(sent.s, sent.n, "\\n", 2) ? "newline ends it" : "");
	if (slice_ends_with(sent, "\"") && !slice_ends_with(sent, "\\n\""))
		picture_bar(o, o->node, connection, CHART_ORANGE, chart_printf("%.*s's partial line", SLICE_ARG(client)).s);
}

static void step(const struct observation *o)
{
	struct slice text = o->event->text, name = slice_before(text, ' ');
	if (o->event->kind != EVENT_SOCK || o->event->arg <= 0 || name.n == text.n)
		return;
	text = (struct slice){ text.s + name.n + 1, text.n - name.n - 1 };
	bool sent = slice_take_prefix(&text, STEP_SENT), received = !sent && slice_take_prefix(&text, STEP_RECEIVED);
	bool half_close = slice_is(text, STEP_HALF_CLOSED), eof = slice_ends_with(text, STEP_END_OF_FILE);
	struct chart_column *c = picture_column(o, 0, chart_text_of(name).s, 0);
	if (!c)
		return;
	int look = sent ? CHART_BLUE | CHART_FILLED : received ? CHART_GREEN | CHART_FILLED : CHART_TAN;
	if (o->lanes->nodes > 1)
		put(o, c, "server", CHART_PLAIN, lane_name(o->lanes, o->node));
	picture_row(o, 0, "total sent");
	picture_row(o, 0, "last sent");
	bool silent = !*chart_cell(c, picture_row(o, 0, "last received"))->text.s && !received;
	if (sent) {
		add_bytes(o, c, "total sent", look, text);
		put(o, c, "last sent", look, chart_text_of(text).s);
	}
	if (received) /* a step repeats the bytes that the grader has not consumed, so these cannot be summed */
		put(o, c, "last received", look, chart_text_of(text).s);
	if (eof && silent)
		put(o, c, "last received", CHART_ORANGE, "no reply");
	if (slice_take_prefix(&text, STEP_NOT_CONNECTED))
		put(o, c, "last received", CHART_ORANGE, chart_text_of(text).s);
	if (eof || (!sent && !received))
		put(o, c, "last other step", CHART_TAN, eof ? "server closed" : chart_text_of(text).s);
	int client = lane_find(o->lanes, name);
	if (client < 0)
		return;
	struct chart_text label = chart_text_of(slice_before(text, ':'));
	if (received && eof)
		label = chart_printf("%s, server closes", label.s);
	if (sent || half_close)
		picture_point(o, o->node, client, look, sent ? label.s : "half-close");
	else if (received || !eof)
		picture_point(o, client, received ? o->node : LANE_NONE, look, label.s);
	else
		picture_point(o, client, o->node, CHART_TAN, silent ? "end of file, no reply" : "end of file");
	if (sent)
		draw_framing(o, name, text);
	else if (half_close || eof || slice_ends_with(text, STEP_CONNECTION_ENDED))
		picture_end_bar(o, (uint64_t)o->event->arg, half_close ? "ends at end of file" : "");
}

const struct lab_picture sockets_picture = {
	.table = { { "Each connection, as its client sees it", "client", ROWS_NAMED } },
	.timeline = "Bytes between the clients and the server", .line = step,
};
