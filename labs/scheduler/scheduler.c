/* scheduler.c - a cluster scheduler, after YARN's ResourceManager (Vavilapalli et al., 2013).
 *
 * n1 is the scheduler. One client plays the administrator, the users and all machines. */
#include "kit.h"
#include "scheduler_rules.h"
#include "storm.h"
#include "storm_clock.h"
#include "swarm.h"

enum { NO_LIMIT = 100, STORM_MS = 1500, PATIENCE_MS = 200, PAUSE_MS = 20 };

struct state {
	struct yarn yarn;
	int64_t storm_until_ns; /* on the storm clock; 0: every request must be answered */
	unsigned loss_percent;  /* of the replies that the client discards */
	bool restarts;          /* n1 crashes after every reply that changes something */
};

static struct state *state_of(struct play *p)
{
	if (!play_data(p))
		play_set_data(p, arena_zero(play_arena(p), sizeof(struct state)));
	return play_data(p);
}

static struct yarn *yarn_of(struct play *p)
{
	return &state_of(p)->yarn;
}

static int between(struct play *p, int least, int most)
{
	return (int)rng_between(play_rng(p), least, most);
}

/* --- requests --- */

/* Whether the storm still lasts. Ends it when its time is up. */
static bool is_stormy(struct play *p)
{
	struct state *s = state_of(p);
	if (s->storm_until_ns && storm_now(p) >= s->storm_until_ns) {
		s->storm_until_ns = 0;
		play_calm(p);
	}
	return s->storm_until_ns != 0;
}

/* NULL: the reply is lost, or none came during a storm. */
static const struct op *try_request(struct play *p, const char *body)
{
	const struct op *op;
	if (is_stormy(p)) {
		op = play_send_body(p, 0, 0, slice_of(body), PATIENCE_MS);
		play_wait(p, op);
		play_for(p, PAUSE_MS);
		if (!op->answer.n)
			return NULL;
	} else {
		op = play_ask(p, 0, "%s", body);
	}
	need_answer(p, op);
	need_keys(p, op);
	return rng_below(play_rng(p), 100) < state_of(p)->loss_percent ? NULL : op;
}

static void restart_if_due(struct play *p)
{
	if (!state_of(p)->restarts)
		return;
	play_kill(p, 0);
	play_start(p, 0);
}

static void request(struct play *p, const char *body)
{
	while (!try_request(p, body))
		play_note(p, "the client got no reply, and repeats its request");
	restart_if_due(p);
}

static const struct yarn_queue *add_queue(struct play *p, struct yarn_queue queue)
{
	struct yarn *y = yarn_of(p);
	assert(y->queue_count < QUEUES_MAX);
	queue.limit = queue.limit ? queue.limit : NO_LIMIT;
	request(p, play_text(p, "{\"type\":\"add_queue\",\"name\":\"%s\",\"guarantee\":%d,\"limit\":%d,\"fair\":%s,"
		"\"preempt\":%s}", queue.name, queue.guarantee, queue.limit, queue.is_fair ? "true" : "false",
		queue.preempts ? "true" : "false"));
	y->queues[y->queue_count] = queue;
	return &y->queues[y->queue_count++];
}

static void submit(struct play *p, struct yarn_job job)
{
	/* Not in alphabetical order, so that sorting by name is not FIFO. */
	static const char *const names[JOBS_MAX] = {
		"sort", "grep", "train", "join", "scan", "etl", "rank", "crawl", "merge", "audit", "stats", "index",
	};
	struct yarn *y = yarn_of(p);
	const char *local = "";
	assert(y->job_count < JOBS_MAX);
	job.name = names[y->job_count];
	for (int m = 0; m < MACHINES_MAX; m++)
		if (job.local >> m & 1)
			local = play_text(p, "%s%s\"m%d\"", local, *local ? "," : "", m + 1);
	request(p, play_text(p, "{\"type\":\"submit\",\"name\":\"%s\",\"queue\":\"%s\",\"tasks\":%d,\"memory\":%d,"
		"\"local\":[%s]}", job.name, job.queue->name, job.tasks, job.memory, local));
	y->jobs[y->job_count++] = job;
}

