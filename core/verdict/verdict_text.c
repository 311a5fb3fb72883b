/* verdict_text.c - a verdict is a list of blocks in a fixed order. The short form gives rows to the blocks by their
 * priority, until the screen is full. */
#include "verdict_text.h"

#include <limits.h>
#include <stdlib.h>

#include "base/buf_take.h"
#include "base/compare.h"
#include "trace/phase_log.h"
#include "advice.h"
#include "body_text.h"
#include "code_findings.h"
#include "explanation.h"
#include "mit_words.h"

enum {
	BLOCKS_MAX = 4 * STORY_LINES + 32,
	ALL = INT_MAX,
	EVENT_ROWS = 3, EVENTS_RESERVE = 6, /* long prose is cut to leave this many rows */
	SPARE_ROWS = 5, /* in a report, whose command `look` has more context */
	PRINTS_FIRST = 3, STDERR_ROWS = 8, STACK_ROWS = 3,
	SHORT_SOURCE = 30 /* such as another checker's name for the anomaly */
};

struct block {
	const char *label;  /* of a field; NULL: an event */
	const char *text;
	const char *head, *place, *claim;
	int64_t seq;          /* of an event */
	bool file_is_known;   /* of its place: the failing event is in the same one */
	const json_t *prints; /* instead of the text: a handler's output, of which the middle can be left out */
	int priority;
	int rows_max;         /* what it gets if there is room */
	int rows;             /* what it got; 0: it is left out */
	int owner;            /* the index of the block that it belongs to; or -1 */
};

struct page {
	const struct verdict_layout *layout;
	const json_t *verdict, *explanation;
	struct arena arena;
	struct block block[BLOCKS_MAX];
	int n;
};

static const char *take(struct page *p, struct buf *b)
{
	return buf_take(&p->arena, b).s;
}

static const char *in_course_words(struct page *p, const char *label, const char *text)
{
	struct slice name = slice_of(label ? label : "");
	struct buf b = BUF_EMPTY;
	if (!text || slice_is(name, "stderr"))
		return text;
	mit_words_add(&b, text, slice_is(name, "seen") || slice_is(name, "diagnosis") || slice_is(name, "state"));
	return take(p, &b);
}

static int add_block(struct page *p, struct block b)
{
	if (p->n == BLOCKS_MAX || !(b.prints || *b.text || (b.claim && *b.claim)))
		return -1;
	b.text = in_course_words(p, b.label, b.text);
	b.claim = in_course_words(p, NULL, b.claim);
	p->block[p->n] = b;
	return p->n++;
}

static void add_field(struct page *p, const char *label, const char *text, int priority, int rows_max)
{
	add_block(p, (struct block){ .label = label, .text = text, .priority = priority, .rows_max = rows_max,
		.owner = -1 });
}

/* --- printing --- */

/* The first and the last lines, around a row that counts the others. */
static int print_prints(struct buf *b, const struct page *p, const struct block *k, int rows)
{
	const json_t *own = k->rows_max == ALL ? NULL : json_get(k->prints, "own_lines"); /* "stack" has the others */
	const json_t *lines = own ? own : json_get(k->prints, "lines");
	int64_t count = own ? (int64_t)json_array_size(own) : json_get_int(k->prints, "count", 0);
	size_t stored = json_array_size(lines), room = (size_t)rows;
	bool is_cut = (count > (int64_t)stored || stored > room) && room > 2;
	size_t shown = stored < room - is_cut ? stored : room - is_cut, first = (shown + 1) / 2;
	int used = 0;
	for (size_t i = 0; i < shown; i++) {
		struct buf text = BUF_EMPTY;
		if (is_cut && i == first)
			buf_printf(&text, "(%lld more lines)\n", (long long)count - (long long)shown);
		const char *line = json_string_value(json_array_get(lines, i < first ? i : stored - shown + i));
		buf_printf(&text, "%s%s", k->label ? "" : k->text, line && *line ? line : " ");
		buf_cstr(&text);
		int each = (size_t)rows >= 2 * (shown + is_cut) ? rows / (int)(shown + is_cut) : 1;
		for (char *rest = text.s; rest;) {
			const char *row = strsep(&rest, "\n");
			used += k->label ? verdict_add_field(b, p->layout, used ? "" : k->label, row, each) :
				verdict_add_event(b, p->layout, (struct verdict_event){ .head = k->head, .text = row }, each);
		}
		buf_done(&text);
	}
	return used;
}

