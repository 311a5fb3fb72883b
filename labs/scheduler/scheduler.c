/* scheduler.c - a cluster scheduler, after YARN's ResourceManager (Vavilapalli et al., 2013).
 *
 * n1 is the scheduler. One client plays the administrator, the users and all machines. */
#include "kit.h"
#include "live_setup.h"
#include "parts/boundary_crashes.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "scheduler.h"
#include "stored_data.h"
#include "storm.h"
#include "storm_clock.h"
#include "swarm.h"
#include "validation.h"

enum { STORM_MS = 1500 };

/* --- one queue --- */

static void play_fit(struct play *p)
{
	yarn_add_machines(p, 1, 7);
	yarn_add_machines(p, 2, 4);
	const struct yarn_queue *all = QUEUE("default", .guarantee = 15);
	yarn_rounds(p, 1, 0);
	JOB(.queue = all, .tasks = 16, .memory = 2);
	yarn_rounds(p, 2, 0);
	yarn_rounds(p, 6, 50);
	yarn_rounds(p, 3, 100);
}

static void play_jobs(struct play *p, bool is_fair)
{
	yarn_add_machines(p, 2, 8);
	const struct yarn_queue *all = QUEUE("default", .guarantee = 16, .is_fair = is_fair);
	JOB(.queue = all, .tasks = 12, .memory = 3);
	JOB(.queue = all, .tasks = 20, .memory = 1);
	for (int i = 0; i < 3; i++) {
		yarn_rounds(p, 3, 40);
		JOB(.queue = all, .tasks = 6, .memory = yarn_between(p, 1, 4));
	}
	yarn_rounds(p, 10, 60);
}

static void play_fifo(struct play *p)
{
	play_jobs(p, false);
}

static void play_fair(struct play *p)
{
	play_jobs(p, true);
}

/* --- several queues --- */

static void play_capacity(struct play *p)
{
	yarn_add_machines(p, 3, 4);
	const struct yarn_queue *dev = QUEUE("dev", .guarantee = 3), *prod = QUEUE("prod", .guarantee = 7),
		*test = QUEUE("test", .guarantee = 2, .limit = 3);
	JOB(.queue = test, .tasks = 12, .memory = 2);
	yarn_rounds(p, 1, 0);
	JOB(.queue = dev, .tasks = 60, .memory = 1);
	yarn_rounds(p, 2, 30);
	JOB(.queue = prod, .tasks = 25, .memory = 1);
	JOB(.queue = test, .tasks = 12, .memory = 1);
	yarn_rounds(p, 12, 50);
}

static void play_large(struct play *p)
{
	yarn_add_machines(p, 2, 6);
	const struct yarn_queue *dev = QUEUE("dev", .guarantee = 4), *prod = QUEUE("prod", .guarantee = 8);
	JOB(.queue = dev, .tasks = 80, .memory = 1);
	yarn_rounds(p, 1, 0);
	JOB(.queue = prod, .tasks = 3, .memory = 5);
	yarn_rounds(p, 12, 30);
}

/* --- locality --- */

static void play_delay(struct play *p)
{
	yarn_add_machines(p, 4, 2);
	const struct yarn_queue *all = QUEUE("default", .guarantee = 8);
	yarn_rounds(p, 2, 0);
	JOB(.queue = all, .tasks = 14, .memory = 1, .local = 1 << 3);
	JOB(.queue = all, .tasks = 8, .memory = 1, .local = 1 << 0 | 1 << 2);
	JOB(.queue = all, .tasks = 12, .memory = 1);
	yarn_rounds(p, 8, 100);
}

/* The only local machine stays full. */
static void play_remote(struct play *p)
{
	yarn_add_machines(p, 3, 2);
	JOB(.queue = QUEUE("default", .guarantee = 6), .tasks = 12, .memory = 1, .local = 1);
	yarn_heartbeat(p, 0, 0);
	for (int i = 0; i < 12; i++)
		yarn_heartbeat(p, 1 + i % 2, 100);
}

static void wait_for_long(struct play *p)
{
	JOB(.queue = yarn_of(p)->queues, .tasks = 300, .memory = 2, .local = 1);
	for (int i = 0; i < 270; i++) /* its wait outgrows a byte */
		yarn_heartbeat(p, 1 + i % 2, 100);
}

