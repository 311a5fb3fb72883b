#include "missing_node.h"

#include "judge/lab/lab.h"

static _Thread_local struct play *running;

void missing_node_set_run(struct play *p)
{
	running = p;
}

[[noreturn]] void missing_node(void)
{
	assert(running);
	play_unknown(running, play_is_partial(running) ? "with a fault omitted, the next step has no node to act on" :
		"the test's next step has no node to act on. This is a bug in the lab");
}
