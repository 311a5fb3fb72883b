/* event_types.h - what a NOTE or a LINT is about, and why an EXIT happened.
 *
 * The text of an event is for people and may be reworded, so programs read these numbers instead. Run files hold them:
 * add new ones at the end. */
#ifndef DLAB_EVENT_TYPES_H
#define DLAB_EVENT_TYPES_H

#include "event.h"
#include "lanes.h"

/* The `arg` of a NOTE. A note on the damage from a disk fault has the fault's kind instead (event_is_damage). */
enum note_type {
	NOTE_INJECTION = -2, /* the next SEND was made by the lab (inject.h) */
	NOTE_PLAIN = 0,
	NOTE_BYZANTINE_FAULT = 1000, /* the first effect of a fault that shrink can leave out; before the altered SEND */
	NOTE_BYZANTINE_AGAIN,        /* the same fault, applied to a further message */
	NOTE_SHELL_COMMAND,          /* the docker fabric ran this command */
	/* In the following, `why` is the node. */
	NOTE_TORN_FILES,  /* its crash came between two files of its last step */
	NOTE_TORN_SAVES,  /* or between two saves of one file */
	NOTE_OVERWRITTEN, /* the lab changed bytes in its files */
	/* Not about one node. */
	NOTE_TRAFFIC_UNRECORDED, /* the trace lacks some or all socket traffic between the nodes; views keep saying so */
	NOTE_REFRESH,            /* the `send` line of a request with ORIGIN_REFRESH */
};

/* The `why` of a LINT, and the kind of a result's warning, with its name in JSON. It decides where it is shown. */
#define WARNING_KINDS(X) \
	X(OTHER, "other") \
	X(EXTRA_REPLY, "extra-reply")       /* a late or duplicate reply */ \
	X(STRAY_REPLY, "stray-reply")       /* a reply to no request */ \
	X(REPLY_TYPE, "reply-type") \
	X(INIT_REPLY, "init-reply") \
	X(UNEXPECTED_KEY, "unexpected-key") \
	X(NO_SRC, "no-src") \
	X(LOG_LIMIT, "log-limit") \
	X(SLEPT, "slept") \
	X(VIRTUAL_TIME, "virtual-time")     /* the node does something that virtual time cannot reproduce */ \
	X(UNUSED_LINKS, "unused-links")     /* the faults hit little or no traffic */ \
	X(WEAKNESS, "weakness")             /* a lab's own warning (warning.h) */

enum warning_kind {
#define X(name, text) WARNING_##name,
	WARNING_KINDS(X)
#undef X
	WARNING_KIND_COUNT
};

/* The `why` of an EXIT, with the text that follows the node's name. Where that is empty, the fabric writes one. */
#define EXIT_REASONS(X) \
	X(OTHER, "") \
	X(KILLED, "was killed by the lab") \
	X(POWER_LOSS, "lost power") \
	X(STARVED, "got too little processor time") \
	X(NO_INIT, "did not answer init and was terminated") \
	X(NO_VIRTUAL_INIT, "did not answer init in virtual time and was terminated") \
	X(NO_DONE, "did not return from a handler in time and was terminated") \
	X(NO_LOCKSTEP, "did not send \"done\" after init: write {\"dest\":\"dlab\",\"body\":{\"type\":\"done\"}} " \
		"after handling each message, or run it with --fabric proc") \
	X(EARLY_DONE, "sent \"done\" before answering init and was terminated") \
	X(AFTER_DONE, "wrote after \"done\". A node with its own threads or clock must either never send \"done\" " \
		"(the event-driven SDKs send it) or run with --fabric proc") \
	X(OUTPUT_LIMIT, "exceeded the output limits and was terminated") \
	X(RESOURCE_LIMIT, "") \
	X(SUSPENDED, "was suspended (SIGSTOP, or a read from a terminal) and was terminated") \
	X(NOT_READING, "stopped reading its stdin and was terminated") \
	X(CLOSED_STDIN, "closed its stdin and was terminated") \
	X(CLOSED_STDOUT, "closed its stdout and was terminated")

enum exit_reason {
#define X(name, text) EXIT_##name,
	EXIT_REASONS(X)
#undef X
	EXIT_REASON_COUNT
};

const char *exit_text(enum exit_reason); /* static */

static inline bool event_is_note(const struct event *e, enum note_type type)
{
	return e->kind == EVENT_NOTE && e->arg == type;
}

static inline bool event_is_exit(const struct event *e, enum exit_reason reason)
{
	return e->kind == EVENT_EXIT && e->why == reason;
}

/* The `why` of a PAUSE or FAULT that only serves the grader's script. It is no fault that the nodes must tolerate. */
enum { WHY_GRADER = 1 };

/* From now on the grader plays this node, and sends messages in its name. */
static inline bool event_is_scripting(const struct event *e)
{
	return e->kind == EVENT_PAUSE && e->why == WHY_GRADER;
}

/* The grader cuts links to see what each node has by itself, or to keep its script undisturbed. */
static inline bool event_is_probe(const struct event *e)
{
	return e->kind == EVENT_FAULT && e->why == WHY_GRADER;
}

/* In the text of a START, this precedes the node's config. */
#define START_CONFIG_MARK "; config: "
/* In a node's log, between a program that the agent could not start and the reason. */
#define UNSTARTED_MARK " in the container: "
/* SLICE_NONE unless the event is a START with a config. */
struct slice event_start_config(const struct event *);

/* Run files up to release 0.4.0 have neither an exit's reason nor the note types from NOTE_SHELL_COMMAND on. This sets
 * them from the wording of those releases. */
void event_type_from_old_wording(struct event *, const struct lanes *);

#endif
