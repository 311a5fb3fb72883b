/* tendermint.c - the ledger of pbft (ledger.h), ordered by Tendermint (Buchman, Kwon and Milosevic 2018). Up to f of
 * 3f + 1 validators are Byzantine (lie.h). Validators may pause and messages may be lost, but no validator restarts. */
#include "parts/bft_catch_up.h"
#include "tendermint.h"

#define SIGNED_FIELDS "type height round value"

static void judge(struct play *p)
{
	need_signed_by_any(p, "proposal");
	need_signed_by_any(p, "prevote");
	need_signed_by_any(p, "precommit");
	tendermint_need_rules(p);
	ledger_judge(p);
	if (play_test(p)->storms || play_traitors(p))
		bft_need_all_replies(p, "does a validator that is behind keep gossiping? Do the others answer with the precommits "
			"that decided its height, even when they are idle?");
	if (play_test(p)->day.garbage && day_is_whole(p))
		ledger_need_validation(p);
	if (play_test(p)->kind == TEST_EFFICIENCY)
		bft_need_cost(p, 40, "a height needs one proposal and two votes from each validator to each other one. Does "
			"your validator gossip only when a height has stalled?");
}

static const char *why_unanswered(struct play *p, const struct op *op)
{
	if (op->final && play_test(p)->treason.mutations)
		tendermint_need_rules(p); /* a vote on forged evidence explains the stall that follows it */
	if (strcmp(play_test(p)->part->id, "vote") == 0)
		return "trace this request through proposal, prevote and precommit. Does your validator keep messages that "
			"arrive before their height or their request?";
	if (strcmp(play_test(p)->part->id, "round") == 0)
		return "when the proposer is silent, do the validators prevote nil, precommit nil and start the next round?";
	return "compare the validators' heights and rounds. Does a stalled validator gossip every message it holds, and "
		"does one that is ahead answer with the precommits that decided?";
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
	.round = { "height", "round" }, .numbers = BYZANTINE_LIST("height", "round", "valid_round"), .value = "value",
	.values = BYZANTINE_LIST(BFT_NIL), .author = "by", .request_value = bft_request_value, .partition_ms = 600,
};

/* --- tests --- */

static const struct test variants[] = {
	{ BFT_STORM(storm), .treason.ways = attacks, .treason.traitors = 1 },
	{ BFT_DRAWN_STORM(storm), .treason.twins = &format },
	{ BFT_DRAWN_STORM(storm), .treason.mutations = &format, .treason.traitors = 1 },
	{ BFT_STORM(storm), GENERATED_HISTORY(tendermint_play_history) },
	{ BFT_STORM(storm), GENERATED_HISTORY(tendermint_play_history) },
	{ BFT_TIMED_SCRIPT(storm, tendermint_play_timeouts) },
	{ BFT_TIMED_SCRIPT(storm, tendermint_play_catch_up) },
	{ BFT_STORM(storm), BFT_BACKLOG },
	{ BFT_DRAWN_STORM(storm), .treason.mutations = &format, .treason.traitors = 1 },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "vote-prevote", .title = "a validator prevotes for a proposal", .points = 4,
		BFT_SCRIPT(vote, tendermint_play_prevote) },
	{ .id = "vote-quorum", .title = "repeated votes count once", .points = 8,
		BFT_SCRIPT(vote, tendermint_play_quorum) },
	{ .id = "vote-forged", .title = "forged and malformed messages", .points = 6,
		BFT_SCRIPT(vote, tendermint_play_forgery) },
	{ .id = "vote-cost", .title = "messages per request, and none when idle", .points = 8, .kind = TEST_EFFICIENCY,
		BFT_WORKLOAD(vote, 4), .day.clients = 3, .day.count = 20 },
	{ .id = "vote-garbage", .title = "malformed requests are harmless", .points = 4, BFT_WORKLOAD(vote, 4),
		.day.count = 20, .day.garbage = true },

	{ .id = "round-silent", .title = "a proposer is silent", .points = 12, BFT_WORKLOAD(rounds, 4), .day.count = 10,
		.day.weather = "pause n1" },

	{ .id = "lock-keep", .title = "a lock holds without a later polka", .points = 12,
		BFT_SCRIPT(lock, tendermint_play_lock) },
	{ .id = "lock-release", .title = "a later polka releases a lock", .points = 8,
		BFT_SCRIPT(lock, tendermint_play_unlock) },
	{ .id = "lock-propose", .title = "a proposer repeats its valid value", .points = 8,
		BFT_SCRIPT(lock, tendermint_play_valid_value) },

	{ .id = "gossip-equivocate", .title = "n1 equivocates", .points = 10, BFT_WORKLOAD(gossip, 4), .day.at_once = 4,
		.day.count = 6, .treason.ways = (const struct lie *const[]){ equivocating, NULL }, .treason.who = 1 },
	{ .id = "gossip-seven", .title = "two of seven validators are Byzantine", .points = 10, BFT_WORKLOAD(gossip, 7),
		.day.count = 8, .treason.ways = attacks, .treason.traitors = 2 },

	{ STORMS, .points = 10, BFT_STORM(storm), .swarm.variants = variants },
	{ 0 },
};

const struct lab lab_tendermint = {
	.id = "tendermint", .title = "Tendermint: BFT with locks", .stage = 7, .kind = LAB_LINES, .tests = tests,
	.calls = ledger_calls,
};
