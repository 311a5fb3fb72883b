/* Submission times: the forms that are read, and the cause that is named for the others. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "grade/intake/timestamp.h"

static void forms_of_one_time(void **)
{
	static const char *const forms[] = {
		"2027-03-13 20:15", "2027-03-13T20:15:00.365935Z", "2027-03-13 15:15:00 -0500", "2027-03-14 01:45+05:30",
		"2027-03-13 21:15 +01", "2027/3/13 20:15", "3/13/2027 20:15", "3/13/27 8:15 PM", "13/03/2027, 20:15:00",
		"13.03.27 20:15", "13-03-2027 20:15", "13-Mar-27 20:15", "Mar. 13th, 2027 at 8:15 p.m.",
		"Saturday, 13 March 2027, 8:15\xe2\x80\xafPM", "sábado, 13 de março de 2027 às 20:15",
	};
	for (size_t i = 0; i < ARRAY_LEN(forms); i++) {
		struct timestamp t, again;
		json_t *iso = timestamp_to_iso(forms[i], 0, &(struct err){ "" });
		if (!timestamp_parse(forms[i], &t) || t.seconds != 1804968900 ||
			!timestamp_parse(json_string_value(iso), &again) ||
		    again.seconds != t.seconds || again.has_zone != t.has_zone)
			fail_msg("%s", forms[i]);
		json_decref(iso);
	}
}

static void errors_name_the_cause(void **)
{
	static const char *const cases[][2] = {
		{ "3/4/2027 10:00", "both orders" }, { "27/03/13 10:00", "first or last" }, { "3/13/2027", "no time of day" },
		{ "46459.34375", "a number" }, { "2027-03-13 08:15 EST", "a zone" }, { "2027-02-30 08:15", "no date" },
		{ "13/13/2027 08:15", "no date" }, { "3/13/2027 13:15 PM", "time of day" },
		{ "2027-03-13 24:00", "time of day" },
		{ "13 March 08:15", "year" }, { "before 13 March 2027 08:15", "unknown" },
		{ "May 13 March 2027 8:15", "unknown" },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct err e = { "" };
		if (timestamp_to_iso(cases[i][0], MONTH_FIRST | DAY_FIRST, &e) || !strstr(e.text, cases[i][1]))
			fail_msg("%s: %s", cases[i][0], e.text);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(forms_of_one_time), cmocka_unit_test(errors_name_the_cause) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}
