/* course_parse.c - the text of course.txt. */
#include <stdlib.h>
#include <strings.h>

#include "base/array.h"
#include "base/file_list.h"
#include "base/text.h"
#include "judge/play/scenario_test.h"
#include "scenario/scenario_syntax.h"
#include "course.h"

enum { WORD_MAX_BYTES = 40, TEXT_MAX_BYTES = 200, POINTS_MAX = 100000, FREE_DAYS_MAX = 366, WITHHELD_MAX = 100000000,
	EXTENSIONS_MAX = 5000, MANUAL_MAX = 32, KEYS_MAX = 32 };

#define DIGITS "0123456789"
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyz" DIGITS "-"

struct standing_extension {
	const char *who;
	int64_t seconds;
	bool whole_days;
	int line;
};

struct parser {
	struct course *course;
	struct assignment defaults, *at; /* `at` is the defaults until the first assignment */
	int line;
	int seen[KEYS_MAX]; /* for each key, its line in the current section; or 0 */
	struct standing_extension *standing;
	size_t standing_n;
	size_t assignments_cap, scenarios_cap, extensions_cap, standing_cap, manual_cap;
};

int course_error(const struct course *c, int line, struct err *e, const char *fmt, ...)
{
	struct buf b = BUF_EMPTY;
	va_list args;
	va_start(args, fmt);
	buf_vprintf(&b, fmt, args);
	va_end(args);
	err_set(e, "%s:%d: %s", c->path, line, buf_cstr(&b));
	buf_done(&b);
	return -1;
}

const struct assignment *course_assignment(const struct course *c, const char *name)
{
	for (size_t i = 0; i < c->n; i++)
		if (strcmp(c->assignments[i].name, name) == 0)
			return &c->assignments[i];
	return NULL;
}

bool course_opens_lab(const struct course *c, const struct assignment *a)
{
	const struct assignment *first = c->assignments;
	while (strcmp(first->lab_id, a->lab_id) != 0)
		first++;
	return first == a;
}

void course_free(struct course *c)
{
	if (!c)
		return;
	for (size_t i = 0; i < c->n; i++)
		for (size_t k = 0; k < c->assignments[i].scenarios_n; k++)
			scenario_free(c->assignments[i].scenarios[k].scenario);
	arena_done(&c->arena);
	free(c);
}

/* --- values. Each is a string in the course's arena, with single blanks between its words --- */

static int expected(const char *what, const char *value, struct err *e)
{
	struct buf shown = BUF_EMPTY;
	text_add(&shown, slice_of(value), WORD_MAX_BYTES, false);
	err_set(e, "expected %s, but found \"%s\"", what, buf_cstr(&shown));
	buf_done(&shown);
	return -1;
}

static int read_name(const char *value, const char **out, struct err *e)
{
	*out = value;
	if (*value != '-' && !value[strspn(value, NAME_CHARACTERS)] && strlen(value) <= WORD_MAX_BYTES)
		return 0;
	return expected("a name of up to 40 lowercase letters, digits and hyphens", value, e);
}

static int read_count(const char *value, int64_t most, int64_t *out, struct err *e)
{
	if (!slice_int(slice_of(value), out) || *out < 0)
		return expected("a whole number", value, e);
	return *out <= most ? 0 : err_set(e, "the number must be at most %lld", (long long)most);
}

/* A number with at most two decimals. Returns the text after it, or NULL. */
static const char *take_decimal(const char *value, double *out)
{
	size_t whole = strspn(value, DIGITS), decimals = value[whole] == '.' ? strspn(value + whole + 1, DIGITS) : 0;
	char number[16] = "";
	size_t n = whole + (decimals ? decimals + 1 : 0);
	if (!whole || decimals > 2 || n >= sizeof number)
		return NULL;
	memcpy(number, value, n);
	*out = strtod(number, NULL);
	return value + n;
}

/* Quotes are never needed, but people write them, and word processors curl them. */
static char *unquote(char *value)
{
	static const char *const pairs[][2] = { { "\"", "\"" }, { "'", "'" }, { "\u201c", "\u201d" },
		{ "\u2018", "\u2019" } };
	for (size_t i = 0, n = strlen(value); i < ARRAY_LEN(pairs); i++) {
		size_t width = strlen(pairs[i][0]);
		if (n > 2 * width && strncmp(value, pairs[i][0], width) == 0 && strcmp(value + n - width, pairs[i][1]) == 0 &&
		    strstr(value + width, pairs[i][1]) == value + n - width && value[width] != ' ' &&
			value[n - width - 1] != ' ') {
			value[n - width] = '\0';
			return value + width;
		}
	}
	return value;
}

