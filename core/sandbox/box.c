#include "box.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/files.h"
#include "base/install_advice.h"
#include "base/workspace.h"
#include "process/fast_start/fork_server.h"
#include "process/guard.h"
#include "process/hoard.h"
#include "process/machine_resources.h"
#include "trace/lanes.h"
#include "box_keeper.h"
#include "box_toolchains.h"

extern char **environ;

enum {
	ANSWER_LIMIT_S = 20,                  /* a keeper that was killed in the middle of an order */
	HOME_MOST = 1 << 30, LOG_MOST = 16 << 20, /* bytes, of a command */
	LOOK_EVERY_MS = 500,
	START_PROCESS_IDS = 16 /* more than it takes to start a sandbox */
};

struct kept {
	struct child keeper; /* without pipes; its pid is 0: there is none */
	pid_t sweeper;
	int door, sweep; /* to both */
	char *made_for; /* owned; what cannot be another in the next life */
	struct snapshot_server server[HASH_SEEDS];
};

struct boxes {
	struct guard *guard; /* borrowed; or NULL */
	struct kept kept[NODES_MAX];
};

bool box_knows(const char *entry)
{
	static const char *const names[] = { "LANG", "LC_ALL", "LC_CTYPE", "LC_MESSAGES", "TZ", "RUSTUP_HOME" };
	size_t n = strcspn(entry, "=");
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strlen(names[i]) == n && memcmp(entry, names[i], n) == 0)
			return true;
	return false;
}

/* --- a keeper --- */

/* The process whose credentials came with it; 0: there is no keeper any more. */
static pid_t hear(int door, struct answer *a)
{
	union {
		char bytes[CMSG_SPACE(sizeof(struct ucred))];
		struct cmsghdr align;
	} control = { { 0 } };
	struct iovec text = { a, sizeof *a };
	struct msghdr m = { .msg_iov = &text, .msg_iovlen = 1,
		.msg_control = control.bytes, .msg_controllen = sizeof control };
	struct ucred who;
	ssize_t n;
	do
		n = recvmsg(door, &m, 0);
	while (n < 0 && errno == EINTR); /* our timer, on sim */
	memcpy(&who, CMSG_DATA(&control.align), sizeof who);
	return n == (ssize_t)sizeof *a && m.msg_controllen > 0 ? who.pid : 0;
}

static struct child child_of(pid_t pid, pid_t first, int sweep)
{
	return (struct child){ .in = -1, .out = -1, .err = -1, .sweep = sweep,
		.pid = pid > 0 ? pid : 0, .first = first > 0 ? first : 0 };
}

/* Those of a box that live as long as it does. */
static void spare(const struct kept *k, struct guard *g, bool yes)
{
	const pid_t all[] = { k->keeper.pid, k->keeper.first, k->sweeper };
	for (size_t i = 0; g && i < ARRAY_LEN(all); i++) {
		guard_spare(g, all[i], yes);
		if (yes)
			guard_announce(g, all[i]);
	}
}

static void close_box(struct kept *k, struct guard *g)
{
	for (size_t i = 0; i < HASH_SEEDS; i++)
		snapshot_server_stop(&k->server[i]);
	spare(k, g, false);
	close(k->door);
	close(k->sweep);
	struct child lives = child_of(0, k->sweeper, -1);
	child_kill(&lives); /* before the keeper: its namespace ends when all of ours in there have been reaped */
	child_kill(&k->keeper);
	free(k->made_for);
	*k = (struct kept){ 0 };
}

static void keeper_end(struct kept *k, struct guard *g)
{
	if (k->keeper.pid)
		close_box(k, g);
}

static int make_door(int pair[2])
{
	const struct timeval limit = { .tv_sec = ANSWER_LIMIT_S };
	int yes = 1;
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0)
		return -1;
	setsockopt(pair[0], SOL_SOCKET, SO_PASSCRED, &yes, sizeof yes);
	setsockopt(pair[0], SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
	return 0;
}

/* Both tell of themselves when the box is ready. */
static int keeper_greet(struct kept *k, pid_t maker, struct err *e)
{
	struct answer keeper = { .error = EPIPE }, sweeper = { .error = EPIPE };
	hear(k->door, &keeper);
	k->keeper = child_of(keeper.pid, keeper.first, -1);
	while (waitpid(maker, NULL, 0) < 0 && errno == EINTR)
		;
	if (!keeper.error)
		k->sweeper = hear(k->sweep, &sweeper);
	const struct answer *bad = keeper.error ? &keeper : sweeper.error ? &sweeper : NULL;
	return bad ? err_set(e, "cannot create the sandbox (%s: %s)", bad->failed, strerror(bad->error)) : 0;
}

