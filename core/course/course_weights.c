#include "course_copy.h"

#include "base/encoding.h"
#include "base/files.h"
#include "base/test_alias.h"
#include "grade/intake/records.h"

enum { RUBRIC_MAX = 4 << 20 };

static bool is_hidden(const struct course_test *t)
{
	return t->file && t->file->hidden;
}

static bool is_weight(const json_t *value)
{
	return json_is_number(value) && json_number_value(value) >= 0;
}

/* The weight of "PREFIX/TEST", where the test may have a former name; or NULL. */
static const json_t *find_weight(json_t *weights, const char *prefix, const struct assignment *a, const char *test)
{
	const char *name;
	json_t *weight;
	json_object_foreach(weights, name, weight) {
		const struct slice head = { name, strcspn(name, "/") };
		if (name[head.n] && slice_is(head, prefix) && is_weight(weight) &&
		    strcmp(test_current_id(a->lab_id, name + head.n + 1), test) == 0)
			return weight;
	}
	return NULL;
}

/* An assignment's name takes precedence over its lab's. Returns the sum of all weights. */
static double set_weights(struct assignment *a, json_t *weights)
{
	double sum = a->withheld;
	for (struct course_test *t = a->tests; t < a->tests + a->tests_n; t++) {
		const json_t *weight = find_weight(weights, a->name, a, t->test->id);
		if (!weight)
			weight = find_weight(weights, a->lab_id, a, t->test->id);
		t->is_reweighted = weight;
		t->weight = weight ? json_number_value(weight) : t->test->points;
		sum += t->weight;
	}
	return sum;
}

double assignment_hidden_weight(const struct assignment *a)
{
	double sum = a->withheld;
	for (size_t i = 0; i < a->tests_n; i++)
		sum += is_hidden(&a->tests[i]) ? a->tests[i].weight : 0;
	return sum;
}

static void weigh_assignment(struct assignment *a, json_t *rubric)
{
	const json_t *caps = json_get(rubric, "safety_cap");
	const json_t *cap = json_is_object(caps) ? json_get(caps, a->lab_id) : caps;
	a->safety_cap = is_weight(cap) ? json_number_value(cap) : NO_SAFETY_CAP;
	double sum = set_weights(a, json_get(rubric, "tests"));
	if (sum == 0)
		sum = set_weights(a, NULL);
	if (sum == 0)
		return;
	for (size_t i = 0; i < a->tests_n; i++)
		a->tests[i].points = a->points * a->tests[i].weight / sum;
	a->hidden_points = a->points * assignment_hidden_weight(a) / sum;
}

void course_weigh(struct course *c, json_t *rubric)
{
	for (size_t i = 0; i < c->n; i++)
		weigh_assignment(&c->assignments[i], rubric);
}

void course_weigh_by_own_rubric(struct course *c)
{
	const char *path = path_join(&c->arena, c->folder, RUBRIC_FILE);
	struct buf text = BUF_EMPTY;
	json_t *rubric = NULL;
	if (file_exists(path) && file_read(path, RUBRIC_MAX, &text, IGNORED_ERROR) == 0) {
		encoding_to_utf8(&text);
		rubric = json_read(buf_as_slice(&text), IGNORED_ERROR);
	}
	course_weigh(c, rubric);
	json_decref(rubric);
	buf_done(&text);
}

static void add_public_weights(json_t *weights, const struct assignment *a)
{
	struct buf name = BUF_EMPTY;
	for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++) {
		name.n = 0;
		buf_printf(&name, "%s/%s", a->name, t->test->id);
		if (t->is_reweighted && !is_hidden(t))
			json_object_set_new(weights, buf_cstr(&name), json_real(t->weight));
	}
	buf_done(&name);
}

json_t *course_public_rubric(const struct course *c)
{
	json_t *weights = json_object(), *caps = json_object();
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++) {
		add_public_weights(weights, a);
		if (a->safety_cap < NO_SAFETY_CAP)
			json_object_set_new(caps, a->lab_id, json_real(a->safety_cap));
	}
	bool is_empty = !json_object_size(weights) && !json_object_size(caps);
	json_t *rubric = json_pack("{s:i, s:o, s:o}", "format", 1, "tests", weights, "safety_cap", caps);
	if (!is_empty)
		return rubric;
	json_decref(rubric);
	return NULL;
}
