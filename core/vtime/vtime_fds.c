/* vtime_fds.c - calls that wait for descriptors: a look that does not wait, and the call itself when it will not wait.
 * */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <unistd.h>

enum { MEM_MAJOR = 1, DEV_RANDOM = 8, DEV_URANDOM = 9, PIPE_SURE = 4096 };

/* --- several descriptors --- */

/* Who always finds something, and does nothing about it, would keep time from passing: a loop that asks whether it
 * could write, and has nothing to write. When their time is over, all of these calls say 0. */
static enum fate looked_at_many(struct vtime *v, struct thread *t, long found)
{
	if (found > 0 && !t->again)
		idle_pass(v, t);
	return call_looked(v, t, found != 0, found, 0);
}

static enum fate look_at_many(struct vtime *v, struct thread *t, int nr, const uint64_t arg[6], int64_t span)
{
	if (span == 0) {
		idle_pass(v, t);
		return call_goes(v, t);
	}
	call_deadline(v, t, span);
	return looked_at_many(v, t, gate_call(v, t, nr, arg));
}

static int64_t span_of_ms(uint64_t ms)
{
	return (int)ms < 0 ? VTIME_NEVER : (int)ms * NS_PER_MS;
}

enum fate begin_poll(struct vtime *v, struct thread *t)
{
	int64_t span = t->nr == SYS_poll ? span_of_ms(t->arg[2]) : span_at(t, t->arg[2], 1);
	call_mask(t, t->nr == SYS_ppoll ? t->arg[3] : 0);
	if (SYS_pause < 0 && !t->arg[1] && !t->arg[2]) /* this is pause(), and the gate would lose a signal's details */
		return looked_at_many(v, t, 0);
	return look_at_many(v, t, SYS_ppoll, (uint64_t[6]){ t->arg[0], t->arg[1], zero_timeout(t) }, span);
}

/* A copy of one of its descriptors; -1 where that is not allowed, as in Docker's default profile. */
static int borrow(const struct thread *t, int fd)
{
	int process = (int)syscall(SYS_pidfd_open, t->of->pid, 0);
	int copy = process < 0 ? -1 : (int)syscall(SYS_pidfd_getfd, process, fd, 0);
	if (process >= 0)
		close(process);
	return copy;
}

void fd_give_back(struct thread *t)
{
	if (t->borrowed >= 0)
		close(t->borrowed);
	t->borrowed = -1;
}

/* Most looks find nothing, and one of our own costs a tenth of one at the gate. But a signalfd would tell us of our
 * signals, and not of the thread's. */
static bool is_surely_empty(const struct thread *t)
{
	return t->borrowed >= 0 && !t->has_signal && poll(&(struct pollfd){ .fd = t->borrowed, .events = POLLIN }, 1, 0) == 0;
}

enum fate begin_epoll(struct vtime *v, struct thread *t)
{
	if (is_surely_empty(t))
		return looked_at_many(v, t, 0);
	int64_t span = t->nr == SYS_epoll_pwait2 ? span_at(t, t->arg[3], 1) : span_of_ms(t->arg[3]);
	call_mask(t, t->nr == SYS_epoll_wait ? 0 : t->arg[4]);
	if (span != 0 && t->borrowed < 0 && v->living > 1 && (int)t->arg[2] > 0) {
		t->borrowed = borrow(t, (int)t->arg[0]);
		if (is_surely_empty(t)) {
			call_deadline(v, t, span);
			return looked_at_many(v, t, 0);
		}
	}
	return look_at_many(v, t, SYS_epoll_pwait, (uint64_t[6]){ t->arg[0], t->arg[1], t->arg[2], 0 }, span);
}

/* The sets are asked and answered in the same place: a look works on copies. */
enum fate begin_select(struct vtime *v, struct thread *t)
{
	struct vtime_page *page = t->of->image->page;
	size_t bytes = (t->arg[0] + 63) / 64 * 8;
	int unit = t->nr == SYS_select ? 1000 : 1;
	int64_t span = span_at(t, t->arg[4], unit);
	uint64_t arg[6] = { t->arg[0], 0, 0, 0, zero_timeout(t), 0 };
	if (span == 0 || bytes > sizeof page->scratch / 3) {
		idle_pass(v, t);
		return call_goes(v, t);
	}
	call_deadline(v, t, span);
	uint64_t mask_at;
	if (t->nr == SYS_pselect6 && t->arg[5] && memory_get(t, t->arg[5], &mask_at, sizeof mask_at) == 0)
		call_mask(t, mask_at);
	for (size_t i = 0; i < 3; i++)
		if (t->arg[i + 1]) {
			arg[i + 1] = SCRATCH_AT + i * bytes;
			if (memory_get(t, t->arg[i + 1], page->scratch + i * bytes, bytes) != 0)
				return call_goes(v, t);
		}
	long r = gate_call(v, t, SYS_pselect6, arg);
	bool ends = r > 0 || (r == 0 && t->deadline <= v->now);
	for (size_t i = 0; ends && i < 3; i++)
		if (t->arg[i + 1])
			memory_put(t, t->arg[i + 1], page->scratch + i * bytes, bytes);
	if (ends && t->arg[4]) {
		int64_t left = clock_left(v, t->deadline), s[2] = { left / NS_PER_S, left % NS_PER_S / unit };
		memory_put(t, t->arg[4], s, sizeof s);
	}
	return looked_at_many(v, t, r);
}

