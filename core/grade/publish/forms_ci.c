#include "forms_ci.h"

#include <stdlib.h>
#include <time.h>

#include "export.h"
#include "json.h"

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
	double of, points = grades_sum(g, n, NULL, NULL, &of);
	strftime(now, sizeof now, "%Y-%m-%dT%H:%M:%SZ", gmtime(&t));
	json_t *all = json_pack("{s:s, s:s, s:o, s:o}", "schema", "classroom50/result/v1", "datetime", now, "score",
		number(points), "max-score", number(of));
	for (size_t i = 0; i < ARRAY_LEN(said); i++) {
		const char *value = getenv(said[i].variable);
		json_object_set_new(all, said[i].key, json_string(value ? value : ""));
	}
	json_t *tests = json_array();
	for (int i = 0; i < n; i++)
		json_array_append_new(tests, json_pack("{s:o, s:b, s:o, s:o}", "test-name",
			json_sprintf("%s/%s", g[i].lab, g[i].test), "passed", grade_passed(&g[i]),
			"score", number(g[i].points), "max-score", number(g[i].of)));
	json_object_set_new(all, "tests", tests);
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