static int set_version(struct parser *, char *value, struct err *e)
{
	int64_t version;
	if (!slice_int(slice_of(value), &version) || version < 1)
		return expected("the format version, 1", value, e);
	return version <= COURSE_FORMAT ? 0 : err_set(e, "the file has format version %lld, but this dlab reads only "
		"versions up to %d; upgrade dlab", (long long)version, COURSE_FORMAT);
}

static int set_copy(struct parser *p, char *value, struct err *e)
{
	if (strcmp(value, "students") != 0 && strcmp(value, "graders") != 0)
		return expected("students or graders", value, e);
	p->course->audience = *value == 's' ? COURSE_FOR_STUDENTS : COURSE_FOR_GRADERS;
	return 0;
}

static int set_title(struct parser *p, char *value, struct err *e)
{
	*(p->course->n ? &p->at->title : &p->course->title) = value;
	return strlen(value) <= TEXT_MAX_BYTES ? 0 : err_set(e, "the title is longer than %d bytes", TEXT_MAX_BYTES);
}

/* A copy has an offset on every time, so it works without a zone database. */
static int set_zone(struct parser *p, char *value, struct err *e)
{
	p->course->zone_name = value;
	p->course->zone = course_zone_check(value, e) == 0 ? value : NULL;
	return p->course->zone || p->course->audience != COURSE_ORIGINAL ? 0 : -1;
}

static int set_late(struct parser *p, char *value, struct err *e)
{
	double percent = 0;
	const char *rest = take_decimal(value, &percent), *unit = rest ? rest + (*rest == ' ') : "";
	bool hourly = strcasecmp(unit, "% per hour") == 0;
	if (strcasecmp(value, "none") != 0 && ((!hourly && strcasecmp(unit, "% per day") != 0) || percent > 100))
		return expected("a deduction of up to 100%, such as 10% per day or 1% per hour, or none", value, e);
	p->at->late.percent_per_day = hourly ? 0 : percent;
	p->at->late.percent_per_hour = hourly ? percent : 0;
	return 0;
}

static int set_slip_days(struct parser *p, char *value, struct err *e)
{
	return read_count(value, FREE_DAYS_MAX, &p->course->slip_days, e);
}

static int set_attempt(struct parser *p, char *value, struct err *e)
{
	p->at->best_attempt = strcasecmp(value, "best") == 0;
	return p->at->best_attempt || strcasecmp(value, "latest") == 0 ? 0 : expected("latest or best", value, e);
}

static int set_grace(struct parser *p, char *value, struct err *e)
{
	p->at->late.grace_s = 0;
	return strcasecmp(value, "none") == 0 ? 0 : course_duration_parse(slice_of(value), &p->at->late.grace_s, NULL, e);
}

static int set_free_days(struct parser *p, char *value, struct err *e)
{
	return read_count(value, FREE_DAYS_MAX, &p->at->late.free_days, e);
}

static int set_cutoff(struct parser *p, char *value, struct err *e)
{
	p->at->late.cutoff_s = -1;
	return strcasecmp(value, "none") == 0 ? 0 : course_duration_parse(slice_of(value), &p->at->late.cutoff_s, NULL, e);
}

static int set_challenge(struct parser *p, char *value, struct err *e)
{
	p->at->challenge = strcasecmp(value, "yes") == 0;
	return p->at->challenge || strcasecmp(value, "no") == 0 ? 0 : expected("yes or no", value, e);
}

static int set_teams(struct parser *p, char *value, struct err *e)
{
	p->at->teams = strcasecmp(value, "yes") == 0 ? TEAMS_YES : TEAMS_NO;
	return p->at->teams == TEAMS_YES || strcasecmp(value, "no") == 0 ? 0 : expected("yes or no", value, e);
}

static int begin_assignment(struct parser *p, char *value, struct err *e)
{
	struct course *c = p->course;
	const struct assignment *same = course_assignment(c, value);
	if (same)
		return err_set(e, "line %d already has an assignment \"%s\"; choose another name, and name the lab with `lab:`",
			same->line, value);
	if (c->n == ASSIGNMENTS_MAX)
		return err_set(e, "a course has at most %d assignments", ASSIGNMENTS_MAX);
	c->assignments = arena_room(&c->arena, c->assignments, c->n, &p->assignments_cap, sizeof *c->assignments);
	p->at = &c->assignments[c->n++];
	*p->at = p->defaults;
	p->at->line = p->at->lab_line = p->line;
	p->at->lab_id = value;
	p->scenarios_cap = p->extensions_cap = p->manual_cap = 0;
	memset(p->seen, 0, sizeof p->seen);
	return read_name(value, &p->at->name, e);
}

