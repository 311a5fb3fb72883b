/* scheduler: a cluster scheduler that assigns tasks in its replies to heartbeats.
 *
 * It follows Vavilapalli et al., "Apache Hadoop YARN" (2013), and Zaharia et al., "Delay Scheduling" (2010). */
#define DLAB_IMPLEMENTATION
#include "dlab.h"
#include "dlab_validate.h"

enum { LOCALITY_DELAY = 5 }; /* heartbeats */
enum { MALFORMED = 12, NOT_FOUND = 20 };

/* A queue, a job or a machine. The lists are in order of arrival. */
struct entry {
	struct entry *next;
	char *name;
	struct dlab_json body; /* of add_queue or submit; of a machine, its running and finished tasks */
	int64_t heard_ms;      /* of a machine: its last heartbeat, or this start */
	/* The rest is for jobs. The counts are valid during a heartbeat. */
	struct entry *queue;
	int64_t wait, running, finished, here, killed;
};

static struct entry *queues, *jobs, *machines;

static void *copy(const void *bytes, size_t size)
{
	void *p = calloc(1, size + 1);
	if (!p)
		abort();
	return memcpy(p, bytes, size);
}

static int64_t number(const struct entry *e, const char *field)
{
	return dlab_int(dlab_get(e->body, field), 0);
}

/* The link that points to the entry, or the null link at the end. */
static struct entry **find(struct entry **list, const char *name)
{
	while (*list && strcmp((*list)->name, name) != 0)
		list = &(*list)->next;
	return list;
}

static struct entry *put(struct dlab *d, struct entry **list, struct dlab_json body)
{
	const char *name = dlab_string(d, dlab_get(body, "name"));
	struct entry **link = find(list, name);
	if (!*link)
		*link = copy(&(struct entry){ .name = copy(name, strlen(name)) }, sizeof **link);
	free((void *)(*link)->body.s);
	(*link)->body = (struct dlab_json){ copy(body.s, body.n), body.n };
	if (list == &jobs)
		(*link)->queue = *find(&queues, dlab_string(d, dlab_get(body, "queue")));
	return *link;
}

/* --- the state is saved before every reply --- */

static void save_list(struct dlab *d, struct dlab_text *state, const char *key, const struct entry *list)
{
	struct dlab_text *all = dlab_array(d);
	for (; list; list = list->next) {
		struct dlab_text *item = dlab_object(d);
		dlab_put(item, "body", list->body);
		dlab_put_int(item, "wait", list->wait);
		dlab_put(all, NULL, dlab_as_json(item));
	}
	dlab_put(state, key, dlab_as_json(all));
}

static void commit(struct dlab *d, const struct dlab_msg *m, struct dlab_text *reply)
{
	struct dlab_text *state = dlab_object(d);
	save_list(d, state, "queues", queues);
	save_list(d, state, "jobs", jobs);
	save_list(d, state, "machines", machines);
	dlab_save(d, "state", dlab_as_json(state));
	dlab_reply(d, m, reply);
}

static void load_list(struct dlab *d, struct dlab_json saved, struct entry **list)
{
	for (struct dlab_json item = { 0 }; dlab_next(saved, &item);)
		put(d, list, dlab_get(item, "body"))->wait = dlab_int(dlab_get(item, "wait"), 0);
	for (struct entry *e = *list; e; e = e->next)
		e->heard_ms = dlab_now(d);
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct dlab_json state = dlab_load(d, "state");
	(void)m, (void)arg;
	load_list(d, dlab_get(state, "queues"), &queues);
	load_list(d, dlab_get(state, "jobs"), &jobs);
	load_list(d, dlab_get(state, "machines"), &machines);
}

/* --- accounting, in GB --- */

struct heartbeat {
	struct dlab *d;
	const char *machine;
	int64_t free;
	struct dlab_json uncounted; /* by job: tasks that finished on this machine while it was expired */
};

static int64_t count(struct dlab_json report, const char *state, const struct entry *job)
{
	return dlab_int(dlab_get(dlab_get(report, state), job->name), 0);
}

static void add_tasks(struct heartbeat *h, struct entry *job, int64_t n)
{
	job->running += n;
	job->here += n;
	h->free -= n * number(job, "memory");
}

/* The report replaces what the scheduler believed, so a task whose launch was lost is pending again. */
static void count_tasks(struct heartbeat *h, struct entry *job, struct dlab_json report)
{
	job->running = job->here = job->killed = 0;
	job->finished = count(report, "done", job) - dlab_int(dlab_get(h->uncounted, job->name), 0);
	add_tasks(h, job, count(report, "running", job));
	for (const struct entry *other = machines; other; other = other->next)
		if (strcmp(other->name, h->machine) != 0) {
			job->running += count(other->body, "running", job);
			job->finished += count(other->body, "done", job) - count(other->body, "uncounted", job);
		}
}

