#include "decisions.h"

#include <stdio.h>

#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "adjustments.h"
#include "grade_runs.h"
#include "semester_attempts.h"

/* The lateness of the attempt that counts, and what its tests earned. No decision has these subjects. */
#define LATENESS " lateness"
#define TESTS " tests"

/* Hashed, because a reason can name a student. */
static void add_fingerprint(struct semester *t, json_t *all, const char *subject, json_t *values)
{
	json_object_set_new(all, ledger_hash(&t->arena, subject), json_string(row_hash(t, values)));
	json_decref(values);
}

/* With `by_file`, the same value counts as a change if another file gives it. */
static json_t *add_decision(struct semester *t, json_t *all, const char *subject, const json_t *decision, bool by_file)
{
	add_fingerprint(t, all, subject,
		json_pack("[O, O*]", json_get(decision, "rows"), by_file ? json_get(decision, "file") : NULL));
	return all;
}

/* The term owns the result. */
static json_t *fingerprints(struct semester *t, const struct student_lab *s, bool by_file)
{
	json_t *all = semester_object(t), *decision;
	const char *subject;
	json_object_foreach(s->decisions, subject, decision)
		add_decision(t, all, subject, decision, by_file);
	const char *attempt = s->counted ? attempt_id(s->counted) : "";
	add_fingerprint(t, all, LATENESS, json_pack("[s, s]", attempt, json_text(s->late, "summary")));
	add_fingerprint(t, all, TESTS, json_pack("[s, f]", attempt, s->counted ? s->counted->earned : 0.0));
	return all;
}

json_t *dispute_state(struct semester *t, const struct student_lab *counts, const struct student_lab *other)
{
	json_t *ours = fingerprints(t, counts, false), *theirs = fingerprints(t, other, false), *value;
	json_t *exact = fingerprints(t, counts, true), *state = json_object();
	const char *subject, *lateness = ledger_hash(&t->arena, LATENESS), *tests = ledger_hash(&t->arena, TESTS);
	json_object_foreach(ours, subject, value)
		if (!json_equal(value, json_get(theirs, subject)) && strcmp(subject, lateness) != 0)
			json_object_set(state, subject, json_get(exact, subject));
	/* A disputed waiver or choice of attempt changes these too, but entering it again settles everything. */
	if (json_get(state, ledger_hash(&t->arena, "attempt")))
		json_object_del(state, tests);
	bool other_time = counts->counted && other->counted &&
		strcmp(attempt_id(counts->counted), attempt_id(other->counted)) == 0 &&
		counts->counted->submitted.value != other->counted->submitted.value;
	if (other_time || !json_object_size(state))
		json_object_set(state, lateness, json_get(exact, lateness));
	return state;
}

bool dispute_is_open(struct semester *t, const struct student_lab *s, json_t *state)
{
	json_t *now = fingerprints(t, s, true), *value;
	const char *subject;
	add_fingerprint(t, now, GIVEN_TIME, json_pack("[O*]", s->counted ? s->counted->given : NULL));
	json_object_foreach(state, subject, value)
		if (json_equal(value, json_get(now, subject)))
			return true;
	return false;
}

/* The key of a confirmation has the hash of the dispute's state. */
static bool is_confirmed(struct semester *t, const json_t *state)
{
	return json_array_size(semester_select(t, "SELECT 1 FROM facts WHERE kind = '"
		FACT_CONFIRMED "' AND instr(key, ?1)", SQL_TEXTS(row_hash(t, state)), IGNORED_ERROR));
}

int dispute_raise(struct semester *t, const char *subject, const json_t *old, const json_t *new, struct err *e)
{
	const json_t *before = add_decision(t, semester_object(t), subject, old, true);
	json_t *disputes = ledger_facts(&t->ledger, FACT_DISPUTE, e), *dispute;
	const char *key, *hash = ledger_hash(&t->arena, subject);
	bool settles = false;
	if (!disputes)
		return -1;
	json_object_foreach(disputes, key, dispute)
		settles |= json_equal(json_get(json_get(dispute, "state"), hash), json_get(before, hash)) &&
			semester_find_work(t, dispute) == semester_find_work(t, new) &&
			!is_confirmed(t, json_get(dispute, "state"));
	key = semester_printf(t, "%s row %zu", t->ledger.run, json_object_size(disputes));
	json_decref(disputes);
	const char *reason = semester_printf(t, "it would have %s, which %s entered earlier",
		decision_text(t, old), json_text(json_get(old, "entry"), "author"));
	return settles ? 0 : ledger_put_fact(&t->ledger, FACT_DISPUTE, key, json_pack("{s:O, s:O, s:s, s:o}",
		"lab", json_get(new, "lab"), "person", json_get(new, "person"), "reason", reason,
		"state", add_decision(t, json_object(), subject, new, true)), e);
}

int disputes_store(const struct ledger *l, json_t *disputes, struct err *e)
{
	const char *subject;
	json_t *fact;
	int n = 0;
	json_object_foreach(disputes, subject, fact) {
		char key[sizeof l->run + 16];
		snprintf(key, sizeof key, "%s %d", l->run, ++n);
		if (ledger_put_fact(l, FACT_DISPUTE, key, json_incref(fact), e) != 0)
			return -1;
	}
	return 0;
}

void dispute_note_move(struct semester *t, struct file_edit *edit, const char *subject, const json_t *decision)
{
	json_array_append_new(edit->moved, json_pack("{s:O, s:O, s:s, s:o}", "lab", json_get(decision, "lab"), "person",
		json_get(decision, "person"), "reason",
		json_get(decision, "item") ? decision_text(t, decision) : "row in --times",
		"moved", add_decision(t, json_object(), subject, decision, true)));
}

int disputes_store_moves(struct semester *t, const struct file_edit *edit, struct err *e)
{
	size_t n = json_array_size(edit->moved);
	bool is_correction = edit->repeats || (n == edit->deleted && n == edit->rows);
	json_t *fact;
	for (size_t i = 0; is_correction && !t->replaying && (fact = json_array_get(edit->moved, i)); i++) {
		const char *key = semester_printf(t, "%s moved %s", t->ledger.run, row_hash(t, fact));
		const struct student_lab *s = semester_find_work(t, fact);
		if (s && adjustment_excuse(s)) /* there is no score to hold */
			warning_add(t->warnings, "%s: a row has moved to another student, but %s still has it: %s. To cancel it, "
				"pass the old row with the points \"withdrawn\"", json_text(fact, "lab"),
				student_id(&(struct student){ .person = json_get(fact, "person") }), json_text(fact, "reason"));
		else if (ledger_put_fact(&t->ledger, FACT_DISPUTE, key, json_incref(fact), e) != 0)
			return -1;
	}
	return 0;
}
