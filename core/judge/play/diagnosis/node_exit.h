/* node_exit.h - the wording for a node that crashed or hung. Strings are in the run's arena. */
#ifndef DLAB_NODE_EXIT_H
#define DLAB_NODE_EXIT_H

#include "play.h"

/* What happened at an EXIT event. An exception and its line come first. */
const char *exit_seen(struct play *, const struct event *exit);
/* For an EXIT with EXIT_NO_DONE. Its `seen` has EXIT_STUCK, after which a rerun may insert the line. */
struct finding hang_finding(struct play *, const struct event *exit);
#define EXIT_STUCK " was stuck"
/* Advice for a node whose Docker image lacks its program, a library or a package; otherwise NULL. */
const char *image_library_hint(const struct play *);
/* The last lines that the node has logged, each shortened; owned by the caller. NULL if there is none. */
char *last_log_lines(const struct trace *, int node);
/* Such as "echo from c1", to follow "its handler for". */
const char *handler_name(struct play *, const struct event *input);

#endif
