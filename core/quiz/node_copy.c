#include "node_copy.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "box.h"
#include "changes.h"
#include "compare.h"
#include "file_list.h"
#include "files.h"
#include "stranger.h"

enum { FILE_BYTES_MAX = 64 << 20 };

static int copy_tree(const char *from, const char *to, const char *own_folder, struct err *);

/* A symbolic link stays one, so nothing from outside the workspace enters the sandbox. */
static int copy_entry(const char *from, const char *to, const char *own_folder, struct err *e)
{
	char target[PATH_MAX] = "";
	struct stat st;
	if (lstat(from, &st) != 0 || path_same_file(from, own_folder))
		return 0;
	if (S_ISDIR(st.st_mode))
		return copy_tree(from, to, own_folder, e);
	if (readlink(from, target, sizeof target - 1) > 0)
		return symlink(target, to) == 0 ? 0 : err_errno(e, "cannot create %s", to);
	if (!S_ISREG(st.st_mode) || st.st_size > FILE_BYTES_MAX || access(from, R_OK) != 0)
		return 0;
	int rc = file_copy_new(from, to, e);
	if (!is_source_file(to)) /* so that whatever was built from the sources is built again */
		utimensat(AT_FDCWD, to, (const struct timespec[2]){ { 1, 0 }, { 1, 0 } }, 0);
	return rc;
}

static int copy_tree(const char *from, const char *to, const char *own_folder, struct err *e)
{
	DIR *folder = opendir(from);
	int rc = folder_make(to, e);
	for (struct dirent *x; folder && rc == 0 && (x = readdir(folder));) {
		if (word_in(x->d_name, ". .. .git .dlab __pycache__ target"))
			continue;
		char *source = xasprintf("%s/%s", from, x->d_name), *copy = xasprintf("%s/%s", to, x->d_name);
		rc = copy_entry(source, copy, own_folder, e);
		free(source);
		free(copy);
	}
	if (folder)
		closedir(folder);
	return rc;
}

int node_copy_open(struct node_copy *c, const struct quiz_request *request, struct err *e)
{
	const char *parent = getenv("TMPDIR");
	*c = (struct node_copy){ .request = request };
	if (locked_folder_open(&c->folder, parent && *parent ? parent : "/tmp", e) != 0)
		return -1;
	locked_folder_remove_on_exit(&c->folder);
	char *real = realpath(c->folder.path, NULL);
	c->cwd = xasprintf("%s/workspace", real ? real : c->folder.path);
	free(real);
	if (request->strangers)
		chmod(c->folder.path, 0711);
	return copy_tree(request->workspace->root, c->cwd, c->folder.path, e);
}

/* An untrusted build may have replaced a folder with a link that leads out of the copy. */
int node_copy_write(struct node_copy *c, const char *file, struct slice text, struct err *e)
{
	struct timespec times[2];
	char *path = xasprintf("%s/%s", c->cwd, file), *real = realpath(path, NULL);
	char *bytecode = xasprintf("%.*s/__pycache__", (int)(strrchr(path, '/') - path), path);
	node_copy_rest(c);
	int rc = real && strcmp(real, path) == 0 ? file_replace(path, text, e) : err_set(e, "the build has moved %s", file);
	if (rc == 0) {
		tree_remove(bytecode, &(struct err){ "" });
		clock_gettime(CLOCK_REALTIME, &times[0]); /* the file system's clock may not have moved since the last build */
		times[1] = times[0];
		utimensat(AT_FDCWD, path, times, 0);
		chmod(path, 0755); /* a script may be the command */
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
	char *changed = xasprintf("%.*s%s%s", (int)(at - original), original, text, at + strcspn(at, "\r\n"));
	int rc = node_copy_write(c, file, slice_of(changed), e);
	free(changed);
	return rc;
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
	run_command *run = request->box ? box_build : request->strangers ? stranger_build : command_run;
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
		rc = node_copy_write_line(c, q->file, buf_cstr(&text), q->line, q->compiled, e);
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
