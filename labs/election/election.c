/* election.c - leader election with the bully algorithm (Garcia-Molina, 1982) and on a ring (Chang and Roberts, 1979).
 * election_rules.h has the fault model and the properties. */
#include "costs.h"
#include "election_rules.h"
#include "live_setup.h"
#include "model_bounds.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "situation.h"
#include "swarm.h"

enum { AMBUSH_WAIT_MS = 2000, IDLE_MS = 3000 };

static const struct call calls[] = {
	{ "leader {}", "leader_ok {leader?:any}", "returns the name of this node's leader, or null if it knows none",
		NULL, CALL_READS },
	{ "elect {}", "elect_ok {}", "starts an election, unless this node is in one. Reply immediately", NULL,
		CALL_WRITES },
	{ 0 },
};

/* --- script words --- */

static void agree(struct play *p, lane_set, int64_t)
{
	election_need_agreement(p);
}

static void elect(struct play *p, lane_set nodes, int64_t)
{
	for (; nodes; nodes &= nodes - 1)
		play_need_answer(p, play_ask(p, lane_first(nodes), "{\"type\":\"elect\"}"));
}

struct trigger {
	int kind;         /* EVENT_SEND, EVENT_RECV or EVENT_DROP */
	const char *type;
	lane_set senders;
	int64_t skip;     /* so many matching events pass first */
	const struct event *match;
};

static bool has_fired(struct play *p, void *arg)
{
	struct trigger *t = arg;
	const struct event *e = trace_at(play_trace(p), trace_count(play_trace(p)));
	const struct event *sent = e->kind == t->kind && e != t->match ? trace_message(play_trace(p), e->msg) : NULL;
	if (!sent || !lane_is_node(play_lanes(p), e->src) || !(t->senders & lane_bit(e->src)) ||
		!slice_is(trace_type_name(play_trace(p), sent->type), t->type))
		return false;
	t->match = e;
	return t->skip-- == 0;
}

/* Returns the event, or NULL if it did not happen in time. */
static const struct event *await_message(struct play *p, struct trigger t, int64_t limit_ms)
{
	bool fired = play_until(p, has_fired, &t, limit_ms);
	play_for(p, 0);
	return fired ? t.match : NULL;
}

/* Crashes a node as soon as it takes part in the election. If it was quick enough to win first, a node without failure
 * detection needs another `elect`. */
static void ambush(struct play *p, lane_set node, int64_t)
{
	uint64_t since = trace_count(play_trace(p)), last;
	int victim = lane_first(node);
	const struct trigger challenge = { .kind = EVENT_SEND, .type = "election", .senders = node };
	play_sometimes(p, await_message(p, challenge, AMBUSH_WAIT_MS) != NULL,
		"a node crashes right after it sends an election message");
	play_kill(p, victim);
	play_for(p, 50);
	if (election_count_sent(p, "coordinator", node, since, &last))
		elect(p, lane_bit(lane_first(scene_here(p))), 0);
}

/* The leader crashes, and returns just too late to answer the next highest node. Both win, and the lower nodes get the
 * wrong announcement last. One trigger suits a leader that waits before it wins, and the other one that does not.
 * In the later rounds, the leader crashes again while the lower nodes still follow the deposed node, which is alive. */
static void cross_announcements(struct play *p, lane_set, int64_t)
{
	int top = play_nodes(p) - 1;
	lane_set second = lane_bit(top - 1);
	const struct trigger triggers[] = { { .kind = EVENT_DROP, .type = "election", .senders = second },
		{ .kind = EVENT_SEND, .type = "coordinator", .senders = second } };
	static const int64_t uptimes_ms[] = { 0 /* it stays up */, 150, 350, 550 };
	bool crashes_again = play_supports(p, EXACT_TIME, "a crash after announcements have crossed");
	size_t rounds = ARRAY_LEN(triggers) * (crashes_again ? ARRAY_LEN(uptimes_ms) : 1);
	election_set_latency(p, scene_all(p), scene_all(p), 1);
	election_set_latency(p, second, second - 1, 9);
	for (size_t i = 0; i < rounds; i++) {
		int64_t uptime_ms = uptimes_ms[i / ARRAY_LEN(triggers)];
		play_kill(p, top);
		if (uptime_ms)
			elect(p, second, 0);
		await_message(p, triggers[i % ARRAY_LEN(triggers)], ELECTION_DEADLINE_MS);
		play_start(p, top);
		if (uptime_ms) {
			play_for(p, uptime_ms);
			play_kill(p, top);
			election_need_agreement(p);
			play_start(p, top);
		}
		election_need_agreement(p);
	}
	play_heal(p);
}

