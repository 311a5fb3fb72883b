#include "handler_lines.h"

#include <ctype.h>
#include <stdlib.h>

#include "arena.h"
#include "call_stacks.h"
#include "compare.h"
#include "source_slips.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"

enum { SOURCES_MAX = 16, SOURCE_LINE_BYTES = 400, NEARBY_LINES = 20, CALLS_MAX = 3 };

struct source_line {
	const char *file;
	int number;
	const char *text;     /* without its indentation and comment */
	struct slice defines; /* the name of a function; or empty */
	bool is_on_stack;     /* that function */
};

/* The lines of all files that the stacks name, one file after another. */
struct program_text {
	struct arena arena;
	struct source_line *line;
	size_t n;
};

/* --- definitions --- */

static struct slice name_at(const char *text)
{
	return (struct slice){ text, strspn(text, NAME_CHARACTERS) };
}

static bool is_one_of(struct slice word, const char *const *words)
{
	while (*words && !slice_is(word, *words))
		words++;
	return *words;
}

/* In Python, C, Go, Rust, Java and JavaScript, a function's name precedes its parameters, and no statement does. */
static struct slice defined_name(const char *text)
{
	static const char *const statements[] = { "if", "elif", "else", "for", "while", "switch", "match", "case", "catch",
		"return", "new", "await", "throw", "with", "class", "record", "go", "defer", "try", "not", "and", "or", NULL };
	static const char *const variables[] = { "const", "let", "var", NULL };
	struct slice first = name_at(text);
	if (is_one_of(first, variables) && text[first.n] == ' ' && strstr(text, ") => {") && strstr(text, " = ("))
		return name_at(text + first.n + 1);
	if (starts_with(text, "func (") && strchr(text, ')')) /* a method's receiver */
		text = strchr(text, ')') + 1;
	const char *end = text + strspn(text, NAME_CHARACTERS " <>[],*#"), *name = end;
	while (name > text && strchr(NAME_CHARACTERS, name[-1]))
		name--;
	if (*end != '(' || is_one_of(first, statements) || slice_is(name_at(name), "func"))
		return SLICE_NONE;
	bool has_keyword = memchr(text, ' ', (size_t)(name - text)) && !strchr(end, ';') && !strchr(",<>", name[-2]);
	bool opens_body = !strstr(end, "=>") && !strstr(end, "->") && (strstr(end, ") {") || strstr(end, "){"));
	return has_keyword || opens_body ? name_at(name) : SLICE_NONE;
}

static const char *without_comment(struct arena *arena, char *text)
{
	text += strspn(text, " \t");
	const char *comment = strstr(text, strstr(text, "// ") ? "// " : "# ");
	size_t n = comment ? (size_t)(comment - text) : *text == '*' || *text == '/' ? 0 : strlen(text);
	while (n && isspace((unsigned char)text[n - 1]))
		n--;
	return arena_printf(arena, "%.*s", n < SOURCE_LINE_BYTES ? (int)n : 0, text);
}

static void add_source(struct program_text *p, const char *cwd, const char *file)
{
	struct buf code = BUF_EMPTY;
	source_file_read(&code, cwd, file);
	size_t count = 1;
	for (const char *at = buf_cstr(&code); *at; at++)
		count += *at == '\n';
	p->line = xrealloc(p->line, (p->n + count) * sizeof *p->line);
	int number = 0;
	for (char *rest = code.s; rest;) {
		const char *text = without_comment(&p->arena, strsep(&rest, "\n"));
		p->line[p->n++] = (struct source_line){ file, ++number, text, defined_name(text), false };
	}
	buf_done(&code);
}

static const struct source_line *line_of_frame(const struct program_text *p, const json_t *frame, int64_t number)
{
	for (const struct source_line *l = p->line; l < p->line + p->n; l++)
		if (l->number == number && strcmp(l->file, json_text(frame, "file")) == 0)
			return l;
	return NULL;
}

static void add_sources(struct program_text *p, const char *cwd, const json_t *stacks)
{
	int files = 0;
	for (size_t i = 0; i < json_array_size(stacks); i++)
		for (size_t k = 0; k < json_array_size(json_array_get(stacks, i)); k++) {
			const json_t *frame = json_array_get(json_array_get(stacks, i), k);
			if (!line_of_frame(p, frame, 1) && files++ < SOURCES_MAX)
				add_source(p, cwd, json_text(frame, "file"));
		}
}

static json_t *frame_at(const struct source_line *l)
{
	return json_pack("{s:s, s:i, s:s%}", "file", l->file, "line", l->number, "function",
		l->defines.n ? l->defines.s : "", l->defines.n);
}

