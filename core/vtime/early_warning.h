/* early_warning.h - says during a run that virtual time does not suit a node, since such a run may take very long.
 *
 * A warning can depend on the machine's speed, so it bypasses the trace. A process has one listener. */
#ifndef DLAB_EARLY_WARNING_H
#define DLAB_EARLY_WARNING_H

#include "base/base.h"

struct warning_listener {
	void (*warn)(void *ctx, const char *text); /* NULL: warnings are dropped */
	void *ctx;
};

/* The listener gets only the first warning after this call. */
void early_warning_listen(struct warning_listener);
void early_warning(const char *fmt, ...) PRINTF_LIKE(1, 2);

#endif
