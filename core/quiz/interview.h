/* interview.h - `dlab grade --interview`: a sheet for the instructor with the questions (quiz.h) about each submission.
 *
 * The sheet is OUT/hidden/NAME/interview.html. It has a section for each assignment, which is kept with its questions
 * and their runs in interview/ASSIGNMENT/ beside it. The gradebook is only read. */
#ifndef DLAB_INTERVIEW_H
#define DLAB_INTERVIEW_H

#include "grade/score/grader.h"

/* Gives each submission a sheet, and records which files its sections are about, so that the class page can link to it
 * before the search. */
void interview_prepare(const struct class *, const struct grading *, struct gradebook *);
/* After class_grade. Prints a line for each submission and assignment, which also reports any error. */
void interview_class(struct class *, const struct grading *, int64_t jobs);

#endif