static int print_block(struct buf *b, const struct page *p, const struct block *k, int rows)
{
	if (k->prints)
		return print_prints(b, p, k, rows);
	if (k->label)
		return verdict_add_field(b, p->layout, k->label, k->text, rows);
	return verdict_add_event(b, p->layout,
		(struct verdict_event){ k->head, k->text, k->place, k->claim, k->file_is_known }, rows);
}

static void print_page(struct buf *b, struct page *p)
{
	for (const struct block *k = p->block; k < p->block + p->n; k++)
		if (k->rows)
			print_block(b, p, k, k->rows);
	arena_done(&p->arena);
}

static void give_all_rows(struct page *p)
{
	for (struct block *k = p->block; k < p->block + p->n; k++)
		k->rows = k->rows_max;
}

/* --- the blocks --- */

static void page_init(struct page *p, const struct verdict_layout *layout, const json_t *verdict)
{
	*p = (struct page){ .layout = layout, .verdict = verdict, .explanation = json_get(verdict, "explanation") };
	arena_init(&p->arena);
}

static const char *label_of(struct page *p, const char *key)
{
	const json_t *entry = json_get(p->verdict, key);
	return json_is_string(entry) ? json_string_value(entry) : arena_printf(&p->arena, "%s", phase_label(entry).s);
}

static int rows_of(const struct page *p, const char *text)
{
	return verdict_add_field(NULL, p->layout, "rule", text, ALL);
}

static const json_t *claims_of(const struct page *p)
{
	return json_get(json_get(p->explanation, "finding"), "claims");
}

static bool is_diagnosis(const char *label)
{
	return label && strcmp(label, "diagnosis") == 0;
}

static void add_prose(void *page, const char *label, const char *text)
{
	add_field(page, label, text, PRIORITY_ALWAYS, ALL);
}

static void add_if_diagnosis(void *page, const char *label, const char *text)
{
	add_prose(page, label, is_diagnosis(label) ? text : "");
}

static void add_unless_diagnosis(void *page, const char *label, const char *text)
{
	add_prose(page, label, is_diagnosis(label) ? "" : text);
}

/* A diagnosis helps most, so it comes before the rule. The other advice comes last. */
static void add_advice(struct page *p, bool is_early)
{
	advice_each(p->explanation, json_text(p->verdict, "hint"), advice_events(p->explanation),
		is_early ? add_if_diagnosis : add_unless_diagnosis, p);
}

/* Marks measure unfinished work, so they say nothing about a safety violation. */
static void add_last_mark(struct page *p)
{
	const json_t *marks = json_get(p->verdict, "marks");
	size_t done = phase_log_marks_done(p->verdict);
	if (done && !json_is_true(json_get(p->explanation, "is_safety")))
		add_field(p, "reached", arena_printf(&p->arena, "mark %zu of %zu, %s", done, json_array_size(marks),
			phase_label(json_array_get(marks, done - 1)).s), PRIORITY_SETTING, ALL);
}

static void add_claim(struct page *p, bool is_full)
{
	const char *rule = json_text(p->verdict, "rule"), *source = json_text(p->verdict, "source");
	const char *cited = *source ? arena_printf(&p->arena, "%s  (%s)", rule, source) : rule;
	const char *expected = json_text(p->verdict, "expected"), *seen = json_text(p->verdict, "seen");
	code_findings_each(p->explanation, CODE_FIRST, add_prose, p);
	add_advice(p, true);
	add_last_mark(p);
	add_field(p, "variant", label_of(p, "variant"), PRIORITY_SETTING, is_full ? ALL : 1);
	const char *phase = label_of(p, "phase");
	if (is_full || (!json_array_size(claims_of(p)) && !starts_with(phase, "final:"))) /* claims locate it better */
		add_field(p, "phase", phase, PRIORITY_SETTING, is_full ? ALL : 2);
	bool has_room = strlen(source) <= SHORT_SOURCE || rows_of(p, cited) == rows_of(p, rule);
	has_room &= !starts_with(source, SOURCE_GUIDE) || !finding_data_of(p->explanation, NULL).lesson_rule;
	add_field(p, "rule", is_full || has_room ? cited : rule, PRIORITY_ALWAYS, ALL);
	struct buf first = BUF_EMPTY, second = BUF_EMPTY;
	if (!is_full)
		claim_shorten(&first, &second, rule, expected, seen);
	add_field(p, "expected", is_full ? expected : take(p, &first), PRIORITY_ALWAYS, ALL);
	add_field(p, "seen", is_full ? seen : take(p, &second), PRIORITY_ALWAYS, ALL);
}

