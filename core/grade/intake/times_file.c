
#include <stdlib.h>

#include "base/files.h"
#include "csv.h"
#include "timestamp.h"

enum { TIMES_BYTES = 16 << 20, DAYS_MAX = 10000 };

static const struct csv_column columns[] = {
	{ "student", "student" }, { "student", "submission" }, { "student", "email" }, { "student", "login" },
	{ "student", "name" }, { "student", "emailaddress" }, CSV_STUDENT_COLUMNS, { "submitted", "submitted" },
	{ "submitted", "submissiontime" }, { "days", "days" }, { "assignment", "assignment" },
};
/* Beside one of the above, these could mean something else, such as when an extension was granted. */
static const struct csv_column other_columns[] = {
	{ "submitted", "submittedat submittedon timesubmitted timestamp" }, { "submitted", "time" },
	{ "date", "date submissiondate datesubmitted" }, { "days", "dayslate latedays" },
};

static bool has_times(const json_t *header)
{
	return json_get(header, "submitted") || json_get(header, "date") || json_get(header, "days");
}

static json_t *read_header(const json_t *row)
{
	json_t *header = json_object();
	csv_match_headings(row, columns, ARRAY_LEN(columns), header);
	if (!has_times(header))
		csv_match_headings(row, other_columns, ARRAY_LEN(other_columns), header);
	if (!json_get(header, "student") || !has_times(header))
		json_object_clear(header);
	return header;
}

/* The date and the time of day may have a column each. Owned. */
static char *time_of(const struct csv_table *t, size_t row)
{
	const char *date = csv_table_get(t, row, "date"), *time = csv_table_get(t, row, "submitted");
	return xasprintf("%s%s%s", date, *date && *time ? " " : "", time);
}

static json_t *read_days(const char *text, struct err *e)
{
	int64_t days = 0;
	json_t *digits = csv_unformat_number(text, "");
	bool whole = slice_int(slice_of(json_string_value(digits)), &days);
	json_decref(digits);
	if (whole && days >= 0 && days <= DAYS_MAX)
		return json_integer(days);
	err_set(e, "\"%s\" is not a whole number of days from 0 to %d", text, DAYS_MAX);
	return NULL;
}

/* A row with neither a time nor days says nothing. Gradescope writes one for a student who did not submit. */
static int read_row(const struct csv_table *t, size_t row, const char *time, unsigned orders, json_t *entries,
	struct err *e)
{
	const char *student = csv_table_get(t, row, "student");
	const char *days = csv_table_get(t, row, "days");
	if (csv_table_has_extra_cells(t, row))
		return err_set(e, "it has more cells than the header; put a cell that contains a comma in straight quotes");
	if (!*time && !*days)
		return 0;
	if (!*student)
		return err_set(e, "the student is missing");
	if (*time && *days)
		return err_set(e, "give either a time or a number of days, not both");
	json_t *value = *time ? timestamp_to_iso(time, orders, e) : read_days(days, e);
	if (!value)
		return -1;
	json_array_append_new(entries, json_pack("{s:I, s:o, s:o, s:o}", "row", (json_int_t)row + 1,
		"student", csv_unformat_number(student, ","), "assignment", csv_lowercase(csv_table_get(t, row, "assignment")),
		*time ? "submitted" : "days", value));
	return 0;
}

static json_t *read_rows(const struct csv_table *t, struct err *e)
{
	json_t *entries = json_array();
	unsigned orders = 0;
	int rc = csv_table_check_spelling(t, "assignment", e) || csv_table_check_spelling(t, "submitted", e);
	for (size_t i = t->header_row + 1; i < json_array_size(t->rows); i++)
		orders |= timestamp_order(csv_table_get(t, i, json_get(t->header, "date") ? "date" : "submitted"));
	for (size_t i = t->header_row + 1; i < json_array_size(t->rows) && rc == 0; i++) {
		char *time = time_of(t, i);
		if (csv_table_is_data(t, i) && read_row(t, i, time, orders, entries, e) != 0)
			rc = err_wrap(e, "row %zu", i + 1);
		free(time);
	}
	if (rc == 0)
		return entries;
	json_decref(entries);
	return NULL;
}

json_t *times_file_parse(struct buf *text, const char *path, json_t *warnings, struct err *e)
{
	struct csv_table t;
	if (csv_table_find(text, read_header,
	    "the first row must name the columns, as in \"student,submitted\" or \"student,days\"", &t, e) != 0)
		return NULL;
	json_t *entries = read_rows(&t, e);
	csv_table_warn_unused(&t, path, warnings);
	csv_table_done(&t);
	return entries;
}

json_t *times_file_read(const char *path, json_t *warnings, struct err *e)
{
	struct buf text = BUF_EMPTY;
	json_t *entries = NULL;
	if (file_read(path, TIMES_BYTES, &text, e) == 0 && !(entries = times_file_parse(&text, path, warnings, e)))
		err_wrap(e, "%s", path);
	buf_done(&text);
	return entries;
}
