#include "explorer.h"

#include <stdlib.h>

#include "base/build_id.h"
#include "base/files.h"
#include "base/workspace.h"
#include "runner/node_fingerprint.h"

enum { SAVE_MS = 1000, TERMINAL_PROGRESS_MS = 100, PIPE_PROGRESS_MS = 10000 };

static const int stop_signals[] = { SIGINT, SIGTERM };

static int64_t elapsed_ms(const struct explore_session *s)
{
	return (clock_ns() - s->began_ns) / NS_PER_MS;
}

/* --- the saved search --- */

/* Each command and seed has a file of its own, so trying another node does not discard a search. */
static char *state_path(const struct run_spec *spec, const char *state_folder)
{
	uint64_t hash = hash_bytes(rng_derive(spec->seed, (uint64_t)spec->first), spec->cwd, strlen(spec->cwd));
	for (char *const *word = spec->argv; *word; word++)
		hash = hash_bytes(hash, *word, strlen(*word) + 1);
	return xasprintf("%s/explore/%s.%08x.json", state_folder, spec->lab->id, (unsigned)hash);
}

static void start_over(struct explore_session *s, const char *what_changed)
{
	struct explore_state *state = &s->explorer->state;
	if (what_changed)
		fprintf(s->out, "%s has changed since the saved search, so it starts over.\n", what_changed);
	*state = (struct explore_state){ .build = state->build, .node = state->node };
}

int explore_session_open(struct explore_session *s, const char *state_folder, struct err *e)
{
	const struct run_spec *spec = &s->explorer->spec;
	struct explore_state *state = &s->explorer->state;
	sigemptyset(&s->stop_signals);
	s->path = state_path(spec, state_folder);
	int found = s->restarts ? 0 : explore_state_load(state, s->path, e);
	if (found < 0)
		return err_wrap(e, "cannot resume from %s (--restart replaces it)", path_from_here(s->path));
	uint64_t build = hash_bytes(0, build_id(), strlen(build_id())), node = node_fingerprint(spec->argv, spec->cwd);
	if (found && (state->build != build || state->node != node))
		start_over(s, state->build != build ? "dlab or the lab" : "The node");
	state->build = build;
	state->node = node;
	return 0;
}

static void save(struct explore_session *s)
{
	struct err e;
	char *folder = xasprintf("%.*s", (int)(strrchr(s->path, '/') - s->path), s->path);
	s->saved_ms = elapsed_ms(s);
	s->explorer->state.elapsed_ms = s->earlier_ms + s->saved_ms;
	bool failed = folder_make(folder, &e) != 0 || explore_state_save(&s->explorer->state, s->path, &e) != 0;
	if (failed && !s->cannot_save) {
		explore_clear_progress(s->out, &s->style);
		fflush(s->out);
		fprintf(stderr, "dlab: the search was not saved, and cannot be resumed: %s\n", e.text);
	}
	s->cannot_save = failed;
	free(folder);
}

/* --- signals: they are blocked, so that they cannot disturb a run, and are noticed when it has ended --- */

static void block_stop_signals(struct explore_session *s)
{
	struct sigaction action;
	for (size_t i = 0; i < ARRAY_LEN(stop_signals); i++)
		if (sigaction(stop_signals[i], NULL, &action) == 0 && action.sa_handler != SIG_IGN)
			sigaddset(&s->stop_signals, stop_signals[i]);
	sigprocmask(SIG_BLOCK, &s->stop_signals, NULL);
}

static bool has_stop_signal(void)
{
	sigset_t pending;
	bool found = false;
	sigpending(&pending);
	for (size_t i = 0; i < ARRAY_LEN(stop_signals); i++)
		found |= sigismember(&pending, stop_signals[i]) == 1;
	return found;
}

/* --- searching --- */

static void show_progress(struct explore_session *s)
{
	int depth = explorer_complete_depth(s->explorer);
	int64_t now_ms = elapsed_ms(s);
	if (depth > s->shown_depth && depth > 0) {
		explore_clear_progress(s->out, &s->style);
		fprintf(s->out, "  depth %d is complete\n", depth);
		fflush(s->out);
	}
	s->shown_depth = depth;
	if (now_ms - s->shown_ms >= (s->style.terminal ? TERMINAL_PROGRESS_MS : PIPE_PROGRESS_MS)) {
		explore_report_progress(s->out, &s->style, s->explorer, now_ms);
		s->shown_ms = now_ms;
	}
}

static bool on_progress(void *ctx, bool may_time_out)
{
	struct explore_session *s = ctx;
	if (s->is_searching)
		show_progress(s);
	if (s->is_searching && elapsed_ms(s) - s->saved_ms >= SAVE_MS)
		save(s);
	s->is_interrupted = has_stop_signal();
	return !s->is_interrupted && !ferror(s->out) && (!may_time_out || elapsed_ms(s) < s->limit_ms);
}

/* The node can also change through files that its fingerprint does not cover. */
static void resume(struct explore_session *s, uint64_t behavior)
{
	struct explore_state *state = &s->explorer->state;
	if (state->behavior && state->behavior != behavior && !state->is_nondeterministic)
		start_over(s, "The node's behavior");
	if (state->behavior) {
		fputs("Resuming the saved search after ", s->out);
		explore_print_duration(s->out, state->elapsed_ms);
		fputs(".\n", s->out);
	}
	state->behavior = behavior;
	s->earlier_ms = state->elapsed_ms;
	s->shown_depth = explorer_complete_depth(s->explorer);
}

int explore_session_run(struct explore_session *s, struct err *e)
{
	struct explorer *x = s->explorer;
	uint64_t behavior = 0;
	x->progress = on_progress;
	x->ctx = s;
	s->began_ns = clock_ns();
	fflush(s->out);
	block_stop_signals(s);
	int rc = explorer_prepare(x, &behavior, e);
	if (!x->is_prepared)
		return rc;
	resume(s, behavior);
	explore_report_workloads(s->out, &s->style, x);
	s->is_searching = true;
	rc = explorer_search(x, e);
	explore_clear_progress(s->out, &s->style);
	save(s);
	if (!s->is_interrupted) /* finding the faults behind a failure takes a while */
		sigprocmask(SIG_UNBLOCK, &s->stop_signals, NULL);
	return rc;
}

void explore_session_close(struct explore_session *s)
{
	fflush(NULL);
	free(s->path);
	sigprocmask(SIG_UNBLOCK, &s->stop_signals, NULL);
}
