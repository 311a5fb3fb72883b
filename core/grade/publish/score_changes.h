/* score_changes.h - compares the scores with those that were last reported, and keeps a log of the differences.
 *
 * The table `scores` has each reported score with its basis: the attempt, its results, its lateness and the
 * adjustments. The reason for a change is what differs between two bases. */
#ifndef DLAB_SCORE_CHANGES_H
#define DLAB_SCORE_CHANGES_H

#include "grade/score/semester.h"

/* An array of {student, person, lab, old, new, reason}, which the term owns. A score is a string: points,
 * "not graded", or empty for missing work. The first results of a lab have "first", which is false if the work is not
 * graded. A score that becomes held is a change too. NULL and an error. */
json_t *score_changes_find(struct semester *, struct err *);
/* Also those in which lateness or adjustments differ, but the score does not. */
json_t *score_changes_find_all(struct semester *, struct err *);
/* Makes the current scores those to compare with. */
[[nodiscard]] int score_changes_set_baseline(struct semester *, struct err *);
/* Makes the current scores the reported ones, and writes changes.csv. Call it only after the changes were shown, so
 * that an interrupted run reports them again. */
[[nodiscard]] int score_changes_commit(struct semester *, const json_t *changes, struct err *);
/* All committed changes, oldest first, each also with "recorded"; owned by the term. NULL and an error. */
json_t *score_changes_log(struct semester *, struct err *);
/* A copy of the changes, in which the last one of each held score (open_holds.c) says so; owned by the term. */
json_t *score_changes_mark_held(struct semester *, const json_t *changes);
/* Appends "echo from 10 to 8: REASON". */
void score_change_print(struct buf *, const json_t *change);

#endif
