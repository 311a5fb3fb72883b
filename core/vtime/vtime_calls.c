/* vtime_calls.c - what each call means in virtual time.
 *
 * A program may name a process by the number that it was told (from FIRST_ID on), or by the real one, which the C
 * library learns when it starts a thread. Real numbers are below FIRST_ID, so the two are never mixed up. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <linux/capability.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/times.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/array.h"

enum fate call_goes(struct vtime *v, struct thread *t)
{
	if (!t->moved)
		return GOES;
	thread_finish(v, t, gate_call(v, t, t->nr, t->arg));
	return OVER;
}

enum fate call_over(struct vtime *v, struct thread *t, long result)
{
	thread_finish(v, t, result);
	return OVER;
}

enum fate call_watches(struct vtime *v, struct thread *t, const uint64_t *count, long late)
{
	if (t->deadline <= v->now || t->state == GONE)
		return call_over(v, t, late);
	t->state = LOOK;
	t->watched = count;
	t->looked = *count;
	t->again = true;
	return WAITS;
}

enum fate call_looked(struct vtime *v, struct thread *t, bool found, long result, long late)
{
	return found ? call_over(v, t, result) : call_watches(v, t, &v->events, late);
}

void call_deadline(struct vtime *v, struct thread *t, int64_t span_ns)
{
	if (!t->again)
		t->deadline = clock_after(v, v->now, span_ns);
}

/* --- time --- */

/* What programs give for "never" is beyond 100 years. */
static int64_t span_of(const int64_t s[2], int unit)
{
	return s[0] > INT64_C(3200000000) ? VTIME_NEVER : s[0] * NS_PER_S + s[1] * unit;
}

int64_t span_at(const struct thread *t, uint64_t at, int unit)
{
	int64_t s[2];
	if (!at)
		return VTIME_NEVER;
	if (memory_get(t, at, s, sizeof s) != 0 || s[0] < 0 || s[1] < 0)
		return 0;
	return span_of(s, unit);
}

static void span_put(const struct thread *t, uint64_t at, int64_t span, int unit)
{
	int64_t s[2] = { span / NS_PER_S, span % NS_PER_S / unit };
	if (at)
		memory_put(t, at, s, sizeof s);
}

static bool is_wall(uint64_t clock)
{
	return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM ||
		clock == CLOCK_TAI;
}

/* The kernel wakes nobody to the microsecond: it lets 50 more go by, to wake several at once (timer slack). Only who
 * sleeps for less than a millisecond sees it. Go's watchman does so again and again while all others wait, for 10 ms;
 * then each time lasts twice as long as the last one, as nothing has happened. */
static int64_t with_slack(const struct vtime *v, struct thread *t, int64_t span)
{
	enum { DOUBLED_MOST = 5 };
	bool alone = v->handed_over == t->napped;
	t->naps = !alone ? 0 : t->naps < DOUBLED_MOST ? t->naps + 1 : t->naps;
	t->napped = v->handed_over;
	return span < NS_PER_MS ? span + (50 * NS_PER_US << t->naps) : span;
}

static enum fate begin_sleep(struct vtime *v, struct thread *t)
{
	bool has_clock = t->nr == SYS_clock_nanosleep;
	uint64_t asked = t->arg[has_clock ? 2 : 0];
	int64_t s[2] = { 0, -1 };
	if (memory_get(t, asked, s, sizeof s) != 0 || s[0] < 0 || s[1] < 0 || s[1] >= NS_PER_S)
		return call_goes(v, t); /* it is refused */
	int64_t span = span_of(s, 1);
	if (has_clock && (t->arg[1] & TIMER_ABSTIME))
		call_until(v, t, span, is_wall(t->arg[0]));
	else
		call_deadline(v, t, with_slack(v, t, span));
	t->state = SLEEP;
	return WAITS;
}

void call_tell_rest(const struct vtime *v, const struct thread *t)
{
	bool has_clock = t->nr == SYS_clock_nanosleep;
	if (!has_clock || !(t->arg[1] & TIMER_ABSTIME))
		span_put(t, t->arg[has_clock ? 3 : 1], clock_left(v, t->deadline), 1);
}

