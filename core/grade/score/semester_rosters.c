#include "semester_update.h"

#include <stdlib.h>
#include <strings.h>

#include "base/compare.h"
#include "grade/intake/download.h"
#include "grade/intake/moodle_worksheet.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/records.h"
#include "grade/intake/timestamp.h"
#include "lateness.h"
#include "semester_attempts.h"

/* Copies the fields that say which lab or column they are about (roster.h). */
static void copy_scores(json_t *to, json_t *from)
{
	const char *field;
	json_t *value;
	json_object_foreach(from, field, value)
		if (strchr(field, ' '))
			json_object_set(to, field, value);
}

static bool is_saved_earlier(const json_t *row, const json_t *known, const char *field)
{
	return json_get(row, field) && atoll(person_get(row, field)) < atoll(person_get(known, field));
}

/* Notes when each score was last seen to be different. An earlier export does not replace the scores of a later one. */
static void follow_scores(json_t *row, json_t *older)
{
	json_t *fields = json_copy(row), *value;
	const char *saved;
	json_object_foreach(fields, saved, value) {
		if (!starts_with(saved, ROSTER_SAVED))
			continue;
		if (is_saved_earlier(row, older, saved))
			copy_scores(row, older);
		const char *field = saved + strlen(ROSTER_SAVED);
		char *since = xasprintf(ROSTER_SINCE "%s", field);
		bool is_same = record_has(row, field, person_get(older, field)) &&
			record_has(row, "modified", person_get(older, "modified"));
		person_set(row, since, person_get(older, is_same ? since : saved));
		free(since);
	}
	json_decref(fields);
}

/* A row keeps the older values of columns that its file lacks. But a worksheet is complete: an extension that it no
 * longer has was withdrawn. */
static void inherit_fields(json_t *row, json_t *older, const json_t *columns)
{
	json_t *source = json_get(row, "moodle_id") ? person_general(older) : json_incref(older), *value;
	const char *field;
	json_object_foreach(source, field, value)
		if (!json_get(columns, field) && !(json_get(row, "moodle_id") && strcmp(field, "group") == 0))
			json_object_set(row, field, value);
	if (json_get(row, "email") && strcasecmp(person_get(row, "email"), person_get(older, "email")) != 0)
		person_set(row, "former_email", person_get(older, "email"));
	follow_scores(row, older);
	json_decref(source);
}

/* Copies the rows of `first`, and appends those of other people in `second`. A lab's teams are its own. */
static json_t *combined_copy(const json_t *first, const json_t *second, bool own_teams)
{
	json_t *rows = json_array(), *columns = json_object(), *row;
	struct person_index index = person_index_new();
	list_foreach(first, row) {
		json_array_append_new(rows, json_copy(row));
		json_object_update(columns, row);
		person_index_put(&index, PERSON_NONE, row);
	}
	for (size_t i = 0; json_array_get(second, i); i++) {
		row = json_copy(json_array_get(second, i));
		if (own_teams)
			json_object_del(row, "group");
		size_t at = person_index_find(&index, row);
		if (at == PERSON_NONE)
			json_array_append(rows, row);
		else
			inherit_fields(json_array_get(rows, at), row, columns);
		json_decref(row);
	}
	person_index_done(&index);
	json_decref(columns);
	return rows;
}

static json_t *combine(struct semester *t, const json_t *first, const json_t *second, bool own_teams)
{
	return semester_own(t, combined_copy(first, second, own_teams));
}

/* The rows that have an ID which holds for the whole term. A run about several labs brings scores, but no teams. */
static json_t *general_rows(struct semester *t, const json_t *roster, bool is_summary)
{
	static const char *const ids[] = { "canvas_id", "email", "number", "login", "github", "identifier" };
	json_t *rows = semester_array(t);
	json_t *listed;
	list_foreach(roster, listed) {
		json_t *row = person_general(listed);
		bool has_id = false;
		if (is_summary) {
			json_object_del(row, "group");
			copy_scores(row, listed);
		}
		for (size_t k = 0; k < ARRAY_LEN(ids); k++)
			has_id |= json_get(row, ids[k]) != NULL;
		if (has_id)
			json_array_append(rows, row);
		json_decref(row);
	}
	return rows;
}

