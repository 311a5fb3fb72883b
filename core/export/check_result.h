/* check_result.h - what `dlab check` found in a history, and its reports as JSON and as a page. */
#ifndef DLAB_CHECK_RESULT_H
#define DLAB_CHECK_RESULT_H

#include <stdio.h>

#include "judge/check/ops_file.h"

enum { CHECK_NOTES_MAX = 5 };

struct check_level {
	const char *name, *means;
	const struct consistency_report *report;
};

/* Everything is borrowed. */
struct check_result {
	const char *path;                /* as the user named it */
	const struct ops_file *file;
	const struct check_level *level; /* those that were checked, the strongest first; at least one */
	size_t levels;
};

/* The first level that fails, or else the first that is undecided, or else the first. */
const struct check_level *check_decisive_level(const struct check_result *);
/* Sentences about the input that bear on the verdict, in the history's arena. Returns how many. */
size_t check_notes(const struct ops_file *, const char *notes[CHECK_NOTES_MAX]);

/* stages/manual/histories.md documents the keys. The caller checks the stream for write errors. */
void check_write_json(const struct check_result *, FILE *);
/* A self-contained page with a timeline. */
[[nodiscard]] int check_write_html(const struct check_result *, FILE *, struct err *);

/* --- for the two reports --- */

/* Appends a level's members up to "detail", without braces. */
void check_add_verdict(struct buf *, const struct check_level *);
/* Appends the "cycle" member, whose edges refer to positions in the witness. */
void check_add_cycle(struct buf *, const struct consistency_report *);
/* Appends the members from "file" to "notes". */
void check_add_input(struct buf *, const struct check_result *);
/* Appends the operation in words, as a JSON string. */
void check_add_description(struct buf *, const struct ops_file *, const struct recorded_op *);

#endif
