#include "topologies.h"

#include "need_field.h"
#include "parts/edge_values.h"
#include "phase.h"
#include "scene.h"

enum {
	DEADLINE_MS = 5000, ACK_TIMEOUT_MS = 100, QUIET_MS = 250, POLL_MS = 50, GOSSIP_PEERS = 3, TRANSFERS_MAX = 4096,
	BURST_VALUE_MS = 250,       /* added to the deadline, since a node may forward one value at a time */
	REPEATS_MAX = 4,            /* of one value on one link */
	REPEATS_MAX_DISTURBED = 200 /* false timeouts and restarts multiply the copies */
};

/* One value on its way through an overlay. */
struct transfer {
	enum overlay overlay;
	int origin, to;
	int64_t value;
	const struct op *request;
	lane_set links[NODES_MAX]; /* the live nodes that each node has sent it to */
	lane_set reached;
	lane_set senders, tried;   /* of any packet; and the nodes that were down when one was sent to them */
	uint8_t *repeats;          /* by sender and receiver */
	int packets;
	uint64_t last;             /* its last packet */
	uint64_t excess;           /* its first packet beyond the budget */
	bool disturbed;            /* a node has crashed or started since the request */
};

struct checker {
	struct transfer *transfers[TRANSFERS_MAX];
	int count, checked;
	int burst;                 /* the size of the burst that is in flight; or 0 */
	int64_t first_value, last_packet_ns;
	lane_set crashed;          /* at any time */
	lane_set senders;          /* of any packet */
	lane_set timed_out[NODES_MAX]; /* the crashed nodes to which each node has sent a packet since it started */
	lane_set gossip_peers[NODES_MAX];
	lane_set used[NODES_MAX];  /* the links of all checked broadcasts, under their lower end */
	int broadcasts, deliveries, hops, packets;
	const struct event *unreadable; /* the last packet without an integer value; or NULL */
};

static struct checker *checker(struct play *p)
{
	if (!play_data(p)) {
		struct checker *c = arena_zero(play_arena(p), sizeof *c);
		c->first_value = rng_between(play_rng(p), FIRST_TRACKED_VALUE, 2 * (int64_t)FIRST_TRACKED_VALUE);
		play_set_data(p, c);
	}
	return play_data(p);
}

lane_set topologies_live(struct play *p)
{
	lane_set live = 0;
	for (int node = 0; node < play_nodes(p); node++)
		live |= play_is_up(p, node) ? lane_bit(node) : 0;
	return live;
}

static const char *describe(struct play *p, const struct transfer *t)
{
	return play_text(p, "value %lld (%s, from %s to %s)", (long long)t->value, overlay_name(t->overlay),
		play_node_name(p, t->origin), t->to == TO_EVERY_NODE ? "all" : play_node_name(p, t->to));
}

static struct finding_subject subject_of(struct play *p, const struct transfer *t)
{
	return (struct finding_subject)SUBJECT("value", play_text(p, "%lld", (long long)t->value), t->request ?
		t->request->call_seq : 0);
}

/* A claim about the packet that was sent at this place; NULL for 0. */
static const char *say_packet(struct play *p, uint64_t seq)
{
	return seq ? play_text(p, "sent it to %s", play_node_name(p, trace_at(play_trace(p), seq)->dst)) : NULL;
}

/* Half of the storms use extreme values, and then pairs that differ only above their lowest 32 bits. */
static int64_t next_value(struct play *p)
{
	const struct checker *c = checker(p);
	if (!swarm_option(p, "extreme values"))
		return c->first_value + c->count;
	if (c->count < EDGE_INTEGERS)
		return edge_integer((size_t)c->count);
	return c->first_value - c->count / 2 + c->count % 2 * TWO_TO_THE_32;
}

