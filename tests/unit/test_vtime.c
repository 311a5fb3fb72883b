/* test_vtime.c - programs with threads, clocks and children of their own, in virtual time.
 *
 * Each program is a function of this file: the test starts itself with the program's name. What it prints follows from
 * what the calls mean, so it is the same with every seed; a few are meant to differ. */
#include "vtime/vtime.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/random.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <cmocka.h>

#include "vtime/ticks.h"

/* --- what the programs use --- */

static int64_t clock_of(clockid_t clock)
{
	struct timespec t;
	clock_gettime(clock, &t);
	return t.tv_sec * NS_PER_S + t.tv_nsec;
}

/* Tells how long something took, in ms: a few calls more or less do not show. */
static void took(const char *what, int64_t since)
{
	printf("%s %lld\n", what, (long long)((clock_of(CLOCK_MONOTONIC) - since + NS_PER_MS / 2) / NS_PER_MS));
}

static void *sleep_then_write(void *fd)
{
	usleep(300000);
	if (write(*(int *)fd, "x", 1) != 1)
		abort();
	return NULL;
}

static void later(int *fd)
{
	pthread_t t;
	pthread_create(&t, NULL, sleep_then_write, fd);
	pthread_detach(t);
}

/* --- time --- */

static void sleeps(void)
{
	int64_t t0 = clock_of(CLOCK_MONOTONIC);
	sleep(3600);
	took("sleep", t0);
	usleep(1500);
	took("usleep", t0);
	struct timespec at = { .tv_sec = t0 / NS_PER_S + 7200, .tv_nsec = t0 % NS_PER_S };
	clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &at, NULL);
	took("until", t0);
	printf("%d\n", clock_nanosleep(CLOCK_MONOTONIC, 0, &(struct timespec){ .tv_nsec = -1 }, NULL) == EINVAL);
}

static void clocks(void)
{
	struct timeval v;
	struct timespec raw;
	gettimeofday(&v, NULL);
	syscall(SYS_clock_gettime, CLOCK_REALTIME, &raw);
	printf("%lld %lld %lld\n", (long long)v.tv_sec, (long long)raw.tv_sec, (long long)time(NULL));
	int64_t t0 = clock_of(CLOCK_MONOTONIC), cpu = clock_of(CLOCK_PROCESS_CPUTIME_ID), last = t0;
	bool forward = true;
	for (int i = 0; i < 100; i++) {
		int64_t now = clock_of(i % 2 ? CLOCK_MONOTONIC : CLOCK_BOOTTIME);
		forward &= now > last;
		last = now;
	}
	sleep(10);
	printf("forward %d, worked little %d\n", forward, clock_of(CLOCK_PROCESS_CPUTIME_ID) - cpu < NS_PER_MS);
	time_t end = time(NULL) + 5;
	while (time(NULL) < end)
		;
	took("busy until", t0);
}

static long raw_lstat(const char *name, struct stat *st)
{
#ifdef SYS_lstat
	return syscall(SYS_lstat, name, st);
#else
	return lstat(name, st);
#endif
}

/* By which second of the run it was written, as each of the calls that tell it says. */
static void age(const char *name, bool done)
{
	struct stat a, b;
	struct statx c;
	if (!done || stat(name, &a) != 0 || raw_lstat(name, &b) != 0 ||
		statx(AT_FDCWD, name, 0, STATX_MTIME, &c) != 0)
		abort();
	printf("%lld ", a.st_mtime == b.st_mtime && a.st_mtime == c.stx_mtime.tv_sec ? 0LL + a.st_mtime - VTIME_EPOCH_S : -1);
	sleep(1);
}

static void file_times(void)
{
	char folder[64];
	snprintf(folder, sizeof folder, "/tmp/dlab-ages-%ld", syscall(SYS_set_tid_address, NULL)); /* its real number */
	age(".", mkdir(folder, 0700) == 0 && chdir(folder) == 0);
	int fd = open("a", O_CREAT | O_WRONLY, 0600);
	age("a", fd >= 0);
	age("a", open("a", O_CREAT | O_WRONLY, 0600) >= 0);
	age("a", write(fd, "x", 1) == 1);
	age(".", true);
	age("a", pwrite(fd, "x", 1, 5) == 1);
	age("a", ftruncate(fd, 1) == 0);
	age("b", rename("a", "b") == 0);
	age(".", true);
	age("b", futimens(fd, (struct timespec[]){ { 0, UTIME_OMIT }, { VTIME_EPOCH_S + 99, 0 } }) == 0);
	age("b", utimensat(AT_FDCWD, "b", NULL, 0) == 0);
	age("b", open("b", O_TRUNC | O_WRONLY) >= 0);
	age(".", unlink("b") == 0);
	rmdir(folder);
}

