/* stream.c - a stream processor in the style of Apache Flink: event-time windows, watermarks, aligned checkpoints, a
 * transactional sink and credit-based flow control.
 *
 * Channels are reliable and FIFO, but may be slow. Any node may crash, and then all nodes roll back. The grader reads
 * no message between nodes: it drives the job (stream_job.c) and checks the rows (stream_results.c). */
#include "live_setup.h"
#include "stream.h"
#include "parts/boundary_crashes.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "scene.h"
#include "storm.h"
#include "swarm.h"
#include "validation.h"

enum { HOLD_MS = 400, IN_FLIGHT_MS = 20, HALF = CREDITS / 2, BACKLOG = 20, BACKLOG_EVERY = 40 };
enum { EVERYTHING = WITH_WATERMARKS | WITH_LATE_EVENTS | WITH_SINK };

static const struct call calls[] = {
	{ "event {key:int time:int value:int}", "event_ok {late:bool}", "gives a source its next event", "11: no credit",
		CALL_WRITES, .to = "n2-", .example = "time=+" },
	{ "results {}", "results_ok {open:[[int]] pending:[[int]] output:[[int]]}",
		"returns all rows, each as [start, key, sum]. Sent to n1", NULL, CALL_READS, .to = "n1" },
	{ "checkpoint {id:int}", "checkpoint_ok {}", "makes a source save its state and send a barrier", NULL,
		CALL_WRITES, .to = "n2-" },
	{ "has_checkpoint {id:int}", "has_checkpoint_ok {saved:bool}", "says whether n1 has saved this checkpoint", NULL,
		CALL_READS, .to = "n1", .example = "id=$id" },
	{ "restore {id:int epoch:int}", "restore_ok {offset?:int}",
		"rolls a node back to a checkpoint. A source returns its offset", NULL, CALL_WRITES | CALL_PRIVATE,
		.example = "id=$id epoch=+" },
	{ "commit {id:int}", "commit_ok {}", "publishes the rows up to this complete checkpoint. Sent to n1", NULL,
		CALL_WRITES, .to = "n1", .example = "id=$id" },
	{ 0 },
};

static int any_source(struct stream_job *j)
{
	return play_one(j->p, stream_sources(j));
}

static void feed_all(struct stream_job *j, int rounds)
{
	for (int i = 0; i < rounds; i++)
		for (int source = 1; source < play_nodes(j->p); source++)
			stream_feed(j, source, (int)rng_between(play_rng(j->p), 1, 3));
}

static void flow(struct stream_job *j, int rounds)
{
	feed_all(j, rounds);
	stream_need_results(j);
}

static void delay(struct stream_job *j, lane_set from, lane_set to, int64_t ms)
{
	play_fault(j->p, (struct fault){ .kind = FAULT_LATE, .from = from, .to = to, .mean_ns = ms * NS_PER_MS });
}

static void recover(struct stream_job *j, lane_set crashed)
{
	stream_recover(j, crashed);
	stream_need_results(j);
}

/* --- part 1: windows --- */

static void play_sums(struct play *p)
{
	struct stream_job *j = stream_new(p, WITH_GAPS);
	flow(j, 1);
	flow(j, 10);
}

static void sum_any_numbers(struct play *p)
{
	struct stream_job *j = play_data(p);
	j->features |= WITH_ANY_NUMBERS;
	flow(j, 15);
}

static void sum_equal_events(struct play *p)
{
	struct stream_job *j = play_data(p);
	j->features |= WITH_EQUAL_EVENTS;
	flow(j, 4);
	j->features &= ~(unsigned)WITH_EQUAL_EVENTS;
}

static void send_invalid_events(struct play *p)
{
	need_rejected(p, 1, (const char *const[]){ "{\"type\":\"event\",\"key\":1,\"time\":-1,\"value\":1}",
		"{\"type\":\"event\",\"key\":1,\"time\":3}", "{\"type\":\"event\",\"key\":\"a\",\"time\":3,\"value\":1}",
		"{\"type\":\"event\",\"key\":1,\"time\":500,\"value\":\"1\"}", "{\"type\":\"event\",\"time\":500,\"value\":1}",
		"{\"type\":\"event\",\"key\":1,\"value\":1}", "{\"type\":\"event\",\"key\":1,\"time\":1.5,\"value\":1}",
		"{\"type\":\"checkpoint\"}", "{\"type\":\"checkpoint\",\"id\":\"1\"}", "{\"type\":\"restore\",\"id\":0}",
		"{\"type\":\"restore\",\"epoch\":1}", NULL });
	flow(stream_new(p, WITH_ANY_NUMBERS), 4);
}

