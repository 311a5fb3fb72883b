#include "subcommand.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { WORDS_MAX = 16 };

static _Noreturn void exec_dlab(const char *const *words)
{
	char *argv[WORDS_MAX + 1] = { NULL };
	for (int i = 0; i < WORDS_MAX && words[i]; i++)
		argv[i] = xstrdup(words[i]);
	sigset_t none;
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	signal(SIGINT, SIG_DFL);
	prctl(PR_SET_PDEATHSIG, SIGTERM);
	execv("/proc/self/exe", argv);
	perror("dlab");
	_exit(1);
}

/* Otherwise the dashboard would cover the command's last lines. */
static void wait_for_enter(void)
{
	fputs("\nPress Enter to return to the dashboard.", stdout);
	fflush(stdout);
	for (char key = 0; key != '\n' && read(STDIN_FILENO, &key, 1) == 1;)
		;
}

int subcommand_run(struct terminal *term, const char *const *words, struct err *e)
{
	struct sigaction before;
	sigaction(SIGINT, &(struct sigaction){ .sa_handler = SIG_IGN }, &before);
	term_suspend(term);
	pid_t pid = fork();
	if (pid == 0)
		exec_dlab(words);
	int rc = pid > 0 ? 0 : err_errno(e, "cannot start dlab %s", words[1]), status = 0;
	while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR)
		;
	if (pid > 0)
		wait_for_enter();
	term_resume(term);
	sigaction(SIGINT, &before, NULL);
	return rc < 0 ? rc : status != 0;
}
