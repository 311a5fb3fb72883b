/* counter_picture.c - each read of the counter beside the sum of the adds. */
#include "parts/pictures.h"

/* Unsigned, so that absurd deltas wrap around. */
struct sums {
	uint64_t requested, acknowledged;
};

static void put_sum(const struct observation *o, struct chart_column *c, const char *row, uint64_t sum)
{
	picture_put_among(o, c, picture_row(o, 0, row), CHART_BLUE, chart_printf("%lld", (long long)sum).s);
}

static void request(const struct observation *o)
{
	struct sums *sums = o->memory;
	int64_t delta;
	if (observed(o, "add") && picture_int(o->body, "delta", &delta))
		sums->requested += (uint64_t)delta;
	if (observed(o, "read"))
		put_sum(o, picture_keyed(o, 0, o->event->seq, chart_printf("read at %s", lane_name(o->lanes, o->node)).s,
			(int64_t)o->event->seq), "at least (acknowledged)", sums->acknowledged);
}

static void reply(const struct observation *o)
{
	struct sums *sums = o->memory;
	int64_t delta;
	if (observed(o, "add_ok") && picture_int(o->request, "delta", &delta))
		sums->acknowledged += (uint64_t)delta;
	struct chart_column *c = chart_find_column(&o->chart->table[0], o->request_seq);
	if (!c)
		return;
	picture_put(o, c, picture_row(o, 0, "counter returned"), CHART_GREEN | CHART_FILLED, picture_result(o->body).s);
	put_sum(o, c, "at most (requested)", sums->requested);
}

const struct lab_picture counter_picture = {
	.table = { { "The counter, and the sum of the adds if each counts once", "", ROWS_NAMED } },
	.timeline = "Requests, and their attempts to reach the counter on n1", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES,
	.memory = sizeof(struct sums), .request = request, .reply = reply,
};
