#include "debug_node.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/libc_compat.h"

enum { POLL_MS = 50, TEXT_MAX = 1 << 20 };

/* --- the agent --- */

size_t jdb_class_path_at(char *const *argv)
{
	for (size_t i = 1; argv[i]; i++)
		if (strcmp(argv[i], "-cp") == 0 && argv[i + 1])
			return i + 1;
	return 0;
}

/* That port if it is free, or any free one for 0. -1 and an error. */
static int free_port(int wanted, struct err *e)
{
	struct sockaddr_in at = { .sin_family = AF_INET, .sin_port = htons((uint16_t)wanted),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	socklen_t size = sizeof at;
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
	if (fd < 0)
		return err_errno(e, "cannot create a socket");
	bool is_free = setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
		bind(fd, (struct sockaddr *)&at, size) == 0 && getsockname(fd, (struct sockaddr *)&at, &size) == 0;
	int port = is_free ? ntohs(at.sin_port) : err_errno(e, "cannot find a port for the JVM's debug agent");
	close(fd);
	return port;
}

char **jdb_add_agent(struct debug_spec *spec, char *const *argv, struct err *e)
{
	const char *options = getenv("JAVA_TOOL_OPTIONS");
	bool has_agent = options && strstr(options, "jdwp");
	size_t n = 0;
	for (; argv[n]; n++)
		has_agent = has_agent || strstr(argv[n], "-agentlib:jdwp") == argv[n];
	if (has_agent && !spec->external) {
		err_set(e, "the command or JAVA_TOOL_OPTIONS already starts a debug agent. Remove it, or attach with --wait");
		return NULL;
	}
	int port = has_agent ? 0 : spec->external ? free_port(JDB_EDITOR_PORT, e) : -1;
	spec->port = port < 0 ? free_port(0, e) : port;
	if (spec->port < 0)
		return NULL;
	char **command = xcalloc(n + 2, sizeof *command), **word = command;
	for (size_t i = 0; i < n; i++) {
		*word++ = xstrdup(argv[i]);
		if (i == 0 && !has_agent)
			*word++ = xasprintf("-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:%d",
				spec->port);
	}
	return command;
}

/* --- talking to jdb --- */

struct driver {
	const struct debug_spec *spec;
	struct child jdb;
	struct line_buf typed;
	struct buf answer;  /* what jdb has written since the last prompt */
	char thread[32];    /* jdb's number for the main thread */
	char package[256];  /* of the handler, with a final dot; or empty */
	bool has_stopped, at_prompt;
};

static void note(const struct driver *d, enum debug_note letter)
{
	char *path = xasprintf("%s/notes", d->spec->folder);
	int fd = open(path, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
	if (fd >= 0) {
		dprintf(fd, "%c", letter);
		close(fd);
	}
	free(path);
}

[[noreturn]] static void finish(struct driver *d)
{
	fputs(buf_cstr(&d->answer), stdout);
	fflush(stdout);
	note(d, NOTE_QUIT);
	child_kill(&d->jdb);
	_exit(EXIT_SUCCESS);
}

/* Waits briefly for jdb, and for the terminal if a command is expected. True if a key was pressed. */
static bool wait_for_input(struct driver *d)
{
	struct pollfd fds[] = { { .fd = d->jdb.out, .events = POLLIN },
		{ .fd = d->at_prompt ? STDIN_FILENO : -1, .events = POLLIN } };
	char text[4096];
	poll(fds, ARRAY_LEN(fds), POLL_MS);
	ssize_t n = fds[0].revents ? read(d->jdb.out, text, sizeof text) : -1;
	if (n > 0)
		buf_add(&d->answer, text, (size_t)n);
	if (n == 0 || debug_signals.terminated)
		finish(d);
	return fds[1].revents;
}

static void send_line(struct driver *d, const char *line)
{
	char *text = xasprintf("%s\n", line);
	child_write(&d->jdb, text, strlen(text));
	free(text);
	d->at_prompt = false;
}

/* jdb's prompt is "> " while the node runs, and like "main[1] " while a thread is selected. */
static void await_prompt(struct driver *d, const char *prompt)
{
	while (!slice_ends_with(buf_as_slice(&d->answer), prompt))
		wait_for_input(d);
}

static void run_quietly(struct driver *d, const char *command, const char *prompt)
{
	d->answer.n = 0;
	send_line(d, command);
	await_prompt(d, prompt);
}

static void suspend_main_thread(struct driver *d)
{
	run_quietly(d, "suspend", "suspended.\n> ");
	run_quietly(d, "threads", "\n> ");
	const char *group = strstr(buf_cstr(&d->answer), "Group main:"), *type = group ? strchr(group, ')') : NULL;
	if (!type)
		finish(d);
	snprintf(d->thread, sizeof d->thread, "thread %.*s", (int)strcspn(type + 1, " "), type + 1);
	run_quietly(d, d->thread, "] ");
}

static void start_jdb(struct driver *d)
{
	struct err e;
	const char *classes = d->spec->argv[jdb_class_path_at(d->spec->argv)], *slash = strrchr(classes, '/');
	char *address = xasprintf("127.0.0.1:%d", d->spec->port);
	char *sources = xasprintf("src/main/java:%s:.", slash ? slash + 1 : classes);
	const char *const argv[] = { "sh", "-c", "exec \"$@\" 2>&1", "sh", "jdb", "-J-XX:TieredStopAtLevel=1",
		"-J-XX:+UseSerialGC", "-J-Duser.language=en", "-attach", address, "-sourcepath", sources, NULL };
	const struct child_spec spec = { .argv = (char *const *)(uintptr_t)argv, .env = environ, .cwd = d->spec->cwd };
	if (child_spawn(&d->jdb, &spec, &e) != 0) {
		fprintf(stderr, "dlab: %s\n", e.text);
		_exit(EXIT_FAILURE);
	}
	free(address);
	free(sources);
	await_prompt(d, "\n> ");
}

/* --- the user's commands --- */

static void print_event(const struct driver *d)
{
	struct err ignored;
	struct buf text = BUF_EMPTY;
	char *path = xasprintf("%s/event", d->spec->folder);
	if (file_read(path, TEXT_MAX, &text, &ignored) == 0)
		fputs(buf_cstr(&text), stdout);
	buf_done(&text);
	free(path);
}

/* "Main.java:12" is in the handler's package. Owned by the caller. */
static char *breakpoint_command(const struct driver *d, const char *place)
{
	const char *ending = strstr(place, ".java:"), *slash = strrchr(place, '/'), *name = slash ? slash + 1 : place;
	if (!ending || ending < name)
		return xasprintf("stop %s %s", strchr(place, ':') ? "at" : "in", place);
	return xasprintf("stop at %s%.*s%s", d->package, (int)(ending - name), name, ending + strlen(".java"));
}

static void run_jdb_command(struct driver *d, const char *line)
{
	char *command;
	if (strcmp(line, "quit") == 0 || strcmp(line, "exit") == 0)
		finish(d);
	if (strcmp(line, "event") == 0) {
		print_event(d);
		command = xstrdup("");
	} else if (strcmp(line, "continue") == 0) {
		command = xstrdup("cont");
	} else if (strncmp(line, "p ", strlen("p ")) == 0) {
		command = xasprintf("print %s", line + strlen("p "));
	} else if (strncmp(line, "break ", strlen("break ")) == 0) {
		command = breakpoint_command(d, line + strlen("break "));
	} else {
		command = xstrdup(line);
	}
	fflush(stdout);
	send_line(d, command);
	free(command);
}

/* Lines that were typed ahead wait for the next prompt. */
static void take_command(struct driver *d, bool can_read)
{
	size_t got;
	struct slice line;
	bool ended = can_read && line_fill(STDIN_FILENO, &d->typed, &got) == CHILD_EOF;
	if (line_next(&d->typed, TEXT_MAX, ended, &line) != LINE_NONE) {
		char *text = xasprintf("%.*s", SLICE_ARG(line));
		run_jdb_command(d, text);
		free(text);
	} else if (ended) {
		finish(d);
	}
}

/* From a line like: Step completed: "thread=main", raft.Main.onVote(), line=66 bci=1 */
static void find_package(struct driver *d, const char *text)
{
	const char *method = strstr(text, "\", ");
	if (!method)
		return;
	method += strlen("\", ");
	const char *dot = memrchr(method, '.', strcspn(method, "("));
	dot = dot ? memrchr(method, '.', (size_t)(dot - method)) : NULL;
	snprintf(d->package, sizeof d->package, "%.*s", dot ? (int)(dot + 1 - method) : 0, method);
}

/* Whether a step has ended in code that the SDK calls to convert a message, such as a record's constructor. */
static bool stepped_into_conversion(struct driver *d)
{
	if (!strstr(buf_cstr(&d->answer), "Step completed"))
		return false;
	struct buf stop = d->answer;
	d->answer = BUF_EMPTY;
	run_quietly(d, "where", "] ");
	bool converts = strstr(buf_cstr(&d->answer), "(JsonRecords.java:");
	buf_done(&d->answer);
	d->answer = stop;
	return converts;
}

static void show_answer(struct driver *d)
{
	bool is_stopped = slice_ends_with(buf_as_slice(&d->answer), "] ");
	if (!is_stopped && !(d->has_stopped && slice_ends_with(buf_as_slice(&d->answer), "> ")))
		return;
	if (!d->has_stopped && stepped_into_conversion(d)) {
		d->answer.n = 0;
		send_line(d, "step");
		return;
	}
	const char *text = buf_cstr(&d->answer);
	if (!d->has_stopped) {
		find_package(d, text);
		note(d, NOTE_STOPPED);
		d->has_stopped = true;
	}
	d->at_prompt = is_stopped;
	text += strncmp(text, "> ", strlen("> ")) == 0 ? strlen("> ") : 0;
	fputs(text, stdout);
	fflush(stdout);
	d->answer.n = 0;
}

[[noreturn]] void jdb_drive(const struct debug_spec *spec)
{
	struct driver d = { .spec = spec };
	debug_signals_catch();
	signal(SIGPIPE, SIG_IGN);
	closefrom(STDERR_FILENO + 1); /* the node must see the end of its input */
	start_jdb(&d);
	run_quietly(&d, "exclude java.*,javax.*,jdk.*,sun.*,com.sun.*,dlab.*,Dlab,Dlab$*,Json,Json$*", "> ");
	suspend_main_thread(&d);
	d.answer.n = 0;
	send_line(&d, "step"); /* from inside the SDK's read, to the next line outside the excluded classes */
	await_prompt(&d, "> ");
	d.answer.n = 0;
	note(&d, NOTE_ARMED);
	for (;;) {
		bool can_read = wait_for_input(&d);
		show_answer(&d);
		if (d.at_prompt) {
			take_command(&d, can_read);
		} else if (debug_signals.interrupted) {
			suspend_main_thread(&d);
			d.answer.n = 0;
			send_line(&d, "where");
		}
		debug_signals.interrupted = 0;
	}
}
