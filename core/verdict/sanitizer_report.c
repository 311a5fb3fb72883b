#include "stack_trace.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/compare.h"

#define ASAN_MARK "ERROR: AddressSanitizer: "
#define UBSAN_MARK ": runtime error: "
#define NULL_ADVICE "dlab_string returns NULL for a missing field, a timer's handler gets m == NULL, and " \
	"arg is NULL if the handler was registered with NULL"

enum { LINE_BYTES = 600, FRAMES_MAX = 40, NULL_PAGE = 4096 };

/* --- lines --- */

bool sanitizer_report_begins(struct slice line)
{
	return line.n && (memmem(line.s, line.n, ASAN_MARK, strlen(ASAN_MARK)) ||
		memmem(line.s, line.n, UBSAN_MARK, strlen(UBSAN_MARK)));
}

/* What follows "#1 0x4012d4 ": "in FUNCTION PATH:LINE", "in FUNCTION (MODULE+0x12d4)" or "(MODULE+0x12d4)". */
static void add_frame(struct buf *b, const char *frame, const char *program)
{
	char module[LINE_BYTES];
	snprintf(module, sizeof module, "%s+0x", strrchr(program, '/') ? strrchr(program, '/') : program);
	const char *offset = strstr(frame, module), *function = starts_with(frame, "in ") ? frame + strlen("in ") : "?";
	const char *place = strstr(frame, " /") ? strstr(frame, " /") : strrchr(frame, ' ');
	int name_n = (int)strcspn(function, " (");
	if (offset)
		buf_printf(b, "0x%llx\n", strtoull(offset + strlen(module), NULL, 16));
	else if (place && !slice_ends_with(slice_of(frame), ")"))
		buf_printf(b, "at %.*s (%s)\n", name_n, function, place + 1);
	else
		buf_printf(b, "at %.*s (?:0)\n", name_n, function);
}

void sanitizer_report_add_line(struct buf *b, struct slice line, const char *program)
{
	char text[LINE_BYTES];
	int frame = 0;
	snprintf(text, sizeof text, "%.*s", line.n < LINE_BYTES ? (int)line.n : LINE_BYTES - 1, line.n ? line.s : "");
	if (sscanf(text, " #%*[0-9] 0x%*[0-9a-f] %n", &frame) == 0 && frame)
		add_frame(b, text + frame, program);
	else
		buf_printf(b, "%s\n", text);
}

/* --- stacks --- */

struct stack {
	const char *file;   /* of the learner's innermost frame; NULL: there is none */
	int line;
	const char *place;  /* "echo.c:12" */
	const char *caller; /* the place of the next such frame; or NULL */
	const char *callee; /* the function of the SDK or the C library that the learner called; or "" */
	const char *inner;  /* all functions inside that call, each between spaces */
	int repeats;        /* further frames at the same place */
};

struct report {
	struct arena arena;
	struct stack_reader *reader;
	const char *text;
	const char *access; /* "reads", "writes" or "uses" */
	struct stack use, freed, allocated;
};

static const char *plain_name(const char *function)
{
	static const char *const prefixes[] = { "___interceptor_", "__interceptor_", "__asan_", "__isoc99_" };
	for (size_t i = 0; i < ARRAY_LEN(prefixes); i++)
		function += starts_with(function, prefixes[i]) ? strlen(prefixes[i]) : 0;
	return function;
}

static void take_own_frame(struct report *r, struct stack *s, const json_t *frames)
{
	struct buf text = BUF_EMPTY;
	stack_trace_print_place(&text, frames);
	const char *place = arena_printf(&r->arena, "%s", buf_cstr(&text) + strlen(" at "));
	buf_done(&text);
	if (s->file) {
		s->repeats += strcmp(place, s->place) == 0 || (s->caller && strcmp(place, s->caller) == 0);
		s->caller = s->caller || strcmp(place, s->place) == 0 ? s->caller : place;
		return;
	}
	s->file = arena_printf(&r->arena, "%s", json_get_string(json_array_get(frames, 0), "file", ""));
	s->line = (int)json_get_int(json_array_get(frames, 0), "line", 0);
	s->place = place;
}

