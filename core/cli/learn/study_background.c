/* study_background.c - runs the remaining seeds of the tests that are being checked, while no round runs. */
#include "cmd.h"
#include "course_view.h"
#include "study.h"

enum { PAUSE_MS = 500 }; /* a learner who presses n starts the next round within it */

static struct study_check nth_check(const struct study *s, int n)
{
	struct study_check found = { 0 };
	struct progress_row *rows = NULL;
	struct arena arena;
	struct err ignored;
	struct progress *p = progress_look(s->w.state, &ignored);
	arena_init(&arena);
	int rows_n = p ? progress_list(p, &arena, &rows, &ignored) : 0;
	for (int i = 0; i < rows_n && !found.test; i++) {
		const struct lab *lab = rows[i].being_checked ? catalogue_lab(rows[i].lab) : NULL;
		if (lab && !course_omits(lab) && (!s->one_lab || lab == s->lab) && n-- <= 0)
			found = (struct study_check){ lab, catalogue_test(lab, rows[i].test) };
	}
	arena_done(&arena);
	progress_close(p);
	return found;
}

struct study_check study_first_check(const struct study *s)
{
	return nth_check(s, 0);
}

void study_restart_background(struct study *s)
{
	test_process_done(&s->background.process);
	s->background = (struct study_background){ .due_ns = clock_ns() + PAUSE_MS * NS_PER_MS };
}

static void start(struct study_background *b, enum test_mode mode)
{
	const char *const words[] = { b->check.lab->id, "--brief", "--first-failure", "-t", b->check.test->id, NULL };
	b->has_failed = false;
	b->done = b->runs = 0;
	test_process_start(&b->process, words, mode, &(struct err){ "" });
}

/* A test that is still being checked after its turn, as with a build that fails, waits for the next round. */
static void start_next(struct study *s)
{
	struct study_background *b = &s->background;
	if (b->check.test && nth_check(s, b->skipped).test == b->check.test)
		b->skipped++;
	b->check = nth_check(s, b->skipped);
	b->due_ns = 0;
	if (b->check.test)
		start(b, s->is_unattended ? TEST_REST : TEST_REST_IDLE);
}

static void announce_failure(struct study *s)
{
	s->late = s->background.check;
	s->background.has_failed = true;
	for (struct study_test *t = s->tests; t < s->tests + s->tests_n; t++)
		if (t->test == s->late.test) {
			t->fresh = false;
			if (s->state == STUDY_PASSED && study_is_current(s, t))
				s->state = STUDY_IDLE;
		}
	study_refresh(s);
}

static void take_results(struct study *s)
{
	struct study_background *b = &s->background;
	for (struct test_event event; test_process_event(&b->process, &event);) {
		b->done = event.done;
		b->runs = event.kind == TEST_EVENT_RUNNING ? event.runs : 0;
		if (event.kind == TEST_EVENT_FAILED || event.kind == TEST_EVENT_NO_VERDICT)
			announce_failure(s);
	}
	if (b->process.pid)
		return;
	if (b->process.mode == TEST_REST_IDLE && b->process.status != EXIT_PASSED && !b->has_failed) {
		start(b, TEST_REST);
		return;
	}
	study_refresh(s);
	b->due_ns = clock_ns();
}

bool study_tick_background(struct study *s)
{
	struct study_background *b = &s->background;
	if (study_is_busy(s))
		return false;
	if (b->due_ns && clock_ns() >= b->due_ns) {
		start_next(s);
		return true;
	}
	bool reported = test_process_poll(&b->process);
	if (reported)
		take_results(s);
	return reported;
}

void study_open_late_failure(struct study *s)
{
	struct study_check late = s->late;
	s->late = (struct study_check){ 0 };
	study_go(s, (struct study_place){ late.lab, catalogue_part(late.test) });
	study_run(s);
}
