/* load_keys.h - the actions that double and halve the clients of `load N`, or the rate of `load N/s`. */
#ifndef DLAB_LOAD_KEYS_H
#define DLAB_LOAD_KEYS_H

#include "dash.h"

void load_key_more(struct dash *, const char *arg);
void load_key_fewer(struct dash *, const char *arg);

#endif
