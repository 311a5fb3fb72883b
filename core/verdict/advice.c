#include "advice.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "compare.h"
#include "text.h"

enum { SLIP_COLUMNS = 320 };

#define COMMON_CAUSE "common cause, not a finding"

static const char *const basis_names[] = {
	[ADVICE_NOTE] = "note", [ADVICE_POINTER] = "next step",
	[ADVICE_GUESS] = "common cause", [ADVICE_STALL] = "stall", [ADVICE_TRACE] = "diagnosis",
	[ADVICE_MISTAKE] = "mistake", [ADVICE_DROP] = "dropped", [ADVICE_WARNING] = "warning", [ADVICE_FIRST] = "first",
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
	return basis >= ADVICE_STALL && basis <= ADVICE_WARNING;
}

/* The first candidate with this basis; or NULL. */
static json_t *find_candidate(const json_t *x, enum advice_basis basis)
{
	const json_t *all = json_get(x, "advice");
	for (size_t i = 0; i < json_array_size(all); i++)
		if (basis_in(json_array_get(all, i), "basis") == basis)
			return json_array_get(all, i);
	return NULL;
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
	json_t *events = json_array();
	for (size_t i = 0; i < ADVICE_EVENTS_MAX; i++)
		if (a.events[i])
			json_array_append_new(events, json_integer((json_int_t)a.events[i]));
	bool lacks_events = is_diagnosis(a.basis) && !json_array_size(events);
	size_t columns = a.slip ? SLIP_COLUMNS : SIZE_MAX;
	char *text = whole_text(a);
	json_t *candidate = json_pack("{s:s, s:o, s:o, s:s*, s:o*, s:o*, s:o*}",
		"basis", basis_names[lacks_events ? ADVICE_NOTE : a.basis], "text", safe_string(text, columns),
		"events", events, "kind", a.slip, "fact", safe_string(a.text, columns),
		"question", safe_string(a.question, columns), "further", safe_string(a.further, columns));
	free(text);
	return candidate;
}

static bool can_be_hint(const json_t *candidate)
{
	enum advice_basis basis = basis_in(candidate, "basis");
	return !json_get(candidate, "kind") && basis >= ADVICE_POINTER && basis != ADVICE_STALL;
}

/* After all candidates that are at least as strong, so that the earlier offer wins a tie. */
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
		if (can_be_hint(json_array_get(all, i)))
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

/* A programming mistake is shown if it is the strongest candidate, or else as the note. */
static void update_slip(json_t *x)
{
	json_t *shown = json_array_get(json_get(x, "advice"), 0);
	if (!json_get(shown, "kind"))
		shown = find_candidate(x, ADVICE_NOTE);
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
	json_object_set_new(find_candidate(x, ADVICE_GUESS), "withheld", json_true());
}

/* --- showing the choice --- */

/* An earlier release stored only a slip and a hint. */
enum advice_basis advice_basis_of(const json_t *x)
{
	if (json_get(x, "advice"))
		return basis_in(json_array_get(json_get(x, "advice"), 0), "basis");
	return json_get(x, "slip") ? ADVICE_MISTAKE : basis_in(x, "hint_kind");
}

static const json_t *choice_of(const json_t *x)
{
	return json_get(x, "advice") ? json_array_get(json_get(x, "advice"), 0) : json_get(x, "slip");
}

const json_t *advice_events(const json_t *x)
{
	return choice_of(x) ? json_get(choice_of(x), "events") : json_get(x, "hint_events");
}

/* Whether the check's own question is in the verdict. A diagnosis says more than a common cause can. */
static bool shows_guess(const json_t *x)
{
	return advice_basis_of(x) == ADVICE_GUESS && !json_get(choice_of(x), "withheld");
}

const char *advice_causes(const json_t *x)
{
	if (advice_basis_of(x) <= ADVICE_STALL)
		return json_text(find_candidate(x, ADVICE_GUESS), "text");
	const char *questions = advice_first_question(json_text(choice_of(x), "text")).start; /* without the diagnosis */
	return questions && json_get(choice_of(x), "further") ? questions : "";
}

