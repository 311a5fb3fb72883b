/* semester_table.h - term.csv: a row for each student, also for one who is only in the roster, and the term's total. */
#ifndef DLAB_SEMESTER_TABLE_H
#define DLAB_SEMESTER_TABLE_H

#include "class_results.h"

int semester_table_write(const struct class_results *, struct err *);

#endif
