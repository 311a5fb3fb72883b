/* compose_clashes.h - refuses a Compose project that would need a container, network or volume of the user's.
 *
 * A run is a Compose project of its own, so Compose never takes the user's containers for ours. Only the names that
 * the file spells out, and the volumes, are shared with `docker compose up`. */
#ifndef DLAB_COMPOSE_CLASHES_H
#define DLAB_COMPOSE_CLASHES_H

#include "compose_project.h"
#include "docker_api.h"

#define COMPOSE_LABEL_PROJECT "com.docker.compose.project"

/* Changes nothing. The error says what the user can do. */
int compose_check_clashes(struct docker *, const struct compose_project *, struct err *);

#endif
