#include "jobs.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/array.h"
#include "base/subprocess.h"
#include "base/write_confinement.h"
#include "docker/docker_pods.h"
#include "fabric/launcher.h"
#include "judge/folder/lab_folder.h"
#include "judge/lab/measure_names.h"
#include "process/child.h"
#include "process/guard.h"
#include "runner/reruns/reruns.h"
#include "sandbox/box.h"
#include "trace/phase_log.h"
#include "vtime/early_warning.h"
#include "determinism.h"

enum { WORKERS_MAX = 64, AHEAD_PER_WORKER = 32 /* jobs that may begin while an earlier one has not ended */ };

/* --- a result as JSON --- */

static void put_text(json_t *o, const char *key, const char *text)
{
	if (!text || !*text)
		return;
	struct buf b = BUF_EMPTY; /* text of a node may hold bytes that are not UTF-8 */
	buf_json_string(&b, slice_of(text));
	json_t *s = json_loadb(b.s, b.n, JSON_DECODE_ANY, NULL);
	buf_done(&b);
	json_object_set_new(o, key, s);
}

static json_t *measures_to_json(const struct result *r)
{
	json_t *list = json_array();
	for (int i = 0; i < r->measures_n; i++) {
		const struct measure *m = &r->measures[i];
		json_array_append_new(list, json_pack("{s:s, s:f, s:s, s:s, s:s*}", "what", measure_json_name(m->what),
			"value", m->value, "unit", m->unit, "bound", m->bound, "phase", m->phase[0] ? m->phase : NULL));
	}
	return list;
}

static const char *const kind_names[] = {
	[FINDING_UNDECLARED] = "other", [FINDING_OTHER] = "other", [FINDING_SAFETY] = "safety",
	[FINDING_LIVENESS] = "liveness", [FINDING_COST] = "cost", [FINDING_NODE] = "node",
};

static const char *const warning_names[] = {
#define X(name, text) [WARNING_##name] = (text),
	WARNING_KINDS(X)
#undef X
};

/* "notices" has the texts, and "notice_kinds" has what each of them is about. */
static void put_warnings(json_t *o, const struct result *r)
{
	json_t *texts = json_array(), *kinds = json_array();
	for (const struct warning *w = r->notices; w < r->notices + r->notices_n; w++) {
		json_t *box = json_object();
		put_text(box, "text", w->text);
		if (json_array_append(texts, json_object_get(box, "text")) == 0)
			json_array_append_new(kinds, json_pack("{s:s, s:i}", "kind", warning_names[w->kind], "lane", w->node));
		json_decref(box);
	}
	json_object_set_new(o, "notices", texts);
	json_object_set_new(o, "notice_kinds", kinds);
}

static void get_warnings(struct result *r, const json_t *o)
{
	const json_t *texts = json_get(o, "notices");
	for (size_t i = 0; i < json_array_size(texts); i++) {
		const json_t *about = json_array_get(json_get(o, "notice_kinds"), i);
		enum warning_kind kind = WARNING_KIND_COUNT - 1;
		while (kind != WARNING_OTHER && strcmp(warning_names[kind], json_get_string(about, "kind", "")) != 0)
			kind--;
		result_warn(r, kind, (int)json_get_int(about, "lane", LANE_NONE), "%s",
			json_string_value(json_array_get(texts, i)));
	}
}

