/* bank_crashes.h - a node of the bank (bank.h) crashes after each file write of its first transfer. */
#ifndef DLAB_BANK_CRASHES_H
#define DLAB_BANK_CRASHES_H

#include "judge/lab/lab.h"

/* The phase `first-save`. Its number is the node: 0 for the coordinator, or 1 for the payer's. Needs EXACT_TIME. */
void bank_crash_in_first_transfer(struct play *);
/* The request was sent in that phase. */
bool bank_is_of_first_save(const struct play *, const struct op *);

#endif
