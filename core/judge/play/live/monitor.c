#include "monitor.h"

#include <stdlib.h>

#include "judge/lab/claims.h"
#include "judge/lab/finding_kind.h"
#include "judge/lab/live_check.h"
#include "judge/lab/phase.h"
#include "judge/play/diagnosis/diagnosis.h"
#include "judge/play/kit.h"
#include "monitor_state.h"
#include "number_doubt.h"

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

/* As `n1 {"type":"put"}`; NULL if the running check is not examining a request. */
static json_t *name_current_request(struct play *p)
{
	const struct op *op = p->monitor->running->history.current;
	if (!op)
		return NULL;
	const char *node = op->alike ? "all" : play_node_name(p, op->node);
	return json_string_nocheck(play_text(p, "%s %s", node, play_quote(p, op->request)));
}

/* Each limit is reported once, with the first request that has caused it. */
static void note_limit(struct play *p, const char *text)
{
	enum { LIMITS_MAX = 20 };
	struct check_run *c = p->monitor->running;
	if (p->monitor->mode == MONITOR_FAILS || !c->entry)
		return;
	if (!json_get(c->entry, "limits"))
		json_object_set_new(c->entry, "limits", json_array());
	json_t *limits = json_get(c->entry, "limits");
	for (size_t i = 0; i < json_array_size(limits); i++)
		if (i == LIMITS_MAX || strcmp(json_text(json_array_get(limits, i), "text"), text) == 0)
			return;
	bool is_last = json_array_size(limits) == LIMITS_MAX;
	json_array_append_new(limits, json_pack("{s:o, s:o*}", "text",
		json_string_nocheck(is_last ? "there are further such limits, which dlab does not list" : text),
		"request", name_current_request(p)));
	c->has_news = true;
}

void monitor_note_doubt(struct play *p, struct slice key, const char *why)
{
	const char *scope = key.n ? play_text(p, " that involves %s", play_quote(p, key)) : "";
	note_limit(p, play_text(p, "a violation%s will only stop this check, because %s", scope, why));
}

void live_doubt(struct play *p, const char *why)
{
	struct check_run *c = p->monitor->running;
	if (c->doubt)
		return;
	c->doubt = why;
	c->doubted = name_current_request(p);
	monitor_note_doubt(p, SLICE_NONE, why);
}

void live_skip_key(struct play *p, const char *key, const char *why)
{
	const char *text = play_text(p, "no longer for the key %s: %s", key, why);
	if (p->monitor->mode == MONITOR_FAILS)
		monitor_note_gap(p, text);
	note_limit(p, text);
}

void monitor_note_gap(struct play *p, const char *why)
{
	p->monitor->running->gap = why;
}

bool live_is_unique(struct play *p, struct op *op, const char *what)
{
	return checked_history_is_unique(&p->monitor->running->history, p, op, what);
}

void live_need_unique(struct play *p, struct op *op, const char *what)
{
	if (!live_is_unique(p, op, what))
		play_unknown(p, play_text(p, "two requests have %s, and the checker cannot tell their effects apart", what));
}

void live_exclude(struct play *p, struct op *op, const char *why)
{
	checked_history_exclude(&p->monitor->running->history, op, why, false);
}