#define QUEUE(...) add_queue(p, (struct yarn_queue){ __VA_ARGS__ })
#define JOB(...) submit(p, (struct yarn_job){ __VA_ARGS__ })

/* --- machines --- */

static void add_machines(struct play *p, int count, int memory)
{
	struct yarn *y = yarn_of(p);
	assert(y->machine_count + count <= MACHINES_MAX);
	while (count--)
		y->memory[y->machine_count++] = memory;
}

static const char *task_counts(struct play *p, int machine, bool finished)
{
	const struct yarn *y = yarn_of(p);
	const char *members = "";
	for (const struct yarn_job *j = y->jobs; j < y->jobs + y->job_count; j++) {
		int count = finished ? j->finished[machine] : j->running[machine];
		if (count)
			members = play_text(p, "%s%s\"%s\":%d", members, *members ? "," : "", j->name, count);
	}
	return members;
}

/* Each task on the machine finishes with this probability, and then the machine reports. */
static void heartbeat(struct play *p, int machine, unsigned finish_percent)
{
	struct yarn *y = yarn_of(p);
	const struct op *op;
	for (struct yarn_job *j = y->jobs; j < y->jobs + y->job_count; j++)
		for (int left = j->running[machine]; left > 0; left--)
			if (rng_below(play_rng(p), 100) < finish_percent)
				j->running[machine]--, j->finished[machine]++;
	const char *body = play_text(p, "{\"type\":\"heartbeat\",\"name\":\"m%d\",\"memory\":%d,\"running\":{%s},"
		"\"done\":{%s}}", machine + 1, y->memory[machine], task_counts(p, machine, false),
		task_counts(p, machine, true));
	while (!(op = try_request(p, body))) {
		play_note(p, "m%d got no reply, and repeats its heartbeat", machine + 1);
		yarn_lose_reply(y, machine);
	}
	yarn_apply_reply(p, y, machine, op);
	if (json_array_size(json_get(play_answer(p, op), "launch")))
		restart_if_due(p);
	play_for(p, 1);
}

static void rounds(struct play *p, int count, unsigned finish_percent)
{
	while (count--)
		for (int m = 0; m < yarn_of(p)->machine_count; m++)
			heartbeat(p, m, finish_percent);
}

/* --- one queue --- */

static void play_fit(struct play *p)
{
	add_machines(p, 1, 7);
	add_machines(p, 2, 4);
	const struct yarn_queue *all = QUEUE("default", .guarantee = 15);
	rounds(p, 1, 0);
	JOB(.queue = all, .tasks = 16, .memory = 2);
	rounds(p, 2, 0);
	rounds(p, 6, 50);
	rounds(p, 3, 100);
}

static void play_jobs(struct play *p, bool is_fair)
{
	add_machines(p, 2, 8);
	const struct yarn_queue *all = QUEUE("default", .guarantee = 16, .is_fair = is_fair);
	JOB(.queue = all, .tasks = 12, .memory = 3);
	JOB(.queue = all, .tasks = 20, .memory = 1);
	for (int i = 0; i < 3; i++) {
		rounds(p, 3, 40);
		JOB(.queue = all, .tasks = 6, .memory = between(p, 1, 4));
	}
	rounds(p, 10, 60);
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
	add_machines(p, 3, 4);
	const struct yarn_queue *dev = QUEUE("dev", .guarantee = 3), *prod = QUEUE("prod", .guarantee = 7),
		*test = QUEUE("test", .guarantee = 2, .limit = 3);
	JOB(.queue = test, .tasks = 12, .memory = 2);
	rounds(p, 1, 0);
	JOB(.queue = dev, .tasks = 60, .memory = 1);
	rounds(p, 2, 30);
	JOB(.queue = prod, .tasks = 25, .memory = 1);
	JOB(.queue = test, .tasks = 12, .memory = 1);
	rounds(p, 12, 50);
}

