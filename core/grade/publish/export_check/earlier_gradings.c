#include "export_rules.h"

#include "timestamp.h"

static bool is_of_lab(const struct semester *t, const json_t *entry, const struct attempt *a)
{
	return strcmp(json_text(entry, "lab"), t->lab[a->lab].name) == 0;
}

/* The digest of the tests follows a "+". */
static bool has_files_of(const json_t *entry, const struct attempt *a)
{
	const char *digest = json_text(a->entry, "digest");
	return strncmp(json_text(entry, "digest"), digest, strcspn(digest, "+")) == 0;
}

/* A run after this time found other files in the attempt's submission. */
static bool had_other_files(const struct semester *t, const struct attempt *a, int64_t after_s)
{
	const json_t *first = json_array_get(a->entries, 0), *entry;
	for (size_t i = 0; (entry = json_array_get(t->entries, i)) != first; i++)
		if (strcmp(json_text(entry, "who"), a->who) == 0 && is_of_lab(t, entry, a) &&
		    timestamp_seconds(entry, "graded") > after_s && *json_text(entry, "digest") && !has_files_of(entry, a))
			return true;
	return false;
}

/* The names of the submissions that came with the attempt, as keys; owned. */
static json_t *download_of(const struct semester *t, const struct attempt *a)
{
	const char *run = json_text(json_array_get(a->entries, 0), "run");
	json_t *names = json_object(), *entry;
	for (size_t i = 0; (entry = json_array_get(t->entries, i)); i++)
		if (strcmp(json_text(entry, "run"), run) == 0 && is_of_lab(t, entry, a))
			json_object_set_new_nocheck(names, json_text(entry, "who"), json_true());
	return names;
}

/* The same files were there before, under this name or under one that the instructor has corrected. */
static bool was_seen_before(const struct semester *t, const struct attempt *a, const json_t *download)
{
	const json_t *first = json_array_get(a->entries, 0), *entry;
	for (size_t i = 0; (entry = json_array_get(t->entries, i)) != first; i++) {
		const char *who = json_text(entry, "who");
		const json_t *submitter = json_array_get(json_get(json_get(entry, "facts"), "people"), 0);
		bool was_renamed = !json_get(download, who) && (!submitter || json_get(submitter, "unmatched"));
		if (is_of_lab(t, entry, a) && (strcmp(who, a->who) == 0 || (was_renamed && has_files_of(entry, a))))
			return true;
	}
	return false;
}

/* An earlier run graded the class if the attempt came with a new download of the same submissions, or if the
 * instructor then gave the student a zero. Otherwise that run must have had a roster, and been much larger. */
static bool class_was_graded(const struct semester *t, const struct attempt *a, const json_t *download,
	const struct student_lab *s, int64_t after_s)
{
	const json_t *first = json_array_get(a->entries, 0), *entry;
	const char *run = "";
	size_t in_run = 0;
	for (size_t i = 0; (entry = json_array_get(t->entries, i)) != first; i++) {
		if (!is_of_lab(t, entry, a) || timestamp_seconds(entry, "graded") <= after_s ||
		    strcmp(json_text(entry, "run"), json_text(first, "run")) == 0)
			continue;
		in_run = strcmp(json_text(entry, "run"), run) == 0 ? in_run + 1 : 1;
		run = json_text(entry, "run");
		bool was_larger = s->roster_row && in_run > 2 * json_object_size(download);
		if (s->had_zero || was_larger || json_get(download, json_text(entry, "who")))
			return true;
	}
	return false;
}

/* A run after this time graded the class, and the student had no work in it. */
static bool lacked_work(const struct semester *t, const struct student_lab *s, const struct attempt *a, int64_t after_s)
{
	for (size_t i = 0; s->attempt[i] != a; i++)
		if (!*s->attempt[i]->problem)
			return false;
	json_t *download = download_of(t, a);
	bool lacked = class_was_graded(t, a, download, s, after_s) && !was_seen_before(t, a, download);
	json_decref(download);
	return lacked;
}

/* A zero from missing.csv shows that the work was absent after the due date, whenever the class was graded. */
bool earlier_grading_casts_doubt(const struct semester *t, const struct student_lab *s, const struct attempt *a)
{
	int64_t due_s = t->lab[a->lab].assignment->due.last_s;
	return had_other_files(t, a, due_s) || lacked_work(t, s, a, s->had_zero ? 0 : due_s);
}
