#include "assignments.h"

#include "grade/intake/records.h"

static const json_t *entry(const json_t *rubric, const char *name)
{
	return json_get(json_get(rubric, "assignments"), name);
}

bool rubric_has_course(const json_t *rubric)
{
	return json_get(rubric, "assignments");
}

const char *assignment_lab(const json_t *rubric, const char *name)
{
	return json_get_string(entry(rubric, name), "lab", name);
}

const char *assignment_digest(const json_t *rubric, const char *name)
{
	return json_text(entry(rubric, name), "digest");
}

double assignment_test_points(const json_t *rubric, const char *name, const char *test)
{
	return record_number(json_get(entry(rubric, name), "points"), test);
}

bool assignment_hides(const json_t *rubric, const char *name, const char *test)
{
	return json_get(json_get(entry(rubric, name), "hidden"), test);
}

struct lateness assignment_lateness(const json_t *rubric, const char *who, const char *name)
{
	const json_t *late = json_get(json_get(json_get(rubric, "lateness"), who), name);
	return (struct lateness){ .kept = late ? record_number(late, "kept") : 1,
		.calculation = json_text(late, "calculation") };
}
