#include "node_copy.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/file_list.h"
#include "base/files.h"
#include "base/language_table.h"
#include "base/scratch.h"
#include "base/subprocess.h"
#include "base/write_confinement.h"
#include "learner/study/changes.h"
#include "process/stranger.h"
#include "sandbox/box.h"

/* Code that a link brings into the workspace is copied here, under its absolute path. */
#define LINKED_FOLDER "/.linked"

enum { FILE_BYTES_MAX = 16 << 20, LINKED_FILE_BYTES_MAX = 1 << 20 };

static int copy_file(const char *from, const char *to, off_t limit, struct err *e)
{
	struct stat st;
	if (stat(from, &st) != 0 || !S_ISREG(st.st_mode) || st.st_size > limit || access(from, R_OK) != 0 ||
		file_exists(to))
		return 0;
	int rc = file_copy_new(from, to, e);
	if (!is_source_file(to)) /* so that whatever was built from the sources is built again */
		utimensat(AT_FDCWD, to, (const struct timespec[2]){ { 1, 0 }, { 1, 0 } }, 0);
	return rc;
}

/* A linked file may import the code beside it, so that is copied too. */
static int copy_linked_code(struct node_copy *c, struct arena *a, const char *link, const char *real, struct err *e)
{
	bool is_folder = file_is_folder(real);
	const char *folder = is_folder ? real : path_parent(a, real);
	struct file_list files = is_folder ? source_tree_list(a, link) : file_list_entries(a, folder);
	int rc = folder_make(arena_printf(a, "%s" LINKED_FOLDER "%s", c->cwd, folder), e);
	for (size_t i = 0; i < files.n && rc == 0; i++) {
		const char *from = path_join(a, folder, files.path[i]);
		if (is_folder || is_source_file(from))
			rc = copy_file(from, arena_printf(a, "%s" LINKED_FOLDER "%s", c->cwd, from), LINKED_FILE_BYTES_MAX, e);
	}
	return rc;
}

/* A link stays one, because some languages look for modules beside its target. If it leads to code, it now leads to
 * the copy of that code. */
static int copy_link(struct node_copy *c, struct arena *a, const char *from, const char *to, struct err *e)
{
	const char *root = c->request->workspace->root;
	char *real = realpath(from, NULL), *target = real, unresolved[PATH_MAX] = "";
	bool is_installed = *path_name(from) == '.' || word_in(path_name(from), "node_modules venv");
	bool is_code = file_is_folder(from) ? !is_installed : is_source_file(from);
	int rc = 0;
	if (!real) { /* the build may create its target */
		rc = readlink(from, unresolved, sizeof unresolved - 1) > 0 ? 0 : err_errno(e, "cannot read %s", from);
		target = unresolved;
	} else if (path_is_within(real, root)) {
		target = arena_printf(a, "%s%s", c->cwd, real + strlen(root));
	} else if (is_code && c->request->follows_links) {
		target = arena_printf(a, "%s" LINKED_FOLDER "%s", c->cwd, real);
		rc = copy_linked_code(c, a, from, real, e);
	}
	if (rc == 0 && symlink(target, to) != 0)
		rc = err_errno(e, "cannot create %s", to);
	free(real);
	return rc;
}

/* No question changes a package that npm has installed, so the copy only links to it. */
static bool is_shared_package(const struct node_copy *c, struct arena *a, const char *path)
{
	const char *packages = path_join(a, c->request->workspace->root, PACKAGES_FOLDER);
	return c->request->follows_links && strcmp(path_parent(a, path), packages) == 0 && *path_name(path) != '.';
}

static int copy_tree(struct node_copy *c, struct arena *a, const char *from, const char *to, struct err *e)
{
	DIR *folder = opendir(from);
	int rc = folder_make(to, e);
	for (struct dirent *x; folder && rc == 0 && (x = readdir(folder));) {
		const char *source = path_join(a, from, x->d_name), *copy = path_join(a, to, x->d_name);
		if (word_in(x->d_name, ". .. .git .dlab __pycache__ target") || locked_folder_is_marked(source))
			continue;
		if (file_is_link(source))
			rc = copy_link(c, a, source, copy, e);
		else if (is_shared_package(c, a, source))
			rc = symlink(source, copy) == 0 ? 0 : err_errno(e, "cannot create %s", copy);
		else if (file_is_folder(source))
			rc = copy_tree(c, a, source, copy, e);
		else
			rc = copy_file(source, copy, FILE_BYTES_MAX, e);
	}
	if (folder)
		closedir(folder);
	return rc;
}

int node_copy_open(struct node_copy *c, const struct quiz_request *request, struct err *e)
{
	struct arena paths = { 0 };
	*c = (struct node_copy){ .request = request };
	if (locked_folder_open(&c->folder, confinement_folder() ? confinement_folder() : scratch_folder_for_programs(),
		e) != 0)
		return -1;
	locked_folder_remove_on_exit(&c->folder);
	c->cwd = xasprintf("%s/workspace", c->folder.path);
	if (request->strangers)
		chmod(c->folder.path, 0711);
	int rc = copy_tree(c, &paths, request->workspace->root, c->cwd, e);
	arena_done(&paths);
	return rc;
}

/* An untrusted build may have replaced a folder with a link that leads out of the copy. */
int node_copy_write(struct node_copy *c, const char *file, struct slice text, struct err *e)
{
	struct timespec times[2];
	char *path = xasprintf("%s/%s", c->cwd, file), *real = realpath(path, NULL);
	char *bytecode = xasprintf("%.*s/__pycache__", (int)(strrchr(path, '/') - path), path);
	node_copy_rest(c);
	int rc = real && path_is_within(real, c->cwd) ? file_replace(real, text, e) :
		err_set(e, "the build has moved %s", file);
	if (rc == 0) {
		tree_remove(bytecode, &(struct err){ "" });
		clock_gettime(CLOCK_REALTIME, &times[0]); /* the file system's clock may not have moved since the last build */
		times[1] = times[0];
		utimensat(AT_FDCWD, real, times, 0);
		chmod(real, 0755); /* a script may be the command */
	}
	free(bytecode);
	free(real);
	free(path);
	return rc;
}