static int keeper_start(struct kept *k, const struct box *b, struct guard *g, struct err *e)
{
	int door[2], sweep[2];
	box_toolchains(); /* before the fork, so that they are detected only once */
	if (make_door(door) != 0)
		return err_errno(e, "cannot create the sandbox");
	if (make_door(sweep) != 0) {
		close(door[0]);
		close(door[1]);
		return err_errno(e, "cannot create the sandbox");
	}
	int self = (int)syscall(SYS_pidfd_open, getpid(), 0);
	pid_t pid = fork();
	if (pid == 0)
		keeper_main(b, door[1], sweep[1], self);
	close(door[1]);
	close(sweep[1]);
	close(self);
	*k = (struct kept){ .door = door[0], .sweep = sweep[0] };
	int rc = pid < 0 ? err_errno(e, "cannot create the sandbox") : keeper_greet(k, pid, e);
	if (rc == 0)
		spare(k, g, true);
	else
		close_box(k, NULL);
	return rc;
}

/* --- an order --- */

static void add_text(struct buf *b, const char *text)
{
	buf_add(b, text, strlen(text) + 1);
}

static uint32_t add_texts(struct buf *b, char *const *list)
{
	uint32_t n = 0;
	for (; list[n]; n++)
		add_text(b, list[n]);
	return n;
}

/* The first bytes carry the descriptors. */
static bool send_all(int door, struct slice s, const int *fds, size_t count)
{
	union {
		char bytes[CMSG_SPACE(ORDER_FDS_MAX * sizeof(int))];
		struct cmsghdr align;
	} control = { { 0 } };
	struct msghdr m = { .msg_control = control.bytes, .msg_controllen = CMSG_SPACE(count * sizeof(int)) };
	struct cmsghdr *c = &control.align;
	*c = (struct cmsghdr){ .cmsg_len = CMSG_LEN(count * sizeof(int)), .cmsg_level = SOL_SOCKET,
		.cmsg_type = SCM_RIGHTS };
	memcpy(CMSG_DATA(c), fds, count * sizeof(int));
	while (s.n > 0) {
		struct iovec rest = { (void *)(uintptr_t)s.s, s.n };
		m.msg_iov = &rest;
		m.msg_iovlen = 1;
		ssize_t n = sendmsg(door, &m, MSG_NOSIGNAL);
		if (n < 0 && errno != EINTR)
			return false;
		if (n <= 0)
			continue;
		s = (struct slice){ s.s + n, s.n - (size_t)n };
		m.msg_control = NULL;
		m.msg_controllen = 0;
	}
	return true;
}

struct request {
	enum order_kind kind;
	const char *data; /* below box.data; "": nothing is mounted */
	char *const *argv, *const *env;
	const int *fds; /* three; or NULL */
	bool keeps_time;
	int extra_fd;   /* as in child_spec */
};

/* False when there is no such keeper any more. */
static bool ask(const struct kept *k, const struct request *r, struct answer *a)
{
	struct buf b = BUF_EMPTY;
	struct order o = { .kind = r->kind, .keeps_time = r->keeps_time };
	int fds[ORDER_FDS_MAX] = { 0 };
	for (; r->fds && o.fds <= STDERR_FILENO; o.fds++)
		fds[o.fds] = r->fds[o.fds];
	if (r->extra_fd)
		fds[o.fds++] = r->extra_fd;
	buf_add(&b, &o, sizeof o);
	add_text(&b, r->data);
	o.argc = add_texts(&b, r->argv);
	o.envc = add_texts(&b, r->env);
	o.bytes = (uint32_t)(b.n - sizeof o);
	memcpy(b.s, &o, sizeof o);
	pid_t pid = 0;
	bool heard = send_all(k->door, buf_as_slice(&b), fds, o.fds) && (pid = hear(k->door, a)) != 0;
	buf_done(&b);
	a->pid = heard && a->pid > 0 ? pid : 0;
	return heard;
}

/* --- a life --- */

static int begin(struct kept *k, const struct box *b, const struct request *r, struct guard *g, struct child *c,
	struct err *e)
{
	struct answer a;
	bool fresh = !k->keeper.pid;
	if (fresh && keeper_start(k, b, g, e) != 0)
		return -1;
	if (!ask(k, r, &a)) {
		keeper_end(k, g);
		return fresh ? err_set(e, "the sandbox supervisor exited unexpectedly; the machine may be out of memory") :
			begin(k, b, r, g, c, e);
	}
	*c = child_of(a.pid, k->sweeper, k->sweep);
	if (!a.error)
		return 0;
	child_kill(c);
	return a.failed[0] ? err_set(e, "cannot create the sandbox (%s: %s)", a.failed, strerror(a.error)) : a.error;
}

/* The folder of all runs, and in it that of the node. */
static char *split_data(const char *data, const char **below)
{
	char *all = xstrdup(data);
	for (int i = 0; i < 2; i++)
		*strrchr(all, '/') = '\0';
	*below = data + strlen(all) + 1;
	return all;
}

