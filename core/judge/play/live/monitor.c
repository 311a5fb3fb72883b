#include "monitor.h"

#include <stdlib.h>
#include <sys/resource.h>

#include "assumptions.h"
#include "bounded_call.h"
#include "checked_history.h"
#include "claims.h"
#include "diagnosis.h"
#include "finding_kind.h"
#include "kit.h"
#include "live_check.h"
#include "live_finding.h"
#include "phase.h"

enum {
	SHORT_HISTORY = 100, /* so many requests are judged after every reply, while the run waits */
	PATIENCE_MS = 100,   /* but only until the checker has used this much CPU time */
	PATIENCE_REAL = 10,  /* or so many times as much real time, since a grader program is another process */
	IDLE_PER_JUDGE = 30, /* afterwards, judging takes one part in so many of the real time */
	POLL_MS = 10,
	JUDGE_LIMIT_S = 10
};

/* The fields of a play that a checker reads or writes, and that each check has its own copy of. */
#define CONTEXT_FIELDS(X) \
	X(const struct lab *, lab) X(const struct test *, test) X(struct result *, result) X(struct history *, history) \
	X(void *, lab_data) X(struct kv *, kv) X(struct day_run *, day) X(struct storm *, storm) X(struct swarm *, swarm) \
	X(struct scene *, scene) X(const struct test_phase *, test_phase) X(finding_handler *, on_finding) \
	X(struct replica_run *, replicas)

struct context {
#define X(type, name) type name;
	CONTEXT_FIELDS(X)
#undef X
};

struct check_run {
	const struct live_check *check;
	struct test row;
	struct result measures; /* which nothing reads */
	struct context context; /* while the check is running, this holds the run's own fields */
	struct checked_history history;
	uint64_t watched;       /* the last event that `watch` has had */
	bool is_stopped, needs_judging;
	const char *doubt;      /* of live_doubt; or NULL */
	const char *gap;        /* of monitor_note_gap; or NULL */
	json_t *entry;          /* borrowed from the report */
};

struct monitor {
	struct history *drafts;   /* owned; of the load, or NULL */
	enum monitor_mode mode;
	struct check_run *checks; /* in the run's arena */
	size_t n;
	struct check_run *running;
	jmp_buf back;             /* out of the running check */
	json_t *outcome;          /* owned; of the check that has just ended: {"stopped"} or {"violation"} */
	bool has_old_data;
	bool is_trial;            /* this is a copy of the process, which only finds out */
	struct assumptions assumptions;
	lane_set traitors;        /* the run's own, while a check is running */
	struct check_run *judged; /* by `trial`; NULL if that is not running */
	struct running_call trial;
	struct buf answer;        /* owned; of the trial */
	uint64_t judged_before;   /* of its history, as the trial sees it */
	size_t turn;              /* the check that is judged next */
	int64_t judge_after_ns;   /* in real time */
	size_t judge_at_requests; /* instead, with MONITOR_FAILS */
	bool is_slow;             /* a trial has gone on in the background, so the run no longer waits for any */
	bool needs_past;          /* a checker uses past.h */
	uint64_t validated;       /* the last reply whose format was checked */
	json_t *report;           /* owned; live_report.h */
	json_t *withheld;         /* owned; a violation from before monitor_take_over */
};

bool play_is_live(const struct play *p)
{
	return p->monitor && p->monitor->running;
}

bool live_has_old_data(const struct play *p)
{
	return play_is_live(p) && p->monitor->has_old_data;
}

bool live_is_judged(const struct play *p, const struct op *op)
{
	if (!play_is_live(p))
		return false;
	return op->return_seq && op->return_seq < p->monitor->running->history.judged_before;
}

void live_doubt(struct play *p, const char *why)
{
	p->monitor->running->doubt = why;
}

void monitor_note_gap(struct play *p, const char *why)
{
	p->monitor->running->gap = why;
}

void live_need_unique(struct play *p, struct op *op, const char *what)
{
	checked_history_need_unique(&p->monitor->running->history, p, op, what);
}

void live_exclude(struct play *p, struct op *op, const char *why)
{
	checked_history_exclude(&p->monitor->running->history, op, why);
}

