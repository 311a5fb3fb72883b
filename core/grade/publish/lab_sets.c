#include "score_tables.h"

uint64_t labs_parse(struct semester *t, const char *list)
{
	char *rest = semester_printf(t, "%.*s", (int)strcspn(list, " "), list);
	uint64_t labs = 0;
	for (const char *name; (name = strsep(&rest, ","));) {
		size_t lab = semester_lab_named(t, name);
		if (lab == t->labs_n)
			return 0;
		labs |= LAB_BIT(lab);
	}
	return labs;
}

const char *labs_list(struct semester *t, uint64_t labs)
{
	const char *list = "";
	labs_foreach(t, lab)
		if (labs & LAB_BIT(lab))
			list = semester_printf(t, "%s%s%s", list, *list ? "," : "", t->lab[lab].name);
	return list;
}

const char *labs_title(struct semester *t, const json_t *local, uint64_t labs, const char *otherwise)
{
	const char *list;
	json_t *options;
	json_object_foreach(json_get(json_get(local, "options"), "by_labs"), list, options)
		if (labs_parse(t, list) == labs)
			return json_get_string(options, "assignment", otherwise);
	return otherwise;
}
