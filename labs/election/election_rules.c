#include "election_rules.h"

#include "field.h"
#include "hint_conditions.h"
#include "live_check.h"
#include "loops.h"
#include "phase.h"
#include "pollers.h"
#include "query.h"
#include "scene.h"

enum { POLL_MS = 200, STABLE_MS = 1000, LASTING_MS = 3000, LONG_MS = 65000 };
enum { NO_LEADER = -1 };

struct election {
	lane_set survivors;     /* up ever since the last agreement, or the start */
	lane_set crashed;       /* at any time */
	bool left_model, steering, probing;
	const struct op *probe[NODES_MAX]; /* the last one; or NULL */
	uint64_t disturbed;     /* the last crash, start or elect request */
	uint64_t agreed;        /* the last agreement */
	int64_t election_ns;    /* of the last election message */
};

static struct election *state(struct play *p)
{
	if (!play_data(p)) {
		struct election *s = arena_zero(play_arena(p), sizeof *s);
		s->survivors = scene_all(p);
		play_set_data(p, s);
	}
	return play_data(p);
}

bool election_uses_ring(const struct play *p)
{
	const char *config = play_test(p)->config;
	return config && field_is(slice_of(config), "algorithm", "ring");
}

bool election_left_model(struct play *p)
{
	return state(p)->left_model;
}

void election_set_latency(struct play *p, lane_set from, lane_set to, int64_t ms)
{
	state(p)->steering = true;
	play_latency(p, from, to, ms, 0, DIST_CONSTANT);
	play_for(p, play_order_is_exact(p) ? 0 : 1); /* docker records the fault only when time passes */
	state(p)->steering = false;
}

static int highest(lane_set nodes)
{
	int node = NO_LEADER;
	for (; nodes; nodes >>= 1)
		node++;
	return node;
}

size_t election_count_sent(struct play *p, const char *type, lane_set senders, uint64_t since, uint64_t *last)
{
	size_t count = 0;
	*last = 0;
	FOR_EVENTS(e, p, since, EVENT_SEND, NULL)
		if (lane_is_node(play_lanes(p), e->src) && (senders & lane_bit(e->src)) && event_is(p, e, type)) {
			count++;
			*last = e->seq;
		}
	return count;
}

/* --- safety --- */

/* The nodes that no correct node can have taken for crashed. A live run also shows what happens beyond the model. */
static lane_set unsuspected(struct play *p)
{
	bool is_checked = !state(p)->left_model || play_is_live(p);
	return play_supports(p, EXACT_TIME, "the safety rule") && is_checked ? state(p)->survivors : 0;
}

/* The node's latest round of challenges has left out the rival. Returns its last message; otherwise 0. */
static uint64_t challenge_without(struct play *p, int node, int rival)
{
	const struct trace *t = play_trace(p);
	uint64_t last;
	election_count_sent(p, "election", lane_bit(node), 0, &last);
	for (uint64_t seq = last; seq && trace_at(t, last)->t_ns - trace_at(t, seq)->t_ns < POLL_MS * NS_PER_MS; seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_SEND && e->src == node && e->dst == rival && event_is(p, e, "election"))
			return 0;
	}
	return last;
}

/* `node` has named the winner, or is the winner. */
static const char *safety_hint(struct play *p, int node, int winner, int higher)
{
	const char *rival = play_node_name(p, higher);
	uint64_t challenge = election_uses_ring(p) || node != winner ? 0 : challenge_without(p, winner, higher);
	if (challenge && challenge > state(p)->agreed)
		return play_text(p, "%s, but it did not challenge %s then. Does every election ask all higher nodes, even one "
			"that this node takes for crashed?", say_event(p, challenge), rival);
	uint64_t start = last_event(p, EVENT_START, node, node, trace_count(play_trace(p)) + 1), last;
	if (!election_count_sent(p, "coordinator", scene_all(p), start, &last))
		return play_text(p,
			"no coordinator message was sent since %s started. Is its leader null until an election ends?",
			play_node_name(p, node));
	return play_text(p, election_uses_ring(p) ?
		"did this candidate's token pass %s, and what did it do with a lower ID? Which node does the coordinator "
		"message name, and is that the one that its receiver follows?" :
		UNLESS_SENT("did the winner ask %s? ") "Does every node answer, even during its own election? Does the winner "
		"wait for the answers?", rival);
}

