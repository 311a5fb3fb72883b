#include "adjustments_file.h"

#include <stdlib.h>

#include "csv_table.h"
#include "file_list.h"
#include "files.h"

enum { FILE_BYTES = 16 << 20, WHOLE_DIGITS_MAX = 6 };

#define DIGITS "0123456789"
#define MINUS_SIGN "\u2212"

/* A field's first heading that the file has names its column. */
static const struct { const char *field, *headings; } columns[] = {
	{ "student", "student" }, { "student", "email emailaddress" }, { "student", "login submission" },
	{ "assignment", "assignment lab" }, { "item", "item" }, { "points", "points" }, { "reason", "reason" },
};

static json_t *read_header(const json_t *row)
{
	json_t *header = json_object();
	for (size_t k = 0; k < ARRAY_LEN(columns); k++)
		for (size_t i = 0; i < json_array_size(row) && !json_get(header, columns[k].field); i++)
			if (word_in(csv_heading(row, i).s, columns[k].headings))
				json_object_set_new(header, columns[k].field, json_integer((json_int_t)i));
	if (!json_get(header, "student") || !json_get(header, "reason"))
		json_object_clear(header);
	return header;
}

/* With a decimal point or comma. Three decimals could be a thousands separator. */
static int read_points(const char *text, json_t *entry, struct err *e)
{
	size_t minus = strncmp(text, MINUS_SIGN, strlen(MINUS_SIGN)) == 0 ? strlen(MINUS_SIGN) : *text == '-';
	const char *digits = text + (minus ? minus : *text == '+');
	size_t whole = strspn(digits, DIGITS);
	size_t decimals = digits[whole] == '.' || digits[whole] == ',' ? strspn(digits + whole + 1, DIGITS) : 0;
	if (!(whole + decimals) || whole > WHOLE_DIGITS_MAX || decimals > 2 || digits[whole + (decimals ? decimals + 1 : 0)])
		return err_set(e, "\"%s\" is not a number of points with up to two decimals, such as -5 or 17.5", text);
	char *number = xasprintf("%s0%.*s.%s", minus ? "-" : "", (int)whole, digits, decimals ? digits + whole + 1 : "");
	json_object_set_new(entry, "points", json_real(strtod(number, NULL)));
	free(number);
	return 0;
}

static int read_value(const char *item, const char *points, json_t *entry, struct err *e)
{
	static const char attempt[] = "attempt ";
	int64_t number = 0;
	if (strncmp(item, attempt, strlen(attempt)) == 0 && slice_int(slice_of(item + strlen(attempt)), &number))
		item = "attempt";
	json_object_set_new(entry, "item", json_string(*item ? item : "adjustment"));
	if (word_in(points, "withdrawn"))
		return json_object_set_new(entry, "withdrawn", json_true());
	if (!word_in(item, "attempt waiver"))
		return *points ? read_points(points, entry, e) : err_set(e, "the points are missing");
	if (*points)
		return err_set(e, "the item \"%s\" takes no points", item);
	if (word_in(item, "waiver"))
		return 0;
	return number > 0 ? json_object_set_new(entry, "attempt", json_integer(number)) :
		err_set(e, "give the attempt's number from --history, as in \"attempt 2\"");
}

/* A row with neither points nor a reason is one that the instructor has not filled in yet. */
static int read_row(const struct csv_table *t, size_t row, json_t *entries, struct err *e)
{
	const char *student = csv_table_get(t, row, "student"), *reason = csv_table_get(t, row, "reason");
	const char *points = csv_table_get(t, row, "points"), *item = csv_table_get(t, row, "item");
	if (csv_table_has_extra_cells(t, row))
		return err_set(e, "it has more cells than the header; put a cell that contains a comma in straight quotes");
	if (!*points && !*reason && !word_in(item, "waiver") && !strchr(item, ' '))
		return 0;
	if (!*student || !*reason)
		return err_set(e, "the %s is missing", *student ? "reason" : "student");
	json_t *name = csv_lowercase(item), *entry = json_pack("{s:I, s:o, s:o, s:s}", "row", (json_int_t)row + 1,
		"student", csv_unformat_number(student, ","), "assignment", csv_lowercase(csv_table_get(t, row, "assignment")),
		"reason", reason);
	int rc = read_value(json_string_value(name), points, entry, e);
	json_decref(name);
	json_array_append_new(entries, entry);
	return rc;
}

static int parse(struct buf *text, const char *path, json_t *entries, json_t *warnings, struct err *e)
{
	struct csv_table t;
	int rc = 0;
	if (csv_table_find(text, read_header, "the first row must name the columns, as in "
	    "\"student,assignment,item,points,reason\"", &t, e) != 0)
		return -1;
	for (size_t i = t.header_row + 1; i < json_array_size(t.rows) && rc == 0; i++)
		if (csv_table_is_data(&t, i) && read_row(&t, i, entries, e) != 0)
			rc = err_wrap(e, "row %zu", i + 1);
	csv_table_warn_unused(&t, path, warnings);
	csv_table_done(&t);
	return rc;
}

json_t *adjustments_file_read(const char *path, json_t *warnings, struct err *e)
{
	struct buf text = BUF_EMPTY;
	json_t *entries = json_array();
	int rc = file_read(path, FILE_BYTES, &text, e);
	if (rc == 0 && parse(&text, path, entries, warnings, e) != 0)
		rc = err_wrap(e, "%s", path);
	buf_done(&text);
	if (rc == 0)
		return entries;
	json_decref(entries);
	return NULL;
}
