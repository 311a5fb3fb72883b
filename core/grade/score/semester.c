#include "semester.h"

#include "base/array.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "assignments.h"
#include "rubric.h"

json_t *semester_own(struct semester *t, json_t *doc)
{
	json_array_append_new(t->owned, doc);
	return doc;
}

json_t *semester_object(struct semester *t)
{
	return semester_own(t, json_object());
}

json_t *semester_array(struct semester *t)
{
	return semester_own(t, json_array());
}

json_t *semester_facts(struct semester *t, const char *kind, struct err *e)
{
	return semester_own(t, ledger_facts(&t->ledger, kind, e));
}

size_t semester_lab_named(const struct semester *t, const char *name)
{
	size_t i = 0;
	while (i < t->labs_n && strcmp(t->lab[i].name, name) != 0)
		i++;
	return i;
}

const struct student_lab *semester_find_work(struct semester *t, const json_t *record)
{
	size_t lab = semester_lab_named(t, json_text(record, "lab"));
	json_t *person = json_get(record, "person");
	size_t student = person ? person_index_find(&t->index, person) : PERSON_NONE;
	return lab < t->labs_n && student != PERSON_NONE ? &t->student[student].lab[lab] : NULL;
}

json_t *semester_rubric(struct semester *t)
{
	labs_foreach(t, i)
		if (t->lab[i].named)
			return t->lab[i].rubric;
	return semester_object(t);
}

bool semester_is_summary(const struct semester *t)
{
	return !json_object_size(t->download) && t->labs_n > 1 && json_object_size(t->named) != 1;
}

static int add_lab(struct semester *t, const char *name, struct err *e)
{
	if (semester_lab_named(t, name) < t->labs_n)
		return 0;
	if (t->labs_n == SEMESTER_LABS_MAX)
		return err_set(e, "a gradebook can hold at most %d labs", SEMESTER_LABS_MAX);
	t->lab[t->labs_n++] = (struct semester_lab){ .name = name, .latest = semester_object(t),
		.regrades = semester_object(t),
		.assignment = t->course ? course_assignment(t->course, name) : NULL,
		.named = json_get(t->named, name) || !json_object_size(t->named) };
	return 0;
}

/* The labs that have entries or adjustments, or are named; in the course's order if there is one. */
static int find_labs(struct semester *t, struct err *e)
{
	json_t *names = semester_object(t), *value;
	json_t *adjustments = semester_facts(t, "adjustments", e);
	const char *name;
	int rc = adjustments ? 0 : -1;
	list_foreach(t->entries, value)
		keys_add(names, json_text(value, "lab"));
	json_object_foreach(adjustments, name, value)
		if (json_array_size(json_get(value, "rows")))
			keys_add(names, json_text(value, "lab"));
	json_object_update(names, semester_own(t, json_deep_copy(t->named)));
	for (size_t i = 0; t->course && i < t->course->n && rc == 0; i++)
		if (json_get(names, t->course->assignments[i].name))
			rc = add_lab(t, t->course->assignments[i].name, e);
	json_object_foreach(names, name, value)
		if (!t->course && rc == 0)
			rc = add_lab(t, name, e);
	return rc;
}

static int load_rubric(struct semester *t, struct semester_lab *lab, const json_t *stored, struct err *e)
{
	const json_t *own = json_get(stored, "rubric");
	bool of_course = t->course && (!own || record_is(stored, "default"));
	lab->late_days = json_get(json_get(own, "late"), "days");
	lab->rubric = semester_own(t,
		of_course ? json_deep_copy(t->course_rubric) : own ? json_deep_copy(own) : json_object());
	json_object_del(json_get(lab->rubric, "late"), "days");
	return t->course && !of_course ? course_extend_rubric(t->course, lab->rubric, e) : 0;
}

static int load_rubrics(struct semester *t, struct err *e)
{
	const json_t *stored = semester_facts(t, "rubric", e);
	int rc = stored ? 0 : -1;
	for (struct semester_lab *lab = t->lab; lab < t->lab + t->labs_n && rc == 0; lab++)
		rc = load_rubric(t, lab, json_get(stored, lab->name), e);
	return rc;
}

static json_t *with_late_days_of(const json_t *rubric, const json_t *other)
{
	json_t *copy = json_deep_copy(rubric), *late = json_get(other, "late");
	json_object_del(json_get(copy, "late"), "days");
	if (json_get(copy, "late"))
		json_object_set(json_get(copy, "late"), "days", json_get(late, "days"));
	else
		json_object_set(copy, "late", late);
	return copy;
}

