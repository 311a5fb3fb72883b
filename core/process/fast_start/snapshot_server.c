#include "fork_server.h"

#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include "process/guard.h"
#include "process/rough_clock.h"
#include "vtime/snapshot.h"

static const unsigned char fork_plan_source[] = {
#embed "fork_plan.py" suffix(, 0)
};

enum { LOCKSTEP, VIRTUAL_TIME, MODES };
static const char *const mode_names[MODES] = { "lockstep", "vtime" }; /* as in fork_plan.py and fork_server.py */

struct snapshot_servers {
	char *const *argv;   /* borrowed, as the next two */
	const char *cwd;
	struct guard *guard;
	const char *failure; /* static; or NULL */
	int plan[MODES];     /* files in memory; -1: not made yet */
	struct snapshot_server server[HASH_SEEDS]; /* outside the sandbox */
};

void snapshot_server_stop(struct snapshot_server *s)
{
	if (!s->snapshot)
		return;
	guard_spare(s->guard, s->pid, false);
	snapshot_free(s->snapshot);
	close(s->control);
	free(s->identity);
	*s = (struct snapshot_server){ 0 };
}

struct snapshot_servers *snapshot_servers_new(char *const *argv, const char *cwd, struct guard *guard)
{
	if (!snapshots_are_supported())
		return NULL;
	struct snapshot_servers *all = xmalloc(sizeof *all);
	*all = (struct snapshot_servers){ .argv = argv, .cwd = cwd, .guard = guard, .plan = { -1, -1 } };
	return all;
}

static void close_all(const int *fds, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (fds[i] >= 0)
			close(fds[i]);
}

void snapshot_servers_free(struct snapshot_servers *all)
{
	if (!all)
		return;
	for (size_t i = 0; i < HASH_SEEDS; i++)
		snapshot_server_stop(&all->server[i]);
	close_all(all->plan, MODES);
	free(all);
}

const char *snapshot_servers_failure(const struct snapshot_servers *all)
{
	return all ? all->failure : "this machine does not support snapshots";
}

static int mode_of(const struct snapshot_start *start)
{
	return start->vtime ? VIRTUAL_TIME : LOCKSTEP;
}

/* --- the plan --- */

static bool run_unsandboxed(const struct snapshot_servers *all, char *const *argv, char *const *env, int out)
{
	struct child planner;
	struct err ignored;
	if (child_spawn(&planner, &(struct child_spec){ .argv = argv, .env = env, .cwd = all->cwd }, &ignored) != 0)
		return false;
	guard_announce(all->guard, planner.pid);
	while (child_fill_out(&planner) != CHILD_EOF) /* it sets itself a time limit */
		child_soak_err(&planner, 0);
	child_kill(&planner);
	size_t n = planner.out_buf.n;
	bool made = n > 0 && write(out, planner.out_buf.s, n) == (ssize_t)n;
	child_done(&planner);
	return made;
}

/* python3 [FLAGS] [-I] -c SOURCE MODE SCRIPT. -I keeps a submission's files out of the planner's sys.path. */
static bool run_planner(const struct snapshot_servers *all, const struct snapshot_start *start, int out)
{
	size_t n = 0;
	while (strcmp(all->argv[n], "-") != 0)
		n++;
	char isolated[] = "-I", inline_source[] = "-c", *mode = xstrdup(mode_names[mode_of(start)]);
	char *source = xstrdup((const char *)fork_plan_source), *script = all->argv[n + 1];
	char **argv = xcalloc(n + 6, sizeof *argv), **env = fork_server_env(start->spec->env);
	memcpy(argv, all->argv, n * sizeof *argv);
	if (start->sandbox)
		argv[n++] = isolated;
	memcpy(argv + n, (char *[]){ inline_source, source, mode, script }, 4 * sizeof *argv);
	const struct snapshot_sandbox *sandbox = start->sandbox;
	bool made = sandbox ? sandbox->run(sandbox->ctx, argv, out) : run_unsandboxed(all, argv, env, out);
	free(env);
	free(argv);
	free(source);
	free(mode);
	return made;
}

static bool send_plan(struct snapshot_servers *all, const struct snapshot_start *start, int control)
{
	int *plan = &all->plan[mode_of(start)];
	if (*plan < 0 && ((*plan = memfd_create("plan", MFD_CLOEXEC)) < 0 || !run_planner(all, start, *plan))) {
		all->failure = "a snapshot needs a system interpreter, and a program whose source dlab can analyze";
		return false;
	}
	return fork_send(control, slice_of(mode_names[mode_of(start)]), plan, 1);
}

/* --- a server --- */

/* Its stdin holds its program, its stdout is the control socket, and its stderr must stay empty. */
struct channels {
	int theirs[3], control, errors;
};

static bool channels_open(struct channels *c)
{
	int in[2] = { -1, -1 }, out[2] = { -1, -1 }, err[2] = { -1, -1 };
	struct slice program = fork_server_program();
	bool is_open = pipe2(in, O_CLOEXEC) == 0 && pipe2(err, O_CLOEXEC) == 0 &&
		socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, out) == 0 &&
		fcntl(in[1], F_SETFL, O_NONBLOCK) == 0 && write(in[1], program.s, program.n) == (ssize_t)program.n;
	close_all(&in[1], 1);
	*c = (struct channels){ .theirs = { in[0], out[1], err[1] }, .control = out[0], .errors = err[0] };
	return is_open;
}

