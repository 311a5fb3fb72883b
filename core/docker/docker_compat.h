/* docker_compat.h - the differences between Docker, rootless Docker and Podman that affect dlab. */
#ifndef DLAB_DOCKER_COMPAT_H
#define DLAB_DOCKER_COMPAT_H

#include "docker_api.h"

struct engine_features {
	/* Container uid 0 is the user who runs the engine. Every other uid maps to a subordinate uid, which has no access
	 * to that user's private files (docs.docker.com/engine/security/rootless/uid-gid-mapping). */
	bool rootless;
	/* False if the engine ignores memory and process limits and cannot pause containers. */
	bool cgroups;
	/* Podman fills a tmpfs with the files that it covers unless told "notmpcopyup", which Docker rejects. */
	bool tmpfs_copies_up;
	bool has_rto_max;     /* its kernel, which may not be ours, has net.ipv4.tcp_rto_max_ms */
};

int docker_features(struct docker *d, struct engine_features *features, struct err *e);
/* Whether creating a network failed because its subnet is in use. */
bool docker_error_is_subnet_conflict(const struct err *e);
/* Whether kill, pause or unpause failed because the container has already exited. */
bool docker_error_is_not_running(const struct err *e);

#endif