int node_copy_write_line(struct node_copy *c, const char *file, const char *original, int line, const char *text,
	struct err *e)
{
	const char *at = original;
	for (int i = 1; i < line && strchr(at, '\n'); i++)
		at = strchr(at, '\n') + 1;
	const char *definition = strstr(text, "dlab_save_later") ? syntax_of_file(file)->late_save_definition : NULL;
	char *changed = xasprintf("%.*s%s%s%s", (int)(at - original), original, text, at + strcspn(at, "\r\n"),
		definition ? definition : "");
	int rc = node_copy_write(c, file, slice_of(changed), e);
	free(changed);
	return rc;
}

/* A run_command (workspace.h). It forks, because the quiz itself must stay free to save an attack in the workspace. */
static int build_unboxed(const void *none, const char *folder, char *const *argv, struct err *e)
{
	pid_t pid = subprocess_fork_worker(SIGTERM);
	if (pid == 0)
		_exit(confinement_enter(NULL, e) != 0 || command_run(none, folder, argv, e) != 0);
	return pid < 0 ? err_errno(e, "cannot start the build") : subprocess_wait(pid);
}

/* A run_command (workspace.h) without output. The starter's Makefile takes CFLAGS from the environment, and the
 * optimizer would take most of the search's time. */
static int build_quietly(const void *ctx, const char *folder, char *const *argv, struct err *e)
{
	const struct quiz_request *request = ctx;
	char env[] = "env", flags[] = "CFLAGS=-O0";
	struct buf words = BUF_EMPTY;
	bool is_starter = strcmp(json_text(request->workspace->doc, "language"), "c") == 0 && !getenv("CFLAGS");
	buf_add(&words, (char *[]){ env, flags }, 2 * sizeof *argv);
	for (char *const *word = argv; word == argv || word[-1]; word++)
		buf_add(&words, word, sizeof *word);
	run_command *run = request->strangers ? stranger_build : build_unboxed;
	if (request->box)
		run = box_build;
	fflush(NULL);
	int out = dup(STDOUT_FILENO), err = dup(STDERR_FILENO), quiet = open("/dev/null", O_WRONLY | O_CLOEXEC);
	dup2(quiet, STDOUT_FILENO);
	dup2(quiet, STDERR_FILENO);
	int status = is_starter ? run(NULL, folder, (char *const *)(void *)words.s, e) : 1;
	if (status != 0)
		status = run(NULL, folder, argv, e);
	dup2(out, STDOUT_FILENO);
	dup2(err, STDERR_FILENO);
	close(out);
	close(err);
	close(quiet);
	buf_done(&words);
	return status;
}

int node_copy_build(struct node_copy *c, struct err *e)
{
	const struct workspace *real = c->request->workspace, copy = { .root = c->cwd, .doc = real->doc };
	const char *lab = c->request->lab->id;
	if (c->request->strangers && stranger_give(c->cwd, e) != 0)
		return -1;
	char **words = workspace_command(&copy, lab, e);
	if (words && workspace_build(&copy, lab, build_quietly, c->request, e) != 0) {
		command_free(words);
		return -err_set(e, "your node does not build in a copy of its workspace; `dlab test %s%s` shows the errors",
			lab, c->request->box ? " --box" : "");
	}
	for (char **word = words; word && *word; word++)
		if (slice_starts_with(slice_of(*word), real->root) && (*word)[strlen(real->root)] == '/') {
			char *inside = xasprintf("%s%s", c->cwd, *word + strlen(real->root));
			free(*word);
			*word = inside;
		}
	command_free(c->argv);
	c->argv = words ? command_resolve(words, c->cwd, e) : NULL;
	command_free(words);
	return c->argv ? 0 : -1;
}

int node_copy_of_question(struct node_copy *c, const struct quiz_request *request, const struct question *q,
	struct err *e)
{
	struct buf text = BUF_EMPTY;
	int rc = node_copy_open(c, request, e);
	char *path = rc == 0 && q ? xasprintf("%s/%s", c->cwd, q->file) : NULL;
	if (path && (rc = file_read(path, FILE_BYTES_MAX, &text, e)) == 0)
		rc = hash_bytes(0, text.s, text.n) != strtoull(q->file_hash, NULL, 16) ?
			err_set(e, "%s has changed since the quiz began; start it again", q->file) :
			node_copy_write_line(c, q->file, buf_cstr(&text), q->line, q->compiled, e);
	free(path);
	buf_done(&text);
	return rc == 0 ? node_copy_build(c, e) : -1;
}

int node_copy_run(struct node_copy *c, struct job *j, struct err *e)
{
	if (!c->worker && !(c->worker = worker_open(e)))
		return -1;
	j->spec.fabric = &fabric_sim;
	j->spec.argv = c->argv;
	j->spec.cwd = c->cwd;
	j->spec.box = c->request->box;
	j->spec.strangers = c->request->strangers;
	j->spec.first = 1;
	worker_run(c->worker, j);
	return j->result.verdict == VERDICT_WORLD ? err_set(e, "%s", j->err.text) : 0;
}

void node_copy_rest(struct node_copy *c)
{
	worker_close(c->worker);
	c->worker = NULL;
}

void node_copy_close(struct node_copy *c)
{
	node_copy_rest(c);
	locked_folder_close(&c->folder);
	command_free(c->argv);
	free(c->cwd);
}
