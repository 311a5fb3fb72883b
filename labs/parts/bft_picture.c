/* bft_picture.c - what each replica has executed at each sequence number, and PBFT's phases. */
#include "parts/pictures.h"

#include <stdlib.h>

enum { PHASES, EXECUTED, TALLIES = 2 * CHART_COLUMNS };

struct votes_sent {
	struct chart_text latest[NODES_MAX];
	struct commit_tally { uint64_t key; int count; lane_set senders; } tally[TALLIES]; /* by column and digest */
	unsigned tallies;
};

/* The look of the replica's latest commit for this number; plain if there is none. */
static int commit_look(const struct chart_table *phases, int node, int64_t number)
{
	const struct chart_cell *latest = NULL;
	for (const struct chart_column *c = phases->column; c < phases->column + phases->columns; c++) {
		const struct chart_cell *vote = chart_cell(c, node);
		if (c->order == number && vote->look & CHART_FILLED && (!latest || vote->changed > latest->changed))
			latest = vote;
	}
	return latest ? latest->look : CHART_PLAIN;
}

static void reply(const struct observation *o)
{
	int64_t number;
	if (observed(o, "error") || !picture_int(o->body, "number", &number))
		return;
	struct chart_table *phases = &o->chart->table[PHASES];
	struct chart_text call = picture_call(o->request);
	int look = phases->columns ? commit_look(phases, o->node, number) : chart_colour(call.s) | CHART_FILLED;
	picture_put(o, picture_numbered(o, EXECUTED, number), o->node, look,
		chart_printf("%s = %s", call.s, picture_field(o->body, "sum").s).s);
}

/* Shows the most replicas that have sent a commit for one digest. */
static void count_commit(const struct observation *o, struct chart_column *c, const char *digest)
{
	struct votes_sent *v = o->memory;
	uint64_t key = hash_bytes(c->key, digest, strlen(digest));
	struct commit_tally *t = v->tally;
	while (t < v->tally + TALLIES && t->key != key)
		t++;
	if (t == v->tally + TALLIES) {
		t = &v->tally[v->tallies++ % TALLIES];
		*t = (struct commit_tally){ .key = key };
	}
	t->count += !(t->senders & lane_bit(o->node));
	t->senders |= lane_bit(o->node);
	int count = t->count, needed = (o->lanes->nodes - 1) / 3 * 2 + 1;
	int row = picture_row(o, PHASES, "commit quorum");
	if (count > strtol(chart_cell(c, row)->text.s, NULL, 10))
		picture_put(o, c, row, count >= needed ? CHART_GREEN : CHART_DIM,
			chart_printf("%d sent, %d needed", count, needed).s);
}

static void put_vote(const struct observation *o, int64_t view, int64_t number)
{
	struct chart_text name = chart_printf("%lld, view %lld", (long long)number, (long long)view);
	struct chart_text digest = picture_field(o->body, "digest");
	struct chart_column *c = picture_column(o, PHASES, name.s, number);
	bool commits = observed(o, "commit");
	if (!c)
		return;
	if (commits || o->evidence || !(chart_cell(c, o->node)->look & CHART_FILLED))
		picture_put(o, c, o->node, chart_colour(digest.s) | (commits ? CHART_FILLED : 0),
			chart_printf("%.*s %.4s%s", SLICE_ARG(o->type), digest.s, event_is_lie(o->event) ? " forged" : "").s);
	if (commits)
		count_commit(o, c, digest.s);
}

/* The timeline has one point for a message to all replicas. */
static void sent(const struct observation *o)
{
	struct chart_text *latest = &((struct votes_sent *)o->memory)->latest[o->node];
	bool votes = observed(o, "pre_prepare") || observed(o, "prepare") || observed(o, "commit");
	bool changes_view = observed(o, "view_change") || observed(o, "new_view");
	int64_t view, number;
	if (!picture_int(o->body, "view", &view) || !picture_int(o->body, "number", &number))
		return;
	if (votes)
		put_vote(o, view, number);
	struct chart_text text = chart_printf("%.*s %lld", SLICE_ARG(o->type), (long long)(changes_view ? view : number));
	if (observed(o, "new_view") && view % o->lanes->nodes != o->node && !event_is_lie(o->event))
		text = chart_printf("forwards %s", text.s);
	int look = changes_view ? CHART_ORANGE : observed(o, "commit") ? CHART_GREEN : observed(o, "prepare") ? CHART_BLUE :
		CHART_PURPLE;
	if (o->evidence || strcmp(latest->s, text.s) != 0)
		picture_point(o, o->node, changes_view ? LANE_NONE : o->node, look, text.s);
	*latest = text;
}

const struct lab_picture pbft_picture = {
	.table = { { "Each replica's furthest phase, with the digest", "number", ROWS_NODE_HISTORY },
		[EXECUTED] = { "Executed requests and the sum, from the replies", "number", ROWS_NODE_HISTORY } },
	.timeline = "What each replica sends", .memory = sizeof(struct votes_sent), .reply = reply, .send = sent,
};