static void play_large(struct play *p)
{
	add_machines(p, 2, 6);
	const struct yarn_queue *dev = QUEUE("dev", .guarantee = 4), *prod = QUEUE("prod", .guarantee = 8);
	JOB(.queue = dev, .tasks = 80, .memory = 1);
	rounds(p, 1, 0);
	JOB(.queue = prod, .tasks = 3, .memory = 5);
	rounds(p, 12, 30);
}

/* --- locality --- */

static void play_delay(struct play *p)
{
	add_machines(p, 4, 2);
	const struct yarn_queue *all = QUEUE("default", .guarantee = 8);
	rounds(p, 2, 0);
	JOB(.queue = all, .tasks = 14, .memory = 1, .local = 1 << 3);
	JOB(.queue = all, .tasks = 8, .memory = 1, .local = 1 << 0 | 1 << 2);
	JOB(.queue = all, .tasks = 12, .memory = 1);
	rounds(p, 8, 100);
}

/* The only local machine stays full. */
static void play_remote(struct play *p)
{
	add_machines(p, 3, 2);
	JOB(.queue = QUEUE("default", .guarantee = 6), .tasks = 12, .memory = 1, .local = 1);
	heartbeat(p, 0, 0);
	for (int i = 0; i < 12; i++)
		heartbeat(p, 1 + i % 2, 100);
}

/* --- preemption --- */

static void need_guarantee(struct play *p, const struct yarn_queue *q)
{
	rounds(p, 6, 0);
	int usage = yarn_queue_usage(yarn_of(p), q);
	if (usage < q->guarantee)
		FAIL(p, .kind = FINDING_LIVENESS, .rule = "no starvation: a queue with preempt gets its guarantee",
			.expected = play_text(p, "%s has %d GB after six heartbeats of each machine", q->name, q->guarantee),
			.seen = play_text(p, "it has %d GB, while other queues exceed their guarantees", usage), .nodes = lane_bit(0),
			.hint = "no task finishes in this test. Does the scheduler kill tasks to make room for the waiting queue?");
}

static void play_preempt(struct play *p)
{
	add_machines(p, 3, 4);
	const struct yarn_queue *test = QUEUE("test", .guarantee = 2), *dev = QUEUE("dev", .guarantee = 2),
		*prod = QUEUE("prod", .guarantee = 6, .preempts = true);
	JOB(.queue = test, .tasks = 1, .memory = 1);
	JOB(.queue = dev, .tasks = 11, .memory = 1);
	JOB(.queue = test, .tasks = 1, .memory = 1);
	rounds(p, 1, 0);
	JOB(.queue = prod, .tasks = 5, .memory = 2);
	need_guarantee(p, prod);
	rounds(p, 4, 100);
}

/* On m1, dev cannot spare enough for prod's task. test is below its guarantee too, but does not preempt. */
static void play_restraint(struct play *p)
{
	add_machines(p, 2, 4);
	const struct yarn_queue *prod = QUEUE("prod", .guarantee = 3, .preempts = true), *dev = QUEUE("dev", .guarantee = 2),
		*test = QUEUE("test", .guarantee = 3);
	JOB(.queue = dev, .tasks = 4, .memory = 1);
	heartbeat(p, 0, 0);
	JOB(.queue = prod, .tasks = 1, .memory = 3);
	heartbeat(p, 0, 0);
	JOB(.queue = dev, .tasks = 1, .memory = 1);
	heartbeat(p, 1, 0);
	JOB(.queue = test, .tasks = 3, .memory = 1);
	rounds(p, 3, 0);
}

/* --- faults --- */

