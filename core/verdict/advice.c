#include "advice.h"

#include <ctype.h>
#include <stdlib.h>

#include "compare.h"
#include "text.h"

enum { SLIP_COLUMNS = 320 };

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

/* The first candidate that is only a note; or NULL. */
static json_t *note_in(const json_t *all)
{
	for (size_t i = 0; i < json_array_size(all); i++)
		if (basis_in(json_array_get(all, i), "basis") == ADVICE_NOTE)
			return json_array_get(all, i);
	return NULL;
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
	bool lacks_events = a.basis > ADVICE_GUESS && a.basis < ADVICE_FIRST && !json_array_size(events);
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

void advice_offer(json_t *x, char **hint, struct advice a)
{
	if (!a.text && !a.question)
		return;
	if (!json_get(x, "advice"))
		json_object_set_new(x, "advice", json_array());
	json_t *all = json_get(x, "advice"), *candidate = candidate_of(a), *events = json_get(candidate, "events");
	bool is_hint = can_be_hint(candidate);
	enum advice_basis basis = basis_in(candidate, "basis");
	size_t at = 0;
	for (; at < json_array_size(all) && basis_in(json_array_get(all, at), "basis") >= basis; at++)
		is_hint &= !can_be_hint(json_array_get(all, at));
	json_array_insert_new(all, at, candidate);
	if (is_hint) {
		enum advice_basis kind = a.basis == ADVICE_GUESS ? ADVICE_GUESS : ADVICE_POINTER;
		free(*hint);
		*hint = whole_text(a);
		json_object_set_new(x, "hint_kind", json_string(basis_names[json_array_size(events) ? ADVICE_TRACE : kind]));
		json_object_set(x, "hint_events", events);
	}
	json_t *top = json_array_get(all, 0), *slip = json_get(top, "kind") ? top : note_in(all);
	json_object_del(x, "slip");
	if (json_get(slip, "kind"))
		json_object_set(x, "slip", slip);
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

/* The candidate whose question is shown: the choice, or the check's guess after a stall. Or NULL. */
static const json_t *asker_of(const json_t *x)
{
	if (advice_basis_of(x) != ADVICE_STALL)
		return choice_of(x);
	const json_t *next = json_array_get(json_get(x, "advice"), 1);
	return basis_in(next, "basis") == ADVICE_GUESS ? next : NULL;
}

const char *advice_further(const json_t *x)
{
	return json_get_string(asker_of(x), "further", "");
}

const char *advice_all_questions(const json_t *x)
{
	return *advice_further(x) ? json_get_string(asker_of(x), "text", "") : "";
}

void advice_each(const json_t *x, const char *hint, const json_t *events,
	void (*add)(void *ctx, const char *label, const char *text), void *ctx)
{
	enum advice_basis basis = advice_basis_of(x);
	const char *text = hint ? hint : "", *question = json_get_string(asker_of(x), "question", text);
	const char *rest = strstr(text, question) ? question : text;
	struct buf b = BUF_EMPTY;
	if (basis > ADVICE_GUESS && basis < ADVICE_FIRST) {
		const json_t *choice = choice_of(x);
		const char *unsplit = json_get(choice, "question") ? "" : json_get_string(choice, "text", text);
		size_t n = json_array_size(events);
		buf_str(&b, json_get_string(choice, "fact", unsplit));
		for (size_t i = 0; b.n && i < n; i++)
			buf_printf(&b, "%s%lld%s", i ? ", " : n > 1 ? " (events " : " (event ",
				(long long)json_integer_value(json_array_get(events, i)), i + 1 == n ? ")" : "");
		if (b.n)
			add(ctx, "diagnosis", buf_cstr(&b));
		if (basis != ADVICE_STALL || !asker_of(x))
			rest = json_get_string(choice, "question", "");
	}
	const json_t *note = note_in(json_get(x, "advice"));
	if (note)
		add(ctx, "note", json_get_string(note, "text", ""));
	b.n = 0;
	buf_str(&b, rest);
	if (!starts_with(text, rest) && b.n > 1 && islower((unsigned char)b.s[1]))
		b.s[0] = (char)tolower((unsigned char)b.s[0]);
	if (b.n)
		add(ctx, basis >= ADVICE_GUESS && basis < ADVICE_FIRST ? "guess" : "next", buf_cstr(&b));
	buf_done(&b);
}
