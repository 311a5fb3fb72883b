/* compose_file.h - rewrites a Compose project so that each of its containers is part of a pod. Pure.
 *
 * Each container gets an agent as a further service. The agent takes over the networks, addresses, host names and
 * ports, and the container joins the agent's network namespace. So the firewall rules, and the node's address, outlive
 * a restart of the service. Replicas become services of their own, because each needs its own agent. */
#ifndef DLAB_COMPOSE_FILE_H
#define DLAB_COMPOSE_FILE_H

#include "compose_project.h"
#include "docker_pods.h"

/* The node's service in the result. The first replica keeps the name, for references such as volumes_from. */
const char *compose_service_key(const struct compose_node *);
/* The pods must have their names. The caller owns the result. */
json_t *compose_file_rewrite(const struct compose_project *, const struct pods *);

#endif
