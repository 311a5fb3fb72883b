/* debug_jdb.h - `dlab debug` for Java: the JVM's debug agent, and a process that drives jdb.
 *
 * jdb has no scripting language. The driver talks to it through pipes, steps the node into its next handler, and then
 * passes the terminal's lines on. It translates the commands that the other debuggers have in common. */
#ifndef DLAB_DEBUG_JDB_H
#define DLAB_DEBUG_JDB_H

#include "debug_node.h"

enum { JDB_EDITOR_PORT = 5005 }; /* the default of Java IDEs */

/* The index of the word after -cp; 0 if the command has none. */
size_t jdb_class_path_at(char *const *argv);
/* The command with an agent on 127.0.0.1, whose port is put into the spec. Owned by the caller; NULL and an error. */
char **jdb_add_agent(struct debug_spec *, char *const *argv, struct err *);
/* Runs the driver in this process, which must be a new child. */
_Noreturn void jdb_drive(const struct debug_spec *);

#endif
