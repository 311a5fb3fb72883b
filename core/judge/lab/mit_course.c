#include "mit_course.h"

#include "base/compare.h"
#include "verdict/mit_words.h"
#include "registry.h"

enum { MIT_TESTS_MAX = 64 };

static struct {
	struct lab lab;
	struct test tests[MIT_TESTS_MAX], storm_variants[2];
} mit_view;

/* The first test is a step of dlab's lesson, the budgets are dlab's own, and the shim answers malformed requests. */
static bool course_has_test(const struct test *t)
{
	static const char *const omitted[] = { "elect-stand", "log-backup", "log-messages", "log-bytes", "member-",
		"garbage" };
	for (size_t i = 0; i < ARRAY_LEN(omitted); i++)
		if (starts_with(t->id, omitted[i]))
			return false;
	return true;
}

void mit_course_follow(void)
{
	const struct lab *raft = registry_find("raft");
	struct test *next = mit_view.tests;
	for (const struct test *t = raft->tests; t->id; t++) {
		if (!course_has_test(t))
			continue;
		assert(next + 1 < mit_view.tests + MIT_TESTS_MAX);
		*next = *t;
		if (t->swarm.variants) { /* only the first has fixed members */
			mit_view.storm_variants[0] = t->swarm.variants[0];
			next->swarm.variants = mit_view.storm_variants;
		}
		next++;
	}
	mit_view.lab = *raft;
	mit_view.lab.tests = mit_view.tests;
	mit_view.lab.sim_note = "MIT 6.5840: -t 3A to -t 3D select its parts. See `dlab guide mit`.";
	mit_words_enable();
	registry_replace(&mit_view.lab);
	registry_set_listed((const struct lab *const[]){ &mit_view.lab, NULL });
}

bool mit_course_is_other_lab(const char *name)
{
	static const char *const folders[] = { "kvraft", "kvsrv", "rsm", "shardkv", "shardctrler", "mr" };
	for (size_t i = 0; i < ARRAY_LEN(folders); i++)
		if (mit_course_is_followed() && slice_is((struct slice){ name, strcspn(name, "1/") }, folders[i]))
			return true;
	return false;
}

bool mit_course_is_followed(void)
{
	return mit_view.lab.id != NULL;
}
