#include "rubric.h"

#include <stdlib.h>

#include "base/costly_asserts.h"
#include "base/encoding.h"
#include "base/files.h"
#include "base/format_version.h"
#include "base/test_alias.h"
#include "judge/lab/registry.h"
#include "assignments.h"
#include "decisions.h"

enum { RUBRIC_BYTES = 4 << 20, RUBRIC_FORMAT = 1, PERCENT = 100 };

static const struct lab *lab_named(const char *id, size_t n)
{
	for (const struct lab *const *l = registry_known(); *l; l++)
		if (strlen((*l)->id) == n && memcmp((*l)->id, id, n) == 0)
			return *l;
	return NULL;
}

/* --- reading --- */

static bool knows_lab(const char *name)
{
	return registry_find(name);
}

static bool knows_test(const char *name)
{
	size_t n = strcspn(name, "/");
	const struct lab *lab = name[n] ? lab_named(name, n) : NULL;
	for (const struct test *t = lab ? lab->tests : NULL; t && t->id; t++)
		if (strcmp(t->id, test_current_id(lab->id, name + n + 1)) == 0)
			return true;
	return false;
}

static bool knows_rule(const char *name)
{
	return strcmp(name, "off_a_day") == 0 || strcmp(name, "free_days") == 0;
}

static const char *quotes_hint(const json_t *value)
{
	return json_is_string(value) ? ", without quotes or a unit" : "";
}

/* An object whose members are numbers, and have names that are known. */
static int check_numbers(const json_t *object, const char *where, bool (*knows)(const char *), const char *what,
	struct err *e)
{
	const char *name;
	json_t *value, *members = (json_t *)(uintptr_t)object;
	if (!object)
		return 0;
	if (!json_is_object(object))
		return err_set(e, "\"%s\" must be an object whose values are numbers", where);
	json_object_foreach(members, name, value) {
		if (knows && !knows(name))
			return err_set(e, "\"%s\" contains \"%s\", which is not a %s", where, name, what);
		if (!json_is_number(value) || json_number_value(value) < 0)
			return err_set(e, "\"%s\": \"%s\" must be a number, 0 or greater%s", where, name, quotes_hint(value));
	}
	return 0;
}

static int check_late(const json_t *late, struct err *e)
{
	if (!late)
		return 0;
	if (!json_is_object(late))
		return err_set(e, "\"late\" must be an object, such as {\"off_a_day\": 10, \"days\": {\"student-a\": 3}}");
	json_t *rules = json_copy((json_t *)(uintptr_t)late);
	json_object_del(rules, "days");
	int rc = check_numbers(rules, "late", knows_rule, "setting (use off_a_day, free_days or days)", e);
	json_decref(rules);
	return rc == 0 ? check_numbers(json_get(late, "days"), "late.days", NULL, NULL, e) : rc;
}

static bool is_percentage(const json_t *value)
{
	return json_is_number(value) && json_number_value(value) >= 0 && json_number_value(value) <= PERCENT;
}

static bool is_storm_count(const json_t *value)
{
	double n = json_number_value(value);
	return n >= 1 && n <= RUBRIC_STORMS_MAX && n == (double)(int64_t)n;
}

/* One value for all labs, or an object with a value for each. */
static int check_by_lab(const json_t *doc, const char *key, bool (*fits)(const json_t *), const char *what,
	const char *example, struct err *e)
{
	json_t *setting = json_get(doc, key), *value;
	const char *lab;
	if (!setting || fits(setting))
		return 0;
	if (!json_is_object(setting))
		return err_set(e, "\"%s\" must be %s%s, or an object such as {\"raft\": %s}", key, what, quotes_hint(setting),
			example);
	json_object_foreach(setting, lab, value)
		if (!fits(value))
			return err_set(e, "\"%s\": \"%s\" must be %s%s", key, lab, what, quotes_hint(value));
	return check_numbers(setting, key, knows_lab, "lab (see `dlab list`)", e);
}

/* The values are Gradescope's. */
static int check_hidden_results(const json_t *value, struct err *e)
{
	static const char *const choices[] = { "visible", "after_due_date", "after_published" };
	for (size_t i = 0; json_is_string(value) && i < ARRAY_LEN(choices); i++)
		if (strcmp(json_string_value(value), choices[i]) == 0)
			return 0;
	return value ? err_set(e, "\"hidden_results\" must be \"visible\", \"after_due_date\" or \"after_published\"") : 0;
}

