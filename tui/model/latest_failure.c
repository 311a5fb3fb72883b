#include "home.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/shorten.h"
#include "export/runfile.h"
#include "verdict/advice.h"
#include "verdict/explanation.h"

enum { SAME_COMMAND_S = 60 }; /* failures this close together are taken to come from one `dlab test` */

static const char *rule_of(const struct progress_row *row)
{
	return row->violated ? row->violated : row->last_rule;
}

/* NULL if the row is no failure, or this release lacks its test. */
static const struct test *failed_test(const struct progress_row *row)
{
	const struct lab *lab = catalogue_lab(row->lab);
	bool has_failed = row->violated || (!row->outdated && strcmp(row->last_verdict, "PASS") != 0);
	return lab && has_failed ? catalogue_test(lab, row->test) : NULL;
}

static const struct progress_row *newest_failure(const struct progress_row *rows, int n)
{
	const struct progress_row *newest = NULL;
	for (int i = 0; i < n; i++)
		if (failed_test(&rows[i]) && (!newest || rows[i].last_time_s > newest->last_time_s))
			newest = &rows[i];
	return newest;
}

/* One bug often fails many tests. The report explains the first of them, which has the simplest run. */
static const struct progress_row *first_alike(const struct progress_row *rows, int n, const struct progress_row *newest)
{
	const struct lab *lab = catalogue_lab(newest->lab);
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));)
		for (const struct progress_row *row = rows; row < rows + n; row++) {
			if (strcmp(row->lab, lab->id) != 0 || strcmp(row->test, t->id) != 0 || !failed_test(row))
				continue;
			double age_s = (double)newest->last_time_s - (double)row->last_time_s;
			if (age_s == 0 || (age_s <= SAME_COMMAND_S && strcmp(rule_of(row), rule_of(newest)) == 0))
				return row;
		}
	return newest;
}

static void copy_meta(char *to, size_t cap, struct store_run *run, const char *key)
{
	struct slice value = store_meta_get(run, key);
	if (value.n)
		shorten_copy(to, cap, value);
}

static void add_advice(void *b, const char *, const char *text)
{
	buf_printf(b, "%s%s", ((struct buf *)b)->n ? "; " : "", text);
}

static void copy_explanation(struct latest_failure *f, struct store_run *run)
{
	struct buf hint = BUF_EMPTY;
	json_t *explanation = json_loads(store_meta_get(run, STORE_EXPLANATION).s, 0, NULL);
	advice_each(explanation, store_meta_get(run, STORE_HINT).s, NULL, add_advice, &hint);
	shorten_copy(f->hint, sizeof f->hint, slice_of(buf_cstr(&hint)));
	json_decref(explanation);
	buf_done(&hint);
}

static void read_run(struct latest_failure *f, const struct workspace *w)
{
	struct err ignored;
	char *name = xasprintf("%s/%s", f->lab->id, f->test->id), *path = runfile_failed(w, name);
	struct store_run *run = path ? store_open(path, &ignored) : NULL;
	if (run) {
		snprintf(f->run, sizeof f->run, "%s", path);
		copy_meta(f->rule, sizeof f->rule, run, STORE_RULE);
		copy_meta(f->seed, sizeof f->seed, run, STORE_SEED);
		copy_meta(f->expected, sizeof f->expected, run, STORE_EXPECTED);
		copy_meta(f->seen, sizeof f->seen, run, STORE_SEEN);
		copy_explanation(f, run);
	}
	store_close(run);
	free(path);
	free(name);
}

void latest_failure_find(struct latest_failure *f, const struct workspace *w, struct progress *p)
{
	struct arena arena;
	struct err ignored;
	struct progress_row *rows = NULL;
	*f = (struct latest_failure){ 0 };
	arena_init(&arena);
	int n = p ? progress_list(p, &arena, &rows, &ignored) : 0;
	const struct progress_row *row = newest_failure(rows, n);
	if (row) {
		row = first_alike(rows, n, row);
		f->lab = catalogue_lab(row->lab);
		f->test = failed_test(row);
		f->undecided = !row->violated && strcmp(row->last_verdict, "FAIL") != 0;
		shorten_copy(f->rule, sizeof f->rule, slice_of(rule_of(row)));
		snprintf(f->seed, sizeof f->seed, "%llu",
			(unsigned long long)(row->violated ? row->violated_seed : row->last_seed));
		read_run(f, w);
	}
	arena_done(&arena);
}
