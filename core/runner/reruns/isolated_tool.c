#include "rebuild.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/subprocess.h"
#include "process/stranger.h"
#include "sandbox/box.h"

static int run_plainly(const char *folder, char *const *argv, char *const *env, int out)
{
	return subprocess_run(&(struct subprocess){ .argv = (const char *const *)argv, .folder = folder,
		.environment = env, .out = out, .err = out, .keeps_signal_mask = true });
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
