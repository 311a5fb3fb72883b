/* docker_where.h - which Docker engine is meant, found as the docker command finds it: DOCKER_HOST, then the context
 * (DOCKER_CONTEXT, or currentContext in config.json), then the usual socket, then that of a rootless engine. Only
 * engines with a unix socket on this machine will do: the nodes' folder is mounted into their containers. */
#ifndef DLAB_DOCKER_WHERE_H
#define DLAB_DOCKER_WHERE_H

#include "json.h"

/* The path of the socket; owned by the caller. NULL and a sentence that says what to do. */
char *docker_where(struct err *);
/* The `proxies` of config.json for that engine, as the build arguments that the docker command would pass, such as
 * HTTP_PROXY. The caller owns the object, which may be empty. */
json_t *docker_proxy_arguments(void);

#endif