/* The highest node is down for a minute, and then returns and crashes many times. Nothing may expire or wear out, and
 * no timeout may keep growing. */
static void flap(struct play *p, lane_set, int64_t times)
{
	int top = play_nodes(p) - 1;
	for (int64_t i = 0; i < times; i++) {
		play_kill(p, top);
		(i ? election_need_agreement : election_need_long_agreement)(p);
		play_start(p, top);
		election_need_agreement(p);
	}
}

/* Many elections lose the node that would win. The timeout that notices this may not keep growing either. */
static void interrupt_elections(struct play *p, lane_set, int64_t times)
{
	int top = play_nodes(p) - 1;
	for (int64_t i = 0; i < times && top >= 2; i++) {
		play_kill(p, top);
		elect(p, lane_bit(top - 2), 0);
		ambush(p, lane_bit(top - 1), 0);
		election_need_agreement(p);
		scene_start(p, lane_bit(top) | lane_bit(top - 1));
		election_need_agreement(p);
	}
}

/* The arrival of the announcement that ended the node's last election, if it has never sent `election` after one. */
static uint64_t final_announcement(struct play *p, int node)
{
	uint64_t first = 0, last = 0, challenge;
	FOR_EVENTS(e, p, 0, EVENT_RECV, "coordinator")
		if (e->dst == node) {
			first = first ? first : e->seq;
			last = e->seq;
		}
	election_count_sent(p, "election", lane_bit(node), 0, &challenge);
	return challenge < first ? last : 0;
}

/* Shows whether `elect` works at a node that has won its last election, and so has had no coordinator message. */
static bool winner_elects_again(struct play *p)
{
	uint64_t since = trace_count(play_trace(p)), last;
	int top = play_nodes(p) - 1;
	while (!(scene_here(p) & lane_bit(top)))
		top--;
	play_ask(p, top, "{\"type\":\"elect\"}");
	play_for(p, AMBUSH_WAIT_MS);
	return election_count_sent(p, election_uses_ring(p) ? "election" : "coordinator", lane_bit(top), since, &last) > 0;
}

static const char *why_not_sent(struct play *p, const char *type, int node, uint64_t announcement)
{
	uint64_t last;
	if (!election_count_sent(p, type, scene_all(p), 0, &last))
		return play_text(p, "no node has ever sent a message of type \"%s\". The grader knows only that name", type);
	if (announcement && winner_elects_again(p))
		return hint_diagnosis(p, announcement, 0, play_text(p, "%s has started no election since its first coordinator "
			"message, although `elect` works at the winner. Does a coordinator message end its election, and clear the "
			"flag for it?", play_node_name(p, node)));
	return "does `elect`, or another node's election message, start a full election even if the node knows a leader?";
}

static void need_sent_by(struct play *p, const char *type, int node, uint64_t since)
{
	uint64_t last;
	if (election_count_sent(p, type, lane_bit(node), since, &last))
		return;
	int64_t now_ns = play_now(p);
	uint64_t announcement = final_announcement(p, node);
	const char *hint = why_not_sent(p, type, node, announcement);
	FAIL(p, .rule = "an election uses the algorithm's messages", .nodes = lane_bit(node), .t_ns = now_ns,
		.expected = play_text(p, "%s sends a message of type %s during this election", play_node_name(p, node), type),
		.kind = FINDING_OTHER, .seen = play_text(p, "it sent none after %s", say_event(p, since)), .hint = hint,
		.lesson_rule = RULE_FULL_ELECTIONS, .subject = SUBJECT("request", "elect", since),
		.claims = { CLAIM(announcement, "got coordinator"), CLAIM(since, "got it"),
			CLAIM_NEVER(node, play_text(p, "then sent no %s", type)) });
}

