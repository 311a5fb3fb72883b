/* docker_command.h - one command in a container of its own, to its end. It sees its image and the folder where it
 * starts, which it may change, and has no network: as box_build, where no boxes can be made, or the compiler is in an
 * image. */
#ifndef DLAB_DOCKER_COMMAND_H
#define DLAB_DOCKER_COMMAND_H

#include "base/base.h"

/* What it says is written to `log`. Its exit status; -1 and an error when it could not be run. image: NULL is dlab's
 * own, a Debian with Python. */
int docker_command(const char *image, const char *folder, char *const *argv, int log, struct err *);

#endif
