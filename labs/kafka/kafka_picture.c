/* kafka_picture.c - each key's log as clients have seen it, the in-sync replicas, and how far messages have spread. */
#include "field.h"
#include "kafka.h"
#include "parts/pictures.h"

#include <ctype.h>

enum { LOGS, REPLICAS };
enum { WATERMARK, COMMITTED, MARKS };
enum { DISTINCTIVE = 100000 }; /* a smaller message could be mistaken for an offset or an epoch */

struct partition_view {
	int64_t above[MARKS][CHART_NAMED_ROWS]; /* the highest offset seen, plus 1 */
	uint64_t metadata;                      /* the key of its latest column */
};

/* A narrow screen shows the columns that changed last. */
static void keep_visible(const struct observation *o, int table, uint64_t key)
{
	struct chart_column *c = chart_find_column(&o->chart->table[table], key);
	if (c)
		c->changed = (uint32_t)o->event->seq;
}

/* Replies give only a lower bound for either mark. */
static void raise_mark(const struct observation *o, int mark, int row, int64_t offset)
{
	struct partition_view *v = o->memory;
	const int64_t first = INT64_MAX - MARKS;
	for (int i = 0; i < MARKS; i++)
		keep_visible(o, LOGS, (uint64_t)(first + i));
	if (row < 0 || offset < v->above[mark][row] || offset >= first)
		return;
	v->above[mark][row] = offset + 1;
	const char *name = mark == WATERMARK ? "high watermark" : "committed";
	picture_put(o, picture_keyed(o, LOGS, (uint64_t)(first + mark), name, first + mark), row, CHART_PURPLE,
		chart_printf("%s %lld", mark == WATERMARK ? "past" : "at least", (long long)offset).s);
}

static void put_committed(const struct observation *o, struct slice offsets)
{
	char room[4 * CHART_TEXT];
	struct slice key, value;
	int64_t offset;
	for (size_t pos = 0; json_member_next(offsets, &pos, &key, &value);) {
		struct chart_text name = chart_text_of(json_key(key, room, sizeof room));
		if (slice_int(value, &offset))
			raise_mark(o, COMMITTED, picture_row(o, LOGS, chart_printf("key %s", name.s).s), offset);
	}
}

/* Only long integers are followed from broker to broker. Their columns' keys are complemented, unlike the epochs'. */
static void put_send(const struct observation *o, struct slice send, int look, const char *status)
{
	struct chart_text name = picture_field(send, "msg");
	int64_t value;
	if (!picture_int(send, "msg", &value) || value < DISTINCTIVE)
		return;
	struct chart_column *c = picture_keyed(o, REPLICAS, ~(uint64_t)value, name.s, (int64_t)o->event->seq);
	if (!*chart_cell(c, o->node)->text.s)
		picture_put(o, c, o->node, CHART_BLUE, "from client");
	picture_put(o, c, picture_row(o, REPLICAS, "send"), look, status);
	keep_visible(o, REPLICAS, ((struct partition_view *)o->memory)->metadata);
}

static void put_arrivals(const struct observation *o)
{
	int64_t value;
	for (size_t pos = 0; next_integer(o->body, &pos, &value);) {
		struct chart_column *c = chart_find_column(&o->chart->table[REPLICAS], ~(uint64_t)value);
		if (c && !(chart_cell(c, o->node)->look & CHART_FILLED))
			picture_put(o, c, o->node, CHART_BLUE | CHART_FILLED,
				chart_printf("from %s", lane_name(o->lanes, o->peer)).s);
	}
	keep_visible(o, REPLICAS, ((struct partition_view *)o->memory)->metadata);
}

static void request(const struct observation *o)
{
	if (observed(o, "send"))
		put_send(o, o->body, CHART_ORANGE, "no reply yet");
}

