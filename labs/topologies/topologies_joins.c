/* The overlay's shape is the learner's choice, so the checker reads only names, fan-out and arrivals from the trace. */
#include "topologies.h"

#include "field.h"
#include "phase.h"
#include "scene.h"

enum { JOIN_MS = 30000, DEADLINE_MS = 10000, QUIET_MS = 1000, POLL_MS = 10, FAN_OUT = 3, VALUES_MAX = 3 * NODES_MAX };
enum { FIRST_VALUE = 100, LOSS_PERCENT = 30, LOSS_LINGERS_MS = 2000 };

struct broadcast {
	const struct op *request;
	lane_set members;          /* at the time of the request */
	lane_set reached;
	lane_set peers[NODES_MAX]; /* to which each node has sent it */
	uint64_t last;             /* its last packet */
};

struct group {
	lane_set members;
	lane_set known[NODES_MAX]; /* the names that each node has learned */
	struct broadcast broadcasts[VALUES_MAX];
	int count;
	uint64_t scanned, last_packet;
};

/* --- the trace --- */

static struct broadcast *broadcast_of(struct play *p, struct group *g, const struct event *send)
{
	if (!slice_is(trace_type_name(play_trace(p), send->type), "packet"))
		return NULL;
	int64_t value = field_int_or(send->text, "value", 0);
	return value >= FIRST_VALUE && value < FIRST_VALUE + g->count ? &g->broadcasts[value - FIRST_VALUE] : NULL;
}

static struct finding_subject subject_of(struct play *p, const struct group *g, const struct broadcast *b)
{
	const char *value = play_text(p, "%d", FIRST_VALUE + (int)(b - g->broadcasts));
	return (struct finding_subject)SUBJECT("value", value, b->request ? b->request->call_seq : 0);
}

/* The name is a string or a key anywhere in the JSON value. */
static bool has_name(struct slice value, const char *name)
{
	char room[32];
	struct slice key, item;
	for (size_t pos = 0; value.s[0] == '{' && json_member_next(value, &pos, &key, &item);)
		if (slice_is(json_key(key, room, sizeof room), name) || has_name(item, name))
			return true;
	for (size_t pos = 0; value.s[0] == '[' && json_item_next(value, &pos, &item);)
		if (has_name(item, name))
			return true;
	return json_text_is(value, name);
}

/* A name counts as learned when it is sent, because in real time the trace may show the arrival after its effects. */
static void learn_names(struct play *p, struct group *g, const struct event *send)
{
	g->known[send->dst] |= lane_bit(send->src);
	for (int node = 0; node < play_nodes(p); node++)
		if (has_name(send->text, play_node_name(p, node)))
			g->known[send->dst] |= lane_bit(node);
}

static void check_send(struct play *p, struct group *g, const struct event *e)
{
	if (e->dst != e->src && !(g->known[e->src] & lane_bit(e->dst)))
		FAIL(p, .rule = "a node uses only names that it has learned", .nodes = lane_bit(e->src), .evidence = { e->seq },
			.expected = play_text(p, "%s sends only to its contact, or to a node that a message has named",
				play_node_name(p, e->src)), .kind = FINDING_OTHER,
			.seen = say_event(p, e->seq), .hint = "does the node take this name from node_ids?",
			.lesson_rule = RULE_LEARNED_NAMES, .subject = SUBJECT("node", play_node_name(p, e->dst), 0),
			.claims = { CLAIM_WRONG(e->seq, "never learned of it") });
	learn_names(p, g, e);
	struct broadcast *b = broadcast_of(p, g, e);
	if (!b)
		return;
	b->last = g->last_packet = e->seq;
	b->peers[e->src] |= lane_bit(e->dst);
	if (lane_set_count(b->peers[e->src] & ~lane_bit(e->src)) > FAN_OUT)
		FAIL(p, .rule = "a node forwards a value to few peers", .kind = FINDING_COST, .nodes = lane_bit(e->src),
			.expected = play_text(p, "at most %d peers for each value", FAN_OUT), .evidence = { e->seq },
			.seen = play_text(p, "%s has sent one to %s", play_node_name(p, e->src), say_nodes(p, b->peers[e->src])),
			.hint = "does a contact keep a link to every node that has joined through it?",
			.lesson_rule = RULE_FAN_OUT, .subject = subject_of(p, g, b),
			.claims = { CLAIM_WRONG(e->seq, "sent it to a fourth peer") });
}

