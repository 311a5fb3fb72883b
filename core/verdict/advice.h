/* advice.h - ranks the advice about a failure, and chooses what is shown.
 *
 * An adviser only offers a candidate, in the run (advisers.c) or after a rerun. The verdict shows the strongest one,
 * which is the check's own unless there is a fact. A pattern only follows it, as a note. An explanation
 * (explanation.h) has these members about the advice:
 *
 *   "advice"       [{basis, text, events, kind?}]: all candidates, the strongest first. Absent before 0.7.0.
 *                  `text` is the whole advice; its parts `fact`, `question` and `further` are absent in 0.7.0.
 *                  A common cause is `withheld` if the run skipped a check that could have found the real cause
 *   "hint_kind"    "diagnosis", "common cause" or "next step"; like "hint_events", it describes the result's hint,
 *   "hint_events"  which is the strongest candidate that is neither a slip nor a pattern
 *   "is_safety"    true if the run violated a safety property. Absent up to 0.9.0
 *   "slip"         {kind, text, events}: the programming mistake that is shown, if any */
#ifndef DLAB_ADVICE_H
#define DLAB_ADVICE_H

#include "base/json.h"

/* What supports a candidate, weakest first. */
enum advice_basis {
	/* Patterns, which a correct node might show too. */
	ADVICE_NOTE,    /* a likely mistake that no event ties to the failure */
	ADVICE_STALL,   /* what repeats or has stopped (stall.h) */
	ADVICE_MISTAKE, /* events that suggest a mistake that the check does not know of */
	/* The check's own advice. */
	ADVICE_POINTER, /* it only says where to look */
	ADVICE_GUESS,   /* a common cause of the broken rule: no event shows that it is this run's */
	ADVICE_TRACE,   /* the check found a cause in the trace */
	/* Facts, which replace the check's advice. */
	ADVICE_DROP,    /* dlab dropped a message, so the run says little about the protocol */
	ADVICE_WARNING, /* an SDK or a runtime saw a mistake, such as a deadlock */
	ADVICE_FIRST,   /* something else has to be fixed first, such as a memory error */
};

enum { ADVICE_EVENTS_MAX = 10 };

struct advice {
	enum advice_basis basis;
	/* All three are untrusted, and may be NULL. Without the first two, there is no candidate. */
	const char *text;     /* a fact, or the next step */
	const char *question; /* with the sentences that lead to it, if there is no fact */
	const char *further;  /* other questions, which the verdict leaves to `dlab hint` */
	uint64_t events[ADVICE_EVENTS_MAX]; /* 0: none */
	const char *slip; /* the kind of programming mistake; or NULL */
};

/* Adds the candidate at its rank, and updates the other members and the result's hint, which is owned. */
void advice_offer(json_t *explanation, char **hint, struct advice);
/* Keeps the common cause out of the verdict. `dlab hint` still lists it. */
void advice_withhold_guess(json_t *explanation);

/* The first sentence that ends with a question mark. Both are NULL if the text has none. */
struct advice_question {
	const char *start, *end;
};
struct advice_question advice_first_question(const char *text);
/* Takes the first cause from a list: a question, with the sentences that belong to it. Empty at the end. */
struct slice advice_take_cause(const char **causes);

/* These accept NULL and malformed explanations, and those of earlier releases. */

/* The basis of the choice, and its events. */
enum advice_basis advice_basis_of(const json_t *explanation);
const json_t *advice_events(const json_t *explanation);
/* The candidate that is shown as the note; or NULL. */
const json_t *advice_note(const json_t *explanation);
/* The programming mistake that has to be fixed first, or "". */
const char *advice_certain_slip(const json_t *explanation);
/* All causes that the check asks about, and those after the ones in the verdict. Both are "" if there are none. */
const char *advice_causes(const json_t *explanation);
const char *advice_further(const json_t *explanation);
/* Whether `dlab hint` lists a cause that the verdict does not. */
bool advice_omits_causes(const json_t *explanation);
/* Calls `add` for each field that is shown. The first is "diagnosis", "to check" (the common causes) or "next"; the
 * last two need a hint. A "note" and the compiler's unrelated warnings (code_findings.h) follow. A diagnosis has the
 * numbers of `events`, which may be NULL. */
void advice_each(const json_t *explanation, const char *hint, const json_t *events,
	void (*add)(void *ctx, const char *label, const char *text), void *ctx);

#endif
