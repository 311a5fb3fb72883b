#include "times_file.h"

#include <strings.h>

#include "csv_table.h"
#include "files.h"
#include "timestamp.h"

enum { TIMES_BYTES = 16 << 20, DAYS_MAX = 10000 };

/* A field's first heading that the file has names its column. */
static const struct { const char *field, *heading; } columns[] = {
	{ "student", "student" }, { "student", "submission" }, { "student", "email" }, { "student", "login" },
	{ "student", "name" }, { "student", "emailaddress" }, { "submitted", "submitted" },
	{ "submitted", "submissiontime" }, { "days", "days" }, { "assignment", "assignment" },
};

static json_t *read_header(const json_t *row)
{
	json_t *header = json_object();
	for (size_t k = 0; k < ARRAY_LEN(columns); k++)
		for (size_t i = 0; i < json_array_size(row) && !json_get(header, columns[k].field); i++)
			if (strcasecmp(csv_heading(row, i).s, columns[k].heading) == 0)
				json_object_set_new(header, columns[k].field, json_integer((json_int_t)i));
	if (!json_get(header, "student") || (!json_get(header, "submitted") && !json_get(header, "days")))
		json_object_clear(header);
	return header;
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
static int read_row(const struct csv_table *t, size_t row, unsigned orders, json_t *entries, struct err *e)
{
	const char *student = csv_table_get(t, row, "student");
	const char *time = csv_table_get(t, row, "submitted"), *days = csv_table_get(t, row, "days");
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
	for (size_t i = t->header_row + 1; i < json_array_size(t->rows); i++)
		orders |= timestamp_order(csv_table_get(t, i, "submitted"));
	for (size_t i = t->header_row + 1; i < json_array_size(t->rows); i++)
		if (csv_table_is_data(t, i) && read_row(t, i, orders, entries, e) != 0) {
			err_wrap(e, "row %zu", i + 1);
			json_decref(entries);
			return NULL;
		}
	return entries;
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
