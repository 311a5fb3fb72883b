/* study_saves.c - tells a learner's saves from the files that a build or a node writes, which must not restart the
 * tests forever.
 *
 * inotify does not name the writer. The lab's main file is the learner's, as is any file that was once written while
 * nothing ran. Another source file may be generated, so it interrupts only a few rounds. `writes` maps a path to true
 * if it is the learner's, or else to the number of rounds that it has interrupted. */
#include <stdlib.h>

#include "changes.h"
#include "compare.h"
#include "course_view.h"
#include "lab_files.h"
#include "study.h"

enum { INTERRUPTIONS_MAX = 3 };

int study_fd(const struct study *s)
{
	return s->changes ? changes_fd(s->changes) : -1;
}

static bool is_save(struct study *s, const char *path, bool busy)
{
	if (!busy || strcmp(path, s->file) == 0)
		json_object_set_new_nocheck(s->writes, path, json_true());
	const json_t *known = json_object_get(s->writes, path);
	if (json_is_true(known))
		return true;
	json_int_t interruptions = json_integer_value(known);
	if (!is_source_file(path) || interruptions >= INTERRUPTIONS_MAX)
		return false;
	json_object_set_new_nocheck(s->writes, path, json_integer(interruptions + (s->process.pid != 0)));
	return true;
}

/* A save in another unfinished lab moves there, unless the current lab changes with it, as in a checkout. A finished
 * lab's files count as the current lab's, which may import them. */
bool study_take_saves(struct study *s, bool busy)
{
	const struct lab *other = NULL;
	bool any = false;
	for (char *path; s->changes && (path = changes_next(s->changes)); free(path)) {
		const struct lab *lab = s->lab && strcmp(path, s->file) == 0 ? s->lab : lab_of_file(&s->w, path);
		if (!s->lab || (lab && lab != s->lab && (s->one_lab || course_omits(lab))))
			continue;
		if (!busy && slice_ends_with(slice_of(path), ".log"))
			continue;
		any = true;
		if (!is_save(s, path, busy)) {
			err_set(&s->notice, "%s changed during the tests. A node should write only to its data folder", path);
			continue;
		}
		study_run(s);
		s->saved_here |= lab == s->lab || (lab && study_is_finished(s, lab));
		other = lab ? lab : other;
	}
	if (other && !s->saved_here) {
		study_go_to_lab(s, other);
		study_run(s);
	}
	return any;
}
