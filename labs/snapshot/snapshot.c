/* snapshot.c - Chandy-Lamport snapshots of a bank whose money is partly in flight.
 *
 * The fault model is the algorithm's own: channels are reliable and FIFO, with any delay. Nodes may pause. A crash is
 * always followed by a restore on all nodes, so this lab has its own storm. snapshot_bank.c checks the clients'
 * view, and snapshot_cut.c checks each snapshot against the trace. */
#include <stdlib.h>

#include "kit.h"
#include "live_setup.h"
#include "model_bounds.h"
#include "parts/elective_pictures.h"
#include "parts/state_reads.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "snapshot.h"
#include "storm.h"
#include "swarm.h"
#include "validation.h"

enum { HOLD_MS = 60000, STEP_MS = 40, ROUND_MS = 400 };

/* transfer, balance, a new snapshot, another initiator, collect */
static unsigned only_money[] = { 9, 1, 0, 0, 0 }, with_snapshots[] = { 36, 1, 3, 2, 3 };

static struct cast draw_cast(struct play *p)
{
	int a = play_one(p, scene_all(p)), b = play_one(p, scene_all(p) & ~lane_bit(a));
	return *branches_cast(p) = (struct cast){ a, b, play_one(p, scene_all(p) & ~lane_bit(a) & ~lane_bit(b)) };
}

static void delay(struct play *p, lane_set from, lane_set to, int64_t ms)
{
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = from, .to = to, .mean_ns = ms * NS_PER_MS });
}

/* The messages wait until the next audit or restore ends all faults. */
static void hold(struct play *p, int from, int to)
{
	delay(p, lane_bit(from), lane_bit(to), HOLD_MS);
}

static void start_load(struct play *p, unsigned *weights, int64_t rate, int64_t ms)
{
	play_workload_start(p, &(struct workload){ .clients = 6, .rate = (double)rate, .duration_ms = ms,
		.timeout_ms = ms + 5000, .next = branches_next, .arg = weights });
}

static void load(struct play *p, unsigned *weights, int64_t ms)
{
	start_load(p, weights, 300, ms);
	play_workload_wait(p);
}

/* --- part 1: transfers --- */

static void play_transfers(struct play *p)
{
	struct cast n = draw_cast(p);
	branches_transfer(p, n.a, n.b, OPENING_BALANCE + 1);
	branches_transfer(p, n.a, n.b, (INT64_C(1) << 32) + 1);
	branches_transfer(p, n.a, n.b, OPENING_BALANCE);
	branches_transfer(p, n.a, n.c, 1);
	load(p, only_money, 300);
	branches_audit(p);
	branches_spend_all(p, n.b, n.c);
	branches_audit(p);
}

static void judge_garbage(struct play *p)
{
	branches_audit(p);
	const struct state_reads *before = read_state(p, scene_all(p),
		(const char *const[]){ "{\"type\":\"balance\"}", NULL });
	need_odd_refused(p);
	need_rejected(p, 0, (const char *const[]){
		"{\"type\":\"transfer\",\"to\":\"n2\",\"amount\":0}", "{\"type\":\"transfer\",\"to\":\"n2\",\"amount\":-5}",
		"{\"type\":\"transfer\",\"to\":\"n2\",\"amount\":\"5\"}", "{\"type\":\"transfer\",\"to\":\"n1\",\"amount\":5}",
		"{\"type\":\"transfer\",\"to\":\"bank\",\"amount\":5}", "{\"type\":\"transfer\",\"to\":\"n22\",\"amount\":5}",
		"{\"type\":\"transfer\",\"to\":\"\",\"amount\":5}", NULL });
	need_state_unchanged(p, before);
}

/* --- part 2: markers. No deposit crosses the cut, so all channel states are empty --- */

static void play_idle(struct play *p)
{
	load(p, only_money, 100);
	branches_audit(p);
	struct cast n = draw_cast(p);
	branches_collect(p, n.a, 1);
	branches_collect(p, n.b, 1);
	branches_snapshot(p, n.a, 1);
	branches_audit(p);
}