/* Time in which the program had something to do. */
static int64_t worked(const struct vtime *v)
{
	return v->now - v->idled;
}

static int64_t clock_of(const struct vtime *v, int clock)
{
	if (clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID)
		return worked(v);
	return clock_read(v, is_wall((uint64_t)clock));
}

static enum fate begin_clock(struct vtime *v, struct thread *t)
{
	int clock = t->nr == SYS_clock_gettime ? (int)t->arg[0] : CLOCK_REALTIME;
	if (clock > CLOCK_TAI)
		return call_goes(v, t); /* there is none */
	v->now += charge_read(t->of->image->page);
	polling_note_clock_call(v, t);
	int64_t now = clock_of(v, clock);
	if (t->nr == SYS_clock_gettime)
		span_put(t, t->arg[1], now, 1);
	else if (t->nr == SYS_gettimeofday)
		span_put(t, t->arg[0], now, NS_PER_US);
	else if (t->arg[0])
		memory_put(t, t->arg[0], &(int64_t){ now / NS_PER_S }, 8);
	return call_over(v, t, t->nr == SYS_time ? now / NS_PER_S : 0);
}

static enum fate begin_times(struct vtime *v, struct thread *t)
{
	enum { TICKS_PER_S = 100 };
	struct tms spent = { .tms_utime = worked(v) / (NS_PER_S / TICKS_PER_S) };
	if (t->arg[0])
		memory_put(t, t->arg[0], &spent, sizeof spent);
	return call_over(v, t, clock_read(v, false) / (NS_PER_S / TICKS_PER_S));
}

static enum fate begin_rusage(struct vtime *v, struct thread *t)
{
	struct rusage spent = { .ru_utime = { worked(v) / NS_PER_S, worked(v) % NS_PER_S / NS_PER_US } };
	return call_over(v, t, memory_put(t, t->arg[1], &spent, sizeof spent) == 0 ? 0 : -EFAULT);
}

/* The machine's memory is told, and nothing that changes. */
static enum fate begin_sysinfo(struct vtime *v, struct thread *t)
{
	struct sysinfo real, calm = { .uptime = clock_read(v, false) / NS_PER_S, .procs = 1 };
	if (sysinfo(&real) == 0) {
		calm.totalram = real.totalram;
		calm.freeram = real.totalram / 2;
		calm.mem_unit = real.mem_unit;
	}
	return call_over(v, t, memory_put(t, t->arg[0], &calm, sizeof calm) == 0 ? 0 : -EFAULT);
}

static enum fate begin_getcpu(struct vtime *v, struct thread *t)
{
	for (int i = 0; i < 2; i++)
		if (t->arg[i])
			memory_put(t, t->arg[i], &(int){ 0 }, sizeof(int));
	return call_over(v, t, 0);
}

/* One on every machine, and two with each fourth seed. Where Go is told of one, it runs its goroutines one after the
 * other, and never finds out that they lack a lock; where it is told of two, they take four times as long. */
static enum fate begin_affinity(struct vtime *v, struct thread *t)
{
	uint64_t mask = v->seed % 4 == 0 ? 3 : 1;
	if (t->arg[1] < sizeof mask)
		return call_over(v, t, -EINVAL);
	return call_over(v, t, memory_put(t, t->arg[2], &mask, sizeof mask) == 0 ? (long)sizeof mask : -EFAULT);
}

static enum fate begin_yield(struct vtime *v, struct thread *t)
{
	idle_pass(v, t);
	v->gives_way = true;
	return call_over(v, t, 0);
}

/* --- chance --- */

void chance_put(struct vtime *v, struct thread *t, uint64_t at, uint64_t n)
{
	uint64_t block[512];
	for (uint64_t part; n > 0; at += part, n -= part) {
		part = n < sizeof block ? n : sizeof block;
		for (size_t i = 0; i < (part + 7) / 8; i++)
			block[i] = rng_next(&v->chance);
		v->draws += (part + 7) / 8;
		if (memory_put(t, at, block, part) != 0)
			return;
	}
}

static enum fate begin_random(struct vtime *v, struct thread *t)
{
	chance_put(v, t, t->arg[0], t->arg[1]);
	return call_over(v, t, (long)t->arg[1]);
}

