/* spanner_picture.c - the steps of each transaction, from the shards' replies. Its start timestamp names it. */
#include "field.h"
#include "parts/elective_pictures.h"

enum { READS, PREWRITES, COMMITS };

static void put_step(const struct observation *o, const char *ts_field, int step, int look, const char *outcome)
{
	static const char *const rows[] = { "1 snapshot read", "2 prewrite", "3 commit" };
	int64_t ts;
	if (!picture_int(o->request, ts_field, &ts))
		return;
	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		picture_row(o, 0, rows[i]);
	struct chart_column *c = picture_numbered(o, 0, ts);
	struct chart_text key = chart_printf("%s@%s", picture_field(o->request, "key").s, lane_name(o->lanes, o->node));
	struct chart_text old = chart_cell(c, step)->text;
	size_t n = strlen(outcome);
	bool adds = !strncmp(old.s, outcome, n) && old.s[n] == ' ';
	if (!adds || !strstr(old.s, key.s))
		picture_put(o, c, step, look, chart_printf("%s %s", adds ? old.s : outcome, key.s).s);
}

static void answered(const struct observation *o)
{
	bool locked = field_int_or(o->body, "lock", 0) != 0, granted = picture_is_true(o->body, "granted");
	if (picture_answers(o, "read"))
		put_step(o, "ts", READS, locked ? CHART_ORANGE : CHART_BLUE, locked ? "locked:" : "read");
	else if (picture_answers(o, "prewrite"))
		put_step(o, "start_ts", PREWRITES, granted ? CHART_PURPLE | CHART_FILLED : CHART_ORANGE,
			granted ? "locks" : "conflict:");
	else if (picture_answers(o, "commit") && picture_is_true(o->body, "committed"))
		put_step(o, "start_ts", COMMITS, CHART_GREEN | CHART_FILLED,
			chart_printf("at %s:", picture_field(o->request, "commit_ts").s).s);
	else if (picture_answers(o, "rollback") && field_int_or(o->body, "commit_ts", -1) == 0)
		put_step(o, "start_ts", COMMITS, CHART_ORANGE, "rolled back");
}

const struct lab_picture spanner_picture = {
	.table = { { "A transaction reads at its start timestamp, locks its keys (key@shard), then commits them",
		"start timestamp", ROWS_NAMED } },
	.timeline = "Requests and messages", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES, .before_board = true,
	.reply = answered, .send = answered,
};
