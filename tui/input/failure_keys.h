/* failure_keys.h - the keys of a failure's screen (failure_screen.h), for the table of actions. */
#ifndef DLAB_FAILURE_KEYS_H
#define DLAB_FAILURE_KEYS_H

#include "dash.h"

void failure_key_rule(struct dash *, const char *arg);
void failure_key_details(struct dash *, const char *arg);
void failure_key_shrink(struct dash *, const char *arg);

#endif
