#include "download.h"

#include <ctype.h>
#include <fnmatch.h>
#include <strings.h>

#include "locate.h"
#include "records.h"

#define SEPARATORS "_- ."

/* The length of the prefix that ends with a time, or 0. */
static size_t time_prefix(const char *name)
{
	for (const char *at = strstr(name, " - "); at; at = strchr(at + 1, ' '))
		if (at > name && isdigit((unsigned char)at[-1]) && fnmatch(" [AP]M*", at, 0) == 0 &&
		    strchr(SEPARATORS, at[3]))
			return (size_t)(at - name) + strlen(" AM");
	return 0;
}

bool loose_file_has_time(const char *name)
{
	return time_prefix(name) > 0;
}

static bool is_usual_name(const char *name, const struct lab *const *labs)
{
	static const char *const usual[] = { "main", "node", "server", "solution", "dlab", "makefile", "readme", "report" };
	for (; *labs; labs++)
		if (locate_is_named(name, (*labs)->id))
			return true;
	for (size_t i = 0; i < ARRAY_LEN(usual); i++)
		if (locate_is_named(name, usual[i]))
			return true;
	return false;
}

static size_t usual_prefix(const char *name, const struct lab *const *labs)
{
	for (size_t n = 1; n < strlen(name); n++)
		if (strchr(SEPARATORS, name[n]) && is_usual_name(name + n + strspn(name + n, SEPARATORS), labs))
			return n;
	return 0;
}

/* `prefixes` has them as keys. The result is borrowed from it; or NULL. */
static json_t *longest_prefix(struct arena *a, const json_t *prefixes, const char *name)
{
	char *prefix = arena_printf(a, "%s", name);
	for (size_t n = strlen(name); n > 0; n--) {
		prefix[n] = '\0';
		if (strchr(SEPARATORS, name[n]) && json_get(prefixes, prefix))
			return json_get(prefixes, prefix);
	}
	return NULL;
}

const char *loose_file_own_name(const char *name, const char *prefix)
{
	const char *rest = name + strlen(prefix), *own = rest + strspn(rest, SEPARATORS);
	return !*own || rest == path_extension(name) ? name : own;
}

/* echo.py and echo_v2.py are two attempts, not two files of one. */
static bool are_versions(const char *a, const char *b)
{
	size_t n = strcspn(a, SEPARATORS);
	return (path_is_archive(a) && path_is_archive(b)) || (n == strcspn(b, SEPARATORS) && strncasecmp(a, b, n) == 0 &&
		strcasecmp(path_extension(a), path_extension(b)) == 0);
}

/* A single prefix before a usual name can be the assignment's, as in hw1_solution.py beside hw1_STUDENT.py. */
json_t *loose_files_group(const struct file_list *names, const struct lab *const *labs)
{
	struct arena a;
	json_t *prefixes = json_object(), *first_file = json_object(), *groups = json_object();
	bool has_times = false, has_several = false;
	arena_init(&a);
	for (size_t i = 0; i < names->n; i++) {
		size_t timed = time_prefix(names->path[i]), n = timed ? timed : usual_prefix(names->path[i], labs);
		const char *prefix = arena_printf(&a, "%.*s", (int)n, names->path[i]);
		has_times |= timed > 0;
		if (n)
			record_set_text(prefixes, prefix, prefix);
	}
	for (size_t i = 0; i < names->n && (has_times || json_object_size(prefixes) > 1); i++) {
		json_t *prefix = longest_prefix(&a, prefixes, names->path[i]);
		if (!prefix)
			continue;
		const char *key = json_string_value(prefix), *own = loose_file_own_name(names->path[i], key);
		json_object_set_nocheck(groups, names->path[i], prefix);
		if (json_get(first_file, key))
			has_several |= has_times || !are_versions(json_text(first_file, key), own);
		else
			record_set_text(first_file, key, own);
	}
	json_decref(prefixes);
	json_decref(first_file);
	arena_done(&a);
	if (has_several)
		return groups;
	json_decref(groups);
	return NULL;
}
