
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/files.h"
#include "docker/docker_command.h"
#include "docker/docker_image.h"
#include "grade/intake/records.h"
#include "grade/score/toolchain/toolchain.h"
#include "process/stranger.h"
#include "process/suspension.h"
#include "sandbox/box.h"
#include "grade_ledger.h"
#include "lab_tests.h"

#define BUILD_LIMIT_S "300"
enum { LOG_HEAD_BYTES = 256 << 10 };

struct builder {
	const struct grading *grading;
	struct arena *arena;
	bool *could_not_start;
};

static const json_t *words_of(const struct workspace *w, const char *lab, const char *key)
{
	return json_get(json_get(json_get(w->doc, "labs"), lab), key);
}

static int check_program(const char *program, const char *root, struct err *e)
{
	const char *argv[] = { program, NULL };
	char **found = command_resolve((char *const *)(uintptr_t)argv, root, e);
	int rc = found ? 0 : -1;
	command_free(found);
	return rc;
}

static int check_tool(const struct grading *g, const char *image, const char *program, const char *root, struct err *e)
{
	if (!program || strchr(program, '/'))
		return 0;
	if (g->box != BOX_DOCKER)
		return check_program(program, root, e) == 0 ? 0 :
			err_set(e, MISSING_TOOL "%s, which is not installed or not visible in the sandbox%s", program,
				g->box == BOX_OWN ? " (see DLAB_TOOLCHAINS in `dlab guide sandbox`)" : "");
	const char *argv[] = { "sh", "-c", "command -v \"$0\" >/dev/null 2>&1", program, NULL };
	int status = g->dry_run ? 0 : docker_command(image, root, (char *const *)(uintptr_t)argv, STDERR_FILENO, e);
	return status <= 0 ? status : err_set(e, MISSING_TOOL "%s, which is not in the image. Grade this submission with "
		"--image and an image that has it", program);
}

static const char *program_of(const struct workspace *w, const char *lab, const char *key)
{
	return list_text(words_of(w, lab, key), 0);
}

/* make and scripts can build any language. The sources then decide, and the lab's own folder comes first. */
static const struct runtime_image *find_build_image(const struct intake *in, const struct workspace *w)
{
	const char *builder = program_of(w, in->lab, "build");
	const struct runtime_image *runtime = runtime_image_with(program_of(w, in->lab, "run"));
	const struct runtime_image *image = runtime_image_with(builder), *by_source = NULL;
	if (image && strcmp(builder, "make") != 0)
		return image;
	if (runtime || !builder)
		return runtime;
	for (size_t i = 0; i < in->files.n; i++) {
		const struct runtime_image *own = runtime_image_with(path_extension(in->files.path[i]));
		if (own && path_is_own_source(in->files.path[i]) && (!by_source || starts_with(in->files.path[i], in->lab)))
			by_source = own;
	}
	return by_source ? by_source : image;
}

static int prepare_image(const struct runtime_image *image, struct err *e)
{
	struct docker *d = docker_open(e);
	int rc = d ? docker_prepare_runtime_image(d, image, e) : -1;
	docker_close(d);
	return rc;
}

int lab_build_prepare_tools(struct grading *g, struct intake *in, const struct workspace *w, struct err *e)
{
	const char *runner = program_of(w, in->lab, "run"), *run_image = g->image;
	g->build_image = g->image;
	if (g->box == BOX_DOCKER && !g->image && !g->dry_run) {
		const struct runtime_image *builds = find_build_image(in, w), *runs = runtime_image_with(runner);
		if ((builds && prepare_image(builds, e) != 0) || (runs && prepare_image(runs, e) != 0))
			return -1;
		g->build_image = builds ? builds->name : NULL;
		run_image = runs ? runs->name : NULL;
	}
	if (check_tool(g, g->build_image, program_of(w, in->lab, "build"), w->root, e) != 0)
		return -1;
	return check_tool(g, run_image, runner, w->root, e);
}

