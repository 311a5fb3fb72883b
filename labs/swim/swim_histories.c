#include "swim_histories.h"

#include "claims.h"
#include "kit.h"
#include "message_fault.h"
#include "phase.h"
#include "query.h"
#include "scene.h"

enum {
	POLL_MS = 250, STEP_MS = 50,
	FOUND = 10, EACH_DOUBLING = 8, /* periods */
	SHORT_PAUSE_MS = 5 * SWIM_PERIOD_MS,
	GOSSIP_MS = 3000, /* for an update to reach everyone */
	JOIN_LOSS_MS = 900, /* less than a pause that must be tolerated */
	LONGEST_FAULT_MS = 60000
};

int64_t swim_detection_ms(const struct play *p)
{
	int64_t periods = FOUND;
	for (int n = 1; n < play_nodes(p); n *= 2)
		periods += EACH_DOUBLING;
	return periods * SWIM_PERIOD_MS;
}

lane_set swim_founders(struct play *p)
{
	const json_t *names = json_get(play_json(p, slice_of(play_test(p)->config)), "members");
	lane_set founders = 0;
	for (int node = 0; node < play_nodes(p); node++)
		for (size_t i = 0; i < json_array_size(names); i++) {
			const char *name = json_string_value(json_array_get(names, i));
			founders |= name && strcmp(name, play_node_name(p, node)) == 0 ? lane_bit(node) : 0;
		}
	return founders;
}

static bool has_long_forms(struct play *p) { return play_supports(p, EXACT_TIME, "long and repeated faults"); }

static const struct op *read_list(struct play *p, int node)
{
	const struct op *op = play_ask(p, node, "{\"type\":\"members\"}");
	need_answer(p, op);
	need_keys(p, op);
	return op;
}

/* Whether this list of the reply names the node. */
static bool is_listed(struct play *p, const struct op *op, const char *list, int node)
{
	const json_t *names = json_get(play_answer(p, op), list);
	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));
		if (name && strcmp(name, play_node_name(p, node)) == 0)
			return true;
	}
	return false;
}

/* Reads the lists of these nodes for so long. */
static void observe(struct play *p, lane_set nodes, int64_t ms)
{
	for (; ms > 0; ms -= POLL_MS) {
		play_for(p, ms < POLL_MS ? ms : POLL_MS);
		for (lane_set left = ms < POLL_MS ? 0 : nodes; left; left &= left - 1)
			read_list(p, lane_first(left));
	}
}

static void pause_for(struct play *p, int node, int64_t ms)
{
	play_pause(p, node);
	observe(p, scene_all(p) & ~lane_bit(node), ms);
	play_resume(p, node);
}

static void heal(struct play *p, void *)
{
	play_heal(p);
}

/* In two joins of three, the node's first requests or their replies are lost. */
static void join(struct play *p, int node, int to)
{
	uint64_t loss = rng_below(play_rng(p), 3);
	if (loss < 2) {
		play_fault(p, (struct fault){ .kind = FAULT_LOSS, .from = lane_bit(loss ? node : to),
			.to = lane_bit(loss ? to : node), .p_million = 1000000 });
		play_at(p, rng_below(play_rng(p), 2) ? JOIN_LOSS_MS : rng_between(play_rng(p), 10, JOIN_LOSS_MS), heal, NULL);
	}
	const struct op *op = play_ask(p, node, "{\"type\":\"join\",\"to\":\"%s\"}", play_node_name(p, to));
	if (op->status != OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "Join: a node joins through any member", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "join_ok within 5 s, since %s is a live member", play_node_name(p, to)),
			.seen = say_answer(p, op),
			.hint = loss < 2 ? "the first messages of a join can be lost. Does the node retry after a timeout, and "
				"keep trying?" :
				"does every member answer a node that wants to join, even one that it considers dead?",
			.lesson_rule = RULE_JOIN);
}

static void leave(struct play *p, int node, lane_set others)
{
	need_answer(p, play_ask(p, node, "{\"type\":\"leave\"}"));
	observe(p, others, rng_between(play_rng(p), GOSSIP_MS - POLL_MS, GOSSIP_MS + 1000));
}

/* Crashes the victims, and reads the other lists until they must have removed them. */
static void crash(struct play *p, lane_set victims, lane_set members)
{
	scene_kill(p, victims);
	observe(p, members & ~victims, swim_detection_ms(p) + POLL_MS);
}

/* Sometimes the fault that has just been detected lasts a minute, in case the nodes give up on a dead member. */
static void prolong(struct play *p, lane_set members)
{
	if (!has_long_forms(p) || rng_below(play_rng(p), 3))
		return;
	play_for(p, LONGEST_FAULT_MS - swim_detection_ms(p) - 2 * (int64_t)POLL_MS);
	observe(p, members, POLL_MS);
}

