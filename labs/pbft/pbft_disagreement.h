/* pbft_disagreement.h - finds the step that let two replicas execute different requests at one sequence number. */
#ifndef DLAB_PBFT_DISAGREEMENT_H
#define DLAB_PBFT_DISAGREEMENT_H

#include "ledger.h"

/* The first reply, commit or view_change of a correct replica that lacks what the lesson demands for this number. */
struct ledger_cause pbft_cause_of_disagreement(struct play *, int64_t number);

#endif
