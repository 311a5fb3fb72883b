#include "stack_trace.h"

#include <ctype.h>
#include <limits.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/file_list.h"
#include "base/language_table.h"
#include "base/text.h"
#include "base/utf8.h"
#include "trace/call_stacks.h"
#include "log_text.h"

enum { LINE_BYTES = 600, NAME_COLUMNS = 80, GROUPS = 6, CRASH_LINES = 3000 };

/* What a line means, besides its groups. */
enum {
	STARTS = 1,        /* a new trace begins */
	OUTERMOST_FIRST = 2,
	KEEPS_EXCEPTION = 4,
	MESSAGE_FOLLOWS = 8, /* that of a panic */
	IS_PANIC = 16,
	ENDS = 32,
};

/* The first row that matches decides. The numbers are groups of the pattern; 0: it has none. */
static const struct form {
	const char *pattern;
	int flags, exception, file, line, function;
} forms[] = {
	/* Python: an exception, and the fault handler */
	{ "Traceback \\(most recent call last\\):$", .flags = STARTS | OUTERMOST_FIRST },
	{ "C stack trace \\(most recent call first\\):$", .flags = ENDS }, /* from 3.14 on, after Python's frames */
	{ "\\(most recent call first\\):$", .flags = STARTS },
	{ "^  File \"([^\"]+)\", line ([0-9]+)$", .flags = STARTS | OUTERMOST_FIRST, .file = 1,
		.line = 2 }, /* bad syntax */
	{ "^  File \"([^\"]+)\", line ([0-9]+)(,? in (.*))?$", .file = 1, .line = 2, .function = 4 },
	/* Go; the function is on the line before its place */
	{ "^((panic|fatal error): .*)$", .flags = STARTS, .exception = 1 },
	{ "^\t(/.*\\.go):([0-9]+)( .*)?$", .file = 1, .line = 2 },
	{ "^([^ \t]+)\\([^()]*\\)$", .function = 1 },
	{ "^created by ", .flags = ENDS },
	/* Rust from 1.73, before it, and its backtrace */
	{ "thread '.* panicked at (.+):([0-9]+):[0-9]+:$", .flags = STARTS | MESSAGE_FOLLOWS, .file = 1, .line = 2 },
	{ "thread '.* panicked at '(.*)', (.+):([0-9]+):[0-9]+$", .flags = STARTS | IS_PANIC, .exception = 1, .file = 2,
		.line = 3 },
	{ "^stack backtrace:$", .flags = STARTS | KEEPS_EXCEPTION },
	{ "^ +[0-9]+: (.*)$", .function = 1 },
	/* C's assert, and a call that the C SDK refuses */
	{ "^dlab: (dlab_[a-z_]+: .*)$", .flags = STARTS, .exception = 1 },
	{ "^[^:]+: (.+):([0-9]+): [^:]+: (Assertion .* failed)\\.$", .flags = STARTS, .exception = 3, .file = 1,
		.line = 2 },
	/* Java and JavaScript. A path may have a colon. The SDKs write frames in the second of these forms. */
	{ "^[ \t]*at (async )?([^(]*[^( ]) ?\\((.+):([0-9]+):[0-9]+\\)", .function = 2, .file = 3, .line = 4 },
	{ "^[ \t]*at (async )?([^(]*[^( ]) ?\\((.+):([0-9]+)\\)", .function = 2, .file = 3, .line = 4 },
	{ "^ +at (async )?(.+):([0-9]+):[0-9]+", .file = 2, .line = 3 },
	{ "^(Exception in thread \"[^\"]*\"|Caused by:) ([a-z0-9]+\\.)*(.*)$", .flags = STARTS, .exception = 3 },
	{ "^([A-Za-z]*(Error|Exception)( \\[[A-Z_]+\\])?(: .*)?)$", .flags = STARTS, .exception = 1 },
	/* What else the runtimes write around a trace */
	{ .pattern = "^(goroutine [0-9]+ .*:$|\\[signal SIG|note: .*RUST_BACKTRACE|Node\\.js v[0-9])" },
};