int64_t live_index_of(struct play *p, const char *text)
{
	struct checked_history *h = &p->monitor->running->history;
	if (!json_get(h->indexes, text)) {
		json_object_set_new_nocheck(h->indexes, text, json_integer((json_int_t)json_array_size(h->texts)));
		json_array_append_new(h->texts, json_string_nocheck(text));
	}
	return json_get_int(h->indexes, text, 0);
}

const char *live_text_at(struct play *p, int64_t index)
{
	return json_string_value(json_array_get(p->monitor->running->history.texts, (size_t)index));
}

/* --- running a check --- */

static void swap_context(struct play *p, struct context *other)
{
	struct context own = {
#define X(type, name) .name = p->name,
		CONTEXT_FIELDS(X)
#undef X
	};
#define X(type, name) p->name = other->name;
	CONTEXT_FIELDS(X)
#undef X
	*other = own;
}

/* A check distrusts every node that has ever lied. */
static void enter(struct play *p, struct check_run *c)
{
	struct monitor *m = p->monitor;
	swap_context(p, &c->context);
	m->running = c;
	m->traitors = p->cluster.traitors.who;
	p->cluster.traitors.who |= m->assumptions.liars;
}

static void leave(struct play *p)
{
	struct monitor *m = p->monitor;
	swap_context(p, &m->running->context);
	m->running = NULL;
	p->cluster.traitors.who = m->traitors;
}

static _Noreturn void fail_run(struct play *p, const struct finding *given, const char *assumption)
{
	struct finding f = *given;
	f.lesson_rule = finding_resolve(p, given).lesson_rule;
	leave(p);
	if (assumption)
		assumptions_refuse_verdict(p, &f, assumption);
	p->on_finding = NULL;
	(play_fail)(p, &f);
}

static json_t *outcome_of_violation(struct play *p, const struct finding *f)
{
	struct monitor *m = p->monitor;
	const struct live_check *check = m->running->check;
	const char *assumption = assumptions_broken(&m->assumptions, p, check, f);
	if (m->mode == MONITOR_FAILS && !m->is_trial)
		fail_run(p, f, assumption);
	json_t *violation = live_finding_explain(p, f);
	json_object_set_new(violation, "check", json_string(check->rules));
	if (assumption) { /* the advice would look for a bug that the node may not have */
		json_object_set_new(violation, "assumption", json_string(assumption));
		json_object_del(violation, "hint");
		json_object_del(json_get(violation, "explanation"), "advice");
		json_object_set_new(json_get(violation, "explanation"), "hint_kind", json_string("next step"));
	}
	if (m->assumptions.has_restart && check->restart_part)
		json_object_set_new(violation, "restart_part", json_string(check->restart_part));
	return json_pack("{s:o}", "violation", violation);
}

static void end_check(struct play *p, enum verdict verdict, const struct finding *f)
{
	struct monitor *m = p->monitor;
	const char *why = verdict == VERDICT_FAIL ? checked_history_doubt(&m->running->history, p) : f->seen;
	why = why ? why : m->running->doubt;
	if (verdict == VERDICT_FAIL && !why && (p->thrown || p->scripted || p->cluster.interceptor))
		why = "the test has sent messages in the name of other nodes, or malformed ones";
	m->outcome = why ? json_pack("{s:o}", "stopped", json_string_nocheck(why)) : outcome_of_violation(p, f);
	longjmp(m->back, 1);
}

typedef void check_step(struct play *, struct check_run *);

/* The outcome, which the caller owns; NULL if the step has returned. */
static json_t *try_step(struct play *p, struct check_run *c, check_step *step)
{
	p->monitor->outcome = NULL;
	enter(p, c);
	if (setjmp(p->monitor->back) == 0)
		step(p, c);
	leave(p);
	return p->monitor->outcome;
}

/* --- the report --- */

static void publish(struct play *p)
{
	if (p->spec->on_report)
		p->spec->on_report(p, p->monitor->report);
}

static void stop_all(struct monitor *m)
{
	for (size_t i = 0; i < m->n; i++)
		m->checks[i].is_stopped = true;
}

/* Takes the outcome, which may be NULL. */
static void take_outcome(struct play *p, struct check_run *c, json_t *outcome)
{
	struct monitor *m = p->monitor;
	json_t *violation = json_get(outcome, "violation");
	if (!outcome)
		return;
	c->is_stopped |= !json_get(outcome, "gap");
	if (violation)
		stop_all(m);
	else
		json_object_update(c->entry, outcome);
	if (violation && m->mode == MONITOR_WAITS)
		m->withheld = json_incref(violation);
	else if (violation)
		json_object_set(m->report, "violation", violation);
	else if (m->mode == MONITOR_FAILS)
		play_skip(p, c->check->rules, json_text(outcome, c->is_stopped ? "stopped" : "gap"));
	json_decref(outcome);
	if (m->mode != MONITOR_WAITS)
		publish(p);
}