/* Twelve refutations take the incarnation from one digit to two. */
void swim_play_pauses(struct play *p)
{
	struct rng *rng = play_rng(p);
	int node = play_one(p, scene_all(p));
	for (int pauses = has_long_forms(p) && rng_below(rng, 6) == 0 ? 12 : 3; pauses > 0; pauses--) {
		observe(p, scene_all(p), rng_between(rng, SHORT_PAUSE_MS, 2 * SHORT_PAUSE_MS));
		pause_for(p, node, play_time_is_exact(p) ? rng_between(rng, 700, SHORT_PAUSE_MS) : 700);
	}
	observe(p, scene_all(p), GOSSIP_MS);
}

void swim_play_comeback(struct play *p)
{
	struct rng *rng = play_rng(p);
	int node = play_one(p, scene_all(p));
	lane_set others = scene_all(p) & ~lane_bit(node);
	pause_for(p, node, rng_below(rng, 4) ? 700 : swim_detection_ms(p) + POLL_MS);
	observe(p, scene_all(p), GOSSIP_MS);
	if (rng_below(rng, 2)) {
		play_kill(p, node);
		play_start(p, node);
		observe(p, others, GOSSIP_MS);
	}
	if (rng_below(rng, 3) == 0) { /* a member that will not acknowledge the leave */
		lane_set victim = play_some(p, others, 1);
		scene_kill(p, victim);
		others &= ~victim;
	}
	leave(p, node, others);
	join(p, node, play_one(p, others));
	uint64_t ending = rng_below(rng, 6);
	observe(p, others | lane_bit(node), ending == 0 ? swim_detection_ms(p) + POLL_MS : GOSSIP_MS);
	if (ending == 1 || ending == 2)
		leave(p, node, others);
	else
		crash(p, ending == 3 ? lane_bit(node) : others, others | lane_bit(node));
}

/* The node refutes more suspicions than it will get messages while it recovers from a restart. */
static void raise_incarnation(struct play *p, int node)
{
	enum { PAUSES = 80, PAUSE_MS = 800 };
	for (int i = 0; i < PAUSES; i++) {
		play_pause(p, node);
		play_for(p, PAUSE_MS);
		play_resume(p, node);
		play_for(p, SHORT_PAUSE_MS);
	}
	play_for(p, GOSSIP_MS);
}

/* Polls `witness` until this list of its reply names the node, or for a few periods. */
static void await_listed(struct play *p, int witness, const char *list, int node)
{
	for (int ms = 0; ms < SHORT_PAUSE_MS; ms += STEP_MS) {
		play_for(p, STEP_MS);
		if (is_listed(p, read_list(p, witness), list, node))
			return;
	}
}

/* A removed node returns and crashes, and only one member sees that. This witness crashes after it has passed on its
 * suspicion. The others may then list the node again, so their lists are read only when they must have removed it. */
static void return_unseen(struct play *p, int node)
{
	int witness = play_one(p, scene_all(p) & ~lane_bit(node));
	lane_set others = scene_all(p) & ~lane_bit(node) & ~lane_bit(witness);
	play_cut_off(p, others);
	play_start(p, node);
	await_listed(p, witness, "alive", node);
	play_kill(p, node);
	await_listed(p, witness, "suspected", node);
	play_heal(p);
	play_for(p, 2 * SWIM_PERIOD_MS);
	play_kill(p, witness);
	play_for(p, swim_detection_ms(p));
	observe(p, others, POLL_MS);
}

void swim_play_relapse(struct play *p)
{
	lane_set all = scene_all(p), node = play_some(p, all, 1);
	if (has_long_forms(p) && play_nodes(p) == 3 && rng_below(play_rng(p), 2))
		raise_incarnation(p, lane_first(node));
	crash(p, node, all);
	prolong(p, all & ~node);
	scene_start(p, node);
	observe(p, all, swim_detection_ms(p) + POLL_MS);
	crash(p, rng_below(play_rng(p), 2) ? node : all & ~node, all);
	if (!play_is_up(p, lane_first(node)) && has_long_forms(p))
		return_unseen(p, lane_first(node));
}

