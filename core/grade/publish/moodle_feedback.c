#include "moodle_feedback.h"

#include <stdio.h>
#include <unistd.h>

#include "archive_writer.h"
#include "file_list.h"
#include "files.h"
#include "identity.h"
#include "student_pages.h"

/* Moodle ignores the name in front, and splits at underscores, so the student's own name could only do harm. */
static int add_page(struct archive_writer *w, const struct class_results *r, const struct student_result *row,
	const json_t *person, struct err *e)
{
	const char *number = person_get(person, "moodle_id");
	struct buf page = BUF_EMPTY;
	if (!*number || json_get(person, "unmatched"))
		return 0;
	int rc = student_feedback_page(r, row, person, &page, NULL, e);
	if (rc == 0)
		rc = archive_add_text(w, arena_printf(&w->arena, "Participant_%s_assignsubmission_file_feedback.html", number),
			buf_as_slice(&page), false, e);
	buf_done(&page);
	return rc;
}

static int write_archive(const struct class_results *r, const char *path, struct err *e)
{
	struct archive_writer w;
	int rc = 0;
	if (archive_writer_open(&w, path, e) != 0)
		return -1;
	for (const struct student_result *row = r->student; row < r->student + r->n; row++)
		for (size_t i = 0; rc == 0 && student_recipient(r, row, i); i++)
			rc = add_page(&w, r, row, student_recipient(r, row, i), e);
	return archive_writer_close(&w, rc, e);
}

void moodle_feedback_write(const struct class_results *r, const char *folder, json_t *warnings)
{
	struct arena *a = &r->term->arena;
	const char *path = path_join(a, folder, MOODLE_FEEDBACK), *partial = path_join(a, folder, "." MOODLE_FEEDBACK);
	struct err e = { "" };
	unlink(path);
	unlink(partial);
	if (!file_exists(path_join(a, folder, "moodle-worksheet.csv")))
		return;
	if (write_archive(r, partial, &e) != 0 || (rename(partial, path) != 0 && err_errno(&e, "cannot rename it") != 0))
		warning_add(warnings, MOODLE_FEEDBACK " was not written: %s", e.text);
}
