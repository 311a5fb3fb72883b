#include "violation.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/style.h"
#include "base/text.h"

struct violation violation_find(struct progress *p, const struct lab *lab, const struct test *only)
{
	struct violation v = { .lab = lab };
	struct arena arena;
	struct err ignored;
	arena_init(&arena);
	for (const struct test *t = lab->tests; p && t->id && !v.test; t++) {
		struct progress_row row;
		if ((only && t != only) || progress_find(p, lab->id, t->id, &arena, &row, &ignored) != 1 || !row.violated)
			continue;
		v.test = t;
		v.seed = row.violated_seed;
		snprintf(v.rule, sizeof v.rule, "%s", row.violated);
		snprintf(v.fabric, sizeof v.fabric, "%s", row.violated_fabric);
	}
	arena_done(&arena);
	return v;
}

char *violation_command(const struct violation *v)
{
	return xasprintf("dlab test %s -t %s --fabric %s --seed %llu", v->lab->id, v->test->id, v->fabric,
		(unsigned long long)v->seed);
}

void violation_remind(struct progress *p, const struct lab *lab)
{
	struct violation v = violation_find(p, lab, NULL);
	if (!v.test)
		return;
	struct style s = style_of(stdout);
	char *text = xasprintf("The lab is not passed: an earlier run of %s violated a safety property (%s). This command "
		"must pass first:", v.test->id, v.rule);
	char *lines = text_fold(text, s.terminal ? (size_t)s.width : SIZE_MAX), *command = violation_command(&v);
	printf("%s%s%s\n  %s\n", s.red, lines, s.off, command);
	free(command);
	free(lines);
	free(text);
}
