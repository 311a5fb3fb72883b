#include "line_change.h"

#include <ctype.h>

#include "base/buf_take.h"
#include "base/compare.h"
#include "scenario/run_command.h"

/* Weakening a condition tends to break safety, and strengthening it tends to break only progress. */
enum { RANK_GUARD = 60, RANK_WEAKER = 55, RANK_STORAGE = 50, RANK_STATEMENT = 25, RANK_STRONGER = 15 };
/* Without a whole condition of several operands, the crudest failure hides what each operand is for. */
enum { PENALTY_ALL_OPERANDS = 20 };
enum { RANK_LATE_SAVE = 70, RANK_CLOCK = 45, RANK_EXTREMUM = 50, RANK_TERM = 30, RANK_BOUNDARY = 20 };

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_."
#define STORAGE_WORDS "save saved load persist restore fsync disk"

static const struct { const char *words; int bonus; } vocabulary[] = {
	{ "term epoch view ballot seq sequence version round generation incarnation attempt session index offset stamp "
		"clock digest", 15 },
	{ "vote voted commit committed decided decision prepared lock locked seen applied majority quorum ack acked "
		"leader primary stale newer older dominate cover owner done known pending duplicate isr", 10 },
	{ "isinstance typeof valid malformed type err error config env errno null nil none", -25 },
	{ "send reply rpc timer broadcast retry sleep timeout", -15 },
	{ "show report print println printf fprintf eprintln debug assert free close unlock mutex mu", -70 },
};

struct scan {
	struct arena *arena;
	struct line_changes *all;
	const struct source_file *file;
	int line;
};

static const char *constant(const struct scan *s, bool value)
{
	return value ? s->file->syntax->yes : s->file->syntax->no;
}

static struct slice span(const char *text, size_t from, size_t to)
{
	return (struct slice){ text + from, to - from };
}

/* The first offset of the token outside brackets. Otherwise that of an unmatched closing bracket, or `to`. */
static size_t find(const struct scan *s, size_t from, size_t to, const char *token)
{
	const char *code = s->file->code;
	for (int depth = 0; from < to; from++) {
		if (depth == 0 && strncmp(code + from, token, strlen(token)) == 0)
			break;
		depth += !!strchr("([{", code[from]) - !!strchr(")]}", code[from]);
		if (depth < 0)
			break;
	}
	return from;
}

static size_t skip_blanks(const struct scan *s, size_t at)
{
	return at + strspn(s->file->code + at, " \t\r\n\\");
}

static size_t trim_end(const struct scan *s, size_t from, size_t to)
{
	while (to > from && strchr(" \t\r\n\\", s->file->code[to - 1]))
		to--;
	return to;
}

static const char *replace(const struct scan *s, int line, size_t from, size_t to, const char *text)
{
	struct slice old = source_text_line(s->file, line);
	size_t start = s->file->start[line];
	return arena_printf(s->arena, "%.*s%s%.*s", (int)(from - start), old.s, text, (int)(start + old.n - to),
		s->file->text + to);
}

/* NULL unless it lies on one line, and outside the declaration of a type. */
static struct line_change *add(struct scan *s, size_t from, size_t to, int rank)
{
	const struct source_file *f = s->file;
	struct slice text = span(f->text, from, to);
	if (from >= to || strcspn(text.s, "\r\n") < text.n || s->all->n == QUIZ_PROBES_MAX)
		return NULL;
	struct line_change c = { .file = f, .line = s->line, .from = from, .to = to, .kind = rank, .rank = rank };
	bool in_loop = false;
	while (f->start[c.line + 1] <= from)
		c.line++;
	c.function = source_function_of(f, c.line, &in_loop);
	for (size_t i = 0; i < ARRAY_LEN(vocabulary); i++)
		c.rank += code_mentions(text, vocabulary[i].words) ? vocabulary[i].bonus : 0;
	struct slice head = source_code_line(f, c.function);
	if (code_starts_with(head, "type") || (code_mentions(head, "struct") && !memchr(head.s, '(', head.n)))
		return NULL;
	c.rank -= in_loop ? 20 : 0; /* the loop might never end */
	c.rank -= code_mentions(head, "show report print parse valid validate main") ? 60 : 0;
	c.is_storage = code_mentions(span(f->code, from, to), STORAGE_WORDS) || code_mentions(head, STORAGE_WORDS);
	s->all->change = arena_room(s->arena, s->all->change, s->all->n, &s->all->cap, sizeof c);
	s->all->change[s->all->n] = c;
	return &s->all->change[s->all->n++];
}