/* A node joins through the previous one, or through the same member as that did. Both know the whole group. */
void swim_play_growth(struct play *p)
{
	struct rng *rng = play_rng(p);
	lane_set members = swim_founders(p);
	for (int to = 0, node = lane_set_count(members); node < play_nodes(p); node++) {
		to = rng_below(rng, 2) && (members & lane_bit(node - 1)) ? node - 1 : to;
		join(p, node, to);
		members |= lane_bit(node);
		observe(p, members, rng_between(rng, 0, rng_below(rng, 2) ? 10 : 1000));
		if (node == play_nodes(p) - 2 && rng_below(rng, 3) == 0) { /* the last node must not list one that has left */
			observe(p, members, GOSSIP_MS);
			members &= ~lane_bit(node);
			leave(p, node, members);
		}
	}
	observe(p, members, rng_between(rng, SHORT_PAUSE_MS, GOSSIP_MS));
	lane_set one = play_some(p, members, 1);
	crash(p, rng_below(rng, 2) ? one : members & ~one, members);
}

void swim_play_broken_link(struct play *p)
{
	lane_set ends = play_some(p, scene_all(p), 2), a = lane_bit(lane_first(ends));
	lane_set victim = play_nodes(p) > 3 && rng_below(play_rng(p), 2) ? play_some(p, scene_all(p) & ~ends, 1) : 0;
	play_cut_one_way(p, a, ends & ~a);
	play_cut_one_way(p, ends & ~a, a);
	observe(p, scene_all(p), SHORT_PAUSE_MS);
	if (victim)
		play_kill(p, lane_first(victim));
	lane_set live = scene_all(p) & ~victim;
	observe(p, live, victim ? swim_detection_ms(p) + POLL_MS : GOSSIP_MS);
	if (lane_set_count(live) == 3 && has_long_forms(p)) { /* so that the ends' probes meet at the only helper */
		play_fault(p, (struct fault){ .kind = FAULT_DRIFT, .from = a, .drift_ppm = 10000 });
		observe(p, live, 100 * (int64_t)SWIM_PERIOD_MS);
	}
}

/* The victim is the first or the last node, which a node that always probes the same dead member would pick. */
void swim_play_partition(struct play *p)
{
	int victim = rng_below(play_rng(p), 3) ? play_nodes(p) - 1 : 0;
	lane_set live = scene_all(p) & ~lane_bit(victim);
	play_kill(p, victim);
	for (int partitions = has_long_forms(p) && rng_below(play_rng(p), 4) == 0 ? 2 : 1; partitions > 0; partitions--) {
		bool all_alone = has_long_forms(p) && rng_below(play_rng(p), 3) == 0;
		if (all_alone)
			play_cut(p, CUT_ALL_NODES);
		else
			play_cut_off(p, play_some(p, live, (int)rng_between(play_rng(p), 1, 2)));
		observe(p, live, swim_detection_ms(p) + POLL_MS);
		prolong(p, live);
		play_heal(p);
		play_for(p, swim_detection_ms(p)); /* one side's old updates may briefly remove any member of the other */
		if (all_alone) /* random probes need several hits to merge so many sides */
			play_for(p, swim_detection_ms(p));
		observe(p, live, POLL_MS);
	}
}

/* --- old updates --- */

static void ask_to_leave(struct play *p, int node)
{
	need_answer(p, play_ask(p, node, "{\"type\":\"leave\"}"));
}

static void ask_to_join(struct play *p, int node, int to)
{
	need_answer(p, play_ask(p, node, "{\"type\":\"join\",\"to\":\"%s\"}", play_node_name(p, to)));
}

/* The list of the first of these members that suspects the node; NULL if none does within a short pause. */
static const struct op *await_suspicion(struct play *p, lane_set members, int node)
{
	for (int ms = 0; ms < SHORT_PAUSE_MS; ms += STEP_MS) {
		play_for(p, STEP_MS);
		for (lane_set left = members; left; left &= left - 1) {
			const struct op *list = read_list(p, lane_first(left));
			if (is_listed(p, list, "suspected", node))
				return list;
		}
	}
	return NULL;
}

static bool is_trusted_by_all(struct play *p, lane_set members, int node)
{
	for (; members; members &= members - 1) {
		const struct op *list = read_list(p, lane_first(members));
		if (!is_listed(p, list, "alive", node) || is_listed(p, list, "suspected", node))
			return false;
	}
	return true;
}

