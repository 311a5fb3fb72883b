/* sock_leaks.h - compares the server's number of open files with an earlier one. */
#ifndef DLAB_SOCK_LEAKS_H
#define DLAB_SOCK_LEAKS_H

#include "demand.h"

enum { LEAK_SLACK = 20 }; /* files that a server may open for itself meanwhile */
#define FILES_UNKNOWN "dlab cannot count the server's open files here"

/* Waits until the server has closed the connections that `what` names, and returns its number of open files. `before`
 * is from play_open_files; if the fabric does not know the number, this checks nothing. */
int need_files_closed(struct play *, int before, const char *what, const char *hint);

#endif
