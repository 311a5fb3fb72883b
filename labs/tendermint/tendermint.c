/* tendermint.c - the ledger of pbft (ledger.h), ordered by Tendermint (Buchman, Kwon and Milosevic 2018). Up to f of
 * 3f + 1 validators are Byzantine (lie.h). Validators may pause and messages may be lost, but no validator restarts. */
#include "live_check.h"
#include "live_setup.h"
#include "model_bounds.h"
#include "parts/bft_catch_up.h"
#include "field.h"
#include "parts/elective_pictures.h"
#include "scene.h"
#include "situation.h"
#include "tendermint.h"

#define SIGNED_FIELDS "type height round value"

static void miss_request(struct play *p) { bft_play_missed_request(p, BFT_HINT_BEHIND); }

static void judge(struct play *p)
{
	need_signed_by_any(p, "proposal");
	need_signed_by_any(p, "prevote");
	need_signed_by_any(p, "precommit");
	tendermint_need_rules(p);
	ledger_judge(p);
	if (play_test(p)->storms || play_traitors(p))
		bft_need_all_replies(p, BFT_HINT_BEHIND);
	if (play_test(p)->day.garbage && day_is_whole(p))
		ledger_need_validation(p);
	if (play_test(p)->kind == TEST_EFFICIENCY)
		bft_need_cost(p, 40, "a height needs one proposal and two votes from each validator to each other one. Does "
			"your validator gossip only when a height has stalled?");
}

/* A Byzantine validator has precommitted two values in one round. */
static bool has_equivocated(struct play *p)
{
	const struct event *last[NODES_MAX] = { NULL };
	FOR_EVENTS(e, p, 0, EVENT_SEND, "precommit") {
		if (!lane_is_node(play_lanes(p), e->src) || bft_is_correct(p, e->src))
			continue;
		if (last[e->src] && fields_same(last[e->src]->text, e->text, "by height round") &&
			!fields_same(last[e->src]->text, e->text, "value"))
			return true;
		last[e->src] = e;
	}
	return false;
}

static const char *why_unanswered(struct play *p, const struct op *op)
{
	if (op->final && play_test(p)->treason.mutations)
		tendermint_need_rules(p); /* a vote on forged evidence explains the stall that follows it */
	if (strcmp(play_test(p)->part->id, "vote") == 0)
		return "trace this request through proposal, prevote and precommit. Which of them is the first to be missing?";
	if (strcmp(play_test(p)->part->id, "round") == 0)
		return "when the proposer is silent, do the validators prevote nil, precommit nil and start the next round?";
	struct bft_lag lag = bft_find_lag(p);
	lane_set stalled = lag.text ? lane_bit(lag.behind) : scene_all(p) & ~play_traitors(p);
	if (!message_since(p, op->call_seq, EVENT_SEND, "gossip", stalled, scene_all(p)))
		return play_text(p, "%s sent no gossip after this request. Does a stalled validator gossip every message it "
			"holds?", say_nodes(p, stalled));
	const char *hint = !lag.text ? "compare the validators' rounds and steps. Which vote is each waiting for?" :
		play_text(p, "%s. Does a validator that is ahead answer gossip with the precommits that decided?", lag.text);
	return play_text(p, "%s%s", hint, !has_equivocated(p) ? "" :
		" A Byzantine validator has precommitted two values in one round. Does it count once for each?");
}

#define PART(word, says) .id = (word), .title = (says), .next = ledger_next, .judge = judge, \
	.unanswered = why_unanswered
static const struct part
	vote = { PART("vote", "propose, prevote, precommit") },
	rounds = { PART("round", "rounds and timeouts") },
	lock = { PART("lock", "locking") },
	gossip = { PART("gossip", "gossip and Byzantine validators") },
	storm = { PART("storm", "randomized faults"), .begin = bft_begin_storm, .last = "{\"type\":\"read\"}" };

/* --- Byzantine validators --- */

#define VALUE(value) .set = "\"value\":\"" value "\""
/* Half of the validators are told that the value is c2's first request, and the others that it is c1's. */
#define SPLIT(type) { .of = (type), .to = LIE_TO_HALF, VALUE("c2-1") }, { .of = (type), VALUE("c1-1") }
#define SILENT(type) { .of = (type), .withhold = true }
/* Scripted messages come from a client, whose gossip a validator may ignore. This comes from a peer. */
#define MALFORMED_GOSSIP { .of = "prevote", .set = "\"type\":\"gossip\",\"messages\":[7,[],{}]", .besides = true }

