/* two-phase-commit.c - a transfer happens on all nodes or on none. How they agree is their own affair: the judge looks
 * at their answers (bank.h), and at which nodes had exchanged messages by then. */
#include "bank.h"
#include "claims.h"
#include "live_check.h"
#include "live_setup.h"
#include "mark.h"
#include "parts/bank_crashes.h"
#include "parts/pictures.h"
#include "parts/state_reads.h"
#include "query.h"
#include "round_trip.h"
#include "stored_data.h"
#include "suspects.h"
#include "swarm.h"
#include "two_phase_commit.h"
#include "validation.h"

/* Their keys are there, and whole numbers; but they must not move money. */
static void throw_odd(struct play *p, void *arg)
{
	(void)arg;
	play_throw(p, 0, slice_of("{\"type\":\"transfer\",\"from\":3,\"to\":3,\"amount\":77}"));
	play_throw(p, 0, slice_of("{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":-77}"));
}

static void begin(struct play *p)
{
	if (play_test(p)->day.garbage)
		play_at(p, 100, throw_odd, NULL);
}

/* n1 dies when it has told a commit to all but the node that pays; and before it has told that one, too, somebody comes
 * for the same account. Messages take 10 ms: the question has come by 15, and the decision not. */
static void ask_too_soon(struct play *p)
{
	static const char *const then[] = { "{\"type\":\"transfer\",\"from\":0,\"to\":3,\"amount\":8000}",
		"{\"type\":\"read\"}", "{\"type\":\"transfer\",\"from\":4,\"to\":3,\"amount\":5}" };
	const lane_set all = lanes_all_nodes(play_lanes(p));
	for (int i = 0; i < (int)ARRAY_LEN(then); i++) {
		int from = 2 * i, payer = 1 + from % (play_nodes(p) - 1);
		play_latency(p, all, all, 10, 0, DIST_CONSTANT);
		play_send(p, 0, "{\"type\":\"transfer\",\"from\":%d,\"to\":%d,\"amount\":8000}", from, from + 1);
		play_for(p, 15);
		play_cut_one_way(p, lane_bit(0), lane_bit(payer));
		play_for(p, 10);
		play_kill(p, 0);
		play_start(p, 0);
		play_for(p, 10);
		play_heal(p);
		play_wait(p, play_send(p, 0, "%s", then[i]));
		play_for(p, 1000);
	}
}

enum { OUTAGE_MS = 60000 };

/* A participant crashes between its vote and the decision, and stays down for longer than any plausible retry limit.
 * Messages take 10 ms, so it has voted by 15. Afterwards, a coordinator whose backoff doubles without a bound may need
 * as long again for its next retry. */
static void outlast_retries(struct play *p)
{
	const lane_set all = lanes_all_nodes(play_lanes(p));
	int participant = 1 + (int)(play_seed(p) % 2); /* of account 0 or 1 */
	play_latency(p, all, all, 10, 0, DIST_CONSTANT);
	play_send(p, 0, "{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":333}");
	play_for(p, 15);
	play_kill(p, participant);
	play_for(p, OUTAGE_MS);
	play_heal(p);
	play_start(p, participant);
	play_for(p, OUTAGE_MS + 3000);
}

/* A crash at a step can then also come between two saves of one file. */
static void play_watching_saves(struct play *p)
{
	play_watch_saves(p, lanes_all_nodes(play_lanes(p)));
	play_phases(p, NULL);
}

static void restart_after_many(struct play *p)
{
	bank_many_transfers(p, LAB_LIMIT_MS / 2);
	play_kill(p, 0);
	play_start(p, 0);
	play_for(p, 3000);
	bank_need_transfer(p, 3, 4, 2);
}

static bool has_overlaps(struct play *p)
{
	return !bank_run_is_long(p) && swarm_option(p, "overlapping transfers") && play_seed(p) % 3 == 0;
}

static const char *unanswered(struct play *p, const struct op *op)
{
	return op->answer.n || suspect_crash(p, ANY_LANE, 1, op->call_seq) ? bank_lock_hint(p, op) : NULL;
}

static void look_at(struct play *p, const struct op *op)
{
	need_answer(p, op);
	need_keys(p, op);
}

/* No money moves: each account is asked for at its node, and then all of them at n1. */
static void look_only(struct play *p)
{
	for (int account = 0; account < 6; account++)
		look_at(p, play_ask(p, 1 + account % (play_nodes(p) - 1), "{\"type\":\"balance\",\"account\":%d}", account));
	look_at(p, play_ask(p, 0, "{\"type\":\"read\"}"));
	bank_judge(p);
}

/* A wrong total then has one transfer to blame. Accounts 0 and 3 share a node, and all balances end as they began. */
static void transfer_and_read(struct play *p)
{
	static const struct { int from, to, amount; } steps[] = { { 0, 1, 20000 }, { 0, 3, 50 }, { 3, 0, 50 } };
	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		play_wait(p, play_send(p, 0, "{\"type\":\"transfer\",\"from\":%d,\"to\":%d,\"amount\":%d}", steps[i].from,
			steps[i].to, steps[i].amount));
		look_at(p, play_ask(p, 0, "{\"type\":\"read\"}"));
	}
}

