#include "runfile.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/sdk_version.h"
#include "base/test_alias.h"
#include "base/text.h"
#include "judge/lab/registry.h"
#include "judge/lab/workload_labs.h"
#include "judge/maelstrom/maelstrom.h"
#include "judge/play/scenario_test.h"
#include "judge/search/fault_schedule.h"
#include "scenario/lesson_files.h"
#include "trace/store/store_twin.h"

/* --- finding --- */

static bool is_file(const char *path)
{
	struct stat st;
	return stat(path, &st) == 0 && S_ISREG(st.st_mode);
}

/* "echo/one" fits "echo.one.sim.1.db", and "echo" does. */
static bool name_starts_with(const char *name, const char *run)
{
	size_t n = strlen(name);
	if (n < 4 || strcmp(name + n - 3, ".db") != 0)
		return false;
	for (; run && *run; run++, name++)
		if (*name != (*run == '/' ? '.' : *run))
			return false;
	return !run || *name == '.';
}

/* A renamed test matches under either name. */
static bool name_fits(const char *name, const char *run)
{
	char lab[64], wanted[128], stored[128];
	if (!run || sscanf(run, "%63[^/]/%127s", lab, wanted) != 2 || name_starts_with(name, run))
		return name_starts_with(name, run);
	return name_starts_with(name, lab) && sscanf(name, "%*[^.].%127[^.]", stored) == 1 &&
		strcmp(test_current_id(lab, wanted), test_current_id(lab, stored)) == 0;
}

static bool later(const struct timespec *a, const struct timespec *b)
{
	return a->tv_sec != b->tv_sec ? a->tv_sec > b->tv_sec : a->tv_nsec > b->tv_nsec;
}

static bool is_any(const char *path)
{
	(void)path;
	return true;
}

static bool is_run(const char *path)
{
	struct err ignored;
	struct store_run *r = store_open(path, &ignored);
	bool opens = r != NULL;
	store_close(r);
	return opens;
}

/* The events of a short run come all at once, at its end. */
static bool has_events(const char *path)
{
	struct err ignored;
	struct store_run *r = store_open(path, &ignored);
	bool any = r && store_events(r) > 0;
	store_close(r);
	return any;
}

static bool has_failed(const char *path)
{
	struct err ignored;
	struct store_run *r = store_open(path, &ignored);
	struct slice verdict = r ? store_meta_get(r, STORE_VERDICT) : SLICE_NONE;
	bool failed = verdict.n && !slice_is(verdict, "passed");
	store_close(r);
	return failed;
}

static bool has_passed(const char *path)
{
	struct err ignored;
	struct store_run *r = store_open(path, &ignored);
	bool passed = r && slice_is(store_meta_get(r, STORE_VERDICT), "passed");
	store_close(r);
	return passed;
}

/* Whether a file fits is asked last: it costs more than its time. */
static char *newest(const char *folder, const char *run, bool (*fits)(const char *path))
{
	DIR *d = opendir(folder);
	char *best = NULL;
	struct timespec best_time = { 0, 0 };
	for (const struct dirent *e; d && (e = readdir(d));) {
		if (!name_fits(e->d_name, run))
			continue;
		char *path = xasprintf("%s/%s", folder, e->d_name);
		struct stat st;
		bool good = stat(path, &st) == 0 && S_ISREG(st.st_mode);
		if (good && (!best || later(&st.st_mtim, &best_time)) && fits(path)) {
			free(best);
			best = path;
			best_time = st.st_mtim;
		} else {
			free(path);
		}
	}
	if (d)
		closedir(d);
	return best;
}

char *runfile_find(const struct workspace *w, const char *run, struct err *e)
{
	char *folder = xasprintf("%s/runs", w->state);
	char *path = newest(folder, run, is_any);
	bool is_twin = run && slice_ends_with(slice_of(run), ".db" TWIN_FILE_SUFFIX);
	if (is_twin || (run && is_file(run) && (!path || is_run(run)))) { /* a learner's program often has its lab's name */
		free(path);
		path = xstrdup(run);
	}
	if (!path && run && workload_instead_of_lab(run, e))
		err_wrap(e, "there is no run \"%s\"", run);
	else if (!path && run)
		err_set(e, "there is no run \"%s\": it is not a file, and no run in %s matches it", run, folder);
	else if (!path)
		err_set(e, "there is no run in %s yet: `dlab test` records one", folder);
	free(folder);
	return path;
}