static json_t *whole_class(struct semester *t, json_t *stored)
{
	json_t *class = NULL, *roster;
	const char *lab;
	json_object_foreach(stored, lab, roster)
		class = combine(t, general_rows(t, roster, false), class, false);
	return class;
}

/* A worksheet is older than the stored one if it adds no submission, and either lacks one or was saved earlier. */
static bool is_older_worksheet(const json_t *roster, const json_t *stored)
{
	json_t *by_participant = json_object(), *row;
	bool lacks = false, adds = false;
	list_foreach(stored, row)
		if (json_get(row, "moodle_id"))
			json_object_set(by_participant, person_get(row, "moodle_id"), row);
	list_foreach(roster, row) {
		const json_t *known = json_get(by_participant, person_get(row, "moodle_id"));
		int64_t known_s = timestamp_seconds(known, "submitted");
		lacks |= is_saved_earlier(row, known, ROSTER_SAVED "grade");
		adds |= timestamp_seconds(row, "submitted") > known_s;
		lacks |= timestamp_seconds(row, "submitted") < known_s && !json_get(row, UNREADABLE_TIME);
	}
	json_decref(by_participant);
	return lacks && !adds;
}

static void warn_of_older_worksheet(json_t *warnings, const char *lab)
{
	warning_add(warnings, "%s: " NEWER_WORKSHEET ", whose extensions and due dates still count. "
		"If that one was wrong, add --forget roster", lab);
}

/* A lab that is first graded without the instructor's roster keeps the teams as they are at that time. */
static int store_roster(struct semester *t, const char *lab, const json_t *roster, bool is_default, json_t *stored,
	struct err *e)
{
	const json_t *before = json_get(stored, lab);
	if (is_older_worksheet(roster, before)) {
		warn_of_older_worksheet(t->warnings, lab);
		return 0;
	}
	const json_t *known = before || (roster && !is_default) ? before : whole_class(t, stored);
	json_t *rows = combine(t, before && semester_is_summary(t) ? general_rows(t, roster, true) : roster, known, false);
	if (!json_array_size(rows) || json_equal(rows, before))
		return 0;
	return ledger_put_fact(&t->ledger, "roster", lab, json_incref(rows), e);
}

/* Sets `given` to the run's roster as it applies to each named lab. */
static int store_rosters(struct semester *t, const struct semester_inputs *in, json_t **given, struct err *e)
{
	json_t *stored = semester_facts(t, "roster", e);
	for (size_t i = 0; stored && i < t->labs_n; i++) {
		if (!t->lab[i].named)
			continue;
		given[i] = semester_is_summary(t) ? in->roster :
			work_owners_keep(t, i, in->roster, json_get(stored, t->lab[i].name), in->team_changes, e);
		if ((in->roster && !given[i]) ||
		    store_roster(t, t->lab[i].name, given[i], in->roster_is_default, stored, e) != 0)
			return -1;
	}
	return stored ? 0 : -1;
}

int semester_rosters_load(struct semester *t, const struct semester_inputs *in, struct err *e)
{
	json_t *given[SEMESTER_LABS_MAX] = { NULL };
	if ((in->roster || json_object_size(t->download)) && store_rosters(t, in, given, e) != 0)
		return -1;
	json_t *stored = semester_facts(t, "roster", e), *class = whole_class(t, stored);
	for (struct semester_lab *lab = t->lab; lab < t->lab + t->labs_n; lab++) {
		const json_t *own = json_get(stored, lab->name), *roster = given[lab - t->lab];
		if (is_older_worksheet(roster, own))
			own = combine(t, roster, own, false); /* it still has the times of this run's download */
		json_t *rows = combine(t, own, class, true);
		lab->roster = json_array_size(rows) ? rows : NULL;
		lab->own_rows = json_array_size(own);
	}
	return stored ? 0 : -1;
}

