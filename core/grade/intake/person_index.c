#include "person_index.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "identity.h"
#include "person_name.h"

/* "submission" stands in for a person without any ID. */
static const char *const id_fields[] = { "canvas_id", "email", "number", "login", "github", "identifier",
	"anonymous_id", "submission" };

enum { NUMBER = 2, STRONG_IDS = 5, KEYS = ARRAY_LEN(id_fields) + 3 };

struct keys {
	char *text[KEYS]; /* owned; strongest first; NULL if the record lacks that ID */
};

static char *lowercase(char *text)
{
	for (char *c = text; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	return text;
}

static struct keys keys_of(const json_t *person)
{
	const char *moodle = person_get(person, "moodle_id");
	const char *folder = json_get_string(person, "folder", person_get(person, "alias"));
	struct keys k = { { NULL } };
	size_t i = 0;
	for (; i < ARRAY_LEN(id_fields); i++) {
		const char *id = person_get(person, id_fields[i]);
		if (*id && !(*moodle && strcmp(id_fields[i], "identifier") == 0))
			k.text[i] = xasprintf("%s %s", id_fields[i], id);
		if (k.text[i] && i < STRONG_IDS)
			lowercase(k.text[i]);
	}
	if (*moodle)
		k.text[i] = xasprintf("moodle %s %llx", moodle, (unsigned long long)name_hash(person_get(person, "name")));
	if (*moodle && json_get(person, "scope") && !json_get(person, "unmatched"))
		k.text[i + 1] = xasprintf("participant %s %s", moodle, person_get(person, "scope"));
	if (*folder)
		k.text[i + 2] = strchr(folder, '@') ? lowercase(xasprintf("email %s", folder)) : xasprintf("login %s", folder);
	return k;
}

/* Students type their own numbers, so a common one does not outweigh another name and another login. */
static bool ids_conflict(const json_t *a, const json_t *b, size_t common)
{
	bool may_change_email = common < STRONG_IDS && same_name(person_get(a, "name"), person_get(b, "name"));
	bool any_id = common == NUMBER && !may_change_email;
	for (size_t i = 0; (i < common || any_id) && i < STRONG_IDS; i++) {
		const char *x = person_get(a, id_fields[i]), *y = person_get(b, id_fields[i]);
		if (*x && *y && strcasecmp(x, y) != 0 && !(may_change_email && strcmp(id_fields[i], "email") == 0))
			return true;
	}
	return false;
}

struct person_index person_index_new(void)
{
	return (struct person_index){ json_array(), json_object() };
}

void person_index_done(struct person_index *x)
{
	json_decref(x->people);
	json_decref(x->keys);
}

size_t person_index_find(const struct person_index *x, const json_t *person)
{
	struct keys k = keys_of(person);
	size_t found = PERSON_NONE;
	for (size_t i = 0; i < KEYS; i++) {
		const json_t *holders = k.text[i] ? json_get(x->keys, k.text[i]) : NULL;
		for (size_t h = 0; h < json_array_size(holders) && found == PERSON_NONE; h++) {
			size_t position = (size_t)json_integer_value(json_array_get(holders, h));
			if (!ids_conflict(person, json_array_get(x->people, position), i))
				found = position;
		}
		free(k.text[i]);
	}
	return found;
}

size_t person_index_put(struct person_index *x, size_t position, json_t *person)
{
	struct keys k = keys_of(person);
	if (position == PERSON_NONE) {
		position = json_array_size(x->people);
		json_array_append_new(x->people, json_object());
	}
	json_object_update(json_array_get(x->people, position), person);
	for (size_t i = 0; i < KEYS; i++) {
		if (!k.text[i])
			continue;
		if (!json_get(x->keys, k.text[i]))
			json_object_set_new_nocheck(x->keys, k.text[i], json_array());
		json_array_append_new(json_get(x->keys, k.text[i]), json_integer((json_int_t)position));
		free(k.text[i]);
	}
	return position;
}

json_t *person_general(const json_t *person)
{
	static const char *const fields[] = { "name", "profile", "canvas_id", "email", "number", "login", "github",
		"section", "group" };
	json_t *general = json_object();
	for (size_t i = 0; i < ARRAY_LEN(fields); i++)
		person_set(general, fields[i], person_get(person, fields[i]));
	if (!json_get(person, "moodle_id"))
		person_set(general, "identifier", person_get(person, "identifier"));
	return general;
}
