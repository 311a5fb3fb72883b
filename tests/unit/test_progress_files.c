/* `dlab reset` and `dlab clean` on random folders: what must stay stays, byte for byte, and the rest goes. */
#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "model.h"

#include "base/locked_folder.h"
#include "cli/command/cmd.h"
#include "docker/docker_sweep.h"
#include "learner/progress/road.h"
#include "trace/store/db_file.h"
#include "trace/store/store.h"

extern const struct command cmd_reset, cmd_clean;

/* --- fakes: no engine is contacted --- */

static struct { bool exists, fails, is_open, was_dry; int leftovers; } engine;

typeof(docker_open) __wrap_docker_open;
struct docker *__wrap_docker_open(struct err *)
{
	engine.is_open = engine.exists;
	return engine.exists ? (struct docker *)(void *)&engine : NULL;
}

typeof(docker_close) __wrap_docker_close;
void __wrap_docker_close(struct docker *)
{
	engine.is_open = false;
}

typeof(docker_sweep) __wrap_docker_sweep;
int __wrap_docker_sweep(struct docker *d, bool dry, struct docker_swept *n, struct err *e)
{
	assert_non_null(d);
	engine.was_dry = dry;
	n->networks = engine.leftovers;
	return engine.fails ? err_set(e, "the engine failed") : 0;
}

static int renames_left = -1; /* until one fails */

typeof(rename) __wrap_rename, __real_rename;
int __wrap_rename(const char *from, const char *to)
{
	if (renames_left-- != 0)
		return __real_rename(from, to);
	errno = EIO;
	return -1;
}

/* --- reset --- */

/* Names, contents and the targets of links. Empty folders are left out. */
static const char *listing(const char *path, const char *name)
{
	struct dirent **entries;
	struct stat st;
	char target[100] = "";
	if (lstat(path, &st) != 0)
		return "";
	if (!S_ISDIR(st.st_mode))
		return FORMAT("%s: %s\n", name, readlink(path, target, sizeof target - 1) > 0 ? target : file_text(path));
	const char *all = "";
	int n = scandir(path, &entries, NULL, alphasort);
	for (int i = 0; i < n; i++) {
		const char *entry = entries[i]->d_name;
		if (strcmp(entry, ".") != 0 && strcmp(entry, "..") != 0)
			all = FORMAT("%s%s", all, listing(FORMAT("%s/%s", path, entry), FORMAT("%s/%s", name, entry)));
		free(entries[i]);
	}
	free(entries);
	return all;
}

static ino_t inode_of(const char *path)
{
	struct stat st;
	return lstat(path, &st) == 0 && S_ISDIR(st.st_mode) ? st.st_ino : 0;
}

static void edit_code(void)
{
	static const char *const files[] = { "echo.py", ".hidden", "notes.txt", "lib/a.py", "lib/deep/b.py" };
	enum { EDITED, EMPTY, MISSING, LINK };
	int shape = one_in(2) ? EDITED : pick(4);
	tree_remove("echo", NO_ERROR);
	if (shape == LINK)
		assert_int_equal(symlink("elsewhere", "echo"), 0);
	else if (shape != MISSING)
		folder_make("echo", NO_ERROR);
	for (size_t i = 0; shape == EDITED && i < ARRAY_LEN(files); i++)
		if (i == 0 || one_in(2))
			put_file(FORMAT("echo/%s", files[i]), FORMAT("version %d", pick(1000000)));
	if (shape == EDITED && !file_exists("echo/lib") && one_in(2))
		assert_int_equal(symlink("../elsewhere", "echo/lib"), 0);
}

static void record_pass(void)
{
	struct progress *p = progress_open(".dlab", NO_ERROR);
	struct progress_result r = { .lab = "echo", .test = "one", .verdict = "PASS", .passed = true };
	assert_int_equal(progress_record(p, &r, 1, NO_ERROR), 0);
	progress_close(p);
}

/* An undone reset continues an earlier attempt, which has passed the test. */
static void assert_points_kept(bool is_undone)
{
	struct progress_row row;
	struct progress *p = progress_look(".dlab", NO_ERROR);
	assert_int_equal(progress_find(p, "echo", "one", &model_arena, &row, NO_ERROR), 1);
	assert_true(row.passes > 0 && row.restarted == !is_undone && !row.was_finished);
	progress_close(p);
}

