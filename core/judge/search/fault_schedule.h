/* fault_schedule.h - one run of `dlab explore` as text: a workload and the faults to inject into it.
 *
 *   storm                                        the test `storm`, shortened, without faults
 *   storm.2,lose:n1:n3:append:1.2                its second variant; in round 1, n1's second `append` to n3 is lost
 *   storm,hold:n2:n1:ack:0.1,crash:n1:timer:3.1  ... and in round 3, n1 crashes after its first timer
 *
 * A fault is its kind and a point of the run. Points are counted within a round, so they keep their names when shrink
 * removes the requests of other rounds. The text is stored in run files. */
#ifndef DLAB_FAULT_SCHEDULE_H
#define DLAB_FAULT_SCHEDULE_H

#include "judge/lab/lab.h"

enum { SCHEDULE_FAULTS_MAX = 8, SCHEDULE_POINT_MAX = 96, SCHEDULE_LABEL_MAX = 40, SCHEDULE_WORKLOAD_MAX = 80 };

enum schedule_fault_kind {
	SCHEDULE_LOSE, SCHEDULE_HOLD, SCHEDULE_REPEAT, /* of a message: SENDER:RECEIVER:TYPE:ROUND.NUMBER */
	SCHEDULE_CRASH, SCHEDULE_RESTART,              /* after a step: NODE:INPUT:ROUND.NUMBER */
	SCHEDULE_KINDS
};

struct schedule_fault {
	enum schedule_fault_kind kind;
	char point[SCHEDULE_POINT_MAX];
};

/* A row of a lab that can be explored: a randomized fault test, a variant of it, or one of its `explored` rows. */
struct schedule_workload {
	char name[SCHEDULE_WORKLOAD_MAX];
	const struct test *test; /* borrowed from the lab; the randomized fault test */
	const struct test *row;  /* likewise; that test or one of its other rows */
};

struct fault_schedule {
	struct schedule_workload workload;
	struct schedule_fault fault[SCHEDULE_FAULTS_MAX];
	int faults;
};

/* The lab's workload number `index`, from 0. False if it has fewer. */
bool schedule_workload_at(const struct lab *, size_t index, struct schedule_workload *);
/* 0, or -1 and an error. */
[[nodiscard]] int fault_schedule_parse(struct fault_schedule *, const struct lab *, const char *text, struct err *);
const char *schedule_kind_name(enum schedule_fault_kind); /* static */
/* A message type as it appears in a point: truncated, and with "_" for characters that a shell or the syntax uses. */
void schedule_label(char out[SCHEDULE_LABEL_MAX], struct slice type);

#endif
