#include "course_overview.h"

#include "course/course_text.h"
#include "course/course_view.h"

enum { BAR_CELLS = 10 };

/* The bar counts the visible tests, since those are all that a student can complete here. */
static void print_bar(struct buf *b, const struct standing *s, const struct style *style)
{
	unsigned full = s->tests ? s->passed * BAR_CELLS / s->tests : 0;
	buf_str(b, s->unsafe ? style->red : s->passed == s->tests ? style->green : style->yellow);
	for (unsigned i = 0; i < BAR_CELLS; i++)
		buf_printf(b, "%s%s%s", i == full ? style->off : "", i == full ? style->dim : "",
			i < full ? style->bar_full : style->bar_empty);
	buf_str(b, style->off);
}

static void print_assignment(struct buf *b, const struct assignment *a, const struct standing *s, int wide,
	const struct style *style)
{
	buf_printf(b, "  %-*s ", wide, a->name);
	print_bar(b, s, style);
	buf_printf(b, " %6s/%-*s", points_text(s->earned).s, a->due.at_s ? 5 : 0, points_text(a->points).s);
	if (a->due.at_s)
		buf_printf(b, " %s %s%s", standing_is_overdue(a, s) ? "was due" : "due", a->due.text, style->off);
	buf_printf(b, "\n    %s", style->dim);
	assignment_print_scope(b, a);
	buf_printf(b, ": %s%s%s\n", assignment_title(a), a->challenge ? " [challenge]" : "", style->off);
	if (s->unsafe)
		buf_printf(b, "    %snot passed: safety violation in %s%s%s\n", style->red, s->unsafe->id,
			s->is_capped ? ", which caps the score" : "", style->off);
}

void assignment_list_print(struct buf *b, const struct course *c, struct progress *p, const struct style *style)
{
	int wide = 0;
	double earned = 0;
	for (size_t i = 0; i < c->n; i++)
		if ((int)strlen(c->assignments[i].name) > wide)
			wide = (int)strlen(c->assignments[i].name);
	buf_printf(b, "%s%s%s\n\n", style->bold, c->title, style->off);
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++) {
		struct standing s = standing_of(a, p);
		print_assignment(b, a, &s, wide, style);
		earned += s.earned;
	}
	buf_char(b, '\n');
	course_print_late(b, c, "");
	if (course_hidden_points(c) > 0)
		buf_printf(b, "%s of the points are for hidden tests, which run when your work is graded.\n",
			points_text(course_hidden_points(c)).s);
	if (course_total_points(c) > course_points(c))
		buf_printf(b, "Work that is graded manually brings the course's total to %s points.\n",
			points_text(course_total_points(c)).s);
	buf_printf(b, "%s of %s points.", points_text(earned).s, points_text(course_points(c)).s);
}

/* --- JSON --- */

static json_t *due_json(const struct assignment *a)
{
	struct buf text = BUF_EMPTY;
	course_time_print_iso(&text, &a->due);
	json_t *due = a->due.at_s ? json_string(buf_cstr(&text)) : json_null();
	buf_done(&text);
	return due;
}

static json_t *late_json(const struct late_policy *late)
{
	json_t *policy = json_pack("{s:f, s:I, s:I, s:o}", "percent_per_day", late->percent_per_day, "grace_seconds",
		(json_int_t)late->grace_s, "free_days", (json_int_t)late->free_days, "cutoff_seconds",
		late->cutoff_s < 0 ? json_null() : json_integer(late->cutoff_s));
	if (late->percent_per_hour > 0)
		json_object_set_new(policy, "percent_per_hour", json_real(late->percent_per_hour));
	return policy;
}

static json_t *assignment_json(const struct assignment *a, const struct standing *s, struct progress *p)
{
	json_t *parts = json_array(), *tests = json_array();
	for (size_t i = 0; i < a->parts_n; i++)
		json_array_append_new(parts, json_string(a->parts[i]));
	for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++)
		if (assignment_test(a, t->test->id))
			json_array_append_new(tests, json_pack("{s:s, s:f, s:b}", "id", t->test->id, "points", t->points, "passed",
				standing_has_passed(a->lab, t->test, p)));
	json_t *all = json_pack("{s:s, s:s, s:s, s:o, s:f, s:f, s:f, s:o, s:o, s:b, s:o}", "name", a->name, "title",
		assignment_title(a), "lab", a->lab_id, "parts", parts, "points", a->points, "hidden_points", a->hidden_points,
		"earned", s->earned, "due", due_json(a), "late", late_json(&a->late), "challenge", a->challenge,
		"tests", tests);
	if (a->safety_cap < NO_SAFETY_CAP)
		json_object_set_new(all, "safety_cap", json_real(a->safety_cap));
	return all;
}

json_t *assignment_list_json(const struct course *c, struct progress *p)
{
	json_t *assignments = json_array();
	double earned = 0;
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++) {
		struct standing s = standing_of(a, p);
		json_array_append_new(assignments, assignment_json(a, &s, p));
		earned += s.earned;
	}
	return json_pack("{s:s, s:s?, s:f, s:f, s:o}", "title", c->title, "timezone", c->zone_name,
		"points", course_points(c), "earned", earned, "assignments", assignments);
}
