/* course.txt: what is read, what is refused, which line an error names, and what times mean. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "course/course_copy.h"

#define V "course: 1\n"
#define NY V "timezone: America/New_York\n"
#define ECHO "assignment: echo\n"

static struct course *parse(const char *text)
{
	struct err e = { "" };
	struct course *c = course_parse("c", slice_of(text), &e);
	assert_string_equal(e.text, "");
	return c;
}

static void assignments_inherit_the_defaults(void **)
{
	struct course *c = parse(NY "title: \u201cC# for all\u201d # comment\r\nlate: 12.5% per day\ngrace: 15 minutes\n"
		"challenge: yes\n" ECHO "\nAssignment : a\n\tlab:\traft\n\tparts: elect,\u00a0log\n\tpoints: "
		"7.25\n\tlate: none\n"
		"\tfree days: 2\n\tcutoff: 1 day\n\tchallenge: no\n\ttest: ./t/a b.scenario\n\thidden: h.scenario");
	const struct assignment *echo = course_assignment(c, "echo"), *a = course_assignment(c, "a");
	assert_string_equal(c->title, "C# for all");
	assert_true(echo->points == 100 && echo->challenge && !echo->due.at_s && echo->late.percent_per_day == 12.5);
	assert_true(echo->late.grace_s == 900 && echo->late.cutoff_s == -1 && !echo->late.free_days);
	assert_true(a->points == 7.25 && !a->challenge && a->late.percent_per_day == 0 && a->late.grace_s == 900);
	assert_true(a->late.free_days == 2 && a->late.cutoff_s == 86400 && a->parts_n == 2 && a->scenarios[1].hidden);
	assert_string_equal(a->lab_id, "raft");
	assert_string_equal(a->parts[1], "log");
	assert_string_equal(a->scenarios[0].path, "t/a b.scenario");
	course_free(c);
}

/* The instants are from `date -d`. */
static void times_are_read_in_the_zone(void **)
{
	static const struct { const char *zone, *written, *shown; int64_t at_s, last_s; } rows[] = {
		{ "America/New_York", "2027-01-29 23:59", "Fri 2027-01-29 23:59 EST", 1801285140, 1801285199 },
		{ "America/New_York", "2027-01-29", "Fri 2027-01-29 23:59 EST", 1801285140, 1801285199 },
		{ "America/New_York", "2027-01-30T04:59:00Z", "Fri 2027-01-29 23:59:00 EST", 1801285140, 1801285140 },
		{ "America/New_York", "2027-03-14 3:00", "Sun 2027-03-14 03:00 EDT", 1805007600, 1805007659 },
		{ "America/New_York", "2027-11-07 01:30 -05:00", "Sun 2027-11-07 01:30 EST", 1825569000, 1825569059 },
		{ "Asia/Kathmandu", "2027-01-30 10:44", "Sat 2027-01-30 10:44 UTC+05:45", 1801285140, 1801285199 },
		{ "UTC", "2027-01-30 04:59", "Sat 2027-01-30 04:59 UTC", 1801285140, 1801285199 },
		{ NULL, "2027-01-29 23:59 -0500", "Fri 2027-01-29 23:59 UTC-05:00", 1801285140, 1801285199 },
	};
	setenv("TZ", "JST-9", 1);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct course_time t;
		assert_int_equal(course_time_parse(slice_of(rows[i].written), rows[i].zone, &t, &(struct err){ "" }), 0);
		assert_string_equal(t.text, rows[i].shown);
		assert_int_equal(t.at_s, rows[i].at_s);
		assert_int_equal(t.last_s, rows[i].last_s);
	}
	assert_string_equal(getenv("TZ"), "JST-9");
}

static void an_extension_in_days_keeps_the_time_of_day(void **)
{
	struct course *c = parse(NY ECHO "due: 2027-03-12 23:59\nextension: Student A +3 days\nextension: b +72 hours\n"
		"assignment: gap\ndue: 2027-03-13 02:30\nextension: 2027-1 +1 day\n"
		"assignment: overlap\ndue: 2027-11-06 01:30\nextension: \"a\" +1 day\n");
	assert_string_equal(c->assignments[0].extensions[0].who, "Student A");
	assert_string_equal(c->assignments[0].extensions[0].due.text, "Mon 2027-03-15 23:59 EDT");
	assert_string_equal(c->assignments[0].extensions[1].due.text, "Tue 2027-03-16 00:59 EDT");
	assert_string_equal(c->assignments[1].extensions[0].due.text, "Sun 2027-03-14 03:30 EDT");
	assert_string_equal(c->assignments[2].extensions[0].due.text, "Sun 2027-11-07 01:30 EST");
	course_free(c);
}

