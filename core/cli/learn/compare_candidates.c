#include "cmd_compare.h"

#include <stdlib.h>

#include "base/array.h"
#include "export/runfile.h"
#include "learner/catalogue/catalogue.h"

static void count_traffic(struct candidate *c)
{
	struct err ignored;
	struct store_loaded loaded;
	struct store_run *run = store_open(c->path, &ignored);
	if (run && store_load(run, &loaded, &ignored) == 0) {
		c->requests = history_count(loaded.history);
		for (uint64_t i = 1; c->requests && i <= trace_count(loaded.trace); i++)
			c->messages += trace_at(loaded.trace, i)->kind == EVENT_SEND;
		store_loaded_done(&loaded);
	}
	store_close(run);
}

static int priority(const struct test *t)
{
	return t->kind == TEST_EFFICIENCY ? 2 : t->storms ? 0 : 1;
}

static int compare_candidates(const void *left, const void *right)
{
	const struct candidate *a = left, *b = right;
	if (priority(a->test) != priority(b->test))
		return priority(b->test) - priority(a->test);
	if (a->messages != b->messages)
		return a->messages > b->messages ? -1 : 1;
	if (a->requests != b->requests)
		return a->requests > b->requests ? -1 : 1;
	return (a->test > b->test) - (a->test < b->test);
}

void candidates_find(struct candidates *c, const struct workspace *w, const struct lab *lab, const char *typed)
{
	*c = (struct candidates){ 0 };
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));) {
		if (typed ? !catalogue_means(lab, typed, t) : catalogue_is_optional(lab, t->part))
			continue;
		char *run = xasprintf("%s/%s", lab->id, t->id), *path = runfile_passed(w, run);
		free(run);
		if (!path)
			continue;
		c->all = heap_room(c->all, c->n, &c->cap, sizeof *c->all);
		c->all[c->n] = (struct candidate){ .test = t, .path = path };
		count_traffic(&c->all[c->n++]);
	}
	if (c->n)
		qsort(c->all, c->n, sizeof *c->all, compare_candidates);
}

void candidates_done(struct candidates *c)
{
	for (size_t i = 0; i < c->n; i++)
		free(c->all[i].path);
	free(c->all);
	*c = (struct candidates){ 0 };
}
