/* debug_signals.h - the signals that `dlab debug` and its jdb driver poll for. */
#ifndef DLAB_DEBUG_SIGNALS_H
#define DLAB_DEBUG_SIGNALS_H

#include <signal.h>

struct debug_signals {
	volatile sig_atomic_t interrupted; /* by SIGINT; the reader clears it */
	volatile sig_atomic_t terminated;  /* by SIGTERM or SIGHUP */
};

extern struct debug_signals debug_signals;

void debug_signals_catch(void);

#endif
