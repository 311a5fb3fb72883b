#include "canvas_reply.h"

#include <math.h>

/* Canvas sends IDs as strings to clients that ask for it. */
int64_t canvas_submission_user(const json_t *submission)
{
	int64_t id = 0;
	if (slice_int(slice_of(json_get_string(submission, "user_id", "")), &id))
		return id;
	return json_get_int(submission, "user_id", 0);
}

static void add_submission(json_t *submissions, json_t *value)
{
	if (json_get(value, "score") && (canvas_submission_user(value) || json_is_string(json_get(value, "anonymous_id"))))
		json_array_append(submissions, value);
}

json_t *canvas_reply_read(struct slice body)
{
	json_t *reply = json_read(body, &(struct err){ "" }), *submissions = json_array();
	const json_t *group = json_get(reply, "all_submissions");
	add_submission(submissions, reply);
	for (size_t i = 0; i < json_array_size(group); i++)
		add_submission(submissions, json_array_get(group, i));
	json_decref(reply);
	return submissions;
}

static bool belongs_to(const json_t *submission, const char *field, const char *id)
{
	int64_t user = 0;
	if (strcmp(field, "user_id") != 0)
		return strcmp(json_get_string(submission, field, ""), id) == 0;
	return slice_int(slice_of(id + strspn(id, "0")), &user) && user == canvas_submission_user(submission);
}

const json_t *canvas_reply_find(const json_t *submissions, const char *field, const char *id)
{
	for (size_t i = 0; i < json_array_size(submissions); i++)
		if (!field || belongs_to(json_array_get(submissions, i), field, id))
			return json_array_get(submissions, i);
	return NULL;
}

double canvas_submission_deduction(const json_t *submission)
{
	return json_number_value(json_get(submission, "points_deducted"));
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