/* A run_command (workspace.h) with a time limit. */
static int run_isolated(const void *ctx, const char *root, char *const *argv, struct err *e)
{
	const struct builder *b = ctx;
	enum grade_box box = b->grading->box;
	const char *const limit[] = { "timeout", "-s", "KILL", BUILD_LIMIT_S };
	/* Another user cannot write to our caches. */
	const char *const home[] = { "env", "-u", "GOCACHE", "-u", "XDG_CACHE_HOME", "-u", "CARGO_TARGET_DIR",
		arena_printf(b->arena, "HOME=%s", root) };
	struct buf words = BUF_EMPTY;
	if (box == BOX_USER)
		buf_add(&words, home, sizeof home);
	buf_add(&words, limit, sizeof limit);
	do
		buf_add(&words, argv, sizeof *argv);
	while (*argv++);
	char *const *command = (char *const *)(void *)words.s;
	int status = box == BOX_DOCKER ? docker_command(b->grading->build_image, root, command, STDOUT_FILENO, e) :
		(box == BOX_USER ? stranger_build : box == BOX_OWN ? box_build : command_run)(NULL, root, command, e);
	*b->could_not_start = status < 0;
	buf_done(&words);
	return status < 0 ? -1 : (status != 0) << 8;
}

/* Runs the lab's build command; or `argv`, in the folder `root`. */
struct build_job {
	const struct workspace *workspace;
	const char *lab, *root;
	char *const *argv;
};

static int build_into_log(const struct builder *b, const struct build_job *job, int log, struct err *e)
{
	int out = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3), err = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 3);
	dup2(log, STDOUT_FILENO);
	dup2(log, STDERR_FILENO);
	int rc = job->argv ? run_isolated(b, job->root, job->argv, e) :
		workspace_build(job->workspace, job->lab, run_isolated, b, e);
	dup2(out, STDOUT_FILENO);
	dup2(err, STDERR_FILENO);
	close(out);
	close(err);
	return rc;
}

/* The build's time limit also runs while the grader is suspended. */
static int build_undisturbed(const struct builder *b, const struct build_job *job, int log, struct err *e)
{
	for (int repeats = 0; repeats <= SUSPENSION_REPEATS_MAX; repeats++) {
		struct suspension_mark mark = suspension_mark();
		int rc = build_into_log(b, job, log, e);
		if (rc == 0 || !suspended_since(mark))
			return rc;
	}
	*b->could_not_start = true;
	return err_set(e, MACHINE_ERROR "it was suspended during each attempt to build");
}

static void read_tail(int log, char output[BUILD_OUTPUT_MAX])
{
	off_t end = lseek(log, 0, SEEK_END);
	ssize_t n = pread(log, output, BUILD_OUTPUT_MAX - 1, end < BUILD_OUTPUT_MAX ? 0 : end - BUILD_OUTPUT_MAX + 1);
	output[n > 0 ? n : 0] = '\0';
	if (!*output)
		snprintf(output, BUILD_OUTPUT_MAX, "The build failed without output, or took longer than " BUILD_LIMIT_S " s.");
}

/* Returns 0; BUILD_FAILED; or -1 and an error if the job could not be started. */
static int run_job(const struct grading *g, struct arena *a, const struct build_job *job, const char *log_path,
	char output[BUILD_OUTPUT_MAX], struct err *e)
{
	bool could_not_start = false;
	int log = open(log_path, O_RDWR | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0600);
	if (log < 0)
		return err_errno(e, "cannot write %s", log_path);
	int rc = build_undisturbed(&(struct builder){ g, a, &could_not_start }, job, log, e);
	read_tail(log, output);
	close(log);
	if (rc == 0)
		return 0;
	return could_not_start ? -1 : BUILD_FAILED;
}

const char *lab_build_log_head(struct arena *a, const char *path)
{
	char *head = arena_zero(a, LOG_HEAD_BYTES + 1);
	int log = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t n = read(log, head, LOG_HEAD_BYTES);
	close(log);
	return n > 0 ? head : "";
}

/* A missing library is often the first of many errors, so the start of the log counts as well as its tail. */
static int blame(const struct grading *g, struct intake *in, const struct workspace *w, const char *log,
	const char *output, struct err *e)
{
	if (disk_is_full(in->root))
		return err_set(e, "cannot build, because the disk is full");
	const char *head = lab_build_log_head(&in->arena, log), *missing = missing_dependency(in, head);
	if (version_check(g, in, words_of(w, in->lab, "build"), log, head, e) != 0)
		return -1;
	if (!missing && strlen(head) == LOG_HEAD_BYTES)
		missing = missing_dependency(in, output);
	if (missing)
		return err_set(e, "the build needs a tool, a library or a download that is not available here (%.400s)",
			missing);
	return in->guessed ? err_set(e, "dlab had to guess how to build %s, and the build failed: %.400s",
		in->lab, output) :
		BUILD_FAILED;
}