/* --- locks --- */

static struct {
	pthread_mutex_t lock;
	pthread_cond_t full;
	int n;
} box = { PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER, 0 };

static void *fill_box(void *arg)
{
	for (int i = 0; i < 100; i++) {
		pthread_mutex_lock(&box.lock);
		box.n++;
		pthread_cond_signal(&box.full);
		pthread_mutex_unlock(&box.lock);
		if (i % 10 == 0)
			usleep(1000);
	}
	return arg;
}

static void locks(void)
{
	pthread_t t[4];
	for (int i = 0; i < 4; i++)
		pthread_create(&t[i], NULL, fill_box, NULL);
	pthread_mutex_lock(&box.lock);
	while (box.n < 400)
		pthread_cond_wait(&box.full, &box.lock);
	int64_t t0 = clock_of(CLOCK_MONOTONIC);
	struct timespec at;
	clock_gettime(CLOCK_REALTIME, &at);
	at.tv_sec += 2;
	int late = 0;
	while (late == 0)
		late = pthread_cond_timedwait(&box.full, &box.lock, &at);
	pthread_mutex_unlock(&box.lock);
	for (int i = 0; i < 4; i++)
		pthread_join(t[i], NULL);
	printf("%d, late %d\n", box.n, late == ETIMEDOUT);
	took("all", t0);
}

static void *hold_long(void *lock)
{
	pthread_mutex_lock(lock);
	sleep(1);
	pthread_mutex_unlock(lock);
	return NULL;
}

static void urgent_locks(void)
{
	pthread_mutexattr_t attributes;
	pthread_mutex_t lock;
	pthread_t t[3];
	pthread_mutexattr_init(&attributes);
	pthread_mutexattr_setprotocol(&attributes, PTHREAD_PRIO_INHERIT);
	pthread_mutex_init(&lock, &attributes);
	int64_t t0 = clock_of(CLOCK_MONOTONIC);
	for (int i = 0; i < 3; i++)
		pthread_create(&t[i], NULL, hold_long, &lock);
	for (int i = 0; i < 3; i++)
		pthread_join(t[i], NULL);
	took("one after the other", t0);
}

/* --- descriptors --- */

static void polls(void)
{
	int fd[2];
	char c;
	int64_t t0 = clock_of(CLOCK_MONOTONIC);
	if (pipe(fd) != 0)
		abort();
	struct pollfd p = { .fd = fd[0], .events = POLLIN };
	printf("%d", poll(&p, 1, 0));
	printf(" %d\n", poll(&p, 1, 200));
	took("poll", t0);
	later(&fd[1]);
	printf("%d", poll(&p, 1, -1));
	printf(" %d\n", (int)read(fd[0], &c, 1));
	took("poll", t0);
	fd_set in;
	FD_ZERO(&in);
	FD_SET(fd[0], &in);
	struct timeval span = { .tv_usec = 200000 };
	printf("%d", select(fd[0] + 1, &in, NULL, NULL, &span));
	printf(" %d\n", FD_ISSET(fd[0], &in) != 0);
	took("select", t0);
	later(&fd[1]);
	FD_SET(fd[0], &in);
	span = (struct timeval){ .tv_sec = 1 };
	printf("%d", select(fd[0] + 1, &in, NULL, NULL, &span));
	printf(" %d left %ld\n", FD_ISSET(fd[0], &in) != 0, (long)(span.tv_usec + 5000) / 10000);
	took("select", t0);
	if (read(fd[0], &c, 1) != 1)
		abort();
	int e = epoll_create1(0);
	struct epoll_event event = { .events = EPOLLIN, .data.u32 = 7 };
	epoll_ctl(e, EPOLL_CTL_ADD, fd[0], &event);
	printf("%d\n", epoll_wait(e, &event, 1, 200));
	later(&fd[1]);
	event.data.u32 = 0;
	printf("%d", epoll_wait(e, &event, 1, -1));
	printf(" %u\n", event.data.u32);
	took("epoll", t0);
}

static void *read_slowly(void *fd)
{
	static char piece[1000];
	long sum = 0;
	for (ssize_t n; (n = read(*(int *)fd, piece, sizeof piece)) > 0; sum += n)
		usleep(1000);
	return (void *)sum;
}

/* More than a pipe holds: writer and reader wait for each other. */
static void pipes(void)
{
	static char much[300000];
	int fd[2];
	pthread_t t;
	void *sum;
	if (pipe(fd) != 0)
		abort();
	pthread_create(&t, NULL, read_slowly, &fd[0]);
	printf("wrote %d\n", (int)write(fd[1], much, sizeof much));
	close(fd[1]);
	pthread_join(t, &sum);
	printf("read %ld\n", (long)sum);
	int event = eventfd(0, 0);
	uint64_t one = 1, got = 0;
	if (write(event, &one, 8) != 8 || write(event, &one, 8) != 8 || read(event, &got, 8) != 8)
		abort();
	printf("event %d\n", (int)got);
}