/* The nodes agree, so no election is in progress, and `elect` must start one at each node of the set. */
static void need_full_elections(struct play *p, lane_set nodes, int64_t)
{
	int top = play_nodes(p) - 1;
	while (!(scene_here(p) & lane_bit(top)))
		top--;
	for (; nodes; nodes &= nodes - 1) {
		const struct op *request = play_ask(p, lane_first(nodes), "{\"type\":\"elect\"}");
		play_need_answer(p, request);
		election_need_agreement(p);
		if (!play_supports(p, EXACT_TIME, "the check that `elect` starts a full election") || election_left_model(p))
			return;
		uint64_t last;
		if (!election_count_sent(p, "coordinator", lane_bit(top), request->call_seq, &last))
			play_for(p, ELECTION_DEADLINE_MS);
		if (request->node < top)
			need_sent_by(p, "election", request->node, request->call_seq);
		if (scene_here(p) != lane_bit(top))
			need_sent_by(p, "coordinator", top, request->call_seq);
	}
}

/* The node's last election or coordinator message is an announcement that it has received from `top`. */
static bool has_finished(struct play *p, int node, int top, uint64_t since)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = trace_count(t); seq > since; seq--) {
		const struct event *e = trace_at(t, seq);
		const struct event *sent = e->kind == EVENT_RECV && e->dst == node ? trace_message(t, e->msg) :
			e->kind == EVENT_SEND && e->src == node ? e : NULL;
		struct slice type = sent ? trace_type_name(t, sent->type) : SLICE("");
		if (slice_is(type, "election") || slice_is(type, "coordinator"))
			return e->kind == EVENT_RECV && e->src == top && slice_is(type, "coordinator");
	}
	return false;
}

/* A coordinator message ends a bully's election, so `elect` must start another even right afterwards. */
static void need_next_election(struct play *p, lane_set nodes, int64_t)
{
	enum { GAP_MS = 50 };
	int node = lane_first(nodes), top = play_nodes(p) - 1;
	uint64_t since = trace_count(play_trace(p));
	if (node == top || !play_is_up(p, top))
		return;
	elect(p, lane_bit(top), 0);
	await_message(p, (struct trigger){ .kind = EVENT_SEND, .type = "coordinator", .senders = lane_bit(top) },
		ELECTION_DEADLINE_MS);
	play_for(p, GAP_MS);
	if (!has_finished(p, node, top, since))
		return;
	const struct op *request = play_ask(p, node, "{\"type\":\"elect\"}");
	play_need_answer(p, request);
	election_need_lasting_agreement(p);
	if (!election_count_sent(p, "election", lane_bit(node), request->call_seq, &since))
		FAIL_OPS(p, OPS(request), .rule = "an election uses the algorithm's messages", .kind = FINDING_OTHER,
			.expected = play_text(p, "%s sends a message of type election", play_node_name(p, node)),
			.seen = play_text(p, "it sent none after %s", say_event(p, request->call_seq)),
			.hint = "the previous election had just ended, with a coordinator message to this node. Does `elect` start "
				"a new one however recent that was?",
			.lesson_rule = RULE_FULL_ELECTIONS, .subject = SUBJECT("request", "elect", request->call_seq),
			.claims = { CLAIM(request->call_seq, "got it"), CLAIM_NEVER(node, "then sent no election") });
}

static uint64_t first_token_beyond(struct play *p, uint64_t since, int most)
{
	FOR_EVENTS(e, p, since, EVENT_SEND, NULL)
		if ((event_is(p, e, "election") || event_is(p, e, "coordinator")) && most-- == 0)
			return e->seq;
	return 0;
}