/* c hears of the snapshot from b. Only a sends money, and only after it has recorded. */
static void play_order(struct play *p)
{
	struct cast n = draw_cast(p);
	hold(p, n.a, n.c);
	branches_snapshot(p, n.a, 1);
	branches_transfer(p, n.a, n.b, 100);
	branches_transfer(p, n.a, n.c, 20);
	play_for(p, STEP_MS);
	branches_collect(p, n.c, 1);
	branches_audit(p);
}

/* --- part 3: channel states --- */

/* c records, and then receives one deposit behind a marker and one ahead of a marker. */
static void spend_while_recording(struct play *p)
{
	const int64_t id = 2;
	struct cast n = *branches_cast(p);
	delay(p, lane_bit(n.a) | lane_bit(n.c), lane_bit(n.b), HOLD_MS);
	branches_snapshot(p, n.c, id);
	branches_snapshot(p, n.a, id);
	branches_transfer(p, n.a, n.c, 200);
	branches_transfer(p, n.b, n.c, 3000);
	branches_spend_all(p, n.c, n.a);
	branches_audit(p);
}

static void play_held(struct play *p)
{
	struct cast n = draw_cast(p);
	branches_transfer(p, n.b, n.a, 1);
	branches_transfer(p, n.b, n.c, 2);
	branches_drain(p);
	delay(p, lane_bit(n.b), scene_all(p), HOLD_MS);
	branches_transfer(p, n.b, n.a, 100);
	branches_transfer(p, n.b, n.c, 30);
	branches_transfer(p, n.b, n.c, 30);
	branches_transfer(p, n.b, n.c, 40);
	branches_snapshot(p, n.a, 1);
	play_for(p, STEP_MS);
	branches_transfer(p, n.c, n.a, 5); /* behind a marker, to a node that still records another channel */
	branches_transfer(p, n.a, n.c, 6);
	branches_transfer(p, n.b, n.a, 7);
	play_for(p, STEP_MS);
	branches_collect(p, n.a, 1);
	branches_audit(p);
}

/* Each initiator starts the snapshot in the middle of a stream of transfers. */
static void snapshot_under_load(struct play *p, lane_set initiators, int64_t id)
{
	start_load(p, only_money, 500, 3 * STEP_MS);
	play_for(p, STEP_MS);
	for (; initiators; initiators &= initiators - 1)
		branches_snapshot(p, lane_first(initiators), id);
	branches_audit(p);
}

/* Hundreds of deposits cross the cut on one channel. */
static void snapshot_with_backlog(struct play *p, int64_t id)
{
	struct cast n = draw_cast(p);
	hold(p, n.b, n.a);
	int count = play_supports(p, EXACT_TIME, "the full length of a long channel state") ? 270 : 3;
	for (int i = 0; i < count; i++)
		branches_transfer(p, n.b, n.a, 1 + i % 3);
	branches_snapshot(p, n.a, id);
	branches_audit(p);
}

static void play_busy(struct play *p)
{
	for (int id = 1; id <= 3; id++)
		snapshot_under_load(p, play_some(p, scene_all(p), 1), id);
}

static void play_backlog(struct play *p)
{
	snapshot_with_backlog(p, 4);
}

/* --- part 4: concurrent snapshots --- */

static void play_initiators(struct play *p)
{
	snapshot_under_load(p, play_some(p, scene_all(p), 2), 1);
	snapshot_under_load(p, scene_all(p), 2);
}

static void play_late_initiator(struct play *p)
{
	snapshot_under_load(p, play_some(p, scene_all(p), 1), 1);
}

/* Dozens of snapshots wait for one channel, each with a different number of deposits. Some IDs begin with earlier
 * ones. */
static void overlap_many(struct play *p)
{
	enum { FIRST_ID = 7000 };
	struct cast n = draw_cast(p);
	delay(p, lane_bit(n.b), scene_all(p), HOLD_MS);
	int count = play_supports(p, EXACT_TIME, "the full number of overlapping snapshots") ? 68 : 2;
	for (int i = 0; i < count; i++) {
		branches_transfer(p, n.b, n.a, 1 + i % 3);
		branches_snapshot(p, i % 2 ? n.a : n.b, i == 1 ? 10 * FIRST_ID : FIRST_ID + i);
	}
	branches_audit(p);
}

