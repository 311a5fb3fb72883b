/* swim.c - who is alive? Every node answers at any time, with a list. Whoever dies is missed by all within a time that
 * grows like log n, nobody who lives is given up, and what it costs a node does not grow with n (Das, Gupta, Motivala
 * 2002). How nodes find out is their own affair: the judge compares their lists with what was so (need_views). */
#include "claims.h"
#include "costs.h"
#include "kit.h"
#include "live_check.h"
#include "live_setup.h"
#include "need_field.h"
#include "parts/pictures.h"
#include "phase.h"
#include "query.h"
#include "situation.h"
#include "swim_histories.h"
#include "views.h"

enum { PERIOD_MS = SWIM_PERIOD_MS, AWAY_MS = 6000, AWAY_IN_STORM_MS = 700, MESSAGE_BYTES = 300 };

/* What the guide promises, in periods. */
enum { SILENT = 5, TOLD = SWIM_LEAVE_PERIODS };

static struct views promised(struct play *p)
{
	return (struct views){ .alive = "alive", .suspected = "suspected", .period_ms = PERIOD_MS, .join = "join",
		.leave = "leave", .dead_ms = swim_detection_ms(p), .back_ms = swim_detection_ms(p), .left_ms = TOLD * PERIOD_MS };
}

/* Throughout the poll, its node was a member that had not restarted recently. */
static bool owes_list(struct play *p, const struct views *v, const struct op *poll)
{
	uint64_t start = last_event(p, EVENT_START, poll->node, poll->node, poll->call_seq);
	if (last_event(p, EVENT_KILL, poll->node, LANE_NONE, poll->call_seq) &&
		poll->call_ns - trace_at(play_trace(p), start)->t_ns < v->back_ms * NS_PER_MS)
		return false;
	bool member = !v->members || (v->members & lane_bit(poll->node));
	uint64_t end = poll->return_seq ? poll->return_seq : poll->call_seq;
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (!op_counts(op) || op->node != poll->node || op->call_seq > end)
			continue;
		if (op_is(op, v->leave))
			member = false;
		else if (op_is(op, v->join))
			member = op->status == OP_OK && op->return_seq < poll->call_seq;
	}
	return member;
}

/* need_views checks only the lists that it gets, so a node must not withhold one. */
static void need_lists(struct play *p, const struct views *v)
{
	need_views(p, v);
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (op_is_poll(op) && op->call_seq && op_is_owed(p, op) && owes_list(p, v, op))
			FAIL_OPS(p, OPS(op), .rule = "Membership list: a member always answers members", .kind = FINDING_LIVENESS,
				.expected = "members_ok, with the node's current list", .seen = say_answer(p, op),
				.hint = "does the `members` handler reply from the node's own table, even while it suspects a member?",
				.lesson_rule = RULE_LIST);
	}
}

/* Such a node has no reason to probe. */
static bool is_probed_by_all(struct play *p, int node, int64_t since_ns)
{
	lane_set unheard = 0;
	for (int other = 0; other < play_nodes(p); other++)
		unheard |= other != node && play_is_up(p, other) ? lane_bit(other) : 0;
	if (!unheard)
		return false;
	FOR_EVENTS(e, p, 0, EVENT_RECV, NULL)
		if (e->dst == node && e->t_ns >= since_ns && lane_is_node(play_lanes(p), e->src) &&
			!trace_request(play_trace(p), trace_message(play_trace(p), e->msg)))
			unheard &= ~lane_bit(e->src);
	return !unheard;
}

/* An empty message without an id is a probe only if its receiver answers, unless the node uses no ids at all. */
static bool may_be_probe(struct play *p, const struct event *e, bool uses_ids)
{
	if (!uses_ids || trace_is_request(play_trace(p), e) || !message_is_empty(p, e))
		return true;
	const struct event *end = message_end(p, e->seq);
	if (!end || end->kind != EVENT_RECV)
		return true;
	const struct event *answer = message_since(p, end->seq, EVENT_SEND, NULL, lane_bit(e->dst), lane_bit(e->src));
	return answer && answer->t_ns - end->t_ns <= PERIOD_MS * NS_PER_MS / 2;
}

