#include "study_programs.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { NOT_STARTED = 127, POLL_MS = 50 };

static void exec_program(const char *folder, const char *program, const char *const *argv)
{
	sigset_t none;
	sigemptyset(&none);
	signal(SIGINT, SIG_DFL);
	signal(SIGQUIT, SIG_DFL);
	sigprocmask(SIG_SETMASK, &none, NULL);
	prctl(PR_SET_PDEATHSIG, SIGHUP); /* on which an editor preserves unsaved changes */
	if (chdir(folder) == 0)
		execvp(program, (char *const *)(uintptr_t)argv);
	_exit(NOT_STARTED);
}

int study_run_program(struct study *s, const char *program, const char *const *argv)
{
	const struct sigaction ignore = { .sa_handler = SIG_IGN };
	struct sigaction interrupt, quit;
	int status = 0;
	sigaction(SIGINT, &ignore, &interrupt);
	sigaction(SIGQUIT, &ignore, &quit);
	fflush(stdout);
	pid_t pid = fork();
	if (pid == 0)
		exec_program(s->w.root, program, argv);
	while (pid > 0 && waitpid(pid, &status, WNOHANG) == 0) {
		poll(&(struct pollfd){ .fd = study_fd(s), .events = POLLIN }, 1, POLL_MS);
		study_tick(s);
	}
	sigaction(SIGINT, &ignore, NULL); /* discards a blocked Ctrl-C that was meant for the program */
	sigaction(SIGINT, &interrupt, NULL);
	sigaction(SIGQUIT, &quit, NULL);
	study_refresh(s);
	return pid < 0 ? NOT_STARTED : WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

static const char *variable_or(const char *name, const char *fallback)
{
	const char *value = getenv(name);
	return value && value[strspn(value, " \t")] ? value : fallback;
}

static const char *installed_editor(void)
{
	static char names[][8] = { "editor", "nano", "vim", "vi" };
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		char **found = command_resolve((char *[]){ names[i], NULL }, "/", &(struct err){ "" });
		if (found) {
			command_free(found);
			return names[i];
		}
	}
	return NULL;
}

/* As in git, the variable is a shell command, and the file is passed as an argument. */
int study_edit(struct study *s, struct err *e)
{
	if (study_need_starter(s, e) != 0)
		return -1;
	const char *editor = variable_or("VISUAL", variable_or("EDITOR", installed_editor()));
	if (!editor)
		return err_set(e, "no editor found: set $EDITOR, or edit %s in another window", s->file);
	char *script = xasprintf("trap : INT QUIT; %s \"$1\"", editor), *path = xasprintf("./%s", s->file);
	int status = study_run_program(s, "/bin/sh", (const char *[]){ "sh", "-c", script, "sh", path, NULL });
	free(path);
	free(script);
	if (status == NOT_STARTED)
		return err_set(e, "cannot start the editor \"%s\"; check $VISUAL and $EDITOR", editor);
	return status == 0 ? 0 : err_set(e, "the editor \"%s\" exited with status %d", editor, status);
}

int study_shell(struct study *s, struct err *e)
{
	const char *shell = variable_or("SHELL", "/bin/sh");
	if (*shell == '/' && access(shell, X_OK) != 0)
		return err_errno(e, "cannot start the shell %s", shell);
	printf("\nType `exit` to return to the lesson.\n");
	study_run_program(s, shell, (const char *[]){ shell, NULL });
	return 0;
}