static void need_highest(struct play *p, int winner, const char *claim, int node, uint64_t evidence)
{
	int rival = highest(unsuspected(p));
	if (winner >= rival)
		return;
	const char *name = play_node_name(p, rival);
	uint64_t asked = last_event(p, EVENT_RECV, winner, rival, evidence);
	bool is_challenged = asked > state(p)->agreed && event_is(p, trace_at(play_trace(p), asked), "election");
	FAIL(p, .rule = "election safety: no node wins over a higher live node", .kind = FINDING_SAFETY,
		.expected = play_text(p, "%s cannot win while %s is up", play_node_name(p, winner), name),
		.seen = play_text(p, "%s, although %s has been up since before this election", claim, name),
		.hint = safety_hint(p, node, winner, rival), .nodes = lane_bit(winner) | lane_bit(rival),
		.evidence = { evidence },
		.lesson_rule = RULE_SAFETY, .subject = SUBJECT("node", play_node_name(p, winner), 0),
		.claims = { CLAIM(is_challenged ? asked : 0, "got its election message"),
			 CLAIM_WRONG(evidence, node == winner ? "took the lead" : "follows it") });
}

static void check_bully_message(struct play *p, const struct event *e)
{
	if (event_is(p, e, "coordinator"))
		need_highest(p, e->src, say_event(p, e->seq), e->src, e->seq);
	else if (e->dst <= e->src)
		FAIL(p, .rule = "bully algorithm: election messages go to higher nodes", .kind = FINDING_OTHER,
			.expected = play_text(p, "%s challenges only the nodes after it in node_ids", play_node_name(p, e->src)),
			.seen = say_event(p, e->seq), .nodes = lane_bit(e->src), .evidence = { e->seq },
			.hint = "how do you compare IDs? Use the index in node_ids: as a string, \"n10\" sorts before \"n2\"",
			.lesson_rule = RULE_CHALLENGES, .subject = SUBJECT("node", play_node_name(p, e->dst), 0),
			.claims = { CLAIM_WRONG(e->seq, "challenged this lower node") });
}

/* A node that has ever crashed may be skipped, because its predecessor may remember the crash. */
static void check_ring_message(struct play *p, const struct event *e)
{
	lane_set required = unsuspected(p) & ~state(p)->crashed;
	for (int node = (e->src + 1) % play_nodes(p); node != e->dst; node = (node + 1) % play_nodes(p))
		if (required & lane_bit(node))
			FAIL(p, .rule = "ring algorithm: messages go to the next live node", .kind = FINDING_OTHER,
				.expected = play_text(p, "%s sends it to %s, which is up", play_node_name(p, e->src),
					play_node_name(p, node)),
				.seen = say_event(p, e->seq), .nodes = lane_bit(e->src) | lane_bit(node), .evidence = { e->seq },
				.hint = "why was the successor skipped? It must acknowledge every election and coordinator message. "
					"Also check that the node reads \"algorithm\" from its config",
				.lesson_rule = RULE_RING_ORDER, .subject = SUBJECT("node", play_node_name(p, node), 0),
				.claims = { CLAIM_WRONG(e->seq, play_text(p, "skipped it for %s", play_node_name(p, e->dst))) });
}

/* --- probes: a wrong leader may last for only a few milliseconds --- */

void election_begin_probes(struct play *p)
{
	state(p)->probing = play_supports(p, EXACT_STEPS, "the probes for a short-lived wrong leader");
}

static void send_probe(struct play *p, void *slot)
{
	const struct op **probe = slot;
	int node = (int)(probe - state(p)->probe);
	if (play_is_up(p, node) && (!*probe || (*probe)->status != OP_PENDING))
		*probe = play_poll(p, node, node, SLICE("{\"type\":\"leader\"}"), STABLE_MS);
}

static void watch_probes(struct play *p, const struct event *e)
{
	if (e->kind == EVENT_READY || (e->kind == EVENT_RECV && lane_is_node(play_lanes(p), e->dst) &&
		event_is(p, trace_message(play_trace(p), e->msg), "coordinator")))
		play_at(p, 0, send_probe, &state(p)->probe[e->dst]);
	if (e->kind != EVENT_REPLY || !event_is(p, e, "leader_ok"))
		return;
	struct slice name;
	if (field_string(play_arena(p), e->text, "leader", &name) != FIELD_READ)
		return;
	int leader = lane_find(play_lanes(p), name);
	if (leader >= 0 && leader < highest(unsuspected(p)))
		need_highest(p, leader, play_text(p, "%s named %s as its leader at %s", play_node_name(p, e->src),
			play_node_name(p, leader), say_time(p, e->t_ns)), e->src, e->seq);
}