static int begin_node(const struct box_place *p, enum order_kind kind, const struct child_spec *spec, const int fds[3],
	struct child *c, struct err *e)
{
	struct request r = { .kind = kind, .argv = spec->argv, .env = spec->env, .fds = fds,
		.keeps_time = p->box.keeps_time, .extra_fd = spec->extra_fd };
	char *all = split_data(p->box.data, &r.data), *real = realpath(all, NULL);
	struct box b = p->box;
	b.data = real ? real : all;
	char *made_for = xasprintf("%s\n%s\n%d%d", b.home, b.data, b.network, b.once);
	struct kept *k = &p->boxes->kept[p->node];
	if (k->keeper.pid && strcmp(k->made_for, made_for) != 0)
		keeper_end(k, p->boxes->guard);
	int rc = begin(k, &b, &r, p->boxes->guard, c, e);
	free(k->made_for);
	k->made_for = k->keeper.pid ? made_for : NULL;
	if (!k->keeper.pid)
		free(made_for);
	free(real);
	free(all);
	return rc;
}

int box_start(const void *place, const struct child_spec *spec, const int fds[3], struct child *c, struct err *e)
{
	return begin_node(place, ORDER_LIFE, spec, fds, c, e);
}

struct snapshot_server *box_prepare(const struct box_place *p, const struct child_spec *spec, const int fds[3],
	struct child *c)
{
	struct err ignored;
	return begin_node(p, ORDER_PREPARE, spec, fds, c, &ignored) == 0 ? p->boxes->kept[p->node].server : NULL;
}

bool box_resume(const void *place)
{
	const struct box_place *p = place;
	const struct kept *k = &p->boxes->kept[p->node];
	char *const none[] = { NULL };
	struct request r = { .kind = ORDER_RESUME, .argv = none, .env = none };
	struct answer a;
	free(split_data(p->box.data, &r.data));
	return k->keeper.pid && ask(k, &r, &a) && !a.error;
}

pid_t box_start_server(const struct box_place *p, char *const *argv, char *const *env, const int fds[3])
{
	const struct request r = { ORDER_SERVER, "", argv, env, fds, p->box.keeps_time, 0 };
	struct answer a;
	if (!ask(&p->boxes->kept[p->node], &r, &a))
		return -1;
	struct child server = child_of(a.pid, 0, -1);
	if (a.error)
		child_kill(&server);
	return a.error ? -1 : a.pid;
}

struct boxes *boxes_new(struct guard *g)
{
	struct boxes *all = xcalloc(1, sizeof *all);
	all->guard = g;
	return all;
}

void boxes_free(struct boxes *all)
{
	for (int i = 0; all && i < NODES_MAX; i++)
		keeper_end(&all->kept[i], all->guard);
	free(all);
}

/* --- a command --- */

static char **known_variables(void)
{
	static char home[] = "HOME=/tmp";
	size_t n = 0;
	while (environ[n])
		n++;
	char **env = xcalloc(n + 3, sizeof *env), **at = env;
	*at++ = xasprintf("PATH=%s", box_path()); /* the only owned entry */
	*at++ = home;
	for (size_t i = 0; i < n; i++)
		if (box_knows(environ[i]))
			*at++ = environ[i];
	return env;
}

const char *box_overflow(const char *folder, int log)
{
	struct stat said;
	if (fstat(log, &said) == 0 && S_ISREG(said.st_mode) && said.st_size > LOG_MOST)
		return "the command was killed because it printed more than 16 MB";
	if (folder && tree_bytes(folder, HOME_MOST) > HOME_MOST)
		return "the command was killed because its folder grew beyond 1 GB";
	return NULL;
}

static const char *command_overflow(const struct child *c, const char *folder, int log)
{
	struct proc_sum held = child_holds(c);
	if (held.threads > NODE_THREADS)
		return "the command was killed because it had more than 1,024 processes and threads";
	return box_overflow(folder, log);
}

