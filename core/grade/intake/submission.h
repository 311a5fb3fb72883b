/* submission.h - what a student has handed in, as a folder of our own: from a folder, or from an archive (zip, tar with
 * any compression, 7z; libarchive reads them).
 *
 * Nobody trusts it. Only regular files and folders come along: no links, no devices, nothing above the folder, nothing
 * named .git or .dlab; and no more than its budget allows. */
#ifndef DLAB_SUBMISSION_H
#define DLAB_SUBMISSION_H

#include "file_list.h"
#include "json.h"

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

#endif
