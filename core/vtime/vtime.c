/* vtime.c - who runs: the choice of the seed, stops, births and ends.
 *
 * A turn lasts until its thread waits, until something is due, or until the seed wants another one. At most one thread
 * runs at any time, but for those in state KERNEL, of which vtime_doubt tells. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/array.h"

enum {
	PATIENCE_MS = 50,     /* for a call that we cannot answer */
	IDLE_MOST_NS = 1000000,
	LOOKS_ONE_IN = 8,     /* how often one that looks has its turn before those that are ready */
	SWEEP_LEAST = 64,
	FREE_READS_MAX = 200000, /* during a start; a busy wait there must end too */
};

/* --- small things --- */

/* Docker's default profile allows ptrace and this, but not the calls below. */
static ssize_t memory_file(const struct thread *t, uint64_t at, void *to, const void *from, size_t n)
{
	char path[64];
	snprintf(path, sizeof path, "/proc/%d/mem", (int)t->tid);
	int fd = open(path, O_RDWR | O_CLOEXEC);
	ssize_t done = fd < 0 ? -1 : to ? pread(fd, to, n, (off_t)at) : pwrite(fd, from, n, (off_t)at);
	if (fd >= 0)
		close(fd);
	return done;
}

int memory_get(const struct thread *t, uint64_t at, void *to, size_t n)
{
	struct iovec ours = { to, n }, theirs = { (void *)(uintptr_t)at, n };
	ssize_t done = process_vm_readv(t->tid, &ours, 1, &theirs, 1, 0);
	if (done < 0 && errno == EPERM)
		done = memory_file(t, at, to, NULL, n);
	return done == (ssize_t)n ? 0 : -1;
}

int memory_put(const struct thread *t, uint64_t at, const void *from, size_t n)
{
	struct iovec ours = { (void *)(uintptr_t)from, n }, theirs = { (void *)(uintptr_t)at, n };
	ssize_t done = process_vm_writev(t->tid, &ours, 1, &theirs, 1, 0);
	if (done < 0 && errno == EPERM)
		done = memory_file(t, at, NULL, from, n);
	return done == (ssize_t)n ? 0 : -1;
}

int text_put(const struct thread *t, uint64_t at, const void *from, size_t n)
{
	return memory_file(t, at, NULL, from, n) == (ssize_t)n ? 0 : -1;
}

uint64_t scratch_put(const struct thread *t, const void *from, size_t n)
{
	if (t->of->image) /* else it has ended in the call before */
		memcpy(t->of->image->page->scratch, from, n);
	return SCRATCH_AT;
}

void vtime_doubts(struct vtime *v, const char *fmt, ...)
{
	va_list ap;
	if (v->doubt[0])
		return; /* the first reason explains the others */
	va_start(ap, fmt);
	vsnprintf(v->doubt, sizeof v->doubt, fmt, ap);
	va_end(ap);
}

void thread_ready(struct vtime *v, struct thread *t)
{
	(void)v;
	fd_give_back(t);
	t->state = READY;
	t->again = t->preemption.is_preempted = false;
	t->deadline = VTIME_NEVER;
}

void thread_finish(struct vtime *v, struct thread *t, long result)
{
	if (t->state == GONE)
		return;
	regs_finish(t, result);
	thread_ready(v, t);
}

void idle_pass(struct vtime *v, struct thread *t)
{
	unsigned doubled = t->idle++ / 8;
	polling_note_poll(v, t);
	if (polling_suspected(v))
		doubled = 0; /* pauses advance the clock instead */
	int64_t to = v->now + (doubled < 15 ? INT64_C(50) << doubled : IDLE_MOST_NS);
	if (to > v->stop_at)
		to = v->stop_at > v->now + 50 ? v->stop_at : v->now + 50;
	t->of->image->page->reads = 0;
	v->now = to;
}

/* --- the list of processes and threads --- */

/* Its number in its own PID namespace: the last one of NSpid (proc(5)). */
static pid_t inner_number(pid_t tid)
{
	char path[64], line[256];
	snprintf(path, sizeof path, "/proc/%d/status", (int)tid);
	FILE *f = fopen(path, "re");
	while (f && fgets(line, sizeof line, f))
		if (strncmp(line, "NSpid:\t", 7) == 0)
			tid = atoi(strrchr(line, '\t'));
	if (f)
		fclose(f);
	return tid;
}

