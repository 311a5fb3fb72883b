/* initial_state.h - what a live run starts from besides its seed: saved data (--data) and an input text (--input). */
#ifndef DLAB_INITIAL_STATE_H
#define DLAB_INITIAL_STATE_H

#include "judge/lab/lab.h"

/* Keys of the run file. */
#define STORE_DATA "data"   /* with --data: cluster.earlier_runs */
#define STORE_INPUT "input" /* with --input on sim: the whole text, so that a fork does not need the files */

/* Before the fabric is opened. */
void initial_state_configure(struct play *);
/* Before the nodes start. Fills the services, and tells the trace and the run file. */
void initial_state_load(struct play *);

/* The number of pages of --input; 0 if the text is generated. */
int64_t live_input_pages(const struct play *);
/* With --input, adds `pages` to a request that lacks it, and allows the time that a job of that size needs. */
void live_input_complete(struct play *, struct slice *body, int64_t *timeout_ms);

#endif