static int check(const json_t *doc, struct err *e)
{
	static const char *const parts[] = { "format", "labs", "tests", "late", "safety_cap", "storms", "hidden_results" };
	char storms[64];
	snprintf(storms, sizeof storms, "a whole number from 1 to %d", RUBRIC_STORMS_MAX);
	if (format_version_check(doc, "format", RUBRIC_FORMAT, e) != 0)
		return -1;
	json_t *rest = json_is_object(doc) ? json_copy((json_t *)(uintptr_t)doc) : NULL;
	if (!rest)
		return err_set(e, "the rubric must be an object with \"labs\", \"tests\" or \"late\"");
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		json_object_del(rest, parts[i]);
	void *odd = json_object_iter(rest);
	int rc = odd ? err_set(e, "unknown key \"%s\"; use format, labs, tests, safety_cap, storms, late or hidden_results",
		json_object_iter_key(odd)) : 0;
	json_decref(rest);
	if (rc == 0)
		rc = check_numbers(json_get(doc, "labs"), "labs", knows_lab, "lab (see `dlab list`)", e);
	if (rc == 0)
		rc = check_numbers(json_get(doc, "tests"), "tests", NULL, NULL, e);
	if (rc == 0)
		rc = check_by_lab(doc, "safety_cap", is_percentage, "a percentage from 0 to 100", "50", e);
	if (rc == 0)
		rc = check_by_lab(doc, "storms", is_storm_count, storms, "1000", e);
	if (rc == 0)
		rc = check_hidden_results(json_get(doc, "hidden_results"), e);
	return rc == 0 ? check_late(json_get(doc, "late"), e) : rc;
}

static int check_test_names(json_t *tests, bool (*is_own_test)(const void *ctx, const char *name), const void *ctx,
	struct err *e)
{
	const char *name;
	json_t *weight;
	json_object_foreach(tests, name, weight)
		if (!knows_test(name) && !is_own_test(ctx, name))
			return err_set(e, "\"tests\" contains \"%s\", which is not a test (write its name as the reports do, as in "
				"raft/storm)", name);
	return 0;
}

static int rename_former_tests(json_t *tests, struct err *e)
{
	int rc = 0;
	for (const struct test_alias *a = test_aliases; a->lab && rc == 0; a++) {
		char *former = xasprintf("%s/%s", a->lab, a->former), *current = xasprintf("%s/%s", a->lab, a->current);
		if (json_get(tests, former) && json_get(tests, current))
			rc = err_set(e, "\"%s\" is the former name of \"%s\"; list only one of them", former, current);
		else if (json_object_set(tests, current, json_get(tests, former)) == 0)
			json_object_del(tests, former);
		free(former);
		free(current);
	}
	return rc;
}

static json_t *parse(struct buf *text, struct err *e)
{
	struct err why;
	encoding_to_utf8(text);
	json_t *doc = json_read(buf_as_slice(text), &why);
	if (!buf_cstr(text)[strspn(buf_cstr(text), " \t\r\n")])
		err_set(e, "the file is empty");
	else if (!doc)
		err_set(e, "%s (a rubric is JSON: use straight quotes and decimal points, and no comments or trailing commas)",
			why.text);
	return doc;
}

json_t *rubric_read(const char *path, bool (*is_own_test)(const void *ctx, const char *name), const void *ctx,
	struct err *e)
{
	struct buf text = BUF_EMPTY;
	json_t *doc = file_read(path, RUBRIC_BYTES, &text, e) == 0 ? parse(&text, e) : NULL;
	buf_done(&text);
	if (!doc || check(doc, e) != 0 || check_test_names(json_get(doc, "tests"), is_own_test, ctx, e) != 0 ||
	    rename_former_tests(json_get(doc, "tests"), e) != 0) {
		err_wrap(e, "rubric %s", path);
		json_decref(doc);
		return NULL;
	}
	return doc;
}

/* --- counting --- */

static double number(const json_t *object, const char *key, double otherwise)
{
	const json_t *value = json_get(object, key);
	return value ? json_number_value(value) : otherwise;
}

static double worth(const json_t *rubric, const char *lab, const char *test, double otherwise)
{
	char *name = xasprintf("%s/%s", lab, test);
	double points = number(json_get(rubric, "tests"), name, otherwise);
	free(name);
	return points;
}

double rubric_test_weight(const json_t *rubric, const char *assignment, const char *lab, const char *test,
	double otherwise)
{
	return worth(rubric, assignment, test, worth(rubric, lab, test, otherwise));
}

static bool is_scenario(const struct grade *g)
{
	char *name = xasprintf("%s/%s", g->lab, g->test);
	bool known = knows_test(name);
	free(name);
	return !known;
}

/* What the lab of the first grade is worth, for each point of its tests: its scenarios, and its own tests unless only
 * scenarios were graded. */