/* The first frames that follow `from`, which may be NULL. The event loop and its caller, main, are left out. */
static struct stack read_stack(struct report *r, const char *from)
{
	struct stack s = { .callee = "", .inner = " " };
	const char *at = from ? strstr(from, "\nat ") : NULL;
	for (int i = 0; i < FRAMES_MAX && at && starts_with(at, "\nat ") && !starts_with(at, "\nat dlab_run "); i++) {
		json_t *frames = stack_trace_read(r->reader, (struct slice){ at + 1, strcspn(at + 1, "\n") });
		const char *name = plain_name(at + strlen("\nat "));
		if (json_array_size(frames)) {
			take_own_frame(r, &s, frames);
		} else if (!s.file) {
			s.callee = arena_printf(&r->arena, "%.*s", *name == '?' || *name == '_' ? 0 : (int)strcspn(name, " \n"),
				name);
			s.inner = arena_printf(&r->arena, "%s%s ", s.inner, s.callee);
		}
		json_decref(frames);
		at = strchr(at + 1, '\n');
	}
	return s;
}

/* --- where the memory came from --- */

/* The text between a mark and the next of the characters `ends`; or NULL. */
static const char *after(struct report *r, const char *text, const char *mark, const char *ends)
{
	const char *found = text ? strstr(text, mark) : NULL;
	return found ? arena_printf(&r->arena, "%.*s", (int)strcspn(found + strlen(mark), ends), found + strlen(mark)) :
		NULL;
}

static const char *at_place(struct report *r, const struct stack *s)
{
	return s->file ? arena_printf(&r->arena, " at %s", s->place) : "";
}

static bool is_from_sdk(const struct report *r)
{
	return strstr(r->allocated.inner, " dlab_") != NULL;
}

static const char *heap_object(struct report *r)
{
	if (is_from_sdk(r) && !r->allocated.file)
		return "a message or a part of it";
	if (is_from_sdk(r))
		return arena_printf(&r->arena, "the result of %s()%s", r->allocated.callee, at_place(r, &r->allocated));
	const char *size = strstr(r->text, "-byte region"), *digits = size;
	while (digits && digits > r->text && digits[-1] != ' ')
		digits--;
	return arena_printf(&r->arena, "the %.*s bytes that were allocated%s", (int)(size - digits), digits,
		at_place(r, &r->allocated));
}

/* From "    [32, 40) 'count' (line 12) <== Memory access at offset 32 is inside this variable". */
static const char *local_variable(struct report *r)
{
	const char *row = strstr(r->text, " <== Memory access");
	while (row && row > r->text && row[-1] != '\n')
		row--;
	const char *one = after(r, row, "", "\n"), *name = after(r, one, ") '", "'"), *line = after(r, one, "(line ", ")");
	if (!name || strchr("<.", *name))
		return "a local variable";
	return arena_printf(&r->arena, "the local variable `%s`%s%s", name, line ? " of line " : "", line ? line : "");
}

static const char *object(struct report *r)
{
	const char *global = after(r, r->text, "global variable '", "'");
	if (strstr(r->text, "-byte region"))
		return heap_object(r);
	if (global)
		return strchr("*.<", *global) ? "a string literal" : arena_printf(&r->arena, "the variable `%s`", global);
	return strstr(r->text, "located in stack") ? local_variable(r) : "an object";
}

/* --- AddressSanitizer --- */