/* NULL unless exactly one function has that name. */
static const struct source_line *definition_of(const struct program_text *p, struct slice name)
{
	const struct source_line *found = NULL;
	int count = 0;
	for (const struct source_line *l = p->line; name.n && l < p->line + p->n; l++)
		if (slice_eq(l->defines, name)) {
			found = l;
			count++;
		}
	return count == 1 ? found : NULL;
}

/* --- from a line to the function that it names --- */

static bool ends_block(const char *text)
{
	static const char *const words[] = { "break", "case", "default", "elif", "else", NULL };
	return *text == '}' || is_one_of(name_at(text), words);
}

/* Where the body of a lambda, or of a branch, begins on its line; or NULL. */
static const char *inline_body(const char *text)
{
	static const char *const marks[] = { "=>", " -> ", "| ", ") { ", "lambda" };
	if (*text == '"' || *text == '\'' || starts_with(text, "case "))
		return text;
	for (size_t i = 0; i < ARRAY_LEN(marks); i++)
		if (strstr(text, marks[i]))
			return strstr(text, marks[i]);
	return NULL;
}

/* The function that a decorator precedes, that the line passes on, or that its only statement calls; or NULL. */
static const struct source_line *named_by(const struct program_text *p, const struct source_line *l)
{
	while (*l->text == '@' && l + 1 < p->line + p->n)
		l++;
	if (l->defines.n)
		return l;
	const char *body = inline_body(l->text);
	if (!*l->text || strchr("{:", l->text[strlen(l->text) - 1])) {
		if (l + 2 >= p->line + p->n || strpbrk(l[1].text, "\"'{=") || !ends_block(l[2].text))
			return NULL;
		body = (++l)->text;
	}
	bool is_quoted = false;
	for (const char *at = l->text; *at; at += name_at(at).n ? name_at(at).n : 1) {
		struct slice name = name_at(at);
		is_quoted ^= *at == '"' || *at == '\'';
		bool is_passed = strchr(",)", at[name.n]) || starts_with(at + name.n, ".bind(");
		bool only_sends = starts_with(at, "send") || starts_with(at, "reply");
		bool is_called = body && at >= body && at[name.n] == '(' && !only_sends;
		if (!is_quoted && (is_passed || is_called) && definition_of(p, name))
			return definition_of(p, name);
	}
	return NULL;
}

/* --- dispatchers --- */

/* As in `case "read":`, `on("read", f)` and `"read": f`, but not in a message of that type. */
static bool is_branch(const char *text, struct slice type)
{
	static const char *const tests[] = { "case ", "== ", "equals(", "->type, ", "on(", "On(" };
	for (const char *at = text; *at && (at = strstr(at + 1, type.s));) {
		if (!strchr("\"'", at[-1]) || at[type.n] != at[-1])
			continue;
		for (size_t i = 0; i < ARRAY_LEN(tests); i++)
			if (slice_ends_with((struct slice){ text, (size_t)(at - 1 - text) }, tests[i]))
				return true;
		if (*text == '@' || (at == text + 1 && (at[type.n + 1] == ':' || starts_with(at + type.n + 1, " =>"))))
			return true;
	}
	return false;
}

/* Such as on_request_vote or handleRequestVote. */
static bool is_named_for(struct slice name, struct slice type)
{
	size_t at = name.n > strlen("handle") && starts_with(name.s, "handle") ? strlen("handle") : strlen("on"), k = 0;
	if (name.n < at || (at == strlen("on") && !starts_with(name.s, "on")))
		return false;
	for (;; at++, k++) {
		at += strspn(name.s + at, "_");
		k += strspn(type.s + k, "_-");
		if (at >= name.n || k >= type.n || tolower((unsigned char)name.s[at]) != tolower((unsigned char)type.s[k]))
			return at >= name.n && k >= type.n;
	}
}

/* The search for a branch starts at the dispatcher. */
static const struct source_line *dispatched_to(const struct program_text *p, const struct source_line *from,
	struct slice type)
{
	const struct source_line *branch = NULL;
	for (size_t i = 0; i < p->n && !branch; i++) {
		const struct source_line *l = &p->line[((size_t)(from - p->line) + i) % p->n];
		branch = is_branch(l->text, type) ? l : NULL;
	}
	const struct source_line *named = branch ? named_by(p, branch) : NULL;
	for (const struct source_line *l = p->line; l < p->line + p->n && (!named || named == from); l++)
		named = is_named_for(l->defines, type) ? definition_of(p, l->defines) : named;
	return named ? named : branch ? branch : definition_of(p, type);
}

/* --- functions that send nothing --- */

