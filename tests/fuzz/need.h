/* need.h - what must hold whatever the bytes are. */
#ifndef DLAB_FUZZ_NEED_H
#define DLAB_FUZZ_NEED_H

#include <stdlib.h>

#include "base/base.h"

static inline void need(bool holds)
{
	if (!holds)
		abort();
}

/* An error that a terminal can show. */
static inline void need_sentence(const struct err *e)
{
	need(*e->text != '\0');
	for (const char *c = e->text; *c; c++)
		need((unsigned char)*c >= ' ' && *c != 0x7f);
}

#endif