/* --- one descriptor --- */

int fd_stat(const struct thread *t, int fd, struct stat *st)
{
	char path[64];
	snprintf(path, sizeof path, "/proc/%d/fd/%d", (int)t->tid, fd);
	return stat(path, st);
}

static enum fd_kind find_kind(const struct vtime *v, const struct thread *t, int fd)
{
	struct stat st;
	if (fd_stat(t, fd, &st) != 0 || S_ISDIR(st.st_mode) || S_ISBLK(st.st_mode))
		return FD_PROMPT;
	if (S_ISREG(st.st_mode))
		return FD_FILE;
	if (S_ISCHR(st.st_mode) && major(st.st_rdev) == MEM_MAJOR)
		return minor(st.st_rdev) == DEV_RANDOM || minor(st.st_rdev) == DEV_URANDOM ? FD_CHANCE : FD_PROMPT;
	for (int i = 0; i < 3; i++)
		if (st.st_ino == v->outside[i])
			return (enum fd_kind)(FD_STDIN + i);
	return S_ISFIFO(st.st_mode) ? FD_PIPE : FD_OTHER;
}

unsigned fd_flags(const struct thread *t, int fd)
{
	char path[64], text[128];
	unsigned flags = 0;
	snprintf(path, sizeof path, "/proc/%d/fdinfo/%d", (int)t->tid, fd);
	int info = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t n = info < 0 ? -1 : read(info, text, sizeof text - 1);
	if (info >= 0)
		close(info);
	text[n > 0 ? n : 0] = '\0';
	const char *at = strstr(text, "flags:");
	return at && sscanf(at, "flags: %o", &flags) == 1 ? flags : 0;
}

static bool find_never_waits(const struct thread *t, int fd)
{
	return fd_flags(t, fd) & O_NONBLOCK;
}

/* NULL: it is none of the first three. */
static const struct door *door_of(const struct vtime *v, const struct thread *t, int fd)
{
	if (fd < 0 || (size_t)fd >= ARRAY_LEN(t->of->door))
		return NULL;
	struct door *d = &t->of->door[fd];
	if (d->changes != v->changes)
		*d = (struct door){ v->changes, find_kind(v, t, fd), find_never_waits(t, fd) };
	return d;
}

static enum fd_kind fd_kind(const struct vtime *v, const struct thread *t, int fd)
{
	const struct door *d = door_of(v, t, fd);
	return d ? d->kind : find_kind(v, t, fd);
}

bool fd_never_waits(const struct vtime *v, const struct thread *t, int fd)
{
	const struct door *d = door_of(v, t, fd);
	return d ? d->never_waits : find_never_waits(t, fd);
}

enum fate begin_change(struct vtime *v, struct thread *t)
{
	if (t->nr == SYS_ioctl && (uint32_t)t->arg[1] == FIONREAD)
		idle_pass(v, t);
	else
		v->changes++;
	return call_goes(v, t);
}

static bool fd_ready(struct vtime *v, struct thread *t, int fd, short events)
{
	struct pollfd *one = (void *)t->of->image->page->scratch;
	*one = (struct pollfd){ .fd = fd, .events = events };
	return GATE(v, t, SYS_ppoll, SCRATCH_AT, 1, zero_timeout(t)) != 0;
}

static enum fate read_chance(struct vtime *v, struct thread *t)
{
	if (t->nr != SYS_read)
		return call_goes(v, t);
	chance_put(v, t, t->arg[1], t->arg[2]);
	thread_finish(v, t, (long)t->arg[2]);
	return OVER;
}

/* How often it has rung. */
static bool read_timer(struct vtime *v, struct thread *t)
{
	struct timer *m = timer_of_fd(v, t, (int)t->arg[0]);
	uint64_t count = m ? m->count : 0;
	if (count == 0 || t->arg[2] < sizeof count || !timer_clear(v, t, m))
		return false;
	thread_finish(v, t, memory_put(t, t->arg[1], &count, sizeof count) == 0 ? (long)sizeof count : -EFAULT);
	return true;
}

enum fate begin_read(struct vtime *v, struct thread *t)
{
	int fd = (int)t->arg[0], waiting = 0;
	if (is_surely_empty(t))
		return call_looked(v, t, false, 0, 0);
	enum fd_kind kind = fd_kind(v, t, fd);
	if (kind == FD_PROMPT || kind == FD_FILE)
		return call_goes(v, t);
	if (kind == FD_CHANCE)
		return read_chance(v, t);
	if (kind == FD_STDIN && !v->is_heard) {
		t->blocks_outside = true;
		return call_goes(v, t);
	}
	if (kind == FD_STDIN)
		start_is_over(v);
	bool known = kind == FD_STDIN && v->in >= 0 && ioctl(v->in, FIONREAD, &waiting) == 0;
	if (known && waiting > 0)
		return call_goes(v, t);
	if (kind == FD_OTHER && read_timer(v, t))
		return OVER;
	if (fd_never_waits(v, t, fd))
		return call_polls(v, t);
	if (!known && fd_ready(v, t, fd, POLLIN))
		return call_goes(v, t);
	if (kind == FD_PIPE && t->again && t->borrowed < 0)
		t->borrowed = borrow(t, fd);
	return call_watches(v, t, known ? &v->inputs : &v->events, 0);
}

