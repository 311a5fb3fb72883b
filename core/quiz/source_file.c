#include "source_file.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/array.h"
#include "base/compare.h"
#include "base/file_list.h"
#include "base/files.h"
#include "base/imports.h"
#include "learner/study/changes.h"
#include "scenario/run_command.h"

enum { SOURCE_BYTES_MAX = 256 << 10, WORD_MAX = 32 };

static bool is_listed(struct slice word, const char *words)
{
	char text[WORD_MAX];
	return word.n > 0 && snprintf(text, sizeof text, "%.*s", SLICE_ARG(word)) < WORD_MAX && word_in(text, words);
}

bool code_starts_with(struct slice code, const char *words)
{
	size_t n = 0;
	while (n < code.n && (isalnum((unsigned char)code.s[n]) || code.s[n] == '_'))
		n++;
	return is_listed((struct slice){ code.s, n }, words);
}

bool code_mentions(struct slice code, const char *words)
{
	for (size_t from = 0, to = 1; from < code.n; from = to++) {
		if (!isalpha((unsigned char)code.s[from]))
			continue;
		int (*continues)(int) = to < code.n && isupper((unsigned char)code.s[from]) &&
			isupper((unsigned char)code.s[to]) ? isupper : islower;
		while (to < code.n && continues((unsigned char)code.s[to]))
			to++;
		struct slice word = { code.s + from, to - from }, singular = { word.s, word.n - (code.s[to - 1] == 's') };
		if (is_listed(word, words) || is_listed(singular, words))
			return true;
	}
	return false;
}

/* --- comments and strings --- */

/* What ends the comment or string that begins here; NULL if none does. */
static const char *closing_mark(const struct syntax *syntax, const char *at)
{
	struct slice rest = { at, strnlen(at, 3) };
	bool hash_ends_code = syntax->is_indented || syntax->has_preprocessor;
	if ((hash_ends_code && *at == '#') || (!syntax->is_indented && slice_starts_with(rest, "//")))
		return "\n";
	if (!syntax->is_indented && slice_starts_with(rest, "/*"))
		return "*/";
	if (slice_is(rest, "\"\"\"") || slice_is(rest, "'''"))
		return *at == '"' ? "\"\"\"" : "'''";
	bool is_lifetime = syntax->has_lifetimes && rest.n == 3 && at[1] != '\\' && at[2] != '\'';
	if (*at == '\'' && !is_lifetime)
		return "'";
	return *at == '"' ? "\"" : *at == '`' ? "`" : NULL;
}

static void mask(char *code, const struct syntax *syntax)
{
	for (char *at = code; *at;) {
		const char *mark = closing_mark(syntax, at);
		if (!mark) {
			at++;
			continue;
		}
		bool is_one_line = !mark[1] && *mark != '`';
		char fill = strchr("\n*", *mark) ? ' ' : '"', *end = at + strlen(mark);
		while (*end && strncmp(end, mark, strlen(mark)) != 0 && !(is_one_line && *end == '\n'))
			end += 1 + (*end == '\\' && end[1]);
		for (end += strnlen(end, strlen(mark)); at < end; at++)
			if (*at == '\n')
				fill = ' ';
			else
				*at = fill;
	}
}

/* --- lines and blocks --- */

struct slice source_code_line(const struct source_file *f, int line)
{
	size_t from = f->start[line], to = f->start[line + 1];
	while (to > from && isspace((unsigned char)f->code[to - 1]))
		to--;
	return line_trim((struct slice){ f->code + from, to - from });
}

struct slice source_text_line(const struct source_file *f, int line)
{
	const char *text = f->text + f->start[line];
	return (struct slice){ text, strcspn(text, "\r\n") };
}

size_t source_indent(const struct source_file *f, int line)
{
	return strspn(f->code + f->start[line], " \t");
}

/* Blank lines, labels and a brace below a function's head say nothing about the depth. */
static bool shows_depth(const struct source_file *f, int line)
{
	struct slice code = source_code_line(f, line);
	return code.n && !strchr("{)", *code.s) && (f->syntax->is_indented || !slice_ends_with(code, ":"));
}

int source_block_end(const struct source_file *f, int line)
{
	int end = line + 1;
	for (int i = end; i < f->lines; i++) {
		if (!shows_depth(f, i))
			continue;
		if (source_indent(f, i) <= source_indent(f, line))
			return *source_code_line(f, i).s == '}' ? i + 1 : end;
		end = i + 1;
	}
	return end;
}

