#include "platform.h"

#include <fnmatch.h>

#include "base/encoding.h"
#include "base/files.h"
#include "grade/intake/people/identity.h"
#include "records.h"

#define MARKER "_attempt_"
#define NN "[0-9][0-9]"
enum { TIME_LENGTH = sizeof "2027-03-01-09-30-00" - 1, RECEIPT_BYTES = 1 << 20 };

const char *blackboard_suffix(const char *name)
{
	for (const char *at = name; (at = strstr(at, MARKER)); at++)
		if (at > name && fnmatch(MARKER NN NN "-" NN "-" NN "-" NN "-" NN "-" NN "*", at, 0) == 0)
			return at + strlen(MARKER) + TIME_LENGTH;
	return NULL;
}

/* TITLE_LOGIN */
static char *owner_of(struct arena *a, const char *path)
{
	const char *name = encoding_name(a, path_name(path));
	return arena_printf(a, "%.*s", (int)(blackboard_suffix(name) - TIME_LENGTH - strlen(MARKER) - name), name);
}

static void read_receipt(struct arena *a, const char *path, json_t *person)
{
	struct buf text = BUF_EMPTY;
	char name[200], login[100];
	if (file_read(path, RECEIPT_BYTES, &text, IGNORED_ERROR) == 0)
		encoding_to_utf8(&text);
	char *line = arena_printf(a, "%.*s", (int)strcspn(buf_cstr(&text), "\r\n"), buf_cstr(&text));
	char *bracket = strrchr(line, '(');
	buf_done(&text);
	if (!bracket || bracket == line || sscanf(bracket, "(%99[^)]", login) != 1 ||
	    !strstr(path_name(path), arena_printf(a, "_%s" MARKER, login)))
		return;
	bracket[bracket[-1] == ' ' ? -1 : 0] = '\0';
	person_set(person, "login", login);
	if (sscanf(line, "%*[^:]: %199[^\n]", name) == 1)
		person_set(person, "name", name);
}

/* Titles and logins can both contain underscores, so without a receipt the title is what all names begin with. */
static size_t title_length(struct arena *a, const struct file_list *paths)
{
	const char *first = owner_of(a, paths->path[0]);
	size_t n = strlen(first);
	for (size_t i = 0; i < paths->n; i++) {
		const char *owner = owner_of(a, paths->path[i]);
		while (n && (first[n - 1] != '_' || strncmp(first, owner, n) != 0 || strchr(".", owner[n])))
			n--;
	}
	return n;
}

/* The submission is named after the login, or the team in its place. If `logins` has that already, the time follows. */
static json_t *new_attempt(struct arena *a, const char *stem, size_t title_n, json_t *logins)
{
	json_t *person = json_object();
	read_receipt(a, arena_printf(a, "%s.txt", stem), person);
	const char *login = json_get_string(person, "login", owner_of(a, stem) + title_n);
	const char *time = stem + strlen(stem) - TIME_LENGTH;
	const char *who = json_get(logins, login) || *login == '.' ? arena_printf(a, "%s %s", login, time) : login;
	keys_add(logins, login);
	person_set(person, "folder", login);
	return json_pack("{s:s, s:[o], s:o}", "who", who, "people", person,
		"submitted", json_sprintf("%.10s %.2s:%.2s:%.2s", time, time + 11, time + 14, time + 17));
}

/* The paths are sorted, so going backwards finds a student's latest attempt first. */
json_t *blackboard_read(struct arena *a, const char *folder, const struct file_list *paths)
{
	struct file_list own = { 0 };
	for (size_t i = 0; i < paths->n; i++)
		if (blackboard_suffix(path_name(paths->path[i])))
			file_list_add(a, &own, paths->path[i]);
	if (2 * own.n <= paths->n)
		return NULL;
	json_t *by_path = json_object(), *by_stem = json_object(), *logins = json_object();
	size_t title_n = title_length(a, &own);
	for (size_t i = own.n; i-- > 0;) {
		const char *path = path_join(a, folder, own.path[i]), *suffix = blackboard_suffix(path_name(path));
		const char *stem = arena_printf(a, "%.*s", (int)(suffix - path), path);
		if (!json_get(by_stem, stem))
			json_object_set_new_nocheck(by_stem, stem, new_attempt(a, stem, title_n, logins));
		json_object_set_nocheck(by_path, own.path[i], json_get(by_stem, stem));
		if (strcmp(suffix, ".txt") != 0)
			keys_add(json_get(by_stem, stem), "has_files");
	}
	json_decref(by_stem);
	json_decref(logins);
	return by_path;
}
