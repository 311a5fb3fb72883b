/* cmd_run_session.h - free play: what a person (or a script, or the dashboard) types, and what is done with it.
 *
 * A line that changes something is a remark in the trace, "> kill n2", so that the run file tells what was typed,
 * and a run on sim can be repeated up to any place: that is a fork. Only for cmd_run.c. */
#ifndef DLAB_CMD_RUN_SESSION_H
#define DLAB_CMD_RUN_SESSION_H

#include "base/text_input.h"
#include "cli/command/cmd.h"
#include "judge/play/live/live_command.h"
#include "scenario/scenario_save.h"
#include "services/data_folder.h"
#include "session/twin.h"
#include "trace/folds.h"
#include "trace/rows.h"
#include "node_code.h"

/* Of an earlier run: what was typed, and after which event at which time. */
struct session_line {
	uint64_t seq;
	int64_t t_ns;
	char *text; /* owned */
	bool is_refresh;
};

struct session_script {
	struct session_line *line; /* owned */
	size_t n, cap;
	int64_t until_ns;          /* after the last line, so far goes the repetition */
	int64_t until_seq;         /* and among the events of that instant, up to this one; -1: not given */
};

/* Everything of one free play. */
struct session {
	struct play *play;        /* borrowed while the play runs */
	struct style style;
	struct rows rows;
	struct folds *folds;      /* borrowed; hides the repeats of served socket servers; or NULL */
	bool rows_ready;
	uint64_t shown;           /* rows so far */
	struct buf out;
	struct buf in;            /* what was read of stdin and not used yet */
	struct buf line;          /* the one that is obeyed; here, because the play may be left in its midst */
	bool in_ended, quit;
	bool skips_line;          /* the one that is being read is too long */
	bool terminal;            /* stdin is one */
	bool timers;              /* show also those that go off */
	bool servers;             /* the nodes use sockets, as a lab's servers do */
	bool misunderstood;       /* a line of a script was */
	int signals;              /* signalfd of SIGINT and SIGTERM */
	const struct op *pending[LIVE_PENDING_MAX]; /* requests that nobody waits for */
	size_t pending_n;
	struct request_waits waits; /* in the run's arena */
	struct live_commands commands;
	struct live_notices notices;
	struct node_code code;    /* open if stdin is a terminal */
	bool code_has_changed;
	struct served_run *served; /* borrowed; NULL without --serve */
	int64_t second, rows_in_second; /* of the run's clock, and the outside requests and replies in it */
	int64_t reached_real_ns;  /* when the run file was last told the run's time */
	struct slice setup;       /* borrowed; lines that are obeyed before those of stdin */
	lane_set started;         /* nodes that still need the lab's first request (live_setup.h) */
	const char *origin;       /* borrowed; the run file that this is a fork of, or NULL */
	int64_t began_ns;         /* when it took over */
	const struct session_script *script; /* borrowed; what is repeated first; or NULL */
	const struct twin_choice *twin_choice; /* borrowed; NULL without --twin */
	struct twin twin;
	bool awaits_twin;         /* a request that waits for its reply also waits for the twin's */
	bool twin_has_failed;
};

/* Reads lines from stdin and obeys them until it ends, or somebody quits. */
void session_play(struct session *, struct play *);
/* For run_spec.watch, with the session: a row on stdout. */
void session_show(void *session, const struct trace *, const struct event *);
/* For run_spec.on_report. */
void session_report(struct play *, json_t *report);
/* What was typed in a stored run of free play, up to a time. 0, or -1 and an error. */
int session_script_read(struct session_script *, struct store_run *, int64_t until_ns, int64_t until_seq, struct err *);
void session_script_done(struct session_script *);

/* --- run_twin.c: the option --twin --- */
struct twin_choice {
	struct run_spec spec;
	struct test test;
	const char *name; /* for STORE_TWIN */
	bool is_variant;  /* a setting, or another copy of the same program */
	bool sets_pace;   /* the caller's: the run waits for the twin's replies too. A demo keeps its own times */
	char **argv;      /* owned; NULL if it has the first run's */
	struct arena arena;
};

/* Derives the twin's spec from the first run's. An error is the user's. Call twin_choice_close in any case. */
[[nodiscard]] int twin_choice_open(struct twin_choice *, const char *word, const struct run_spec *first, struct err *);
void twin_choice_close(struct twin_choice *);

/* --- run_sources.c: the options --data and --input of `dlab run` --- */
struct run_sources {
	const char *data_path; /* borrowed; or NULL */
	bool has_input;
	struct data_folder data;
	struct text_input input;
	struct arena words;    /* those that run_sources_init has put into argv */
};

/* Rewrites `--input A B` as `--input A --input=B`, for cmd_parse. */
void run_sources_init(struct run_sources *, int argc, char **argv);
void run_sources_done(struct run_sources *);

/* The following return 0, or an exit status after printing the reason. */

int run_sources_add_input(struct run_sources *, const char *path);
/* Completes the spec of a new cluster. The lab may be NULL. */
int run_sources_open(struct run_sources *, const struct lab *, struct run_spec *);
/* Completes the spec of a fork of that run. */
int run_sources_open_fork(struct run_sources *, struct store_run *, struct run_spec *);

#endif