json_t *result_to_json(const struct result *r)
{
	json_t *o = json_object(), *evidence = json_array();
	json_object_set_new(o, "verdict", json_string(verdict_name(r->verdict)));
	put_text(o, "rule", r->rule);
	put_text(o, "kind", r->verdict == VERDICT_FAIL ? kind_names[r->kind] : NULL);
	put_text(o, "source", r->source);
	put_text(o, "expected", r->expected);
	put_text(o, "seen", r->seen);
	put_text(o, "hint", r->hint);
	put_text(o, "nodes", r->nodes);
	put_text(o, "events_that_matter", r->events);
	put_text(o, "stderr", r->stderr_tail);
	for (int i = 0; i < EVIDENCE_MAX && r->evidence[i]; i++)
		json_array_append_new(evidence, json_integer((json_int_t)r->evidence[i]));
	json_object_set_new(o, "evidence", evidence);
	put_warnings(o, r);
	json_object_set_new(o, "measures", measures_to_json(r));
	if (r->situations.n)
		json_object_set_new(o, "situations", situations_to_json(&r->situations));
	if (r->explanation)
		json_object_set(o, "explanation", r->explanation);
	if (r->phase_log)
		json_object_update(o, r->phase_log);
	if (r->exploration)
		json_object_set(o, "exploration", r->exploration);
	if (r->figures)
		json_object_set(o, "figures", r->figures);
	if (r->starts)
		json_object_set(o, "starts", r->starts);
	if (r->profile)
		json_object_set(o, "profile", r->profile);
	json_object_set_new(o, "start_failed", json_boolean(r->start_failed));
	json_object_set_new(o, "timed_out", json_boolean(r->timed_out));
	if (r->verdict == VERDICT_FAIL && r->switched_threads)
		json_object_set_new(o, "switched_threads", json_true());
	json_object_set_new(o, "t_ns", json_integer(r->t_ns));
	json_object_set_new(o, "virtual_ns", json_integer(r->virtual_ns));
	json_object_set_new(o, "real_ns", json_integer(r->real_ns));
	json_object_set_new(o, "cpu_ns", json_integer(r->cpu_ns));
	json_object_set_new(o, "events", json_integer((json_int_t)r->events_n));
	json_object_set_new(o, "messages", json_integer((json_int_t)r->messages_n));
	json_object_set_new(o, "memory", json_integer((json_int_t)r->memory));
	json_object_set_new(o, "ordinals", json_integer(r->ordinals));
	char hash[17];
	snprintf(hash, sizeof hash, "%016llx", (unsigned long long)r->hash);
	json_object_set_new(o, "hash", json_string(hash));
	return o;
}

static char *get_text(const json_t *o, const char *key)
{
	const char *s = json_get_string(o, key, NULL);
	return s ? xstrdup(s) : NULL;
}

static void get_array(char *out, size_t n, const json_t *o, const char *key)
{
	snprintf(out, n, "%s", json_get_string(o, key, ""));
}

static void measures_from_json(struct result *r, const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list) && r->measures_n < MEASURES_MAX; i++) {
		const json_t *m = json_array_get(list, i);
		struct measure *to = &r->measures[r->measures_n++];
		char name[sizeof to->what];
		get_array(name, sizeof name, m, "what");
		snprintf(to->what, sizeof to->what, "%s", measure_label(name));
		get_array(to->unit, sizeof to->unit, m, "unit");
		get_array(to->bound, sizeof to->bound, m, "bound");
		get_array(to->phase, sizeof to->phase, m, "phase");
		to->value = json_number_value(json_get(m, "value"));
	}
}

void result_from_json(struct result *r, const json_t *o)
{
	*r = (struct result){ .verdict = VERDICT_WORLD };
	for (enum verdict v = VERDICT_PASS; v <= VERDICT_WORLD; v++)
		if (strcmp(json_get_string(o, "verdict", ""), verdict_name(v)) == 0)
			r->verdict = v;
	for (size_t k = 0; k < ARRAY_LEN(kind_names); k++)
		if (strcmp(json_get_string(o, "kind", ""), kind_names[k]) == 0)
			r->kind = (enum finding_kind)k;
	get_array(r->rule, sizeof r->rule, o, "rule");
	get_array(r->source, sizeof r->source, o, "source");
	get_array(r->nodes, sizeof r->nodes, o, "nodes");
	r->expected = get_text(o, "expected");
	r->seen = get_text(o, "seen");
	r->hint = get_text(o, "hint");
	r->events = get_text(o, "events_that_matter");
	r->stderr_tail = get_text(o, "stderr");
	const json_t *evidence = json_get(o, "evidence");
	for (size_t i = 0; i < json_array_size(evidence) && i < EVIDENCE_MAX; i++)
		r->evidence[i] = (uint64_t)json_integer_value(json_array_get(evidence, i));
	get_warnings(r, o);
	measures_from_json(r, json_get(o, "measures"));
	situations_merge_json(&r->situations, json_get(o, "situations"));
	r->explanation = json_incref(json_get(o, "explanation"));
	r->phase_log = phase_log_from_run(o);
	r->exploration = json_incref(json_get(o, "exploration"));
	r->figures = json_incref(json_get(o, "figures"));
	r->starts = json_incref(json_get(o, "starts"));
	r->profile = json_incref(json_get(o, "profile"));
	r->start_failed = json_is_true(json_get(o, "start_failed"));
	r->timed_out = json_is_true(json_get(o, "timed_out"));
	r->switched_threads = json_is_true(json_get(o, "switched_threads"));
	r->t_ns = json_get_int(o, "t_ns", 0);
	r->virtual_ns = json_get_int(o, "virtual_ns", 0);
	r->real_ns = json_get_int(o, "real_ns", 0);
	r->cpu_ns = json_get_int(o, "cpu_ns", 0);
	r->events_n = (uint64_t)json_get_int(o, "events", 0);
	r->messages_n = (uint64_t)json_get_int(o, "messages", 0);
	r->memory = (size_t)json_get_int(o, "memory", 0);
	r->ordinals = (uint32_t)json_get_int(o, "ordinals", 0);
	r->hash = strtoull(json_get_string(o, "hash", "0"), NULL, 16);
}

