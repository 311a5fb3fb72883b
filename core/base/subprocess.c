#include "subprocess.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "exit_status.h"

pid_t subprocess_fork_worker(int death_signal)
{
	pid_t parent = getpid(), pid = fork();
	if (pid == 0 && death_signal) {
		prctl(PR_SET_PDEATHSIG, death_signal);
		if (getppid() != parent) /* it ended before the request, so the signal will never come */
			_exit(EXIT_WORLD);
	}
	return pid;
}

static void reset_signals(const struct subprocess *s)
{
	sigset_t none;
	for (int number = 1; number <= SIGSYS; number++)
		if (s->default_signals & SIGNAL_BIT(number))
			signal(number, SIG_DFL);
	sigemptyset(&none);
	if (!s->keeps_signal_mask)
		sigprocmask(SIG_SETMASK, &none, NULL);
}

static bool redirect(int from, int to)
{
	if (from == 0)
		return true;
	if (from == DEV_NULL)
		from = open("/dev/null", O_RDWR | O_CLOEXEC);
	return from >= 0 && dup2(from, to) == to && fcntl(to, F_SETFD, 0) == 0;
}

/* In the child. It leaves the terminal's session first, so that a Ctrl-C cannot arrive with the default action. */
static bool set_up(const struct subprocess *s)
{
	if (s->own_session)
		setsid();
	reset_signals(s);
	for (const char *const *variable = s->variables; variable && *variable; variable++)
		if (putenv(xstrdup(*variable)) != 0)
			return false;
	return redirect(s->in, STDIN_FILENO) && redirect(s->out, STDOUT_FILENO) && redirect(s->err, STDERR_FILENO) &&
		(!s->folder || chdir(s->folder) == 0);
}

pid_t subprocess_fork(const struct subprocess *s)
{
	pid_t pid = subprocess_fork_worker(s->death_signal);
	if (pid == 0 && !set_up(s))
		_exit(EXIT_WORLD);
	return pid;
}

/* A successful exec closes `report`. Any failure writes its errno there. */
[[noreturn]] static void exec_or_report(const struct subprocess *s, int report)
{
	if (report <= STDERR_FILENO)
		report = fcntl(report, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	if (set_up(s))
		execvpe(s->program ? s->program : s->argv[0], (char *const *)(uintptr_t)s->argv,
			s->environment ? s->environment : environ);
	int error = errno;
	while (write(report, &error, sizeof error) < 0 && errno == EINTR)
		;
	_exit(EXIT_WORLD);
}

pid_t subprocess_start(const struct subprocess *s)
{
	int report[2];
	if (pipe2(report, O_CLOEXEC) != 0)
		return SUBPROCESS_NO_FORK;
	pid_t pid = subprocess_fork_worker(s->death_signal);
	if (pid == 0)
		exec_or_report(s, report[1]);
	int error = pid < 0 ? errno : 0;
	close(report[1]);
	while (read(report[0], &error, sizeof error) < 0 && errno == EINTR)
		;
	close(report[0]);
	if (pid > 0 && error) {
		subprocess_wait(pid);
		pid = SUBPROCESS_NO_EXEC;
	}
	errno = error;
	return pid;
}

int subprocess_wait(pid_t pid)
{
	int status;
	assert(pid > 0);
	while (waitpid(pid, &status, 0) < 0)
		if (errno != EINTR)
			return -1;
	return status;
}

int subprocess_run(const struct subprocess *s)
{
	pid_t pid = subprocess_start(s);
	return pid < 0 ? pid : subprocess_wait(pid);
}

int64_t subprocess_cpu_ns(pid_t pid)
{
	clockid_t clock;
	struct timespec t;
	if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &t) != 0)
		return 0;
	return t.tv_sec * NS_PER_S + t.tv_nsec;
}

int dlab_run_quietly(const char *const *argv, const char *folder, struct err *e)
{
	int status = subprocess_run(&(struct subprocess){ .program = DLAB_PROGRAM, .argv = argv, .folder = folder,
		.variables = (const char *[]){ "PYTHONDONTWRITEBYTECODE=1", NULL }, .in = DEV_NULL, .out = DEV_NULL });
	return status >= 0 && WIFEXITED(status) ? WEXITSTATUS(status) : err_set(e, "cannot run `dlab %s`", argv[1]);
}

bool shell_first_line(const char *command, char *line, size_t size)
{
	FILE *f = popen(command, "re");
	bool got = f && fgets(line, (int)size, f);
	line[got ? strcspn(line, "\n") : 0] = '\0';
	while (f && getc(f) != EOF)
		;
	return f && pclose(f) == 0 && got;
}
