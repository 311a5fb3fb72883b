/* semester_names.h - finds the students whom the instructor means by a submission, team, name, ID or address. */
#ifndef DLAB_SEMESTER_NAMES_H
#define DLAB_SEMESTER_NAMES_H

#include "semester.h"

/* Maps each key of `names` to an array of positions of students: one, a team, or none. It maps an ambiguous name to
 * null. The term owns the result. */
json_t *semester_find_students(struct semester *, size_t lab, json_t *names);
/* The same, for names that are read again in each run. When a namesake appears, a name keeps its earlier meaning, with
 * a warning. So does a name that 0.9.0 looked up in Canvas, which maps to false if that student is not in the
 * gradebook. NULL and an error. */
json_t *semester_find_students_again(struct semester *, size_t lab, json_t *names, struct err *);
/* The student or team that a name on the command line means, in any lab; or only one student. NULL and an error. */
const json_t *semester_need_students(struct semester *, const char *name, struct err *);
struct student *semester_need_student(struct semester *, const char *name, struct err *);
/* For a name that fits no single student: it resembles this one, or is a kind of ID that is unknown for them. */
bool semester_name_could_mean(struct semester *, const char *name, const struct student *);
/* The student at an index of such an array; NULL after the last one. */
struct student *semester_found_student(const struct semester *, const json_t *found, size_t index);

#endif
