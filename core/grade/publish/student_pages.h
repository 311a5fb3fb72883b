/* student_pages.h - a folder of reports (forms.h) for each row of the class's results, with the attempts that count. */
#ifndef DLAB_STUDENT_PAGES_H
#define DLAB_STUDENT_PAGES_H

#include "class_results.h"

/* Also removes the reports of names that no longer have a row, because their scores would be out of date. */
int student_pages_write(const struct class_results *, struct err *);

#endif
