#include "code_findings.h"

#include <regex.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/language_table.h"
#include "base/text.h"

enum { LINE_BYTES = 1000, TEXT_COLUMNS = 240, GROUPS = 6, MESSAGES_MAX = 200 };

/* The first row that matches decides. The numbers are groups of the pattern; 0: it has none. A row without a file, or
 * with one of the SDK, leaves its text to the next row that has only a place. */
static const struct form {
	const char *pattern;
	int file, line, severity, text;
} forms[] = {
	{ "^([^:]+):([0-9]+)(:[0-9]+)?: (warning|error|fatal error): (.*)$", .file = 1, .line = 2, .severity = 4,
		.text = 5 },
	{ "^([^:]+):([0-9]+):[0-9]+: note: in expansion of macro", .file = 1, .line = 2 },
	{ "^(vet: )?([^:]+\\.go):([0-9]+)(:[0-9]+)?: (.*)$", .file = 2, .line = 3, .text = 5 },
	{ "^([^:]*ld: )?([^:]+):([0-9]+):(\\([^)]*\\):)? (undefined reference .*)$", .file = 2, .line = 3, .text = 5 },
	{ "^(warning|error)(\\[E[0-9]+\\])?: (.*)$", .severity = 1, .text = 3 },
	{ "^ *--> ([^:]+):([0-9]+):[0-9]+$", .file = 1, .line = 2 },
};

struct reading {
	char *root;            /* owned; a real path */
	json_t *messages;
	char text[LINE_BYTES]; /* of a message whose place is not known yet; or "" */
	bool is_error;
};

static bool is_sdk_file(const char *path)
{
	for (size_t i = 0; language_at(i); i++)
		for (const struct sdk_file *file = language_at(i)->sdk; file->from; file++)
			if (strcmp(file->to, path) == 0)
				return true;
	return false;
}

/* Relative to the root, and owned by the caller. NULL if it is not the learner's. */
static json_t *learner_file(const char *root, const char *path)
{
	char *whole = *path == '/' ? xstrdup(path) : xasprintf("%s/%s", root, path), *real = realpath(whole, NULL);
	size_t n = strlen(root);
	bool is_own = real && starts_with(real, root) && real[n] == '/' && !is_sdk_file(real + n + 1);
	json_t *file = is_own ? json_string(real + n + 1) : NULL;
	free(real);
	free(whole);
	return file;
}

static void add_message(struct reading *r, const char *path, long line)
{
	json_t *file = *r->text && line > 0 && line <= INT32_MAX ? learner_file(r->root, path) : NULL;
	if (!file)
		return;
	struct buf text = BUF_EMPTY;
	text_add(&text, slice_of(r->text), TEXT_COLUMNS, false);
	json_t *message = json_pack("{s:o, s:i, s:s, s:b}", "file", file, "line", (int)line, "text", buf_cstr(&text),
		"is_error", r->is_error);
	bool is_new = true;
	for (size_t i = 0; i < json_array_size(r->messages); i++)
		is_new &= !json_equal(message, json_array_get(r->messages, i));
	if (is_new)
		json_array_append(r->messages, message);
	json_decref(message);
	buf_done(&text);
	*r->text = '\0';
}

static void take_match(struct reading *r, const struct form *f, char *line, const regmatch_t *m)
{
	if (f->text) {
		snprintf(r->text, sizeof r->text, "%s", line + m[f->text].rm_so);
		r->is_error = !f->severity || !starts_with(line + m[f->severity].rm_so, "warning");
	}
	if (f->file) {
		line[m[f->file].rm_eo] = '\0';
		add_message(r, line + m[f->file].rm_so, strtol(line + m[f->line].rm_so, NULL, 10));
	}
}

/* Takes a line off the output, without the colour codes that a build may force. */
static void next_line(struct slice *output, char line[LINE_BYTES])
{
	size_t n = 0;
	for (bool in_code = false; output->n && *output->s != '\n'; output->s++, output->n--) {
		char c = *output->s;
		if (!in_code && c != '\033' && n + 1 < LINE_BYTES)
			line[n++] = c;
		in_code = c == '\033' || (in_code && c != 'm' && c != 'K');
	}
	line[n] = '\0';
	if (output->n)
		*output = (struct slice){ output->s + 1, output->n - 1 };
}

json_t *build_messages_read(const char *root, struct slice output)
{
	struct reading r = { .root = realpath(root, NULL), .messages = json_array() };
	regex_t compiled[ARRAY_LEN(forms)];
	for (size_t i = 0; i < ARRAY_LEN(forms); i++)
		if (regcomp(&compiled[i], forms[i].pattern, REG_EXTENDED) != 0)
			abort();
	while (r.root && output.n && json_array_size(r.messages) < MESSAGES_MAX) {
		char line[LINE_BYTES];
		regmatch_t m[GROUPS];
		size_t i = 0;
		next_line(&output, line);
		while (i < ARRAY_LEN(forms) && regexec(&compiled[i], line, GROUPS, m, 0) != 0)
			i++;
		if (i < ARRAY_LEN(forms))
			take_match(&r, &forms[i], line, m);
	}
	for (size_t i = 0; i < ARRAY_LEN(forms); i++)
		regfree(&compiled[i]);
	free(r.root);
	return r.messages;
}
