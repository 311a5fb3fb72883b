/* docker_image.h - checks the images of a run, and builds dlab's own when they are missing or out of date.
 *
 * The build context is agent-image.tar (docker/agent.mk): two Dockerfiles, install-toolchain and the statically linked
 * agent. The agent image has a checksum of the agent's sources as a label, so dlab never talks to an agent from a
 * different build. */
#ifndef DLAB_DOCKER_IMAGE_H
#define DLAB_DOCKER_IMAGE_H

#include "fabric/fabric.h"
#include "docker_api.h"

/* --- runtime_image.c: chooses the image for nodes that need Java, Node.js or servers, which the agent image lacks, and
 * the image in which a submission is built --- */

struct runtime_image {
	const char *name;
	const char *program; /* what the image must have on its PATH; or "" */
	const char *package; /* the Debian packages to install otherwise */
	unsigned uid;        /* a user who must be in /etc/passwd */
	const char *toolchain; /* a language of docker/install-toolchain, to use instead of the packages; or NULL */
};

/* Static. NULL if the command, or its script's #! line, starts neither runtime. cwd is where the command starts. */
const struct runtime_image *runtime_image_for(char *const *argv, const char *cwd);
/* Static. The image for a compiler, build tool or runtime, or for an extension such as ".c"; otherwise NULL. */
const struct runtime_image *runtime_image_with(const char *word);
/* An image with the packages of a server node (server_node.h) and its user, in the arena. NULL if it needs none. */
const struct runtime_image *runtime_image_for_servers(char *const *argv, unsigned uid, struct arena *);
/* Fails if the command's main class was compiled for a newer Java than the image has. The JVM would refuse to load it,
 * which would look like a crash of the node. */
[[nodiscard]] int runtime_image_check(const struct runtime_image *, char *const *argv, const char *cwd, struct err *);

/* --- docker_image.c --- */
#define AGENT_IMAGE "dlab-agent:" DLAB_VERSION

enum image_state { IMAGE_READY, IMAGE_MISSING, IMAGE_OUTDATED, IMAGE_ERROR };

/* Builds nothing. The error is meaningful only with IMAGE_ERROR. */
enum image_state agent_image_state(struct docker *d, struct err *e);
/* Checks that node_image exists (NULL: nodes run in the agent image), then builds the agent image if necessary.
 * A build prints a notice to stderr and can take minutes. */
[[nodiscard]] int docker_prepare_images(struct docker *d, const char *node_image, struct err *e);
/* Builds the image if it is missing. If its toolchain cannot be downloaded, it says so and uses Debian's packages. */
[[nodiscard]] int docker_prepare_runtime_image(struct docker *d, const struct runtime_image *runtime, struct err *e);

/* --- server_image.c: a user's image of a socket server, which runs as its Dockerfile says: as its own user, in its own
 * working directory, on a writable file system. It may therefore run as root, so the current folder is not mounted.
 * With --data it runs as other nodes do, so that its files on the host do not belong to root --- */

#define SERVER_IMAGE_CWD "/" /* the cwd of such a cluster */

bool is_server_image(const struct cluster *);
/* A lab's servers run in such an image too, and the lab's folder is in DLAB_LAB_DIR. With `needs:`, the lab is written
 * for Debian's packages and an unprivileged user instead. */
bool server_image_is_tested(const struct cluster *);
/* A copy of `given`, or if that is NULL, the image's ENTRYPOINT and CMD. Owned (command_free); NULL and an error.
 * If *port is 0 and the image exposes exactly one TCP port, *port becomes that one. */
char **server_image_command(const char *image, char *const *given, int64_t *port, struct err *);
/* Adapts the engine's description of a node's container. */
void server_image_adapt(json_t *container, const struct cluster *);

#endif
