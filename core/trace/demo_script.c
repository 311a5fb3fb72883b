#include "demo_script.h"

#include <stdlib.h>

#include "base/json.h"

/* 200 words a minute, after a moment to find the new caption. */
enum { READING_START_MS = 1500, WORD_MS = 300, THINKING_MS = 2000 };

static const char *copy(struct demo_script *s, const char *text)
{
	return arena_copy(&s->arena, slice_of(text ? text : "")).s;
}

void script_init(struct demo_script *s, const char *title, const char *summary, double speed)
{
	*s = (struct demo_script){ .speed = speed };
	arena_init(&s->arena);
	s->title = copy(s, title);
	s->summary = copy(s, summary);
}

void script_done(struct demo_script *s)
{
	arena_done(&s->arena);
	*s = (struct demo_script){ 0 };
}

static struct script_finding copy_finding(struct demo_script *s, struct script_finding f)
{
	f.subject = f.subject ? copy(s, f.subject) : NULL;
	for (struct script_claim *claim = f.claims; claim < f.claims + f.claims_n; claim++) {
		claim->who = copy(s, claim->who);
		claim->says = copy(s, claim->says);
	}
	return f;
}

void script_set_step(struct demo_script *s, size_t index, const struct script_step *step)
{
	const struct script_step own = { .caption = copy(s, step->caption), .question = copy(s, step->question),
		.note = copy(s, step->note), .view = copy(s, step->view), .messages = copy(s, step->messages),
		.cells = copy(s, step->cells), .timers = copy(s, step->timers), .finding = copy_finding(s, step->finding),
		.sides = copy(s, step->sides), .begin = step->begin };
	s->steps = arena_room(&s->arena, s->steps, index, &s->steps_cap, sizeof *s->steps);
	s->steps[index] = own;
	s->steps_n = index + 1;
	s->end = own.begin;
}

struct script_place script_step_end(const struct demo_script *s, size_t index)
{
	return index + 1 < s->steps_n ? s->steps[index + 1].begin : s->end;
}

bool script_only_concludes(const struct demo_script *s, size_t index)
{
	return index + 1 == s->steps_n && s->end.t_ns == s->steps[index].begin.t_ns;
}

static int count_words(const char *text)
{
	int words = 0;
	for (const char *c = text; *c; c++)
		words += *c != ' ' && (c == text || c[-1] == ' ');
	return words;
}

int script_reading_ms(const char *caption, const char *question)
{
	return READING_START_MS + WORD_MS * (count_words(caption) + count_words(question)) + (*question ? THINKING_MS : 0);
}

/* --- JSON --- */

static json_t *place_to_json(struct script_place p)
{
	return json_pack("{sI sI}", "seq", (json_int_t)p.seq, "t_ns", (json_int_t)p.t_ns);
}

static json_t *claims_to_json(const struct script_finding *f)
{
	json_t *claims = json_array();
	for (const struct script_claim *claim = f->claims; claim < f->claims + f->claims_n; claim++)
		json_array_append_new(claims, json_pack("{ss ss sI sb}", "who", claim->who, "says", claim->says,
			"request", (json_int_t)claim->request, "wrong", claim->is_wrong));
	return claims;
}

char *script_to_json(const struct demo_script *s)
{
	json_t *steps = json_array();
	for (const struct script_step *step = s->steps; step < s->steps + s->steps_n; step++)
		json_array_append_new(steps, json_pack("{ss ss ss ss ss ss ss ss ss* so so}", "caption", step->caption,
			"question", step->question, "note", step->note, "view", step->view, "messages", step->messages,
			"cells", step->cells, "timers", step->timers, "sides", step->sides, "subject", step->finding.subject,
			"claims", claims_to_json(&step->finding), "begin", place_to_json(step->begin)));
	json_t *all = json_pack("{ss ss sf so so}", "title", s->title, "summary", s->summary, "speed", s->speed,
		"steps", steps, "end", place_to_json(s->end));
	struct buf text = BUF_EMPTY;
	if (all)
		json_print(&text, all);
	char *json = xstrdup(buf_cstr(&text));
	buf_done(&text);
	json_decref(all);
	return json;
}

/* False unless the place is valid, and not before `earlier`. */
static bool place_from_json(const json_t *j, struct script_place earlier, struct script_place *out)
{
	int64_t seq = json_get_int(j, "seq", -1), t_ns = json_get_int(j, "t_ns", -1);
	*out = (struct script_place){ (uint64_t)seq, t_ns };
	return seq >= 0 && out->seq >= earlier.seq && t_ns >= earlier.t_ns && t_ns < INT64_MAX / 2;
}

static struct script_finding finding_from_json(const json_t *step)
{
	struct script_finding f = { .subject = json_get_string(step, "subject", NULL) };
	const json_t *claims = json_get(step, "claims");
	for (; f.claims_n < json_array_size(claims) && f.claims_n < FINDING_CLAIMS_MAX; f.claims_n++) {
		const json_t *claim = json_array_get(claims, f.claims_n);
		f.claims[f.claims_n] = (struct script_claim){ .who = json_get_string(claim, "who", "?"),
			.says = json_get_string(claim, "says", ""), .request = (uint64_t)json_get_int(claim, "request", 0),
			.is_wrong = json_is_true(json_get(claim, "wrong")) };
	}
	return f;
}

static bool steps_from_json(struct demo_script *s, const json_t *all)
{
	const json_t *steps = json_get(all, "steps");
	for (size_t i = 0; i < json_array_size(steps); i++) {
		const json_t *j = json_array_get(steps, i);
		struct script_step step = { .caption = json_get_string(j, "caption", NULL),
			.question = json_get_string(j, "question", ""), .note = json_get_string(j, "note", ""),
			.view = json_get_string(j, "view", ""), .messages = json_get_string(j, "messages", ""),
			.cells = json_get_string(j, "cells", ""), .timers = json_get_string(j, "timers", ""),
			.sides = json_text(j, "sides"), .finding = finding_from_json(j) };
		if (!step.caption || !place_from_json(json_get(j, "begin"), s->end, &step.begin))
			return false;
		script_set_step(s, i, &step);
	}
	return s->steps_n > 0 && place_from_json(json_get(all, "end"), s->end, &s->end);
}

int script_from_json(struct demo_script *s, const char *json, struct err *e)
{
	struct err ignored;
	json_t *all = json_read(slice_of(json), &ignored);
	script_init(s, json_get_string(all, "title", ""), json_get_string(all, "summary", ""),
		json_number_value(json_get(all, "speed")));
	bool valid = s->speed > 0 && s->speed <= 1e6 && steps_from_json(s, all);
	json_decref(all);
	return valid ? 0 : err_set(e, *json ? "the demo's captions in this run file are damaged" :
		"this is not a demo's run");
}
