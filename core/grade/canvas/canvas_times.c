#include "canvas.h"

#include <math.h>
#include <strings.h>

#include "base/file_list.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/intake/timestamp.h"
#include "grade/score/lateness.h"

enum { DAYS_MAX = 10000 };

bool canvas_times_is_url(const char *value)
{
	return value && (strncasecmp(value, "https://", strlen("https://")) == 0 ||
		strncasecmp(value, "http://", strlen("http://")) == 0);
}

/* The start of a time's minute; 0 if it is missing or has no zone. */
static int64_t minute_of(const json_t *object, const char *key)
{
	struct timestamp t;
	return timestamp_parse(json_text(object, key), &t) && t.has_zone ? t.seconds - t.seconds % MINUTE_S : 0;
}

int64_t canvas_class_due_s(const struct canvas_assignment *a)
{
	return minute_of(a->settings, "due_at");
}

int64_t canvas_own_due_s(const json_t *submission)
{
	return minute_of(submission, "cached_due_date");
}

/* Every student has a due date of their own, which is the class's unless an override applies to them. */
const char *canvas_extension(const struct canvas_assignment *a, const json_t *submission)
{
	return canvas_own_due_s(submission) > canvas_class_due_s(a) ? json_text(submission, "cached_due_date") : "";
}

static void add_extension(const struct canvas_assignment *a, json_t *times, const json_t *submission)
{
	if (canvas_own_due_s(submission) > minute_of(times, "due"))
		person_set(times, "due", canvas_extension(a, submission));
}

/* An override can remove the due date. */
static bool lacks_due_date(const struct canvas_assignment *a, const json_t *submission)
{
	return canvas_class_due_s(a) && json_is_null(json_get(submission, "cached_due_date"));
}

bool canvas_is_never_due(const struct canvas_assignment *a, const json_t *submission)
{
	return lacks_due_date(a, submission) || record_has(submission, "late_policy_status", "extended");
}

/* A grader can set an attempt's status. -1 if the time decides. */
static int64_t seconds_late(const struct canvas_assignment *a, const json_t *submission, const json_t *attempt)
{
	const char *status = json_text(attempt, "late_policy_status");
	double seconds = record_number(attempt, "seconds_late");
	if (strcmp(status, "late") == 0 && seconds > 0)
		return (int64_t)fmin(ceil(seconds), (double)DAYS_MAX * DAY_S);
	return lacks_due_date(a, submission) || (*status && word_in(status, "none extended")) ? 0 : -1;
}

json_t *canvas_times_of(struct canvas_assignment *a, const json_t *identity, const json_t *own)
{
	json_t *times = json_pack("{s:s, s:s}", "source", TIME_CANVAS, "due", "");
	const json_t *authors = canvas_authors(a, identity), *submission;
	int64_t least_s = INT64_MAX;
	add_extension(a, times, own);
	list_foreach(authors, submission) {
		const json_t *attempt = canvas_attempt_with(a, submission, identity);
		if (!minute_of(attempt, "submitted_at"))
			continue;
		int64_t late_s = seconds_late(a, submission, attempt);
		add_extension(a, times, submission);
		json_object_set(times, "submitted", json_get(attempt, "submitted_at"));
		if (late_s >= 0 && late_s < least_s)
			least_s = late_s;
	}
	if (least_s == INT64_MAX)
		return times;
	json_object_del(times, "submitted");
	record_set_int(times, "days", (least_s + DAY_S - 1) / DAY_S);
	if (least_s)
		record_set_int(times, "seconds", least_s);
	return times;
}

json_t *canvas_times_read(struct canvas_assignment *a, json_t *identities, json_t *warnings, struct err *e)
{
	if (!json_object_size(a->settings)) {
		err_set(e, "--times: %s, so extensions are unknown. Use a token that may read it", a->unread);
		return NULL;
	}
	json_t *rows = json_array(), *identity;
	const char *who;
	json_object_foreach(identities, who, identity) {
		json_t *row = canvas_times_of(a, identity, NULL);
		record_set_int(row, "row", (json_int_t)json_array_size(rows) + 1);
		record_set_text(row, "student", who);
		json_object_set_new(row, "assignment", json_string(""));
		if (json_get(row, "submitted") || json_get(row, "days"))
			json_array_append(rows, row);
		else
			warning_add(warnings, "--times: Canvas has no attempt with the files of \"%s\"", who);
		json_decref(row);
	}
	if (json_array_size(rows))
		return rows;
	err_set(e, "%s has none of these files. Pass that assignment's download, with Canvas's file names", a->canvas.url);
	json_decref(rows);
	return NULL;
}
