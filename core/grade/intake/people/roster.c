#include "roster.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/files.h"
#include "grade/intake/csv.h"
#include "grade/intake/moodle_worksheet.h"
#include "grade/intake/records.h"
#include "identity.h"
#include "person_name.h"

enum { ROSTER_BYTES = 16 << 20 };
#define DIGITS "0123456789"

/* Headings are compared by their letters and digits only. */
static const struct { const char *field, *headings; } columns[] = {
	{ "name", "student name fullname studentname" },
	{ "profile", "name" },
	{ "first", "firstname givenname" },
	{ "last", "lastname surname familyname" },
	{ "id", "id" },
	{ "identifier", "identifier rosteridentifier" },
	{ "number", "sisuserid idnumber sid studentid studentnumber" },
	{ "login", "sisloginid login loginid username" },
	{ "email", "email emailaddress" },
	{ "github", "githubusername github" },
	{ "section", "section" },
	{ "group", "group groupname" },
	{ "modified", "lastmodifiedgrade" },
	{ "submitted", "lastmodifiedsubmission" },
	{ "status", "status" },
	{ "due", "duedate" },
	{ "cutoff", "cutoffdate" },
	{ "grade", "grade" },
	{ "maximum", "maximumgrade" },
	{ "sis", "sisuserid sisloginid" },
};

/* Every worksheet of Moodle has this column. It is not stored. */
static const struct csv_column changeable = { "changeable", "gradecanbechanged" };

static bool has_id(const json_t *person)
{
	static const char *const fields[] = { "id", "identifier", "number", "login", "email", "github" };
	for (size_t i = 0; i < ARRAY_LEN(fields); i++)
		if (json_get(person, fields[i]))
			return true;
	return false;
}

static void add_column(json_t *header, const char *field, size_t column)
{
	if (field && !json_get(header, field))
		json_object_set_new(header, field, json_integer((json_int_t)column));
}

/* Maps each recognized field to its column number; owned. Empty without an ID. */
static json_t *read_header(const json_t *row)
{
	json_t *header = json_object();
	for (size_t i = 0; i < json_array_size(row); i++)
		for (size_t k = 0; k < ARRAY_LEN(columns); k++)
			if (word_in(csv_heading(row, i).s, columns[k].headings))
				add_column(header, columns[k].field, i);
	for (size_t i = 0; i < json_array_size(row); i++)
		add_column(header, moodle_translated_field(csv_cell(row, i)), i);
	if (!has_id(header))
		json_object_clear(header);
	/* In GitHub Classroom's roster, "name" is whatever the student put into a GitHub profile. */
	if (!json_get(header, "identifier") || !json_get(header, "github"))
		json_object_del(header, "profile");
	else if (json_equal(json_get(header, "name"), json_get(header, "profile")))
		json_object_del(header, "name");
	return header;
}

static bool has_participants(const struct csv_table *t, const char *field)
{
	for (size_t i = t->header_row + 1; i < json_array_size(t->rows); i++)
		if (moodle_participant(csv_table_get(t, i, field)))
			return true;
	return false;
}

static void drop_if_translated(const struct csv_table *t, const char *field)
{
	if (moodle_translated_field(csv_table_get(t, t->header_row, field)))
		json_object_del(t->header, field);
}

/* Some headings have a known meaning only in Moodle's worksheet. */
static void settle_worksheet_columns(const struct csv_table *t)
{
	static const char *const fields[] = { "status", "due", "cutoff", "grade" };
	if (has_participants(t, "id")) { /* in German */
		json_object_set(t->header, "identifier", json_get(t->header, "id"));
		json_object_del(t->header, "id");
	}
	if (!json_get(t->header, "cutoff")) /* then a heading such as "Date limite" could mean either */
		drop_if_translated(t, "due");
	if (has_participants(t, "identifier")) {
		if (!json_get(t->header, "name") && !json_get(t->header, "last")) /* in Italian */
			json_object_set(t->header, "name", json_get(t->header, "first"));
		return;
	}
	drop_if_translated(t, "group");
	for (size_t i = 0; i < ARRAY_LEN(fields); i++)
		json_object_del(t->header, fields[i]);
}

/* Spreadsheets treat IDs as numbers. "12345.0" can be restored, but "1.23E+11" has lost digits. */
static int restore_number(json_t *person, const char *field, bool digits_only, struct err *e)
{
	if (json_get(person, field)) /* dots or spaces may be part of a student number */
		json_object_set_new(person, field, csv_unformat_number(person_get(person, field), digits_only ? ",. '" : ","));
	const char *text = person_get(person, field), *rest = text + strspn(text, DIGITS);
	if (*rest && (digits_only || (rest > text && !strchr(rest, '@') && strcasestr(rest, "E+"))))
		return err_set(e, "\"%s\" is not a valid ID. If a spreadsheet reformatted it, export the file again", text);
	return 0;
}

