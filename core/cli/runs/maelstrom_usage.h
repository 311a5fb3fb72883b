/* maelstrom_usage.h - usage errors for people who type Maelstrom's workload names and options.
 * The function returns true if it recognized the input and printed the error. */
#ifndef DLAB_MAELSTROM_USAGE_H
#define DLAB_MAELSTROM_USAGE_H

#include "cmd.h"

bool explain_maelstrom_command(const struct command *c, int argc, char **argv);

#endif
