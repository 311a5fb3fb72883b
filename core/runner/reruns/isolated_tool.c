#include "isolated_tool.h"

#include <errno.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "box.h"
#include "stranger.h"
#include "workspace.h"

/* Returns its status, as waitpid gives it; or -1. */
static int run_plainly(const char *folder, char *const *argv, char *const *env, int out)
{
	posix_spawn_file_actions_t actions;
	pid_t pid;
	int status = -1;
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_adddup2(&actions, out, STDOUT_FILENO);
	posix_spawn_file_actions_adddup2(&actions, out, STDERR_FILENO);
	if (folder)
		posix_spawn_file_actions_addchdir_np(&actions, folder);
	if (posix_spawnp(&pid, argv[0], &actions, NULL, argv, env) == 0)
		while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
			;
	posix_spawn_file_actions_destroy(&actions);
	return status;
}

static int run(const struct run_spec *spec, char *const *argv, int out)
{
	if (spec->box)
		return box_run(&(struct box){ .home = spec->cwd }, argv, out, &(struct err){ "" });
	if (!spec->strangers)
		return run_plainly(spec->cwd, argv, environ, out);
	char **words = stranger_command(stranger_node(0), spec->cwd, argv);
	char *path = xasprintf("PATH=%s", getenv("PATH") ? getenv("PATH") : BOX_PATH);
	int status = run_plainly(spec->cwd, words, (char *[]){ path, NULL }, out);
	free(path);
	command_free(words);
	return status;
}

bool isolated_tool_run(const struct run_spec *spec, char *const *argv, size_t limit, struct buf *output)
{
	FILE *file = tmpfile();
	if (!file)
		return false;
	bool succeeded = run(spec, argv, fileno(file)) == 0;
	off_t size = lseek(fileno(file), 0, SEEK_END);
	size_t wanted = size < 0 ? 0 : (size_t)size < limit ? (size_t)size : limit;
	buf_room(output, wanted + 1);
	ssize_t got = pread(fileno(file), output->s + output->n, wanted, 0);
	output->n += got > 0 ? (size_t)got : 0;
	output->s[output->n] = '\0';
	fclose(file);
	return succeeded && got == size;
}
