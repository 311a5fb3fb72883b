/* md4c finds the code. Its text callback points into the source, which gives the ranges to replace. */
#include "lesson_language.h"

#include <ctype.h>
#include <md4c.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/workspace.h"
#include "learner/catalogue/catalogue.h"

enum { TRANSLATIONS_MAX = 1 << 20 };

struct translator {
	struct translations table;
	bool commonjs;
	struct slice source;
	struct buf *out;
	const char *copied;              /* the source before this is in `out` */
	struct buf code;                 /* the span or block that is being read */
	const char *code_begin, *code_end;
	size_t sentence_out;             /* out->n and `copied` at the start of the sentence, to undo its changes */
	const char *sentence_copied;
	bool names_python, after_period;
};

/* --- replacing code --- */

static void copy_up_to(struct translator *t, const char *end)
{
	buf_add(t->out, t->copied, (size_t)(end - t->copied));
	t->copied = end;
}

static void end_sentence(struct translator *t)
{
	if (t->names_python) {
		t->out->n = t->sentence_out;
		t->copied = t->sentence_copied;
	}
	t->sentence_out = t->out->n;
	t->sentence_copied = t->copied;
	t->names_python = t->after_period = false;
}

static void replace_span(struct translator *t)
{
	struct buf code = BUF_EMPTY;
	translate_span(&t->table, buf_cstr(&t->code), &code);
	if (!slice_eq(buf_as_slice(&code), buf_as_slice(&t->code))) {
		copy_up_to(t, t->code_begin);
		buf_slice(t->out, buf_as_slice(&code));
		t->copied = t->code_end;
	}
	buf_done(&code);
}

static void add_code_line(struct translator *t, const char *line, size_t n)
{
	char names[80], module[40];
	if (t->commonjs && sscanf(line, "import {%79[^}\n]} from \"%39[^\"\n]", names, module) == 2)
		buf_printf(t->out, "const {%s} = require(\"%s\");", names, module);
	else
		buf_add(t->out, line, n);
}

/* Each line gets the prefix of the block's first line: its indentation, and the marks of a quotation. */
static void replace_block(struct translator *t)
{
	const char *code = translate_block(&t->table, buf_cstr(&t->code));
	if (!code)
		return;
	struct slice prefix = { t->code_begin, 0 };
	while (prefix.s > t->source.s && prefix.s[-1] != '\n')
		prefix = (struct slice){ prefix.s - 1, prefix.n + 1 };
	copy_up_to(t, prefix.s);
	for (const char *line = code; *line;) {
		size_t n = strcspn(line, "\n");
		if (n || memchr(prefix.s, '>', prefix.n))
			buf_slice(t->out, prefix);
		add_code_line(t, line, n);
		line += n + 1;
		if (*line)
			buf_char(t->out, '\n');
	}
	t->copied = t->code_end;
}

static void end_code(struct translator *t, void (*replace)(struct translator *))
{
	if (t->code_begin)
		replace(t);
	t->code.n = 0;
	t->code_begin = NULL;
}

/* --- md4c's callbacks --- */

static int enter_block(MD_BLOCKTYPE, void *, void *ctx)
{
	end_sentence(ctx);
	return 0;
}

static int leave_block(MD_BLOCKTYPE type, void *, void *ctx)
{
	if (type == MD_BLOCK_CODE)
		end_code(ctx, replace_block);
	end_sentence(ctx);
	return 0;
}

static int enter_span(MD_SPANTYPE, void *, void *)
{
	return 0;
}

static int leave_span(MD_SPANTYPE type, void *, void *ctx)
{
	if (type == MD_SPAN_CODE)
		end_code(ctx, replace_span);
	return 0;
}

/* Line breaks and indentation come from md4c's own constants. */
static void add_code(struct translator *t, struct slice text)
{
	buf_slice(&t->code, text);
	t->after_period = false;
	if ((uintptr_t)text.s - (uintptr_t)t->source.s >= t->source.n)
		return;
	if (!t->code_begin)
		t->code_begin = text.s;
	t->code_end = text.s + text.n;
}

static void add_prose(struct translator *t, struct slice text)
{
	static const char python[] = "Python";
	for (size_t i = 0; i < text.n; i++) {
		char c = text.s[i];
		if (t->after_period && (c == ' ' || c == '\n'))
			end_sentence(t);
		t->after_period = c == '.' || c == '?' || (c == ')' && t->after_period);
		t->names_python |= text.n - i >= strlen(python) && memcmp(text.s + i, python, strlen(python)) == 0;
	}
}

static int add_text(MD_TEXTTYPE type, const MD_CHAR *text, MD_SIZE size, void *ctx)
{
	(type == MD_TEXT_CODE ? add_code : add_prose)(ctx, (struct slice){ text, size });
	return 0;
}

/* --- the files --- */

