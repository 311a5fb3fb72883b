/* twin.h - a second cluster on sim, which shares a live run's seed, clock and commands (`dlab run --twin`).
 *
 * The twin runs in a process of its own, and decides nothing. The first run tells it where it stands, and which command
 * it carries out there. So a role such as `leader` is looked up once, and a fork or an undo, which repeats the first
 * run's commands, also repeats the twin. The twin's run file is described in store_twin.h.
 *
 * The two processes of a Byzantine node (fabric_twins.c) are something else. */
#ifndef DLAB_TWIN_H
#define DLAB_TWIN_H

#include "judge/play/live/live_command.h"
#include "live_notices.h"

/* What the twin does once it has reached the first run's place. */
enum twin_order {
	TWIN_FOLLOWS,   /* nothing more */
	TWIN_AWAITS,    /* it continues until its last request has ended */
	TWIN_PUBLISHES, /* it tells the readers of its file that it has come this far */
	TWIN_JUDGES,    /* the same, after it has checked all rules */
	TWIN_CONCLUDES, /* the same, and the requests that are still open count as having no reply */
};

/* Each of the two processes has one. All zero: there is no twin. */
struct twin {
	bool is_running;
	int socket;           /* owned; to the other process */
	struct buf line;      /* owned; the latest from there */
	struct open_request { const struct op *op; size_t number; } *open; /* in the run's arena; they have no reply yet */
	size_t open_n, open_cap, commands;
	json_t *requests, *replies, *twin_replies; /* owned; texts by the command's number, until both have a reply */

	/* In the first run, as of the last meeting: */
	int64_t t_ns;         /* the twin's time, which is later than the run's if it has waited for a reply */
	int judge_in_ms;      /* from the twin's monitor_judge_if_due */
	json_t *report;       /* owned; the twin's (live_report.h) */
	int told_violations;  /* how many sides had broken a rule when their verdicts were last compared */
	struct buf news;      /* owned; lines on what differs, which the caller prints and removes */

	/* In the twin: */
	struct live_notices notices;
	bool has_new_report;
	const struct event *exit; /* of the first node that has ended by itself; or NULL */
};

/* Before the first run starts its threads. The spec is the twin's, with its own store_path or none. */
[[nodiscard]] int twin_start(struct twin *, const struct run_spec *, struct err *);
/* Brings the twin to the run's present, where it carries out the line, if that is not empty. If the twin fails, the run
 * can continue without it. */
void twin_meet(struct twin *, struct play *, struct slice line, enum twin_order);
/* After each line, with its effect on the first run. */
void twin_note_effect(struct twin *, struct play *, struct slice line, const struct live_effect *);
/* Ends the twin, and waits for its file. */
void twin_stop(struct twin *);

#endif
