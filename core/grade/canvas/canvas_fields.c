#include "canvas.h"

#include "base/file_list.h"
#include "grade/intake/timestamp.h"

static bool is_flag(const json_t *value)
{
	return json_is_boolean(value);
}

static bool is_number(const json_t *value)
{
	return json_is_number(value);
}

static bool is_id(const json_t *value)
{
	int64_t id;
	return json_is_integer(value) || (json_is_string(value) && slice_int(slice_of(json_string_value(value)), &id));
}

static bool is_time(const json_t *value)
{
	struct timestamp t;
	return json_is_string(value) && timestamp_parse(json_string_value(value), &t) && t.has_zone;
}

static bool is_late_status(const json_t *value)
{
	return json_is_string(value) && word_in(json_string_value(value), "late missing extended none");
}

static bool is_grading_type(const json_t *value)
{
	return json_is_string(value) &&
		word_in(json_string_value(value), "points percent letter_grade gpa_scale pass_fail not_graded");
}

static bool is_list(const json_t *value)
{
	return json_is_array(value);
}

/* Each may also be null or absent. */
static const struct { const char *key; bool (*fits)(const json_t *); } fields[] = {
	{ "id", is_id }, { "user_id", is_id }, { "grader_id", is_id }, { "group_category_id", is_id },
	{ "published", is_flag }, { "excused", is_flag }, { "late", is_flag },
	{ "grade_group_students_individually", is_flag },
	{ "points_possible", is_number }, { "score", is_number }, { "entered_score", is_number },
	{ "points_deducted", is_number }, { "seconds_late", is_number }, { "attempt", is_number },
	{ "due_at", is_time }, { "cached_due_date", is_time }, { "submitted_at", is_time },
	{ "late_policy_status", is_late_status }, { "grading_type", is_grading_type },
	{ "submission_history", is_list }, { "submission_comments", is_list }, { "attachments", is_list },
	{ "users", is_list },
};

int canvas_fields_check(const json_t *object, struct err *e)
{
	if (!json_is_object(object))
		return err_set(e, "cannot read a list in Canvas's reply");
	for (size_t i = 0; i < ARRAY_LEN(fields); i++) {
		const json_t *value = json_get(object, fields[i].key);
		if (value && !json_is_null(value) && !fields[i].fits(value))
			return err_set(e, "cannot read \"%s\" in Canvas's reply", fields[i].key);
		for (size_t k = 0; k < json_array_size(value); k++)
			if (canvas_fields_check(json_array_get(value, k), e) != 0)
				return -1;
	}
	return 0;
}
