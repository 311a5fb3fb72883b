/* sidecar_control.h - the control plane: sends configurations, remembers them in the play's data, and checks each
 * attempt against them as it is sent. */
#ifndef DLAB_SIDECAR_CONTROL_H
#define DLAB_SIDECAR_CONTROL_H

#include "sidecar.h"

/* Every host, with the weight 1. */
struct config all_hosts(const struct play *, enum policy);
/* Sends an update, and waits for its acknowledgement. */
void configure_sidecar(struct play *, struct config);
void write_first_update(struct play *, struct buf *body);
/* For a part's `next`: a random update, which may be stale. */
void write_update(struct play *, struct op *, struct rng *, struct buf *body);
/* The last one that was sent; or NULL. In the run's arena. */
const struct config *latest_config(struct play *);

/* The host and the key that a test's first phase has chosen for the later ones. In the run's arena. */
struct subject { int host; int64_t key; };
struct subject *sidecar_subject(struct play *);

/* The lab's `watch`. Its rules hold on every fabric. */
void sidecar_watch(struct play *, const struct event *);
/* Its safety rule alone: a call that is not idempotent gets one attempt. */
void sidecar_watch_live(struct play *, const struct event *);

#endif