void election_watch(struct play *p, const struct event *e)
{
	struct election *s = state(p);
	if (s->probing)
		watch_probes(p, e);
	if (e->kind == EVENT_KILL) {
		s->survivors &= ~lane_bit(e->src);
		s->crashed |= lane_bit(e->src);
	}
	if (e->kind == EVENT_KILL || (e->kind == EVENT_START && s->crashed) ||
		(e->kind == EVENT_CALL && event_is(p, e, "elect")))
		s->disturbed = e->seq;
	s->left_model |= e->kind == EVENT_PAUSE ||
		(e->kind == EVENT_FAULT && e->arg != FAULT_HEAL && e->arg != FAULT_UNCUT && !s->steering);
	if (e->kind != EVENT_SEND || !lane_is_node(play_lanes(p), e->src) || !lane_is_node(play_lanes(p), e->dst))
		return;
	if (event_is(p, e, "election"))
		s->election_ns = e->t_ns;
	else if (!event_is(p, e, "coordinator"))
		return;
	(election_uses_ring(p) ? check_ring_message : check_bully_message)(p, e);
}

static int named_leader(struct play *p, const struct op *op)
{
	const json_t *leader = json_get(play_json(p, op->answer), "leader");
	if (!leader || json_is_null(leader))
		return NO_LEADER;
	int node = json_is_string(leader) ? lane_find(play_lanes(p), slice_of(json_string_value(leader))) : LANE_UNKNOWN;
	if (!lane_is_node(play_lanes(p), node))
		FAIL_OPS(p, OPS(op), .rule = "leader_ok names a node", .kind = FINDING_OTHER,
			.expected = "a name from node_ids, such as \"n2\", or null",
			.seen = say_answer(p, op),
			.hint = "reply with the leader's name, not its index, and with null if there is none",
			.lesson_rule = RULE_REPLIES);
	return node;
}

void election_check_reply(struct play *p, const struct op *op)
{
	int leader = op->status == OP_OK && strcmp(op->f, "leader") == 0 ? named_leader(p, op) : NO_LEADER;
	if (leader >= 0 && leader < highest(unsuspected(p)))
		need_highest(p, leader, say_answer(p, op), op->node, op->return_seq);
}

/* --- liveness --- */

static const char *bully_hint(struct play *p, int top, const struct op *dissent)
{
	const char *name = play_node_name(p, top);
	uint64_t challenge, announcement, end = trace_count(play_trace(p)) + 1;
	election_count_sent(p, "election", lane_bit(top), state(p)->agreed, &challenge);
	election_count_sent(p, "coordinator", lane_bit(top), state(p)->agreed, &announcement);
	int followed = named_leader(p, dissent);
	if (announcement > challenge && followed > top && announcement < state(p)->disturbed)
		return hint_diagnosis(p, dissent->return_seq, state(p)->disturbed, play_text(p,
			"%s still follows %s, which has crashed. Why does it take so long to detect that the leader "
			"has crashed?", play_node_name(p, dissent->node), play_node_name(p, followed)));
	if (announcement > challenge)
		return play_text(p, "%s, but %s does not follow it. Which coordinator message did it receive last, and what "
			"would make it notice that it has the wrong leader?", say_event(p, announcement),
			play_node_name(p, dissent->node));
	for (int node = top + 1; challenge && node < play_nodes(p); node++)
		if (last_event(p, EVENT_RECV, node, top, end) > challenge)
			return hint_diagnosis(p, last_event(p, EVENT_RECV, node, top, end), challenge, play_text(p,
				"%s sent %s a message, and is now down. How long does %s wait for a coordinator message?",
				play_node_name(p, node), name, name));
	if (challenge)
		return play_text(p, "%s. What does it do when no higher node answers?", say_event(p, challenge));
	return play_text(p, "why has %s not announced itself? What starts an election there, and what ends it?", name);
}

/* The latest election token that skipped the node, if it has had none since; otherwise 0. `own`: one that it has sent
 * counts too. */
