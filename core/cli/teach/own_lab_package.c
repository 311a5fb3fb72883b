#include "cmd_course.h"

#include <stdlib.h>

#include "authoring/course_checks.h"
#include "base/file_list.h"
#include "base/files.h"
#include "base/subprocess.h"
#include "cli/command/cmd.h"
#include "grade/publish/package/package.h"
#include "judge/lab/registry.h"
#include "judge/play/live/scenario_files.h"
#include "learner/catalogue/lab_search.h"
#include "learner/workspace/reference.h"

#define DEMO "demo" SCENARIO_EXTENSION

/* The original's grader may import a file that no `include:` line names. */
static int try_grader(const struct lab *lab, const struct test *t, const char *node, const char *copy,
	const char *scratch, struct err *e)
{
	const char *argv[] = { "dlab", "test", lab->id, "--test", t->id, "--seed", "1", "--", "python3", node, NULL };
	int status = lab_search_restrict((const char *[]){ copy, NULL }, e) == 0 ? dlab_run_quietly(argv, scratch, e) : -1;
	if (status > EXIT_FAILED)
		return err_set(e, "the lab %s does not work in the copy that students get. Name each file that its grader "
			"needs in an `include:` line of lab.txt", lab->id);
	return status < 0 ? -1 : 0;
}

static bool is_hidden_test(const struct course *c, const char *path)
{
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++)
		for (size_t i = 0; i < a->scenarios_n; i++)
			if (a->scenarios[i].hidden && path_same_file(a->scenarios[i].scenario->path, path))
				return true;
	return false;
}

/* Only a demo that runs the reference plays from a recording. */
static int add_demo(struct course *c, const struct lab *lab, const char *copy, const char *scratch, struct err *e)
{
	struct arena *a = &c->arena;
	const char *folder = registry_folder(lab->id), *demo = path_join(a, folder, DEMO);
	const char *recording = path_join(a, copy, "demo.db"), *copied = path_join(a, copy, DEMO);
	if (!file_exists(demo) || file_exists(recording) || is_hidden_test(c, demo))
		return 0;
	struct scenario *s = scenario_load(demo, e);
	if (!s)
		return -1;
	bool runs_reference = s->lab && strcmp(s->lab, lab->id) == 0 && !s->node && !s->command;
	scenario_free(s);
	if (!runs_reference)
		return 0;
	if (lab_search_restrict((const char *[]){ folder, NULL }, e) != 0 || demo_record(demo, recording, scratch, e) != 0)
		return -1;
	return file_exists(copied) ? 0 : file_copy_new(demo, copied, e);
}

int own_labs_package(struct course *c, const char *copy, const char *scratch, struct err *e)
{
	int rc = 0;
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n && rc == 0; a++) {
		struct reference reference;
		if (!registry_folder(a->lab->id) || !course_opens_lab(c, a) ||
		    !reference_find(&reference, "", a->lab, language_find("python")))
			continue;
		const char *lab_copy = arena_printf(&c->arena, "%s/labs/%s", copy, a->lab->id);
		for (const struct test *t = NULL; rc == 0 && (t = own_lab_next_test(c, a, t));)
			rc = try_grader(a->lab, t, path_join(&c->arena, reference.folder, reference.files[0]),
				lab_copy, scratch, e);
		if (rc == 0)
			rc = add_demo(c, a->lab, lab_copy, scratch, e);
		reference_done(&reference);
	}
	return rc;
}
