#include "roster.h"

#include <ctype.h>

#include "grade/intake/records.h"
#include "identity.h"

enum { ID_BYTES_MAX = 40 };

static const char *main_id(const json_t *person)
{
	return json_get_string(person, "email", person_get(person, "number"));
}

/* Canvas, Moodle and GitHub have the ID in the submission's name. */
uint64_t identity_signature(const json_t *identity)
{
	uint64_t sum = 0;
	for (size_t i = 0; identity_person(identity, i); i++) {
		uint64_t hash = 0;
		for (const char *c = main_id(identity_person(identity, i)); *c; c++)
			hash = hash_bytes(hash, &(char){ (char)tolower((unsigned char)*c) }, 1);
		sum += hash;
	}
	return sum;
}

static const char *first_file(const json_t *identity)
{
	const char *file = json_string_value(record_element(identity, "files", 0));
	return file ? file : "";
}

/* A submitter of whom only the name is known is nobody else's namesake: the submission's number stands in. */
static const char *owner_of(struct arena *a, const json_t *identity)
{
	const json_t *person = identity_person(identity, 0);
	if (identity_signature(identity))
		return arena_printf(a, "%llx", (unsigned long long)identity_signature(identity));
	return json_object_size(person) == 1 && json_get(person, "name") ? first_file(identity) : "";
}

static const char *free_name(struct class *c, const char *who, const json_t *known, const json_t *named)
{
	const json_t *identity = json_get(c->identities, who);
	const char *id = main_id(identity_person(identity, 0)), *owner = owner_of(&c->arena, identity), *name = who;
	bool usable = *id && !strchr(id, '/') && strlen(id) <= ID_BYTES_MAX;
	for (int n = 2; json_get(named, name) ||
	     (json_get(known, name) && strcmp(owner_of(&c->arena, json_get(known, name)), owner) != 0); n++)
		name = usable && n == 2 ? arena_printf(&c->arena, "%s (%s)", who, id) :
			arena_printf(&c->arena, "%s (%d)", who, n);
	return name;
}

void submission_names_assign(struct class *c, json_t *known)
{
	json_t *by_owner = json_object(), *named = json_object(), *identity;
	const char *who;
	json_object_foreach(known, who, identity) {
		const char *owner = owner_of(&c->arena, identity);
		if (*owner && !json_get(by_owner, owner))
			record_set_text(by_owner, owner, who);
	}
	for (size_t i = 0; i < c->n; i++) {
		who = c->one[i].work.who;
		identity = json_get(c->identities, who);
		const char *name = json_get_string(by_owner, owner_of(&c->arena, identity), NULL);
		name = name && !json_get(named, name) ? arena_printf(&c->arena, "%s", name) : free_name(c, who, known, named);
		json_object_set_nocheck(named, name, identity);
		c->one[i].work.who = name;
	}
	json_decref(by_owner);
	json_decref(c->identities);
	c->identities = named;
}

static int add_spelling(struct class *c, json_t *spellings, const char *name, struct err *e)
{
	char *lower = arena_printf(&c->arena, "%s", name);
	for (char *at = lower; *at; at++)
		*at = (char)tolower((unsigned char)*at);
	const char *other = json_get_string(spellings, lower, name);
	if (strcmp(other, name) != 0)
		return err_set(e, "the submissions \"%.100s\" and \"%.100s\" differ only in case, which the output "
			"folder ignores. Rename one, or put --out on a local disk", other, name);
	record_set_text(spellings, lower, name);
	return 0;
}

int submission_names_check_case(struct class *c, json_t *known, struct err *e)
{
	json_t *spellings = json_object();
	int rc = 0;
	for (void *at = json_object_iter(known); at; at = json_object_iter_next(known, at))
		add_spelling(c, spellings, json_object_iter_key(at), e); /* only a new submission can be renamed */
	for (size_t i = 0; i < c->n && rc == 0; i++)
		rc = add_spelling(c, spellings, c->one[i].work.who, e);
	json_decref(spellings);
	return rc;
}

void submission_names_restore(struct class *c, const json_t *origins)
{
	for (size_t i = 0; i < c->n; i++) {
		const char *who = c->one[i].work.who;
		const json_t *origin = json_get(origins, who);
		const char *name = json_text(origin, "who");
		if (!origin || !json_get(identity_person(json_get(c->identities, who), 0), "folder") ||
		    (strcmp(name, who) != 0 && json_get(c->identities, name)))
			continue;
		json_object_del(c->identities, who);
		json_object_set_new_nocheck(c->identities, name, json_deep_copy(json_get(origin, "identity")));
		c->one[i].work.who = arena_printf(&c->arena, "%s", name);
	}
}
