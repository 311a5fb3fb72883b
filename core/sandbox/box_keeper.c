#include "box_keeper.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/futex.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "base/libc_compat.h"
#include "vtime/vtime.h"

#define KEEPER_NAME "lab-box"
enum { FD_DOOR = STDIN_FILENO, FD_HARNESS = STDERR_FILENO + 1, FD_SWEEP, STACK = 256 << 10,
	SWEEP_TRIES = 1000, SWEEP_EVERY_US = 100 };

struct stack {
	char bytes[STACK]; /* mapped when it is used */
};

/* It shares our memory until its exec, on a stack of its own, and leaves functions without returning: what a sanitizer
 * notes about stacks would be wrong afterwards. */
#define NO_STACK_NOTES __attribute__((no_sanitize_address))

extern char **environ;

struct keeper {
	int data;    /* the folder with all data folders */
	int numbers; /* of processes, of whoever writes there: the last one that was given */
	int own_pids, node_pids; /* the two PID namespaces */
	int watch;   /* box_trace.c */
	int64_t tmp_changed;
	bool once, used;
	struct buf texts;
	struct stack *sweeper, *life; /* of the processes that share our memory */
};

/* One start. */
struct life {
	const char *data;
	char **argv, **env;
	int fd[ORDER_FDS_MAX], fds;
	int children_pids; /* for a fork server, the PID namespace of its children; otherwise -1 */
	bool keeps_time;
	int runs; /* 1 until its program has begun, or it has ended: the kernel clears it */
	int error;
};

/* --- processes --- */

/* Number 1 of our PID namespace: it does nothing, so that we are an ordinary process (number 1 may not give its parent
 * children), and ends when the harness does. */
static int first_main(void *unused)
{
	(void)unused;
	struct pollfd harness = { .fd = FD_HARNESS, .events = POLLIN };
	while (poll(&harness, 1, -1) <= 0)
		;
	return 0;
}

/* The kernel tells the other side a number as it is known there. */
static void answer(int door, const struct answer *a, pid_t number)
{
	union {
		char bytes[CMSG_SPACE(sizeof(struct ucred))];
		struct cmsghdr align;
	} control = { { 0 } };
	struct iovec text = { (void *)(uintptr_t)a, sizeof *a };
	struct msghdr m = { .msg_iov = &text, .msg_iovlen = 1,
		.msg_control = control.bytes, .msg_controllen = sizeof control };
	struct ucred who = { .pid = number, .uid = getuid(), .gid = getgid() };
	control.align = (struct cmsghdr){ .cmsg_len = CMSG_LEN(sizeof who), .cmsg_level = SOL_SOCKET,
		.cmsg_type = SCM_CREDENTIALS };
	memcpy(CMSG_DATA(&control.align), &who, sizeof who);
	if (sendmsg(door, &m, 0) != (ssize_t)sizeof *a)
		_exit(EXIT_FAILURE);
}

/* The kernel takes all others of the namespace at one moment, so that none escapes by a fork, and says when there is
 * none. Somebody else's child stays until that one reaps it. */
static bool sweep(const struct keeper *k)
{
	for (int i = 0; kill(-1, SIGKILL) == 0; i++) {
		if (i == SWEEP_TRIES)
			return false;
		nanosleep(&(struct timespec){ .tv_nsec = SWEEP_EVERY_US * NS_PER_US }, NULL);
	}
	return pwrite(k->numbers, "1", 1, 0) == 1;
}

/* Number 1 of the lives' PID namespace, which no signal of theirs reaches. Orphans are its children, and leave no
 * zombies, as it ignores their end. When it ends, so do they. */
static int sweeper_main(void *arg)
{
	struct keeper *k = arg;
	close(FD_DOOR);
	box_limit_pid_namespace();
	struct answer ready = { .failed = "mounting /proc", .error = room_show_processes() == 0 ? 0 : errno };
	answer(FD_SWEEP, &ready, getpid());
	for (char none_left = true; none_left && read(FD_SWEEP, &none_left, 1) == 1;) {
		none_left = sweep(k);
		k->used = k->used || !none_left;
		if (write(FD_SWEEP, &none_left, 1) != 1)
			break;
	}
	return 0;
}

static void drop_rights(void)
{
	struct __user_cap_header_struct head = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct none[2] = { { 0 } };
	syscall(SYS_capset, &head, none);
}

