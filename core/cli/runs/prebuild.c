#include "prebuild.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/subprocess.h"
#include "cli/command/cmd.h"
#include "runner/reruns/rebuild.h"

enum { NICENESS = 10, POLL_MS = 50, CLEANUP_MS = 3000 };

/* Linux may schedule each session as a group, whose priority is separate from that of its processes. */
static void exec_at_low_priority(char *const *argv)
{
	int group = open("/proc/self/autogroup", O_WRONLY | O_CLOEXEC);
	if (group >= 0)
		dprintf(group, "%d", NICENESS);
	setpriority(PRIO_PROCESS, 0, NICENESS);
	execvp(argv[0], argv);
	_exit(EXIT_WORLD);
}

/* On SIGINT, build tools delete their partial output. As the subreaper, we can wait for their children too. */
static void interrupt(pid_t build)
{
	if (kill(-build, SIGINT) != 0) { /* it has not created its group yet */
		kill(build, SIGKILL);
		waitpid(build, NULL, 0);
	}
	for (int waited_ms = 0; waitpid(-build, NULL, WNOHANG) >= 0; waited_ms += POLL_MS) {
		if (waited_ms >= CLEANUP_MS)
			kill(-build, SIGKILL);
		poll(NULL, 0, POLL_MS);
	}
}

static int await_or_interrupt(pid_t build, const sigset_t *signals, struct err *e)
{
	const struct timespec period = { .tv_nsec = POLL_MS * NS_PER_MS };
	int status = 0;
	while (waitpid(build, &status, WNOHANG) == 0)
		if (sigtimedwait(signals, NULL, &period) == SIGTERM) {
			interrupt(build);
			return err_set(e, "it was interrupted");
		}
	return status;
}

static int run_at_low_priority(const void *, const char *folder, char *const *argv, struct err *e)
{
	sigset_t signals, before;
	sigemptyset(&signals);
	sigaddset(&signals, SIGTERM);
	sigprocmask(SIG_BLOCK, &signals, &before);
	pid_t build = subprocess_fork(&(struct subprocess){ .folder = folder, .own_session = true });
	if (build == 0)
		exec_at_low_priority(argv);
	int status = build < 0 ? err_errno(e, "cannot start %s", argv[0]) : await_or_interrupt(build, &signals, e);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return status;
}

int prebuild_run(void)
{
	const char *const argv[] = { "go", "build", "-buildvcs=false", ".", NULL };
	struct err e = { "" };
	char *home = dlab_home(&e);
	if (!home)
		return cmd_world(&e);
	char *sdk = xasprintf("%s/core/sdk/go", home);
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	int status = run_at_low_priority(NULL, sdk, (char *const *)(uintptr_t)argv, &e);
	if (status == 0)
		build_warnings_prepare(sdk, run_at_low_priority);
	free(sdk);
	free(home);
	return status == 0 ? EXIT_PASSED : EXIT_FAILED;
}