static void add_warnings(struct page *p, int rows_max)
{
	const json_t *notices = json_get(p->verdict, "notices");
	for (size_t i = 0; i < json_array_size(notices); i++)
		if (json_is_string(json_array_get(notices, i)))
			add_field(p, "warning", json_string_value(json_array_get(notices, i)), PRIORITY_WARNING, rows_max);
}

/* The end of a node's stderr has the reason why it did not start. */
static void add_stderr(struct page *p, int rows_max)
{
	const char *text = json_text(p->verdict, "stderr");
	json_t *lines = json_array();
	for (size_t n; *text; text += n + (text[n] != '\0')) {
		n = strcspn(text, "\n");
		json_array_append_new(lines, json_stringn_nocheck(text, n));
	}
	struct buf tail = BUF_EMPTY;
	size_t n = json_array_size(lines), first = n;
	for (int rows = 0; first > 0; first--) {
		rows += rows_of(p, json_string_value(json_array_get(lines, first - 1)));
		if (rows > rows_max && first < n)
			break;
	}
	for (size_t i = first; i < n; i++)
		buf_printf(&tail, "%s\n", json_string_value(json_array_get(lines, i)));
	add_field(p, "stderr", take(p, &tail), PRIORITY_FAILING_PRINTS, rows_max);
	json_decref(lines);
}

static int priority_of(const json_t *line)
{
	int64_t priority = json_get_int(line, "priority", -1);
	if (priority < 0) /* an earlier release wrote the story */
		return json_is_true(json_get(line, "evidence")) ? PRIORITY_EVIDENCE : PRIORITY_CONTEXT;
	return priority < PRIORITY_ALWAYS ? (int)priority : PRIORITY_SYMPTOM;
}

static bool is_symptom(const json_t *line)
{
	return priority_of(line) == PRIORITY_SYMPTOM;
}

/* The line under which a handler's prints and file writes appear: its most important one. */
static bool speaks_for_handler(const json_t *story, size_t at)
{
	const json_t *line = json_array_get(story, at);
	for (size_t i = 0; i < json_array_size(story) && i < STORY_LINES; i++) {
		const json_t *other = json_array_get(story, i);
		int order = priority_of(other) - priority_of(line);
		if (json_get_int(other, "handler", 0) == json_get_int(line, "handler", 0) && (order > 0 || (!order && i < at)))
			return false;
	}
	return true;
}

static void add_handler(struct page *p, const json_t *line, int owner, bool is_full)
{
	const char *indent = arena_printf(&p->arena, "%*s", (int)strlen(p->block[owner].head) + 2, "");
	const json_t *prints = explanation_prints(p->explanation, line);
	int priority = p->block[owner].priority - PRIORITY_STEP;
	struct buf saves = BUF_EMPTY;
	if (p->layout->columns < 3 * (int)strlen(indent))
		indent = "  ";
	explanation_print_writes(&saves, p->explanation, line);
	add_block(p, (struct block){ .head = indent, .text = take(p, &saves), .owner = owner,
		.priority = json_is_true(json_get(line, "crashes")) ? priority : 0, .rows_max = is_full ? ALL : 1 });
	if (prints)
		add_block(p, (struct block){ .head = indent, .prints = prints, .owner = owner,
			.text = arena_printf(&p->arena, "%s printed: ", json_text(prints, "node")),
			.priority = is_symptom(line) ? PRIORITY_FAILING_PRINTS : priority,
			.rows_max = is_full ? ALL : is_symptom(line) ? PRINTS_FIRST : 1 });
}

/* The line above such a claim may be about something else, so the subject takes the place of "it". */
static const char *naming_subject(struct page *p, const char *says)
{
	struct finding_subject subject = finding_data_of(p->explanation, NULL).subject;
	const char *it = body_find(slice_of(says), SLICE("it"));
	if (!it || !subject.kind)
		return says;
	return arena_printf(&p->arena, "%.*s%s %s%s", (int)(it - says), says, subject.kind, subject.name,
		it + strlen("it"));
}

