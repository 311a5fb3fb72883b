/* hotstuff.c - the ledger of pbft (ledger.h), ordered by chained HotStuff (Yin and others 2019). Up to f of 3f + 1
 * replicas are Byzantine (lie.h). Replicas may pause and messages may be lost, but no replica restarts. */
#include "live_check.h"
#include "live_setup.h"
#include "model_bounds.h"
#include "parts/bft_catch_up.h"
#include "hotstuff.h"
#include "parts/elective_pictures.h"

#define SIGNED_FIELDS "type view value parent"

static void miss_request(struct play *p) { bft_play_missed_request(p, BFT_HINT_BEHIND); }

static void judge(struct play *p)
{
	need_signed_by_any(p, "proposal");
	need_signed_by_any(p, "vote");
	need_signed_by_any(p, "new_view");
	hotstuff_need_rules(p);
	hotstuff_need_valid_messages(p, ~play_traitors(p));
	ledger_judge(p);
	if (play_test(p)->storms || play_traitors(p))
		bft_need_all_replies(p, BFT_HINT_BEHIND);
	if (play_test(p)->day.garbage && day_is_whole(p))
		ledger_need_validation(p);
	if (play_test(p)->kind == TEST_EFFICIENCY)
		bft_need_cost(p, 70, "does each vote, and the first new_view, go to one leader only? Does the leader stop "
			"proposing once all requests are committed?");
}

/* A correct replica has sent new_view to two replicas at the same time. */
static bool has_broadcast_new_view(struct play *p, uint64_t since)
{
	const struct event *last[NODES_MAX] = { NULL };
	FOR_EVENTS(e, p, since, EVENT_SEND, "new_view") {
		if (!lane_is_node(play_lanes(p), e->src) || (play_traitors(p) & lane_bit(e->src)))
			continue;
		if (last[e->src] && last[e->src]->t_ns == e->t_ns && last[e->src]->dst != e->dst)
			return true;
		last[e->src] = e;
	}
	return false;
}

/* The view that 2f + 1 correct replicas ask for in their latest new_view; 0 if there is none. */
static int64_t requested_view(struct play *p, uint64_t since)
{
	int64_t asked[NODES_MAX] = { 0 };
	FOR_EVENTS(e, p, since, EVENT_SEND, "new_view")
		if (lane_is_node(play_lanes(p), e->src) && bft_is_correct(p, e->src))
			asked[e->src] = bft_int(e, "view");
	for (int node = 0; node < play_nodes(p); node++) {
		int same = 0;
		for (int other = 0; other < play_nodes(p); other++)
			same += asked[other] == asked[node];
		if (asked[node] > 0 && same >= bft_quorum(p))
			return asked[node];
	}
	return 0;
}

static const char *why_unanswered(struct play *p, const struct op *op)
{
	const char *forgery = hotstuff_forgery_hint(p);
	if (forgery)
		return forgery;
	if (op->final && play_test(p)->treason.mutations)
		hotstuff_need_rules(p); /* a vote on forged evidence explains the stall that follows it */
	hotstuff_need_valid_messages(p, ~play_traitors(p));
	if (strcmp(play_test(p)->part->id, "chain") == 0)
		return "does the leader propose empty blocks until the request commits, and one more to tell the others?";
	if (strcmp(play_test(p)->part->id, "pacemaker") == 0)
		return "when the leader is silent, does the next one receive 2f + 1 new_view messages, and propose with `tc`?";
	if (play_steps_are_exact(p) && !has_broadcast_new_view(p, op->call_seq))
		return "no correct replica has broadcast a new_view since this request. Does a stalled replica repeat its "
			"new_view to all?";
	int64_t view = requested_view(p, op->call_seq);
	if (view)
		return play_text(p, "2f + 1 correct replicas last asked for view %lld. Does a replica count its own new_view "
			"when it forms the TC?", (long long)view);
	const char *lag = bft_find_lag(p).text;
	if (lag)
		return play_text(p, "%s. Does a replica that is behind get the QC of that commit, and are missing blocks "
			"fetched?", lag);
	return "compare the views and the highest QCs in the replicas' last messages";
}

#define PART(word, says) .id = (word), .title = (says), .next = ledger_next, .judge = judge, \
	.unanswered = why_unanswered
static const struct part
	vote = { PART("vote", "blocks, votes and quorum certificates") },
	chain = { PART("chain", "locking and the three-chain commit") },
	pacemaker = { PART("pacemaker", "replacing a leader") },
	recover = { PART("recover", "catching up, and Byzantine replicas") },
	storm = { PART("storm", "randomized faults"), .begin = bft_begin_storm, .last = "{\"type\":\"read\"}" };

/* --- Byzantine replicas --- */

#define VALUE(value) .set = "\"value\":\"" value "\""
#define SILENT(type) { .of = (type), .withhold = true }

