/* adjustments_file.h - the CSV file of `dlab grade --adjust`:
 *
 *     student,assignment,item,points,reason
 *     a@example.org,raft-a,,-5,copied a helper without credit
 *     b@example.org,raft-a,report,17.5,no failure analysis
 *
 * The item is "adjustment" (the default), "score", "waiver", "attempt N", or a `manual:` item of the course.
 * The points "withdrawn" remove the item. */
#ifndef DLAB_ADJUSTMENTS_FILE_H
#define DLAB_ADJUSTMENTS_FILE_H

#include "json.h"

/* Returns an owned array of {row, student, assignment, item, reason}, each with "points", "attempt", "withdrawn" or
 * none of these. NULL and an error that names the row. `warnings` is an array of strings. */
json_t *adjustments_file_read(const char *path, json_t *warnings, struct err *);

#endif
