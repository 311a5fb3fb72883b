#include "source_lines.h"

#include <ctype.h>
#include <regex.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/file_list.h"
#include "base/files.h"
#include "base/language_table.h"

enum { SOURCE_BYTES_MAX = 256 << 10, FILES_MAX = 8, LINES_MAX = 1024, LINE_BYTES_MAX = 400 };
enum { NAMES_MAX = 32, NAME_BYTES_MAX = 40 };

/* The declared names that are in scope. Indentation tells where a scope ends. */
struct scope {
	struct { char text[NAME_BYTES_MAX]; size_t indent; } name[NAMES_MAX];
	size_t n;
};

static void leave_scopes(struct scope *scope, const char *line)
{
	size_t indent = strspn(line, " \t");
	while (scope->n && line[indent] && line[indent] != '{' && indent < scope->name[scope->n - 1].indent)
		scope->n--;
}

/* A parameter or a loop's variable belongs to the block that follows. */
static void declare(struct scope *scope, const regex_t *declaration, const char *line)
{
	regmatch_t match[3];
	size_t indent = strspn(line, " \t"), n = strlen(line);
	bool opens_block = n && strchr("{)", line[n - 1]);
	for (const char *at = line; scope->n < NAMES_MAX &&
		regexec(declaration, at, ARRAY_LEN(match), match, at == line ? 0 : REG_NOTBOL) == 0; at += match[0].rm_eo) {
		snprintf(scope->name[scope->n].text, NAME_BYTES_MAX, "%.*s", (int)(match[2].rm_eo - match[2].rm_so),
			at + match[2].rm_so);
		scope->name[scope->n++].indent = indent + opens_block;
	}
}

/* Replaces each name with @, unless it follows a dot or an arrow. */
static void mark_names(const struct scope *scope, char *line)
{
	for (char *at = line; *at; at++) {
		if (at > line && (isalnum((unsigned char)at[-1]) || strchr("_.>", at[-1])))
			continue;
		for (size_t i = 0; i < scope->n; i++) {
			size_t n = strlen(scope->name[i].text);
			if (strncmp(at, scope->name[i].text, n) == 0 && !isalnum((unsigned char)at[n]) && at[n] != '_') {
				memmove(at + 1, at + n, strlen(at + n) + 1);
				*at = '@';
			}
		}
	}
}