void topologies_send(struct play *p, enum overlay overlay, int origin, int to)
{
	struct checker *c = checker(p);
	struct transfer *t = arena_zero(play_arena(p), sizeof *t);
	if (c->count == TRANSFERS_MAX)
		play_unknown(p, "the cluster is too large to test every route");
	*t = (struct transfer){ .overlay = overlay, .origin = origin, .to = to, .value = next_value(p),
		.reached = lane_bit(origin),
			.repeats = arena_zero(play_arena(p), (size_t)play_nodes(p) * (size_t)play_nodes(p)) };
	c->transfers[c->count++] = t;
	const char *type = to == TO_EVERY_NODE ? "\"broadcast\"" :
		play_text(p, "\"route\",\"to\":\"%s\"", play_node_name(p, to));
	t->request = play_ask(p, origin, "{\"type\":%s,\"overlay\":\"%s\",\"value\":%lld}", type, overlay_name(overlay),
		(long long)t->value);
	play_need_answer(p, t->request);
	if (t->request->return_ns - t->request->call_ns >= ACK_TIMEOUT_MS * NS_PER_MS &&
		play_supports(p, EXACT_TIME, "the check that the origin replies immediately"))
		FAIL_OPS(p, OPS(t->request), .rule = "the origin replies immediately", .seen = say_answer(p, t->request),
			.expected = play_text(p, "a reply that does not wait for the delivery of %s", describe(p, t)),
			.hint = "does the origin wait for an acknowledgement or a timeout before it replies?",
			.kind = FINDING_OTHER, .lesson_rule = RULE_REPLIES, .subject = subject_of(p, t),
			.claims = { CLAIM_WRONG(t->request->return_seq, "replied late") });
}

void topologies_burst(struct play *p, enum overlay overlay, int count)
{
	lane_set live = topologies_live(p);
	int origin = play_one(p, live);
	bool has_routes = overlay != OVERLAY_GOSSIP && live != scene_all(p);
	checker(p)->burst = count;
	for (int i = 0; i < count; i++)
		topologies_send(p, overlay, origin, has_routes && i % 2 ? play_one(p, live) : TO_EVERY_NODE);
	topologies_need_delivery(p);
	checker(p)->burst = 0;
}

/* Adds what is special about the value. A burst comes first, because single values have already passed. */
static const char *hint_for(struct play *p, const struct transfer *t, const char *usual)
{
	if (checker(p)->burst)
		return play_text(p, "%d values were sent at once. Is there a limit on the values that a node remembers, or on "
			"the packets that await an acknowledgement? Otherwise: %s", checker(p)->burst, usual);
	if (t->value <= 0 || t->value > INT32_MAX)
		return play_text(p, "%s%s A value can be 0, negative, or need more than 32 bits", usual,
			usual[strlen(usual) - 1] == '?' ? "" : ".");
	return usual;
}

/* A hint if a node that got both this value and one that it could mistake it for has not forwarded it; or NULL. */
static const char *lookalike_hint(struct play *p, const struct transfer *t)
{
	const struct checker *c = checker(p);
	for (int i = 0; i < c->count; i++) {
		const struct transfer *other = c->transfers[i];
		lane_set silent = t->reached & other->reached & ~t->senders;
		if (other != t && other->to == TO_EVERY_NODE && (uint32_t)other->value == (uint32_t)t->value && silent)
			return play_text(p, "%s had the value and sent no packet, but also had %lld, which has the same lowest 32 "
				"bits. Does the set of values seen keep all 64 bits?", say_nodes(p, silent), (long long)other->value);
	}
	return NULL;
}

/* --- each packet --- */

