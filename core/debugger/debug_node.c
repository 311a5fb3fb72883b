#include "debug_node.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/files.h"
#include "base/subprocess.h"
#include "base/text.h"
#include "trace/proto.h"

enum { POLL_MS = 20, LOG_TAIL_BYTES = 2000, IDLE_POLLS = 2, IDLE_WAIT_S = 10, EXIT_NO_PROGRAM = 127 };
enum { SCRIPT_BYTES_MAX = 1 << 16 };
enum { TERMINAL_IN_FD = 198, TERMINAL_OUT_FD = 199 }; /* as in pdb_launcher.py */

bool debug_node_uses_pdb(const struct debug_node *d)
{
	return d->spec.debugger == DEBUGGER_PDB && !d->spec.external;
}

static bool uses_inspector_prompt(const struct debug_node *d)
{
	return d->spec.debugger == DEBUGGER_INSPECTOR && !d->spec.external;
}

static bool has_launcher(const struct debug_node *d)
{
	return d->spec.debugger == DEBUGGER_PDB || d->spec.debugger == DEBUGGER_INSPECTOR;
}

static void ask_inspector_prompt(const struct debug_node *d, const char *request)
{
	char *path = xasprintf("%s/%s", d->spec.folder, request);
	file_write_new(path, slice_of(""), &(struct err){ "" }); /* it may still be there */
	free(path);
}