static void errors_name_the_line(void **)
{
	static const struct { const char *text, *error; } rows[] = {
		{ "", "c:1: a course file begins with" },
		{ "# x\n" ECHO, "c:2: a course file begins with" },
		{ "course: 2\n", "c:1: the file has format version 2" },
		{ V "\n", "c:2: the course has no assignment" },
		{ V "hello\n", "c:2: expected a line of the form" },
		{ V "title: a\033[0m\n", "c:2: the line has a control character" },
		{ V "due: 2027-01-01\n", "c:2: `due:` belongs below" },
		{ V ECHO "timezone: UTC\n", "c:3: `timezone:` belongs before" },
		{ V ECHO "deadline: x\n", "c:3: expected assignment, lab," },
		{ V ECHO "points: 1\rpoints: 2\n", "c:4: `points:` is already set on line 3" },
		{ V ECHO "points:\n", "c:3: `points:` needs a value" },
		{ V ECHO "points: 1,5\n", "c:3: expected a number" },
		{ V ECHO ECHO, "c:3: line 2 already has an assignment" },
		{ V "assignment: Lab 1\n", "c:2: expected a name" },
		{ V "late: 110% per day\n", "c:2: expected a deduction" },
		{ V "grace: 15\n", "c:2: expected whole minutes" },
		{ V "timezone: EST\n", "c:2: expected UTC or the IANA name" },
		{ V "timezone: Etc/GMT+5\n", "c:2: expected UTC or the IANA name" },
		{ V "timezone: America/Boston\n", "c:2: there is no time zone" },
		{ V ECHO "due: 2027-01-29\n", "c:3: a time needs a zone" },
		{ NY ECHO "due: 2027-02-29\n", "c:4: there is no date" },
		{ NY ECHO "due: 2027-02-01 24:00\n", "c:4: the time of day" },
		{ NY ECHO "due: 2027-02-01 at midnight\n", "c:4: expected a date" },
		{ NY ECHO "due: 2027-03-14 02:30\n", "c:4: this time does not exist" },
		{ NY ECHO "due: 2027-11-07 01:30\n", "c:4: this time occurs twice" },
		{ NY ECHO "extension: a +1 day\n", "c:4: an extension needs" },
		{ NY ECHO "due: 2027-02-01\nextension: a 2027-01-31\n", "c:5: the extension ends before" },
		{ NY ECHO "due: 2027-02-01\nextension: a +1 day\nextension: A +2 days\n", "c:6: line 5 already has" },
		{ NY "extension: a 2027-02-01\n", "c:3: an extension for all assignments needs a duration" },
		{ NY "extension: a +1 day\nextension: A +2 days\n", "c:4: line 3 already has" },
		{ V ECHO "slip days: 3\n", "c:3: `slip days:` belongs before" },
		{ V ECHO "attempt: first\n", "c:3: expected latest or best" },
		{ V ECHO "manual: 20\n", "c:3: expected a name and its points" },
		{ V ECHO "manual: score 20\n", "c:3: the name \"score\" is already in use" },
		{ V ECHO "test: ../x.scenario\n", "c:3: expected a path inside" },
		{ V ECHO "test: /x.scenario\n", "c:3: expected a path inside" },
		{ V ECHO "test: course.txt\n", "c:3: expected one file" },
		{ V ECHO "withheld: 3\n", "c:3: only a students' copy" },
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct err e = { "" };
		assert_null(course_parse("c", slice_of(rows[i].text), &e));
		e.text[strlen(rows[i].error)] = '\0';
		assert_string_equal(e.text, rows[i].error);
	}
}

static void a_copy_needs_no_zone_database(void **)
{
	struct buf text = BUF_EMPTY;
	struct course *c = parse(NY ECHO "due: 2027-03-12 23:59 # secret\nextension: a +3 days\n");
	course_print(&text, c, COURSE_FOR_GRADERS);
	assert_null(strstr(buf_cstr(&text), "secret"));
	setenv("TZDIR", "/nonexistent", 1);
	struct course *copy = parse(buf_cstr(&text));
	unsetenv("TZDIR");
	assert_string_equal(copy->assignments[0].due.text, "Fri 2027-03-12 23:59 UTC-05:00");
	assert_int_equal(copy->assignments[0].extensions[0].due.last_s, c->assignments[0].extensions[0].due.last_s);
	course_free(copy);
	course_free(c);
	buf_done(&text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(assignments_inherit_the_defaults),
		cmocka_unit_test(times_are_read_in_the_zone),
		cmocka_unit_test(an_extension_in_days_keeps_the_time_of_day),
		cmocka_unit_test(errors_name_the_line),
		cmocka_unit_test(a_copy_needs_no_zone_database),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
