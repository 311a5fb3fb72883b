#include "adjustments_file.h"

#include <math.h>
#include <stdlib.h>

#include "base/file_list.h"
#include "base/files.h"
#include "grade/intake/people/identity.h"
#include "csv.h"
#include "records.h"

enum { FILE_BYTES = 16 << 20, POINTS_LIMIT = 1000000 };

#define DIGITS "0123456789"
#define MINUS_SIGN "\u2212"

#define DROPPED "dropped drop"
#define FULL_POINTS "full waived"
#define EXCUSED "excused excuse ex"
#define WHOLE_SCORE "score mark marks grade"
/* Columns that describe the student or sum up the others, even if they hold numbers. */
#define DESCRIPTIONS "student email emailaddress mail login username sisloginid submission id studentid " \
	"studentnumber sid sisuserid idnumber name fullname studentname firstname lastname surname section group team " \
	"grader total sum date no nr"

static const struct csv_column columns[] = {
	{ "student", "student" }, { "student", "email emailaddress" }, { "student", "login submission" },
	CSV_STUDENT_COLUMNS,
	{ "assignment", "assignment lab" }, { "item", "item" }, { "points", "points" }, { "reason", "reason" },
	{ "reason", "comment comments feedback" }, { "reason", "remark remarks" },
};

static json_t *read_header(const json_t *row)
{
	json_t *header = json_object();
	csv_match_headings(row, columns, ARRAY_LEN(columns), header);
	if (json_get(header, "item"))
		csv_match_headings(row, &(struct csv_column){ "points", WHOLE_SCORE }, 1, header);
	if (!json_get(header, "student") || json_array_size(row) < 2)
		json_object_clear(header);
	return header;
}

static const char *skip_sign(const char *text, bool *minus)
{
	size_t n = strncmp(text, MINUS_SIGN, strlen(MINUS_SIGN)) == 0 ? strlen(MINUS_SIGN) : *text == '-';
	*minus = n;
	return text + (n ? n : *text == '+');
}

/* "E+01", as in a spreadsheet's scientific format. */
static bool read_exponent(const char *text, int64_t *exponent)
{
	bool minus;
	const char *digits = skip_sign(text + 1, &minus);
	if ((*text != 'E' && *text != 'e') || !*digits || strlen(digits) > 2 || digits[strspn(digits, DIGITS)])
		return false;
	*exponent = strtol(digits, NULL, 10) * (minus ? -1 : 1);
	return true;
}

/* With a decimal point or comma. They are rounded to two decimals, as all scores are. */
static int read_points(const char *text, json_t *entry, struct err *e)
{
	bool minus;
	const char *digits = skip_sign(text, &minus);
	size_t whole = strspn(digits, DIGITS);
	size_t decimals = digits[whole] == '.' || digits[whole] == ',' ? strspn(digits + whole + 1, DIGITS) : 0;
	const char *rest = digits + whole + (decimals ? decimals + 1 : 0);
	int64_t exponent = 0;
	bool complete = !*rest || read_exponent(rest, &exponent);
	char *number = xasprintf("%s0%.*s.%.*se%d", minus ? "-" : "", (int)whole, digits, (int)decimals,
		decimals ? digits + whole + 1 : "", (int)exponent + 2);
	double points = round(strtod(number, NULL)) / 100 + 0.0; /* not -0 */
	free(number);
	if (!(whole + decimals) || !complete || fabs(points) >= POINTS_LIMIT)
		return err_set(e, "\"%s\" is not a number of points, such as -5 or 17.5", text);
	json_object_set_new(entry, "points", json_real(points));
	if (decimals == 3 && whole && *digits != '0' && !*rest)
		json_object_set_new(entry, "thousands", json_string(text));
	return 0;
}