/* --- part 2: watermarks --- */

static void play_fire(struct play *p)
{
	struct stream_job *j = stream_new(p, WITH_WATERMARKS | WITH_LATE_EVENTS);
	for (int i = 0; i < 120; i++) {
		j->features |= i == 80 ? WITH_GAPS : 0;
		stream_feed(j, 1, 1);
		stream_need_results(j);
	}
}

/* Each source in turn runs far ahead, while others are still silent. */
static void play_skew(struct play *p)
{
	struct stream_job *j = stream_new(p, WITH_WATERMARKS | WITH_LATE_EVENTS);
	for (int turn = 0; turn < 2 * (play_nodes(p) - 1); turn++) {
		stream_feed(j, stream_slowest(j, &j->now), 15);
		stream_need_results(j);
	}
}

static void silence_sources(struct play *p)
{
	struct stream_job *j = play_data(p);
	stream_feed(j, stream_slowest(j, &j->now), 15);
	stream_stall(j); /* a source that is silent for long still holds the watermark back */
	stream_feed(j, any_source(j), 15);
	stream_need_results(j);
}

/* --- part 3: barriers --- */

enum { FIRST_SOURCE = 1, SECOND_SOURCE = 2 };

static struct stream_job *restored_job(struct play *p)
{
	return play_data(p) ? play_data(p) : stream_new(p, WITH_WATERMARKS | WITH_LATE_EVENTS);
}

static void send_first_barrier(struct play *p, int64_t)
{
	flow(restored_job(p), 1);
	stream_trigger(restored_job(p), FIRST_SOURCE);
}

/* The coordinator never learns whether this checkpoint was saved. */
static const struct op *send_last_barrier(struct play *p, int64_t)
{
	return play_send(p, SECOND_SOURCE, "{\"type\":\"checkpoint\",\"id\":%lld}",
		(long long)restored_job(p)->started.checkpoint);
}

static void restore_all(struct play *p, int64_t)
{
	recover(restored_job(p), 0);
}

static void complete_checkpoint(struct play *p, int64_t)
{
	flow(restored_job(p), 1);
	stream_checkpoint(restored_job(p));
}

static void crash_in_first_checkpoint(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .node = OPERATOR, .reach = send_first_barrier, .begin = send_last_barrier,
		.verify = restore_all, .write = complete_checkpoint });
}

static void play_restore(struct play *p)
{
	struct stream_job *j = restored_job(p);
	flow(j, 2);
	recover(j, 0);
	flow(j, 5);
	stream_checkpoint(j);
	flow(j, 3);
	stream_await_checkpoint(j); /* saved by every node, but the coordinator never learns it */
	flow(j, 2);
	stream_await_checkpoint(j);
	recover(j, scene_all(p));
}

static void crash_source(struct play *p)
{
	struct stream_job *j = play_data(p);
	flow(j, 5);
	stream_crash_after_barrier(j);
	flow(j, 2);
	stream_checkpoint(j);
}

static void abandon_checkpoints(struct play *p)
{
	struct stream_job *j = play_data(p);
	for (int i = 0; i < BACKLOG; i++) { /* none of these completes */
		stream_feed(j, any_source(j), 1);
		stream_await_checkpoint(j);
	}
	recover(j, scene_all(p));
}

/* The slowest source sends its barrier first, so the watermarks behind the barrier could fire windows. */
static void begin_alignment(struct stream_job *j)
{
	int first = stream_slowest(j, &j->now);
	stream_trigger(j, first);
	stream_feed(j, first, HALF);
	stream_feed(j, play_one(j->p, stream_sources(j) & ~lane_bit(first)), 3);
	play_for(j->p, IN_FLIGHT_MS);
}

static void play_align(struct play *p)
{
	struct stream_job *j = stream_new(p, WITH_WATERMARKS);
	for (int round = 0; round < 4; round++) {
		flow(j, 2);
		begin_alignment(j);
		stream_checkpoint(j);
		stream_need_results(j);
		recover(j, 0);
	}
}

static void restore_during_alignment(struct play *p)
{
	struct stream_job *j = play_data(p);
	begin_alignment(j);
	recover(j, 0);
	flow(j, 2);
	stream_checkpoint(j);
}

static void align_slowly(struct play *p)
{
	struct stream_job *j = play_data(p);
	begin_alignment(j);
	stream_stall(j);
	stream_checkpoint(j);
	stream_need_results(j);
	recover(j, 0);
}