static struct process *process_add(struct vtime *v, pid_t pid, const struct process *parent)
{
	struct process *p = xcalloc(1, sizeof *p);
	*p = (struct process){ .pid = pid, .id = FIRST_ID + v->next_id, .parent = parent ? parent->id : 1,
		.image = parent ? parent->image : NULL };
	if (p->image)
		p->image->users++;
	HEAP_APPEND(v->process, v->processes, v->process_cap, p);
	return p;
}

static struct thread *thread_add(struct vtime *v, pid_t tid, struct process *of)
{
	struct thread *t = xcalloc(1, sizeof *t);
	*t = (struct thread){ .tid = tid, .id = FIRST_ID + v->next_id++, .of = of, .state = READY, .deadline = VTIME_NEVER,
		.nr = -1, .borrowed = -1 };
	HEAP_APPEND(v->thread, v->threads, v->thread_cap, t);
	t->inner = v->maybe_boxed ? inner_number(tid) : tid;
	if (of->threads++ == 0)
		of->inner = t->inner;
	return t;
}

/* Those that have ended, when they are many: between two turns nobody holds a pointer to one. */
static void threads_sweep(struct vtime *v)
{
	size_t kept = 0;
	if (v->threads < SWEEP_LEAST || v->threads < 2 * v->living)
		return;
	for (size_t i = 0; i < v->threads; i++)
		if (v->thread[i]->state == GONE)
			free(v->thread[i]);
		else
			v->thread[kept++] = v->thread[i];
	v->threads = kept;
}

struct thread *thread_of(const struct vtime *v, const struct process *p)
{
	struct thread *last = NULL;
	for (size_t i = 0; i < v->threads; i++) {
		struct thread *t = v->thread[i];
		if (t->of != p)
			continue;
		if (t->state == READY || t->state == FUTEX || t->state == SLEEP || t->state == LOOK || t->state == SPIN)
			return t;
		if (t->state == SIGNAL)
			last = t;
	}
	return last;
}

/* --- the end of a thread, or of all of a process --- */

int await_stop(pid_t tid, int *status)
{
	pid_t r;
	do
		r = waitpid(tid, status, __WALL);
	while (r < 0 && errno == EINTR);
	return r < 0 ? -1 : 0;
}

/* A call that tells of a child ends, with the child's number. */
static void end_birth(struct thread *parent, int id)
{
	int status;
	if (thread_let_go(parent, PTRACE_SYSCALL, 0) == 0 && await_stop(parent->tid, &status) == 0 && WIFSTOPPED(status))
		regs_set_result(parent, id);
}

/* Who waits in vfork goes on when its child has left its memory. */
static void end_vfork(struct vtime *v, struct thread *child)
{
	struct thread *parent = child->parent;
	int status;
	child->parent = NULL;
	if (!parent || parent->state != VFORK || await_stop(parent->tid, &status) != 0 || !WIFSTOPPED(status))
		return;
	end_birth(parent, child->of->id);
	thread_ready(v, parent);
}

void thread_ended(struct vtime *v, struct thread *t, int status)
{
	struct process *p = t->of;
	if (t->state == GONE)
		return;
	fd_give_back(t);
	spin_watch_free(t);
	t->state = GONE;
	v->living--;
	v->events++;
	p->threads--;
	if (t->clear && p->threads > 0)
		futex_wake(v, t, t->clear, UINT32_MAX, UINT32_MAX);
	end_vfork(v, t);
	if (p->threads > 0)
		return;
	image_leave(p->image);
	p->image = NULL;
	v->signalled = true; /* its parent is told */
	if (p == v->first) {
		v->ended = true;
		v->status = status;
	}
}

static void thread_reap(struct vtime *v, struct thread *t)
{
	int status = 0;
	while (await_stop(t->tid, &status) == 0 && WIFSTOPPED(status))
		thread_let_go(t, PTRACE_CONT, 0);
	thread_ended(v, t, status);
}