static const char *word_use_after_free(struct report *r)
{
	const char *freed = at_place(r, &r->freed);
	if (strstr(r->freed.inner, " dlab_arena_reset "))
		return arena_printf(&r->arena, "%s %s after its handler returned. Keep a copy%s", r->access, object(r),
			r->allocated.file ? " instead, as with strdup" : " of what you need, such as src and msg_id");
	if (strstr(r->freed.inner, " dlab_init "))
		return arena_printf(&r->arena, "%s the result of a call to dlab_node_id() before init. Call it in a handler",
			r->access);
	if (strstr(r->freed.inner, " realloc "))
		return arena_printf(&r->arena, "%s memory that realloc() has moved%s. Earlier pointers into it are invalid: "
			"use realloc's result, and keep an index instead of a pointer", r->access, freed);
	return arena_printf(&r->arena, "%s %s, after they were freed%s", r->access, object(r), freed);
}

static const char *word_overflow(struct report *r)
{
	const char *located = after(r, r->text, " is located ", "\n"), *callee = r->use.callee;
	bool is_before = strstr(r->text, "underflows this variable") ||
		(located && (strstr(located, " to the left of ") || strstr(located, " bytes before ")));
	bool is_string = starts_with(callee, "str") || strstr(callee, "printf") || strstr(r->use.inner, " strlen ");
	return arena_printf(&r->arena, "%s %s of %s%s", r->access, is_before ? "before the start" : "past the end",
		object(r), is_string && !is_before ? ". A string needs room for its characters and a final '\\0'" : "");
}

static const char *word_use_after_return(struct report *r)
{
	return arena_printf(&r->arena, "%s %s after its function returned. Use malloc for what is needed later, "
		"such as a callback's argument", r->access, local_variable(r));
}

static const char *word_use_after_scope(struct report *r)
{
	return arena_printf(&r->arena, "%s %s after the end of its block", r->access, local_variable(r));
}

static const char *word_double_free(struct report *r)
{
	return arena_printf(&r->arena, "frees memory that was already freed%s", at_place(r, &r->freed));
}

static const char *word_bad_free(struct report *r)
{
	if (is_from_sdk(r))
		return arena_printf(&r->arena, "frees %s, but that memory belongs to the SDK", object(r));
	return arena_printf(&r->arena, "frees a pointer that malloc did not return. It points into %s", object(r));
}

static const char *word_stack_overflow(struct report *r)
{
	return r->use.repeats > 2 ? "overflows the stack in a recursion that does not end" :
		"overflows the stack. A large array must be static or come from malloc";
}

static const char *word_bad_address(struct report *r)
{
	const char *address = after(r, r->text, "on unknown address 0x", " ");
	bool is_wild = !address || strstr(r->text, "high value address");
	if (strstr(r->use.inner, "printf") && (is_wild || strtoull(address, NULL, 16)))
		return "prints an invalid pointer as a string. Does each argument match its format?";
	if (!is_wild && strtoull(address, NULL, 16) < NULL_PAGE)
		return arena_printf(&r->arena, "%s through a NULL pointer. " NULL_ADVICE, r->access);
	if (!is_wild && strcmp(r->access, "writes") == 0)
		return "writes to an invalid or read-only address. Is it a string literal, or is an index far too large?";
	return "uses an invalid pointer. Was it initialized, and is its index in range?";
}

static const struct {
	const char *kind; /* a part of the report's first line */
	const char *(*word)(struct report *);
	const char *text; /* without a function */
} asan_kinds[] = {
	{ "heap-use-after-free", .word = word_use_after_free },
	{ "-buffer-", .word = word_overflow },
	{ "stack-use-after-return", .word = word_use_after_return },
	{ "stack-use-after-scope", .word = word_use_after_scope },
	{ "double-free", .word = word_double_free },
	{ "not malloc()-ed", .word = word_bad_free },
	{ "mismatch (INVALID", .word = word_bad_free },
	{ "stack-overflow", .word = word_stack_overflow },
	{ "SEGV", .word = word_bad_address },
	{ "BUS", .word = word_bad_address },
	{ "-param-overlap", .text = "copies between two ranges that overlap. Only memmove allows that" },
	{ "negative-size-param", .text = "passes a negative size" },
	{ "allocation size", .text = "allocates an impossible amount of memory. Is the size negative or uninitialized?" },
	{ "FPE", .text = "divides by zero" },
	{ "ABRT", .text = "aborts the program" },
	{ "", .text = "makes an invalid memory access" },
};