static const struct lie
	mute[] = { SILENT("*"), { 0 } },
	selective[] = { { .of = "*", .to = LIE_TO_HALF, .withhold = true }, { 0 } },
	equivocating[] = { MALFORMED_GOSSIP, SPLIT("proposal"), SPLIT("prevote"), SPLIT("precommit"), SILENT("gossip"),
		{ 0 } },
	repeating[] = { { .of = "*", .besides = true }, { .of = "*", .besides = true, .late_ms = 400 }, { 0 } },
	inventing[] = { { .of = "proposal", VALUE("c99-1") }, { .of = "add_ok", .swap = "sum" },
		{ .of = "prevote", .set = "\"round\":1000", .besides = true }, SILENT("gossip"), { 0 } };
static const struct lie *const attacks[] = { mute, selective, equivocating, repeating, inventing, NULL };

static const struct byzantine_format format = {
	.round = { "height", "round" }, .numbers = BYZANTINE_LIST("height", "round", "valid_round proposal"),
	.value = "value", .values = BYZANTINE_LIST(BFT_NIL), .author = "by", .request_value = bft_request_value,
	.partition_ms = 600,
};

/* --- tests --- */

static const struct test variants[] = {
	{ .id = "byzantine", .title = "one validator is Byzantine",
		BFT_STORM(storm), .treason.ways = attacks, .treason.traitors = 1 },
	{ .id = "twins", .title = "two copies of one validator share its name and key",
		BFT_DRAWN_STORM(storm), .treason.twins = &format },
	{ .id = "mutations", .title = "a Byzantine validator alters and replays messages",
		BFT_DRAWN_STORM(storm), .treason.mutations = &format, .treason.traitors = 1 },
	{ .id = "history", .title = "n4 alone gets a generated history",
		BFT_STORM(storm), GENERATED_HISTORY(tendermint_play_history) },
	{ .id = "history", .title = "n4 alone gets a generated history",
		BFT_STORM(storm), GENERATED_HISTORY(tendermint_play_history) },
	{ .id = "timeouts", .title = "a script lets n4's timeouts expire",
		BFT_TIMED_SCRIPT(storm, tendermint_play_timeouts) },
	{ .id = "helper", .title = "only n4 can help n3 to catch up",
		BFT_TIMED_SCRIPT(storm, tendermint_play_catch_up) },
	{ .id = "backlog", .title = "random faults, or a long absence of n4",
		BFT_STORM(storm), BFT_BACKLOG_PHASES(miss_request) },
	{ .id = "mutations", .title = "a Byzantine validator alters and replays messages",
		BFT_DRAWN_STORM(storm), .treason.mutations = &format, .treason.traitors = 1 },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "vote-prevote", .title = "a validator prevotes for a proposal", .points = 4,
		BFT_SCRIPT(vote, tendermint_play_prevote) },
	{ .id = "vote-quorum", .title = "quorums of repeated and early votes", .points = 8,
		BFT_SCRIPTED(vote), .phases = PHASES(
		{ "count", "votes are repeated, or for another value or round", .play = tendermint_play_quorum },
		{ "validity", "n2 proposes requests that are not waiting", .play = tendermint_play_invalid_values },
		{ "early", "messages arrive before their height and their request",
			.play = tendermint_play_early_messages },
		{ "far-ahead", "precommits arrive up to 21 heights early",
			.play = tendermint_play_far_heights, .needs = EXACT_TIME }) },
	{ .id = "vote-forged", .title = "forged and malformed messages", .points = 6,
		BFT_SCRIPTED(vote), .phases = PHASES(
		{ "forged", "n2 proposes out of turn, and prevotes are forged", .play = tendermint_play_forgery },
		{ "malformed", "n3 sends malformed messages and useless votes", .play = tendermint_play_malformed }) },
	{ .id = "vote-cost", .title = "messages per request, and none when idle", .points = 8, .kind = TEST_EFFICIENCY,
		BFT_WORKLOAD(vote, 4), .day.clients = 3, .day.count = 20 },
	{ .id = "vote-garbage", .title = "malformed requests are harmless", .points = 4, BFT_WORKLOAD(vote, 4),
		.day.count = 20, .day.garbage = true },

	{ .id = "round-silent", .title = "a proposer is silent", .points = 12, BFT_WORKLOAD(rounds, 4), .day.count = 10,
		.day.weather = "pause n1", .phases = PHASES(
		{ "silent", "n1 is paused while clients send ten requests", .play = day_play },
		{ "nil-round", "n4 gets only votes for nil, in a late round", .play = tendermint_play_nil_round,
			.needs = EXACT_TIME }) },

	{ .id = "lock-keep", .title = "a lock holds without a later polka", .points = 12,
		BFT_SCRIPTED(lock), .phases = PHASES(
		{ "other-value", "the locked n4 gets proposals for another value", .play = tendermint_play_lock },
		{ "nil-polka", "its locked value is proposed, and nil gets a polka", .play = tendermint_play_nil_polka },
		{ "after-nil", "another value is proposed after the polka for nil", .play = tendermint_play_after_nil },
		{ "decision", "an earlier round decides, and the next height begins",
			.play = tendermint_play_late_decision }) },
	{ .id = "lock-release", .title = "a later polka releases a lock", .points = 8,
		BFT_SCRIPTED(lock), .phases = PHASES(
		{ "release", "a later polka releases the lock, and an earlier one does not",
			.play = tendermint_play_unlock },
		{ "renew", "n4 precommits its locked value again", .play = tendermint_play_renewed_lock }) },
	{ .id = "lock-propose", .title = "a proposer repeats its valid value", .points = 8,
		BFT_SCRIPTED(lock), .phases = PHASES(
		{ "polkas", "n4 proposes after each of several polkas", .play = tendermint_play_valid_value },
		{ "far-round", "n4 proposes in round 303, and at the next height", .play = tendermint_play_far_round }) },

	{ .id = "gossip-equivocate", .title = "n1 equivocates", .points = 10, BFT_WORKLOAD(gossip, 4), .day.at_once = 4,
		.day.count = 6, .treason.ways = (const struct lie *const[]){ equivocating, NULL }, .treason.who = 1,
		.treason.is_usual = true, .phases = PHASES(
		{ "split", "n1 tells each half of the validators another value", .play = day_play },
		{ "forged", "n1 alters the votes inside n4's gossip", .play = tendermint_play_forged_gossip,
			.needs = EXACT_TIME }) },
	{ .id = "gossip-seven", .title = "two of seven validators are Byzantine", .points = 10, BFT_WORKLOAD(gossip, 7),
		.day.count = 8, .treason.ways = attacks, .treason.traitors = 2 },

	{ STORMS, .points = 10, BFT_STORM(storm), BFT_STORM_PHASES(miss_request), .swarm.variants = variants },
	{ 0 },
};

