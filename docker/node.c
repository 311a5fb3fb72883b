/* node.c - PID 1 of the learner's container: hands three pipes to the agent, starts the command, reaps, ends all.
 *
 * The pipes are made here, as the learner's own user, so that a node may open /dev/stdout. The learner's processes
 * cannot kill PID 1 of their namespace, and being no dumpable process it cannot be traced or read either. */
#include "node.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/pass.h"
#include "process/hoard.h"
#include "trace/event_types.h"
#include "container_state.h"
#include "pod.h"

enum { EXIT_NO_AGENT = 125, EXIT_NO_COMMAND = 127, PIPES = 3, LOOK_EVERY_MS = 100 };
enum { NO_AGENT = -1, RESET_WANTED = -2 }; /* in place of a process ID or an exit status */

static int connect_agent(void)
{
	struct sockaddr_un a = { .sun_family = AF_UNIX, .sun_path = POD_SOCKET };
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd >= 0 && connect(fd, (struct sockaddr *)&a, sizeof a) == 0)
		return fd;
	if (fd >= 0)
		close(fd);
	return -1;
}

/* Returns if there is none, and keeps errno. */
static void try_borrowed_python(char **argv)
{
	static char loader[] = POD_TOOLS "/ld.so", option[] = "--library-path", libraries[] = POD_TOOLS "/lib";
	static char python[] = POD_TOOLS "/bin/python3";
	char *const first[] = { loader, option, libraries, python };
	int error = errno;
	size_t n = 0;
	while (argv[n])
		n++;
	char **command = memcpy(xcalloc(ARRAY_LEN(first) + n, sizeof *command), first, sizeof first);
	memcpy(command + ARRAY_LEN(first), argv + 1, n * sizeof *argv);
	execv(loader, command);
	free(command);
	errno = error;
}

/* In the child. What cannot be started is said on the node's own stderr. */
static _Noreturn void become(char **argv, const int theirs[PIPES])
{
	sigset_t none;
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	setsid();
	for (int i = 0; i < PIPES; i++)
		dup2(theirs[i], i);
	execvp(argv[0], argv);
	if (errno == ENOENT && strcmp(argv[0], "python3") == 0)
		try_borrowed_python(argv);
	fprintf(stderr, "cannot start %s" UNSTARTED_MARK "%s\n", argv[0], strerror(errno));
	fflush(stderr);
	_exit(EXIT_NO_COMMAND);
}

static bool receive(int connection, void *to, size_t size)
{
	ssize_t n;
	do
		n = recv(connection, to, size, MSG_WAITALL);
	while (n < 0 && errno == EINTR);
	return n == (ssize_t)size;
}

static void tell_environment(const struct pod_go *go)
{
	char number[24];
	snprintf(number, sizeof number, "%llu", (unsigned long long)go->seed);
	setenv("DLAB_SEED", number, 1);
	snprintf(number, sizeof number, "%lld", (long long)go->began_ms);
	setenv("DLAB_BEGAN_MS", number, 1);
}

static bool receive_config(int connection, size_t size)
{
	if (size == 0)
		return unsetenv("DLAB_CONFIG") == 0;
	char *config = xcalloc(size + 1, 1);
	bool received = receive(connection, config, size) && setenv("DLAB_CONFIG", config, 1) == 0;
	free(config);
	return received;
}

/* The container comes up before its node is wanted; then the agent says so. */
static pid_t fork_on_go(int connection)
{
	char verb;
	struct pod_go go;
	if (!receive(connection, &verb, 1))
		return NO_AGENT;
	if (verb == POD_RESET)
		return RESET_WANTED;
	if (!receive(connection, &go, sizeof go) || !receive_config(connection, go.config_n))
		return NO_AGENT;
	tell_environment(&go);
	return fork();
}

static pid_t start(char **argv, int connection)
{
	int ours[PIPES], theirs[PIPES], fd[2];
	for (int i = 0; i < PIPES; i++) {
		if (pipe2(fd, O_CLOEXEC) != 0)
			return -1;
		/* Above 2, so that no dup2 of the child overwrites an end. */
		int low = fcntl(fd[0], F_DUPFD_CLOEXEC, PIPES), high = fcntl(fd[1], F_DUPFD_CLOEXEC, PIPES);
		close(fd[0]);
		close(fd[1]);
		ours[i] = i == 0 ? high : low;
		theirs[i] = i == 0 ? low : high;
	}
	pid_t pid = pass_send(connection, 'p', ours, PIPES) == 0 ? fork_on_go(connection) : NO_AGENT;
	if (pid == 0)
		become(argv, theirs);
	for (int i = 0; i < PIPES; i++) {
		close(ours[i]);
		close(theirs[i]);
	}
	return pid;
}