/* The node has never left, so it still has its first incarnation, and its join outranks the suspicion. */
void swim_rejoin_while_suspected(struct play *p)
{
	lane_set stayed = scene_all(p);
	FOR_OPS(op, p, "leave")
		stayed &= ~lane_bit(op->node);
	int node = lane_first(stayed ? stayed : scene_all(p));
	lane_set others = scene_all(p) & ~lane_bit(node);
	play_kill(p, node);
	const struct op *suspicion = await_suspicion(p, others, node), *cleared = NULL;
	int seed = suspicion ? suspicion->node : lane_first(others);
	play_start(p, node);
	const struct op *join = play_ask(p, node, "{\"type\":\"join\",\"to\":\"%s\"}", play_node_name(p, seed));
	for (int64_t end = play_now(p) + swim_detection_ms(p) * NS_PER_MS; play_now(p) < end; play_for(p, STEP_MS)) {
		const struct op *list = read_list(p, seed);
		const char *name = play_node_name(p, node);
		if (cleared && !is_listed(p, list, "alive", node))
			FAIL_OPS(p, OPS(cleared, list), .rule = "Accuracy: a live node stays on every membership list",
				.expected = play_text(p, "%s stays listed, since it is up and no member suspected it any more", name),
				.seen = play_text(p, "%s restarted and joined at %s. %s had stopped suspecting it by %s, but omits it "
					"at %s", name, say_time(p, join->call_ns), play_node_name(p, seed), say_time(p, cleared->return_ns),
					say_time(p, list->return_ns)), .kind = FINDING_OTHER,
				.hint = "was the old suspicion timer still running? A join must end a suspicion as a refutation does",
				.lesson_rule = RULE_ACCURACY, .subject = SUBJECT("node", name, 0),
				.claims = { CLAIM(suspicion->return_seq, "suspected it"), CLAIM(join->return_seq, "joined again"),
					CLAIM(cleared->return_seq, "stopped suspecting it"), CLAIM_WRONG(list->return_seq, "removed it") });
		if (suspicion && !cleared && is_listed(p, list, "alive", node) && !is_listed(p, list, "suspected", node) &&
			is_trusted_by_all(p, others, node))
			cleared = list;
	}
}

/* Delivers again what these nodes sent each other between two places of the trace. */
static void redeliver(struct play *p, lane_set nodes, uint64_t from, uint64_t to)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = from; seq <= to; seq++) {
		const struct event *e = trace_at(t, seq);
		if (message_fault_can_name(t, e) && (nodes & lane_bit(e->src)) && (nodes & lane_bit(e->dst)))
			play_fault(p, message_fault(t, e, FAULT_REDELIVER));
	}
}

/* The second node leaves as soon as it has the first one's update, so that it still has to gossip that when it returns.
 * A wrong list may last for less than a period, so the lists are then read more often. */
void swim_rejoin_in_turn(struct play *p)
{
	int first = play_one(p, scene_all(p)), second = play_one(p, scene_all(p) & ~lane_bit(first));
	lane_set others = scene_all(p) & ~lane_bit(first) & ~lane_bit(second);
	ask_to_leave(p, first);
	for (int ms = 0; ms < GOSSIP_MS && is_listed(p, read_list(p, second), "alive", first); ms += STEP_MS)
		play_for(p, STEP_MS);
	ask_to_leave(p, second);
	uint64_t gossip_from = trace_count(play_trace(p));
	play_for(p, SWIM_PERIOD_MS);
	uint64_t gossip_to = trace_count(play_trace(p));
	observe(p, others, GOSSIP_MS);
	ask_to_join(p, first, play_one(p, others));
	observe(p, others | lane_bit(first), swim_detection_ms(p) + POLL_MS);
	ask_to_join(p, second, play_one(p, others));
	redeliver(p, others, gossip_from, gossip_to);
	for (int ms = 0; ms < SHORT_PAUSE_MS; ms += STEP_MS) {
		for (lane_set left = others; left; left &= left - 1)
			read_list(p, lane_first(left));
		play_for(p, STEP_MS);
	}
	observe(p, scene_all(p), GOSSIP_MS);
}

static void need_unlisted(struct play *p, int member, const struct op *leave)
{
	const struct op *list = read_list(p, member);
	const char *name = play_node_name(p, leave->node);
	if (is_listed(p, list, "alive", leave->node))
		FAIL_OPS(p, OPS(leave, list), .rule = "Graceful leave: a node that has left stays off the lists",
			.kind = FINDING_OTHER, .expected = play_text(p, "no member lists %s until it joins again", name),
			.seen = play_text(p, "%s left at %s, and %s lists it at %s", name, say_time(p, leave->return_ns),
				play_node_name(p, member), say_time(p, list->return_ns)),
			.hint = play_text(p, "%s had just rejoined, and the gossip about that was delayed. What did this member do "
				"with each update about it? Does a member store and gossip a higher incarnation of a node that it "
				"already lists as dead? Can an older update win?",
				name),
			.lesson_rule = RULE_LEAVE, .subject = SUBJECT("node", name, leave->call_seq),
			.claims = { CLAIM(leave->return_seq, "left"), CLAIM_WRONG(list->return_seq, "still lists it") });
}

