/* subprocess.h - runs a short program and waits for it. See also command_run (workspace.h), and child.h for nodes. */
#ifndef DLAB_SUBPROCESS_H
#define DLAB_SUBPROCESS_H

#include "base.h"

/* Runs this dlab in a folder (NULL: the current one), and shows only its errors. Returns its exit status; -1 and an
 * error. */
int dlab_run_quietly(const char *const *argv, const char *folder, struct err *);
/* Sets `line` to the first line that a shell command prints, without the newline. True if there was one, and the
 * command succeeded. */
bool shell_first_line(const char *command, char *line, size_t size);
/* Call it in a forked child. In its own session, the child cannot use the terminal, and one signal reaches its
 * descendants too. It writes to `output`, and gets SIGTERM when its parent ends. */
void subprocess_leave_terminal(int output);

#endif
