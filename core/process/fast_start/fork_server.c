#include "fork_server.h"

#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/workspace.h"
#include "process/guard.h"

enum { RUNS_PER_HASH_SEEDS = 256 }; /* consecutive run seeds that share their hash seeds, and so their servers */
enum { COMPILER_WARNS = -2, INSPECTS_STACK = -3, SCRIPT_CHANGED = -4 }; /* a server sends these instead of a pid */

struct server {
	struct child process; /* pid 0: not running */
	int control;
	int64_t answer; /* to its start, or to the last request */
	unsigned hash_seed;
	bool has_clock; /* the library of rough_clock.h is loaded */
};

struct fork_servers {
	char **argv;         /* owned; the servers' command */
	const char *cwd;     /* borrowed */
	struct guard *guard; /* borrowed */
	const char *failure; /* static; why all further starts are cold, or NULL */
	struct server server[HASH_SEEDS];
	struct snapshot_servers *snapshots; /* owned */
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
	char **command = python_command_from_stdin(argv, cwd ? cwd : ".");
	if (!command)
		return NULL;
	struct fork_servers *all = xmalloc(sizeof *all);
	*all = (struct fork_servers){ .argv = command, .cwd = cwd, .guard = guard,
		.snapshots = snapshot_servers_new(command, cwd, guard) };
	return all;
}

char *fork_servers_script(const struct fork_servers *all)
{
	char *const *word = all->argv;
	while (strcmp(*word++, "-") != 0)
		;
	return **word == '/' || !all->cwd ? xstrdup(*word) : xasprintf("%s/%s", all->cwd, *word);
}

const char *fork_servers_failure(const struct fork_servers *all)
{
	return all ? all->failure : NULL;
}

struct snapshot_servers *fork_servers_snapshots(const struct fork_servers *all)
{
	return all ? all->snapshots : NULL;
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
	snapshot_servers_free(all->snapshots);
	command_free(all->argv);
	free(all);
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
	char **env = fork_server_env(node_env);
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
	struct slice program = fork_server_program();
	rc = child_write(&s->process, program.s, program.n);
	close_end(&s->process.in);
	s->answer = rc == 0 ? fork_receive_number(s->control) : -1;
	bool ready = s->answer == s->process.pid && !has_printed(&s->process);
	close_end(&s->process.out);
	close_end(&s->process.err);
	return ready;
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
	struct server *s = (struct server *)(uintptr_t)server;
	s->answer = fork_send_request(s->control, spec->env, fds) ? fork_receive_number(s->control) : -1;
	pid_t one = (pid_t)s->answer;
	pid_t other = one < 0 ? -1 : (pid_t)fork_receive_number(s->control), pid = one > other ? one : other;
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
	if (s->hash_seed != hash_seed || s->has_clock != fork_env_has_clock(env))
		server_stop(all, s);
	s->hash_seed = hash_seed;
	s->has_clock = fork_env_has_clock(env);
	return s->process.pid || server_start(all, s, env) ? s : NULL;
}

static const char *explain_failure(int64_t answer, bool was_ready)
{
	switch (answer) {
	case COMPILER_WARNS:
		return "Python's compiler warns about the program";
	case INSPECTS_STACK:
		return "the program inspects its stack, as traceback.print_stack does";
	case SCRIPT_CHANGED:
		return "the program has changed";
	default:
		return was_ready ? "the fork server did not answer"
				 : "the fork server needs CPython 3.9 or later, without start-up hooks or start-up output";
	}
}

const char *fork_servers_spawn(struct fork_servers *all, unsigned hash_seed, struct child *c,
	const struct child_spec *spec)
{
	if (all->failure)
		return all->failure;
	struct err ignored;
	struct child_spec forked = *spec;
	forked.start = fork_node;
	forked.start_ctx = server_for(all, hash_seed, spec->env);
	if (forked.start_ctx && child_spawn(c, &forked, &ignored) == 0)
		return NULL;
	all->failure = explain_failure(all->server[hash_seed % HASH_SEEDS].answer, forked.start_ctx);
	for (size_t i = 0; i < HASH_SEEDS; i++)
		server_stop(all, &all->server[i]);
	return all->failure;
}
