/* grader_program.h - runs the grader program of a lab without C. Only this folder includes it. */
#ifndef DLAB_GRADER_PROGRAM_H
#define DLAB_GRADER_PROGRAM_H

#include "process/child.h"
#include "process/guard.h"
#include "folder_lab.h"

/* --- grader_process.c: a lab's grader program as a child process that answers each line with one line.
 *
 * It starts in the lab's folder with a fixed environment, so neither the current folder nor the caller's variables
 * can change what it imports. With DLAB_GRADER_LOG=1, the dialogue and its stderr are copied to our stderr. */

struct grader_process {
	struct child child;   /* pid 0: not running */
	struct guard *guard;  /* borrowed until grader_process_stop; or NULL */
	struct buf errors;    /* owned; the end of its stderr */
	bool logs;
};

/* The guard spares the process between runs, and kills it if dlab dies. Guard and marker may be NULL. */
[[nodiscard]]
int grader_process_start(struct grader_process *, const struct folder_lab *, struct guard *, const char *marker,
	struct err *);
/* Sends a line, which ends with a newline. The reply is borrowed until the next call. The error is a predicate, such
 * as "exited with status 1"; after one, the process must be stopped. */
[[nodiscard]]
int grader_process_ask(struct grader_process *, struct slice line, int64_t deadline_ns, struct slice *reply,
	struct err *);
/* Appends the last lines of its stderr, indented, if it wrote any. */
void grader_process_print_errors(struct grader_process *, struct buf *);
/* Kills it with its process group. Harmless if it is not running. */
void grader_process_stop(struct grader_process *);

/* --- grader_session.c: the dialogue of a run with its lab's grader program.
 *
 * A process keeps one grader alive from run to run, because starting Python takes longer than a run. State that the
 * grader carries over would make a seed unrepeatable, so the dialogue is recorded and can be audited: a new process
 * must give the same replies. Time spent here does not count against the nodes. */

/* Starts the grader unless it is running. */
void grader_session_begin(struct play *);
/* Sends a message of that type, a line in the run's arena. Returns the reply, an object of the type TYPE_ok, which the
 * run frees. */
const json_t *grader_session_ask(struct play *, const char *type, struct slice line);
/* Audits the run if it has failed, and a sample of the others. */
void grader_session_audit(struct play *, bool failed);
/* Stops the grader, and ends the run without a verdict. The text is a predicate: "drew an invalid request". */
[[noreturn]] void grader_session_fail(struct play *, const char *fmt, ...) PRINTF_LIKE(2, 3);

/* --- grader_history.c: a run's history as a grader program gets it.
 *
 * A node must not be able to crash the grader, which would turn its failure into "no verdict". So a reply is reduced to
 * the fields of the request table, each in the one form of its type: 1.0 becomes 1, and a null list becomes []. */

/* Fails the test if the reply cannot be put into that form. Call it for each operation before printing. */
void grader_history_validate(struct play *, const struct op *);
/* The operation at that index of the history, as an object. */
void grader_history_print_op(struct buf *, struct play *, size_t id);
/* The members "history" and "faults". */
void grader_history_print(struct buf *, struct play *);

/* --- grader_finding.c: the failure that a grader program reports, as a finding --- */
/* Fails the test with the reply to `check`. If the reply is malformed, the run gets no verdict. */
[[noreturn]] void grader_fail_run(struct play *, const json_t *reply);
/* A value of the grader's, for an error message; in the run's arena. */
const char *grader_quote(struct play *, const json_t *value);

/* --- grader_run.c: the functions of a part whose workload or checker is a grader program. They speak the protocol of
 * stages/manual/own-lab.md --- */

void grader_begin(struct play *);
/* These two keep their state in play_data, which is free because no built-in workload runs beside them. */
void grader_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
int64_t grader_again(struct play *, struct op *, void *);
void grader_check(struct play *);
/* For a live check's `judge`: a grader of its own checks the history so far, as that of the test. */
void grader_check_live(struct play *, const char *test);

#endif