static void check_link(struct play *p, const struct transfer *t, const struct event *e)
{
	lane_set allowed = overlay_bypasses(t->overlay, play_nodes(p), e->src, checker(p)->crashed);
	if (e->src != e->dst && !(allowed & lane_bit(e->dst)) && play_supports(p, EXACT_TIME, "the check of links"))
		FAIL(p, .rule = "packets follow the overlay's links", .nodes = lane_bit(e->src) | lane_bit(e->dst),
			.expected = play_text(p, "%s sends %s only to its neighbours (%s), or past a crashed one",
				play_node_name(p, e->src), describe(p, t),
				say_nodes(p, overlay_neighbours(t->overlay, play_nodes(p), e->src))), .kind = FINDING_OTHER,
			.seen = say_event(p, e->seq), .evidence = { e->seq },
			.hint = "how do you compute the neighbours and the next hop? Indices in node_ids start at 0. Does every "
				"node acknowledge every packet, even a duplicate?",
			.lesson_rule = t->overlay == OVERLAY_RING ? RULE_RING_LINKS : RULE_TREE_LINKS,
			.subject = subject_of(p, t), .claims = { CLAIM_WRONG(e->seq, say_packet(p, e->seq)) });
}

static void check_view(struct play *p, const struct event *e)
{
	lane_set peers = checker(p)->gossip_peers[e->src] |= lane_bit(e->dst);
	if (lane_set_count(peers) > GOSSIP_PEERS && play_supports(p, EXACT_TIME, "the size of a partial view"))
		FAIL(p, .rule = "a gossip node has a small partial view", .kind = FINDING_COST, .nodes = lane_bit(e->src),
			.expected = play_text(p, "a node sends to at most %d peers until a node crashes", GOSSIP_PEERS),
			.seen = play_text(p, "%s has sent packets to %s", play_node_name(p, e->src), say_nodes(p, peers)),
			.evidence = { e->seq }, .hint = "does the node choose its view once, or again for each packet?",
			.lesson_rule = RULE_PARTIAL_VIEW, .subject = SUBJECT("node", play_node_name(p, e->src), 0),
			.claims = { CLAIM_WRONG(e->seq, play_text(p, "made %s peer %d", play_node_name(p, e->dst),
			lane_set_count(peers))) });
}

static const char *loop_hint(struct play *p, const struct transfer *t)
{
	bool any_down = topologies_live(p) != scene_all(p);
	if (t->overlay == OVERLAY_MESH && any_down)
		return "the mesh needs no forwarding and no bypass. Does a timeout make a node send the value again?";
	if (t->to != TO_EVERY_NODE)
		return play_is_up(p, t->to) ?
			"does every hop bring the packet closer to its destination, also after a timeout?" :
			"the destination is down. Which node drops the packet?";
	return any_down ? "after two timeouts in a row, does the bypass turn back to the first crashed node? Does a node "
		"drop a value that it has already forwarded?" :
		"what does a node do with a value that it has already forwarded?";
}

static void check_loop(struct play *p, struct transfer *t, const struct event *e)
{
	int repeats = ++t->repeats[e->src * play_nodes(p) + e->dst];
	if (repeats > (play_time_is_exact(p) && !t->disturbed ? REPEATS_MAX : REPEATS_MAX_DISTURBED))
		FAIL(p, .rule = "termination: no routing loop", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "%s crosses a link at most %d times", describe(p, t), REPEATS_MAX),
			.seen = play_text(p, "%s has sent it to %s %d times", play_node_name(p, e->src),
				play_node_name(p, e->dst), repeats),
			.nodes = lane_bit(e->src) | lane_bit(e->dst), .evidence = { t->last, e->seq },
			.hint = hint_for(p, t, loop_hint(p, t)),
			.lesson_rule = RULE_TERMINATION, .subject = subject_of(p, t),
			.claims = { CLAIM_WRONG(e->seq, play_text(p, "%s %d times", say_packet(p, e->seq), repeats)) });
}

static struct transfer *transfer_of(struct play *p, const struct event *e)
{
	struct checker *c = checker(p);
	if (e->kind != EVENT_SEND || !lane_is_node(play_lanes(p), e->src) || !lane_is_node(play_lanes(p), e->dst) ||
		!slice_is(trace_type_name(play_trace(p), e->type), "packet"))
		return NULL;
	int64_t value;
	if (field_int(e->text, "value", &value) != FIELD_READ) {
		c->unreadable = e;
		return NULL;
	}
	for (int i = c->count - 1; i >= 0; i--)
		if (c->transfers[i]->value == value)
			return c->transfers[i];
	return NULL;
}