/* The process is about to end: its first thread does so last, with the status. */
static void process_reap(struct vtime *v, struct process *p)
{
	for (int first = 0; first < 2; first++)
		for (size_t i = 0; i < v->threads; i++)
			if (v->thread[i]->of == p && v->thread[i]->state != GONE && (v->thread[i]->tid == p->pid) == first)
				thread_reap(v, v->thread[i]);
}

static int threads_left(const struct vtime *v, const struct process *p)
{
	int n = 0;
	for (size_t i = 0; i < v->threads; i++)
		n += v->thread[i]->of == p && v->thread[i]->state != GONE && v->thread[i]->state != LEFT;
	return n;
}

void thread_leaves(struct vtime *v, struct thread *t)
{
	bool alone = regs_in_exit(t) && threads_left(v, t->of) > 1;
	thread_let_go(t, PTRACE_CONT, 0);
	if (!alone)
		process_reap(v, t->of);
	else if (t->tid == t->of->pid)
		t->state = LEFT; /* the kernel keeps it until the others have ended */
	else
		thread_reap(v, t);
}

/* --- births --- */

/* True: its parent goes on. */
static bool thread_born(struct vtime *v, struct thread *parent, int event)
{
	unsigned long tid = 0;
	int status;
	start_is_over(v);
	ptrace(PTRACE_GETEVENTMSG, parent->tid, NULL, &tid);
	struct birth b = birth_read(parent);
	if (await_stop((pid_t)tid, &status) != 0)
		return true;
	struct thread *t = thread_add(v, (pid_t)tid, b.is_thread ? parent->of : process_add(v, (pid_t)tid, parent->of));
	v->living++;
	t->clear = b.clear;
	t->traps_tsc = parent->traps_tsc;
	if (event != PTRACE_EVENT_VFORK) {
		end_birth(parent, t->id);
		return true;
	}
	t->parent = parent;
	parent->state = VFORK;
	thread_let_go(parent, PTRACE_CONT, 0);
	return false;
}

static void grant_free_reads(struct vtime *v)
{
	if (v->is_starting)
		v->first->image->page->free_reads = FREE_READS_MAX;
}

/* Another program has taken the process over; all other threads are gone. */
static bool program_begins(struct vtime *v, struct thread *t)
{
	for (size_t i = 0; i < v->threads; i++)
		if (v->thread[i]->of == t->of && v->thread[i] != t && v->thread[i]->state != GONE) {
			v->thread[i]->clear = 0;
			thread_ended(v, v->thread[i], 0);
		}
	t->clear = 0;
	spin_watch_free(t);
	t->id = t->of->id;
	t->at_call = t->broken_off = false;
	if (image_make(v, t) != 0) {
		vtime_doubts(v, "started a program that cannot be traced, which dlab terminated");
		kill(t->of->pid, SIGKILL);
		process_reap(v, t->of);
		return false;
	}
	grant_free_reads(v);
	end_vfork(v, t);
	return true;
}

/* --- a call that is not in the table, and waits --- */

static void name_call(pid_t tid, char *name, size_t size)
{
	static const struct { int nr; const char *name; } others[] = {
		{ SYS_flock, "flock" }, { SYS_fcntl, "fcntl" }, { SYS_semop, "semop" },
		{ SYS_semtimedop, "semtimedop" }, { SYS_msgrcv, "msgrcv" }, { SYS_msgsnd, "msgsnd" },
		{ SYS_mq_timedreceive, "mq_timedreceive" }, { SYS_mq_timedsend, "mq_timedsend" },
		{ SYS_splice, "splice" }, { SYS_sendfile, "sendfile" },
		{ SYS_fsync, "fsync" }, { SYS_execve, "execve" }, { SYS_ioctl, "ioctl" }, { SYS_close, "close" },
		{ SYS_tee, "tee" }, { SYS_vmsplice, "vmsplice" }, { SYS_io_getevents, "io_getevents" },
	};
	char path[64];
	int nr = -1;
	snprintf(path, sizeof path, "/proc/%d/syscall", (int)tid);
	FILE *f = fopen(path, "re");
	if (f && fscanf(f, "%d", &nr) != 1)
		nr = -1;
	if (f)
		fclose(f);
	const struct system_call *known = call_find(nr);
	const char *text = known ? known->name : NULL;
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		if (others[i].nr == nr)
			text = others[i].name;
	if (text)
		snprintf(name, size, "%s", text);
	else
		snprintf(name, size, "system call %d", nr);
}