int semester_store_rubric(struct semester *t, json_t *rubric, const char *path, bool is_default, struct err *e)
{
	const json_t *stored = semester_facts(t, "rubric", e);
	int rc = stored ? 0 : -1;
	for (const struct semester_lab *lab = t->lab; lab < t->lab + t->labs_n && rc == 0 && rubric; lab++) {
		const json_t *before = json_get(stored, lab->name);
		if (!lab->named)
			continue;
		json_t *own = is_default && before && semester_is_summary(t) ?
			semester_own(t, with_late_days_of(rubric, json_get(before, "rubric"))) : rubric;
		if (!is_default || !json_is_false(json_get(before, "default")))
			rc = ledger_put_fact(&t->ledger, "rubric", lab->name, json_pack("{s:O, s:o, s:b}", "rubric", own,
				"path", json_string_nocheck(path ? path : ""), "default", is_default), e);
		else if (path && !json_equal(rubric, json_get(before, "rubric")))
			warning_add(t->warnings, "%s keeps the rubric that --rubric %s gave it; to replace that, pass --rubric %s",
				lab->name, json_text(before, "path"), path);
	}
	return rc == 0 ? load_rubrics(t, e) : -1;
}

/* Sets "position", "last" on the last entry of each submission and lab, and "current" if that is this run's. */
static void mark_entries(struct semester *t)
{
	json_t *seen = json_object();
	for (size_t i = json_array_size(t->entries); i-- > 0;) {
		json_t *entry = json_array_get(t->entries, i);
		const char *who = json_text(entry, "who"), *lab = json_text(entry, "lab");
		const char *key = semester_printf(t, "%s/%s", lab, who);
		record_set_int(entry, "position", (json_int_t)i);
		if (json_get(seen, key))
			continue;
		keys_add(seen, key);
		keys_add(entry, "last");
		if (json_get(t->download, who) && json_get(t->named, lab))
			keys_add(entry, "current");
	}
	json_decref(seen);
}

struct semester semester_quiet_copy(const struct semester *t)
{
	return (struct semester){ .ledger = t->ledger, .course = t->course, .course_rubric = t->course_rubric,
		.warnings = json_array(), .replaying = true };
}

int semester_open(struct semester *t, struct err *e)
{
	arena_init(&t->arena);
	t->owned = json_array();
	t->index = person_index_new();
	t->entries = semester_own(t, ledger_entries(&t->ledger, e));
	mark_entries(t);
	t->joins = semester_facts(t, "join", e);
	return t->entries && t->joins && find_labs(t, e) == 0 ? load_rubrics(t, e) : -1;
}

void semester_done(struct semester *t)
{
	person_index_done(&t->index);
	json_decref(t->owned);
	arena_done(&t->arena);
}

size_t semester_add_to_student(struct semester *t, size_t position, json_t *person)
{
	size_t at = person_index_put(&t->index, position, person);
	if (at == t->students_n)
		ARENA_APPEND(&t->arena, t->student, t->students_n, t->students_cap,
			(struct student){ .person = json_array_get(t->index.people, at), .records = semester_array(t),
			.lab = arena_zero(&t->arena, t->labs_n * sizeof *t->student->lab) });
	json_array_append(t->student[at].records, person);
	return at;
}

size_t semester_add_student(struct semester *t, json_t *person)
{
	return semester_add_to_student(t, person_index_find(&t->index, person), person);
}

size_t semester_add_record(struct semester *t, json_t *person, const char *lab, const char *fallback_id)
{
	json_t *record = json_copy(person);
	size_t not_ids = (json_get(person, "name") ? 1U : 0U) + (json_get(person, "unmatched") ? 1U : 0U);
	if (json_object_size(person) == not_ids)
		person_set(record, "submission", fallback_id);
	person_set(record, "scope", lab);
	size_t at = semester_add_student(t, record);
	json_decref(record);
	return at;
}

double student_earned(const struct student_lab *s, const struct attempt *a)
{
	for (size_t i = 0; s->regraded && i < s->attempts_n; i++)
		if (s->attempt[i] == a)
			return s->regraded[i];
	return a->earned;
}

const char *student_id(const struct student *s)
{
	static const char *const fields[] = { "email", "login", "canvas_id", "number", "github", "moodle_id",
		"anonymous_id", "identifier", "folder", "submission" };
	const char *id = "";
	for (size_t i = 0; !*id && i < ARRAY_LEN(fields); i++)
		id = person_get(s->person, fields[i]);
	return id;
}

const char *semester_student_label(struct semester *t, const struct student *s)
{
	const char *name = person_get(s->person, "name"), *id = student_id(s);
	return semester_printf(t, *name && strcmp(name, id) != 0 ? "%s (%s)" : "%.0s%s", name, id);
}
