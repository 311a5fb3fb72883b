#include "demo.h"

#include "base/buf_take.h"
#include "scenario/run_command.h"

static const char *expanded(const struct scenario *s, const char *text, const struct variables *v, struct arena *arena)
{
	struct buf b = BUF_EMPTY;
	variables_expand(&b, v, &s->lanes, text);
	return buf_take(arena, &b).s;
}

/* A reply belongs to the first claim after it. */
static void add_claim(struct script_finding *f, const char *text, bool is_wrong, struct demo_facts *facts,
	struct arena *arena)
{
	struct slice says = slice_of(text), who = line_take_word(&says);
	if (!f->subject)
		f->claims_n = 0;
	if (f->claims_n < FINDING_CLAIMS_MAX)
		f->claims[f->claims_n++] = (struct script_claim){ .who = arena_copy(arena, who).s, .says = says.s,
			.request = facts->answered_request, .is_wrong = is_wrong };
	facts->answered_request = 0;
}

void marks_reach(struct demo_marks *m, const struct scenario *s, size_t step, size_t action, struct demo_facts *facts,
	const struct variables *variables, struct arena *arena)
{
	for (; m->next < s->marks_n; m->next++) {
		const struct scenario_mark *mark = &s->marks[m->next];
		if (mark->step > step || (mark->step == step && mark->action > action))
			return;
		const char *text = mark->step == step && mark->text ? expanded(s, mark->text, variables, arena) : NULL;
		if (text && mark->kind != MARK_SUBJECT)
			add_claim(&m->finding, text, mark->kind == MARK_WRONG, facts, arena);
		else
			m->finding = (struct script_finding){ .subject = text };
	}
}
