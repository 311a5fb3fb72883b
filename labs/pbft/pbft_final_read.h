/* pbft_final_read.h - the end of a storm with twins or mutated messages (byzantine.h). */
#ifndef DLAB_PBFT_FINAL_READ_H
#define DLAB_PBFT_FINAL_READ_H

#include "lab.h"

/* Sends the final read, and checks the run. The part must have no `last`. */
void pbft_read_and_judge(struct play *);

#endif
