/* serving_text.h - what the dashboard says about a served run: its address, first commands and waiting clients. */
#ifndef DLAB_SERVING_TEXT_H
#define DLAB_SERVING_TEXT_H

#include "dash.h"

/* Appends up to three lines. The last one matters least, because a message may cover it. */
void serving_print(struct buf *, const struct dash *);

#endif
