#include "scheduler.h"

#include "kit.h"
#include "phase.h"
#include "query.h"
#include "stored_data.h"
#include "storm_clock.h"
#include "swarm.h"
#include "weather.h"

enum { NO_LIMIT = 100, PATIENCE_MS = 200, PAUSE_MS = 20, RANDOM_QUEUES = 3 };

struct yarn_client *yarn_client(struct play *p)
{
	return PLAY_STATE(p, struct yarn_client);
}

struct yarn *yarn_of(struct play *p)
{
	return &yarn_client(p)->yarn;
}

int yarn_between(struct play *p, int least, int most)
{
	return (int)rng_between(play_rng(p), least, most);
}

/* --- requests --- */

bool yarn_is_stormy(struct play *p)
{
	struct yarn_client *s = yarn_client(p);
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
	if (yarn_is_stormy(p)) {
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
	bool is_lost = rng_below(play_rng(p), 100) < yarn_client(p)->loss_percent || yarn_client(p)->discards_next;
	yarn_client(p)->discards_next = false;
	return is_lost ? NULL : op;
}

static void restart_if_due(struct play *p)
{
	if (!yarn_client(p)->restarts)
		return;
	play_kill(p, 0);
	play_start(p, 0);
}

/* n1 crashes before its reply leaves. If it made several saves for the request, only the first survives. */
static bool tear_if_due(struct play *p, const char *body)
{
	if (!yarn_client(p)->tears || !play_supports(p, EXACT_STEPS, "a crash between two saves") ||
		!play_watch_saves(p, lane_bit(0)))
		return false;
	need_answer(p, play_ask(p, 0, "%s", body));
	play_note(p, "n1 crashes while it handles this request, so the client discards the reply");
	play_kill(p, 0);
	if (!play_is_up(p, 0) && play_tear(p, 0))
		yarn_of(p)->suspect = "n1 crashed between two saves. Is its saved state consistent after each of them?";
	play_start(p, 0);
	return true;
}

static void request(struct play *p, const char *body)
{
	tear_if_due(p, body);
	while (!try_request(p, body))
		play_note(p, "the client got no reply, and repeats its request");
	restart_if_due(p);
}

const struct yarn_queue *yarn_add_queue(struct play *p, struct yarn_queue queue)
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

/* Not in alphabetical order, so that sorting by name is not FIFO. */
static const char *job_name(struct play *p, int index)
{
	static const char *const similar[RANDOM_JOBS] = {
		"sort-10", "sort", "sort-1", "20", "2", "Sort", "sort-100", "1", "re-sort", "sort 1", "10", "s",
	}, *const names[RANDOM_JOBS] = {
		"sort", "grep", "train", "join", "scan", "etl", "rank", "crawl", "merge", "audit", "stats", "index",
	};
	if (index >= RANDOM_JOBS)
		return play_text(p, "nightly-report-of-the-data-warehouse-%d", JOBS_MAX - index);
	return yarn_of(p)->has_similar_names ? similar[index] : names[index];
}

void yarn_submit(struct play *p, struct yarn_job job)
{
	struct yarn *y = yarn_of(p);
	const char *local = "";
	assert(y->job_count < JOBS_MAX);
	job.name = job_name(p, y->job_count);
	for (int m = 0; m < MACHINES_MAX; m++)
		if (job.local >> m & 1)
			local = play_text(p, "%s%s\"m%d\"", local, *local ? "," : "", m + 1);
	request(p, play_text(p, "{\"type\":\"submit\",\"name\":\"%s\",\"queue\":\"%s\",\"tasks\":%d,\"memory\":%d,"
		"\"local\":[%s]}", job.name, job.queue->name, job.tasks, job.memory, local));
	y->jobs[y->job_count++] = job;
}

/* --- machines --- */

void yarn_add_machines(struct play *p, int count, int memory)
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
		int count = finished ? j->finished[machine] + j->uncounted[machine] : j->running[machine] + j->orphans[machine];
		if (count)
			members = play_text(p, "%s%s\"%s\":%d", members, *members ? "," : "", j->name, count);
	}
	return members;
}

static void finish_tasks(struct play *p, int *running, int *finished, unsigned percent)
{
	for (int left = *running; left > 0; left--)
		if (rng_below(play_rng(p), 100) < percent)
			--*running, ++*finished;
}