static void *ask_server(void *port)
{
	struct sockaddr_in at = { .sin_family = AF_INET, .sin_port = *(in_port_t *)port };
	at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	int fd = socket(AF_INET, SOCK_STREAM, 0);
	char answer[8] = "";
	usleep(50000);
	if (connect(fd, (struct sockaddr *)&at, sizeof at) != 0 || send(fd, "ping", 4, 0) != 4 || recv(fd, answer, 4, 0) != 4)
		abort();
	printf("%s\n", answer);
	close(fd);
	return NULL;
}

static void sockets(void)
{
	struct sockaddr_in at = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	socklen_t n = sizeof at;
	char text[8] = "";
	pthread_t t;
	int fd = socket(AF_INET, SOCK_STREAM, 0);
	if (bind(fd, (struct sockaddr *)&at, n) != 0 || listen(fd, 4) != 0 || getsockname(fd, (struct sockaddr *)&at, &n) != 0)
		abort();
	pthread_create(&t, NULL, ask_server, &at.sin_port);
	int client = accept(fd, NULL, NULL);
	if (recv(client, text, 4, 0) != 4)
		abort();
	printf("%s\n", text);
	usleep(100000);
	if (send(client, "pong", 4, 0) != 4)
		abort();
	pthread_join(t, NULL);
	int64_t t0 = clock_of(CLOCK_MONOTONIC);
	int pair[2];
	struct timeval span = { .tv_sec = 3 };
	socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
	setsockopt(pair[0], SOL_SOCKET, SO_RCVTIMEO, &span, sizeof span);
	printf("%d", (int)recv(pair[0], text, 1, 0));
	printf(" %d\n", errno == EAGAIN);
	took("patience", t0);
}

/* --- timers --- */

static volatile sig_atomic_t rings;

static void on_ring(int sig)
{
	(void)sig;
	rings = rings + 1;
}

static void catch(int sig, int flags)
{
	struct sigaction act = { .sa_handler = on_ring, .sa_flags = flags };
	sigaction(sig, &act, NULL);
}

static void timers(void)
{
	int64_t t0 = clock_of(CLOCK_MONOTONIC);
	int fd = timerfd_create(CLOCK_MONOTONIC, 0);
	struct itimerspec every = { { 0, 250000000 }, { 1, 0 } };
	uint64_t n = 0;
	timerfd_settime(fd, 0, &every, NULL);
	if (read(fd, &n, 8) != 8)
		abort();
	printf("%d\n", (int)n);
	took("timerfd", t0);
	sleep(1);
	struct pollfd p = { .fd = fd, .events = POLLIN };
	printf("%d", poll(&p, 1, -1));
	if (read(fd, &n, 8) != 8)
		abort();
	printf(" %d %d\n", (int)n, poll(&p, 1, 0));
	every = (struct itimerspec){ { 0, 0 }, { 0, 0 } };
	timerfd_settime(fd, 0, &every, NULL);
	printf("%d\n", poll(&p, 1, 5000));
	took("off", t0);

	catch(SIGALRM, 0);
	struct itimerval often = { { 0, 100000 }, { 0, 100000 } };
	setitimer(ITIMER_REAL, &often, NULL);
	while (rings < 5)
		pause();
	setitimer(ITIMER_REAL, &(struct itimerval){ { 0, 0 }, { 0, 0 } }, NULL);
	took("setitimer", t0);
	alarm(2);
	printf("left %u\n", sleep(10));
	took("alarm", t0);

	timer_t timer;
	struct sigevent how = { .sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGUSR1 };
	catch(SIGUSR1, 0);
	timer_create(CLOCK_MONOTONIC, &how, &timer);
	timer_settime(timer, 0, &(struct itimerspec){ { 0, 0 }, { 3, 0 } }, NULL);
	pause();
	took("timer_create", t0);
}

/* --- signals --- */

static void *kill_soon(void *thread)
{
	usleep(100000);
	pthread_kill(*(pthread_t *)thread, SIGUSR1);
	return NULL;
}

/* A signal is blocked but for the time in which a call waits: one that comes then, and one that was there before. */
static void masks(void)
{
	pthread_t self = pthread_self(), t;
	sigset_t one, none;
	struct epoll_event event;
	sigemptyset(&none);
	sigemptyset(&one);
	sigaddset(&one, SIGUSR1);
	catch(SIGUSR1, SA_RESTART);
	pthread_sigmask(SIG_BLOCK, &one, NULL);
	for (int i = 0; i < 6; i++) {
		pthread_create(&t, NULL, kill_soon, &self);
		if (i % 2)
			usleep(500000);
		int r = i < 2 ? ppoll(NULL, 0, NULL, &none) : i < 4 ? pselect(0, NULL, NULL, NULL, NULL, &none) :
			epoll_pwait(epoll_create1(0), &event, 1, -1, &none);
		printf("%d ", r == -1 && errno == EINTR ? rings : -1);
		pthread_join(t, NULL);
	}
}