/* These stand below the events, with no number or time. */
static void add_claims_without_event(struct page *p)
{
	struct buf head = BUF_EMPTY;
	int priority = PRIORITY_DIAGNOSED;
	explanation_print_head(&head, p->explanation, NULL);
	int columns = (int)strlen(take(p, &head));
	for (size_t i = 0; i < json_array_size(claims_of(p)) && i < FINDING_CLAIMS_MAX; i++) {
		const json_t *claim = json_array_get(claims_of(p), i);
		if (json_get_int(claim, "seq", 0))
			continue;
		add_block(p, (struct block){ .priority = priority, .rows_max = 1, .owner = -1,
			.head = arena_printf(&p->arena, "%-*s", columns, json_is_true(json_get(claim, "wrong")) ? ">" : ""),
			.text = "",
			.claim = arena_printf(&p->arena, "%s %s", json_text(claim, "node"),
				naming_subject(p, json_text(claim, "says"))) });
		priority -= priority > 2 * PRIORITY_STEP ? 2 * PRIORITY_STEP : 0;
	}
}

static void add_callers(struct page *p)
{
	struct buf callers = BUF_EMPTY;
	explanation_print_callers(&callers, p->explanation);
	add_field(p, "stack", take(p, &callers), PRIORITY_FAILING_PRINTS + 1, STACK_ROWS);
}

/* The event that broke the rule is always shown, so the others can refer to its file. */
static void mark_known_files(struct page *p)
{
	const struct block *symptom = NULL;
	for (const struct block *k = p->block; k < p->block + p->n; k++)
		symptom = k->place && k->priority == PRIORITY_SYMPTOM ? k : symptom;
	for (struct block *k = p->block; symptom && k < p->block + p->n; k++)
		k->file_is_known = k != symptom && k->place && slice_eq(place_file(k->place), place_file(symptom->place));
}

static void add_events(struct page *p, bool is_full)
{
	const json_t *story = json_get(p->explanation, "story");
	for (size_t i = 0; i < json_array_size(story) && i < STORY_LINES; i++) {
		const json_t *line = json_array_get(story, i);
		const char *text = is_full ? json_text(line, "text") : json_get_string(line, "short", json_text(line, "text"));
		struct buf head = BUF_EMPTY, place = BUF_EMPTY;
		explanation_print_head(&head, p->explanation, line);
		bool has_place = explanation_print_place(&place, p->explanation, line);
		struct block event = { .head = take(p, &head), .text = text, .priority = priority_of(line), .owner = -1,
			.seq = json_get_int(line, "seq", 0), .claim = json_text(line, "claim"),
			.rows_max = is_full ? ALL : EVENT_ROWS + (priority_of(line) > PRIORITY_CLAIM) };
		const char *where = take(p, &place);
		if (!is_full && event.priority <= PRIORITY_CONCLUSION) /* its place gets no row of its own */
			event.rows_max = print_block(NULL, p, &event, EVENT_ROWS);
		event.place = has_place ? where : NULL;
		int owner = add_block(p, event);
		if (owner >= 0 && speaks_for_handler(story, i))
			add_handler(p, line, owner, is_full);
	}
	mark_known_files(p);
	add_claims_without_event(p);
	add_callers(p);
}

static const json_t *failing_prints(const struct page *p)
{
	const json_t *story = json_get(p->explanation, "story");
	for (size_t i = 0; i < json_array_size(story); i++)
		if (is_symptom(json_array_get(story, i)))
			return explanation_prints(p->explanation, json_array_get(story, i));
	return NULL;
}

/* A last clause that "seen" has already is left out. */
static void add_conclusions(struct page *p)
{
	const json_t *conclusions = json_get(p->explanation, "conclusions");
	for (size_t i = 0; i < json_array_size(conclusions); i++) {
		const json_t *c = json_array_get(conclusions, i);
		const char *text = json_text(c, "text"), *clause = strrchr(text, ';');
		if (clause && strstr(json_text(p->verdict, "seen"), clause))
			text = arena_printf(&p->arena, "%.*s", (int)(clause - text), text);
		add_field(p, json_text(c, "about"), text, priority_of(c), 3);
	}
}

/* --- choosing what fits --- */

static bool is_fixed(const struct block *k)
{
	return k->priority == PRIORITY_ALWAYS;
}

