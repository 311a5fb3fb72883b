#include "scheduler.h"

#include "kit.h"
#include "query.h"
#include "suspects.h"

/* A heartbeat whose reply is being checked. */
struct decision {
	struct play *p;
	struct yarn *y;
	int machine;
	const struct op *op;
};

/* --- accounting --- */

static int sum(const int per_machine[MACHINES_MAX])
{
	int total = 0;
	for (int m = 0; m < MACHINES_MAX; m++)
		total += per_machine[m];
	return total;
}

static int pending(const struct yarn_job *j)
{
	return j->tasks - sum(j->running) - sum(j->finished);
}

static int job_usage(const struct yarn_job *j)
{
	return sum(j->running) * j->memory;
}

int yarn_queue_usage(const struct yarn *y, const struct yarn_queue *q)
{
	int usage = 0;
	for (const struct yarn_job *j = y->jobs; j < y->jobs + y->job_count; j++)
		usage += j->queue == q ? job_usage(j) : 0;
	return usage;
}

static int free_memory(const struct decision *d)
{
	int room = d->y->memory[d->machine];
	for (const struct yarn_job *j = d->y->jobs; j < d->y->jobs + d->y->job_count; j++)
		room -= j->running[d->machine] * j->memory;
	return room;
}

static bool is_local(const struct yarn_job *j, int machine)
{
	return !j->local || (j->local >> machine & 1);
}

/* The job cannot pass up this machine. Both checks of the delay allow for an error of one heartbeat. */
static bool is_eligible(const struct decision *d, const struct yarn_job *j)
{
	return pending(j) > 0 && (is_local(j, d->machine) || j->least_wait > LOCALITY_DELAY + 1);
}

static bool may_use_machine(const struct decision *d, const struct yarn_job *j)
{
	return is_local(j, d->machine) || j->most_wait >= LOCALITY_DELAY;
}

static bool exceeds_limit(const struct decision *d, const struct yarn_job *j)
{
	return yarn_queue_usage(d->y, j->queue) + j->memory > j->queue->limit;
}

/* A job of the same queue that must be served before this one, or NULL. */
static const struct yarn_job *job_ahead(const struct decision *d, const struct yarn_job *j)
{
	for (const struct yarn_job *other = d->y->jobs; other < d->y->jobs + d->y->job_count; other++)
		if (other->queue == j->queue && is_eligible(d, other) &&
			(j->queue->is_fair ? job_usage(other) < job_usage(j) : other < j))
			return other;
	return NULL;
}

/* With some way to break ties and to count the waits, this job is the next of its queue. */
static bool may_lead_queue(const struct decision *d, const struct yarn_job *j)
{
	return pending(j) > 0 && may_use_machine(d, j) && !job_ahead(d, j);
}

/* An eligible job that may lead the queue; NULL if it has none, or if its limit may block the one that comes next. */
static const struct yarn_job *waiting_job(const struct decision *d, const struct yarn_queue *q)
{
	const struct yarn_job *found = NULL;
	for (const struct yarn_job *j = d->y->jobs; j < d->y->jobs + d->y->job_count; j++) {
		if (j->queue != q || !may_lead_queue(d, j))
			continue;
		if (exceeds_limit(d, j))
			return NULL;
		if (!found && is_eligible(d, j))
			found = j;
	}
	return found;
}

/* The waiting job of a queue that must be served before this one, or NULL. */
static const struct yarn_job *queue_ahead(const struct decision *d, const struct yarn_queue *own)
{
	int usage = yarn_queue_usage(d->y, own);
	for (const struct yarn_queue *q = d->y->queues; q < d->y->queues + d->y->queue_count; q++) {
		const struct yarn_job *waiting = waiting_job(d, q);
		if (waiting && yarn_queue_usage(d->y, q) * own->guarantee < usage * q->guarantee)
			return waiting;
	}
	return NULL;
}

