/* warning.h - reports a weakness that no rule of the lesson forbids. It changes neither the verdict nor the points. */
#ifndef DLAB_WARNING_H
#define DLAB_WARNING_H

#include "judge/lab/lab.h"

/* The text is copied, after the seed. */
void play_warn(struct play *, const char *text);

#endif
