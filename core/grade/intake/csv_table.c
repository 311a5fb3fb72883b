
#include <ctype.h>
#include <math.h>
#include <stdlib.h>

#include "base/encoding.h"
#include "base/file_list.h"
#include "base/text_match.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/person_name.h"
#include "csv.h"
#include "records.h"

enum { HEADER_ROWS = 30, LONG_HEADING = 8 };
#define DIGITS "0123456789"

int csv_table_find(struct buf *text, json_t *(*read_header)(const json_t *row), const char *no_header,
	struct csv_table *best, struct err *e)
{
	*best = (struct csv_table){ 0 };
	encoding_to_utf8(text);
	if (strlen(buf_cstr(text)) != text->n)
		return err_set(e, "this is not a text file; save it as CSV");
	err_set(e, "%s", text->n ? no_header : "the file is empty");
	for (const char *separator = ",;\t|"; *separator; separator++) {
		json_t *rows = csv_parse(buf_cstr(text), *separator, e);
		for (size_t i = 0; i < json_array_size(rows) && i < HEADER_ROWS; i++) {
			json_t *header = read_header(json_array_get(rows, i));
			if (json_object_size(header) > json_object_size(best->header)) {
				csv_table_done(best);
				*best = (struct csv_table){ json_incref(rows), json_incref(header), i };
			}
			json_decref(header);
		}
		json_decref(rows);
	}
	return best->header ? 0 : -1;
}

void csv_table_done(struct csv_table *t)
{
	json_decref(t->rows);
	json_decref(t->header);
}

/* A leading apostrophe marks a cell as text. */
const char *csv_cell(const json_t *row, size_t column)
{
	const char *text = list_text(row, column);
	text = !text ? "" : text + (*text == '\'');
	return word_in(text, "- n/a") ? "" : text;
}

struct csv_heading csv_heading(const json_t *row, size_t column)
{
	struct csv_heading heading = { "" };
	size_t n = 0;
	for (const char *c = csv_cell(row, column); *c && n + 1 < sizeof heading.s; c++)
		if (isalnum((unsigned char)*c))
			heading.s[n++] = (char)tolower((unsigned char)*c);
	return heading;
}

void csv_match_headings(const json_t *row, const struct csv_column *columns, size_t n, json_t *header)
{
	for (const struct csv_column *c = columns; c < columns + n; c++)
		for (size_t i = 0; i < json_array_size(row) && !json_get(header, c->field); i++)
			if (word_in(csv_heading(row, i).s, c->headings))
				record_set_int(header, c->field, (json_int_t)i);
}

json_t *csv_unformat_number(const char *text, const char *separators)
{
	size_t n = strspn(text, DIGITS);
	const char *rest = text + n;
	struct buf digits = BUF_EMPTY;
	buf_add(&digits, text, n);
	for (; n <= 3 && *rest && strchr(separators, *rest) && strspn(rest + 1, DIGITS) == 3; rest += 4)
		buf_add(&digits, rest + 1, 3);
	json_t *result = json_string_nocheck(n && (!*rest || word_in(rest, ".0 ,0 .00 ,00")) ? buf_cstr(&digits) : text);
	buf_done(&digits);
	return result;
}

double csv_decimal(const char *text)
{
	char *copy = xstrdup(text), *comma = strchr(copy, ','), *end;
	if (comma)
		*comma = '.';
	double number = strtod(copy, &end);
	bool valid = end > copy && !*end;
	free(copy);
	return valid ? number : (double)NAN;
}

const char *csv_table_get(const struct csv_table *t, size_t row, const char *field)
{
	return csv_cell(json_array_get(t->rows, row), (size_t)json_get_int(t->header, field, -1));
}

bool csv_table_is_data(const struct csv_table *t, size_t index)
{
	const json_t *row = json_array_get(t->rows, index);
	bool has_words = false;
	for (size_t i = 0; i < json_array_size(row) && !has_words; i++)
		has_words = name_hash(csv_cell(row, i)) != 0;
	return has_words && !json_equal(row, json_array_get(t->rows, t->header_row));
}

/* For each of the first `n` columns, whether it has values but no field; owned. */
static bool *find_unused(const struct csv_table *t, size_t n)
{
	bool *unused = xcalloc(n + 1, sizeof *unused);
	for (size_t i = t->header_row + 1; i < json_array_size(t->rows); i++) {
		const json_t *row = csv_table_is_data(t, i) ? json_array_get(t->rows, i) : NULL;
		for (size_t k = 0; k < json_array_size(row); k++)
			unused[k] |= *csv_cell(row, k) != '\0';
	}
	for (size_t k = 0; k < n; k++)
		unused[k] &= csv_table_is_unused(t, k);
	return unused;
}

void csv_table_warn_unused(const struct csv_table *t, const char *label, json_t *warnings)
{
	size_t width = 0, count = 0;
	json_t *row;
	list_foreach(t->rows, row)
		if (json_array_size(row) > width)
			width = json_array_size(row);
	bool *unused = find_unused(t, width);
	struct buf names = BUF_EMPTY;
	for (size_t i = 0; i < width; i++) {
		const char *heading = csv_cell(json_array_get(t->rows, t->header_row), i);
		if (unused[i] && *heading)
			buf_printf(&names, "%s\"%s\"", count++ ? ", " : "", heading);
		else if (unused[i])
			buf_printf(&names, "%s%zu (no heading)", count++ ? ", " : "", i + 1);
	}
	if (count)
		warning_add(warnings, "%s: ignored the column%s %s", label, count == 1 ? "" : "s", buf_cstr(&names));
	buf_done(&names);
	free(unused);
}

bool csv_table_is_unused(const struct csv_table *t, size_t column)
{
	for (void *i = json_object_iter(t->header); i; i = json_object_iter_next(t->header, i))
		if (json_integer_value(json_object_iter_value(i)) == (json_int_t)column)
			return false;
	return true;
}

int csv_table_check_spelling(const struct csv_table *t, const char *field, struct err *e)
{
	const json_t *row = json_array_get(t->rows, t->header_row);
	size_t edits = strlen(field) >= LONG_HEADING ? 2 : 1;
	for (size_t i = 0; i < json_array_size(row) && !json_get(t->header, field); i++)
		if (csv_table_is_unused(t, i) && edit_distance(csv_heading(row, i).s, field) <= edits)
			return err_set(e, "the heading \"%s\" is unknown; did you mean \"%s\"?", csv_cell(row, i), field);
	return 0;
}

bool csv_table_has_extra_cells(const struct csv_table *t, size_t row)
{
	const json_t *cells = json_array_get(t->rows, row);
	for (size_t i = json_array_size(json_array_get(t->rows, t->header_row)); i < json_array_size(cells); i++)
		if (*csv_cell(cells, i))
			return true;
	return false;
}

json_t *csv_lowercase(const char *text)
{
	char *copy = xstrdup(text);
	for (char *c = copy; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	json_t *result = json_string_nocheck(copy);
	free(copy);
	return result;
}