/* --- conditions --- */

static struct line_change *add_constant(struct scan *s, size_t from, size_t to, bool value, int rank)
{
	struct slice code = span(s->file->code, from, to);
	/* These declare or assign a variable, which the rest of the code needs. */
	bool binds = code_mentions(code, "instanceof let") || memmem(code.s, code.n, " = ", 3) ||
		memmem(code.s, code.n, ":=", 2) || memmem(code.s, code.n, "__name__", 8);
	struct line_change *c = binds ? NULL : add(s, from, to, rank);
	if (!c)
		return NULL;
	c->value = value;
	c->shown = c->compiled = replace(s, c->line, from, to, constant(s, value));
	if (s->file->syntax->refuses_unused)
		c->compiled = replace(s, c->line, from, to, arena_printf(s->arena, "(%s (%.*s))",
			value ? "true ||" : "false &&", SLICE_ARG(span(s->file->text, from, to))));
	return c;
}

/* Shows an operand as removed, with the operator beside it, if both are on its line. */
static void show_removed(struct scan *s, struct line_change *c, size_t from, size_t to)
{
	if (!c || memchr(s->file->code + from, '\n', to - from))
		return;
	c->shown = replace(s, c->line, from, to, "");
	if (!s->file->syntax->refuses_unused)
		c->compiled = c->shown;
}

/* `weaker` is the value that lets more through. False if the expression has no `and` or `or`. */
static bool add_operands(struct scan *s, size_t from, size_t to, bool weaker)
{
	const char *code = s->file->code;
	size_t inner = from + (code[from] == '!' ? 1 : strncmp(code + from, "not ", 4) == 0 ? 4 : 0);
	if (code[inner] == '(' && find(s, inner + 1, to, ")") == to - 1)
		return add_operands(s, skip_blanks(s, inner + 1), trim_end(s, inner, to - 1), weaker ^ (inner > from));
	static const char *const binds_less[] = { "? ", " if ", "=>", " -> ", "lambda", " for ", "," };
	for (size_t i = 0; i < ARRAY_LEN(binds_less); i++)
		if (find(s, from, to, binds_less[i]) < to)
			return false;
	const char *or = s->file->syntax->is_indented ? " or " : "||", *and = s->file->syntax->is_indented ? " and " : "&&";
	bool is_and = find(s, from, to, or) == to;
	const char *token = is_and ? and : or;
	if (find(s, from, to, token) == to)
		return false;
	for (size_t at = from, last_end = from; at < to;) {
		size_t cut = find(s, at, to, token), end = trim_end(s, at, cut);
		size_t next = cut < to ? skip_blanks(s, cut + strlen(token)) : to;
		struct line_change *c = add_constant(s, at, end, is_and, is_and == weaker ? RANK_WEAKER : RANK_STRONGER);
		show_removed(s, c, cut < to ? at : last_end, cut < to ? next : end);
		add_operands(s, at, end, weaker);
		last_end = end;
		at = next;
	}
	return true;
}

