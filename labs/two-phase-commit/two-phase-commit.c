/* two-phase-commit.c - a transfer happens on all nodes or on none. How they agree is their own affair: the judge looks
 * at their answers (bank.h), and at which nodes had exchanged messages by then. */
#include "bank.h"
#include "late_messages.h"
#include "overlapping_transfers.h"
#include "round_trip.h"
#include "suspects.h"
#include "swarm.h"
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
	if (play_test(p)->storms || !play_steps_are_exact(p)) /* by a real clock it would be luck */
		return;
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
	if (!play_steps_are_exact(p)) /* in real time this would take minutes */
		return;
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

static bool is_test(struct play *p, const char *id)
{
	return strcmp(play_test(p)->id, id) == 0;
}

static void begin_votes(struct play *p)
{
	if (is_test(p, "votes-loss"))
		repeat_old_messages(p, 0);
	if (is_test(p, "votes-many")) {
		read_between_decisions(p);
		overtake_prepare(p);
		bank_need_queues(p);
	}
}

static void begin_participant(struct play *p)
{
	repeat_old_messages(p, lanes_all_nodes(play_lanes(p)) & ~lane_bit(0));
	outlast_retries(p);
}

static void begin_storm(struct play *p)
{
	if (bank_run_is_long(p)) {
		bank_many_transfers(p, LAB_LIMIT_MS / 2);
		play_kill(p, 0);
		play_start(p, 0);
		play_for(p, 3000);
		bank_need_transfer(p, 3, 4, 2);
	} else if (swarm_option(p, "overlapping transfers") && play_seed(p) % 3 == 0) {
		overlap_randomly(p);
	}
}

static void begin_coordinator(struct play *p)
{
	if (play_test(p)->storms)
		begin_storm(p);
	else
		recover_while_idle(p);
	ask_too_soon(p);
	if (is_test(p, "coordinator-back")) {
		repeat_old_messages(p, lane_bit(0));
		overlap_directed(p);
		recover_while_busy(p);
	}
	if (is_test(p, "coordinator-gone")) {
		stall_each_step(p);
		outlast_doubt(p);
	}
}

static const char *unanswered(struct play *p, const struct op *op)
{
	return suspect_crash(p, ANY_LANE, 1, op->call_seq) ? bank_lock_hint(p, op) : NULL;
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
			"participant", name));
}

static void need_votes(struct play *p)
{
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (op->status != OP_OK || strcmp(op->f, "transfer") != 0)
			continue;
		need_vote(p, op, "from");
		need_vote(p, op, "to");
	}
}

static void judge(struct play *p)
{
	if (day_is_whole(p))
		bank_audit(p);
	bank_judge(p);
	need_votes(p);
	bank_need_validation(p);
	need_rejected(p, 0, (const char *const[]){ "{\"type\":\"transfer\",\"from\":3,\"to\":3,\"amount\":77}", NULL });
}

#define PART(word, says, first) { .id = word, .title = says, .begin = first, .next = bank_next, .each = bank_each, \
	.last = "{\"type\":\"read\"}", .settle_ms = 3000, .unanswered = unanswered, .judge = judge }
static const struct part calm = PART("calm", "prepare, then commit", begin),
	votes = PART("votes", "locks and retries", begin_votes),
	participant = PART("participant", "participant recovery", begin_participant),
	coordinator = PART("coordinator", "coordinator recovery", begin_coordinator);

/* Each has a part on two nodes. */
static const char *const transfers[] = {
	"{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":10}",
	"{\"type\":\"transfer\",\"from\":5,\"to\":3,\"amount\":20}",
	"{\"type\":\"transfer\",\"from\":4,\"to\":2,\"amount\":40}", NULL,
};

#define BANK(in) .part = &in, .nodes = 4
#define BAD "loss nodes > nodes 20%; duplicate nodes > nodes 80%; reorder nodes > nodes 50%"
/* Until every step has had its turns: that is minutes, which cost nothing on sim. */
#define KILL .limit_ms = 900000, .day.ms = 500000, .day.rate = 20, .day.clients = 4, .day.answer_ms = 1000, .day.weather

static const struct test tests[] = {
	{ .id = "calm-read", .title = "n1 collects the balances", .points = 2, BANK(calm), .play = look_only },
	{ .id = "calm-one", .title = "one client makes transfers", .points = 8, BANK(calm),
		.day = { .clients = 1, .count = 60, .answered = 100 } },
	{ .id = "calm-cost", .title = "eight messages per transfer", .points = 5, BANK(calm), .kind = TEST_EFFICIENCY,
		.day = { .clients = 1, .count = 30, .asks = transfers, .answered = 100, .per_request = 8 } },
	{ .id = "calm-garbage", .title = "malformed requests are harmless", .points = 5, BANK(calm),
		.day = { .clients = 1, .garbage = true, .answered = 100 } },
	{ .id = "votes-many", .title = "twelve concurrent clients", .points = 15, BANK(votes),
		.day = { .clients = 12, .rate = 300, .count = 600, .answered = 100, .weather = "latency nodes > n4 50ms" } },
	{ .id = "votes-loss", .title = "loss, duplication and reordering", .points = 15, BANK(votes), .needs = NEEDS_BITE,
		.day = { .clients = 8, .rate = 60, .count = 400, .weather = BAD, .answered = 80 } },
	{ .id = "participant", .title = "a participant crashes at each step", .points = 20, BANK(participant),
		KILL = "kill n? for 3s at every step of transfer" },
	{ .id = "coordinator-back", .title = "the coordinator crashes at each step", .points = 15, BANK(coordinator),
		KILL = "kill n1 for 300ms at every step of transfer" },
	{ .id = "coordinator-gone", .title = "the coordinator is down for 10 s", .points = 10, BANK(coordinator),
		KILL = "kill n1 for 10s at every step of transfer" },
	{ STORMS, .points = 5, BANK(coordinator),
		.day = { .clients = 6, .rate = 60, .ms = 1500, .answer_ms = 1000, .weather = "storm for 1500ms" } },
	{ 0 },
};

const struct lab lab_two_phase_commit = {
	.id = "two-phase-commit", .title = "atomic commit across nodes", .stage = 5, .kind = LAB_LINES, .tests = tests,
	.calls = bank_calls, .docker = true,
};
