#include "course_lesson.h"

#include <stdlib.h>

#include "base/markdown_source.h"
#include "grade/intake/records.h"
#include "judge/lab/mit_course.h"
#include "judge/lab/registry.h"
#include "course_text.h"
#include "course_view.h"

enum { LESSON_MAX = 1 << 20 };

char *course_lesson_file(const char *file)
{
	const struct course *c = course_followed();
	char *relative = xasprintf("lessons/%s", file);
	struct buf path = BUF_EMPTY;
	bool found = c && !strstr(file, "..") && course_file(c, relative, &path, IGNORED_ERROR) == 0;
	char *result = found ? xstrdup(buf_cstr(&path)) : NULL;
	buf_done(&path);
	free(relative);
	return result;
}

int course_lesson_read(const struct lab *lab, struct buf *out, struct err *e)
{
	char *name = xasprintf("%s.md", lab->id), *path = course_omits(lab) ? NULL : course_lesson_file(name);
	int rc = !path ? 0 : markdown_source_read(path, LESSON_MAX, out, e) == 0 ? 1 : -1;
	free(path);
	free(name);
	return rc;
}

static bool lists_part(const struct test *tests, struct slice part)
{
	for (const struct test *t = tests; t && t->id; t++)
		if (t->part && t->part->id && (!part.n || slice_is(part, t->part->id)))
			return true;
	return false;
}

static bool has_part(const struct lab *lab, struct slice part)
{
	return lists_part(lab->tests, part) || lists_part(lab->optional, part);
}

/* An assignment of only `storm` has no part of its own, and needs the whole lesson. */
bool course_omits_part(const struct lab *lab, struct slice part)
{
	const struct lab *view = course_lab(lab->id);
	return view && part.n && has_part(view, SLICE_NONE) && !has_part(view, part) &&
		has_part(registry_find(lab->id), part);
}

void course_lesson_note(const struct lab *lab, struct buf *b)
{
	if (mit_course_is_followed() && strcmp(lab->id, "raft") == 0)
		buf_str(b, "\n**MIT 6.5840:** read this lesson for its ideas and rules. Its code and message formats are for "
			"dlab's own SDK. See `dlab guide mit`.\n");
	for (const struct assignment *a = NULL; (a = course_next_assignment(lab, a));) {
		buf_printf(b, "\n**Assignment %s:** ", a->name);
		assignment_print_terms(b, a);
		for (size_t i = 0; i < a->parts_n; i++)
			buf_printf(b, "%s`%s`", i ? ", " : ". It covers ", a->parts[i]);
		buf_str(b, ".");
		for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++)
			if (t->file && !t->file->hidden)
				buf_printf(b, " It adds the test `%s`: %s.", t->test->id, t->test->title);
		buf_char(b, '\n');
	}
}
