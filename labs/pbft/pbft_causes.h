/* pbft_causes.h - connects a wrong or missing reply with the checkpoint or state that a replica received before it. */
#ifndef DLAB_PBFT_CAUSES_H
#define DLAB_PBFT_CAUSES_H

#include "lab.h"

/* Fails if a correct replica has received an altered `state`, and then contradicts another's sum. */
void pbft_need_no_false_state(struct play *);
/* Fails if a replica that was behind a checkpoint has executed a request from above it at a number below it. */
void pbft_need_no_early_checkpoint(struct play *);
/* A hint if a replica's replies ended below a checkpoint that 2f + 1 others had announced to it; otherwise NULL. */
const char *pbft_early_checkpoint_hint(struct play *);

#endif
