/* csv.h - reads and writes CSV (RFC 4180). */
#ifndef DLAB_CSV_H
#define DLAB_CSV_H

#include "base/json.h"

/* Returns an owned array of rows, each an array of trimmed strings. `text` must be UTF-8.
 * NULL and an error if a quoted field is not closed. */
json_t *csv_parse(const char *text, char separator, struct err *);
/* Appends one field, escaped so that a spreadsheet never evaluates it as a formula. */
void csv_add_field(struct buf *, const char *text);

/* --- csv_table.c: finds the table in a CSV file as spreadsheets save it: in any encoding of encoding.h, with any
 * common separator, and possibly below a title --- */

struct csv_table {
	json_t *rows;   /* owned; csv.h */
	json_t *header; /* owned; maps each recognized field to its column number */
	size_t header_row;
};

/* A heading reduced to its ASCII letters, in lower case, and digits. */
struct csv_heading {
	char s[64];
};

/* A row of a file's table of headings. A field's first heading that the file has names its column. */
struct csv_column {
	const char *field;
	const char *headings; /* as csv_heading gives them, separated by spaces */
};

/* The headings that can name a student, the least ambiguous first. */
#define CSV_STUDENT_COLUMNS \
	{ "student", "studentnumber studentid sid sisuserid idnumber" }, { "student", "username sisloginid mail" }, \
	{ "student", "id" }, { "student", "name fullname studentname" }

/* Adds the columns that a row has to `header`, except for fields that it has already. */
void csv_match_headings(const json_t *row, const struct csv_column *, size_t n, json_t *header);
/* The header is the row, under any separator, in which `read_header` recognizes the most fields. Converts the text to
 * UTF-8 in place. If there is no such row and no other cause, fails with the error `no_header`. */
[[nodiscard]] int csv_table_find(struct buf *text, json_t *(*read_header)(const json_t *row), const char *no_header,
	struct csv_table *, struct err *);
void csv_table_done(struct csv_table *);
/* "" if the row has no such cell, or if it holds only a dash or n/a. */
const char *csv_cell(const json_t *row, size_t column);
struct csv_heading csv_heading(const json_t *row, size_t column);
/* Undoes a spreadsheet's formatting of a whole number: "2.0", "2,00", and any of the thousands `separators`, as in
 * "20,250,001". Returns an owned string; any other text is unchanged. */
json_t *csv_unformat_number(const char *text, const char *separators);
/* A number with a decimal point or comma; NAN for any other text. */
double csv_decimal(const char *text);
/* Like csv_cell, by a field of the header. */
const char *csv_table_get(const struct csv_table *, size_t row, const char *field);
/* False for an empty row, a rule, or a repetition of the header. */
bool csv_table_is_data(const struct csv_table *, size_t row);
/* Whether no field has this column. */
bool csv_table_is_unused(const struct csv_table *, size_t column);
/* Fails if the header lacks this field, and an unused column's heading looks like a misspelling of it. */
[[nodiscard]] int csv_table_check_spelling(const struct csv_table *, const char *field, struct err *);
bool csv_table_has_extra_cells(const struct csv_table *, size_t row);
/* Owned. Assignments have lowercase names, but spreadsheets capitalize what is typed. */
json_t *csv_lowercase(const char *text);
/* Adds one warning that names the columns which have values but no field. `warnings` is an array of strings. */
void csv_table_warn_unused(const struct csv_table *, const char *label, json_t *warnings);

#endif