/* The field that an identifier of the instructor's choice probably is. */
static const char *meaning_of(const char *identifier)
{
	if (strchr(identifier, '@'))
		return "email";
	for (const char *c = identifier; *c; c++)
		if (*c == ' ' || *c == ',' || (unsigned char)*c > 0x7f)
			return "name";
	return identifier[strspn(identifier, DIGITS)] ? "login" : "number";
}

static int interpret(json_t *person, const json_t *header, struct err *e)
{
	if (restore_number(person, "identifier", false, e) != 0)
		return -1;
	const char *identifier = person_get(person, "identifier"), *meaning = meaning_of(identifier);
	/* Outside Canvas's export, "ID" is a student number. Sent as a Canvas ID, it could grade the wrong person. */
	bool canvas = json_get(header, "sis") || (json_get(header, "section") && !json_get(header, "email"));
	const char *id = canvas ? "canvas_id" : "number";
	if (!json_get(person, id))
		person_set(person, id, person_get(person, "id"));
	if (moodle_participant(identifier))
		person_set(person, "moodle_id", moodle_participant(identifier));
	else if (!json_get(person, meaning))
		person_set(person, meaning, identifier);
	if (!json_get(person, "name") && json_get(person, "last"))
		json_object_set_new(person,
			"name", json_sprintf("%s %s", person_get(person, "first"), person_get(person, "last")));
	return restore_number(person, "canvas_id", true, e) == 0 ? restore_number(person, "number", false, e) : -1;
}

/* Adds the person to the set `seen`. */
static bool is_new(json_t *seen, const json_t *person)
{
	struct buf key = BUF_EMPTY;
	size_t before = json_object_size(seen);
	json_print(&key, person);
	keys_add(seen, buf_cstr(&key));
	buf_done(&key);
	return json_object_size(seen) > before;
}

/* csv_cell takes N/A for an empty cell. */
static bool is_not_assigned(const struct csv_table *t, size_t row, const json_t *column)
{
	const json_t *cell = json_array_get(json_array_get(t->rows, row), (size_t)json_integer_value(column));
	return json_is_string(cell) && strcasecmp(json_string_value(cell), "N/A") == 0;
}

/* In Canvas's gradebook, it follows the header or a row of posting policies. Otherwise there is no such row. */
static size_t points_row(const struct csv_table *t)
{
	for (size_t row = t->header_row + 1; row <= t->header_row + 2; row++)
		if (strstr(csv_cell(json_array_get(t->rows, row), 0), "Points Possible"))
			return row;
	return SIZE_MAX;
}

/* A spreadsheet's error is no ID or name. But where it hides a date or a grade, that is unreadable, and not absent. */
static void read_cells(const struct csv_table *t, size_t row, json_t *person)
{
	static const char *const always_filled[] = { "status", "maximum" };
	const char *field;
	json_t *column;
	json_object_foreach(t->header, field, column) {
		const char *cell = csv_table_get(t, starts_with(field, ROSTER_MAXIMUM) ? points_row(t) : row, field);
		if (strchr(field, ' '))
			json_object_set_new(person, field, json_string(is_not_assigned(t, row, column) ? "N/A" : cell));
		else if (!word_in(cell, "#N/A #REF! #VALUE! #NAME?") || word_in(field, "submitted status due cutoff grade"))
			person_set(person, field, cell);
	}
	bool is_whole_worksheet = json_get(t->header, "submitted") && json_get(t->header, "changeable");
	for (size_t i = 0; is_whole_worksheet && i < ARRAY_LEN(always_filled); i++)
		if (!json_get(person, always_filled[i]))
			person_set(person, always_filled[i], "(missing)");
	if (is_whole_worksheet && !json_get(t->header, "grade"))
		person_set(person, "grade", "(missing)");
	json_object_del(person, "changeable");
}

