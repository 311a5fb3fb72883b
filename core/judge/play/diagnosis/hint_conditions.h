/* hint_conditions.h - hints that ask about a cause only if the trace shows signs of it.
 *
 * Any part of a hint can be wrapped in a condition:
 *
 *     .hint = "does {a} compare the ballots?" IF_RESTART(" Does it save its promise before it replies?")
 *
 * The macros give string literals, so they also work in tables and formats, and they can be nested. play_fail drops
 * each part whose sign is not in the trace up to the time of the failure. If nothing remains, the hint points to the
 * event that broke the rule. Faults that a script only acts out, such as a request that it sends twice, are no signs.
 * For a sign that is specific to a lab, use suspects.h and hint_cite.
 *
 * A hint that cites an event other than a fault, with hint_diagnosis, hint_cite, say_event or say_answer, is shown as a
 * diagnosis up to its first question. Any other hint lists common causes (advice.h): the verdict shows the first, and
 * `dlab hint` shows all. An earlier fault proves no cause, so keep the conditions on faults out of the first. */
#ifndef DLAB_HINT_CONDITIONS_H
#define DLAB_HINT_CONDITIONS_H

#include "judge/lab/lab.h"
#include "verdict/advice.h"

/* play_quote never passes on a control character, so a node's output cannot open or close a condition. */
#define HINT_IF(sign, text) "\001" sign text "\002"

#define IF_CRASH(text) HINT_IF("c", text)     /* some node crashed */
#define IF_RESTART(text) HINT_IF("r", text)   /* one of the finding's nodes crashed; any node, if it names none */
#define IF_LOSS(text) HINT_IF("l", text)      /* a message was lost */
#define IF_DELAY(text) HINT_IF("d", text)     /* a message was slow, reordered or duplicated, or a node was paused */
#define IF_RETRY(text) HINT_IF("t", text)     /* a message may have been repeated: after a crash, a loss or a delay */
#define IF_MALFORMED(text) HINT_IF("m", text) /* a client sent a malformed request */

/* These leave out a question that the run's own events answer. */
#define UNLESS_SENT(text) HINT_IF("s", text)  /* the verdict shows a message between nodes, so do not ask for one */
#define IF_CONNECTED(text) HINT_IF("n", text) /* the network let messages reach the node at fault */

/* For use inside a hint: "n2 sent ack to n1 at 0.120 s". The event joins the verdict's evidence. */
const char *hint_cite(struct play *, uint64_t seq);

/* A finding about this run, with the one or two events that prove it; they join the evidence. NULL if `seq` is 0. */
const char *hint_diagnosis(struct play *, uint64_t seq, uint64_t other_seq, const char *text);

/* --- for the engine --- */

/* Appends the common causes that suit the test's part. Only a higher layer can read the lesson, so main sets this once,
 * before any run. Without a filter, all causes stay. */
typedef void cause_filter(const struct lab *, const struct test *, const char *causes, struct buf *);
void hint_set_cause_filter(cause_filter *);

/* Records that the text describes this event, and returns the text. */
const char *citation_add(struct play *, uint64_t seq, const char *text);
/* Adds the events whose descriptions are in the text, which may be NULL, to the finding's evidence. */
void citations_add_to(const struct play *, const char *text, struct finding *);
/* The check's own candidate, in the run's arena. The events that the hint marks join the finding's evidence. */
struct advice hint_resolve(struct play *, struct finding *);
/* Keeps the common cause out of the verdict if the run has skipped the check of a rule (with_rule). */
void hint_withhold_if_unchecked(struct play *);
/* Deprecated for labs: play_fail supplies this hint for a finding that has none. Static, or in the run's arena. */
const char *hint_without_cause(struct play *, const struct finding *);

#endif
