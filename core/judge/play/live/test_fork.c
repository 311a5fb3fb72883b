#include "test_fork.h"

#include <ucontext.h>

#include "judge/lab/claims.h"
#include "judge/play/kit.h"
#include "monitor.h"

enum { SESSION_STACK_BYTES = 8 << 20 };

struct test_fork {
	ucontext_t test, session;
	jmp_buf after_test;
	bool session_has_begun, in_session, session_has_ended;
	bool test_has_ended, is_changed;
	int64_t limit_ns;    /* the session lets time pass up to here */
	bool session_is_due; /* its call of play_pump_one is complete, */
	bool has_handled;    /* with this result */
};

/* makecontext cannot pass a pointer. */
static _Thread_local struct play *starting;

static void run_session(void)
{
	struct play *p = starting;
	p->spec->take_over(p);
	p->fork->session_has_ended = true;
}

static void switch_to_session(struct play *p)
{
	struct test_fork *f = p->fork;
	f->session_is_due = false;
	f->in_session = true;
	swapcontext(&f->test, &f->session);
	f->in_session = false;
	if (f->session_has_ended)
		play_end(p);
}

static void begin_session(struct play *p)
{
	struct test_fork *f = p->fork;
	getcontext(&f->session);
	f->session.uc_stack = (stack_t){ .ss_sp = arena_alloc(&p->arena, SESSION_STACK_BYTES),
		.ss_size = SESSION_STACK_BYTES };
	f->session.uc_link = &f->test;
	makecontext(&f->session, run_session, 0);
	f->session_has_begun = true;
	starting = p;
	switch_to_session(p);
}

/* Its clients and its scheduled faults go on. */
[[noreturn]] static void end_test(struct play *p, const char *note, const struct finding *finding)
{
	if (!p->fork->test_has_ended)
		monitor_report_test(p, note, finding);
	p->fork->test_has_ended = true;
	p->phase = PLAY_CHECKING; /* the test's limits end with it */
	for (int i = 0; i < NODES_MAX; i++)
		p->node[i].may_end = true;
	longjmp(p->fork->after_test, 1);
}

static void catch_finding(struct play *p, enum verdict verdict, const struct finding *finding)
{
	const struct test_fork *f = p->fork;
	bool is_of_engine = finding->property && strcmp(finding->property, PROPERTY_PROTOCOL) == 0;
	if (f->in_session || (f->test_has_ended && is_of_engine)) /* such as a flood, which ends any run */
		return;
	const char *now = say_time(p, play_now(p));
	if (f->is_changed)
		end_test(p, play_text(p, "The test's steps ended at %s. It has no verdict, because the run was changed.", now),
			NULL);
	if (verdict != VERDICT_FAIL)
		end_test(p, play_text(p, "The test ended at %s without a verdict.", now), NULL);
	end_test(p, play_text(p, "The test failed at %s.", now), finding);
}

bool test_fork_pump_one(struct play *p, int64_t until_ns)
{
	struct test_fork *f = p->fork;
	if (f->in_session) {
		f->limit_ns = until_ns;
		swapcontext(&f->session, &f->test);
		return f->has_handled;
	}
	for (;;) {
		if (f->session_is_due)
			switch_to_session(p);
		int64_t limit_ns = until_ns < f->limit_ns ? until_ns : f->limit_ns;
		bool is_at_fork = !f->session_has_begun && limit_ns == f->limit_ns;
		bool has_handled = play_advance(p, limit_ns, is_at_fork);
		if (!has_handled && is_at_fork && p->spec->fork_stops_test)
			end_test(p, "This fork comes from an earlier release, so the test's steps have stopped.", NULL);
		if (!has_handled && is_at_fork) {
			begin_session(p);
			continue;
		}
		if (!has_handled && limit_ns == until_ns)
			return false;
		f->has_handled = has_handled;
		f->session_is_due = f->session_has_begun;
		if (has_handled)
			return true;
	}
}

[[noreturn]] void test_fork_play(struct play *p, void (*test_body)(struct play *))
{
	p->fork = arena_zero(&p->arena, sizeof *p->fork);
	p->fork->limit_ns = p->spec->take_over_ns;
	p->fork_history = history_new(&p->arena);
	p->unjudged = true;
	p->on_finding = catch_finding;
	monitor_begin(p, p->lab, MONITOR_WAITS);
	if (setjmp(p->fork->after_test) == 0) {
		monitor_report_test(p, "The test's remaining requests and faults are still to come.", NULL);
		test_body(p);
		end_test(p, play_text(p, p->fork->is_changed ? "The test's steps ended at %s." : "The test passed at %s.",
			say_time(p, play_now(p))), NULL);
	}
	if (!p->fork->session_has_begun)
		begin_session(p);
	for (;;)
		test_fork_pump_one(p, INT64_MAX);
}

void test_fork_change(struct play *p)
{
	if (!p->fork || p->fork->is_changed)
		return;
	p->fork->is_changed = true;
	p->partial = true; /* as after a fault that shrinking has left out */
	monitor_take_over(p);
}

bool test_fork_is_changed(const struct play *p)
{
	return p->fork && p->fork->is_changed;
}

bool test_fork_in_session(const struct play *p)
{
	return p->fork->in_session;
}

void test_fork_merge_history(struct play *p)
{
	struct history *test = p->history, *user = p->fork_history;
	p->history = history_new(&p->arena);
	for (size_t i = 0, k = 0; i < history_count(test) || k < history_count(user);) {
		bool is_users = i == history_count(test) ||
			(k < history_count(user) && history_at(user, k)->call_ns < history_at(test, i)->call_ns);
		*history_add(p->history) = is_users ? *history_at(user, k++) : *history_at(test, i++);
	}
	history_free(test);
	history_free(user);
	p->fork_history = NULL;
}
