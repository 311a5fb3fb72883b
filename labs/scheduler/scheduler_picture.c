/* scheduler_picture.c - the tasks on each machine after its latest heartbeat. */
#include "parts/elective_pictures.h"

enum { JOBS = 128, TASKS_SHOWN = 6 };

struct jobs {
	struct job {
		struct chart_text name, queue;
		int64_t memory;
	} job[JOBS];
	unsigned submitted;
};

struct machine {
	int row;
	int64_t tasks, used; /* used -1: a job is not known */
};

static const struct job *find_job(const struct jobs *j, const char *name)
{
	for (const struct job *job = j->job; job < j->job + JOBS; job++)
		if (job->memory && !strcmp(job->name.s, name))
			return job;
	return NULL;
}

static struct chart_column *task_column(const struct observation *o, int place)
{
	return picture_keyed(o, 0, (uint64_t)place, chart_printf("task %d", place).s, place);
}

static void add_tasks(const struct observation *o, struct machine *m, const char *name, int64_t count, bool launched)
{
	const struct jobs *j = o->memory;
	const struct job *job = find_job(j, name);
	int colour = job ? CHART_BLUE + (int)(job - j->job) % CHART_TAN : CHART_PLAIN;
	struct chart_text text = chart_printf("%s%s%s%s", launched ? "+ " : "", job ? job->queue.s : "", job ? "/" : "",
		picture_brief(name, NAME_SHOWN).s);
	for (int64_t place = m->tasks + 1; place <= m->tasks + count && place <= TASKS_SHOWN; place++)
		picture_put(o, task_column(o, (int)place), m->row, colour | (launched ? 0 : CHART_FILLED), text.s);
	m->tasks += count;
	m->used = job && m->used >= 0 ? m->used + count * job->memory : -1;
}

static int64_t count_kills(const struct observation *o, const char *name)
{
	struct slice kills = picture_array(json_member(o->body, "kill")), victim;
	int64_t n = 0;
	for (size_t pos = 0; json_item_next(kills, &pos, &victim);)
		n += !*name || !strcmp(chart_value(victim).s, name);
	return n;
}

static void heartbeat(const struct observation *o)
{
	struct machine m = { .row = picture_row(o, 0, picture_field(o->request, "name").s) };
	struct slice running = picture_object(json_member(o->request, "running")), key, value;
	struct slice launches = picture_array(json_member(o->body, "launch"));
	int64_t count;
	for (size_t pos = 0; json_member_next(running, &pos, &key, &value);)
		if (slice_int(value, &count) && count <= UINT16_MAX && count > count_kills(o, chart_text_of(key).s))
			add_tasks(o, &m, chart_text_of(key).s, count - count_kills(o, chart_text_of(key).s), false);
	for (size_t pos = 0; json_item_next(launches, &pos, &value);)
		add_tasks(o, &m, chart_value(value).s, 1, true);
	if (m.tasks > TASKS_SHOWN)
		picture_put(o, task_column(o, TASKS_SHOWN), m.row, CHART_DIM,
			chart_printf("%lld more", (long long)m.tasks - TASKS_SHOWN + 1).s);
	for (int64_t place = m.tasks + 1; place <= TASKS_SHOWN; place++)
		picture_put(o, chart_find_column(&o->chart->table[0], (uint64_t)place), m.row, CHART_PLAIN, "");
	struct chart_text text = chart_printf("%s of %s", m.used < 0 ? "?" : chart_printf("%lld", (long long)m.used).s,
		picture_field(o->request, "memory").s);
	if (count_kills(o, ""))
		text = chart_printf("%s, %lld killed", text.s, (long long)count_kills(o, ""));
	picture_put(o, picture_keyed(o, 0, 0, "memory used", 0), m.row, CHART_PLAIN, text.s);
}

static void reply(const struct observation *o)
{
	struct jobs *j = o->memory;
	struct job job = { picture_field(o->request, "name"), picture_field(o->request, "queue"), 0 };
	if (picture_answers(o, "heartbeat"))
		heartbeat(o);
	else if (picture_answers(o, "submit") && !find_job(j, job.name.s) &&
		picture_int(o->request, "memory", &job.memory) && job.memory > 0 && job.memory <= UINT16_MAX)
		j->job[j->submitted++ % JOBS] = job;
}

const struct lab_picture scheduler_picture = {
	.table = { { "Each heartbeat fills a machine's memory with tasks, shown as queue/job; + is just launched",
		"machine", ROWS_NAMED } },
	.timeline = "Heartbeats and submissions", .shows = TIMELINE_REQUESTS, .before_board = true,
	.memory = sizeof(struct jobs), .reply = reply,
};
