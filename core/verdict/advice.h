/* advice.h - ranks the advice about a failure, and chooses what is shown.
 *
 * An adviser only offers a candidate, in the run (advisers.c) or after a rerun. The order of the offers decides nothing
 * but ties. An explanation (explanation.h) has these members about it:
 *
 *   "advice"       [{basis, text, events, kind?}]: all candidates, the strongest first. Absent before 0.7.0.
 *                  `text` is the whole advice; its parts `fact`, `question` and `further` are absent in 0.7.0
 *   "hint_kind"    "diagnosis", "common cause" or "next step"; like "hint_events", it describes the result's hint,
 *   "hint_events"  which is the strongest candidate that is neither a slip, a stall nor a note
 *   "slip"         {kind, text, events}: the programming mistake that is shown, if any */
#ifndef DLAB_ADVICE_H
#define DLAB_ADVICE_H

#include "json.h"

/* What supports a candidate, weakest first. */
enum advice_basis {
	ADVICE_NOTE,    /* a likely mistake that no event ties to the failure: a note beside any other advice */
	ADVICE_POINTER, /* it only says where to look */
	ADVICE_GUESS,   /* the check's common cause, whose conditions hold */
	ADVICE_STALL,   /* what repeats or has stopped (stall.h); the check's guess follows it */
	ADVICE_TRACE,   /* the check found a cause in the trace */
	ADVICE_MISTAKE, /* the trace shows a mistake that the check does not know of */
	ADVICE_DROP,    /* dlab dropped a message, so the run says little about the protocol */
	ADVICE_WARNING, /* an SDK or a runtime saw a mistake while a handler ran */
	ADVICE_FIRST,   /* something else has to be fixed first, such as a memory error */
};

enum { ADVICE_EVENTS_MAX = 10 };

struct advice {
	enum advice_basis basis;
	/* All three are untrusted, and may be NULL. Without the first two, there is no candidate. */
	const char *text;     /* a fact, or the next step */
	const char *question; /* the guess */
	const char *further;  /* other questions, which the verdict leaves to `dlab hint` */
	uint64_t events[ADVICE_EVENTS_MAX]; /* 0: none. Without any, a basis from STALL to WARNING counts as a NOTE */
	const char *slip; /* the kind of programming mistake; or NULL */
};

/* Adds the candidate at its rank, and updates the other members and the result's hint, which is owned. */
void advice_offer(json_t *explanation, char **hint, struct advice);

/* These accept NULL and malformed explanations, and those of earlier releases. */

/* The basis of the choice, and its events. */
enum advice_basis advice_basis_of(const json_t *explanation);
const json_t *advice_events(const json_t *explanation);
/* The questions that the guess leaves out, and the whole advice with them. Both are "" if there are none. */
const char *advice_further(const json_t *explanation);
const char *advice_all_questions(const json_t *explanation);
/* Calls `add` for each field that is shown: "diagnosis", "note", then "guess" or "next". Without a hint, the check's
 * guess is left out. A diagnosis ends with the numbers of `events`, which may be NULL. */
void advice_each(const json_t *explanation, const char *hint, const json_t *events,
	void (*add)(void *ctx, const char *label, const char *text), void *ctx);

#endif
