/* lab_sdk.h - supplies the Python SDK to the reference and the wrong nodes of a lab folder. */
#ifndef DLAB_LAB_SDK_H
#define DLAB_LAB_SDK_H

/* The PYTHONPATH for a command that names a file in a lab's solution/ or wrong/; owned. NULL for any other command.
 * The inherited path and a copy of the SDK in solution/ take precedence. `cwd` may be NULL. */
char *lab_sdk_python_path(char *const *argv, const char *cwd);

#endif
