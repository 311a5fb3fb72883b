/* What a node can leave behind in its container, as PID 1 sees it once all other processes have ended.
 *
 * Files in the usual folders are deleted. Everything else is only detected: a container is reused only if its
 * description equals the one taken before its first node started. */
#ifndef DLAB_CONTAINER_STATE_H
#define DLAB_CONTAINER_STATE_H

#include "base/base.h"

/* Appends the description. False if there is state that it cannot describe, such as a VOLUME of the image. */
bool container_state_describe(struct buf *);
/* Deletes the node's files. True if the container matches `initial` again. The agent checks the data folder. */
bool container_state_restore(struct slice initial);

#endif