/* The first deposit is in flight in three snapshots, the second in two, and the third in one. */
static void play_overlap(struct play *p)
{
	struct cast n = draw_cast(p);
	const int initiators[] = { n.a, n.c, n.b };
	const int64_t ids[] = { 7, 0, (INT64_C(1) << 32) + 7 };
	hold(p, n.b, n.a);
	for (size_t i = 0; i < ARRAY_LEN(ids); i++) {
		branches_transfer(p, n.b, n.a, 100 + (int64_t)i);
		branches_snapshot(p, initiators[i], ids[i]);
		play_for(p, STEP_MS);
	}
	branches_audit(p);
}

static void play_random_overlaps(struct play *p)
{
	load(p, with_snapshots, ROUND_MS);
	branches_audit(p);
}

/* --- part 5: restoring --- */

static void snapshot_with_money_in_flight(struct play *p, int64_t id)
{
	struct cast n = draw_cast(p);
	hold(p, n.b, n.a);
	branches_transfer(p, n.b, n.a, 100 * id);
	branches_transfer(p, n.b, n.a, 10 * id);
	snapshot_under_load(p, lane_bit(n.a), id);
}

/* The refused restores must change nothing: the deposit still counts, and the snapshot completes. */
static void restore_too_early(struct play *p)
{
	const int64_t id = 4;
	struct cast n = draw_cast(p);
	hold(p, n.b, n.a);
	branches_transfer(p, n.b, n.a, 4);
	branches_restore_incomplete(p, n.c, id);
	branches_snapshot(p, n.a, id);
	play_for(p, STEP_MS);
	/* Without the delay, the snapshot is complete. */
	if (play_supports(p, EXACT_TIME, "the restore of an incomplete snapshot") && !play_is_partial(p))
		branches_restore_incomplete(p, n.a, id);
	branches_audit(p);
}

/* One snapshot has a long channel state, one a balance of 0, and one an ID that equals another in its low 32 bits. */
static void restore_extremes(struct play *p)
{
	const int64_t ids[] = { 100, 0, (INT64_C(1) << 32) + 100 };
	struct cast n = draw_cast(p);
	snapshot_with_backlog(p, ids[0]);
	for (size_t i = 1; i < ARRAY_LEN(ids); i++) {
		branches_spend_all(p, i == 1 ? n.a : n.b, n.c);
		branches_snapshot(p, n.b, ids[i]);
		branches_audit(p);
	}
	overlap_many(p);
	play_long_outage(p, HOLD_MS, 0); /* no snapshot may expire */
	for (size_t i = 0; i < ARRAY_LEN(ids); i++)
		branches_restore(p, i ? scene_all(p) : 0, branches_audited(p, ids[i]), false);
}

static void play_crash(struct play *p)
{
	snapshot_with_money_in_flight(p, 1);
	snapshot_with_money_in_flight(p, 2);
	branches_restore(p, scene_all(p), branches_audited(p, 2), false);
}

static void restore_older(struct play *p)
{
	snapshot_with_money_in_flight(p, 3);
	branches_restore(p, scene_all(p), branches_audited(p, 1), false);
	branches_restore(p, scene_all(p), branches_audited(p, 3), false);
}

static void restore_latest(struct play *p)
{
	enum { LATEST = 21 };
	for (int id = 10; id <= LATEST; id++) { /* the crash follows the last collect_ok immediately */
		branches_snapshot(p, id % play_nodes(p), id);
		branches_audit(p);
	}
	branches_restore(p, scene_all(p), branches_audited(p, LATEST), false);
}

static void restore_oldest_twice(struct play *p)
{
	for (int again = 0; again < 2; again++) {
		branches_restore(p, 0, branches_audited(p, 1), false);
		load(p, only_money, STEP_MS);
		branches_audit(p);
	}
}