void monitor_take_over(struct play *p)
{
	struct monitor *m = p->monitor;
	m->mode = MONITOR_REPORTS;
	json_object_del(m->report, "waits");
	if (m->withheld)
		json_object_set(m->report, "violation", m->withheld);
	publish(p);
}

void monitor_report_test(struct play *p, const char *note, const struct finding *f)
{
	struct monitor *m = p->monitor;
	json_object_set_new(m->report, "test", json_string_nocheck(note));
	if (f) {
		json_object_set_new(m->report, "violation", live_finding_explain(p, f));
		if (m->withheld || finding_kind_of(f) == FINDING_SAFETY)
			stop_all(m);
		json_decref(m->withheld);
		m->withheld = NULL;
	}
	publish(p);
}

/* --- following the run --- */

static void catch_up(struct play *p, struct check_run *c)
{
	const struct live_check *check = c->check;
	c->needs_judging |= checked_history_update(&c->history, p, check);
	while (check->watch && !p->monitor->has_old_data && c->watched < trace_count(p->trace))
		check->watch(p, trace_at(p->trace, ++c->watched));
}

static bool is_checking(const struct monitor *m)
{
	for (size_t i = 0; i < m->n; i++)
		if (!m->checks[i].is_stopped)
			return true;
	return false;
}

void monitor_see(struct play *p, const struct event *e)
{
	struct monitor *m = p->monitor;
	bool is_of_client = lane_is_client(&p->lanes, e->src) || lane_is_client(&p->lanes, e->dst);
	assumptions_see(&m->assumptions, p, e);
	if (e->kind == EVENT_REPLY && m->needs_past && is_checking(m)) /* or else each copy would start from scratch */
		known_until(p, lane_service(&p->lanes, 0), e->seq, PAST_POSSIBLE);
	for (struct check_run *c = m->checks; c < m->checks + m->n; c++) {
		c->needs_judging |= e->kind == EVENT_REPLY || e->kind == EVENT_APPLY || e->kind == EVENT_SOCK;
		if (!c->is_stopped && (is_of_client || c->check->watch))
			take_outcome(p, c, try_step(p, c, catch_up));
	}
}

/* --- judging whole histories --- */

static void judge(struct play *p, struct check_run *c)
{
	c->check->judge(p);
}

static void stop_check(struct play *p, struct check_run *c, const char *why)
{
	if (!c->is_stopped)
		take_outcome(p, c, json_pack("{s:s}", "stopped", why));
}

static int64_t cpu_ns_of_children(void)
{
	struct rusage used;
	getrusage(RUSAGE_CHILDREN, &used);
	return (used.ru_utime.tv_sec + used.ru_stime.tv_sec) * NS_PER_S +
		(used.ru_utime.tv_usec + used.ru_stime.tv_usec) * NS_PER_US;
}

static void answer_with_outcome(void *play, struct buf *answer)
{
	struct play *p = play;
	struct check_run *c = p->monitor->judged;
	p->monitor->is_trial = true;
	json_t *outcome = try_step(p, c, judge);
	if (!outcome && c->gap && !json_get(c->entry, "gap"))
		outcome = json_pack("{s:s}", "gap", c->gap);
	json_print(answer, json_pack("{s:o*, s:b, s:I}", "outcome", outcome, "past", p->past[PAST_POSSIBLE] != NULL,
		"grader_ns", (json_int_t)cpu_ns_of_children()));
}

/* Checkers were written to run once, at the end of a test: they keep their memory, and some change their state. So
 * they run in a copy of the process. */
static void start_trial(struct play *p, struct check_run *c)
{
	struct monitor *m = p->monitor;
	const struct bounded_call call = { .function = answer_with_outcome, .ctx = p, .closes_files = true,
		.cpu_limit_ns = JUDGE_LIMIT_S * NS_PER_S, .real_limit_ns = INT64_MAX };
	struct err e = { "" };
	m->judged = c;
	m->answer.n = 0;
	if (bounded_call_start(&m->trial, &call, &e) != 0) {
		m->judged = NULL;
		stop_check(p, c, play_text(p, "the checker %s", e.text));
	}
	c->needs_judging = false;
	m->judged_before = c->history.judged_before;
	c->history.judged_before = trace_count(p->trace) + 1;
}

