#include "bounded_call.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { CHECK_MS = 100 };

/* In the forked process: a flag that it sets, and that its parent clears. */
static atomic_bool *has_progressed;

void bounded_call_progress(void)
{
	if (has_progressed)
		atomic_store_explicit(has_progressed, true, memory_order_relaxed);
}

static _Noreturn void answer_and_exit(const struct bounded_call *call, int fd, pid_t parent)
{
	struct buf answer = BUF_EMPTY;
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	FILE *to = getppid() == parent ? fdopen(fd, "w") : NULL;
	if (!to)
		_exit(EXIT_FAILURE);
	call->function(call->ctx, &answer);
	bool is_sent = fwrite(buf_cstr(&answer), 1, answer.n, to) == answer.n && fflush(to) == 0;
	_exit(is_sent ? EXIT_SUCCESS : EXIT_FAILURE);
}

/* 0 if it is unknown. */
static int64_t cpu_ns_of(pid_t pid)
{
	clockid_t clock;
	struct timespec t;
	if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &t) != 0)
		return 0;
	return t.tv_sec * NS_PER_S + t.tv_nsec;
}

/* A process that it forked may hold the pipe open for longer. */
static bool has_exited(pid_t pid)
{
	siginfo_t info = { 0 };
	return waitid(P_PID, (id_t)pid, &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid == pid;
}

/* False at the end of the file. */
static bool read_some(int fd, struct buf *answer)
{
	char chunk[BUFSIZ];
	ssize_t n = read(fd, chunk, sizeof chunk);
	if (n > 0)
		buf_add(answer, chunk, (size_t)n);
	return n > 0 || (n < 0 && errno == EINTR);
}

/* False if the process has stalled. Real time is counted in checks, which leaves out the time of a suspension. */
static bool read_answer(const struct bounded_call *call, pid_t pid, int fd, atomic_bool *progress, struct buf *answer)
{
	int64_t progress_cpu_ns = 0, stalled_ns = 0;
	for (;;) {
		bool is_over = has_exited(pid);
		int ready = poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, is_over ? 0 : CHECK_MS);
		if (ready > 0 ? !read_some(fd, answer) : is_over)
			return true;
		if (ready != 0)
			continue;
		stalled_ns += CHECK_MS * NS_PER_MS;
		if (atomic_exchange(progress, false)) {
			progress_cpu_ns = cpu_ns_of(pid);
			stalled_ns = 0;
		} else if (stalled_ns > call->real_limit_ns || cpu_ns_of(pid) - progress_cpu_ns > call->cpu_limit_ns) {
			return false;
		}
	}
}

static int reap(pid_t pid, bool has_stalled, struct err *e)
{
	int status = 0;
	if (has_stalled)
		kill(pid, SIGKILL);
	while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
		;
	if (has_stalled)
		return err_set(e, "made no progress, and was stopped");
	if (WIFSIGNALED(status))
		return err_set(e, "was killed by signal %d (%s)", WTERMSIG(status), strsignal(WTERMSIG(status)));
	return status == 0 ? 0 : err_set(e, "exited with status %d", WEXITSTATUS(status));
}

static int fork_and_wait(const struct bounded_call *call, atomic_bool *progress, struct buf *answer, struct err *e)
{
	int fd[2];
	if (pipe2(fd, O_CLOEXEC) != 0)
		return err_errno(e, "could not start");
	fflush(NULL);
	pid_t parent = getpid(), pid = fork();
	if (pid == 0) {
		has_progressed = progress;
		close(fd[0]);
		answer_and_exit(call, fd[1], parent);
	}
	int rc = pid < 0 ? err_errno(e, "could not start") : 0;
	close(fd[1]);
	if (rc == 0)
		rc = reap(pid, !read_answer(call, pid, fd[0], progress, answer), e);
	close(fd[0]);
	return rc;
}

int bounded_call(const struct bounded_call *call, struct buf *answer, struct err *e)
{
	atomic_bool *progress = mmap(NULL, sizeof *progress, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (progress == MAP_FAILED)
		return err_errno(e, "could not start");
	int rc = fork_and_wait(call, progress, answer, e);
	munmap(progress, sizeof *progress);
	return rc;
}