int debug_node_open(struct debug_node *d, const struct debug_spec *spec, struct err *e)
{
	*d = (struct debug_node){ .spec = *spec };
	debug_signals_catch();
	setenv("DLAB_DEBUG_DIR", spec->folder, 1);
	setenv("DLAB_DEBUG_EXTERNAL", spec->external ? "1" : "", 1);
	setenv("PYTHONDONTWRITEBYTECODE", "1", 1);
	char *notes = xasprintf("%s/notes", spec->folder), *event = xasprintf("%s/event", spec->folder);
	d->notes = mkfifo(notes, 0600) == 0 ? open(notes, O_RDWR | O_NONBLOCK | O_CLOEXEC) : -1;
	d->event = open(event, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	int rc = d->notes < 0 || d->event < 0 ? err_errno(e, "cannot create a file in %s", spec->folder) : 0;
	free(notes);
	free(event);
	return rc;
}

void debug_node_close(struct debug_node *d)
{
	if (d->debugger) {
		kill(d->debugger, SIGTERM);
		if (d->child.pid)
			kill(d->child.pid, SIGKILL);
		waitpid(d->debugger, NULL, 0);
	}
	debug_node_kill(d);
	if (d->notes >= 0)
		close(d->notes);
	if (d->event >= 0)
		close(d->event);
	buf_done(&d->log_tail);
}

/* --- the node --- */

static pid_t fork_for_exec(int death_signal)
{
	return subprocess_fork(&(struct subprocess){ .death_signal = death_signal,
		.default_signals = SIGNAL_BIT(SIGPIPE) | SIGNAL_BIT(SIGXFSZ) });
}

/* For child_spec.start. pdb reads the terminal, so its node stays in the foreground process group. */
static int fork_node(const void *ctx, const struct child_spec *spec, const int fds[3], struct child *child,
	struct err *e)
{
	const struct debug_node *d = ctx;
	pid_t parent = getpid(), pid = fork_for_exec(SIGKILL);
	if (pid < 0)
		return err_errno(e, "cannot start the node");
	if (pid > 0) {
		child->pid = pid;
		child->first = 0;
		child->sweep = -1;
		return 0;
	}
	/* With Yama, as on Ubuntu, only an ancestor may attach unless the process names another. This survives exec. */
	if (!has_launcher(d))
		prctl(PR_SET_PTRACER, d->spec.external ? PR_SET_PTRACER_ANY : (unsigned long)parent);
	if (!debug_node_uses_pdb(d))
		setsid();
	if (d->spec.debugger == DEBUGGER_INSPECTOR)
		fcntl(fds[0], F_SETFL, O_NONBLOCK); /* see inspector_launcher.cjs */
	if (has_launcher(d)) {
		dup2(STDIN_FILENO, TERMINAL_IN_FD);
		dup2(STDOUT_FILENO, TERMINAL_OUT_FD);
	}
	for (int fd = 0; fd < 3; fd++)
		dup2(fds[fd], fd);
	if (chdir(spec->cwd) == 0)
		execvpe(spec->argv[0], spec->argv, spec->env);
	perror(spec->argv[0]);
	_exit(EXIT_NO_PROGRAM);
}

int debug_node_start(struct debug_node *d, char *const *env, struct err *e)
{
	const struct child_spec spec = { .argv = d->spec.argv, .env = env, .cwd = d->spec.cwd, .start = fork_node,
		.start_ctx = d };
	d->loaded = d->closed = d->log_closed = false;
	d->log_tail.n = 0;
	fflush(stdout);
	return child_spawn(&d->child, &spec, e);
}

static void take_log(struct debug_node *d)
{
	struct slice line;
	d->log_closed = child_fill_err(&d->child) == CHILD_EOF;
	while (line_next(&d->child.err_buf, LOG_LINE_MAX, d->log_closed, &line) != LINE_NONE) {
		text_add(&d->log_tail, line, SIZE_MAX, false);
		buf_char(&d->log_tail, '\n');
	}
	struct buf *tail = &d->log_tail;
	if (d->attached && tail->n) {
		fwrite(tail->s, 1, tail->n, stdout);
		fflush(stdout);
		tail->n = 0;
	}
	const char *cut = tail->n > LOG_TAIL_BYTES ? memrchr(tail->s, '\n', tail->n - LOG_TAIL_BYTES) : NULL;
	if (cut) {
		tail->n -= (size_t)(cut + 1 - tail->s);
		memmove(tail->s, cut + 1, tail->n);
	}
}

void debug_node_kill(struct debug_node *d)
{
	if (!d->child.pid)
		return;
	if (!d->child.reaped)
		kill(d->child.pid, SIGKILL); /* child_kill signals a process group, which a node under pdb does not lead */
	child_kill(&d->child);
	child_done(&d->child);
}

void debug_node_describe(struct debug_node *d, struct slice text)
{
	if (pwrite(d->event, text.s, text.n, 0) < 0 || ftruncate(d->event, (off_t)text.n) != 0)
		perror("dlab: cannot record the current event");
}

/* --- waiting --- */

static void take_notes(struct debug_node *d)
{
	for (char note; read(d->notes, &note, 1) == 1;) {
		d->loaded |= note == NOTE_LOADED;
		d->armed |= note == NOTE_ARMED;
		d->stopped |= note == NOTE_STOPPED;
		if (note == NOTE_STOPPED || note == NOTE_RESUMED)
			d->at_prompt = note == NOTE_STOPPED && (debug_node_uses_pdb(d) || uses_inspector_prompt(d));
		d->quit |= note == NOTE_QUIT;
	}
}

static bool is_traced(pid_t pid)
{
	char line[256];
	snprintf(line, sizeof line, "/proc/%ld/status", (long)pid);
	FILE *status = fopen(line, "re");
	bool traced = false;
	while (status && fgets(line, sizeof line, status))
		if (strncmp(line, "TracerPid:", strlen("TracerPid:")) == 0)
			traced = strtol(line + strlen("TracerPid:"), NULL, 10) != 0;
	if (status)
		fclose(status);
	return traced;
}

static bool has_exited(pid_t pid)
{
	siginfo_t info = { 0 };
	return pid > 0 && waitid(P_PID, (id_t)pid, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid == pid;
}

/* Ctrl-C belongs to the debugger while there is one. */
static void check_quit(struct debug_node *d)
{
	if (debug_signals.interrupted && uses_inspector_prompt(d) && (d->attached || d->stopped)) {
		ask_inspector_prompt(d, "interrupt");
		debug_signals.interrupted = 0;
	}
	d->quit |= debug_signals.terminated ||
		(debug_signals.interrupted && !d->debugger && !(debug_node_uses_pdb(d) && d->loaded));
	debug_signals.interrupted = 0;
	if (d->debugger && waitpid(d->debugger, NULL, WNOHANG) == d->debugger) {
		d->debugger = 0;
		d->quit = true;
	}
	bool uses_ptrace = d->spec.debugger == DEBUGGER_GDB || d->spec.debugger == DEBUGGER_DELVE;
	if (uses_ptrace && d->debugger && d->armed && !d->closed && !is_traced(d->child.pid))
		d->quit = true; /* it has detached, and the node would run on */
}

void debug_node_poll(struct debug_node *d)
{
	debug_node_poll_for(d, POLL_MS);
}

void debug_node_poll_for(struct debug_node *d, int ms)
{
	struct pollfd fds[] = { { .fd = d->closed ? -1 : d->child.out, .events = POLLIN },
		{ .fd = d->log_closed ? -1 : d->child.err, .events = POLLIN }, { .fd = d->notes, .events = POLLIN } };
	int ready = poll(fds, ARRAY_LEN(fds), ms);
	if (ready > 0 && fds[0].revents)
		d->closed = child_fill_out(&d->child) == CHILD_EOF;
	else if (ready == 0 && has_exited(d->child.pid)) /* a child of the node can keep the pipe open */
		d->closed = poll(fds, 1, 0) == 0;
	take_notes(d); /* after the output: a note that was written before it is then known */
	check_quit(d);
	if (!d->log_closed && !d->quit)
		take_log(d);
}

static bool is_over(const struct debug_node *d)
{
	return d->quit || d->closed;
}

/* A node that has sent "done" still has to return to its read. One that is stuck before it is debugged where it is. */
static void wait_until_idle(struct debug_node *d)
{
	int64_t limit = clock_ns() + IDLE_WAIT_S * NS_PER_S;
	while (has_launcher(d) && !d->loaded && !is_over(d))
		debug_node_poll(d);
	for (int idle = 0; idle < IDLE_POLLS && !is_over(d) && clock_ns() < limit;) {
		debug_node_poll(d);
		idle = proc_tree_sleeps(d->child.pid) ? idle + 1 : 0;
	}
}

/* --- the debugger --- */

/* Writes the file of commands that delve starts with. Owned by the caller; NULL and an error. */
static char *write_delve_init(const struct debug_spec *spec, struct err *e)
{
	char *source = xasprintf("%s/delve_attach.star", spec->scripts), *copy = xasprintf("%s/attach.star", spec->folder);
	char *init = xasprintf("%s/delve_init", spec->folder), *command = xasprintf("source %s\n", copy);
	struct buf script = BUF_EMPTY;
	buf_str(&script, "FOLDER = ");
	buf_json_string(&script, slice_of(spec->folder));
	buf_char(&script, ' ');
	if (file_read(source, SCRIPT_BYTES_MAX, &script, e) != 0 || file_write_new(copy, buf_as_slice(&script), e) != 0 ||
		file_write_new(init, slice_of(command), e) != 0) {
		free(init);
		init = NULL;
	}
	buf_done(&script);
	free(source);
	free(copy);
	free(command);
	return init;
}

static void exec_debugger(const struct debug_node *d, const char *script)
{
	char pid[24];
	snprintf(pid, sizeof pid, "%ld", (long)d->child.pid);
	setenv("DLAB_DEBUG_PID", pid, 1);
	if (d->spec.is_rust) {
		execlp("rust-gdb", "rust-gdb", "-q", "-x", script, d->spec.argv[0], (char *)NULL);
		fputs("Plain gdb shows Rust's strings and collections as raw pointers. To see their\n"
			"contents, install rust-gdb.\n", stderr);
	}
	if (d->spec.debugger == DEBUGGER_GDB)
		execlp("gdb", "gdb", "-q", "-x", script, d->spec.argv[0], (char *)NULL);
	else /* without the check, a distribution's delve also accepts a newer Go */
		execlp("dlv", "dlv", "attach", pid, "--init", script, "--check-go-version=false",
			"--allow-non-terminal-interactive", (char *)NULL);
	perror("dlab: cannot start the debugger");
	_exit(EXIT_NO_PROGRAM);
}

static int start_debugger(struct debug_node *d, struct err *e)
{
	char *script = d->spec.debugger == DEBUGGER_GDB ? xasprintf("%s/gdb_attach.py", d->spec.scripts) :
		write_delve_init(&d->spec, e);
	if (!script)
		return -1;
	pid_t pid = fork_for_exec(SIGTERM);
	if (pid == 0)
		exec_debugger(d, script);
	free(script);
	d->debugger = pid > 0 ? pid : 0;
	return pid > 0 ? 0 : err_errno(e, "cannot start the debugger");
}

static int start_jdb_driver(struct debug_node *d, struct err *e)
{
	pid_t pid = fork_for_exec(SIGTERM);
	if (pid == 0)
		jdb_drive(&d->spec);
	d->debugger = pid > 0 ? pid : 0;
	return pid > 0 ? 0 : err_errno(e, "cannot start the debugger");
}

static void wait_for_enter(struct debug_node *d)
{
	struct pollfd keys = { .fd = STDIN_FILENO, .events = POLLIN };
	if (d->spec.port)
		printf("The debug agent listens on 127.0.0.1:%d.\n", d->spec.port);
	printf("The node is waiting, as process %ld. Attach your debugger and set a breakpoint.\n"
		"Then press Enter here to deliver the event.\n", (long)d->child.pid);
	fflush(stdout);
	for (char key = 0; key != '\n' && !is_over(d);) {
		if (poll(&keys, 1, 0) <= 0)
			debug_node_poll(d);
		else if (read(STDIN_FILENO, &key, 1) != 1)
			d->quit = true;
	}
}

static void print_commands(enum debugger debugger)
{
	static const char *const variables[] = { [DEBUGGER_PDB] = "`p NAME`", [DEBUGGER_GDB] = "`p NAME` or `info locals`",
		[DEBUGGER_DELVE] = "`p NAME` or `locals`", [DEBUGGER_JDB] = "`dump NAME` or `locals`",
		[DEBUGGER_INSPECTOR] = "`p NAME` or `locals`" };
	printf("Type `list` for the code, and %s for values.\n"
		"`next` runs a line, `step` enters a call, `continue` replays on, `quit` leaves.\n", variables[debugger]);
}

int debug_node_attach(struct debug_node *d, struct err *e)
{
	wait_until_idle(d);
	if (is_over(d))
		return 0;
	if (!d->spec.external)
		print_commands(d->spec.debugger);
	fflush(stdout);
	d->log_tail.n = 0;
	d->attached = true;
	d->armed = d->stopped = false;
	if (d->spec.debugger == DEBUGGER_PDB)
		kill(d->child.pid, SIGUSR2);
	else if (uses_inspector_prompt(d))
		ask_inspector_prompt(d, "attach");
	else if (d->spec.external)
		d->armed = d->spec.debugger != DEBUGGER_INSPECTOR || kill(d->child.pid, SIGUSR1) == 0; /* opens its port */
	else if ((d->spec.debugger == DEBUGGER_JDB ? start_jdb_driver(d, e) : start_debugger(d, e)) != 0)
		return -1;
	while (!d->armed && !is_over(d))
		debug_node_poll(d);
	if (!d->armed && !debug_signals.terminated && !debug_signals.interrupted)
		return err_set(e, "the debugger could not attach to the node%s",
			d->spec.debugger != DEBUGGER_GDB && d->spec.debugger != DEBUGGER_DELVE ? "" :
			". It needs ptrace, which a container or kernel.yama.ptrace_scope above 1 can forbid");
	if (d->spec.external)
		wait_for_enter(d);
	return 0;
}

void debug_node_finish(struct debug_node *d)
{
	fflush(stdout);
	if (d->child.pid && !d->quit) {
		close(d->child.in);
		d->child.in = -1;
	}
	while (!debug_signals.terminated && (d->debugger || (d->attached && !is_over(d)))) {
		d->child.out_buf.at = d->child.out_buf.seen = d->child.out_buf.n; /* no step is left to compare it with */
		if (d->quit)
			d->closed = d->log_closed = true;
		debug_node_poll(d);
	}
}