void live_exclude_in_doubt(struct play *p, struct op *op, const char *why)
{
	checked_history_exclude(&p->monitor->running->history, op, why, true);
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

[[noreturn]] static void fail_run(struct play *p, const struct finding *given, const char *assumption)
{
	struct finding f = *given;
	f.lesson_rule = finding_resolve(p, given).lesson_rule;
	leave(p);
	if (assumption)
		assumptions_refuse_verdict(p, &f, assumption);
	if (p->on_finding == monitor_excuse_finding) /* the check's own assumptions have been examined */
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

static json_t *outcome_of_stop(const char *why, json_t *request)
{
	return json_pack("{s:o, s:o*}", "stopped", json_string_nocheck(why), "request", request);
}

/* NULL if the violation stands. */
static json_t *outcome_of_doubt(struct play *p, const struct finding *f)
{
	struct check_run *c = p->monitor->running;
	c->history.current = number_doubt_find(p, c->check, f);
	const char *why = c->history.current ? NUMBER_DOUBT : checked_history_doubt(&c->history, p);
	if (why)
		return outcome_of_stop(why, name_current_request(p));
	if (c->doubt)
		return outcome_of_stop(c->doubt, json_incref(c->doubted));
	if (p->thrown || p->scripted || p->cluster.interceptor)
		return outcome_of_stop("the test has sent messages in the name of other nodes, or malformed ones", NULL);
	return NULL;
}

static void end_check(struct play *p, enum verdict verdict, const struct finding *f)
{
	struct monitor *m = p->monitor;
	const char *why = f->seen ? f->seen : m->running->doubt;
	if (verdict == VERDICT_FAIL)
		m->outcome = outcome_of_doubt(p, f);
	else if (why)
		m->outcome = outcome_of_stop(why, name_current_request(p));
	if (!m->outcome)
		m->outcome = outcome_of_violation(p, f);
	longjmp(m->back, 1);
}

json_t *check_run_try(struct play *p, struct check_run *c, check_step *step)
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

void check_run_take_outcome(struct play *p, struct check_run *c, json_t *outcome)
{
	struct monitor *m = p->monitor;
	json_t *violation = json_get(outcome, "violation");
	if (c->has_news && m->mode != MONITOR_WAITS)
		publish(p);
	c->has_news = false;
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

void check_run_stop(struct play *p, struct check_run *c, const char *why)
{
	if (!c->is_stopped)
		check_run_take_outcome(p, c, json_pack("{s:s}", "stopped", why));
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

void check_run_catch_up(struct play *p, struct check_run *c)
{
	const struct live_check *check = c->check;
	c->needs_judging |= checked_history_update(&c->history, p, check);
	while (check->watch && !p->monitor->has_old_data && c->watched < trace_count(p->trace)) {
		const struct event *e = trace_at(p->trace, ++c->watched);
		if (!event_is_accounting(e))
			check->watch(p, e);
	}
}

static bool is_checking(const struct monitor *m)
{
	for (size_t i = 0; i < m->n; i++)
		if (!m->checks[i].is_stopped)
			return true;
	return false;
}

static bool is_reply_for(const struct play *p, const struct live_check *check, const struct event *e)
{
	const struct event *request = e->kind == EVENT_REPLY && check->requests ? trace_request(p->trace, e) : NULL;
	return request ? live_check_lists(check, trace_type_name(p->trace, request->type)) : e->kind == EVENT_REPLY;
}

void monitor_see(struct play *p, const struct event *e)
{
	struct monitor *m = p->monitor;
	bool is_of_client = lane_is_client(&p->lanes, e->src) || lane_is_client(&p->lanes, e->dst);
	assumptions_see(&m->assumptions, p, e);
	if (e->kind == EVENT_REPLY && m->needs_past && is_checking(m)) /* or else each copy would start from scratch */
		known_until(p, lane_service(&p->lanes, 0), e->seq, PAST_POSSIBLE);
	for (struct check_run *c = m->checks; c < m->checks + m->n; c++) {
		c->needs_judging |= is_reply_for(p, c->check, e) || e->kind == EVENT_APPLY || e->kind == EVENT_SOCK;
		if (!c->is_stopped && (is_of_client || c->check->watch))
			check_run_take_outcome(p, c, check_run_try(p, c, check_run_catch_up));
	}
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
		check_run_take_outcome(p, c, check_run_try(p, c, begin_check));
	}
	publish(p);
}

void monitor_fail_test(struct play *p)
{
	if (!p->monitor)
		monitor_begin(p, p->lab, MONITOR_FAILS);
	p->monitor->mode = MONITOR_FAILS;
}

const struct scenario_limits *monitor_limits(const struct play *p)
{
	return &p->monitor->assumptions.limits;
}

void monitor_allow_old_data(struct play *p)
{
	struct monitor *m = p->monitor;
	m->has_old_data = true;
	for (struct check_run *c = m->checks; c < m->checks + m->n; c++)
		if (!c->is_stopped && c->check->with_old_data)
			json_object_set_new(c->entry, "rules", json_string(c->check->with_old_data));
		else
			check_run_stop(p, c, "the nodes have data from an earlier run, whose requests the checker has not seen");
	publish(p);
}

void monitor_stop(struct play *p, const char *why)
{
	struct monitor *m = p->monitor;
	monitor_judge(p);
	for (struct check_run *c = m->checks; c < m->checks + m->n; c++)
		check_run_stop(p, c, why);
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
		(void)bounded_call_end(&m->trial, &(struct err){ "" });
	buf_done(&m->answer);
	for (struct check_run *c = m->checks; c < m->checks + m->n; c++) {
		history_free(c->context.history);
		checked_history_done(&c->history);
		result_done(&c->measures);
		json_decref(c->doubted);
	}
	json_decref(m->report);
	json_decref(m->withheld);
}

const char *monitor_broken_assumption(struct play *p, const struct finding *f)
{
	const struct monitor *m = p->monitor;
	return m->n ? assumptions_broken(&m->assumptions, p, &(struct live_check){ .assumes = ASSUMES_CLOCKS }, f) : NULL;
}

void monitor_excuse_finding(struct play *p, enum verdict verdict, const struct finding *f)
{
	const char *assumption = verdict == VERDICT_FAIL ? monitor_broken_assumption(p, f) : NULL;
	if (assumption)
		assumptions_refuse_verdict(p, f, assumption);
}

const json_t *monitor_report(const struct play *p)
{
	return p->monitor->report;
}