static int packet_budget(const struct transfer *t, int nodes)
{
	if (t->to != TO_EVERY_NODE)
		return overlay_distance(t->overlay, nodes, t->origin, t->to);
	return t->overlay == OVERLAY_GOSSIP ? GOSSIP_PEERS * nodes : t->overlay == OVERLAY_RING ? nodes + 1 : nodes - 1;
}

static void need_budget(struct play *, const struct transfer *);

void topologies_watch(struct play *p, const struct event *e)
{
	struct checker *c = checker(p);
	if (e->kind == EVENT_KILL) {
		c->crashed |= lane_bit(e->src);
		c->timed_out[e->src] = 0;
	}
	for (int i = 0; (e->kind == EVENT_KILL || e->kind == EVENT_START) && i < c->count; i++)
		c->transfers[i]->disturbed = true;
	struct transfer *t = transfer_of(p, e);
	if (!t)
		return;
	check_link(p, t, e);
	if (t->overlay == OVERLAY_GOSSIP && !c->crashed)
		check_view(p, e);
	if (play_is_up(p, e->dst)) {
		check_loop(p, t, e);
		t->links[e->src] |= lane_bit(e->dst);
		t->reached |= lane_bit(e->dst);
	}
	t->senders |= lane_bit(e->src);
	c->senders |= lane_bit(e->src);
	t->tried |= play_is_up(p, e->dst) ? 0 : lane_bit(e->dst);
	c->timed_out[e->src] |= t->tried & lane_bit(e->dst);
	if (t->packets++ == packet_budget(t, play_nodes(p)))
		t->excess = e->seq;
	t->last = e->seq;
	c->last_packet_ns = e->t_ns;
	if (c->burst && !c->crashed) /* before a loop trips the general limit on messages, which explains less */
		need_budget(p, t);
}

/* --- delivery --- */

/* The nodes that must get the value, and to which no chain of packets leads from the origin. */
static lane_set unreached(struct play *p, const struct transfer *t)
{
	lane_set missing = t->disturbed ? 0 :
		topologies_live(p) & (t->to == TO_EVERY_NODE ? scene_all(p) : lane_bit(t->to));
	int hops[NODES_MAX];
	overlay_hops(t->links, play_nodes(p), t->origin, hops);
	for (int node = 0; node < play_nodes(p); node++)
		if (hops[node] >= 0)
			missing &= ~lane_bit(node);
	return missing;
}

/* Whether nodes that had the value have all the missing ones among their earlier timeouts. */
static bool may_be_remembered(struct play *p, const struct transfer *t, lane_set missing)
{
	for (lane_set nodes = t->reached; nodes; nodes &= nodes - 1)
		missing &= ~checker(p)->timed_out[lane_first(nodes)];
	return !missing;
}

