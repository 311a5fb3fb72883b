/* counter_picture.c - the copies of each add that reach n1, and the latest read beside the sum of the adds. */
#include "parts/pictures.h"

enum { READ, REPEATS, KEPT = 64 };

struct add {
	uint64_t seq, arrived; /* the events of its request and of its latest copy */
	int64_t delta;
	int node, copies;
	struct chart_text first_id;
};

/* The sums are unsigned, so that absurd deltas wrap around. */
struct history {
	uint64_t requested, acknowledged, arrived;
	unsigned adds, reads;
	struct add add[KEPT];
	struct { uint64_t seq, acknowledged; } read[KEPT];
};

static void put_number(const struct observation *o, int table, struct chart_column *c, const char *row, uint64_t n)
{
	picture_put(o, c, picture_row(o, table, row), CHART_BLUE, chart_printf("%lld", (long long)n).s);
}

static void request(const struct observation *o)
{
	struct history *h = o->memory;
	int64_t delta;
	if (observed(o, "add") && picture_int(o->body, "delta", &delta)) {
		h->requested += (uint64_t)delta;
		h->arrived += o->node == 0 ? (uint64_t)delta : 0;
		h->add[h->adds++ % KEPT] = (struct add){ .seq = o->event->seq, .delta = delta, .node = o->node };
	} else if (observed(o, "read")) {
		h->read[h->reads % KEPT].seq = o->event->seq;
		h->read[h->reads++ % KEPT].acknowledged = h->acknowledged;
	}
}

/* The add that a message forwards; NULL unless exactly one matches. */
static struct add *forwarded_add(const struct observation *o)
{
	struct history *h = o->memory;
	struct add *found = NULL;
	int64_t delta;
	if (o->node != 0 || o->peer == 0 || !picture_int(o->body, "delta", &delta))
		return NULL;
	for (struct add *a = h->add; a < h->add + KEPT; a++) {
		if (!a->seq || a->node != o->peer || a->delta != delta)
			continue;
		if (found)
			return NULL;
		found = a;
	}
	return found;
}

/* The contract does not name the idempotency key, so show the first string with its field's name. */
static struct chart_text attempt_id(struct slice body)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(body, &pos, &key, &value);)
		if (value.s[0] == '"' && value.n > strlen("\"\"") && value.s != json_member(body, "type").s)
			return chart_printf("%.*s %s", SLICE_ARG(key), chart_value(value).s);
	return picture_call(body);
}

static void received(const struct observation *o)
{
	struct history *h = o->memory;
	struct add *a = forwarded_add(o);
	if (!a)
		return;
	struct chart_text id = attempt_id(o->body), name = chart_printf("add(%lld)", (long long)a->delta);
	a->arrived = o->event->seq;
	a->copies++;
	picture_point(o, o->node, o->peer, a->copies > 1 ? CHART_ORANGE : CHART_BLUE,
		chart_printf("copy %d, %s", a->copies, id.s).s);
	if (a->copies == 1) {
		a->first_id = id;
		h->arrived += (uint64_t)a->delta;
		return;
	}
	struct chart_column *c = picture_keyed(o, REPEATS, a->seq, name.s, (int64_t)a->seq);
	picture_put(o, c, picture_row(o, REPEATS, "first copy"), CHART_BLUE, a->first_id.s);
	picture_put(o, c, picture_row(o, REPEATS, "latest copy"), CHART_ORANGE, id.s);
	put_number(o, REPEATS, c, "copies", (uint64_t)a->copies);
	picture_put(o, c, picture_row(o, REPEATS, "duplicates"), CHART_DIM, "may have counted");
}

/* A read that equals the sum of the distinct adds shows that the duplicates before it had no effect. */
static void put_ignored(const struct observation *o)
{
	struct history *h = o->memory;
	int64_t value;
	if (o->evidence || !picture_int(o->body, "value", &value) || (uint64_t)value != h->arrived)
		return;
	for (const struct add *a = h->add; a < h->add + KEPT; a++)
		if (a->copies > 1 && a->arrived < o->request_seq)
			picture_put(o, chart_find_column(&o->chart->table[REPEATS], a->seq), picture_row(o, REPEATS, "duplicates"),
				CHART_GREEN | CHART_FILLED, "ignored");
}

static void put_read(const struct observation *o, uint64_t acknowledged)
{
	struct history *h = o->memory;
	chart_clear(&o->chart->table[READ]);
	struct chart_column *c = picture_keyed(o, READ, o->request_seq,
		chart_printf("read at %s", lane_name(o->lanes, o->node)).s, (int64_t)o->event->seq);
	put_number(o, READ, c, "at least (acknowledged)", acknowledged);
	picture_put(o, c, picture_row(o, READ, "counter returned"), CHART_GREEN | CHART_FILLED, picture_result(o->body).s);
	put_number(o, READ, c, "at most (requested)", h->requested);
	put_ignored(o);
}

static void reply(const struct observation *o)
{
	struct history *h = o->memory;
	int64_t delta;
	if (observed(o, "add_ok") && picture_int(o->request, "delta", &delta))
		h->acknowledged += (uint64_t)delta;
	for (int i = 0; o->request_seq && observed(o, "read_ok") && i < KEPT; i++)
		if (h->read[i].seq == o->request_seq)
			put_read(o, h->read[i].acknowledged);
}

/* Messages to oneself, and the network's copies, which may overtake the original. `received` numbers those of adds. */
static bool is_noise(const struct observation *o)
{
	return o->node == o->peer || (event_is_duplicate(o->event) && o->node != 0);
}

const struct lab_picture counter_picture = {
	.table = { { "The counter as last read, and the sum of the adds if each counts once", "", ROWS_NAMED },
		{ "Adds that reached n1 more than once, and what later reads show", "", ROWS_NAMED } },
	.timeline = "Attempts to reach the counter on n1", .shows = TIMELINE_MESSAGES,
	.memory = sizeof(struct history), .request = request, .reply = reply, .receive = received, .omits = is_noise,
};
