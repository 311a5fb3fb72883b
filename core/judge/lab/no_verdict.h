/* no_verdict.h - who is responsible for a run that neither passed nor failed.
 *
 * play_unknown (lab.h) says that dlab or the lab could not do its job. That never costs points: a learner's progress
 * stays as it was, and a grading gives no score. */
#ifndef DLAB_NO_VERDICT_H
#define DLAB_NO_VERDICT_H

#include "lab.h"

#define RULE_CHECKER_GAVE_UP "the checker gave up" /* the rule of a run that play_unknown ended */
#define RULE_OUTSIDE_MODEL "the run is outside the lab's fault model"
#define RULE_INCONCLUSIVE "the checker could not decide"

/* Ends a run in which the nodes did too little to be checked. The test does not earn its points. */
[[noreturn]] void play_inconclusive(struct play *, const char *why);
/* Whether a result with this rule says nothing about the nodes, because the checker gave up, the run left the fault
 * model, or the test could not run. */
bool rule_blames_no_node(const char *rule);

#endif