static const struct lie
	mute[] = { SILENT("*"), { 0 } },
	selective[] = { { .of = "*", .to = LIE_TO_HALF, .withhold = true }, { 0 } },
	/* n4 gets nothing from n1, and n3 misses the proposal that commits the first request. Only n2 can execute it. */
	excluding[] = { { .of = "*", .to = 1 << N4, .withhold = true }, SILENT("add_ok"), SILENT("read_ok"),
		{ .of = "proposal", .with = "\"view\":4", .to = 1 << N3, .withhold = true }, SILENT("new_view"),
		SILENT("sync"), SILENT("blocks"), { 0 } },
	equivocating[] = { { .of = "proposal", VALUE(BFT_NIL), .besides = true },
		{ .of = "vote", VALUE(BFT_NIL), .besides = true }, { 0 } },
	repeating[] = { { .of = "*", .besides = true }, { .of = "*", .besides = true, .late_ms = 400 }, { 0 } },
	inventing[] = { { .of = "proposal", VALUE("c99-1") }, { .of = "add_ok", .swap = "sum" },
		{ .of = "new_view", .set = "\"qc.view\":1000" }, { 0 } };
static const struct lie *const attacks[] = { mute, selective, equivocating, repeating, inventing, NULL };

static const struct byzantine_format format = {
	.round = { "view" }, .numbers = BYZANTINE_LIST("view"), .value = "value", .values = BYZANTINE_LIST(BFT_NIL),
	.author = "by", .certificates = BYZANTINE_LIST("qc parent", "qc", "tc"), .request_value = bft_request_value,
	.partition_ms = 400,
};

/* --- tests --- */

/* Proposals arrive in order, so no replica has to fetch a block. */
#define STEADY .network = { .mean_ns = 2 * NS_PER_MS, .dist = DIST_CONSTANT }