static void signals(void)
{
	pthread_t self = pthread_self(), t;
	int fd[2];
	char c;
	int64_t t0 = clock_of(CLOCK_MONOTONIC);
	struct timespec rest = { 0 };
	catch(SIGUSR1, 0);
	if (pipe(fd) != 0)
		abort();
	pthread_create(&t, NULL, kill_soon, &self);
	int r = nanosleep(&(struct timespec){ .tv_sec = 1 }, &rest);
	printf("sleep %d %d, left %ld\n", r, errno == EINTR, (rest.tv_nsec + 5000000) / 10000000);
	pthread_join(t, NULL);
	pthread_create(&t, NULL, kill_soon, &self);
	errno = 0;
	printf("read %d", (int)read(fd[0], &c, 1));
	printf(" %d\n", errno == EINTR);
	pthread_join(t, NULL);
	catch(SIGUSR1, SA_RESTART);
	later(&fd[1]);
	pthread_create(&t, NULL, kill_soon, &self);
	printf("again %d\n", (int)read(fd[0], &c, 1));
	pthread_join(t, NULL);
	took("signals", t0);

	sigset_t one, none;
	sigemptyset(&none);
	sigemptyset(&one);
	sigaddset(&one, SIGUSR1);
	pthread_sigmask(SIG_BLOCK, &one, NULL);
	pthread_create(&t, NULL, kill_soon, &self);
	usleep(500000);
	printf("blocked %d", rings);
	sigsuspend(&none);
	printf(" %d\n", rings);
	pthread_join(t, NULL);
	printf("%d", sigtimedwait(&one, NULL, &(struct timespec){ .tv_sec = 1 }));
	pthread_create(&t, NULL, kill_soon, &self);
	printf(" %d\n", sigtimedwait(&one, NULL, NULL) == SIGUSR1);
	pthread_join(t, NULL);
	took("all", t0);
}

/* --- processes --- */

static pid_t forked(int status, int after_ms)
{
	fflush(stdout);
	pid_t pid = fork();
	if (pid == 0) {
		usleep((useconds_t)after_ms * 1000);
		_exit(status);
	}
	return pid;
}

static void children(void)
{
	int status, fd[2];
	char text[64] = "";
	int64_t t0 = clock_of(CLOCK_MONOTONIC);
	pid_t first = forked(3, 2000), second = forked(4, 1000);
	printf("none yet %d\n", waitpid(-1, &status, WNOHANG));
	pid_t pid = waitpid(-1, &status, 0);
	printf("%d %d\n", pid == second, WEXITSTATUS(status));
	siginfo_t info = { 0 };
	int r = waitid(P_PID, (id_t)first, &info, WEXITED);
	printf("%d %d %d\n", r, info.si_pid == first, info.si_status);
	took("children", t0);
	printf("%d", waitpid(-1, &status, 0));
	printf(" %d\n", errno == ECHILD);

	pid = forked(0, 100000);
	usleep(1000);
	kill(pid, SIGTERM);
	printf("%d", waitpid(pid, &status, 0) == pid);
	printf(" %d\n", WTERMSIG(status));
	pid = forked(0, 100000);
	kill(pid, SIGKILL);
	printf("%d", waitpid(pid, &status, 0) == pid);
	printf(" %d\n", WTERMSIG(status));

	catch(SIGCHLD, 0);
	forked(0, 500);
	printf("left %u", sleep(10));
	printf(", rang %d\n", rings);
	wait(NULL);

	if (pipe(fd) != 0)
		abort();
	FILE *f = popen("sleep 5; echo $((1 + 1))", "r");
	if (!f || !fgets(text, sizeof text, f))
		abort();
	printf("%s%d\n", text, pclose(f));
	took("all", t0);
}

/* Go has signalled its children through a pidfd since 1.23. The child must exit now, not when its sleep ends. */
static void pidfds(void)
{
	enum { BY_PIDFD = 3 }; /* P_PIDFD */
	int64_t t0 = clock_of(CLOCK_MONOTONIC);
	for (int i = 0; i < 4; i++) {
		siginfo_t info = { 0 };
		pid_t child = forked(0, 100000);
		int fd = (int)syscall(SYS_pidfd_open, child, 0);
		usleep(100000);
		syscall(SYS_pidfd_send_signal, fd, i % 2 ? SIGTERM : SIGKILL, NULL, 0);
		if (i >= 2)
			poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, -1);
		syscall(SYS_waitid, BY_PIDFD, fd, &info, WEXITED, NULL);
		printf("%d ", info.si_pid == child ? info.si_status : -1);
	}
	took("all", t0);
}

