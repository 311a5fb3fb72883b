#include "reference.h"

#include <glob.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/file_list.h"
#include "base/files.h"
#include "base/go_version.h"
#include "base/slice_split.h"
#include "base/workspace.h"
#include "judge/folder/lab_folder.h"
#include "judge/lab/registry.h"
#include "workspace_labs.h"

enum { SOURCE_MAX = 1 << 20 };

static void add_file(struct reference *r, const char *name)
{
	for (size_t i = 0; i < r->n; i++)
		if (strcmp(r->files[i], name) == 0)
			return;
	if (r->n < REFERENCE_FILES)
		r->files[r->n++] = xstrdup(name);
}

static void add_files(struct reference *r, const char *prefix, const char *ending)
{
	glob_t all;
	char *pattern = xasprintf("%s/%s*%s", r->folder, prefix, ending);
	if (glob(pattern, 0, NULL, &all) == 0) {
		for (size_t i = 0; i < all.gl_pathc; i++)
			add_file(r, strrchr(all.gl_pathv[i], '/') + 1 - strlen(prefix));
		globfree(&all);
	}
	free(pattern);
}

int reference_check_installed(struct err *e)
{
	char *home = dlab_home(e);
	if (!home)
		return -1;
	char *folder = xasprintf("%s/solutions", home);
	int rc = file_is_folder(folder) ? 0 : err_set(e, "reference solutions are not included in this installation");
	free(folder);
	free(home);
	return rc;
}

bool reference_find(struct reference *r, const char *home, const struct lab *lab, const struct language *l)
{
	const char *own = registry_folder(lab->id);
	char *folder = own ? xasprintf("%s/" LAB_SOLUTION "/%s", own, l->name) :
		xasprintf("%s/solutions/%s/%s", home, lab->id, l->name);
	bool found = reference_of_folder(r, folder, lab, l);
	free(folder);
	return found;
}

bool reference_of_folder(struct reference *r, const char *folder, const struct lab *lab, const struct language *l)
{
	*r = (struct reference){ .language = l, .folder = xstrdup(folder) };
	char *first = starter_file(r->folder, l, lab->id);
	if (first)
		add_file(r, first);
	free(first);
	add_files(r, "", l->ending);
	if (l->sources) {
		char *prefix = xasprintf("%s/", l->sources);
		add_files(r, prefix, l->ending);
		free(prefix);
	}
	if (strcmp(l->name, "c") == 0)
		add_files(r, "", ".h");
	if (r->n)
		return true;
	reference_done(r);
	return false;
}

void reference_done(struct reference *r)
{
	for (size_t i = 0; i < r->n; i++)
		free(r->files[i]);
	free(r->folder);
	*r = (struct reference){ .n = 0 };
}

int reference_read(const struct reference *r, size_t file, struct buf *text, struct err *e)
{
	char *path = xasprintf("%s/%s", r->folder, r->files[file]);
	int rc = file_read(path, SOURCE_MAX, text, e);
	free(path);
	return rc;
}

/* --- the head --- */

/* How the languages mark a comment: where it begins and ends, and what stands before its lines. Without an end, it goes
 * as far as its lines do. */
static const struct comment {
	const char *begin, *end, *line;
} comments[] = {
	{ "\"\"\"", "\"\"\"", "" },
	{ "/*", "*/", " *" },
	{ "//", NULL, "//" },
};

static const struct comment *comment_at(struct slice source)
{
	for (size_t i = 0; i < ARRAY_LEN(comments); i++)
		if (slice_starts_with(source, comments[i].begin))
			return &comments[i];
	return NULL;
}

/* The comment, with its marks; `source` goes on behind it. */
static struct slice take_comment(struct slice *source, const struct comment *c)
{
	const char *from = source->s;
	size_t n = strlen(c->begin);
	if (c->end) {
		const char *end = memmem(from + n, source->n - n, c->end, strlen(c->end));
		struct slice all = { from, end ? (size_t)(end - from) : source->n };
		*source = slice_skip(*source, all.n + strlen(c->end));
		return all;
	}
	while (slice_starts_with(*source, c->line))
		slice_take_line(source);
	return (struct slice){ from, (size_t)(source->s - from) };
}

/* What the comment's author has drawn stays as it is: a paragraph whose first line is indented. In all other lines
 * nothing is meant as a mark but `code` and the beginning of a list. */
static void add_line(struct buf *b, struct slice line, bool drawn)
{
	if (drawn)
		buf_str(b, "    ");
	for (size_t i = 0; i < line.n; i++) {
		if (!drawn && strchr("<*[", line.s[i]))
			buf_char(b, '\\');
		buf_char(b, line.s[i]);
	}
	buf_char(b, '\n');
}

void reference_head(struct slice *source, struct buf *b)
{
	if (slice_starts_with(*source, "#!"))
		slice_take_line(source);
	const struct comment *c = comment_at(*source);
	if (!c)
		return;
	struct slice text = slice_skip(take_comment(source, c), strlen(c->begin));
	bool blank = true, drawn = false;
	for (bool first = true; text.n; first = false) {
		struct slice line = slice_take_line(&text);
		if (!first && slice_starts_with(line, c->line))
			line = slice_skip(line, strlen(c->line));
		bool empty = strspn(line.s, " \t") >= line.n;
		if (*c->line && slice_starts_with(line, " "))
			line = slice_skip(line, 1);
		if (blank)
			drawn = !empty && (slice_starts_with(line, "  ") || slice_starts_with(line, "\t"));
		add_line(b, line, drawn && !empty);
		blank = empty;
	}
	buf_char(b, '\n');
	while (slice_starts_with(*source, "\n"))
		slice_take_line(source);
}

