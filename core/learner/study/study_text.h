/* study_text.h - the state of the edit-and-test loop as styled text. Each function appends sanitized lines that fit the
 * style's width. */
#ifndef DLAB_STUDY_TEXT_H
#define DLAB_STUDY_TEXT_H

#include "study.h"
#include "style.h"

enum study_list {
	LIST_PART, /* a line for each of the part's tests */
	LIST_LAB,  /* and those of the other parts */
};

/* "echo, part answer (1 of 3): requests and replies", neither wrapped nor sanitized. Owned by the caller. */
char *study_title(const struct study *);
/* "Part \"answer\" of echo passed. Next: part \"line\" of echo." Owned by the caller. */
char *study_passed_text(const struct study *);
bool study_lab_passes(const struct study *);

/* The file, and how many of the lab's tests pass. */
void study_print_progress(struct buf *, const struct study *, const struct style *);
/* One of the style's signs, and its colour. Once a round has begun, a test's last result is dimmed until it has run on
 * the saved code. */
const char *study_sign_of(const struct study *, const struct study_test *, const struct style *, const char **colour);
void study_print_tests(struct buf *, const struct study *, const struct style *, enum study_list);
/* What is happening, or what to do now. */
void study_print_status(struct buf *, const struct study *, const struct style *);
/* The verdict, or the errors of a build. In full, also the measures of a part that passed. */
enum study_detail { DETAIL_BRIEF, DETAIL_FULL };
void study_print_details(struct buf *, const struct study *, const struct style *, enum study_detail);
/* After a failure: the line that `e` opens. */
void study_print_mistake(struct buf *, const struct study *, const struct style *);
void study_print_line(struct buf *, const struct style *, const char *colour, const char *fmt, ...) PRINTF_LIKE(4, 5);

#endif
