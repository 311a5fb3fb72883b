/* closed_steps.c - which steps the lesson screen shows. An opened step is remembered with the hints, so `dlab reset`
 * closes it again. */
#include <stdlib.h>

#include "base/compare.h"
#include "judge/lab/registry.h"
#include "learner/lessons/guide.h"
#include "learner/progress/hint_topic.h"
#include "lesson.h"

enum { FIRST_CLOSED_STAGE = 3 };

void lesson_read_opened(struct lesson *l)
{
	json_t *memory = hint_memory_read(&l->study.w), *of_lab = json_object_get(memory, l->lab->id);
	json_decref(l->opened);
	l->opened = json_is_object(of_lab) ? json_incref(of_lab) : json_object();
	l->steps_open = choice_read(&l->study.w).steps_open;
	json_decref(memory);
}

/* Owned by the caller. */
static char *key_of(const struct lesson_step *step)
{
	return xasprintf("step %d of %.*s", step->number, SLICE_ARG(step->part));
}

/* The stage of an instructor's own lab says nothing about its students, and its steps may be the assignment. */
static bool is_open(const struct lesson *l, const struct lesson_step *step)
{
	if (l->steps_open || l->lab->stage < FIRST_CLOSED_STAGE || registry_folder(l->lab->id) || !step->part.n)
		return true;
	char *key = key_of(step);
	bool was_opened = json_get(l->opened, key);
	free(key);
	return was_opened;
}

bool lesson_step_is_open(const struct lesson *l, int step)
{
	return is_open(l, &l->steps.step[step]);
}

int lesson_open_step(struct lesson *l, int step, struct err *e)
{
	if (lesson_step_is_open(l, step))
		return 0;
	char *key = key_of(&l->steps.step[step]);
	json_object_set_new(l->opened, key, json_true());
	int rc = hint_memory_note(&l->study.w, l->lab, key, e);
	free(key);
	return rc;
}

static void add_note(struct lesson *l, struct slice part, int closed)
{
	const struct part *current = l->study.parts[l->study.part];
	buf_printf(&l->shown, "\n%d step%s closed, so that you can try it first. ", closed, closed == 1 ? " is" : "s are");
	if (current && slice_is(part, current->id))
		buf_str(&l->shown, "Press `w` to open your next step, or `W` to keep all steps open.\n\n");
	else
		buf_printf(&l->shown, "`dlab guide %s %.*s` shows all steps.\n\n", l->lab->id, SLICE_ARG(part));
}

static void add_section(struct lesson *l, struct slice section)
{
	struct lesson_steps steps = { .n = 0 };
	const char *at = section.s;
	int closed = 0;
	lesson_steps_split(&steps, section);
	for (const struct lesson_step *step = steps.step; step < steps.step + steps.n; step++) {
		bool is_shown = is_open(l, step);
		const char *end = step->text.s + step->text.n;
		buf_add(&l->shown, at, (size_t)((is_shown ? end : step->text.s) - at));
		buf_str(&l->shown, is_shown ? "" : GUIDE_LIST_BREAK);
		closed += !is_shown;
		at = end;
	}
	if (closed)
		add_note(l, steps.step[0].part, closed);
	buf_add(&l->shown, at, (size_t)(section.s + section.n - at));
}

void lesson_remove_closed_steps(struct lesson *l)
{
	struct slice rest = slice_of(buf_cstr(&l->source));
	const char *start = rest.s;
	l->shown.n = 0;
	for (bool fenced = false; rest.n;) {
		guide_take_line(&rest, &fenced);
		if (!rest.n || (!fenced && slice_starts_with(rest, "## "))) {
			add_section(l, (struct slice){ start, (size_t)(rest.s - start) });
			start = rest.s;
		}
	}
}
