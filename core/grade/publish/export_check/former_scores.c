#include "export_rules.h"

#include <stdlib.h>

#include "score_changes.h"

static const char *score_key(struct semester *t, size_t student, double points)
{
	return semester_printf(t, "%zu %.9g", student, grade_round(points));
}

/* Replays the log of changes. A score that is not a number counts as 0, as it does in a total. */
const json_t *former_scores_find(struct semester *t, size_t only_lab, struct err *e)
{
	static const char *const sides[] = { "old", "new" };
	double *points = arena_zero(&t->arena, (t->students_n * t->labs_n + 1) * sizeof *points);
	json_t *log = score_changes_log(t, e), *change;
	json_int_t order = 0;
	json_t *former = semester_object(t);
	for (size_t i = 0; (change = json_array_get(log, i)); i++) {
		size_t lab = semester_lab_named(t, json_text(change, "lab"));
		size_t student = !ledger_parse_member(change, "person") ? PERSON_NONE :
			person_index_find(&t->index, json_get(change, "person"));
		if (student == PERSON_NONE || lab == t->labs_n || !t->lab[lab].named ||
		    (only_lab < t->labs_n && lab != only_lab))
			continue;
		for (size_t side = 0; side < ARRAY_LEN(sides); side++) {
			const char *text = json_text(change, sides[side]);
			double *own = &points[student * t->labs_n], total = 0;
			char *end;
			own[lab] = strtod(text, &end);
			for (size_t k = 0; k < t->labs_n; k++)
				total += own[k];
			if (end == text)
				continue;
			const char *key = score_key(t, student, total), *count = semester_printf(t, "%zu", student);
			json_object_set_new(former, count, json_integer(json_get_int(former, count, 0) + !json_get(former, key)));
			json_object_set_new(former, key, json_integer(++order));
		}
	}
	return log ? former : NULL;
}

int64_t former_scores_last_had(struct semester *t, const json_t *former, const struct student *s, double points)
{
	return json_get_int(former, score_key(t, (size_t)(s - t->student), points), 0);
}

int64_t former_scores_count(struct semester *t, const json_t *former, const struct student *s)
{
	return json_get_int(former, semester_printf(t, "%zu", (size_t)(s - t->student)), 0);
}