struct stack_reader {
	char *root;        /* owned; the real path of the node's folder; NULL: it does not exist */
	char *const *argv; /* borrowed */
	bool is_isolated;
	regex_t compiled[ARRAY_LEN(forms)];
	json_t *paths;     /* owned; from a path in a trace to the learner's file, or to null */
	struct buf exception;
	json_t *other_lines; /* owned */
};

/* The trace that is being read. */
struct reading {
	json_t *frames;
	int flags;     /* of the line that began it */
	bool is_whole; /* later frames are those of the event loop's callers, or of other threads */
	char function[LINE_BYTES]; /* for the next frame */
};

struct stack_reader *stack_reader_new(const char *cwd, char *const *argv, bool is_isolated)
{
	struct stack_reader *r = xcalloc(1, sizeof *r);
	r->root = realpath(cwd ? cwd : ".", NULL);
	r->argv = argv;
	r->is_isolated = is_isolated;
	r->paths = json_object();
	r->other_lines = json_array();
	for (size_t i = 0; i < ARRAY_LEN(forms); i++)
		if (regcomp(&r->compiled[i], forms[i].pattern, REG_EXTENDED) != 0)
			abort();
	return r;
}

void stack_reader_free(struct stack_reader *r)
{
	for (size_t i = 0; i < ARRAY_LEN(forms); i++)
		regfree(&r->compiled[i]);
	json_decref(r->paths);
	json_decref(r->other_lines);
	buf_done(&r->exception);
	free(r->root);
	free(r);
}

/* --- whose file it is --- */

static bool is_sdk_file(const char *path)
{
	for (size_t i = 0; language_at(i); i++)
		for (const struct sdk_file *file = language_at(i)->sdk; file->from; file++)
			if (strcmp(path_name(file->to), path_name(path)) == 0)
				return true;
	return false;
}

static bool is_library(const char *path)
{
	static const char *const folders[] = { "/.", "/node_modules/", "/site-packages/", "/lib/python", "/share/nodejs/",
		"/pkg/mod/" };
	return contains_any(path, folders, ARRAY_LEN(folders));
}

/* The standard libraries of Go and Rust can be anywhere, so those languages count only in the workspace, except
 * for Go's package main. */
static bool may_be_elsewhere(const char *path, const char *function)
{
	if (word_in(path_extension(path), ".py .c " NODE_SCRIPT_ENDINGS))
		return !is_library(path);
	return starts_with(function, "main.") && slice_ends_with(slice_of(path), ".go");
}

static json_t *resolve(const struct stack_reader *r, const char *path, const char *function)
{
	char *whole = path[0] == '/' ? xstrdup(path) : xasprintf("%s/%s", r->root, path), *real = realpath(whole, NULL);
	size_t n = strlen(r->root);
	json_t *file = NULL;
	if (real && starts_with(real, r->root) && real[n] == '/')
		file = is_library(real + n) ? NULL : json_string(real + n + 1);
	else if (real && !r->is_isolated && may_be_elsewhere(real, function))
		file = json_string(real);
	free(whole);
	free(real);
	return file;
}

/* Java names only the file. Its folder is the class's package. Without one, it ends the class path. */
static char *java_path(const struct stack_reader *r, const char *file, const char *method)
{
	char *package = xstrdup(path_name(method)), *end = package;
	for (char *dot; islower((unsigned char)*end) && (dot = strchr(end, '.')); end = dot + 1)
		*dot = '/';
	*end = '\0';
	const char *lab = ".";
	for (char *const *word = r->argv; word[0] && word[1]; word++)
		lab = strcmp(word[0], "-cp") == 0 ? path_name(word[1]) : lab;
	char *path = *package ? xasprintf("src/main/java/%s%s", package, file) : xasprintf("%s/%s", lab, file);
	free(package);
	return path;
}

static char *url_path(const char *url)
{
	char *path = xstrdup(url), *to = path;
	for (const char *from = url + strlen("file://"); *from; from++) {
		bool is_escape = *from == '%' && isxdigit((unsigned char)from[1]) && isxdigit((unsigned char)from[2]);
		*to++ = is_escape ? (char)strtol((char[]){ from[1], from[2], '\0' }, NULL, 16) : *from;
		from += is_escape ? 2 : 0;
	}
	*to = '\0';
	return path;
}