/* One election from the lowest node, which is the worst case for both algorithms. */
static void count_messages(struct play *p, lane_set, int64_t)
{
	int top = lane_set_count(scene_here(p)) - 1;
	double size = play_nodes(p), bounded = play_supports(p, EXACT_TIME, "the limit on messages");
	uint64_t last;
	play_cost_begins(p);
	const struct op *request = play_ask(p, 0, "{\"type\":\"elect\"}");
	play_need_answer(p, request);
	election_need_agreement(p);
	play_for(p, IDLE_MS); /* a timer that was never cancelled starts further elections */
	for (int node = 0; node < (election_uses_ring(p) ? top : 1); node++)
		need_sent_by(p, "election", node, request->call_seq);
	need_sent_by(p, "coordinator", top, request->call_seq);
	size_t elections = election_count_sent(p, "election", scene_all(p), request->call_seq, &last);
	size_t announcements = election_count_sent(p, "coordinator", scene_all(p), request->call_seq, &last);
	if (election_uses_ring(p))
		need_within_limit(p, first_token_beyond(p, request->call_seq, 3 * play_nodes(p)),
			"election and coordinator messages", (double)(elections + announcements), bounded * 3 * size, "",
			"each token needs at most one lap. Which node takes the coordinator message off the ring? Does a "
			"leftover timer start another election?");
	else
		need_few_messages(p, (struct counted_messages){ .since_ns = request->call_ns, .type = "election" },
			"election messages", (double)elections, bounded * size * size,
			"what starts the further elections? Does a node start another election for every challenge, although it is "
			"already in one? Does a leftover timer start one?");
}

static void play_script(struct play *p)
{
	static const struct scene_word words[] = {
		{ .name = "agree", .act = agree }, { .name = "elect", .act = elect }, { .name = "ambush", .act = ambush },
		{ .name = "count", .act = count_messages }, { .name = "cross", .act = cross_announcements },
		{ .name = "reelect", .act = need_full_elections }, { .name = "flap", .act = flap },
		{ .name = "interrupt", .act = interrupt_elections }, { .name = "next", .act = need_next_election }, { 0 },
	};
	election_begin_probes(p);
	play_phases(p, words);
	election_need_lasting_agreement(p);
}

/* --- random workloads --- */

static void next_request(struct play *p, struct op *, struct rng *rng, struct buf *body, void *)
{
	buf_printf(body, "{\"type\":\"%s\"}", swarm_operation(p, rng, (const unsigned[]){ 9, 1 }, 2) ? "elect" : "leader");
}

/* The other seeds inject faults into the first election. */
static void begin_storm(struct play *p)
{
	if (swarm_option(p, "probes"))
		election_begin_probes(p);
	if (!swarm_option(p, "cold start"))
		election_need_agreement(p);
}

/* Waits for a random time, or for a random step of an election. Returns the node of that step, or -1. */
static int await_next_fault(struct play *p, struct rng *rng)
{
	static const int kinds[] = { EVENT_SEND, EVENT_RECV, EVENT_DROP };
	if (!swarm_option(p, "faults follow messages")) {
		play_for(p, rng_between(rng, 0, rng_below(rng, 2) ? 150 : 900));
		return -1;
	}
	struct trigger t = { .kind = kinds[rng_below(rng, ARRAY_LEN(kinds))], .senders = scene_all(p) };
	t.type = rng_below(rng, 2) ? "election" : "coordinator";
	t.skip = (int64_t)rng_below(rng, (uint64_t)play_nodes(p));
	const struct event *e = await_message(p, t, 900);
	return !e ? -1 : e->kind == EVENT_RECV ? e->dst : e->src;
}

/* A storm ends with all nodes up. Then nodes crash and restart during elections, and some stay down. */
static void crash_in_turn(struct play *p)
{
	struct rng *rng = play_rng(p);
	int active = -1;
	for (int64_t steps = rng_between(rng, 1, play_nodes(p)); steps > 0; steps--) {
		lane_set up = scene_here(p), down = scene_all(p) & ~up;
		int victim = play_one(p, up);
		for (int node = victim, highest_first = (int)rng_below(rng, 2); highest_first && node < play_nodes(p); node++)
			victim = up & lane_bit(node) ? node : victim;
		if (active >= 0 && (up & lane_bit(active)) && rng_below(rng, 2))
			victim = active;
		if (down && (lane_set_count(up) == 1 || rng_below(rng, 3) == 0))
			play_start(p, play_one(p, down));
		else if (lane_set_count(up) > 1)
			play_kill(p, victim);
		if (rng_below(rng, 2))
			elect(p, lane_bit(play_one(p, scene_here(p))), 0);
		active = await_next_fault(p, rng);
	}
}

/* After a partition, both algorithms can be left with two leaders until the next election. */
static void judge_storm(struct play *p)
{
	if (election_left_model(p)) {
		play_for(p, ELECTION_DEADLINE_MS);
		elect(p, lane_bit(0), 0);
	}
	election_need_agreement(p);
}

