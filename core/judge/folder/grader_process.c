#include "grader_program.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/text.h"
#include "base/workspace.h"

enum {
	REPLY_MAX = 4 << 20, EXIT_WAIT_MS = 1000, ENV_MAX = 12,
	ERRORS_KEPT = 4096, ERROR_LINES = 5, ERROR_COLUMNS = 130,
};

/* --- starting and stopping --- */

/* Owned (command_free). */
static char **environment(const char *home, const char *marker)
{
	static const char *const inherited[] = { "PATH", "HOME", "TMPDIR" };
	static const char *const fixed[] = {
		"LC_ALL=C.UTF-8", "TZ=UTC", "PYTHONHASHSEED=0", "PYTHONNOUSERSITE=1", "PYTHONDONTWRITEBYTECODE=1",
	};
	char **env = xcalloc(ENV_MAX, sizeof *env);
	size_t n = 0;
	for (size_t i = 0; i < ARRAY_LEN(inherited); i++)
		if (getenv(inherited[i]))
			env[n++] = xasprintf("%s=%s", inherited[i], getenv(inherited[i]));
	for (size_t i = 0; i < ARRAY_LEN(fixed); i++)
		env[n++] = xstrdup(fixed[i]);
	env[n++] = xasprintf("PYTHONPATH=%s/core/sdk/grader", home);
	if (marker)
		env[n] = xasprintf(GUARD_VARIABLE "=%s", marker);
	return env;
}

int grader_process_start(struct grader_process *g, const struct folder_lab *lab, struct guard *guard,
	const char *marker, struct err *e)
{
	const char *log = getenv("DLAB_GRADER_LOG");
	*g = (struct grader_process){ .guard = guard, .logs = log && strcmp(log, "1") == 0 };
	char *home = dlab_home(e);
	char **argv = home ? command_resolve(lab->grader, lab->folder, e) : NULL;
	char **env = argv ? environment(home, marker) : NULL;
	int rc = env ? child_spawn(&g->child, &(struct child_spec){ .argv = argv, .env = env, .cwd = lab->folder }, e) : -1;
	command_free(env);
	command_free(argv);
	free(home);
	if (rc != 0)
		return err_wrap(e, "could not start");
	if (guard) {
		guard_announce(guard, g->child.pid);
		guard_spare(guard, g->child.pid, true);
	}
	return 0;
}

void grader_process_stop(struct grader_process *g)
{
	pid_t pid = g->child.pid;
	if (!pid)
		return;
	child_kill(&g->child);
	child_done(&g->child);
	if (g->guard)
		guard_spare(g->guard, pid, false);
	buf_done(&g->errors);
	*g = (struct grader_process){ 0 };
}

/* --- its stderr --- */

/* False at the end of the file, and when nothing is there. */
static bool read_errors(struct grader_process *g)
{
	char chunk[ERRORS_KEPT];
	ssize_t n = g->child.err >= 0 ? read(g->child.err, chunk, sizeof chunk) : -1;
	if (n == 0) {
		close(g->child.err);
		g->child.err = -1;
	}
	if (n <= 0)
		return false;
	if (g->logs)
		fwrite(chunk, 1, (size_t)n, stderr);
	if (g->errors.n > ERRORS_KEPT) {
		memmove(g->errors.s, g->errors.s + g->errors.n - ERRORS_KEPT, ERRORS_KEPT);
		g->errors.n = ERRORS_KEPT;
	}
	buf_add(&g->errors, chunk, (size_t)n);
	return true;
}

void grader_process_print_errors(struct grader_process *g, struct buf *out)
{
	for (int i = 0; g->child.pid && i < 64 && read_errors(g); i++)
		;
	size_t end = g->errors.n;
	while (end && g->errors.s[end - 1] == '\n')
		end--;
	size_t at = end;
	for (int lines = 0; at && (g->errors.s[at - 1] != '\n' || ++lines < ERROR_LINES);)
		at--;
	buf_str(out, end ? ". Its stderr ends with:" : "");
	while (at < end) {
		const char *newline = memchr(g->errors.s + at, '\n', end - at);
		struct slice line = { g->errors.s + at, newline ? (size_t)(newline - g->errors.s) - at : end - at };
		buf_str(out, "\n    ");
		text_add(out, line, ERROR_COLUMNS, false);
		at += line.n + 1;
	}
}

/* --- one exchange --- */

static int explain_end(struct grader_process *g, const char *pipe, struct err *e)
{
	int64_t deadline_ns = clock_ns() + EXIT_WAIT_MS * NS_PER_MS;
	while (!child_reap(&g->child) && clock_ns() < deadline_ns)
		if (!read_errors(g))
			poll(NULL, 0, 1);
	if (!g->child.reaped)
		return err_set(e, "closed its %s", pipe);
	struct buf status = BUF_EMPTY;
	child_print_status(&status, g->child.status);
	err_set(e, "%s", buf_cstr(&status));
	buf_done(&status);
	return -1;
}

static int write_some(struct grader_process *g, struct slice *unsent, struct err *e)
{
	ssize_t n = write(g->child.in, unsent->s, unsent->n);
	if (n < 0)
		return errno == EAGAIN || errno == EINTR ? 0 : explain_end(g, "stdin", e);
	*unsent = (struct slice){ unsent->s + n, unsent->n - (size_t)n };
	return 0;
}

/* 1 with a whole line, 0 without one, or -1 and an error. */
static int read_some(struct grader_process *g, struct slice *reply, struct err *e)
{
	if (child_fill_out(&g->child) == CHILD_EOF)
		return explain_end(g, "stdout", e);
	enum line_kind kind = line_next(&g->child.out_buf, REPLY_MAX, false, reply);
	return kind == LINE_TOO_LONG ? err_set(e, "wrote a line of more than %d MiB", REPLY_MAX >> 20) : kind == LINE_WHOLE;
}

static int await_reply(struct grader_process *g, struct slice unsent, int64_t deadline_ns, struct slice *reply,
	struct err *e)
{
	for (;;) {
		if (unsent.n && write_some(g, &unsent, e) != 0)
			return -1;
		int64_t left_ns = deadline_ns - clock_ns();
		if (left_ns <= 0)
			return err_set(e,
				"ran out of time (`grader-timeout:` in lab.txt; does it flush its stdout after each line?)");
		struct pollfd fds[] = {
			{ .fd = g->child.out, .events = POLLIN }, { .fd = g->child.err, .events = POLLIN },
			{ .fd = unsent.n ? g->child.in : -1, .events = POLLOUT },
		};
		if (poll(fds, ARRAY_LEN(fds), (int)(left_ns / NS_PER_MS) + 1) < 0 && errno != EINTR)
			return err_errno(e, "could not be read");
		if (fds[1].revents)
			read_errors(g);
		int rc = fds[0].revents ? read_some(g, reply, e) : 0;
		if (rc != 0)
			return rc < 0 ? -1 : unsent.n ? err_set(e, "replied before it had read the whole message") : 0;
	}
}

int grader_process_ask(struct grader_process *g, struct slice line, int64_t deadline_ns, struct slice *reply,
	struct err *e)
{
	if (g->logs)
		fprintf(stderr, "to grader:   %.*s", SLICE_ARG(line));
	if (line_next(&g->child.out_buf, REPLY_MAX, false, reply) != LINE_NONE)
		return err_set(e, "wrote more than one line in reply to the previous message");
	if (await_reply(g, line, deadline_ns, reply, e) != 0)
		return -1;
	if (g->logs)
		fprintf(stderr, "from grader: %.*s\n", SLICE_ARG(*reply));
	return 0;
}