static const char *delivery_hint(struct play *p, const struct transfer *t, lane_set missing)
{
	lane_set down = scene_all(p) & ~topologies_live(p), restarted = missing & checker(p)->crashed;
	if (restarted && !down)
		return play_text(p, "%s has restarted. Do its neighbours still treat it as crashed? Does any node take the "
			"value for one that it has seen before?",
			play_node_name(p, lane_first(restarted)));
	if (may_be_remembered(p, t, missing))
		return play_text(p, "%s, after earlier packets to it had timed out. Does a node remember a crash, instead of "
			"trying its real neighbour for each value?%s",
			say_event(p, last_event(p, EVENT_START, lane_first(missing), lane_first(missing), t->request->call_seq)),
			t->tried && t->overlay != OVERLAY_MESH ? play_text(p, " If not, follow the packets to %s. Where does the "
				"value go after each timeout?", say_nodes(p, t->tried)) : "");
	if (!t->packets && (checker(p)->senders & lane_bit(t->origin)))
		return "the origin has sent packets for other values. Does it take this value for one that it has seen, or "
			"does it not handle this overlay?";
	if (!t->packets)
		return "does the origin send a message of type \"packet\" with the request's \"value\"?";
	lane_set silent = t->reached & ~t->senders;
	if (silent && !t->tried && t->to == TO_EVERY_NODE && t->overlay != OVERLAY_MESH &&
		(checker(p)->crashed & lane_bit(t->origin)))
		return play_text(p, "%s received the value and sent no packet, and its origin has restarted. Does a node take "
			"it for a duplicate, such as by a sequence number that restarts too? If not, which node should have "
			"forwarded it, and does that node remember a crash?", say_nodes(p, silent));
	if (!down || t->overlay == OVERLAY_MESH)
		return t->overlay == OVERLAY_GOSSIP ?
			"is the successor in every view? Random links alone can leave a node out" :
			"which node should have forwarded it next, and what are that node's neighbours?";
	if (!t->tried)
		return "no packet with this value went to a crashed node, so none timed out. Which node should have forwarded "
			"it next? Does it take the value for one that it has seen, or remember a neighbour's crash?";
	if (t->overlay == OVERLAY_TREE)
		return "a crash has left an orphaned subtree. Which node forwards in place of the crashed one, and what if the "
			"next node is down too?";
	return play_text(p, "a crash has left a gap in the ring, and packets to %s timed out. Where does the packet go "
		"after each timeout, however many there are?", say_nodes(p, t->tried));
}

/* Each overlay has its own rule for delivery after a crash. */
static int delivery_rule(struct play *p, const struct transfer *t)
{
	static const int after_crash[OVERLAY_COUNT] = { [OVERLAY_MESH] = RULE_DELIVERY, [OVERLAY_RING] = RULE_RING_REPAIR,
		[OVERLAY_TREE] = RULE_TREE_REPAIR, [OVERLAY_GOSSIP] = RULE_CERTAIN_DELIVERY };
	return checker(p)->crashed ? after_crash[t->overlay] : RULE_DELIVERY;
}

/* The crashed nodes that are connected to this one through crashed nodes alone, and their live neighbours. */
static lane_set gap_around(struct play *p, const struct transfer *t, int node)
{
	lane_set gap = lane_bit(node), expanded = 0;
	for (lane_set rest; (rest = gap & ~topologies_live(p) & ~expanded);) {
		expanded |= lane_bit(lane_first(rest));
		gap |= overlay_neighbours(t->overlay, play_nodes(p), lane_first(rest));
	}
	return gap;
}

/* In a ring or a tree, the only node that had the value next to a gap with a missing node on its other side. */
static struct finding_claim claim_no_bypass(struct play *p, const struct transfer *t, lane_set missing, int *victim)
{
	lane_set down = t->overlay == OVERLAY_RING || t->overlay == OVERLAY_TREE ? scene_all(p) & ~topologies_live(p) : 0;
	for (; down && t->to == TO_EVERY_NODE; down &= down - 1) {
		lane_set gap = gap_around(p, t, lane_first(down)), holders = gap & t->reached & ~missing;
		if (!(gap & missing) || lane_set_count(holders) != 1 || !(holders & topologies_live(p)))
			continue;
		*victim = lane_first(gap & missing);
		return (struct finding_claim)CLAIM_NEVER(lane_first(holders),
			play_text(p, "never bypassed %s", play_node_name(p, lane_first(down))));
	}
	return (struct finding_claim)CLAIM(0, NULL);
}