/* Replies do not count, since a node that only answers detects nothing. */
static void need_recent_probes(struct play *p)
{
	enum { IDLE_MS = 10 * PERIOD_MS };
	const struct event *last[NODES_MAX] = { 0 };
	if (!day_is_whole(p))
		return;
	bool uses_ids = false;
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL) {
		if (!lane_is_node(play_lanes(p), e->src) || trace_request(play_trace(p), e))
			continue;
		uses_ids |= trace_is_request(play_trace(p), e);
		if (may_be_probe(p, e, uses_ids))
			last[e->src] = e;
	}
	for (int node = 0; node < play_nodes(p); node++) {
		const struct event *e = last[node];
		const char *name = play_node_name(p, node);
		if (last_event(p, EVENT_KILL, node, LANE_NONE, trace_count(play_trace(p))) ||
			play_now(p) - (e ? e->t_ns : 0) <= IDLE_MS * NS_PER_MS ||
			is_probed_by_all(p, node, play_now(p) - IDLE_MS * NS_PER_MS))
			continue;
		FAIL(p, .rule = "Participation: every node keeps probing", .kind = FINDING_LIVENESS, .nodes = lane_bit(node),
			.expected = "a probe from every node at least once in 10 periods",
			.seen = play_text(p, "%s sent nothing but replies from %s to %s", name, say_time(p, e ? e->t_ns : 0),
				say_time(p, play_now(p))),
			.hint = e ? "is the timer restarted in every period, and the list of targets refilled after each pass?" :
				"does every node start its timer in `init`, and ping a member when it fires?",
			.property = "every node participates", .subject = SUBJECT("node", name, 0),
			.claims = { CLAIM(e ? e->seq : 0, "sent its last probe"), CLAIM_NEVER(node, "stopped probing") });
	}
}

static void judge_ping(struct play *p)
{
	struct views v = promised(p);
	need_lists(p, &v);
	need_all_nodes(p, "every node probes other nodes to find out whether they are alive");
	need_recent_probes(p);
}

static void judge_gossip(struct play *p)
{
	judge_ping(p);
	struct traffic t = measure_traffic(p, 0, INT64_MAX);
	double budget = MESSAGE_BYTES * (double)t.server_messages;
	if (t.server_messages)
		need_within_limit(p, first_bytes_beyond(p, (struct counted_messages){ 0 }, budget),
			"average bytes per message", (double)t.server_bytes / (double)t.server_messages, MESSAGE_BYTES, "",
			"inspect the last messages in `dlab replay`. What makes them so large? Do they still piggyback updates "
			"that every node received long ago? Do they carry the whole table?");
}

static void judge_indirect(struct play *p)
{
	struct views v = promised(p);
	v.no_doubts = true;
	need_lists(p, &v);
}

static void judge_suspect(struct play *p)
{
	struct views v = promised(p);
	v.silent_ms = SILENT * PERIOD_MS;
	need_lists(p, &v);
}

static void judge_end(struct play *p)
{
	struct views v = promised(p);
	v.in_the_end = true;
	need_lists(p, &v);
}

/* --- a crash that only gossip reveals in time --- */

/* A member that has just probed a node may not probe it again until the end of its next pass. */
static void crash_most_probed(struct play *p, void *arg)
{
	int probes[NODES_MAX] = { 0 }, victim = 1;
	(void)arg;
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL)
		if (lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst) &&
			!trace_request(play_trace(p), e))
			probes[e->dst]++;
	for (int node = 2; node < play_nodes(p); node++)
		victim = probes[node] > probes[victim] ? node : victim;
	play_fault(p, (struct fault){ .kind = FAULT_KILL, .from = lane_bit(victim) });
}

static void schedule_crash(struct play *p)
{
	play_at(p, 5 * PERIOD_MS, crash_most_probed, NULL);
}

/* --- a second crash, during the suspicion that follows the first --- */

enum { ACCUSERS = 2, ACCUSERS_CRASH_MS = 2600, ACCUSERS_DOWN_MS = 6400 };

/* The first nodes that sent the crashed node a message on a timer: their own probe, not one on behalf of another. */
static lane_set first_probers(struct play *p)
{
	const struct trace *t = play_trace(p);
	uint64_t crash = last_event(p, EVENT_KILL, LANE_NONE, LANE_NONE, trace_count(t));
	lane_set probers = 0;
	for (uint64_t seq = crash; crash && seq <= trace_count(t) && lane_set_count(probers) < ACCUSERS; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind != EVENT_SEND || e->dst != trace_at(t, crash)->src)
			continue;
		uint64_t received = last_event(p, EVENT_RECV, LANE_NONE, e->src, seq);
		if (!received || trace_at(t, received)->t_ns < e->t_ns)
			probers |= lane_bit(e->src);
	}
	return probers;
}

static void set_running(struct play *p, lane_set nodes, bool up)
{
	for (int i = 0; i < play_nodes(p); i++)
		if ((nodes & lane_bit(i)) && play_is_up(p, i) != up)
			play_fault(p, (struct fault){ .kind = up ? FAULT_START : FAULT_KILL, .from = lane_bit(i) });
}