/* A wrong first decision after a restart breaks the rule on what survives. In a storm, that may be a coincidence. */
static void add_restart(const struct decision *d, struct finding *f)
{
	uint64_t restart = blamed_crash(d->p, ANY_LANE, d->y->decided + 1, d->op->call_seq);
	if (!restart)
		return;
	if (!play_test(d->p)->storms) /* only the tests with expiry have a config */
		f->lesson_rule = play_test(d->p)->config ? RULE_EXPIRY_RESTART : RULE_WORK_PRESERVING_RESTART;
	finding_add_claim(f, (struct finding_claim)CLAIM(restart, "crashed"));
}

[[noreturn]] static void fail_decision(const struct decision *d, struct finding f)
{
	f.subject = (struct finding_subject)SUBJECT("machine", play_text(d->p, "m%d", d->machine + 1), d->op->call_seq);
	add_restart(d, &f);
	f.seen = play_text(d->p, "on m%d, %s, in the reply at %s", d->machine + 1, f.seen,
		say_time(d->p, d->op->return_ns));
	if (d->y->suspect)
		f.hint = play_text(d->p, "%s If so: %s", d->y->suspect, f.hint);
	else if (d->y->repeated)
		f.hint = play_text(d->p, "%s Also, a request repeated the name %s. Did that change anything?", f.hint,
			d->y->repeated);
	if (d->y->has_similar_names)
		f.hint = play_text(d->p, "%s (In this run, some names are numbers, or begin with another name.)", f.hint);
	(play_fail_ops)(d->p, OPS(d->op), f);
}

#define DECIDED(d, says) CLAIM_WRONG((d)->op->return_seq, says)
#define FAIL_DECISION(d, ...) (CHECK_HERE((d)->p), fail_decision((d), (struct finding){ __VA_ARGS__ }))

static struct yarn_job *named_job(const struct decision *d, const json_t *name)
{
	for (int i = 0; json_is_string(name) && i < d->y->job_count; i++)
		if (strcmp(d->y->jobs[i].name, json_string_value(name)) == 0)
			return &d->y->jobs[i];
	FAIL_DECISION(d, .rule = "a reply names submitted jobs", .expected = "a job's name for each task",
		.seen = json_is_string(name) ? play_text(d->p, "a task belongs to the unknown job \"%s\"",
			play_quote(d->p, slice_of(json_string_value(name)))) : "a job's name is not a string",
		.kind = FINDING_OTHER, .hint = "launch and kill are lists of job names, one for each task",
		.lesson_rule = RULE_NO_TASK_TWICE, .claims = { DECIDED(d, "named an unknown job") });
}

/* --- launches --- */

/* Call this only for a reply without kills. */
static void note_abandoned_preemption(const struct decision *d)
{
	const struct yarn_job *end = d->y->jobs + d->y->job_count;
	bool has_victim = false;
	for (const struct yarn_job *j = d->y->jobs; j < end; j++)
		has_victim |= j->running[d->machine] && yarn_queue_usage(d->y, j->queue) - j->memory >= j->queue->guarantee;
	for (const struct yarn_job *j = d->y->jobs; has_victim && j < end; j++)
		if (j->queue->preempts && pending(j) > 0 && j->memory > free_memory(d) &&
			yarn_queue_usage(d->y, j->queue) + j->memory <= j->queue->guarantee)
			d->y->left_waiting[d->machine] = j;
}

/* The scheduler has counted too few tasks on this machine. It may have subtracted victims that it did not kill. */
static const char *ask_about_victims(const struct decision *d, int machine, const char *hint)
{
	const struct yarn_job *waiting = d->y->left_waiting[machine];
	return !waiting ? hint : play_text(d->p, "at the latest heartbeat of m%d, a task of %s was within its queue's "
		"guarantee and did not fit, and nothing was killed. If the scheduler abandons a preemption, does it count the "
		"victims as running again? If so: %s", machine + 1, waiting->name, hint);
}

/* The same, for the first such machine that runs a task of the job's queue. */
static const char *ask_about_queue_victims(const struct decision *d, const struct yarn_job *j, const char *hint)
{
	for (int machine = 0; machine < d->y->machine_count; machine++)
		for (const struct yarn_job *other = d->y->jobs; other < d->y->jobs + d->y->job_count; other++)
			if (d->y->left_waiting[machine] && other->queue == j->queue && other->running[machine])
				return ask_about_victims(d, machine, hint);
	return hint;
}

