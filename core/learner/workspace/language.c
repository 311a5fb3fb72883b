#include "language.h"

#include <glob.h>
#include <stdlib.h>

#include "base/cargo_workspace.h"
#include "base/files.h"
#include "course/course_view.h"
#include "learner/catalogue/catalogue.h"
#include "lesson_language.h"

enum { REMARKS_MAX = 1 << 16, SNIPPETS_MAX = 1 << 20 };

static bool uses_makefile(const char *root, const json_t *doc, const char *name)
{
	char *path = xasprintf("%s/%s", root, name);
	bool uses = file_exists(path);
	free(path);
	const char *lab;
	json_t *labs = json_get(doc, "labs"), *entry;
	json_object_foreach(labs, lab, entry) {
		const json_t *build = json_get(entry, "build");
		for (size_t i = 0; i < json_array_size(build); i++) {
			const char *word = json_string_value(json_array_get(build, i));
			uses |= word && strcmp(word, name) == 0;
		}
	}
	return uses;
}

const struct language *language_in_workspace(const char *name, const char *root, const json_t *doc)
{
	if (strcmp(name, "javascript") == 0 && commonjs_is_used(root))
		return language_find("javascript-commonjs");
	const struct language *l = language_find(name);
	for (size_t i = 0; l && language_at(i); i++) {
		const struct language *earlier = language_at(i);
		if (earlier->makefile && strcmp(earlier->folder, name) == 0 &&
		    (uses_makefile(root, doc, earlier->makefile) || (l->cargo && cargo_is_foreign(root))))
			return earlier;
	}
	return l;
}

const struct language *language_of_solutions(const char *name)
{
	const struct language *l = language_find(name), *base = l ? language_find(l->folder) : NULL;
	return base && strcmp(base->ending, l->ending) != 0 ? l : base;
}

char *language_fill(const char *pattern, const char *lab, const char *file)
{
	struct buf b = BUF_EMPTY;
	for (const char *c = pattern; *c; c++) {
		if (c[0] == '%' && (c[1] == 's' || c[1] == 'f')) {
			buf_str(&b, *++c == 's' ? lab : file);
		} else if (c[0] == '%' && c[1] == 'p') {
			for (const char *letter = lab; *letter; letter++)
				buf_char(&b, *letter == '-' ? '_' : *letter);
			c++;
		} else {
			buf_char(&b, *c);
		}
	}
	buf_cstr(&b);
	return b.s;
}

char *language_lab_folder(const struct language *l, const char *root, const char *lab)
{
	char *relative = language_fill(l && l->lab_folder ? l->lab_folder : "%s", lab, "");
	char *folder = xasprintf("%s%s%s", root ? root : "", root ? "/" : "", relative);
	free(relative);
	return folder;
}

static json_t *fill_words(const char *const *words, size_t max, const char *lab, const char *file)
{
	json_t *list = json_array();
	for (size_t i = 0; i < max && words[i]; i++) {
		char *word = language_fill(words[i], lab, file);
		json_array_append_new(list, json_string(word));
		free(word);
	}
	return list;
}

json_t *language_entry(const struct language *l, const char *lab, const char *file)
{
	json_t *entry = json_object();
	json_object_set_new(entry, "run", fill_words(l->run, ARRAY_LEN(l->run), lab, file));
	if (l->build[0])
		json_object_set_new(entry, "build", fill_words(l->build, ARRAY_LEN(l->build), lab, file));
	return entry;
}

/* --- starters --- */

static char *main_file_in(const char *folder, const struct language *lang, const char *lab)
{
	char *under = xstrdup(lab);
	for (char *c = under; *c; c++)
		*c = *c == '-' ? '_' : *c;
	const char *const names[] = { lab, under, "main", "Main" };
	char *found = NULL;
	for (size_t i = 0; i < ARRAY_LEN(names) && !found; i++) {
		char *path = xasprintf("%s/%s%s", folder, names[i], lang->ending);
		if (file_exists(path))
			found = xasprintf("%s%s", names[i], lang->ending);
		free(path);
	}
	glob_t all;
	char *pattern = xasprintf("%s/*%s", folder, lang->ending);
	if (!found && glob(pattern, 0, NULL, &all) == 0) {
		found = xstrdup(strrchr(all.gl_pathv[0], '/') + 1);
		globfree(&all);
	}
	free(pattern);
	free(under);
	return found;
}