static void submit_random(struct play *p)
{
	struct yarn *y = yarn_of(p);
	struct yarn_job job = { .queue = &y->queues[between(p, 0, y->queue_count - 1)] };
	job.tasks = between(p, 1, 12);
	job.memory = between(p, 1, (int)swarm_range(p, "memory", 1, 3, 4));
	job.local = between(p, 0, 1) ? 1u << between(p, 0, y->machine_count - 1) : 0;
	submit(p, job);
}

/* The guarantees add up to at most the cluster's memory. */
static void begin_random(struct play *p)
{
	static const char *const names[QUEUES_MAX] = { "prod", "dev", "test" };
	for (int i = 0; i < 3; i++)
		add_machines(p, 1, between(p, 4, 6));
	for (int i = 0, count = between(p, 1, QUEUES_MAX); i < count; i++) {
		struct yarn_queue queue = { .name = names[i], .guarantee = between(p, 1, 4) };
		queue.limit = between(p, 0, 2) ? NO_LIMIT : between(p, 4, 8);
		queue.is_fair = between(p, 0, 1);
		queue.preempts = between(p, 0, 1);
		add_queue(p, queue);
	}
	submit_random(p);
}

static void random_step(struct play *p)
{
	if (yarn_of(p)->job_count < JOBS_MAX && between(p, 1, 6) == 1)
		submit_random(p);
	else
		heartbeat(p, between(p, 0, yarn_of(p)->machine_count - 1), (unsigned)swarm_range(p, "finish", 10, 30, 70));
}

static void play_lost(struct play *p)
{
	state_of(p)->loss_percent = 30;
	begin_random(p);
	for (int i = 0; i < 80; i++)
		random_step(p);
}

static void play_restart(struct play *p)
{
	add_machines(p, 2, 2);
	state_of(p)->restarts = true;
	JOB(.queue = QUEUE("default", .guarantee = 4), .tasks = 3, .memory = 1);
	rounds(p, 1, 0);
	rounds(p, 2, 100);
}

static void play_storm(struct play *p)
{
	state_of(p)->loss_percent = swarm_option(p, "lost replies") ? 15 : 0;
	storm_begin(p, STORM, STORM_MS, NULL);
	state_of(p)->storm_until_ns = storm_now(p) + STORM_MS * NS_PER_MS;
	begin_random(p);
	while (is_stormy(p))
		random_step(p);
	for (int i = 0; i < 20; i++)
		random_step(p);
}

/* --- tables --- */

static const struct call calls[] = {
	{ "add_queue {name:text guarantee:int limit:int fair:bool preempt:bool}", "add_queue_ok {}", "defines a queue", NULL },
	{ "submit {name:text queue:text tasks:int memory:int local:[text]}", "submit_ok {}", "adds a job to a queue",
		NULL },
	{ "heartbeat {name:text memory:int running:{int} done:{int}}", "heartbeat_ok {launch:[text] kill?:[text]}",
		"reports a machine's tasks, and asks for more", NULL },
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
	{ .id = "locality-remote", .title = "a job does not wait forever", .points = 6, IN(locality, play_remote) },
	{ .id = "preempt-reclaim", .title = "a queue reclaims its guarantee", .points = 10, IN(preempt, play_preempt) },
	{ .id = "preempt-restraint", .title = "no task is killed in vain", .points = 6, IN(preempt, play_restraint) },
	{ .id = "recover-lost", .title = "replies are lost", .points = 6, IN(recover, play_lost) },
	{ .id = "recover-restart", .title = "the scheduler crashes", .points = 6, IN(recover, play_restart) },
	{ .id = "recover-garbage", .title = "malformed requests are harmless", .points = 3, IN(recover, NULL),
		.day = { .clients = 1, .asks = valid_requests, .garbage = true, .answered = 100 } },
	{ STORMS, .points = 8, IN(recover, play_storm), .swarm = { .longest_ms = 1000, .no_backoff = true } },
	{ 0 },
};

const struct lab lab_scheduler = {
	.id = "scheduler", .title = "cluster scheduling, as in YARN", .stage = 6, .kind = LAB_LINES,
	.tests = tests, .calls = calls, .docker = true,
};