static int read_value(const char *item, const char *points, json_t *entry, struct err *e)
{
	static const char attempt[] = "attempt ";
	int64_t number = 0;
	if (strncmp(item, attempt, strlen(attempt)) == 0 && slice_int(slice_of(item + strlen(attempt)), &number))
		item = "attempt";
	if (word_in(points, EXCUSED) && *item && !word_in(item, "score " EXCUSED))
		return err_set(e, "an excuse is for the whole assignment, not for the item \"%s\"", item);
	if (word_in(points, EXCUSED) || (word_in(item, EXCUSED) && !*points))
		return json_object_set_new(entry, "item", json_string("excused"));
	json_object_set_new(entry, "item", json_string(*item ? item : "adjustment"));
	if (word_in(points, "withdrawn"))
		return json_object_set_new(entry, "withdrawn", json_true());
	if (word_in(item, "left") && !*points)
		return 0;
	if (word_in(points, DROPPED " " FULL_POINTS) && !word_in(item, "attempt waiver")) {
		json_object_set_new(entry, "regrade", json_string(word_in(points, DROPPED) ? "dropped" : "full"));
		return *item ? 0 : err_set(e, "\"%s\" is for a test; name it in the column \"item\", as in raft/storm", points);
	}
	if (strchr(item, '/'))
		return err_set(e, "the points of a test are \"dropped\", \"full\" or \"withdrawn\"; give partial credit as an "
			"adjustment");
	if (!word_in(item, "attempt waiver"))
		return *points ? read_points(points, entry, e) : err_set(e, "the points are missing");
	if (*points)
		return err_set(e, "the item \"%s\" takes no points", item);
	if (word_in(item, "waiver"))
		return 0;
	return number > 0 ? record_set_int(entry, "attempt", number) :
		err_set(e, "give the attempt's number from --history, as in \"attempt 2\"");
}

/* Adds an entry, and returns it. NULL and an error. A mark needs no comment, but an exception needs its reason. */
static json_t *add_entry(const struct csv_table *t, size_t row, const char *item, const char *points, json_t *entries,
	struct err *e)
{
	const char *student = csv_table_get(t, row, "student"), *reason = csv_table_get(t, row, "reason");
	json_t *name = csv_lowercase(item), *entry = json_pack("{s:I, s:o, s:o, s:s}", "row", (json_int_t)row + 1,
		"student", csv_unformat_number(student, ","), "assignment", csv_lowercase(csv_table_get(t, row, "assignment")),
		"reason", *reason ? reason : NO_REASON);
	item = json_string_value(name);
	const char *slash = strchr(item, '/');
	int rc = *student ? read_value(item, points, entry, e) :
		err_set(e, "the student is missing%s", slash ? "; for the whole class, write \"everyone\"" : "");
	bool needs_reason = json_get(entry, "regrade") ||
		word_in(json_text(entry, "item"), "adjustment waiver attempt");
	if (rc == 0 && !*reason && needs_reason)
		rc = err_set(e, "the reason is missing");
	if (slash && !*json_text(entry, "assignment"))
		json_object_set_new(entry, "assignment", json_stringn(item, (size_t)(slash - item)));
	json_decref(name);
	json_array_append_new(entries, entry);
	return rc == 0 ? entry : NULL;
}

static bool is_unknown(const struct csv_table *t, size_t column)
{
	return csv_table_is_unused(t, column) &&
		!word_in(csv_heading(json_array_get(t->rows, t->header_row), column).s, DESCRIPTIONS);
}

static const char *heading_of(const struct csv_table *t, size_t column)
{
	return csv_cell(json_array_get(t->rows, t->header_row), column);
}

/* --- a row for each item --- */

/* A row with neither points nor a reason is one that the instructor has not filled in yet. */
static int read_item_row(const struct csv_table *t, size_t row, json_t *entries, struct err *e)
{
	const char *points = csv_table_get(t, row, "points"), *item = csv_table_get(t, row, "item");
	if (!*points && !*csv_table_get(t, row, "reason") && !word_in(item, "waiver left " EXCUSED) &&
	    !strpbrk(item, " /"))
		return 0;
	json_t *entry = add_entry(t, row, item, points, entries, e), *cells = json_array_get(t->rows, row);
	if (!entry || json_get(t->header, "item"))
		return entry ? 0 : -1;
	json_t *ignored = json_object();
	for (size_t i = 0; i < json_array_size(cells); i++)
		if (is_unknown(t, i) && *csv_cell(cells, i))
			json_object_set_new_nocheck(ignored, heading_of(t, i), csv_lowercase(csv_cell(cells, i)));
	return json_object_set_new(entry, "ignored", ignored);
}

/* --- a column for each item --- */

