/* sockets_picture.c - the bytes on each connection, from the steps that sock.c records. */
#include "parts/pictures.h"

static bool take_prefix(struct slice *s, const char *prefix)
{
	size_t n = strlen(prefix);
	if (s->n < n || memcmp(s->s, prefix, n) != 0)
		return false;
	*s = (struct slice){ s->s + n, s->n - n };
	return true;
}

static struct slice up_to(struct slice s, char end)
{
	const char *at = s.n ? memchr(s.s, end, s.n) : NULL;
	return at ? (struct slice){ s.s, (size_t)(at - s.s) } : s;
}

static void step(const struct observation *o)
{
	struct slice text = o->event->text, name = up_to(text, ' ');
	if (o->event->kind != EVENT_SOCK || o->event->arg <= 0 || name.n == text.n)
		return;
	text = (struct slice){ text.s + name.n + 1, text.n - name.n - 1 };
	bool sent = take_prefix(&text, "sent "), received = !sent && take_prefix(&text, "received ");
	int rows[3], client = lane_find(o->lanes, name);
	rows[0] = picture_row(o, 0, "last sent");
	rows[1] = picture_row(o, 0, "last received");
	rows[2] = picture_row(o, 0, "last other step");
	int look = sent ? CHART_BLUE | CHART_FILLED : received ? CHART_GREEN | CHART_FILLED : CHART_TAN;
	picture_put(o, picture_column(o, 0, chart_text_of(name).s, 0), rows[sent ? 0 : received ? 1 : 2], look,
		chart_text_of(text).s);
	if (client >= 0)
		picture_point(o, sent ? o->node : client, sent ? client : received ? o->node : LANE_NONE, look,
			chart_text_of(up_to(text, ':')).s);
}

const struct lab_picture sockets_picture = {
	.table = { { "Each connection, as its client sees it", "client", ROWS_NAMED } },
	.timeline = "Bytes between the clients and the server", .line = step,
};