/* A reset that was killed has left a half-made starter, and perhaps moved the first file. */
static void interrupt_reset(const char *kept)
{
	put_file(".dlab/starter/half.py", "half");
	if (!inode_of("echo") || !file_exists("echo/echo.py") || one_in(2))
		return;
	folder_make(kept, NO_ERROR);
	assert_int_equal(rename("echo/echo.py", FORMAT("%s/echo.py", kept)), 0);
	assert_int_equal(symlink(FORMAT("../%s", kept), ".dlab/reset-echo"), 0);
}

static void new_workspace(const char *program)
{
	enter_new_folder();
	put_file("dlab.json", FORMAT("{\"language\": \"python\", \"labs\": {\"echo\": {\"run\": [\"python3\", \"%s\"]}}}",
		program));
	put_file("elsewhere/file", "not the lab's");
}

static void reset_once(const char *starter, bool is_custom, bool has_progress)
{
	int status;
	char *free_name = file_free_name("echo", ".old");
	const char *kept = FORMAT("%s", free_name);
	free(free_name);
	edit_code();
	if (has_progress)
		record_pass();
	put_file(".dlab/hints.json", "{\"echo\": {\"one\": 2}, \"raft\": {\"one\": 1}}");
	const char *from = inode_of("echo.old") && file_exists("echo.old/echo.py") && one_in(2) ? "echo.old" : NULL;
	const char *before = listing("echo", ""), *oldest = listing("echo.old", "");
	ino_t folder = inode_of("echo");
	if (one_in(3))
		interrupt_reset(kept);
	const char *said = run_line(cmd_reset.run, from ? "reset echo --from echo.old" : "reset echo", &status);
	assert_int_equal(status, 0);
	assert_string_equal(listing("echo", ""), from ? oldest : starter);
	assert_string_equal(listing(kept, ""), before);
	assert_true(!*oldest || strcmp(listing("echo.old", ""), oldest) == 0);
	assert_string_equal(listing("elsewhere", ""), "/file: not the lab's\n");
	assert_true(!folder || inode_of("echo") == folder); /* a shell may be in it */
	assert_int_equal(file_exists(kept), *before != '\0');
	assert_false(file_exists(".dlab/starter") || file_exists(".dlab/reset-echo"));
	assert_contains(said, FORMAT("dlab reset echo --from %s\n", kept), *before);
	assert_contains(said, "Restored the starter", !from);
	assert_contains(said, "custom command", is_custom && !from);
	assert_contains(said, "dlab test echo", from);
	assert_contains(said, "--lesson", !from);
	assert_contains(said, "dlab: ", false);
	assert_contains(file_text(".dlab/hints.json"), "\"echo\"", from);
	assert_contains(file_text(".dlab/hints.json"), "raft", true);
	assert_int_equal(file_exists(".dlab/progress.db"), has_progress);
	if (has_progress)
		assert_points_kept(from);
}

static void reset_loses_nothing(void **)
{
	int status;
	for (uint64_t seed = 1; seed <= seeds(4); seed++) {
		begin_case(seed);
		new_workspace(seed % 2 ? "echo/echo.py" : "echo/own.py");
		run_line(cmd_reset.run, "reset echo", &status);
		const char *starter = listing("echo", "");
		assert_contains(starter, "/echo.py: ", true);
		assert_contains(listing(".", ""), "/dlab.py: ", true);
		for (int i = 0; i < 10; i++)
			reset_once(starter, seed % 2 == 0, seed % 4 > 0);
	}
}

/* Each rename fails in turn. A reset that says it succeeded has, and after any other, the next one keeps all the code
 * together. */
