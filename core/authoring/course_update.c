#include "course_update.h"

#include <stdlib.h>

#include "base/files.h"
#include "course/course_copy.h"
#include "course/course_text.h"
#include "course/workspace_course.h"
#include "judge/lab/registry.h"
#include "learner/workspace/workspace_labs.h"

/* --- what has changed --- */

static bool same_tests(const struct assignment *a, const struct assignment *b)
{
	bool same = strcmp(a->lab_id, b->lab_id) == 0 && a->parts_n == b->parts_n && a->scenarios_n == b->scenarios_n &&
		a->withheld == b->withheld;
	for (size_t i = 0; same && i < a->parts_n; i++)
		same = strcmp(a->parts[i], b->parts[i]) == 0;
	for (size_t i = 0; same && i < a->scenarios_n; i++)
		same = strcmp(a->scenarios[i].path, b->scenarios[i].path) == 0;
	return same;
}

static void report_assignment(struct buf *b, const struct assignment *old, const struct assignment *a)
{
	struct buf was = BUF_EMPTY, is = BUF_EMPTY;
	if (old->due.at_s != a->due.at_s)
		buf_printf(b, "  %s is now due %s (before: %s)\n", a->name, a->due.at_s ? a->due.text : "at any time",
			old->due.at_s ? old->due.text : "at any time");
	if (old->points != a->points)
		buf_printf(b, "  %s now has %s points (before: %s)\n", a->name, points_text(a->points).s,
			points_text(old->points).s);
	if (!same_tests(old, a))
		buf_printf(b, "  %s has other tests; `dlab list %s` shows them\n", a->name, a->lab_id);
	if (old->challenge != a->challenge)
		buf_printf(b, "  %s %s challenge mode\n", a->name, a->challenge ? "now requires" : "no longer requires");
	assignment_print_late(&was, old);
	assignment_print_late(&is, a);
	if (!slice_eq(buf_as_slice(&was), buf_as_slice(&is)))
		buf_printf(b, "  late work in %s: %s\n", a->name, is.n ? buf_cstr(&is) : "no deduction");
	buf_done(&was);
	buf_done(&is);
}

static void report_assignments(struct buf *b, const struct course *old, const struct course *now)
{
	for (const struct assignment *a = now->assignments; a < now->assignments + now->n; a++) {
		if (course_assignment(old, a->name))
			report_assignment(b, course_assignment(old, a->name), a);
		else
			buf_printf(b, "  %s is new%s%s\n", a->name, a->due.at_s ? ", and due " : "", a->due.text);
	}
	for (const struct assignment *a = old->assignments; a < old->assignments + old->n; a++)
		if (!course_assignment(now, a->name))
			buf_printf(b, "  %s was removed; your code and your progress are kept\n", a->name);
}

static char *read_manifest(const char *copy)
{
	char *path = xasprintf("%s/" COURSE_MANIFEST, copy);
	struct buf text = BUF_EMPTY;
	file_read(path, COURSE_FILE_MAX, &text, &(struct err){ "" });
	char *manifest = xstrdup(buf_cstr(&text));
	buf_done(&text);
	free(path);
	return manifest;
}

/* Both copies are verified. Returns false if they are the same. */
static bool report_changes(struct buf *b, const char *old_copy, const char *new_copy)
{
	struct course *old = course_read(old_copy, &(struct err){ "" }), *now = course_read(new_copy, &(struct err){ "" });
	char *old_files = read_manifest(old_copy), *new_files = read_manifest(new_copy), *rest = NULL;
	bool changed = false;
	if (old && now)
		report_assignments(b, old, now);
	for (char *line = strtok_r(new_files, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
		const char *path = strchrnul(line, ' ');
		bool differs = !strstr(old_files, line);
		if (differs && strcmp(path, " " COURSE_FILE) != 0)
			buf_printf(b, " %s %s\n", path, strstr(old_files, path) ? "has changed" : "is new");
		changed |= differs;
	}
	free(new_files);
	new_files = read_manifest(new_copy);
	for (char *line = strtok_r(old_files, "\r\n", &rest); line; line = strtok_r(NULL, "\r\n", &rest))
		changed |= !strstr(new_files, line);
	free(old_files);
	free(new_files);
	course_free(old);
	course_free(now);
	return changed;
}

/* --- the update --- */

static int add_labs(struct workspace *w, struct err *e)
{
	for (const struct lab *const *lab = registry_listed(); *lab; lab++)
		if (!workspace_has_lab(w, *lab) && workspace_need_lab(w, *lab, e) != 0)
			return -1;
	return 0;
}

static int switch_copy(struct workspace *w, const struct course *c, struct buf *report, struct err *e)
{
	struct buf changes = BUF_EMPTY;
	bool had_course = workspace_has_course(w->doc);
	char *old_copy = workspace_course_copy(w->root, w->doc, &(struct err){ "" });
	json_t *old_name = json_incref(json_get(json_get(w->doc, "course"), "copy"));
	char *new_copy = workspace_course_stage(w->root, w->doc, c, e) == 0 ?
		workspace_course_copy(w->root, w->doc, e) : NULL;
	bool unchanged = old_copy && new_copy && !report_changes(&changes, old_copy, new_copy);
	if (unchanged) /* only the source may be another */
		json_object_set(json_get(w->doc, "course"), "copy", old_name);
	int rc = new_copy ? workspace_write(w->root, w->doc, e) : -1;
	if (rc == 0)
		workspace_course_prune(w->root, w->doc);
	buf_printf(report, unchanged ? "%s is up to date.\n" : old_copy ? "Updated %s.\n" :
		had_course ? "Repaired the copy of %s.\n" : "This workspace now follows %s.\n", c->title);
	buf_str(report, buf_cstr(&changes));
	json_decref(old_name);
	free(old_copy);
	free(new_copy);
	buf_done(&changes);
	return rc;
}

int course_update(struct workspace *w, const struct course *c, struct buf *report, struct err *e)
{
	workspace_lock(w);
	bool done = add_labs(w, e) == 0 && switch_copy(w, c, report, e) == 0 && course_readme_update(w->root, c, e) == 0;
	workspace_unlock();
	return done ? 0 : -1;
}