static void end_trial(struct play *p)
{
	struct monitor *m = p->monitor;
	struct check_run *c = m->judged;
	struct err e = { "" };
	m->judged = NULL;
	if (bounded_call_end(&m->trial, &e) != 0)
		stop_check(p, c, m->trial.has_answered ? play_text(p, "the checker %s", e.text) :
			"the history has become too long for the checker");
	if (c->is_stopped)
		return;
	json_t *answer = json_read(buf_as_slice(&m->answer), &e), *outcome = json_incref(json_get(answer, "outcome"));
	if (!answer)
		stop_check(p, c, "the checker's finding cannot be read");
	m->judge_after_ns = clock_ns() + (m->trial.cpu_ns + json_get_int(answer, "grader_ns", 0)) * IDLE_PER_JUDGE;
	m->needs_past |= json_is_true(json_get(answer, "past"));
	json_decref(answer);
	if (m->mode == MONITOR_FAILS && json_get(outcome, "violation")) { /* this process needs the finding */
		json_decref(outcome);
		c->history.judged_before = m->judged_before;
		outcome = try_step(p, c, judge);
	}
	take_outcome(p, c, outcome);
}

static bool trial_is_within(const struct monitor *m, int64_t cpu_ns)
{
	return m->trial.cpu_ns < cpu_ns && m->trial.stalled_ns / PATIENCE_REAL < cpu_ns;
}

/* Waits for the trial, if there is one, until it has used this much CPU time. True if it is over. */
static bool await_trial(struct play *p, int64_t cpu_ns)
{
	struct monitor *m = p->monitor;
	while (m->judged) {
		bool is_patient = trial_is_within(m, cpu_ns);
		if (m->judged->is_stopped || bounded_call_wait(&m->trial, is_patient ? POLL_MS : 0, &m->answer))
			end_trial(p);
		else if (!is_patient)
			break;
	}
	m->is_slow |= m->judged != NULL;
	return !m->judged;
}

static bool is_unjudged(const struct check_run *c)
{
	return !c->is_stopped && c->check->judge && c->needs_judging;
}

/* Gives each check one turn, but returns early if a trial goes on in the background. */
static void judge_in_turn(struct play *p, int64_t patience_ns)
{
	struct monitor *m = p->monitor;
	for (size_t i = 0; i < m->n && m->mode != MONITOR_WAITS && !m->judged; i++) {
		struct check_run *c = &m->checks[m->turn++ % m->n];
		if (!c->is_stopped) /* a timeout has no event */
			take_outcome(p, c, try_step(p, c, catch_up));
		if (is_unjudged(c))
			start_trial(p, c);
		if (patience_ns)
			await_trial(p, patience_ns);
	}
}

void monitor_judge(struct play *p)
{
	await_trial(p, INT64_MAX);
	p->monitor->turn = 0;
	judge_in_turn(p, INT64_MAX);
}

static bool has_work(const struct monitor *m)
{
	for (size_t i = 0; i < m->n; i++)
		if (is_unjudged(&m->checks[i]))
			return m->mode != MONITOR_WAITS;
	return false;
}

static size_t count_requests(const struct monitor *m)
{
	size_t requests = 0;
	for (size_t i = 0; i < m->n; i++)
		requests += history_count(m->checks[i].context.history);
	return requests;
}

static void judge_if_grown(struct play *p)
{
	size_t requests = count_requests(p->monitor);
	if (requests < p->monitor->judge_at_requests)
		return;
	monitor_judge(p);
	p->monitor->judge_at_requests = requests > SHORT_HISTORY ? requests + requests / 4 : 0;
}

int monitor_judge_if_due(struct play *p)
{
	struct monitor *m = p->monitor;
	if (m->mode == MONITOR_FAILS) {
		judge_if_grown(p);
		return -1;
	}
	if (!await_trial(p, 0))
		return POLL_MS;
	if (!has_work(m))
		return -1;
	bool is_short = count_requests(m) <= SHORT_HISTORY && !m->is_slow;
	int64_t idle_ns = m->judge_after_ns - clock_ns();
	if (!is_short && idle_ns > 0)
		return (int)(idle_ns / NS_PER_MS) + 1;
	judge_in_turn(p, is_short ? PATIENCE_MS * NS_PER_MS : 0);
	return m->judged ? POLL_MS : -1;
}

