/* refreshes.h - Flow and Operations leave out the reads that a served run's pages repeat, unless `:all` is on. */
#ifndef DLAB_REFRESHES_H
#define DLAB_REFRESHES_H

#include "dash.h"

/* A refresh that helps to prove a broken rule is shown. */
bool refresh_is_hidden(const struct dash *, uint64_t seq);

#endif
