/* mapreduce_picture.c - map tasks over time. A task is visible as a worker's read of its page. */
#include "parts/pictures.h"

struct reads {
	int jobs;                                /* that await a reply */
	uint8_t count[NODES_MAX][CHART_COLUMNS]; /* by node and page, since no job was running */
};

static bool page_of(struct slice read, int64_t *page)
{
	struct chart_text key = picture_field(read, "key");
	return !strncmp(key.s, "page-", 5) && slice_int(slice_of(key.s + 5), page) && *page >= 0 && *page < CHART_COLUMNS;
}

static bool is_job(struct slice body)
{
	return json_member(body, "pages").n > 0;
}

static void request(const struct observation *o)
{
	struct reads *r = o->memory;
	int64_t pages;
	if (!is_job(o->body))
		return;
	if (r->jobs++ == 0) {
		memset(r->count, 0, sizeof r->count);
		chart_clear(&o->chart->table[0]);
	}
	for (int page = 0; picture_int(o->body, "pages", &pages) && page < pages && page < CHART_COLUMNS; page++)
		picture_numbered(o, 0, page);
}

static void reply(const struct observation *o)
{
	struct reads *r = o->memory;
	r->jobs -= r->jobs > 0 && is_job(o->request);
}

static void sent(const struct observation *o)
{
	int64_t page;
	if (!lane_is_service(o->lanes, o->peer) || !observed(o, "read") || !page_of(o->body, &page))
		return;
	struct chart_column *c = picture_numbered(o, 0, page);
	picture_put(o, c, o->node, CHART_ORANGE, "began");
	picture_bar(o, o->node, o->event->seq, chart_colour(c->name.s), chart_printf("map %s", c->name.s).s);
}

static void received(const struct observation *o)
{
	struct reads *r = o->memory;
	int64_t page;
	if (lane_is_node(o->lanes, o->peer) && o->peer != 0 && o->node != 0 && o->peer != o->node)
		picture_point(o, o->node, o->peer, CHART_TEAL, chart_text_of(o->type).s);
	if (!lane_is_service(o->lanes, o->peer) || !observed(o, "read_ok") || !page_of(o->request, &page))
		return;
	struct chart_column *c = picture_numbered(o, 0, page);
	struct observation marked = *o;
	marked.evidence |= chart_cell(c, o->node)->evidence;
	uint8_t *count = &r->count[o->node][page];
	if (*count < UINT8_MAX)
		++*count;
	picture_put(&marked, c, o->node, chart_colour(c->name.s) | CHART_FILLED,
		*count > 1 ? chart_printf("read x%d", *count).s : "read");
	picture_end_bar(o, o->request_seq, "");
}

const struct lab_picture mapreduce_picture = {
	.table = { { "Which worker has read which page of the input", "page", ROWS_NODE_HISTORY } },
	.timeline = "Jobs, map tasks while they read their page, and messages between workers", .shows = TIMELINE_REQUESTS,
	.memory = sizeof(struct reads), .request = request, .reply = reply, .send = sent, .receive = received,
};
