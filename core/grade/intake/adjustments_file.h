/* adjustments_file.h - the CSV file of `dlab grade --adjust`:
 *
 *     student,assignment,item,points,reason
 *     a@example.org,raft-a,,-5,copied a helper without credit
 *     b@example.org,raft-a,report,17.5,no failure analysis
 *     everyone,,raft-a/storm,dropped,the handout was unclear
 *
 * The item is "adjustment" (the default), "score", "waiver", "excused", "attempt N", a `manual:` item of the course,
 * or a test. A test's points are "dropped" or "full", and the points "withdrawn" remove any item. "excused" can also
 * take the place of the points.
 *
 * A file without the columns `item` and `points` has a column for each item:
 *
 *     Email,Report (20),Design,Comment
 *     b@example.org,17.5,4,no failure analysis */
#ifndef DLAB_ADJUSTMENTS_FILE_H
#define DLAB_ADJUSTMENTS_FILE_H

#include "base/json.h"

/* The reason of a row that gives none. */
#define NO_REASON "no comment"

/* Returns an owned array of {row, student, assignment, item, reason}, each with "points", "attempt", "regrade",
 * "withdrawn" or none of these. NULL and an error that names the row. `warnings` is an array of strings.
 *
 * What only the course can decide is left in further keys:
 *     heading    the column from which the item has its name
 *     ignored    if the file has no `item` column, the row's cells in unknown columns, by heading
 *     thousands  the points as typed, if their separator could also mark thousands */
json_t *adjustments_file_read(const char *path, json_t *warnings, struct err *);

#endif
