/* debugger_choice.h - which debugger fits a node, and whether to offer `dlab debug` for a run. */
#ifndef DLAB_DEBUGGER_CHOICE_H
#define DLAB_DEBUGGER_CHOICE_H

#include "trace/store/store.h"

enum debugger { DEBUGGER_PDB, DEBUGGER_GDB, DEBUGGER_DELVE, DEBUGGER_JDB, DEBUGGER_INSPECTOR, DEBUGGER_NONE };

/* Static: "node", "java" and so on if the command runs such an interpreter; otherwise "". */
const char *interpreter_of(char *const *argv);
/* For a compiled program with debug information, gdb or delve; for Java, jdb; for Node.js, its inspector. None for a
 * launcher, such as `uv run`. */
enum debugger debugger_for_executable(char *const *argv, const char *cwd, bool *is_rust);
/* The index of the argument that names the script or program which a launcher starts; or 0. */
size_t launched_word(char *const *argv, const char *cwd);
/* Whether `dlab debug PATH` accepts the run and has a debugger for its node. */
bool debugger_can_replay(const char *path, struct store_run *);

#endif
