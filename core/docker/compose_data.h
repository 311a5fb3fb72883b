/* compose_data.h - finds other containers that write to a service's data, which two servers would corrupt.
 *
 * A service's data are the named volumes and the folders that it mounts for writing, apart from folders of source code.
 * A "container" is an element of the engine's /containers/json. */
#ifndef DLAB_COMPOSE_DATA_H
#define DLAB_COMPOSE_DATA_H

#include "compose_project.h"
#include "docker_api.h"

#define COMPOSE_LABEL_PROJECT "com.docker.compose.project"

/* Borrowed from the container. */
const char *container_name(const json_t *container);
/* Also while it is paused or restarting. */
bool container_is_running(const json_t *container);
/* Whether Compose created it for a service, and not for one `docker compose run`. */
bool container_is_service(const json_t *container);

/* The volume or folder, if the container is another copy of the node's service and writes to its data; otherwise NULL.
 * A container with a different command, such as a backup, is not a copy. `own` is the node's container. Before that
 * exists it is NULL, and any container that mounts the data at the same path counts. Borrowed from `other`. */
const char *compose_contested_data(struct docker *, const struct compose_project *, int node, const json_t *own,
	const json_t *other);

#endif
