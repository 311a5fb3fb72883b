/* cmd.h - a command of `dlab`: one command, one file, one constant struct. main.c holds the table.
 *
 * Help, man page and completion are made from these tables, so they cannot differ from the program. */
#ifndef DLAB_CMD_H
#define DLAB_CMD_H

#include <stdio.h>

#include "base/base.h"
#include "base/exit_status.h"
#include "output_check.h"

/* With one of the three macros in its row, cmd_parse stores an option in a member of the command's struct: a bool, a
 * `const char *` or an int64_t. A member of another type does not compile. */
struct option_field {
	enum { OPTION_NOT_STORED, OPTION_AS_FLAG, OPTION_AS_TEXT, OPTION_AS_NUMBER } type;
	size_t offset;
	int64_t min, max;
};

#define OFFSET_OF_TYPED(owner, member, type) _Generic(((owner *)0)->member, type: offsetof(owner, member))
#define OPTION_FLAG(owner, member) .field = { OPTION_AS_FLAG, OFFSET_OF_TYPED(owner, member, bool), 0, 0 }
#define OPTION_TEXT(owner, member) .field = { OPTION_AS_TEXT, OFFSET_OF_TYPED(owner, member, const char *), 0, 0 }
#define OPTION_NUMBER(owner, member, min, max) \
	.field = { OPTION_AS_NUMBER, OFFSET_OF_TYPED(owner, member, int64_t), min, max }

struct cmd_option {
	const char *name;  /* long name without dashes; NULL ends the table */
	char letter;       /* 0: none */
	const char *value; /* "N", "FILE"; NULL: a flag */
	const char *help;
	const char *choices; /* for completion: "sim proc", "@labs", "@tests", "@parts", "@runs", "@files",
	                      * "@folders", "@commands"; or NULL */
	enum output_kind output; /* cmd_parse refuses a file that this kind of output must not replace */
	const char *formats;     /* what that output can be, such as ".svg .txt"; cmd_parse refuses other formats' names */
	struct option_field field;
};

/* What the keys of a screen do, for help and man page: out[n], owned by nobody. How many. */
enum { CMD_KEYS_MAX = 200 };

struct cmd_key {
	const char *keys, *name, *help; /* static */
};

struct command {
	const char *name;
	const char *arguments; /* "[LAB] [-- COMMAND...]" */
	const char *summary;   /* one line, no full stop */
	const char *help;      /* paragraphs for `dlab help NAME` and the man page */
	/* What its arguments are, as in choices; or NULL. @labs is offered until a lab stands on the line, @tests are
	 * those of that lab. */
	const char *completes;
	const struct cmd_option *options; /* or NULL */
	int (*run)(int argc, char **argv); /* argv[0] is the command's name */
	size_t (*keys)(struct cmd_key *out, size_t max); /* or NULL: it has no screen */
};

extern const struct command *const all_commands[]; /* ended by NULL */

/* Reads options by the command's own table. It stores each option that has a field in *ctx, and then calls
 * take(ctx, option, value) for every option. take may be NULL; it returns 0, or another value after printing why not.
 * What is left, in order, is in `word`. Returns 0, or EXIT_USAGE after printing. Handles --help itself (returns -1). */
struct cmd_words {
	char **word; /* borrowed from argv; the command's name is not among them */
	int n;
	char **after; /* borrowed; NULL-terminated; NULL without "--" */
};
int cmd_parse(const struct command *, int argc, char **argv, struct cmd_words *,
	int (*take)(void *ctx, const struct cmd_option *, const char *value), void *ctx);

/* --watch (-w) among the command's own words: then the dashboard (`dlab open`) is to show what the command does.
 * It starts the command again, without --watch, as what it looks at;
 * `how` is its option for that. Returns the exit status. */
bool cmd_wants_watch(int argc, char **argv);
int cmd_on_screen(const struct command *, const char *how, int argc, char **argv);

/* A number of the given range, or -1 after printing "dlab test: --seeds takes a whole number from 1 to ..." . */
int cmd_number(const struct command *, const char *option, const char *value, int64_t lo, int64_t hi, int64_t *out);
/* 0, or EXIT_USAGE after printing that the file's name promises another format than the `formats` of `what`. */
int cmd_check_output_name(const struct command *, const char *what, const char *path, const char *formats);
/* Replaces the set with the value of --skip. Returns 0, or EXIT_USAGE after printing. */
struct skip_set;
int cmd_skip_set(const struct command *, const char *value, struct skip_set *);
/* Prints "dlab NAME: text" and a hint at help to stderr; returns EXIT_USAGE. */
int cmd_usage(const struct command *, const char *fmt, ...) PRINTF_LIKE(2, 3);
/* Prints "dlab: text" to stderr; returns EXIT_WORLD. */
int cmd_world(const struct err *);
void cmd_print_help(const struct command *);
/* All commands, a line each. */
void cmd_print_all(FILE *);
/* The command of that name, or NULL. */
const struct command *cmd_find(const char *name);
/* The command of that name; NULL after printing that there is none, and the nearest name. */
const struct command *cmd_need(const char *name);

/* True if the word names a compose file or a Dockerfile. It has then said where the manual explains what to do. */
bool cmd_refuse_container_file(const struct command *, const char *word);

/* The lab, or the test of the lab, with that id; NULL after printing that there is none, and the nearest name.
 * A word for several tests is the id of one, of a part, or the beginning of some (catalogue_means). */
struct lab;
struct test;
const struct lab *cmd_need_lab(const struct command *, const char *id);
/* Prints that the followed course lacks the lab; returns NULL. */
const struct lab *cmd_refuse_omitted_lab(const struct command *, const struct lab *);
const struct test *cmd_need_test(const struct command *, const struct lab *, const char *id);
/* A part by its name, as after -t of `dlab test`, or by that of one of its tests. NULL after printing. */
const struct part *cmd_need_part(const struct command *, const struct lab *, const char *word);
bool cmd_need_tests(const struct command *, const struct lab *, const char *word);
/* False after printing that the lab has no target for `dlab bench --target`, and which labs have one. */
bool cmd_need_target(const struct command *, const struct lab *);

#endif
