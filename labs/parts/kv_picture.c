/* kv_picture.c - a replicated key-value store: what each node has returned, and the clients' history. */
#include "field.h"
#include "parts/pictures.h"

static void put_value(const struct observation *o, const char *verb, struct slice value)
{
	struct chart_text text = value.n ? chart_value(value) : (struct chart_text){ "nothing" }, bare = text;
	if (value.n > 2 && value.s[0] == '[') /* a single sibling has the colour of its write */
		bare = chart_text_of((struct slice){ value.s + 1, value.n - 2 });
	picture_put(o, picture_column(o, KV_TABLE, picture_field(o->request, "key").s, 0), o->node,
		chart_colour(bare.s) | CHART_FILLED, chart_printf("%s %s", verb, text.s).s);
}

void kv_picture_reply(const struct observation *o)
{
	struct slice siblings = field_value(o->body, "values");
	if (observed(o, "write_ok") || observed(o, "put_ok") || observed(o, "cas_ok"))
		put_value(o, "wrote", json_member(o->request, observed(o, "cas_ok") ? "to" : "value"));
	else if (observed(o, "delete_ok"))
		put_value(o, "deleted", SLICE("versions"));
	else if (observed(o, "replica_ok") && siblings.n)
		put_value(o, "stores", siblings);
	else if (observed(o, "read_ok") || observed(o, "get_ok") || observed(o, "local_read_ok"))
		put_value(o, "read", siblings.n ? siblings : json_member(o->body, "value"));
	else if (observed(o, "error") && field_int_or(o->body, "code", 0) == ERROR_NO_KEY)
		put_value(o, "found", SLICE_NONE);
}

const struct lab_picture kv_replicas_picture = {
	.table = { KV_TABLE_FORM }, .timeline = "Requests, and messages between replicas",
	.shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES, .reply = kv_picture_reply,
};

const struct lab_picture kv_history_picture = {
	.table = { KV_TABLE_FORM }, .timeline = "Each client's operations", .shows = TIMELINE_CLIENTS,
	.reply = kv_picture_reply,
};