int semester_rosters_add(const struct ledger *l, const char *lab, const json_t *roster, json_t *warnings, struct err *e)
{
	json_t *stored = ledger_facts(l, "roster", e);
	const json_t *before = json_get(stored, lab);
	bool outdated = is_older_worksheet(roster, before);
	if (outdated)
		warn_of_older_worksheet(warnings, lab);
	int rc = !stored ? -1 : ledger_put_fact(l, "roster", lab,
		outdated ? combined_copy(before, roster, false) : combined_copy(roster, before, false), e);
	json_decref(stored);
	return rc;
}

/* --- entries --- */

static bool is_settled(const json_t *entry)
{
	const json_t *facts = json_get(entry, "facts");
	bool settled = json_get(facts, "people");
	for (size_t i = 0; identity_person(facts, i); i++)
		settled &= !json_get(identity_person(facts, i), "unmatched");
	return settled;
}

static bool is_of(const json_t *entry, const struct semester_lab *lab)
{
	return record_has(entry, "lab", lab->name);
}

/* Copies the identities of the lab's submissions, as their downloads gave them. */
static json_t *identities_of(const struct semester *t, const struct semester_lab *lab)
{
	json_t *identities = json_object(), *entry;
	list_foreach(t->entries, entry) {
		if (!is_of(entry, lab) || !json_get(entry, "last"))
			continue;
		json_t *identity = json_deep_copy(entry_fact(entry, "identity"));
		record_set_int(identity, "signature", (json_int_t)identity_signature(identity));
		if (lab->roster)
			student_joins_complete(t, identity);
		if (!json_get(entry, "current"))
			keys_add(identity, "earlier");
		if (is_settled(entry))
			keys_add(identity, "settled");
		json_object_set_new_nocheck(identities, json_text(entry, "who"), identity);
	}
	return identities;
}

/* The members of a Moodle group share one time, which the worksheet repeats in each row. */
static int complete_entry(struct semester *t, json_t *entry, const json_t *matched, struct err *e)
{
	json_t *facts = json_get(entry, "facts");
	if ((json_int_t)identity_signature(json_get(facts, "identity")) != record_int(matched, "signature"))
		return 0; /* a namesake's, from a merged folder */
	if (!is_settled(entry)) {
		json_object_set(facts, "people", json_get(matched, "people"));
		json_object_set(facts, "duplicate", json_get(matched, "duplicate"));
	}
	for (size_t i = 0; json_get(entry, "last") && identity_person(matched, i); i++) {
		json_t *time = json_get(identity_person(matched, i), "submitted");
		if (time && !json_get(json_get(facts, "time"), "submitted"))
			json_object_set_new(facts, "time", json_pack("{s:s, s:O}", "source", TIME_MOODLE, "submitted", time));
	}
	return ledger_revise(&t->ledger, entry, e);
}

static int apply_to_lab(struct semester *t, const struct semester_lab *lab, json_t *everyone, struct err *e)
{
	json_t *identities = identities_of(t, lab), *warnings = semester_array(t), *entry;
	int rc = 0;
	if (lab->roster)
		identities_apply_roster(identities, everyone, lab->roster, warnings);
	attempts_warn(identities, warnings);
	const char *prefix = t->course || t->labs_n > 1 ? semester_printf(t, "%s: ", lab->name) : "";
	for (size_t i = 0; lab->named && i < json_array_size(warnings); i++)
		warning_add(t->warnings, "%s%s", prefix, list_text(warnings, i));
	for (size_t i = 0; lab->roster && rc == 0 && (entry = json_array_get(t->entries, i)); i++)
		if (is_of(entry, lab))
			rc = complete_entry(t, entry, json_get(identities, json_text(entry, "who")), e);
	json_decref(identities);
	return rc;
}

int semester_rosters_apply(struct semester *t, struct err *e)
{
	json_t *everyone = gradebook_identities(t->ledger.book, e);
	int rc = everyone ? 0 : -1;
	for (size_t i = 0; i < t->labs_n && rc == 0; i++)
		rc = apply_to_lab(t, &t->lab[i], everyone, e);
	json_decref(everyone);
	return rc;
}