NO_STACK_NOTES static int life_main(void *arg)
{
	struct life *l = arg;
	if (l->children_pids >= 0 && setns(l->children_pids, CLONE_NEWPID) != 0)
		_exit(errno);
	setsid();
	for (int i = 0; i < l->fds; i++)
		dup2(l->fd[i], i);
	closefrom(l->fds);
	signal(SIGCHLD, SIG_DFL);
	drop_rights();
	environ = l->env;
	if (!l->keeps_time || vtime_enter() == 0)
		execvp(l->argv[0], l->argv);
	l->error = errno;
	_exit(l->error);
}

static struct answer begin_life(const struct keeper *k, struct life *l)
{
	/* Who keeps time stops before its program begins, until the harness lets it go on: that must know its number first. */
	int how = CLONE_VM | CLONE_PARENT | CLONE_CHILD_CLEARTID | SIGCHLD | (l->keeps_time ? 0 : CLONE_VFORK);
	l->runs = 1;
	struct answer a = { .pid = clone(life_main, k->life + 1, how, l, NULL, NULL, &l->runs) };
	if (a.pid < 0)
		_exit(EXIT_FAILURE); /* the sweeper has ended, or there is no memory: who asks tries it with a new box */
	a.error = l->keeps_time ? 0 : l->error;
	return a;
}

static struct answer begin_server(const struct keeper *k, struct life *l)
{
	if (k->node_pids < 0 || setns(k->own_pids, CLONE_NEWPID) != 0)
		return (struct answer){ .error = errno, .failed = "starting a fork server" };
	l->children_pids = k->node_pids;
	struct answer a = begin_life(k, l);
	if (setns(k->node_pids, CLONE_NEWPID) != 0)
		_exit(EXIT_FAILURE); /* the next node would start beside the keeper */
	return a;
}

/* --- orders --- */

static struct answer carry_out(const struct keeper *k, enum order_kind kind, struct life *l)
{
	if (*l->data && room_show_data(k->data, l->data) != 0)
		return (struct answer){ .error = errno, .failed = "mounting the data folder" };
	if (kind == ORDER_PREPARE || kind == ORDER_RESUME)
		return (struct answer){ 0 };
	return kind == ORDER_SERVER ? begin_server(k, l) : begin_life(k, l);
}

static bool read_all(int fd, void *to, size_t n)
{
	for (ssize_t got; n > 0; n -= (size_t)got, to = (char *)to + got)
		if ((got = read(fd, to, n)) <= 0)
			return false;
	return true;
}

/* False when there are no more. */
static bool take_order(struct keeper *k, struct order *o, int fd[ORDER_FDS_MAX])
{
	union {
		char bytes[CMSG_SPACE(ORDER_FDS_MAX * sizeof(int))];
		struct cmsghdr align;
	} control;
	struct iovec head = { o, sizeof *o };
	struct msghdr m = { .msg_iov = &head, .msg_iovlen = 1,
		.msg_control = control.bytes, .msg_controllen = sizeof control };
	if (recvmsg(FD_DOOR, &m, MSG_CMSG_CLOEXEC | MSG_WAITALL) != (ssize_t)sizeof *o || (m.msg_flags & MSG_CTRUNC))
		return false;
	memcpy(fd, CMSG_DATA(&control.align), o->fds * sizeof(int));
	k->texts.n = 0;
	buf_room(&k->texts, o->bytes);
	return read_all(FD_DOOR, k->texts.s, o->bytes);
}

/* The next n of them, ended by NULL; owned by the caller. */
static char **take_texts(char **at, size_t n)
{
	char **list = xcalloc(n + 1, sizeof *list);
	for (size_t i = 0; i < n; i++) {
		list[i] = *at;
		*at += strlen(*at) + 1;
	}
	return list;
}