/* Some of the job's tasks have finished on a machine that has expired since. */
static bool has_expired_tasks(const struct decision *d, const struct yarn_job *j)
{
	for (int m = 0; m < MACHINES_MAX; m++)
		if ((d->y->expired >> m & 1) && j->finished[m])
			return true;
	return false;
}

static void check_resources(const struct decision *d, const struct yarn_job *j)
{
	int memory = d->y->memory[d->machine], usage = yarn_queue_usage(d->y, j->queue) + j->memory;
	if (j->memory > free_memory(d))
		FAIL_DECISION(d, .kind = FINDING_SAFETY, .rule = "no machine is overcommitted",
			.expected = play_text(d->p, "tasks of at most %d GB on this machine", memory),
			.seen = play_text(d->p, "a task of %s brings the total to %d GB", j->name,
				memory - free_memory(d) + j->memory),
			.hint = ask_about_victims(d, d->machine,
				"does the free memory account for the running tasks, and for those earlier in this reply?"),
			.lesson_rule = RULE_NO_OVERCOMMIT, .claims = { DECIDED(d, "overcommitted it") });
	if (pending(j) <= 0)
		FAIL_DECISION(d, .kind = FINDING_SAFETY, .rule = "no task runs twice",
			.expected = play_text(d->p, "%d task%s of %s in all", j->tasks, j->tasks == 1 ? "" : "s", j->name),
			.seen = play_text(d->p, "another is launched, although %d run and %d have finished", sum(j->running),
				sum(j->finished)),
			.hint = ask_about_queue_victims(d, j,
				"does the scheduler remember the launches and reports of every machine?"),
			.lesson_rule = j->name == d->y->repeated ? RULE_IDEMPOTENCE : has_expired_tasks(d, j) ? RULE_EXPIRY :
			RULE_NO_TASK_TWICE,
			.claims = { DECIDED(d, "launched a surplus task") });
	if (usage > j->queue->limit)
		FAIL_DECISION(d, .kind = FINDING_SAFETY, .rule = "a queue stays within its limit",
			.expected = play_text(d->p, "at most %d GB for %s", j->queue->limit, j->queue->name),
			.seen = play_text(d->p, "a task of %s brings it to %d GB", j->name, usage),
			.hint = ask_about_queue_victims(d, j,
				"does the check of the limit include the new task, and the queue's tasks on all machines?"),
			.lesson_rule = RULE_LIMIT, .claims = { DECIDED(d, "exceeded a queue's limit") });
}

/* The job was passed over. If only its wait makes it eligible, that may be miscounted, or lost in a restart. */
static const char *ask_about_wait(const struct decision *d, const struct yarn_job *j, const char *hint)
{
	const struct history *h = play_history(d->p);
	uint64_t kill = last_event(d->p, EVENT_KILL, LANE_NONE, LANE_NONE, d->op->call_seq);
	int since_restart = 0;
	for (size_t i = history_count(h); i-- > 0 && since_restart <= LOCALITY_DELAY + 1;)
		since_restart += history_at(h, i)->call_seq > kill && history_at(h, i)->status == OP_OK &&
			op_is(history_at(h, i), "heartbeat");
	if (!is_local(j, d->machine) && j->wait_without_task && j->least_wait - j->wait_without_task <= LOCALITY_DELAY + 1)
		hint = play_text(d->p, "%s had no pending task at %d of the %d heartbeats since its submission or last local "
			"launch. Does its wait grow at those too? If so: %s", j->name, j->wait_without_task, j->least_wait, hint);
	if (!kill || is_local(j, d->machine) || since_restart > LOCALITY_DELAY + 1)
		return hint;
	return play_text(d->p, "%s has waited for %d heartbeats, only %d of them since the scheduler restarted. Does it "
		"save the waits at every heartbeat, also one that changes nothing else? If so: %s", j->name, j->least_wait,
		since_restart, hint);
}