/* --- one job --- */

/* What one process has, and keeps from job to job. */
struct worker {
	char marker[64];
	struct guard *guard;   /* owned */
	struct boxes *boxes;   /* owned */
	int core;
	char *const *argv;     /* borrowed; the command of which this is known: */
	enum manner manner;
	struct launcher *launcher; /* owned; or NULL */
	struct warning_listener listener;
};

void worker_run(struct worker *w, struct job *j)
{
	if (w->argv != j->spec.argv) {
		w->argv = j->spec.argv;
		w->manner = 0;
		launcher_free(w->launcher);
		w->launcher = launcher_new(j->spec.argv, j->spec.cwd, j->spec.box, w->guard);
	}
	/* Forked nodes share their addresses, which would hide a dependence on them from the determinism check. */
	if (j->twice)
		j->spec.cold_reason = "--check-determinism compares cold starts";
	j->spec.launcher = w->launcher;
	j->spec.manner = &w->manner;
	j->spec.marker = w->marker;
	j->spec.guard = w->guard;
	j->spec.boxes = w->boxes;
	j->spec.core = j->spec.fabric->deterministic ? w->core : -1;
	j->spec.store_path = j->store_path;
	j->spec.must_repeat = reruns_confirm;
	pods_reuse_begin();
	early_warning_listen(w->listener);
	if (j->twice)
		determinism_run(&j->spec, &j->result, &j->err);
	else
		run_test_with(&j->spec, &j->result, &j->err, j->keep, j->keep_ctx);
	early_warning_listen((struct warning_listener){ NULL, NULL });
	reruns_make(RERUN_COMPARE, &(struct rerun_case){ .spec = &j->spec, .result = &j->result });
	j->spec.manner = NULL;
	j->spec.launcher = NULL;
	j->spec.cold_reason = NULL;
	j->done = true;
}

static void job_done(struct job *j)
{
	free(j->store_path);
	result_done(&j->result);
	*j = (struct job){ 0 };
}

struct job *job_take(struct job *j)
{
	struct job *copy = xmalloc(sizeof *copy);
	*copy = *j;
	*j = (struct job){ 0 };
	return copy;
}

void job_free(struct job *j)
{
	if (j)
		job_done(j);
	free(j);
}

static struct job make(const struct job_list *l, size_t i)
{
	struct job j = { 0 };
	l->make(l->ctx, i, &j);
	return j;
}

static bool is_needed(const struct job_list *l, size_t i)
{
	return !l->needed || l->needed(l->ctx, i);
}

static bool end(const struct job_list *l, size_t i, struct job *j)
{
	bool go_on = l->ended(l->ctx, i, j);
	job_done(j);
	return go_on;
}

/* Runs on sim sweep only what descends from them; whoever else has the marker ends here. */
static void guard_end(const char *marker, struct guard *guard)
{
	pods_reuse_end();
	lab_folder_stop_grader();
	if (guard)
		guard_sweep(marker, guard, NULL, 0);
	guard_stop(guard);
}

int jobs_core(int k)
{
	cpu_set_t set;
	if (sched_getaffinity(0, sizeof set, &set) != 0)
		return -1;
	int n = CPU_COUNT(&set);
	k %= n;
	for (int i = 0; i < CPU_SETSIZE; i++)
		if (CPU_ISSET((size_t)i, &set) && k-- == 0)
			return i;
	return -1;
}

/* The cores' worth of time that a container's limit allows, rounded up; WORKERS_MAX if there is no limit. */
static int cgroup_cores(void)
{
	char text[64] = "", *rest;
	FILE *f = fopen("/sys/fs/cgroup/cpu.max", "re");
	if (f && !fgets(text, sizeof text, f))
		text[0] = '\0';
	if (f)
		fclose(f);
	long long quota = strtoll(text, &rest, 10), period = strtoll(rest, NULL, 10);
	return quota > 0 && period > 0 && quota / period < WORKERS_MAX ? (int)((quota + period - 1) / period) : WORKERS_MAX;
}

