/* stream_picture.c - windows of event time: each source's events and watermark, and which windows n1 has fired. */
#include <stdlib.h>

#include "parts/elective_pictures.h"

enum { WINDOW = 10, LATENESS = 5, SOURCES = 4 };

struct watermarks {
	int64_t of[SOURCES]; /* by node */
};

static struct chart_column *window_of(const struct observation *o, int64_t time)
{
	int64_t start = time - time % WINDOW;
	struct chart_text name = chart_printf("%lld to %lld", (long long)start, (long long)start + WINDOW);
	return picture_keyed(o, 0, (uint64_t)start, name.s, start);
}

/* Each source has two rows, and n1's comes last. */
static int row_of(const struct observation *o, int node, bool watermark)
{
	int found = -1;
	for (int n = 1; n < o->lanes->nodes && n < SOURCES; n++) {
		int events = picture_row(o, 0, chart_printf("%s events", lane_name(o->lanes, n)).s);
		int mark = picture_row(o, 0, chart_printf("%s watermark", lane_name(o->lanes, n)).s);
		found = n != node ? found : watermark ? mark : events;
	}
	int sums = picture_row(o, 0, "n1 last said");
	return node == 0 ? sums : found;
}

static void clear_row(const struct observation *o, int row)
{
	struct chart_table *t = &o->chart->table[0];
	for (int i = 0; i < t->columns && row >= 0; i++)
		chart_set(&t->column[i], row, &(struct chart_cell){ 0 });
}

static void see_event(const struct observation *o, int64_t time)
{
	int64_t *watermark = &((struct watermarks *)o->memory)->of[o->node];
	int row = row_of(o, o->node, false);
	struct chart_column *c = window_of(o, time);
	const char *old = chart_cell(c, row)->text.s, *comma = strchr(old, ',');
	bool is_late = picture_is_true(o->body, "late");
	long counted = strtol(old, NULL, 10) + !is_late, late = (comma ? strtol(comma + 1, NULL, 10) : 0) + is_late;
	struct chart_text text = chart_printf("%ld event%s", counted, picture_plural(counted));
	picture_put(o, c, row, late ? CHART_ORANGE : CHART_BLUE,
		late ? chart_printf("%s, %ld late", text.s, late).s : text.s);
	if (time - LATENESS <= *watermark)
		return;
	*watermark = time - LATENESS;
	clear_row(o, row_of(o, o->node, true));
	picture_put(o, window_of(o, *watermark), row_of(o, o->node, true), CHART_PURPLE | CHART_FILLED,
		chart_printf("at %lld", (long long)*watermark).s);
}

/* Only windows that are in the table: an old one must not displace the recent ones. */
static void see_rows(const struct observation *o, const char *list, int look, const char *text)
{
	struct slice rows = picture_array(json_member(o->body, list)), row, first;
	for (size_t pos = 0; json_item_next(rows, &pos, &row);) {
		size_t at = 0;
		int64_t start;
		struct chart_column *c = json_item_next(picture_array(row), &at, &first) && slice_int(first, &start) ?
			chart_find_column(&o->chart->table[0], (uint64_t)start) : NULL;
		uint32_t changed = c ? c->changed : 0;
		picture_put(o, c, row_of(o, 0, false), look, text);
		if (c)
			c->changed = changed;
	}
}

static void reply(const struct observation *o)
{
	int64_t time;
	bool is_source = o->node > 0 && o->node < SOURCES;
	if (is_source && picture_answers(o, "event") && picture_int(o->request, "time", &time) && time >= 0) {
		see_event(o, time);
	} else if (picture_answers(o, "results")) {
		see_rows(o, "open", CHART_PLAIN, "open");
		see_rows(o, "pending", CHART_TEAL | CHART_FILLED, "fired");
		see_rows(o, "output", CHART_GREEN | CHART_FILLED, "committed");
	} else if (picture_answers(o, "restore") && o->node < SOURCES) {
		clear_row(o, row_of(o, o->node, false));
		clear_row(o, row_of(o, o->node, true));
		((struct watermarks *)o->memory)->of[o->node] = 0;
	}
}

const struct lab_picture stream_picture = {
	.table = { { "Windows since the last restore: one fires when every source's watermark has passed its end",
		"event time", ROWS_NAMED } },
	.timeline = "Records, watermarks and barriers", .shows = TIMELINE_MESSAGES, .before_board = true,
	.memory = sizeof(struct watermarks), .reply = reply,
};
