/* vtime_support.c - checks whether this machine allows virtual time. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum support { SUPPORTED, NO_PTRACE, NO_SECCOMP, NOT_PROBED };

/* Yama's ptrace_scope 2 reserves ptrace for root, and 3 disables it. */
static bool yama_forbids_ptrace(void)
{
	FILE *f = fopen("/proc/sys/kernel/yama/ptrace_scope", "re");
	if (!f)
		return false;
	int scope = fgetc(f);
	fclose(f);
	return scope == '3' || (scope == '2' && geteuid() != 0);
}

static enum support probe_in_child(void)
{
	struct sock_filter allow = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
	struct sock_fprog program = { 1, &allow };
	if (ptrace(PTRACE_TRACEME, 0, NULL, NULL) != 0)
		return NO_PTRACE;
	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &program) != 0)
		return NO_SECCOMP;
	return SUPPORTED;
}

/* Container profiles, emulators and debuggers can each take ptrace away, so the only reliable check is to try it. */
static enum support probe(void)
{
	pid_t child = fork();
	if (child == 0)
		_exit((int)probe_in_child());
	for (int status; child > 0 && await_stop(child, &status) == 0; ptrace(PTRACE_CONT, child, NULL, NULL)) {
		if (WIFEXITED(status))
			return (enum support)WEXITSTATUS(status);
		if (WIFSIGNALED(status))
			return WTERMSIG(status) == SIGSYS ? NO_PTRACE : NOT_PROBED;
	}
	return NOT_PROBED;
}

int vtime_check(struct err *e)
{
	static enum support support = NOT_PROBED;
	if (support == NOT_PROBED)
		support = probe();
	if (support == NO_PTRACE && yama_forbids_ptrace())
		return err_set(e, "virtual time needs ptrace, which is restricted here; "
			"set the sysctl kernel.yama.ptrace_scope to 1");
	if (support == NO_PTRACE)
		return err_set(e, "virtual time needs ptrace, which a container, emulator or debugger is blocking");
	if (support == NO_SECCOMP)
		return err_set(e, "virtual time needs seccomp filters, which are unavailable here");
	return 0;
}

#endif
