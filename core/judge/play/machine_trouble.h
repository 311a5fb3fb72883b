/* machine_trouble.h - a run that was suspended, or held up by a busy machine or a slow engine, blames no node.
 * The machine is blamed only for a delay that was measured, so a node cannot avoid a verdict by being slow. */
#ifndef DLAB_MACHINE_TROUBLE_H
#define DLAB_MACHINE_TROUBLE_H

#include "fabric/machine_delay.h"
#include "process/slow_start.h"
#include "process/suspension.h"
#include "play.h"

/* Shared by the attempts of one run. */
struct run_repeats {
	int left;
	char rule[sizeof ((struct result *)0)->rule]; /* of the last attempt that failed during a delay */
	struct machine_delay delay;                   /* of that attempt */
	int same_failures;                            /* how many such attempts in a row broke that rule */
};

struct run_attempt {
	struct suspension_mark mark;
	enum manner manner; /* what was known of the command before */
	struct run_repeats *repeats; /* borrowed */
};

struct run_attempt run_attempt_begin(const struct play *, struct run_repeats *);
/* Withdraws a verdict that a suspension or a delay may have caused. True if the run is to be repeated. */
bool run_attempt_end(struct play *, const struct run_attempt *, bool fabric_failed);
/* Adds a notice to a pass that followed a discarded failure. */
void run_repeats_report(const struct run_repeats *, struct result *);

/* Ends the run without a verdict once it has used up its real time. `setting` says where the limit is set, or is "". */
void play_check_real_time(struct play *, int64_t limit_ns, const char *setting);
/* Like play_unknown, with a rule of its own. */
[[noreturn]] void play_undecided(struct play *, const char *rule, const char *why);
/* Ends the run without a verdict. */
[[noreturn]] void play_starved(struct play *, int node);

/* --- run_time.c: divides the real time of a simulated run between its nodes and a busy machine.
 *
 * Waiting for a processor does not count against the run's limit, so load only makes a correct node take longer.
 * Computing and sleeping do count. Sampling starts after the first second, so that short runs cost nothing. */

struct run_time {
	int64_t cpu_ns;          /* of dlab and the nodes */
	int64_t delay_ns;        /* none of them ran, although one was ready to */
	int64_t longest_wait_ns; /* of one process. The run's own processes can cause at most cpu_ns of this */
};

void run_time_begin(void);
/* The totals so far. Call it often. */
struct run_time run_time_sample(const struct play *);

#endif