static bool has_marks(const struct csv_table *t, size_t column)
{
	for (size_t i = t->header_row + 1; i < json_array_size(t->rows); i++) {
		bool minus;
		const char *cell = skip_sign(csv_cell(json_array_get(t->rows, i), column), &minus);
		if (csv_table_is_data(t, i) && (strspn(cell + (*cell == '.'), DIGITS) || word_in(cell, "withdrawn excused")))
			return true;
	}
	return false;
}

/* "Code style (10)" and "Code style / 10" are the item code-style. Owned. */
static char *item_of(const char *heading)
{
	size_t n = strcspn(heading, "([/");
	while (n && heading[n - 1] == ' ')
		n--;
	char *item = xasprintf("%.*s", (int)n, heading);
	for (char *space; (space = strchr(item, ' '));)
		*space = '-';
	return item;
}

/* Makes a field of each such column, so that it does not count as unused. Returns their numbers; owned. */
static json_t *find_item_columns(struct csv_table *t)
{
	json_t *found = json_array();
	for (size_t i = 0; i < json_array_size(json_array_get(t->rows, t->header_row)); i++) {
		char *item = item_of(heading_of(t, i)), *field = xasprintf("item %zu", i);
		if (is_unknown(t, i) && *item && !word_in(item, DESCRIPTIONS " #") && has_marks(t, i)) {
			json_array_append_new(found, json_integer((json_int_t)i));
			record_set_int(t->header, field, (json_int_t)i);
		}
		free(field);
		free(item);
	}
	return found;
}

static int read_student_row(const struct csv_table *t, size_t row, const json_t *item_columns, json_t *entries,
	struct err *e)
{
	json_t *position;
	list_foreach(item_columns, position) {
		size_t column = (size_t)json_integer_value(position);
		const char *points = csv_cell(json_array_get(t->rows, row), column), *heading = heading_of(t, column);
		if (!*points)
			continue;
		char *item = item_of(heading);
		json_t *entry = add_entry(t, row, word_in(item, WHOLE_SCORE) ? "score" : item, points, entries, e);
		free(item);
		if (!entry)
			return err_wrap(e, "%s", heading);
		record_set_text(entry, "heading", heading);
	}
	return 0;
}

/* --- the file --- */

static bool is_summary(const struct csv_table *t, size_t row)
{
	return word_in(csv_table_get(t, row, "student"), "total average median") && !*csv_table_get(t, row, "reason");
}

static int read_rows(const struct csv_table *t, const json_t *item_columns, json_t *entries, struct err *e)
{
	for (size_t i = t->header_row + 1; i < json_array_size(t->rows); i++) {
		if (!csv_table_is_data(t, i) || is_summary(t, i))
			continue;
		int rc = csv_table_has_extra_cells(t, i) ?
			err_set(e, "it has more cells than the header; put a cell that contains a comma in straight quotes") :
			item_columns ? read_student_row(t, i, item_columns, entries, e) : read_item_row(t, i, entries, e);
		if (rc != 0)
			return err_wrap(e, "row %zu", i + 1);
	}
	return 0;
}

static int parse(struct buf *text, const char *path, json_t *entries, json_t *warnings, struct err *e)
{
	static const char *const fields[] = { "assignment", "item", "points", "reason" };
	struct csv_table t;
	int rc = 0;
	if (csv_table_find(text, read_header, "the first row must name the columns, as in "
	    "\"student,assignment,item,points,reason\" or \"email,score,comment\"", &t, e) != 0)
		return -1;
	for (size_t i = 0; i < ARRAY_LEN(fields) && rc == 0; i++)
		rc = csv_table_check_spelling(&t, fields[i], e);
	json_t *item_columns = json_get(t.header, "item") || json_get(t.header, "points") ? NULL : find_item_columns(&t);
	if (rc == 0 && item_columns && !json_array_size(item_columns))
		rc = err_set(e, "no column has points; head one \"points\", \"score\" or the name of a `manual:` item");
	if (rc == 0)
		rc = read_rows(&t, item_columns, entries, e);
	if (rc == 0 && !json_array_size(entries))
		warning_add(warnings, "%s has no rows that are filled in", path);
	csv_table_warn_unused(&t, path, warnings);
	json_decref(item_columns);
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
