/* language.h - what differs between the languages of a workspace, and the starter of a lab in one of them. */
#ifndef DLAB_LANGUAGE_H
#define DLAB_LANGUAGE_H

#include "json.h"
#include "lab.h"

struct sdk_file {
	const char *from; /* under core/sdk/ */
	const char *to;   /* in the workspace */
	bool optional;
};

struct text_file {
	const char *to, *text;
};

struct language {
	const char *name, *title, *ending;
	const char *folder;       /* of its solutions, and under core/sdk/ */
	const char *starter;      /* the file that is made from a lab's calls: "%s.py" */
	const char *template;     /* what it is made from: "start.py.in" */
	struct sdk_file sdk[12];  /* ended by one without `from` */
	struct text_file texts[2];
	/* Words with %s for the lab, %p for its Java package, %f for the starter's main file; ended by NULL. */
	const char *run[12], *build[8];
	const char *first_file;   /* what a learner opens: "%s/%f" */
	const char *sources;      /* the folder inside a lab that holds its code: "src"; NULL: the lab's own */
	const char *lab_folder;   /* where a lab's files are: "src/main/java/%p"; NULL: "%s" */
	int (*convert)(const char *path, struct err *); /* adapts a new source file to an earlier layout; or NULL */
	const char *ignored;      /* further lines of .gitignore; or NULL */
	bool commonjs;            /* dlab's ES modules are converted as they are copied */
	bool cargo;               /* each lab is a member of a Cargo workspace */
	const char *makefile;     /* of an earlier layout of the language `folder`: the file that identifies it */
};

/* NULL when there are no starters in it. Static. */
const struct language *language_find(const char *name);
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

#endif
