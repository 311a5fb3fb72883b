/* monitor.h - runs a lab's live checks (live_check.h) beside a run, and reports what they find.
 *
 * The monitor never writes to the trace, so a run has the same events with and without it. The first violation ends
 * all checks, because later ones usually follow from it. */
#ifndef DLAB_MONITOR_H
#define DLAB_MONITOR_H

#include "judge/play/play.h"

enum monitor_mode {
	MONITOR_REPORTS, /* to run_spec.on_report */
	MONITOR_WAITS,   /* the same, but only after monitor_take_over: until then, a test's own checks speak */
	MONITOR_FAILS    /* a violation fails the run, as in a test */
};

/* Once the nodes are ready. The lab may be NULL. */
void monitor_begin(struct play *, const struct lab *, enum monitor_mode);
/* Lets the lab's live checks fail a test, beside its own checks. In a fork, the monitor has begun already. */
void monitor_fail_test(struct play *);
/* The fault model of a lab that has live checks. */
const struct scenario_limits *monitor_limits(const struct play *);
/* Directly after monitor_begin, if a node has started with state that an earlier run saved. */
void monitor_allow_old_data(struct play *);
/* Judges the history so far, and then stops every check. `why` is a clause: "the trace is full". */
void monitor_stop(struct play *, const char *why);
void monitor_see(struct play *, const struct event *);
/* Judges the histories that have changed, and waits for the result. */
void monitor_judge(struct play *);
/* Cheap enough for every reply. It judges a short history immediately, and a long one in the background, so seldom
 * that this takes a small share of the real time. Returns the milliseconds after which to call it again, or -1 if
 * nothing is left to judge. With MONITOR_FAILS, it waits for the result, and does not depend on the real time. */
int monitor_judge_if_due(struct play *);
/* For a check's `judge`: some replies could only be checked in part. `why` is a static clause. */
void monitor_note_gap(struct play *, const char *why);
/* Tells the user that a violation would prove nothing from now on. If the key is not empty, this is only about it. */
void monitor_note_doubt(struct play *, struct slice key, const char *why);

/* In a fork: the user has changed something, so the live checks speak from now on. */
void monitor_take_over(struct play *);
/* In a fork: says what has become of the test, with its finding or NULL. */
void monitor_report_test(struct play *, const char *note, const struct finding *);
/* How the run has left the fault model of the whole lab, as a clause; or NULL. */
const char *monitor_broken_assumption(struct play *, const struct finding *);
/* For play.on_finding: a failure outside the fault model gets no verdict, such as a node's crash after a power loss
 * that the lesson does not have. */
finding_handler monitor_excuse_finding;
/* As live_report.h describes it; borrowed. */
const json_t *monitor_report(const struct play *);
/* A history for the drafts of the load (live_load.h), which lasts as long as the monitor. */
struct history *monitor_load_history(struct play *);
/* The monitor may be NULL. */
void monitor_free(struct monitor *);

#endif