static void scan(struct play *p, struct group *g)
{
	while (g->scanned < trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), ++g->scanned), *send;
		struct broadcast *b;
		if (!lane_is_node(play_lanes(p), e->src) || !lane_is_node(play_lanes(p), e->dst))
			continue;
		if (e->kind == EVENT_SEND)
			check_send(p, g, e);
		else if (e->kind == EVENT_RECV && (send = trace_message(play_trace(p), e->msg)) &&
			(b = broadcast_of(p, g, send)))
			b->reached |= lane_bit(e->dst);
	}
}

/* --- requests --- */

static void broadcast(struct play *p, struct group *g, int origin)
{
	assert(g->count < VALUES_MAX);
	struct broadcast *b = &g->broadcasts[g->count];
	*b = (struct broadcast){ .members = g->members, .reached = lane_bit(origin) };
	b->request = play_ask(p, origin, "{\"type\":\"broadcast\",\"overlay\":\"dynamic\",\"value\":%d}",
		FIRST_VALUE + g->count++);
	play_need_answer(p, b->request);
}

static const struct op *begin_join(struct play *p, struct group *g, int node, int contact)
{
	scan(p, g);
	g->known[node] |= lane_bit(contact);
	const char *body = play_text(p, "{\"type\":\"join\",\"contact\":\"%s\"}", play_node_name(p, contact));
	return play_send_body(p, node, node, slice_of(body), JOIN_MS);
}

static void finish_join(struct play *p, struct group *g, const struct op *join)
{
	play_wait(p, join);
	scan(p, g);
	if (!join->answer.n)
		FAIL_OPS(p, OPS(join), .rule = "a join completes", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "join_ok within %d s", JOIN_MS / 1000), .seen = say_answer(p, join),
			.hint = "does the node reply once it is linked in?"
			IF_LOSS(" Does it repeat a request that got no answer?"), .lesson_rule = RULE_JOINING);
	play_need_answer(p, join);
	g->members |= lane_bit(join->node);
}

/* --- delivery --- */

static const struct broadcast *undelivered(const struct group *g)
{
	for (const struct broadcast *b = g->broadcasts; b < g->broadcasts + g->count; b++)
		if (b->members & ~b->reached)
			return b;
	return NULL;
}

static bool is_quiet(struct play *p, const struct group *g)
{
	return !g->last_packet || play_now(p) - trace_at(play_trace(p), g->last_packet)->t_ns >= QUIET_MS * NS_PER_MS;
}

static const char *delivery_hint(struct play *p, const struct broadcast *b)
{
	for (int node = 0; node < play_nodes(p); node++)
		if (b->peers[node] & ~b->reached)
			return play_text(p,
				"every packet from %s to %s was lost. Does a node retransmit until it gets an acknowledgement?",
				play_node_name(p, node), play_node_name(p, lane_first(b->peers[node] & ~b->reached)));
	for (int node = 0; node < play_nodes(p); node++)
		if (b->reached & ~b->members & lane_bit(node) && !b->peers[node])
			return play_text(p, "%s got the value while it was joining, and did not forward it. Did it acknowledge the "
				"packet before it knew its links?", play_node_name(p, node));
	return "which node should have a link to them?"
		IF_LOSS(" Does a repeated request to join get the same answer as the first?");
}

