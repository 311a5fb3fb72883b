/* failure_screen.h - the screen on which a failed run opens: its short verdict, and a picture of its subject.
 *
 * It is the first page of the Score view. Its rows are those items of the story (failure_story.c) that it shows. */
#ifndef DLAB_FAILURE_SCREEN_H
#define DLAB_FAILURE_SCREEN_H

#include "verdict/claim_table.h"
#include "dash.h"

/* Values of dash.pane. */
enum failure_page { FAILURE_SUMMARY, FAILURE_DETAILS, FAILURE_RULE };

/* The open run has failed, and no demo's caption explains that. */
bool failure_is_open(const struct dash *);
/* The violation that a live run's checks have found (live_report.h), from its time on; otherwise NULL. */
const json_t *failure_violation(const struct dash *);
/* Whether this is a reply that broke the rule, or its request. */
bool failure_blames(const struct dash *, uint64_t seq);
/* Whether a reply must not look correct: it broke the rule or revealed that, or the live checks had already ended. */
bool failure_doubts(const struct dash *, uint64_t seq);
/* The Score view has this page of a failure. A search shows the details. */
bool failure_shows(const struct dash *, enum failure_page);
/* Whether an event can be selected in the Score view. */
bool failure_lists(const struct dash *, uint64_t seq);

/* Borrowed from the source; NULL if the run has none. */
const json_t *failure_explanation(const struct dash *);
/* The number of the lesson's rule, or 0. */
int failure_rule(const struct dash *);
/* Appends that rule as Markdown. 0, or -1 and an error. */
[[nodiscard]] int failure_print_rule(const struct dash *, struct buf *, struct err *);

/* The lab's picture at the failure, and the index of its table that has all of the claims in the subject's column.
 * NULL if there is no such table. Borrowed until the next chart_index_at. */
const struct observer *failure_picture(struct dash *, const struct claim_table *, int *table);

/* --- failure_story.c: what the Score view lists for a failed run: its story, then the other fields of its
 * verdict --- */

/* [{label, text}]; an event also has `seq` and `evidence`. Owned by the caller; NULL if the run has no story. */
json_t *failure_story_items(struct source *);
/* The number of items that can be selected. A run without a story has its evidence. */
int failure_story_count(struct source *);
/* The event of an item; 0 if it is none. */
uint64_t failure_story_event(struct source *, int item);
/* The item of the wrong claim, or else of the last evidence, or else the first. */
int failure_story_start(struct source *);

#endif
