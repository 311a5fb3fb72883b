/* attack.h - decides whether commands win a puzzle that has a twin.
 *
 * They win if the flawed node breaks a safety rule and its twin, the same node without the flaw, survives them
 * (twin.h). The twin takes the place of the lab's fault model, so a command that `dlab run` would excuse counts too. */
#ifndef DLAB_ATTACK_H
#define DLAB_ATTACK_H

#include "scenario/scenario.h"

/* After the last command, this much time passes, in which the twin may still break a rule. */
enum { ATTACK_AFTERMATH_MS = 1000 };

/* Borrowed. The program is looked up as a shell would, from the absolute folder `cwd`. */
struct attack_node {
	char *const *argv;
	const char *cwd;
};

enum attack_outcome {
	ATTACK_WON,
	ATTACK_MISSED,        /* the flawed node broke no safety rule */
	ATTACK_REAL_BUG,      /* the twin broke one too, within the lab's fault model */
	ATTACK_OUTSIDE_MODEL, /* the twin broke one too, outside it */
	ATTACK_UNDECIDED,     /* the twin exited or hung, or its checks stopped */
	ATTACK_REFUSED,       /* a command is invalid or not allowed */
};

struct attack_result {
	enum attack_outcome outcome;
	char rule[160]; /* that the flawed node broke; or "" */
	char text[900]; /* the outcome, for the player; it may quote a node's output */
};

/* From the run file of a puzzle, once the aftermath has passed and both sides have been judged. */
[[nodiscard]]
int attack_judge_run(const struct scenario *puzzle, const char *run, struct attack_result *, struct err *);
/* The same for commands that no player has typed, in processes of their own and with a time limit. The puzzle gives
 * only the cluster's settings. The commands are lines of `dlab run`, from the start of the nodes on. -1 only if the
 * environment fails. */
[[nodiscard]]
int attack_judge(const struct scenario *puzzle, const struct attack_node *flawed, const struct attack_node *twin,
	struct slice commands, struct attack_result *, struct err *);
/* Refuses `load`, which would find the bug in the player's place. */
[[nodiscard]] int attack_check_command(struct slice line, struct err *);
/* Static, and in the form of a step's `sides:`. */
const char *attack_side_names(const struct scenario *);

#endif
