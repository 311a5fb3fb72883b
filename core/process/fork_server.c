#include "fork_server.h"

#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "fork_server_source.h" /* made from fork_server.py */
#include "guard.h"
#include "python_command.h"
#include "rough_clock.h"
#include "workspace.h"

enum {
	RUNS_PER_HASH_SEEDS = 256, /* consecutive run seeds that share their hash seeds, and so their servers */
	REQUEST_BYTES = 60000,     /* as in fork_server.py */
	ANSWER_LIMIT_MS = 10000,
};

struct server {
	struct child process; /* pid 0: not running */
	int control;
	unsigned hash_seed;
	bool has_clock; /* the library of rough_clock.h is loaded */
};

struct fork_servers {
	char **argv;         /* owned; the servers' command */
	const char *cwd;     /* borrowed */
	struct guard *guard; /* borrowed */
	bool failed;         /* all further starts are cold */
	struct server server[HASH_SEEDS];
};

unsigned python_hash_seed(uint64_t run_seed, int node, unsigned incarnation)
{
	enum { BLOCKS = 1 << 28, INCARNATION_STRIDE = 5 };
	uint64_t block = run_seed / RUNS_PER_HASH_SEEDS % BLOCKS;
	uint64_t turn = run_seed + (uint64_t)node + (uint64_t)incarnation * INCARNATION_STRIDE;
	return (unsigned)(1 + block * HASH_SEEDS + turn % HASH_SEEDS);
}

struct fork_servers *fork_servers_new(char *const *argv, const char *cwd, struct guard *guard)
{
	const char *setting = getenv("DLAB_FORK_SERVER");
	char **command = setting && strcmp(setting, "0") == 0 ? NULL : python_command_from_stdin(argv, cwd ? cwd : ".");
	if (!command)
		return NULL;
	struct fork_servers *all = xmalloc(sizeof *all);
	*all = (struct fork_servers){ .argv = command, .cwd = cwd, .guard = guard };
	return all;
}

static void server_stop(struct fork_servers *all, struct server *s)
{
	if (!s->process.pid)
		return;
	guard_spare(all->guard, s->process.pid, false);
	child_kill(&s->process);
	child_done(&s->process);
	close(s->control);
}

void fork_servers_free(struct fork_servers *all)
{
	if (!all)
		return;
	for (size_t i = 0; i < HASH_SEEDS; i++)
		server_stop(all, &all->server[i]);
	command_free(all->argv);
	free(all);
}

/* The next number that the server or its new node sends; -1 if none comes. */
static pid_t receive_pid(const struct server *s)
{
	int64_t limit = clock_ns() + ANSWER_LIMIT_MS * NS_PER_MS, pid;
	for (int64_t left; (left = limit - clock_ns()) > 0;) { /* the simulator's timer interrupts the wait */
		struct pollfd ready = { .fd = s->control, .events = POLLIN };
		if (poll(&ready, 1, (int)(left / NS_PER_MS) + 1) != 1)
			continue;
		char text[16];
		ssize_t n = recv(s->control, text, sizeof text, MSG_DONTWAIT);
		return n > 0 && slice_int((struct slice){ text, (size_t)n }, &pid) ? (pid_t)pid : -1;
	}
	return -1;
}

static bool starts_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

static size_t find_own_variables(char *const *env)
{
	size_t i = 0;
	while (env[i] && !starts_with(env[i], "DLAB_NODE="))
		i++;
	return i;
}

static bool has_clock(char *const *env)
{
	return env[0] && env[1] && starts_with(env[0], "LD_PRELOAD=") && starts_with(env[1], "DLAB_CLOCK=");
}

/* What all nodes of a server have in common. The array is owned by the caller; its strings are borrowed. */
static char **server_env(char *const *env)
{
	size_t own = find_own_variables(env), n = own;
	char **common = xcalloc(own + 3, sizeof *common);
	memcpy(common, env, own * sizeof *common);
	for (char *const *entry = env + own; *entry && n < own + 2; entry++)
		if (starts_with(*entry, GUARD_VARIABLE "=") || starts_with(*entry, "PYTHONHASHSEED="))
			common[n++] = *entry;
	return common;
}

/* Whatever an interpreter prints as it starts belongs in every node's log. */
static bool has_printed(const struct child *c)
{
	struct pollfd output[] = { { .fd = c->out, .events = POLLIN }, { .fd = c->err, .events = POLLIN } };
	return poll(output, ARRAY_LEN(output), 0) > 0;
}

