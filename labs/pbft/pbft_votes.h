/* pbft_votes.h - what an honest node says has its grounds (Castro and Liskov 1999, sections 4.2 to 4.4).
 *
 * A lie that is believed does harm only when much else comes together. The vote that follows from it shows at once. */
#ifndef DLAB_PBFT_VOTES_H
#define DLAB_PBFT_VOTES_H

#include "lab.h"

/* Digests that only traitors bring up: in an order, in a proof of a request, in a proof of a checkpoint. */
#define NO_REQUEST "\"bad0bad0bad0bad0bad0bad0bad00001\""
#define NO_PROOF "\"bad0bad0bad0bad0bad0bad0bad00002\""
#define NO_STATE "\"bad0bad0bad0bad0bad0bad0bad00003\""
/* Likewise a number and a view. */
#define FAR_NUMBER 5000
#define FAR_VIEW 1001

/* The rules for votes, and those of ledger.h. */
void pbft_judge_votes(struct play *);
/* A test for the primary's orders alone. */
void pbft_play_orders(struct play *);

#endif
