#include "person_index.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "grade/intake/records.h"
#include "identity.h"
#include "person_name.h"

/* "submission" stands in for a person without any ID. */
static const char *const id_fields[] = { "canvas_id", "email", "number", "login", "github", "identifier",
	"anonymous_id", "submission" };

enum { CANVAS_ID, EMAIL, NUMBER, STRONG_IDS = 5, LOGIN_AS_EMAIL = ARRAY_LEN(id_fields) + 3, KEYS };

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
	if (strchr(person_get(person, "login"), '@'))
		k.text[LOGIN_AS_EMAIL] = lowercase(xasprintf("email %s", person_get(person, "login")));
	return k;
}

static bool id_differs(const json_t *a, const json_t *b, size_t id)
{
	const char *x = person_get(a, id_fields[id]), *y = person_get(b, id_fields[id]);
	return *x && *y && strcasecmp(x, y) != 0;
}

/* Whether one of the first `n` IDs differs. With the same name, the email address may have changed. */
static bool any_id_differs(const json_t *a, const json_t *b, size_t n, bool may_change_email)
{
	for (size_t i = 0; i < n && i < STRONG_IDS; i++)
		if (id_differs(a, b, i) && !(may_change_email && i == EMAIL))
			return true;
	return false;
}

bool people_differ_despite_number(const json_t *a, const json_t *b)
{
	bool namesakes = same_name(person_get(a, "name"), person_get(b, "name"));
	return any_id_differs(a, b, namesakes ? NUMBER : STRONG_IDS, namesakes);
}

bool is_student_number(const char *text)
{
	return strpbrk(text, "123456789");
}

bool person_index_trusts_number(const struct person_index *x, const json_t *person)
{
	return is_student_number(person_get(person, "number")) && !json_get(x->distrusted, person_get(person, "number"));
}

/* `common` is the position of the key that both have. */
static bool ids_conflict(const struct person_index *x, const json_t *a, const json_t *b, size_t common)
{
	const char *name = person_get(a, "name"), *other_name = person_get(b, "name");
	if (common == NUMBER)
		return person_index_trusts_number(x, a) ? id_differs(a, b, CANVAS_ID) : people_differ_despite_number(a, b);
	bool reassigned = common == EMAIL && id_differs(a, b, NUMBER) && *name && *other_name &&
		!names_share_word(name, other_name) && person_index_trusts_number(x, a) && person_index_trusts_number(x, b);
	return reassigned || any_id_differs(a, b, common, common < STRONG_IDS && same_name(name, other_name));
}

struct person_index person_index_new(void)
{
	return (struct person_index){ json_array(), json_object(), json_object(), json_array() };
}

void person_index_done(struct person_index *x)
{
	json_decref(x->people);
	json_decref(x->keys);
	json_decref(x->distrusted);
	json_decref(x->joined);
}

void person_index_distrust_number(struct person_index *x, const json_t *person)
{
	keys_add(x->distrusted, person_get(person, "number"));
}

void person_index_mark_joined(struct person_index *x, size_t position)
{
	json_array_set_new(x->joined, position, json_true());
}

bool person_index_is_joined(const struct person_index *x, size_t position)
{
	return json_is_true(json_array_get(x->joined, position));
}

/* The merged person has only one value of each ID, so it cannot speak for a student whose records were joined. */
static bool fits(const struct person_index *x, const json_t *person, size_t position, size_t common)
{
	if (person_index_is_joined(x, position) && (common != NUMBER || person_index_trusts_number(x, person)))
		return true;
	const json_t *holder = json_array_get(x->people, position);
	if (common != LOGIN_AS_EMAIL)
		return !ids_conflict(x, person, holder, common);
	return strcasecmp(person_get(person, "login"), person_get(holder, "login")) != 0 && /* or the login has decided */
		!ids_conflict(x, person, holder, EMAIL);
}

size_t person_index_find(const struct person_index *x, const json_t *person)
{
	struct keys k = keys_of(person);
	size_t found = PERSON_NONE;
	for (size_t i = 0; i < KEYS; i++) {
		const json_t *holders = k.text[i] ? json_get(x->keys, k.text[i]) : NULL;
		for (size_t h = 0; h < json_array_size(holders) && found == PERSON_NONE; h++) {
			size_t position = (size_t)json_integer_value(json_array_get(holders, h));
			if (fits(x, person, position, i))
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
		json_array_append_new(x->joined, json_false());
		if (k.text[NUMBER] && json_get(x->keys, k.text[NUMBER]))
			person_index_distrust_number(x, person);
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
		"section", "group", "former_email" };
	json_t *general = json_object();
	for (size_t i = 0; i < ARRAY_LEN(fields); i++)
		person_set(general, fields[i], person_get(person, fields[i]));
	if (!json_get(person, "moodle_id"))
		person_set(general, "identifier", person_get(person, "identifier"));
	return general;
}