/* --- numbers of processes --- */

static int id_of(const struct vtime *v, long pid)
{
	for (size_t i = v->processes; i-- > 0;) /* the kernel gives a number again */
		if (v->process[i]->inner == pid)
			return v->process[i]->id;
	return (int)pid;
}

/* Negative numbers mean groups. */
static uint64_t real_of(const struct vtime *v, uint64_t arg)
{
	int id = (int)arg, name = id < 0 ? -id : id;
	for (size_t i = 0; i < v->processes; i++)
		if (v->process[i]->id == name)
			return (uint64_t)(int64_t)(id < 0 ? -v->process[i]->inner : v->process[i]->inner);
	for (size_t i = 0; i < v->threads; i++)
		if (v->thread[i]->id == name)
			return (uint64_t)(int64_t)v->thread[i]->inner;
	return arg;
}

/* For a call of our own. 0: it has no such thread. */
static pid_t tid_of(const struct vtime *v, int name)
{
	for (size_t i = 0; i < v->threads; i++)
		if (v->thread[i]->state != GONE && (v->thread[i]->id == name || v->thread[i]->inner == name))
			return v->thread[i]->tid;
	return 0;
}

static enum fate begin_own_id(struct vtime *v, struct thread *t)
{
	return call_over(v, t, t->nr == SYS_gettid ? t->id : t->nr == SYS_getppid ? t->of->parent : t->of->id);
}

/* `detail`: how many of the first arguments are such numbers. Its result is one, too, when it is greater than 0. */
static enum fate begin_ids(struct vtime *v, struct thread *t)
{
	uint64_t arg[6];
	memcpy(arg, t->arg, sizeof arg);
	for (int i = 0; i < call_find(t->nr)->detail; i++)
		arg[i] = real_of(v, arg[i]);
	long result = gate_call(v, t, t->nr, arg);
	return call_over(v, t, result > 0 && t->nr != SYS_pidfd_open ? id_of(v, result) : result);
}

/* capget and capset name a thread in their header, where the kernel also answers with the version that it wants. */
static enum fate begin_capabilities(struct vtime *v, struct thread *t)
{
	struct __user_cap_header_struct header;
	if (memory_get(t, t->arg[0], &header, sizeof header) != 0 || header.pid == 0)
		return call_goes(v, t);
	header.pid = (int)real_of(v, (uint64_t)header.pid);
	uint64_t at = scratch_put(t, &header, sizeof header);
	long result = GATE(v, t, t->nr, at, t->arg[1]);
	uint32_t wanted;
	if (memory_get(t, at, &wanted, sizeof wanted) == 0 && wanted != header.version)
		memory_put(t, t->arg[0], &wanted, sizeof wanted);
	return call_over(v, t, result);
}

/* --- signals --- */

static enum fate begin_kill(struct vtime *v, struct thread *t)
{
	for (int i = 0; i < call_find(t->nr)->detail; i++)
		t->arg[i] = real_of(v, t->arg[i]);
	v->signalled = true;
	if (!t->moved)
		regs_write_call(t);
	return call_goes(v, t);
}

void call_mask(struct thread *t, uint64_t at)
{
	t->has_mask = at && memory_get(t, at, &t->mask, sizeof t->mask) == 0;
}

/* The kernel does it when a signal is there: then it does not wait. */
static enum fate begin_await_signal(struct vtime *v, struct thread *t)
{
	call_mask(t, t->nr == SYS_rt_sigsuspend ? t->arg[0] : 0);
	t->state = SIGNAL;
	v->signalled = true; /* it may be there already */
	return WAITS;
}

static enum fate begin_take_signal(struct vtime *v, struct thread *t)
{
	call_deadline(v, t, span_at(t, t->arg[2], 1));
	long r = GATE(v, t, t->nr, t->arg[0], t->arg[1], zero_timeout(t), t->arg[3]);
	return call_looked(v, t, r != -EAGAIN, r, -EAGAIN);
}

/* --- children --- */