/* Deposits and markers that will be rolled back are still in flight when the nodes restore. */
static void roll_back(struct play *p, unsigned *weights, lane_set crashed, const struct snapshot *s, bool records)
{
	branches_abandon(p);
	delay(p, scene_all(p), scene_all(p), HOLD_MS);
	load(p, weights, 2 * STEP_MS);
	branches_restore(p, crashed, s, records);
}

static void play_rollback(struct play *p)
{
	static unsigned many_snapshots[] = { 3, 0, 1, 0, 0 };
	for (int id = 1; id <= 3; id++) {
		snapshot_with_money_in_flight(p, id);
		roll_back(p, id == 2 ? many_snapshots : only_money, play_some(p, scene_all(p), 1),
			branches_audited(p, id), id == 3);
	}
}

static void play_old_epochs(struct play *p)
{
	snapshot_with_money_in_flight(p, 4);
	/* The delayed messages are from each of the last ten epochs, which pass 9. */
	int count = play_supports(p, EXACT_TIME, "the full number of old epochs") ? 9 : 1;
	for (int i = 0; i < count; i++) {
		branches_abandon(p);
		delay(p, scene_all(p), scene_all(p), HOLD_MS);
		branches_transfer(p, i % play_nodes(p), (i + 1) % play_nodes(p), 1 + i);
		branches_snapshot(p, i % play_nodes(p), 2000 + i);
		branches_restore_early(p, branches_audited(p, 4));
	}
	branches_restore(p, play_some(p, scene_all(p), 1), branches_audited(p, 4), false);
	snapshot_with_money_in_flight(p, 5);
}

/* --- the randomized test, and scenario files --- */

static void disturb(struct play *p)
{
	struct rng *rng = play_rng(p);
	lane_set one = play_some(p, scene_all(p), 1), some = one | ((lane_set)rng_next(rng) & scene_all(p));
	int64_t ms = (int64_t)log_uniform(rng, 5, 2 * ROUND_MS);
	switch (rng_below(rng, 4)) {
	case 0: delay(p, one, scene_all(p), ms); break;
	case 1: delay(p, some, play_some(p, scene_all(p), 1), ms); break;
	case 2: play_latency(p, some, scene_all(p), 1 + ms / 8, ms / 8, DIST_UNIFORM); break;
	default:
		if (!swarm_option(p, "pauses"))
			break;
		play_pause(p, lane_first(one));
		play_for(p, ms / 8);
		play_resume(p, lane_first(one));
	}
}

/* A snapshot must not depend on a timeout, however long a marker takes. */
static void outlast_timeouts(struct play *p)
{
	struct cast n = draw_cast(p);
	hold(p, n.b, n.a);
	branches_transfer(p, n.b, n.a, 1);
	branches_snapshot(p, n.a, 5000);
	int longest_ms = play_supports(p, EXACT_TIME, "the full length of a long delay") ? HOLD_MS / 2 : 500;
	play_for(p, (int64_t)log_uniform(play_rng(p), 100, longest_ms));
	branches_collect(p, n.a, 5000);
	branches_audit(p);
}

static void storm_round(struct play *p)
{
	start_load(p, with_snapshots, swarm_range(p, "rate", 50, 150, 300), ROUND_MS);
	for (int64_t end_ms = play_elapsed_ms(p) + ROUND_MS; play_elapsed_ms(p) < end_ms;) {
		disturb(p);
		play_for(p, rng_between(play_rng(p), 10, ROUND_MS / 2));
	}
	branches_audit(p);
}

/* The script of a scenario test is its rate and duration (scenario-limits.json). */
static void play_scenario(struct play *p, const char *script)
{
	char *rest;
	int64_t rate = strtoll(script, &rest, 10), ms = strtoll(rest, NULL, 10);
	start_load(p, with_snapshots, rate, ms);
	play_for(p, ms);
	branches_audit(p);
}

static void play_rounds(struct play *p)
{
	play_note(p, "this lab's storm may also pause nodes, and crash them before a restore");
	storm_round(p);
	for (uint64_t more = rng_below(play_rng(p), 3); more > 0; more--) {
		const struct snapshot *s = branches_any_snapshot(p);
		if (s)
			roll_back(p, with_snapshots, play_some(p, scene_all(p), (int)rng_below(play_rng(p), 3)), s,
				swarm_option(p, "a snapshot right after a restore"));
		storm_round(p);
	}
}