/* --- how long it is --- */

static struct slice without_blanks(struct slice line)
{
	while (line.n && (*line.s == ' ' || *line.s == '\t'))
		line = slice_skip(line, 1);
	return line;
}

static size_t count_lines(struct slice text, bool python)
{
	const char *open = python ? "\"\"\"" : "/*", *close = python ? "\"\"\"" : "*/", *line_mark = python ? "#" : "//";
	size_t n = 0;
	bool inside = false;
	while (text.n) {
		struct slice line = without_blanks(slice_take_line(&text));
		if (inside) {
			inside = !slice_find(line, close);
		} else if (slice_starts_with(line, open)) {
			inside = !slice_find(slice_skip(line, strlen(open)), close);
		} else {
			n += line.n && !slice_starts_with(line, line_mark);
		}
	}
	return n;
}

int reference_lines(const struct reference *r, size_t *lines, struct err *e)
{
	struct buf text = BUF_EMPTY;
	int rc = 0;
	*lines = 0;
	for (size_t i = 0; i < r->n && rc == 0; i++) {
		text.n = 0;
		rc = reference_read(r, i, &text, e);
		*lines += rc == 0 ? count_lines(buf_as_slice(&text), r->language->syntax->is_indented) : 0;
	}
	buf_done(&text);
	return rc;
}

/* --- how it is started --- */

static char *of_folder(const struct reference *r, const char *name)
{
	return xasprintf("%s/%s", r->folder, name);
}

/* What builds it, ended by NULL. Owned by the caller. */
static char **build_words(const struct reference *r, const char *home, const char *program)
{
	char **words = xcalloc(REFERENCE_FILES + 10, sizeof *words);
	size_t n = 0;
	if (strcmp(r->language->name, "go") == 0) {
		static const char *const go[] = { "go", "build", "-buildvcs=false", "-o" };
		for (size_t i = 0; i < ARRAY_LEN(go); i++)
			words[n++] = xstrdup(go[i]);
		words[n++] = xstrdup(program);
		words[n++] = xstrdup(".");
		command_adapt_to_go(words);
		return words;
	}
	words[n++] = xstrdup("cc");
	words[n++] = xstrdup("-O2");
	words[n++] = xstrdup("-std=gnu17"); /* as C23, strtol needs a newer glibc than dlab's Docker image has */
	words[n++] = xasprintf("-I%s/core/sdk/c", home);
	words[n++] = xstrdup("-o");
	words[n++] = xstrdup(program);
	for (size_t i = 0; i < r->n; i++)
		if (strcmp(strrchr(r->files[i], '.'), ".c") == 0)
			words[n++] = of_folder(r, r->files[i]);
	words[n++] = xstrdup("-lpthread");
	words[n++] = xstrdup("-lm");
	return words;
}

/* A lab's reference may be a completed starter, whose go.mod and SDK stayed in the workspace. */
static bool lacks_go_module(const struct reference *r, struct arena *a)
{
	return strcmp(r->language->name, "go") == 0 && !file_exists(path_join(a, r->folder, "go.mod")) &&
		!file_exists(path_join(a, r->folder, "../go.mod")) && !file_exists(path_join(a, r->folder, "../../go.mod"));
}

/* Returns the folder to build in; NULL and an error. */
static const char *make_go_module(const struct reference *r, const char *home, const char *place, struct arena *a,
	struct err *e)
{
	const char *module = path_join(a, place, "go-module"), *folder = path_join(a, module, "node");
	if ((file_exists(module) && tree_remove(module, e) != 0) || workspace_copy_sdk(home, r->language, module, e) != 0)
		return NULL;
	char *text = go_module_text();
	int rc = file_write_new(path_join(a, module, "go.mod"), slice_of(text), e);
	free(text);
	for (size_t i = 0; i < r->n && rc == 0; i++)
		rc = file_copy_new(path_join(a, r->folder, r->files[i]), path_join(a, folder, r->files[i]), e);
	return rc == 0 ? folder : NULL;
}

char **reference_command(const struct reference *r, const char *home, const char *place, struct err *e)
{
	char **command = xcalloc(3, sizeof *command);
	if (strcmp(r->language->name, "python") == 0) {
		command[0] = xstrdup("python3");
		command[1] = of_folder(r, r->files[0]);
		return command;
	}
	command[0] = xasprintf("%s/%s", place, r->language->name);
	char **words = build_words(r, home, command[0]);
	struct arena a;
	arena_init(&a);
	const char *folder = lacks_go_module(r, &a) ? make_go_module(r, home, place, &a, e) : r->folder;
	int rc = folder ? command_do(words, folder, e) : -1;
	arena_done(&a);
	command_free(words);
	if (rc == 0)
		return command;
	command_free(command);
	return NULL;
}

char **reference_python_command(const struct lab *lab, const char *home, struct err *e)
{
	struct reference r;
	if (!reference_find(&r, home, lab, language_find("python"))) {
		if (registry_folder(lab->id))
			err_set(e, "the lab %s has no reference solution in Python", lab->id);
		else
			err_set(e, "the Python reference solution is not installed");
		return NULL;
	}
	char **words = reference_command(&r, home, NULL, e), **command = words ? command_resolve(words, home, e) : NULL;
	command_free(words);
	reference_done(&r);
	return command;
}
