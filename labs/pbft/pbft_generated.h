/* pbft_generated.h - the end of a storm with twins or mutated messages (byzantine.h). */
#ifndef DLAB_PBFT_GENERATED_H
#define DLAB_PBFT_GENERATED_H

#include "lab.h"

/* Sends the final read, and checks the run. The part must have no `last`. */
void pbft_judge_generated(struct play *);

#endif