static int64_t job_usage(const struct entry *job)
{
	return job->running * number(job, "memory");
}

static int64_t queue_usage(const struct entry *queue)
{
	int64_t usage = 0;
	for (const struct entry *job = jobs; job; job = job->next)
		usage += job->queue == queue ? job_usage(job) : 0;
	return usage;
}

/* --- choosing the next task: first a queue, then one of its jobs --- */

static bool is_local(const struct heartbeat *h, const struct entry *job)
{
	struct dlab_json name = { 0 };
	bool anywhere = true;
	while (dlab_next(dlab_get(job->body, "local"), &name)) {
		if (strcmp(dlab_string(h->d, name), h->machine) == 0)
			return true;
		anywhere = false;
	}
	return anywhere;
}

/* Delay scheduling: a job passes up remote machines for a while. */
static bool is_eligible(const struct heartbeat *h, const struct entry *job)
{
	return job->running + job->finished < number(job, "tasks") && (is_local(h, job) || job->wait > LOCALITY_DELAY);
}

static struct entry *next_in_queue(const struct heartbeat *h, const struct entry *queue)
{
	bool fair = dlab_bool(dlab_get(queue->body, "fair"));
	struct entry *best = NULL;
	for (struct entry *job = jobs; job; job = job->next)
		if (job->queue == queue && is_eligible(h, job) && (!best || (fair && job_usage(job) < job_usage(best))))
			best = job;
	return best && queue_usage(queue) + number(best, "memory") <= number(queue, "limit") ? best : NULL;
}

static double share(const struct entry *queue)
{
	return (double)queue_usage(queue) / (double)number(queue, "guarantee");
}

/* Ignores whether the task fits: if smaller tasks could overtake it, a large one would starve. */
static struct entry *next_job(const struct heartbeat *h)
{
	struct entry *best = NULL;
	for (const struct entry *queue = queues; queue; queue = queue->next) {
		struct entry *job = next_in_queue(h, queue);
		if (job && (!best || share(queue) < share(best->queue)))
			best = job;
	}
	return best;
}

static bool fits(const struct heartbeat *h, const struct entry *job)
{
	return number(job, "memory") <= h->free;
}

static struct dlab_json fill(struct heartbeat *h)
{
	struct dlab_text *launch = dlab_array(h->d);
	for (struct entry *job = next_job(h); job && fits(h, job); job = next_job(h)) {
		add_tasks(h, job, 1);
		dlab_put_string(launch, NULL, job->name);
		if (is_local(h, job))
			job->wait = 0;
	}
	return dlab_as_json(launch);
}

/* --- preemption --- */

static bool may_preempt(const struct entry *job)
{
	return dlab_bool(dlab_get(job->queue->body, "preempt")) &&
		queue_usage(job->queue) + number(job, "memory") <= number(job->queue, "guarantee");
}

/* The newest job that has a task here, and whose queue can spare it. */
static struct entry *next_victim(void)
{
	struct entry *victim = NULL;
	for (struct entry *job = jobs; job; job = job->next)
		if (job->here > 0 && queue_usage(job->queue) - number(job, "memory") >= number(job->queue, "guarantee"))
			victim = job;
	return victim;
}

/* Makes room for the next task, or kills nothing. */
static struct dlab_json preempt(struct heartbeat *h)
{
	struct dlab_text *kill = dlab_array(h->d);
	const struct entry *job = next_job(h);
	if (!job || !may_preempt(job))
		return dlab_as_json(kill);
	for (struct entry *victim = next_victim(); victim && !fits(h, job); victim = next_victim()) {
		add_tasks(h, victim, -1);
		victim->killed++;
		dlab_put_string(kill, NULL, victim->name);
	}
	if (fits(h, job))
		return dlab_as_json(kill);
	for (struct entry *victim = jobs; victim; victim = victim->next)
		add_tasks(h, victim, victim->killed);
	return dlab_as_json(dlab_array(h->d));
}

/* --- machines that fail (optional part) --- */

static bool has_expired(const struct entry *machine)
{
	return dlab_bool(dlab_get(machine->body, "expired"));
}

/* The new record has no running tasks. */
static void expire(struct dlab *d, const struct entry *machine)
{
	struct dlab_text *record = dlab_object(d);
	dlab_put_string(record, "name", machine->name);
	dlab_put_bool(record, "expired", true);
	dlab_put(record, "done", dlab_get(machine->body, "done"));
	dlab_put(record, "uncounted", dlab_get(machine->body, "uncounted"));
	put(d, &machines, dlab_as_json(record));
}