static bool opens_function(const struct source_file *f, struct slice code)
{
	if (f->syntax->is_indented)
		return code_starts_with(code, "def async") && code_mentions(code, "def");
	const char *word = f->syntax->function_word;
	return *code.s != '}' && memchr(code.s, '(', code.n) && strchr("{,", code.s[code.n - 1]) &&
		!code_starts_with(code, "if else for while switch match try synchronized return") &&
		(!word || code_mentions(code, word) || memchr(code.s, '|', code.n));
}

int source_function_of(const struct source_file *f, int line, bool *in_loop)
{
	int head = line;
	for (int i = line - 1; i >= 0; i--) {
		if (!shows_depth(f, i) || source_indent(f, i) >= source_indent(f, head))
			continue;
		struct slice code = source_code_line(f, i);
		head = i;
		*in_loop |= code_starts_with(code, "while loop do") || slice_is(code, "for {") ||
			slice_starts_with(code, "for (;");
		if (opens_function(f, code))
			break;
	}
	return head;
}

/* --- the lab's files --- */

/* A link may lead out of the copy, or to a file that is listed under another name. */
static bool is_new_file(struct arena *a, const struct source_files *all, const char *copy, const char *path)
{
	char *real = realpath(path_join(a, copy, path), NULL);
	bool is_new = real && path_is_within(real, copy);
	for (size_t i = 0; is_new && i < all->n; i++)
		is_new = !path_same_file(real, path_join(a, copy, all->file[i].path));
	free(real);
	return is_new;
}

static void add_file(struct arena *a, struct source_files *all, const char *copy, const char *path)
{
	struct source_file f = { .path = path, .syntax = syntax_of_file(path) };
	struct buf text = BUF_EMPTY;
	if (f.syntax && file_read(path_join(a, copy, path), SOURCE_BYTES_MAX, &text, &(struct err){ "" }) == 0 &&
		strlen(buf_cstr(&text)) == text.n && slice_utf8(buf_as_slice(&text))) {
		char *code = arena_printf(a, "%s", text.s);
		mask(code, f.syntax);
		f.code = code;
		f.text = arena_printf(a, "%s", text.s);
		f.start = arena_zero(a, (text.n + 1) * sizeof *f.start);
		for (size_t i = 1; i <= text.n; i++)
			if (i == text.n || text.s[i - 1] == '\n')
				f.start[++f.lines] = i;
		ARENA_APPEND(a, all->file, all->n, all->cap, f);
	}
	buf_done(&text);
}

/* A file of the lab hides another of its name. */
static bool is_imported(struct arena *a, const struct source_files *all, const char *path)
{
	const struct syntax *syntax = syntax_of_file(path);
	bool is_package = syntax && syntax->imports_folders, is_named = false;
	const char *name = path_name(is_package ? path_parent(a, path) : path);
	size_t length = strcspn(name, ".");
	for (const struct source_file *f = all->file; f < all->file + all->n; f++) {
		if (strcmp(is_package ? f->path : path_name(f->path), is_package ? path : name) == 0)
			return false;
		for (int i = 0; i < f->lines && length && f->syntax == syntax; i++) {
			struct slice line = line_trim(source_text_line(f, i));
			const char *at = memmem(line.s, line.n, name, length);
			is_named |= at && at > line.s && strchr(" ./\"'", at[-1]) && strchr(" .,;\"'\r\n", at[length]) &&
				(code_starts_with(line, "from") || code_mentions(line, "import include require mod") ||
				(syntax->has_import_lists && *line.s == '"'));
		}
	}
	return is_named;
}

struct source_files source_files_of_lab(struct arena *a, const struct workspace *w, const struct lab *lab,
	const char *copy)
{
	struct source_files all = { 0 };
	struct file_list tree = source_tree_list(a, copy);
	char *main_file = lab_main_file(w, lab), *folder = lab_code_folder(w, lab->id);
	const struct file_list folders = imported_folders(a, copy, folder);
	file_list_add(a, &tree, main_file); /* it may be in a folder such as bin/ */
	for (int imports = 0; imports < 2; imports++)
		for (size_t i = 0; i < tree.n; i++) {
			const char *path = tree.path[i];
			if (!path_is_own_source(path) || code_mentions(slice_of(path_name(path)), "test"))
				continue;
			bool is_own = strcmp(path, main_file) == 0 ||
				(slice_starts_with(slice_of(path), folder) && path[strlen(folder)] == '/');
			bool is_wanted = imports ? !is_own && (imports_include(folders, path) || is_imported(a, &all, path)) :
				is_own;
			if (is_wanted && is_new_file(a, &all, copy, path))
				add_file(a, &all, copy, path);
		}
	free(folder);
	free(main_file);
	return all;
}
