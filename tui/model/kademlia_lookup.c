#include "traffic.h"

enum { ABANDONED_MS = 2000 };

void kademlia_lookup_init(struct kademlia_lookup *l)
{
	*l = (struct kademlia_lookup){ .origin = -1, .finished = true };
	for (int i = 0; i < NODES_MAX; i++)
		l->contact[i] = (struct lookup_contact){ .id = -1, .via = -1 };
}

static int32_t read_id(struct slice body, const char *key)
{
	int64_t id = body_is_object(body) ? body_number(body, key) : -1;
	return id <= INT32_MAX ? (int32_t)id : -1;
}

static void apply_request(struct kademlia_lookup *l, struct slice type, const struct event *e)
{
	if (slice_is(type, "join")) {
		int32_t id = read_id(e->text, "id");
		if (id >= 0)
			l->contact[e->dst].id = id;
		return;
	}
	bool busy = !l->finished && e->src != l->client && e->t_ns - l->began_ns < ABANDONED_MS * NS_PER_MS;
	bool has_key = slice_is(type, "put") || slice_is(type, "get");
	if (l->contact[e->dst].id < 0 || busy || !(has_key || slice_is(type, "lookup")))
		return;
	int32_t target = read_id(e->text, has_key ? "key" : "target");
	if (target < 0)
		return;
	for (int i = 0; i < NODES_MAX; i++)
		l->contact[i] = (struct lookup_contact){ .id = l->contact[i].id, .via = -1 };
	l->origin = e->dst;
	l->client = e->src;
	l->target = target;
	l->began_ns = e->t_ns;
	l->finished = false;
}

static void apply_query(struct kademlia_lookup *l, const struct event *e)
{
	struct lookup_contact *c = &l->contact[e->dst];
	if (e->request || !body_is_object(e->text))
		return;
	if (body_number(e->text, "target") == l->target && c->state <= CONTACT_ASKED) {
		c->query = c->state == CONTACT_ASKED ? c->query : (uint32_t)e->seq;
		c->state = CONTACT_ASKED;
	} else if (body_number(e->text, "key") == l->target && field_value(e->text, "value").n) {
		c->state = CONTACT_STORE;
	}
}

static void apply_reply(struct kademlia_lookup *l, const struct lanes *lanes, const struct event *sent)
{
	struct lookup_contact *c = &l->contact[sent->src];
	if (sent->request < c->query || !body_is_object(sent->text))
		return;
	struct slice contacts = field_value(sent->text, "contacts"), name, id;
	c->state = field_value(sent->text, "value").n ? CONTACT_FOUND : CONTACT_REPLIED;
	for (size_t pos = 0; contacts.n && contacts.s[0] == '{' && json_member_next(contacts, &pos, &name, &id);) {
		int node = lane_find(lanes, name);
		if (lane_is_node(lanes, node) && node != l->origin && l->contact[node].state == CONTACT_UNUSED) {
			l->contact[node].state = CONTACT_LEARNED;
			l->contact[node].via = (int8_t)sent->src;
		}
	}
}

void kademlia_lookup_apply(struct kademlia_lookup *l, struct source *s, const struct event *e)
{
	if (l->finished && e->kind != EVENT_CALL && (e->kind != EVENT_RECV || l->origin < 0)) /* late replies still count */
		return;
	const struct lanes *lanes = source_lanes(s);
	if (e->kind == EVENT_CALL && lane_is_node(lanes, e->dst)) {
		apply_request(l, source_type(s, e->type), e);
	} else if (e->src == l->origin && (e->kind == EVENT_EXIT || (e->kind == EVENT_REPLY && e->dst == l->client))) {
		l->finished = true;
	} else if (e->kind == EVENT_SEND && e->src == l->origin && lane_is_node(lanes, e->dst)) {
		apply_query(l, e);
	} else if (e->kind == EVENT_RECV && e->dst == l->origin && lane_is_node(lanes, e->src) &&
		   l->contact[e->src].state == CONTACT_ASKED) {
		const struct event *sent = source_sent(s, e);
		if (sent && sent->src == e->src)
			apply_reply(l, lanes, sent);
	}
}