/* The others go on without it. */
static void leave_in_kernel(struct vtime *v, struct thread *t)
{
	char name[32];
	name_call(t->tid, name, sizeof name);
	/* A background thread may wait for ever to open a FIFO, as .NET's does for a debugger. Only its return would
	 * happen at an unpredictable time. */
	if (t->tid == t->of->pid || strncmp(name, "open", 4) != 0)
		vtime_doubts(v, "blocked in %s, which virtual time does not support", name);
	t->state = KERNEL;
	t->patience = PATIENCE_MS;
}

static bool take_stop(struct vtime *v, struct thread *t, int status);

/* Those that have come back from there. True: somebody has, or may do so soon. */
static bool kernel_look(struct vtime *v, bool patient)
{
	bool any = false;
	for (size_t i = 0; i < v->threads; i++) {
		struct thread *t = v->thread[i];
		int status;
		if (t->state != KERNEL)
			continue;
		if (patient)
			thread_await_woken(t);
		if (waitpid(t->tid, &status, __WALL | WNOHANG) == t->tid) {
			if (WIFSTOPPED(status) && status >> 16 != PTRACE_EVENT_EXIT)
				vtime_doubts(v, "blocked in open, which virtual time does not support");
			t->state = READY;
			take_stop(v, t, status);
			any = true;
		} else if (patient && t->patience > 0) {
			t->patience--;
			usleep(1000);
			any = true;
		}
	}
	return any;
}

/* --- signals --- */

struct pending {
	bool dies;        /* by SIGKILL */
	uint64_t waiting, blocked, ignored, caught;
};

static uint64_t signal_bit(int signal)
{
	return UINT64_C(1) << (signal - 1);
}

static struct pending pending_read(pid_t tid)
{
	struct pending p = { 0 };
	char path[64], line[256], state;
	unsigned long long set;
	snprintf(path, sizeof path, "/proc/%d/status", (int)tid);
	FILE *f = fopen(path, "re");
	p.dies = !f;
	while (f && fgets(line, sizeof line, f)) {
		if (line[0] != 'S') /* most lines, and sscanf is slow */
			continue;
		if (sscanf(line, "State: %c", &state) == 1)
			p.dies |= state == 'Z' || state == 'X';
		else if (sscanf(line, "SigPnd: %llx", &set) == 1 || sscanf(line, "ShdPnd: %llx", &set) == 1)
			p.waiting |= set;
		else if (sscanf(line, "SigBlk: %llx", &set) == 1)
			p.blocked = set;
		else if (sscanf(line, "SigIgn: %llx", &set) == 1)
			p.ignored = set;
		else if (sscanf(line, "SigCgt: %llx", &set) == 1)
			p.caught = set;
	}
	if (f)
		fclose(f);
	p.dies |= (p.waiting & signal_bit(SIGKILL)) != 0;
	return p;
}

static void look_again(struct vtime *v, struct thread *t)
{
	if (call_try(v, t) == GOES)
		thread_ready(v, t);
}

/* A signal that it catches, or dies of, ends what it waits in. `masked`: by the mask of its call, not by its own. */
static bool is_roused(const struct thread *t, bool masked)
{
	const uint64_t harmless = signal_bit(SIGCHLD) | signal_bit(SIGURG) | signal_bit(SIGWINCH) | signal_bit(SIGCONT) |
		signal_bit(SIGSTOP) | signal_bit(SIGTSTP) | signal_bit(SIGTTIN) | signal_bit(SIGTTOU);
	struct pending p = pending_read(t->tid);
	uint64_t blocked = masked ? t->mask : p.blocked;
	return (p.waiting & ~blocked & (p.caught | ~(p.ignored | harmless))) != 0;
}