static void need_delivery(struct play *p, struct group *g)
{
	int64_t deadline_ns = play_now(p) + (DEADLINE_MS + QUIET_MS) * NS_PER_MS;
	do {
		play_for(p, POLL_MS);
		scan(p, g);
	} while ((undelivered(g) || !is_quiet(p, g)) && play_now(p) < deadline_ns);
	const struct broadcast *b = undelivered(g);
	if (b)
		FAIL(p, .rule = "delivery: a value reaches every member", .kind = FINDING_LIVENESS,
			.nodes = b->members & ~b->reached,
			.expected = play_text(p, "value %d arrives within %d s", FIRST_VALUE + (int)(b - g->broadcasts),
				DEADLINE_MS / 1000),
			.seen = play_text(p, "it did not reach %s", say_nodes(p, b->members & ~b->reached)),
			.hint = delivery_hint(p, b), .evidence = { b->request->call_seq, b->last },
			.lesson_rule = RULE_DELIVERY_DESPITE_LOSS, .subject = subject_of(p, g, b),
			.claims = { CLAIM(b->request->return_seq, "accepted it"), CLAIM(b->last, "sent its last packet"),
				CLAIM_NEVER(lane_first(b->members & ~b->reached), "never got it") });
	if (!is_quiet(p, g))
		FAIL(p, .rule = "termination: retransmissions stop", .kind = FINDING_LIVENESS, .evidence = { g->last_packet },
			.expected = play_text(p, "no packets after %d s", DEADLINE_MS / 1000), .seen = say_event(p, g->last_packet),
			.hint = "does a node acknowledge a duplicate too, and forward a value only once?",
			.lesson_rule = RULE_DELIVERY_DESPITE_LOSS,
			.subject = subject_of(p, g, broadcast_of(p, g, trace_at(play_trace(p), g->last_packet))),
			.claims = { CLAIM_WRONG(g->last_packet, "still sent it") });
}

/* --- tests --- */

static struct group *new_group(struct play *p)
{
	struct group *g = arena_zero(play_arena(p), sizeof *g);
	g->members = lane_bit(0);
	return g;
}

/* Every other node uses n1 as its contact, so that a contact cannot keep all of its links. */
static int choose_contact(struct play *p, const struct group *g, int node)
{
	return node % 2 ? 0 : play_one(p, g->members);
}

static void end_loss(struct play *p, struct group *g)
{
	play_for(p, LOSS_LINGERS_MS);
	play_heal(p);
	need_delivery(p, g);
}

static void join_one_by_one(struct play *p, struct group *g)
{
	for (int node = 1; node < play_nodes(p); node++) {
		finish_join(p, g, begin_join(p, g, node, choose_contact(p, g, node)));
		broadcast(p, g, node);
		broadcast(p, g, play_one(p, g->members));
	}
}

static void play_grow(struct play *p)
{
	struct group *g = new_group(p);
	join_one_by_one(p, g);
	need_delivery(p, g);
}

static void play_lossy(struct play *p)
{
	struct group *g = new_group(p);
	play_loss(p, LOSS_PERCENT);
	join_one_by_one(p, g);
	end_loss(p, g);
}

/* Nodes join in pairs through one contact. It broadcasts while its answers to them are lost. */
static void play_concurrent(struct play *p)
{
	struct group *g = new_group(p);
	for (int node = 1; node + 1 < play_nodes(p); node += 2) {
		int contact = play_one(p, g->members);
		play_cut_one_way(p, lane_bit(contact), lane_bit(node) | lane_bit(node + 1));
		const struct op *first = begin_join(p, g, node, contact), *second = begin_join(p, g, node + 1, contact);
		play_for(p, 30);
		play_heal(p);
		broadcast(p, g, contact);
		play_for(p, 30);
		play_loss(p, LOSS_PERCENT);
		finish_join(p, g, first);
		finish_join(p, g, second);
		broadcast(p, g, play_one(p, g->members));
	}
	end_loss(p, g);
}

static const struct part dynamic = { .id = "dynamic", .title = "joins and message loss" };

#define JOINS(function) .part = &dynamic, .nodes = 11, .play = (function), .limit_ms = 400000, \
	.network = { .mean_ns = 5 * NS_PER_MS, .jitter_ns = 4 * NS_PER_MS, .dist = DIST_UNIFORM }

const struct test topologies_join_tests[] = {
	{ .id = "dynamic-join", .title = "nodes join one by one", JOINS(play_grow) },
	{ .id = "dynamic-loss", .title = "30% of the messages are lost", JOINS(play_lossy) },
	{ .id = "dynamic-concurrent", .title = "joins overlap broadcasts", JOINS(play_concurrent), .needs = MAY_MISS },
	{ 0 },
};
