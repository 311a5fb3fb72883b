/* language.h - the language and layout of a workspace, and the starter of a lab in it. */
#ifndef DLAB_LANGUAGE_H
#define DLAB_LANGUAGE_H

#include "base/language_table.h"
#include "judge/lab/lab.h"

/* Like language_find, with the layout that an existing workspace has. `doc` is its dlab.json. */
const struct language *language_in_workspace(const char *name, const char *root, const json_t *doc);
/* The one in which there are solutions for such a workspace; NULL: there is none. */
const struct language *language_of_solutions(const char *name);
/* The pattern with the lab in the place of "%s", and the file in that of "%f". Owned by the caller. */
char *language_fill(const char *pattern, const char *lab, const char *file);
/* The folder of a lab's files, below `root`, or relative to the workspace for NULL. The language can be NULL. Owned by
 * the caller. */
char *language_lab_folder(const struct language *, const char *root, const char *lab);
/* What dlab.json says of a lab whose starter has that main file. Owned by the caller. */
json_t *language_entry(const struct language *, const char *lab, const char *file);

/* Makes the folder `to` with the starter of a lab: its own one, or one that is made from its calls. 1, or 0 when there
 * is none in that language, or -1 and an error. For `challenge`, it is made from the calls, without advice. */
int starter_make(const char *home, const struct language *, const struct lab *, bool challenge, const char *to,
	struct err *);
/* Of the files in a folder the one that is started: named as the lab, or main, or the only one of its language. Owned
 * by the caller; NULL: none. */
char *starter_file(const char *folder, const struct language *, const char *lab);

/* --- starter.c: what a learner begins with, made from the lab's table of calls: a node that starts, and answers each
 * request with the right keys and nothing in them.
 *
 * A lab says more in stages/NN/LAB/start.txt, for all languages: paragraphs for the head of the file and, behind
 * "TYPE: ", for the handler of that request. The paragraph "[no validation]" leaves it to the learner to check the
 * fields of requests. The section "In the starter" of its snippets.md has code that the learner is given. */

struct starter {
	const struct lab *lab;
	const struct language *language;
	const char *home;      /* dlab's own files */
	struct slice remarks;  /* start.txt, or nothing */
	const char *snippets;  /* snippets.md, or "" */
	bool challenge;        /* leaves out the advice in start.txt */
};

/* Adds the text of the file. */
int starter_write(const struct starter *, struct buf *, struct err *);
/* Adds the text of the language's file `contracts`, which gives editors the types of every known lab's messages. */
[[nodiscard]] int contracts_write(const char *home, const struct language *, struct buf *, struct err *);

/* --- commonjs.c: JavaScript workspaces that use CommonJS. The SDK and the starters are ES modules, and are converted
 * as they are copied into such a workspace --- */

/* By its package.json, or else by its copy of the SDK. False if it has neither. */
bool commonjs_is_used(const char *root);
/* Rewrites one of dlab's own files. It knows only their forms of `import` and `export`. */
int commonjs_convert(const char *path, struct err *);

#endif