static void play_stale(struct play *p)
{
	struct stream_job *j = stream_new(p, WITH_WATERMARKS);
	for (int round = 0; round < 2; round++) {
		flow(j, 3);
		stream_checkpoint(j);
		delay(j, stream_sources(j), lane_bit(OPERATOR), HOLD_MS);
		for (int source = 1; source < play_nodes(p); source++)
			stream_feed(j, source, HALF);
		stream_trigger(j, any_source(j));
		stream_recover(j, round ? lane_bit(OPERATOR) : 0);
		play_heal(p);
	}
	flow(j, 3);
	stream_checkpoint(j);
}

/* --- part 4: the sink --- */

static struct position flow_and_checkpoint(struct stream_job *j)
{
	flow(j, 4);
	stream_checkpoint(j);
	flow(j, 3);
	return j->completed;
}

static void commit(struct stream_job *j, struct position complete)
{
	stream_commit(j, complete);
	stream_need_safe_results(j);
}

/* Notifications are repeated, delayed and lost. */
static void play_commit(struct play *p)
{
	struct stream_job *j = stream_new(p, EVERYTHING);
	struct position first = flow_and_checkpoint(j);
	commit(j, first);
	commit(j, first);
	struct position second = flow_and_checkpoint(j), third = flow_and_checkpoint(j);
	commit(j, second);
	commit(j, flow_and_checkpoint(j));
	commit(j, third);
}

static void commit_after_stall(struct play *p)
{
	struct stream_job *j = play_data(p);
	struct position last = flow_and_checkpoint(j);
	stream_stall(j);
	stream_need_safe_results(j);
	commit(j, last);
}

/* n1 crashes before a commit, after one, and before the coordinator has heard of its checkpoint. */
static void play_sink_crash(struct play *p)
{
	struct stream_job *j = stream_new(p, EVERYTHING);
	flow_and_checkpoint(j);
	flow_and_checkpoint(j);
	recover(j, lane_bit(OPERATOR));
	commit(j, flow_and_checkpoint(j));
	recover(j, lane_bit(OPERATOR));
	flow(j, 5);
	stream_await_checkpoint(j);
	recover(j, lane_bit(OPERATOR));
	commit(j, flow_and_checkpoint(j));
}

static void crash_between_saves(struct play *p)
{
	struct stream_job *j = play_data(p);
	flow_and_checkpoint(j);
	stream_tear_commit(j);
	flow_and_checkpoint(j);
	stream_tear_restore(j);
	commit(j, flow_and_checkpoint(j));
}

/* The restored checkpoint has both transactions as unpublished. */
static void crash_after_late_commit(struct play *p)
{
	struct stream_job *j = play_data(p);
	struct position earlier = flow_and_checkpoint(j);
	commit(j, flow_and_checkpoint(j));
	commit(j, earlier);
	recover(j, lane_bit(OPERATOR));
}

/* --- part 5: backpressure --- */

static void overload_paused_operator(struct stream_job *j, int source, int accepted)
{
	play_pause(j->p, OPERATOR);
	stream_feed_records(j, source, accepted);
	stream_need_backpressure(j, source, accepted, "while n1 was paused", j->restored ?
		"does a source drop the credits of an earlier epoch, and have exactly 8 after a restore?" :
		"does each record cost a credit, and does only n1 return it, once?");
	play_resume(j->p, OPERATOR);
}

/* n1 has caught up, so it can owe the source less than one batch of credits. */
static void need_credits_back(struct stream_job *j, int source)
{
	play_for(j->p, HOLD_MS);
	overload_paused_operator(j, source, HALF);
}

static void need_all_credits(struct stream_job *j, int source)
{
	play_for(j->p, HOLD_MS);
	overload_paused_operator(j, source, CREDITS);
}

static void play_pause_operator(struct play *p)
{
	struct stream_job *j = stream_new(p, WITH_WATERMARKS);
	int source = j->overloaded = any_source(j);
	need_all_credits(j, source);
	flow(j, 6);
	overload_paused_operator(j, source, HALF);
	flow(j, 6);
}

static void restore_credits(struct play *p)
{
	struct stream_job *j = play_data(p);
	int source = j->overloaded;
	delay(j, lane_bit(OPERATOR), lane_bit(source), HOLD_MS);
	stream_feed(j, source, HALF);
	stream_need_results(j);
	stream_recover(j, 0);
	play_heal(p);
	overload_paused_operator(j, source, HALF);
	flow(j, 2);
	overload_paused_operator(j, source, HALF);
	stream_trigger(j, source); /* before any credit has come back */
	stream_checkpoint(j);
	recover(j, 0);
	need_all_credits(j, source);
}