static void expire_silent_machines(struct dlab *d)
{
	int64_t limit_ms = dlab_int(dlab_get(dlab_config(d), "expiry_ms"), INT64_MAX);
	for (const struct entry *machine = machines; machine; machine = machine->next)
		if (dlab_now(d) - machine->heard_ms > limit_ms)
			expire(d, machine);
}

/* The tasks that an expired machine must kill before it is used again. */
static bool list_orphans(struct dlab_json report, struct dlab_text *kill)
{
	bool any = false;
	for (const struct entry *job = jobs; job; job = job->next)
		for (int64_t n = count(report, "running", job); n > 0; n--, any = true)
			dlab_put_string(kill, NULL, job->name);
	return any;
}

/* What a machine finished while it was expired does not count, because those tasks may have run elsewhere too. */
static struct dlab_json uncounted_tasks(struct dlab *d, const struct entry *machine, struct dlab_json report)
{
	struct dlab_text *tasks = dlab_object(d);
	for (const struct entry *job = jobs; machine && job; job = job->next) {
		int64_t since = has_expired(machine) ? count(report, "done", job) - count(machine->body, "done", job) : 0;
		dlab_put_int(tasks, job->name, count(machine->body, "uncounted", job) + since);
	}
	return dlab_as_json(tasks);
}

/* --- requests. Each may be repeated --- */

static void record_machine(const struct heartbeat *h, struct dlab_json finished)
{
	struct dlab *d = h->d;
	struct dlab_text *machine = dlab_object(d), *running = dlab_object(d);
	for (const struct entry *job = jobs; job; job = job->next) {
		dlab_put_int(running, job->name, job->here);
		dlab_show(d, h->machine, (struct dlab_cell){ .name = job->name, .owner = job->queue->name,
			.text = job->here ? dlab_format(d, "%lld", (long long)job->here) : NULL });
	}
	dlab_put_string(machine, "name", h->machine);
	dlab_put(machine, "running", dlab_as_json(running));
	dlab_put(machine, "done", finished);
	dlab_put(machine, "uncounted", h->uncounted);
	put(d, &machines, dlab_as_json(machine))->heard_ms = dlab_now(d);
}

static void on_heartbeat(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	if (dlab_reject_malformed(d, m, "name:text memory:int running:{int} done:{int}"))
		return;
	expire_silent_machines(d);
	const char *name = dlab_string(d, dlab_get(m->body, "name"));
	const struct entry *machine = *find(&machines, name);
	struct heartbeat h = { d, name, dlab_int(dlab_get(m->body, "memory"), 0), uncounted_tasks(d, machine, m->body) };
	struct dlab_text *reply = dlab_body(d, "heartbeat_ok"), *orphans = dlab_array(d);
	for (struct entry *job = jobs; job; job = job->next) {
		count_tasks(&h, job, m->body);
		job->wait++;
	}
	if (machine && has_expired(machine) && list_orphans(m->body, orphans)) {
		dlab_put(reply, "kill", dlab_as_json(orphans));
		dlab_put(reply, "launch", dlab_as_json(dlab_array(d)));
	} else {
		dlab_put(reply, "kill", preempt(&h));
		dlab_put(reply, "launch", fill(&h));
		record_machine(&h, dlab_get(m->body, "done"));
	}
	commit(d, m, reply);
}

static void add(struct dlab *d, const struct dlab_msg *m, struct entry **list)
{
	if (!*find(list, dlab_string(d, dlab_get(m->body, "name"))))
		put(d, list, m->body);
	commit(d, m, dlab_body(d, dlab_format(d, "%s_ok", m->type)));
}

static void on_add_queue(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	if (dlab_reject_malformed(d, m, "name:text guarantee:int limit:int fair:bool preempt:bool"))
		return;
	if (dlab_int(dlab_get(m->body, "guarantee"), 0) < 1)
		dlab_reply_error(d, m, MALFORMED, "guarantee must be positive");
	else
		add(d, m, &queues);
}

static void on_submit(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	if (dlab_reject_malformed(d, m, "name:text queue:text tasks:int memory:int local:[text]"))
		return;
	if (dlab_int(dlab_get(m->body, "memory"), 0) < 1)
		dlab_reply_error(d, m, MALFORMED, "memory must be positive");
	else if (!*find(&queues, dlab_string(d, dlab_get(m->body, "queue"))))
		dlab_reply_error(d, m, NOT_FOUND, "no such queue");
	else
		add(d, m, &jobs);
}

int main(void)
{
	struct dlab *d = dlab_new();
	dlab_on(d, "init", on_init, NULL);
	dlab_on(d, "add_queue", on_add_queue, NULL);
	dlab_on(d, "submit", on_submit, NULL);
	dlab_on(d, "heartbeat", on_heartbeat, NULL);
	return dlab_run(d);
}
