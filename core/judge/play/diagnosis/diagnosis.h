/* diagnosis.h - the explanation of a failed run, and its advice. They never change the verdict or the rule. */
#ifndef DLAB_DIAGNOSIS_H
#define DLAB_DIAGNOSIS_H

#include "judge/play/play.h"
#include "verdict/advice.h"

/* Of send_limit.c. Its failure is one of cost, although no budget of the lab is broken. */
#define RULE_NO_FLOOD "nodes do not flood the network"

/* A line without its newline is still in the fabric's buffer. This adds it to the trace. */
void record_unfinished_lines(struct play *p);
/* Whether dlab dropped a line of this node that was meant as a message. */
bool dropped_a_message(struct play *p, int node);
/* Extends the finding about a node that has just exited, if it was handling an unknown or malformed request. */
void diagnose_exit(struct play *p, int node, struct finding *f);
/* Starts the result's explanation, with the check's own advice. */
void explanation_begin(struct play *p, struct advice own);
/* Completes the explanation of a failed run, while the nodes' folders still exist. */
void explain_failure(struct play *p);
/* Whether a failed run is worth repeating with the nodes numbered from n0. */
bool may_need_first_zero(const struct play *p);

/* --- unanswered_requests.c: the warning about a passing run in which the nodes never answer each other's requests.
 *
 * A node that retries forever can pass without acknowledgements, so no rule catches the missing reply. Leaving some
 * requests unanswered is often right, as with SWIM's ping_req. So one answer of any type prevents the warning. */

void unanswered_requests_warn(struct play *);

#endif