static void overload_blocked_channel(struct stream_job *j, int source)
{
	stream_trigger(j, source);
	stream_overload(j, source, 2 * CREDITS);
}

static void play_blocked_channel(struct play *p)
{
	struct stream_job *j = stream_new(p, WITH_WATERMARKS | WITH_CREDITS);
	int blocked = j->overloaded = any_source(j);
	flow(j, 2);
	for (int round = 0; round < CREDITS; round++) { /* a credit that is lost in each round adds up */
		overload_blocked_channel(j, blocked);
		stream_feed(j, play_one(p, stream_sources(j) & ~lane_bit(blocked)), round ? 2 : 2 * CREDITS);
		stream_checkpoint(j);
		stream_feed(j, blocked, round ? 2 : 2 * CREDITS);
		stream_need_results(j);
	}
	need_credits_back(j, blocked);
}

static void block_for_long(struct play *p)
{
	struct stream_job *j = play_data(p);
	int blocked = j->overloaded;
	overload_blocked_channel(j, blocked);
	stream_stall(j);
	stream_overload(j, blocked, CREDITS);
}

/* --- the randomized test --- */

static void offer_burst(struct stream_job *j)
{
	for (int64_t n = rng_between(play_rng(j->p), 2, 10); n > 0; n--)
		stream_offer(j, rng_below(play_rng(j->p), 2) ? stream_slowest(j, &j->now) : any_source(j));
}

static void advance_checkpoint(struct stream_job *j, struct position *previous)
{
	if (j->triggered != stream_sources(j)) {
		stream_trigger(j, play_one(j->p, stream_sources(j) & ~j->triggered));
		return;
	}
	*previous = j->completed;
	stream_checkpoint(j);
}

/* A blocked channel must take half of its credits, and any other as much as it is offered. */
static void need_progress(struct stream_job *j, int source)
{
	if (stream_is_blocked(j, source))
		stream_feed_records(j, source, HALF - stream_records_behind_barrier(j, source));
	else
		stream_feed(j, source, (int)rng_between(play_rng(j->p), 1, CREDITS + 2));
	if (!j->triggered)
		stream_need_results(j);
}

static void crash_somehow(struct stream_job *j)
{
	struct play *p = j->p;
	uint64_t way = rng_below(play_rng(p), 8);
	if (way == 0 && j->completed.checkpoint)
		stream_tear_commit(j);
	else if (way == 1)
		stream_tear_restore(j);
	else if (way == 2)
		stream_crash_after_barrier(j);
	else
		stream_recover(j, play_some(p, scene_all(p), (int)rng_between(play_rng(p), 0, 2)));
}

static void delay_two_nodes(struct stream_job *j)
{
	int64_t ms = (int64_t)log_uniform(play_rng(j->p), 10, HOLD_MS);
	delay(j, play_some(j->p, scene_all(j->p), 2), scene_all(j->p), ms);
}

enum step { EVENTS, PROGRESS, CHECKPOINT, SAVE, COMMIT, READ, DELAY, PAUSE, CRASH, STEPS };

static void take_step(struct stream_job *j, enum step step, struct position *previous)
{
	struct play *p = j->p;
	struct rng *rng = play_rng(p);
	if (step == EVENTS)
		offer_burst(j);
	else if (step == PROGRESS)
		need_progress(j, rng_below(rng, 2) ? stream_slowest(j, &j->now) : any_source(j));
	else if (step == CHECKPOINT)
		advance_checkpoint(j, previous);
	else if (step == SAVE)
		stream_await_checkpoint(j); /* the coordinator never learns of it */
	else if (step == COMMIT && j->completed.checkpoint)
		commit(j, previous->checkpoint && rng_below(rng, 3) == 0 ? *previous : j->completed);
	else if (step == DELAY)
		delay_two_nodes(j);
	else if (step == PAUSE)
		overload_paused_operator(j, any_source(j), 0);
	else if (step == CRASH)
		crash_somehow(j);
	else
		stream_need_safe_results(j);
}

/* Hundreds of rows are open, because all sources but one run far ahead. They fire in many transactions, whose commits
 * are lost. The job is restored in each of these states. */
