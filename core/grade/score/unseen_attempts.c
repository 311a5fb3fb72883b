#include "semester_attempts.h"

#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/platform.h"
#include "grade/intake/records.h"
#include "grade/intake/timestamp.h"
#include "lateness.h"
#include "semester_scores.h"

static bool has_upload(struct semester *t, const struct student_lab *s, const char *upload)
{
	struct platform_name name;
	for (size_t i = 0; i < s->attempts_n; i++) {
		const json_t *files = json_get(s->attempt[i]->identity, "files");
		const char *file;
		for (size_t k = 0; (file = list_text(files, k)); k++)
			if (platform_parse_canvas(&t->arena, path_name(file), &name) && strcmp(name.attachment, upload) == 0)
				return true;
	}
	return false;
}

static bool was_seen(struct semester *t, const struct student_lab *s, const json_t *listed)
{
	const json_t *uploads = json_get(listed, "uploads");
	size_t seen = 0;
	for (size_t i = 0; i < s->attempts_n; i++)
		if (timestamp_seconds(s->attempt[i]->time, "submitted") == timestamp_seconds(listed, "submitted") ||
		    timestamp_seconds(s->attempt[i]->given, "submitted") == timestamp_seconds(listed, "submitted"))
			return true;
	for (size_t i = 0; i < json_array_size(uploads); i++)
		seen += has_upload(t, s, list_text(uploads, i));
	return seen && seen == json_array_size(uploads);
}

/* Unless the best attempt counts, the platform's active one does, or else the last one before the cutoff. */
static bool could_count(struct semester *t, const struct student_lab *s, const json_t *listed)
{
	const struct submission_time *counted = &s->counted->submitted;
	int64_t at_s = timestamp_seconds(listed, "submitted");
	if (!at_s || (json_get(listed, "no_better") && !late_has_cost(s->late)))
		return false;
	bool is_superseded = attempt_latest(s) == s->counted || counted->kind != TIME_EXACT || counted->value > at_s;
	if (is_superseded && !t->lab[s->counted->lab].assignment->best_attempt &&
	    !record_is(s->late, "past_cutoff"))
		return false;
	return semester_later_work_could_count(t, s, at_s);
}

const json_t *unseen_attempt_that_could_count(struct semester *t, const struct student_lab *s)
{
	if (!t->course || t->untested)
		return NULL;
	json_t *all = semester_array(t);
	const json_t *latest = NULL, *listed;
	json_array_extend(all, json_get(s->roster_row, ROSTER_CANVAS_ATTEMPTS));
	json_array_remove(all, 0); /* the check of a push compares Canvas's current attempt (push_doubts.c) */
	for (size_t i = 0; i < s->attempts_n; i++)
		json_array_extend(all, json_get(s->attempt[i]->identity, "history"));
	list_foreach(all, listed)
		if (timestamp_seconds(listed, "submitted") > timestamp_seconds(latest, "submitted") &&
		    could_count(t, s, listed) && !was_seen(t, s, listed))
			latest = listed;
	return latest;
}

bool has_only_unseen_work(const struct student_lab *s)
{
	bool in_moodle = json_get(s->roster_row, "moodle_id") && json_get(s->roster_row, "submitted");
	bool in_canvas = json_array_size(json_get(s->roster_row, ROSTER_CANVAS_ATTEMPTS));
	return (in_moodle || in_canvas) && !s->attempts_n && !s->scored && !s->excuse;
}
