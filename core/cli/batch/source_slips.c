#include "source_slips.h"

#include <ctype.h>
#include <regex.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "explanation.h"
#include "files.h"
#include "source_traps.h"

enum { SOURCE_BYTES_MAX = 256 << 10, FILES_MAX = 8, LINE_BYTES_MAX = 400, NAMES_MAX = 32, NAME_BYTES_MAX = 40 };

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

/* Whether the trap's remedy is in the three lines from `before` on. */
static bool has_remedy(const struct source_trap *x, const char *before)
{
	regex_t remedy;
	size_t n = 0;
	if (!x->remedy)
		return false;
	if (regcomp(&remedy, x->remedy, REG_EXTENDED) != 0)
		abort();
	for (int lines = 0; before[n] && lines < 3 && n < 3 * LINE_BYTES_MAX; n++)
		lines += before[n] == '\n';
	char *text = xasprintf("%.*s", (int)n, before);
	bool found = regexec(&remedy, text, 0, NULL, 0) == 0;
	free(text);
	regfree(&remedy);
	return found;
}

/* The number of the line that matches outside a comment or a print; or 0. An expression that is often meant has to be
 * the only one of its kind. */
static int find_line(const struct source_trap *x, const char *code)
{
	regex_t wanted, ignored, declaration;
	if (regcomp(&wanted, x->pattern, REG_EXTENDED) != 0 ||
		regcomp(&declaration, x->declaration ? x->declaration : "^", REG_EXTENDED) != 0 ||
		regcomp(&ignored, "^[ \t]*(#|//|/?\\*)|\\b[fe]?[pP]rint|[lL]og\\(", REG_EXTENDED | REG_NOSUB) != 0)
		abort();
	struct scope scope = { .n = 0 };
	int found = 0, matches = 0, number = 1;
	bool continues = false; /* the line before has an open bracket, so this one is no statement */
	const char *before = code;
	for (size_t n; *code; before = code, code += n + (code[n] != '\0'), number++) {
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
		if ((scope.n || !x->declaration) && regexec(&wanted, line, 0, NULL, 0) == 0 && !has_remedy(x, before) &&
			!matches++)
			found = number;
	}
	regfree(&wanted);
	regfree(&ignored);
	regfree(&declaration);
	return matches > 1 && x->relevance == TRAP_WITH_SYMPTOM ? 0 : found;
}

static void read_source(struct buf *code, const char *cwd, const char *file)
{
	char *path = file[0] == '/' ? xstrdup(file) : xasprintf("%s/%s", cwd ? cwd : ".", file);
	struct stat status;
	if (lstat(path, &status) != 0 || !S_ISREG(status.st_mode) ||
		file_read(path, SOURCE_BYTES_MAX, code, &(struct err){ "" }) != 0)
		code->n = 0;
	free(path);
}

/* A slip that the trace shows is never replaced. It may get its cause. */
static bool is_relevant(const struct source_trap *x, const struct result *r)
{
	const char *kind = json_get_string(json_get(r->explanation, "slip"), "kind", NULL);
	if (kind)
		return (x->symptom && strcmp(kind, x->symptom) == 0) ||
			(x->relevance == TRAP_ALWAYS && strcmp(kind, SLIP_OF_IDLE_TIMER) == 0);
	if (x->relevance == TRAP_AFTER_WAIT)
		return r->kind == FINDING_LIVENESS || (r->kind == FINDING_OTHER && r->t_ns >= NS_PER_S);
	return x->relevance == TRAP_ALWAYS || strstr(r->rule, x->symptom);
}

/* The cause replaces what follows the first sentence of the symptom. */
static json_t *make_slip(const struct result *r, const char *file, int line, const char *advice)
{
	const char *slash = strrchr(file, '/'), *symptom = explanation_slip_text(r->explanation);
	const char *stop = strstr(symptom, ". ");
	const json_t *events = json_get(json_get(r->explanation, "slip"), "events");
	char *text = xasprintf("%.*s%s:%d: %s", stop ? (int)(stop + 2 - symptom) : 0, symptom, slash ? slash + 1 : file,
		line, advice);
	json_t *slip = explanation_slip("source", slice_of(text), (uint64_t)json_integer_value(json_array_get(events, 0)));
	free(text);
	return slip;
}

static json_t *search_file(const struct run_spec *spec, const struct result *r, const char *file)
{
	struct buf code = BUF_EMPTY;
	json_t *slip = NULL;
	const char *suffix = strrchr(file, '.');
	for (const struct source_trap *x = source_traps; !slip && x->suffix; x++) {
		if (!suffix || strcmp(suffix, x->suffix) != 0 || !is_relevant(x, r))
			continue;
		if (!code.n)
			read_source(&code, spec->cwd, file);
		int line = find_line(x, buf_cstr(&code));
		slip = line ? make_slip(r, file, line, x->advice) : NULL;
	}
	buf_done(&code);
	return slip;
}

json_t *source_slip_find(const struct run_spec *spec, const struct result *r, const json_t *stacks)
{
	json_t *searched = json_object(), *slip = NULL;
	for (size_t i = 0; i < json_array_size(stacks); i++)
		for (size_t k = 0; k < json_array_size(json_array_get(stacks, i)); k++) {
			const char *file = json_get_string(json_array_get(json_array_get(stacks, i), k), "file", "");
			if (slip || json_object_get(searched, file) || json_object_size(searched) == FILES_MAX)
				continue;
			json_object_set_new(searched, file, json_true());
			slip = search_file(spec, r, file);
		}
	json_decref(searched);
	return slip;
}