void yarn_heartbeat(struct play *p, int machine, unsigned finish_percent)
{
	struct yarn *y = yarn_of(p);
	const struct op *op;
	for (struct yarn_job *j = y->jobs; j < y->jobs + y->job_count; j++) {
		finish_tasks(p, &j->running[machine], &j->finished[machine], finish_percent);
		finish_tasks(p, &j->orphans[machine], &j->uncounted[machine], finish_percent);
	}
	const char *body = play_text(p, "{\"type\":\"heartbeat\",\"name\":\"m%d\",\"memory\":%d,\"running\":{%s},"
		"\"done\":{%s}}", machine + 1, y->memory[machine], task_counts(p, machine, false),
		task_counts(p, machine, true));
	if (tear_if_due(p, body))
		yarn_lose_reply(y, machine);
	while (!(op = try_request(p, body))) {
		play_note(p, "m%d got no reply, and repeats its heartbeat", machine + 1);
		yarn_lose_reply(y, machine);
	}
	yarn_apply_reply(p, y, machine, op);
	if (json_array_size(json_get(play_answer(p, op), "launch")))
		restart_if_due(p);
	play_for(p, 1);
}

void yarn_rounds(struct play *p, int count, unsigned finish_percent)
{
	while (count--)
		for (int m = 0; m < yarn_of(p)->machine_count; m++)
			yarn_heartbeat(p, m, finish_percent);
}

/* --- random workloads --- */

void yarn_submit_random(struct play *p)
{
	struct yarn *y = yarn_of(p);
	struct yarn_job job = { .queue = &y->queues[yarn_between(p, 0, y->queue_count - 1)] };
	job.tasks = yarn_between(p, 1, 12);
	job.memory = yarn_between(p, 1, (int)swarm_range(p, "memory", 1, 3, 4));
	job.local = yarn_between(p, 0, 1) ? 1u << yarn_between(p, 0, y->machine_count - 1) : 0;
	if (job.local && yarn_between(p, 0, 2) == 0) /* the second machine may be one that never reports */
		job.local |= 1u << (yarn_between(p, 0, 1) ? yarn_between(p, 0, 3) : MACHINES_MAX - 1);
	yarn_submit(p, job);
}

/* The guarantees add up to at most the cluster's memory. */
void yarn_begin_random(struct play *p)
{
	static const char *const usual[RANDOM_QUEUES] = { "prod", "dev", "test" },
		*const similar[RANDOM_QUEUES] = { "prod-eu", "prod", "prod-eu2" };
	const char *const *names = yarn_of(p)->has_similar_names ? similar : usual;
	for (int i = 0; i < 3; i++)
		yarn_add_machines(p, 1, yarn_between(p, 4, 6));
	for (int i = 0, count = yarn_between(p, 1, RANDOM_QUEUES); i < count; i++) {
		struct yarn_queue queue = { .name = names[i], .guarantee = yarn_between(p, 1, 4) };
		queue.limit = yarn_between(p, 0, 2) ? NO_LIMIT : yarn_between(p, 4, 8);
		queue.is_fair = yarn_between(p, 0, 1);
		queue.preempts = yarn_between(p, 0, 1);
		yarn_add_queue(p, queue);
	}
	yarn_submit_random(p);
}

/* The other fields differ from the first request's, so that a scheduler that overwrites the entry gives itself away. */
static void repeat_name(struct play *p)
{
	struct yarn *y = yarn_of(p);
	const struct yarn_job *j = &y->jobs[yarn_between(p, 0, y->job_count - 1)];
	if (yarn_between(p, 0, 2)) {
		request(p, play_text(p, "{\"type\":\"submit\",\"name\":\"%s\",\"queue\":\"%s\",\"tasks\":%d,\"memory\":%d,"
			"\"local\":[]}", j->name, j->queue->name, j->tasks + 5, j->memory));
		y->repeated = j->name;
	} else {
		request(p, play_text(p, "{\"type\":\"add_queue\",\"name\":\"%s\",\"guarantee\":1,\"limit\":4,\"fair\":%s,"
			"\"preempt\":false}", j->queue->name, j->queue->is_fair ? "false" : "true"));
		y->repeated = j->queue->name;
	}
}

void yarn_random_step(struct play *p)
{
	const struct yarn *y = yarn_of(p);
	if (y->job_count < RANDOM_JOBS && yarn_between(p, 1, 6) == 1)
		yarn_submit_random(p);
	else if (yarn_client(p)->repeats_names && yarn_between(p, 1, 12) == 1)
		repeat_name(p);
	else
		yarn_heartbeat(p, yarn_between(p, 0, y->machine_count - 1), (unsigned)swarm_range(p, "finish", 10, 30, 70));
}
