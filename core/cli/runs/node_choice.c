#include "node_choice.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/files.h"
#include "base/sdk_version.h"
#include "learner/progress/road.h"
#include "learner/study/changes.h"
#include "learner/workspace/exercise.h"
#include "sandbox/box.h"

static const struct lab *next_lab(const struct workspace *w)
{
	struct err e;
	struct road road;
	struct progress *progress = progress_look(w->state, &e);
	road_find(&road, w, progress);
	progress_close(progress);
	return road.lab;
}

int choose_lab(const struct command *c, const struct cmd_words *words, const struct workspace *w,
	const struct lab **lab)
{
	if (words->n > 1)
		return cmd_usage(c, "unexpected argument \"%s\": name only one lab", words->word[1]);
	if (words->n == 1) {
		*lab = cmd_need_lab(c, words->word[0]);
		return *lab ? 0 : EXIT_USAGE;
	}
	if (words->after)
		return cmd_usage(c, "name the lab to %s, as in `dlab %s echo -- COMMAND`", c->name, c->name);
	*lab = w->doc ? next_lab(w) : NULL;
	return *lab ? 0 : cmd_usage(c, "name the lab to %s; `dlab list` shows them", c->name);
}

/* On docker, a bare program name need not exist on the host: the image's PATH resolves it. */
static char **resolve_on_fabric(const struct node_request *r, char *const *words, const char *cwd, struct err *e)
{
	char **argv = command_resolve(words, cwd, e);
	if (argv || !r->in_container || !words[0] || strchr(words[0], '/'))
		return argv;
	size_t n = 0;
	while (words[n])
		n++;
	argv = xcalloc(n + 1, sizeof *argv);
	for (size_t i = 0; i < n; i++)
		argv[i] = xstrdup(words[i]);
	return argv;
}

/* The lock is on the whole workspace, because labs share the SDK's objects. -1 if there can be none. */
static int lock_builds(const struct workspace *w)
{
	char *path = xasprintf("%s/build.lock", w->state);
	int fd = folder_make(w->state, &(struct err){ "" }) == 0 ?
		open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0666) : -1;
	free(path);
	if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
		fprintf(stderr, "Waiting for another dlab command's build in this workspace.\n");
		while (flock(fd, LOCK_EX) != 0 && errno == EINTR)
			;
	}
	return fd;
}

int build_node(const struct workspace *w, const char *lab, run_command *run)
{
	struct err e = { "" };
	const json_t *entry = json_get(json_get(w->doc, "labs"), lab);
	if (entry && sdk_check(w->root, &e) != 0) { /* before the compiler can report what an old SDK lacks */
		cmd_world(&e);
		return EXIT_USAGE;
	}
	if (!json_get(entry, "build"))
		return 0;
	if (sdk_has_faulty_lists(w->root))
		fprintf(stderr, "warning: %s\n", SDK_FAULTY_LISTS);
	int lock = lock_builds(w), rc = build_current_sources(w, lab, run, &e);
	if (lock >= 0) {
		flock(lock, LOCK_UN); /* a process that the sandbox forked may still have the descriptor */
		close(lock);
	}
	if (rc != 0)
		cmd_world(&e);
	return rc == 0 ? 0 : EXIT_FAILED;
}

int prepare_node(const struct command *c, const struct workspace *w, const struct node_request *r, char ***argv,
	char **cwd)
{
	struct err e = { "" };
	if (runs_lab_servers(r->lab, r->after)) {
		if (!r->after && exercise_need_copy(w, r->lab, &e) != 0)
			return cmd_usage(c, "%s", e.text);
		*cwd = xstrdup(registry_folder(r->lab->id));
		*argv = exercise_command(w, r->lab, r->after, r->in_container || r->build != command_run, &e);
		return *argv ? 0 : cmd_usage(c, "%s", e.text);
	}
	if (!r->after && workspace_is_mit(w->doc) && (r->in_container || r->build != command_run))
		return cmd_usage(c, "a checkout of MIT 6.5840 runs only on sim and proc, without --box");
	int rc = r->after ? 0 : build_node(w, r->lab->id, r->build);
	if (rc != 0)
		return rc;
	char **words = r->after ? NULL : workspace_command(w, r->lab->id, &e);
	if (!r->after && !words)
		return cmd_usage(c, "%s", e.text);
	*cwd = r->after ? realpath(".", NULL) : xstrdup(w->root);
	if (!*cwd) {
		err_errno(&e, "cannot find the current folder");
		command_free(words);
		return cmd_world(&e);
	}
	*argv = resolve_on_fabric(r, r->after ? r->after : words, *cwd, &e);
	command_free(words);
	return *argv && sdk_check_command(*cwd, *argv, &e) == 0 ? 0 : cmd_usage(c, "%s", e.text);
}

/* Asks the sandbox itself, so that links, toolchains and the hidden reference solutions need no rules here. */
static bool sandbox_hides(char *word, const char *cwd)
{
	struct stat st;
	char *path = word[0] == '/' ? xstrdup(word) : xasprintf("%s/%s", cwd, word);
	bool is_file = stat(path, &st) == 0 && S_ISREG(st.st_mode);
	free(path);
	if (!is_file)
		return false;
	char *const probe[] = { (char[]){ "test" }, (char[]){ "-e" }, word, NULL };
	int status = box_run(&(struct box){ .home = cwd }, probe, STDERR_FILENO, &(struct err){ "" });
	return status > 0 && WIFEXITED(status) && WEXITSTATUS(status) == 1;
}

void warn_of_hidden_files(char *const *argv, const char *cwd)
{
	fflush(stdout);
	for (; *argv; argv++)
		if (sandbox_hides(*argv, cwd))
			fprintf(stderr, "Warning: the node cannot read %s, because the sandbox hides your files outside %s. "
				"Move it there, or leave out --box.\n", *argv, cwd);
}
