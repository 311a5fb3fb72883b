/* branch.h - the commands that the user has given a live run, each with its place: for undo, and for the captions of a
 * demo that has left its script. */
#ifndef DLAB_BRANCH_H
#define DLAB_BRANCH_H

#include "model/source.h"
#include "scenario/scenario.h"
#include "trace/demo_script.h"

/* --- waiting_fault.c: follows a lose, hold or late from the user, which does nothing until a matching message is
 * sent --- */

enum fault_outcome { OUTCOME_NOT_FOLLOWED, OUTCOME_WAITING, OUTCOME_HIT, OUTCOME_MISSED };

struct waiting_fault {
	struct fault fault[2]; /* one for each direction */
	int faults;
	enum fault_outcome outcome;
	uint64_t searched;   /* the last event that was looked at */
	int64_t injected_ns; /* -1: the run has not recorded the fault yet */
	int64_t decided_ns;  /* of a hit or a miss */
};

/* `line` is any command, and comes after event `seq`. */
void waiting_fault_init(struct waiting_fault *, const struct lanes *, const char *line, uint64_t seq);
/* Looks at the events up to `seq`, at time `now_ns`. True if that decides the outcome. */
bool waiting_fault_follow(struct waiting_fault *, struct source *, uint64_t seq, int64_t now_ns);
/* For a fork after event `seq`, which may have another outcome. */
void waiting_fault_rewind(struct waiting_fault *, uint64_t seq);
/* " (waiting)", " (hit nothing)" or "", as of that time; static. */
const char *waiting_fault_mark(const struct waiting_fault *, int64_t t_ns);

/* --- branch.c --- */
struct branch_action {
	struct script_place place; /* just before the command */
	char *line;                /* owned */
	struct waiting_fault waiting;
};

/* All zero: no actions. */
struct branch {
	struct branch_action *action; /* owned; in the order of the run */
	size_t n, cap;
};

void branch_add(struct branch *, const struct lanes *, struct script_place, const char *line);
/* Forgets the actions that a fork at this place does not have. */
void branch_truncate(struct branch *, struct script_place);
/* Follows the waiting faults up to a place. Returns one whose outcome has just been decided, or NULL. */
const struct branch_action *branch_follow(struct branch *, struct source *, struct script_place);
void branch_done(struct branch *);
/* Appends "What if: kill n2; heal" for the first `n` actions. Of many, it names the last ones. It marks the faults
 * that wait or have hit nothing at `t_ns`, unless that is negative. */
void branch_print(struct buf *, const struct branch *, size_t n, int64_t t_ns);
/* The steps of `demo` before the branch, which is not empty, and then a step for each action. Call script_done. */
void branch_script(struct demo_script *out, const struct branch *, const struct demo_script *demo,
	const char *messages, struct script_place end);
/* Appends the actions that are still in force at `now`, and that a moment does not record: a fault that waits for its
 * message or holds it, a crash that waits for a write, and a lie. */
void branch_print_armed(struct buf *, const struct branch *, const struct lanes *, const struct moment *now);

/* --- branch_labels.c: a step's `messages:` list was written for the script. In a branch, it also needs the presenter's
 * requests, their replies, and the types of messages that the script had not caused --- */

struct branch_labels {
	char messages[SCENARIO_TEXT_MAX + 1]; /* "": the step shows all messages */
	uint64_t origin, seen;                /* the last event before the branch; the last one read */
	uint16_t old_types;                   /* types are numbered in order of first use */
};

/* `messages` may be NULL. */
void branch_labels_init(struct branch_labels *, const char *messages, uint64_t origin);
/* Reads the new events. */
void branch_labels_update(struct branch_labels *, struct source *);

/* --- fault_restore.c: a run in real time cannot be rewound, but its nodes and links can be put back as they
 * were --- */

/* Appends the lines for `dlab run` that take back the crashes, restarts, pauses and network faults of a branch, which
 * is not empty. Requests and clock faults stay. */
void fault_restore(struct buf *lines, struct source *, const struct branch *);

#endif