/* Returns the rows that are left. The longest field loses a row first, but a diagnosis stays whole. */
static int fit_prose(struct page *p, int rows)
{
	int wanted = 0;
	for (struct block *k = p->block; k < p->block + p->n; k++) {
		int need = print_block(NULL, p, k, k->rows_max);
		k->rows = is_fixed(k) ? need : 0;
		rows -= k->rows;
		wanted += !is_fixed(k) && k->priority >= PRIORITY_EVIDENCE ? need : 0;
	}
	for (int reserve = wanted < EVENTS_RESERVE ? wanted : EVENTS_RESERVE; rows < reserve; rows++) {
		struct block *longest = NULL;
		for (struct block *k = p->block; k < p->block + p->n; k++)
			if (k->rows > 1 && !is_diagnosis(k->label) && (!longest || k->rows >= longest->rows))
				longest = k;
		if (!longest)
			break;
		longest->rows--;
	}
	return rows;
}

/* Returns the rows that are left. */
static int fit_priorities(struct page *p, int highest, int lowest, int rows)
{
	for (int priority = highest; priority >= lowest; priority--)
		for (struct block *k = p->block + p->n; k-- > p->block;) {
			if (k->priority != priority || (k->owner >= 0 && !p->block[k->owner].rows))
				continue;
			bool can_be_cut = priority >= PRIORITY_FAILING_PRINTS;
			int most = can_be_cut && rows < k->rows_max ? rows : k->rows_max;
			int need = most > 0 ? print_block(NULL, p, k, most) : 0;
			if (need && need <= rows) {
				k->rows = most;
				rows -= need;
			}
		}
	return rows;
}

static int extend_failing_prints(struct page *p, int rows_max, int rows)
{
	for (struct block *k = p->block; k < p->block + p->n; k++)
		if (k->prints && k->rows && k->priority == PRIORITY_FAILING_PRINTS) {
			rows += print_block(NULL, p, k, k->rows);
			k->rows = rows < rows_max ? rows : rows_max;
			rows -= print_block(NULL, p, k, k->rows);
		}
	return rows;
}

/* Prose that was cut to make room for events gets back the rows that they left. */
static void extend_prose(struct page *p, int rows)
{
	for (struct block *k = p->block; k < p->block + p->n; k++)
		for (; rows > 0 && is_fixed(k) && k->rows < print_block(NULL, p, k, k->rows_max); rows--)
			k->rows++;
}

/* More of what the learner printed is worth more than mere context, which does not get the `spare` rows.
 * Only the wrong and the decisive steps, and warnings, can have all of those. */
static void fit(struct page *p, int rows, int spare)
{
	rows = fit_priorities(p, PRIORITY_SYMPTOM, PRIORITY_CLAIM + 1, fit_prose(p, rows));
	rows = fit_priorities(p, PRIORITY_CLAIM, PRIORITY_WARNING + 1, rows - spare / 2) + spare / 2;
	rows = fit_priorities(p, PRIORITY_WARNING, PRIORITY_WARNING, rows);
	rows = extend_failing_prints(p, STDERR_ROWS, rows);
	rows = fit_priorities(p, PRIORITY_WARNING - 1, PRIORITY_CONTEXT, rows - spare) + spare;
	extend_prose(p, extend_failing_prints(p, ALL, rows));
}

static bool shows_event(const struct page *p, const json_t *seq)
{
	for (const struct block *k = p->block; k < p->block + p->n; k++)
		if (k->rows && k->seq && k->seq == json_integer_value(seq))
			return true;
	return false;
}

static void replace_diagnosis(void *page, const char *label, const char *text)
{
	struct page *p = page;
	for (struct block *k = p->block; k < p->block + p->n; k++)
		k->text = is_diagnosis(k->label) && is_diagnosis(label) ? in_course_words(p, label, text) : k->text;
}

/* The advice can only get shorter, so the page still fits. */
static void cite_shown_events(struct page *p)
{
	const json_t *cited = advice_events(p->explanation);
	json_t *shown = json_array();
	for (size_t i = 0; i < json_array_size(cited); i++)
		if (shows_event(p, json_array_get(cited, i)))
			json_array_append(shown, json_array_get(cited, i));
	advice_each(p->explanation, json_text(p->verdict, "hint"), shown, replace_diagnosis, p);
	json_decref(shown);
}

/* --- the forms --- */