/* A live node that had the value, and from which it should have gone on to a missing one, which becomes `victim`. */
static struct finding_claim claim_dead_end(struct play *p, const struct transfer *t, lane_set missing, int *victim)
{
	for (lane_set holders = t->reached & topologies_live(p) & ~missing; holders; holders &= holders - 1) {
		int node = lane_first(holders);
		bool should_forward = t->overlay == OVERLAY_MESH ? node == t->origin : t->overlay != OVERLAY_GOSSIP;
		lane_set next = should_forward ? overlay_neighbours(t->overlay, play_nodes(p), node) & missing : 0;
		if (!next)
			continue;
		*victim = lane_first(next);
		return (struct finding_claim)CLAIM_NEVER(node,
			play_text(p, "never passed it to %s", play_node_name(p, *victim)));
	}
	return claim_no_bypass(p, t, missing, victim);
}

static void need_arrival(struct play *p, const struct transfer *t)
{
	lane_set missing = unreached(p, t), down = scene_all(p) & ~topologies_live(p);
	const struct event *unreadable = checker(p)->unreadable;
	if (missing && unreadable && unreadable->seq > t->request->call_seq)
		need_int_field(p, unreadable, "value");
	if (!missing)
		return;
	const char *lookalike = lookalike_hint(p, t);
	int victim = lane_first(missing);
	struct finding_claim dead_end = claim_dead_end(p, t, missing, &victim);
	uint64_t crash = last_event(p, EVENT_KILL, victim, LANE_NONE, t->request->call_seq);
	uint64_t restart = crash ? last_event(p, EVENT_START, victim, victim, t->request->call_seq) : 0;
	FAIL(p, .rule = "delivery: a value reaches its live destinations", .kind = FINDING_LIVENESS, .nodes = missing,
		.expected = play_text(p, "%s arrives within %d s", describe(p, t), DEADLINE_MS / 1000),
		.seen = play_text(p, "it did not reach %s%s; %s", say_nodes(p, missing),
			down ? play_text(p, " (down: %s)", say_nodes(p, down)) : "",
			t->last ? play_text(p, "the last packet: %s", say_event(p, t->last)) : "no node sent a packet"),
		.hint = lookalike ? play_text(p, "%s If it does: %s", lookalike, delivery_hint(p, t, missing)) :
			hint_for(p, t, delivery_hint(p, t, missing)),
		.evidence = { t->request->call_seq, t->last },
		.lesson_rule = lookalike ? RULE_DELIVERY : delivery_rule(p, t), .subject = subject_of(p, t),
		.claims = { CLAIM(t->request->return_seq, "accepted it"), CLAIM(t->last, say_packet(p, t->last)),
			CLAIM(crash, "crashed"), CLAIM(restart > crash ? restart : 0, "restarted"), dead_end,
			{ .says = "never got it", .node = victim, .is_wrong = !dead_end.says } });
}

static bool is_quiet(struct play *p)
{
	return play_now(p) - checker(p)->last_packet_ns >= QUIET_MS * NS_PER_MS;
}

static bool all_have_arrived(struct play *p)
{
	const struct checker *c = checker(p);
	for (int i = c->checked; i < c->count; i++)
		if (unreached(p, c->transfers[i]))
			return false;
	return true;
}

[[noreturn]] static void fail_termination(struct play *p)
{
	const struct checker *c = checker(p);
	const struct transfer *t = c->transfers[0];
	for (int i = 1; i < c->count; i++)
		t = c->transfers[i]->last > t->last ? c->transfers[i] : t;
	(play_fail)(p, &(struct finding){
		.rule = "termination: no routing loop", .kind = FINDING_LIVENESS, .evidence = { t->last },
		.expected = play_text(p, "the packets of %s stop within %d s", describe(p, t), DEADLINE_MS / 1000),
		.seen = play_text(p, "%s, as packet number %d", say_event(p, t->last), t->packets),
		.hint = hint_for(p, t,
			"which node drops a packet that cannot be delivered, or that it has already forwarded?"),
		.lesson_rule = RULE_TERMINATION, .subject = subject_of(p, t),
		.claims = { CLAIM_WRONG(t->last, "still sent it") } });
}
#define fail_termination(p) fail_termination(CHECK_HERE(p))

/* --- costs, while no node has crashed --- */