static const struct test variants[] = {
	{ .id = "byzantine", .title = "one replica is Byzantine",
		BFT_STORM(storm), .treason.ways = attacks, .treason.traitors = 1 },
	{ .id = "twins", .title = "two copies of one replica share its name and key",
		BFT_DRAWN_STORM(storm), .treason.twins = &format },
	{ .id = "mutations", .title = "a Byzantine replica alters and replays messages",
		BFT_DRAWN_STORM(storm), .treason.mutations = &format, .treason.traitors = 1 },
	{ .id = "history", .title = "n4 alone gets a generated history",
		BFT_STORM(storm), GENERATED_HISTORY(hotstuff_play_history) },
	{ .id = "history", .title = "n4 alone gets a generated history",
		BFT_STORM(storm), GENERATED_HISTORY(hotstuff_play_history) },
	{ .id = "timeouts", .title = "a script lets n4's timeouts expire",
		BFT_TIMED_SCRIPT(storm, hotstuff_play_pacemaker) },
	{ .id = "helper", .title = "only n4 can help n3 to catch up",
		BFT_TIMED_SCRIPT(storm, hotstuff_play_catch_up), .phases = PHASES(
		{ "missed-blocks", "n3 misses the blocks of two requests",
			.play = hotstuff_play_missed_blocks, .needs = EXACT_TIME },
		{ "missed-qc", "n3 has the blocks, but misses the QC that commits",
			.play = hotstuff_play_missed_qc, .needs = EXACT_TIME }) },
	{ .id = "backlog", .title = "random faults, or a long absence of n4",
		BFT_STORM(storm), BFT_BACKLOG_PHASES(miss_request) },
	/* The first two leaders are silent, so the TC for the second needs the new_view of every correct replica. */
	{ .id = "silent-leaders", .title = "the first two of seven leaders are silent",
		BFT_CLUSTER(storm, 7), .day.clients = 1, .day.count = 1, .swarm.without = SWARM_ALL,
		.treason.ways = (const struct lie *const[]){ mute, NULL }, .treason.who = 1 << N1 | 1 << N2 },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "vote-first", .title = "a replica votes for the first block", .points = 4,
		BFT_SCRIPT(vote, hotstuff_play_vote) },
	{ .id = "vote-once", .title = "the leader proposes twice in a view", .points = 8,
		BFT_SCRIPTED(vote), .phases = PHASES(
		{ "twice", "n1 proposes two blocks for view 1", .play = hotstuff_play_vote_once },
		{ "late-request", "a proposal arrives before its request", .play = hotstuff_play_late_request }) },
	{ .id = "vote-forged", .title = "forged and malformed messages", .points = 8,
		BFT_SCRIPTED(vote), .phases = PHASES(
		{ "forged", "proposals have a wrong author, signature, QC or TC", .play = hotstuff_play_forgery },
		{ "malformed", "malformed messages precede a valid proposal", .play = hotstuff_play_malformed }) },

	{ .id = "chain-lock", .title = "a fork below the lock", .points = 8,
		BFT_SCRIPTED(chain), .phases = PHASES(
		{ "fork", "a fork starts below n4's lock, and is later certified", .play = hotstuff_play_lock },
		{ "no-vote", "QCs arrive that n4 cannot vote on, one before its ancestors",
			.play = hotstuff_play_lock_without_vote }) },
	{ .id = "chain-broken", .title = "a chain with a gap in its views", .points = 10,
		BFT_SCRIPTED(chain), .phases = PHASES(
		{ "gap", "the chain has the views 1, 2, 10, 11, 12 and 13", .play = hotstuff_play_broken_chain },
		{ "execution", "blocks repeat a request, and commit one that has not arrived",
			.play = hotstuff_play_commit_before_request },
		{ "together", "one QC commits three requests", .play = hotstuff_play_commit_together }) },
	{ .id = "chain-lead", .title = "the leader counts votes", .points = 6,
		BFT_SCRIPTED(chain), .phases = PHASES(
		{ "count", "votes of view 29 are repeated, forged or for another block", .play = hotstuff_play_lead },
		{ "next-view", "n4 collects the votes for its own block", .play = hotstuff_play_next_view }) },
	{ .id = "chain-cost", .title = "linear messages, and none when idle", .points = 8, .kind = TEST_EFFICIENCY,
		BFT_WORKLOAD(chain, 7), STEADY, .day.clients = 1, .day.count = 8 },
	{ .id = "chain-garbage", .title = "malformed requests are harmless", .points = 4, BFT_WORKLOAD(chain, 4),
		.day.count = 20, .day.garbage = true },

	{ .id = "pacemaker-silent", .title = "a leader is silent", .points = 8, BFT_WORKLOAD(pacemaker, 4),
		.day.clients = 2, .day.count = 10, .day.weather = "pause n2" },
	{ .id = "pacemaker-cost", .title = "a leader change is linear too", .points = 8, .kind = TEST_EFFICIENCY,
		BFT_WORKLOAD(pacemaker, 7), STEADY, .day.clients = 1, .day.count = 1, .day.weather = "pause n1" },

	{ .id = "recover-excluded", .title = "the leader leaves replicas behind", .points = 8, BFT_WORKLOAD(recover, 4),
		.day.clients = 1, .day.count = 5, .treason.ways = (const struct lie *const[]){ excluding, NULL },
		.treason.who = 1 << N1, .phases = PHASES(
		{ "excluded", "n1 lets only n2 execute the first request", .play = day_play },
		{ "forged-sync", "n1 sends a forged QC for catching up", .play = hotstuff_play_forged_sync,
			.needs = EXACT_TIME }) },
	{ .id = "recover-seven", .title = "two of seven replicas are Byzantine", .points = 10, BFT_WORKLOAD(recover, 7),
		.day.clients = 2, .day.count = 8, .treason.ways = attacks, .treason.traitors = 2 },

	{ STORMS, .points = 10, BFT_STORM(storm), BFT_STORM_PHASES(miss_request), .swarm.variants = variants },
	{ 0 },
};

const struct lab lab_hotstuff = {
	.id = "hotstuff", .title = "HotStuff: linear BFT", .stage = 7, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(.min_nodes = 4, .bench = { LEDGER_BENCH }, LIVE_WORKLOADS(
		{ LEDGER_BENCH_WORKLOAD },
		{ .next = ledger_next, .day = { .node = ALL_NODES, .clients = 3, .rate = 10, .answer_ms = 5000 } })),
	.calls = ledger_calls,
	.picture = &hotstuff_picture,
	.live = LIVE_CHECKS(
		{ "no equivocation, the rules of votes and locks", .judge = hotstuff_need_rules,
			.applies = live_has_peers, .broken_assumption = live_too_many_liars },
		{ LEDGER_LIVE_CHECK, .judge = ledger_judge }),
	.rules = LESSON_RULES(RULE(28, "first vote"), RULE(1, "signatures"), RULE(1, PROPERTY_MESSAGE_FORMAT),
		RULE(14, "quiescence"), RULE_IN("pacemaker", 23, "quiescence"), RULE(16, "agreement"),
		RULE(16, "correct replies"), RULE(16, "exactly-once semantics"), RULE(17, "linearizability"),
		RULE(18, "reply quorum"), RULE_IN("storm", 27, "reply quorum"), RULE(19, "input validation"),
		RULE(15, "messages per request"), RULE_IN("pacemaker", 23, "messages per request"),
		RULE(25, "catching up"), RULE(26, "verified catching up"), RULE(18, "availability"),
		RULE_IN("vote-forged", 6, "input validation"), RULE_IN("vote-forged/malformed", 6, PROPERTY_PROTOCOL)),
};