static void break_off(struct vtime *v, struct thread *t)
{
	if (t->state == SPIN || (t->state == SIGNAL && !t->moved)) {
		thread_ready(v, t); /* the kernel does not let it wait now */
		return;
	}
	if (t->has_mask && !is_roused(t, false)) { /* only inside of its call does the kernel let the signal in */
		regs_rewind(t);
		t->repeats = true;
		thread_ready(v, t);
		return;
	}
	if (t->state == SLEEP)
		call_tell_rest(v, t);
	t->broken_off = t->done == 0; /* else it says how far it came */
	thread_finish(v, t, t->done ? (long)t->done : -EINTR);
}

/* After somebody may have got a signal: who is to have it first, or NULL. */
static struct thread *signals_look(struct vtime *v)
{
	for (size_t i = 0; i < v->threads; i++) {
		struct thread *t = v->thread[i];
		struct pending p = t->state == GONE || t->state == LEFT ? (struct pending){ 0 } : pending_read(t->tid);
		t->has_signal = p.waiting != 0;
		if (p.dies)
			process_reap(v, t->of);
	}
	for (size_t i = 0; i < v->threads; i++) {
		struct thread *t = v->thread[i];
		bool waits = t->state == FUTEX || t->state == SLEEP || t->state == SIGNAL || t->state == LOOK;
		if ((!waits && t->state != SPIN) || !t->has_signal || !is_roused(t, waits && t->has_mask))
			continue;
		if (t->state == LOOK) /* what it waits for may have come before the signal */
			look_again(v, t);
		if (t->state != READY)
			break_off(v, t);
		return t;
	}
	v->signalled = false;
	return NULL;
}

/* --- stops --- */

/* It has lost its turn. How far it came depends on the machine. */
static void take_hog(struct vtime *v, struct thread *t)
{
	v->now += v->hogged;
	if (may_poll_memory(v))
		polling_pause(v, t);
	vtime_doubts(v, "computed or polled memory for over %d s without a system call", HOG_S);
}

/* It rests while the others work. For a moment, if one of them may be about to free it. */
static void take_spin(struct vtime *v, struct thread *t)
{
	enum { MOMENT_NS = 100000, MOMENTS = 4, REST_NS = 20000000 };
	bool another_is_ready = false;
	t->state = SPIN;
	for (size_t i = 0; i < v->threads; i++)
		another_is_ready |= v->thread[i]->state == READY;
	t->deadline = v->now + (t->spins++ < MOMENTS && another_is_ready ? MOMENT_NS : REST_NS);
}

static bool take_call(struct thread *t)
{
	t->at_call = true;
	t->spins = 0;
	t->moved = t->broken_off = t->blocks_outside = false;
	return true;
}

/* True: its turn goes on. */
static bool take_stop(struct vtime *v, struct thread *t, int status)
{
	int event = status >> 16, signal = WSTOPSIG(status);
	if (!WIFSTOPPED(status)) {
		thread_ended(v, t, status);
		return false;
	}
	switch (event) {
	case PTRACE_EVENT_SECCOMP:
		regs_read_call(t);
		return take_call(t);
	case PTRACE_EVENT_CLONE:
	case PTRACE_EVENT_FORK:
	case PTRACE_EVENT_VFORK:
		return thread_born(v, t, event);
	case PTRACE_EVENT_EXEC:
		return program_begins(v, t);
	case PTRACE_EVENT_EXIT:
		thread_leaves(v, t);
		return false;
	}
	if (signal == SIGSTOP && t->is_stopping) { /* of one that was left in the kernel */
		t->is_stopping = false;
		return true;
	}
	if (!event && signal == SIGTRAP && spin_watch_is_hit(t)) {
		int other_stop = spin_watch_take_hit(v, t);
		return other_stop ? take_stop(v, t, other_stop) : t->state == READY;
	}
	if (!event && signal == SIGTRAP && meter_charges(v, t))
		return false;
	if (event || signal == (SIGTRAP | 0x80) || ((signal == SIGSEGV || signal == SIGTRAP) && tsc_read(v, t, signal)))
		return true;
	if (t->broken_off)
		regs_break_off(v, t, signal, call_restarts(t->nr));
	if (t->state == GONE)
		return false;
	t->broken_off = false;
	t->signal = signal;
	t->of->image->stays = true; /* its handler may come back into the middle of that */
	t->of->image->was_signalled_in_write |= t->nr == SYS_write;
	return true;
}