static bool is_control_statement(const char *text)
{
	static const char *const words[] = { "if", "elif", "else", "for", "while", "do", "loop", "switch", "match", "case",
		"default", "try", "except", "catch", "finally", "with", "" };
	size_t n = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_{");
	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (slice_is((struct slice){ text, n }, words[i]))
			return true;
	return false;
}

/* The line that opens the innermost function around a line, by indentation. At the top level, the line itself. */
static int function_of(const char *code, int line)
{
	struct { size_t indent; int line; } open[NAMES_MAX];
	size_t n = 0;
	for (int number = 1; *code && number <= line; number++) {
		size_t indent = strspn(code, " \t"), length = strcspn(code, "\n");
		bool is_blank = indent == length || strchr("\r#/", code[indent]);
		while (!is_blank && n && open[n - 1].indent >= indent)
			n--;
		if (!is_blank && number < line && n < NAMES_MAX && !is_control_statement(code + indent)) {
			open[n].indent = indent;
			open[n++].line = number;
		}
		code += length + (code[length] != '\0');
	}
	return n ? open[n - 1].line : line;
}

/* `lines` has those of the file that are on a stack. */
static bool is_on_stack(const char *code, int line, const json_t *lines)
{
	int function = function_of(code, line);
	for (size_t i = 0; i < json_array_size(lines); i++)
		if (function_of(code, (int)json_integer_value(json_array_get(lines, i))) == function)
			return true;
	return false;
}

/* The number of the first line that matches outside a comment or a print; or 0. */
static int find_line(const struct source_trap *x, const char *file, const json_t *lines)
{
	regex_t wanted, ignored, declaration;
	if (regcomp(&wanted, x->pattern, REG_EXTENDED) != 0 ||
		regcomp(&declaration, x->declaration ? x->declaration : "^", REG_EXTENDED) != 0 ||
		regcomp(&ignored, "^[ \t]*(#|//|/?\\*)|\\b[fe]?[pP]rint|[lL]og\\(", REG_EXTENDED | REG_NOSUB) != 0)
		abort();
	struct scope scope = { .n = 0 };
	int found = 0, number = 1;
	bool continues = false; /* the line before has an open bracket, so this one is no statement */
	const char *code = file;
	for (size_t n; *code && !found; code += n + (code[n] != '\0'), number++) {
		char line[LINE_BYTES_MAX];
		n = strcspn(code, "\n");
		snprintf(line, sizeof line, "%.*s", (int)strcspn(code, "\r\n"), code);
		char *comment = strstr(line, strcmp(x->suffix, ".py") == 0 ? " # " : " // ");
		if (comment)
			*comment = '\0';
		bool is_skipped = regexec(&ignored, line, 0, NULL, 0) == 0 || (continues && x->pattern[0] == '^');
		continues = *line && strchr("([,=>\\", line[strlen(line) - 1]);
		if (is_skipped)
			continue;
		leave_scopes(&scope, line);
		if (x->declaration)
			declare(&scope, &declaration, line);
		mark_names(&scope, line);
		if ((scope.n || !x->declaration) && regexec(&wanted, line, 0, NULL, 0) == 0 && is_on_stack(file, number, lines))
			found = number;
	}
	regfree(&wanted);
	regfree(&ignored);
	regfree(&declaration);
	return found;
}

void source_file_read(struct buf *code, const char *cwd, const char *file)
{
	char *path = file[0] == '/' ? xstrdup(file) : xasprintf("%s/%s", cwd ? cwd : ".", file);
	struct stat status;
	if (lstat(path, &status) != 0 || !S_ISREG(status.st_mode) ||
		file_read(path, SOURCE_BYTES_MAX, code, &(struct err){ "" }) != 0)
		code->n = 0;
	free(path);
}

static char *search_file(const struct run_spec *spec, bool has_waited, const char *file, const json_t *lines)
{
	struct buf code = BUF_EMPTY;
	char *slip = NULL;
	const char *suffix = strrchr(file, '.'), *slash = strrchr(file, '/');
	if (suffix && word_in(suffix, NODE_SCRIPT_ENDINGS))
		suffix = ".js";
	source_file_read(&code, spec->cwd, file);
	for (const struct source_trap *x = source_traps; suffix && !slip && x->suffix; x++) {
		bool applies = strcmp(suffix, x->suffix) == 0 && (has_waited || !x->needs_wait);
		int line = applies ? find_line(x, buf_cstr(&code), lines) : 0;
		if (line)
			slip = xasprintf("%s:%d: %s (this may be unrelated to the failure)", slash ? slash + 1 : file, line,
				x->advice);
	}
	buf_done(&code);
	return slip;
}

char *source_slip_find(const struct run_spec *spec, const struct result *r, const json_t *stacks)
{
	bool has_waited = r->kind == FINDING_LIVENESS || (r->kind == FINDING_OTHER && r->t_ns >= NS_PER_S);
	json_t *files = json_object();
	char *slip = NULL;
	for (size_t i = 0; i < json_array_size(stacks); i++)
		for (size_t k = 0; k < json_array_size(json_array_get(stacks, i)); k++) {
			const json_t *frame = json_array_get(json_array_get(stacks, i), k);
			const char *file = json_get_string(frame, "file", "");
			if (!json_object_get(files, file) && json_object_size(files) < FILES_MAX)
				json_object_set_new(files, file, json_array());
			if (json_array_size(json_object_get(files, file)) < LINES_MAX)
				json_array_append(json_object_get(files, file), json_get(frame, "line"));
		}
	for (void *it = json_object_iter(files); it && !slip; it = json_object_iter_next(files, it))
		slip = search_file(spec, has_waited, json_object_iter_key(it), json_object_iter_value(it));
	json_decref(files);
	return slip;
}