/* In pieces that are taken at once; its caller sees one write. */
static enum fate write_pieces(struct vtime *v, struct thread *t, uint64_t sure)
{
	uint64_t left = t->arg[2] - t->done;
	long r = GATE(v, t, SYS_write, t->arg[0], t->arg[1] + t->done, left < sure ? left : sure);
	t->done += r > 0 ? (uint64_t)r : 0;
	bool is_over = r <= 0 || t->done == t->arg[2];
	enum fate fate = call_looked(v, t, is_over, t->done ? (long)t->done : r, 0);
	v->events++; /* it goes on as soon as it can, and so does who reads */
	return fate;
}

/* Writes through a copy of the pipe, which saves two stops of the thread. False: nothing was written, and the thread
 * must make the call itself, for example to wait or to get SIGPIPE. */
static bool write_to_copy(const struct thread *t)
{
	char bytes[PIPE_SURE];
	size_t n = t->arg[2];
	struct pollfd copy = { t->nr == SYS_write && n <= sizeof bytes ? borrow(t, (int)t->arg[0]) : -1, POLLOUT, 0 };
	if (copy.fd < 0)
		return false;
	bool is_written = poll(&copy, 1, 0) == 1 && copy.revents == POLLOUT && memory_get(t, t->arg[1], bytes, n) == 0 &&
		write(copy.fd, bytes, n) == (ssize_t)n;
	close(copy.fd);
	return is_written;
}

static enum fate speak(struct vtime *v, struct thread *t, enum fd_kind kind)
{
	if (!v->is_heard) {
		t->blocks_outside = true;
		return call_goes(v, t);
	}
	if (kind == FD_STDOUT ? pass_install(v, t) : pass_install_for_log(v, t))
		return call_over(v, t, 0);
	v->spoke = true;
	v->logged = kind == FD_STDERR;
	v->said = v->now;
	return t->nr == SYS_write && t->arg[2] > SPEECH_SURE && !fd_never_waits(v, t, (int)t->arg[0]) ?
		write_pieces(v, t, SPEECH_SURE) : call_goes(v, t);
}

enum fate begin_write(struct vtime *v, struct thread *t)
{
	int fd = (int)t->arg[0];
	enum fd_kind kind = fd_kind(v, t, fd);
	if (kind == FD_STDOUT || kind == FD_STDERR)
		return speak(v, t, kind);
	struct stat st;
	if (kind == FD_FILE && fd_stat(t, fd, &st) == 0)
		file_changed(v, &st);
	if (kind == FD_PROMPT || kind == FD_FILE || kind == FD_CHANCE || fd_never_waits(v, t, fd))
		return call_goes(v, t);
	if (kind == FD_PIPE && write_to_copy(t))
		return call_over(v, t, (long)t->arg[2]);
	if (!fd_ready(v, t, fd, POLLOUT))
		return call_looked(v, t, false, 0, 0);
	if (kind == FD_PIPE && t->nr == SYS_write && t->arg[2] > PIPE_SURE)
		return write_pieces(v, t, PIPE_SURE);
	return call_goes(v, t);
}

/* --- sockets --- */

static bool asks_not_to_wait(const struct thread *t)
{
	bool message = t->nr == SYS_recvmsg || t->nr == SYS_sendmsg, accepts = t->nr == SYS_accept || t->nr == SYS_accept4;
	return !accepts && (t->arg[message ? 2 : 3] & MSG_DONTWAIT);
}

int64_t patience_of(struct vtime *v, struct thread *t, bool reads)
{
	int64_t *s = (void *)t->of->image->page->scratch;
	s[0] = s[1] = 0;
	s[2] = 16;
	long r = GATE(v, t, SYS_getsockopt, t->arg[0], SOL_SOCKET, reads ? SO_RCVTIMEO : SO_SNDTIMEO, SCRATCH_AT,
		SCRATCH_AT + 16);
	int64_t span = r == 0 ? span_at(t, SCRATCH_AT, NS_PER_US) : 0;
	return span == 0 ? VTIME_NEVER : span;
}

enum fate begin_socket(struct vtime *v, struct thread *t)
{
	int fd = (int)t->arg[0], events = call_find(t->nr)->detail;
	if (asks_not_to_wait(t) || fd_never_waits(v, t, fd))
		return events == POLLIN ? call_polls(v, t) : call_goes(v, t);
	if (fd_ready(v, t, fd, (short)events))
		return call_goes(v, t);
	if (!t->again)
		call_deadline(v, t, patience_of(v, t, events == POLLIN));
	return call_looked(v, t, false, 0, -EAGAIN);
}

#endif
