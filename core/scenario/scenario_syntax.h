/* scenario_syntax.h - the lines and values of a scenario file. Errors do not name the line: the caller adds it. */
#ifndef DLAB_SCENARIO_SYNTAX_H
#define DLAB_SCENARIO_SYNTAX_H

#include "scenario.h"

/* For "%.*s": a user's word, short enough for an error. */
#define QUOTED(word) (word).n > 40 ? 40 : (int)(word).n, (word).s

struct line_reader {
	struct slice rest; /* borrowed */
	int number;        /* of the line on which the last result began */
	int lines_read;
	struct buf line;   /* owned; the last result */
};

/* Reads the next line that is neither blank nor a comment, joined with the lines that continue it. Returns 1, or 0 at
 * the end, or -1 and an error. */
[[nodiscard]] int syntax_next_line(struct line_reader *, struct err *);
/* Removes the next line as it is, without its line break. */
struct slice syntax_take_raw_line(struct line_reader *);
/* Removes a comment from the end: it starts with a # after a blank, outside quotes. */
struct slice syntax_strip_comment(struct slice);
/* Splits "key: value". False if the line has another form. */
bool syntax_key_value(struct slice line, struct slice *key, struct slice *value);
/* "200ms", "1.5 s", "200us", "10ns": up to SCENARIO_TIME_MAX_MS. */
[[nodiscard]] int syntax_duration_ns(struct slice, int64_t *ns, struct err *);
/* The same, in whole milliseconds. */
[[nodiscard]] int syntax_duration(struct slice, int64_t *ms, struct err *);
/* The argument of `go`: a duration, or a whole number of milliseconds without a unit. */
[[nodiscard]] int syntax_go(struct slice, int64_t *ns, struct err *);
/* Splits a command at blanks; quotes and backslashes work as in a shell. The list ends with NULL. NULL and an error. */
char **syntax_words(struct arena *, struct slice, struct err *);
[[nodiscard]] int syntax_condition(struct arena *, struct slice, struct condition *, struct err *);

#endif
