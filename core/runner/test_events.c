#include "test_events.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int events_fd = -1;

enum test_mode test_events_open(void)
{
	const char *value = getenv(TEST_EVENTS_VARIABLE);
	int64_t fd;
	if (value && *value && slice_int(slice_of(value + 1), &fd) && fd > STDERR_FILENO && fd < INT_MAX &&
		fcntl((int)fd, F_SETFD, FD_CLOEXEC) == 0)
		events_fd = (int)fd;
	enum test_mode mode = value && events_fd >= 0 ? (enum test_mode)*value : TEST_ALL;
	unsetenv(TEST_EVENTS_VARIABLE);
	return mode;
}

bool test_events_are_sent(void)
{
	return events_fd >= 0;
}

void test_events_send(struct test_event event)
{
	if (events_fd < 0)
		return;
	fflush(stdout);
	dprintf(events_fd, "%c %s %s %zu %zu %s\n", (char)event.kind, event.lab, event.test, event.done, event.runs,
		event.file ? event.file : "");
}

bool test_event_parse(char *line, struct test_event *event)
{
	const char *kind = strsep(&line, " "), *lab = strsep(&line, " "), *test = strsep(&line, " ");
	const char *done = strsep(&line, " "), *runs = strsep(&line, " ");
	if (!line)
		return false;
	*event = (struct test_event){ .kind = (enum test_event_kind)kind[0], .lab = lab, .test = test,
		.done = strtoul(done, NULL, 10), .runs = strtoul(runs, NULL, 10), .file = line };
	return true;
}