/* --- preemption --- */

static void need_guarantee(struct play *p, const struct yarn_queue *q)
{
	yarn_rounds(p, 6, 0);
	int usage = yarn_queue_usage(yarn_of(p), q);
	if (usage < q->guarantee)
		FAIL(p, .kind = FINDING_LIVENESS, .rule = "no starvation: a queue with preempt gets its guarantee",
			.expected = play_text(p, "%s has %d GB after six heartbeats of each machine", q->name, q->guarantee),
			.seen = play_text(p, "it has %d GB, while other queues exceed their guarantees", usage),
			.nodes = lane_bit(0),
			.hint = "no task finishes in this test. Does the scheduler kill tasks to make room for the waiting "
				"queue?" IF_RESTART(" Does it do so also after a restart?"),
			.lesson_rule = RULE_RECLAIMING, .subject = SUBJECT("queue", q->name, 0),
			.claims = { CLAIM_WRONG(yarn_of(p)->decided, play_text(p, "left it at %d of %d GB", usage,
			q->guarantee)) });
}

/* In any state: while no task finishes, a job that is owed room gets it within six heartbeats of each machine. */
static void need_room_made(struct play *p)
{
	struct yarn *y = yarn_of(p);
	for (const struct yarn_job *j; (j = yarn_owed_room(p, y));) {
		int usage = yarn_queue_usage(y, j->queue), rounds = 0;
		for (; rounds < 6 && yarn_owed_room(p, y) == j && yarn_queue_usage(y, j->queue) == usage; rounds++)
			yarn_rounds(p, 1, 0);
		if (yarn_queue_usage(y, j->queue) > usage)
			continue;
		if (yarn_owed_room(p, y) == j)
			FAIL(p, .kind = FINDING_LIVENESS, .rule = "no starvation: a queue with preempt gets its guarantee",
				.expected = play_text(p, "room for a task of %s (%d GB), because %s uses %d GB of its guaranteed %d",
					j->name, j->memory, j->queue->name, usage, j->queue->guarantee), .nodes = lane_bit(0),
				.seen = "none after six heartbeats of each machine, "
					"although other queues can spare enough on one of them",
				.hint = "may a task preempt if it reaches the guarantee exactly, and a victim's queue fall to exactly "
					"its own? Does the search for victims count the free memory, "
					"and go on past a job that cannot be spared?"
					IF_RESTART(" Does it preempt also after a restart?"),
				.lesson_rule = RULE_RECLAIMING, .subject = SUBJECT("job", j->name, 0),
				.claims = { CLAIM_WRONG(y->decided, "made no room for it") });
		return;
	}
}

static void play_preempt(struct play *p)
{
	yarn_add_machines(p, 3, 4);
	const struct yarn_queue *test = QUEUE("test", .guarantee = 2), *dev = QUEUE("dev", .guarantee = 2),
		*prod = QUEUE("prod", .guarantee = 6, .preempts = true);
	JOB(.queue = test, .tasks = 1, .memory = 1);
	JOB(.queue = dev, .tasks = 11, .memory = 1);
	JOB(.queue = test, .tasks = 1, .memory = 1);
	yarn_rounds(p, 1, 0);
	JOB(.queue = prod, .tasks = 5, .memory = 2);
	need_guarantee(p, prod);
	yarn_rounds(p, 4, 100);
}

/* On m1, dev cannot spare enough for prod's task. test is below its guarantee too, but does not preempt. */
static void play_restraint(struct play *p)
{
	yarn_add_machines(p, 2, 4);
	const struct yarn_queue *prod = QUEUE("prod", .guarantee = 3, .preempts = true),
		*dev = QUEUE("dev", .guarantee = 2),
		*test = QUEUE("test", .guarantee = 3);
	JOB(.queue = dev, .tasks = 4, .memory = 1);
	yarn_heartbeat(p, 0, 0);
	JOB(.queue = prod, .tasks = 1, .memory = 3);
	yarn_heartbeat(p, 0, 0);
	JOB(.queue = dev, .tasks = 1, .memory = 1);
	yarn_heartbeat(p, 1, 0);
	JOB(.queue = test, .tasks = 3, .memory = 1);
	yarn_rounds(p, 3, 0);
}

