/* Compares a text with its file in tests/golden, as `same_as_golden` in harness.bash does for scripts. */
#ifndef DLAB_TEST_GOLDEN_H
#define DLAB_TEST_GOLDEN_H

#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/files.h"

static inline bool golden_diff(const char *expected, const char *actual)
{
	int status;
	fflush(stdout);
	pid_t pid = fork();
	if (pid == 0) {
		execlp("diff", "diff", "-u", expected, actual, (char *)NULL);
		_exit(EXIT_FAILURE);
	}
	return pid > 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

/* Prints any difference. With GOLDEN=write, the text replaces the file. */
static inline bool golden_file_matches(const char *folder, const char *name, const struct buf *text)
{
	const char *mode = getenv("GOLDEN");
	bool renews = mode && strcmp(mode, "write") == 0;
	char *expected = xasprintf("%s/golden/%s/%s.txt", DLAB_TESTS, folder, name), *actual = xasprintf("%s.actual", name);
	struct err e = { "it differs. If that is intended, run `make golden`" };
	bool matches = file_replace(renews ? expected : actual, buf_as_slice(text), &e) == 0 &&
		(renews || golden_diff(expected, actual));
	if (!matches)
		printf("FAILED golden %s: %s\n", name, e.text);
	unlink(actual);
	free(actual);
	free(expected);
	return matches;
}

static inline bool golden_matches(const char *name, const struct buf *screen)
{
	return golden_file_matches("screens", name, screen);
}

#endif
