#include "course_text.h"

#include <stdio.h>

struct points_text points_text(double points)
{
	struct points_text t;
	snprintf(t.s, sizeof t.s, "%.2f", points);
	size_t n = strlen(t.s);
	while (t.s[n - 1] == '0')
		n--;
	t.s[n - (t.s[n - 1] == '.')] = '\0';
	return t;
}

double course_points(const struct course *c)
{
	double sum = 0;
	for (size_t i = 0; i < c->n; i++)
		sum += c->assignments[i].points;
	return sum;
}

double course_hidden_points(const struct course *c)
{
	double sum = 0;
	for (size_t i = 0; i < c->n; i++)
		sum += c->assignments[i].hidden_points;
	return sum;
}

double course_total_points(const struct course *c)
{
	double sum = course_points(c);
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++)
		for (size_t i = 0; i < a->manual_n; i++)
			sum += a->manual[i].points;
	return sum;
}

const char *assignment_title(const struct assignment *a)
{
	return a->title ? a->title : a->lab->title;
}

void assignment_print_scope(struct buf *b, const struct assignment *a)
{
	buf_str(b, a->lab_id);
	for (size_t i = 0; i < a->parts_n; i++)
		buf_printf(b, "%s%s%s", i ? ", " : " (", a->parts[i], i + 1 < a->parts_n ? "" : ")");
}

static void print_point_details(struct buf *b, const struct assignment *a)
{
	if (a->hidden_points > 0)
		buf_printf(b, " (%s for hidden tests)", points_text(a->hidden_points).s);
	for (size_t i = 0; i < a->manual_n; i++)
		buf_printf(b, " + %s for %s (graded manually)", points_text(a->manual[i].points).s, a->manual[i].name);
	if (a->safety_cap < NO_SAFETY_CAP)
		buf_printf(b, ", at most %s%% if a test finds a safety violation", points_text(a->safety_cap).s);
	buf_str(b, a->best_attempt ? ", best attempt counts" : "");
}

void assignment_print_terms(struct buf *b, const struct assignment *a)
{
	buf_printf(b, "%s point%s", points_text(a->points).s, a->points == 1 ? "" : "s");
	print_point_details(b, a);
	if (a->due.at_s)
		buf_printf(b, ", due %s", a->due.text);
	buf_str(b, a->challenge ? ", in challenge mode" : "");
}

void assignment_print_late(struct buf *b, const struct assignment *a)
{
	const struct late_policy *late = &a->late;
	if (!a->due.at_s || (late->percent_per_day == 0 && late->percent_per_hour == 0 && late->cutoff_s < 0))
		return;
	if (late->percent_per_day > 0)
		buf_printf(b, "%s%% off per day", points_text(late->percent_per_day).s);
	else if (late->percent_per_hour > 0)
		buf_printf(b, "%s%% off per hour", points_text(late->percent_per_hour).s);
	else
		buf_str(b, "no deduction");
	if (late->grace_s) {
		buf_str(b, "; grace: ");
		course_duration_print(b, late->grace_s);
	}
	if (late->free_days)
		buf_printf(b, "; free days: %lld", (long long)late->free_days);
	if (late->cutoff_s >= 0) {
		buf_str(b, "; cutoff: ");
		course_duration_print(b, late->cutoff_s);
	}
}

static bool same_policy(const struct assignment *a, const struct assignment *b)
{
	return a->due.at_s && b->due.at_s && a->late.percent_per_day == b->late.percent_per_day &&
		a->late.grace_s == b->late.grace_s && a->late.free_days == b->late.free_days &&
		a->late.cutoff_s == b->late.cutoff_s && a->late.percent_per_hour == b->late.percent_per_hour;
}

/* Prints the policy of an assignment, unless an earlier one has the same. */
static void print_policy(struct buf *b, const struct course *c, const struct assignment *a, const char *prefix)
{
	struct buf names = BUF_EMPTY, policy = BUF_EMPTY;
	bool first = true, everywhere = true;
	for (const struct assignment *other = c->assignments; other < c->assignments + c->n; other++) {
		if (same_policy(a, other))
			buf_printf(&names, "%s%s", names.n ? ", " : " in ", other->name);
		first &= other >= a || !same_policy(a, other);
		everywhere &= same_policy(a, other) || !other->due.at_s;
	}
	assignment_print_late(&policy, a);
	if (first && policy.n)
		buf_printf(b, "%sLate work%s: %s.\n", prefix, everywhere ? "" : buf_cstr(&names), buf_cstr(&policy));
	buf_done(&names);
	buf_done(&policy);
}

void course_print_late(struct buf *b, const struct course *c, const char *prefix)
{
	for (size_t i = 0; i < c->n; i++)
		print_policy(b, c, &c->assignments[i], prefix);
	if (c->slip_days)
		buf_printf(b, "%sSlip days for the term: %lld.\n", prefix, (long long)c->slip_days);
}

void course_print_table(struct buf *b, const struct course *c)
{
	buf_str(b, "| Assignment | Lab | Points | Due |\n|---|---|---|---|\n");
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++) {
		buf_printf(b, "| `%s` | ", a->name);
		assignment_print_scope(b, a);
		buf_printf(b, "%s | %s", a->challenge ? ", in challenge mode" : "", points_text(a->points).s);
		print_point_details(b, a);
		buf_printf(b, " | %s |\n", a->due.text);
	}
	course_print_late(b, c, "\n");
}