/* dev and test exceed their guarantees, but each with a single task that it cannot spare. */
static void spare_large_tasks(struct play *p)
{
	const struct yarn_queue *prod = yarn_of(p)->queues, *dev = prod + 1, *test = prod + 2;
	yarn_rounds(p, 3, 100);
	JOB(.queue = dev, .tasks = 1, .memory = 4);
	JOB(.queue = test, .tasks = 1, .memory = 4);
	yarn_rounds(p, 1, 0);
	JOB(.queue = prod, .tasks = 1, .memory = 1);
	yarn_rounds(p, 2, 0);
}

/* --- faults --- */

static void play_lost(struct play *p)
{
	yarn_client(p)->repeats_names = true;
	yarn_client(p)->loss_percent = 30;
	yarn_begin_random(p);
	for (int i = 0; i < 80; i++)
		yarn_random_step(p);
}

/* The scheduler crashes after each heartbeat of a wait, although none of them launches anything. */
static void restart_while_waiting(struct play *p)
{
	const struct yarn_queue *q = yarn_of(p)->queues;
	yarn_rounds(p, 3, 100);
	JOB(.queue = q, .tasks = 2, .memory = 1, .local = 1u << (MACHINES_MAX - 1));
	for (int i = 0; i < LOCALITY_DELAY + 3; i++) {
		yarn_heartbeat(p, i % 2, 100);
		play_kill(p, 0);
		play_start(p, 0);
	}
}

/* The last heartbeat before the crash only reports a finished task, long after all waits are over. The report frees
 * the queue's limit, and another machine is the first to report after the restart. */
static void restart_after_completion(struct play *p)
{
	struct yarn *y = yarn_of(p);
	yarn_rounds(p, 2, 100);
	const struct yarn_queue *q = QUEUE("batch", .guarantee = 1, .limit = 1);
	JOB(.queue = q, .tasks = 1, .memory = 1);
	yarn_rounds(p, LOCALITY_DELAY, 0);
	yarn_heartbeat(p, 0, 100);
	play_kill(p, 0);
	const char *earlier = y->suspect;
	if (!play_is_up(p, 0))
		y->suspect = play_text(p, "just before the crash, m1 reported that the task of %s had finished, and got no "
			"launch. Does the scheduler save every report, even if its reply is empty?",
			y->jobs[y->job_count - 1].name);
	play_start(p, 0);
	JOB(.queue = q, .tasks = 1, .memory = 1);
	yarn_heartbeat(p, 1, 0);
	y->suspect = earlier;
	yarn_rounds(p, 1, 100);
}

/* Many queues, jobs and machines, of which one is large. The queues' ratios are close to each other. Machines report
 * in reverse order at first, so m10 precedes m1. */
static void grow_cluster(struct play *p)
{
	enum { IDLE_MS = 700000 };
	struct yarn *y = yarn_of(p);
	int first = y->queue_count;
	y->suspect = "this run has dozens of jobs and many queues and machines, some with similar names. Is there "
		"room for all of them and for long replies, and does no machine expire?";
	yarn_add_machines(p, MACHINES_MAX - y->machine_count - 1, 4);
	yarn_add_machines(p, 1, 270);
	while (y->queue_count < QUEUES_MAX)
		QUEUE(play_text(p, "team%d", 13 - y->queue_count), .guarantee = yarn_between(p, 101, 140), .limit = 1000,
			.is_fair = y->queue_count % 2);
	while (y->job_count < JOBS_MAX)
		JOB(.queue = &y->queues[first + y->job_count % (QUEUES_MAX - first)], .tasks = 6, .memory = 1,
			.local = y->job_count % 5 == 0);
	for (int m = MACHINES_MAX - 1; m >= 0; m--)
		yarn_heartbeat(p, m, 0);
	play_for(p, IDLE_MS); /* without expiry_ms, no machine expires */
	yarn_heartbeat(p, 2, 100);
	play_kill(p, 0);
	play_start(p, 0);
	yarn_rounds(p, 1, 30);
}