int jobs_cores(void)
{
	cpu_set_t set;
	int n = sched_getaffinity(0, sizeof set, &set) == 0 ? CPU_COUNT(&set) : 1, most = cgroup_cores();
	return n < most ? n : most;
}

static void make_marker(char *out, size_t n, int worker)
{
	/* A fixed length: the environment's size moves a node's stack, whose address seeds mkstemp. */
	snprintf(out, n, "%07ld-%03d-%016llx", (long)getpid(), worker, (unsigned long long)clock_ns());
}

/* Every process that runs nodes begins here, so a quiz's changed node is confined whichever command starts it. */
static struct guard *prepare_for_nodes(const char *marker, struct err *e)
{
	return confinement_enter(NULL, e) == 0 ? guard_start(marker, e) : NULL;
}

static struct worker *open_worker(int number, int core, struct err *e)
{
	struct worker *w = xcalloc(1, sizeof *w);
	make_marker(w->marker, sizeof w->marker, number);
	w->guard = prepare_for_nodes(w->marker, e);
	if (!w->guard) {
		free(w);
		return NULL;
	}
	w->boxes = boxes_new(w->guard);
	w->core = core;
	return w;
}

struct worker *worker_open(struct err *e)
{
	return open_worker(0, sched_getcpu(), e);
}

void worker_close(struct worker *w)
{
	if (!w)
		return;
	launcher_free(w->launcher);
	boxes_free(w->boxes);
	guard_end(w->marker, w->guard);
	free(w);
}

static int run_here(const struct job_list *l, struct err *e)
{
	struct worker *w = worker_open(e);
	if (!w)
		return -1;
	w->listener = (struct warning_listener){ l->warn, l->ctx };
	bool go_on = true;
	for (size_t i = 0; i < l->n && go_on; i++) {
		struct job j = make(l, i);
		if (is_needed(l, i))
			worker_run(w, &j);
		go_on = end(l, i, &j);
	}
	worker_close(w);
	return 0;
}

int jobs_run_one(struct run_spec *spec, struct result *r, struct err *e,
	void (*keep)(void *, const struct trace *, const struct history *), void *ctx)
{
	char marker[64];
	make_marker(marker, sizeof marker, 0);
	*r = (struct result){ .verdict = VERDICT_WORLD };
	struct guard *guard = prepare_for_nodes(marker, e);
	if (!guard)
		return -1;
	spec->marker = marker;
	spec->guard = guard;
	spec->boxes = spec->box ? boxes_new(guard) : NULL;
	spec->core = spec->fabric->deterministic ? sched_getcpu() : -1;
	spec->must_repeat = reruns_confirm;
	int rc = run_test_with(spec, r, e, keep, ctx);
	reruns_make(RERUN_COMPARE, &(struct rerun_case){ .spec = spec, .result = r });
	boxes_free(spec->boxes);
	guard_end(marker, guard);
	spec->boxes = NULL;
	spec->marker = NULL;
	spec->guard = NULL;
	return rc;
}

/* --- workers --- */

enum { EARLY_WARNING_MARK = '!' };

struct worker_process {
	pid_t pid;
	int to, from;  /* pipes: job numbers out, results in; -1: closed */
	struct line_buf in;
	size_t job;    /* what it does; SIZE_MAX: nothing */
};

/* False when the one who asked cannot be told any more. */
static bool send_result(int to, const struct job *j)
{
	json_t *doc = result_to_json(&j->result);
	put_text(doc, "error", j->result.verdict == VERDICT_WORLD ? j->err.text : "");
	struct buf line = BUF_EMPTY;
	json_print(&line, doc);
	buf_char(&line, '\n');
	ssize_t w = 0;
	for (size_t at = 0; at < line.n && (w >= 0 || errno == EINTR); at += w > 0 ? (size_t)w : 0)
		w = write(to, line.s + at, line.n - at);
	buf_done(&line);
	json_decref(doc);
	return w >= 0;
}

/* A line of its own, before the job's result. */
static void send_warning(void *to, const char *text)
{
	dprintf(*(const int *)to, "%c%.*s\n", EARLY_WARNING_MARK, (int)strcspn(text, "\n"), text);
}