const struct lab lab_tendermint = {
	.id = "tendermint", .title = "Tendermint: BFT with locks", .stage = 7, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(.min_nodes = 4, .bench = { LEDGER_BENCH }, LIVE_WORKLOADS(
		{ LEDGER_BENCH_WORKLOAD },
		{ .next = ledger_next, .day = { .node = ALL_NODES, .clients = 3, .rate = 10, .answer_ms = 5000 } })),
	.calls = ledger_calls,
	.picture = &tendermint_picture,
	.live = LIVE_CHECKS(
		{ "no equivocation, the rules of votes and locks", .judge = tendermint_need_rules,
			.applies = live_has_peers, .broken_assumption = live_too_many_liars },
		{ LEDGER_LIVE_CHECK, .judge = ledger_judge }),
	.rules = LESSON_RULES(RULE(28, "first vote"), RULE(1, "signatures"), RULE(1, PROPERTY_MESSAGE_FORMAT),
		RULE(9, "agreement"), RULE(9, "correct replies"), RULE(9, "exactly-once semantics"),
		RULE(10, "linearizability"), RULE(11, "reply quorum"), RULE_IN("storm", 27, "reply quorum"),
		RULE(12, "quiescence"), RULE(13, "input validation"), RULE(24, "verified catching up"),
		RULE(12, "messages per request"), RULE(26, "catching up"), RULE(11, "availability"),
		RULE_IN("vote-forged", 7, "input validation"), RULE_IN("vote-forged/malformed", 7, PROPERTY_PROTOCOL)),
};