static void check_queue_order(const struct decision *d, const struct yarn_job *j)
{
	const struct yarn_job *waiting = queue_ahead(d, j->queue);
	if (!waiting)
		return;
	const struct yarn_queue *q = waiting->queue;
	FAIL_DECISION(d, .rule = "no starvation: the queue with the lowest usage / guarantee goes first",
		.expected = play_text(d->p, "%s, which uses %d GB of its guaranteed %d, is served first: %s is waiting",
			q->name, yarn_queue_usage(d->y, q), q->guarantee, waiting->name), .kind = FINDING_OTHER,
		.seen = play_text(d->p, "a task goes to %s in %s, which already uses %d of %d", j->name, j->queue->name,
			yarn_queue_usage(d->y, j->queue), j->queue->guarantee),
		.hint = ask_about_wait(d, waiting, waiting->memory > free_memory(d) ?
			"the waiting task does not fit yet. If smaller tasks take every gap, when will it?" :
			"does the scheduler compare the queues' usage / guarantee without rounding, again before each task? Does "
			"it skip a queue only if its next task would exceed the limit?"),
		.lesson_rule = waiting->memory > free_memory(d) ? RULE_RESERVATION : RULE_CAPACITY,
		.claims = { DECIDED(d, play_text(d->p, "passed over %s", q->name)) });
}

static void check_job_order(const struct decision *d, const struct yarn_job *j)
{
	const struct yarn_job *other = job_ahead(d, j);
	if (other && !j->queue->is_fair)
		FAIL_DECISION(d, .rule = "FIFO: the oldest job of a queue goes first", .kind = FINDING_OTHER,
			.expected = play_text(d->p, "%s is served first: it is older, and has a pending task", other->name),
			.seen = play_text(d->p, "a task goes to %s", j->name),
			.hint = ask_about_wait(d, other, other->memory > free_memory(d) ?
				"the older job's task does not fit yet. Is the job skipped for that reason?" :
				"why did the scheduler pass over the older job? Are the jobs in order of submission? Has the scheduler "
				"miscounted the older job's tasks or its wait?"),
			.lesson_rule = other->memory > free_memory(d) ? RULE_RESERVATION : RULE_FIFO,
			.claims = { DECIDED(d, play_text(d->p, "passed over %s", other->name)) });
	if (other)
		FAIL_DECISION(d, .rule = "fairness: the job with the least memory goes first", .kind = FINDING_OTHER,
			.expected = play_text(d->p, "%s is served first: it uses %d GB", other->name, job_usage(other)),
			.seen = play_text(d->p, "a task goes to %s, which already uses %d GB", j->name, job_usage(j)),
			.hint = ask_about_wait(d, other,
				"does the scheduler compare memory, not the number of tasks, again before each task? Does it count the "
				"tasks on all machines?"),
			.lesson_rule = other->memory > free_memory(d) ? RULE_RESERVATION : RULE_FAIRNESS,
			.claims = { DECIDED(d, play_text(d->p, "passed over %s", other->name)) });
}

/* Some job has its input on a machine whose name begins with this one's, such as m10 for m1. */
static bool has_longer_namesake(const struct decision *d)
{
	const char *name = play_text(d->p, "m%d", d->machine + 1);
	FOR_OPS(op, d->p, "submit") {
		const json_t *local = json_get(play_json(d->p, op->request), "local");
		for (size_t i = 0; i < json_array_size(local); i++) {
			const json_t *other = json_array_get(local, i);
			if (json_string_length(other) > strlen(name) && strncmp(json_string_value(other), name, strlen(name)) == 0)
				return true;
		}
	}
	return false;
}

static void launch(const struct decision *d, struct yarn_job *j)
{
	check_resources(d, j);
	if (!may_use_machine(d, j))
		FAIL_DECISION(d, .rule = "locality: a job waits for a machine that has its input", .kind = FINDING_OTHER,
			.expected = play_text(d->p, "%s passes up other machines for %d heartbeats", j->name, LOCALITY_DELAY),
			.seen = play_text(d->p, "it gets a remote task after %d", j->most_wait),
			.hint = play_text(d->p, "does the job's wait begin at its submission, and again at each local launch?"
				IF_RESTART(" Is it saved after the launch?") "%s",
				has_longer_namesake(d) ? " A machine is local only if its whole name is in `local`" : ""),
			.lesson_rule = j->name == d->y->repeated ? RULE_IDEMPOTENCE : RULE_DELAY,
			.claims = { DECIDED(d, "gave it a remote task") });
	check_queue_order(d, j);
	check_job_order(d, j);
	j->running[d->machine]++;
	if (is_local(j, d->machine))
		j->least_wait = j->most_wait = j->wait_without_task = 0;
}

