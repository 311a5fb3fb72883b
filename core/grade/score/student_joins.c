#include "semester_attempts.h"

#include <strings.h>

#include "grade/intake/people/identity.h"
#include "grade/intake/people/person_name.h"
#include "grade/intake/records.h"
#include "adjustments.h"
#include "semester_names.h"
#include "semester_update.h"

static void add_distinct(json_t *to, const json_t *records)
{
	json_t *record, *known;
	list_foreach(records, record) {
		list_foreach(to, known)
			if (json_equal(known, record))
				break;
		if (!known)
			json_array_append(to, record);
	}
}

int student_joins_store(struct semester *t, const char *old, const char *new, struct err *e)
{
	const struct student *a = semester_need_student(t, old, e), *b = a ? semester_need_student(t, new, e) : NULL;
	if (b && a == b)
		err_set(e, "\"%s\" and \"%s\" already mean one student", old, new);
	if (!b || a == b)
		return SEMESTER_BAD_INPUT;
	labs_foreach(t, lab) {
		const char *item;
		json_t *decision;
		json_object_foreach(a->lab[lab].decisions, item, decision) {
			const json_t *rows = json_get(decision, "rows"), *other = json_get(b->lab[lab].decisions, item);
			bool is_old_set = json_get(decision, "subject") && !json_get(decision, "file");
			bool replaces_set = is_old_set && adjustment_of(&b->lab[lab], "adjustment"); /* decisions.h */
			if (other ? !json_equal(rows, json_get(other, "rows")) : replaces_set)
				warning_add(t->warnings, "%s: both records have the item \"%s\", and only the later one counts",
					t->lab[lab].name, item);
		}
	}
	json_t *records = json_array();
	add_distinct(records, a->records);
	add_distinct(records, b->records);
	return ledger_put_fact(&t->ledger, "join", t->ledger.run,
		json_pack("{s:o, s:O, s:O}", "records", records, "old", a->person, "person", b->person), e);
}

/* --- numbers --- */

#define ROSTER "roster"

/* `seen` maps a lab and a number to the records that have them, each with its source: a run or a roster. */
static void note_number(struct semester *t, json_t *seen, const char *lab, const char *source, json_t *person)
{
	if (!person_index_trusts_number(&t->index, person))
		return;
	const char *key = semester_printf(t, "%s %s", lab, person_get(person, "number"));
	const json_t *other;
	bool in_roster = record_has(record_element(seen, key, 0), "source", ROSTER);
	list_foreach(json_get(seen, key), other) {
		const json_t *record = json_get(other, "person");
		bool together = record_has(other, "source", source);
		bool unrelated = !in_roster && !names_share_word(person_get(person, "name"), person_get(record, "name"));
		if (people_differ_despite_number(person, record) && (together || unrelated))
			person_index_distrust_number(&t->index, person);
	}
	json_array_append_new(record_list(seen, key), json_pack("{s:s, s:O}", "source", source, "person", person));
}

/* Students type their own numbers. One that two people have in the same download or roster identifies neither, and
 * neither does one that people with unrelated names give for the same assignment, unless the roster has it. */
static void distrust_shared_numbers(struct semester *t)
{
	json_t *seen = json_object(), *row, *entry;
	for (const struct semester_lab *lab = t->lab; lab < t->lab + t->labs_n; lab++)
		list_foreach(lab->roster, row)
			note_number(t, seen, lab->name, ROSTER, row);
	list_foreach(t->entries, entry)
		list_foreach(entry_people(entry), row)
			note_number(t, seen, json_text(entry, "lab"), json_text(entry, "run"), row);
	json_decref(seen);
}

/* --- joins --- */

static void add_join(struct semester *t, const json_t *records)
{
	size_t at = PERSON_NONE;
	for (size_t i = 0; i < json_array_size(records) && at == PERSON_NONE; i++)
		at = person_index_find(&t->index, json_array_get(records, i));
	json_t *record;
	list_foreach(records, record)
		at = semester_add_to_student(t, at, record);
	person_index_mark_joined(&t->index, at);
}

/* The latest join comes first, because it has the records of earlier ones. */
void student_joins_prepare(struct semester *t)
{
	json_t *joins = semester_array(t), *join;
	const char *key;
	distrust_shared_numbers(t);
	json_object_foreach(t->joins, key, join)
		json_array_insert(joins, 0, join);
	list_foreach(joins, join)
		add_join(t, json_get(join, "records"));
}

void student_joins_finish(struct semester *t)
{
	const char *key, *field;
	json_t *join, *value;
	json_object_foreach(t->joins, key, join) {
		size_t at = person_index_find(&t->index, json_get(join, "person"));
		json_t *person = json_array_get(t->index.people, at), *chosen = json_get(join, "person");
		json_object_foreach(chosen, field, value)
			if (json_equal(json_get(person, field), json_get(json_get(join, "old"), field)))
				json_object_set(person, field, value);
	}
}

static bool has_record(const json_t *join, const json_t *person)
{
	struct person_index index = person_index_new();
	json_t *record;
	list_foreach(json_get(join, "records"), record)
		person_index_put(&index, PERSON_NONE, record);
	bool has = person_index_find(&index, person) != PERSON_NONE;
	person_index_done(&index);
	return has;
}

void student_joins_complete(const struct semester *t, json_t *identity)
{
	const char *key;
	json_t *join, *person;
	json_object_foreach(t->joins, key, join)
		for (size_t i = 0; (person = identity_person(identity, i)); i++)
			if (has_record(join, person)) {
				json_t *ids = person_general(json_get(join, "person"));
				json_object_del(ids, "group");
				json_object_update(person, ids);
				json_decref(ids);
			}
}

/* --- warnings --- */

static size_t records_with_address(const struct student *s, const json_t *person)
{
	size_t n = 0;
	json_t *record;
	list_foreach(s->records, record)
		n += strcasecmp(person_login(record), person_login(person)) == 0;
	return n;
}

static const char *label_of(struct semester *t, json_t *person)
{
	return semester_student_label(t, &(struct student){ .person = person });
}

static void warn_of_new_record(struct semester *t, size_t student, json_t *person)
{
	const struct student *s = &t->student[student];
	json_t *other = json_array_get(s->records, 0);
	if (json_get(person, "number") && people_differ_despite_number(person, other) &&
	    !person_index_is_joined(&t->index, student) && records_with_address(s, person) <= json_object_size(t->named))
		warning_add(t->warnings, "%s has the student number %s of %s, so they count as one student. If they are two, "
			"pass a --roster that lists both", label_of(t, person), person_get(person, "number"), label_of(t, other));
}

void student_joins_warn(struct semester *t)
{
	json_t *holders = semester_object(t);
	attempts_foreach(t, a)
		for (size_t i = 0; a->current && i < a->members_n; i++)
			warn_of_new_record(t, a->member[i], json_array_get(a->people, i));
	students_foreach(t, s) {
		const char *number = person_get(s->person, "number");
		int64_t first = json_get_int(holders, number, -1);
		if (first >= 0)
			warning_add(t->warnings, "%s and %s share the student number %s, but count as two students. If they are "
				"one, use --join %s,%s", semester_student_label(t, &t->student[first]),
				semester_student_label(t, s), number, student_id(&t->student[first]), student_id(s));
		else if (is_student_number(number))
			record_set_int(holders, number, s - t->student);
	}
}