static void play_backlog(struct play *p)
{
	enum { EVENTS_EACH = 360 };
	unsigned features = play_seed(p) / BACKLOG_EVERY % 2 ? WITH_MANY_KEYS : 0;
	struct stream_job *j = stream_new(p, EVERYTHING | features);
	int last = any_source(j);
	for (int source = 1; source < play_nodes(p); source++)
		stream_feed(j, source, source == last ? 0 : EVENTS_EACH);
	stream_checkpoint(j);
	recover(j, scene_all(p));
	for (int i = 0; i < BACKLOG; i++) {
		stream_feed(j, last, EVENTS_EACH / BACKLOG);
		stream_checkpoint(j);
	}
	stream_need_results(j);
	if (rng_below(play_rng(p), 2))
		commit(j, j->completed);
	for (int i = 0; i < 2; i++)
		recover(j, scene_all(p));
}

static bool has_backlog(struct play *p)
{
	return play_seed(p) % BACKLOG_EVERY == BACKLOG_EVERY / 4;
}

static bool has_no_job_yet(struct play *p)
{
	return !play_data(p);
}

static unsigned storm_features(struct play *p)
{
	return EVERYTHING | WITH_CREDITS | (swarm_option(p, "gaps") ? WITH_GAPS : 0U) |
		(swarm_option(p, "any numbers") && swarm_option(p, "extreme numbers") ? WITH_ANY_NUMBERS : 0U);
}

static void play_storm(struct play *p)
{
	static const unsigned weights[STEPS] = { 8, 3, 12, 1, 4, 2, 3, 1, 3 };
	struct stream_job *j = stream_new(p, storm_features(p));
	struct position previous = { 0 };
	j->started.checkpoint = swarm_option(p, "checkpoint IDs pass 9") ? 7 : 0;
	play_note(p, "this lab's storm delays channels, pauses n1, and crashes nodes before a restore");
	for (int i = 0; i < 30; i++)
		take_step(j, (enum step)swarm_operation(p, play_rng(p), weights, STEPS), &previous);
	play_heal(p);
	stream_checkpoint(j);
	commit(j, j->completed);
	flow(j, 2);
	need_credits_back(j, any_source(j));
}

/* Each round has events before, between and after its barriers. The second ends with a crash and a restore. */
static void play_explored(struct play *p)
{
	struct stream_job *j = stream_new(p, EVERYTHING);
	struct position previous = { 0 };
	storm_begin(p, GALE, 1000, NULL);
	for (int round = 0; round < 3; round++) {
		for (int node = 0; node < play_nodes(p); node++) {
			offer_burst(j);
			advance_checkpoint(j, &previous);
		}
		if (round == 1)
			stream_recover(j, lane_bit(OPERATOR));
		commit(j, j->completed);
	}
	play_calm(p);
	stream_checkpoint(j);
	commit(j, j->completed);
	flow(j, 2);
}

static const struct part
	window = { .id = "window", .title = "windows in event time", .settle_ms = 50, .judge = need_odd_refused },
	watermark = { .id = "watermark", .title = "when a window is complete" },
	barrier = { .id = "barrier", .title = "checkpoints of a running job" },
	sink = { .id = "sink", .title = "exactly-once output" },
	credit = { .id = "credit", .title = "backpressure" };

#define FIFO(n) .nodes = (n), \
	.network = { .mean_ns = 4 * NS_PER_MS, .jitter_ns = 3 * NS_PER_MS, .dist = DIST_UNIFORM, .in_order = true }
#define IN(in, n) .part = &(in), FIFO(n), .needs = MAY_MISS, .limit_ms = LAB_LIMIT_MS * 2
#define PLAY(in, n, fn) IN(in, n), .play = (fn)

static const struct test explored[] = {
	{ FIFO(3), .play = play_explored, .swarm = { .without = SWARM_ALL & ~SWARM_DELAY, .longest_ms = HOLD_MS } }, { 0 },
};

