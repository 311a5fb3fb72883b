/* decisions.h - nothing that a person has entered is silently replaced.
 *
 * Each row of an adjustments file decides one subject for a student in a lab. The subject is the row's item, and for
 * an addition or deduction also its reason. Every subject has its own fact, so different subjects add up across files,
 * runs and merges, and only a later row about the same subject replaces a decision. That row is a correction if it
 * comes from the same file and the same account. Other points from anywhere else may be a second person's, and open a
 * dispute.
 *
 *     a decision     {lab, item, person, rows, file}; `rows` is empty if it was withdrawn. An addition or
 *                    deduction also has `subject`, its reason; `rewords`, the rows that it may replace; `beside`, the
 *                    hashes of the reasons that a file listed with it; and `needs_work`, unless it is 0 or corrects a
 *                    decision of formats up to 6
 *     its `entry`    {run, author, time, row, of}: where its rows were first entered, and the points possible then.
 *                    Repeating the rows keeps it. Releases up to 0.12.0 stored neither `row` nor `of`
 *     a file's rows  {lab, item, person, file, given}: what the file said about the item when it was last passed.
 *                    It has `deleted` if the file has since been passed without them
 *
 * Formats up to 6 have one fact without a `file` for all of a student's additions and deductions. It replaces the
 * previous fact of that kind. */
#ifndef DLAB_DECISIONS_H
#define DLAB_DECISIONS_H

#include "rubric.h"
#include "semester.h"

#define FACT_DECISION "adjustments"

/* Whether rows of this item add up. */
bool item_is_additive(const char *item);
/* Ignores case, spaces, accents and final punctuation. */
bool same_reason(struct semester *, const char *a, const char *b);
/* Stores a file's rows. `groups` maps the key of a lab, item and student to {lab, item, person, rows, entry}, and has
 * no person for everyone. Each row is as in adjustments.h, or {reason, withdrawn}. */
[[nodiscard]] int decisions_store(struct semester *, json_t *groups, const char *path, struct err *);
/* A row that its file had last time does not take back what another file has said since. This also applies to times
 * (semester_update.h). Files are told apart by their ids, and `row` describes the row that is skipped. */
const char *decisions_file_id(struct arena *, const char *path);
void decisions_warn_of_skipped(struct semester *, const char *lab, const char *row);
/* The same for equal documents. */
const char *row_hash(struct semester *, const json_t *row);
/* The student's decision about the subject of a row; or NULL. */
json_t *decision_about(struct semester *, const struct student_lab *, const char *item, const char *reason);
/* NULL if the decision was withdrawn. */
json_t *decision_row(const json_t *decision);
/* "report 17.5 (REASON)" */
const char *decision_text(struct semester *, const json_t *decision);
/* The current run has entered it, and not merely repeated it. */
bool decision_is_new(const struct semester *, const json_t *decision);
/* Compares a decision's `entry` or a ledger entry with the `entry` of another decision. */
bool entry_follows(const json_t *entry, const json_t *decision);
/* Whether the student gets a score even without work. An addition or deduction only changes a score. */
bool decisions_give_points(const struct student_lab *);
/* Applies a decision to a student. Later calls override earlier ones. */
void decision_apply(struct semester *, struct student_lab *, json_t *fact);
/* Applies the additions and deductions of `from` whose subjects the teammate has no decision about. */
void decisions_share(struct semester *, const struct student_lab *from, struct student_lab *teammate);
/* Takes out the addition or deduction with this reason. */
void decision_drop(struct semester *, struct student_lab *, const char *reason);
/* Calls `found` for each pair of reasons that both count, although the new one may only reword the old one. */
void decisions_each_rewording(struct semester *, const struct student_lab *,
	void (*found)(void *ctx, const char *old, const char *new), void *ctx);

/* --- disputes.c: what two files, or merged copies of a gradebook (ledger_merge.h), disagree about.
 *
 * A dispute is a fact {lab, person, reason, state} about one student and lab. `state` has a fingerprint of each
 * disputed decision as it counted afterwards. The dispute is open while any of those is unchanged, so it ends when
 * someone enters them again, and not with an unrelated adjustment. */

#define FACT_DISPUTE "dispute"

/* The `state` for a student's work as it counts, and as it would count in another order of the runs. Owned. */
json_t *dispute_state(struct semester *, const struct student_lab *counts, const struct student_lab *other);
bool dispute_is_open(struct semester *, const struct student_lab *, json_t *state);
/* Stores a dispute about `new`, which replaces the student's decision `old`. If `old` is in a dispute that has not been
 * confirmed, `new` settles that one instead. */
[[nodiscard]]
int dispute_raise(struct semester *, const char *subject, const json_t *old, const json_t *new, struct err *);
/* Stores the values of `disputes` as facts of the current run. */
[[nodiscard]] int disputes_store(const struct ledger *, json_t *disputes, struct err *);

/* Deleting a row cancels nothing, so correcting the name in a row would change both students. Such a row opens a
 * dispute that has `moved` in place of `state`. This compares a file with what it said when it was last passed. */
struct file_edit {
	size_t rows, deleted; /* those that it has, and those that it has lost but that still count */
	bool repeats;         /* it has an unchanged row */
	json_t *moved;        /* a dispute for each deleted row that the file now gives to another student */
};

/* The subject of a row of --times, whose decision has the attempt's `given` as its `rows`.
 * No adjustment has this subject. */
#define GIVEN_TIME " time"

void dispute_note_move(struct semester *, struct file_edit *, const char *subject, const json_t *decision);
/* Stores nothing if the file has new rows under an old name, of which some merely happen to equal deleted ones. */
[[nodiscard]] int disputes_store_moves(struct semester *, const struct file_edit *, struct err *);

/* --- regrades.c: drops a test from the scores, or gives its full points --- */
/* A regrade is an adjustment (adjustments.h) whose item is a test, named as in the reports: "raft/storm". Its one row
 * is {"reason": TEXT, "regrade": "dropped" or "full"}, with "everyone": true if it is for the whole class. */
bool item_is_test(const char *item);
bool regrade_drops(const json_t *row);
/* Appends "dropped for everyone". */
void regrade_print(struct buf *, const json_t *row);
/* The lab's total stays the same: the other tests share the points of a dropped one, in proportion to their own. */
void regrades_apply(const json_t *regrades, struct grade *, int n);

#endif
