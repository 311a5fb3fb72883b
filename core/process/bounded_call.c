#include "bounded_call.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/subprocess.h"

enum { CHECK_MS = 100 };

/* In the forked process: a flag that it sets, and that its parent clears. */
static atomic_bool *has_progressed;

void bounded_call_progress(void)
{
	if (has_progressed)
		atomic_store_explicit(has_progressed, true, memory_order_relaxed);
}

static void close_files_except(int kept)
{
	DIR *files = opendir("/proc/self/fd");
	if (!files)
		return;
	for (const struct dirent *entry; (entry = readdir(files));) {
		int fd = (int)strtol(entry->d_name, NULL, 10);
		if (fd > STDERR_FILENO && fd != kept && fd != dirfd(files))
			close(fd);
	}
	closedir(files);
}

/* The first byte tells the parent that the files are closed. */
[[noreturn]] static void answer_and_exit(const struct bounded_call *call, int fd)
{
	struct buf answer = BUF_EMPTY;
	if (call->closes_files)
		close_files_except(fd);
	FILE *to = fdopen(fd, "w");
	if (!to || write(fd, "", 1) != 1)
		_exit(EXIT_FAILURE);
	call->function(call->ctx, &answer);
	bool is_sent = fwrite(buf_cstr(&answer), 1, answer.n, to) == answer.n && fflush(to) == 0;
	_exit(is_sent ? EXIT_SUCCESS : EXIT_FAILURE);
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

/* Real time is counted in waits, which leaves out the time of a suspension. */
static bool is_stalled(struct running_call *r, int waited_ms)
{
	r->stalled_ns += waited_ms * NS_PER_MS;
	if (atomic_exchange(r->progress, false)) {
		r->progress_cpu_ns = r->cpu_ns;
		r->stalled_ns = 0;
	}
	return r->stalled_ns > r->call.real_limit_ns || r->cpu_ns - r->progress_cpu_ns > r->call.cpu_limit_ns;
}

bool bounded_call_wait(struct running_call *r, int ms, struct buf *answer)
{
	for (int ready = 1; ready != 0 && !r->has_answered;) {
		bool is_over = has_exited(r->pid);
		ready = poll(&(struct pollfd){ .fd = r->fd, .events = POLLIN }, 1, is_over ? 0 : ms);
		r->has_answered = ready > 0 ? !read_some(r->fd, answer) : is_over;
	}
	r->cpu_ns = subprocess_cpu_ns(r->pid);
	return r->has_answered || is_stalled(r, ms);
}

static int reap(pid_t pid, bool has_stalled, struct err *e)
{
	if (has_stalled)
		kill(pid, SIGKILL);
	int status = subprocess_wait(pid);
	if (has_stalled)
		return err_set(e, "made no progress, and was stopped");
	if (WIFSIGNALED(status))
		return err_set(e, "was killed by signal %d (%s)", WTERMSIG(status), strsignal(WTERMSIG(status)));
	return status <= 0 ? 0 : err_set(e, "exited with status %d", WEXITSTATUS(status));
}

static int fork_call(struct running_call *r, struct err *e)
{
	int fd[2];
	if (pipe2(fd, O_CLOEXEC) != 0)
		return err_errno(e, "could not start");
	fflush(NULL);
	r->fd = fd[0];
	r->pid = subprocess_fork_worker(SIGKILL);
	if (r->pid == 0) {
		has_progressed = r->progress;
		close(fd[0]);
		answer_and_exit(&r->call, fd[1]);
	}
	int rc = r->pid < 0 ? err_errno(e, "could not start") : 0;
	close(fd[1]);
	while (read(fd[0], &(char){ 0 }, 1) < 0 && errno == EINTR)
		;
	if (rc != 0)
		close(fd[0]);
	return rc;
}

int bounded_call_start(struct running_call *r, const struct bounded_call *call, struct err *e)
{
	*r = (struct running_call){ .call = *call };
	r->progress = mmap(NULL, sizeof *r->progress, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (r->progress == MAP_FAILED)
		return err_errno(e, "could not start");
	int rc = fork_call(r, e);
	if (rc != 0)
		munmap(r->progress, sizeof *r->progress);
	return rc;
}

int bounded_call_end(struct running_call *r, struct err *e)
{
	int rc = reap(r->pid, !r->has_answered, e);
	close(r->fd);
	munmap(r->progress, sizeof *r->progress);
	return rc;
}

int bounded_call(const struct bounded_call *call, struct buf *answer, struct err *e)
{
	struct running_call r;
	if (bounded_call_start(&r, call, e) != 0)
		return -1;
	while (!bounded_call_wait(&r, CHECK_MS, answer))
		;
	return bounded_call_end(&r, e);
}
