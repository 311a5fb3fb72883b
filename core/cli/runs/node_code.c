#include "node_code.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/files.h"
#include "base/subprocess.h"
#include "fabric/server_node.h"
#include "learner/catalogue/catalogue.h"
#include "learner/study/changes.h"
#include "node_choice.h"

enum { LOOK_EVERY_MS = 300, BUILD_OUTPUT_MAX = 1 << 15 };

/* --- changes --- */

static uint64_t digest_of(const struct node_code *c)
{
	if (c->changes)
		return changes_digest(c->changes, is_source_file);
	uint64_t digest = 0;
	for (size_t i = 0; i < c->named.n; i++) {
		struct stat st;
		if (stat(c->named.path[i], &st) != 0)
			continue;
		const int64_t facts[] = { st.st_size, st.st_mtim.tv_sec, st.st_mtim.tv_nsec };
		digest = hash_bytes(digest, facts, sizeof facts);
	}
	return digest;
}

void node_code_open(struct node_code *c)
{
	*c = (struct node_code){ 0 };
	if (workspace_open(&c->w, &(struct err){ "" }) != 0)
		c->w = (struct workspace){ 0 };
	c->changes = c->w.doc ? changes_open(c->w.root) : NULL;
	c->digest = digest_of(c);
}

static void add_sources_in(struct node_code *c, const char *folder)
{
	struct file_list entries = file_list_entries(&c->arena, folder);
	for (size_t i = 0; i < entries.n; i++)
		if (is_source_file(entries.path[i]) || word_in(path_extension(entries.path[i]), ".class"))
			file_list_add(&c->arena, &c->named, path_join(&c->arena, folder, entries.path[i]));
}

/* Any other file in a command may be one that the node writes. */
static void add_named(struct node_code *c, const char *path)
{
	if (file_is_folder(path)) {
		add_sources_in(c, path);
	} else if (is_source_file(path) && access(path, F_OK) == 0) {
		c->file = path;
		add_sources_in(c, path_parent(&c->arena, path));
	} else if (access(path, X_OK) == 0 || word_in(path_extension(path), ".jar .dll")) {
		file_list_add(&c->arena, &c->named, path);
	}
}

bool is_exercise_copy(char *const *argv)
{
	const char *folder = server_node_exercise(argv);
	return folder && *folder == '/';
}

void node_code_set_command(struct node_code *c, struct slice lab, char *const *argv, const char *cwd)
{
	const char *id = arena_copy(&c->arena, lab).s;
	if (catalogue_lab(id) && workspace_has_command(&c->w, id, argv)) {
		char *file = lab_main_file(&c->w, catalogue_lab(id));
		c->lab = id;
		c->file = path_join(&c->arena, c->w.root, file);
		free(file);
		return;
	}
	changes_close(c->changes);
	c->changes = NULL;
	char *exercise[] = { server_node_exercise(argv), NULL };
	for (argv = exercise[0] ? exercise : argv; *argv; argv++)
		add_named(c, **argv == '/' ? arena_printf(&c->arena, "%s", *argv) : path_join(&c->arena, cwd, *argv));
	if (exercise[0] && c->named.n)
		c->file = c->named.path[0];
	c->digest = digest_of(c);
}

static bool workspace_was_written(struct node_code *c, bool thorough)
{
	const char *path;
	json_t *written = changes_poll(c->changes, c->lab, thorough), *value;
	bool any = json_object_size(written) > 0;
	json_object_foreach(written, path, value)
		stale_bytecode_remove(&c->w, path);
	json_decref(written);
	return any;
}

bool node_code_poll(struct node_code *c, bool thorough)
{
	if (c->build || (!thorough && clock_ns() < c->next_look_ns))
		return false;
	c->next_look_ns = clock_ns() + LOOK_EVERY_MS * NS_PER_MS;
	if (c->lab && !workspace_was_written(c, thorough) && !thorough)
		return false;
	uint64_t before = c->digest;
	c->digest = digest_of(c);
	return c->digest != before;
}

/* --- the build --- */

[[noreturn]] static void run_build(const struct node_code *c)
{
	struct workspace w; /* dlab.json may be what has changed */
	struct err e;
	_exit(workspace_open(&w, &e) == 0 ? build_node(&w, c->lab, command_run) : cmd_world(&e));
}

int node_code_start_build(struct node_code *c, struct err *e)
{
	if (!c->lab)
		return 0;
	c->build_output = memfd_create("build", MFD_CLOEXEC);
	const struct subprocess build = { .in = DEV_NULL, .out = c->build_output, .err = c->build_output,
		.own_session = true, .death_signal = SIGTERM, .default_signals = STOP_SIGNAL_BITS };
	pid_t pid = c->build_output >= 0 ? subprocess_fork(&build) : -1;
	if (pid == 0)
		run_build(c);
	if (pid > 0) {
		c->build = pid;
		return 0;
	}
	err_errno(e, "cannot start the build");
	if (c->build_output >= 0)
		close(c->build_output);
	return -1;
}

enum node_build node_code_poll_build(struct node_code *c, struct buf *output)
{
	char text[BUILD_OUTPUT_MAX];
	int status = 0;
	if (!c->build)
		return NODE_BUILT;
	if (waitpid(c->build, &status, WNOHANG) == 0)
		return NODE_BUILDING;
	ssize_t n = status ? pread(c->build_output, text, sizeof text, 0) : 0;
	if (n > 0)
		buf_add(output, text, (size_t)n);
	close(c->build_output);
	c->build = 0;
	return status ? NODE_BUILD_FAILED : NODE_BUILT;
}

void node_code_close(struct node_code *c)
{
	if (c->build) {
		kill(c->build, SIGKILL);
		kill(-c->build, SIGTERM);
		waitpid(c->build, NULL, 0);
		close(c->build_output);
	}
	changes_close(c->changes);
	workspace_close(&c->w);
	arena_done(&c->arena);
}
