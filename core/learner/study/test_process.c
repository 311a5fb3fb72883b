#include "test_process.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/exit_status.h"
#include "base/subprocess.h"

enum { CAPTURE_MAX = 64 << 20 };

static pid_t start_test(const struct test_process *p, const char *const *words, enum test_mode mode)
{
	size_t n = 0;
	while (words[n])
		n++;
	const char **argv = xcalloc(n + 3, sizeof *argv);
	argv[0] = "dlab";
	argv[1] = "test";
	memcpy(argv + 2, words, n * sizeof *argv);
	char *events = xasprintf(TEST_EVENTS_VARIABLE "=%c%d", (char)mode, p->events_fd);
	fcntl(p->events_fd, F_SETFD, 0); /* only this child inherits it */
	pid_t pid = subprocess_start(&(struct subprocess){ .program = DLAB_PROGRAM, .argv = argv,
		.variables = (const char *[]){ events, NULL }, .in = DEV_NULL, .out = p->output_fd, .err = p->output_fd,
		.own_session = true, .death_signal = SIGTERM, .default_signals = STOP_SIGNAL_BITS });
	fcntl(p->events_fd, F_SETFD, FD_CLOEXEC);
	free(events);
	free(argv);
	return pid;
}

static void close_captures(struct test_process *p)
{
	if (p->output_fd >= 0)
		close(p->output_fd);
	if (p->events_fd >= 0)
		close(p->events_fd);
	p->pid = 0;
}

int test_process_start(struct test_process *p, const char *const *words, enum test_mode mode, struct err *e)
{
	test_process_done(p);
	p->output_fd = memfd_create("output", MFD_CLOEXEC);
	p->events_fd = memfd_create("events", MFD_CLOEXEC);
	bool can_capture = p->output_fd >= 0 && p->events_fd >= 0 && fcntl(p->output_fd, F_SETFL, O_APPEND) == 0;
	p->pid = can_capture ? start_test(p, words, mode) : -1;
	if (p->pid > 0)
		return 0;
	err_errno(e, "cannot start the tests");
	close_captures(p);
	p->status = EXIT_WORLD;
	return -1;
}

static bool read_more(int fd, struct buf *b)
{
	char chunk[4096];
	size_t before = b->n;
	for (ssize_t n; b->n < CAPTURE_MAX && (n = pread(fd, chunk, sizeof chunk, (off_t)b->n)) > 0;)
		buf_add(b, chunk, (size_t)n);
	return b->n > before;
}

static bool collect(struct test_process *p, int wait_options)
{
	int status = 0;
	pid_t ended;
	do
		ended = waitpid(p->pid, &status, wait_options);
	while (ended < 0 && errno == EINTR);
	bool more = read_more(p->events_fd, &p->events); /* first, so that the output is never behind them */
	more |= read_more(p->output_fd, &p->output);
	if (ended == 0)
		return more;
	p->status = ended > 0 && WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_WORLD;
	close_captures(p);
	return true;
}

bool test_process_poll(struct test_process *p)
{
	return p->pid && collect(p, WNOHANG);
}

bool test_process_event(struct test_process *p, struct test_event *event)
{
	while (p->events_taken < p->events.n) {
		char *line = p->events.s + p->events_taken, *end = memchr(line, '\n', p->events.n - p->events_taken);
		if (!end)
			return false;
		*end = '\0';
		p->events_taken += (size_t)(end - line) + 1;
		if (test_event_parse(line, event))
			return true;
	}
	return false;
}

void test_process_stop(struct test_process *p)
{
	if (!p->pid)
		return;
	kill(p->pid, SIGTERM); /* first, or it could take the end of its workers for a result */
	kill(-p->pid, SIGTERM);
	collect(p, 0);
	p->status = EXIT_FAILED;
}

void test_process_done(struct test_process *p)
{
	test_process_stop(p);
	buf_done(&p->output);
	buf_done(&p->events);
	*p = (struct test_process){ 0 };
}