static void need_vote(struct play *p, const struct op *transfer, const char *field)
{
	int64_t account = json_get_int(play_json(p, transfer->request), field, -1);
	int participant = 1 + (int)(account % (play_nodes(p) - 1));
	if (account < 0 || may_have_consulted(p, transfer, participant))
		return;
	const char *name = play_node_name(p, participant);
	FAIL_OPS(p, OPS(transfer), .rule = "Unanimity: a transfer commits only after every participant has voted",
		.kind = FINDING_SAFETY, .nodes = lane_bit(participant),
		.expected = play_text(p, "before transfer_ok, the request reaches %s, which stores account %lld, and its vote "
			"returns", name, (long long)account),
		.seen = play_text(p, "%s, but no chain of messages had led to %s and back", say_answer(p, transfer), name),
		.hint = play_text(p, "does n1 wait for the vote of %s? The coordinator stores no accounts, so it cannot vote for a "
			"participant", name),
		.lesson_rule = RULE_ROLES, .subject = SUBJECT("account", play_text(p, "%lld", (long long)account),
			transfer->call_seq),
		.claims = { CLAIM_WRONG(transfer->return_seq, play_text(p, "committed without %s", name)) });
}

static void need_votes(struct play *p)
{
	FOR_OPS(op, p, "transfer") {
		if (op->status != OP_OK)
			continue;
		need_vote(p, op, "from");
		need_vote(p, op, "to");
	}
}

static void judge(struct play *p)
{
	if (!play_test(p)->storms)
		need_service_between_crashes(p);
	if (day_is_whole(p))
		bank_audit(p);
	bank_judge(p);
	need_votes(p);
	const struct state_reads *before = read_state(p, lane_bit(0), (const char *const[]){ "{\"type\":\"read\"}", NULL });
	bank_need_validation(p);
	need_rejected(p, 0, (const char *const[]){ "{\"type\":\"transfer\",\"from\":3,\"to\":3,\"amount\":77}", NULL });
	need_state_unchanged(p, before);
}

#define PART(word, says) { .id = word, .title = says, .begin = begin, .next = bank_next, .each = bank_each, \
	.last = "{\"type\":\"read\"}", .settle_ms = 3000, .unanswered = unanswered, .judge = judge }
static const struct part calm = PART("calm", "prepare, then commit"),
	votes = PART("votes", "locks and retries"),
	participant = PART("participant", "participant recovery"),
	coordinator = PART("coordinator", "coordinator recovery");

/* Each has a part on two nodes. */
static const char *const transfers[] = {
	"{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":10}",
	"{\"type\":\"transfer\",\"from\":5,\"to\":3,\"amount\":20}",
	"{\"type\":\"transfer\",\"from\":4,\"to\":2,\"amount\":40}", NULL,
};

#define BANK(in) .part = &in, .nodes = 4
#define BAD "loss nodes > nodes 20%; duplicate nodes > nodes 80%; reorder nodes > nodes 50%"
/* Until every step has had its turns: that is minutes, which cost nothing on sim. */
#define KILL .play = play_watching_saves, .limit_ms = 900000, .day.ms = 500000, .day.rate = 20, \
	.day.clients = 4, .day.answer_ms = 1000, .day.weather

enum { RESTART_N1 = 0x1, RESTART_PARTICIPANTS = 0xe }; /* for repeat_old_messages */

static bool refuses_after_vote(const struct play *p)
{
	FOR_OPS(op, p, "transfer") {
		const struct event *message = event_after(p, op->call_seq, EVENT_SEND, NULL);
		if (op->code == 22 && message && message->seq < op->return_seq)
			return true;
	}
	return false;
}

