/* compose_watch.h - follows the services of a Compose project through the engine's events and logs.
 *
 * A service runs its image's own command, with no part of dlab in its container, so its agent cannot see it. This
 * reports in the agent's place, with the same words (docker/pod.h): up, ready, err and end. It also sees the starts
 * that dlab did not ask for, by Compose, a restart policy or the user.
 *
 * It also stops a service when another copy of it appears on its data (compose_data.h), and reports a `note`. */
#ifndef DLAB_COMPOSE_WATCH_H
#define DLAB_COMPOSE_WATCH_H

#include "docker_pods.h"

struct compose_watch;

/* `word` is static, and `rest` is borrowed for the call. */
typedef void compose_report_fn(void *ctx, int node, const char *word, struct slice rest);

/* The pods are borrowed until compose_watch_close. NULL and an error. */
struct compose_watch *compose_watch_open(const struct pods *, compose_report_fn *, void *ctx, struct err *);
void compose_watch_close(struct compose_watch *); /* NULL is harmless */
/* False, with a note, while another copy of the service is running on its data. */
bool compose_watch_may_start(struct compose_watch *, int node);
/* Readable when a step has work to do. */
int compose_watch_fd(const struct compose_watch *);
/* Reports what has happened, without waiting. Also call it now and then when the descriptor is not readable. */
int compose_watch_step(struct compose_watch *, struct err *);

#endif
