#include "score_tables.h"

#include "grade/intake/csv.h"
#include "grade/intake/people/identity.h"
#include "forms.h"
#include "student_pages.h"

struct table {
	struct buf text;
	const struct class_results *class;
	const char *assignment;
	bool is_total; /* it has one column for all named labs */
	uint64_t labs; /* otherwise, those that have a column */
	const json_t *local; /* for the titles of those columns; NULL to use the labs' names */
	json_t *warnings;
};

void score_cell_add(struct buf *b, bool is_known, double points)
{
	buf_char(b, ',');
	if (is_known)
		grade_print(b, points);
}

static void add_fields(struct table *t, const char *const *fields, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		buf_str(&t->text, i ? "," : "");
		csv_add_field(&t->text, fields[i]);
	}
}

/* The lab of a column of the results, as a set; empty if the table leaves it out. */
static uint64_t column_lab(const struct table *t, size_t column)
{
	return t->is_total ? 0 : t->labs & LAB_BIT(semester_lab_named(t->class->term, t->class->lab[column]));
}

static void add_cell(struct table *t, const char *text)
{
	buf_char(&t->text, ',');
	csv_add_field(&t->text, text);
}

static void add_header(struct table *t, const char *before, const char *after)
{
	buf_str(&t->text, before);
	if (t->is_total)
		add_cell(t, t->assignment);
	for (size_t i = 0; i < t->class->labs_n; i++) {
		uint64_t lab = column_lab(t, i);
		if (!lab)
			continue;
		const char *title = labs_title(t->class->term, t->local, lab, NULL);
		if (title)
			add_cell(t, title);
		else
			buf_printf(&t->text, ",%s", t->class->lab[i]);
	}
	buf_str(&t->text, after);
}

/* Without a row, adds the points possible. */
static void add_scores(struct table *t, const struct student_result *row)
{
	const struct class_results *r = t->class;
	for (size_t i = 0; i < r->labs_n; i++)
		if (column_lab(t, i))
			score_cell_add(&t->text, true,
				row ? row->student->lab[semester_lab_named(r->term, r->lab[i])].points : r->possible[i]);
	if (t->is_total)
		score_cell_add(&t->text, true, assignment_total(r, row ? row->points : r->possible));
	buf_char(&t->text, '\n');
}

/* The columns that a roster adds to grades.csv. They come last, so that the others keep their positions. */
static const char *const roster_columns[][2] = { { "identifier", "identifier" }, { "name", "name" },
	{ "student_number", "number" }, { "login", "login" }, { "email", "email" }, { "section", "section" } };

static const char *roster_field(const json_t *person, const char *field)
{
	static const char *const identifiers[] = { "identifier", "canvas_id", "number", "login", "email", "github" };
	const char *value = person_get(person, field);
	for (size_t i = 0; !*value && strcmp(field, "identifier") == 0 && i < ARRAY_LEN(identifiers); i++)
		value = person_get(person, identifiers[i]);
	return json_get(person, "unmatched") ? "" : value;
}

/* The members of a group share a cell. */
static void add_roster_cell(struct table *t, const json_t *identity, const char *field)
{
	struct buf cell = BUF_EMPTY;
	bool any = false;
	for (size_t i = 0; identity_person(identity, i); i++) {
		const char *value = roster_field(identity_person(identity, i), field);
		buf_printf(&cell, "%s%s", i ? "; " : "", value);
		any |= *value != '\0';
	}
	add_cell(t, any ? buf_cstr(&cell) : "");
	buf_done(&cell);
}

/* "raft 42.5 (unknown-time); swim 10 (new-reason)", or "" if the row's scores are final. */
static const char *held_cell(const struct class_results *r, const struct student_result *s)
{
	const char *cell = "";
	for (size_t i = 0; i < r->labs_n; i++) {
		const struct student_lab *held = student_held_work(r, s, r->lab[i]);
		if (held)
			cell = semester_printf(r->term, "%s%s%s %.9g (%s)", cell, *cell ? "; " : "", r->lab[i],
				grade_round(held->points), held->hold_codes);
	}
	return cell;
}