static bool coordinator_has_saved(const struct play *p)
{
	return play_storage_bytes(p, 0) > 0;
}

static const struct test_mark
	transfer_marks[] = { { "refused", "a no vote stops an overdraft", .step = "Vote",
		.shown_by = refuses_after_vote, .rules = { 1, 2, 3, 4, 6 } }, { 0 } },
	lock_marks[] = { { "locked", "a balance waits for the decision", .step = "Lock", .after = "half-decided" }, { 0 } },
	recovery_marks[] = {
		{ "logged", "n1 survives a crash after each of its saves",
			.step = "Keep transaction IDs unique across restarts", .after = "first-save",
			.shown_by = coordinator_has_saved, .rules = { 14, 15, 19 } },
		{ "resolved", "a transfer that is in doubt gets resolved", .step = "Resolve in-doubt transactions",
			.after = "idle", .rules = { 16 } }, { 0 } };

static const struct test tests[] = {
	{ .id = "calm-read", .title = "n1 collects the balances", .points = 2, BANK(calm), .play = look_only },
	{ .id = "calm-one", .title = "one client makes transfers", .points = 8, BANK(calm),
		.day = { .clients = 1, .count = 60, .answered = 100 }, .marks = transfer_marks, .phases = PHASES(
		{ "single", "a read follows each of three transfers", .play = transfer_and_read, .slot = AFTER_BEGIN },
		{ "random", "the client sends 60 random requests", .play = day_play }) },
	{ .id = "calm-cost", .title = "eight messages per transfer", .points = 5, BANK(calm), .kind = TEST_EFFICIENCY,
		.day = { .clients = 1, .count = 30, .asks = transfers, .answered = 100, .per_request = 8 } },
	{ .id = "calm-garbage", .title = "malformed requests are harmless", .points = 5, BANK(calm),
		.day = { .clients = 1, .garbage = true, .answered = 100 } },
	{ .id = "votes-many", .title = "twelve concurrent clients", .points = 15, BANK(votes),
		.day = { .clients = 12, .rate = 300, .count = 600, .answered = 100, .weather = "latency nodes > n4 50ms" },
		.marks = lock_marks, .phases = PHASES(
		{ "half-decided", "a client reads when only one node has the decision", .play = read_between_decisions },
		{ "overtake", "a later transfer overtakes a prepare", .play = overtake_prepare, .needs = EXACT_TIME },
		{ "queues", "68 requests wait for a locked account, and 68 at n1", .play = bank_need_queues,
			.needs = EXACT_TIME },
		{ "load", "twelve clients, with 50 ms of latency to n4", .play = day_play },
		{ "fairness", "a read arrives while transfers keep its accounts busy", .play = read_among_transfers }) },
	{ .id = "votes-loss", .title = "loss, duplication and reordering", .points = 15, BANK(votes), .needs = NEEDS_BITE,
		.day = { .clients = 8, .rate = 60, .count = 400, .weather = BAD, .answered = 80 }, .phases = PHASES(
		{ "old-messages", "the messages of finished transfers arrive again", .play = repeat_old_messages,
			.needs = EXACT_TIME },
		{ "load", "20% of messages are lost, 80% duplicated, 50% delayed", .play = day_play }) },
	{ .id = "participant", .title = "a participant crashes at each step", .points = 20, BANK(participant),
		KILL = "kill n? for 3s at every step of transfer", .phases = PHASES(
		{ "first-save", "a participant crashes at each write of its first transfer",
			.play = bank_crash_in_first_transfer, .n = 1, .needs = NEEDS_WRITE_CRASH },
		{ "old-messages", "old messages arrive again after the participants restart",
			.play = repeat_old_messages, .n = RESTART_PARTICIPANTS, .needs = EXACT_TIME },
		{ "outage", "a participant is down for a minute after its vote", .play = outlast_retries,
			.needs = EXACT_TIME },
		{ "each-step", "a participant crashes at each step, for 3 s", .play = day_play },
		{ "late-prepare", "a prepare arrives after its transfer has timed out", .play = prepare_after_abort },
		{ "both-locks", "a restarted participant holds both accounts of a transfer", .play = read_recovered_accounts }) },
	{ .id = "coordinator-back", .title = "the coordinator crashes at each step", .points = 15, BANK(coordinator),
		KILL = "kill n1 for 300ms at every step of transfer", .marks = recovery_marks, .phases = PHASES(
		{ "first-save", "n1 crashes at each write of its first transfer", .play = bank_crash_in_first_transfer,
			.needs = NEEDS_WRITE_CRASH },
		{ "idle", "n1 restarts during a transfer, and gets no new request", .play = recover_while_idle },
		{ "locked", "a restarted n1 needs an account that is in doubt", .play = ask_too_soon,
			.needs = EXACT_TIME },
		{ "old-messages", "old messages arrive again after n1 restarts", .play = repeat_old_messages,
			.n = RESTART_N1, .needs = EXACT_TIME },
		{ "epoch", "n1 crashes twice without a commit in between", .play = crash_before_first_commit },
		{ "overlap", "nodes restart while three transfers are at different steps", .play = overlap_directed,
			.needs = EXACT_TIME },
		{ "two-restarts", "a new transfer comes between two restarts of a node", .play = restart_twice },
		{ "one-participant", "a restart interrupts a transfer within one node",
			.play = interrupt_local_transfers },
		{ "busy", "a transfer is in doubt while other accounts stay busy", .play = recover_while_busy },
		{ "each-step", "n1 crashes at each step, for 300 ms", .play = day_play }) },
	{ .id = "coordinator-gone", .title = "the coordinator is down for 10 s", .points = 10, BANK(coordinator),
		KILL = "kill n1 for 10s at every step of transfer", .phases = PHASES(
		{ "idle", "n1 restarts during a transfer, and gets no new request", .play = recover_while_idle },
		{ "locked", "a restarted n1 needs an account that is in doubt", .play = ask_too_soon,
			.needs = EXACT_TIME },
		{ "delays", "each message of a transfer is delayed, for up to 1.5 s", .play = stall_each_step,
			.needs = EXACT_TIME },
		{ "outage", "n1 is down for a minute while participants are in doubt", .play = outlast_doubt,
			.needs = EXACT_TIME },
		{ "each-step", "n1 crashes at each step, for 10 s", .play = day_play },
		{ "early-question", "a participant may ask while n1 still waits for a vote", .play = ask_before_decision,
			.needs = EXACT_TIME }) },
	{ STORMS, .points = 5, BANK(coordinator),
		.day = { .clients = 6, .rate = 60, .ms = 1500, .answer_ms = 1000, .weather = "storm for 1500ms" },
		.phases = PHASES(
		{ "long-run", "n1 restarts after a thousand transfers", .play = restart_after_many, .slot = AFTER_BEGIN,
			.when = bank_run_is_long },
		{ "overlap", "random faults hit three overlapping transfers", .play = overlap_randomly,
			.slot = AFTER_BEGIN, .when = has_overlaps, .needs = EXACT_TIME },
		{ "faults", "six clients, under random faults", .play = day_play }) },
	{ 0 },
};