/* Python's fault handler writes a character beyond ASCII as \xdc, \u0107 or \U0001f418, and a byte that it could not
 * decode as \udcNN. */
static char *unescaped_path(const char *file)
{
	struct buf path = BUF_EMPTY;
	for (const char *at = file; *at; at++) {
		size_t digits = *at != '\\' ? 0 : at[1] == 'x' ? 2 : at[1] == 'u' ? 4 : at[1] == 'U' ? 8 : 0;
		char hex[9] = "";
		if (!digits || strspn(at + 2, "0123456789abcdef") < digits) {
			buf_char(&path, *at);
			continue;
		}
		memcpy(hex, at + 2, digits);
		unsigned long c = strtoul(hex, NULL, 16);
		if (c >> 8 == 0xdc)
			buf_char(&path, (char)c);
		else
			buf_code_point(&path, (uint32_t)c);
		at += digits + 1;
	}
	buf_cstr(&path);
	return path.s;
}

/* Borrowed; NULL if it is not the learner's. */
static json_t *learner_file(struct stack_reader *r, const char *file, const char *function)
{
	char *path = slice_ends_with(slice_of(file), ".java") ? java_path(r, file, function) :
		starts_with(file, "file://") ? url_path(file) : unescaped_path(file);
	if (!json_object_get(r->paths, path)) {
		json_t *resolved = r->root ? resolve(r, path, function) : NULL;
		json_object_set_new(r->paths, path, resolved ? resolved : json_null());
	}
	json_t *known = json_object_get(r->paths, path);
	free(path);
	return json_is_string(known) ? known : NULL;
}

/* --- frames --- */

static bool is_event_loop(const char *file, const char *function)
{
	size_t n = strlen(function);
	return is_sdk_file(file) && (strstr(function, "run<") || (n >= 3 && strcasecmp(function + n - 3, "run") == 0));
}

static json_t *function_name(const char *function)
{
	struct buf name = BUF_EMPTY;
	text_add(&name, slice_of(function + (starts_with(function, "main.") ? strlen("main.") : 0)), NAME_COLUMNS, false);
	json_t *string = json_string(buf_cstr(&name));
	buf_done(&name);
	return string;
}

static void add_frame(struct stack_reader *r, struct reading *t, const char *file, long line)
{
	bool is_reversed = t->flags & OUTERMOST_FIRST;
	if (is_event_loop(file, t->function) && is_reversed)
		json_array_clear(t->frames);
	else if (is_event_loop(file, t->function))
		t->is_whole = true;
	json_t *own = t->is_whole || is_sdk_file(file) ? NULL : learner_file(r, file, t->function);
	if (own && line > 0 && line <= INT_MAX) {
		json_t *frame = json_pack("{s:O, s:i, s:o}", "file", own, "line", (int)line, "function",
			function_name(t->function));
		json_array_insert_new(t->frames, is_reversed ? 0 : json_array_size(t->frames), frame);
		json_array_remove(t->frames, STACK_FRAMES_MAX);
	}
	t->function[0] = '\0';
}

/* --- lines --- */

static void set_exception(struct stack_reader *r, const char *prefix, const char *text)
{
	r->exception.n = 0;
	buf_printf(&r->exception, "%s%s", prefix, text);
}

static void take_match(struct stack_reader *r, struct reading *t, const struct form *f, char *line, const regmatch_t *m)
{
	const char *group[GROUPS];
	for (int i = 1; i < GROUPS; i++) {
		bool is_used = m[i].rm_so >= 0 && (i == f->exception || i == f->file || i == f->line || i == f->function);
		group[i] = is_used ? line + m[i].rm_so : "";
		if (is_used)
			line[m[i].rm_eo] = '\0';
	}
	if (f->flags & STARTS) {
		json_array_clear(t->frames);
		*t = (struct reading){ .frames = t->frames, .flags = f->flags };
		if (!(f->flags & KEEPS_EXCEPTION))
			set_exception(r, f->flags & IS_PANIC ? "panic: " : "", f->exception ? group[f->exception] : "");
	}
	t->is_whole |= (f->flags & ENDS) != 0;
	if (f->function)
		snprintf(t->function, sizeof t->function, "%s", group[f->function]);
	if (f->file)
		add_frame(r, t, group[f->file], strtol(group[f->line], NULL, 10));
}