static bool is_randomized(struct play *p) { return test_is_swarm(play_test(p)); }
static bool has_last_election(struct play *p) { return swarm_option(p, "a last election"); }

static void play_crashes(struct play *p)
{
	crash_in_turn(p);
	(has_last_election(p) ? election_need_lasting_agreement : election_need_agreement)(p);
}

static void play_last_election(struct play *p)
{
	need_full_elections(p, lane_bit(play_one(p, scene_here(p))), 0);
}

/* --- tests --- */

#define REQUESTS .next = next_request, .each = election_check_reply, .settle_ms = 1
static const struct part bully = { .id = "bully", .title = "the bully algorithm", REQUESTS,
		.judge = election_need_agreement },
	detect = { .id = "detect", .title = "failure detection" },
	ring = { .id = "ring", .title = "the ring algorithm", REQUESTS, .begin = begin_storm, .judge = judge_storm },
	storm = { .id = "storm", .title = "randomized faults", REQUESTS, .begin = begin_storm, .judge = judge_storm };

/* Messages take 1 to 9 ms, and stay in order on each link. */
#define CLUSTER(in, n, algorithm) .part = &(in), .nodes = (n), .config = "{\"algorithm\":\"" algorithm "\"}", \
	.limit_ms = 600000, \
	.network = { .mean_ns = 5 * NS_PER_MS, .jitter_ns = 4 * NS_PER_MS, .dist = DIST_UNIFORM, .in_order = true }
#define SCRIPT .play = play_script, .script
#define SCRIPTS .play = play_script, .phases
#define MANY_ELECTIONS \
	{ "flap", "the leader crashes 18 times, once for a minute", .script = "flap 18", .needs = EXACT_TIME }, \
	{ "interrupt", "eight elections lose the node that would win", .script = "interrupt 8", .needs = EXACT_TIME }
static const struct test_phase storm_phases[] = {
	{ "faults", "nodes crash and restart at random times", .play = day_play },
	{ "elections", "nodes crash during elections, and some stay down",
		.play = play_crashes, .slot = AFTER_JUDGE, .when = is_randomized },
	{ "elect", "a client starts one more election",
		.play = play_last_election, .slot = AFTER_JUDGE, .when = has_last_election },
	{ 0 },
};
#define CRASHES .swarm = { .min_nodes = 3, .max_nodes = 6, .without = SWARM_ALL & ~SWARM_CRASH, .longest_ms = 5000, \
	.no_backoff = true }, .day = { .node = ANY_NODE, .clients = 4, .rate = 30, .ms = 1500, .answer_ms = 1000, \
	.answered = 100, .weather = "storm for 1500ms" }, .phases = storm_phases