const struct lab lab_two_phase_commit = {
	.id = "two-phase-commit", .title = "atomic commit across nodes", .stage = 5, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(.min_nodes = 4, LIVE_WORKLOADS(
		{ BANK_BENCH_WORKLOAD },
		{ .min_nodes = 2, .next = bank_next, .day.answer_ms = 5000 }),
		.shown = { .latency_ms = 40 }, /* to crash a node between the phases */
		LIVE_EXAMPLES({ BANK_EXAMPLE_LOAD })),
	.calls = bank_calls,
	.picture = &bank_picture,
	.live = LIVE_CHECKS({ BANK_LIVE_CHECK, .restart_part = "participant",
		.broken_assumption = bank_second_coordinator }),
	.rules = LESSON_RULES(RULE(1, "initial state"), RULE(3, "every node participates"), RULE(4, "atomicity"),
		RULE_IN("participant", 14, "atomicity"), RULE_IN("coordinator", 19, "atomicity"), RULE(5, "linearizability"),
		RULE(6, "sufficient funds"), RULE(7, "availability"), RULE_IN("votes-loss", 12, "availability"),
		RULE_IN("participant", 16, "availability"), RULE_IN("coordinator", 16, "availability"),
		RULE(8, "message budget"), RULE(9, "input validation"), RULE(10, "isolation"), RULE(10, "waiting requests"),
		RULE_IN("votes-loss/old-messages", 11, "atomicity"),
		RULE_IN("coordinator-back/locked", 20, "isolation"), RULE_IN("coordinator-gone/locked", 20, "isolation"),
		RULE(15, "definite failure"), RULE(16, "resolution"), RULE_IN("calm", 7, "resolution"),
		RULE_IN("votes", 7, "resolution")),
};
