/* wrong_port.h - explains a socket server that runs but accepts no client, by the ports on which it does listen. */
#ifndef DLAB_WRONG_PORT_H
#define DLAB_WRONG_PORT_H

#include "lab.h"

/* Both are in the run's arena, or static. */
struct wrong_port {
	const char *seen, *hint;
};

struct wrong_port wrong_port_explain(struct play *, int node);

#endif
