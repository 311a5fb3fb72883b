/* command_log.h - makes the tc, nft and iptables commands of a run readable.
 *
 * The trace has each on one line: the program, two spaces, and the script that it read, with ";" for each newline. */
#ifndef DLAB_COMMAND_LOG_H
#define DLAB_COMMAND_LOG_H

#include "base.h"

/* Appends the program's name and the rules that act on packets, without the lines that every script has. */
void command_log_summary(struct buf *, struct slice command);
/* Takes the next line off the front: the program, or a line of its script. */
struct slice command_log_next_line(struct slice *command);

#endif