static const char *why_idle(const struct decision *d, const struct yarn_job *next)
{
	const char *hint = !is_local(next, d->machine) ? play_text(d->p, "this job's delay is over, after %d heartbeats. "
		"Does it ever accept a remote machine, and keep doing so until its next local launch? Is a task pending "
		"again if its launch was lost?", next->least_wait) :
		"why did the scheduler pass over this task? Does the scheduler fill the machine, even beyond a queue's "
		"guarantee? Is a task pending again if it was killed, or if its launch was lost?";
	for (const struct yarn_job *j = d->y->jobs; j < d->y->jobs + d->y->job_count; j++)
		if (pending(j) > 0 && (j->memory > free_memory(d) || exceeds_limit(d, j)))
			return play_text(d->p,
				"a task of %s %s. Does the scheduler stop for a task that is not the next one? If not: %s",
				j->name, exceeds_limit(d, j) ? "would exceed its queue's limit" : "does not fit", hint);
	return hint;
}

/* The rule by which the job has a task that must be launched here. */
static int rule_of_idling(const struct decision *d, const struct yarn_job *j)
{
	if (pending(j) <= sum(j->uncounted))
		return RULE_RETURN;
	if (pending(j) <= sum(j->orphans))
		return RULE_EXPIRY;
	if (d->y->lost_reply >> d->machine & 1)
		return RULE_REPORTS;
	return is_local(j, d->machine) ? RULE_WORK_CONSERVATION : RULE_BOUNDED_WAIT;
}

/* Memory may stay free only for a task that does not fit, and that the scheduler may have chosen as the next. */
static void check_work_conservation(const struct decision *d)
{
	for (const struct yarn_job *j = d->y->jobs; j < d->y->jobs + d->y->job_count; j++)
		if (j->memory > free_memory(d) && may_lead_queue(d, j) && !exceeds_limit(d, j) && !queue_ahead(d, j->queue))
			return;
	for (const struct yarn_queue *q = d->y->queues; q < d->y->queues + d->y->queue_count; q++) {
		const struct yarn_job *j = waiting_job(d, q);
		if (j && !queue_ahead(d, q))
			FAIL_DECISION(d, .kind = FINDING_LIVENESS,
				.rule = "work conservation: no memory is idle while a task can use it",
				.expected = play_text(d->p, "another launch: %s has %d task%s of %d GB pending", j->name,
					pending(j), pending(j) == 1 ? "" : "s", j->memory),
				.seen = play_text(d->p, "%d GB stay free", free_memory(d)),
				.hint = ask_about_wait(d, j, why_idle(d, j)),
				.lesson_rule = rule_of_idling(d, j),
				.claims = { DECIDED(d, play_text(d->p, "left %d GB idle", free_memory(d))) });
	}
}

/* --- preemption --- */

static void kill_task(const struct decision *d, struct yarn_job *j)
{
	if (j->running[d->machine] == 0)
		FAIL_DECISION(d, .rule = "only a running task is killed", .kind = FINDING_OTHER,
			.expected = "kills of tasks that this heartbeat reported",
			.seen = play_text(d->p, "no task of %s is left to kill", j->name),
			.hint = "does the scheduler choose its victims on the machine that sent the heartbeat?",
			.lesson_rule = RULE_VICTIMS, .claims = { DECIDED(d, "killed a task it lacks") });
	j->running[d->machine]--;
	if (yarn_queue_usage(d->y, j->queue) < j->queue->guarantee)
		FAIL_DECISION(d, .kind = FINDING_SAFETY, .rule = "preemption never takes a queue below its guarantee",
			.expected = play_text(d->p, "%s keeps %d GB", j->queue->name, j->queue->guarantee),
			.seen = play_text(d->p, "killing a task of %s leaves it %d GB", j->name, yarn_queue_usage(d->y, j->queue)),
			.hint = "does the victim's queue still have its guarantee after this kill and the earlier ones?",
			.lesson_rule = RULE_VICTIMS_KEEP_GUARANTEE, .claims = { DECIDED(d, "killed a guaranteed task") });
}

