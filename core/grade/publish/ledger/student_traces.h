/* student_traces.h - the strings that identify one student, and where they occur in free text and files. */
#ifndef DLAB_STUDENT_TRACES_H
#define DLAB_STUDENT_TRACES_H

#include "semester.h"

/* The student's names, IDs and own submissions that no other student has, longest first. A name is there as
 * "First Last" and as "Last, First". The term owns the array. */
json_t *student_traces(struct semester *, const struct student *);
/* The text with "(removed)" for each trace that is a whole word in it, in any case. Very short ones stay. */
const char *traces_redact(struct arena *, const json_t *traces, const char *text);
/* Warns of each file in the folder that has a trace which cannot be a coincidence, such as an email address. */
void traces_warn_of_files(const json_t *traces, const char *folder, json_t *warnings);

#endif
