/* serve_options.h - what the command line says about serving a cluster. */
#ifndef DLAB_SERVE_OPTIONS_H
#define DLAB_SERVE_OPTIONS_H

#include "base.h"

enum { SERVE_DEFAULT_PORT = 8400 };

struct serve_options {
	bool is_on;
	int64_t port; /* 0: any free port */
};

#endif