static void need_budget(struct play *p, const struct transfer *t)
{
	int budget = packet_budget(t, play_nodes(p));
	if (t->packets > budget && play_supports(p, EXACT_TIME, "the packet budget"))
		FAIL(p, .rule = t->to == TO_EVERY_NODE ? "a broadcast stays within its packet budget" :
			"a route is a shortest path",
			.expected = play_text(p, "%s takes at most %d packet%s", describe(p, t), budget, budget == 1 ? "" : "s"),
			.seen = play_text(p, "it took %d, and visited %s", t->packets, say_nodes(p, t->reached)),
			.kind = FINDING_COST, .nodes = t->reached, .evidence = { t->request->call_seq, t->excess },
			.hint = hint_for(p, t,
				t->to != TO_EVERY_NODE ? "which neighbour is closest to the destination? Does the packet stop there?" :
				t->overlay == OVERLAY_MESH ?
				"the origin reaches every node directly. Do the receivers forward it too?" :
				"does a node send the value back to its sender, or forward it twice? Does the origin count its own "
				"value as seen?"),
			.lesson_rule = t->to == TO_EVERY_NODE ? RULE_BROADCAST_COST : RULE_SHORTEST_ROUTES,
			.subject = subject_of(p, t),
			.claims = { CLAIM(t->request->call_seq, "was its origin"),
				CLAIM_WRONG(t->excess, play_text(p, "sent its packet %d", budget + 1)) });
}

static void count_broadcast(struct play *p, const struct transfer *t)
{
	struct checker *c = checker(p);
	int hops[NODES_MAX];
	overlay_hops(t->links, play_nodes(p), t->origin, hops);
	c->broadcasts++;
	c->packets += t->packets;
	for (int node = 0; node < play_nodes(p); node++) {
		c->deliveries += hops[node] > 0;
		c->hops += hops[node] > 0 ? hops[node] : 0;
		for (int other = node + 1; other < play_nodes(p); other++)
			if ((t->links[node] & lane_bit(other)) || (t->links[other] & lane_bit(node)))
				c->used[node] |= lane_bit(other);
	}
}

void topologies_need_delivery(struct play *p)
{
	struct checker *c = checker(p);
	int64_t deadline_ns = play_now(p) + (DEADLINE_MS + QUIET_MS + (int64_t)c->burst * BURST_VALUE_MS) * NS_PER_MS;
	do
		play_for(p, POLL_MS);
	while (!(is_quiet(p) && all_have_arrived(p)) && play_now(p) < deadline_ns);
	for (; c->checked < c->count; c->checked++) {
		const struct transfer *t = c->transfers[c->checked];
		need_arrival(p, t);
		if (!c->crashed)
			need_budget(p, t);
		if (t->to == TO_EVERY_NODE)
			count_broadcast(p, t);
	}
	if (!is_quiet(p))
		fail_termination(p);
}

void topologies_need_end(struct play *p)
{
	int64_t deadline_ns = play_now(p) + DEADLINE_MS * NS_PER_MS;
	play_for(p, 2 * (int64_t)DEADLINE_MS);
	if (checker(p)->last_packet_ns > deadline_ns)
		fail_termination(p);
}

void topologies_measure(struct play *p, double most_hops)
{
	const struct checker *c = checker(p);
	int links = 0;
	if (!c->deliveries)
		return;
	for (int node = 0; node < play_nodes(p); node++)
		links += lane_set_count(c->used[node]);
	need_at_most(p, "links used", links, 0, "", NULL);
	need_at_most(p, "packets per broadcast", (double)c->packets / c->broadcasts, 0, "", NULL);
	need_at_most(p, "mean hops of a broadcast", (double)c->hops / c->deliveries,
		play_timed_limit(p, (double)c->hops / c->deliveries, most_hops, "the limit on hops"), "",
		"does each node use all of its links: to every node in the mesh, both ways on the ring, and to the random "
		"peers in gossip?");
}
