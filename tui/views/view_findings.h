/* view_findings.h - draws what the checks have found: verdicts, claims and a failure's story. */
#ifndef DLAB_VIEW_FINDINGS_H
#define DLAB_VIEW_FINDINGS_H

#include "model/dash.h"
#include "verdict/claim_table.h"

/* --- view_verdict.c: a failure's verdict, above a picture of it --- */
/* Draws it at the top of a failed run's view, and returns the rest. A demo's captions explain its failures. */
struct rect view_verdict(struct dash *, struct grid *, struct rect);
/* Only the rule, and its number in the lesson. Returns the lines that it took. */
int view_verdict_banner(struct dash *, struct grid *, struct rect);

/* --- view_claims.c: draws a table of claims (claim_table.h): a failure's, or that of a demo's anomaly --- */
/* Its title, and its placed rows, `pitch` lines apart. */
void view_claims(struct grid *, struct rect, const struct claim_table *, int pitch);

/* The lines that the table of the demo's current caption needs; 0 if it has none. */
int view_demo_claims_lines(const struct dash *, int columns);
void view_demo_claims(const struct dash *, struct grid *, struct rect);
/* Draws the table at the bottom of a view that does not list the requests. Returns what it leaves. */
struct rect view_demo_claims_below(const struct dash *, struct grid *, struct rect);
/* Why the demo has called the reply to this request wrong, up to its current step; or NULL. Borrowed from the demo. */
const char *demo_wrong_reply(const struct dash *, uint64_t request);

/* --- view_failure.c: draws the screen of a failure (failure_screen.h) --- */
/* False, and draws nothing, unless the summary or the rule is the current page. */
bool view_failure(struct dash *, struct grid *, struct rect);

/* --- view_story.c: the Score view of a failure: the verdict stays on top, and its story scrolls below it --- */
/* False, and draws nothing, if the run has no story. */
bool view_story(struct dash *, struct grid *, struct rect);

/* --- view_rules.c: what a live run's checks have found (live_report.h): a line above every view, marks on the nodes,
 * and the list of rules in the place of the Score view --- */

/* The open run is a live one whose Score view has something to say. */
bool rules_are_checked(const struct dash *);
/* Names a broken rule, or else a check that has stopped. Returns what it leaves. */
struct rect view_rules_line(struct dash *, struct grid *, struct rect);
/* After the view is drawn. */
void view_rules_mark_nodes(const struct dash *, struct grid *);
/* Lists the rules, and returns true, unless the run is a test or has a violation to explain. */
bool view_rules(struct dash *, struct grid *, struct rect);

#endif
