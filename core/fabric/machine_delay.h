/* machine_delay.h - how long the machine held up the current real-time run, and whether the nodes caused that.
 *
 * The proc and docker fabrics report the delays that they measure. machine_trouble.h decides what follows. */
#ifndef DLAB_MACHINE_DELAY_H
#define DLAB_MACHINE_DELAY_H

#include <sys/types.h>

#include "base/base.h"

/* The rules of a run without a verdict that is the machine's fault. */
#define RULE_MACHINE_TOO_SLOW "the machine was too slow"
#define RULE_INTERRUPTED "the run was interrupted"
/* The nodes were seen to compute or sleep until real time ran out. */
#define RULE_NODES_TOO_SLOW "a run ends within its real-time limit"

enum delay_kind {
	DELAY_PROCESSOR, /* a node, an agent or dlab was ready to run, but did not */
	DELAY_FAULT,     /* Docker applied a fault, while the clients and services waited */
	DELAY_START,     /* Docker started a container */
	DELAY_KINDS
};

enum delay_level {
	DELAY_USUAL,
	DELAY_MILD,  /* may break a tight bound now and then */
	DELAY_SEVERE /* as long as the timeouts of a correct node */
};

struct machine_delay {
	enum delay_level level;
	char text[100]; /* "the Docker engine took 13000 ms to start a container" */
};

/* Starts measuring a run. */
void machine_delay_reset(void);
void machine_delay_note(enum delay_kind, int64_t ns);
/* The worst delay that the `n` node processes (0 for one that is down) did not cause. May observe them for 2 s. */
struct machine_delay machine_delay_worst(const pid_t *nodes, int n);

/* Follows one process's waits for a processor. All zero at first. */
struct wait_meter {
	pid_t pid;
	int64_t sampled_ns, waited_ns;
	int64_t streak_ns; /* waited in consecutive intervals that were mostly waiting */
};
/* Call it several times a second. */
void wait_meter_sample(struct wait_meter *, pid_t);

/* The decision, from what was measured. */
struct delay_evidence {
	int64_t longest_ns[DELAY_KINDS];
	int64_t elapsed_ns;
	int64_t own_cpu_ns, other_cpu_ns; /* of dlab and its nodes; of all else on the processors that they may use */
};
struct machine_delay machine_delay_decide(const struct delay_evidence *);

#endif
