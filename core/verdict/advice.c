#include "advice.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/text.h"
#include "code_findings.h"

enum { SLIP_COLUMNS = 320 };

#define CAUSES_LABEL "to check"

static const char *const basis_names[] = {
	[ADVICE_NOTE] = "note", [ADVICE_STALL] = "stall", [ADVICE_MISTAKE] = "mistake",
	[ADVICE_POINTER] = "next step", [ADVICE_GUESS] = "common cause", [ADVICE_TRACE] = "diagnosis",
	[ADVICE_DROP] = "dropped", [ADVICE_WARNING] = "warning", [ADVICE_FIRST] = "first",
};

static enum advice_basis basis_in(const json_t *object, const char *key)
{
	for (size_t i = 0; i < ARRAY_LEN(basis_names); i++)
		if (strcmp(json_get_string(object, key, ""), basis_names[i]) == 0)
			return (enum advice_basis)i;
	return ADVICE_POINTER;
}

static bool is_diagnosis(enum advice_basis basis)
{
	return basis >= ADVICE_TRACE && basis <= ADVICE_WARNING;
}

/* The first candidate whose basis is in this range; or NULL. */
static json_t *find_candidate(const json_t *x, enum advice_basis weakest, enum advice_basis strongest)
{
	const json_t *all = json_get(x, "advice");
	for (size_t i = 0; i < json_array_size(all); i++) {
		enum advice_basis basis = basis_in(json_array_get(all, i), "basis");
		if (basis >= weakest && basis <= strongest)
			return json_array_get(all, i);
	}
	return NULL;
}

static json_t *choice_of(const json_t *x)
{
	return find_candidate(x, ADVICE_POINTER, ADVICE_FIRST);
}

/* --- questions --- */

struct advice_question advice_first_question(const char *text)
{
	const char *mark = strchr(text, '?'), *start = text;
	while (mark && mark[1] && mark[1] != ' ')
		mark = strchr(mark + 1, '?');
	if (!mark)
		return (struct advice_question){ NULL, NULL };
	for (const char *at = text; at < mark; at++)
		if (starts_with(at, ". "))
			start = at + strlen(". ");
	return (struct advice_question){ start, mark + 1 };
}

/* Whether the text after a question has another cause, and does not just continue that question. */
static bool begins_cause(const char *text)
{
	static const char *const continuations[] = { " Or ", " If so", " If not", " If it ", " Otherwise" };
	for (size_t i = 0; i < ARRAY_LEN(continuations); i++)
		if (starts_with(text, continuations[i]))
			return false;
	return advice_first_question(text).end != NULL;
}

struct slice advice_take_cause(const char **text)
{
	const char *start = *text + strspn(*text, " "), *end = advice_first_question(start).end;
	while (end && !begins_cause(end))
		end = advice_first_question(end).end;
	*text = end ? end : start + strlen(start);
	return (struct slice){ start, (size_t)(*text - start) };
}

/* --- ranking --- */

/* Owned by the caller. */
static char *whole_text(struct advice a)
{
	return xasprintf("%s%s%s%s%s", a.text ? a.text : "", a.text && a.question ? ". " : "", a.question ? a.question : "",
		a.further ? " " : "", a.further ? a.further : "");
}

static json_t *safe_string(const char *text, size_t columns)
{
	struct buf b = BUF_EMPTY;
	text_add(&b, slice_of(text ? text : ""), columns, false);
	json_t *string = text ? json_string(buf_cstr(&b)) : NULL;
	buf_done(&b);
	return string;
}

static json_t *candidate_of(struct advice a)
{
	assert(a.basis < ARRAY_LEN(basis_names));
	json_t *events = json_array();
	for (size_t i = 0; i < ADVICE_EVENTS_MAX; i++)
		if (a.events[i])
			json_array_append_new(events, json_integer((json_int_t)a.events[i]));
	bool needs_events = a.basis == ADVICE_STALL || a.basis == ADVICE_MISTAKE || a.basis == ADVICE_WARNING;
	enum advice_basis basis = needs_events && !json_array_size(events) ? ADVICE_NOTE : a.basis;
	size_t columns = a.slip ? SLIP_COLUMNS : SIZE_MAX;
	char *text = whole_text(a);
	json_t *candidate = json_pack("{s:s, s:o, s:o, s:s*, s:o*, s:o*, s:o*}",
		"basis", basis_names[basis], "text", safe_string(text, columns),
		"events", events, "kind", a.slip, "fact", safe_string(a.text, columns),
		"question", safe_string(a.question, columns), "further", safe_string(a.further, columns));
	free(text);
	return candidate;
}

/* The earlier offer wins a tie. */
static void insert_at_rank(json_t *all, json_t *candidate)
{
	size_t at = 0;
	while (at < json_array_size(all) && basis_in(json_array_get(all, at), "basis") >= basis_in(candidate, "basis"))
		at++;
	json_array_insert_new(all, at, candidate);
}

static const json_t *strongest_hint(const json_t *all)
{
	for (size_t i = 0; i < json_array_size(all); i++)
		if (!json_get(json_array_get(all, i), "kind") && basis_in(json_array_get(all, i), "basis") >= ADVICE_POINTER)
			return json_array_get(all, i);
	return NULL;
}