/* The first call defines it, and adds two machines. */
static const struct yarn_queue *default_queue(struct play *p)
{
	if (yarn_of(p)->queue_count)
		return yarn_of(p)->queues;
	yarn_add_machines(p, 2, 2);
	return QUEUE("default", .guarantee = 4, .limit = 100);
}

static const struct op *begin_add_queue(struct play *p, int64_t)
{
	return play_send(p, 0, "{\"type\":\"add_queue\",\"name\":\"default\",\"guarantee\":4,\"limit\":100,"
		"\"fair\":false,\"preempt\":false}");
}

static void run_tasks(struct play *p, int64_t)
{
	default_queue(p);
	yarn_rounds(p, 2, 100);
}

static void submit_small_job(struct play *p, int64_t)
{
	JOB(.queue = default_queue(p), .tasks = 1, .memory = 1);
}

static void crash_in_first_save(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .begin = begin_add_queue, .verify = run_tasks, .write = submit_small_job });
}

static void play_restart(struct play *p)
{
	play_watch_saves(p, lane_bit(0)); /* for the next phase */
	yarn_client(p)->restarts = true;
	JOB(.queue = default_queue(p), .tasks = 3, .memory = 1);
	yarn_rounds(p, 1, 0);
	yarn_rounds(p, 2, 100);
}

static void crash_between_saves(struct play *p)
{
	yarn_client(p)->tears = true;
	JOB(.queue = QUEUE("dev", .guarantee = 2, .is_fair = true), .tasks = 6, .memory = 1);
	yarn_rounds(p, 2, 50);
	yarn_client(p)->restarts = yarn_client(p)->tears = false;
}

/* Two queues have filled the cluster with tasks of several sizes, before a third asks for its guarantee. One run in
 * four has large machines, where a task needs dozens of victims. */
static void reclaim_from_many(struct play *p)
{
	int scale = yarn_between(p, 0, 3) ? 1 : 8;
	yarn_add_machines(p, 2, scale * yarn_between(p, 4, 7));
	const struct yarn_queue *dev = QUEUE("dev", .guarantee = yarn_between(p, 1, 3), .limit = 1000, .is_fair = true),
		*test = QUEUE("test", .guarantee = yarn_between(p, 1, 3), .limit = 1000, .preempts = yarn_between(p, 0, 1));
	for (int i = 0; i < 4; i++)
		JOB(.queue = yarn_between(p, 0, 1) ? dev : test, .tasks = scale * yarn_between(p, 1, 6),
			.memory = yarn_between(p, 1, 2));
	yarn_rounds(p, 1, 0);
	JOB(.queue = QUEUE("prod", .guarantee = scale * 4, .preempts = true), .tasks = 4,
		.memory = scale * yarn_between(p, 1, 4));
	while (yarn_is_stormy(p))
		yarn_rounds(p, 1, 0);
	yarn_client(p)->loss_percent = 0;
	need_room_made(p);
}

/* The waiting queue's input is on one machine, so it must also preempt on remote ones. */
static void reclaim_in_storm(struct play *p)
{
	yarn_add_machines(p, 3, 4);
	const struct yarn_queue *dev = QUEUE("dev", .guarantee = 2, .is_fair = true),
		*prod = QUEUE("prod", .guarantee = yarn_between(p, 1, 6), .preempts = true);
	JOB(.queue = dev, .tasks = 8, .memory = 1);
	JOB(.queue = dev, .tasks = 8, .memory = 1);
	yarn_rounds(p, 1, 0);
	JOB(.queue = prod, .tasks = 8, .memory = 1, .local = (unsigned)yarn_between(p, 0, 2));
	while (yarn_is_stormy(p))
		yarn_rounds(p, 1, 0);
	yarn_client(p)->loss_percent = 0;
	yarn_rounds(p, 4 * LOCALITY_DELAY, 0);
	need_guarantee(p, prod);
}

enum { RANDOM_REQUESTS, MANY_VICTIMS, REMOTE_VICTIMS };

static bool is_drawn(struct play *p)
{
	return yarn_client(p)->workload == play_phase_number(p);
}

