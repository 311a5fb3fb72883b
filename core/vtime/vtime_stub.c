/* vtime_stub.c - the code that runs inside a program: its clock, and a write with a pass.
 *
 * What the vDSO has for time is replaced by jumps to these functions, in a page of the program (CODE_AT). They
 * count time by the reads themselves, and ask us only when something else is due. The Makefile builds this file without
 * what a compiler adds for safety: nothing that it would call is there. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <time.h>

#define INSIDE __attribute__((section("vtime_stub"), used, noinline))
#define PAGE ((volatile struct vtime_page *)PAGE_AT)

/* The gate comes first in the section. */
__asm__(".pushsection vtime_stub, \"ax\", @progbits\n"
	STUB_ASSEMBLY
	".balign 16; .popsection");

__attribute__((visibility("hidden"))) long stub_write_unseen(int fd, const void *from, size_t n);

/* False: it is too late for it to go on by itself. */
static inline __attribute__((always_inline)) bool tick(int64_t *now)
{
	if (PAGE->free_reads > 0) {
		PAGE->free_reads = PAGE->free_reads - 1;
		*now = PAGE->now;
		return true;
	}
	*now = PAGE->now + charge_read(PAGE);
	if (*now >= PAGE->stop_at)
		return false;
	PAGE->now = *now;
	return true;
}

/* The program's monotonic clock at that time. */
static inline __attribute__((always_inline)) int64_t local(int64_t now)
{
	return local_clock_monotonic(&((const struct vtime_page *)PAGE_AT)->clock, now);
}

static inline __attribute__((always_inline)) bool is_wall(int clock)
{
	return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
}

INSIDE long stub_clock_gettime(int clock, void *to)
{
	int64_t now, *t = to;
	bool of_work = clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
	if (of_work || !tick(&now))
		return ask(SYS_clock_gettime, clock, (long)to, 0);
	now = local(now) + (is_wall(clock) ? PAGE->wall : 0);
	t[0] = now / NS_PER_S;
	t[1] = now % NS_PER_S;
	return 0;
}

INSIDE long stub_gettimeofday(void *to, void *zone)
{
	int64_t now, *t = to;
	if (!tick(&now))
		return ask(SYS_gettimeofday, (long)to, (long)zone, 0);
	now = local(now) + PAGE->wall;
	if (t) {
		t[0] = now / NS_PER_S;
		t[1] = now % NS_PER_S / 1000;
	}
	return 0;
}

INSIDE long stub_time(int64_t *to)
{
	int64_t now;
	if (!tick(&now))
		return ask(SYS_time, (long)to, 0, 0);
	now = (local(now) + PAGE->wall) / NS_PER_S;
	if (to)
		*to = now;
	return now;
}

static inline __attribute__((always_inline)) bool has_newline(const volatile char *text, size_t n)
{
	while (n > 0 && text[n - 1] != '\n')
		n--;
	return n > 0;
}

INSIDE long stub_write(int fd, const void *from, size_t n)
{
	int64_t now;
	if (fd == 2 && n > 0 && n <= (size_t)PAGE->log_room && !has_newline(from, n)) {
		PAGE->log_room = PAGE->log_room - (int64_t)n;
		return stub_write_unseen(fd, from, n);
	}
	if (fd != 1 || n > SPEECH_SURE || !PAGE->pass || !tick(&now))
		return ask(SYS_write, fd, (long)from, (long)n);
	PAGE->pass = 0;
	PAGE->said = now;
	return stub_write_unseen(fd, from, n);
}

INSIDE long stub_getcpu(unsigned *cpu, unsigned *node)
{
	if (cpu)
		*cpu = 0;
	if (node)
		*node = 0;
	return 0;
}

/* The caller takes the system call then. */
INSIDE long stub_getrandom(void)
{
	return -ENOSYS;
}

#endif
