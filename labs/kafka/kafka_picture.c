/* kafka_picture.c - each key's log as clients have seen it, and the in-sync replicas in lin-kv. */
#include "parts/pictures.h"

enum { LOGS, REPLICAS };

/* A different message at the same offset is shown beside the first. */
static void put_message(const struct observation *o, const char *key, int64_t offset, struct slice message, bool polled)
{
	int row = picture_row(o, LOGS, chart_printf("key %s", key).s);
	if (row < 0)
		return;
	struct chart_column *c = picture_numbered(o, LOGS, offset);
	const struct chart_cell *old = chart_cell(c, row);
	bool scalar = !strchr("[{", message.s[0]); /* others have several spellings */
	struct chart_text text = scalar ? chart_value(message) : chart_printf("%s", *message.s == '[' ? "[...]" : "{...}");
	struct chart_text unread = chart_printf("(%s)", text.s);
	bool was_polled = !strcmp(old->text.s, text.s);
	if (old->look == (CHART_ORANGE | CHART_FILLED))
		picture_put_among(o, c, row, old->look, old->text.s);
	else if (*old->text.s && !was_polled && strcmp(old->text.s, unread.s) != 0)
		picture_put(o, c, row, CHART_ORANGE | CHART_FILLED,
			chart_printf("%s and %s", old->text.s, polled ? text.s : unread.s).s);
	else if (polled || was_polled)
		picture_put_among(o, c, row, CHART_GREEN | CHART_FILLED, text.s);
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
	for (size_t pos = 0; json_member_next(polled, &pos, &key, &pairs);)
		put_polled(o, key, picture_array(pairs));
}

static void received(const struct observation *o)
{
	if (!lane_is_service(o->lanes, o->peer) || !observed(o, "cas_ok") ||
		!slice_is(json_member(o->request, "key"), "\"partition\""))
		return;
	struct slice metadata = picture_object(json_member(o->request, "to")), name;
	struct chart_column *c = picture_keyed(o, REPLICAS, o->request_seq, picture_field(metadata, "epoch").s,
		(int64_t)o->event->cause);
	for (int node = 0; json_member(metadata, "isr").n && node < o->lanes->nodes; node++)
		picture_put(o, c, node, CHART_ORANGE, "out");
	for (size_t pos = 0; json_item_next(picture_array(json_member(metadata, "isr")), &pos, &name);)
		picture_put(o, c, picture_node(o, name), CHART_TEAL, "in sync");
	picture_put(o, c, picture_node(o, json_member(metadata, "leader")), CHART_TEAL | CHART_FILLED, "leader");
}

const struct lab_picture kafka_picture = {
	.table = { { "Each key's log; (in brackets): acknowledged, but no poll seen", "offset", ROWS_NAMED },
		{ "The leader and the in-sync replicas, at each acknowledged change", "epoch", ROWS_NODE_HISTORY } },
	.timeline = "Requests and replication", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES,
	.reply = reply, .receive = received,
};
