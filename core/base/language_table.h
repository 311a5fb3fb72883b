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

/* A file of the workspace that grading adds to a submission that lacks it, if the submission seems to use it. */
struct needed_file {
	const char *name;
	const char *phrases; /* one of these, separated by "|", is in a source file */
	const char *tool;    /* and the lab is built with this program or makefile; NULL: with any */
	const char *endings; /* of those source files; NULL: the language's `ending` */
};

enum { QUIZ_PROBES_MAX = 2000 };
/* A probe prints this to stderr, and its number, the first time that a change of its line would take effect. */
#define PROBE_MARK "dlab-probe "

/* What it takes to read and change source code without parsing it, as the quiz does. */
struct syntax {
	const char *endings;       /* of its files, separated by spaces */
	const char *no, *yes;      /* the Boolean constants */
	const char *condition_end; /* what follows the condition of an `if`; NULL: it is in parentheses */
	bool is_indented;          /* as in Python: no braces, comments begin with #, and `and` and `or` are words */
	bool needs_semicolons;
	bool has_preprocessor;
	bool has_lifetimes;        /* an apostrophe need not begin a literal */
	bool refuses_unused;       /* an unused variable or import is an error */
	bool imports_folders;      /* and not files */
	bool has_import_lists;     /* a line with only a string imports something */
	const char *function_word; /* a function's head has it, unless it is a closure's; NULL: there is none */
	/* Defines @, which stands for a name that is unique to the file. @(NUMBER, FIXED, VALUE) returns VALUE, and prints
	 * PROBE_MARK if that is not FIXED. */
	const char *probe;
	const char *probe_method;  /* follows the name in a call; or NULL */
	const char *to_boolean;    /* precedes VALUE; or NULL */
	bool defines_first;        /* a definition must precede its first use */
	/* The SDK's save is written NODE + save_call + FIRST + "," + REST + ")". late_save does it 100 ms later, and has
	 * @n, @f and @r for those parts. It may need a definition at the end of the file. All three may be NULL. */
	const char *save_call, *late_save, *late_save_definition;
	/* The usual cost in the sandbox. A build includes the first starts of its program. */
	int build_ms, start_ms, event_us;
};

struct language {
	const char *name, *title, *ending;
	const char *folder;       /* under core/sdk/; also the language whose lessons and toolchain it shares */
	const char *starter;      /* the file that is made from a lab's calls: "%s.py" */
	const char *template;     /* what it is made from: "start.py.in" */
	struct sdk_file sdk[16];  /* ended by one without `from` */
	const char *contracts;    /* the file with the types of all labs' messages, made from NAME.in; or NULL */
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
	const char *tools;        /* the programs that its workspaces need, separated by spaces */
	const struct syntax *syntax;
	struct needed_file needed[6]; /* ended by one without a name */
};

/* What Node.js runs. It strips the types from TypeScript. */
#define NODE_SCRIPT_ENDINGS ".js .mjs .cjs .ts .mts .cts"

#define FLAT_JAVA_REFUSAL \
	"dlab no longer supports Java without packages. Move the code to a new workspace, as `dlab guide upgrading` " \
	"describes"

/* NULL when there are no starters in it. Static. */
const struct language *language_find(const char *name);
/* Every row in turn; NULL after the last. Static. */
const struct language *language_at(size_t index);
/* The languages whose reference solutions dlab can build and run, in order of preference; NULL after the last. */
const struct language *reference_language_at(size_t index);

/* By the ending of a source file's name; NULL if no language has it. Static. */
const struct syntax *syntax_of_file(const char *path);

/* The names of the SDKs' source files, some more than once; NULL after the last. Static. */
const char *sdk_source_at(size_t index);

#endif
