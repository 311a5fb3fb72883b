#include "subprocess.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { STATUS_WORLD = 3 };

int dlab_run_quietly(const char *const *argv, const char *folder, struct err *e)
{
	int status = -1;
	pid_t pid = fork();
	if (pid == 0) {
		int null = open("/dev/null", O_RDWR);
		if (null >= 0 && dup2(null, STDIN_FILENO) >= 0 && dup2(null, STDOUT_FILENO) >= 0 &&
		    (!folder || chdir(folder) == 0) && setenv("PYTHONDONTWRITEBYTECODE", "1", 1) == 0)
			execv("/proc/self/exe", (char *const *)(uintptr_t)argv);
		_exit(STATUS_WORLD);
	}
	while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR)
		;
	return pid > 0 && WIFEXITED(status) ? WEXITSTATUS(status) : err_set(e, "cannot run `dlab %s`", argv[1]);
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

void subprocess_leave_terminal(int output)
{
	sigset_t none;
	sigemptyset(&none);
	setsid();
	signal(SIGINT, SIG_DFL);
	signal(SIGQUIT, SIG_DFL);
	signal(SIGTERM, SIG_DFL);
	sigprocmask(SIG_SETMASK, &none, NULL);
	prctl(PR_SET_PDEATHSIG, SIGTERM);
	dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
	dup2(output, STDOUT_FILENO);
	dup2(output, STDERR_FILENO);
}
