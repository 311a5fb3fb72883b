/* slips.h - the advisers that read a failed run. Most look for a slip: a programming mistake that the trace of any lab
 * shows, such as a timer that fired only once.
 *
 * Most of these facts are harmless in some correct design, so each counts only for the kinds of failure, the nodes and
 * the time that it can explain. To add one, add a row to the table in advisers.c. */
#ifndef DLAB_SLIPS_H
#define DLAB_SLIPS_H

#include "judge/play/play.h"
#include "verdict/advice.h"

/* Offers each adviser's candidate to the result (advice.h). */
void advisers_run(struct play *);
/* Adds a warning to the result if a handler slept, whatever the verdict. The fabric is still open. */
void slip_warn_of_sleep(struct play *);

/* --- for the rows of the table --- */

#define RPC_TIMER "rpc time-out" /* the SDKs' timer for all pending RPCs */

struct slip_search {
	struct play *p;
	const struct trace *trace;
	uint64_t until;   /* the last event up to the failure */
	int64_t t_ns;     /* of the failure */
	lane_set nodes;   /* those that the finding is about; all, if it names none. Never a Byzantine node */
	struct advice found; /* the candidate. It starts with the row's basis, which the adviser may lower */
};

/* Each sets the candidate's events and question, and returns its fact, in the run's arena; or NULL. */
const char *advise_dropped_line(struct slip_search *);
const char *advise_stale_read(struct slip_search *);
const char *slip_sdk_warning(struct slip_search *);
const char *slip_runtime_warning(struct slip_search *);
const char *slip_no_handler(struct slip_search *);
const char *slip_reply_from_timeout(struct slip_search *);
const char *slip_misdirected_reply(struct slip_search *);
const char *slip_sleep(struct slip_search *);
const char *slip_short_timeout(struct slip_search *);
const char *slip_stopped_timer(struct slip_search *);
const char *slip_replaced_timer(struct slip_search *);
const char *slip_unknown_destination(struct slip_search *);
const char *slip_rejected_message(struct slip_search *);
const char *slip_shared_loop_variable(struct slip_search *);
const char *slip_shared_identifier(struct slip_search *);
const char *slip_narrowed_number(struct slip_search *);
const char *slip_growing_list(struct slip_search *);

enum { SLIP_CITED_MAX = 1 + EVIDENCE_MAX + FINDING_CLAIMS_MAX };

/* The events of the finding's claims, its evidence and last its subject, by an index below that; or NULL. */
const struct event *slip_cited(const struct slip_search *, size_t index);
/* The input whose handler produced the event; or NULL. */
const struct event *slip_handler(const struct slip_search *, const struct event *);
/* The finding cites the client's request, its reply, or a message that its handler sent. */
bool slip_is_cited(const struct slip_search *, const struct event *call);
/* A message from one of the search's nodes to a node or a service. */
bool slip_is_own_send(const struct slip_search *, const struct event *);
/* The event sends the same body from the same node. The second looks for a timer's retry after `from`. */
bool slip_is_copy(const struct event *, const struct event *sent);
bool slip_is_repeated(const struct slip_search *, const struct event *sent, uint64_t from);
/* The type of a message, safe for a terminal. */
const char *slip_type(const struct slip_search *, const struct event *);

/* --- malformed_line.c: names the mistake in a line that a node meant as a message --- */
/* The hint for an EVENT_BAD whose line shows a known misuse of a JSON library (static); otherwise NULL. */
const char *malformed_line_hint(const struct event *);

/* --- node_exit.c: the wording for a node that crashed or hung. Strings are in the run's arena --- */
/* What happened at an EXIT event. An exception and its line come first. */
const char *exit_seen(struct play *, const struct event *exit);
/* For an EXIT with EXIT_NO_DONE. Its `seen` has EXIT_STUCK, after which a rerun may insert the line. */
struct finding hang_finding(struct play *, const struct event *exit);
#define EXIT_STUCK " was stuck"
/* Advice for a node whose Docker image lacks its program, a library or a package; otherwise NULL. */
const char *image_library_hint(const struct play *);
/* The last lines that the node has logged, each shortened; owned by the caller. NULL if there is none. */
char *last_log_lines(const struct trace *, int node);
/* Such as "echo from c1", to follow "its handler for". */
const char *handler_name(struct play *, const struct event *input);

/* --- wrong_port.c: explains a socket server that runs but accepts no client, by the ports on which it does
 * listen --- */

/* Both are in the run's arena, or static. */
struct wrong_port {
	const char *seen, *hint;
};

struct wrong_port wrong_port_explain(struct play *, int node);

#endif