static bool has_long_delay(struct play *p)
{
	return swarm_option(p, "a long delay");
}

static void play_storm(struct play *p)
{
	if (play_test(p)->script) {
		play_scenario(p, play_test(p)->script);
		return;
	}
	play_phases(p, NULL);
	struct cast n = draw_cast(p);
	branches_spend_all(p, n.a, n.b);
}

/* A short workload needs a larger share of snapshots. */
static void play_explored(struct play *p)
{
	enum { EXPLORED_MS = 1000 };
	static unsigned weights[] = { 6, 0, 3, 1, 1 };
	storm_begin(p, GALE, EXPLORED_MS, NULL);
	start_load(p, weights, 150, EXPLORED_MS);
	play_for(p, EXPLORED_MS);
	branches_audit(p);
}

static const struct call calls[] = {
	{ "transfer {to:text amount:int}", "transfer_ok {}", "sends money from this node's account to the node `to`",
		"22: insufficient funds", CALL_WRITES, .to = "n2-" },
	{ "balance {}", "balance_ok {balance:int}", "returns this node's current balance", NULL, CALL_READS },
	{ "snapshot {id:int}", "snapshot_ok {}", "starts the snapshot `id`, and replies without waiting for it", NULL,
		CALL_WRITES, .example = "id=+" },
	{ "collect {id:int}", "collect_ok {balance:int channels:{[int]}}", "returns this node's part of a snapshot",
		"11: not complete yet", CALL_READS | CALL_NOT_POLLED, .example = "id=$id" },
	{ "restore {id:int epoch:int}", "restore_ok {}", "rolls this node back to a snapshot, and begins a new epoch",
		"20: no such snapshot", CALL_WRITES | CALL_PRIVATE, .to = "all", .example = "id=$id epoch=+" },
	{ 0 },
};

static const struct part
	transfer = { .id = "transfer", .title = "money in flight", .next = branches_next, .judge = judge_garbage },
	marker = { .id = "marker", .title = "a consistent cut" },
	channel = { .id = "channel", .title = "recording the channels" },
	concurrent = { .id = "concurrent", .title = "several initiators and snapshots" },
	restore = { .id = "restore", .title = "rolling back" };

#define FIFO(n) .nodes = (n), \
	.network = { .mean_ns = 8 * NS_PER_MS, .jitter_ns = 7 * NS_PER_MS, .dist = DIST_UNIFORM, .in_order = true }
#define IN(in, n) .part = &(in), FIFO(n), .needs = MAY_MISS

