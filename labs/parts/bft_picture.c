/* bft_picture.c - what each replica has executed at each sequence number, and PBFT's phases. */
#include "parts/pictures.h"

enum { PHASES, EXECUTED };

static void reply(const struct observation *o)
{
	int64_t number;
	if (observed(o, "error") || !picture_int(o->body, "number", &number))
		return;
	struct chart_table *phases = &o->chart->table[PHASES];
	for (int i = 0; o->evidence && i < phases->columns; i++)
		phases->column[i].evidence |= phases->column[i].order == number;
	struct chart_text call = picture_call(o->request);
	picture_put(o, picture_numbered(o, EXECUTED, number), o->node, chart_colour(call.s) | CHART_FILLED,
		chart_printf("%s = %s", call.s, picture_field(o->body, "sum").s).s);
}

static void put_vote(const struct observation *o, int64_t view, int64_t number)
{
	struct chart_text name = chart_printf("%lld, view %lld", (long long)number, (long long)view);
	struct chart_text digest = picture_field(o->body, "digest");
	struct chart_column *c = picture_column(o, PHASES, name.s, number);
	bool commits = observed(o, "commit");
	if (!c)
		return;
	c->cited = *o->verdict && picture_cited(o, chart_printf("number %lld", (long long)number).s);
	if (commits || o->evidence || !(chart_cell(c, o->node)->look & CHART_FILLED))
		picture_put(o, c, o->node, chart_colour(digest.s) | (commits ? CHART_FILLED : 0),
			chart_printf("%.*s %.4s%s", SLICE_ARG(o->type), digest.s, event_is_lie(o->event) ? " forged" : "").s);
}

/* The timeline has one point for a message to all replicas. */
static void sent(const struct observation *o)
{
	struct chart_text *latest = (struct chart_text *)o->memory + o->node;
	bool votes = observed(o, "pre_prepare") || observed(o, "prepare") || observed(o, "commit");
	bool changes_view = observed(o, "view_change") || observed(o, "new_view");
	int64_t view, number;
	if (!picture_int(o->body, "view", &view) || !picture_int(o->body, "number", &number))
		return;
	if (votes)
		put_vote(o, view, number);
	struct chart_text text = chart_printf("%.*s %lld", SLICE_ARG(o->type), (long long)(changes_view ? view : number));
	int look = changes_view ? CHART_ORANGE : observed(o, "commit") ? CHART_GREEN : observed(o, "prepare") ? CHART_BLUE :
		CHART_PURPLE;
	if (o->evidence || strcmp(latest->s, text.s) != 0)
		picture_point(o, o->node, changes_view ? LANE_NONE : o->node, look, text.s);
	*latest = text;
}

#define EXECUTED_TABLE [EXECUTED] = { "Executed requests and the sum, from the replies", "number", ROWS_NODE_HISTORY }

const struct lab_picture pbft_picture = {
	.table = { { "Each replica's furthest phase, with the digest", "number", ROWS_NODE_HISTORY }, EXECUTED_TABLE },
	.timeline = "What each replica sends", .memory = NODES_MAX * sizeof(struct chart_text), .reply = reply, .send = sent,
};

const struct lab_picture ledger_picture = {
	.table = { EXECUTED_TABLE }, .timeline = "Messages between replicas", .shows = TIMELINE_MESSAGES, .reply = reply,
};
