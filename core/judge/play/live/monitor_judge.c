/* monitor_judge.c - when and where a live check's `judge` runs. One such call is a trial. */
#include <signal.h>
#include <sys/resource.h>

#include "judge/play/past.h"
#include "monitor_state.h"

enum {
	SHORT_HISTORY = 100, /* so many requests are judged after every reply, while the run waits */
	PATIENCE_MS = 100,   /* but only until the checker has used this much CPU time */
	PATIENCE_REAL = 10,  /* or so many times as much real time, since a grader program is another process */
	FAREWELL_MS = 500,   /* the same after a signal, as when the dashboard undoes a command */
	IDLE_PER_JUDGE = 30, /* judging a long history takes one part in so many of the time */
	POLL_MS = 10, REST_STEP_MS = 200,
	JUDGE_LIMIT_S = 10
};

static void judge(struct play *p, struct check_run *c)
{
	c->check->judge(p);
}

static int64_t cpu_ns_of(int who)
{
	struct rusage used;
	getrusage(who, &used);
	return (used.ru_utime.tv_sec + used.ru_stime.tv_sec) * NS_PER_S +
		(used.ru_utime.tv_usec + used.ru_stime.tv_usec) * NS_PER_US;
}

static struct run_clocks read_clocks(const struct play *p)
{
	return (struct run_clocks){ clock_ns(), cpu_ns_of(RUSAGE_SELF), play_now(p) };
}

/* A script outruns the real time, and never waits for a user. Only its CPU time counts as rest, or else a busy machine
 * would raise the checkers' share. */
static void count_rest(struct play *p)
{
	struct monitor *m = p->monitor;
	int64_t real_ns = clock_ns() - m->rested.real_ns;
	if (real_ns < REST_STEP_MS * NS_PER_MS)
		return;
	struct run_clocks now = read_clocks(p);
	bool is_script = now.run_ns - m->rested.run_ns > 2 * real_ns;
	m->rest_ns -= is_script ? now.cpu_ns - m->rested.cpu_ns : real_ns;
	m->rested = now;
}

static void answer_with_outcome(void *play, struct buf *answer)
{
	struct play *p = play;
	struct check_run *c = p->monitor->judged;
	p->monitor->is_trial = true;
	json_t *outcome = check_run_try(p, c, judge);
	if (!outcome && c->gap && !json_get(c->entry, "gap"))
		outcome = json_pack("{s:s}", "gap", c->gap);
	json_print(answer, json_pack("{s:o*, s:b, s:I}", "outcome", outcome, "past", p->past[PAST_POSSIBLE] != NULL,
		"grader_ns", (json_int_t)cpu_ns_of(RUSAGE_CHILDREN)));
}

/* Checkers were written to run once, at the end of a test: they keep their memory, and some change their state. So
 * they run in a copy of the process. */
static void start_trial(struct play *p, struct check_run *c)
{
	struct monitor *m = p->monitor;
	const struct bounded_call call = { .function = answer_with_outcome, .ctx = p, .closes_files = true,
		.cpu_limit_ns = JUDGE_LIMIT_S * NS_PER_S, .real_limit_ns = INT64_MAX };
	struct err e = { "" };
	int64_t began_ns = cpu_ns_of(RUSAGE_THREAD);
	m->judged = c;
	m->answer.n = 0;
	if (bounded_call_start(&m->trial, &call, &e) != 0) {
		m->judged = NULL;
		check_run_stop(p, c, play_text(p, "the checker %s", e.text));
	}
	m->fork_ns = cpu_ns_of(RUSAGE_THREAD) - began_ns;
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
		check_run_stop(p, c, m->trial.has_answered ? play_text(p, "the checker %s", e.text) :
			"the history has become too long for the checker");
	if (c->is_stopped)
		return;
	json_t *answer = json_read(buf_as_slice(&m->answer), &e), *outcome = json_incref(json_get(answer, "outcome"));
	if (!answer)
		check_run_stop(p, c, "the checker's finding cannot be read");
	int64_t cost_ns = m->fork_ns + m->trial.cpu_ns + json_get_int(answer, "grader_ns", 0);
	m->rest_ns = cost_ns * IDLE_PER_JUDGE;
	m->rested = read_clocks(p);
	m->needs_past |= json_is_true(json_get(answer, "past"));
	json_decref(answer);
	if (m->mode == MONITOR_FAILS && json_get(outcome, "violation")) { /* this process needs the finding */
		json_decref(outcome);
		c->history.judged_before = m->judged_before;
		outcome = check_run_try(p, c, judge);
	}
	check_run_take_outcome(p, c, outcome);
}

static bool trial_is_within(const struct monitor *m, int64_t cpu_ns)
{
	return m->trial.cpu_ns < cpu_ns && m->trial.stalled_ns / PATIENCE_REAL < cpu_ns;
}

/* A live run blocks these signals, and ends once it has seen one. */
static bool is_interrupted(void)
{
	sigset_t pending;
	sigpending(&pending);
	return sigismember(&pending, SIGINT) || sigismember(&pending, SIGTERM);
}

/* Waits for the trial, if there is one, until it has used this much CPU time. True if it is over. */
static bool await_trial(struct play *p, int64_t cpu_ns)
{
	struct monitor *m = p->monitor;
	while (m->judged) {
		bool is_patient = trial_is_within(m, cpu_ns);
		if (is_patient && !trial_is_within(m, FAREWELL_MS * NS_PER_MS) && is_interrupted())
			check_run_stop(p, m->judged, "the run was interrupted before its last replies were checked");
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
			check_run_take_outcome(p, c, check_run_try(p, c, check_run_catch_up));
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
	count_rest(p);
	if (!is_short && m->rest_ns > 0)
		return REST_STEP_MS;
	judge_in_turn(p, is_short ? PATIENCE_MS * NS_PER_MS : 0);
	return m->judged ? POLL_MS : -1;
}
