/* source_file.h - a node's source files as text. dlab parses no language: it matches brackets and reads indentation. */
#ifndef DLAB_SOURCE_FILE_H
#define DLAB_SOURCE_FILE_H

#include "base/arena.h"
#include "base/language_table.h"
#include "base/workspace.h"
#include "judge/lab/lab.h"

struct source_file {
	const char *path; /* relative to the workspace */
	const struct syntax *syntax;
	const char *text;
	const char *code; /* as long as the text: comments are blanks, and strings consist of quotes */
	size_t *start;    /* of each line from 0 on, and then of the end */
	int lines;
};

struct source_files {
	struct source_file *file;
	size_t n, cap;
};

/* The files in the lab's folder, and the workspace's other files that these import. Never an SDK or a unit test. */
struct source_files source_files_of_lab(struct arena *, const struct workspace *, const struct lab *,
	const char *copy);

/* A line of the code, without the blanks around it. */
struct slice source_code_line(const struct source_file *, int line);
/* A line of the text, without its ending. */
struct slice source_text_line(const struct source_file *, int line);
size_t source_indent(const struct source_file *, int line);
/* The line after the block that this line opens. */
int source_block_end(const struct source_file *, int line);
/* The first line of the enclosing function, or else of the outermost block. `in_loop`: of a `while`, on the way. */
int source_function_of(const struct source_file *, int line, bool *in_loop);

/* `words` is a list separated by spaces. */
bool code_starts_with(struct slice, const char *words);
/* The same for any part of a name: savedTerms mentions "saved" and "term". */
bool code_mentions(struct slice, const char *words);

#endif