static void close_end(int *fd)
{
	close(*fd);
	*fd = -1;
}

static bool server_start(struct fork_servers *all, struct server *s, char *const *node_env)
{
	int ends[2];
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
		return false;
	struct err ignored;
	char **env = server_env(node_env);
	const struct child_spec spec = { .argv = all->argv, .env = env, .cwd = all->cwd, .extra_fd = ends[1] };
	int rc = child_spawn(&s->process, &spec, &ignored);
	free(env);
	close(ends[1]);
	if (rc != 0) {
		close(ends[0]);
		return false;
	}
	s->control = ends[0];
	guard_announce(all->guard, s->process.pid);
	guard_spare(all->guard, s->process.pid, true);
	rc = child_write(&s->process, fork_server_source, sizeof fork_server_source);
	close_end(&s->process.in);
	bool ready = rc == 0 && receive_pid(s) == s->process.pid && !has_printed(&s->process);
	close_end(&s->process.out);
	close_end(&s->process.err);
	return ready;
}

static bool send_request(const struct server *s, char *const *env, const int fds[3])
{
	struct buf text = BUF_EMPTY;
	for (size_t i = 0; s->has_clock && i < ROUGH_CLOCK_ENTRIES; i++) /* they differ from run to run */
		buf_slice(&text, (struct slice){ env[i], strlen(env[i]) + 1 });
	for (char *const *entry = env + find_own_variables(env); *entry; entry++)
		buf_slice(&text, (struct slice){ *entry, strlen(*entry) + 1 });
	_Alignas(struct cmsghdr) char rights[CMSG_SPACE(3 * sizeof *fds)] = { 0 };
	struct iovec part = { text.s, text.n };
	struct msghdr message = { .msg_iov = &part, .msg_iovlen = 1, .msg_control = rights, .msg_controllen = sizeof rights };
	struct cmsghdr *head = CMSG_FIRSTHDR(&message);
	*head = (struct cmsghdr){ .cmsg_len = CMSG_LEN(3 * sizeof *fds), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS };
	memcpy(CMSG_DATA(head), fds, 3 * sizeof *fds);
	bool sent = text.n <= REQUEST_BYTES && sendmsg(s->control, &message, MSG_NOSIGNAL | MSG_DONTWAIT) == (ssize_t)text.n;
	buf_done(&text);
	return sent;
}

static bool is_our_child(pid_t pid)
{
	siginfo_t info;
	return waitid(P_PID, (id_t)pid, &info, WEXITED | WNOHANG | WNOWAIT) == 0;
}

/* For child_spec.start. The node's pid and the server's 0 come in either order. */
static int fork_node(const void *server, const struct child_spec *spec, const int fds[3], struct child *c,
	struct err *e)
{
	pid_t one = send_request(server, spec->env, fds) ? receive_pid(server) : -1;
	pid_t other = one < 0 ? -1 : receive_pid(server), pid = one > other ? one : other;
	if (pid > 0 && (one == 0 || other == 0) && is_our_child(pid)) {
		c->pid = pid;
		return 0;
	}
	if (pid > 1)
		kill(-pid, SIGKILL);
	return err_set(e, "the fork server did not answer");
}

/* The running server for that hash seed; NULL if there can be none. */
static struct server *server_for(struct fork_servers *all, unsigned hash_seed, char *const *env)
{
	struct server *s = &all->server[hash_seed % HASH_SEEDS];
	if (s->hash_seed != hash_seed || s->has_clock != has_clock(env))
		server_stop(all, s);
	s->hash_seed = hash_seed;
	s->has_clock = has_clock(env);
	return s->process.pid || server_start(all, s, env) ? s : NULL;
}

int fork_servers_spawn(struct fork_servers *all, unsigned hash_seed, struct child *c, const struct child_spec *spec,
	struct err *e)
{
	struct err ignored;
	struct child_spec forked = *spec;
	forked.start = fork_node;
	forked.start_ctx = all->failed ? NULL : server_for(all, hash_seed, spec->env);
	if (forked.start_ctx && child_spawn(c, &forked, &ignored) == 0)
		return 0;
	all->failed = true;
	for (size_t i = 0; i < HASH_SEEDS; i++)
		server_stop(all, &all->server[i]);
	return child_spawn(c, spec, e);
}