/* `at` follows the keyword. A guard is an `if` that leaves early. */
static void scan_if(struct scan *s, size_t at)
{
	const struct source_file *f = s->file;
	size_t end = f->start[f->lines], from = skip_blanks(s, at), to;
	if (f->syntax->condition_end)
		to = find(s, from, end, f->syntax->condition_end);
	else if (f->code[from] == '(')
		to = find(s, ++from, end, ")");
	else
		return;
	if (find(s, from, to, ";") < to)
		from = skip_blanks(s, find(s, from, to, ";") + 1);
	size_t body_end = f->start[source_block_end(f, s->line)];
	if (to >= body_end || f->code[to + 1] == '=' || find(s, from, to, "=>") < to)
		return;
	struct slice body = span(f->code, to, body_end);
	bool is_guard = code_mentions(body, "return continue break");
	to = trim_end(s, from, to);
	size_t first = s->all->n;
	struct line_change *never = add_constant(s, from, to, false, is_guard ? RANK_GUARD : RANK_STATEMENT);
	if (never && !is_guard)
		never->is_storage |= code_mentions(body, STORAGE_WORDS);
	add_constant(s, from, to, true, is_guard ? RANK_STRONGER : RANK_WEAKER);
	size_t whole_end = s->all->n;
	if (add_operands(s, from, to, !is_guard))
		for (size_t i = first; i < whole_end; i++)
			s->all->change[i].rank -= PENALTY_ALL_OPERANDS;
}

/* The value of a `return` or an assignment, if it compares something. */
static void scan_value(struct scan *s, size_t from, size_t to)
{
	static const char *const comparisons[] = { " == ", " != ", " < ", " <= ", " > ", " >= ", " === ", " !== " };
	static const char *const others[] = { "? ", " if ", "=>", " -> ", "lambda", ",", "|", "{" };
	bool compares = false, is_plain = true;
	from = skip_blanks(s, from);
	for (size_t i = 0; i < ARRAY_LEN(comparisons); i++) {
		compares |= find(s, from, to, comparisons[i]) < to;
		is_plain &= find(s, from, to, others[i]) == to;
	}
	bool is_closure = s->file->code[from] == '|' || code_starts_with(slice_of(s->file->code + from), "move");
	if (compares && !is_closure && !add_operands(s, from, to, true) && is_plain)
		add_constant(s, from, to, true, RANK_WEAKER);
}

/* --- statements --- */

/* A call, or an update of a field or an element. Removing the assignment of a variable is a plain bug. */
static bool is_removable(struct slice code)
{
	size_t name = strspn(code.s, NAME_CHARACTERS "*");
	struct slice rest = line_trim(span(code.s, name, code.n));
	const char *dot = memrchr(code.s, '.', name);
	if (code_starts_with(code, "del delete"))
		return true;
	if (*rest.s == '(' && code_starts_with(slice_of(dot ? dot + 1 : code.s), "log logf dlab_log on dlab_on main"))
		return false;
	if (!name || !rest.n || code_starts_with(code, "if elif else for while switch match case return raise throw assert "
		"yield await super func go defer catch import") || slice_starts_with(code, "this("))
		return false;
	if (*rest.s == '=')
		return rest.s[1] != '>' && (dot || code_mentions(code, STORAGE_WORDS));
	if (strchr("([", *rest.s)) /* unlike a field such as `log []Entry`, or a method on one line */
		return rest.s == code.s + name && !(*rest.s == '(' && slice_ends_with(code, "}"));
	return strchr("+-|", *rest.s);
}

/* If such a line were shown as removed, the next statement would seem to become the body. */
static bool is_body_without_braces(const struct scan *s)
{
	int head = s->line - 1;
	while (head > 0 && !source_code_line(s->file, head).n)
		head--;
	if (head < 0 || s->file->syntax->is_indented || source_indent(s->file, head) >= source_indent(s->file, s->line))
		return false;
	struct slice code = source_code_line(s->file, head);
	return slice_ends_with(code, ")") || slice_ends_with(code, "else");
}

