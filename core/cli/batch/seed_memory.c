#include "seed_memory.h"

#include "build_id.h"
#include "compare.h"
#include "course_view.h"
#include "node_fingerprint.h"

enum { SAVE_EVERY_MS = 1000 };

static uint64_t fingerprint_of(const struct seed_memory *m, enum fingerprint_scope scope)
{
	const char *course_folder = course_followed() ? course_followed()->folder : NULL;
	uint64_t node = node_fingerprint(m->argv, m->cwd, scope), course = 1;
	if (course_folder && !starts_with(course_folder, m->cwd))
		course = node_fingerprint((char *const[]){ m->argv[0], NULL }, course_folder, scope);
	return node && course ? hash_bytes(rng_derive(node, course), build_id(), strlen(build_id())) : 0;
}

void seed_memory_open(struct seed_memory *m)
{
	m->writes = fingerprint_of(m, FINGERPRINT_WRITES);
	m->fingerprint = fingerprint_of(m, FINGERPRINT_FILES);
}

uint64_t seed_memory_fingerprint(struct seed_memory *m)
{
	if (m->fingerprint && fingerprint_of(m, FINGERPRINT_WRITES) != m->writes)
		m->fingerprint = 0;
	return m->fingerprint;
}

static struct progress_row row_of(const struct seed_memory *m, const struct test *t, struct arena *arena)
{
	struct progress_row row;
	bool tried = progress_find(m->progress, m->lab->id, t->id, arena, &row, &(struct err){ "" }) == 1;
	return tried ? row : (struct progress_row){ .last_verdict = "PASS" };
}

static bool lab_has_failure(const struct seed_memory *m, struct arena *arena)
{
	const struct test *t = m->lab->tests;
	while (t->id && strcmp(row_of(m, t, arena).last_verdict, "PASS") == 0)
		t++;
	return t->id;
}

uint64_t seed_plan_seed(const struct seed_plan *plan, const struct test *t, size_t run)
{
	uint64_t index = plan->before.first - 1 + plan->before.n + run;
	return 1 + (t->storms ? index % t->storms : index);
}

/* After a change every seed runs again. Those that never ran come first, so that frequent saves cannot starve them. */
static struct seed_plan plan_rest(const struct test *t, struct passed_seeds known, bool is_current)
{
	struct seed_plan plan = { .before = known };
	if (!is_current || known.n >= t->storms)
		plan.before = (struct passed_seeds){ .first = seed_plan_seed(&plan, t, 0) };
	plan.runs = t->storms - plan.before.n;
	return plan;
}

bool seed_memory_plan(const struct seed_memory *m, const struct test *t, struct seed_plan *plan)
{
	struct arena arena;
	arena_init(&arena);
	struct progress_row row = row_of(m, t, &arena);
	bool is_current = m->fingerprint && row.seeds.fingerprint == m->fingerprint, is_due = true;
	size_t all = t->storms ? t->storms : 1, quick = all < QUICK_STORMS ? all : QUICK_STORMS;
	bool has_quick = !row.seeds.first || (row.seeds.first == 1 && row.seeds.n >= quick);
	*plan = (struct seed_plan){ .before.first = 1, .runs = quick, .quick = quick };
	if (m->mode == TEST_ALL) {
		plan->runs = all;
		if (strcmp(row.last_verdict, "PASS") != 0 && row.last_seed > quick)
			plan->quick = row.last_seed;
	} else if (m->mode == TEST_REST || m->mode == TEST_REST_IDLE) {
		/* Changed code that fails a test is work in progress. */
		is_due = row.being_checked && t->storms && (is_current || !lab_has_failure(m, &arena));
		*plan = plan_rest(t, row.seeds, is_current);
	} else if (m->mode == TEST_QUICK && is_current && has_quick) {
		plan->runs = 0;
	}
	arena_done(&arena);
	return is_due;
}

void seed_memory_note(struct seed_memory *m, const struct test *t, const struct seed_plan *plan, size_t passed,
	bool is_last)
{
	bool begins = plan->quick && passed == plan->quick;
	bool is_due = begins || is_last || clock_ns() - m->saved_ns >= SAVE_EVERY_MS * NS_PER_MS;
	if (!is_due || passed < plan->quick || plan->before.n + passed >= t->storms)
		return;
	struct passed_seeds seeds = { seed_memory_fingerprint(m), plan->before.first, plan->before.n + passed };
	progress_note_seeds(m->progress, m->lab->id, t->id, seeds, begins, &(struct err){ "" }); /* or they run again */
	m->saved_ns = clock_ns();
}
