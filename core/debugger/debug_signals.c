#include "debug_node.h"

#include <stddef.h>

struct debug_signals debug_signals;

static void on_signal(int number)
{
	if (number == SIGINT)
		debug_signals.interrupted = 1;
	else
		debug_signals.terminated = 1;
}

void debug_signals_catch(void)
{
	const struct sigaction action = { .sa_handler = on_signal, .sa_flags = SA_RESTART };
	sigaction(SIGINT, &action, NULL);
	sigaction(SIGTERM, &action, NULL);
	sigaction(SIGHUP, &action, NULL);
}
