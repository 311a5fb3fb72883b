#include "monitor.h"

#include <stdlib.h>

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
	SHORT_HISTORY = 100, /* so many requests are judged after every reply, whatever that costs */
	IDLE_PER_JUDGE = 20, /* afterwards, judging takes one part in so many of the real time */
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
	int64_t judge_after_ns;   /* in real time */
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
	c->is_stopped = true;
	if (violation)
		stop_all(m);
	else
		json_object_update(c->entry, outcome);
	if (violation && m->mode == MONITOR_WAITS)
		m->withheld = json_incref(violation);
	else if (violation)
		json_object_set(m->report, "violation", violation);
	else if (m->mode == MONITOR_FAILS)
		play_skip(p, c->check->rules, json_text(outcome, "stopped"));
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

void monitor_see(struct play *p, const struct event *e)
{
	struct monitor *m = p->monitor;
	bool is_of_client = lane_is_client(&p->lanes, e->src) || lane_is_client(&p->lanes, e->dst);
	assumptions_see(&m->assumptions, p, e);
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

struct trial {
	struct play *play;
	struct check_run *check;
};

static void answer_with_outcome(void *ctx, struct buf *answer)
{
	const struct trial *t = ctx;
	t->play->monitor->is_trial = true;
	json_t *outcome = try_step(t->play, t->check, judge);
	if (outcome)
		json_print(answer, outcome);
}

/* Checkers were written to run once, at the end of a test: they keep their memory, and some change their state. */
static json_t *judge_in_copy(struct play *p, struct check_run *c)
{
	const struct bounded_call call = { .function = answer_with_outcome, .ctx = &(struct trial){ p, c },
		.cpu_limit_ns = JUDGE_LIMIT_S * NS_PER_S, .real_limit_ns = INT64_MAX };
	struct buf answer = BUF_EMPTY;
	struct err e = { "" };
	json_t *outcome = NULL;
	if (bounded_call(&call, &answer, &e) != 0)
		outcome = json_pack("{s:o}", "stopped", json_sprintf("the checker %s", e.text));
	else if (answer.n && !(outcome = json_read(buf_as_slice(&answer), &e)))
		outcome = json_pack("{s:s}", "stopped", "the checker's finding cannot be read");
	buf_done(&answer);
	return outcome;
}

static bool is_unjudged(const struct check_run *c)
{
	return !c->is_stopped && c->check->judge && c->needs_judging;
}

static void judge_one(struct play *p, struct check_run *c)
{
	json_t *outcome = judge_in_copy(p, c);
	c->needs_judging = false;
	if (p->monitor->mode == MONITOR_FAILS && json_get(outcome, "violation")) { /* this process needs the finding */
		json_decref(outcome);
		outcome = try_step(p, c, judge);
	}
	take_outcome(p, c, outcome);
}

void monitor_judge(struct play *p)
{
	struct monitor *m = p->monitor;
	for (struct check_run *c = m->checks; c < m->checks + m->n && m->mode != MONITOR_WAITS; c++) {
		if (!c->is_stopped) /* a timeout has no event */
			take_outcome(p, c, try_step(p, c, catch_up));
		if (is_unjudged(c))
			judge_one(p, c);
	}
}

int monitor_judge_if_due(struct play *p)
{
	struct monitor *m = p->monitor;
	size_t requests = 0;
	bool has_work = false;
	for (const struct check_run *c = m->checks; c < m->checks + m->n; c++) {
		has_work |= is_unjudged(c) && m->mode != MONITOR_WAITS;
		requests += history_count(c->context.history);
	}
	int64_t began_ns = clock_ns();
	if (!has_work)
		return -1;
	if (requests > SHORT_HISTORY && began_ns < m->judge_after_ns)
		return (int)((m->judge_after_ns - began_ns) / NS_PER_MS) + 1;
	monitor_judge(p);
	m->judge_after_ns = began_ns + (clock_ns() - began_ns) * IDLE_PER_JUDGE;
	return -1;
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
		checked_history_init(&c->history, p);
		take_outcome(p, c, try_step(p, c, begin_check));
	}
	publish(p);
}

static void stop_check(struct play *p, struct check_run *c, const char *why)
{
	if (!c->is_stopped)
		take_outcome(p, c, json_pack("{s:s}", "stopped", why));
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
