/* debug_node.h - the process of the node that `dlab debug` replays, and the debugger beside it.
 *
 * The node runs at full speed until the chosen event. Only then does the debugger take over: gdb and delve attach, and
 * pdb, which is inside the process, gets a signal. Their scripts are in core/sdk/debug/. They find two files in the
 * folder that DLAB_DEBUG_DIR names:
 *
 *   event   describes the event that the node is handling
 *   notes   a FIFO to which they write the letters below
 *
 * The prompt for Node.js is inside the process too. It stops the node if the file `attach` or `interrupt` appears.
 *
 * Nothing here has a time limit, since the user may be looking at a stopped node. */
#ifndef DLAB_DEBUG_NODE_H
#define DLAB_DEBUG_NODE_H

#include <signal.h>

#include "base/workspace.h"
#include "process/child.h"
#include "report/debugger_choice.h"

enum debug_note {
	NOTE_LOADED = 'l',  /* the launcher for Python or Node.js is ready */
	NOTE_ARMED = 'a',   /* the debugger will stop in the next handler */
	NOTE_STOPPED = 's', /* it has stopped in the learner's code */
	NOTE_RESUMED = 'r', /* a debugger inside the node has left its prompt */
	NOTE_QUIT = 'q'     /* the user has left pdb */
};

/* All borrowed until debug_node_close. */
struct debug_spec {
	enum debugger debugger;
	bool external;       /* the user attaches a debugger, for example from an editor */
	bool is_rust;        /* rust-gdb, if installed, can print its strings and collections */
	int port;            /* of the JVM's debug agent; 0: the user has started one */
	char *const *argv;
	const char *cwd;
	const char *folder;  /* private and empty */
	const char *scripts; /* core/sdk/debug */
};

struct debug_node {
	struct debug_spec spec;
	struct child child;
	pid_t debugger;       /* gdb, delve or the driver of jdb, while it runs */
	int notes, event;     /* the two files */
	bool loaded, armed, stopped;
	bool at_prompt;       /* of a debugger inside the node */
	bool attached;        /* the debugger has taken over; the node's log goes to the terminal */
	bool closed;          /* the node's stdout has ended */
	bool quit;            /* the user has ended the session */
	bool log_closed;
	struct buf log_tail;  /* the end of the log that was not shown */
};

/* Also catches SIGINT, SIGTERM and SIGHUP, which then set `quit`. To be closed in any case. */
[[nodiscard]] int debug_node_open(struct debug_node *, const struct debug_spec *, struct err *);
void debug_node_close(struct debug_node *);

[[nodiscard]] int debug_node_start(struct debug_node *, char *const *env, struct err *);
/* Ends the process, as a crash does. Harmless if there is none. */
void debug_node_kill(struct debug_node *);
/* Sets what the debugger's `event` command prints. */
void debug_node_describe(struct debug_node *, struct slice text);
/* Waits briefly for output, which is then in child.out_buf, and updates the flags. */
void debug_node_poll(struct debug_node *);
void debug_node_poll_for(struct debug_node *, int ms);
/* Whether dlab's own pdb runs inside the node. */
bool debug_node_uses_pdb(const struct debug_node *);
/* Hands the waiting node to the debugger. Also returns 0 if `quit` or `closed` was set meanwhile. */
[[nodiscard]] int debug_node_attach(struct debug_node *, struct err *);
/* Ends the node's input, and waits until the user has left the debugger. */
void debug_node_finish(struct debug_node *);

/* --- debug_program.c: which debugger suits a node's command, and the command to run under it --- */
/* If dlab.json has a build command for `argv`, builds the program without optimization in `folder`, and never in the
 * workspace. Returns the command that runs the result, or a copy of `argv`. Owned by the caller (command_free); NULL
 * and an error if the build fails. */
char **debug_program_build(const struct workspace *, char *const *argv, const char *folder, const char *scripts,
	struct err *);
/* Sets spec->debugger and spec->argv for a command. The caller owns the result, which is spec->argv (command_free).
 * NULL and an error if the debugger is missing, or if there is none and spec->external is not set. */
char **debug_program_choose(struct debug_spec *spec, char *const *argv, struct err *);

/* --- debug_jdb.c: `dlab debug` for Java: the JVM's debug agent, and a process that drives jdb.
 *
 * jdb has no scripting language. The driver talks to it through pipes, steps the node into its next handler, and then
 * passes the terminal's lines on. It translates the commands that the other debuggers have in common. */

enum { JDB_EDITOR_PORT = 5005 }; /* the default of Java IDEs */

/* The index of the word after -cp; 0 if the command has none. */
size_t jdb_class_path_at(char *const *argv);
/* The command with an agent on 127.0.0.1, whose port is put into the spec. Owned by the caller; NULL and an error. */
char **jdb_add_agent(struct debug_spec *, char *const *argv, struct err *);
/* Runs the driver in this process, which must be a new child. */
[[noreturn]] void jdb_drive(const struct debug_spec *);

/* --- debug_signals.c: the signals that `dlab debug` and its jdb driver poll for --- */
struct debug_signals {
	volatile sig_atomic_t interrupted; /* by SIGINT; the reader clears it */
	volatile sig_atomic_t terminated;  /* by SIGTERM or SIGHUP */
};

extern struct debug_signals debug_signals;

void debug_signals_catch(void);

#endif
