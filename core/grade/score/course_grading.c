
#include "base/files.h"
#include "course/course_copy.h"
#include "grade/intake/records.h"
#include "judge/lab/registry.h"
#include "assignments.h"
#include "rubric.h"

enum { LAB_FILE_BYTES = 64 << 20 };

#define COURSE_KEY "course"

static bool is_hidden(const struct course_test *t)
{
	return t->file && t->file->hidden;
}

const struct lab *assignment_as_lab(struct course *c, const struct assignment *a)
{
	struct lab *lab = arena_alloc(&c->arena, sizeof *lab);
	struct test *tests = arena_zero(&c->arena, (a->tests_n + 1) * sizeof *tests);
	*lab = *a->lab;
	lab->id = a->name;
	lab->tests = tests;
	for (int hidden = 0; hidden < 2; hidden++)
		for (size_t i = 0; i < a->tests_n; i++)
			if (is_hidden(&a->tests[i]) == hidden)
				*tests++ = *a->tests[i].test;
	return lab;
}

/* --- the digest of an assignment's tests --- */

static uint64_t hash_text(uint64_t hash, const char *text)
{
	return hash_bytes(hash, text, strlen(text) + 1);
}

/* A grader may read any file of its lab. But a corrected lesson, starter or solution must not invalidate results. */
static bool can_affect_verdicts(const char *relative)
{
	return *relative != '.' && !strstr(relative, "/.") && !word_in(path_extension(relative), ".md .scenario .db") &&
		!word_in(relative, "start.txt") && !path_through(relative, "__pycache__") &&
		path_through(relative, "figures start solution wrong right") != strcspn(relative, "/");
}

static int add_lab_files(const char *folder, uint64_t *sum, struct err *e)
{
	struct arena a;
	struct buf text = BUF_EMPTY;
	int rc = 0;
	arena_init(&a);
	struct file_list files = file_list_tree(&a, folder);
	for (size_t i = 0; i < files.n && rc == 0; i++)
		if (can_affect_verdicts(files.path[i])) {
			text.n = 0;
			rc = file_read(path_join(&a, folder, files.path[i]), LAB_FILE_BYTES, &text, e);
			*sum += hash_bytes(hash_text(0, files.path[i]), buf_cstr(&text), text.n);
		}
	buf_done(&text);
	arena_done(&a);
	return rc;
}

/* Independent of the order of the tests and files. NULL and an error. */
static json_t *digest_of(const struct assignment *a, struct err *e)
{
	const char *folder = registry_folder(a->lab->id);
	uint64_t sum = hash_text(0, a->lab->id);
	for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++)
		sum += hash_text(hash_text(is_hidden(t), t->test->id), t->file ? t->file->scenario->source : "");
	return !folder || add_lab_files(folder, &sum, e) == 0 ? json_sprintf("+%016llx", (unsigned long long)sum) : NULL;
}

/* --- the rubric --- */

int course_check_rubric(const json_t *rubric, struct err *e)
{
	const json_t *late = json_get(rubric, "late");
	if (json_get(rubric, "labs"))
		return err_set(e, "with a course, the points come from its `points:` lines; remove \"labs\"");
	if (json_get(late, "off_a_day") || json_get(late, "free_days"))
		return err_set(e, "with a course, the late policy comes from its `late:` and `free days:` lines; remove "
			"\"off_a_day\" and \"free_days\"");
	return 0;
}

static double weight_of(const json_t *rubric, const struct assignment *a, const struct test *t)
{
	return rubric_test_weight(rubric, a->name, a->lab->id, t->id, t->points);
}

static int add_assignment(const struct assignment *a, json_t *rubric, struct err *e)
{
	double weights = (double)a->withheld;
	for (size_t i = 0; i < a->tests_n; i++)
		weights += weight_of(rubric, a, a->tests[i].test);
	if (weights == 0 && a->points > 0)
		return err_set(e, "the rubric gives every test of the assignment %s the weight 0", a->name);
	json_t *digest = digest_of(a, e);
	if (!digest)
		return -1;
	json_t *points = json_object(), *hidden = json_object();
	for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++) {
		json_object_set_new(points, t->test->id,
			json_real(weights > 0 ? a->points * weight_of(rubric, a, t->test) / weights : 0));
		if (is_hidden(t))
			keys_add(hidden, t->test->id);
	}
	return json_object_set_new(json_get(rubric, "assignments"), a->name,
		json_pack("{s:s, s:o, s:o, s:o}", "lab", a->lab->id, "digest", digest, "points", points, "hidden", hidden));
}

int course_extend_rubric(const struct course *c, json_t *rubric, struct err *e)
{
	json_object_set_new(rubric, "assignments", json_object());
	for (size_t i = 0; i < c->n; i++)
		if (add_assignment(&c->assignments[i], rubric, e) != 0)
			return -1;
	return 0;
}

/* --- stored results --- */

static const char *version_of(struct arena *a, const struct course *c)
{
	struct buf text = BUF_EMPTY;
	course_print(&text, c, COURSE_FOR_GRADERS);
	const char *version = arena_printf(a, "%016llx", (unsigned long long)hash_text(0, buf_cstr(&text)));
	buf_done(&text);
	return version;
}

static int adopt_course(const struct course *c, struct gradebook *book, const char *before, const char *folder,
	struct arena *a, struct err *e)
{
	const char *now = version_of(a, c);
	/* A submission has no digest until its grading begins. */
	json_t *labs = gradebook_select(book, "SELECT lab, max(digest != '') AS begun FROM attempts WHERE lab NOT NULL "
		"GROUP BY lab ORDER BY begun DESC, lab", NULL, 0, e), *row;
	int rc = labs ? 0 : -1;
	for (size_t i = 0; rc == 0 && (row = json_array_get(labs, i)); i++)
		if (!*before && record_int(row, "begun"))
			rc = err_set(e, "%s was graded without a course; use a new --out", folder);
		else if (!course_assignment(c, json_text(row, "lab")))
			rc = err_set(e, "%s has results for %s, which is not an assignment of this course; use a new --out", folder,
				json_text(row, "lab"));
	if (rc == 0)
		rc = gradebook_set(book, COURSE_KEY, now, e);
	json_decref(labs);
	return rc == 0 ? *before && strcmp(before, now) != 0 : -1;
}

int course_grading_begin(const struct course *c, struct gradebook *book, const char *folder, struct err *e)
{
	struct arena a;
	arena_init(&a);
	const char *before = gradebook_get(book, COURSE_KEY, &a, e);
	int rc = before ? 0 : -1;
	if (before && c)
		rc = adopt_course(c, book, before, folder, &a, e);
	else if (before && *before)
		rc = err_set(e, "%s has results that follow a course; give its folder with --course, or use a new --out",
			folder);
	arena_done(&a);
	return rc;
}
