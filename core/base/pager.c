#include "pager.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "files.h"
#include "subprocess.h"

static bool is_long(struct slice text)
{
	struct winsize w;
	unsigned lines = 0;
	for (size_t i = 0; i < text.n; i++)
		lines += text.s[i] == '\n';
	return ioctl(STDOUT_FILENO, TIOCGWINSZ, &w) == 0 && w.ws_row > 0 && lines >= w.ws_row;
}

/* False when it did not show the text: 127 is the shell's "no such command". */
static bool page(const char *command, struct slice text)
{
	int fds[2];
	if (pipe2(fds, O_CLOEXEC) != 0)
		return false;
	setenv("LESS", "FRX", 0);
	pid_t pid = subprocess_start(&(struct subprocess){ .program = "/bin/sh",
		.argv = (const char *[]){ "sh", "-c", command, NULL }, .in = fds[0],
		.default_signals = SIGNAL_BIT(SIGPIPE), .keeps_signal_mask = true });
	close(fds[0]);
	if (pid > 0)
		file_write_all(fds[1], text); /* it fails when the reader has seen enough */
	close(fds[1]);
	if (pid < 0)
		return false;
	int status = subprocess_wait(pid);
	return !(WIFEXITED(status) && WEXITSTATUS(status) == 127);
}

void pager_show_start(struct slice text, size_t length, const struct style *style)
{
	const char *pager = getenv("PAGER");
	if (!pager)
		pager = "if command -v less >/dev/null; then exec less; else exit 127; fi";
	fflush(stdout);
	if (style->terminal && *pager && is_long(text) && page(pager, text))
		return;
	if (length > 0)
		fwrite(text.s, 1, length, stdout);
}

void pager_show(struct slice text, const struct style *style)
{
	pager_show_start(text, text.n, style);
}
