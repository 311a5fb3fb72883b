/* ids_picture.c - the IDs that each node has issued. */
#include "parts/pictures.h"

enum { RECENT = 4 };

static struct chart_column *recent(const struct observation *o, int age)
{
	static const char *const names[RECENT] = { "latest", "1 before", "2 before", "3 before" };
	return picture_column(o, 0, names[age], INT64_MAX - age);
}

/* Evidence gets a column of its own, because a duplicate may come much later. */
static void reply(const struct observation *o)
{
	if (!observed(o, "generate_ok"))
		return;
	struct chart_text id = picture_field(o->body, "id");
	int look = (CHART_BLUE + o->node % CHART_TAN) | CHART_FILLED;
	for (int age = 0; age < RECENT && *id.s; age++) {
		struct chart_column *c = recent(o, age);
		struct chart_text older = chart_cell(c, o->node)->text;
		picture_put(o, c, o->node, look, id.s);
		id = older;
	}
}

const struct lab_picture ids_picture = {
	.table = { { "The IDs that each node has issued", "", ROWS_NODE_HISTORY } },
	.timeline = "Requests and restarts", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES, .before_board = true,
	.reply = reply,
};