static const char *read_asan(struct report *r, struct sanitizer_finding *f)
{
	const char *kind = after(r, r->text, ASAN_MARK, "\n");
	size_t i = 0;
	bool writes = strstr(r->text, "\nWRITE of size") || strstr(r->text, "a WRITE memory access");
	bool reads = strstr(r->text, "\nREAD of size") || strstr(r->text, "a READ memory access");
	r->access = writes ? "writes" : reads ? "reads" : "uses";
	r->use = read_stack(r, r->text);
	r->freed = read_stack(r, strstr(r->text, "\nfreed by thread"));
	r->allocated = read_stack(r, strstr(r->text, "allocated by thread"));
	while (!strstr(kind, asan_kinds[i].kind))
		i++;
	f->is_error = true;
	f->is_abort = starts_with(kind, "ABRT");
	if (!r->use.file && r->freed.file && strstr(kind, "free")) /* the SDK tripped over what the learner freed */
		r->use = r->freed;
	return asan_kinds[i].word ? asan_kinds[i].word(r) : asan_kinds[i].text;
}

/* --- UBSan --- */

/* The sanitized build fills new memory with 0xbe, and local variables with 0xfe (gcc) or 0xaa (clang). */
static bool shows_fill_pattern(const char *message)
{
	static const char *const patterns[] = { "0xbebebebebebe", "0xfefefefefefe", "0xaaaaaaaaaaaa", "-1094795586",
		"-16843010", "-1431655766", "3200171710", "4278124286", "2863311530", "-4702111234474983746",
		"-72340172838076674", "-6148914691236517206", "13744632839234567870", "18374403900871474942",
		"12297829382473034410", "value 190,", "value 254,", "value 170," };
	return contains_any(message, patterns, ARRAY_LEN(patterns));
}

static const char *read_ubsan(struct report *r, struct sanitizer_finding *f)
{
	const char *message = after(r, r->text, UBSAN_MARK, "\n"), *index = after(r, message, "index ", " ");
	int place_n = (int)(strstr(r->text, UBSAN_MARK) - r->text);
	r->use = read_stack(r, arena_printf(&r->arena, "\nat ? (%.*s)\n", place_n, r->text));
	f->is_error = true;
	if (shows_fill_pattern(message))
		return "uses a value that was never initialized. A local variable and memory from malloc do not start as zero";
	if (index && strstr(message, "out of bounds for type '"))
		return arena_printf(&r->arena, "uses index %s, which is outside its array of type %s", index,
			after(r, message, "for type '", "'"));
	if (strstr(message, "null pointer of type"))
		return "uses a NULL pointer. " NULL_ADVICE;
	if (starts_with(message, "division by zero"))
		return "divides by zero";
	f->is_error = false;
	return arena_printf(&r->arena, "has undefined behaviour, which may be unrelated to this failure: %s", message);
}

bool sanitizer_report_read(struct stack_reader *reader, const char *report, struct sanitizer_finding *f)
{
	struct report r = { .reader = reader, .text = report };
	*f = (struct sanitizer_finding){ .line = 0 };
	arena_init(&r.arena);
	const char *first = after(&r, report, "", "\n");
	const char *what = strstr(first, ASAN_MARK) ? read_asan(&r, f) : strstr(first, UBSAN_MARK) ? read_ubsan(&r, f) : "";
	if (r.use.file) {
		const char *call = *r.use.callee ? arena_printf(&r.arena, ": %s()", r.use.callee) : "";
		const char *caller = r.use.caller ? arena_printf(&r.arena, " (called from %s)", r.use.caller) : "";
		snprintf(f->text, sizeof f->text, "%s%s%s %s", r.use.place, caller, call, what);
		snprintf(f->file, sizeof f->file, "%s", r.use.file);
		f->line = r.use.line;
	}
	arena_done(&r.arena);
	return f->line > 0;
}
