/* serve_options.h - what the command line and the run file say about serving a cluster. */
#ifndef DLAB_SERVE_OPTIONS_H
#define DLAB_SERVE_OPTIONS_H

#include "base/base.h"

/* A key in the run file of a watched run, with a JSON object: "url", "commands" (to try, until two requests have come),
 * "ports" (of socket servers), "waiting" (the number of pending requests) and "notice" (a lasting warning).
 * A shared run adds "shared" and "qr" (qr_code.c). "audience" is [{node, people, total, recent}], where the last two
 * have a count for each visitor_outcome. */
#define STORE_SERVING "serving"
/* A key in the run file of a served run whose trace is full: the time from which the trace is incomplete. */
#define STORE_TRACE_FULL "trace_full_ns"
/* A key in the run file of a run that forwarded ports. It lacks the clients' bytes, so it cannot be repeated. */
#define STORE_FORWARDED "forwarded_ports"

enum { SERVE_DEFAULT_PORT = 8400, AUDIENCE_RECENT_S = 10 };
enum visitor_outcome { VISITOR_SUCCEEDED, VISITOR_REFUSED, VISITOR_TIMED_OUT, VISITOR_OUTCOMES };

struct serve_options {
	bool is_on, is_shared, wants_new_address;
	bool ends_with_script; /* --compose without --serve */
	const char *public_url; /* borrowed; or NULL */
	const char *address; /* borrowed; --bind, or NULL */
	int64_t port; /* 0: any free port */
};

#endif