static int set_lab(struct parser *p, char *value, struct err *e)
{
	p->at->lab_line = p->line;
	return read_name(value, &p->at->lab_id, e);
}

static int set_parts(struct parser *p, char *value, struct err *e)
{
	struct assignment *a = p->at;
	size_t cap = 0;
	char *rest = NULL;
	a->parts_line = p->line;
	for (char *word = strtok_r(value, " ,", &rest); word; word = strtok_r(NULL, " ,", &rest)) {
		a->parts = (const char **)arena_room(&p->course->arena, (void *)a->parts, a->parts_n, &cap, sizeof *a->parts);
		if (read_name(word, &a->parts[a->parts_n++], e) != 0)
			return -1;
	}
	return a->parts_n ? 0 : err_set(e, "expected the names of parts, such as elect log");
}

static int set_points(struct parser *p, char *value, struct err *e)
{
	const char *rest = take_decimal(value, &p->at->points);
	return rest && !*rest && p->at->points <= POINTS_MAX ? 0 :
		expected("a number from 0 to 100000, such as 10 or 12.5", value, e);
}

static int add_manual(struct parser *p, char *value, struct err *e)
{
	struct assignment *a = p->at;
	struct manual_item item = { 0 };
	char *blank = strchr(value, ' ');
	const char *rest = blank ? take_decimal(blank + 1, &item.points) : NULL;
	if (!rest || *rest || item.points > POINTS_MAX)
		return expected("a name and its points, such as report 20", value, e);
	*blank = '\0';
	if (read_name(value, &item.name, e) != 0)
		return -1;
	bool taken = word_in(item.name, "adjustment score waiver attempt"); /* the other items of an adjustments file */
	for (size_t i = 0; i < a->manual_n; i++)
		taken |= strcmp(a->manual[i].name, item.name) == 0;
	if (taken)
		return err_set(e, "the name \"%s\" is already in use; choose another one", item.name);
	if (a->manual_n == MANUAL_MAX)
		return err_set(e, "an assignment has at most %d manually graded items", MANUAL_MAX);
	ARENA_APPEND(&p->course->arena, a->manual, a->manual_n, p->manual_cap, item);
	return 0;
}

static void append_extension(struct parser *p, struct extension x)
{
	struct assignment *a = p->at;
	ARENA_APPEND(&p->course->arena, a->extensions, a->extensions_n, p->extensions_cap, x);
}

static int set_due(struct parser *p, char *value, struct err *e)
{
	if (course_time_parse(slice_of(value), p->course->zone, &p->at->due, e) != 0)
		return -1;
	for (size_t i = 0; i < p->standing_n; i++) {
		const struct standing_extension *x = &p->standing[i];
		append_extension(p, (struct extension){ .who = x->who, .line = x->line, .standing = true,
			.due = course_time_add(&p->at->due, x->seconds, x->whole_days, p->course->zone) });
	}
	return 0;
}

static int set_withheld(struct parser *p, char *value, struct err *e)
{
	if (p->course->audience != COURSE_FOR_STUDENTS)
		return err_set(e, "only a students' copy has `withheld:`; name a hidden test with `hidden: FILE`");
	char *rest;
	p->at->withheld = strtod(value, &rest);
	return strchr(DIGITS, *value) && !*rest && p->at->withheld <= WITHHELD_MAX ? 0 : expected("a number", value, e);
}

static bool stays_inside(const char *path)
{
	for (const char *at = path;; at += strcspn(at, "/") + 1) {
		size_t n = strcspn(at, "/");
		if (n == 0 || (n <= 2 && strspn(at, ".") == n))
			return false;
		if (!at[n])
			return true;
	}
}

static int add_scenario(struct parser *p, char *value, bool hidden, struct err *e)
{
	struct assignment *a = p->at;
	const char *path = strncmp(value, "./", 2) == 0 ? value + 2 : value, *dot = strrchr(path, '.');
	if (!stays_inside(path) || strchr(path, '\\') || strlen(path) > TEXT_MAX_BYTES)
		return expected("a path inside the course's folder, such as tests/flapping.scenario", value, e);
	if (!dot || strcmp(dot, SCENARIO_EXTENSION) != 0)
		return expected("one file whose name ends in " SCENARIO_EXTENSION, value, e);
	if (a->scenarios_n == SCENARIO_TESTS_MAX)
		return err_set(e, "an assignment has at most %d scenario tests", SCENARIO_TESTS_MAX);
	ARENA_APPEND(&p->course->arena, a->scenarios, a->scenarios_n, p->scenarios_cap,
		(struct course_scenario){ .path = path, .hidden = hidden, .line = p->line });
	return 0;
}

