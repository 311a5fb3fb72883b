/* monitor_state.h - what monitor.c and monitor_judge.c share. */
#ifndef DLAB_MONITOR_STATE_H
#define DLAB_MONITOR_STATE_H

#include "assumptions.h"
#include "bounded_call.h"
#include "checked_history.h"
#include "monitor.h"

/* The fields of a play that a checker reads or writes, and that each check has its own copy of. */
#define CONTEXT_FIELDS(X) \
	X(const struct lab *, lab) X(const struct test *, test) X(struct result *, result) X(struct history *, history) \
	X(void *, lab_data) X(struct kv *, kv) X(struct day_run *, day) X(struct storm *, storm) X(struct swarm *, swarm) \
	X(struct scene *, scene) X(const struct test_phase *, test_phase) X(finding_handler *, on_finding) \
	X(struct replica_run *, replicas)

struct context {
#define X(type, name) type name;
	CONTEXT_FIELDS(X)
#undef X
};

struct check_run {
	const struct live_check *check;
	struct test row;
	struct result measures; /* which nothing reads */
	struct context context; /* while the check is running, this holds the run's own fields */
	struct checked_history history;
	uint64_t watched;       /* the last event that `watch` has had */
	bool is_stopped, needs_judging;
	const char *doubt;      /* of live_doubt; or NULL */
	json_t *doubted;        /* owned; the request that has caused it, as the report names one; or NULL */
	bool has_news;          /* its entry has changed while it was running */
	const char *gap;        /* of monitor_note_gap; or NULL */
	json_t *entry;          /* borrowed from the report */
};

struct run_clocks {
	int64_t real_ns, cpu_ns, run_ns;
};

struct monitor {
	struct history *drafts;   /* owned; of the load, or NULL */
	enum monitor_mode mode;
	struct check_run *checks; /* in the run's arena */
	size_t n;
	struct check_run *running;
	jmp_buf back;             /* out of the running check */
	json_t *outcome;          /* owned; of the check that has just ended: {"stopped"} or {"violation"} */
	bool has_old_data;
	bool is_trial;            /* this is a copy of the process, which only finds out */
	struct assumptions assumptions;
	lane_set traitors;        /* the run's own, while a check is running */
	struct check_run *judged; /* by `trial`; NULL if that is not running */
	struct running_call trial;
	struct buf answer;        /* owned; of the trial */
	uint64_t judged_before;   /* of its history, as the trial sees it */
	int64_t fork_ns;          /* the CPU time that its start took in this process */
	size_t turn;              /* the check that is judged next */
	int64_t rest_ns;          /* before the next trial, as of `rested` */
	struct run_clocks rested;
	size_t judge_at_requests; /* instead, with MONITOR_FAILS */
	bool is_slow;             /* a trial has gone on in the background, so the run no longer waits for any */
	bool needs_past;          /* a checker uses past.h */
	uint64_t validated;       /* the last reply whose format was checked */
	json_t *report;           /* owned; live_report.h */
	json_t *withheld;         /* owned; a violation from before monitor_take_over */
};

typedef void check_step(struct play *, struct check_run *);

/* Runs the step in the check's context. Returns the outcome, which the caller owns; NULL if the step has returned. */
json_t *check_run_try(struct play *, struct check_run *, check_step *);
/* The step that gives the check the new requests, replies and events. */
void check_run_catch_up(struct play *, struct check_run *);
/* Reports and frees the outcome, which may be NULL. */
void check_run_take_outcome(struct play *, struct check_run *, json_t *outcome);
void check_run_stop(struct play *, struct check_run *, const char *why);

#endif
