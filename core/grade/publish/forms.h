/* forms.h - the files of one submission. They are written after each of its tests: a time-out keeps what was earned.
 *
 *     students/WHO/index.html results.json             student_report.h
 *                  junit.xml autolab.json result.json  forms_ci.c
 *                  LAB-TEST.html                       the replay of a failure
 *     hidden/WHO/index.html LAB-TEST.html              for the instructor: the failures of a course's hidden tests
 *
 * Of a hidden test, students/ has only the name, the points, the verdict and the name of the violated property. */
#ifndef DLAB_FORMS_H
#define DLAB_FORMS_H

#include "student_report.h"

/* Sets the report's folder and grades, in which it conceals hidden failures. */
int forms_report(struct student_report, struct grade *, const char *folder, struct err *);
/* Appends the page alone, with the same things concealed. */
void forms_page(struct buf *, struct student_report, struct grade *, const char *folder);
/* forms_report for the tests that this run has finished so far. */
int forms_student(struct gradebook *, const char *folder, const char *who, struct err *);
/* Removes the replays of a lab. With `from`, copies those of that grading folder in their place. */
int forms_replace_replays(const json_t *rubric, const char *folder, const char *from, const char *who, const char *lab,
	struct err *);
/* Replaces a file, or removes it if the buffer is empty. Frees the buffer. */
int forms_write(const char *folder, const char *name, struct buf *, struct err *);

/* --- forms_ci.c: one submission's results as programs read them that start a grader by themselves --- */
/* The last line that Autolab reads. */
void form_autolab(struct buf *, const struct grade *, int n);
/* result.json of Classroom 50; false outside of one. */
bool form_classroom50(struct buf *, const struct grade *, int n);
void form_junit(struct buf *, const struct grade *, int n);

#endif
