/* lab_file.h - the parts of the reader of lab.txt. */
#ifndef DLAB_LAB_FILE_H
#define DLAB_LAB_FILE_H

#include "judge/lab/lab.h"

struct folder_lab;

/* --- lab_sections.c: lab.txt as sections of `key: value` lines, before the values are interpreted --- */
enum lab_section_kind { SECTION_LAB, SECTION_NODE, SECTION_REQUEST, SECTION_PART, SECTION_TEST };

struct lab_entry {
	const char *key;
	struct slice value; /* not empty, and followed by a NUL */
	int line;
	struct lab_entry *next;
};

struct lab_section {
	enum lab_section_kind kind;
	const char *path;
	struct lab_entry *head;    /* the line that opens the section; the others follow it */
	const struct lab_section *part; /* of a test: the part above it, which has its defaults */
	struct lab_section *next;
};

/* Checks that each key is known, in its place and not repeated. The first section is the lab's. NULL and an error. */
const struct lab_section *lab_sections_parse(struct arena *, const char *path, struct slice text, struct err *);
/* The first line with that key, from the section or else from its part; or NULL. */
const struct lab_entry *lab_section_get(const struct lab_section *, const char *key);
/* The next line with the same key; or NULL. */
const struct lab_entry *lab_entry_again(const struct lab_entry *);
/* Both give "PATH:LINE: text" and return -1. The second keeps the error's text. */
int lab_error(const struct lab_section *, const struct lab_entry *, struct err *, const char *fmt, ...)
	PRINTF_LIKE(4, 5);
[[nodiscard]] int lab_locate(const struct lab_section *, const struct lab_entry *, struct err *);

/* These leave *out unchanged if the section lacks the key. */
[[nodiscard]]
int lab_section_number(const struct lab_section *, const char *key, int64_t least, int64_t most, int64_t *out,
	struct err *);
[[nodiscard]]
int lab_section_duration(const struct lab_section *, const char *key, int64_t most_ms, int64_t *out, struct err *);
/* The index of the value in a list of words, which ends with NULL. */
[[nodiscard]]
int lab_section_choice(const struct lab_section *, const char *key, const char *const *words, int *out, struct err *);
/* Takes the next word off a list that is separated by blanks or commas. False at its end. */
bool lab_list_next(struct slice *list, struct slice *word);

/* --- lab_test_settings.c: a `test:` section of lab.txt as a struct test --- */
/* Sets everything but the test's id, title and part. The id is set already, because `storm` has other defaults. */
[[nodiscard]] int lab_test_settings_read(struct test *, struct folder_lab *, const struct lab_section *, struct err *);

/* --- schedule_syntax.c: checks the fault schedule of a test in lab.txt, which weather.h reads only when the test
 * runs. `names` are the nodes' own (node_names.h), or NULL --- */

/* Appends the clauses to the test's schedule, and gives the test the disks that they need.
 * The test's cluster size is set. The error does not name the line. */
[[nodiscard]] int schedule_append(struct test *, const char *names, struct arena *, struct slice text, struct err *);
/* True if a clause can affect nothing, but is accepted because earlier releases did. The error describes the first. */
bool schedule_has_warning(const struct test *, const char *names, struct err *);
/* The kinds of faults (FAULT_BIT) that the test's schedule names. */
unsigned schedule_fault_kinds(const struct test *, const char *names);

/* --- request_meaning.c: the lines of lab.txt that say what a request means: effect, visitors, node and
 * not-leader --- */

/* Completes a row whose request and errors have been read. The row borrows from the section. Errors name the line. */
[[nodiscard]] int request_meaning_read(struct call *, struct folder_lab *, const struct lab_section *, struct err *);

/* --- request_table.c: the rows of a lab's request table as lab.txt writes them, and requests checked against the
 * table. Errors do not name the line: the caller adds it --- */

/* "put {key: text, value: int} -> put_ok". Sets `ask` and `answer` in the exact form that calls.h reads. */
[[nodiscard]] int request_row_parse(struct call *, struct arena *, struct slice text, struct err *);
/* "11 sold out". Appends it to the row's errors. */
[[nodiscard]] int request_row_add_error(struct call *, struct arena *, struct slice text, struct err *);
/* Appends the request as one line of JSON, if it fits a row of the lab's table. */
[[nodiscard]] int request_print(struct buf *, const struct lab *, const json_t *request, struct err *);

#endif
