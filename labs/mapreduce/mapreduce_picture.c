/* mapreduce_picture.c - map, shuffle and reduce. A map task is visible as a worker's read of its page. */
#include "parts/pictures.h"

struct reads {
	unsigned messages[NODES_MAX][NODES_MAX]; /* between workers, by receiver and sender */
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
		memset(r->messages, 0, sizeof r->messages);
		chart_clear(&o->chart->table[1]);
		chart_clear(&o->chart->table[0]);
	}
	for (int page = 0; picture_int(o->body, "pages", &pages) && page < pages && page < CHART_COLUMNS; page++)
		picture_numbered(o, 0, page);
}

static int count_members(struct slice object)
{
	struct slice key, value;
	int n = 0;
	for (size_t pos = 0; json_member_next(picture_object(object), &pos, &key, &value);)
		n++;
	return n;
}

static void reply(const struct observation *o)
{
	struct reads *r = o->memory;
	r->jobs -= r->jobs > 0 && is_job(o->request);
	if (!is_job(o->request))
		return;
	struct chart_column *c = picture_column(o, 1, "output", NODES_MAX);
	if (observed(o, "error"))
		picture_put(o, c, o->node, CHART_ORANGE, picture_result(o->body).s);
	else
		picture_put(o, c, o->node, CHART_GREEN | CHART_FILLED,
			chart_printf("%d words", count_members(json_member(o->body, "words"))).s);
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

/* Messages between workers are the shuffle. A nonempty object that a worker sends to n1 is shown as its output. */
static void put_transfer(const struct observation *o)
{
	struct reads *r = o->memory;
	struct slice key, value;
	if (o->node != 0) {
		struct chart_text from = chart_printf("from %s", lane_name(o->lanes, o->peer));
		unsigned n = ++r->messages[o->node][o->peer];
		picture_put(o, picture_column(o, 1, from.s, o->peer), o->node, CHART_TEAL | CHART_FILLED,
			chart_printf("%u message%s", n, n == 1 ? "" : "s").s);
		return;
	}
	for (size_t pos = 0; json_member_next(o->body, &pos, &key, &value);) {
		if (value.s[0] != '{' || value.n <= 2)
			continue;
		picture_put(o, picture_column(o, 1, "output", NODES_MAX), o->peer, CHART_PURPLE | CHART_FILLED,
			chart_printf("%d keys to n1", count_members(value)).s);
		picture_point(o, o->node, o->peer, CHART_PURPLE, chart_text_of(o->type).s);
		return;
	}
}

static void received(const struct observation *o)
{
	struct reads *r = o->memory;
	int64_t page;
	if (lane_is_node(o->lanes, o->peer) && o->peer != 0 && o->peer != o->node)
		put_transfer(o);
	if (!lane_is_service(o->lanes, o->peer) || !observed(o, "read_ok") || !page_of(o->request, &page))
		return;
	struct chart_column *c = picture_numbered(o, 0, page);
	uint8_t *count = &r->count[o->node][page];
	if (*count < UINT8_MAX)
		++*count;
	picture_put(o, c, o->node, chart_colour(c->name.s) | CHART_FILLED,
		*count > 1 ? chart_printf("read x%d", *count).s : "read");
	picture_end_bar(o, o->request_seq, "");
}

const struct lab_picture mapreduce_picture = {
	.table = { { "Map: which worker has read which page (a task may run again)", "page", ROWS_NODE_HISTORY },
		{ "Shuffle and reduce: what each worker received, and its latest output", "", ROWS_NODE_HISTORY } },
	.timeline = "Jobs, map tasks while they read their page, and outputs", .shows = TIMELINE_REQUESTS,
	.memory = sizeof(struct reads), .request = request, .reply = reply, .send = sent, .receive = received,
};
