/* cache_picture.c - the latest step for each key at the web servers, the cache servers and the store. The messages
 * between nodes are the learner's, so a cache server's row needs a field `key` in them. */
#include "compare.h"
#include "field.h"
#include "parts/elective_pictures.h"

enum { WEB_SERVERS = 2 };

static void put(const struct observation *o, struct slice keyed, int row, int look, const char *verb,
	struct slice valued)
{
	int64_t key;
	struct chart_text value = picture_field(valued, "value");
	if (picture_int(keyed, "key", &key))
		picture_put(o, picture_numbered(o, 0, key), row, look,
			chart_printf("%s%s%s", picture_brief(verb, NAME_SHOWN).s, *value.s ? " " : "", value.s).s);
}

static void request(const struct observation *o)
{
	if (observed(o, "get") || observed(o, "put"))
		put(o, o->body, o->node, CHART_PLAIN, observed(o, "get") ? "getting" : "putting", o->body);
}

static void reply(const struct observation *o)
{
	if (picture_answers(o, "get"))
		put(o, o->request, o->node, CHART_BLUE, "returned", o->body);
	else if (picture_answers(o, "put"))
		put(o, o->request, o->node, CHART_PURPLE, "has put", o->request);
}

static bool is_acknowledgement(const struct observation *o)
{
	return slice_ends_with(o->type, "_ok") && !field_value(o->body, "value").s;
}

static void put_at_cache(const struct observation *o, struct slice keyed)
{
	bool has_value = field_value(o->body, "value").s != NULL;
	if (o->node >= WEB_SERVERS && !is_acknowledgement(o))
		put(o, keyed, o->node, has_value ? CHART_GREEN | CHART_FILLED : CHART_ORANGE,
			chart_text_of(o->type).s, o->body);
}

static void sent(const struct observation *o)
{
	put_at_cache(o, o->request);
}

static void received(const struct observation *o)
{
	if (!lane_is_service(o->lanes, o->peer))
		put_at_cache(o, o->body);
	else if (picture_answers(o, "read"))
		put(o, o->request, picture_row(o, 0, "store"), CHART_TEAL | CHART_FILLED, "read", o->body);
	else if (picture_answers(o, "write"))
		put(o, o->request, picture_row(o, 0, "store"), CHART_PURPLE | CHART_FILLED, "written", o->request);
}

const struct lab_picture cache_picture = {
	.table = { { "The latest step for each key: at the web servers n1 and n2, the cache servers, and the store", "key",
		ROWS_NODE_HISTORY } },
	.timeline = "Requests and messages", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES, .before_board = true,
	.request = request, .reply = reply, .send = sent, .receive = received,
};
