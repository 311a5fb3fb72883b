/* replication_picture.c - how far each write has spread. The messages are the node's own, so a write is recognized
 * by its key and value. */
#include "parts/pictures.h"

enum { WRITES, DEPTH_MAX = 6 };

static void request(const struct observation *o)
{
	int64_t value;
	if (observed(o, "write") && picture_int(o->body, "value", &value))
		picture_put(o, picture_keyed(o, WRITES, (uint64_t)value, picture_call(o->body).s, (int64_t)o->event->seq),
			o->node, CHART_PLAIN, "requested");
}

static struct chart_column *write_of(const struct observation *o, struct slice value)
{
	int64_t number;
	return slice_int(value, &number) ? chart_find_column(&o->chart->table[WRITES], (uint64_t)number) : NULL;
}

static void put_progress(const struct observation *o, struct slice key, struct slice value)
{
	struct chart_column *c = key.n ? write_of(o, value) : NULL;
	if (!c || strcmp(c->name.s, chart_printf("write(%s, %s)", chart_value(key).s, chart_value(value).s).s) != 0)
		return;
	if (o->event->kind == EVENT_SEND && !*chart_cell(c, o->peer)->text.s)
		picture_put(o, c, o->peer, CHART_ORANGE, "sent, no arrival");
	else if (o->event->kind == EVENT_RECV && !(chart_cell(c, o->node)->look & CHART_FILLED))
		picture_put(o, c, o->node, CHART_GREEN | CHART_FILLED,
			chart_printf("%s from %s", chart_text_of(o->type).s, lane_name(o->lanes, o->peer)).s);
}

/* A write is an object with `key` and `value`, or the two in sequence in an array. */
static void find_writes(const struct observation *o, struct slice json, int depth)
{
	struct slice key = SLICE_NONE, value;
	if (depth > DEPTH_MAX)
		return;
	for (size_t pos = 0; json_item_next(picture_array(json), &pos, &value); key = value) {
		put_progress(o, key, value);
		find_writes(o, value, depth + 1);
	}
	if (json.s[0] != '{')
		return;
	put_progress(o, json_member(json, "key"), json_member(json, "value"));
	for (size_t pos = 0; json_member_next(json, &pos, &key, &value);)
		find_writes(o, value, depth + 1);
}

static void message(const struct observation *o)
{
	if (lane_is_node(o->lanes, o->peer))
		find_writes(o, o->body, 0);
}

static void reply(const struct observation *o)
{
	bool *promoted = o->memory; /* n1 is the first leader */
	promoted[o->node] |= observed(o, "failover_ok");
	kv_picture_reply(o);
	if (observed(o, "write_ok"))
		picture_put(o, write_of(o, json_member(o->request, "value")), o->node, CHART_BLUE | CHART_FILLED,
			promoted[o->node] ? "promoted leader: ok" : o->node == 0 ? "first leader: ok" : "ok");
}

const struct lab_picture replication_picture = {
	.table = { { "Each write: who acknowledged it, and which replicas it has reached", "", ROWS_NODE_HISTORY },
		KV_TABLE_FORM },
	.timeline = "Requests, and messages between replicas", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES,
	.memory = NODES_MAX * sizeof(bool), .request = request, .reply = reply, .send = message, .receive = message,
};
