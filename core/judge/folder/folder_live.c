/* folder_live.c - the live checks of a lab from lab.txt: one for each part's built-in checker, and one for its grader
 * program. A node must pass all parts, so a part is checked whenever the run has the settings of one of its tests. */
#include "judge/lab/calls.h"
#include "judge/lab/query.h"
#include "judge/play/kit.h"
#include "judge/play/live/model_bounds.h"
#include "judge/play/scene.h"
#include "folder_lab.h"
#include "grader_program.h"
#include "lab_file.h"
#include "named_workloads.h"

#define SCHEDULED_FAULTS (FAULT_BIT(FAULT_CUT) | FAULT_BIT(FAULT_LOSS) | FAULT_BIT(FAULT_DUPLICATE) | \
	FAULT_BIT(FAULT_KILL) | FAULT_BIT(FAULT_PAUSE))

/* --- which parts apply --- */

/* How many settings the test and the run disagree on. */
static size_t distance_to(struct play *p, const struct test *t)
{
	const json_t *config = t->config ? play_json(p, slice_of(t->config)) : NULL;
	const json_t *of_run = play_test(p)->config ? play_json(p, slice_of(play_test(p)->config)) : NULL;
	size_t distance = json_object_size(config) + json_object_size(of_run);
	const char *name;
	json_t *value;
	json_object_foreach((json_t *)(uintptr_t)config, name, value)
		distance -= (size_t)(json_get(of_run, name) != NULL) + (size_t)json_equal(value, json_get(of_run, name));
	return distance;
}

/* What one node promises need not hold for several. */
static bool fits_cluster(struct play *p, const struct test *t)
{
	return t->swarm.max_nodes > 1 || play_nodes(p) == 1;
}

/* The part's first test that is as near to the run's settings as any; or NULL. */
static const struct test *nearest_test(struct play *p, const struct folder_part *part)
{
	const struct test *tests = folder_lab_of(play_lab(p))->tests;
	size_t least = SIZE_MAX;
	for (const struct test *t = tests; t->id; t++)
		if (distance_to(p, t) < least)
			least = distance_to(p, t);
	for (const struct test *t = tests; t->id; t++)
		if (t->part == &part->part && fits_cluster(p, t) && distance_to(p, t) == least)
			return t;
	return NULL;
}

static bool checks_the_same(const struct folder_part *a, const struct folder_part *b)
{
	return a->checker == b->checker && slice_eq(slice_of(a->isolation), slice_of(b->isolation));
}

static bool checker_applies(struct play *p)
{
	const struct folder_part *part = folder_part_of(p);
	for (const struct folder_part *earlier = folder_lab_of(play_lab(p))->parts; earlier < part; earlier++)
		if (checks_the_same(earlier, part) && nearest_test(p, earlier))
			return false;
	return nearest_test(p, part) != NULL;
}

static bool grader_applies(struct play *p)
{
	return nearest_test(p, folder_part_of(p)) != NULL;
}

/* --- the checks --- */

/* A request of another part may change what this part's requests return. */
static void take_request(struct play *p, struct op *op)
{
	const struct folder_part *part = folder_part_of(p);
	const struct lab of_checker = { .calls = part->checker->calls };
	if (call_asked(&of_checker, slice_of(op->f))) {
		if (part->checker->live.request)
			part->checker->live.request(p, op);
		return;
	}
	if (part->workload && !part->checker->live.with_old_data)
		live_exclude_in_doubt(p, op, play_text(p, "the checker does not know what a %s request changes", op->f));
	else
		live_exclude(p, op, NULL);
}

static void skip_grader(struct play *p)
{
	if (!folder_part_of(p)->grader_checks_live)
		play_unknown(p, "its grader program judges only finished tests, unless the part has `live: yes`");
}

static void ask_grader(struct play *p)
{
	grader_check_live(p, nearest_test(p, folder_part_of(p))->id);
}

static const char *find_untested_target(struct play *p)
{
	lane_set untested = lanes_all_nodes(play_lanes(p));
	for (const struct test *t = folder_lab_of(play_lab(p))->tests; t->id; t++)
		if (checks_the_same((const struct folder_part *)(const void *)t->part, folder_part_of(p)))
			untested &= t->day.node < 0 ? 0 : ~lane_bit(t->day.node);
	FOR_OPS(op, p, NULL)
		if (op_counts(op) && (op->node < 0 ? untested : untested & lane_bit(op->node)) && op->status != OP_FAILED)
			return play_text(p, "the lab's tests send these requests only to %s",
				say_nodes(p, lanes_all_nodes(play_lanes(p)) & ~untested));
	return NULL;
}

/* The fault model is that of the storm, with whatever the other tests inject. */
static void add_assumptions(struct live_check *check, const struct folder_lab *f)
{
	unsigned assumes = SCHEDULED_FAULTS | ASSUMES_NO_MANUAL_TIMERS | ASSUMES_CLOCKS;
	for (const struct test *t = f->tests; t->id; t++) {
		check->tolerates |= schedule_fault_kinds(t, f->lab.node_names);
		check->tolerates |= t->disk & POWER_LOSS ? FAULT_BIT(FAULT_POWERLOSS) : 0;
		assumes &= t->storms ? ~SCHEDULED_FAULTS : ~0u;
	}
	check->assumes |= assumes & ~check->tolerates;
	check->broken_assumption = find_untested_target;
}

static struct live_check check_of_checker(const struct folder_part *part)
{
	const struct named_workload *w = part->checker;
	struct live_check check = w->live;
	check.rules = part->isolation ? part->isolation : check.rules;
	check.part = part->part.id;
	check.applies = checker_applies;
	check.request = take_request;
	check.begin = w->part.begin;
	check.judge = check.judge ? check.judge : w->part.judge;
	return check;
}

void folder_live_wire(struct folder_lab *f)
{
	struct live_check *end = f->live;
	for (const struct folder_part *part = f->parts; part < f->parts + f->parts_n; part++) {
		if (part->checker)
			*end++ = check_of_checker(part);
		if (part->grader_checks)
			*end++ = (struct live_check){ arena_printf(&f->arena, "the rules of the part \"%s\"", part->part.id),
				.part = part->part.id, .applies = grader_applies, .begin = skip_grader, .judge = ask_grader };
		if (part->checker || part->grader_checks_live)
			f->lab.live = f->live;
	}
	for (struct live_check *check = f->live; check < end; check++)
		add_assumptions(check, f);
}
