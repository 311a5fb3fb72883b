/* checkpoint_kernel.c - the attributes of a process that a checkpoint cannot restore, and must find unchanged.
 * The list follows what fork(2) and execve(2) say is inherited or reset. */
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>

#include "checkpoint_in.h"

enum { SIGNALS = 64 };

/* FNV-1a, a word at a time. */
static void mix(uint64_t *hash, uint64_t word)
{
	*hash = (*hash ^ word) * UINT64_C(0x100000001b3);
	*hash ^= *hash >> 32;
}

static bool is_lasting_status(const char *line)
{
	static const char names[][12] = { "Name:", "Umask:", "TracerPid:", "Uid:", "Gid:", "Groups:", "VmLck:", "SigPnd:",
		"ShdPnd:", "Cap", "NoNewPrivs:", "Seccomp", "Cpus_" };
	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		if (*line == *names[i] && strncmp(line, names[i], strlen(names[i])) == 0)
			return true;
	return false;
}

static bool mix_status(uint64_t *hash, char *text)
{
	if (!proc_read("/proc/self/status", text) || !strstr(text, "\nThreads:\t1\n"))
		return false;
	for (const char *line = text, *end; (end = strchr(line, '\n')); line = end + 1)
		for (const char *at = is_lasting_status(line) ? line : end; at < end; at++)
			mix(hash, (unsigned char)*at);
	return true;
}

static void mix_signals(uint64_t *hash)
{
	for (long number = 1; number <= SIGNALS; number++) {
		struct kernel_sigaction action = { 0 };
		syscall(SYS_rt_sigaction, number, NULL, &action, sizeof action.mask);
		mix(hash, (uintptr_t)action.handler);
		mix(hash, action.flags);
		mix(hash, action.mask);
	}
	stack_t stack = { 0 };
	sigaltstack(NULL, &stack);
	mix(hash, (uintptr_t)stack.ss_sp);
}

static void mix_limits(uint64_t *hash)
{
	for (long resource = 0; resource < RLIM_NLIMITS; resource++) {
		uint64_t limit[2] = { 0 };
		syscall(SYS_prlimit64, 0L, resource, NULL, limit);
		mix(hash, limit[0]);
		mix(hash, limit[1]);
	}
	mix(hash, (uint64_t)getpriority(PRIO_PROCESS, 0));
	mix(hash, (uint64_t)syscall(SYS_sched_getscheduler, 0L));
}

static void mix_files(uint64_t *hash)
{
	const int fds[] = { STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO, AT_FDCWD };
	for (size_t i = 0; i < sizeof fds / sizeof *fds; i++) {
		struct stat file = { 0 };
		syscall(SYS_newfstatat, (long)fds[i], "", &file, (long)AT_EMPTY_PATH);
		mix(hash, file.st_dev);
		mix(hash, file.st_ino);
		mix(hash, (uint64_t)fcntl(fds[i], F_GETFL));
		mix(hash, (uint64_t)fcntl(fds[i], F_GETFD));
	}
}

static bool has_no_timers(char *text)
{
	for (long which = ITIMER_REAL; which <= ITIMER_PROF; which++) {
		struct itimerval timer;
		if (syscall(SYS_getitimer, which, &timer) != 0 || timerisset(&timer.it_value))
			return false;
	}
	return proc_read("/proc/self/timers", text) && !*text;
}

/* A child that has ended may have left descendants. Every process has page faults, so the usage shows that. */
static bool mix_children(uint64_t *hash)
{
	struct rusage ended = { 0 };
	siginfo_t info;
	getrusage(RUSAGE_CHILDREN, &ended);
	mix(hash, (uint64_t)ended.ru_minflt);
	return waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT | __WALL) != 0 && errno == ECHILD;
}

uint64_t kernel_state_hash(char text[PROC_TEXT_BYTES])
{
	uint64_t hash = UINT64_C(0xcbf29ce484222325);
	if (!mix_status(&hash, text) || !mix_children(&hash) || !has_no_timers(text))
		return 0;
	mix_signals(&hash);
	mix_limits(&hash);
	mix_files(&hash);
	return hash;
}