static void read_line(struct stack_reader *r, struct reading *t, char *line)
{
	/* An exception's name is one word. Other lines may be prints, since stdout and stderr are read independently. */
	bool is_python_exception = (t->flags & OUTERMOST_FIRST) && *line && line[strcspn(line, " :")] != ' ';
	if (is_python_exception || (t->flags & MESSAGE_FOLLOWS)) {
		set_exception(r, is_python_exception ? "" : "panic: ", line);
		*t = (struct reading){ .frames = t->frames, .is_whole = true };
		return;
	}
	t->is_whole |= !*line && json_array_size(t->frames) > 0;
	regmatch_t m[GROUPS];
	for (size_t i = 0; i < ARRAY_LEN(forms); i++)
		if (regexec(&r->compiled[i], line, GROUPS, m, 0) == 0) {
			take_match(r, t, &forms[i], line, m);
			return;
		}
	bool is_excerpt = (t->flags & STARTS) && !t->is_whole && isspace((unsigned char)*line);
	if (*line && !is_excerpt)
		json_array_append_new(r->other_lines, json_string_nocheck(line));
}

json_t *stack_trace_read(struct stack_reader *r, struct slice coloured)
{
	struct buf plain = BUF_EMPTY;
	log_add_without_colours(&plain, coloured);
	struct slice text = buf_as_slice(&plain);
	struct reading t = { .frames = json_array() };
	set_exception(r, "", "");
	json_array_clear(r->other_lines);
	for (size_t at = 0, n; at < text.n; at += n + 1) {
		const char *end = memchr(text.s + at, '\n', text.n - at);
		char line[LINE_BYTES];
		n = end ? (size_t)(end - text.s) - at : text.n - at;
		snprintf(line, sizeof line, "%.*s", (int)(n < LINE_BYTES ? n : LINE_BYTES - 1), text.s + at);
		read_line(r, &t, line);
	}
	buf_done(&plain);
	return t.frames;
}

const char *stack_trace_exception(const struct stack_reader *r)
{
	return r->exception.n ? r->exception.s : "";
}

json_t *stack_trace_other_lines(const struct stack_reader *r, size_t most)
{
	json_t *lines = json_array();
	size_t n = json_array_size(r->other_lines);
	for (size_t i = n > most ? n - most : 0; i < n; i++) {
		struct buf line = BUF_EMPTY;
		text_add(&line, slice_of(json_string_value(json_array_get(r->other_lines, i))), LINE_BYTES, false);
		json_array_append_new(lines, json_string(buf_cstr(&line)));
		buf_done(&line);
	}
	return lines;
}

void stack_trace_print_place(struct buf *b, const json_t *frames)
{
	const json_t *frame = json_array_get(frames, 0);
	if (!frame)
		return;
	buf_str(b, " at ");
	text_add(b, slice_of(path_name(json_get_string(frame, "file", ""))), NAME_COLUMNS, false);
	buf_printf(b, ":%d", (int)json_get_int(frame, "line", 0));
}

/* A node that went on after a stack trace has survived that exception. In real time, only a message that it sent
 * shows that, because an input may be delivered to a node that is dying. */
void crash_log(struct buf *b, const struct trace *t, const struct event *exit, bool on_sim)
{
	uint64_t first = exit->seq, handler = on_sim && exit->cause ? exit->cause : 1;
	for (int lines = 0; first > handler && lines < CRASH_LINES; first--) {
		const struct event *e = trace_at(t, first - 1);
		if (e->src == exit->src && (e->kind == EVENT_SEND || e->kind == EVENT_REPLY || e->kind == EVENT_START))
			break;
		lines += e->src == exit->src && e->kind == EVENT_LOG;
	}
	for (uint64_t seq = first; seq < exit->seq; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->src == exit->src && e->kind == EVENT_LOG && e->arg == 0) {
			buf_slice(b, e->text);
			buf_char(b, '\n');
		}
	}
}
