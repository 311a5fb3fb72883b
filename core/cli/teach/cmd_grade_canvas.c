#include "cmd_grade_canvas.h"

#include "canvas_times.h"
#include "identity.h"

int grade_read_canvas(struct grade_session *s, struct err *e)
{
	const struct grade_options *o = &s->o;
	bool needs_times = canvas_times_is_url(o->times);
	if (!needs_times && (!o->push || !*o->token || o->roster))
		return 0;
	struct canvas_assignment a;
	struct err why = { "" };
	if (canvas_assignment_read(&a, needs_times ? o->times : o->push, o->token, &why) == 0) {
		if (needs_times)
			s->in.times = canvas_times_read(&a, s->class.identities, s->class.warnings, &why);
		if (!o->roster)
			s->in.roster = canvas_class_list(&a);
		s->in.roster_is_default = !o->roster;
	}
	canvas_assignment_done(&a);
	return needs_times && !s->in.times ? err_set(e, "%s", why.text) : 0;
}

/* Otherwise the list is another course's, or the work is anonymous. */
static bool lists_most_submitters(const struct grade_session *s, const json_t *entries)
{
	struct person_index listed = person_index_new();
	json_t *identities = json_copy(s->class.identities), *item;
	const char *who;
	size_t found = 0;
	for (size_t i = 0; (item = json_array_get(s->in.roster, i)); i++)
		person_index_put(&listed, PERSON_NONE, item);
	for (size_t i = 0; (item = json_array_get(entries, i)); i++)
		if (json_get(s->labs, json_text(item, "lab")))
			json_object_set_nocheck(identities, json_text(item, "who"), json_get(json_get(item, "facts"), "identity"));
	json_object_foreach(identities, who, item)
		found += person_index_find(&listed, identity_person(item, 0)) != PERSON_NONE;
	bool most = found && 2 * found >= json_object_size(identities);
	person_index_done(&listed);
	json_decref(identities);
	return most;
}

/* Beside a roster without Canvas's IDs, the list could add each student a second time. */
static bool are_from_canvas(json_t *rosters)
{
	const char *lab;
	json_t *roster;
	json_object_foreach(rosters, lab, roster)
		if (json_array_size(roster) && !json_get(json_array_get(roster, 0), "canvas_id"))
			return false;
	return true;
}

int grade_check_class_list(struct grade_session *s, struct err *e)
{
	if (!s->in.roster_is_default)
		return 0;
	json_t *entries = ledger_entries(&s->ledger, e), *rosters = ledger_facts(&s->ledger, "roster", e);
	int rc = entries && rosters ? 0 : -1;
	if (!are_from_canvas(rosters) || !lists_most_submitters(s, entries)) {
		json_decref(s->in.roster);
		s->in.roster = NULL;
	}
	json_decref(entries);
	json_decref(rosters);
	return rc;
}
