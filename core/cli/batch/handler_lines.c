#include "handler_lines.h"

#include <ctype.h>
#include <stdlib.h>

#include "arena.h"
#include "call_stacks.h"
#include "compare.h"
#include "node_steps.h"
#include "source_slips.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"

enum {
	SOURCES_MAX = 16, SOURCE_LINE_BYTES = 400, BLOCK_LINES_MAX = 200,
	CALLS_MAX = 16, CALL_DEPTH = 3, CALL_SITES_COUNTED = 5
};

struct source_line {
	const char *file;
	int number, indent;
	const char *text;     /* without its indentation and comment */
	const char *label;    /* of an anonymous handler that begins here; or NULL */
	json_t *calls;        /* owned; of the function or handler that begins here, once they are known */
	struct slice defines; /* the name of a function; or empty. The rest describes that function */
	int call_sites;
	bool is_on_stack;
};

/* The lines of all files that the stacks name, one file after another. */
struct program_text {
	struct arena arena;
	struct source_line *line;
	size_t n;
	json_t *definitions; /* owned; from a function's name to the index of its line, or to -1 if there are several */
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
	bool has_lambda = strstr(end, "=>") || strstr(end, "->") || strstr(end, "func(") || strstr(end, "function");
	bool opens_body = !has_lambda && (strstr(end, ") {") || strstr(end, "){"));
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
		int indent = (int)strspn(rest, " \t");
		const char *text = without_comment(&p->arena, strsep(&rest, "\n"));
		struct slice name = defined_name(text);
		if (name.n) {
			const char *key = arena_printf(&p->arena, "%.*s", SLICE_ARG(name));
			json_int_t index = json_object_get(p->definitions, key) ? -1 : (json_int_t)p->n;
			json_object_set_new(p->definitions, key, json_integer(index));
		}
		p->line[p->n++] = (struct source_line){ .file = file, .number = ++number, .indent = indent, .text = text,
			.defines = name };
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
static struct source_line *definition_of(const struct program_text *p, struct slice name)
{
	char key[SOURCE_LINE_BYTES];
	snprintf(key, sizeof key, "%.*s", (int)name.n, name.n ? name.s : "");
	int64_t index = json_get_int(p->definitions, key, -1);
	return index < 0 ? NULL : &p->line[index];
}

static const char *next_token(const char *at)
{
	return at + (name_at(at).n ? name_at(at).n : 1);
}

/* The function that is called at that point of the line; or NULL. `node.send(...)` is not the learner's `send`. */
static struct source_line *called_at(const struct program_text *p, const struct source_line *l, const char *at)
{
	static const char *const of_sdk[] = { "send", "reply", "rpc", "timer", "save", "load", "state", "apply", "log",
		"Send", "Reply", "Timer", "Save", "Load", "State", "Apply", "Log", NULL };
	struct slice name = name_at(at), before = { l->text, (size_t)(at - l->text) };
	struct source_line *called = at[name.n] == '(' && at != l->defines.s ? definition_of(p, name) : NULL;
	if (!called || !slice_ends_with(before, "."))
		return called;
	bool is_member = called->indent || starts_with(called->text, "func (") || called->file != l->file;
	bool is_of_node = slice_ends_with(before, "node.") || slice_ends_with(before, "n.");
	return is_member && !(is_of_node && is_one_of(name, of_sdk)) ? called : NULL;
}

static void count_call_sites(struct program_text *p)
{
	for (const struct source_line *l = p->line; l < p->line + p->n; l++)
		for (const char *at = l->text; *at; at = next_token(at)) {
			struct source_line *called = called_at(p, l, at);
			if (called && (l->indent || !slice_ends_with(slice_of(l->file), ".c"))) /* or it is a prototype */
				called->call_sites += called->call_sites < CALL_SITES_COUNTED;
		}
}

/* --- blocks --- */

/* Indentation shows where a block ends. Empty lines, directives and the rest of a signature do not end one. */
static bool is_within(const struct source_line *l, int indent)
{
	return l->indent > indent || strchr("{)#", *l->text);
}

static bool begins_function(const struct source_line *l)
{
	return l->defines.n || l->label || strcasestr(l->text, ".on(");
}

/* The first line of the function or handler around a line; or NULL. */
static const struct source_line *enclosing(const struct source_line *l)
{
	for (int indent = l->indent; indent && l->number > 1;) {
		if (is_within(--l, indent - 1))
			continue;
		if (begins_function(l))
			return l;
		indent = l->indent;
	}
	return NULL;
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

/* The function that a decorator precedes, that the line passes on, or that its only statement calls; or NULL.
 * A shared function gives way to one that it is given, as in `enqueue(() => read(msg))`. */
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
	const struct source_line *shared = NULL;
	bool is_quoted = false;
	for (const char *at = l->text; *at; at = next_token(at)) {
		struct slice name = name_at(at);
		is_quoted ^= *at == '"' || *at == '\'';
		if (is_quoted)
			continue;
		if ((strchr(",)", at[name.n]) || starts_with(at + name.n, ".bind(")) && definition_of(p, name))
			return definition_of(p, name);
		if (!body || at < body || at[name.n] != '(')
			continue;
		if (strncasecmp(at, "send", strlen("send")) == 0 || strncasecmp(at, "reply", strlen("reply")) == 0)
			break;
		const struct source_line *called = called_at(p, l, at);
		if (called && called->call_sites <= 1)
			return called;
		if (called) {
			shared = called;
			body = inline_body(at);
		}
	}
	return shared;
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

/* A function of the learner may register all handlers. Its call for a type reads `handle("read", ...)`. */
static const struct source_line *registered_at(const struct program_text *p, const struct source_line *wrapper,
	struct slice type)
{
	for (const struct source_line *outer = enclosing(wrapper); outer; outer = enclosing(outer))
		for (const struct source_line *l = p->line; l < p->line + p->n; l++) {
			const char *quoted = strpbrk(l->text, "\"'");
			if (!quoted || !starts_with(quoted + 1, type.s) || quoted[type.n + 1] != *quoted)
				continue;
			for (const char *at = l->text; at < quoted; at = next_token(at))
				if (called_at(p, l, at) == outer)
					return l;
		}
	return NULL;
}

/* --- functions that no stack shows --- */

struct call_search {
	struct reached {
		const struct source_line *start;
		int depth, distance;
	} at[1 + CALLS_MAX];
	int n;
};

static void reach(struct call_search *s, const struct reached *from, const struct source_line *called)
{
	for (int i = 0; i < s->n; i++)
		if (s->at[i].start == called)
			return;
	if (called && !called->is_on_stack && s->n <= CALLS_MAX)
		s->at[s->n++] = (struct reached){ called, from->depth + 1, from->depth + called->call_sites };
}

/* Breadth first. A function that is called from many places says little about this one, so it counts as distant. */
static json_t *calls_from(const struct program_text *p, const struct source_line *start)
{
	struct call_search s = { .at = { { .start = start } }, .n = 1 };
	for (const struct reached *from = s.at; from < s.at + s.n && from->depth < CALL_DEPTH; from++) {
		const struct source_line *l = from->start;
		do
			for (const char *at = l->text; *at; at = next_token(at))
				reach(&s, from, called_at(p, l, at));
		while (++l < p->line + p->n && l - from->start < BLOCK_LINES_MAX && is_within(l, from->start->indent));
	}
	json_t *calls = json_array();
	for (int i = 1; i < s.n; i++) {
		json_t *called = frame_at(s.at[i].start);
		json_object_set_new(called, "distance", json_integer(s.at[i].distance));
		json_array_append_new(calls, called);
	}
	return calls;
}

static struct slice name_of_frame(const json_t *frame)
{
	return stack_frame_name(&(struct stack_frame){ .function = json_text(frame, "function") });
}

static void mark_on_stack(struct program_text *p, json_t *frame)
{
	struct source_line *l = definition_of(p, name_of_frame(frame));
	if (l)
		l->is_on_stack = true;
}

static void add_owner(struct program_text *p, json_t *frame)
{
	const struct source_line *l = line_of_frame(p, frame, json_get_int(frame, "line", 0));
	l = !l || begins_function(l) ? l : enclosing(l);
	struct slice name = name_of_frame(frame);
	if (l && (l->label || !name.n))
		name = l->label ? slice_of(l->label) : l->defines;
	if (l && !l->calls)
		p->line[l - p->line].calls = calls_from(p, l);
	if (name.n)
		json_object_set_new(frame, "owner", json_pack("{s:s%, s:O*}", "name", name.s, name.n, "calls",
			l ? l->calls : NULL));
}

static void remove_owner(struct program_text *p, json_t *frame)
{
	(void)p;
	json_object_del(frame, "owner");
}

static void each_frame(struct program_text *p, json_t *stacks, void (*visit)(struct program_text *, json_t *frame))
{
	for (size_t i = 0; i < json_array_size(stacks); i++)
		for (size_t k = 0; k < json_array_size(json_array_get(stacks, i)); k++)
			visit(p, json_array_get(json_array_get(stacks, i), k));
}

void handler_lines_drop_owners(json_t *stacks)
{
	each_frame(NULL, stacks, remove_owner);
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

/* An anonymous handler is named after its input. The code that awaits a reply belongs to the function around it. */
static void label_handler(struct program_text *p, struct source_line *l, const struct trace *t, const struct event *e)
{
	struct slice input = e->msg ? trace_type_name(t, e->type) : e->text;
	bool is_continuation = e->msg ? trace_request(t, e) && !is_branch(l->text, input) : slice_is(input, SDK_RPC_TIMER);
	if (l->defines.n || is_continuation)
		return;
	const char *label = arena_printf(&p->arena, "%.*s %s", SLICE_ARG(input), e->msg ? "handler" : "timer");
	bool is_computed = !e->msg && !memmem(l->text, strlen(l->text), input.s, input.n);
	l->label = is_computed || (l->label && strcmp(l->label, label) != 0) ? strrchr(label, ' ') + 1 : label;
}

static json_t *handler_stack(struct program_text *p, const json_t *frame, const struct trace *t, const struct event *e,
	bool dispatches)
{
	const struct source_line *reported = line_of_frame(p, frame, json_get_int(frame, "line", 0));
	if (!reported)
		return json_array();
	struct slice type = e->msg ? trace_type_name(t, e->type) : SLICE_NONE;
	bool is_address = slice_ends_with(slice_of(reported->file), ".c"); /* its line is somewhere in the function */
	const struct source_line *call = type.n && !is_address ? registered_at(p, reported, type) : NULL;
	reported = call ? call : reported;
	const struct source_line *named = is_address ? definition_of(p, slice_of(json_text(frame, "function"))) :
		named_by(p, reported);
	const struct source_line *found = named ? named : reported;
	const struct source_line *branch = dispatches && type.n && !call ? dispatched_to(p, found, type) : NULL;
	found = branch ? branch : found;
	label_handler(p, &p->line[found - p->line], t, e);
	return json_pack("[o]", frame_at(found));
}

void handler_lines_resolve(json_t *rows, json_t *stacks, const struct trace *t, const char *cwd)
{
	struct program_text p = { .definitions = json_object() };
	json_t *index_of = json_object(), *reported = json_deep_copy(rows);
	arena_init(&p.arena);
	add_sources(&p, cwd, stacks);
	count_call_sites(&p);
	for (size_t i = 0; i < json_array_size(rows); i++) {
		json_t *row = json_array_get(rows, i);
		const json_t *frame = reported_frame(row, stacks);
		const struct event *e = input_of(row, t);
		char key[SOURCE_LINE_BYTES];
		snprintf(key, sizeof key, "%d %d %s", e->type, (int)json_get_int(frame, "line", 0), json_text(frame, "file"));
		if (!json_object_get(index_of, key)) {
			bool is_shared = frame && e->msg && is_dispatcher(frame, reported, stacks, t);
			json_object_set_new_nocheck(index_of, key, json_integer((json_int_t)json_array_size(stacks)));
			json_array_append_new(stacks, handler_stack(&p, frame, t, e, is_shared));
		}
		json_array_set(row, 1, json_object_get(index_of, key));
	}
	each_frame(&p, stacks, mark_on_stack);
	each_frame(&p, stacks, add_owner);
	for (size_t i = 0; i < p.n; i++)
		json_decref(p.line[i].calls);
	json_decref(p.definitions);
	json_decref(index_of);
	json_decref(reported);
	free(p.line);
	arena_done(&p.arena);
}