static const struct test tests[] = {
	{ .id = "window-sums", .title = "events arrive out of order", .points = 7, IN(window, 3),
		.phases = PHASES(
			{ "order", "two sources receive events out of order", .play = play_sums },
			{ "equal", "two events have the same key, time and value", .play = sum_equal_events },
			{ "numbers", "values are zero, negative or large", .play = sum_any_numbers }) },
	{ .id = "window-garbage", .title = "malformed requests are harmless", .points = 3, .part = &window, FIFO(2),
		.day = { .clients = 1, .garbage = true, .answered = 100,
			.asks = (const char *const[]){ "{\"type\":\"results\"}", NULL } },
		.phases = PHASES(
			{ "requests", "malformed requests arrive between reads", .play = day_play },
			{ "events", "a source gets invalid requests, and then valid events",
				.play = send_invalid_events, .slot = AFTER_JUDGE }) },

	{ .id = "watermark-fire", .title = "one source, with late events", .points = 9, PLAY(watermark, 2, play_fire) },
	{ .id = "watermark-skew", .title = "one source is far ahead", .points = 11, IN(watermark, 4),
		.phases = PHASES(
			{ "turns", "three sources take turns to run far ahead", .play = play_skew },
			{ "silence", "all sources are silent for 65 s", .play = silence_sources }) },

	{ .id = "barrier-restore", .title = "all nodes crash and restore", .points = 9, IN(barrier, 3),
		.phases = PHASES(
			{ "first-save", "n1 crashes at each file write of its first checkpoint",
				.play = crash_in_first_checkpoint, .needs = EXACT_STEPS | NEEDS_WRITE_CRASH },
			{ "older", "all nodes crash, and restore an older checkpoint", .play = play_restore },
			{ "source", "a source crashes right after its barrier", .play = crash_source },
			{ "incomplete", "20 checkpoints in a row never complete", .play = abandon_checkpoints }) },
	{ .id = "barrier-align", .title = "barriers arrive at different times", .points = 11, IN(barrier, 4),
		.phases = PHASES(
			{ "records", "records follow one barrier before the others are sent", .play = play_align },
			{ "restore", "a restore comes during alignment", .play = restore_during_alignment },
			{ "long", "an alignment lasts 65 s", .play = align_slowly }) },
	{ .id = "barrier-stale", .title = "old records arrive after a restore", .points = 6, PLAY(barrier, 3, play_stale) },

	{ .id = "sink-commit", .title = "commits are repeated, late and lost", .points = 10, IN(sink, 3),
		.phases = PHASES(
			{ "notifications", "commits are repeated, reordered and lost", .play = play_commit },
			{ "long", "a commit comes after 65 s", .play = commit_after_stall }) },
	{ .id = "sink-crash", .title = "n1 crashes around a commit", .points = 10, IN(sink, 3),
		.phases = PHASES(
			{ "around", "n1 crashes before and after a commit", .play = play_sink_crash },
			{ "two-saves", "n1 crashes inside a commit, and inside a restore", .play = crash_between_saves },
			{ "late-commit", "n1 crashes after two commits in reverse order", .play = crash_after_late_commit }) },

	{ .id = "credit-pause", .title = "n1 stops processing", .points = 8, IN(credit, 3),
		.phases = PHASES(
			{ "pause", "a source gets events while n1 is paused", .play = play_pause_operator },
			{ "restore", "restores come while credits are spent or in flight", .play = restore_credits }) },
	{ .id = "credit-align", .title = "alignment blocks one channel", .points = 6, IN(credit, 3),
		.phases = PHASES(
			{ "blocked", "in eight checkpoints, one source stops and one goes on", .play = play_blocked_channel },
			{ "long", "a channel is blocked for 65 s", .play = block_for_long }) },

	{ STORMS, .points = 10, FIFO(3), .limit_ms = 3600000,
		.swarm = { .min_nodes = 2, .max_nodes = 4, .without = SWARM_ALL & ~SWARM_DELAY, .explored = explored },
		.phases = PHASES(
			{ "backlog", "hundreds of rows, lost commits and restores",
				.play = play_backlog, .when = has_backlog, .needs = EXACT_TIME },
			{ "random", "random events, checkpoints, delays and crashes",
				.play = play_storm, .when = has_no_job_yet }) },
	{ 0 },
};

static void next_of_load(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	if (op->node == 0)
		buf_str(body, "{\"type\":\"results\"}");
	else
		buf_printf(body, "{\"type\":\"event\",\"key\":%d,\"time\":%zu,\"value\":1}", (int)rng_below(rng, 3),
			history_count(play_history(p)));
}

const struct lab lab_stream = {
	.id = "stream", .title = "stream processing with exactly-once output", .stage = 6, .kind = LAB_LINES,
	.live_setup = LIVE_SETUP(.bench.max_requests = 999, .needs_fifo = true, LIVE_WORKLOADS(
		{ .next = next_of_load, .day = { .node = OWN_NODE, .rate = GROWING_READS_RATE } }),
		LIVE_EXAMPLES({ "n2- event time=+" })),
	.tests = tests, .calls = calls,
	.picture = &stream_picture, .rules = LESSON_RULES(RULE(3, "input validation"))
};