/* The code that decided to send is above the line that sends, and a handler's code is below its first line. */
static json_t *calls_near(const struct program_text *p, const struct source_line *from, int direction)
{
	json_t *calls = json_array();
	const struct source_line *l = from;
	for (int left = NEARBY_LINES; left > 0 && l->file == from->file; left--, l += direction) {
		bool is_boundary = l->defines.n || starts_with(l->text, "case ") || strcasestr(l->text, ".on(");
		if (is_boundary && l != from)
			break;
		for (const char *at = l->text; *at && !l->defines.n; at += name_at(at).n ? name_at(at).n : 1) {
			struct slice name = name_at(at);
			const struct source_line *called = at[name.n] == '(' ? definition_of(p, name) : NULL;
			if (called && !called->is_on_stack && json_array_size(calls) < CALLS_MAX)
				json_array_append_new(calls, frame_at(called));
		}
		if (l == (direction < 0 ? p->line : p->line + p->n - 1))
			break;
	}
	return calls;
}

/* The stacks from `first_handler` on are those of handlers. */
static void add_calls(struct program_text *p, json_t *stacks, size_t first_handler)
{
	for (size_t i = 0; i < json_array_size(stacks); i++)
		for (size_t k = 0; k < json_array_size(json_array_get(stacks, i)); k++) {
			const json_t *stored = json_array_get(json_array_get(stacks, i), k);
			struct stack_frame frame = { .function = json_text(stored, "function") };
			const struct source_line *l = definition_of(p, stack_frame_name(&frame));
			if (l)
				p->line[l - p->line].is_on_stack = true;
		}
	for (size_t i = 0; i < json_array_size(stacks); i++)
		for (size_t k = 0; k < json_array_size(json_array_get(stacks, i)); k++) {
			json_t *frame = json_array_get(json_array_get(stacks, i), k);
			const struct source_line *l = line_of_frame(p, frame, json_get_int(frame, "line", 0));
			if (l)
				json_object_set_new(frame, "calls", calls_near(p, l, i < first_handler ? -1 : 1));
		}
}

/* --- the rows --- */

static const json_t *reported_frame(const json_t *row, const json_t *stacks)
{
	return json_array_get(json_array_get(stacks, (size_t)json_integer_value(json_array_get(row, 1))), 0);
}

static const struct event *input_of(const json_t *row, const struct trace *t)
{
	return trace_at(t, (uint64_t)json_integer_value(json_array_get(row, 0)));
}

/* A callback gets both a reply and an error, so replies do not count. */
static bool is_dispatcher(const json_t *frame, const json_t *rows, const json_t *stacks, const struct trace *t)
{
	uint16_t type = 0;
	for (size_t i = 0; i < json_array_size(rows); i++) {
		const struct event *e = input_of(json_array_get(rows, i), t);
		if (!e->msg || e->type == type || trace_request(t, e) ||
			!json_equal(reported_frame(json_array_get(rows, i), stacks), frame))
			continue;
		if (type)
			return true;
		type = e->type;
	}
	return false;
}

/* `type` is empty unless the frame is a dispatcher. */
static json_t *handler_stack(const struct program_text *p, const json_t *frame, struct slice type)
{
	const struct source_line *reported = line_of_frame(p, frame, json_get_int(frame, "line", 0));
	if (!reported)
		return json_array();
	bool is_address = slice_ends_with(slice_of(reported->file), ".c"); /* its line is somewhere in the function */
	const struct source_line *named = is_address ? definition_of(p, slice_of(json_text(frame, "function"))) :
		named_by(p, reported);
	const struct source_line *found = named ? named : reported;
	const struct source_line *branch = type.n ? dispatched_to(p, found, type) : NULL;
	return json_pack("[o]", frame_at(branch ? branch : found));
}

void handler_lines_resolve(json_t *rows, json_t *stacks, const struct trace *t, const char *cwd)
{
	struct program_text p = { .n = 0 };
	json_t *index_of = json_object(), *reported = json_deep_copy(rows);
	size_t first_handler = json_array_size(stacks);
	arena_init(&p.arena);
	add_sources(&p, cwd, stacks);
	for (size_t i = 0; i < json_array_size(rows); i++) {
		json_t *row = json_array_get(rows, i);
		const json_t *frame = reported_frame(row, stacks);
		const struct event *e = input_of(row, t);
		char key[SOURCE_LINE_BYTES];
		snprintf(key, sizeof key, "%d %d %s", e->type, (int)json_get_int(frame, "line", 0), json_text(frame, "file"));
		if (!json_object_get(index_of, key)) {
			bool is_shared = frame && e->msg && is_dispatcher(frame, reported, stacks, t);
			json_object_set_new_nocheck(index_of, key, json_integer((json_int_t)json_array_size(stacks)));
			struct slice type = is_shared ? trace_type_name(t, e->type) : SLICE_NONE;
			json_array_append_new(stacks, handler_stack(&p, frame, type));
		}
		json_array_set(row, 1, json_object_get(index_of, key));
	}
	add_calls(&p, stacks, first_handler);
	json_decref(index_of);
	json_decref(reported);
	free(p.line);
	arena_done(&p.arena);
}