static enum fate begin_wait4(struct vtime *v, struct thread *t)
{
	struct rusage none = { 0 };
	long r = GATE(v, t, SYS_wait4, real_of(v, t->arg[0]), t->arg[1], t->arg[2] | WNOHANG, 0);
	if (r == 0 && (t->arg[2] & WNOHANG))
		polling_note_poll(v, t);
	if (r > 0 && t->arg[3])
		memory_put(t, t->arg[3], &none, sizeof none);
	return call_looked(v, t, r != 0 || (t->arg[2] & WNOHANG), r > 0 ? id_of(v, r) : r, 0);
}

static enum fate begin_waitid(struct vtime *v, struct thread *t)
{
	struct rusage none = { 0 };
	siginfo_t *info = (void *)t->of->image->page->scratch;
	memset(info, 0, sizeof *info);
	uint64_t who = t->arg[0] == P_PID || t->arg[0] == P_PGID ? real_of(v, t->arg[1]) : t->arg[1];
	long r = GATE(v, t, SYS_waitid, t->arg[0], who, SCRATCH_AT, t->arg[3] | WNOHANG, 0);
	if (r == 0 && info->si_pid == 0 && (t->arg[3] & WNOHANG))
		polling_note_poll(v, t);
	bool found = r != 0 || info->si_pid != 0 || (t->arg[3] & WNOHANG);
	if (r == 0 && found && t->arg[2]) {
		info->si_pid = info->si_pid ? id_of(v, info->si_pid) : 0;
		info->si_utime = info->si_stime = 0;
		memory_put(t, t->arg[2], info, sizeof *info);
	}
	if (r == 0 && found && t->arg[4])
		memory_put(t, t->arg[4], &none, sizeof none);
	return call_looked(v, t, found, r, 0);
}

/* --- timers --- */

static struct timer *timer_find(struct vtime *v, enum timer_kind kind, const struct process *of, int which)
{
	for (size_t i = 0; i < v->timers; i++)
		if (v->timer[i].kind == kind && v->timer[i].of == of && v->timer[i].which == which)
			return &v->timer[i];
	return NULL;
}

static struct timer *timer_need(struct vtime *v, enum timer_kind kind, struct process *of, int which)
{
	struct timer *old = timer_find(v, kind, of, which);
	if (old)
		return old;
	v->timer = heap_room(v->timer, v->timers, &v->timer_cap, sizeof *v->timer);
	v->timer[v->timers] = (struct timer){ .kind = kind, .of = of, .which = which, .due = VTIME_NEVER };
	return &v->timer[v->timers++];
}

/* What is left of it: its repetition, then the time to the next. */
static void timer_tell(const struct vtime *v, const struct thread *t, const struct timer *m, uint64_t at, int unit)
{
	int64_t left = !m || m->due == VTIME_NEVER ? 0 : m->due > v->now ? clock_left(v, m->due) : 1;
	if (!at)
		return;
	span_put(t, at, m ? m->every : 0, unit);
	span_put(t, at + 16, left, unit);
}

static void timer_set(const struct vtime *v, const struct thread *t, struct timer *m, uint64_t at, int unit,
	bool absolute)
{
	int64_t first = span_at(t, at + 16, unit);
	m->every = span_at(t, at, unit);
	m->count = 0;
	m->follows_wall = absolute && first > WALL_BASE / 2;
	m->due = first == 0 ? VTIME_NEVER :
		absolute ? clock_instant(v, first, m->follows_wall) : clock_after(v, v->now, first);
}

static enum fate begin_alarm(struct vtime *v, struct thread *t)
{
	struct timer *m = timer_need(v, TIMER_ALARM, t->of, 0);
	int64_t left = m->due == VTIME_NEVER ? 0 : clock_left(v, m->due), span = (int64_t)(uint32_t)t->arg[0] * NS_PER_S;
	m->due = span ? clock_after(v, v->now, span) : VTIME_NEVER;
	m->every = 0;
	return call_over(v, t, (left + NS_PER_S - 1) / NS_PER_S);
}

/* Timers that count processor time never ring: there is none here. */
static enum fate begin_itimer(struct vtime *v, struct thread *t)
{
	if (t->arg[0] != ITIMER_REAL)
		return call_over(v, t, 0);
	struct timer *m = timer_need(v, TIMER_ALARM, t->of, 0);
	timer_tell(v, t, m, t->arg[t->nr == SYS_setitimer ? 2 : 1], NS_PER_US);
	if (t->nr == SYS_setitimer && t->arg[1])
		timer_set(v, t, m, t->arg[1], NS_PER_US, false);
	return call_over(v, t, 0);
}

