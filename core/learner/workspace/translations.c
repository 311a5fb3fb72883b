#include "lesson_language.h"

#include <stdlib.h>

#include "base/compare.h"

enum { PLACEHOLDERS_MAX = 8 };

struct match {
	const char *code; /* the template */
	size_t code_n;
	size_t length;    /* of the Python code that matched; 0: no match */
	struct slice name[PLACEHOLDERS_MAX], value[PLACEHOLDERS_MAX];
	int n;
};

void translations_init(struct translations *t, const struct language *language)
{
	*t = (struct translations){ .language = language };
	arena_init(&t->arena);
}

void translations_done(struct translations *t)
{
	arena_done(&t->arena);
}

/* --- reading --- */

const struct language *translation_row_language(struct slice line)
{
	if (line.n <= TRANSLATION_LABEL_WIDTH || memcmp(line.s, "    ", 4) != 0)
		return NULL;
	for (size_t i = 0; language_at(i); i++) {
		if (line.s[4] != language_at(i)->title[0]) /* each starter reads every row, so reject most cheaply */
			continue;
		const struct language *language = language_of_solutions(language_at(i)->name);
		size_t n = strlen(language->title), end = 4 + n;
		if (end > TRANSLATION_LABEL_WIDTH || memcmp(line.s + 4, language->title, n) != 0)
			continue;
		while (end < TRANSLATION_LABEL_WIDTH && line.s[end] == ' ')
			end++;
		if (end == TRANSLATION_LABEL_WIDTH)
			return language;
	}
	return NULL;
}

/* TypeScript takes JavaScript's code, unless a block of its own comes first. */
static bool serves(const struct language *written_in, const struct language *l)
{
	return written_in && (written_in == l || strcmp(written_in->name, l->folder) == 0);
}

/* Reads the fence or row at *text, and advances past it. NULL if the line starts neither. */
static const struct language *read_code(struct arena *a, const char **text, const char **code, bool *block)
{
	const char *line = *text, *end = strchrnul(line, '\n');
	*text = end + (*end != '\0');
	*block = starts_with(line, "```");
	if (*block) {
		const char *close = strstr(end, "\n```");
		if (!close)
			return NULL;
		*code = arena_printf(a, "%.*s", (int)(close - end), end + 1);
		*text = close + strlen("\n```");
		return language_find(arena_printf(a, "%.*s", (int)(end - line - 3), line + 3));
	}
	const struct language *language = translation_row_language((struct slice){ line, (size_t)(end - line) });
	bool continues = strspn(*text, " ") >= TRANSLATION_LABEL_WIDTH;
	line += language ? TRANSLATION_LABEL_WIDTH : 0;
	*code = language && !continues ? arena_printf(a, "%.*s", (int)(end - line), line) : NULL;
	return language;
}

void translations_add(struct translations *t, struct slice file, bool defines_names)
{
	const char *python = NULL;
	for (const char *text = arena_printf(&t->arena, "%.*s", SLICE_ARG(file)); *text;) {
		const char *code = NULL;
		bool block;
		if (!strchr(" \n`", *text)) /* prose ends a group */
			python = NULL;
		const struct language *language = read_code(&t->arena, &text, &code, &block);
		if (language && language == language_find("python"))
			python = code;
		if (!serves(language, t->language) || !python || !code)
			continue;
		struct translation *entry = arena_alloc(&t->arena, sizeof *entry);
		*entry = (struct translation){ python, code, block, defines_names, NULL };
		*(t->last ? &t->last->next : &t->first) = entry;
		t->last = entry;
	}
}

const char *translation_for_starter(struct arena *a, const char *text, const struct language *language)
{
	const char *section = strstr(text, "## In the starter\n"), *code = NULL;
	bool block;
	for (text = section ? strchr(section, '\n') : ""; *text && *text != '#';)
		if (serves(read_code(a, &text, &code, &block), language) && block)
			return code;
	return "";
}

const char *translate_block(const struct translations *t, const char *python)
{
	for (const struct translation *entry = t->first; entry; entry = entry->next)
		if (entry->block && strcmp(entry->python, python) == 0)
			return entry->code;
	return NULL;
}

/* --- matching --- */

static size_t word_length(const char *text)
{
	size_t n = 0;
	while (is_word_char(text[n]))
		n++;
	return n;
}

/* The length of a string literal, a word, or else one character. */
static size_t token_length(const char *text)
{
	const char *close = *text == '"' ? strchr(text + 1, '"') : NULL;
	size_t word = word_length(text);
	return close ? (size_t)(close - text) + 1 : word ? word : 1;
}

