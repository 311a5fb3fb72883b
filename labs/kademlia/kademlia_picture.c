/* kademlia_picture.c - one lookup at a time as it closes in on its target, and the k-buckets. */
#include "field.h"
#include "parts/pictures.h"

enum { LOOKUP, BUCKETS, ID_BITS = 16, ABANDONED_MS = 2000 };

struct overlay {
	int64_t id[NODES_MAX];
	lane_set joined;
	uint64_t request; /* the lookup that is shown; 0: it has ended */
	int64_t target, began_ns;
	int origin;
	bool evidence;
	int hop[NODES_MAX]; /* replies that led to the node, plus 1; 0: not yet named or asked */
};

static void put_contact(const struct observation *o, int node, const char *row, int look, const char *text)
{
	const struct overlay *v = o->memory;
	if (!lane_is_node(o->lanes, node) || !(v->joined >> node & 1))
		return;
	struct observation unmarked = *o;
	unmarked.evidence = false;
	long long id = v->id[node], distance = id ^ v->target;
	struct chart_column *c = picture_column(o, LOOKUP, lane_name(o->lanes, node), distance);
	picture_put(&unmarked, c, picture_row(o, LOOKUP, "ID"), CHART_PLAIN, chart_printf("%lld", id).s);
	picture_put(&unmarked, c, picture_row(o, LOOKUP, "ID XOR target"), CHART_PLAIN, chart_printf("%lld", distance).s);
	picture_put(o->event->kind == EVENT_CALL ? &unmarked : o, c, picture_row(o, LOOKUP, row), look, text);
}

static void request(const struct observation *o)
{
	struct overlay *v = o->memory;
	int64_t target;
	if (observed(o, "join") && picture_int(o->body, "id", &target)) {
		v->id[o->node] = target;
		v->joined |= lane_bit(o->node);
	} else if (!picture_int(o->body, observed(o, "lookup") ? "target" : "key", &target)) {
		return;
	}
	if (!o->evidence && v->request && (v->evidence || o->event->t_ns - v->began_ns < ABANDONED_MS * NS_PER_MS))
		return;
	v->request = o->event->seq;
	v->target = target;
	v->began_ns = o->event->t_ns;
	v->origin = o->node;
	v->evidence = o->evidence;
	memset(v->hop, 0, sizeof v->hop);
	chart_clear(&o->chart->table[LOOKUP]);
	put_contact(o, o->node, "learned from", CHART_PURPLE | CHART_FILLED, "origin");
	picture_row(o, LOOKUP, "asked");
	picture_bar(o, o->node, v->request, CHART_PURPLE, picture_call(o->body).s);
}

static bool is_query(const struct observation *o, struct slice body)
{
	const struct overlay *v = o->memory;
	int64_t target;
	return v->request && o->node == v->origin && lane_is_node(o->lanes, o->peer) &&
		picture_int(body, "target", &target) && target == v->target &&
			(target || field_is(body, "type", "find_node")); /* 0 may be a field that this type does not use */
}

static void sent(const struct observation *o)
{
	struct overlay *v = o->memory;
	if (o->request_seq || !is_query(o, o->body))
		return;
	v->hop[o->peer] += !v->hop[o->peer];
	put_contact(o, o->peer, "asked", CHART_ORANGE, "waiting");
	picture_point(o, o->peer, o->node, CHART_BLUE, chart_text_of(o->type).s);
}

static void received(const struct observation *o)
{
	struct overlay *v = o->memory;
	if (!is_query(o, o->request) || !v->hop[o->peer])
		return;
	struct slice contacts = picture_object(json_member(o->body, "contacts")), name, id;
	put_contact(o, o->peer, "asked", CHART_BLUE | CHART_FILLED, chart_printf("hop %d", v->hop[o->peer]).s);
	picture_point(o, o->node, o->peer, CHART_TEAL, "reply");
	for (size_t pos = 0; json_member_next(contacts, &pos, &name, &id);) {
		char room[CHART_TEXT];
		int node = lane_find(o->lanes, json_key(name, room, sizeof room));
		if (lane_is_node(o->lanes, node) && node != v->origin && !v->hop[node]) {
			v->hop[node] = v->hop[o->peer] + 1;
			put_contact(o, node, "learned from", CHART_TEAL, lane_name(o->lanes, o->peer));
		}
	}
}

static void put_buckets(const struct observation *o, int64_t own_id, struct slice contacts)
{
	int size[ID_BITS] = { 0 };
	struct slice name, value;
	int64_t id;
	for (size_t pos = 0; json_member_next(contacts, &pos, &name, &value);)
		if (slice_int(value, &id) && (id ^ own_id) > 0 && (id ^ own_id) < 1 << ID_BITS)
			size[63 - __builtin_clzll((uint64_t)(id ^ own_id))]++;
	for (int i = 0; i < ID_BITS; i++)
		picture_put(o, picture_numbered(o, BUCKETS, i), o->node, size[i] ? CHART_TEAL | CHART_FILLED : CHART_DIM,
			chart_printf("%d", size[i]).s);
}

static void reply(const struct observation *o)
{
	struct overlay *v = o->memory;
	struct slice contacts = json_member(o->body, "contacts"), name;
	if (observed(o, "inspect_ok") && v->joined >> o->node & 1 && contacts.n && contacts.s[0] == '{')
		put_buckets(o, v->id[o->node], contacts);
	if (!v->request || o->request_seq != v->request)
		return;
	int rank = 0;
	for (size_t pos = 0; json_item_next(picture_array(json_member(o->body, "nodes")), &pos, &name);)
		put_contact(o, picture_node(o, name), "result", CHART_GREEN | CHART_FILLED, chart_printf("no. %d", ++rank).s);
	v->request = 0;
}

const struct lab_picture kademlia_picture = {
	.table = { { "One lookup, with the node closest to its target on the left", "node", ROWS_NAMED },
		{ "Contacts in each k-bucket, as of the node's latest inspect", "bucket", ROWS_NODE_STATE } },
	.timeline = "Lookups and their queries", .memory = sizeof(struct overlay),
	.request = request, .reply = reply, .send = sent, .receive = received,
};
