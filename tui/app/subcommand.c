#include "app.h"

#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "base/subprocess.h"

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
	int status = subprocess_run(&(struct subprocess){ .program = DLAB_PROGRAM, .argv = words,
		.death_signal = SIGTERM, .default_signals = SIGNAL_BIT(SIGINT) });
	int rc = status < 0 ? err_errno(e, "cannot start dlab %s", words[1]) : status != 0;
	if (rc >= 0)
		wait_for_enter();
	term_resume(term);
	sigaction(SIGINT, &before, NULL);
	return rc;
}