static void describe_hint(json_t *x, const json_t *candidate)
{
	enum advice_basis kind = ADVICE_POINTER;
	if (json_array_size(json_get(candidate, "events")))
		kind = ADVICE_TRACE;
	else if (basis_in(candidate, "basis") == ADVICE_GUESS)
		kind = ADVICE_GUESS;
	json_object_set_new(x, "hint_kind", json_string(basis_names[kind]));
	json_object_set(x, "hint_events", json_get(candidate, "events"));
}

static void update_slip(json_t *x)
{
	json_t *shown = choice_of(x);
	if (!json_get(shown, "kind"))
		shown = find_candidate(x, ADVICE_MISTAKE, ADVICE_MISTAKE);
	if (!json_get(shown, "kind"))
		shown = find_candidate(x, ADVICE_NOTE, ADVICE_NOTE);
	json_object_del(x, "slip");
	if (json_get(shown, "kind"))
		json_object_set(x, "slip", shown);
}

void advice_offer(json_t *x, char **hint, struct advice a)
{
	if (!a.text && !a.question)
		return;
	if (!json_get(x, "advice"))
		json_object_set_new(x, "advice", json_array());
	json_t *all = json_get(x, "advice"), *candidate = candidate_of(a);
	insert_at_rank(all, candidate);
	if (strongest_hint(all) == candidate) {
		free(*hint);
		*hint = whole_text(a);
		describe_hint(x, candidate);
	}
	update_slip(x);
}

void advice_withhold_guess(json_t *x)
{
	json_object_set_new(find_candidate(x, ADVICE_GUESS, ADVICE_GUESS), "withheld", json_true());
}

/* --- showing the choice --- */

/* Releases before 0.7.0 stored only a slip and a hint. */
enum advice_basis advice_basis_of(const json_t *x)
{
	return choice_of(x) ? basis_in(choice_of(x), "basis") : basis_in(x, "hint_kind");
}

const json_t *advice_events(const json_t *x)
{
	return choice_of(x) ? json_get(choice_of(x), "events") : json_get(x, "hint_events");
}

/* A diagnosis accounts for a stall. */
const json_t *advice_note(const json_t *x)
{
	enum advice_basis weakest = advice_basis_of(x) >= ADVICE_TRACE ? ADVICE_MISTAKE : ADVICE_STALL;
	return json_get(x, "advice") ? find_candidate(x, weakest, ADVICE_MISTAKE) : json_get(x, "slip");
}

const char *advice_certain_slip(const json_t *x)
{
	return json_get(choice_of(x), "kind") ? json_text(choice_of(x), "text") : "";
}

static bool shows_guess(const json_t *x)
{
	return advice_basis_of(x) == ADVICE_GUESS && !json_get(choice_of(x), "withheld");
}

const char *advice_causes(const json_t *x)
{
	if (advice_basis_of(x) == ADVICE_GUESS)
		return json_text(choice_of(x), "text");
	const char *questions = advice_first_question(json_text(choice_of(x), "text")).start; /* without the diagnosis */
	return questions && json_get(choice_of(x), "further") ? questions : "";
}

const char *advice_further(const json_t *x)
{
	return json_get(choice_of(x), "withheld") ? "" : json_text(choice_of(x), "further");
}

bool advice_omits_causes(const json_t *x)
{
	return *(shows_guess(x) ? advice_further(x) : advice_causes(x));
}

static void print_events(struct buf *b, const json_t *events)
{
	size_t n = json_array_size(events);
	if (!n)
		return;
	buf_str(b, n == 1 ? " (event " : " (events ");
	for (size_t i = 0; i < n; i++)
		buf_printf(b, "%s%lld", i ? ", " : "", (long long)json_integer_value(json_array_get(events, i)));
	buf_char(b, ')');
}

void advice_each(const json_t *x, const char *hint, const json_t *events,
	void (*add)(void *ctx, const char *label, const char *text), void *ctx)
{
	const json_t *choice = choice_of(x);
	enum advice_basis basis = advice_basis_of(x);
	const char *question = json_text(choice, "question");
	hint = hint ? hint : "";
	const char *fact = *question ? json_text(choice, "fact") : json_get_string(choice, "text", hint);
	if (is_diagnosis(basis) && *fact) {
		struct buf b = BUF_EMPTY;
		buf_str(&b, fact);
		print_events(&b, events);
		buf_printf(&b, "%s%s", *question ? ". " : "", question);
		add(ctx, "diagnosis", buf_cstr(&b));
		buf_done(&b);
	}
	if (is_diagnosis(basis) && !*fact && *question)
		add(ctx, CAUSES_LABEL, question);
	else if (shows_guess(x) && *hint)
		add(ctx, CAUSES_LABEL, *question && strstr(hint, question) ? question : hint);
	else if (!is_diagnosis(basis) && basis != ADVICE_GUESS && *hint)
		add(ctx, "next", hint);
	const json_t *notes[] = { advice_note(x), find_candidate(x, ADVICE_NOTE, ADVICE_NOTE) };
	for (size_t i = 0; i < ARRAY_LEN(notes); i++)
		if (notes[i])
			add(ctx, "note", json_text(notes[i], "text"));
	code_findings_each(x, CODE_LAST, add, ctx);
}
