#include "student_report.h"

#include "grade_html.h"

static void add_change(struct buf *b, double points)
{
	buf_str(b, "<td class=\"n\">");
	if (grade_round(points) != 0)
		grade_html(b, points > 0 ? "+%p" : "%p", points);
	buf_str(b, "</td>");
}

static void add_row(struct buf *b, const char *name, const struct grade *grades, int n)
{
	double earned = 0, deducted = 0, adjusted = 0, possible, score = grades_sum(grades, n, NULL, NULL, &possible);
	for (const struct grade *g = grades; g < grades + n; g++) {
		if (g->manual && g->of == 0) {
			adjusted += g->points;
		} else {
			earned += g->earned;
			deducted += g->points - g->earned;
		}
	}
	grade_html(b, "<tr><td>%s</td><td class=\"n\">%p</td>", name, earned);
	add_change(b, deducted);
	add_change(b, adjusted);
	grade_html(b, "<td class=\"n\"><strong>%p of %p points</strong></td></tr>\n", score, possible);
}

void score_summary_add(struct buf *b, const struct grade *grades, int n, const char *const *ungraded)
{
	int rows = 0;
	buf_str(b, "<table id=\"scores\">\n<tr><th>Assignment</th><th class=\"n\">Earned</th><th class=\"n\">Deduction</th>"
		"<th class=\"n\">Adjustments</th><th class=\"n\">Score</th></tr>\n");
	for (int first = 0, end = 0; first < n; first = end, rows++) {
		while (end < n && strcmp(grades[end].lab, grades[first].lab) == 0)
			end++;
		add_row(b, grades[first].lab, grades + first, end - first);
	}
	for (; ungraded && *ungraded; ungraded++)
		grade_html(b, "<tr><td>%s</td><td></td><td></td><td></td><td class=\"n\">not graded</td></tr>\n", *ungraded);
	if (rows != 1)
		add_row(b, "Total", grades, n);
	buf_str(b, "</table>\n");
}
