#include "needs.h"

#include "kit.h"
#include "play.h"

/* Some parts read `script` in their `begin`, as a setting in a notation of their own. */
bool test_row_has_steps(const struct test *t)
{
	return !t->play && t->script && (!t->part || !t->part->begin || scene_looks_like_script(t->script));
}

static bool has_workload_settings(const struct day *d)
{
	return d->clients || d->at_once || d->rate > 0 || d->count || d->ms || d->asks || d->weather || d->garbage ||
		d->answered || d->per_request > 0 || d->per_node_s > 0;
}

struct phase_summary {
	bool in_sequence, in_slot;
	bool workload; /* a phase is day_play */
	bool function; /* a phase in sequence has a `play`, which may call day_play */
	bool empty;
};

static struct phase_summary summarize(const struct test_phase *phase)
{
	struct phase_summary s = { 0 };
	for (; phase && phase->id; phase++) {
		s.in_sequence |= phase->slot == IN_SEQUENCE;
		s.in_slot |= phase->slot != IN_SEQUENCE;
		s.workload |= phase->play == day_play;
		s.function |= phase->slot == IN_SEQUENCE && phase->play;
		s.empty |= !phase->script && !phase->play;
	}
	return s;
}

/* For a row that has phases and no `play`. */
static const char *mistake_in_phases(const struct test *t, struct phase_summary phases)
{
	bool begin_may_run_it = t->part && t->part->begin && phases.function;
	if (t->script && !begin_may_run_it && !phases.workload)
		return "its own .script runs before the workload, and it has none. Make that script a phase";
	if (!phases.in_sequence)
		return "none of its phases runs in sequence. Add a phase with .play = day_play";
	if (!phases.function && phases.in_slot)
		return "a phase with a .slot runs inside the workload. Add a phase with .play = day_play";
	if (!phases.function && has_workload_settings(&t->day))
		return "no phase runs its .day. Add one with .play = day_play";
	return NULL;
}

static const char *mistake_in_workload(const struct test *t)
{
	const struct day *d = &t->day;
	if (!t->part)
		return "a workload needs a .part";
	if (d->asks && !d->asks[0])
		return ".day.asks is empty";
	if ((d->count || d->at_once || d->rate > 0) && !d->asks && !t->part->next)
		return "its clients have no requests. Give the part a .next, or set .day.asks";
	if (t->nodes && d->node == t->nodes) /* a part whose `next` chooses the node may use a value further out */
		return ".day.node is not in the cluster; n1 is 0";
	if (d->answered > 100)
		return ".day.answered is a percentage";
	if ((t->part->is_whole || t->part->poll_ms) && !t->part->poll)
		return "its part has .is_whole or .poll_ms, but no .poll";
	return NULL;
}

const char *test_row_mistake(const struct test *t)
{
	struct phase_summary phases = summarize(t->phases);
	bool is_workload = t->play ? t->play == day_play : !t->phases;
	if (t->needs & EXACT_STEPS) /* a node with threads could never be graded */
		return "EXACT_STEPS belongs in the .needs of a phase";
	if ((t->needs & NEEDS_BITE) && (t->needs & MAY_MISS))
		return "MAY_MISS cancels NEEDS_BITE";
	if (phases.empty)
		return "a phase has neither .script nor .play";
	const char *mistake = t->phases && !t->play ? mistake_in_phases(t, phases) : NULL;
	return mistake || !(is_workload || phases.workload) ? mistake : mistake_in_workload(t);
}

static bool has_begun(const struct play *p, const struct test_phase *phase)
{
	const json_t *begun = json_get(p->result->phase_log, "phases");
	for (size_t i = 0; i < json_array_size(begun); i++)
		if (strcmp(json_get_string(json_array_get(begun, i), "id", ""), phase->id) == 0)
			return true;
	return false;
}

/* A play that has skipped something has given its reason, and one that is being shrunk may end early. */
void test_row_report_unreached(struct play *p)
{
	if (json_get(p->result->phase_log, "skipped") || p->spec->skip.n || p->spec->skip.rest)
		return;
	for (const struct test_phase *phase = p->test->phases; phase && phase->id; phase++)
		if (!phase->when && !has_begun(p, phase))
			play_skip(p, play_text(p, "phase %s (%s)", phase->id, phase->title),
				phase->slot == IN_SEQUENCE ? "the test's play did not call play_phases" : "the test ran no workload");
}
