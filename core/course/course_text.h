/* course_text.h - how the terms of a course are worded, the same for the terminal, the README and the site. */
#ifndef DLAB_COURSE_TEXT_H
#define DLAB_COURSE_TEXT_H

#include "course.h"

struct points_text {
	char s[32];
};

/* At most two decimals: "60", "37.14". */
struct points_text points_text(double);
double course_points(const struct course *);
double course_hidden_points(const struct course *);
/* Includes the points that are graded manually, as the gradebook's total does. */
double course_total_points(const struct course *);

/* The assignment's own title, or its lab's. */
const char *assignment_title(const struct assignment *);
/* Appends "raft (elect, log)", or "echo" for a whole lab. */
void assignment_print_scope(struct buf *, const struct assignment *);
/* Appends "60 points (10 for hidden tests), due Fri 2027-02-19 23:59 EST, in challenge mode". */
void assignment_print_terms(struct buf *, const struct assignment *);
/* Appends "10% per day; grace: 15 minutes; cutoff: 5 days". Appends nothing without a due date or a policy. */
void assignment_print_late(struct buf *, const struct assignment *);
/* Appends the late policy as lines that begin with `prefix`: one, unless assignments differ. */
void course_print_late(struct buf *, const struct course *, const char *prefix);
/* Appends the assignments as a Markdown table, and the late policy. */
void course_print_table(struct buf *, const struct course *);

#endif
