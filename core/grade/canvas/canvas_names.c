#include "canvas_names.h"

#include "canvas_assignment.h"
#include "identity.h"
#include "semester_names.h"

/* Identities (identity.h) by Canvas ID; owned. A token may not be allowed to see all fields. */
static json_t *class_list(const struct canvas_assignment *a)
{
	static const char *const fields[][2] = { { "name", "name" }, { "login", "login_id" }, { "number", "sis_user_id" },
		{ "email", "email" } };
	json_t *list = json_object(), *submission;
	const char *id;
	json_object_foreach(a->submissions, id, submission) {
		json_t *identity = identity_new(), *person = identity_person(identity, 0);
		person_set(person, "canvas_id", id);
		for (size_t i = 0; i < ARRAY_LEN(fields); i++)
			person_set(person, fields[i][0], json_text(json_get(submission, "user"), fields[i][1]));
		json_object_set_new(list, id, identity);
	}
	return list;
}

/* For a name that matches no field. Canvas seldom shows addresses, but most begin with the login. The result is owned:
 * the student, an empty object if the name is nobody's, or NULL if the list cannot tell. */
static json_t *find_unmatched(json_t *list, const char *name)
{
	bool is_nobody = json_object_size(list) > 0;
	bool may_be_hidden_number = strpbrk(name, "0123456789") && !strpbrk(name, "@ ");
	const char *id;
	json_t *identity;
	json_object_foreach(list, id, identity) {
		json_t *person = identity_person(identity, 0);
		const char *login = person_get(person, "login");
		if (person_has_mailbox(person, name))
			return json_copy(person);
		may_be_hidden_number &= !json_get(person, "number");
		is_nobody &= !name_resembles_person(name, person);
		is_nobody &= strchr(name, '@') ? json_get(person, "email") || strchr(login, '@') : *login != '\0';
	}
	return is_nobody && !may_be_hidden_number ? json_object() : NULL;
}

static int store_meanings(const struct ledger *l, json_t *list, json_t *names, struct err *e)
{
	json_t *found = identities_find(list, names), *match;
	const char *name;
	int rc = 0;
	json_object_foreach(found, name, match) {
		json_t *person = NULL;
		if (json_is_string(match))
			person = json_copy(identity_person(json_get(list, json_string_value(match)), 0));
		else if (json_integer_value(match) == 0)
			person = find_unmatched(list, name);
		json_object_set_new(person, NAME_FROM_CANVAS, json_true());
		if (person && ledger_put_fact(l, "name", name, person, e) != 0)
			rc = -1;
	}
	json_decref(found);
	return rc;
}

int canvas_names_learn(const struct ledger *l, const char *url, const char *token, json_t *names, struct err *e)
{
	json_t *known = ledger_facts(l, "name", e), *unknown = json_object(), *value;
	const char *name;
	int rc = known ? 0 : -1;
	json_object_foreach(names, name, value) {
		const json_t *person = json_get(known, name);
		if (!person || (json_get(person, NAME_FROM_CANVAS) && !json_get(person, "canvas_id")))
			json_object_set_nocheck(unknown, name, value);
	}
	if (rc == 0 && json_object_size(unknown)) {
		struct canvas_assignment a;
		json_t *list = canvas_assignment_read(&a, url, token, &(struct err){ "" }) == 0 ? class_list(&a) : NULL;
		rc = list ? store_meanings(l, list, unknown, e) : 0;
		json_decref(list);
		canvas_assignment_done(&a);
	}
	json_decref(unknown);
	json_decref(known);
	return rc;
}