/* Lets it run to its next stop. True: its turn goes on. */
static bool run_on(struct vtime *v, struct thread *t)
{
	struct vtime_page *page = t->of->image->page;
	int signal = t->signal;
	bool has_pass = pass_give(v, t);
	int64_t log_room = pass_give_for_log(v, t), stop_at = polling_clock_limit(v);
	uint64_t reads = (uint64_t)page->reads;
	stop_at = v->slice_end < stop_at ? v->slice_end : stop_at;
	page->now = v->now;
	page->stop_at = stop_at;
	page->functions = v->functions;
	t->signal = 0;
	v->events++;
	thread_let_go(t, PTRACE_CONT, signal);
	int status = thread_await(v, t);
	if (status == AWAIT_GONE)
		return false;
	v->functions = page->functions;
	if (page->now > v->now)
		v->now = page->now < stop_at ? page->now : stop_at;
	polling_note_clock(v, t, (int64_t)((uint64_t)page->reads - reads));
	if (has_pass)
		pass_collect(v, t);
	if (log_room)
		pass_collect_for_log(v, page, log_room);
	if (status == AWAIT_CALLS)
		return take_call(t);
	if (status == AWAIT_STUCK)
		leave_in_kernel(v, t);
	else if (status == AWAIT_SPINS)
		take_spin(v, t);
	else if (status == AWAIT_COMPUTES)
		take_hog(v, t);
	else
		return take_stop(v, t, status);
	return false;
}

/* --- turns --- */

/* Not for a stat: how many of those a program makes depends on what others have done to its folders. */
static bool may_yield(const struct thread *t)
{
	const struct system_call *c = t->at_call && !t->signal ? call_find(t->nr) : NULL;
	return c && c->begin != begin_stat;
}

static void turn(struct vtime *v, struct thread *t)
{
	v->handed_over += v->last != t->id;
	v->last = t->id;
	preempt_begin_turn(v, t);
	busy_note_turn(v);
	v->gives_way = false;
	do {
		if (t->at_call) {
			if (v->halts && v->halts(v->halts_ctx)) {
				v->horizon = v->now;
				return;
			}
			if (polling_should_pause(v, t)) {
				polling_pause(v, t);
				return;
			}
			if (v->now >= v->stop_at || call_begin(v, t) == WAITS || t->state != READY || v->gives_way)
				return;
		}
		if (preempt_if_due(v, t) || !run_on(v, t))
			return;
	} while (!v->spoke && !v->signalled && !(may_yield(t) && rng_below(&v->choice, v->calm) == 0));
}

static bool may_look(const struct vtime *v, const struct thread *t)
{
	return t->state == LOOK && (t->looked != *t->watched || t->deadline <= v->now);
}

static struct thread *choose(struct vtime *v)
{
	size_t ready = 0, lookers = 0;
	for (size_t i = 0; i < v->threads; i++) {
		ready += v->thread[i]->state == READY;
		lookers += may_look(v, v->thread[i]);
	}
	bool look = lookers > 0 && (ready == 0 || rng_below(&v->choice, LOOKS_ONE_IN) == 0);
	size_t n = look ? lookers : ready, chosen = n > 1 ? rng_below(&v->choice, n) : 0;
	for (size_t i = 0; n > 0 && i < v->threads; i++)
		if ((look ? may_look(v, v->thread[i]) : v->thread[i]->state == READY) && chosen-- == 0)
			return v->thread[i];
	return NULL;
}

/* Who waited for a time that has come. */
static void wake_due(struct vtime *v)
{
	for (size_t i = 0; i < v->threads; i++) {
		struct thread *t = v->thread[i];
		if ((t->state == SLEEP || t->state == FUTEX) && t->deadline <= v->now)
			thread_finish(v, t, t->state == FUTEX ? -ETIMEDOUT : 0);
		else if (t->state == SPIN && t->deadline <= v->now)
			thread_ready(v, t);
	}
}

static int64_t next_time(const struct vtime *v)
{
	int64_t next = timers_next(v);
	for (size_t i = 0; i < v->threads; i++)
		if (v->thread[i]->state != GONE && v->thread[i]->deadline < next)
			next = v->thread[i]->deadline;
	return next;
}