void verdict_print_facts(struct buf *b, const struct verdict_layout *layout, const json_t *verdict)
{
	struct page p;
	page_init(&p, layout, verdict);
	add_claim(&p, false);
	add_callers(&p);
	const json_t *prints = failing_prints(&p);
	if (prints)
		add_block(&p, (struct block){ .label = "printed", .prints = prints, .rows_max = STDERR_ROWS, .owner = -1 });
	else
		add_stderr(&p, STDERR_ROWS);
	add_field(&p, "warning", json_text(p.explanation, "warning"), 0, ALL); /* that the run does not repeat */
	give_all_rows(&p);
	print_page(b, &p);
}

void verdict_print_brief(struct buf *b, const struct verdict_layout *layout, const json_t *verdict)
{
	struct page p;
	verdict_print_facts(b, layout, verdict);
	page_init(&p, layout, verdict);
	add_advice(&p, false);
	give_all_rows(&p);
	print_page(b, &p);
}

static void make_short_page(struct page *p, const struct verdict_layout *layout, const json_t *verdict, int rows,
	int spare)
{
	page_init(p, layout, verdict);
	add_claim(p, false);
	add_events(p, false);
	if (!failing_prints(p))
		add_stderr(p, STDERR_ROWS);
	add_conclusions(p);
	add_warnings(p, 3);
	add_advice(p, false);
	add_field(p, "lesson", json_text(verdict, "lesson"), PRIORITY_ALWAYS, ALL);
	fit(p, rows, spare);
	cite_shown_events(p);
}

void verdict_print_short(struct buf *b, const struct verdict_layout *layout, const json_t *verdict, int rows)
{
	struct page p;
	make_short_page(&p, layout, verdict, rows, SPARE_ROWS);
	print_page(b, &p);
}

json_t *verdict_short_blocks(const struct verdict_layout *layout, const json_t *verdict, int rows)
{
	struct page p;
	json_t *blocks = json_array();
	make_short_page(&p, layout, verdict, rows, 0);
	for (const struct block *k = p.block; k < p.block + p.n; k++) {
		struct buf text = BUF_EMPTY;
		if (k->rows && print_block(&text, &p, k, k->rows))
			json_array_append_new(blocks, json_pack("{s:o, s:I, s:o}", "label",
				json_string_nocheck(k->label ? k->label : ""), "seq", (json_int_t)k->seq,
				"text", json_string_nocheck(buf_cstr(&text))));
		buf_done(&text);
	}
	arena_done(&p.arena);
	return blocks;
}

static void add_subject(void *page, const char *about, const char *text)
{
	struct page *p = page;
	add_field(p, about, arena_printf(&p->arena, "%s", text), 0, ALL);
}

void verdict_print_full(struct buf *b, const struct verdict_layout *layout, const json_t *verdict)
{
	struct page p;
	page_init(&p, layout, verdict);
	add_claim(&p, true);
	add_field(&p, "nodes", json_text(verdict, "nodes"), 0, ALL);
	add_field(&p, "when", json_text(verdict, "when"), 0, ALL);
	explanation_each_subject(p.explanation, add_subject, &p);
	add_events(&p, true);
	add_field(&p, "stderr", json_text(verdict, "stderr"), 0, ALL);
	add_warnings(&p, ALL);
	add_advice(&p, false);
	add_field(&p, "also", advice_further(p.explanation), 0, ALL);
	add_field(&p, "lesson", json_text(verdict, "lesson"), 0, ALL);
	give_all_rows(&p);
	print_page(b, &p);
}

json_t *verdict_of_run_file(struct store_run *run)
{
	static const char *const keys[] = { STORE_VARIANT, STORE_PHASE, STORE_RULE, STORE_SOURCE, STORE_EXPECTED,
		STORE_SEEN, STORE_HINT, STORE_STDERR };
	json_t *verdict = json_object();
	for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
		struct slice value = store_meta_get(run, keys[i]);
		if (value.n)
			json_object_set_new(verdict, keys[i], json_stringn_nocheck(value.s, value.n));
	}
	struct slice explanation = store_meta_get(run, STORE_EXPLANATION);
	if (explanation.n)
		json_object_set_new(verdict, "explanation", json_loadb(explanation.s, explanation.n, 0, NULL));
	struct slice phases = store_meta_get(run, STORE_PHASES);
	json_t *log = phases.n ? json_loadb(phases.s, phases.n, 0, NULL) : NULL;
	if (json_get(log, "marks"))
		json_object_set(verdict, "marks", json_get(log, "marks"));
	json_decref(log);
	return verdict;
}
