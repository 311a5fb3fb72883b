#include "course_overview.h"

#include <stdio.h>
#include <stdlib.h>

#include "course/course_text.h"
#include "course/course_view.h"
#include "learner/catalogue/catalogue.h"
#include "learner/progress/ical.h"
#include "learner/study/study.h"

struct schedule {
	const struct course *course;
	struct progress *progress;
	int64_t from_s;
	const char *bullet, *code; /* the marks of a list item and of a command */
};

static int compare_due(const void *left, const void *right)
{
	const struct assignment *a = *(const struct assignment *const *)left, *b = *(const struct assignment *const *)right;
	int64_t x = a->due.at_s ? a->due.at_s : INT64_MAX, y = b->due.at_s ? b->due.at_s : INT64_MAX;
	return x != y ? (x > y) - (x < y) : a->line - b->line;
}

static bool is_open(const struct assignment *a, struct progress *p)
{
	struct standing s = standing_of(a, p);
	return s.passed < s.tests;
}

static int64_t start_of(const struct schedule *s, const struct assignment *a)
{
	int64_t start_s = s->from_s;
	for (const struct assignment *b = s->course->assignments; b < s->course->assignments + s->course->n; b++)
		if (b->due.at_s < a->due.at_s && b->due.at_s > start_s && is_open(b, s->progress))
			start_s = b->due.at_s;
	return start_s;
}

/* The summed weights of the open tests of a part, each counted as at least 1. */
static double open_weight(const struct schedule *s, const struct assignment *a, const struct part *part, bool all_parts)
{
	double weight = 0;
	for (const struct test *t = course_lab(a->lab_id)->tests; t->id; t++)
		if ((all_parts || catalogue_part(t) == part) && assignment_test(a, t->id) &&
		    !standing_has_passed(a->lab, t, s->progress))
			weight += t->points ? t->points : 1;
	return weight;
}

/* `share` of the open work is to be done by that day. */
static void add_target_day(struct buf *b, const struct schedule *s, const struct assignment *a, double share)
{
	int64_t start_s = start_of(s, a);
	if (a->due.at_s <= start_s)
		return;
	int64_t days_before = (int64_t)((double)(a->due.at_s - start_s) * (1 - share)) / DAY_S;
	time_t clock = (time_t)(a->due.at_s + a->due.offset_s - days_before * DAY_S);
	struct tm day;
	char text[32];
	strftime(text, sizeof text, "%a %Y-%m-%d", gmtime_r(&clock, &day));
	buf_printf(b, "By %s: ", text);
}

static void add_task(struct buf *b, const struct schedule *s, const struct assignment *a, const struct part *part)
{
	const struct lab *lab = course_lab(a->lab_id);
	const char *mark = s->code;
	if (part) {
		char *word = catalogue_part_word(lab, part);
		if (study_part_number(lab, part))
			buf_printf(b, "part %s, %s. %sdlab guide %s %s%s, then ", part->id, part->title, mark, lab->id, part->id,
				mark);
		else
			buf_printf(b, "final test, %s. ", part->title);
		buf_printf(b, "%sdlab test %s -t %s%s\n", mark, lab->id, word, mark);
		free(word);
		return;
	}
	bool has_parts = catalogue_next_part(lab, NULL);
	buf_printf(b, "%s. %sdlab guide %s%s, then %sdlab test %s", has_parts ? "the remaining tests" : lab->title, mark,
		lab->id, mark, mark, lab->id);
	for (const struct test *t = lab->tests; (has_parts || a->parts_n) && t->id; t++)
		if (!catalogue_part(t) && assignment_test(a, t->id))
			buf_printf(b, " -t %s", t->id);
	buf_printf(b, "%s\n", mark);
}

static void add_tasks(struct buf *b, const struct schedule *s, const struct assignment *a)
{
	double all = open_weight(s, a, NULL, true), done = 0;
	const struct part *part = NULL;
	do {
		part = catalogue_next_part(course_lab(a->lab_id), part);
		double weight = open_weight(s, a, part, false);
		if (weight == 0)
			continue;
		done += weight;
		buf_str(b, s->bullet);
		add_target_day(b, s, a, done / all);
		add_task(b, s, a, part);
	} while (part);
}

void assignment_plan_markdown(struct buf *b, const struct course *c, struct progress *p, time_t from)
{
	const struct schedule s = { c, p, from, "- [ ] ", "`" };
	const struct assignment *open[ASSIGNMENTS_MAX];
	size_t n = 0;
	for (size_t i = 0; i < c->n; i++)
		if (is_open(&c->assignments[i], p))
			open[n++] = &c->assignments[i];
	qsort((void *)open, n, sizeof(const struct assignment *), compare_due);
	buf_printf(b, "# %s\n\n%s\n", c->title, n ? "The open assignments, by due date. The days for their parts are "
		"suggestions." : "You have completed every assignment, so there is nothing left to plan.");
	if (n)
		course_print_late(b, c, "\n");
	for (size_t i = 0; i < n; i++) {
		buf_printf(b, "\n## %s: %s\n\n", open[i]->name, assignment_title(open[i]));
		standing_print(b, open[i], p);
		buf_char(b, '\n');
		add_tasks(b, &s, open[i]);
	}
}

static void add_event(struct buf *b, const struct schedule *s, const struct assignment *a)
{
	struct buf text = BUF_EMPTY;
	const char *title = s->course->title;
	char *uid = xasprintf("%016llx-%s.dlab", (unsigned long long)hash_bytes(1, title, strlen(title)), a->name);
	char *summary = xasprintf("%s is due (%s)", a->name, title);
	assignment_print_terms(&text, a);
	buf_str(&text, ".\n");
	add_tasks(&text, s, a);
	ical_add(b, &(struct ical_event){ .uid = uid, .at = (time_t)a->due.at_s, .summary = summary,
		.text = buf_cstr(&text) },
		time(NULL));
	free(summary);
	free(uid);
	buf_done(&text);
}

void assignment_plan_calendar(struct buf *b, const struct course *c, struct progress *p, time_t from)
{
	const struct schedule s = { c, p, from, "- ", "" };
	ical_begin(b, c->title);
	for (size_t i = 0; i < c->n; i++)
		if (c->assignments[i].due.at_s)
			add_event(b, &s, &c->assignments[i]);
	ical_end(b);
}