/* The build may have replaced .dlab or dlab.json with links, which dlab would follow outside the sandbox. */
static int restore_own_files(struct intake *in, const struct workspace *w, struct err *e)
{
	const char *file = intake_path(in, "dlab.json");
	if ((file_exists(w->state) && tree_remove(w->state, e) != 0) || (file_exists(file) && tree_remove(file, e) != 0))
		return -1;
	return file_write_new(file, slice_of(ledger_json_text(&in->arena, w->doc)), e);
}

/* The docker fabric mounts the folders that a command names, so they must not hold other students' work. */
static int check_mounts(struct intake *in, const json_t *run, struct err *e)
{
	size_t n = strlen(in->root);
	for (size_t i = 0; i < json_array_size(run); i++) {
		const char *word = list_text(run, i);
		char *real = realpath(*word == '/' ? word : intake_path(in, word), NULL);
		bool allowed = !real || path_through(real, "usr bin") == 4 ||
			(strncmp(real, in->root, n) == 0 && (real[n] == '/' || (!real[n] && *word != '/')));
		free(real);
		if (!allowed)
			return err_set(e, "the command refers to %s, which is outside the submission", word);
	}
	return 0;
}

/* Python caches a module's compiled code beside it, but an isolated node may not write there, and would compile the
 * SDK at each cold start. Other modules get no cache, which would hide their warnings and could reorder their sets.
 * Returns the list of files to compile, which the caller owns. */
static json_t *sdk_files_to_cache(const struct grading *g, struct intake *in)
{
	json_t *paths = json_array();
	if (g->box != BOX_OWN && g->box != BOX_USER)
		return paths;
	const struct file_list files = file_list_tree(&in->arena, in->tree);
	for (size_t i = 0; i < files.n; i++)
		if (word_in(path_extension(files.path[i]), ".py") &&
		    identical_files_is_unedited_sdk(g->references->starter_hashes, in, files.path[i]))
			json_array_append_new(paths, json_string_nocheck(path_join(&in->arena, in->tree, files.path[i])));
	return paths;
}

int lab_build(const struct grading *g, struct intake *in, const struct workspace *w, const char *log_path,
	char output[BUILD_OUTPUT_MAX], struct err *e)
{
	struct shortage_watch watch = { .folder = g->folder, .alone = g->alone };
	json_t *to_cache = sdk_files_to_cache(g, in); /* reads the files before the build can add links */
	int rc, shortage;
	do {
		*output = '\0';
		shortage_watch_start(&watch);
		rc = run_job(g, &in->arena, &(struct build_job){ .workspace = w, .lab = in->lab }, log_path, output, e);
		if (rc == BUILD_FAILED)
			rc = blame(g, in, w, log_path, output, e);
		const char *said = rc == 0 ? NULL : arena_printf(&in->arena, "%s\n%s", output, rc < 0 ? e->text : "");
		shortage = shortage_check(&watch, said, 1, e);
	} while (shortage == SHORTAGE_RETRY);
	if (rc == 0 && json_array_size(to_cache)) /* a failure only costs time */
		(void)lab_build_script(g, &in->arena, w->root, "exec python3 -I -m py_compile \"$@\"", to_cache, "/dev/null",
			output, IGNORED_ERROR);
	json_decref(to_cache);
	if (rc != 0)
		return shortage != 0 ? -1 : rc;
	const json_t *run = words_of(w, in->lab, "run");
	const char *program = list_text(run, 0);
	if (restore_own_files(in, w, e) != 0 || (g->box == BOX_DOCKER && check_mounts(in, run, e) != 0))
		return -1;
	return strchr(program, '/') ? check_program(program, w->root, e) : 0;
}

int lab_build_script(const struct grading *g, struct arena *a, const char *folder, const char *script,
	const json_t *arguments, const char *log_path, char output[BUILD_OUTPUT_MAX], struct err *e)
{
	const char *const shell[] = { "sh", "-c", script, "sh" };
	const char **argv = arena_zero(a, sizeof shell + (json_array_size(arguments) + 1) * sizeof *argv);
	memcpy(argv, shell, sizeof shell);
	for (size_t i = 0; i < json_array_size(arguments); i++)
		argv[ARRAY_LEN(shell) + i] = list_text(arguments, i);
	const struct build_job job = { .root = folder, .argv = (char *const *)(uintptr_t)argv };
	return run_job(g, a, &job, log_path, output, e);
}
