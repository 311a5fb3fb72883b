
#include <stdio.h>
#include <unistd.h>

#include "base/files.h"
#include "grade/intake/moodle_worksheet.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/person_name.h"
#include "grade/intake/platform.h"
#include "grade/intake/records.h"
#include "archive_writer.h"
#include "student_pages.h"

struct feedback {
	const struct class_results *results;
	struct arena *arena;
	struct archive_writer archive;
	size_t pages;
	json_t *groups; /* the names of those that were seen, as keys */
	json_t *warnings;
};

/* Moodle ignores the name in front, and splits at underscores, so the student's own name could only do harm. */
static int add_page(struct feedback *f, const char *number, const struct student_result *row, const json_t *person,
	struct err *e)
{
	struct buf page = BUF_EMPTY;
	const char *name = arena_printf(f->arena, "Participant_%s_assignsubmission_file_feedback.html", number);
	int rc = student_feedback_page(f->results, row, person, &page, NULL, e);
	if (rc == 0)
		rc = archive_add_text(&f->archive, name, buf_as_slice(&page), false, e);
	f->pages++;
	buf_done(&page);
	return rc;
}

/* --- groups --- */

/* The exported lab whose worksheet has groups; labs_n if there is none. */
static size_t group_lab(const struct semester *t)
{
	const json_t *row;
	labs_foreach(t, lab)
		for (size_t i = 0; t->lab[lab].named && (row = json_array_get(t->lab[lab].roster, i)); i++)
			if (json_get(row, "moodle_id") && json_get(row, "group"))
				return lab;
	return t->labs_n;
}

/* The name and number that the download gave the student's work; or NULL. */
static const json_t *submitter_of(const struct student *s, size_t lab)
{
	const struct attempt *a = student_shown_attempt(&s->lab[lab]);
	const json_t *submitter = a ? identity_person(a->identity, 0) : NULL;
	return json_get(submitter, "moodle_id") ? submitter : NULL;
}

/* Such a download is from a release that reads participant numbers. A group may also be named after a member. */
static bool has_own_copy(const struct student *s, size_t lab)
{
	const json_t *submitter = submitter_of(s, lab), *in_sheet = s->lab[lab].roster_row;
	return moodle_names_member(person_get(submitter, "name"), in_sheet) &&
		records_agree(submitter, in_sheet, "moodle_id");
}

/* Whether a member may get the page of the row: it must be theirs too, down to the reasons for their points. */
static bool shares_page(const struct class_results *r, const struct student_result *row, const struct student *member,
	const json_t *title)
{
	const struct student_result *rows[] = { row, r->row_of[member - r->term->student] };
	uint64_t versions[ARRAY_LEN(rows)] = { 0 };
	bool written = rows[1] && student_recipient(r, rows[1], rows[1]->members_n - 1); /* no member is held back */
	for (size_t i = 0; written && rows[1] != row && i < ARRAY_LEN(rows); i++) {
		struct buf page = BUF_EMPTY;
		written = student_feedback_page(r, rows[i], title, &page, &versions[i], IGNORED_ERROR) == 0;
		buf_done(&page);
	}
	return written && versions[0] == versions[1];
}

static int add_group_page(struct feedback *f, const struct student_result *row, size_t lab, struct err *e)
{
	struct semester *t = f->results->term;
	const char *group = person_get(row->student->lab[lab].roster_row, "group");
	const json_t *submitter = submitter_of(row->student, lab);
	const char *number = person_get(submitter, "moodle_id"), *problem = NULL;
	json_t *title = semester_object(t);
	if (!*group || json_get(f->groups, group)) /* without a group, the roster's warning names the student */
		return 0;
	keys_add(f->groups, group);
	person_set(title, "name", group);
	if (strcmp(number, MOODLE_DEFAULT_GROUP) == 0)
		problem = "it has no number in Moodle";
	else if (!group_name_match(group, person_get(submitter, "name"), true))
		problem = "only Moodle's download has a group's number, and its work did not come from there";
	for (const struct student *s = t->student; !problem && s < t->student + t->students_n; s++) {
		const json_t *in_sheet = s->lab[lab].roster_row;
		if (record_has(in_sheet, "group", group)) {
			if (!shares_page(f->results, row, s, title))
				problem = "Moodle gives one page to all members, but theirs differ";
		} else if (record_has(in_sheet, "moodle_id", number)) {
			return err_set(e, "%s is the number of the group \"%.80s\", and of a participant outside it. Releases of "
				"Moodle differ in who would get the page. Hand out the pages in students/ yourself", number, group);
		}
	}
	if (!problem)
		return add_page(f, number, row, title, e);
	warning_add(f->warnings, MOODLE_FEEDBACK " has no page for the group \"%s\": %s. Hand out the pages in students/ "
		"yourself, and delete any that you uploaded before", group, problem);
	return 0;
}

/* --- the archive --- */

static int add_row(struct feedback *f, const struct student_result *row, size_t lab, struct err *e)
{
	const struct semester *t = f->results->term;
	const json_t *person;
	if (lab < t->labs_n && student_recipient(f->results, row, 0) && !has_own_copy(row->student, lab))
		return add_group_page(f, row, lab, e);
	for (size_t i = 0; (person = student_recipient(f->results, row, i)); i++)
		if (json_get(person, "moodle_id") && !json_get(person, "unmatched") &&
		    add_page(f, person_get(person, "moodle_id"), row, person, e) != 0)
			return -1;
	return 0;
}

static int write_archive(const struct class_results *r, const char *path, json_t *warnings, struct err *e)
{
	struct feedback f = { .results = r, .arena = &r->term->arena, .groups = semester_object(r->term),
		.warnings = warnings };
	size_t lab = group_lab(r->term);
	int rc = 0;
	if (archive_writer_open(&f.archive, path, e) != 0)
		return -1;
	for (const struct student_result *row = r->student; rc == 0 && row < r->student + r->n; row++)
		rc = add_row(&f, row, lab, e);
	if (rc == 0 && !f.pages)
		rc = err_set(e, "it would have no pages");
	return archive_writer_close(&f.archive, rc, e);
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
	if (write_archive(r, partial, warnings, &e) != 0 ||
	    (rename(partial, path) != 0 && err_errno(&e, "cannot rename it") != 0))
		warning_add(warnings, MOODLE_FEEDBACK " was not written: %s", e.text);
}
