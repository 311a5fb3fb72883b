/* fault_clause.h - reads one clause of a fault schedule (weather.h), for tests in C and in lab.txt:
 *
 *     [TIME] FAULT [for TIME] [after COUNT TYPE | at every step of TYPE] */
#ifndef DLAB_FAULT_CLAUSE_H
#define DLAB_FAULT_CLAUSE_H

#include "scenario/fault_command.h"

enum clause_trigger { BY_CLOCK, BY_STEP, BY_COUNT };

/* The slices are borrowed from the clause's text. */
struct fault_clause {
	struct slice text, fault;
	int64_t at_ms;
	int64_t for_ms;    /* then the fault is undone; 0: it stays */
	enum clause_trigger when;
	struct slice type; /* BY_STEP: of the requests. BY_COUNT: of the messages */
	int count;         /* BY_COUNT */
	int cut;           /* a partition that the seed chooses (enum cut_kind); or -1 */
	int storm;         /* enum storm_kind; or -1 */
};

/* Removes the first clause of a schedule, which may be empty. */
struct slice fault_clause_take(struct slice *schedule);
[[nodiscard]] int fault_clause_parse(struct fault_clause *, struct slice text, struct err *);
/* The faults of a clause that is neither a random partition nor a storm: their number, or -1 and an error. `any_node`
 * is the lane for "n?". */
[[nodiscard]] int fault_clause_faults(const struct fault_clause *, const struct roles *, int any_node,
	struct fault out[RUN_FAULTS_MAX], struct err *);
bool fault_clause_has_role(const struct fault_clause *, const struct roles *);

#endif