static void restart_accusers(struct play *p, void *accusers)
{
	set_running(p, *(lane_set *)accusers, true);
}

/* By now their suspicion has spread, and its timeout has not expired. The other nodes must finish the job. */
static void crash_accusers(struct play *p, void *arg)
{
	lane_set *accusers = arena_alloc(play_arena(p), sizeof *accusers);
	(void)arg;
	*accusers = first_probers(p);
	set_running(p, *accusers, false);
	play_at(p, ACCUSERS_DOWN_MS, restart_accusers, accusers);
}

static void schedule_second_crash(struct play *p)
{
	play_at(p, ACCUSERS_CRASH_MS, crash_accusers, NULL);
}

/* --- who comes and goes --- */

static void need_invalid_joins_refused(struct play *p)
{
	const char *const targets[] = { "", play_text(p, ",\"to\":\"%s\"", play_node_name(p, 0)), ",\"to\":\"n99\"",
		",\"to\":\"\"", ",\"to\":2" };
	for (size_t i = 0; i < ARRAY_LEN(targets); i++) {
		const struct op *op = play_ask(p, 0, "{\"type\":\"join\"%s}", targets[i]);
		if (op->status != OP_FAILED || op->code != ERROR_MALFORMED)
			FAIL_OPS(p, OPS(op), .rule = "Invalid joins: `to` must name another node", .kind = FINDING_OTHER,
				.expected = play_text(p, "error 12 for %s", play_quote(p, op->request)), .seen = say_answer(p, op),
				.hint = "does `join` check that `to` is in node_ids, and is not the node itself?",
				.lesson_rule = RULE_INVALID_JOINS);
	}
}

static void judge_join(struct play *p)
{
	struct views v = promised(p);
	v.members = swim_founders(p);
	need_lists(p, &v);
}

static void rejoin_amid_old_updates(struct play *p)
{
	swim_rejoin_in_turn(p);
	judge_join(p);
}

/* All but n1 join, one after another. Or a node leaves, and joins again later. */
static void next_change(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)rng, (void)arg;
	int asked = 0, to = swim_founders(p) ? 0 : (op->node + 1) % play_nodes(p);
	for (size_t i = 0; i < history_count(play_history(p)); i++)
		asked += history_at(play_history(p), i)->shrinkable; /* also those that are left out: each node keeps its turn */
	if (swim_founders(p))
		op->node = 1 + (asked - 1) % (play_nodes(p) - 1);
	if (swim_founders(p) || op->before)
		buf_printf(body, "{\"type\":\"join\",\"to\":\"%s\"}", play_node_name(p, to));
	else
		buf_str(body, "{\"type\":\"leave\"}");
}

static int64_t come_back(struct play *p, struct op *op, void *arg)
{
	(void)arg;
	return op->before || swim_founders(p) ? -1 : play_test(p)->storms ? AWAY_IN_STORM_MS : AWAY_MS;
}

static const struct call calls[] = {
	{ "members {}", "members_ok {alive:[text] suspected?:[text]}",
		"lists the members this node considers alive, including itself, and which of them it suspects", NULL,
		CALL_READS },
	{ "join {to:text}", "join_ok {}", "joins the group through the existing member `to`", NULL,
		CALL_WRITES | CALL_PRIVATE },
	{ "leave {}", "leave_ok {}", "leaves the group and tells the other members", NULL, CALL_WRITES | CALL_PRIVATE },
	{ 0 },
};

#define MEMBERS "{\"type\":\"members\"}"
#define PART(name, says, rules) .id = name, .title = says, .poll = MEMBERS, .poll_ms = 250, .last = MEMBERS, \
	.judge = rules
static const struct part ping = { PART("ping", "round-robin probing", judge_ping) },
	gossip = { PART("gossip", "gossip dissemination", judge_gossip) },
	indirect = { PART("indirect", "indirect probes", judge_indirect) },
	suspect = { PART("suspect", "suspicion and refutation", judge_suspect) },
	back = { PART("return", "recovery", judge_suspect) },
	join = { PART("join", "joining and leaving", judge_join), .next = next_change, .again = come_back,
		.settle_ms = 10000 },
	storm = { .id = "storm", .title = "randomized faults", .settle_ms = 8000, .last = MEMBERS, .judge = judge_end };

#define SWIM(in, n) .part = &in, .nodes = n, .config = "{\"period_ms\":200}"
/* A ping and an answer to one are two in each period. */
#define FEW .per_node_s = 4 * 1000 / PERIOD_MS