struct timer *timer_of_fd(struct vtime *v, const struct thread *t, int fd)
{
	return timer_find(v, TIMER_FD, t->of, fd);
}

/* The real timer is only a flag: set, its descriptor can be read. It takes the kernel a moment, which is waited for. */
static long timer_flag(struct vtime *v, struct thread *t, int fd, bool up)
{
	enum { MOMENT_MS = 100 };
	const int64_t at_once[4] = { 0, 0, 0, up };
	long r = GATE(v, t, SYS_timerfd_settime, (uint64_t)fd, 0, scratch_put(t, at_once, sizeof at_once), 0);
	if (r != 0 || !up)
		return r;
	const struct {
		struct timespec timeout;
		struct pollfd readable;
	} wait = { { .tv_nsec = MOMENT_MS * NS_PER_MS }, { .fd = fd, .events = POLLIN } };
	uint64_t at = scratch_put(t, &wait, sizeof wait);
	GATE(v, t, SYS_ppoll, at + sizeof wait.timeout, 1, at);
	return 0;
}

bool timer_clear(struct vtime *v, struct thread *t, struct timer *m)
{
	m->count = 0;
	return timer_flag(v, t, m->which, false) == 0;
}

static enum fate begin_timerfd(struct vtime *v, struct thread *t)
{
	int fd = (int)t->arg[0];
	if (t->nr == SYS_timerfd_gettime) {
		timer_tell(v, t, timer_find(v, TIMER_FD, t->of, fd), t->arg[1], 1);
		return call_over(v, t, 0);
	}
	long r = timer_flag(v, t, fd, false);
	if (r != 0)
		return call_over(v, t, r); /* it is no timer */
	struct timer *m = timer_need(v, TIMER_FD, t->of, fd);
	timer_tell(v, t, m, t->arg[3], 1);
	timer_set(v, t, m, t->arg[2], 1, t->arg[1] & TIMER_ABSTIME);
	return call_over(v, t, 0);
}

static enum fate begin_timer_create(struct vtime *v, struct thread *t)
{
	struct sigevent how = { .sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGALRM };
	if (t->arg[1] && memory_get(t, t->arg[1], &how, sizeof how) != 0)
		return call_over(v, t, -EFAULT);
	int number = (int)v->timers + 1;
	struct timer *m = timer_need(v, TIMER_POSIX, t->of, number);
	m->signal = how.sigev_notify == SIGEV_NONE ? 0 : how.sigev_signo;
	m->value = t->arg[1] ? (uint64_t)(uintptr_t)how.sigev_value.sival_ptr : (uint64_t)number;
	m->tid = how.sigev_notify == SIGEV_THREAD_ID ? tid_of(v, how._sigev_un._tid) : t->of->pid;
	memory_put(t, t->arg[2], &number, sizeof number);
	return call_over(v, t, 0);
}

static enum fate begin_timer(struct vtime *v, struct thread *t)
{
	struct timer *m = timer_find(v, TIMER_POSIX, t->of, (int)t->arg[0]);
	if (!m)
		return call_over(v, t, -EINVAL);
	if (t->nr == SYS_timer_getoverrun)
		return call_over(v, t, 0);
	if (t->nr == SYS_timer_delete)
		m->due = VTIME_NEVER;
	else
		timer_tell(v, t, m, t->arg[t->nr == SYS_timer_settime ? 3 : 1], 1);
	if (t->nr == SYS_timer_settime)
		timer_set(v, t, m, t->arg[2], 1, t->arg[1] & TIMER_ABSTIME);
	return call_over(v, t, 0);
}