/* --- beginning and end --- */

/* The row of a test without a workload. It keeps what describes the cluster, and how its messages are signed. */
static struct test row_for(const struct play *p, const struct lab *lab, const struct live_check *check)
{
	const struct test *run = p->test;
	struct test row = { .id = run->id, .title = run->title, .nodes = run->nodes, .network = run->network,
		.config = run->config, .disk = run->disk, .etcd = run->etcd, .treason = run->treason };
	for (const struct test *t = lab->tests; t->id; t++) {
		if (!row.part && check->part && t->part && t->part->id && strcmp(t->part->id, check->part) == 0)
			row.part = t->part;
		if (!row.treason.signs)
			row.treason.signs = t->treason.signs;
	}
	return row;
}

static void begin_check(struct play *p, struct check_run *c)
{
	const struct live_check *check = c->check;
	c->is_stopped = check->applies && !check->applies(p);
	if (c->is_stopped)
		return;
	c->entry = json_pack("{s:s}", "rules", check->rules);
	json_array_append_new(json_get(p->monitor->report, "checks"), c->entry);
	if (check->begin)
		check->begin(p);
	c->watched = p->lab->watches_startup ? 0 : trace_count(p->trace);
}

void monitor_begin(struct play *p, const struct lab *lab, enum monitor_mode mode)
{
	struct monitor *m = p->monitor = arena_zero(&p->arena, sizeof *m);
	size_t n = 0;
	while (lab && lab->live && lab->kind == p->lab->kind && lab->live[n].rules)
		n++;
	m->mode = mode;
	m->report = json_pack("{s:s*, s:[]}", "lab", lab ? lab->id : NULL, "checks");
	if (n > 0)
		json_object_set_new(m->report, "has_rules", json_true());
	if (mode == MONITOR_WAITS)
		json_object_set_new(m->report, "waits", json_true());
	m->checks = arena_zero(&p->arena, (n + 1) * sizeof *m->checks);
	if (n > 0)
		assumptions_begin(&m->assumptions, p, lab);
	while (m->n < n) {
		struct check_run *c = &m->checks[m->n];
		c->check = &lab->live[m->n++];
		c->row = row_for(p, lab, c->check);
		c->context = (struct context){ .lab = lab, .test = &c->row, .result = &c->measures,
			.history = history_new(&p->arena), .on_finding = end_check };
		checked_history_init(&c->history, p, &m->validated);
		take_outcome(p, c, try_step(p, c, begin_check));
	}
	publish(p);
}

void monitor_allow_old_data(struct play *p)
{
	struct monitor *m = p->monitor;
	m->has_old_data = true;
	for (struct check_run *c = m->checks; c < m->checks + m->n; c++)
		if (!c->is_stopped && c->check->with_old_data)
			json_object_set_new(c->entry, "rules", json_string(c->check->with_old_data));
		else
			stop_check(p, c, "the nodes have data from an earlier run, whose requests the checker has not seen");
	publish(p);
}

void monitor_stop(struct play *p, const char *why)
{
	struct monitor *m = p->monitor;
	monitor_judge(p);
	for (struct check_run *c = m->checks; c < m->checks + m->n; c++)
		stop_check(p, c, why);
}

struct history *monitor_load_history(struct play *p)
{
	if (!p->monitor->drafts)
		p->monitor->drafts = history_new(&p->arena);
	return p->monitor->drafts;
}

void monitor_free(struct monitor *m)
{
	if (!m)
		return;
	history_free(m->drafts);
	if (m->judged)
		bounded_call_end(&m->trial, &(struct err){ "" });
	buf_done(&m->answer);
	for (struct check_run *c = m->checks; c < m->checks + m->n; c++) {
		history_free(c->context.history);
		checked_history_done(&c->history);
		result_done(&c->measures);
	}
	json_decref(m->report);
	json_decref(m->withheld);
}

const char *monitor_broken_assumption(struct play *p, const struct finding *f)
{
	const struct monitor *m = p->monitor;
	return m->n ? assumptions_broken(&m->assumptions, p, &(struct live_check){ .assumes = ASSUMES_CLOCKS }, f) : NULL;
}
