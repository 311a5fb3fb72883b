/* compose_clashes.h - fits a Compose project in beside the containers and networks that already exist, or refuses it.
 *
 * A run is a Compose project of its own. Under the user's project name, Compose would take the user's stopped
 * containers and ours for replicas and remove the surplus, and `docker compose run` would recreate ours, which differ
 * from the file. So only the volumes, and the names and subnets in the file, are shared with `docker compose up`. */
#ifndef DLAB_COMPOSE_CLASHES_H
#define DLAB_COMPOSE_CLASHES_H

#include "compose_project.h"
#include "docker_api.h"

/* Changes nothing in the engine. In the project, it marks the container names that are taken, and makes the networks
 * that exist external. The error says what the user can do, which is never to remove something. */
int compose_resolve_clashes(struct docker *, struct compose_project *, struct err *);

#endif