static void ring(struct vtime *v, struct timer *m)
{
	struct thread *t = m->kind == TIMER_FD ? thread_of(v, m->of) : NULL;
	if (m->kind == TIMER_ALARM) {
		kill(m->of->pid, SIGALRM);
	} else if (m->kind == TIMER_POSIX && m->signal) {
		siginfo_t info = { .si_signo = m->signal, .si_code = SI_TIMER };
		info.si_value.sival_ptr = (void *)(uintptr_t)m->value;
		syscall(SYS_rt_tgsigqueueinfo, m->of->pid, m->tid, m->signal, &info);
	} else if (t && m->count++ == 0) {
		struct thread borrowed = *t;
		regs_save(t);
		timer_flag(v, t, m->which, true);
		if (t->state == GONE)
			return;
		regs_restore(t);
		t->regs = borrowed.regs;
	}
	v->signalled |= m->kind != TIMER_FD;
	v->events++;
}

void timers_fire(struct vtime *v)
{
	for (size_t i = 0; i < v->timers; i++) {
		struct timer *m = &v->timer[i];
		if (m->of->threads == 0)
			m->due = VTIME_NEVER;
		while (m->due <= v->now) {
			ring(v, m);
			m->due = m->every ? clock_after(v, m->due, m->every) : VTIME_NEVER;
		}
	}
}

int64_t timers_next(const struct vtime *v)
{
	int64_t next = VTIME_NEVER;
	for (size_t i = 0; i < v->timers; i++)
		if (v->timer[i].due < next && v->timer[i].of->threads > 0)
			next = v->timer[i].due;
	return next;
}

/* --- the table --- */

enum { WORK = 1000, HAND_OVER = 5000 }; /* ns */