static void play_storm(struct play *p)
{
	yarn_client(p)->repeats_names = swarm_option(p, "repeated names");
	yarn_client(p)->loss_percent = swarm_option(p, "lost replies") ? 15 : 0;
	storm_begin(p, STORM, STORM_MS, NULL);
	yarn_client(p)->storm_until_ns = storm_now(p) + STORM_MS * NS_PER_MS;
	yarn_of(p)->has_similar_names = swarm_option(p, "similar names");
	if (swarm_option(p, "reclaiming") && yarn_between(p, 0, 1) == 0)
		yarn_client(p)->workload = yarn_between(p, 0, 2) ? MANY_VICTIMS : REMOTE_VICTIMS;
	play_phases(p, NULL);
}

static void send_random_requests(struct play *p)
{
	yarn_begin_random(p);
	while (yarn_is_stormy(p))
		yarn_random_step(p);
	for (int i = 0; i < 20; i++)
		yarn_random_step(p);
	yarn_client(p)->loss_percent = 0;
	need_room_made(p);
}

/* A job that was rejected must not be launched. */
static void submit_invalid_job(struct play *p)
{
	play_need_answer(p, play_ask(p, 0, "{\"type\":\"add_queue\",\"name\":\"spare\",\"guarantee\":50,\"limit\":50,"
		"\"fair\":false,\"preempt\":false}"));
	need_rejected(p, 0, (const char *const[]){
		"{\"type\":\"submit\",\"name\":\"rejected\",\"queue\":\"spare\",\"tasks\":1,\"memory\":1,\"local\":\"m9\"}",
			NULL });
	const struct op *op = play_ask(p, 0,
		"{\"type\":\"heartbeat\",\"name\":\"m9\",\"memory\":50,\"running\":{},\"done\":{}}");
	const json_t *launches = json_get(play_need_answer(p, op), "launch");
	for (size_t i = 0; i < json_array_size(launches); i++)
		if (json_is_string(json_array_get(launches, i)) &&
			strcmp(json_string_value(json_array_get(launches, i)), "rejected") == 0)
			FAIL_OPS(p, OPS(op), .rule = "a rejected request has no effect", .kind = FINDING_SAFETY,
				.expected = "no task of a job that got error 12",
				.seen = say_answer(p, op), .hint = "does the scheduler validate a request before it stores anything?",
				.lesson_rule = RULE_MALFORMED, .subject = SUBJECT("job", "rejected", 0),
				.claims = { CLAIM_WRONG(op->return_seq, "launched it") });
}

/* --- tables --- */

static const struct call calls[] = {
	{ "add_queue {name:text guarantee:int limit:int fair:bool preempt:bool}", "add_queue_ok {}",
		"defines a queue", NULL, CALL_WRITES | CALL_PRIVATE },
	{ "submit {name:text queue:text tasks:int memory:int local:[text]}", "submit_ok {}", "adds a job to a queue",
		NULL, CALL_WRITES, .example = "name=+" },
	{ "heartbeat {name:text memory:int running:{int} done:{int}}", "heartbeat_ok {launch:[text] kill?:[text]}",
		"reports a machine's tasks, and asks for more", NULL, CALL_WRITES },
	{ 0 },
};

static const char *const valid_requests[] = {
	"{\"type\":\"add_queue\",\"name\":\"default\",\"guarantee\":4,\"limit\":4,\"fair\":false,\"preempt\":false}",
	"{\"type\":\"submit\",\"name\":\"sort\",\"queue\":\"default\",\"tasks\":2,\"memory\":1,\"local\":[]}",
	"{\"type\":\"heartbeat\",\"name\":\"m1\",\"memory\":4,\"running\":{},\"done\":{}}",
	NULL,
};

static const struct part
	fifo = { .id = "fifo", .title = "heartbeats and FIFO" },
	share = { .id = "share", .title = "fair and capacity scheduling" },
	locality = { .id = "locality", .title = "delay scheduling" },
	preempt = { .id = "preempt", .title = "preemption" },
	recover = { .id = "recover", .title = "lost replies and restarts", .settle_ms = 1, .judge = need_odd_refused };

