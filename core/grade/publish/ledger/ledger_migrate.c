
#include <stdlib.h>

#include "base/files.h"
#include "grade/intake/csv.h"
#include "grade/intake/moodle_worksheet.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/score/grade_runs.h"
#include "grade/score/lateness.h"
#include "ledger_replay.h"

enum { TABLE_BYTES = 64 << 20 };

/* Without the apostrophe that keeps a spreadsheet from evaluating it. */
static const char *cell_at(const json_t *rows, size_t row, size_t column)
{
	const char *text = list_text(json_array_get(rows, row), column);
	return text ? text + (*text == '\'') : "";
}

/* Maps each submission in grades.csv to its cells by heading; owned. Empty if there is no such table. */
static json_t *read_table(const struct ledger *l)
{
	struct buf text = BUF_EMPTY;
	char *path = xasprintf("%s/grades.csv", l->folder);
	bool found = file_read(path, TABLE_BYTES, &text, IGNORED_ERROR) == 0 && slice_utf8(buf_as_slice(&text));
	json_t *rows = found ? csv_parse(buf_cstr(&text), ',', IGNORED_ERROR) : NULL, *table = json_object();
	for (size_t i = 1; i < json_array_size(rows); i++) {
		json_t *row = json_object();
		for (size_t k = 1; *cell_at(rows, 0, k); k++)
			json_object_set_new(row, cell_at(rows, 0, k), json_string(cell_at(rows, i, k)));
		json_object_set_new(table, cell_at(rows, i, 0), row);
	}
	json_decref(rows);
	buf_done(&text);
	free(path);
	return table;
}

static void split_cell(json_t *people, const char *field, const char *cell)
{
	for (size_t i = 0; *cell; i++) {
		size_t n = strcspn(cell, ";");
		if (i == json_array_size(people))
			json_array_append_new(people, json_object());
		if (n)
			json_object_set_new(json_array_get(people, i), field, json_stringn(cell, n));
		cell += n + (cell[n] == ';');
		cell += *cell == ' ';
	}
}

/* The roster was not stored, but the table has what it said about each submitter. Owned; NULL if it has no IDs. */
static json_t *people_in_row(const json_t *row, const json_t *identity)
{
	static const char *const columns[][2] = { { "identifier", "identifier" }, { "name", "name" },
		{ "student_number", "number" }, { "login", "login" }, { "email", "email" } };
	json_t *people = json_array(), *person;
	for (size_t k = 0; k < ARRAY_LEN(columns); k++)
		split_cell(people, columns[k][1], person_get(row, columns[k][0]));
	bool complete = json_array_size(people) >= json_array_size(json_get(identity, "people"));
	for (size_t i = 0; (person = json_array_get(people, i)); i++) {
		complete &= json_get(person, "number") || json_get(person, "login") || json_get(person, "email");
		person_set(person, "moodle_id", moodle_participant(person_get(person, "identifier")));
		if (json_array_size(people) == json_array_size(json_get(identity, "people")))
			json_object_update_missing(person, identity_person(identity, i));
		person_set(person, "alias", person_get(person, "folder"));
		json_object_del(person, "folder");
	}
	if (complete)
		return people;
	json_decref(people);
	return NULL;
}

/* Format 2 stored the one time that counted, and only with a course. */
static int enter_attempt(const struct ledger *l, json_t *row, const json_t *identities, const json_t *table,
	struct err *e)
{
	const char *who = json_text(row, "who"), *lab = json_text(row, "lab");
	json_t *facts = json_pack("{s:O*, s:o*}", "identity", json_get(identities, who), "people",
		people_in_row(json_get(table, who), json_get(identities, who)));
	if (ledger_parse_member(row, "time")) {
		json_t *time = json_get(row, "time");
		json_object_set(facts, record_has(time, "source", TIME_INSTRUCTOR) ? "given" : "time",
			time);
	}
	int rc = ledger_open_entry(l, who, lab, "", facts, e);
	json_decref(facts);
	return rc;
}

