/* server_image.h - a user's image of a socket server, which runs as its Dockerfile says: as its own user, in its own
 * working directory, on a writable file system. It may therefore run as root, so the current folder is not mounted.
 * With --data it runs as other nodes do, so that its files on the host do not belong to root. */
#ifndef DLAB_SERVER_IMAGE_H
#define DLAB_SERVER_IMAGE_H

#include "fabric.h"
#include "json.h"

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