#define STORM_DAY .day.node = ANY_NODE, .day.ms = 1500, .day.weather = "storm for 1500ms"
static const struct part crashes = { PART("storm", "randomized faults", judge_suspect), .settle_ms = 8000 },
	rejoins = { .id = "storm", .next = next_change, .again = come_back, .settle_ms = 10000, .last = MEMBERS,
		.judge = judge_end };
/* The lesson's time bounds hold while the network is reliable, so with crashes alone every list is checked. */
#define CRASH_STORM SWIM(crashes, 5), STORM_DAY, \
	.swarm = { .min_nodes = 3, .max_nodes = 6, .no_backoff = true, .without = SWARM_ALL & ~SWARM_CRASH }
/* Without SWARM_DELAY, the seed cannot draw a network so slow that probes time out. */
#define HISTORY(story, rules) .play = (story), .check = (rules), .swarm.without = SWARM_ALL & ~SWARM_CRASH
#define FOUNDED_BY(names) .config = "{\"period_ms\":200,\"members\":[" names "]}"
static const struct test variants[] = {
	{ .id = "crashes", .title = "nodes crash and restart on a reliable network",
		CRASH_STORM },
	{ .id = "crashes", .title = "nodes crash and restart on a reliable network",
		CRASH_STORM },
	/* After the first crash has been detected, the last survivor has no helper for an indirect probe. */
	{ .id = "survivor", .title = "two of three nodes crash in turn",
		SWIM(crashes, 3), .day = { .ms = 12000, .weather = "200ms kill n2; 6s kill n3" }, .swarm.no_backoff = true },
	{ .id = "rejoins", .title = "nodes leave and rejoin while messages are delayed",
		SWIM(rejoins, 5), STORM_DAY, .day.clients = 1, .day.rate = 4, .day.answer_ms = 5000,
		.swarm = { .no_backoff = true, .longest_ms = 500, .without = SWARM_CRASH | SWARM_PARTITION | SWARM_LOSS } },
	{ .id = "pauses", .title = "one node pauses up to twelve times",
		SWIM(storm, 5), HISTORY(swim_play_pauses, judge_suspect) },
	{ .id = "comeback", .title = "a node pauses or restarts, leaves and rejoins",
		SWIM(storm, 5), HISTORY(swim_play_comeback, judge_join) },
	{ .id = "comeback", .title = "a node pauses or restarts, leaves and rejoins",
		SWIM(storm, 3), HISTORY(swim_play_comeback, judge_join), .swarm.min_nodes = 3, .swarm.max_nodes = 4 },
	{ .id = "growth", .title = "nodes join, and then one or all but one crash",
		.part = &storm, .nodes = 5, FOUNDED_BY("\"n1\",\"n2\""), HISTORY(swim_play_growth, judge_join),
		.swarm.min_nodes = 3, .swarm.max_nodes = 6 },
	{ .id = "partition", .title = "a node crashes, and the others are partitioned",
		SWIM(storm, 5), HISTORY(swim_play_partition, judge_suspect), .limit_ms = 200000 },
	{ .id = "relapse", .title = "a removed node restarts, and then nodes crash again",
		SWIM(storm, 3), HISTORY(swim_play_relapse, judge_suspect), .swarm.min_nodes = 3, .swarm.max_nodes = 4,
		.limit_ms = 400000 },
	{ .id = "link", .title = "a link fails, and a node may crash",
		SWIM(storm, 4), HISTORY(swim_play_broken_link, judge_indirect), .swarm.min_nodes = 3, .swarm.max_nodes = 5 },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "ping-calm", .title = "five nodes, no failures", .points = 10, SWIM(ping, 5), .day = { .ms = 4000, FEW } },
	{ .id = "ping-crash", .title = "one of eight nodes crashes", .points = 10, SWIM(ping, 8),
		.day = { .ms = 9000, .weather = "1s kill n?", FEW } },
	{ .id = "ping-garbage", .title = "malformed messages are harmless", .points = 5, SWIM(ping, 3),
		.day = { .ms = 2000, .garbage = true } },
	{ .id = "gossip-16", .title = "one of 16 nodes crashes", .points = 5, SWIM(gossip, 16),
		.day = { .ms = 10000, .weather = "1s kill n?", FEW } },
	{ .id = "gossip-32", .title = "one of 32 nodes crashes", .points = 10, SWIM(gossip, 32),
		.day = { .ms = 12000, FEW }, .phases = PHASES(
		{ "victim", "the node that gets the most probes is set to crash", .play = schedule_crash },
		{ "crash", "one node crashes after 1 s", .play = day_play }) },
	{ .id = "indirect-cut", .title = "a link between two nodes fails", .points = 10, SWIM(indirect, 5),
		.day = { .ms = 6000, .weather = "cut n2 | n3; 3s cut n2 | n4" } },
	{ .id = "suspect-pause", .title = "a paused node refutes suspicion", .points = 10, SWIM(suspect, 5),
		.day = { .ms = 16000, .weather = "1s pause n? for 1s; 6s pause n? for 1s; 11s pause n? for 1s" } },
	{ .id = "suspect-loss", .title = "10% of messages are lost", .points = 10, SWIM(suspect, 5), .needs = NEEDS_BITE,
		.day = { .ms = 30000, .weather = "loss nodes > nodes 10%" } },
	{ .id = "return-node", .title = "crashed nodes restart", .points = 5, SWIM(back, 5),
		.day = { .ms = 18000, .weather = "1s kill n? for 8s" }, .phases = PHASES(
		{ "accusers", "the first two nodes to notice a crash are set to crash too",
			.play = schedule_second_crash, .needs = EXACT_TIME },
		{ "restart", "a node crashes, and all are up again 8 s later", .play = day_play }) },
	{ .id = "return-half", .title = "a network partition heals", .points = 10, SWIM(back, 6), .needs = NEEDS_BITE,
		.day = { .ms = 18000, .weather = "1s cut halves for 8s" } },
	{ .id = "join-first", .title = "five nodes join in turn", .points = 5, .part = &join, .nodes = 6, FOUNDED_BY("\"n1\""),
		.day = { .clients = 1, .count = 5, .rate = 2, .answered = 100 } },
	{ .id = "join-again", .title = "two nodes leave and rejoin", .points = 5, SWIM(join, 5),
		.day = { .clients = 1, .count = 2, .rate = 1, .node = ANY_NODE, .answered = 100 }, .phases = PHASES(
		{ "rejoin", "two nodes each leave, and rejoin 6 s later", .play = day_play },
		{ "invalid", "join requests name no other node",
			.play = need_invalid_joins_refused, .slot = AFTER_JUDGE },
		{ "quick-restart", "a suspected node restarts, and joins again",
			.play = swim_rejoin_while_suspected, .slot = AFTER_JUDGE, .needs = EXACT_TIME },
		{ "old-updates", "old updates say that a rejoined node has left",
			.play = rejoin_amid_old_updates, .slot = AFTER_JUDGE, .needs = EXACT_TIME },
		{ "late-join", "gossip about a join arrives after the next leave",
			.play = swim_deliver_late_join, .slot = AFTER_JUDGE, .needs = EXACT_TIME },
		{ "old-suspicion", "gossip about a crash arrives again after the removal",
			.play = swim_repeat_crash_gossip, .slot = AFTER_JUDGE, .needs = EXACT_TIME }) },
	{ STORMS, .points = 5, SWIM(storm, 5), STORM_DAY,
		.swarm = { .min_nodes = 3, .max_nodes = 6, .no_backoff = true, .variants = variants } },
	{ 0 },
};

