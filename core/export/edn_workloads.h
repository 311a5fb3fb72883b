/* edn_workloads.h - the :f and :value that Jepsen gives to each request of a Maelstrom workload.
 *
 * A run's workload is recognized by its requests, so labs and scenarios that speak a workload's protocol get its forms
 * too. In any other run, :f is the request's type, and :value has the fields of the request or the reply. */
#ifndef DLAB_EDN_WORKLOADS_H
#define DLAB_EDN_WORKLOADS_H

#include "history.h"

/* Valid JSON objects. `reply` is SLICE_NONE except in an :ok event. */
struct edn_exchange {
	struct slice request, reply;
};

struct edn_form {
	const char *type;      /* of the request; NULL: any */
	const char *f;         /* NULL: the type */
	const char *fields[4]; /* that a well-formed request has; ended by NULL */
	const char *result;    /* the reply's field that holds the result */
	void (*add_value)(struct buf *, const struct edn_form *, struct edn_exchange);
	const char *if_missing; /* the reply that error 20 amounts to; or NULL */
};

struct edn_workload {
	const char *names[3];      /* Maelstrom's; ended by NULL */
	struct edn_form forms[4];  /* the first identifies the workload; ended by one without add_value */
	const char *foreign;       /* a request type that shows that the run is of another workload, or NULL */
	bool has_sessions;         /* requests with the same "session" and "seq" are attempts of one operation */
	bool has_consumers;        /* op->extra numbers the client's incarnations; 0: one for this operation alone */
};

/* `name` is the run's Maelstrom workload, or empty. The result is static. */
const struct edn_workload *edn_workload_of(struct slice name, const struct history *);
/* NULL if the request is not an operation of the workload, such as `topology` or a malformed request. */
const struct edn_form *edn_form_of(const struct edn_workload *, const struct op *);
/* The body if it is a JSON object, or else SLICE_NONE. */
struct slice edn_body(struct slice text);

#endif
