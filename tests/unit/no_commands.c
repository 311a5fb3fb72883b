/* main.c has the table of commands. A test program gets this empty one if it links a file that refers to the table. */
#include "cli/command/cmd.h"

const struct command *const all_commands[] = { NULL };
