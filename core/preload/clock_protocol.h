/* clock_protocol.h - how dlab restarts the clock of clock.c in a host (runtime_pool.h), which cannot do so itself.
 *
 * If CLOCK_HOSTED_VARIABLE is set, the file at CLOCK_SETTING_FD begins with a struct clock_setting. */
#ifndef DLAB_CLOCK_PROTOCOL_H
#define DLAB_CLOCK_PROTOCOL_H

#include <stdint.h>

#define CLOCK_HOSTED_VARIABLE "DLAB_CLOCK_HOSTED"
enum { CLOCK_SETTING_FD = 3 };

struct clock_setting {
	uint64_t incarnation; /* the clock restarts when this changes */
	int64_t begin_ns;     /* replaces DLAB_CLOCK */
};

#endif
