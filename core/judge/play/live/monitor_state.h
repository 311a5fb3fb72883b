/* monitor_state.h - what monitor.c and monitor_judge.c share. */
#ifndef DLAB_MONITOR_STATE_H
#define DLAB_MONITOR_STATE_H

#include "judge/lab/live_check.h"
#include "judge/lab/scenario_limits.h"
#include "process/bounded_call.h"
#include "monitor.h"

/* --- assumptions.c: whether a live run has left its lesson's fault model, so that a correct node can break a rule.
 *
 * A fault counts only if it had an effect, and had it before the violation. A partition that blocked no message
 * excuses nothing, and neither does the restart of a node that had nothing to forget. */

struct assumptions {
	struct scenario_limits limits;
	unsigned faults; /* FAULT_BIT of each kind that has been injected, and of the kinds that it amounts to */
	bool has_restart;
	lane_set liars;  /* the nodes that have been Byzantine at any time */
};

/* Once the nodes are ready. */
void assumptions_begin(struct assumptions *, struct play *, const struct lab *);
void assumptions_see(struct assumptions *, const struct play *, const struct event *);
/* The first broken one, as a clause in the run's arena: "the lesson assumes that ..."; or NULL. */
const char *assumptions_broken(const struct assumptions *, struct play *, const struct live_check *,
	const struct finding *);
/* Ends a test without a verdict, because its finding may follow from the broken assumption. */
[[noreturn]] void assumptions_refuse_verdict(struct play *, const struct finding *, const char *assumption);

/* --- checked_history.c: the history that one live check sees: copies of the run's requests of the check's types.
 *
 * A request that the lab does not define, or a malformed one, may have any effect. It stays out of the history, and
 * stops the check if the node replies with anything but a definite refusal. Until then, a violation proves nothing.
 *
 * Except for checked_history_init, the functions are called while the check is running, so the play has its history. */

struct checked_history {
	struct {
		const struct history *history; /* borrowed; NULL: none */
		size_t copied;
	} source[2];           /* the run's, and in a fork that of the user's own requests */
	struct open_request {
		const struct op *original;
		struct op *copy;   /* NULL if it stays out of the history */
		const char *why;   /* it does; NULL: it is malformed or unknown */
		bool only_doubts;  /* if it is not refused, the check goes on in doubt */
		struct op *part;   /* `original`, if that is one node's part of a request to all */
	} *open;               /* owned; the pending ones */
	size_t open_n, open_cap;
	struct overdue_request *overdue[CLIENTS_MAX]; /* in the run's arena; each client's timeouts, the newest first */
	uint64_t matched;       /* the last event that was compared with those */
	uint64_t judged_before; /* for live_is_judged. The monitor advances it, and a reply moves it back to its request */
	uint64_t *validated;    /* borrowed; the last reply whose format any check has seen */
	const struct op *to_all[CLIENTS_MAX]; /* each client's last request to all nodes, if that is split */
	uint64_t scanned;      /* for its parts */
	const struct op *current; /* the request that the check is examining, for its messages; or NULL */
	json_t *unique;        /* owned; for each text of live_need_unique, the index of its request */
	json_t *texts, *indexes; /* owned; of live_index_of */
};

/* The type is among the check's `requests`, which is not NULL. "*" lists even those that the lab does not define. */
bool live_check_lists(const struct live_check *, struct slice type);
void checked_history_init(struct checked_history *, const struct play *, uint64_t *validated);
void checked_history_done(struct checked_history *);
/* Takes in new requests and replies, and gives them to the check. True if a request has got a reply. */
bool checked_history_update(struct checked_history *, struct play *, const struct live_check *);
/* Why a violation would prove nothing now: a pending request, which becomes `current`, may have any effect. */
const char *checked_history_doubt(struct checked_history *, struct play *);
bool checked_history_is_unique(struct checked_history *, struct play *, struct op *, const char *what);
/* The request that the check's `request` has just been given. */
void checked_history_exclude(struct checked_history *, struct op *, const char *why, bool only_doubts);

/* --- the monitor's state --- */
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

/* --- live_finding.c: explains a finding as a test would, without ending the run --- */
/* A violation as live_report.h describes it. The caller owns it. */
json_t *live_finding_explain(struct play *, const struct finding *);

#endif
