#include "next_commands.h"

#include <stdio.h>
#include <stdlib.h>

#include "course/course_view.h"
#include "learner/workspace/reference.h"
#include "learner/workspace/workspace_labs.h"

/* Frees the line. */
static void add(struct next_commands *c, const char *why, char *line)
{
	assert(c->n < NEXT_COMMANDS_MAX);
	struct next_command *command = &c->at[c->n++];
	snprintf(command->line, sizeof command->line, "%s", line);
	command->why = why;
	free(line);
}

static void add_compare(struct next_commands *c, const struct lab *lab)
{
	struct err ignored;
	if (reference_check_installed(&ignored) == 0)
		add(c, "measure your solution", xasprintf("dlab compare %s", lab->id));
}

static void add_first_steps(struct next_commands *c)
{
	add(c, "or --lang c, go", xstrdup("dlab new my-labs --lang python"));
	add(c, "enter it", xstrdup("cd my-labs"));
	add(c, "show the next step", xstrdup("dlab next"));
}

static const struct lab *first_missing(const struct workspace *w, bool elective)
{
	const struct lab *lab = roadmap_after(NULL);
	while (lab && (workspace_has_lab(w, lab) || roadmap_is_elective(lab) != elective))
		lab = roadmap_after(lab);
	return lab;
}

static void add_last_steps(struct next_commands *c, const struct workspace *w, const struct lab *finished)
{
	add_compare(c, finished);
	const struct lab *missing = first_missing(w, false) ? first_missing(w, false) : first_missing(w, true);
	if (missing)
		add(c, "start a lab that it lacks", xasprintf("dlab next %s", missing->id));
	add(c, "add any new labs", xstrdup(course_followed() ? "dlab course update" : "dlab new --add ."));
}

static void add_test_steps(struct next_commands *c, const struct road *r, bool challenge)
{
	const char *lab = r->lab->id;
	char *word = r->part ? catalogue_part_word(r->lab, r->part) : xstrdup(r->test->id);
	if (!r->begun && r->before)
		add_compare(c, r->before);
	if (!r->begun && !r->assignment && (!r->before || r->before->stage != r->lab->stage))
		add(c, "stage overview", xasprintf("dlab guide %d", r->lab->stage));
	add(c, "read the lesson", xasprintf("dlab guide %s%s%s", lab, r->part ? " " : "", r->part ? r->part->id : ""));
	add(c, "run the tests", xasprintf("dlab test %s -t %s", lab, word));
	if (next_needs_repeat(r))
		add(c, "repeat that run", violation_command(&r->violation));
	else if (r->test->storms > 1 && r->begun)
		add(c, "pass with fewer seeds", xasprintf("dlab watch %s", lab));
	if (!challenge)
		add(c, "get a hint", xasprintf("dlab hint %s %s", lab, r->test->id));
	free(word);
}

void next_commands_find(struct next_commands *c, const struct workspace *w, const struct road *r)
{
	c->n = 0;
	if (!w->doc)
		add_first_steps(c);
	else if (r->lab)
		add_test_steps(c, r, workspace_is_challenge(w->doc) || (r->assignment && r->assignment->challenge));
	else if (r->before)
		add_last_steps(c, w, r->before);
}

bool next_needs_repeat(const struct road *r)
{
	return r->violation.test && (r->violation.seed != 1 || strcmp(r->violation.fabric, "sim") != 0);
}