/* Until it has ended, or is to be ended: then it says why. */
static const char *look_after(const struct box *b, const struct child *c, int log)
{
	pid_t pid = c->pid;
	const char *folder = b->home_is_written ? b->home : NULL, *why = NULL;
	struct pollfd end = { .fd = (int)syscall(SYS_pidfd_open, pid, 0), .events = POLLIN };
	siginfo_t info = { 0 };
	do
		poll(&end, 1, LOOK_EVERY_MS);
	while (waitid(P_PID, (id_t)pid, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && !info.si_pid &&
	       !(why = command_overflow(c, folder, log)));
	close(end.fd);
	return why;
}

static int run(const struct box *b, char *const *argv, const int fds[3], struct err *e)
{
	char **env = known_variables();
	struct kept k = { 0 };
	struct child c = { 0 };
	const char *why = NULL;
	const struct request r = { ORDER_LIFE, b->data ? "." : "", argv, env, fds, b->keeps_time, 0 };
	int rc = begin(&k, b, &r, NULL, &c, e);
	if (rc > 0)
		rc = err_set(e, "cannot start %s: %s", argv[0], strerror(rc));
	if (rc == 0) {
		why = look_after(b, &c, fds[1]);
		child_kill(&c);
		rc = c.status;
	}
	keeper_end(&k, NULL);
	if (why) /* behind all that it still wrote */
		dprintf(fds[1], "\n%s\n", why);
	free(env[0]);
	free(env);
	return rc;
}

int box_run(const struct box *b, char *const *argv, int log, struct err *e)
{
	return run(b, argv, (const int[]){ STDIN_FILENO, log, log }, e);
}

int box_build(const void *none, const char *home, char *const *argv, struct err *e)
{
	(void)none;
	const int ours[] = { STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO };
	const char *const copy_cache[] = { "sh", "-c", GO_CACHE_SCRIPT, "sh" };
	char *cache = go_cache_for(home, argv);
	struct buf words = BUF_EMPTY;
	if (cache)
		buf_add(&words, copy_cache, sizeof copy_cache);
	do
		buf_add(&words, argv, sizeof *argv);
	while (*argv++);
	const struct box b = { .home = home, .home_is_written = true, .go_cache = cache };
	int status = run(&b, (char *const *)(void *)words.s, ours, e);
	buf_done(&words);
	free(cache);
	return status;
}

static bool apparmor_restricts_namespaces(void)
{
	struct buf value = BUF_EMPTY;
	bool on = file_read("/proc/sys/kernel/apparmor_restrict_unprivileged_userns", 16, &value, &(struct err){ "" }) == 0 &&
		value.n > 0 && value.s[0] == '1';
	buf_done(&value);
	return on;
}

/* A profile applies to one path. Each path gets a profile of its own, so that this does not replace another dlab's. */
static int explain_apparmor(struct err *e)
{
	char path[PATH_MAX] = "", name[32];
	struct buf profile = BUF_EMPTY;
	if (readlink("/proc/self/exe", path, sizeof path - 1) < 0)
		return err_errno(e, "cannot find the dlab program");
	snprintf(name, sizeof name, "dlab-%06x", (unsigned)(hash_bytes(0, path, strlen(path)) & 0xffffff));
	buf_printf(&profile, "abi <abi/4.0>, profile %s \"", name);
	for (const char *c = path; *c; c++) /* AppArmor reads the path as a pattern, with variables */
		buf_printf(&profile, strchr("\"\\*?[]{}^@", *c) ? "\\x%02x" : "%c", *c);
	buf_str(&profile, "\" flags=(unconfined) { userns, }");
	char *word = command_quote(buf_cstr(&profile));
	err_set(e, "the sandbox needs user namespaces, which AppArmor restricts on this system (the default since Ubuntu "
		"24.04). To allow them for this dlab, run:\n"
		"    printf '%%s\\n' %s | sudo tee /etc/apparmor.d/%s\n"
		"    sudo apparmor_parser -r /etc/apparmor.d/%s", word, name, name);
	free(word);
	buf_done(&profile);
	return -1;
}

int box_check(struct err *e)
{
	char program[] = "true", *argv[] = { program, NULL };
	struct err why = { "" };
	const int ours[] = { STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO };
	int rc = run(&(struct box){ .home = "/usr" }, argv, ours, &why);
	if (rc == 0)
		return 0;
	if (strstr(why.text, strerror(EAGAIN)) || machine_process_ids_left() < START_PROCESS_IDS) {
		err_set(e, "no more processes can be started. Stop some, or raise the limit (`ulimit -u`, or the container's)");
		return BOX_SHORTAGE;
	}
	if (strstr(why.text, strerror(ENOMEM))) {
		err_set(e, "the machine is out of memory: %s", why.text);
		return BOX_SHORTAGE;
	}
	/* A container's engine refuses namespaces, mounts, and a /proc of one's own, each by a means of its own. */
	if (access("/.dockerenv", F_OK) == 0)
		return err_set(e, "the sandbox is unavailable in this container: %s. For code that you trust, you can "
			"instead test without --box, or grade with --box none", advice_in_container(CONTAINER_SYSTEM_CALLS,
			"start it with `docker run --security-opt seccomp=unconfined --security-opt apparmor=unconfined "
			"--security-opt systempaths=unconfined`"));
	if (apparmor_restricts_namespaces())
		return explain_apparmor(e);
	return err_set(e, "%s. It needs Linux 5.12 or later with unprivileged user namespaces. To use containers instead, "
		"test with --fabric docker, or grade with --box docker. For code that you trust, grade with --box none",
		*why.text ? why.text : "the sandbox does not work here");
}
