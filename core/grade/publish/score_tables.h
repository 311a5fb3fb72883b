/* score_tables.h - grades.csv, canvas.csv, moodle.csv and moodle-worksheet.csv.
 * A submission without a grade gets no row, because an empty cell would erase a grade on import. */
#ifndef DLAB_SCORE_TABLES_H
#define DLAB_SCORE_TABLES_H

#include "class_results.h"

/* With `assignment`, canvas.csv and moodle.csv have one column of that name for the total, not one for each lab.
 * With a roster, grades.csv also says who made each submission. */
int score_tables_write(const struct class_results *, const char *folder, const char *assignment, json_t *warnings,
	struct err *);
/* The exported labs are different assignments in Moodle, so no worksheet is written. */
bool score_tables_span_worksheets(const struct semester *);
/* Deletes them, and term.csv. Call it before a change to the scores is committed, so that a crash leaves no table
 * that contradicts the database. */
void score_tables_withdraw(const char *folder);

/* --- semester_table.c: term.csv: a row for each student, also for one who is only in the roster, and the term's
 * total --- */

int semester_table_write(const struct class_results *, struct err *);

#endif
