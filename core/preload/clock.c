/* clock.c - the clock of a small computer, for nodes: it ticks every 16 ms, and begins anew with each start.
 *
 * Windows' clock ticks like that. And clocks go back in earnest, too: a machine without a battery wakes up at the time
 * that it remembers, another one is put right by NTP. A library that is loaded before the others (LD_PRELOAD) is all
 * that it takes to have such a day. It changes the time of day alone: who waits, waits by the monotonic clock. Programs
 * that do not ask the C library (Go's) see the machine's own clock.
 *
 * DLAB_CLOCK holds the time at which it begins, in ns since 1970. It needs no library, so any will do. */
#include <stdint.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "clock_protocol.h"

enum { TICK_NS = 16000000, START_NS = 500000000, NS_PER_S = 1000000000 };
/* Reading this clock id begins the day again. A node that the fork server starts does so, because it has no exec. */
enum { RESTART_CLOCK = 0x646c6162 };

static int64_t first_ns, begun_ns;
static int is_hosted;
static uint64_t incarnation;

static int64_t monotonic_ns(void)
{
	struct timespec t = { 0 };
	syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &t);
	return (int64_t)t.tv_sec * NS_PER_S + t.tv_nsec;
}

static void follow_setting(void)
{
	struct clock_setting setting;
	if (syscall(SYS_pread64, (long)CLOCK_SETTING_FD, &setting, sizeof setting, 0L) != sizeof setting)
		_exit(EXIT_FAILURE); /* dlab repeats the run with cold starts */
	if (setting.incarnation == __atomic_load_n(&incarnation, __ATOMIC_ACQUIRE))
		return;
	first_ns = setting.begin_ns;
	begun_ns = monotonic_ns();
	__atomic_store_n(&incarnation, setting.incarnation, __ATOMIC_RELEASE);
}

/* It begins when it is first asked, and stands until any process has started: who takes the time of its start for the
 * number of its life gets the same number each time, also on a busy machine. */
static int64_t day_ns(void)
{
	if (!begun_ns) {
		const char *text = getenv("DLAB_CLOCK");
		first_ns = text ? strtoll(text, NULL, 10) : 0;
		is_hosted = getenv(CLOCK_HOSTED_VARIABLE) != NULL;
		begun_ns = monotonic_ns();
	}
	if (is_hosted)
		follow_setting();
	if (!first_ns) { /* the library was loaded only for hash_keys.c */
		struct timespec t = { 0 };
		syscall(SYS_clock_gettime, CLOCK_REALTIME, &t);
		return (int64_t)t.tv_sec * NS_PER_S + t.tv_nsec;
	}
	int64_t gone = monotonic_ns() - begun_ns - START_NS, now = first_ns + (gone > 0 ? gone : 0);
	return now - now % TICK_NS;
}

__attribute__((visibility("default"))) int clock_gettime(clockid_t clock, struct timespec *t)
{
	if (clock == RESTART_CLOCK)
		begun_ns = 0;
	else if (clock != CLOCK_REALTIME && clock != CLOCK_REALTIME_COARSE)
		return (int)syscall(SYS_clock_gettime, clock, t);
	int64_t now = day_ns();
	*t = (struct timespec){ .tv_sec = now / NS_PER_S, .tv_nsec = now % NS_PER_S };
	return 0;
}

__attribute__((visibility("default"))) int gettimeofday(struct timeval *restrict t, void *restrict zone)
{
	(void)zone;
	int64_t now = day_ns();
	*t = (struct timeval){ .tv_sec = now / NS_PER_S, .tv_usec = now % NS_PER_S / 1000 };
	return 0;
}

__attribute__((visibility("default"))) time_t time(time_t *t)
{
	time_t now = day_ns() / NS_PER_S;
	if (t)
		*t = now;
	return now;
}