#define IN(group, function) .part = &(group), .nodes = 1, .play = (function)

static const struct test tests[] = {
	{ .id = "fifo-fit", .title = "tasks fill the machines", .points = 10, IN(fifo, play_fit) },
	{ .id = "fifo-order", .title = "jobs are served in order", .points = 8, IN(fifo, play_fifo) },
	{ .id = "share-fair", .title = "jobs share a queue's memory", .points = 10, IN(share, play_fair) },
	{ .id = "share-capacity", .title = "queues have guarantees and limits", .points = 10, IN(share, play_capacity) },
	{ .id = "share-large", .title = "large tasks do not starve", .points = 8, IN(share, play_large) },
	{ .id = "locality-wait", .title = "a job waits for a local machine", .points = 9, IN(locality, play_delay) },
	{ .id = "locality-remote", .title = "a job does not wait forever", .points = 6, IN(locality, NULL),
		.phases = PHASES(
			{ "full", "the only local machine stays full", .play = play_remote },
			{ "long", "a job's wait grows to 270 heartbeats", .play = wait_for_long, .needs = EXACT_TIME }) },
	{ .id = "preempt-reclaim", .title = "a queue reclaims its guarantee", .points = 10, IN(preempt, play_preempt) },
	{ .id = "preempt-restraint", .title = "no task is killed in vain", .points = 6, IN(preempt, NULL),
		.phases = PHASES(
			{ "no-room", "killing would not make room, or a queue may not preempt", .play = play_restraint },
			{ "large-victims", "each victim is larger than its queue's surplus", .play = spare_large_tasks }) },
	{ .id = "recover-lost", .title = "replies are lost", .points = 6, IN(recover, play_lost) },
	{ .id = "recover-restart", .title = "the scheduler crashes", .points = 6, IN(recover, NULL),
		.limit_ms = 900000,
		.phases = PHASES(
			{ "first-save", "the scheduler crashes while it saves its first queue", .play = crash_in_first_save,
				.needs = EXACT_STEPS | NEEDS_WRITE_CRASH },
			{ "replies", "the scheduler crashes after each reply", .play = play_restart },
			{ "two-saves", "it crashes while it handles each request", .play = crash_between_saves },
			{ "waiting", "it crashes while a job waits for a local machine", .play = restart_while_waiting },
			{ "finished", "it crashes after the report of a finished task", .play = restart_after_completion },
			{ "large", "dozens of jobs, 700 s of silence, and a crash", .play = grow_cluster, .needs = EXACT_TIME }) },
	{ .id = "recover-garbage", .title = "malformed requests are harmless", .points = 3, IN(recover, NULL),
		.day = { .clients = 1, .asks = valid_requests, .garbage = true, .answered = 100 },
		.phases = PHASES(
			{ "requests", "malformed requests arrive between valid ones", .play = day_play },
			{ "rejected", "a machine has room for a job that was rejected",
				.play = submit_invalid_job, .slot = AFTER_JUDGE }) },
	{ STORMS, .points = 8, IN(recover, play_storm), .swarm = { .longest_ms = 1000, .no_backoff = true },
		.phases = PHASES(
			{ "random", "random queues, jobs and heartbeats",
				.play = send_random_requests, .when = is_drawn, .n = RANDOM_REQUESTS },
			{ "victims", "a queue reclaims memory from tasks of several sizes",
				.play = reclaim_from_many, .when = is_drawn, .n = MANY_VICTIMS },
			{ "remote", "a queue reclaims memory, also on remote machines",
				.play = reclaim_in_storm, .when = is_drawn, .n = REMOTE_VICTIMS }) },
	{ 0 },
};

const struct lab lab_scheduler = {
	.id = "scheduler", .title = "cluster scheduling, as in YARN", .stage = 6, .kind = LAB_LINES,
	.tests = tests, .optional = scheduler_expiry_tests, .calls = calls,
	.live_setup = LIVE_SETUP(.shown = { .setup = 4 }, LIVE_EXAMPLES({ "any heartbeat" })),
	.picture = &scheduler_picture, .rules = LESSON_RULES(RULE(RULE_MALFORMED, "input validation"))
};