/* The length of the argument that ends at `stop`; 0 if a comma or a closing bracket comes first. */
static size_t argument_length(const char *text, char stop)
{
	int depth = 0;
	for (const char *c = text; *c; c += token_length(c)) {
		if (depth == 0 && *c == stop)
			return (size_t)(c - text);
		depth += (strchr("([{", *c) != NULL) - (strchr(")]}", *c) != NULL);
		if (depth < 0 || (depth == 0 && *c == ',' && stop != '"'))
			break;
	}
	return 0;
}

static bool is_placeholder(const char *word, size_t n)
{
	return n >= 2 && strspn(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == n;
}

static struct match match_pattern(const struct translation *entry, const char *text)
{
	struct match m = { .code = entry->code, .code_n = strlen(entry->code) };
	const char *at = text;
	for (const char *p = entry->python; *p;) {
		size_t word = word_length(p), n = word ? word : 1, taken = n;
		if (is_placeholder(p, word)) {
			taken = p > entry->python && m.n < PLACEHOLDERS_MAX ? argument_length(at, p[n]) : 0;
			if (!taken)
				return m;
			m.name[m.n] = (struct slice){ p, n };
			m.value[m.n++] = (struct slice){ at, taken };
		} else if (strncmp(p, at, n) != 0 || word_length(at) != word) {
			return m;
		}
		p += n;
		at += taken;
	}
	m.length = (size_t)(at - text);
	return m;
}

/* `node.save` without arguments. */
static struct match match_name(const struct translation *entry, const char *text)
{
	size_t n = strcspn(entry->python, "(");
	bool qualified = strcspn(entry->python, "._") < n;
	bool matches = entry->defines_name && qualified && entry->python[n] && strncmp(entry->python, text, n) == 0 &&
		!is_word_char(text[n]) && text[n] != '(';
	return (struct match){ .code = entry->code, .code_n = strcspn(entry->code, "("), .length = matches ? n : 0 };
}

/* Braces are a Python dict only in an argument. Elsewhere they are JSON, or a message's fields. */
static struct match best_match(const struct translations *t, const char *text, bool in_argument)
{
	struct match best = { 0 };
	for (const struct translation *entry = t->first; entry && (in_argument || *text != '{'); entry = entry->next) {
		if (entry->block)
			continue;
		struct match m = match_pattern(entry, text);
		if (!m.length)
			m = match_name(entry, text);
		if (m.length > best.length)
			best = m;
	}
	return best;
}

/* --- rewriting --- */

static void rewrite(const struct translations *t, const char *python, bool in_argument, struct buf *out);

static void fill_template(const struct translations *t, const struct match *m, struct buf *out)
{
	for (const char *c = m->code; c < m->code + m->code_n;) {
		struct slice token = { c, is_word_char(*c) ? word_length(c) : 1 };
		int i = 0;
		while (i < m->n && !slice_eq(m->name[i], token))
			i++;
		if (i == m->n) {
			buf_slice(out, token);
		} else if (m->name[i].s[-1] == '"') {
			buf_slice(out, m->value[i]);
		} else {
			char *argument = xasprintf("%.*s", SLICE_ARG(m->value[i]));
			rewrite(t, argument, true, out);
			free(argument);
		}
		c += token.n;
	}
}

static void rewrite(const struct translations *t, const char *python, bool in_argument, struct buf *out)
{
	for (const char *c = python; *c;) {
		bool is_member = c > python && c[-1] == '.';
		struct match m = is_member ? (struct match){ 0 } : best_match(t, c, in_argument);
		if (m.length)
			fill_template(t, &m, out);
		else
			buf_add(out, c, token_length(c));
		c += m.length ? m.length : token_length(c);
	}
}

/* Lessons leave out "node." before some names. The others, such as `send` and `config`, are also message types. */
static bool is_short_form(const char *python)
{
	static const char *const names[] = { "rpc", "save", "load", "node_ids", "reply_error", "cancel_timer",
		"random_unit", "show_all", "data_dir" };
	struct slice word = { python, word_length(python) };
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (slice_is(word, names[i]))
			return strchr("([", python[word.n]) != NULL; /* or the end */
	return starts_with(python, "now()") || starts_with(python, "wall()");
}

void translate_span(const struct translations *t, const char *python, struct buf *out)
{
	if (!is_short_form(python)) {
		rewrite(t, python, false, out);
		return;
	}
	struct buf code = BUF_EMPTY;
	char *qualified = xasprintf("node.%s", python);
	rewrite(t, qualified, false, &code);
	buf_str(out, strcmp(buf_cstr(&code), qualified) == 0 ? python : code.s);
	free(qualified);
	buf_done(&code);
}
