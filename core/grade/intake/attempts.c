#include "download.h"

#include <ctype.h>
#include <regex.h>
#include <stdlib.h>

#include "grade/intake/people/identity.h"
#include "records.h"

enum { NAMES_SHOWN = 6, SCHEME_MIN = 4 };

#define DATE "20[0-9]{2}[-_.][01][0-9][-_.][0-3][0-9]"
#define TIME "[0-2][0-9][-_.:h]?[0-5][0-9]([-_.:]?[0-5][0-9])?"

/* Removing each pattern's first group from a name leaves the part that stands for the student. */
static const struct { const char *pattern; bool from_platform; } marks[] = {
	{ "^[0-9]+-[0-9]+ - .*( - [0-9a-z ,.]+20[0-9]{2},? [0-9].*)", true },
	{ "@[a-z0-9.-]+(_[0-9]+_.*)", true },
	{ "([-_ ]*" DATE "([-_ t]+" TIME "z?)?)", false },
	{ "([-_ ]+20[0-9]{2}[01][0-9][0-3][0-9][-_t]" TIME "z?)", false },
	{ ".( ?\\([0-9]{1,2}\\))$", false },
	{ "[^-_ .]([-_ .]+(attempt|try|version|rev|v)[-_ ]?[0-9]{1,2})$", false },
	{ "[^-_ .]([-_ .]+(resubmission|resubmitted|resubmit|copy|final|late|new|old|fixed|updated)[-_ ]?[0-9]?)$", false },
};

struct student_name {
	char *text;         /* owned; in lower case, without the marks */
	bool from_platform;
	size_t stem;        /* its length without a final counter such as "-2" */
};

static struct student_name student_of(const regex_t *patterns, const char *who)
{
	struct student_name name = { .text = xstrdup(who) };
	regmatch_t match[2];
	for (char *c = name.text; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	for (size_t i = 0; i < ARRAY_LEN(marks) && !name.from_platform;) {
		if (regexec(&patterns[i], name.text, ARRAY_LEN(match), match, 0) != 0) {
			i++;
			continue;
		}
		const char *rest = name.text + match[1].rm_eo;
		memmove(name.text + match[1].rm_so, rest, strlen(rest) + 1);
		name.from_platform = marks[i].from_platform;
		i = 0;
	}
	size_t n = strlen(name.text);
	bool counted = n > 2 && strchr("123456789", name.text[n - 1]) && strchr("-_ ", name.text[n - 2]);
	name.stem = counted && !name.from_platform ? n - 2 : n;
	return name;
}

static bool is_identified(const json_t *identity)
{
	const json_t *person = identity_person(identity, 0);
	static const char *const fields[] = { "canvas_id", "anonymous_id", "moodle_id", "identifier", "number", "login",
		"email" };
	for (size_t i = 0; i < ARRAY_LEN(fields); i++)
		if (json_get(person, fields[i]))
			return true;
	return json_get(identity, "source");
}

/* Names that differ only in a counter may be attempts (a-1, a-2, b-1, c-1) or students (team-1, team-2). They are
 * attempts if the name also occurs without a counter, or if most students have just a first attempt. */
static bool counters_are_attempts(const struct student_name *names, size_t n)
{
	json_t *stems = json_object(), *only_first;
	const char *stem;
	size_t firsts = 0;
	for (size_t i = 0; i < n; i++) {
		char *key = xasprintf("%.*s", (int)names[i].stem, names[i].text);
		const char *counter = names[i].text + names[i].stem;
		json_object_set_new_nocheck(stems, key, json_boolean(!json_get(stems, key) && *counter && counter[1] == '1'));
		free(key);
	}
	json_object_foreach(stems, stem, only_first)
		firsts += json_is_true(only_first);
	bool most = 2 * firsts >= json_object_size(stems);
	json_decref(stems);
	return most;
}

/* Maps each student to {"who": [submissions], "certain": true if a platform's naming shows it}; owned. */
static json_t *group(json_t *identities, const struct student_name *names)
{
	json_t *groups = json_object(), *whole = json_object();
	size_t n = json_object_size(identities);
	bool attempts = counters_are_attempts(names, n);
	for (size_t i = 0; i < n; i++)
		keys_add(whole, names[i].text);
	for (void *i = json_object_iter(identities); i; i = json_object_iter_next(identities, i), names++) {
		char *stem = xasprintf("%.*s", (int)names->stem, names->text);
		const char *key = attempts || json_get(whole, stem) ? stem : names->text;
		if (!json_get(groups, key))
			json_object_set_new_nocheck(groups, key, json_pack("{s:[], s:b}", "who", "certain", names->from_platform));
		json_array_append_new(json_get(json_get(groups, key), "who"), json_string_nocheck(json_object_iter_key(i)));
		free(stem);
	}
	json_decref(whole);
	return groups;
}

/* If most of a class shares a name, as in "lab (1)" to "lab (30)", the name is not a student's. */
static bool is_suspect(const json_t *identities, const json_t *group)
{
	const json_t *who = json_get(group, "who");
	size_t n = json_array_size(who), identified = 0;
	for (size_t i = 0; i < n; i++)
		identified += is_identified(json_get(identities, list_text(who, i)));
	bool scheme = n >= SCHEME_MIN && 2 * n > json_object_size(identities) && !record_is(group, "certain");
	return n > 1 && identified < n && !scheme;
}

static void warn(const json_t *who, json_t *warnings)
{
	struct buf list = BUF_EMPTY;
	size_t n = json_array_size(who);
	for (size_t i = 0; i < n && i < NAMES_SHOWN; i++)
		buf_printf(&list, "%s\"%s\"", !i ? "" : i + 1 == n ? " and " : ", ", list_text(who, i));
	if (n > NAMES_SHOWN)
		buf_printf(&list, " and %zu more", n - NAMES_SHOWN);
	warning_add(warnings, "%s look like attempts or files of one student, but each counts as a student. If so, keep "
		"one entry per student and use a new --out", buf_cstr(&list));
	buf_done(&list);
}

static struct student_name *students_of(json_t *identities)
{
	regex_t patterns[ARRAY_LEN(marks)];
	struct student_name *names = xcalloc(json_object_size(identities) + 1, sizeof *names), *name = names;
	for (size_t i = 0; i < ARRAY_LEN(marks); i++)
		if (regcomp(&patterns[i], marks[i].pattern, REG_EXTENDED) != 0)
			abort(); /* the patterns are constant */
	for (void *i = json_object_iter(identities); i; i = json_object_iter_next(identities, i))
		*name++ = student_of(patterns, json_object_iter_key(i));
	for (size_t i = 0; i < ARRAY_LEN(marks); i++)
		regfree(&patterns[i]);
	return names;
}

void attempts_warn(json_t *identities, json_t *warnings)
{
	struct student_name *names = students_of(identities);
	json_t *groups = group(identities, names), *one;
	const char *student;
	json_object_foreach(groups, student, one)
		if (*student && is_suspect(identities, one))
			warn(json_get(one, "who"), warnings);
	json_decref(groups);
	for (struct student_name *name = names; name->text; name++)
		free(name->text);
	free(names);
}
