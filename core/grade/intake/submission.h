/* submission.h - what a student has handed in, as a folder of our own: from a folder, or from an archive (zip, tar with
 * any compression, 7z; libarchive reads them).
 *
 * Nobody trusts it. Only regular files and folders come along: no links, no devices, nothing above the folder, nothing
 * named .git or .dlab; and no more than its budget allows. */
#ifndef DLAB_SUBMISSION_H
#define DLAB_SUBMISSION_H

#include <sys/types.h>

#include "base/file_list.h"
#include "base/json.h"

enum { SUBMISSION_BYTES = 256 << 20, SUBMISSION_FILES = 20000 };

/* One student's or group's entries in a download. Strings live in the class's arena. */
struct submission {
	const char *who;
	struct file_list from; /* paths */
	struct file_list as;   /* the name of each inside the submission; "" unpacks it at the top */
};

/* Shared by all archives of one submission, so that nesting does not multiply the limits. */
struct unpack_budget {
	int64_t bytes_max, files_max;
	int64_t bytes, files, folders;
	bool exceeded;
	const char *skip; /* names of folders to leave out, separated by spaces */
	json_t *skipped;  /* borrowed, or NULL; maps the paths of those folders to true, and of linked source files to false */
};

/* Copies a folder or extracts an archive into the folder `to`, which is made. */
int submission_unpack(const char *from, const char *to, struct unpack_budget *, struct err *);
/* The first entries of an archive; empty if it is not one. */
struct file_list submission_peek(struct arena *, const char *archive);
/* A folder that is one submission: with a dlab.json, or a git repository without a working tree. */
bool submission_is_one(const char *folder);
bool submission_is_bare(const char *folder);
/* "alice" of "hand-ins/alice.tar.gz"; owned. */
char *submission_name(const char *path);

/* --- class.c: all that was handed in, in the order of the names --- */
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