char *starter_file(const char *folder, const struct language *lang, const char *lab)
{
	char *sources = lang->sources ? xasprintf("%s/%s", folder, lang->sources) : NULL;
	char *name = sources ? main_file_in(sources, lang, lab) : NULL;
	char *found = name ? xasprintf("%s/%s", lang->sources, name) : main_file_in(folder, lang, lab);
	free(name);
	free(sources);
	return found;
}

/* A starter's own module would hide it from the workspace's. */
static bool leave_out(const char *name)
{
	return strcmp(name, "go.mod") == 0 || strcmp(name, "go.sum") == 0 || strcmp(name, "go.work") == 0;
}

/* The remarks in the starter's language. A line that starts with "In Python, " is only for that language. */
static void translate_remarks(const char *text, const struct language *l, const struct lab *lab, struct buf *out)
{
	static const char python_only[] = "In Python, ";
	struct buf kept = BUF_EMPTY;
	for (size_t n; *text; text += n) {
		n = strcspn(text, "\n");
		n += text[n] != '\0';
		if (strcmp(l->folder, "python") == 0 || strncmp(text, python_only, strlen(python_only)) != 0)
			buf_add(&kept, text, n);
	}
	lesson_translate(buf_as_slice(&kept), lab, l, out);
	buf_done(&kept);
}

static int write_starter(const char *home, const struct language *l, const struct lab *lab, const char *folder,
	bool challenge, const char *to, struct err *e)
{
	struct buf remarks = BUF_EMPTY, translated = BUF_EMPTY, snippets = BUF_EMPTY, text = BUF_EMPTY;
	struct starter s = { .lab = lab, .language = l, .home = home, .challenge = challenge };
	char *says = xasprintf("%s/start.txt", folder), *name = language_fill(l->starter, lab->id, "");
	char *path = xasprintf("%s/%s", to, name), *snippets_path = xasprintf("%s/snippets.md", folder);
	int rc = file_exists(says) ? file_read(says, REMARKS_MAX, &remarks, e) : 0;
	if (rc == 0 && file_exists(snippets_path))
		rc = file_read(snippets_path, SNIPPETS_MAX, &snippets, e);
	s.snippets = buf_cstr(&snippets);
	translate_remarks(buf_cstr(&remarks), l, lab, &translated);
	s.remarks = buf_as_slice(&translated);
	if (rc == 0)
		rc = starter_write(&s, &text, e);
	if (rc == 0)
		rc = file_write_new(path, buf_as_slice(&text), e);
	buf_done(&remarks);
	buf_done(&translated);
	buf_done(&text);
	buf_done(&snippets);
	free(snippets_path);
	free(says);
	free(name);
	free(path);
	return rc;
}

int starter_make(const char *home, const struct language *l, const struct lab *lab, bool challenge, const char *to,
	struct err *e)
{
	challenge |= course_requires_challenge(lab, SLICE_NONE);
	char *folder = catalogue_folder(home, lab->id);
	bool is_plain = !lab->calls || l->makefile || l->commonjs; /* raw sockets need no SDK */
	const char *own = is_plain ? language_of_solutions(l->name)->name : l->name;
	char *start = xasprintf("%s/start/%s", folder ? folder : "", own);
	char *sources = l->sources ? xasprintf("%s/%s", to, l->sources) : xstrdup(to);
	bool has_calls = lab->kind == LAB_LINES && lab->calls;
	int rc = 0;
	if (file_is_folder(start) && !(challenge && has_calls))
		rc = folder_copy_new(start, sources, leave_out, e) == 0 ? 1 : -1;
	else if (has_calls)
		rc = write_starter(home, l, lab, folder ? folder : "", challenge, sources, e) == 0 ? 1 : -1;
	if (rc == 1 && l->commonjs) {
		char *file = xasprintf("%s/%s.js", to, lab->id);
		rc = commonjs_convert(file, e) == 0 ? 1 : -1;
		free(file);
	}
	free(sources);
	free(start);
	free(folder);
	return rc;
}
