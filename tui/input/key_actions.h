/* key_actions.h - the rows of the table of actions (action.h) that have files of their own. */
#ifndef DLAB_KEY_ACTIONS_H
#define DLAB_KEY_ACTIONS_H

#include "model/dash.h"

/* --- failure_keys.c: the keys of a failure's screen (failure_screen.h), for the table of actions --- */
void failure_key_rule(struct dash *, const char *arg);
void failure_key_details(struct dash *, const char *arg);
void failure_key_shrink(struct dash *, const char *arg);

/* --- load_keys.c: the actions that double and halve the clients of `load N`, or the rate of `load N/s` --- */
void load_key_more(struct dash *, const char *arg);
void load_key_fewer(struct dash *, const char *arg);

/* --- source_key.c: opens the editor at the selected event's innermost frame --- */
void source_key_edit(struct dash *, const char *arg);

#endif
