/* subprocess.h - starts a process and waits for it. Nodes are started by child.h, and builds by command_run
 * (workspace.h). */
#ifndef DLAB_SUBPROCESS_H
#define DLAB_SUBPROCESS_H

#include <signal.h>
#include <sys/types.h>

#include "base.h"

#define DLAB_PROGRAM "/proc/self/exe"
#define SIGNAL_BIT(signal) (1u << (signal))
#define STOP_SIGNAL_BITS (SIGNAL_BIT(SIGINT) | SIGNAL_BIT(SIGQUIT) | SIGNAL_BIT(SIGTERM))

enum { DEV_NULL = -1 };

/* What the new process does not inherit. A field that is left out changes nothing, but signals are unblocked by
 * default. All pointers and descriptors are borrowed for the call. */
struct subprocess {
	const char *const *argv;
	const char *program;          /* a path, or a name in PATH; NULL: argv[0] */
	const char *folder;
	char *const *environment;     /* replaces ours */
	const char *const *variables; /* changes to ours, up to a NULL: "NAME=value" sets one, and "NAME" removes it */
	int in, out, err;             /* a descriptor, or DEV_NULL */
	bool own_session;             /* Ctrl-C does not reach it, and kill(-pid) reaches its descendants too */
	int death_signal;             /* it gets this signal when the calling thread ends */
	unsigned default_signals;     /* SIGNAL_BITs that get their default action. dlab ignores SIGPIPE and SIGXFSZ */
	bool keeps_signal_mask;
};

enum { SUBPROCESS_NO_FORK = -1, SUBPROCESS_NO_EXEC = -2 };

/* Returns the pid once the program is running. Otherwise it returns one of the two values above, with errno set, and
 * there is nothing to wait for. */
pid_t subprocess_start(const struct subprocess *);
/* Waits for the end, also across signals. Returns the status as waitpid gives it, or -1 with errno set. */
int subprocess_wait(pid_t);
/* Starts and waits. Returns the status, or a negative value of either step. */
int subprocess_run(const struct subprocess *);
/* Like fork, for a child that runs our own code. It ignores argv, program and environment. A child that cannot be set
 * up exits with EXIT_WORLD. */
pid_t subprocess_fork(const struct subprocess *);
/* Like fork, and the child inherits everything. It gets the signal when the calling thread ends. */
pid_t subprocess_fork_worker(int death_signal);
/* The CPU time that a live process has used; 0 if it is unknown. */
int64_t subprocess_cpu_ns(pid_t);

/* Runs this dlab in a folder (NULL: the current one), and shows only its errors. Returns its exit status; -1 and an
 * error. */
[[nodiscard]] int dlab_run_quietly(const char *const *argv, const char *folder, struct err *);
/* Sets `line` to the first line that a shell command prints, without the newline. True if there was one, and the
 * command succeeded. */
bool shell_first_line(const char *command, char *line, size_t size);

#endif