static void pass_to(struct vtime *v, int64_t now)
{
	if (now <= v->now)
		return;
	v->idled += now - v->now;
	v->since += now - v->now; /* who waits does not keep the others from their turn */
	v->now = now;
}

static void chance_begin(struct vtime *v, uint64_t purpose)
{
	static const unsigned calms[] = { 2, 8, 32, 256 };
	rng_seed(&v->chance, rng_derive(v->seed, purpose));
	rng_seed(&v->choice, rng_derive(v->seed, purpose + 1));
	v->calm = calms[rng_below(&v->choice, ARRAY_LEN(calms))];
}

void start_is_over(struct vtime *v)
{
	enum { PURPOSE = 7 };
	if (!v->is_starting)
		return;
	v->is_starting = false;
	v->busy = 0;
	rng_seed(&v->choice, rng_derive(v->seed, PURPOSE));
	if (v->first->image)
		v->first->image->page->free_reads = 0;
}

/* How many calls a start takes may differ from run to run: what it has compiled is kept, or not. So nothing that comes
 * later may depend on it. */
static void begin(struct vtime *v)
{
	start_is_over(v);
	if (!v->begun && v->is_heard)
		chance_begin(v, 3);
	v->begun = v->settled = true;
}

/* Nobody can go on. False: not before the horizon. */
static bool all_wait(struct vtime *v)
{
	int64_t next = next_time(v);
	begin(v);
	meter_fill(v);
	polling_note_idle(v, next);
	if (kernel_look(v, true))
		return true;
	if (next == VTIME_NEVER || next >= v->horizon)
		return false;
	pass_to(v, next);
	return true;
}

static enum vtime_state run_threads(struct vtime *v, int64_t now_ns, int64_t horizon_ns)
{
	pass_to(v, now_ns + MONOTONIC_BASE);
	v->horizon = horizon_ns >= VTIME_NEVER - MONOTONIC_BASE ? VTIME_NEVER : horizon_ns + MONOTONIC_BASE;
	if (v->has_new_input)
		polling_note_io(v);
	v->has_new_input = false;
	for (;;) {
		if (v->spoke) {
			v->spoke = false;
			v->has_replied |= !v->logged;
			return VTIME_SPOKE;
		}
		if (v->ended)
			return VTIME_ENDED;
		threads_sweep(v);
		timers_fire(v);
		wake_due(v);
		kernel_look(v, false);
		struct thread *t = v->signalled ? signals_look(v) : NULL;
		bool roused = t;
		if (!t)
			t = choose(v);
		if (!t) {
			if (v->ended || preempt_resume(v) || all_wait(v))
				continue;
			return VTIME_QUIET;
		}
		if (v->now >= v->horizon)
			return VTIME_BUSY;
		int64_t next = next_time(v);
		v->stop_at = next < v->horizon ? next : v->horizon;
		if (t->state == LOOK)
			look_again(v, t);
		else
			turn(v, roused ? t : turns_take(v, t));
	}
}

enum vtime_state vtime_run(struct vtime *v, int64_t now_ns, int64_t horizon_ns)
{
	user_files_begin(v->user);
	enum vtime_state state = run_threads(v, now_ns, horizon_ns);
	user_files_end(v->user);
	return state;
}

/* --- the door --- */

void vtime_halt_when(struct vtime *v, bool (*halts)(void *ctx), void *ctx)
{
	v->halts = halts;
	v->halts_ctx = ctx;
}

static uint64_t inode_of(int fd)
{
	struct stat st;
	return fstat(fd, &st) == 0 && !S_ISREG(st.st_mode) ? st.st_ino : 0;
}

/* False if the copy cannot be traced. It skips the random numbers that the snapshot has used. */
static bool copy_begins(struct vtime *v, struct thread *t, const struct snapshot *s)
{
	for (; v->draws < s->draws; v->draws++)
		rng_next(&v->chance);
	return image_adopt(v, t) == 0;
}

