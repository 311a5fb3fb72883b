/* compose_pods.h - the pods of a Compose project (compose_file.h), in place of those that pods_open makes.
 *
 * Compose creates all containers and networks, with dlab's labels, so pods_close and the guard remove them. dlab starts
 * the agents. Once they have their rules, Compose starts the services in the order of their dependencies. */
#ifndef DLAB_COMPOSE_PODS_H
#define DLAB_COMPOSE_PODS_H

#include "compose_project.h"
#include "docker_pods.h"

/* For cluster.compose. The agents are running when it returns. Call pods_close in any case. */
int compose_pods_open(struct pods *, const struct cluster *, struct err *);
/* Does not wait, because health checks may take long. */
int compose_pods_start_services(const struct pods *, struct compose_process *, struct err *);
/* Waits for `docker compose stop`, which follows their dependencies, signals and grace periods. SIGINT kills them. */
void compose_pods_stop_services(struct pods *);
/* As fabric_ops.dial, to the node's first published port. */
int compose_pods_dial(const struct pods *, int node, struct dialled *);

#endif