const struct system_call system_calls[] = {
	{ SYS_read, "read", begin_read, 0, WORK },
	{ SYS_readv, "readv", begin_read, 0, WORK },
	{ SYS_write, "write", begin_write, 0, WORK },
	{ SYS_writev, "writev", begin_write, 0, WORK },
	{ SYS_accept, "accept", begin_socket, POLLIN, WORK },
	{ SYS_accept4, "accept4", begin_socket, POLLIN, WORK },
	{ SYS_recvfrom, "recvfrom", begin_socket, POLLIN, WORK },
	{ SYS_recvmsg, "recvmsg", begin_socket, POLLIN, WORK },
	{ SYS_sendto, "sendto", begin_socket, POLLOUT, WORK },
	{ SYS_sendmsg, "sendmsg", begin_socket, POLLOUT, WORK },
	{ SYS_poll, "poll", begin_poll, 0, WORK },
	{ SYS_ppoll, "ppoll", begin_poll, 0, WORK },
	{ SYS_select, "select", begin_select, 0, WORK },
	{ SYS_pselect6, "pselect6", begin_select, 0, WORK },
	{ SYS_epoll_wait, "epoll_wait", begin_epoll, 0, WORK },
	{ SYS_epoll_pwait, "epoll_pwait", begin_epoll, 0, WORK },
	{ SYS_epoll_pwait2, "epoll_pwait2", begin_epoll, 0, WORK },

	{ SYS_socket, "socket", begin_new_socket, 0, WORK },
	{ SYS_bind, "bind", begin_bind, 0, WORK },
	{ SYS_listen, "listen", call_goes, 0, WORK },
	{ SYS_connect, "connect", call_goes, 0, WORK },
	{ SYS_getsockname, "getsockname", call_goes, 0, 0 },
	{ SYS_getpeername, "getpeername", call_goes, 0, 0 },
	{ SYS_setsockopt, "setsockopt", call_goes, 0, 0 },
	{ SYS_getsockopt, "getsockopt", call_goes, 0, 0 },
	{ SYS_recvmmsg, "recvmmsg", call_goes, 0, WORK },
	{ SYS_sendmmsg, "sendmmsg", call_goes, 0, WORK },

	{ SYS_close, "close", begin_change, 0, 0 },
	{ SYS_close_range, "close_range", begin_change, 0, 0 },
	{ SYS_dup2, "dup2", begin_change, 0, 0 },
	{ SYS_dup3, "dup3", begin_change, 0, 0 },
	{ SYS_fcntl, "fcntl", begin_change, 0, 0 },
	{ SYS_ioctl, "ioctl", begin_change, 0, 0 },

	{ SYS_open, "open", begin_file_change, 0, 0 },
	{ SYS_openat, "openat", begin_file_change, 0, 0 },
	{ SYS_creat, "creat", begin_file_change, 0, 0 },
	{ SYS_pwrite64, "pwrite64", begin_file_change, 0, 0 },
	{ SYS_pwritev, "pwritev", begin_file_change, 0, 0 },
	{ SYS_truncate, "truncate", begin_file_change, 0, 0 },
	{ SYS_ftruncate, "ftruncate", begin_file_change, 0, 0 },
	{ SYS_utimensat, "utimensat", begin_file_change, 0, 0 },
	{ SYS_mkdir, "mkdir", begin_file_change, 0, 0 },
	{ SYS_mkdirat, "mkdirat", begin_file_change, 0, 0 },
	{ SYS_rmdir, "rmdir", begin_file_change, 0, 0 },
	{ SYS_unlink, "unlink", begin_file_change, 0, 0 },
	{ SYS_unlinkat, "unlinkat", begin_file_change, 0, 0 },
	{ SYS_rename, "rename", begin_file_change, 0, 0 },
	{ SYS_renameat, "renameat", begin_file_change, 0, 0 },
	{ SYS_renameat2, "renameat2", begin_file_change, 0, 0 },
	{ SYS_stat, "stat", begin_stat, 1, 0 },
	{ SYS_lstat, "lstat", begin_stat, 1, 0 },
	{ SYS_fstat, "fstat", begin_stat, 1, 0 },
	{ SYS_newfstatat, "newfstatat", begin_stat, 2, 0 },
	{ SYS_statx, "statx", begin_stat, 4, 0 },
	{ SYS_MAP_CODE, "mmap", begin_map_code, 0, 0 },

	{ SYS_futex, "futex", begin_futex, 0, WORK },
	{ SYS_sched_yield, "sched_yield", begin_yield, 0, WORK },
	{ SYS_nanosleep, "nanosleep", begin_sleep, 0, WORK },
	{ SYS_clock_nanosleep, "clock_nanosleep", begin_sleep, 0, WORK },

	{ SYS_clock_gettime, "clock_gettime", begin_clock, 0, 0 },
	{ SYS_gettimeofday, "gettimeofday", begin_clock, 0, 0 },
	{ SYS_time, "time", begin_clock, 0, 0 },
	{ SYS_times, "times", begin_times, 0, 0 },
	{ SYS_getrusage, "getrusage", begin_rusage, 0, 0 },
	{ SYS_sysinfo, "sysinfo", begin_sysinfo, 0, 0 },
	{ SYS_getcpu, "getcpu", begin_getcpu, 0, 0 },
	{ SYS_sched_getaffinity, "sched_getaffinity", begin_affinity, 0, 0 },
	{ SYS_getrandom, "getrandom", begin_random, 0, WORK },

	{ SYS_getpid, "getpid", begin_own_id, 0, 0 },
	{ SYS_gettid, "gettid", begin_own_id, 0, 0 },
	{ SYS_getppid, "getppid", begin_own_id, 0, 0 },
	{ SYS_getpgrp, "getpgrp", begin_ids, 0, 0 },
	{ SYS_getpgid, "getpgid", begin_ids, 1, 0 },
	{ SYS_getsid, "getsid", begin_ids, 1, 0 },
	{ SYS_setsid, "setsid", begin_ids, 0, 0 },
	{ SYS_setpgid, "setpgid", begin_ids, 2, 0 },
	{ SYS_pidfd_open, "pidfd_open", begin_ids, 1, 0 },
	{ SYS_capget, "capget", begin_capabilities, 0, 0 },
	{ SYS_capset, "capset", begin_capabilities, 0, 0 },

	{ SYS_kill, "kill", begin_kill, 1, WORK },
	{ SYS_tkill, "tkill", begin_kill, 1, WORK },
	{ SYS_tgkill, "tgkill", begin_kill, 2, WORK },
	{ SYS_rt_sigqueueinfo, "rt_sigqueueinfo", begin_kill, 1, WORK },
	{ SYS_rt_tgsigqueueinfo, "rt_tgsigqueueinfo", begin_kill, 2, WORK },
	{ SYS_pidfd_send_signal, "pidfd_send_signal", begin_kill, 0, WORK },
	{ SYS_pause, "pause", begin_await_signal, 0, WORK },
	{ SYS_rt_sigsuspend, "rt_sigsuspend", begin_await_signal, 0, WORK },
	{ SYS_rt_sigtimedwait, "rt_sigtimedwait", begin_take_signal, 0, WORK },

	{ SYS_wait4, "wait4", begin_wait4, 0, WORK },
	{ SYS_waitid, "waitid", begin_waitid, 0, WORK },

	{ SYS_alarm, "alarm", begin_alarm, 0, WORK },
	{ SYS_setitimer, "setitimer", begin_itimer, 0, WORK },
	{ SYS_getitimer, "getitimer", begin_itimer, 0, WORK },
	{ SYS_timerfd_settime, "timerfd_settime", begin_timerfd, 0, WORK },
	{ SYS_timerfd_gettime, "timerfd_gettime", begin_timerfd, 0, WORK },
	{ SYS_timer_create, "timer_create", begin_timer_create, 0, WORK },
	{ SYS_timer_settime, "timer_settime", begin_timer, 0, WORK },
	{ SYS_timer_gettime, "timer_gettime", begin_timer, 0, WORK },
	{ SYS_timer_getoverrun, "timer_getoverrun", begin_timer, 0, WORK },
	{ SYS_timer_delete, "timer_delete", begin_timer, 0, WORK },
	{ 0 },
};

