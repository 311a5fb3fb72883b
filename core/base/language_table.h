/* language_table.h - the languages that have starters: their SDK files, layouts and commands. A language has further
 * rows for its earlier layouts, and for starters without the SDK. */
#ifndef DLAB_LANGUAGE_TABLE_H
#define DLAB_LANGUAGE_TABLE_H

#include "base.h"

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
	const char *template;     /* what it is made from: "start.py.in"; NULL: no starters, see FLAT_JAVA_REFUSAL */
	struct sdk_file sdk[16];  /* ended by one without `from` */
	struct text_file texts[2];
	/* Words with %s for the lab, %p for its Java package, %f for the starter's main file; ended by NULL. */
	const char *run[12], *build[8];
	const char *first_file;   /* what a learner opens: "%s/%f" */
	const char *sources;      /* the folder inside a lab that holds its code: "src"; NULL: the lab's own */
	const char *lab_folder;   /* where a lab's files are: "src/main/java/%p"; NULL: "%s" */
	const char *ignored;      /* further lines of .gitignore; or NULL */
	const char *sdk_marker;   /* precedes the version number in sdk[0]; or NULL */
	bool sdk_predates_marker; /* early copies lack it; otherwise a file without it is the learner's own */
	bool runs_references;     /* see reference_language_at */
	bool commonjs;            /* dlab's ES modules are converted as they are copied */
	bool cargo;               /* each lab is a member of a Cargo workspace */
	const char *makefile;     /* of an earlier layout of the language `folder`: the file that identifies it */
};

#define FLAT_JAVA_REFUSAL \
	"dlab has no starters or SDK for Java without packages. Move the code to a new workspace, as `dlab guide " \
	"upgrading` describes"

/* NULL when there are no starters in it. Static. */
const struct language *language_find(const char *name);
/* Every row in turn; NULL after the last. Static. */
const struct language *language_at(size_t index);
/* The languages whose reference solutions dlab can build and run, in order of preference; NULL after the last. */
const struct language *reference_language_at(size_t index);

/* The source files that any SDK puts at the top of a workspace, some more than once; NULL after the last. Static. */
const char *sdk_source_at(size_t index);

#endif
