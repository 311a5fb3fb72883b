#include "snapshot.h"

#include "vtime_in.h"

#ifdef VTIME_HERE

#include <linux/sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>

enum { SYSCALL_STOP = SIGTRAP | 0x80, CALLS_BEFORE_FORK_MAX = 1000 };

bool snapshots_are_supported(void)
{
	return true;
}

static void kill_traced(pid_t pid)
{
	int status;
	kill(pid, SIGKILL);
	do
		ptrace(PTRACE_CONT, pid, NULL, NULL);
	while (await_stop(pid, &status) == 0 && WIFSTOPPED(status));
}

/* The signal and event of the next stop, not counting those of the seccomp filter. -1 if the process has ended; it
 * is left for kill_traced to reap. */
static int run_to_stop(const struct thread *t, int how)
{
	siginfo_t info;
	int status;
	do {
		if (thread_let_go(t, how, 0) != 0)
			return -1;
		while (waitid(P_PID, (id_t)t->tid, &info, WEXITED | WSTOPPED | WNOWAIT) != 0)
			if (errno != EINTR)
				return -1;
		if (info.si_code != CLD_TRAPPED || await_stop(t->tid, &status) != 0)
			return -1;
	} while (status >> 16 == PTRACE_EVENT_SECCOMP);
	return status >> 8;
}

static bool run_to_fork(struct thread *t)
{
	for (int i = 0; i < CALLS_BEFORE_FORK_MAX && run_to_stop(t, PTRACE_SYSCALL) == SYSCALL_STOP; i++) {
		regs_read_call(t);
		if (t->nr == SYS_clone || t->nr == SYS_clone3 || t->nr == SYS_fork || t->nr == SYS_vfork)
			return t->nr == SYS_clone && !(t->arg[0] & CLONE_VM);
	}
	return false;
}

/* The process is in a ptrace stop. Its own fork becomes a harmless call, at whose exit it waits, as after each copy.
 * Skipping the call with the number -1 would count as a trace in the sandbox (box_trace.c). */
static struct snapshot *freeze(pid_t pid, int resume)
{
	struct thread t = { .tid = pid };
	bool frozen = send(resume, "", 1, MSG_NOSIGNAL) == 1 && run_to_fork(&t);
	if (frozen)
		regs_write_call(&(struct thread){ .tid = pid, .regs = t.regs, .nr = SYS_getpid });
	if (!frozen || run_to_stop(&t, PTRACE_SYSCALL) != SYSCALL_STOP) {
		kill_traced(pid);
		return NULL;
	}
	t.arg[0] |= CLONE_PARENT;
	struct snapshot *s = xmalloc(sizeof *s);
	*s = (struct snapshot){ .call = t };
	return s;
}

struct snapshot *snapshot_take(pid_t pid, int resume)
{
	const long options = PTRACE_O_TRACEFORK | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL;
	int status;
	if (ptrace(PTRACE_ATTACH, pid, NULL, NULL) != 0) {
		kill_traced(pid);
		return NULL;
	}
	if (await_stop(pid, &status) != 0 || !WIFSTOPPED(status))
		return NULL;
	if (WSTOPSIG(status) == SIGSTOP && ptrace(PTRACE_SETOPTIONS, pid, NULL, options) == 0)
		return freeze(pid, resume);
	kill_traced(pid);
	return NULL;
}

struct snapshot *snapshot_take_vtime(struct vtime *v, int resume)
{
	struct snapshot *s = NULL;
	if (!v->begun && !v->ended && v->threads == 1 && !vtime_doubt(v)) {
		v->first->image->page->free_reads = INT64_MAX; /* a copy uses this page until it has its own */
		s = freeze(v->first->pid, resume);
		thread_ended(v, v->thread[0], 0);
	}
	if (s)
		s->draws = v->draws;
	vtime_end(v);
	return s;
}

/* The copy's pid, or 0. The snapshot goes through the entry of the call, the fork event and the exit of the call. */
static pid_t repeat_fork(const struct thread *call)
{
	unsigned long pid = 0;
	regs_rewind(call);
	if (run_to_stop(call, PTRACE_SYSCALL) != SYSCALL_STOP)
		return 0;
	if (run_to_stop(call, PTRACE_SYSCALL) != (SIGTRAP | PTRACE_EVENT_FORK << 8))
		return 0;
	ptrace(PTRACE_GETEVENTMSG, call->tid, NULL, &pid);
	run_to_stop(call, PTRACE_SYSCALL);
	return (pid_t)pid;
}

pid_t snapshot_copy(const struct snapshot *s)
{
	const struct thread copy = { .tid = repeat_fork(&s->call) };
	int status;
	errno = ECHILD;
	if (!copy.tid || await_stop(copy.tid, &status) != 0 || !WIFSTOPPED(status))
		return -1;
	if (run_to_stop(&copy, PTRACE_CONT) == SIGSTOP)
		return copy.tid;
	kill_traced(copy.tid);
	errno = ECHILD;
	return -1;
}

pid_t snapshot_spawn(const struct snapshot *s)
{
	pid_t pid = snapshot_copy(s);
	if (pid < 0 || ptrace(PTRACE_DETACH, pid, NULL, NULL) == 0)
		return pid;
	kill_traced(pid);
	return -1;
}

void snapshot_free(struct snapshot *s)
{
	if (s)
		kill_traced(s->call.tid);
	free(s);
}

#endif
