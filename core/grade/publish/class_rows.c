#include "class_results.h"

#include <stdlib.h>

#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/score/semester_scores.h"

enum { NAME_BYTES_MAX = 200 };

static bool same_document(const json_t *a, const json_t *b)
{
	return (!json_object_size(a) && !json_object_size(b)) || json_equal(a, b);
}

/* Work that the platform has excused has the same report, but counts differently in a total of several labs. */
static bool same_absence(const struct semester *t, const struct student_lab *a, const struct student_lab *b)
{
	bool excuse_shows = !a->scored || (t->labs_n > 1 && json_object_size(t->named) != 1);
	return a->due_at.at_s == b->due_at.at_s && (!excuse_shows || !a->excuse == !b->excuse);
}

static bool same_results(const struct semester *t, const struct student *a, const struct student *b)
{
	for (const struct student_lab *x = a->lab, *y = b->lab; x < a->lab + t->labs_n; x++, y++)
		if (x->counted != y->counted || x->ungraded != y->ungraded || !same_document(x->late, y->late) ||
		    !same_document(x->adjustments, y->adjustments) || semester_rival_attempt(x) != semester_rival_attempt(y) ||
		    !same_absence(t, x, y))
			return false;
	return true;
}

static const struct attempt *naming_attempt(const struct semester *t, const struct student *s)
{
	const struct attempt *best = NULL;
	labs_foreach(t, lab) {
		const struct attempt *a = student_shown_attempt(&s->lab[lab]);
		bool fits = a && (!best || a > best);
		for (size_t i = 0; fits && i < a->members_n; i++)
			fits = same_results(t, s, &t->student[a->member[i]]);
		best = fits ? a : best;
	}
	return best;
}

/* The name is also that of a folder. */
static const char *unique_name(struct semester *t, const struct student *s, const struct attempt *a, json_t *taken)
{
	char *label = semester_printf(t, "%s", semester_student_label(t, s));
	for (char *slash; (slash = strchr(label, '/'));)
		*slash = '-';
	const char *base = a && !json_get(taken, a->who) ? a->who :
		*label && *label != '.' && strlen(label) <= NAME_BYTES_MAX ? label : "student";
	const char *name = base;
	for (int n = 2; json_get(taken, name); n++)
		name = semester_printf(t, "%s (%d)", base, n);
	keys_add(taken, name);
	return name;
}

/* What holds for only one assignment, such as Moodle's participant number, comes from the named labs. */
static json_t *exported_person(struct semester *t, size_t position)
{
	const struct student *s = &t->student[position];
	json_t *person = json_object();
	labs_foreach(t, lab) {
		const struct attempt *a = student_shown_attempt(&s->lab[lab]);
		if (!t->lab[lab].named)
			continue;
		for (size_t i = 0; a && i < a->members_n; i++)
			if (a->member[i] == position)
				json_object_update(person, json_array_get(a->people, i));
		json_object_update(person, s->lab[lab].roster_row);
	}
	/* The platform knows a student by today's name and address, also for earlier work. */
	static const char *const current[] = { "name", "email", "login", "canvas_id" };
	for (size_t i = 0; i < ARRAY_LEN(current); i++)
		person_set(person, current[i], person_get(s->person, current[i]));
	bool joined = person_index_is_joined(&t->index, position);
	if (joined)
		person_set(person, "number", person_get(s->person, "number"));
	for (size_t lab = 0; joined && lab < t->labs_n; lab++)
		if (t->lab[lab].named && s->lab[lab].roster_row)
			json_object_del(person, "unmatched");
	json_object_update_missing(person, semester_own(t, person_general(s->person)));
	if (!json_object_size(person))
		person_set(person, "folder", person_get(s->person, "folder"));
	return person;
}

static json_t *row_identity(struct semester *t, const size_t *member, size_t n)
{
	json_t *identity = semester_own(t, json_pack("{s:[], s:b}", "people", "earlier", true));
	for (size_t i = 0; i < n; i++)
		json_array_append_new(json_get(identity, "people"), exported_person(t, member[i]));
	labs_foreach(t, lab) {
		const struct student_lab *s = &t->student[*member].lab[lab];
		for (size_t i = 0; i < s->attempts_n; i++)
			if (s->attempt[i]->current)
				json_object_del(identity, "earlier");
	}
	if (!json_object_size(t->download))
		json_object_del(identity, "earlier");
	return identity;
}

static bool has_results(const struct semester *t, const struct student *s)
{
	labs_foreach(t, lab)
		if (s->lab[lab].scored || s->lab[lab].problem)
			return true;
	return false;
}

static int by_name(const void *a, const void *b)
{
	return strcmp(((const struct student_result *)a)->who, ((const struct student_result *)b)->who);
}

void class_rows_find(struct class_results *r)
{
	struct semester *t = r->term;
	json_t *taken = semester_object(t);
	r->student = arena_alloc(&r->arena, (t->students_n + 1) * sizeof *r->student);
	r->row_of = (struct student_result **)arena_zero(&r->arena, (t->students_n + 1) * sizeof *r->row_of);
	r->withheld = arena_zero(&r->arena, (t->students_n + 1) * sizeof *r->withheld);
	for (size_t i = 0; i < t->students_n; i++) {
		const struct student *s = &t->student[i];
		if (r->row_of[i] || !has_results(t, s))
			continue;
		const struct attempt *a = naming_attempt(t, s);
		const char *name = unique_name(t, s, a, taken);
		const size_t *member = a ? a->member : &i, n = a ? a->members_n : 1;
		for (size_t k = 0; k < n; k++)
			r->row_of[member[k]] = &r->student[r->n];
		r->student[r->n++] = (struct student_result){ .who = name, .student = s, .problem = "", .ungraded = "",
			.identity = row_identity(t, member, n), .flaky = "", .unsafe = "", .members_n = n,
			.member = memcpy(arena_alloc(&r->arena, n * sizeof *member), member, n * sizeof *member) };
	}
	qsort(r->student, r->n, sizeof *r->student, by_name);
	rows_foreach(r, row)
		for (size_t k = 0; k < row->members_n; k++)
			r->row_of[row->member[k]] = row;
}

static const char *name_in_lab(struct semester *t, const struct student_result *row, size_t lab)
{
	const struct attempt *a = student_shown_attempt(&row->student->lab[lab]);
	if (a && (row->members_n > 1 || strcmp(a->who, row->who) == 0))
		return a->who;
	const char *names = semester_student_label(t, row->student);
	for (size_t i = 0; i < row->members_n; i++)
		if (&t->student[row->member[i]] != row->student)
			names = semester_printf(t, "%s and %s", names, semester_student_label(t, &t->student[row->member[i]]));
	return names;
}

const char *class_row_name(struct semester *t, const struct student_result *row, size_t lab)
{
	labs_foreach(t, other) {
		const struct attempt *a = student_shown_attempt(&row->student->lab[other]);
		if (a && strcmp(a->who, row->who) == 0)
			return name_in_lab(t, row, lab);
	}
	return row->who;
}

const char *class_row_exported_name(struct semester *t, const struct student_result *row)
{
	for (size_t lab = t->labs_n; lab-- > 0;)
		if (t->lab[lab].named)
			return class_row_name(t, row, lab);
	return row->who;
}
