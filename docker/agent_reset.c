/* Prepares a pod for the next test (pod.h). The agent executes itself again, so none of its memory survives. */
#include "agent.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "pod.h"

enum { REPLY_LIMIT_MS = 3000, POD_WORDS = 6 };

static bool becomes_readable(int fd)
{
	return poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, REPLY_LIMIT_MS) == 1;
}

static bool reset_container(struct agent *a)
{
	char byte = POD_RESET;
	if (a->connection < 0 && becomes_readable(a->listener))
		node_connect(a);
	return send(a->connection, &byte, 1, MSG_NOSIGNAL) == 1 && becomes_readable(a->connection) &&
		recv(a->connection, &byte, 1, 0) == 1 && byte == POD_RESET;
}

/* Fails unless the folder is empty. On a rootless engine, protect_files has given its parent away. */
static bool recreate_data_folder(void)
{
	return (chown(POD_FOLDER, 0, 0) == 0 || errno == EPERM) && rmdir(POD_DATA) == 0 && mkdir(POD_DATA, 0777) == 0;
}

static void drop_pending_connections(int listener)
{
	for (int fd; (fd = accept(listener, NULL, NULL)) >= 0;)
		close(fd);
}

/* Returns if the harness has no further test. */
static void execute_next_command(int listener)
{
	static char name[] = "dlab-agent";
	char *line = NULL, *words[POD_WORDS + 2] = { name }, number[16];
	size_t room = 0;
	if (getline(&line, &room, stdin) <= 0)
		return;
	for (int i = 1; i <= POD_WORDS; i++)
		words[i] = strsep(&line, " \n");
	snprintf(number, sizeof number, "%d", listener);
	setenv(AGENT_LISTENER_VARIABLE, number, 1);
	fcntl(listener, F_SETFD, 0);
	execv("/proc/self/exe", words);
}

[[noreturn]] void agent_reset(struct agent *a, struct slice id)
{
	if (!reset_container(a) || !recreate_data_folder())
		exit(EXIT_FAILURE);
	drop_pending_connections(a->listener);
	report_text(&a->report, "ran", "%.*s 0 ", SLICE_ARG(id));
	fcntl(STDOUT_FILENO, F_SETFL, fcntl(STDOUT_FILENO, F_GETFL) & ~O_NONBLOCK);
	if (report_flush(&a->report))
		execute_next_command(a->listener);
	exit(EXIT_SUCCESS);
}
