#include "demo_session.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/command/cmd.h"
#include "model/excerpt.h"
#include "session/attack.h"
#include "trace/store/store_meta.h"
#include "demo.h"
#include "demo_clock.h"
#include "demo_place.h"

enum { REAL_TIME_LOOK_MS = 10 };

static int queue_line(void *ctx, const char *line)
{
	struct demo_session *s = ctx;
	struct err ignored;
	if (s->echo)
		printf("> %s\n", line);
	return live_queue(s->live, line, &ignored);
}

static struct live *start_run(const struct demo_cluster *cluster, char *path, bool sim, struct err *e)
{
	static char dlab[] = "dlab", run[] = "run", store[] = "--store";
	char *head[] = { dlab, run, store, path };
	char **argv = xcalloc(ARRAY_LEN(head) + cluster->words_n + 1, sizeof *argv);
	memcpy(argv, head, sizeof head);
	memcpy(argv + ARRAY_LEN(head), cluster->words, cluster->words_n * sizeof *argv);
	const struct live_spec spec = { .argv = argv, .cwd = cluster->cwd, .store = path, .sim = sim };
	struct live *live = live_start(&spec, e);
	free(argv);
	return live;
}

int session_open(struct demo_session *s, const struct scenario *demo, const struct demo_cluster *cluster, bool sim,
	struct err *e)
{
	*s = (struct demo_session){ .sim = sim };
	s->path = demo_store(&s->fallback, e);
	s->live = s->path ? start_run(cluster, s->path, sim, e) : NULL;
	s->source = s->live ? source_open(s->path, e) : NULL;
	if (!s->source)
		return -1;
	demo_begin(&s->run, demo, queue_line, s);
	s->ended = !demo_catch_up(s->live, s->source, INT64_MAX);
	if (!s->ended)
		demo_begin_at(&s->run, s->source);
	s->run.exact &= sim;
	return *s->run.refusal.text ? err_set(e, "%s", s->run.refusal.text) : 0;
}

void session_interfere(struct demo_session *s, const char *line)
{
	s->run.exact = false;
	s->run.tolerant = s->run.facts.has_asides = true;
	queue_line(s, line);
	if (!s->sim)
		live_over(s->live); /* writes the line, since time does not wait */
}

bool session_advance(struct demo_session *s)
{
	if (s->sim) {
		demo_grant_time(&s->run, s->live);
		s->ended = !demo_catch_up(s->live, s->source, INT64_MAX);
		return !s->ended && demo_look(&s->run, s->live, s->source);
	}
	s->ended = live_over(s->live);
	poll(NULL, 0, REAL_TIME_LOOK_MS);
	source_refresh(s->source);
	return demo_see(&s->run, s->source, source_count(s->source), source_reached_ns(s->source));
}

bool session_continues(const struct demo_session *s)
{
	return s->run.phase != DEMO_OVER && !demo_has_failed(&s->run) && !s->ended;
}

int script_store(const struct demo_script *script, const char *path, struct err *e)
{
	char *json = script_to_json(script);
	int rc = store_amend(path, &(struct store_pair){ DEMO_SCRIPT_KEY, slice_of(json) }, 1, 0, e);
	free(json);
	return rc;
}

int demo_store_script(const struct demo_run *r, const char *path, struct err *e)
{
	struct demo_script script = r->script;
	if (r->phase == DEMO_PLAYING)
		script.end = (struct script_place){ r->seen, r->facts.now_ns };
	return script_store(&script, path, e);
}

static int outcome(struct demo_session *s, struct err *e)
{
	if (s->run.phase == DEMO_OVER)
		return EXIT_PASSED;
	if (demo_has_failed(&s->run)) {
		demo_explain_failure(&s->run, e);
		return EXIT_FAILED;
	}
	const char *words = live_error(s->live);
	return err_set(e, "%s", *words ? words : "the run ended before the demo finished");
}

static void stop_run(struct demo_session *s)
{
	source_close(s->source);
	live_stop(s->live);
	s->source = NULL;
	s->live = NULL;
}

/* The run goes on after a command that it refuses, such as a request to a node that is down. */
static void warn_of_refusals(struct live *live)
{
	static const char mark[] = "dlab run: ";
	live_over(live);
	fflush(stdout);
	for (const char *at = live_words(live); (at = strstr(at, mark));) {
		at += strlen(mark);
		fprintf(stderr, "warning: a command was skipped: %.*s\n", (int)strcspn(at, "\n"), at);
	}
}

int session_finish(struct demo_session *s, struct err *e)
{
	struct err ignored;
	int rc = outcome(s, e);
	if (rc >= 0)
		warn_of_refusals(s->live);
	if (rc >= 0 && scenario_is_judged_by_twin(s->run.demo))
		live_time_exactly(s->live, live_granted_ns(s->live) + ATTACK_AFTERMATH_MS * NS_PER_MS);
	stop_run(s);
	int stored = demo_store_script(&s->run, s->path, rc == EXIT_PASSED ? e : &ignored);
	return rc == EXIT_PASSED ? stored : rc;
}

static bool selects_any(struct slice name, struct source *source)
{
	struct packet_message packet;
	const struct event *e;
	for (uint64_t seq = 1; (e = source_at(source, seq)); seq++)
		if (e->msg && excerpt_selects(name, source, e, source_packet(source, e, &packet) ? &packet : NULL))
			return true;
	return false;
}

static void warn_of_unused_types(struct demo_session *s)
{
	const struct scenario_step *steps = s->run.demo->steps;
	for (size_t i = 0; i < s->run.demo->steps_n; i++) {
		const char *list = steps[i].labels.messages;
		if (!list || (i > 0 && list == steps[i - 1].labels.messages))
			continue;
		for (struct slice rest = slice_of(list), name, label; label_list_next(&rest, &name, &label);)
			if (!slice_is(name, "none") && !selects_any(name, s->source))
				fprintf(stderr, "warning: `messages:` in step %zu lists \"%.*s\", but the run has no such message\n",
					i + 1, SLICE_ARG(name));
	}
}

int session_play_all(struct demo_session *s, bool check, struct err *e)
{
	for (int checked = -1; !s->ended; session_advance(s)) {
		if (check && checked < s->run.step && claims_check(&s->run, e) != 0)
			return EXIT_FAILED;
		checked = s->run.step;
		if (s->run.phase == DEMO_SAYING)
			demo_go(&s->run);
		if (!session_continues(s))
			break;
	}
	if (check && s->run.phase == DEMO_OVER)
		warn_of_unused_types(s);
	return session_finish(s, e);
}

void session_close(struct demo_session *s)
{
	stop_run(s);
	demo_end(&s->run);
	locked_folder_close(&s->fallback);
	free(s->path);
	s->path = NULL;
}
