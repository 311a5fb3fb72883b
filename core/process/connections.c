/* connections.c - a copy of a socket's descriptor is enough to reset it: connect() to AF_UNSPEC sends an RST. */
#include "connections.h"

#include <dirent.h>
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/install_advice.h"
#include "vtime/kernel_abi.h"
#include "proc_tree.h"

typedef void visit_socket(int fd, bool *ports);

static bool is_tcp(int fd)
{
	int protocol = 0;
	return getsockopt(fd, SOL_SOCKET, SO_PROTOCOL, &protocol, &(socklen_t){ sizeof protocol }) == 0 &&
		protocol == IPPROTO_TCP;
}

static bool is_socket(DIR *descriptors, const char *name)
{
	struct stat st;
	return fstatat(dirfd(descriptors), name, &st, 0) == 0 && S_ISSOCK(st.st_mode);
}

/* 0, or an errno. A process or descriptor that has gone meanwhile is no error. */
static int visit_process(pid_t pid, visit_socket *visit, bool *ports)
{
	char path[64];
	snprintf(path, sizeof path, "/proc/%d/fd", (int)pid);
	int process = (int)syscall(SYS_pidfd_open, pid, 0);
	DIR *descriptors = process < 0 ? NULL : opendir(path);
	int error = descriptors || errno == ESRCH || errno == ENOENT ? 0 : errno;
	for (const struct dirent *entry; descriptors && !error && (entry = readdir(descriptors));) {
		if (!is_socket(descriptors, entry->d_name))
			continue;
		int fd = (int)syscall(SYS_pidfd_getfd, process, atoi(entry->d_name), 0);
		if (fd < 0) {
			error = errno == EBADF || errno == ESRCH ? 0 : errno;
			continue;
		}
		if (is_tcp(fd))
			visit(fd, ports);
		close(fd);
	}
	if (descriptors)
		closedir(descriptors);
	if (process >= 0)
		close(process);
	return error;
}

static int visit_tree(pid_t root, visit_socket *visit, bool *ports)
{
	pid_t pids[PROC_TREE_MAX];
	int error = 0;
	for (size_t i = 0, n = proc_tree_list(root, pids); i < n && !error; i++)
		error = visit_process(pids[i], visit, ports);
	return error;
}

/* Here and below: IPv4 and IPv6 keep the port at the same offset. */
static void note_port(int fd, bool *ports)
{
	struct sockaddr_in6 own = { 0 };
	if (getsockname(fd, (struct sockaddr *)&own, &(socklen_t){ sizeof own }) == 0)
		ports[own.sin6_port] = true;
}

static void reset_if_connected_to(int fd, bool *ports)
{
	const struct sockaddr nowhere = { .sa_family = AF_UNSPEC };
	struct sockaddr_in6 peer = { 0 };
	if (getpeername(fd, (struct sockaddr *)&peer, &(socklen_t){ sizeof peer }) == 0 && ports[peer.sin6_port])
		(void)connect(fd, &nowhere, sizeof nowhere); /* it fails only if the connection has ended meanwhile */
}

static int explain(int error, struct err *e)
{
	return err_set(e, "cannot reach a node's sockets (%s): %s", strerror(error),
		advice_in_container(CONTAINER_SYSTEM_CALLS, "use --fabric sim"));
}

int connections_reset(pid_t from, pid_t to, struct err *e)
{
	bool *ports = xcalloc(UINT16_MAX + 1, sizeof *ports);
	int error = visit_tree(to, note_port, ports);
	if (!error)
		error = visit_tree(from, reset_if_connected_to, ports);
	free(ports);
	return error ? explain(error, e) : 0;
}

int connections_check(struct err *e)
{
	int self = (int)syscall(SYS_pidfd_open, getpid(), 0);
	if (self < 0)
		return explain(errno, e);
	int copy = (int)syscall(SYS_pidfd_getfd, self, self, 0);
	int rc = copy < 0 ? explain(errno, e) : close(copy);
	close(self);
	return rc;
}
