/* injection.h - faults and requests from the dashboard: checked against the run, then sent to it or to a fork of it. */
#ifndef DLAB_INJECTION_H
#define DLAB_INJECTION_H

#include "judge/play/live/run_state.h"
#include "dash.h"

/* Whether the open run is live, or can be forked. */
bool inject_is_possible(struct dash *);
/* In a puzzle with a twin and `clients: 0`, commands take the same time as in its file, however fast they are typed:
 * a request waits for its reply, and other time passes only when the player asks. */
bool inject_has_exact_times(const struct dash *);
/* The state in which a command would find the open run. It is valid until the dashboard moves. */
struct run_state inject_state(struct dash *);
/* Takes a line of typed_command.h. The message shows what was sent, or why nothing was. */
void inject(struct dash *, const char *line);
/* Takes any line of `dlab run`. */
void inject_unchecked(struct dash *, const char *line);
/* Forks the run at the playhead and sends the line, after the user has agreed. */
void inject_into_fork(struct dash *, const char *line);

#endif