static void make_plain(struct table *t)
{
	bool has_holds = false, has_roster = false;
	labs_foreach(t->class->term, i)
		has_roster |= t->class->term->lab[i].roster != NULL;
	for (size_t i = 0; i < t->class->n; i++)
		has_holds |= *held_cell(t->class, &t->class->student[i]) != '\0';
	add_header(t, "submission", ",total,of");
	for (size_t i = 0; has_roster && i < ARRAY_LEN(roster_columns); i++)
		buf_printf(&t->text, ",%s", roster_columns[i][0]);
	buf_str(&t->text, has_holds ? ",held\n" : "\n");
	rows_foreach(t->class, s) {
		if (*s->problem)
			continue;
		const char *held = held_cell(t->class, s);
		add_fields(t, &s->who, 1);
		for (size_t i = 0; i < t->class->labs_n; i++)
			score_cell_add(&t->text, !s->lacks_grade[i] && !student_held_work(t->class, s, t->class->lab[i]),
				s->points[i]);
		score_cell_add(&t->text, !*held, s->total);
		score_cell_add(&t->text, true, s->possible);
		for (size_t i = 0; has_roster && i < ARRAY_LEN(roster_columns); i++)
			add_roster_cell(t, s->identity, roster_columns[i][1]);
		if (has_holds)
			add_cell(t, held);
		buf_char(&t->text, '\n');
	}
}

/* Iterates over everyone who gets a score in every column. */
struct cursor {
	size_t student, member;
	const struct student_result *result;
	const json_t *person;
};

static bool next_person(const struct table *t, struct cursor *c)
{
	const struct class_results *r = t->class;
	for (; c->student < r->n; c->student++, c->member = 0)
		for (c->result = &r->student[c->student]; c->member < c->result->members_n;) {
			uint64_t lacking = t->labs & ~student_exported_labs(r, c->result->member[c->member]);
			c->person = identity_person(c->result->identity, c->member++);
			if (t->is_total ? student_is_exported(r, c->result) && !json_get(c->person, "held") : !lacking)
				return true;
		}
	return false;
}

/* Canvas (lib/gradebook_importer.rb) matches a row by ID, SIS User ID, SIS Login ID and name, in this order. */
static void make_canvas(struct table *t)
{
	size_t anonymous = 0;
	add_header(t, "Student,ID,SIS User ID,SIS Login ID,Section", "\n    Points Possible,,,,");
	add_scores(t, NULL);
	for (struct cursor c = { 0 }; next_person(t, &c);) {
		const char *name = person_display_name(c.person);
		const char *row[] = { strstr(name, "Points Possible") ? "" : name, person_get(c.person, "canvas_id"),
			person_get(c.person, "number"), person_login(c.person), person_get(c.person, "section") };
		if (json_get(c.person, "anonymous_id")) {
			anonymous++;
			continue;
		}
		add_fields(t, row, ARRAY_LEN(row));
		add_scores(t, c.result);
	}
	if (anonymous)
		warning_add(t->warnings, "canvas.csv omits anonymous submissions, which Canvas cannot import; use --push");
}

static const char *moodle_key(const json_t *person, bool email)
{
	const char *identifier = json_get(person, "moodle_id") || json_get(person, "email") ? "" :
		person_get(person, "identifier");
	return json_get(person, "unmatched") ? "" : email ? person_get(person, "email") :
		json_get_string(person, "number", json_get_string(person, "folder", identifier));
}

/* Moodle (grade/import/csv/classes/load_data.php) aborts at an unknown student, and may give the score of a row with
 * an empty key to the student above it. So each key column is either complete or empty. */
static void make_moodle(struct table *t)
{
	size_t numbers = 0, emails = 0, both = 0;
	for (struct cursor c = { 0 }; next_person(t, &c);) {
		numbers += *moodle_key(c.person, false) != '\0';
		emails += *moodle_key(c.person, true) != '\0';
		both += *moodle_key(c.person, false) && *moodle_key(c.person, true);
	}
	bool by_email = emails >= numbers, complete = both == (by_email ? emails : numbers);
	add_header(t, "ID number,Email address", "\n");
	for (struct cursor c = { 0 }; next_person(t, &c);) {
		const char *row[] = { complete || !by_email ? moodle_key(c.person, false) : "",
			complete || by_email ? moodle_key(c.person, true) : "" };
		if (*row[by_email]) {
			add_fields(t, row, ARRAY_LEN(row));
			add_scores(t, c.result);
		} else if (numbers + emails && !json_get(c.person, "canvas_id") && !json_get(c.person, "unmatched")) {
			warning_add(t->warnings, "moodle.csv omits \"%s\", whose %s is unknown", c.result->who,
				by_email ? "email address" : "ID number");
		}
	}
}