static uint64_t last_skip(struct play *p, int node, bool own)
{
	const struct trace *t = play_trace(p);
	uint64_t start = last_event(p, EVENT_START, node, node, trace_count(t) + 1);
	int n = play_nodes(p);
	for (uint64_t seq = trace_count(t); seq > start && seq > state(p)->agreed; seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->kind != EVENT_SEND || !lane_is_node(play_lanes(p), e->dst) || !event_is(p, e, "election"))
			continue;
		if (e->dst == node || (own && e->src == node))
			return 0;
		if (e->src != node && (node - e->src + n) % n < (e->dst - e->src + n - 1) % n + 1)
			return seq;
	}
	return 0;
}

/* The last coordinator token that the highest node passed on, if it names another node; otherwise 0. */
static uint64_t concession(struct play *p, int top)
{
	uint64_t last;
	election_count_sent(p, "coordinator", lane_bit(top), state(p)->agreed, &last);
	return last && !field_is(trace_at(play_trace(p), last)->text, "id", play_node_name(p, top)) &&
		last > last_event(p, EVENT_START, top, top, trace_count(play_trace(p)) + 1) ? last : 0;
}

static const char *ring_hint(struct play *p, int top)
{
	uint64_t election, coordinator, skip = last_skip(p, top, true);
	election_count_sent(p, "election", scene_all(p), state(p)->agreed, &election);
	size_t passes = election_count_sent(p, "coordinator", scene_all(p), election ? election : state(p)->agreed,
		&coordinator);
	if (passes > 3 * (size_t)play_nodes(p))
		return hint_diagnosis(p, coordinator, election, play_text(p,
			"a coordinator token keeps circling: it was sent %zu times since the last election message, "
			"most recently as %s. Which node takes it off the ring, and what if the winner that it names has crashed?",
			passes, play_quote(p, trace_at(play_trace(p), coordinator)->text)));
	uint64_t conceded = concession(p, top);
	if (conceded)
		return hint_diagnosis(p, conceded, 0, play_text(p, "%s passed on a coordinator token that names %s, although "
			"it is the highest live node. Does a node start an election when the winner is lower than itself?",
			play_node_name(p, top), play_quote(p, field_value(trace_at(play_trace(p), conceded)->text, "id"))));
	if (skip)
		return play_text(p, "%s, and so skipped %s, which is up. Had the sender tried it, or does it remember an "
			"earlier crash? What makes a skipped node take over?", say_event(p, skip), play_node_name(p, top));
	const struct event *last = trace_at(play_trace(p), election > coordinator ? election : coordinator);
	const char *sent = play_text(p, "the last token: %s", say_event(p, last->seq));
	if (play_is_up(p, last->dst))
		return play_text(p, "%s. Why did it stop there, and has a coordinator message reached every node?", sent);
	if (play_is_up(p, last->src))
		return play_text(p,
			"%s, but the receiver is down. How does the sender notice, and where should the token go next?", sent);
	return play_text(p, "%s, and both nodes are down. Which timeout replaces a lost token?", sent);
}

static bool is_quiet(struct play *p)
{
	return play_now(p) - state(p)->election_ns >= STABLE_MS * NS_PER_MS;
}

/* Whether the node has lately sent another node anything on a timer, other than an election's messages. */
static bool sends_heartbeats(struct play *p, int node)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = trace_count(t); seq > 0 && play_now(p) - trace_at(t, seq)->t_ns < LASTING_MS * NS_PER_MS;
		seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_SEND && e->src == node && lane_is_node(play_lanes(p), e->dst) &&
			!event_is(p, e, "election") && !event_is(p, e, "coordinator") &&
			(!e->cause || trace_at(t, e->cause)->kind != EVENT_RECV))
			return true;
	}
	return false;
}