static void obey(struct keeper *k)
{
	struct order o;
	struct life l = { .children_pids = -1 };
	/* Who asks sees the door close, and makes a new box. */
	if (!take_order(k, &o, l.fd) || (k->used && o.kind != ORDER_RESUME) || trace_changed("/tmp") != k->tmp_changed)
		_exit(EXIT_SUCCESS);
	char *at = k->texts.s;
	l.data = at;
	at += strlen(at) + 1;
	l.argv = take_texts(&at, o.argc);
	l.env = take_texts(&at, o.envc);
	l.fds = (int)o.fds;
	l.keeps_time = o.keeps_time;
	struct answer a = carry_out(k, o.kind, &l);
	for (int i = 0; i < l.fds; i++)
		close(l.fd[i]);
	answer(FD_DOOR, &a, a.pid > 0 ? a.pid : getpid());
	while (a.pid > 0 && __atomic_load_n(&l.runs, __ATOMIC_ACQUIRE))
		syscall(SYS_futex, &l.runs, FUTEX_WAIT, 1, NULL, NULL, 0); /* until then it reads what follows */
	free(l.argv);
	free(l.env);
}

/* --- the keeper --- */

/* Nothing of the harness's is held open, and no signal has another effect than it has in a new process. */
static void leave_harness(int door, int sweep, int harness)
{
	int null = open("/dev/null", O_RDWR), from[] = { door, null, null, harness, sweep };
	/* First above the numbers that are taken: one of them could be the other's. */
	for (int i = FD_DOOR; i <= FD_SWEEP; i++)
		from[i] = fcntl(from[i], F_DUPFD, FD_SWEEP + 1);
	for (int i = FD_DOOR; i <= FD_SWEEP; i++)
		if (dup2(from[i], i) < 0)
			_exit(EXIT_FAILURE);
	closefrom(FD_SWEEP + 1);
	setsid();
	prctl(PR_SET_NAME, KEEPER_NAME);
	for (int i = 1; i < NSIG; i++)
		signal(i, i == SIGCHLD ? SIG_IGN : SIG_DFL);
	sigset_t none;
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
}

static int keep(void *arg)
{
	struct keeper *k = arg;
	setsid();
	box_limit_user();
	k->data = room_open_data();
	k->numbers = open("/proc/system/sys/kernel/ns_last_pid", O_WRONLY | O_CLOEXEC);
	int namespaces = open("/proc/system/self/ns", O_PATH | O_DIRECTORY | O_CLOEXEC);
	/* What is started here has our parent, and is in the sweeper's namespace from now on. */
	if (unshare(CLONE_NEWPID) != 0 ||
	    clone(sweeper_main, k->sweeper + 1, CLONE_VM | CLONE_PARENT | SIGCHLD, k) < 0)
		_exit(EXIT_FAILURE);
	close(FD_SWEEP);
	k->own_pids = openat(namespaces, "pid", O_RDONLY | O_CLOEXEC);
	k->node_pids = openat(namespaces, "pid_for_children", O_RDONLY | O_CLOEXEC);
	close(namespaces);
	k->watch = k->once ? -1 : trace_watch();
	k->tmp_changed = trace_changed("/tmp");
	for (;;) {
		struct pollfd fds[] = { { .fd = FD_DOOR, .events = POLLIN }, { .fd = k->watch, .events = POLLIN } };
		if (poll(fds, ARRAY_LEN(fds), -1) < 0)
			continue;
		if (fds[1].revents) {
			k->used = true;
			trace_take(k->watch);
		} else if (fds[0].revents) {
			obey(k);
			k->used = k->used || k->watch < 0;
		}
	}
	return 0;
}

/* This process only makes the room. Who keeps it has to be in a PID namespace that belongs to it. */
_Noreturn void keeper_main(const struct box *b, int door, int sweep, int harness)
{
	struct stack stacks[4] __attribute__((aligned(16)));
	struct keeper k = { .once = b->once, .sweeper = &stacks[2], .life = &stacks[3] };
	const char *failed = "";
	struct answer a = { 0 };
	leave_harness(door, sweep, harness);
	if (room_make(b, &failed) != 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
	    (a.first = clone(first_main, &stacks[0] + 1, CLONE_VM | CLONE_FILES | CLONE_PARENT | SIGCHLD, NULL)) < 0 ||
	    (a.pid = clone(keep, &stacks[1] + 1, CLONE_VM | CLONE_PARENT | SIGCHLD, &k)) < 0)
		a.error = errno;
	snprintf(a.failed, sizeof a.failed, "%s", failed);
	answer(FD_DOOR, &a, getpid());
	/* The first process has our descriptors: it would hold these open when the keeper has ended. */
	close(FD_DOOR);
	close(FD_SWEEP);
	_exit(EXIT_SUCCESS);
}