static int enter_attempts(const struct ledger *l, const json_t *table, struct err *e)
{
	json_t *identities = gradebook_identities(l->book, e);
	json_t *rows = gradebook_select(l->book, "SELECT who, lab, value AS time FROM attempts LEFT JOIN begun ON "
		"key = 'submitted ' || lab || ' ' || who WHERE who NOT NULL AND lab NOT NULL", NULL, 0, e);
	int rc = identities && rows ? 0 : -1;
	for (size_t i = 0; i < json_array_size(rows) && rc == 0; i++)
		rc = enter_attempt(l, json_array_get(rows, i), identities, table, e);
	json_decref(rows);
	json_decref(identities);
	return rc != 0 ? -1 : gradebook_run(l->book, "UPDATE ledger SET recorded = (SELECT checked FROM attempts "
		"WHERE who = ledger.who AND lab = ledger.lab)", NULL, 0, e);
}

/* A score that has no basis names a submission instead of a person. Columns that are not labs match no entry. */
static int enter_scores(const struct ledger *l, json_t *table, json_t *warnings, struct err *e)
{
	const char *who, *column;
	json_t *row, *cell;
	json_object_foreach(table, who, row) {
		json_object_foreach(row, column, cell)
			if (gradebook_run(l->book, "INSERT INTO scores SELECT who, lab, ?3, NULL, 0 FROM ledger WHERE who = ?1 AND "
			    "lab = ?2", SQL_TEXTS(who, column, json_string_value(cell)), e) != 0)
				return -1;
		json_t *kept = gradebook_select(l->book, "SELECT 1 FROM ledger WHERE who = ?1", SQL_TEXTS(who), e);
		if (kept && !json_array_size(kept))
			warning_add(warnings, "the row \"%s\" of the old grades.csv, with the total %s, cannot be kept: grades.db "
				"has no results for it. Grade that submission again", who, json_get_string(row, "total", "unknown"));
		json_decref(kept);
		if (!kept)
			return -1;
	}
	return 0;
}

/* --- entries and facts without a run --- */

/* Format 3 opened a run's entries within a moment. Formats 1 and 2 have no sources, and count as one run. */
static bool continues_run(struct arena *a, const json_t *last, const json_t *entry)
{
	const char *source = json_text(entry, "source"), *last_source = json_text(last, "source");
	double gap_s = record_number(entry, "at_s") - record_number(last, "at_s");
	return last && !json_get(json_get(last, "seen"), json_text(entry, "who")) &&
		(!*source || gap_s < 1) && strcmp(path_parent(a, source), path_parent(a, last_source)) == 0;
}

/* The ids of these runs follow from their contents, so that copies of an old gradebook agree on them. */
static int adopt_entry(const struct ledger *l, struct arena *a, json_t *entry, json_t *last_by_lab, struct err *e)
{
	const char *lab = json_text(entry, "lab"), *source = json_text(entry, "source");
	const json_t *last = json_get(last_by_lab, lab);
	bool continues = continues_run(a, last, entry);
	json_object_set(entry, "run", continues ? json_get(last, "run") : json_get(entry, "id"));
	json_object_set_new(entry, "seen", continues ? json_incref(json_get(last, "seen")) : json_object());
	keys_add(json_get(entry, "seen"), json_text(entry, "who"));
	json_object_set_nocheck(last_by_lab, lab, entry);
	const char *download = path_is_archive(source) ? source : path_parent(a, source);
	return gradebook_run(l->book, "INSERT OR IGNORE INTO runs SELECT ?2, 0, recorded, '', ?3, '{}', NULL, NULL "
		"FROM ledger WHERE id = ?1;"
		"UPDATE ledger SET run = ?2, original = facts, position = " LAST_POSITION " + 1 WHERE id = ?1",
		SQL_TEXTS(json_text(entry, "id"), json_text(entry, "run"),
		arena_printf(a, "%s --labs %s", *download ? path_name(download) : "(submissions)", lab)), e);
}