/* A different message at the same offset is shown beside the first. */
static void put_message(const struct observation *o, const char *key, int64_t offset, struct slice message, bool polled)
{
	int row = picture_row(o, LOGS, chart_printf("key %s", key).s);
	if (row < 0)
		return;
	raise_mark(o, WATERMARK, row, offset);
	struct chart_column *c = picture_numbered(o, LOGS, offset);
	const struct chart_cell *old = chart_cell(c, row);
	bool scalar = !strchr("[{", message.s[0]); /* others have several spellings */
	struct chart_text text = scalar ? chart_value(message) : chart_printf("%s", *message.s == '[' ? "[...]" : "{...}");
	struct chart_text unread = chart_printf("(%s)", text.s);
	bool was_polled = !strcmp(old->text.s, text.s);
	if (old->look == (CHART_ORANGE | CHART_FILLED))
		picture_put(o, c, row, old->look, old->text.s);
	else if (*old->text.s && !was_polled && strcmp(old->text.s, unread.s) != 0)
		picture_put(o, c, row, CHART_ORANGE | CHART_FILLED,
			chart_printf("%s and %s", old->text.s, polled ? text.s : unread.s).s);
	else if (polled || was_polled)
		picture_put(o, c, row, CHART_GREEN | CHART_FILLED, text.s);
	else
		picture_put(o, c, row, CHART_BLUE | CHART_FILLED, unread.s);
}

static void put_polled(const struct observation *o, struct slice key, struct slice pairs)
{
	char room[4 * CHART_TEXT];
	struct chart_text name = chart_text_of(json_key(key, room, sizeof room));
	struct slice pair, first, message;
	int64_t offset;
	for (size_t pos = 0, at = 0; json_item_next(pairs, &pos, &pair); at = 0)
		if (json_item_next(picture_array(pair), &at, &first) && slice_int(first, &offset) &&
			json_item_next(pair, &at, &message))
			put_message(o, name.s, offset, message, true);
}

static void reply(const struct observation *o)
{
	struct slice polled = picture_object(json_member(o->body, "msgs"));
	struct slice message = json_member(o->request, "msg"), key, pairs;
	int64_t offset;
	if (observed(o, "send_ok") && message.n && picture_int(o->body, "offset", &offset))
		put_message(o, picture_field(o->request, "key").s, offset, message, false);
	if (observed(o, "send_ok"))
		put_send(o, o->request, CHART_GREEN | CHART_FILLED, "acknowledged");
	else if (observed(o, "commit_offsets_ok"))
		put_committed(o, picture_object(json_member(o->request, "offsets")));
	else if (observed(o, "error"))
		put_send(o, o->request, CHART_ORANGE, picture_result(o->body).s);
	for (size_t pos = 0; json_member_next(polled, &pos, &key, &pairs);)
		put_polled(o, key, picture_array(pairs));
}

static void received(const struct observation *o)
{
	if (lane_is_node(o->lanes, o->peer))
		put_arrivals(o);
	if (!lane_is_service(o->lanes, o->peer) || !observed(o, "cas_ok") ||
		!field_is(o->request, "key", "partition"))
		return;
	struct slice metadata = picture_object(json_member(o->request, "to")), name;
	struct chart_column *c = picture_keyed(o, REPLICAS, o->request_seq,
		chart_printf("epoch %s", picture_field(metadata, "epoch").s).s, (int64_t)o->event->cause);
	((struct partition_view *)o->memory)->metadata = o->request_seq;
	for (int node = 0; json_member(metadata, "isr").n && node < o->lanes->nodes; node++)
		picture_put(o, c, node, CHART_ORANGE, "out");
	for (size_t pos = 0; json_item_next(picture_array(json_member(metadata, "isr")), &pos, &name);)
		picture_put(o, c, picture_node(o, name), CHART_TEAL, "in sync");
	picture_put(o, c, picture_node(o, json_member(metadata, "leader")), CHART_TEAL | CHART_FILLED, "leader");
}

const struct lab_picture kafka_picture = {
	.table = { { "Each key's log", "offset", ROWS_NAMED },
		{ "The in-sync replicas, and which brokers each message has reached", "", ROWS_NODE_HISTORY } },
	.brackets = { "acknowledged, but no poll seen" },
	.timeline = "Requests and replication", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES,
	.memory = sizeof(struct partition_view), .request = request, .reply = reply, .receive = received,
};