/* Each file is optional, so that a home with only its own lessons works. */
static void add_file(struct translations *table, const char *folder, const char *name, bool defines_names)
{
	struct buf text = BUF_EMPTY;
	struct err ignored;
	char *path = folder ? xasprintf("%s/%s", folder, name) : NULL;
	if (path && file_read(path, TRANSLATIONS_MAX, &text, &ignored) == 0)
		translations_add(table, slice_of(buf_cstr(&text)), defines_names);
	free(path);
	buf_done(&text);
}

static void add_files(struct translations *table, const struct lab *lab)
{
	struct err ignored;
	char *home = dlab_home(&ignored), *folder = home && lab ? catalogue_folder(home, lab->id) : NULL;
	add_file(table, folder, "snippets.md", false);
	add_file(table, home, "stages/snippets.md", false);
	add_file(table, home, "stages/manual/sdk.md", true);
	free(folder);
	free(home);
}

void lesson_translate(struct slice markdown, const struct lab *lab, const struct language *language, struct buf *out)
{
	if (!language || strcmp(language->folder, "python") == 0 || !markdown.n) {
		buf_slice(out, markdown);
		return;
	}
	struct translator t = { .commonjs = language->commonjs, .source = markdown, .out = out, .copied = markdown.s };
	MD_PARSER parser = { .flags = MD_FLAG_TABLES | MD_FLAG_NOHTML, .enter_block = enter_block,
		.leave_block = leave_block, .enter_span = enter_span, .leave_span = leave_span, .text = add_text };
	translations_init(&t.table, language);
	add_files(&t.table, lab);
	md_parse(markdown.s, (MD_SIZE)markdown.n, &parser, &t);
	copy_up_to(&t, markdown.s + markdown.n);
	buf_cstr(out);
	buf_done(&t.code);
	translations_done(&t.table);
}

/* Reads the name of a language, and the comma or "and" after it. NULL if the text begins with none. */
static const struct language *take_language(const char **text)
{
	char title[16];
	int n = 0;
	if (!isupper((unsigned char)**text) || sscanf(*text, "%15[A-Za-z]%n", title, &n) != 1)
		return NULL;
	const char *rest = *text + n, *word = rest + strspn(rest, " \n");
	if (*rest != ',' && (word == rest || !starts_with(word, "and")))
		return NULL;
	rest = *rest == ',' ? rest + 1 : word + strlen("and");
	*text = rest + strspn(rest, " \n");
	for (char *c = title; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	return language_find(title);
}

/* The length of the aside at the start of the text; 0 if there is none, or if it is for this language. */
static size_t foreign_aside(const char *text, const struct language *language)
{
	if (!starts_with(text, "(In") || !isspace((unsigned char)text[strlen("(In")]))
		return 0;
	const char *names = text + strlen("(In");
	names += strspn(names, " \n");
	bool is_foreign = false;
	for (const struct language *named; (named = take_language(&names)); is_foreign = true)
		if (strcmp(named->folder, language->folder) == 0)
			return 0;
	const char *end = strstr(text, ".)"), *paragraph_end = strstr(text, "\n\n");
	if (!is_foreign || !end || (paragraph_end && paragraph_end < end))
		return 0;
	return (size_t)(end - text) + strlen(".)");
}

void lesson_select_asides(const char *markdown, const struct language *language, struct buf *out)
{
	size_t start = out->n;
	while (*markdown) {
		size_t n = language ? foreign_aside(markdown, language) : 0;
		while (n && out->n > start && isspace((unsigned char)out->s[out->n - 1]))
			out->n--;
		if (!n)
			buf_char(out, *markdown);
		markdown += n ? n : 1;
	}
}

const struct language *lesson_language_here(void)
{
	struct workspace w;
	struct err ignored;
	if (workspace_open(&w, &ignored) != 0)
		return NULL;
	const char *name = json_string_value(json_get(w.doc, "language"));
	const struct language *language = w.doc ? language_in_workspace(name ? name : "python", w.root, w.doc) : NULL;
	workspace_close(&w);
	return language;
}

static void translate_node_ids(json_t *string)
{
	static const char name[] = "node_ids";
	const char *text = json_string_value(string), *at = text ? strstr(text, name) : NULL;
	if (!at)
		return;
	const char *end = at + strlen(name);
	if (*end == '[' && strchr(end, ']'))
		end = strchr(end, ']') + 1;
	struct buf span = BUF_EMPTY;
	char *python = xasprintf("`%.*s`", (int)(end - at), at);
	lesson_translate(slice_of(python), NULL, lesson_language_here(), &span);
	char *translated = xasprintf("%.*s%.*s%s", (int)(at - text), text, (int)span.n - 2, span.s + 1, end);
	json_string_set(string, translated);
	free(translated);
	free(python);
	buf_done(&span);
}

json_t *lesson_translate_advice(json_t *verdict)
{
	const json_t *advice = json_get(json_get(verdict, "explanation"), "advice");
	translate_node_ids(json_get(verdict, "expected"));
	translate_node_ids(json_get(verdict, "hint"));
	for (size_t i = 0; i < json_array_size(advice); i++)
		translate_node_ids(json_get(json_array_get(advice, i), "text"));
	return verdict;
}
