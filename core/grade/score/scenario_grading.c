#include "lab_tests.h"

#include "base/files.h"
#include "grade/intake/output_folder.h"
#include "judge/play/scenario_test.h"
#include "assignments.h"

const char *scenario_grading_path(struct arena *a, const char *folder, const char *lab, const char *test)
{
	return arena_printf(a, "%s/scenarios/%s/%s" SCENARIO_EXTENSION, folder, lab, test);
}

void scenario_grading_list(struct arena *a, const char *folder, const char *lab, struct file_list *ids)
{
	struct file_list files = file_list_entries(a, arena_printf(a, "%s/scenarios/%s", folder, lab));
	for (size_t i = 0; i < files.n; i++) {
		const char *name = path_name(files.path[i]);
		file_list_add(a, ids, arena_printf(a, "%.*s", (int)strcspn(name, "."), name));
	}
}

/* Independent of the order of the options. */
static const char *digest_of(struct arena *a, const struct lab *lab)
{
	uint64_t sum = 0;
	bool own_tests = false;
	for (const struct test *t = lab->tests; t->id; t++) {
		const struct scenario *s = scenario_of_test(t);
		sum += s ? hash_bytes(hash_bytes(0, t->id, strlen(t->id)), s->source, strlen(s->source)) : 0;
		own_tests |= !s;
	}
	return arena_printf(a, "%s %llx", own_tests ? "lab" : "only", (unsigned long long)sum);
}

/* Otherwise students who are graded later would have other tests than the rest. */
static int need_same_scenarios(struct arena *a, const struct grading *g, struct gradebook *book, const struct lab *lab,
	struct err *e)
{
	const char *digest = digest_of(a, lab);
	struct buf kept = BUF_EMPTY;
	buf_str(&kept, digest);
	int rc = gradebook_keep(book, arena_printf(a, "scenarios %s", lab->id), &kept, e);
	if (rc == 0 && strcmp(buf_cstr(&kept), digest) != 0)
		rc = err_set(e, "%s was begun with other scenarios for %s. Give the same --labs and --scenario options with "
			"unchanged files, or use a new --out", g->folder, lab->id);
	buf_done(&kept);
	return rc;
}

static int copy_scenarios(struct arena *a, const struct grading *g, const struct lab *lab, struct err *e)
{
	for (const struct test *t = lab->tests; t->id; t++) {
		const struct scenario *s = scenario_of_test(t);
		const char *path = scenario_grading_path(a, g->folder, lab->id, t->id);
		if (s && (folder_make(path_parent(a, path), e) != 0 || file_replace(path, slice_of(s->source), e) != 0))
			return -1;
	}
	return 0;
}

/* Nodes that run as other users must not read hidden tests or their results. */
static int make_private_folders(struct arena *a, const struct grading *g, struct err *e)
{
	for (const struct lab *const *lab = g->labs; *lab; lab++)
		for (const struct test *t = (*lab)->tests; t->id; t++)
			if (assignment_hides(g->rubric, (*lab)->id, t->id))
				return shared_folder_make_private(path_join(a, g->folder, "scenarios"), e) == 0 ?
					shared_folder_make_private(path_join(a, g->folder, HIDDEN_FOLDER), e) : -1;
	return 0;
}

int scenario_grading_begin(const struct grading *g, struct gradebook *book, struct err *e)
{
	struct arena a;
	bool course = rubric_has_course(g->rubric); /* its results record the tests that they belong to */
	arena_init(&a);
	int rc = make_private_folders(&a, g, e);
	for (const struct lab *const *lab = g->labs; *lab && rc == 0; lab++)
		rc = course || need_same_scenarios(&a, g, book, *lab, e) == 0 ? copy_scenarios(&a, g, *lab, e) : -1;
	arena_done(&a);
	return rc;
}
