/* cap_picture.c - the two registers on each side of a partition. */
#include "field.h"
#include "parts/pictures.h"

enum { LATEST, WRITES = 64 };

/* A register's most recent writes. Times are event numbers, and 0 means not yet. */
struct write_history {
	struct recent_write { int64_t value; uint64_t began, acknowledged, overwritten; } write[WRITES];
	unsigned count;
};

static void request(const struct observation *o)
{
	struct write_history *h = (struct write_history *)o->memory + observed(o, "ap_write");
	int64_t value;
	if ((observed(o, "cp_write") || observed(o, "ap_write")) && picture_int(o->body, "value", &value))
		h->write[h->count++ % WRITES] = (struct recent_write){ .value = value, .began = o->event->seq };
}

static void acknowledge(const struct observation *o, struct write_history *h)
{
	for (struct recent_write *w = h->write; w < h->write + WRITES; w++)
		if (w->began == o->request_seq)
			w->acknowledged = o->event->seq;
		else if (w->acknowledged && w->acknowledged < o->request_seq && !w->overwritten)
			w->overwritten = o->event->seq;
}

/* True if a strictly later write was acknowledged before the read began. */
static bool is_stale(const struct observation *o, const struct write_history *h)
{
	int64_t value;
	bool found = false;
	if (!picture_int(o->body, "value", &value))
		return false;
	for (const struct recent_write *w = h->write; w < h->write + WRITES; w++) {
		if (!w->began || w->value != value)
			continue;
		if (!w->overwritten || w->overwritten > o->request_seq)
			return false;
		found = true;
	}
	return found;
}

/* Evidence has its own table, where a node's next result cannot replace it. */
static void put_result(const struct observation *o, const char *type, int order, int look, const char *result)
{
	double seconds = observed_ms(o) / 1000.0;
	picture_put(o, picture_column(o, LATEST, type, order), o->node, look,
		chart_printf("%s at %.2f s", result, seconds).s);
}

static void reply(const struct observation *o)
{
	static const char *const types[] = { "cp_write", "cp_read", "ap_write", "ap_read" };
	struct chart_text type = picture_field(o->request, "type");
	for (int i = 0; i < (int)ARRAY_LEN(types); i++) {
		if (strcmp(type.s, types[i]) != 0)
			continue;
		struct write_history *h = (struct write_history *)o->memory + i / 2;
		bool reads = i % 2, failed = observed(o, "error");
		struct chart_text value = picture_field(reads ? o->body : o->request, "value");
		if (failed)
			put_result(o, type.s, i, CHART_ORANGE | CHART_FILLED,
				field_int_or(o->body, "code", 0) == 11 ? "unavailable" : picture_result(o->body).s);
		else if (reads && is_stale(o, h))
			put_result(o, type.s, i, CHART_PURPLE | CHART_FILLED, chart_printf("stale %s", value.s).s);
		else
			put_result(o, type.s, i, CHART_PLAIN, *value.s ? value.s : "?");
		if (!failed && !reads)
			acknowledge(o, h);
	}
}

const struct lab_picture cap_picture = {
	.table = { { "Each node's latest result (cp: consistent, ap: available)", "", ROWS_NODE_STATE } },
	.timeline = "Reads and writes", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES,
	.memory = 2 * sizeof(struct write_history), .request = request, .reply = reply,
};