pid_t runfile_writer(const char *name)
{
	for (const char *part = name; (part = strstr(part, ".part"));) {
		char *end;
		long pid = strtol(part += strlen(".part"), &end, 10);
		if (pid > 0 && pid <= INT32_MAX && strcmp(end, ".db") == 0)
			return (pid_t)pid;
	}
	return 0;
}

char *runfile_in_progress(const struct workspace *w, pid_t session)
{
	char *folder = xasprintf("%s/runs", w->state), *found = NULL;
	DIR *d = opendir(folder);
	for (const struct dirent *e; !found && d && (e = readdir(d));) {
		pid_t writer = runfile_writer(e->d_name);
		if (!writer || getsid(writer) != session)
			continue;
		found = xasprintf("%s/%s", folder, e->d_name);
		if (!has_events(found)) {
			free(found);
			found = NULL;
		}
	}
	if (d)
		closedir(d);
	free(folder);
	return found;
}

char *runfile_shrunk_path(const char *path)
{
	size_t n = strlen(path);
	if (n > 9 && strcmp(path + n - 9, ".small.db") == 0)
		return xstrdup(path);
	return xasprintf("%.*s.small.db", (int)(n > 3 && strcmp(path + n - 3, ".db") == 0 ? n - 3 : n), path);
}

char *runfile_passed(const struct workspace *w, const char *run)
{
	char *folder = xasprintf("%s/runs", w->state), *path = newest(folder, run, has_passed);
	free(folder);
	return path;
}

char *runfile_failed(const struct workspace *w, const char *run)
{
	char *folder = xasprintf("%s/runs", w->state), *path = newest(folder, run, has_failed);
	free(folder);
	return path;
}

/* --- what a file says --- */

char **runfile_command(struct store_run *r)
{
	struct err ignored;
	json_t *list = json_read(store_meta_get(r, STORE_COMMAND), &ignored);
	size_t n = json_array_size(list);
	char **argv = n ? xcalloc(n + 1, sizeof *argv) : NULL;
	for (size_t i = 0; i < n; i++) {
		const char *word = json_string_value(json_array_get(list, i));
		if (!word) {
			command_free(argv);
			argv = NULL;
			break;
		}
		argv[i] = demo_node_path(word);
	}
	json_decref(list);
	return argv;
}

void runfile_print_command(struct buf *b, struct store_run *r)
{
	char **argv = runfile_command(r);
	if (store_meta_get(r, STORE_SCENARIO_PATH).s)
		scenario_print_option(b, store_meta_get(r, STORE_SCENARIO_PATH).s);
	if (argv)
		command_print(b, argv);
	command_free(argv);
}

static const struct test *find_test(const struct lab *lab, struct slice id)
{
	for (const struct test_alias *alias = test_aliases; alias->lab; alias++)
		if (strcmp(alias->lab, lab->id) == 0 && slice_is(id, alias->former))
			id = slice_of(alias->current);
	for (const struct test *t = lab->tests; t->id; t++)
		if (slice_is(id, t->id))
			return t;
	for (const struct test *t = lab->optional; t && t->id; t++)
		if (slice_is(id, t->id))
			return t;
	return NULL;
}

bool runfile_is_free(struct store_run *r)
{
	return slice_is(store_meta_get(r, STORE_LAB), "free");
}

bool runfile_is_maelstrom(struct store_run *r)
{
	return slice_is(store_meta_get(r, STORE_LAB), "maelstrom");
}