static void scan_statement(struct scan *s, struct slice code)
{
	const struct syntax *syntax = s->file->syntax;
	size_t from = (size_t)(code.s - s->file->code), to = from + code.n, end = to - slice_ends_with(code, ";");
	if (strchr(",:{\\+&|(.", code.s[code.n - 1]) || find(s, from, to + 1, "\1") != to + 1)
		return;
	size_t assignment = find(s, from, end, " = ");
	bool is_complete = end < to || !syntax->needs_semicolons;
	bool is_removed = is_removable(code) && is_complete && source_indent(s->file, s->line) > 0;
	struct line_change *c = is_removed ? add(s, from, to, RANK_STATEMENT) : NULL;
	if (c) {
		const char *dead = arena_printf(s->arena, "if false { %.*s }", SLICE_ARG(span(s->file->text, from, to)));
		const char *nothing = syntax->is_indented ? "pass" : ";";
		c->is_statement = true;
		c->rank += c->is_storage ? RANK_STORAGE - RANK_STATEMENT : 0;
		c->shown = is_body_without_braces(s) ? replace(s, c->line, from, to, "{}") : "";
		c->compiled = replace(s, c->line, from, to, syntax->refuses_unused ? dead : nothing);
	}
	if (code_starts_with(code, "return"))
		scan_value(s, from + strlen("return"), end);
	else if (assignment < end && !code_starts_with(code, "if elif else for while") && find(s, from, end, ";") == end)
		scan_value(s, assignment + strlen(" = "), end);
}

/* --- calculations, clocks and late saves --- */

static const struct { const char *old, *new; int rank; } substitutions[] = {
	{ ".now(", ".wall(", RANK_CLOCK }, { ".Now(", ".Wall(", RANK_CLOCK }, { "dlab_now(", "dlab_wall(", RANK_CLOCK },
	{ "time.monotonic", "time.time", RANK_CLOCK }, { "CLOCK_MONOTONIC", "CLOCK_REALTIME", RANK_CLOCK },
	{ "performance.now(", "Date.now(", RANK_CLOCK },
	{ " < ", " <= ", RANK_BOUNDARY }, { " <= ", " < ", RANK_BOUNDARY },
	{ " > ", " >= ", RANK_BOUNDARY }, { " >= ", " > ", RANK_BOUNDARY },
};

/* Replaces a part of the line. The words of the whole line decide the rank. */
static struct line_change *add_edit(struct scan *s, size_t from, size_t to, struct slice text, int rank)
{
	struct slice code = source_code_line(s->file, s->line);
	size_t start = (size_t)(code.s - s->file->code);
	struct line_change *c = to <= start + code.n ? add(s, start, start + code.n, rank) : NULL;
	if (c)
		c->shown = c->compiled = replace(s, s->line, from, to, arena_copy(s->arena, text).s);
	return c;
}

/* `max(a, b)` becomes `a`, and `b`. So does `a.max(b)`. `at` is the offset of "max(" or "min(". */
static void scan_extremum(struct scan *s, size_t at, size_t end)
{
	const char *code = s->file->code, *text = s->file->text;
	size_t from = at, first = at + strlen("max("), close = find(s, first, end, ")"), comma = find(s, first, close, ",");
	while (from > 0 && strchr(NAME_CHARACTERS, code[from - 1]))
		from--;
	bool is_method = comma == close;
	if (close == end || (is_method && (from + 1 >= at || code[at - 1] != '.')))
		return;
	add_edit(s, from, close + 1, is_method ? span(text, from, at - 1) : span(text, first, comma), RANK_EXTREMUM);
	add_edit(s, from, close + 1, line_trim(span(text, is_method ? first : comma + 1, close)), RANK_EXTREMUM);
}

/* Drops a constant term or factor, such as " + 1" or " * MAX_DRIFT". */
static void scan_term(struct scan *s, size_t at)
{
	const char *operand = s->file->code + at + strlen(" + ");
	size_t n = strspn(operand, NAME_CHARACTERS);
	if (n && !strchr("([", operand[n]) && (isdigit((unsigned char)*operand) || isupper((unsigned char)*operand)))
		add_edit(s, at, at + strlen(" + ") + n, slice_of(""), RANK_TERM);
}

