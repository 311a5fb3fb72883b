/* course_lesson.h - a lab's lesson in the followed course. */
#ifndef DLAB_COURSE_LESSON_H
#define DLAB_COURSE_LESSON_H

#include "judge/lab/lab.h"

/* Appends the course's lessons/LAB.md as markdown_source.h reads it. Returns 1, or 0 if there is none, or -1. */
[[nodiscard]] int course_lesson_read(const struct lab *, struct buf *, struct err *);
/* The absolute path of the course's lessons/FILE, which the caller frees; NULL if there is none. */
char *course_lesson_file(const char *file);
/* Whether the course leaves out this part of one of its labs. */
bool course_omits_part(const struct lab *, struct slice part);
/* Appends a Markdown paragraph for each of the lab's assignments, or one for MIT's course. */
void course_lesson_note(const struct lab *, struct buf *);

#endif