static const char *endless_hint(struct play *p, int top)
{
	uint64_t last, since = state(p)->disturbed > state(p)->agreed ? state(p)->disturbed : state(p)->agreed;
	const char *name = play_node_name(p, top);
	size_t announcements = election_count_sent(p, "coordinator", lane_bit(top), since, &last);
	bool keeps_winning = announcements > 1 && play_now(p) - trace_at(play_trace(p),
		last)->t_ns < LASTING_MS * NS_PER_MS;
	if (keeps_winning && play_steps_are_exact(p) && !sends_heartbeats(p, top))
		return hint_diagnosis(p, last, 0, play_text(p,
			"%s wins again and again, and sends no heartbeats in between. Which timer keeps starting "
			"elections? If the followers expect heartbeats, does a node start them every time that it wins, and keep "
			"them going?", name));
	if (keeps_winning)
		return hint_diagnosis(p, last, 0, play_text(p,
			"%s wins again and again. Which timer or message keeps starting elections, and what should "
			"reset or cancel it? Look at the first election message after one of its announcements", name));
	if (!announcements && !election_uses_ring(p) && !election_count_sent(p, "election", lane_bit(top), since, &last) &&
		play_steps_are_exact(p) && sends_heartbeats(p, top))
		return play_text(p, "%s sends heartbeats, but has not announced itself while the others keep sending election "
			"messages. Does a node that already leads send coordinator again when it is challenged? If it is never "
			"challenged, which timer keeps starting elections?", name);
	if (!announcements)
		return play_text(p, election_uses_ring(p) ?
			"election messages are still being sent, and %s has not won. Follow the last tokens. Which node removes a "
			"token whose candidate has crashed? Does a node drop one that it should forward, or does a message keep "
			"restarting a timeout?" :
			"election messages are still being sent, and %s has not won. Which timer keeps starting elections? Does a "
			"message keep restarting or cancelling its wait for an answer?", name);
	return election_uses_ring(p) ?
		"election messages are still being sent. Which node removes a token whose candidate has crashed? Does a timer "
		"keep starting elections?" :
		"election messages are still being sent. Which timer keeps starting elections, "
		"and what should reset or cancel it?";
}

/* The first election message after the last crash, if it took half of the time limit or more; otherwise 0. */
static uint64_t late_detection(struct play *p)
{
	const struct trace *t = play_trace(p);
	uint64_t crash = state(p)->disturbed;
	if (!crash || trace_at(t, crash)->kind != EVENT_KILL)
		return 0;
	FOR_TRACE(e, t, crash)
		if (e->kind == EVENT_SEND && event_is(p, e, "election"))
			return e->t_ns - trace_at(t, crash)->t_ns >= ELECTION_DEADLINE_MS / 2 * NS_PER_MS ? e->seq : 0;
	return 0;
}

static const char *agreement_hint(struct play *p, int top, const struct op *dissent)
{
	uint64_t last, late = dissent ? late_detection(p) : 0;
	if (late)
		return play_text(p, "the first election after the crash began only when %s. Why did it take so long to detect "
			"that the leader has crashed?", say_event(p, late));
	if (dissent && !election_uses_ring(p) && election_count_sent(p,
		"election", lane_bit(top), state(p)->agreed, &last) &&
		play_now(p) - trace_at(play_trace(p), last)->t_ns > ELECTION_DEADLINE_MS / 2 * NS_PER_MS)
		return bully_hint(p, top, dissent);
	uint64_t skip = dissent && election_uses_ring(p) ? last_skip(p, dissent->node, false) : 0;
	if (skip && !is_quiet(p) && play_now(p) - trace_at(play_trace(p), skip)->t_ns <
		ELECTION_DEADLINE_MS / 2 * NS_PER_MS)
		return play_text(p, "%s, and so skipped %s, which is up. Does every token try the real successor first, or "
			"does the sender remember an earlier crash?", say_event(p, skip), play_node_name(p, dissent->node));
	if (!dissent || !is_quiet(p))
		return endless_hint(p, top);
	if (election_count_sent(p, "election", scene_all(p), state(p)->agreed, &last))
		return election_uses_ring(p) ? ring_hint(p, top) : bully_hint(p, top, dissent);
	if (state(p)->disturbed && trace_at(play_trace(p), state(p)->disturbed)->kind == EVENT_KILL)
		return "why did no new election begin? How do the followers detect that the leader has crashed? "
			"Can anything but its heartbeat restart their timer?";
	return "why did no new election begin? Does a node start an election when it starts, and on `elect`?";
}

/* The later rules extend agreement and termination to what happened last. */
static int agreement_rule(struct play *p, const struct op *dissent)
{
	const struct election *s = state(p);
	int last = s->disturbed > s->agreed ? trace_at(play_trace(p), s->disturbed)->kind : EVENT_NOTE;
	const struct part *part = play_test(p)->part;
	if (election_uses_ring(p) && s->crashed)
		return RULE_RING_CRASHES;
	if (!dissent)
		return RULE_TERMINATION;
	if (last == EVENT_START)
		return RULE_RESTARTS;
	return last == EVENT_KILL && !(part && strcmp(part->id, "bully") == 0) ? RULE_DETECTION : RULE_AGREEMENT;
}