static bool may_preempt(const struct yarn *y)
{
	for (const struct yarn_job *j = y->jobs; j < y->jobs + y->job_count; j++)
		if (j->queue->preempts && pending(j) > 0 && yarn_queue_usage(y, j->queue) + j->memory <= j->queue->guarantee)
			return true;
	return false;
}

/* Returns the memory of the largest victim. */
static int kill_tasks(const struct decision *d, const json_t *names)
{
	int largest = 0;
	if (json_array_size(names) && !may_preempt(d->y))
		FAIL_DECISION(d, .rule = "preemption only restores a guarantee", .kind = FINDING_OTHER,
			.expected = "no kill, because no queue with preempt has a pending task within its guarantee",
			.seen = "a task is killed",
			.hint = "does the waiting queue have preempt? Would the task exceed its guarantee?",
			.lesson_rule = RULE_ONLY_FOR_GUARANTEE, .claims = { DECIDED(d, "killed for no guarantee") });
	for (size_t i = 0; i < json_array_size(names); i++) {
		struct yarn_job *j = named_job(d, json_array_get(names, i));
		kill_task(d, j);
		largest = j->memory > largest ? j->memory : largest;
	}
	return largest;
}

/* `needed` is the memory of the launches up to the last one that could be for a guarantee, and `room` what would have
 * been free without the largest victim. */
static void check_kills_needed(const struct decision *d, int largest_victim, int needed, int room)
{
	if (free_memory(d) >= largest_victim)
		FAIL_DECISION(d, .rule = "preemption kills no more than it needs", .expected = "launches that need each kill",
			.kind = FINDING_OTHER,
			.seen = play_text(d->p, "%d GB stay free, enough for any of the victims", free_memory(d)),
			.hint = "does the scheduler stop killing when the task fits? Does it kill nothing if the task cannot fit?",
			.lesson_rule = RULE_NO_KILL_IN_VAIN, .claims = { DECIDED(d, "killed too many tasks") });
	if (!may_preempt(d->y) && needed <= room)
		FAIL_DECISION(d, .rule = "preemption kills no more than it needs", .kind = FINDING_OTHER,
			.expected = "kills only to restore a guarantee",
			.seen = play_text(d->p, "that takes %d GB, and %d GB were free without one of the kills", needed, room),
			.hint = "does the scheduler stop killing when the task fits? Does it kill although the task already fits?",
			.lesson_rule = RULE_NO_KILL_IN_VAIN, .claims = { DECIDED(d, "killed too many tasks") });
}

/* The least memory that the queue's tasks on this machine give up, if they are killed in any order while it can spare
 * them. */
static int sure_to_free(const struct decision *d, const struct yarn_queue *q)
{
	int spare = yarn_queue_usage(d->y, q) - q->guarantee, here = 0, largest = 0, count = 0;
	for (const struct yarn_job *j = d->y->jobs; j < d->y->jobs + d->y->job_count; j++)
		if (j->queue == q && j->running[d->machine]) {
			here += j->running[d->machine] * j->memory;
			count += j->running[d->machine];
			largest = j->memory > largest ? j->memory : largest;
		}
	if (here <= spare)
		return here;
	if (spare < largest || !here)
		return 0;
	return here == count * largest ? spare / largest * largest : spare - largest + 1;
}

/* The job that is next however ties are broken and waits are counted; or NULL. */
static const struct yarn_job *only_next_job(const struct decision *d)
{
	const struct yarn_job *next = NULL;
	for (const struct yarn_job *j = d->y->jobs; j < d->y->jobs + d->y->job_count; j++) {
		if (!may_lead_queue(d, j) || exceeds_limit(d, j) || queue_ahead(d, j->queue))
			continue;
		if (next)
			return NULL;
		next = j;
	}
	return next && waiting_job(d, next->queue) == next ? next : NULL;
}