static int find_where(struct run_spec *s, struct store_run *r, struct err *e)
{
	struct slice fabric = store_meta_get(r, STORE_FABRIC), seed = store_meta_get(r, STORE_SEED);
	int64_t number = 0;
	if (!fabric.s || !(s->fabric = fabric_find(fabric.s)))
		return err_set(e, "the run file does not record its fabric");
	if (!slice_int(seed, &number) || number < 0)
		return err_set(e, "the run file does not record its seed");
	s->seed = (uint64_t)number;
	return 0;
}

static int find_what(struct run_spec *s, struct store_run *r, struct err *e)
{
	struct slice lab = store_meta_get(r, STORE_LAB), test = store_meta_get(r, STORE_TEST);
	struct buf b = BUF_EMPTY;
	text_add(&b, lab, 40, false);
	buf_char(&b, '/');
	text_add(&b, test, 40, false);
	for (const struct lab *const *l = registry_known(); *l; l++)
		if (slice_is(lab, (*l)->id))
			s->lab = *l;
	s->test = s->lab ? find_test(s->lab, test) : NULL;
	int rc = 0;
	if (runfile_is_free(r))
		rc = err_set(e, "this is an interactive run, so there is no test to repeat");
	else if (!s->test)
		rc = err_set(e, "the run is of test %s, which this version of dlab does not have", buf_cstr(&b));
	else
		rc = find_where(s, r, e);
	buf_done(&b);
	return rc;
}

/* The scenario comes from the run file, so the run repeats even if the scenario's own file has changed. */
static int find_scenario(struct rerun *a, struct store_run *r, struct err *e)
{
	struct slice path = store_meta_get(r, STORE_SCENARIO_PATH), id = store_meta_get(r, STORE_TEST);
	a->scenario = scenario_parse(path.s ? path.s : "scenario", store_meta_get(r, STORE_SCENARIO),
		registry_node_names(), e);
	if (!a->scenario)
		return -1;
	if (id.n && strspn(id.s, "abcdefghijklmnopqrstuvwxyz0123456789-") == id.n) /* the path may have been a link */
		a->scenario->name = arena_copy(&a->scenario->arena, id).s;
	struct test *test = arena_zero(&a->scenario->arena, sizeof *test);
	a->spec.test = test;
	a->spec.lab = scenario_test_make(a->scenario, test, e);
	if (a->spec.lab && store_lanes(r)->nodes != test->nodes)
		return err_set(e, "the run's cluster does not match its scenario");
	return a->spec.lab ? find_where(&a->spec, r, e) : -1;
}

static int find_maelstrom(struct rerun *a, struct store_run *r, struct err *e)
{
	if (!store_meta_get(r, STORE_OPTIONS).s)
		return err_set(e, "an earlier release made this run, and did not record the options of `dlab maelstrom`. Run that "
			"command again with the same --seed");
	json_t *settings = json_read(store_meta_get(r, STORE_OPTIONS), e);
	a->maelstrom = settings ? maelstrom_test_new(settings, e) : NULL;
	json_decref(settings);
	if (!a->maelstrom)
		return err_wrap(e, "the run's options");
	if (store_lanes(r)->nodes != a->maelstrom->options.nodes)
		return err_set(e, "the run's cluster does not match its options");
	maelstrom_test_fill_spec(a->maelstrom, &a->spec);
	return find_where(&a->spec, r, e);
}

static int find_schedule(struct rerun *a, struct store_run *r, struct err *e)
{
	struct fault_schedule schedule;
	if (find_what(&a->spec, r, e) != 0)
		return -1;
	a->spec.schedule = a->schedule = xstrdup(store_meta_get(r, STORE_SCHEDULE).s);
	if (fault_schedule_parse(&schedule, a->spec.lab, a->schedule, e) != 0)
		return err_wrap(e, "the run's schedule");
	if (schedule.workload.test != a->spec.test || store_lanes(r)->nodes != schedule.workload.row->nodes)
		return err_set(e, "the run's test and cluster do not match its schedule");
	return 0;
}