#define UNOWNED_FACTS " FROM facts WHERE run IS NULL AND kind NOT IN ('" FACT_LOCAL "', 'name')"

/* One run for the facts of each kind and second. Every run stored the default rubric again, so it is not listed. */
static const char ADOPT_FACTS[] =
	"INSERT OR IGNORE INTO runs SELECT printf('%s %.8f %d', kind, max(recorded), count(*)), "
	"iif(kind = 'rubric' AND min(value LIKE '%\"path\":\"\"%'), NULL, 0), max(recorded), '', '(stored ' || kind || "
	"')', json_object('facts', " FACTS_AS_JSON "), NULL, NULL FROM (SELECT *" UNOWNED_FACTS
	" ORDER BY recorded, rowid) GROUP BY kind, round(recorded * 86400);"
	"UPDATE facts SET run = '' WHERE run IS NULL";

static int adopt(const struct ledger *l, struct err *e)
{
	struct arena a;
	json_t *last_by_lab = json_object(), *entries = gradebook_select(l->book, "SELECT id, who, lab, source, "
		"recorded * 86400.0 AS at_s FROM ledger WHERE run IS NULL ORDER BY recorded, rowid", NULL, 0, e);
	int rc = entries ? 0 : -1;
	arena_init(&a);
	for (size_t i = 0; i < json_array_size(entries) && rc == 0; i++)
		rc = adopt_entry(l, &a, json_array_get(entries, i), last_by_lab, e);
	arena_done(&a);
	json_decref(entries);
	json_decref(last_by_lab);
	return rc == 0 && gradebook_run(l->book, ADOPT_FACTS, NULL, 0, e) == 0 ? grade_runs_number_new(l, e) : -1;
}

/* A merge that was refused or interrupted has not compared the folders, so none of it may count. */
static int drop_unfinished_merge(const struct ledger *l, struct err *e)
{
	json_t *runs = gradebook_select(l->book, "SELECT id FROM runs WHERE origin NOT NULL", NULL, 0, e), *stale = NULL;
	int rc = runs ? 0 : -1;
	for (size_t i = 0; i < json_array_size(runs) && rc == 0; i++)
		rc = gradebook_run(l->book, "DELETE FROM ledger WHERE run = ?1 AND position IS NULL; DELETE FROM changes WHERE "
			"run = ?1; DELETE FROM runs WHERE id = ?1",
			SQL_TEXTS(json_text(json_array_get(runs, i), "id")), e);
	if (rc == 0 && json_array_size(runs) && !(stale = ledger_drop_stale_results(l, e)))
		rc = -1;
	if (rc == 0 && stale)
		rc = gradebook_run(l->book, "DELETE FROM scores WHERE imported; "
			"DELETE FROM submissions WHERE who NOT IN (SELECT who FROM ledger)", NULL, 0, e);
	json_decref(stale);
	json_decref(runs);
	return rc;
}

int ledger_recover(const struct ledger *l, json_t *warnings, struct err *e)
{
	json_t *local = gradebook_begin(l->book, e) == 0 ? ledger_facts(l, FACT_LOCAL, e) : NULL;
	bool old = json_get(local, "migrating");
	json_t *table = old ? read_table(l) : NULL;
	bool failed = !local || (old && (enter_attempts(l, table, e) != 0 || enter_scores(l, table, warnings, e) != 0 ||
		ledger_put_fact(l, FACT_LOCAL, "migrating", NULL, e) != 0));
	json_decref(table);
	json_decref(local);
	failed = failed || drop_unfinished_merge(l, e) != 0 || adopt(l, e) != 0;
	return gradebook_end(l->book, failed ? -1 : ledger_settle(l, e), e) == 0 ? old : -1;
}