static const struct test tests[] = {
	{ .id = "bully-start", .title = "five nodes elect the highest", .points = 5, CLUSTER(bully, 5, "bully"),
		SCRIPT = "agree" },
	{ .id = "bully-elect", .title = "the highest live node wins", .points = 10, CLUSTER(bully, 5, "bully"),
		SCRIPTS = PHASES(
		{ "alive", "each node gets elect while the leader is alive", .script = "agree; reelect all" },
		{ "again", "elect arrives right after an election", .script = "next n2; agree", .needs = EXACT_STEPS },
		{ "crashed", "nodes get elect after leaders have crashed",
			.script = "kill n5; elect n1; agree; kill n4; kill n2; elect n1 n3; agree; reelect here" }) },
	{ .id = "bully-cost", .title = "at most n * n election messages", .points = 5, CLUSTER(bully, 10, "bully"),
		.kind = TEST_EFFICIENCY, SCRIPT = "agree; kill n10; count; kill n9; count" },
	{ .id = "bully-garbage", .title = "malformed messages are harmless", .points = 5, CLUSTER(bully, 3, "bully"),
		.day = { .clients = 1, .node = ANY_NODE, .garbage = true, .answered = 100 } },
	{ .id = "bully-crash", .title = "a node crashes during the election", .points = 10, CLUSTER(bully, 5, "bully"),
		SCRIPT = "agree; kill n5; elect n3; ambush n4; agree" },
	{ .id = "detect-crash", .title = "one leader after another crashes", .points = 10, CLUSTER(detect, 4, "bully"),
		SCRIPT = "agree; kill n4; agree; kill n3; agree; kill n2; agree" },
	{ .id = "detect-return", .title = "the old leader returns", .points = 10, CLUSTER(detect, 5, "bully"),
		SCRIPTS = PHASES(
		{ "restart", "the old leader and a follower restart",
			.script = "agree; kill n5; agree; start n5; agree; kill n2; start n2; agree; kill n5; start n5; agree" },
		{ "brief", "the leader returns, and crashes after 150 ms",
			.script = "a = n4; kill all-a; agree; start n5; for 150; kill n5; agree; start all; agree" },
		{ "cross", "the announcements of n4 and n5 cross", .script = "cross" },
		MANY_ELECTIONS) },
	{ .id = "ring-cost", .title = "at most 3n messages around the ring", .points = 10, CLUSTER(ring, 10, "ring"),
		SCRIPT = "agree; count; reelect n5 n10; count" },
	{ .id = "ring-skip", .title = "the token skips crashed nodes", .points = 10, CLUSTER(ring, 6, "ring"),
		SCRIPT = "agree; kill n2; kill n3; kill n6; agree; start n6; agree; start n2; agree; "
			"start n3; agree; kill n4; kill n5; kill n6; agree; a = n2; kill all-a; agree" },
	{ .id = "ring-crash", .title = "a token's holder or candidate crashes", .points = 10, CLUSTER(ring, 6, "ring"),
		SCRIPTS = PHASES(
		{ "holder", "a node crashes while it holds the token",
			.script = "agree; kill n4; kill n6; elect n5; ambush n3; agree; start all; agree" },
		{ "candidate", "the token's candidate crashes",
			.script = "elect n6; for 1; kill n6; agree; start all; agree" },
		{ "lost", "a token is lost while the leader is alive",
			.script = "kill n4; elect n1; ambush n3; agree; kill n1; start n1; agree; start all; agree" },
		MANY_ELECTIONS,
		/* Both tokens wait at n2 for the crashed n3. n2 passes on that of n5, and crashes with that of n6. */
		{ "skipped", "a skipped node restarts, and its own token is lost", .needs = EXACT_TIME,
			.script = "start all; agree; kill n3; kill n6; agree; elect n5; for 150; start n6; for 25; "
				"ambush n2; agree" }) },
	{ .id = "ring-storm", .title = "random crashes on the ring", .storms = DEFAULT_STORMS, .points = 5,
		CLUSTER(ring, 5, "ring"), CRASHES },
	{ STORMS, .points = 10, CLUSTER(storm, 5, "bully"), CRASHES },
	{ 0 },
};

/* In real time, a busy machine can make a correct node suspect a live one. */
static bool has_exact_timeouts(struct play *p)
{
	return play_time_is_exact(p);
}

static const char *find_unreliable_link(struct play *p)
{
	enum { MAX_DELAY_MS = 10 };
	FOR_EVENTS_TO_VIOLATION(e, p, 0, EVENT_DROP)
		if (e->why == DROP_CUT) /* the greater cause, which scenario-limits.json excludes */
			return NULL;
	const char *slow = live_slow_message(p, MAX_DELAY_MS);
	return slow ? slow : live_overtaken_message(p);
}

const struct lab lab_election = {
	.id = "election", .title = "leader election", .stage = 2, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.live_setup = LIVE_SETUP(
		.bench.why_declined = "its clients only ask for the leader, and what matters is the cost of an election",
		.needs_fifo = true, LIVE_WORKLOADS(
		{ .next = next_request, .day = { .node = OWN_NODE, .rate = 10 } })),
	.watch = election_watch, .watches_startup = true,
	.picture = &election_picture,
	.live = LIVE_CHECKS({ "election safety", .restart_part = "detect", .applies = has_exact_timeouts,
		.each = election_check_reply, .watch = election_watch, .assumes = ASSUMES_TIMERS,
		.broken_assumption = find_unreliable_link }),
	.rules = LESSON_RULES(
		RULE(1, "availability"), RULE(1, "reply format"), RULE(7, "election messages"), RULE(8, "input validation"),
		RULE(14, "election and coordinator messages")),
};