static struct finding_claim claim_disturbance(struct play *p)
{
	uint64_t seq = state(p)->disturbed;
	int kind = seq ? trace_at(play_trace(p), seq)->kind : EVENT_NOTE;
	return (struct finding_claim)CLAIM(seq, kind == EVENT_KILL ? "crashed" : kind == EVENT_START ? "restarted" :
		"got elect");
}

static const char *say_dissent(struct play *p, const struct op *dissent)
{
	if (!dissent)
		return "still holds elections";
	int leader = named_leader(p, dissent);
	return leader < 0 ? "names no leader" : play_text(p, "names %s", play_node_name(p, leader));
}

[[noreturn]] static void fail_agreement(struct play *p, int top, const struct op *dissent)
{
	uint64_t cause = state(p)->disturbed, last;
	election_count_sent(p, "election", scene_all(p), 0, &last);
	uint64_t symptom = dissent ? dissent->return_seq : last;
	FAIL(p, .rule = dissent ? "liveness: all nodes agree on the highest live node" : "termination: an election ends",
		.kind = FINDING_LIVENESS,
		.expected = play_text(p, "within %d s, the live nodes (%s) all name %s and stop sending election messages",
			ELECTION_DEADLINE_MS / 1000, say_nodes(p, scene_here(p)), play_node_name(p, top)),
		.seen = play_text(p, "%s; %s", cause ? say_event(p, cause) : "all nodes started together",
			dissent ? say_answer(p, dissent) : play_text(p, "all name the right leader, but %s", say_event(p, last))),
		.hint = agreement_hint(p, top, dissent), .nodes = lane_bit(dissent ? dissent->node : top),
		.evidence = { cause ? cause : symptom, cause ? symptom : 0 },
		.lesson_rule = agreement_rule(p, dissent), .subject = SUBJECT("leader", play_node_name(p, top), 0),
		.claims = { claim_disturbance(p), CLAIM_WRONG(symptom, say_dissent(p, dissent)) });
}

/* Asks every live node, and returns the first reply that does not name `top`, or NULL. */
static const struct op *poll_nodes(struct play *p, int top)
{
	const struct op *dissent = NULL;
	for (lane_set nodes = scene_here(p); nodes; nodes &= nodes - 1) {
		const struct op *op = play_ask(p, lane_first(nodes), "{\"type\":\"leader\"}");
		play_need_answer(p, op);
		election_check_reply(p, op);
		if (!dissent && named_leader(p, op) != top)
			dissent = op;
	}
	return dissent;
}

static void need_agreement_for(struct play *p, int64_t stable_ms)
{
	int top = highest(scene_here(p));
	int64_t unsettled_ns = play_now(p), patience = play_time_is_exact(p) ? 1 : 2;
	int64_t deadline_ns = unsettled_ns + patience * ELECTION_DEADLINE_MS * NS_PER_MS;
	const struct op *dissent = NULL;
	assert(top != NO_LEADER);
	while (play_now(p) - unsettled_ns < stable_ms * NS_PER_MS) {
		play_for(p, play_now(p) - unsettled_ns < STABLE_MS * NS_PER_MS ? POLL_MS : STABLE_MS);
		dissent = poll_nodes(p, top);
		if (dissent)
			unsettled_ns = play_now(p);
		else if (state(p)->election_ns > unsettled_ns)
			unsettled_ns = state(p)->election_ns;
		if (unsettled_ns > deadline_ns)
			fail_agreement(p, top, dissent);
	}
	state(p)->survivors = scene_here(p);
	state(p)->agreed = trace_count(play_trace(p));
	play_note(p, "all live nodes agree on %s", play_node_name(p, top));
}

void election_need_agreement(struct play *p)
{
	need_agreement_for(p, STABLE_MS);
}

void election_need_lasting_agreement(struct play *p)
{
	need_agreement_for(p, play_time_is_exact(p) ? LASTING_MS : STABLE_MS);
}

void election_need_long_agreement(struct play *p)
{
	need_agreement_for(p, play_time_is_exact(p) ? LONG_MS : STABLE_MS);
}
