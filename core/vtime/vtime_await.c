/* vtime_await.c - waiting for the thread that runs, which may never stop by itself: at each tick it is looked at. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "ticks.h"

enum {
	ASLEEP_TICKS = 3,  /* a call waits when it has slept for so many ticks, */
	ASLEEP_MS = 90,    /* and for so long */
	HOG_AGAIN_MS = 100,
	POLLER_SLICE_MS = 2,
	LONG_SEARCH_MS = 150, /* of processor time, before looking for a long spin loop */
	SPINS_MOST = 50,   /* who spins on and on may never be freed: that is told, as of one that computes */
};

struct wait {
	int asleep;           /* ticks */
	int64_t asleep_since; /* real time */
	int64_t first, used;  /* processor time: at the first tick, and since */
	int64_t probed;       /* `used` when it was last stopped */
	int64_t clock;        /* its own, at the last tick */
};

/* From /proc/<tid>/stat: 'R' runs, 'S' sleeps, 'D' waits for a disk. */
static char state_of(pid_t tid)
{
	char path[64], text[256];
	snprintf(path, sizeof path, "/proc/%d/stat", (int)tid);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t n = fd < 0 ? 0 : read(fd, text, sizeof text - 1);
	if (fd >= 0)
		close(fd);
	text[n > 0 ? n : 0] = '\0';
	const char *at = strrchr(text, ')');
	return at && at[1] ? at[2] : 'X';
}

/* Processor time that a thread has had, ns; 0: the kernel does not count it. */
static int64_t used_ns(pid_t tid)
{
	char path[64];
	long long ns = 0;
	snprintf(path, sizeof path, "/proc/%d/schedstat", (int)tid);
	FILE *f = fopen(path, "re");
	if (f && fscanf(f, "%lld", &ns) != 1)
		ns = 0;
	if (f)
		fclose(f);
	return ns ? ns : clock_ns();
}

/* The stop after an exec is reported under the first thread's id, but belongs to the thread that called exec. */
static bool has_own_report(pid_t tid)
{
	siginfo_t info = { 0 };
	return waitid(P_PID, (id_t)tid, &info, WEXITED | WNOHANG | WNOWAIT | __WALL) == 0 && info.si_pid == tid &&
		info.si_status >> 8 != PTRACE_EVENT_EXEC;
}

/* Threads that an exec has ended stay until somebody has seen them, and the exec waits for that. */
static void see_others(struct vtime *v, const struct thread *t)
{
	for (size_t i = 0; i < v->threads; i++) {
		struct thread *o = v->thread[i];
		int status;
		if (o == t || o->of != t->of || o->state == GONE || !has_own_report(o->tid) ||
			waitpid(o->tid, &status, __WALL | WNOHANG) != o->tid)
			continue;
		if (WIFSTOPPED(status))
			thread_let_go(o, PTRACE_CONT, 0);
		else if (o->tid != t->of->pid)
			thread_ended(v, o, status);
	}
}

static bool is_stuck(struct vtime *v, const struct thread *t, struct wait *w, char state)
{
	see_others(v, t);
	if (state == 'R')
		w->asleep = 0;
	if (state != 'S' || t->blocks_outside)
		return false;
	if (w->asleep++ == 0)
		w->asleep_since = clock_ns();
	return w->asleep >= ASLEEP_TICKS && clock_ns() - w->asleep_since > ASLEEP_MS * NS_PER_MS;
}

static int64_t hog_limit(const struct vtime *v)
{
	return !v->hogged ? HOG_S * NS_PER_S : (may_poll_memory(v) ? POLLER_SLICE_MS : HOG_AGAIN_MS) * NS_PER_MS;
}

/* To see whether it spins takes milliseconds: so the longer it computes, the more rarely. */
static bool should_stop(const struct vtime *v, const struct thread *t, struct wait *w)
{
	int64_t used = used_ns(t->tid), clock = t->of->image->page->now;
	bool reads_clock = clock != w->clock;
	w->clock = clock;
	w->first = w->first ? w->first : used;
	w->used = used - w->first;
	return w->used > hog_limit(v) || (!reads_clock && w->used > 4 * w->probed && t->spins < SPINS_MOST);
}

/* After an exec by another thread than the first, that thread has the number of the first. */
static int await_heir(struct thread *t, int *status)
{
	if (t->tid == t->of->pid || await_stop(t->of->pid, status) != 0)
		return -1;
	t->tid = t->of->pid;
	t->inner = t->of->inner;
	return 0;
}

static int await_any(struct vtime *v, struct thread *t, struct wait *w, bool may_stop)
{
	int status = 0;
	while (waitpid(t->tid, &status, __WALL) < 0) {
		if (errno != EINTR)
			return await_heir(t, &status) == 0 ? status : 0;
		char state = state_of(t->tid);
		if (is_stuck(v, t, w, state)) {
			t->stuck_cpu_ns = used_ns(t->tid);
			return AWAIT_STUCK;
		}
		if (may_stop && state == 'R' && !t->is_stopping && should_stop(v, t, w))
			t->is_stopping = syscall(SYS_tgkill, t->of->pid, t->tid, SIGSTOP) == 0;
	}
	return status;
}

int thread_await_call(struct vtime *v, struct thread *t)
{
	return await_any(v, t, &(struct wait){ 0 }, false);
}

/* The limit is in CPU time, because a busy machine may not run the thread for a long while. */
void thread_await_woken(const struct thread *t)
{
	while (state_of(t->tid) == 'R' && used_ns(t->tid) - t->stuck_cpu_ns < HOG_S * NS_PER_S)
		usleep(1000);
}

/* We have stopped it. 0: it may go on, as if we had not. */
static int probe(struct vtime *v, struct thread *t, struct wait *w)
{
	int other_stop = 0;
	t->is_stopping = false;
	w->probed = w->used;
	bool is_sliced = v->hogged && may_poll_memory(v);
	bool long_laps = may_poll_memory(v) && w->used > LONG_SEARCH_MS * NS_PER_MS;
	if (t->spins < SPINS_MOST && !is_sliced && spin_find(v, t, long_laps, &other_stop)) {
		ticks_hurry(); /* it will do so again */
		return AWAIT_SPINS;
	}
	w->first = used_ns(t->tid) - w->used; /* single steps are not its own work */
	if (other_stop || w->used <= hog_limit(v))
		return other_stop;
	v->hogged = may_poll_memory(v) ? POLLER_SLICE_MS * NS_PER_MS : hog_limit(v);
	if (may_poll_memory(v))
		ticks_hurry();
	return AWAIT_COMPUTES;
}

int thread_await(struct vtime *v, struct thread *t)
{
	for (struct wait w = { 0 };; thread_let_go(t, PTRACE_CONT, 0)) {
		int status = await_any(v, t, &w, true);
		if (status >> 16 == PTRACE_EVENT_SECCOMP) {
			regs_read_call(t);
			if (t->is_stopping) /* it was quicker than our signal, which must not break this call off */
				regs_rewind(t);
			else if (!view_take_call(v, t))
				return AWAIT_CALLS;
			else if (t->state == GONE)
				return AWAIT_GONE;
		} else if (!t->is_stopping || status != W_STOPCODE(SIGSTOP) || (status = probe(v, t, &w)) != 0) {
			return status;
		}
	}
}

#endif