const struct system_call *call_find(int nr)
{
	for (const struct system_call *c = system_calls; c->name; c++)
		if (c->nr == nr)
			return c;
	for (const struct system_call *c = disk_calls; c->name; c++)
		if (c->nr == nr)
			return c;
	return NULL;
}

bool call_restarts(int nr)
{
	enum fate (*const those[])(struct vtime *, struct thread *) = { begin_read, begin_write, begin_socket, begin_futex,
		begin_wait4, begin_waitid };
	const struct system_call *c = call_find(nr);
	for (size_t i = 0; c && i < ARRAY_LEN(those); i++)
		if (c->begin == those[i])
			return true;
	return nr == SYS_connect;
}

/* Not one that is left to the kernel although it may wait there: at the gate nothing must. */
static bool may_be_moved(const struct system_call *c)
{
	return c->begin != begin_await_signal && c->begin != call_goes && c->begin != begin_file_change;
}

/* Some calls are free, and all of a start are. Who makes no others would keep time from passing, and its turn. */
static void charge(struct vtime *v, struct thread *t, const struct system_call *c)
{
	enum { FREE_MOST = 10000, THEN_NS = 100000 };
	int cost_ns = v->begun || !v->is_heard ? c->cost_ns : 0;
	t->free_calls = cost_ns || c->begin == begin_clock ? 0 : t->free_calls + 1;
	v->now += t->free_calls > FREE_MOST ? THEN_NS : cost_ns;
	v->gives_way |= t->free_calls > FREE_MOST;
	if (c->begin != begin_clock && c->begin != begin_getcpu)
		t->of->image->page->streak = 0;
}

enum fate call_try(struct vtime *v, struct thread *t)
{
	enum fate fate;
	long result;
	if (view_answer(v, t, &result))
		return call_over(v, t, result);
	if (v->disk && disk_write_call(v, t, &fate))
		return fate;
	return v->net && socket_call(v, t, &fate) ? fate : call_find(t->nr)->begin(v, t);
}

enum fate call_begin(struct vtime *v, struct thread *t)
{
	const struct system_call *c = call_find(t->nr);
	bool repeats = t->repeats;
	t->at_call = t->has_mask = t->repeats = false;
	if (!c || repeats)
		return GOES;
	unsigned idle = t->idle;
	turns_note(v, t);
	if (!t->again) {
		charge(v, t, c);
		t->deadline = VTIME_NEVER;
		t->follows_wall = false;
		t->done = 0;
		if (t->traps_tsc && v->settled && may_be_moved(c))
			tsc_release(t);
	}
	enum fate fate = call_try(v, t);
	if (c->begin != begin_clock)
		preempt_note_call(v, t);
	v->signalled |= fate == WAITS && t->has_signal; /* it came while the thread stood before its call */
	polling_note_call(v, t, c, fate, t->idle != idle);
	if (c->cost_ns && t->idle == idle)
		t->idle = 0;
	return fate;
}

#endif
