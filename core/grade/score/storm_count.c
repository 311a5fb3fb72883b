#include "storm_count.h"

#include <stdio.h>
#include <stdlib.h>

#include "rubric.h"
#include "scenario_test.h"

enum { STORMS_PER_SEED = 7 };
/* These values are stored. A positive one is a number of runs. */
enum { LAB_DEFAULT = 0, PER_SEED_ONLY = -1 /* the grading was begun by dlab 0.2.0 */ };

static int64_t wanted(const struct grading *g, const struct lab *lab, int64_t asked)
{
	return asked ? asked : rubric_storms(g->rubric, lab->id);
}

int storm_count_begin(struct grading *g, struct gradebook *book, int64_t asked, struct err *e)
{
	int rc = 0;
	g->storms = json_object();
	for (const struct lab *const *lab = g->labs; *lab && rc == 0; lab++) {
		char *key = xasprintf("storms %s", (*lab)->id);
		int64_t storms = gradebook_has_graded(book, (*lab)->id) ? PER_SEED_ONLY : wanted(g, *lab, asked);
		struct buf text = BUF_EMPTY;
		buf_printf(&text, "%lld", (long long)storms);
		rc = gradebook_keep(book, key, &text, e);
		json_object_set_new(g->storms, (*lab)->id, json_integer(strtoll(buf_cstr(&text), NULL, 10)));
		buf_done(&text);
		free(key);
	}
	return rc;
}

static struct run_count count_storms(const struct grading *g, const struct test *t, int64_t setting)
{
	int64_t always = g->box == BOX_DOCKER ? g->seeds : STORMS_PER_SEED * g->seeds;
	if (setting > 0)
		return (struct run_count){ setting < always ? setting : always, setting };
	return (struct run_count){ always, setting == LAB_DEFAULT && t->storms > always ? t->storms : always };
}

struct run_count run_count_of(const struct grading *g, const struct lab *lab, const struct test *t)
{
	if (t->storms && !scenario_of_test(t))
		return count_storms(g, t, json_get_int(g->storms, lab->id, LAB_DEFAULT));
	int64_t runs = t->storms > g->seeds && g->box != BOX_DOCKER ? t->storms : g->seeds;
	return (struct run_count){ runs, runs };
}

void storm_count_explain(const struct grading *g, int64_t asked)
{
	for (const struct lab *const *lab = g->labs; *lab; lab++) {
		const struct test *t = (*lab)->tests;
		while (t->id && (!t->storms || scenario_of_test(t)))
			t++;
		int64_t kept = t->id ? run_count_of(g, *lab, t).most : 0;
		if (t->id && kept != count_storms(g, t, wanted(g, *lab, asked)).most)
			printf("Continuing with %lld storms for %s, as in the first run. To change that, use a new --out.\n",
				(long long)kept, (*lab)->id);
	}
}
