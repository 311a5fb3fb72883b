/* Any bytes as course.txt: an error that names a line, or a course whose students' copy parses to the same assignments
 * and has no hidden test or extension. */
#include "course/course_copy.h"
#include "need.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void need_same(const struct assignment *a, const struct assignment *copy)
{
	need(strcmp(a->name, copy->name) == 0 && strcmp(a->lab_id, copy->lab_id) == 0 && a->parts_n == copy->parts_n);
	need(a->points == copy->points && a->challenge == copy->challenge);
	need(a->due.at_s == copy->due.at_s && a->due.last_s == copy->due.last_s);
	need(a->late.percent_per_day == copy->late.percent_per_day && a->late.grace_s == copy->late.grace_s);
	need(a->late.free_days == copy->late.free_days && a->late.cutoff_s == copy->late.cutoff_s);
	need(a->late.percent_per_hour == copy->late.percent_per_hour && a->best_attempt == copy->best_attempt);
	need(a->manual_n == copy->manual_n);
	need(copy->extensions_n == 0);
	for (size_t i = 0; i < copy->scenarios_n; i++)
		need(!copy->scenarios[i].hidden);
}

static void need_copy(const struct course *c)
{
	struct err e = { "" };
	struct buf text = BUF_EMPTY;
	course_print(&text, c, COURSE_FOR_STUDENTS);
	struct course *copy = course_parse("copy", buf_as_slice(&text), &e);
	need(copy && copy->n == c->n);
	for (size_t i = 0; copy && i < c->n; i++)
		need_same(&c->assignments[i], &copy->assignments[i]);
	course_free(copy);
	buf_done(&text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	struct err e = { "" };
	struct course *c = course_parse("f", (struct slice){ (const char *)data, n }, &e);
	if (c)
		need_copy(c);
	else
		need(strncmp(e.text, "f:", 2) == 0 && e.text[2] >= '1' && e.text[2] <= '9' && !strchr(e.text, '\n'));
	course_free(c);
	return 0;
}