static void a_failed_reset_can_be_repeated(void **)
{
	for (int shape = 0; shape < 2; shape++)
		for (int failing = 0, left = -1; left < 0; failing++) {
			int status;
			new_workspace("echo/echo.py");
			if (shape == 0) {
				put_file("echo/echo.py", "my code");
				put_file("echo/lib/a.py", "more code");
			} else {
				assert_int_equal(symlink("elsewhere", "echo"), 0);
			}
			const char *before = listing("echo", "");
			renames_left = failing;
			const char *said = run_line(cmd_reset.run, "reset echo", &status);
			left = renames_left;
			renames_left = -1;
			assert_contains(said, strerror(EIO), status != 0);
			assert_contains(said, "Restored", status == 0);
			assert_true(left < 0 || status == 0);
			if (status != 0)
				run_line(cmd_reset.run, "reset echo", &status);
			assert_true(status == 0 && file_exists("echo/echo.py") && !file_exists(".dlab/starter"));
			assert_contains(listing("echo", ""), " code\n", false);
			assert_string_equal(listing("echo.old", ""), before);
			assert_false(file_exists(".dlab/hints.json"));
		}
}

/* Each attempt has its own hints. The memory of a newer dlab is left alone. */
static void hints_follow_their_attempt(void **)
{
	static const struct { const char *line, *memory, *expected; } steps[] = {
		{ "reset echo", "{\"echo\": {\"one\": 2}}", nullptr },
		{ "reset echo --from echo.old", nullptr, "{\"one\": 2}" },
		{ "reset echo --from elsewhere", nullptr, "{\"one\": 2}" },
		{ "reset echo", "{\"_format\": 2, \"echo\": {\"one\": 3}}", "{\"one\": 3}" },
	};
	int status;
	new_workspace("echo/echo.py");
	put_file("echo/echo.py", "my code");
	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		if (steps[i].memory)
			put_file(".dlab/hints.json", steps[i].memory);
		run_line(cmd_reset.run, steps[i].line, &status);
		json_t *memory = json_load_file(".dlab/hints.json", 0, nullptr);
		char *seen = json_dumps(json_object_get(memory, "echo"), 0);
		assert_int_equal(status, 0);
		assert_string_equal(seen ? seen : "", steps[i].expected ? steps[i].expected : "");
		free(seen);
		json_decref(memory);
	}
}

static void refusals_change_nothing(void **)
{
	static const struct { const struct command *command; const char *line, *manifest, *home, *says; } rows[] = {
		{ &cmd_reset, "reset", .says = "expected a lab" },
		{ &cmd_reset, "reset echo raft", .says = "expected a lab" },
		{ &cmd_reset, "reset echo -- x", .says = "expected a lab" },
		{ &cmd_reset, "reset no-such-lab", .says = "no-such-lab" },
		{ &cmd_reset, "reset echo --all", .says = "--all" },
		{ &cmd_reset, "reset echo --from nowhere", .says = "nowhere is not one" },
		{ &cmd_reset, "reset echo", "", .says = "not in a workspace" },
		{ &cmd_reset, "reset echo", "{", .says = "dlab.json" },
		{ &cmd_reset, "reset echo", "{\"language\": \"cobol\", \"labs\": {}}", .says = "no starters" },
		{ &cmd_reset, "reset echo", .home = "elsewhere", .says = "DLAB_HOME" },
		{ &cmd_reset, "reset echo --from dlab.json", .says = "dlab.json is not one" },
		{ &cmd_clean, "clean --all echo", .says = "no arguments" },
		{ &cmd_clean, "clean --all -- x", .says = "no arguments" },
		{ &cmd_clean, "clean --all --force", .says = "--force" },
		{ &cmd_clean, "clean --all", "{", .says = "dlab.json" },
	};
	int status;
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		new_workspace("echo/echo.py");
		put_file("echo/echo.py", "my code");
		put_file(".dlab/hints.json", "{\"echo\": {}}");
		if (rows[i].manifest && *rows[i].manifest)
			put_file("dlab.json", rows[i].manifest);
		else if (rows[i].manifest)
			unlink("dlab.json");
		const char *before = listing(".", "");
		setenv("DLAB_HOME", rows[i].home ? rows[i].home : DLAB_TESTS "/..", 1);
		const char *said = run_line(rows[i].command->run, rows[i].line, &status);
		setenv("DLAB_HOME", DLAB_TESTS "/..", 1);
		assert_contains(said, rows[i].says, true);
		assert_int_not_equal(status, 0);
		assert_string_equal(listing(".", ""), before);
	}
}

/* --- clean --- */