static double scale(const json_t *rubric, const struct grade *g, int n)
{
	const char *id = g->lab;
	const json_t *asked = json_get(json_get(rubric, "labs"), id);
	const struct lab *lab = asked ? registry_find(id) : NULL;
	double all = 0;
	bool own_tests = false;
	for (int i = 0; i < n && strcmp(g[i].lab, id) == 0; i++) {
		all += is_scenario(&g[i]) ? worth(rubric, id, g[i].test, g[i].of) : 0;
		own_tests |= !is_scenario(&g[i]);
	}
	for (const struct test *t = lab && own_tests ? lab->tests : NULL; t && t->id; t++)
		all += worth(rubric, id, t->id, t->points);
	return !lab ? 1 : all > 0 ? json_number_value(asked) / all : 0;
}

int64_t rubric_storms(const json_t *rubric, const char *lab)
{
	const json_t *storms = json_get(rubric, "storms");
	return (int64_t)json_number_value(json_is_number(storms) ? storms : json_get(storms, assignment_lab(rubric, lab)));
}

double rubric_late_share(const json_t *rubric, double days_late)
{
	const json_t *late = json_get(rubric, "late");
	double days = days_late - number(late, "free_days", 0);
	double kept = 1 - days * number(late, "off_a_day", 0) / PERCENT;
	return days <= 0 ? 1 : kept < 0 ? 0 : kept;
}

double rubric_late_factor(const json_t *rubric, const char *who, double *days_late)
{
	*days_late = number(json_get(json_get(rubric, "late"), "days"), who, 0);
	return rubric_late_share(rubric, *days_late);
}

/* The share of its earned points that a lab keeps. The grades are all of that lab. */
static double cap_factor(const json_t *rubric, const struct grade *g, int n)
{
	const json_t *cap = json_get(rubric, "safety_cap");
	const char *lab = assignment_lab(rubric, g->lab);
	double percent = json_is_number(cap) ? json_number_value(cap) : number(cap, lab, PERCENT), earned = 0, possible = 0;
	bool unsafe = false;
	for (int i = 0; i < n; i++) {
		unsafe |= percent < PERCENT && rubric_test_weight(rubric, g->lab, lab, g[i].test, 1) > 0 &&
			grade_is_unsafe(&g[i]);
		earned += g[i].earned;
		possible += g[i].of;
	}
	double most = possible * percent / PERCENT;
	return unsafe && earned > most ? most / earned : 1;
}

static void weigh_by_course(const json_t *rubric, struct grade *g, int n)
{
	for (int i = 0; i < n; i++) {
		g[i].of = assignment_test_points(rubric, g[i].lab, g[i].test);
		g[i].earned = grade_passed(&g[i]) ? g[i].of : 0;
	}
}

static void weigh_by_rubric(const json_t *rubric, struct grade *g, int n)
{
	double factor = scale(rubric, g, n);
	for (int i = 0; i < n; i++) {
		double share = g[i].of > 0 ? g[i].points / g[i].of : 0;
		g[i].of = worth(rubric, g[i].lab, g[i].test, g[i].of) * factor;
		g[i].earned = share * g[i].of;
	}
}

/* Only the tests can assert this, because a user can edit the stored points, or give a test any weight. */
static void assert_points_in_range(const struct grade *g, int n)
{
	const double rounding = 1e-9;
	for (int i = 0; i < n; i++) {
		assert(g[i].points >= 0 && g[i].capped >= 0);
		assert(g[i].points + g[i].capped <= g[i].earned + rounding && g[i].earned <= g[i].of + rounding);
	}
}

static void apply_to_lab(const json_t *rubric, const json_t *regrades, struct grade *g, int n)
{
	(rubric_has_course(rubric) ? weigh_by_course : weigh_by_rubric)(rubric, g, n);
	regrades_apply(regrades, g, n);
	double kept = cap_factor(rubric, g, n), days;
	double late = rubric_late_factor(rubric, g->who, &days) * assignment_lateness(rubric, g->who, g->lab).kept;
	for (int i = 0; i < n; i++) {
		g[i].capped = g[i].earned * (1 - kept);
		g[i].points = g[i].earned * kept * late;
	}
	if (COSTLY_ASSERTS)
		assert_points_in_range(g, n);
}

void rubric_apply(const json_t *rubric, const json_t *regrades, struct grade *g, int n)
{
	for (int first = 0, end = 0; rubric && first < n; first = end) {
		while (end < n && strcmp(g[end].lab, g[first].lab) == 0)
			end++;
		apply_to_lab(rubric, regrades, g + first, end - first);
	}
}
