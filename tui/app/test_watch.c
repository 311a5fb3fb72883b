#include "app.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/files.h"
#include "cli/command/cmd.h"
#include "export/runfile.h"

enum { RUN_EVERY_MS = 500 };

int test_watch_start(struct test_watch *w, struct dash *d, char *const *words, struct err *e)
{
	d->view = VIEW_CLUSTER;
	d->tested.n = 0;
	return test_process_start(&w->process, (const char *const *)words, TEST_ALL, e);
}

static void set_path(char **to, const char *path)
{
	char *copy = xstrdup(path);
	free(*to);
	*to = copy;
}

static bool has_failed(const char *path)
{
	struct store_run *run = store_open(path, &(struct err){ "" });
	bool failed = run && slice_is(store_meta_get(run, STORE_VERDICT), "failed");
	store_close(run);
	return failed;
}

static void list_result(struct dash *d, const struct test_event *event)
{
	int lab = home_find(&d->home, event->lab);
	if (lab < 0)
		return;
	if (!d->tested.n) {
		d->tested = d->home;
		home_begin_tests(&d->tested, lab);
	}
	home_take_event(&d->tested, event);
}

static void read_events(struct test_watch *w, struct dash *d)
{
	for (struct test_event event; test_process_event(&w->process, &event);) {
		list_result(d, &event);
		d->progress = (struct test_progress){ .done = event.done, .runs = event.runs };
		if (event.kind == TEST_EVENT_RUNNING)
			snprintf(d->progress.test, sizeof d->progress.test, "%s", event.test);
		if (!*event.file || !file_exists(event.file))
			continue;
		set_path(&w->latest, event.file);
		if (!w->failure && (event.kind == TEST_EVENT_FAILED || has_failed(event.file)))
			set_path(&w->failure, event.file);
	}
}

static bool is_in_use(const struct dash *d)
{
	return d->source && (!d->follow || d->live || d->inspector || d->prompt != PROMPT_NONE || d->menu.items);
}

static ino_t inode_of(const char *path)
{
	struct stat st;
	return stat(path, &st) == 0 ? st.st_ino : 0;
}

static bool is_shown(const struct test_watch *w, const char *path)
{
	return w->shown && strcmp(path, w->shown) == 0 && inode_of(path) == w->shown_inode;
}

static bool show(struct test_watch *w, struct dash *d, const char *path)
{
	struct err ignored;
	if (!path || d->verbs.open(d->verbs.ctx, d, path, &ignored) != 0)
		return false;
	set_path(&w->shown, path);
	w->shown_inode = inode_of(path);
	int lab = home_find(&d->home, source_meta(d->source, STORE_LAB));
	if (lab >= 0)
		home_choose(&d->home, lab);
	return true;
}

/* Owned; or NULL. */
static char *run_in_progress(const struct test_watch *w)
{
	struct workspace workspace;
	if (workspace_open(&workspace, &(struct err){ "" }) != 0)
		return NULL;
	char *path = runfile_in_progress(&workspace, w->process.pid);
	workspace_close(&workspace);
	return path;
}

/* The first failure stays, while later tests go on. */
static bool follow_runs(struct test_watch *w, struct dash *d)
{
	char *running = w->failure ? NULL : run_in_progress(w);
	const char *path = w->failure ? w->failure : running ? running : w->latest;
	bool opened = path && !is_shown(w, path) && show(w, d, path);
	if (opened) {
		d->follow = true;
		if (!w->failure)
			dash_goto(d, source_count(d->source));
	}
	w->sought_ns = clock_ns();
	free(running);
	return opened;
}

static void conclude(struct test_watch *w, struct dash *d)
{
	int status = w->process.status;
	d->progress = (struct test_progress){ 0 };
	bool shown = !is_in_use(d) && show(w, d, w->failure ? w->failure : w->latest);
	w->failure_waits = w->failure && !shown && is_in_use(d);
	home_read(&d->home);
	if (status == EXIT_PASSED)
		dash_say(d, false, "all tests passed");
	else if (status == EXIT_FAILED)
		dash_say(d, true, "a test failed%s. Press Q to quit and see the report",
			w->failure_waits ? "; F shows it" : "");
	else
		dash_say(d, true, "the test could not run; press Q to quit and see why");
}

bool test_watch_tick(struct test_watch *w, struct dash *d)
{
	if (w->failure_waits && !is_in_use(d)) {
		conclude(w, d);
		return true;
	}
	if (!w->process.pid)
		return false;
	bool changed = test_process_poll(&w->process);
	if (changed)
		read_events(w, d);
	if (!w->process.pid)
		conclude(w, d);
	else if (!is_in_use(d) && clock_ns() - w->sought_ns > RUN_EVERY_MS * NS_PER_MS)
		changed |= follow_runs(w, d);
	return changed;
}

int test_watch_end(struct test_watch *w)
{
	test_process_stop(&w->process);
	int status = w->process.status;
	fputs(buf_cstr(&w->process.output), stdout);
	test_process_done(&w->process);
	free(w->latest);
	free(w->failure);
	free(w->shown);
	return status;
}