enum kind { RUN, JOURNAL, TEXT, RUN_IN_USE, LEFTOVER, LOCKED, AS_CWD, WITH_OPEN_FILE, UNMARKED, LINKED, FOREIGN };
enum fate { STAYS, GOES, GOES_WITH_ALL };

/* A path is relative to the workspace. The folders in TMPDIR have random names. */
static const struct thing {
	enum kind kind;
	enum fate fate;
	const char *path;
} things[] = {
	{ RUN, GOES, ".dlab/runs/echo.one.1.db" }, { RUN, GOES, ".dlab/runs/a.part2147483000.db" },
	{ JOURNAL, GOES, ".dlab/runs/orphan.db-wal" }, { RUN, STAYS, ".dlab/runs/a.part1.db" },
	{ RUN_IN_USE, STAYS, ".dlab/runs/busy.db" }, { RUN, STAYS, ".dlab/runs/copy.db.saved" },
	{ RUN, STAYS, ".dlab/runs/.db" }, { RUN, STAYS, "kept.db" }, { TEXT, STAYS, ".dlab/runs/notes.db" },
	{ TEXT, STAYS, ".dlab/runs/notes.txt" }, { TEXT, STAYS, "echo/echo.py" }, { TEXT, STAYS, ".dlab/progress.db.old" },
	{ TEXT, GOES_WITH_ALL, ".dlab/progress.db" }, { TEXT, GOES_WITH_ALL, ".dlab/progress.db.backup" },
	{ TEXT, GOES_WITH_ALL, ".dlab/hints.json" },
	{ LEFTOVER, GOES, NULL }, { LEFTOVER, GOES, NULL }, { LOCKED, STAYS, NULL }, { AS_CWD, STAYS, NULL },
	{ WITH_OPEN_FILE, STAYS, NULL }, { UNMARKED, STAYS, NULL }, { LINKED, STAYS, NULL }, { FOREIGN, STAYS, NULL },
};

static void write_run(const char *path)
{
	struct lanes lanes;
	lanes_init(&lanes, 1, 1);
	struct trace *trace = trace_new(&model_arena, &lanes);
	struct store *store = store_create(path, trace, NO_ERROR);
	assert_int_equal(store_finish(store, &(struct store_meta){ .pairs_n = 0 }, NO_ERROR), 0);
	trace_free(trace);
}

static const char *make_thing(const struct thing *t)
{
	int lock;
	if (t->kind == TEXT || t->kind == JOURNAL)
		put_file(t->path, t->kind == TEXT ? "a user's text" : "");
	else if (t->path)
		assert_int_equal(file_copy_new("template.db", t->path, NO_ERROR), 0);
	if (t->path)
		return t->path;
	char *made = locked_folder_create(t->kind == LINKED ? "elsewhere" : getenv("TMPDIR"), &lock);
	const char *path = FORMAT("%s%s", made, t->kind == UNMARKED ? "-renamed" : "");
	assert_int_equal(rename(made, path), 0);
	free(made);
	close(lock);
	put_file(FORMAT("%s/data", path), "a node's data");
	if (t->kind == FOREIGN && chown(path, geteuid() + 1, (gid_t)-1) != 0)
		return tree_remove(path, NO_ERROR) == 0 ? NULL : path;
	if (t->kind != LINKED)
		return path;
	const char *link = FORMAT("%s%s", getenv("TMPDIR"), strrchr(path, '/'));
	assert_int_equal(symlink(FORMAT("../%s", path), link), 0);
	return link;
}

/* Another process uses what must stay for that reason. It ends when the returned descriptor is closed. */
static int start_user(const char *const *paths, pid_t *pid)
{
	int ready[2], stop[2];
	char byte;
	assert_int_equal(pipe(ready) | pipe(stop), 0);
	*pid = fork();
	for (size_t i = 0; *pid == 0 && i < ARRAY_LEN(things); i++) {
		if (paths[i] && things[i].kind == RUN_IN_USE)
			db_mark_in_use(paths[i]);
		if (paths[i] && things[i].kind == WITH_OPEN_FILE)
			open(FORMAT("%s/data", paths[i]), O_RDONLY);
		if (paths[i] && things[i].kind == AS_CWD && chdir(paths[i]) != 0)
			_exit(1);
		if (paths[i] && things[i].kind == LEFTOVER) /* only its name begins alike */
			open(FORMAT("%s-log", paths[i]), O_CREAT | O_WRONLY, 0600);
	}
	close(ready[1]);
	if (*pid == 0)
		_exit(close(stop[1]) + (int)read(stop[0], &byte, 1));
	assert_int_equal(read(ready[0], &byte, 1), 0);
	close(ready[0]);
	close(stop[0]);
	return stop[1];
}

