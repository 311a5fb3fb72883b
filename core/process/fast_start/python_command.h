/* python_command.h - recognizes a command that runs a Python script. */
#ifndef DLAB_PYTHON_COMMAND_H
#define DLAB_PYTHON_COMMAND_H

/* For `python3 [FLAGS] SCRIPT [ARGUMENTS]`, or a script with such a #! line: the same command with "-" before the
 * script, so that the interpreter runs its stdin instead. Owned by the caller (command_free). NULL for any other
 * command, and for flags that the fork server does not support. */
char **python_command_from_stdin(char *const *argv, const char *cwd);

#endif