static const struct test explored[] = {
	{ .id = "explored", .title = "a short workload, with delays that the search chooses", FIFO(3),
		.play = play_explored, .swarm.without = SWARM_ALL & ~SWARM_DELAY },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "transfer-flow", .title = "three nodes send each other money", .points = 7,
		IN(transfer, 3), .play = play_transfers },
	{ .id = "transfer-garbage", .title = "malformed requests are harmless", .points = 3, .part = &transfer, FIFO(3),
		.day = { .clients = 1, .garbage = true, .answered = 100 } },

	{ .id = "marker-idle", .title = "a snapshot of an idle bank", .points = 8, IN(marker, 3), .play = play_idle },
	{ .id = "marker-order", .title = "transfers follow the markers", .points = 12, IN(marker, 3), .play = play_order },

	{ .id = "channel-held", .title = "delayed deposits cross the cut", .points = 12, IN(channel, 3), .phases = PHASES(
		{ "cross", "delayed deposits cross the cut, while transfers continue", .play = play_held },
		{ "spend", "a node spends deposits that it is still recording", .play = spend_while_recording }) },
	{ .id = "channel-busy", .title = "snapshots of five busy nodes", .points = 12, IN(channel, 5), .phases = PHASES(
		{ "load", "three snapshots under a stream of transfers", .play = play_busy },
		{ "backlog", "270 deposits cross the cut on one channel", .play = play_backlog }) },

	{ .id = "concurrent-initiators", .title = "several nodes start the same snapshot", .points = 8,
		IN(concurrent, 4), .phases = PHASES(
		{ "together", "two nodes start one snapshot, and then all four do", .play = play_initiators },
		{ "late", "a node is asked to start a complete snapshot", .play = play_late_initiator }) },
	{ .id = "concurrent-overlap", .title = "different snapshots overlap", .points = 10,
		IN(concurrent, 4), .phases = PHASES(
		{ "three", "one deposit is in flight in three snapshots", .play = play_overlap },
		{ "load", "random snapshots under a stream of transfers", .play = play_random_overlaps },
		{ "many", "68 snapshots are in progress at once", .play = overlap_many }) },

	{ .id = "restore-crash", .title = "all nodes crash and restore", .points = 10, IN(restore, 3), .phases = PHASES(
		{ "crash", "all nodes crash, and restore the latest snapshot", .play = play_crash },
		{ "incomplete", "a restore names an unknown or incomplete snapshot", .play = restore_too_early },
		{ "older", "the nodes restore an old snapshot, and then a newer one", .play = restore_older },
		{ "after-collect", "all nodes crash right after a collect", .play = restore_latest },
		{ "extremes", "snapshots have a balance of 0, a long channel or a large ID", .play = restore_extremes },
		{ "twice", "the oldest snapshot is restored twice, without a crash", .play = restore_oldest_twice }) },
	{ .id = "restore-stale", .title = "old deposits arrive after a restore", .points = 8,
		IN(restore, 3), .phases = PHASES(
		{ "delayed", "deposits and markers arrive after a restore", .play = play_rollback },
		{ "epochs", "delayed messages come from nine earlier epochs", .play = play_old_epochs }) },

	{ STORMS, .points = 10, FIFO(3),
		.swarm = { .min_nodes = 3, .max_nodes = 5, .without = SWARM_ALL & ~SWARM_DELAY, .explored = explored },
		.play = play_storm, .phases = PHASES(
		{ "faults", "snapshots under delays, pauses, crashes and restores", .play = play_rounds },
		{ "slow-marker", "a marker takes up to half a minute", .play = outlast_timeouts, .when = has_long_delay }) },
	{ 0 },
};

static void next_of_load(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	unsigned snapshots = play_test(p)->part != tests[0].part;
	if (!op->before) {
		branches_next(p, op, rng, body, (unsigned[]){ 20, 5, snapshots, 0, 0 });
		return;
	}
	op->key = op->before->key;
	op->node = op_is(op->before, "collect") ? op->before->node + 1 : 0;
	buf_printf(body, "{\"type\":\"collect\",\"id\":%lld}", (long long)op->key);
}

/* A client that has started a snapshot collects it from each node. */
static int64_t then_collect(struct play *p, struct op *op, void *)
{
	enum { MARKERS_MS = 300 };
	if (op->status == OP_OK && op_is(op, "snapshot"))
		return MARKERS_MS;
	return op_is(op, "collect") && op->node + 1 < play_nodes(p) ? 0 : -1;
}

const struct lab lab_snapshot = {
	.id = "snapshot", .title = "consistent snapshots of a running system", .stage = 5, .kind = LAB_LINES,
	.live_setup = LIVE_SETUP(.needs_fifo = true, LIVE_WORKLOADS(
		{ .min_nodes = 2, .next = next_of_load, .again = then_collect }),
		LIVE_EXAMPLES({ "n1 transfer to=n2 amount=1; n2- transfer to=n1 amount=1" })),
	.tests = tests, .calls = calls, .watch = branches_watch,
	.picture = &snapshot_picture,
	.live = LIVE_CHECKS({ "snapshot consistency, the marker rule", .begin = snapshot_live_begin,
		.request = snapshot_live_request, .each = snapshot_live_each, .watch = snapshot_live_watch,
		.broken_assumption = live_overtaken_message }),
	.rules = LESSON_RULES(RULE(4, "availability"), RULE(5, "input validation")),
};
