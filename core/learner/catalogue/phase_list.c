#include "phase_list.h"

#include "judge/lab/mark.h"
#include "judge/lab/phase.h"
#include "judge/search/byzantine.h"
#include "trace/phase_log.h"

static const char *needs_text(unsigned needs)
{
	if (needs & EXACT_STEPS)
		return "sim and lockstep";
	if (needs & (EXACT_TIME | NEEDS_WRITE_CRASH | NEEDS_DISK_MODEL))
		return "sim";
	return needs & (EXACT_ORDER | NEEDS_DATA_FOLDERS) ? "sim or proc" : NULL;
}

static void add_phases(json_t *list, const struct test *row, const char *variant)
{
	for (const struct test_phase *phase = row->phases; phase && phase->id; phase++)
		json_array_append_new(list, json_pack("{s:s, s:s, s:s, s:s?, s:b, s:s*}", "id", phase->id,
			"title", phase->title, "kind", "phase", "needs", needs_text(phase->needs),
			"some_seeds", phase->when != NULL, "variant", variant));
}

/* A lab repeats a variant to give it more seeds. */
static bool is_repeated(const struct test *first, const struct test *row)
{
	while (!first->id || strcmp(first->id, row->id) != 0)
		first++;
	return first < row;
}

json_t *phase_list(const struct test *t)
{
	json_t *list = json_array();
	add_phases(list, t, NULL);
	for (const struct test *row = t->swarm.variants; row && row->nodes; row++) {
		if (!row->id || !row->title || is_repeated(t->swarm.variants, row))
			continue;
		json_array_append_new(list, json_pack("{s:s, s:s, s:s, s:s?, s:b}", "id", row->id, "title", row->title,
			"kind", "variant", "needs", treason_is_generated(&row->treason) ? "sim" : NULL, "some_seeds", true));
		add_phases(list, row, row->id);
	}
	return list;
}

json_t *mark_list(const struct test *t)
{
	json_t *list = json_array();
	for (const struct test_mark *mark = t->marks; mark && mark->id; mark++)
		json_array_append_new(list, json_pack("{s:s, s:s, s:s, s:s*}", "id", mark->id, "title", mark->title,
			"kind", "mark", "step", mark->step));
	return list;
}

json_t *marks_and_phases(const struct test *t)
{
	json_t *list = mark_list(t), *phases = phase_list(t);
	json_array_extend(list, phases);
	json_decref(phases);
	return list;
}

const json_t *phase_list_find(const json_t *list, const char *id)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (strcmp(json_get_string(json_array_get(list, i), "id", ""), id) == 0)
			return json_array_get(list, i);
	return NULL;
}

void phase_list_print(struct buf *b, const json_t *list, int indent)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *entry = json_array_get(list, i);
		buf_printf(b, "%*s%s %s", indent + (json_get(entry, "variant") ? 2 : 0), "",
			json_get_string(entry, "kind", ""), phase_label(entry).s);
		if (json_is_string(json_get(entry, "needs")))
			buf_printf(b, " (needs %s)", json_get_string(entry, "needs", ""));
		buf_char(b, '\n');
	}
}