static void channels_hand_over(struct channels *c)
{
	close_all(c->theirs, 3);
	c->theirs[0] = c->theirs[1] = c->theirs[2] = -1;
}

/* Whatever an interpreter prints as it starts belongs in every node's log, and an open file would be shared. */
static bool is_ready(pid_t pid, const struct channels *c)
{
	struct pollfd errors = { .fd = c->errors, .events = POLLIN };
	return fork_receive_number(c->control) == 0 && poll(&errors, 1, 0) == 0 && proc_tree_open_files(pid) == 3;
}

static struct snapshot *freeze_lockstep(const struct vtime_spec *spec, struct channels *c, pid_t *pid)
{
	struct child server = { .pid = spec->make(spec->ctx, spec), .in = -1, .out = -1, .err = -1, .sweep = -1 };
	channels_hand_over(c);
	*pid = server.pid;
	if (*pid <= 0)
		return NULL;
	if (is_ready(*pid, c))
		return snapshot_take(*pid, c->control);
	child_kill(&server);
	return NULL;
}

static struct snapshot *freeze_vtime(const struct vtime_spec *spec, struct channels *c, pid_t *pid)
{
	struct vtime *v = vtime_start(spec);
	channels_hand_over(c);
	if (!v)
		return NULL;
	*pid = vtime_pid(v);
	if (vtime_run(v, 0, VTIME_NEVER) == VTIME_SPOKE && !vtime_logged(v) && is_ready(*pid, c))
		return snapshot_take_vtime(v, c->control);
	vtime_end(v);
	return NULL;
}

static struct snapshot *launch(struct snapshot_servers *all, const struct snapshot_start *start, char *const *env,
	struct channels *c, pid_t *pid)
{
	const struct snapshot_sandbox *sandbox = start->sandbox;
	struct vtime_spec spec = { .argv = all->argv, .env = env, .cwd = all->cwd, .is_heard = true,
		.disk = start->spec->disk,
		.make = sandbox ? sandbox->start_server : NULL, .ctx = sandbox ? sandbox->ctx : NULL };
	memcpy(spec.fd, c->theirs, sizeof spec.fd);
	if (!send_plan(all, start, c->control))
		return NULL;
	if (start->vtime)
		return freeze_vtime(&spec, c, pid);
	return sandbox ? freeze_lockstep(&spec, c, pid) : NULL;
}

static void server_start(struct snapshot_servers *all, const struct snapshot_start *start, char *const *env,
	const char *identity, struct snapshot_server *s)
{
	struct channels c;
	pid_t pid = 0;
	struct snapshot *snapshot = channels_open(&c) ? launch(all, start, env, &c, &pid) : NULL;
	channels_hand_over(&c);
	close_all((int[]){ c.errors, snapshot ? -1 : c.control }, 2);
	if (!snapshot)
		return;
	*s = (struct snapshot_server){ snapshot, pid, c.control, xstrdup(identity), all->guard };
	guard_announce(all->guard, pid);
	guard_spare(all->guard, pid, true);
}

static void add_words(struct buf *b, char *const *words)
{
	for (; *words; words++)
		buf_json_string(b, slice_of(*words));
}

/* The running server for that start; NULL if there can be none. */
static struct snapshot_server *server_for(struct snapshot_servers *all, const struct snapshot_start *start)
{
	struct snapshot_server *s = &(start->sandbox ? start->sandbox->server : all->server)[start->hash_seed % HASH_SEEDS];
	char **env = fork_server_env(start->spec->env);
	size_t clock_entries = fork_env_has_clock(env) ? ROUGH_CLOCK_ENTRIES : 0; /* each request has their values */
	struct buf identity = BUF_EMPTY;
	buf_printf(&identity, "%d %zu", mode_of(start), clock_entries);
	add_words(&identity, all->argv);
	add_words(&identity, env + clock_entries);
	if (s->snapshot && strcmp(s->identity, buf_cstr(&identity)) != 0)
		snapshot_server_stop(s);
	if (!s->snapshot)
		server_start(all, start, env, buf_cstr(&identity), s);
	buf_done(&identity);
	free(env);
	return s->snapshot ? s : NULL;
}

/* --- a node --- */

static pid_t copy(const struct snapshot_server *s, const struct snapshot_start *start)
{
	struct vtime_spec spec = *start->spec;
	if (!fork_send_request(s->control, spec.env, spec.fd))
		return -1;
	if (!start->vtime)
		return snapshot_spawn(s->snapshot);
	spec.snapshot = s->snapshot;
	*start->vtime = vtime_start(&spec);
	return *start->vtime ? vtime_pid(*start->vtime) : -1;
}

pid_t snapshot_servers_start(struct snapshot_servers *all, const struct snapshot_start *start)
{
	struct snapshot_server *s = server_for(all, start);
	pid_t pid = s ? copy(s, start) : -1;
	if (s && pid < 0)
		snapshot_server_stop(s); /* it may still hold the request, and so the node's pipes */
	if (pid < 0 && !all->failure)
		all->failure = strstr(all->argv[0], "/shims/") ?
			"the command is a version manager's shim; put the real interpreter first in PATH" :
			"dlab cannot take a snapshot of this interpreter and program";
	return pid;
}