static void clean_once(size_t rarity)
{
	const char *paths[ARRAY_LEN(things)];
	bool all = one_in(2), asks_for_dry_run = one_in(3), lacks_consent = all && !asks_for_dry_run && one_in(2);
	bool yes = !lacks_consent && (asks_for_dry_run ? one_in(2) : all), dry = asks_for_dry_run || lacks_consent;
	int status, lock = -1, runs = 0, progress_files = 0, folders = 0;
	pid_t user;
	engine.exists = one_in(2);
	engine.fails = engine.exists && one_in(3);
	engine.leftovers = engine.exists && one_in(rarity + 1) ? 2 : 0;
	for (size_t i = 0; i < ARRAY_LEN(things); i++) {
		paths[i] = one_in(rarity) ? make_thing(&things[i]) : NULL;
		if (paths[i] && things[i].kind == LOCKED)
			lock = folder_wait_for_lock(paths[i]);
	}
	int stop = start_user(paths, &user);
	const char *line = FORMAT("clean%s%s%s", all ? " --all" : "", yes ? " --yes" : "", asks_for_dry_run ? " -n" : "");
	const char *said = run_line(cmd_clean.run, line, &status);
	const char *verb = dry ? "Would remove" : "Removed";
	close(stop);
	close(lock);
	waitpid(user, NULL, 0);
	for (size_t i = 0; i < ARRAY_LEN(things); i++) {
		bool goes = paths[i] && (things[i].fate == GOES || (things[i].fate == GOES_WITH_ALL && all));
		if (paths[i] && file_exists(paths[i]) == (goes && !dry))
			fail_msg("%s (row %zu) %s:\n%s", paths[i], i, goes && !dry ? "stayed" : "was removed", said);
		if (paths[i] && !things[i].path)
			assert_contains(said, FORMAT("%s the leftover folder %s.", verb, paths[i]), goes);
		*(!things[i].path ? &folders : things[i].fate == GOES ? &runs : &progress_files) += goes;
	}
	bool any = runs || progress_files || folders || engine.leftovers;
	assert_contains(said, runs ? FORMAT("%s %d run file", verb, runs) : "run file", runs);
	assert_contains(said, progress_files ? FORMAT("%s %d progress", verb, progress_files) : "progress", progress_files);
	assert_contains(said, " kB.\n", runs || progress_files);
	assert_contains(said, "in Docker", engine.leftovers);
	assert_contains(said, "the engine failed", engine.fails);
	assert_contains(said, "Nothing to clean", !any && !engine.fails);
	assert_contains(said, "Nothing was removed", dry && (any || engine.fails));
	assert_contains(said, "add --yes", lacks_consent && (any || engine.fails));
	assert_int_equal(status != 0, engine.fails);
	assert_true(!engine.is_open && (!engine.exists || engine.was_dry == dry));
}

static void clean_removes_only_what_runs_leave(void **)
{
	for (uint64_t seed = 1; seed <= seeds(24); seed++) {
		begin_case(seed);
		new_workspace("echo/echo.py");
		assert_int_equal(folder_make("tmp", NO_ERROR) | folder_make(".dlab/runs", NO_ERROR), 0);
		setenv("TMPDIR", FORMAT("%s/work/tmp", model_folder), 1);
		write_run("template.db");
		clean_once(seed % 3 == 0 ? 1 : seed % 3 == 1 ? 3 : 30);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(reset_loses_nothing), cmocka_unit_test(refusals_change_nothing),
		cmocka_unit_test(a_failed_reset_can_be_repeated), cmocka_unit_test(hints_follow_their_attempt),
		cmocka_unit_test(clean_removes_only_what_runs_leave),
	};
	return cmocka_run_group_tests(tests, model_setup, model_teardown);
}
