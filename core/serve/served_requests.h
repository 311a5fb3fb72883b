/* served_requests.h - which requests a served cluster accepts, and what the lab says about each of them. */
#ifndef DLAB_SERVED_REQUESTS_H
#define DLAB_SERVED_REQUESTS_H

#include "judge/play/live/live_command.h"

enum { UNDECLARED_TYPES_MAX = 200 }; /* the trace has room for a limited number of types */

struct served_requests {
	struct play *play;     /* borrowed */
	const struct lab *lab; /* NULL for a command without a lab */
	json_t *examples;      /* owned; request_examples() at the start, without the fields of a session */
	json_t *undeclared;    /* owned; the set of other types that clients have sent */
	bool is_between_nodes[TYPES_MAX];
	uint64_t scanned;      /* the last event that has entered is_between_nodes */
};

void served_requests_init(struct served_requests *, struct live_commands *);
void served_requests_done(struct served_requests *);
/* Its row in the lab's table, or NULL. */
const struct call *served_call(const struct served_requests *, const char *type);
/* A type that the lab does not declare may be the learner's own. It is refused if only dlab or a node would send it. */
[[nodiscard]] int served_requests_admit(struct served_requests *, const char *type, struct err *);
/* A copy of that row, with the defaults for what the lab does not declare. Only a declared type has `ask`. */
struct call served_meaning(const struct served_requests *, const char *type);
bool served_has_use(const struct served_requests *, const char *type, enum call_use);
/* Whether its lab declares that it only reads. Only then may dlab send it again by itself. */
bool served_may_repeat(const struct served_requests *, const char *type);
/* It has the fields session and seq, which the gateway fills in. The call may be NULL. */
bool served_has_session(const struct call *);
/* Whether dlab supplies the field if a client leaves it out. */
bool served_fills_in(const struct served_requests *, const struct call *, struct slice field);

/* --- curl_examples.c: a served cluster's requests as curl commands. `host` is such as "localhost:8400" --- */
bool example_has_server(const struct served_requests *, const json_t *example);
/* It works on a new cluster, and does not reconfigure it. */
bool example_suits_a_start(const struct served_requests *, const json_t *example);
/* The most useful of those, usually a write; or NULL. Borrowed. */
const json_t *example_to_begin_with(const struct served_requests *);

/* Two commands that work on a new cluster, in this order; usually a write and a read. The caller owns the list. */
json_t *curl_first_commands(const struct served_requests *, const char *host);
/* Appends every request that may be sent, with its description and a command. */
void curl_print_index(struct buf *, const struct served_requests *, const char *host, bool is_shared);

#endif