/* Everybody else in this container. Who is born meanwhile is met by the next round. */
static void end_all(void)
{
	while (kill(-1, SIGKILL) == 0)
		while (waitpid(-1, NULL, 0) > 0)
			;
}

/* True when the command itself has ended. */
static bool reap(pid_t command, int *status)
{
	int one;
	bool ended = false;
	for (pid_t pid; (pid = waitpid(-1, &one, WNOHANG)) > 0;)
		if (pid == command) {
			*status = one;
			ended = true;
		}
	return ended;
}

/* Whether the kernel has ended a process of this container for want of memory: it counts them,
 * in the old groups or the new ones, before it does so. The engine hears of it later. */
static bool out_of_memory(void)
{
	static const char *const counters[] = { "/sys/fs/cgroup/memory.events", "/sys/fs/cgroup/memory/memory.oom_control" };
	long killed = 0;
	for (size_t i = 0; i < sizeof counters / sizeof counters[0] && killed == 0; i++) {
		char line[128];
		FILE *f = fopen(counters[i], "re");
		while (f && fgets(line, sizeof line, f))
			if (strncmp(line, "oom_kill ", 9) == 0)
				killed = atol(line + 9);
		if (f)
			fclose(f);
	}
	return killed > 0;
}

/* Whose memory grows too fast to be counted meets the limit of the container. */
static enum hoard look(void)
{
	struct proc_sum sum = { 0 };
	proc_tree_add_below(getpid(), &sum);
	return out_of_memory() ? HOARD_MEMORY : hoard_find(&sum, POD_DATA);
}

/* Passes a signal on to the command and returns 0, or returns NO_AGENT or RESET_WANTED. */
static int obey_agent(int connection, pid_t command)
{
	char byte;
	if (!receive(connection, &byte, 1))
		return NO_AGENT;
	if (byte == POD_RESET)
		return RESET_WANTED;
	kill(command, byte);
	return 0;
}

/* Returns the container's exit status, or RESET_WANTED. */
static int run_command(char **argv, int connection, int children)
{
	int status = 0, order = 0;
	pid_t command = start(argv, connection);
	if (command < 0)
		return command == RESET_WANTED ? RESET_WANTED : EXIT_NO_AGENT;
	enum hoard hoard = HOARD_NOTHING;
	for (bool ended = false; !ended && !hoard;) {
		struct pollfd fds[] = { { .fd = children, .events = POLLIN }, { .fd = connection, .events = POLLIN } };
		struct signalfd_siginfo info;
		if (poll(fds, 2, LOOK_EVERY_MS) < 0)
			continue;
		if (fds[1].revents && (order = obey_agent(connection, command)) != 0)
			break;
		if (fds[0].revents && read(children, &info, sizeof info) > 0)
			ended = reap(command, &status);
		hoard = look();
	}
	end_all();
	if (order == RESET_WANTED && !out_of_memory())
		return RESET_WANTED;
	dprintf(connection, "%d %d\n", hoard ? SIGKILL : status, hoard);
	return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/* Waits until the agent starts over, or exits. */
static void acknowledge_reset(int connection)
{
	char byte = POD_RESET;
	if (send(connection, &byte, 1, MSG_NOSIGNAL) == 1)
		receive(connection, &byte, 1);
	close(connection);
}

int node_main(char **argv)
{
	sigset_t set;
	sigemptyset(&set);
	sigaddset(&set, SIGCHLD);
	sigprocmask(SIG_BLOCK, &set, NULL);
	prctl(PR_SET_DUMPABLE, 0);
	struct buf initial = BUF_EMPTY;
	bool reusable = container_state_describe(&initial);
	int children = signalfd(-1, &set, SFD_CLOEXEC), status = RESET_WANTED;
	while (status == RESET_WANTED) {
		int connection = connect_agent();
		status = connection >= 0 && children >= 0 ? run_command(argv, connection, children) : EXIT_NO_AGENT;
		if (status == RESET_WANTED && reusable && container_state_restore(buf_as_slice(&initial)))
			acknowledge_reset(connection);
		else if (status == RESET_WANTED)
			status = EXIT_FAILURE;
	}
	buf_done(&initial);
	return status;
}
