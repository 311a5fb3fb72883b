/* prompt.h - edits the line at the bottom of the screen: a command, a search or a filter. */
#ifndef DLAB_PROMPT_H
#define DLAB_PROMPT_H

#include "dash.h"

void prompt_open(struct dash *, enum prompt_kind, const char *text);
/* Any key but Enter and Esc. */
void prompt_edit(struct dash *, int key);

#endif