static int add_visible(struct parser *p, char *value, struct err *e)
{
	return add_scenario(p, value, false, e);
}

static int add_hidden(struct parser *p, char *value, struct err *e)
{
	return add_scenario(p, value, true, e);
}

/* A name may contain blanks, so the time begins at the first later word that is "+..." or "YYYY-...". */
static char *find_when(char *value)
{
	for (char *at = strchr(value, ' '); at; at = strchr(at + 1, ' '))
		if (at[1] == '+' || (strspn(at + 1, DIGITS) == 4 && at[5] == '-'))
			return at + 1;
	return NULL;
}

static int read_new_due(const struct parser *p, const char *when, struct course_time *due, struct err *e)
{
	int64_t seconds;
	bool whole_days;
	if (*when != '+')
		return course_time_parse(slice_of(when), p->course->zone, due, e);
	if (course_duration_parse(slice_of(when + 1 + (when[1] == ' ')), &seconds, &whole_days, e) != 0)
		return -1;
	*due = course_time_add(&p->at->due, seconds, whole_days, p->course->zone);
	return 0;
}

static int add_standing_extension(struct parser *p, char *value, char *when, struct err *e)
{
	if (*when != '+')
		return err_set(e, "an extension for all assignments needs a duration, such as student-a +2 days");
	if (p->standing_n == EXTENSIONS_MAX)
		return err_set(e, "a course has at most %d standing extensions", EXTENSIONS_MAX);
	when[-1] = '\0';
	struct standing_extension x = { .who = unquote(value), .line = p->line };
	if (course_duration_parse(slice_of(when + 1 + (when[1] == ' ')), &x.seconds, &x.whole_days, e) != 0)
		return -1;
	for (size_t i = 0; i < p->standing_n; i++)
		if (strcasecmp(p->standing[i].who, x.who) == 0)
			return err_set(e, "line %d already has an extension for this student", p->standing[i].line);
	ARENA_APPEND(&p->course->arena, p->standing, p->standing_n, p->standing_cap, x);
	return 0;
}

static int add_extension(struct parser *p, char *value, struct err *e)
{
	struct assignment *a = p->at;
	char *when = find_when(value);
	if (!when)
		return expected("a student and a time, such as student-a 2027-02-23 23:59 or student-a +3 days", value, e);
	if (!p->course->n)
		return add_standing_extension(p, value, when, e);
	if (!a->due.at_s)
		return err_set(e, "an extension needs the assignment's `due:` above it");
	if (a->extensions_n == EXTENSIONS_MAX)
		return err_set(e, "an assignment has at most %d extensions", EXTENSIONS_MAX);
	when[-1] = '\0';
	struct extension x = { .who = unquote(value), .line = p->line };
	if (read_new_due(p, when, &x.due, e) != 0)
		return -1;
	if (x.due.at_s < a->due.at_s)
		return err_set(e, "the extension ends before the due date, %s", a->due.text);
	for (size_t i = 0; i < a->extensions_n; i++) {
		struct extension *same = &a->extensions[i];
		if (strcasecmp(same->who, x.who) != 0)
			continue;
		if (!same->standing)
			return err_set(e, "line %d already has an extension for this student", same->line);
		x.due = x.due.last_s > same->due.last_s ? x.due : same->due;
		*same = x;
		return 0;
	}
	append_extension(p, x);
	return 0;
}

/* --- keys --- */

enum { IN_HEAD = 1, IN_ASSIGNMENT = 2, ANYWHERE = IN_HEAD | IN_ASSIGNMENT, REPEATS = 4 };

static const struct key {
	const char *name;
	unsigned use;
	int (*set)(struct parser *, char *value, struct err *);
} keys[] = {
	{ "course", IN_HEAD, set_version },
	{ "copy", IN_HEAD, set_copy },
	{ "timezone", IN_HEAD, set_zone },
	{ "slip days", IN_HEAD, set_slip_days },
	{ "title", ANYWHERE, set_title },
	{ "late", ANYWHERE, set_late },
	{ "grace", ANYWHERE, set_grace },
	{ "free days", ANYWHERE, set_free_days },
	{ "cutoff", ANYWHERE, set_cutoff },
	{ "attempt", ANYWHERE, set_attempt },
	{ "challenge", ANYWHERE, set_challenge },
	{ "teams", ANYWHERE, set_teams },
	{ "assignment", ANYWHERE | REPEATS, begin_assignment },
	{ "lab", IN_ASSIGNMENT, set_lab },
	{ "parts", IN_ASSIGNMENT, set_parts },
	{ "points", IN_ASSIGNMENT, set_points },
	{ "manual", IN_ASSIGNMENT | REPEATS, add_manual },
	{ "due", IN_ASSIGNMENT, set_due },
	{ "test", IN_ASSIGNMENT | REPEATS, add_visible },
	{ "hidden", IN_ASSIGNMENT | REPEATS, add_hidden },
	{ "withheld", IN_ASSIGNMENT, set_withheld },
	{ "extension", ANYWHERE | REPEATS, add_extension },
};
_Static_assert(ARRAY_LEN(keys) <= KEYS_MAX, "struct parser has a line for each key");

