/* class.h - all that was handed in, in the order of the names. */
#ifndef DLAB_CLASS_H
#define DLAB_CLASS_H

#include <sys/types.h>

#include "submission.h"

struct handed_in {
	struct submission work;
	pid_t worker; /* 0: none is at it */
	bool has_ended;
};

struct class {
	struct arena arena;
	struct handed_in *one; /* in the arena */
	size_t n, cap;
	json_t *identities;    /* owned; identity.h. It covers the whole class, also after class_keep_part */
	json_t *warnings;      /* owned; strings */
	struct file_list old_names; /* entries that version 0.2.0 took for submissions of their own */
	const char *platform;  /* static; NULL if none was recognized */
	size_t ended;          /* of class_grade */
};

void class_init(struct class *);
/* Part `part` of `parts`, from 1 on: every N'th, since those that take long are seldom neighbours. */
void class_keep_part(struct class *, int part, int parts);
void class_done(struct class *);

#endif
