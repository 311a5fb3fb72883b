#include "lab_tests.h"

#include <stdio.h>
#include <stdlib.h>

#include "grade/intake/records.h"
#include "judge/play/scenario_test.h"
#include "rubric.h"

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
		record_set_int(g->storms, (*lab)->id, strtoll(buf_cstr(&text), NULL, 10));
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

bool test_is_storm(const struct test *t)
{
	return t->storms && !scenario_of_test(t);
}

static int64_t storm_tests_from(const struct test *t)
{
	int64_t n = 0;
	for (; t->id; t++)
		n += test_is_storm(t);
	return n;
}

/* Each later lab has one more share, for its build and its other tests. */
int64_t storm_deadline(const struct grading *g, const struct lab *lab, const struct test *t, int64_t started_ns)
{
	if (!g->storm_time_s || !test_is_storm(t))
		return 0;
	int64_t now_ns = clock_ns(), shares = 1 + storm_tests_from(t + 1);
	bool later = false;
	for (const struct lab *const *other = g->labs; *other; other++) {
		shares += later ? 1 + storm_tests_from((*other)->tests) : 0;
		later |= *other == lab;
	}
	return now_ns + (started_ns + g->storm_time_s * NS_PER_S - now_ns) / shares;
}

/* A batch cannot be interrupted, so it plans for half of the time, in case the machine slows down. */
int64_t storm_next_batch(int64_t most, int64_t done, int64_t spent_ns, int64_t left_ns)
{
	int64_t n = done < STORMS_MINIMUM ? STORMS_MINIMUM - done : left_ns / 2 / (spent_ns / done + 1);
	return n < 0 ? 0 : n < most - done ? n : most - done;
}

struct run_count run_count_of(const struct grading *g, const struct lab *lab, const struct test *t)
{
	if (test_is_storm(t))
		return count_storms(g, t, json_get_int(g->storms, lab->id, LAB_DEFAULT));
	int64_t runs = t->storms > g->seeds && g->box != BOX_DOCKER ? t->storms : g->seeds;
	return (struct run_count){ runs, runs };
}

void storm_count_explain(const struct grading *g, struct gradebook *book, int64_t asked)
{
	for (const struct lab *const *lab = g->labs; *lab; lab++) {
		const struct test *t = (*lab)->tests;
		while (t->id && !test_is_storm(t))
			t++;
		int64_t kept = t->id ? run_count_of(g, *lab, t).most : 0;
		if (t->id && kept != count_storms(g, t, wanted(g, *lab, asked)).most)
			printf("Continuing with %lld storms for %s, as in the first run. To change that, use a new --out.\n",
				(long long)kept, (*lab)->id);
		else if (t->id && !wanted(g, *lab, asked) && !gradebook_has_graded(book, (*lab)->id) &&
		    gradebook_finds(book, "SELECT 1 FROM begun WHERE key LIKE 'storms %' AND 0 + value > 0", NULL, 0))
			printf("Using the default of %lld storms for %s, because --storms is kept for each assignment.\n",
				(long long)kept, (*lab)->id);
	}
}
