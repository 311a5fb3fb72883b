#include "forms.h"

#include <math.h>
#include <stdlib.h>
#include <time.h>

#include "export/export.h"
#include "grade/intake/records.h"

/* A whole number as such: some readers take no other. */
static json_t *number(double points)
{
	double shown = grade_round(points);
	return shown == (double)(json_int_t)shown ? json_integer((json_int_t)shown) : json_real(shown);
}

/* {"scores":{"raft":70,"echo":100}} */
void form_autolab(struct buf *b, const struct grade *g, int n)
{
	json_t *scores = json_object();
	double of;
	for (int i = 0; i < n; i++)
		if (!json_get(scores, g[i].lab))
			json_object_set_new(scores, g[i].lab, number(grades_sum(g, n, NULL, g[i].lab, &of)));
	json_t *line = json_pack("{s:o}", "scores", scores);
	json_print(b, line);
	json_decref(line);
}

/* Rounds the shares to integers that add up to `total`, by the largest remainder method. The result is owned. */
static json_int_t *apportion(const double *shares, int n, json_int_t total)
{
	json_int_t *whole = xcalloc((size_t)n + 1, sizeof *whole);
	for (int i = 0; i < n; i++) {
		whole[i] = (json_int_t)fmax(0, shares[i]);
		total -= whole[i];
	}
	for (int given = 0; given < total && given < n; given++) {
		int best = 0;
		for (int i = 1; i < n; i++)
			if (shares[i] - (double)whole[i] > shares[best] - (double)whole[best])
				best = i;
		whole[best]++;
	}
	return whole;
}

/* Classroom 50 takes only integers, and its totals are the sums over the tests. The totals are rounded first, so that
 * rounding errors do not add up. A test's maximum is its points earned plus its points lost. */
static void add_whole_scores(json_t *result, const struct grade *g, int n)
{
	double of, points = grades_sum(g, n, NULL, NULL, &of), *shares = xcalloc((size_t)n + 1, sizeof *shares);
	json_int_t score = llround(grade_round(points)), most = llround(grade_round(of));
	for (int i = 0; i < n; i++)
		shares[i] = g[i].points;
	json_int_t *earned = apportion(shares, n, score);
	for (int i = 0; i < n; i++)
		shares[i] = g[i].of - g[i].points;
	json_int_t *lost = apportion(shares, n, most - score);
	json_t *tests = json_array();
	for (int i = 0; i < n; i++)
		json_array_append_new(tests, json_pack("{s:o, s:b, s:I, s:I}", "test-name",
			json_sprintf("%s/%s", g[i].lab, g[i].test), "passed", grade_passed(&g[i]), "score", earned[i],
			"max-score", earned[i] + lost[i]));
	record_set_int(result, "score", score < 0 ? 0 : score < most ? score : most);
	record_set_int(result, "max-score", most);
	json_object_set_new(result, "tests", tests);
	free(lost);
	free(earned);
	free(shares);
}

/* What the classroom has said in the environment comes back with the scores. */
bool form_classroom50(struct buf *b, const struct grade *g, int n)
{
	static const struct { const char *key, *variable; } said[] = {
		{ "classroom", "CLASSROOM" }, { "assignment", "ASSIGNMENT" }, { "assignment_type", "ASSIGNMENT_TYPE" },
		{ "owner", "OWNER" }, { "submission", "SUBMISSION_TAG" }, { "commit", "COMMIT_URL" }, { "release", "RELEASE_URL" },
		{ "review", "REVIEW_URL" },
	};
	if (!getenv("CLASSROOM"))
		return false;
	char now[40];
	time_t t = time(NULL);
	strftime(now, sizeof now, "%Y-%m-%dT%H:%M:%SZ", gmtime(&t));
	json_t *all = json_pack("{s:s, s:s}", "schema", "classroom50/result/v1", "datetime", now);
	for (size_t i = 0; i < ARRAY_LEN(said); i++) {
		const char *value = getenv(said[i].variable);
		json_object_set_new(all, said[i].key, json_string(value ? value : ""));
	}
	if (!*json_text(all, "review"))
		json_object_set(all, "review", json_get(all, "commit"));
	add_whole_scores(all, g, n);
	json_print(b, all);
	json_decref(all);
	return true;
}

static void add_attribute(struct buf *b, const char *name, const char *text)
{
	buf_printf(b, " %s=\"", name);
	export_add_text(b, text);
	buf_char(b, '"');
}

void form_junit(struct buf *b, const struct grade *g, int n)
{
	int failures = 0;
	double seconds = 0;
	for (int i = 0; i < n; i++) {
		failures += !grade_passed(&g[i]);
		seconds += g[i].seconds;
	}
	buf_printf(b, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite");
	add_attribute(b, "name", n ? g->who : "");
	buf_printf(b, " tests=\"%d\" failures=\"%d\" errors=\"0\" time=\"%.3f\">\n", n, failures, seconds);
	for (int i = 0; i < n; i++) {
		buf_str(b, "<testcase");
		add_attribute(b, "classname", g[i].lab);
		add_attribute(b, "name", g[i].test);
		buf_printf(b, " time=\"%.3f\"", g[i].seconds);
		if (grade_passed(&g[i])) {
			buf_str(b, "/>\n");
			continue;
		}
		buf_str(b, "><failure");
		add_attribute(b, "message", *g[i].rule ? g[i].rule : g[i].verdict);
		buf_char(b, '>');
		export_add_text(b, g[i].seen);
		buf_str(b, "</failure></testcase>\n");
	}
	buf_str(b, "</testsuite>\n");
}
