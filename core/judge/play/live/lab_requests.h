/* lab_requests.h - what a lab's demos and declarations do not say about its requests: which nodes serve them, which
 * values they need, and which of them make a steady load. */
#ifndef DLAB_LAB_REQUESTS_H
#define DLAB_LAB_REQUESTS_H

#include "run_state.h"

/* The strings are static lists of "NODES TYPE NAME=VALUE ...", separated by semicolons. They may be empty.
 *
 * NODES is n2, n2-n4, n2- (and all later ones), any, all (one request to all nodes), none, or $NAME (the first in that
 * list). TYPE may be several types, separated by commas. The value + is an unused one, $NAME is that field's latest
 * value in a request or reply, and null removes the field. */
struct lab_requests {
	const char *menu; /* corrections to the examples */
	const char *load; /* for example_load.h; empty: the first example */
	bool is_slow;     /* a request of the load may take a second without any fault */
};

struct lab_requests lab_requests_of(const struct run_state *);

#endif