static void take_warning(struct line_buf *b, const struct job_list *l)
{
	char *end = b->s[0] == EARLY_WARNING_MARK ? memchr(b->s, '\n', b->n) : NULL;
	if (!end)
		return;
	*end++ = '\0';
	l->warn(l->ctx, b->s + 1);
	b->n -= (size_t)(end - b->s);
	memmove(b->s, end, b->n);
}

static _Noreturn void worker_main(const struct job_list *l, int k, int from, int to)
{
	struct err e = { "" };
	struct worker *w = open_worker(k, jobs_core(k), &e);
	if (w)
		w->listener = (struct warning_listener){ l->warn ? send_warning : NULL, &to };
	uint32_t i;
	bool told = w != NULL;
	while (told && read(from, &i, sizeof i) == (ssize_t)sizeof i) {
		struct job j = make(l, i);
		worker_run(w, &j);
		told = send_result(to, &j);
		job_done(&j);
	}
	worker_close(w); /* also when nobody hears us: who waits for this process must not find its guard alive */
	_exit(told ? EXIT_SUCCESS : EXIT_FAILURE);
}

static int worker_start(struct worker_process *all, const struct job_list *l, int k, struct err *e)
{
	struct worker_process *w = &all[k];
	int down[2], up[2];
	if (pipe2(down, O_CLOEXEC) != 0)
		return err_errno(e, "cannot start a worker");
	if (pipe2(up, O_CLOEXEC) != 0) {
		close(down[0]);
		close(down[1]);
		return err_errno(e, "cannot start a worker");
	}
	fflush(NULL);
	w->pid = subprocess_fork_worker(SIGKILL);
	if (w->pid == 0) {
		close(down[1]);
		close(up[0]);
		for (int i = 0; i < k; i++) { /* an earlier worker ends at EOF, which these copies would hold back */
			close(all[i].to);
			close(all[i].from);
		}
		worker_main(l, k, down[0], up[1]);
	}
	close(down[0]);
	close(up[1]);
	if (w->pid < 0) {
		close(down[1]);
		close(up[0]);
		return err_errno(e, "cannot start a worker");
	}
	w->to = down[1];
	w->from = up[0];
	w->job = SIZE_MAX;
	return 0;
}

static void take_result(struct job *j, struct slice line)
{
	struct err e;
	json_t *doc = json_read(line, &e);
	result_from_json(&j->result, doc);
	snprintf(j->err.text, sizeof j->err.text, "%s", json_get_string(doc, "error", ""));
	json_decref(doc);
	j->done = true;
}

/* Reads what a worker wrote. True when its job ended: here it is. */
static bool worker_read(struct worker_process *w, const struct job_list *l, struct job *ended)
{
	char chunk[65536];
	ssize_t got = read(w->from, chunk, sizeof chunk);
	if (got > 0) {
		struct line_buf *b = &w->in;
		b->s = heap_room(b->s, b->n + (size_t)got, &b->cap, 1);
		memcpy(b->s + b->n, chunk, (size_t)got);
		b->n += (size_t)got;
		take_warning(b, l);
		if (b->n == 0 || b->s[b->n - 1] != '\n')
			return false;
		*ended = make(l, w->job);
		take_result(ended, (struct slice){ b->s, b->n - 1 });
		b->n = 0;
		return true;
	}
	if (got < 0 && errno == EINTR)
		return false;
	close(w->from);
	w->from = -1;
	if (w->job == SIZE_MAX)
		return false;
	*ended = make(l, w->job);
	ended->result = (struct result){ .verdict = VERDICT_WORLD };
	err_set(&ended->err, "a dlab worker process died during a run (it ran out of memory, or this is a bug in dlab)");
	ended->done = true;
	return true;
}

/* Jobs end in any order and are reported in the order of their numbers. */
struct schedule {
	const struct job_list *list;
	size_t reported, next; /* the jobs in between have begun, were left out, or are deferred */
	size_t deferred;       /* how many are */
	bool stopped;
	size_t window;
	struct slot {
		struct job job;
		bool ended;
		bool deferred; /* until all jobs before it are reported */
	} *slot; /* owned; job i waits in slot i % window */
};

/* A single worker would not have run this job, so its failure must not show up among the run files. */
static void discard(struct job *j)
{
	if (j->done && j->store_path && j->result.verdict != VERDICT_PASS)
		unlink(j->store_path);
	result_done(&j->result);
	j->done = false;
}

static struct slot *slot_of(const struct schedule *s, size_t i)
{
	return &s->slot[i % s->window];
}