/* The faults end before the second leave, so every member hears of that on a reliable network. Only gossip is delayed:
 * a member may take a message from the node itself as a sign of life. */
void swim_deliver_late_join(struct play *p)
{
	enum { MEMBER_MS = 2 * SWIM_PERIOD_MS, DELAY_MS = 4000, LEAVE_MS = SWIM_LEAVE_PERIODS * SWIM_PERIOD_MS };
	int node = play_one(p, scene_all(p));
	lane_set others = scene_all(p) & ~lane_bit(node), seed = play_some(p, others, 1);
	ask_to_leave(p, node);
	play_for(p, GOSSIP_MS);
	play_latency(p, seed, others & ~seed, DELAY_MS, 0, DIST_CONSTANT);
	play_fault(p, (struct fault){ .kind = FAULT_LOSS, .from = lane_bit(node), .to = others & ~seed,
		.p_million = 1000000 });
	play_at(p, MEMBER_MS, heal, NULL);
	ask_to_join(p, node, lane_first(seed));
	play_for(p, MEMBER_MS + 1);
	const struct op *leave = play_ask(p, node, "{\"type\":\"leave\"}");
	need_answer(p, leave);
	play_for(p, LEAVE_MS);
	for (int ms = LEAVE_MS; ms < DELAY_MS + SHORT_PAUSE_MS; ms += POLL_MS) {
		play_for(p, POLL_MS);
		for (lane_set left = others; left; left &= left - 1)
			need_unlisted(p, lane_first(left), leave);
	}
}

/* All nodes but those whose last request was to leave. */
static lane_set current_members(struct play *p)
{
	lane_set members = scene_all(p);
	FOR_OPS(op, p, NULL) {
		if (op_counts(op) && op_is(op, "leave"))
			members &= ~lane_bit(op->node);
		else if (op->status == OP_OK && op_is(op, "join"))
			members |= lane_bit(op->node);
	}
	return members;
}

static void need_removed(struct play *p, lane_set members, const struct event *crash, const char *rule,
	const char *hint)
{
	const char *name = play_node_name(p, crash->src);
	for (; members; members &= members - 1) {
		const struct op *list = read_list(p, lane_first(members));
		if (is_listed(p, list, "alive", crash->src))
			FAIL_OPS(p, OPS(list), .rule = rule, .kind = FINDING_OTHER, .evidence = { crash->seq }, .hint = hint,
				.expected = play_text(p, "no member still lists %s %.1f s after its crash", name,
					(double)swim_detection_ms(p) / 1000),
				.seen = play_text(p, "%s crashed at %s, and %s lists it at %s", name, say_time(p, crash->t_ns),
					play_node_name(p, list->node), say_time(p, list->return_ns)),
				.lesson_rule = RULE_COMPLETENESS, .subject = SUBJECT("node", name, 0),
				.claims = { CLAIM(crash->seq, "crashed"), CLAIM_WRONG(list->return_seq, "still lists it") });
	}
}

/* The copies arrive one period's worth at a time, because a later update would hide the effect of an earlier one. */
void swim_repeat_crash_gossip(struct play *p)
{
	const struct trace *t = play_trace(p);
	lane_set members = current_members(p);
	int node = play_one(p, members);
	uint64_t period_end[FOUND + 1];
	members &= ~lane_bit(node);
	play_kill(p, node);
	if (play_is_up(p, node)) /* shrinking has left the crash out */
		return;
	uint64_t crash = last_event(p, EVENT_KILL, node, LANE_NONE, trace_count(t) + 1);
	for (int i = 0; i <= FOUND; i++) {
		play_for(p, i ? SWIM_PERIOD_MS : STEP_MS); /* the node's last messages may still be relayed at first */
		period_end[i] = trace_count(t);
	}
	play_for(p, swim_detection_ms(p) - FOUND * (int64_t)SWIM_PERIOD_MS);
	need_removed(p, members, trace_at(t, crash), "Completeness: every member removes a failed node",
		"is a node still probed after it has rejoined, and does its suspicion time out at every member?");
	for (int i = 0; i < FOUND; i++) {
		redeliver(p, members, period_end[i] + 1, period_end[i + 1]);
		need_removed(p, members, trace_at(t, crash), "Completeness: a removed node stays off the lists",
			"does \"dead\" outrank a suspicion with the same incarnation, and does the table keep dead members? Every "
			"member had removed it before old gossip arrived again");
		play_for(p, STEP_MS);
	}
}
