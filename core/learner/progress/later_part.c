#include "later_part.h"

#include "learner/lessons/lesson_rules.h"
#include "learner/lessons/lesson_view.h"
#include "trace/finding_data.h"
#include "road.h"

/* NULL if every test has passed. */
static const struct test *current_test(const struct workspace *w, const struct lab *lab)
{
	struct progress *progress = progress_look(w->state, &(struct err){ "" });
	struct road road = { 0 };
	bool has_more = road_find_in(&road, lab, progress);
	if (progress)
		progress_close(progress);
	return has_more ? road.test : NULL;
}

static bool is_of_part(const struct test *t, struct slice id)
{
	return t->part && t->part->id && slice_is(id, t->part->id);
}

/* Whether the part's first test comes after the current one. */
static bool is_ahead(const struct lab *lab, const struct test *current, struct slice part)
{
	const struct test *t = lab->tests;
	while (t->id && !is_of_part(t, part))
		t++;
	return t->id && t > current;
}

static void add_part(json_t *violation, const struct lab *lab, const struct test *current)
{
	struct buf source = BUF_EMPTY;
	struct lesson_rule rule = { 0 };
	int number = finding_data_of(json_get(violation, "explanation"), NULL).lesson_rule;
	if (number && lesson_source(lab, &(struct lesson_view){ 0 }, &source, &(struct err){ "" }) == 0)
		lesson_rule_find(buf_as_slice(&source), number, &rule);
	struct slice part = is_ahead(lab, current, rule.part) ? rule.part : slice_of(json_text(violation, "restart_part"));
	if (is_ahead(lab, current, part))
		json_object_set_new(violation, "later_part", json_stringn(part.s, part.n));
	buf_done(&source);
}

void later_part_add(json_t *violation, const char *lab_id, char *const *argv)
{
	const struct lab *lab = catalogue_lab(lab_id);
	struct workspace w;
	if (!lab || workspace_open(&w, &(struct err){ "" }) != 0)
		return;
	const struct test *current = workspace_has_command(&w, lab_id, argv) ? current_test(&w, lab) : NULL;
	if (current)
		add_part(violation, lab, current);
	workspace_close(&w);
}