static void report_ended(struct schedule *s)
{
	for (struct slot *slot; (slot = slot_of(s, s->reported))->ended || (s->stopped && slot->deferred); s->reported++) {
		slot->ended = slot->deferred = false;
		if (s->stopped || !is_needed(s->list, s->reported))
			discard(&slot->job);
		if (s->stopped)
			job_done(&slot->job);
		else
			s->stopped = !end(s->list, s->reported, &slot->job);
	}
}

static void job_has_ended(struct schedule *s, size_t i, const struct job *j)
{
	*slot_of(s, i) = (struct slot){ .job = *j, .ended = true };
	report_ended(s);
}

static bool has_more(const struct schedule *s)
{
	return !s->stopped && (s->next < s->list->n || s->deferred > 0);
}

static void defer(struct schedule *s, size_t i)
{
	slot_of(s, i)->deferred = true;
	s->deferred++;
}

/* Takes the next job whose turn has come; SIZE_MAX if there is none now. */
static size_t take_turn(struct schedule *s)
{
	const struct job_list *l = s->list;
	if (slot_of(s, s->reported)->deferred) {
		slot_of(s, s->reported)->deferred = false;
		s->deferred--;
		return s->reported;
	}
	for (; s->next < l->n && s->next < s->reported + s->window; defer(s, s->next++))
		if (s->next == s->reported || !l->conditional || !l->conditional(l->ctx, s->next))
			return s->next++;
	return SIZE_MAX;
}

static size_t take_needed_job(struct schedule *s)
{
	for (size_t i; !s->stopped && (i = take_turn(s)) != SIZE_MAX;) {
		if (is_needed(s->list, i))
			return i;
		struct job left_out = make(s->list, i);
		job_has_ended(s, i, &left_out);
	}
	return SIZE_MAX;
}

/* To an idle worker. It stays idle while all remaining jobs must wait, and is told to end when no job is left. */
static void give_job(struct worker_process *w, struct schedule *s)
{
	size_t job = take_needed_job(s);
	uint32_t i = (uint32_t)job;
	if (job == SIZE_MAX && has_more(s))
		return;
	if (job != SIZE_MAX && write(w->to, &i, sizeof i) == (ssize_t)sizeof i) {
		w->job = job;
		return;
	}
	if (job != SIZE_MAX) /* this worker has died, so another one gets the job */
		defer(s, job);
	close(w->to);
	w->to = -1;
}

static int run_schedule(struct worker_process *w, int workers, struct schedule *s, struct err *e)
{
	for (;;) {
		struct pollfd fds[WORKERS_MAX];
		bool any = false;
		for (int k = 0; k < workers; k++) {
			if (w[k].from >= 0 && w[k].to >= 0 && w[k].job == SIZE_MAX)
				give_job(&w[k], s);
			fds[k] = (struct pollfd){ .fd = w[k].from, .events = POLLIN };
			any |= w[k].from >= 0;
		}
		if (!any && has_more(s))
			return err_set(e, "all dlab worker processes died before finishing: the machine may be out of memory or at its "
				"process limit");
		if (!any)
			return 0;
		if (poll(fds, (nfds_t)workers, -1) < 0)
			continue;
		for (int k = 0; k < workers; k++) {
			struct job j;
			if (!fds[k].revents || !worker_read(&w[k], s->list, &j))
				continue;
			job_has_ended(s, w[k].job, &j);
			w[k].job = SIZE_MAX;
		}
	}
}

static int run_workers(struct worker_process *w, int workers, const struct job_list *l, struct err *e)
{
	struct schedule s = { .list = l, .window = (size_t)workers * AHEAD_PER_WORKER };
	s.slot = xcalloc(s.window, sizeof *s.slot);
	int rc = run_schedule(w, workers, &s, e);
	free(s.slot);
	return rc;
}

int jobs_run(const struct job_list *l, int workers, struct err *e)
{
	if ((size_t)workers > l->n)
		workers = (int)l->n;
	if (workers > WORKERS_MAX)
		workers = WORKERS_MAX;
	if (workers <= 1)
		return run_here(l, e);
	struct worker_process w[WORKERS_MAX] = { 0 };
	int started = 0, rc = 0;
	while (started < workers && (rc = worker_start(w, l, started, e)) == 0)
		started++;
	if (rc == 0)
		rc = run_workers(w, workers, l, e);
	for (int k = 0; k < started; k++) {
		if (w[k].to >= 0)
			close(w[k].to);
		if (w[k].from >= 0)
			close(w[k].from);
		free(w[k].in.s);
		subprocess_wait(w[k].pid);
	}
	return rc;
}