const struct yarn_job *yarn_owed_room(struct play *p, struct yarn *y)
{
	for (int machine = 0; machine < y->machine_count; machine++) {
		const struct decision d = { p, y, machine, NULL };
		const struct yarn_job *j = only_next_job(&d);
		if (!j || !j->queue->preempts || yarn_queue_usage(y, j->queue) + j->memory > j->queue->guarantee)
			continue;
		int room = free_memory(&d);
		for (int i = 0; i < y->queue_count; i++)
			room += sure_to_free(&d, &y->queues[i]);
		if (room >= j->memory)
			return j;
	}
	return NULL;
}

/* --- expired machines --- */

void yarn_expire(struct yarn *y, int machine)
{
	y->expired |= 1u << machine;
	for (struct yarn_job *j = y->jobs; j < y->jobs + y->job_count; j++) {
		j->orphans[machine] += j->running[machine];
		j->running[machine] = 0;
	}
}

static int count_orphans(const struct decision *d)
{
	int orphans = 0;
	for (int i = 0; i < d->y->job_count; i++)
		orphans += d->y->jobs[i].orphans[d->machine];
	return orphans;
}

static void kill_orphans(const struct decision *d, const json_t *reply)
{
	const json_t *names = json_get(reply, "kill");
	int orphans = count_orphans(d);
	for (size_t i = 0; i < json_array_size(names); i++) {
		int *left = &named_job(d, json_array_get(names, i))->orphans[d->machine];
		*left -= *left > 0;
	}
	if (count_orphans(d) || json_array_size(names) != (size_t)orphans || json_array_size(json_get(reply, "launch")))
		FAIL_DECISION(d, .kind = FINDING_SAFETY, .rule = "an expired machine is emptied before it is used again",
			.expected = play_text(d->p, "a kill for each of the %d tasks that it reports, and no launch", orphans),
			.seen = "the machine had expired",
			.hint = "does the machine stay expired until it reports no running task, even if a reply is lost?",
			.lesson_rule = RULE_ORPHANS, .claims = { DECIDED(d, "did not just empty it") });
}

/* --- replies --- */

static void check_reply(struct play *p, struct yarn *y, int machine, const struct op *op)
{
	const struct decision d = { p, y, machine, op };
	const json_t *reply = play_need_answer(p, op), *launches = json_get(reply, "launch");
	for (struct yarn_job *j = y->jobs; j < y->jobs + y->job_count; j++) {
		j->least_wait++, j->most_wait++;
		j->wait_without_task += pending(j) <= 0;
	}
	y->left_waiting[machine] = NULL;
	if (count_orphans(&d)) {
		kill_orphans(&d, reply);
		return;
	}
	y->expired &= ~(1u << machine);
	int largest_victim = kill_tasks(&d, json_get(reply, "kill")), room = free_memory(&d), needed = 0;
	for (size_t i = 0; i < json_array_size(launches); i++) {
		bool may_be_for_guarantee = may_preempt(y);
		if (!largest_victim)
			note_abandoned_preemption(&d);
		launch(&d, named_job(&d, json_array_get(launches, i)));
		needed = may_be_for_guarantee ? room - free_memory(&d) : needed;
	}
	if (largest_victim)
		check_kills_needed(&d, largest_victim, needed, room - largest_victim);
	else
		note_abandoned_preemption(&d);
	check_work_conservation(&d);
}

void yarn_apply_reply(struct play *p, struct yarn *y, int machine, const struct op *op)
{
	check_reply(p, y, machine, op);
	y->decided = op->return_seq;
	y->lost_reply &= ~(1u << machine);
}

void yarn_lose_reply(struct yarn *y, int machine)
{
	y->lost_reply |= 1u << machine;
	for (int i = 0; i < y->job_count; i++) {
		y->jobs[i].most_wait++;
		if (is_local(&y->jobs[i], machine))
			y->jobs[i].least_wait = y->jobs[i].wait_without_task = 0;
	}
}
