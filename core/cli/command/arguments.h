/* arguments.h - the spellings that every command accepts, rewritten to the one that its own code reads.
 *
 *     -xv            -x -v
 *     --to 1500ms    --to 1.5, if the option's value is named S, SECONDS or MS
 *     LAB/TEST       LAB -t TEST, or LAB TEST, as the command takes a test
 *     no LAB         the lab whose folder is the current one
 *
 * What a command takes is read from its table (cmd.h). */
#ifndef DLAB_ARGUMENTS_H
#define DLAB_ARGUMENTS_H

#include "base/arena.h"
#include "cmd.h"

/* Replaces argc and argv; the new ones live in the arena. Also applies option_rules.c.
 * Returns 0, or EXIT_USAGE after printing why. What it does not understand stays as it is, for cmd_parse to report. */
int arguments_rewrite(const struct command *, struct arena *, int *argc, char ***argv);

/* --- long_dash.c: the typographic dashes that web pages and word processors put in place of "-" and "--" --- */
/* The code point of the first such dash in the word; 0 if it has none. */
unsigned long_dash_find(struct slice word);
/* Whether the word starts like an option, and has such a dash before any "=". */
bool long_dash_in_option(const char *word);
/* Replaces each such dash with "-", in place. */
void long_dash_replace(char *word);
/* Respells such an option in place: "-" before a single letter, otherwise "--". A value after "=" is kept. */
void long_dash_fix_option(char *word);

/* --- option_rules.c: combinations of options in which one has no effect, or destroys another's output --- */
struct given_option {
	const char *name, *value; /* borrowed; a flag has no value */
};

/* The first whose name is one of the words of `names`, or NULL. */
const struct given_option *given_option_among(const struct given_option *, size_t n, const char *names);
/* Warns of each option that has no effect. That is no error, because scripts for earlier releases may contain it.
 * Returns 0, or EXIT_USAGE after printing that two reports have one destination. */
int option_rules_apply(const struct command *, const struct given_option *, size_t n);

#endif