static int set_key(struct parser *p, const char *name, char *value, struct err *e)
{
	size_t i = 0;
	while (i < ARRAY_LEN(keys) && strcasecmp(keys[i].name, name) != 0)
		i++;
	if (i != 0 && !p->course->n && !p->seen[0])
		return err_set(e, "a course file begins with the line `course: %d`", COURSE_FORMAT);
	if (i == ARRAY_LEN(keys))
		return expected(p->course->n ? "assignment, lab, title, parts, points, due, late, grace, free days, cutoff, "
			"attempt, teams, manual, challenge, test, hidden or extension" : "title, timezone, late, grace, free days, "
			"cutoff, slip days, attempt, teams, extension, challenge or assignment", name, e);
	const struct key *k = &keys[i];
	if (!(k->use & (p->course->n ? IN_ASSIGNMENT : IN_HEAD)))
		return err_set(e, "`%s:` belongs %s", k->name, p->course->n ? "before the first assignment" :
			"below an `assignment:` line");
	if (p->seen[i] && !(k->use & REPEATS))
		return err_set(e, "`%s:` is already set on line %d", k->name, p->seen[i]);
	p->seen[i] = p->line;
	return *value ? k->set(p, value, e) : err_set(e, "`%s:` needs a value", k->name);
}

/* --- lines --- */

static bool is_blank(int32_t c)
{
	return c == ' ' || c == '\t' || c == 0xa0 || c == 0x202f || c == 0xfeff;
}

/* Takes a line, and copies it without its comment and with single blanks between words. LF, CR LF and CR end it. */
static int take_line(struct slice *text, struct buf *line, struct err *e)
{
	bool comment = false, blank = true;
	while (text->n) {
		const char *begin = text->s;
		int32_t c = text_next(text);
		if (c == '\r' && text->n && *text->s == '\n')
			continue;
		if (c == '\n' || c == '\r')
			break;
		comment |= c == '#' && blank;
		if (comment || is_blank(c)) {
			blank = true;
			continue;
		}
		if (text_is_harmful(c))
			return err_set(e, "the line has a control character or is not UTF-8; save the file as plain UTF-8 text");
		buf_str(line, blank && line->n ? " " : "");
		buf_add(line, begin, (size_t)(text->s - begin));
		blank = false;
	}
	return 0;
}

static int parse_line(struct parser *p, struct slice text, struct err *e)
{
	char *line = arena_printf(&p->course->arena, "%.*s", SLICE_ARG(text)), *colon = strchr(line, ':');
	if (!colon)
		return expected("a line of the form key: value", line, e);
	*colon = '\0';
	if (colon > line && colon[-1] == ' ')
		colon[-1] = '\0';
	return set_key(p, line, unquote(colon + 1 + (colon[1] == ' ')), e);
}

static int parse_lines(struct parser *p, struct slice text, struct err *e)
{
	struct buf line = BUF_EMPTY;
	int rc = 0;
	while (text.n && rc == 0) {
		p->line++;
		line.n = 0;
		rc = take_line(&text, &line, e);
		if (rc == 0 && line.n)
			rc = parse_line(p, buf_as_slice(&line), e);
	}
	buf_done(&line);
	if (rc == 0 && !p->course->n)
		return err_set(e, "%s", p->seen[0] ? "the course has no assignment; add a line such as `assignment: echo`" :
			"a course file begins with the line `course: 1`");
	return rc;
}

struct course *course_parse(const char *path, struct slice text, struct err *e)
{
	struct course *c = xcalloc(1, sizeof *c);
	struct parser p = { .course = c, .defaults = { .points = 100, .safety_cap = NO_SAFETY_CAP,
		.late = { .cutoff_s = -1 } } };
	struct err why;
	p.at = &p.defaults;
	arena_init(&c->arena);
	c->path = arena_printf(&c->arena, "%s", path);
	c->title = "Distributed Systems";
	if (parse_lines(&p, text, &why) == 0)
		return c;
	course_error(c, p.line ? p.line : 1, e, "%s", why.text);
	course_free(c);
	return NULL;
}
