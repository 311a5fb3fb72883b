/* own_container.h - the container that dlab itself runs in, when it uses the engine that runs that container.
 *
 * The nodes' containers are then its siblings. The engine resolves the source of a bind mount on its own host, so
 * dlab's paths must be translated, and the process IDs that the engine reports are not those that dlab sees. */
#ifndef DLAB_OWN_CONTAINER_H
#define DLAB_OWN_CONTAINER_H

#include "docker_api.h"

enum { CONTAINER_ID_LENGTH = 64 };

/* Finds the container's ID in the text of /proc/self/mountinfo. */
bool own_container_id(const char *mountinfo, char id[CONTAINER_ID_LENGTH + 1]);
/* The engine's description of dlab's container; owned. NULL if dlab is not in a container of this engine. The
 * functions below accept that NULL. */
json_t *own_container_inspect(struct docker *);
/* The engine's path for an absolute path without symbolic links; owned. NULL and an error if it is in no mount. */
char *own_container_host_path(const json_t *container, const char *path, struct err *);
bool own_container_sees_host_pids(const json_t *container);

#endif
