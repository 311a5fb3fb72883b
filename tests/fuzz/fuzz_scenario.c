/* Any bytes as a scenario file: an error that names a line, or a scenario that can be played to its end, and that is
 * either a test or refused as one. */
#include "demos/demo.h"
#include "judge/play/scenario_test.h"
#include "need.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void need_line(const struct err *e)
{
	need_sentence(e);
	need(strncmp(e->text, "f:", 2) == 0 && e->text[2] >= '1' && e->text[2] <= '9');
}

static int hear(void *, const char *line)
{
	need(*line && !strchr(line, '\n'));
	return 0;
}

/* No event ever comes, so the presenter skips what cannot happen. */
static void play(const struct scenario *s)
{
	struct demo_run *run = xcalloc(1, sizeof *run);
	int64_t now_ns = 0;
	demo_begin(run, s, hear, NULL);
	for (size_t turns = 0; run->phase != DEMO_OVER; turns++) {
		struct err e = { "" };
		need(turns < 4 * (s->actions_n + s->steps_n));
		now_ns += 40 * NS_PER_S;
		bool moved = demo_see(run, NULL, 0, now_ns);
		if (demo_has_failed(run) && demo_explain_failure(run, &e) != 0)
			need_line(&e);
		if (!moved)
			demo_go(run);
	}
	demo_end(run);
	free(run);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	struct err e = { "" };
	struct test test;
	setenv("DLAB_HOME", DLAB_TESTS "/..", 1);
	struct scenario *s = scenario_parse("f", (struct slice){ (const char *)data, n }, nullptr, &e);
	if (s)
		play(s);
	if (!s || !scenario_test_make(s, &test, &e))
		need_line(&e);
	scenario_free(s);
	return 0;
}
