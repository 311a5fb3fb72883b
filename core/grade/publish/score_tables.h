/* score_tables.h - grades.csv, canvas.csv, moodle.csv and moodle-worksheet.csv.
 *
 * Canvas and Moodle take an empty cell for "no grade", and a value from their export may have changed since. So a file
 * for them has only scores that dlab has given. canvas.csv and moodle.csv have the students with a score in every
 * column. If that leaves out a score, each lab also gets files of its own, canvas.LAB.csv and moodle.LAB.csv. */
#ifndef DLAB_SCORE_TABLES_H
#define DLAB_SCORE_TABLES_H

#include "class_results.h"

/* With `assignment`, canvas.csv and moodle.csv have one column of that name for the total, not one for each lab.
 * With a roster, grades.csv also says who made each submission. Sets `imports`. Call output_files_release first. */
[[nodiscard]] int score_tables_write(struct class_results *, const char *assignment, json_t *warnings, struct err *);
/* Appends a comma, and the points if they are known. */
void score_cell_add(struct buf *, bool is_known, double points);
/* The exported labs are different assignments in Moodle, so no worksheet is written. */
bool score_tables_span_worksheets(const struct semester *);

/* --- lab_sets.c: the sets of labs that are exported together --- */

/* The set for "a,b", which may be followed by a space. Empty if the term lacks one of them. */
uint64_t labs_parse(struct semester *, const char *list);
/* The names, with commas. */
const char *labs_list(struct semester *, uint64_t labs);
/* The --assignment that these labs were last exported with. `local` has the local facts. */
const char *labs_title(struct semester *, const json_t *local, uint64_t labs, const char *otherwise);

/* --- semester_table.c: term.csv: a row for each student, also for one who is only in the roster, and the term's
 * total --- */

[[nodiscard]] int semester_table_write(const struct class_results *, struct err *);

/* --- output_files.c: keeps what a person has edited in the tables and pages, which every run writes again.
 *
 * The gradebook has a hash of each file as dlab left it. A file that differs is renamed to edited-NAME. --- */

/* Sets edited files aside, apart from the one that is named `was_read`, and warns of each. Then the students' pages may
 * be overwritten. With `withdraws_tables`, all files may, and the tables of scores are deleted: do that before a change
 * to the scores is committed, so that a crash leaves no table that contradicts the database. */
[[nodiscard]]
int output_files_release(const struct ledger *, const char *was_read, bool withdraws_tables, json_t *warnings,
	struct err *);
/* Renames a file to edited-NAME, or to the first free edited-N-NAME. Returns its new path; NULL and an error. */
const char *output_keep_edited(struct arena *, const char *path, struct err *);
/* Stores the hashes, after the files were written. */
[[nodiscard]] int output_files_record(struct class_results *, struct err *);

#endif