static void numbers(void)
{
	pid_t pid = getpid(), child;
	int status, fd[2];
	if (pipe(fd) != 0)
		abort();
	fflush(stdout);
	if ((child = fork()) == 0) {
		pid_t ids[2] = { getpid(), getppid() };
		_exit(write(fd[1], ids, sizeof ids) != sizeof ids);
	}
	pid_t ids[2] = { 0 };
	if (read(fd[0], ids, sizeof ids) != sizeof ids || waitpid(child, &status, 0) != child)
		abort();
	printf("%d %d %d\n", pid > 1 << 22, gettid() == pid, getpgrp() == pid);
	printf("%d %d %d\n", ids[0] == child, ids[1] == pid, kill(pid, 0));
}

struct shared {
	pthread_mutex_t lock;
	pthread_cond_t turn;
	int n;
};

/* A lock between processes, which see it at different places. */
static void shared_locks(void)
{
	int fd = memfd_create("shared", 0);
	if (ftruncate(fd, 4096) != 0)
		abort();
	struct shared *s = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	pthread_mutexattr_t of_lock;
	pthread_condattr_t of_turn;
	pthread_mutexattr_init(&of_lock);
	pthread_condattr_init(&of_turn);
	pthread_mutexattr_setpshared(&of_lock, PTHREAD_PROCESS_SHARED);
	pthread_condattr_setpshared(&of_turn, PTHREAD_PROCESS_SHARED);
	pthread_mutex_init(&s->lock, &of_lock);
	pthread_cond_init(&s->turn, &of_turn);
	fflush(stdout);
	pid_t child = fork();
	if (child == 0)
		s = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	for (int i = 0; i < 50; i++) {
		pthread_mutex_lock(&s->lock);
		while (s->n % 2 != (child == 0))
			pthread_cond_wait(&s->turn, &s->lock);
		s->n++;
		pthread_cond_signal(&s->turn);
		pthread_mutex_unlock(&s->lock);
	}
	if (child == 0)
		_exit(0);
	waitpid(child, NULL, 0);
	printf("%d\n", s->n);
}

static void *sleep_long(void *arg)
{
	sleep(1000);
	return arg;
}

static void *exec_echo(void *arg)
{
	execl("/bin/echo", "echo", "another program", (char *)NULL);
	return arg;
}

/* A program takes the place of one with several threads. */
static void execs(void)
{
	pthread_t t;
	pthread_create(&t, NULL, sleep_long, NULL);
	printf("then ");
	fflush(stdout);
	pthread_create(&t, NULL, exec_echo, NULL);
	sleep(1000);
}

/* Freeing this many pages makes execve last for several ticks, as it does on a busy machine. */
static void execs_slowly(void)
{
	enum { BYTES = 128 << 20 };
	if (mmap(NULL, BYTES, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_POPULATE, -1, 0) == MAP_FAILED)
		return;
	usleep(1000);
	exec_echo(NULL);
}

static void *say_last(void *arg)
{
	sleep(2);
	printf("the last thread\n");
	return arg;
}

static void leaves_first(void)
{
	pthread_t t;
	pthread_create(&t, NULL, say_last, NULL);
	pthread_exit(NULL);
}

static void *crash(void *arg)
{
	sleep(1);
	abort();
	return arg;
}

static void dies(void)
{
	pthread_t t;
	pthread_create(&t, NULL, crash, NULL);
	sleep_long(NULL);
}

/* --- chance --- */