static int find_any_test(struct rerun *a, struct store_run *r, struct err *e)
{
	if (store_meta_get(r, STORE_SCENARIO).s)
		return find_scenario(a, r, e);
	if (store_meta_get(r, STORE_SCHEDULE).s)
		return find_schedule(a, r, e);
	return runfile_is_maelstrom(r) ? find_maelstrom(a, r, e) : find_what(&a->spec, r, e);
}

bool runfile_is_ours(const struct workspace *w, const char *path)
{
	char *runs = xasprintf("%s/runs", w->state), *folder = realpath(runs, NULL), *file = realpath(path, NULL);
	size_t n = folder ? strlen(folder) : 0;
	bool ours = folder && file && strncmp(file, folder, n) == 0 && file[n] == '/' && !strchr(file + n + 1, '/');
	free(runs);
	free(folder);
	free(file);
	return ours;
}

static int find_command(struct rerun *a, const struct workspace *w, const char *path, struct store_run *r, char **after,
	struct err *e)
{
	char **stored = after ? NULL : runfile_command(r);
	struct slice cwd = store_meta_get(r, STORE_CWD);
	if (!after && !stored)
		return err_set(e, "the run file does not record the node's command: give it after --");
	if (!after && !runfile_is_ours(w, path)) {
		struct buf words = BUF_EMPTY, shown = BUF_EMPTY;
		command_print(&words, stored);
		text_add(&shown, buf_as_slice(&words), 400, false);
		err_set(e, "%s is not in this workspace's .dlab/runs, so dlab will not execute its command. If you trust it, "
			"give the command yourself:%s",
			path, buf_cstr(&shown));
		buf_done(&words);
		buf_done(&shown);
		command_free(stored);
		return -1;
	}
	a->cwd = after || !cwd.n ? realpath(".", NULL) : xstrdup(cwd.s);
	if (a->cwd && access(a->cwd, X_OK) == 0)
		a->argv = command_resolve(after ? after : stored, a->cwd, e);
	else
		err_errno(e, "cannot enter the run's working directory (%s)", a->cwd ? a->cwd : ".");
	command_free(stored);
	return a->argv ? sdk_check_command(a->cwd, a->argv, e) : -1;
}

int rerun_open_free(struct rerun *a, const struct workspace *w, const char *path, struct store_run *r, char **after,
	struct err *e)
{
	*a = (struct rerun){ .spec = { .core = -1 } };
	if (find_where(&a->spec, r, e) != 0 || find_command(a, w, path, r, after, e) != 0) {
		rerun_close(a);
		return -1;
	}
	a->spec.nodes = store_lanes(r)->nodes;
	a->spec.first = store_lanes(r)->first;
	a->spec.box = store_meta_get(r, STORE_BOX).s != NULL;
	a->spec.argv = a->argv;
	a->spec.cwd = a->cwd;
	return 0;
}

void rerun_close(struct rerun *a)
{
	command_free(a->argv);
	free(a->cwd);
	free(a->schedule);
	maelstrom_test_free(a->maelstrom);
	scenario_free(a->scenario);
	skip_done(&a->skip);
	*a = (struct rerun){ 0 };
}

int rerun_open(struct rerun *a, const struct workspace *w, const char *path, struct store_run *r, char **after,
	struct err *e)
{
	*a = (struct rerun){ .spec = { .core = -1 } };
	if (find_any_test(a, r, e) != 0) {
		rerun_close(a);
		return -1;
	}
	struct slice skip = store_meta_get(r, STORE_SKIP);
	if (skip_parse(&a->skip, skip, e) != 0) {
		err_wrap(e, "the run's --skip list");
		rerun_close(a);
		return -1;
	}
	if (find_command(a, w, path, r, after, e) != 0) {
		rerun_close(a);
		return -1;
	}
	const struct lanes *l = store_lanes(r);
	a->spec.nodes = l->nodes == a->spec.test->nodes && !a->spec.test->storms ? 0 : l->nodes;
	a->spec.first = l->first;
	a->spec.argv = a->argv;
	a->spec.cwd = a->cwd;
	a->spec.skip = a->skip;
	return 0;
}
