#include "lab_file.h"

#include "judge/play/faults/fault_clause.h"
#include "scenario/node_names.h"
#include "scenario/scenario_syntax.h"

/* 1: the error is only a warning. Adds the kind of its fault to `kinds`. */
static int check_clause(struct test *t, const char *names, struct slice text, unsigned *kinds, struct err *e)
{
	int nodes = t->swarm.min_nodes ? t->swarm.min_nodes : t->nodes;
	struct fault faults[RUN_FAULTS_MAX];
	struct fault_clause c;
	struct lanes lanes;
	if (fault_clause_parse(&c, text, e) != 0)
		return -1;
	if (c.at_ms && c.when != BY_CLOCK)
		return err_set(e, "a clause has either a time or a trigger");
	if (c.storm >= 0)
		return err_set(e, "random faults belong to `test: storm`, which has them without this clause");
	if (c.cut >= 0 && c.when != BY_CLOCK)
		return err_set(e, "this partition names no node whose messages could trigger it; give it a time");
	*kinds |= c.cut >= 0 ? FAULT_BIT(FAULT_CUT) : 0;
	if (c.cut >= 0)
		return nodes < 2 ? err_set(e, "a partition needs at least 2 nodes") : 0;
	node_names_init_lanes(&lanes, names, nodes, 1);
	struct roles roles = roles_before_run(&lanes, NULL);
	if (fault_clause_faults(&c, &roles, nodes > 1, faults, e) < 0)
		return -1;
	if (c.for_ms && fault_has(faults->kind, FAULT_REPAIR))
		return err_set(e, "a repair cannot last \"for\" a time");
	if (faults->kind == FAULT_SLOW)
		return err_set(e, "`slow` is for live runs and `dlab bench`; a test can use `pause` or `latency` instead");
	if (c.when == BY_STEP && faults->kind == FAULT_WRITECRASH)
		return err_set(e, "give writecrash a time or `after`; `kill` at every step already crashes between two files");
	*kinds |= FAULT_BIT(faults->kind);
	t->disk |= fault_is_of_disks(faults->kind) ? DISK_FAULTS : 0;
	return fault_command_check_effect(&roles, c.fault, e);
}

int schedule_append(struct test *t, const char *names, struct arena *a, struct slice text, struct err *e)
{
	while (text.n) {
		struct slice clause = fault_clause_take(&text);
		const char *before = t->day.weather;
		if (!clause.n)
			continue;
		if (check_clause(t, names, clause, &(unsigned){ 0 }, e) < 0)
			return err_wrap(e, "in \"%.*s\"", QUOTED(clause));
		t->day.weather = arena_printf(a, "%s%s%.*s", before ? before : "", before ? "; " : "", SLICE_ARG(clause));
	}
	return 0;
}

unsigned schedule_fault_kinds(const struct test *t, const char *names)
{
	struct test copy = *t;
	unsigned kinds = 0;
	for (struct slice rest = slice_of(t->day.weather ? t->day.weather : ""); rest.n;)
		check_clause(&copy, names, fault_clause_take(&rest), &kinds, &(struct err){ "" });
	return kinds;
}

bool schedule_has_warning(const struct test *t, const char *names, struct err *e)
{
	struct test copy = *t;
	for (struct slice rest = slice_of(t->day.weather ? t->day.weather : ""); rest.n;) {
		struct slice clause = fault_clause_take(&rest);
		if (check_clause(&copy, names, clause, &(unsigned){ 0 }, e) > 0) {
			err_wrap(e, "\"%.*s\" has no effect", QUOTED(clause));
			return true;
		}
	}
	return false;
}