/* Accuracy and completeness need deadlines and a known fault model, so only the tests check them. */
static void check_list(struct play *p, const struct op *op)
{
	if (op->status == OP_OK)
		need_consistent_list(p, &(struct views){ .alive = "alive", .suspected = "suspected" }, op, 0);
}

const struct lab lab_swim = {
	.id = "swim", .title = "failure detection and membership",
	.live_setup = LIVE_SETUP(
		.bench.why_declined = "its clients only ask for the members, and what matters is how soon all learn of a crash",
		LIVE_WORKLOADS(
		{ .day = { .node = OWN_NODE, .asks = (const char *const[]){ MEMBERS, NULL } } })),
		.stage = 5, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.picture = &membership_picture,
	.live = LIVE_CHECKS({ "valid membership lists, suspected is not dead", "members", .each = check_list }),
	.rules = LESSON_RULES(
		RULE(1, "membership list"), RULE(1, "reply format"), RULE(1, "availability"), RULE(2, "completeness"),
		RULE(3, "accuracy"), RULE(4, "every node participates"), RULE(5, "messages per node per second"),
		RULE(6, "input validation"), RULE_IN("gossip", 8, "completeness"), RULE(9, "average bytes per message"),
		RULE(10, "indirect reachability"), RULE(12, "tolerance of pauses"), RULE(13, "suspected is not dead"),
		RULE(14, "tolerance of loss"), RULE(16, "recovery"), RULE(17, "repeated crashes"),
		RULE_IN("storm", 18, "recovery"), RULE(20, "initial group"), RULE(21, "join"),
		RULE(22, "graceful leave")),
};