/* The SDKs send a handler's messages when it returns, so only a timer can move a save behind them. */
static void scan_save(struct scan *s, size_t from, size_t call, size_t end)
{
	const struct source_file *f = s->file;
	size_t first = call + strlen(f->syntax->save_call), close = find(s, first, end, ")");
	size_t comma = find(s, first, close, ",");
	if (comma == close || close + 1 + (f->code[close + 1] == ';') != end || find(s, from, call, " ") < call)
		return;
	struct buf late = BUF_EMPTY;
	for (const char *at = f->syntax->late_save; *at; at++) {
		struct slice part = *at != '@' ? (struct slice){ at, 1 } : *++at == 'n' ? span(f->text, from, call) :
			*at == 'f' ? span(f->text, first, comma) : span(f->text, comma + 1, close);
		buf_add(&late, part.s, part.n);
	}
	struct line_change *c = add_edit(s, from, end, buf_take(s->arena, &late), RANK_LATE_SAVE);
	if (!c)
		return;
	c->is_late_save = true;
	c->shown = replace(s, s->line, from, close + 1,
		arena_printf(s->arena, "after_100_ms(%.*s)", SLICE_ARG(span(f->text, from, close + 1))));
}

static void scan_edits(struct scan *s)
{
	const struct source_file *f = s->file;
	struct slice line = source_code_line(f, s->line);
	bool in_loop = code_starts_with(line, "for while"); /* it might never end */
	source_function_of(f, s->line, &in_loop);
	if (!line.n || !source_indent(f, s->line) || in_loop)
		return;
	for (size_t from = (size_t)(line.s - f->code), end = from + line.n, at = from; at < end; at++) {
		struct slice rest = span(f->code, at, end);
		for (size_t i = 0; i < ARRAY_LEN(substitutions); i++)
			if (slice_starts_with(rest, substitutions[i].old))
				add_edit(s, at, at + strlen(substitutions[i].old), slice_of(substitutions[i].new),
					substitutions[i].rank);
		if (strncasecmp(rest.s, "max(", 4) == 0 || strncasecmp(rest.s, "min(", 4) == 0)
			scan_extremum(s, at, end);
		if (rest.n > 3 && *rest.s == ' ' && strchr("+-*/", rest.s[1]) && rest.s[2] == ' ')
			scan_term(s, at);
		if (f->syntax->save_call && slice_starts_with(rest, f->syntax->save_call))
			scan_save(s, from, at, end);
	}
}

/* --- files --- */

static void scan_file(struct scan *s)
{
	const struct source_file *f = s->file;
	struct buf open = BUF_EMPTY; /* the brackets around this line */
	bool continues = false;
	for (s->line = 0; s->line < f->lines; s->line++) {
		struct slice code = source_code_line(f, s->line);
		if (!code.n)
			continue;
		size_t depth = open.n, from = (size_t)(code.s - f->code);
		bool is_inside = continues || (depth && (f->syntax->is_indented || open.s[depth - 1] != '{'));
		for (size_t i = 0; i < code.n; i++)
			if (strchr("([{", code.s[i]))
				buf_char(&open, code.s[i]);
			else if (strchr(")]}", code.s[i]) && open.n)
				open.n--;
		continues = (strchr(",\\+&|=?", code.s[code.n - 1]) && !slice_ends_with(code, "++")) ||
			(!f->syntax->is_indented && slice_ends_with(code, " :"));
		from += slice_starts_with(code, "} ") ? 2 : 0;
		from += strncmp(f->code + from, "else ", 5) == 0 ? 5 : 0;
		if (!is_inside && code_starts_with(slice_of(f->code + from), "if elif"))
			scan_if(s, from + strcspn(f->code + from, " ("));
		else if (!is_inside && open.n == depth)
			scan_statement(s, code);
	}
	buf_done(&open);
}

struct line_changes line_changes_find(struct arena *a, const struct source_files *files)
{
	struct line_changes all = { 0 };
	for (size_t i = 0; i < files->n; i++)
		scan_file(&(struct scan){ .arena = a, .all = &all, .file = &files->file[i] });
	all.probed = all.n;
	for (struct scan s = { .arena = a, .all = &all, .file = files->file }; s.file < files->file + files->n; s.file++)
		for (s.line = 0; s.line < s.file->lines; s.line++)
			scan_edits(&s);
	return all;
}
