/* export_edn.h - the client history of a run, as Jepsen writes history.edn: one EDN map per line.
 *
 *   {:index 0, :time 1000000, :type :invoke, :process 1, :f :write, :value [0 3], :node "n1"}
 *
 * Client cN starts as process N, and becomes a new process after each operation whose outcome is unknown. Faults are
 * events of the process :nemesis. edn_workloads.c decides :f and :value. */
#ifndef DLAB_EXPORT_EDN_H
#define DLAB_EXPORT_EDN_H

#include <stdio.h>

#include "trace/store/store.h"

/* Writes the history of a finished run. Returns the number of events, or -1 if the run file cannot be read.
 * The caller checks the stream for write errors. */
int64_t export_edn_history(struct store_run *, FILE *, struct err *);
/* The same as Jepsen's history.txt: process, type, f, value and error, separated by tabs. */
int64_t export_history_table(struct store_run *, FILE *, struct err *);

/* --- edn_write.c: writes EDN that Clojure's reader accepts, on one line and safe for a terminal --- */
void edn_add_string(struct buf *, struct slice text);
/* A keyword, or a string if the name cannot be one. */
void edn_add_keyword(struct buf *, struct slice name);
/* Converts valid JSON; SLICE_NONE is nil. An object's keys become keywords where they can. */
void edn_add_json(struct buf *, struct slice json);
/* The same for an object, without the members that `omitted` names. That list ends with NULL. */
void edn_add_object(struct buf *, struct slice object, const char *const *omitted);

/* --- edn_map.c: nested EDN maps in the layout of Clojure's pprint: one entry a line, aligned under the first. Scripts
 * often read such files with grep, so the layout matters --- */

struct edn_map {
	struct buf *out; /* borrowed */
	int indent;      /* the column of its keys */
	bool one_line;   /* may be set before the first entry */
	bool has_entries;
};

struct edn_map edn_map_open(struct buf *);
/* Starts an entry whose key is this keyword. The caller appends the value to the returned buffer. */
struct buf *edn_map_key(struct edn_map *, const char *name);
void edn_map_count(struct edn_map *, const char *name, size_t count);
/* With the precision of a Java float, and always with a decimal point. */
void edn_map_float(struct edn_map *, const char *name, double value);
void edn_map_close(struct edn_map *);

/* --- edn_workloads.c: the :f and :value that Jepsen gives to each request of a Maelstrom workload.
 *
 * A run's workload is recognized by its requests, so labs and scenarios that speak a workload's protocol get its forms
 * too. In any other run, :f is the request's type, and :value has the fields of the request or the reply. */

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
