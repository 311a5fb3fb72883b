/* locate.h - finds a lab's code in an unpacked submission, and writes a dlab.json that runs it. */
#ifndef DLAB_LOCATE_H
#define DLAB_LOCATE_H

#include "intake.h"

enum { LOCATE_NOTHING = 1 };

/* Sets in->root. Returns 0; or, with an error, LOCATE_NOTHING if there is no code for the lab and -1 if the
 * submission is ambiguous or cannot be repaired. */
int locate_work(struct intake *, struct err *);
/* True for names such as "raft-kv", "Raft_KV.py" and "raft-kv (1).py". */
bool locate_is_named(const char *name, const char *lab);
/* The source files in in->tree, except those that belong to another lab by their name or folder. */
struct file_list locate_lab_files(struct intake *);

#endif
