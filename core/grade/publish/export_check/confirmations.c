#include "export_check.h"

#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/score/grade_runs.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_names.h"

int confirmations_load(struct confirmations *c, struct err *e)
{
	c->stored = semester_facts(c->term, FACT_CONFIRMED, e);
	c->added = semester_object(c->term);
	c->used = semester_object(c->term);
	return c->stored ? 0 : -1;
}

/* A team shares its other holds, but each member has their own score on the platform. */
static bool is_personal(const struct hold *h)
{
	return word_in(h->code, "entered-in-canvas entered-in-moodle");
}

static bool names_hold(struct semester *t, const char *name, const struct hold *h)
{
	const struct student_result *row = h->row;
	const struct student *named = semester_found_student(t, semester_need_students(t, name, IGNORED_ERROR), 0);
	for (size_t i = 0; i < row->members_n; i++)
		if (named == &t->student[row->member[i]] && (!is_personal(h) || h->person == identity_person(row->identity, i)))
			return true;
	return strcmp(name, row->who) == 0;
}

/* Some keys are the same for the whole class, so a confirmation for one student also has their first attempt. */
static const char *key_for_row(struct semester *t, const struct hold *h)
{
	for (size_t i = 0; is_personal(h) && h->row && i < h->row->members_n; i++)
		if (h->person == identity_person(h->row->identity, i)) {
			const char *id = student_id(&t->student[h->row->member[i]]);
			return semester_printf(t, "%s for %s", h->key, ledger_hash(&t->arena, id));
		}
	for (size_t lab = 0; h->row && lab < t->labs_n; lab++)
		if (t->lab[lab].named && h->row->student->lab[lab].attempts_n)
			return semester_printf(t, "%s for %s", h->key, attempt_id(h->row->student->lab[lab].attempt[0]));
	return h->key;
}

/* The key that this run's options confirm; or NULL. */
static const char *key_to_confirm(struct confirmations *c, const struct hold *h)
{
	const char *key = c->yes >= h->needed ? h->key : NULL;
	for (const char *const *word = c->codes; *word; word++) {
		const struct slice code = { *word, strcspn(*word, ":") };
		const char *student = (*word)[code.n] ? *word + code.n + 1 : NULL;
		if (!slice_is(code, h->code) || (student && !(h->row && names_hold(c->term, student, h))))
			continue;
		keys_add(c->used, *word);
		if (key != h->key)
			key = student ? key_for_row(c->term, h) : h->key;
	}
	return key;
}

bool confirmations_cover(struct confirmations *c, struct hold h)
{
	const char *key = key_to_confirm(c, &h);
	if (json_get(c->stored, h.key) || json_get(c->stored, key_for_row(c->term, &h)))
		return true;
	if (!key)
		return false;
	keys_add(c->stored, key);
	keys_add(c->added, key);
	return true;
}

bool confirmations_cover_doubt(struct confirmations *c, struct doubt_subject about, const char *code,
	const struct doubt *d, const struct student_result *row, const json_t *person)
{
	struct arena *a = &c->term->arena;
	if (confirmation_has_former_key(a, c->stored, about, code, d))
		return true;
	struct hold hold = { code, confirmation_key(a, about, code, d), row, CONFIRM_ALL, person };
	bool is_covered = confirmations_cover(c, hold);
	about.subject = d->scope ? d->scope : about.subject;
	hold.key = confirmation_key(a, about, code, d);
	return confirmations_cover(c, hold) || is_covered;
}

int confirmations_store(struct confirmations *c, struct err *e)
{
	struct ledger *l = &c->term->ledger;
	const char *key;
	json_t *value;
	for (const char *const *word = c->codes; *word; word++)
		if (!json_get(c->used, *word))
			warning_add(c->term->warnings, "--confirm %s matches no score that is held back; each hold's message has "
				"its code", *word);
	json_object_foreach(c->added, key, value)
		if (ledger_put_fact(l, FACT_CONFIRMED, key, json_true(), e) != 0)
			return -1;
	if (!json_object_size(c->added))
		return 0;
	return grade_run_keep_decisions(l, e) == 0 ? grade_run_give_number(l, e) : -1;
}