struct vtime *vtime_start(const struct vtime_spec *spec)
{
	struct vtime *v = xcalloc(1, sizeof *v);
	v->no_personality = !personality_is_ours();
	pid_t pid = spec->snapshot ? snapshot_copy(spec->snapshot) : program_start(spec);
	if (pid < 0) {
		int saved = errno;
		free(v);
		errno = saved;
		return NULL;
	}
	v->changes = 1;
	v->seed = spec->seed;
	v->user = spec->user;
	v->slowness = spec->slowness;
	meter_fill(v);
	v->turns = spec->turns;
	v->name = spec->name;
	v->net = spec->net;
	v->host = spec->host;
	v->disk = spec->disk;
	v->clock = spec->clock;
	v->clock.since_ns += MONOTONIC_BASE;
	v->files = spec->files ? spec->files : &v->own_files;
	v->maybe_boxed = spec->make || spec->snapshot;
	v->next_id = (int)(rng_derive(spec->seed, 5) >> 40); /* no two lives of a node have the same number */
	chance_begin(v, 1);
	v->now = v->idled = v->last_io = MONOTONIC_BASE + spec->now_ns;
	v->is_heard = spec->is_heard;
	v->removes_sockets = spec->removes_sockets;
	v->temp = spec->temp;
	v->in = -1;
	for (int i = 0; i < 3; i++)
		v->outside[i] = inode_of(spec->fd[i]);
	v->first = process_add(v, pid, NULL);
	v->living = 1;
	struct thread *t = thread_add(v, pid, v->first);
	if (spec->snapshot && !copy_begins(v, t, spec->snapshot)) {
		vtime_end(v);
		errno = ECHILD;
		return NULL;
	}
	user_files_begin(v->user);
	v->is_starting = (spec->snapshot || program_begins(v, t)) && spec->starts_instantly;
	user_files_end(v->user);
	grant_free_reads(v);
	return v;
}

pid_t vtime_pid(const struct vtime *v) { return v->first->pid; }
int64_t vtime_now(const struct vtime *v) { return v->now - MONOTONIC_BASE; }
int64_t vtime_said(const struct vtime *v) { return v->said - MONOTONIC_BASE; }
bool vtime_logged(const struct vtime *v) { return v->logged; }
int vtime_status(const struct vtime *v) { return v->status; }
const char *vtime_doubt(const struct vtime *v) { return v->doubt[0] ? v->doubt : NULL; }

int64_t vtime_next(const struct vtime *v)
{
	int64_t next = next_time(v);
	return next == VTIME_NEVER ? next : next - MONOTONIC_BASE;
}

void vtime_wrote(struct vtime *v, int in)
{
	v->in = in;
	v->has_new_input = true;
	v->inputs++;
	v->events++;
}

void vtime_signal(struct vtime *v, int signal)
{
	kill(v->first->pid, signal);
	v->signalled = true;
	v->events++;
}

void vtime_print_waits(const struct vtime *v, struct buf *b)
{
	for (size_t i = 0; i < v->threads; i++) {
		const struct thread *t = v->thread[i];
		const struct system_call *c = call_find(t->nr);
		if (t->state == KERNEL) {
			char name[32];
			name_call(t->tid, name, sizeof name);
			buf_printf(b, "thread %d is blocked in %s\n", t->id - v->first->id + 1, name);
		}
		if (t->state != FUTEX && t->state != SLEEP && t->state != SIGNAL && t->state != LOOK)
			continue;
		buf_printf(b, "thread %d is blocked in %s%s\n", t->id - v->first->id + 1, c->name,
			t->state == FUTEX ? " (a lock, a condition variable or a join)" : "");
	}
}

void vtime_end(struct vtime *v)
{
	if (!v)
		return;
	for (size_t i = 0; i < v->processes; i++)
		if (v->process[i]->threads > 0)
			kill(v->process[i]->pid, SIGKILL);
	for (size_t i = 0; i < v->processes; i++)
		process_reap(v, v->process[i]);
	for (size_t i = 0; i < v->processes; i++)
		free(v->process[i]);
	for (size_t i = 0; i < v->threads; i++)
		free(v->thread[i]);
	socket_files_remove(v);
	shm_remove(v);
	free(v->process);
	free(v->thread);
	free(v->timer);
	file_times_done(&v->own_files);
	free(v);
}

#endif