/* Participant numbers are valid in only one Moodle assignment. */
bool score_tables_span_worksheets(const struct semester *term)
{
	students_foreach(term, s) {
		const char *previous = NULL;
		labs_foreach(term, lab) {
			const char *id = person_get(s->lab[lab].roster_row, "moodle_id");
			if (!term->lab[lab].named || (!s->lab[lab].attempts_n && !*id))
				continue;
			if (previous && strcmp(previous, id) != 0)
				return true;
			previous = id;
		}
	}
	return false;
}

/* mod/assign/feedback/offline/importgradeslib.php requires Identifier, Grade and Last modified (grade). */
static void make_worksheet(struct table *t)
{
	const char *maximum = "";
	bool unconfirmed = false;
	if (score_tables_span_worksheets(t->class->term))
		return;
	for (struct cursor c = { 0 }; next_person(t, &c);) {
		if (!json_get(c.person, "moodle_id") || json_get(c.person, "unmatched"))
			continue;
		char *id = arena_printf(&t->class->term->arena, "Participant %s", person_get(c.person, "moodle_id"));
		const char *modified = person_get(c.person, "modified");
		buf_str(&t->text, t->text.n ? "" : "Identifier,Full name,Last modified (grade),Grade\n");
		add_fields(t, (const char *[]){ id, person_get(c.person, "name"), modified }, 3);
		add_scores(t, c.result);
		maximum = json_get_string(c.person, "maximum", maximum);
		/* Moodle neither scales a score nor takes one above the maximum (mod/assign/feedback/offline/locallib.php). */
		if (grade_round(assignment_total(t->class, c.result->points)) > csv_decimal(maximum))
			warning_add(t->warnings, "Moodle will skip the score of %s, which is above the maximum grade",
				person_label(c.person));
		unconfirmed |= !json_get(c.person, "identifier") && !json_get(c.person, "email");
	}
	if (unconfirmed)
		warning_add(t->warnings, "moodle-worksheet.csv and " MOODLE_FEEDBACK " assume individual submissions, and "
			"would overwrite grades entered in Moodle. To check both, and to fill moodle.csv, pass Moodle's grading "
			"worksheet with --roster");
}

/* Without labs, removes the file, which an interrupted run may have left. */
static int write_table(struct table t, void (*make)(struct table *), const char *name, const char *suffix,
	struct err *e)
{
	struct semester *term = t.class->term;
	if (t.labs)
		make(&t);
	return forms_write(term->ledger.folder, semester_printf(term, "%s%s", name, suffix), &t.text, e);
}

static int write_imports(struct table t, const char *suffix, struct err *e)
{
	int rc = write_table(t, make_canvas, "canvas", suffix, e);
	return rc == 0 ? write_table(t, make_moodle, "moodle", suffix, e) : rc;
}

int score_tables_write(struct class_results *r, const char *assignment, json_t *warnings, struct err *e)
{
	struct semester *term = r->term;
	struct table t = { .class = r, .assignment = assignment, .labs = ALL_LABS, .warnings = warnings };
	int rc = write_table(t, make_plain, "grades", ".csv", e);
	t.is_total = true;
	if (rc == 0)
		rc = (t.local = semester_facts(term, FACT_LOCAL, e)) ?
			write_table(t, make_worksheet, "moodle-worksheet", ".csv", e) : -1;
	t.is_total = assignment;
	uint64_t some = 0, all = ALL_LABS; /* the labs in which some, and all, of the exported students have a score */
	for (size_t i = 0; i < term->students_n; i++) {
		uint64_t labs = student_exported_labs(r, i);
		some |= labs;
		all &= labs ? labs : ALL_LABS;
	}
	bool is_combined = assignment || (some & ~all) == 0;
	for (size_t lab = 0; lab < term->labs_n && rc == 0; lab++) {
		t.labs = is_combined ? 0 : some & LAB_BIT(lab);
		const char *suffix = arena_printf(&r->arena, ".%s.csv", term->lab[lab].name);
		if (t.labs)
			file_list_add(&r->arena, &r->imports, suffix);
		rc = write_imports(t, suffix, e);
	}
	if (is_combined)
		file_list_add(&r->arena, &r->imports, ".csv");
	t.labs = some ? some : semester_named_labs(term);
	return rc == 0 ? write_imports(t, ".csv", e) : rc;
}