/* Skips rows without an ID, such as "Points Possible", and repeated rows. */
static int read_people(const struct csv_table *t, json_t *people, struct err *e)
{
	json_t *seen = json_object();
	int rc = 0;
	for (size_t i = t->header_row + 1; i < json_array_size(t->rows) && rc == 0; i++) {
		json_t *person = json_object();
		read_cells(t, i, person);
		bool summary = word_in(csv_cell(json_array_get(t->rows, i), 0), "total totals sum average mean");
		if (has_id(person) && !summary && csv_table_is_data(t, i)) {
			if (interpret(person, t->header, e) != 0)
				rc = err_wrap(e, "row %zu", i + 1);
			else if (is_new(seen, person))
				json_array_append(people, person);
		}
		json_decref(person);
	}
	json_decref(seen);
	return rc == 0 && !json_array_size(people) ? err_set(e, "there are no students below the header row") : rc;
}

static void warn_of_locked_grades(const struct csv_table *t, const char *path, json_t *warnings)
{
	for (size_t i = t->header_row + 1; i < json_array_size(t->rows); i++)
		if (strcmp(csv_table_get(t, i, "changeable"), "No") == 0)
			warning_add(warnings, "%s: Moodle will skip the score of %s, whose grade is locked or overridden there",
				path, csv_table_get(t, i, *csv_table_get(t, i, "name") ? "name" : "identifier"));
}

static bool is_same_text(const char *a, const char *b)
{
	return strcasecmp(a, b) == 0;
}

/* Canvas heads an assignment's column "TITLE (ID)". Owned; NULL for any other heading. */
static char *title_of_column(const char *heading)
{
	static const char *const brackets[][2] = { { "(", ")" }, { "\uff08", "\uff09" } };
	for (size_t i = 0; i < ARRAY_LEN(brackets); i++)
		for (const char *open = heading; (open = strstr(open, brackets[i][0])); open++) {
			const char *id = open + strlen(brackets[i][0]), *end = id + strspn(id, DIGITS);
			if (open > heading && end > id && strcmp(end, brackets[i][1]) == 0)
				return xasprintf("%.*s", (int)(open - heading) - (open[-1] == ' '), heading);
		}
	return NULL;
}

/* Canvas's import takes either the whole heading or the title. */
static void find_score_column(const struct csv_table *t, const char *field, const char *wanted,
	bool (*same)(const char *, const char *))
{
	const json_t *row = json_array_get(t->rows, t->header_row);
	for (size_t i = 0; wanted && i < json_array_size(row); i++) {
		const char *heading = csv_cell(row, i);
		char *title = title_of_column(heading);
		if (title && (same(heading, wanted) || same(title, wanted)))
			add_column(t->header, field, i);
		free(title);
	}
}

/* The first match counts, so an exact one comes before a similar one. */
static void find_score_columns(const struct csv_table *t, const struct roster_score *scores)
{
	for (; scores->name; scores++) {
		char *maximum = xasprintf(ROSTER_MAXIMUM ROSTER_SCORE "%s", scores->name);
		const char *field = maximum + strlen(ROSTER_MAXIMUM);
		find_score_column(t, field, scores->name, is_same_text);
		find_score_column(t, field, scores->title, is_same_text);
		find_score_column(t, field, scores->title, same_title);
		find_score_column(t, field, scores->name, same_title);
		json_object_set(t->header, maximum, json_get(t->header, field));
		free(maximum);
	}
}

static int parse(struct buf *text, const char *path, const struct roster_score *scores, json_t *people,
	json_t *warnings, struct err *e)
{
	struct csv_table t;
	if (csv_table_find(text, read_header, "cannot find a header row with an ID column (ID, SIS Login ID, Identifier, "
	    "ID number, Email address, SID or username). Export the file with English headings", &t, e) != 0)
		return -1;
	settle_worksheet_columns(&t);
	csv_match_headings(json_array_get(t.rows, t.header_row), &changeable, 1, t.header);
	find_score_columns(&t, scores);
	int rc = read_people(&t, people, e);
	if (rc == 0) {
		moodle_worksheet_interpret(people);
		warn_of_locked_grades(&t, path, warnings);
		char *label = xasprintf(NOTICE "%s", path); /* a platform's export always has other columns */
		csv_table_warn_unused(&t, label, warnings);
		free(label);
	}
	csv_table_done(&t);
	return rc;
}

json_t *roster_read(const char *path, const struct roster_score *scores, json_t *warnings, struct err *e)
{
	struct buf text = BUF_EMPTY;
	json_t *people = json_array();
	int rc = file_read(path, ROSTER_BYTES, &text, e);
	if (rc == 0 && parse(&text, path, scores, people, warnings, e) != 0)
		rc = err_wrap(e, "%s", path);
	buf_done(&text);
	if (rc == 0)
		return people;
	json_decref(people);
	return NULL;
}