static void chance(void)
{
	uint32_t a, b;
	int fd = open("/dev/urandom", O_RDONLY);
	if (getrandom(&a, sizeof a, 0) != sizeof a || read(fd, &b, sizeof b) != sizeof b)
		abort();
	/* Docker's default profile forbids this personality. Then only new mappings have constant addresses. */
	bool stack_is_fixed = personality(0xffffffff) & ADDR_NO_RANDOMIZE;
	void *mapping = mmap(NULL, 1 << 22, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	printf("%08x %08x %p %p\n", a, b, mapping, stack_is_fixed ? (void *)&a : NULL);
}

/* --- mistakes --- */

static int balance;

/* Each writes something down between reading and writing: as in any real program, and without a lock. */
static void *pay_in(void *note)
{
	int seen = balance;
	if (write(*(int *)note, "paid\n", 5) != 5)
		abort();
	balance = seen + 1;
	return NULL;
}

static void race(void)
{
	pthread_t t[2];
	int note = open("/dev/null", O_WRONLY);
	for (int i = 0; i < 2; i++)
		pthread_create(&t[i], NULL, pay_in, &note);
	for (int i = 0; i < 2; i++)
		pthread_join(t[i], NULL);
	printf("%d\n", balance);
}

static pthread_mutex_t both[2] = { PTHREAD_MUTEX_INITIALIZER, PTHREAD_MUTEX_INITIALIZER };

static void *lock_both(void *arg)
{
	int first = *(int *)arg;
	pthread_mutex_lock(&both[first]);
	sched_yield();
	pthread_mutex_lock(&both[!first]);
	pthread_mutex_unlock(&both[!first]);
	pthread_mutex_unlock(&both[first]);
	return NULL;
}

static void deadlock(void)
{
	pthread_t t[2];
	int order[2] = { 0, 1 };
	for (int i = 0; i < 2; i++)
		pthread_create(&t[i], NULL, lock_both, &order[i]);
	for (int i = 0; i < 2; i++)
		pthread_join(t[i], NULL);
	printf("free\n");
}

static void *lock_file(void *path)
{
	int fd = open(path, O_RDWR | O_CREAT, 0600);
	flock(fd, LOCK_EX);
	sleep(5);
	close(fd);
	return NULL;
}

/* A call that virtual time does not know. */
static void unknown(void)
{
	char path[] = "/tmp/vtime-XXXXXX";
	pthread_t t[2];
	close(mkstemp(path));
	for (int i = 0; i < 2; i++)
		pthread_create(&t[i], NULL, lock_file, path);
	for (int i = 0; i < 2; i++)
		pthread_join(t[i], NULL);
	unlink(path);
	printf("both\n");
}

static volatile int flag; /* a bool would be read once: -fsanitize=undefined keeps what it has checked */

static void *raise_flag(void *arg)
{
	usleep(100000);
	flag = 1;
	return arg;
}

/* Virtual time stands still while a program computes, and this one waits for a time without any call. */
static void spins(void)
{
	pthread_t t;
	pthread_create(&t, NULL, raise_flag, NULL);
	while (!flag)
		;
	printf("seen\n");
}

/* This one counts meanwhile, in no register: how far it comes depends on the machine. */
static void hog(void)
{
	static unsigned laps;
	pthread_t t;
	pthread_create(&t, NULL, raise_flag, NULL);
	while (!flag)
		__atomic_fetch_add(&laps, 1, __ATOMIC_RELAXED);
	printf("seen\n");
}

/* It spins with calls that take no time. */
static void asks_on(void)
{
	pthread_t t;
	struct stat st;
	pthread_create(&t, NULL, raise_flag, NULL);
	while (!flag)
		stat("/", &st);
	printf("seen\n");
}

/* Alone, most of its writes need no stop. They are the same to it, also those that fail or go elsewhere. */
static void writes_alone(void)
{
	static char much[20000];
	int out = dup(STDOUT_FILENO), other[2];
	for (int i = 0; i < 6; i++) {
		usleep(i % 3 ? 0 : 1000);
		dprintf(STDOUT_FILENO, "%d", i);
		dprintf(STDOUT_FILENO, " ");
	}
	usleep(1000);
	const char *nothing = mmap(NULL, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	bool is_refused = write(STDOUT_FILENO, nothing, 1) == -1 && errno == EFAULT;
	if (pipe(other) != 0 || fcntl(other[1], F_SETPIPE_SZ, 4096) < 0)
		return;
	catch(SIGALRM, 0);
	alarm(1);
	dup2(other[1], STDOUT_FILENO);
	dprintf(out, "%d %zd\n", is_refused, write(STDOUT_FILENO, much, sizeof much));
}

/* --- the table --- */

static const struct program {
	const char *name;
	void (*run)(void);
	const char *prints; /* with every seed; NULL: another test looks at it */
	int status;
} programs[] = {
	{ "sleeps", sleeps, "sleep 3600000\nusleep 3600002\nuntil 7200000\n1\n", 0 },
	{ "clocks", clocks, "1767225600 1767225600 1767225600\nforward 1, worked little 1\nbusy until 15000\n", 0 },
	{ "file times", file_times, "0 1 1 3 1 5 6 6 7 99 10 11 12 ", 0 },
	{ "locks", locks, "400, late 1\nall 2000\n", 0 },
	{ "urgent locks", urgent_locks, "one after the other 3000\n", 0 },
	{ "polls", polls, "0 0\npoll 200\n1 1\npoll 500\n0 0\nselect 700\n1 1 left 70\nselect 1000\n0\n1 7\nepoll 1500\n", 0 },
	{ "pipes", pipes, "wrote 300000\nread 300000\nevent 2\n", 0 },
	{ "sockets", sockets, "ping\npong\n-1 1\npatience 3000\n", 0 },
	{ "timers", timers, "1\ntimerfd 1000\n1 4 0\n0\noff 7000\nsetitimer 7500\nleft 8\nalarm 9500\n"
		"timer_create 12500\n", 0 },
	{ "signals", signals, "sleep -1 1, left 90\nread -1 1\nagain 1\nsignals 500\nblocked 3 4\n-1 1\nall 2100\n", 0 },
	{ "masks", masks, "1 2 3 4 5 6 ", 0 },
	{ "children", children, "none yet 0\n1 4\n0 1 3\nchildren 2000\n-1 1\n1 15\n1 9\nleft 9, rang 1\n2\n0\n"
		"all 7501\n", 0 },
	{ "pidfds", pidfds, "9 15 9 15 all 400\n", 0 },
	{ "numbers", numbers, "1 1 1\n1 1 0\n", 0 },
	{ "shared locks", shared_locks, "100\n", 0 },
	{ "execs", execs, "then another program\n", 0 },
	{ "leaves first", leaves_first, "the last thread\n", 0 },
	{ "spins", spins, "seen\n", 0 },
	{ "writes alone", writes_alone, "0 1 2 3 4 5 1 4096\n", 0 },
	{ "asks on", asks_on, "seen\n", 0 },
	{ "dies", dies, "", SIGABRT },
	{ "chance", chance, NULL, 0 },
	{ "race", race, NULL, 0 },
	{ "deadlock", deadlock, NULL, 0 },
	{ "unknown", unknown, NULL, 0 },
	{ "execs slowly", execs_slowly, NULL, 0 },
	{ "hog", hog, NULL, 0 },
	{ 0 },
};

static const struct program *program_find(const char *name)
{
	for (const struct program *p = programs; p->run; p++)
		if (strcmp(p->name, name) == 0)
			return p;
	return NULL;
}

/* --- running them --- */

struct ran {
	struct buf said, waits;
	enum vtime_state state;
	int status;
	int64_t now;
	char doubt[256];
};

static void ran_done(struct ran *r)
{
	buf_done(&r->said);
	buf_done(&r->waits);
}

static void hear(int fd, struct buf *b)
{
	char piece[4096];
	for (ssize_t n; (n = read(fd, piece, sizeof piece)) > 0;)
		buf_add(b, piece, (size_t)n);
}

static struct ran run_program(const char *name, uint64_t seed)
{
	static char self[] = "/proc/self/exe";
	char word[32];
	char *argv[] = { self, word, NULL }, path[] = "PATH=/usr/bin:/bin", leaks[] = VTIME_NO_LEAKS;
	char *env[] = { path, leaks, NULL };
	int out[2], in = open("/dev/null", O_RDWR | O_CLOEXEC);
	struct ran r = { .state = VTIME_BUSY };
	snprintf(word, sizeof word, "%s", name);
	assert_int_equal(pipe2(out, O_CLOEXEC), 0);
	fcntl(out[0], F_SETFL, O_NONBLOCK);
	struct vtime *v = vtime_start(&(struct vtime_spec){ .argv = argv, .env = env, .fd = { in, out[1], STDERR_FILENO },
		.is_heard = true, .seed = seed });
	if (!v)
		fail_msg("%s: %s", name, strerror(errno));
	close(out[1]);
	while (r.state == VTIME_BUSY || r.state == VTIME_SPOKE) {
		r.state = vtime_run(v, vtime_now(v), VTIME_NEVER);
		hear(out[0], &r.said);
		if (r.state == VTIME_SPOKE)
			vtime_wrote(v, -1);
	}
	r.status = vtime_status(v);
	r.now = vtime_now(v);
	snprintf(r.doubt, sizeof r.doubt, "%s", vtime_doubt(v) ? vtime_doubt(v) : "");
	vtime_print_waits(v, &r.waits);
	vtime_end(v);
	close(out[0]);
	close(in);
	return r;
}

static const char *said(struct ran *r)
{
	return buf_cstr(&r->said);
}

/* --- the tests --- */

enum { SEEDS = 3, PIPE_SEEDS = 40 /* few orders fill a pipe while its reader waits */, MISTAKE_SEEDS = 100 };

static void test_meaning(void **state)
{
	(void)state;
	for (const struct program *p = programs; p->run; p++)
		for (uint64_t seed = 1; p->prints && seed <= (p->run == pipes ? PIPE_SEEDS : SEEDS); seed++) {
			struct ran r = run_program(p->name, seed);
			if (strcmp(said(&r), p->prints) != 0 || r.state != VTIME_ENDED || r.status != p->status)
				fail_msg("%s, seed %d: state %d, status %d, doubt \"%s\", waits \"%s\", said:\n%s\nexpected:\n%s", p->name,
					(int)seed, r.state, r.status, r.doubt, buf_cstr(&r.waits), said(&r), p->prints);
			assert_string_equal(r.doubt, "");
			ran_done(&r);
		}
}

/* Not only what it says: the ns of its end, too. */
static void test_same_seed(void **state)
{
	(void)state;
	for (const struct program *p = programs; p->run; p++)
		for (uint64_t seed = 1; p->run != hog && p->run != unknown && seed <= SEEDS; seed++) {
			struct ran a = run_program(p->name, seed), b = run_program(p->name, seed);
			if (strcmp(said(&a), said(&b)) != 0 || a.now != b.now || a.state != b.state)
				fail_msg("%s, seed %d:\n%s%lld, and then:\n%s%lld", p->name, (int)seed, said(&a), (long long)a.now, said(&b),
					(long long)b.now);
			ran_done(&a);
			ran_done(&b);
		}
}

static void test_slow_exec_survives(void **state)
{
	(void)state;
	ticks_hurry();
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct ran r = run_program("execs slowly", seed);
		assert_string_equal(r.doubt, "");
		assert_string_equal(said(&r), "another program\n");
		ran_done(&r);
	}
}

static void test_chance_follows_the_seed(void **state)
{
	(void)state;
	struct ran a = run_program("chance", 1), b = run_program("chance", 2);
	assert_string_not_equal(said(&a), said(&b));
	assert_string_equal(strchr(said(&a), 'x'), strchr(said(&b), 'x')); /* addresses are the same */
	ran_done(&a);
	ran_done(&b);
}

static void test_race_is_found(void **state)
{
	(void)state;
	bool lost = false, kept = false;
	for (uint64_t seed = 1; seed <= MISTAKE_SEEDS && !(lost && kept); seed++) {
		struct ran r = run_program("race", seed);
		lost |= strcmp(said(&r), "1\n") == 0;
		kept |= strcmp(said(&r), "2\n") == 0;
		ran_done(&r);
	}
	assert_true(lost);
	assert_true(kept);
}

static void test_deadlock_is_told(void **state)
{
	(void)state;
	bool stuck = false, was_free = false;
	for (uint64_t seed = 1; seed <= MISTAKE_SEEDS && !(stuck && was_free); seed++) {
		struct ran r = run_program("deadlock", seed);
		if (r.state == VTIME_QUIET)
			assert_non_null(strstr(buf_cstr(&r.waits), "thread 3 is blocked in futex (a lock"));
		else
			assert_string_equal(said(&r), "free\n");
		stuck |= r.state == VTIME_QUIET;
		was_free |= r.state == VTIME_ENDED;
		ran_done(&r);
	}
	assert_true(stuck);
	assert_true(was_free);
}

static void test_what_is_not_known_is_named(void **state)
{
	(void)state;
	struct ran r = run_program("unknown", 1);
	assert_string_equal(r.doubt, "blocked in flock, which virtual time does not support");
	assert_string_equal(said(&r), "both\n");
	ran_done(&r);
	r = run_program("hog", 1);
	assert_string_equal(r.doubt, "computed or polled memory for over 1 s without a system call");
	assert_string_equal(said(&r), "seen\n");
	ran_done(&r);
}

static void test_no_such_program(void **state)
{
	(void)state;
	char name[] = "/no/such/program", *argv[] = { name, NULL };
	assert_null(vtime_start(&(struct vtime_spec){ .argv = argv, .env = argv + 1, .fd = { 0, 1, 2 } }));
	assert_int_equal(errno, ENOENT);
}

int main(int argc, char **argv)
{
	const struct program *p = argc == 2 ? program_find(argv[1]) : NULL;
	if (p) {
		p->run();
		return 0;
	}
	struct err e;
	if (vtime_check(&e) != 0) {
		printf("skipped: %s\n0 passed, 0 failed, 1 skipped\n", e.text);
		return 0;
	}
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_meaning),
		cmocka_unit_test(test_same_seed),
		cmocka_unit_test(test_slow_exec_survives),
		cmocka_unit_test(test_chance_follows_the_seed),
		cmocka_unit_test(test_race_is_found),
		cmocka_unit_test(test_deadlock_is_told),
		cmocka_unit_test(test_what_is_not_known_is_named),
		cmocka_unit_test(test_no_such_program),
	};
	struct ticks ticks;
	cpu_set_t one; /* as on sim: a switch on one core is cheap */
	CPU_ZERO(&one);
	CPU_SET((size_t)sched_getcpu(), &one);
	sched_setaffinity(0, sizeof one, &one);
	ticks_start(&ticks);
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	ticks_stop(&ticks);
	return failed;
}