const char *advice_further(const json_t *x)
{
	return shows_guess(x) || advice_basis_of(x) > ADVICE_STALL ? json_text(choice_of(x), "further") : "";
}

bool advice_omits_causes(const json_t *x)
{
	return *(shows_guess(x) ? advice_further(x) : advice_causes(x));
}

/* Runs of earlier releases do not separate the fact from the question. */
static void print_diagnosis(struct buf *b, const json_t *choice, const char *hint, const json_t *events)
{
	if (json_get(choice, "fact") || json_get(choice, "question"))
		buf_str(b, json_text(choice, "fact"));
	else
		buf_str(b, json_get_string(choice, "text", hint));
	size_t n = json_array_size(events);
	if (!b->n || !n)
		return;
	buf_str(b, n == 1 ? " (event " : " (events ");
	for (size_t i = 0; i < n; i++)
		buf_printf(b, "%s%lld", i ? ", " : "", (long long)json_integer_value(json_array_get(events, i)));
	buf_char(b, ')');
}

/* For a sentence that follows a label or a colon. An acronym keeps its case. */
static void print_in_lower_case(struct buf *b, const char *sentence)
{
	size_t first = b->n;
	buf_str(b, sentence);
	if (*sentence && islower((unsigned char)sentence[1]))
		b->s[first] = (char)tolower((unsigned char)*sentence);
}

/* Such a question only says where to look, and names no cause. */
static bool is_open_question(const char *question)
{
	static const char *const openings[] = { "what ", "which ", "why ", "where ", "who ", "how ", "when did ",
		"when should ", "follow " };
	for (size_t i = 0; question && i < ARRAY_LEN(openings); i++)
		if (strncasecmp(question, openings[i], strlen(openings[i])) == 0)
			return true;
	return false;
}

/* The sentences before the question are what the check knows, so the label goes between the two. */
static void print_guess(struct buf *b, const char *guess)
{
	const char *question = advice_first_question(guess).start;
	if (!question) {
		buf_printf(b, "%s (a " COMMON_CAUSE ")", guess);
		return;
	}
	buf_add(b, guess, (size_t)(question - guess));
	buf_printf(b, "%s " COMMON_CAUSE ": ", b->n ? "A" : "a");
	print_in_lower_case(b, question);
}

/* Prints the advice that is not a fact, if there is any, and returns its label. */
static const char *print_suggestion(struct buf *b, const json_t *x, const char *hint)
{
	const char *question = json_text(choice_of(x), "question");
	if (is_diagnosis(advice_basis_of(x))) {
		print_in_lower_case(b, question);
		return "question";
	}
	if (advice_basis_of(x) != ADVICE_GUESS) {
		buf_str(b, hint);
		return "next";
	}
	if (!*hint || !shows_guess(x))
		return NULL;
	if (!*question || !strstr(hint, question)) /* it asks nothing, or an earlier release stored it */
		question = hint;
	if (is_open_question(advice_first_question(question).start)) {
		buf_str(b, question);
		return "question";
	}
	print_guess(b, question);
	return "guess";
}

void advice_each(const json_t *x, const char *hint, const json_t *events,
	void (*add)(void *ctx, const char *label, const char *text), void *ctx)
{
	struct buf diagnosis = BUF_EMPTY, suggestion = BUF_EMPTY;
	const json_t *note = find_candidate(x, ADVICE_NOTE);
	hint = hint ? hint : "";
	if (is_diagnosis(advice_basis_of(x)))
		print_diagnosis(&diagnosis, choice_of(x), hint, events);
	const char *label = print_suggestion(&suggestion, x, hint);
	if (diagnosis.n)
		add(ctx, "diagnosis", buf_cstr(&diagnosis));
	if (note)
		add(ctx, "note", json_text(note, "text"));
	if (suggestion.n)
		add(ctx, label, buf_cstr(&suggestion));
	buf_done(&diagnosis);
	buf_done(&suggestion);
}
