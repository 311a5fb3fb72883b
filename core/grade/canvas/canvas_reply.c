#include "canvas.h"

#include <math.h>

#include "base/shorten.h"
#include "grade/intake/records.h"

enum { MESSAGE_BYTES = 300 };

int64_t canvas_id(const json_t *object, const char *key)
{
	int64_t id = 0;
	return slice_int(slice_of(json_text(object, key)), &id) ? id : record_int(object, key);
}

static void add_submission(json_t *submissions, json_t *value)
{
	if (json_get(value, "score") && (canvas_id(value, "user_id") || json_is_string(json_get(value, "anonymous_id"))))
		json_array_append(submissions, value);
}

json_t *canvas_reply_read(struct slice body)
{
	json_t *reply = json_read(body, IGNORED_ERROR), *submissions = json_array();
	const json_t *group = json_get(reply, "all_submissions");
	add_submission(submissions, reply);
	json_t *member;
	list_foreach(group, member)
		add_submission(submissions, member);
	json_decref(reply);
	return submissions;
}

static bool belongs_to(const json_t *submission, const char *field, const char *id)
{
	int64_t user = 0;
	if (strcmp(field, "user_id") != 0)
		return record_has(submission, field, id);
	return slice_int(slice_of(id + strspn(id, "0")), &user) && user == canvas_id(submission, "user_id");
}

const json_t *canvas_reply_find(const json_t *submissions, const char *field, const char *id)
{
	json_t *submission;
	list_foreach(submissions, submission)
		if (!field || belongs_to(submission, field, id))
			return submission;
	return NULL;
}

double canvas_submission_deduction(const json_t *submission)
{
	return record_number(submission, "points_deducted");
}

double canvas_submission_score(const json_t *submission)
{
	const json_t *entered = json_get(submission, "entered_score"), *score = json_get(submission, "score");
	if (json_is_number(entered))
		return json_number_value(entered);
	return json_is_number(score) ? json_number_value(score) + canvas_submission_deduction(submission) : (double)NAN;
}

/* After a deduction, the entered score is the sum of two numbers that may each be rounded to two decimals. */
bool canvas_submission_confirms(const json_t *submission, double points)
{
	double tolerance = canvas_submission_deduction(submission) > 0 ? 0.0101 : 0.005;
	return fabs(canvas_submission_score(submission) - points) < tolerance;
}

/* "errors" is a string, a list of {"message": ...}, or an object that maps fields to such lists. */
static void add_messages(struct buf *text, json_t *value)
{
	if (json_get(value, "message"))
		value = json_get(value, "message");
	if (json_is_string(value))
		buf_printf(text, "%s%s", text->n ? "; " : "", json_string_value(value));
	json_t *element;
	list_foreach(value, element)
		add_messages(text, element);
	for (void *i = json_object_iter(value); i; i = json_object_iter_next(value, i))
		add_messages(text, json_object_iter_value(i));
}

void canvas_reply_print_error(struct buf *b, struct slice body)
{
	static const char *const keys[] = { "errors", "error", "message" };
	json_t *reply = json_read(body, IGNORED_ERROR);
	struct buf text = BUF_EMPTY;
	char message[MESSAGE_BYTES];
	for (size_t i = 0; i < ARRAY_LEN(keys) && !text.n; i++)
		add_messages(&text, json_get(reply, keys[i]));
	if (!reply && body.n && slice_utf8(body) && !memchr(body.s, '<', body.n))
		buf_slice(&text, body);
	shorten_copy(message, sizeof message, (struct slice){ buf_cstr(&text), strcspn(buf_cstr(&text), "\r\n") });
	if (*message)
		buf_printf(b, " Canvas says: \"%s\"", message);
	buf_done(&text);
	json_decref(reply);
}
