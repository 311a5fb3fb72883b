/* timestamp.h - reads submission times as learning platforms, spreadsheets and instructors write them:
 *
 *     2027-01-30T04:59:12.365935Z               ISO 8601, with Z, an offset or no zone; seconds are optional
 *     2027-01-29 23:59:12 -0500                 Gradescope's tables and metadata
 *     Friday, 29 January 2027, 11:59 PM         Moodle, in the languages of moodle_worksheet.h
 *     1/29/2027 23:59, 29.01.2027 23:59         spreadsheets
 *
 * 1/2/2027 depends on the country, so it is read only if other dates of its file show which number is the day. */
#ifndef DLAB_TIMESTAMP_H
#define DLAB_TIMESTAMP_H

#include "base/json.h"

struct timestamp {
	int64_t seconds; /* since 1970, in UTC; without a zone, as if the clock had shown UTC */
	bool has_zone;
};

enum { MONTH_FIRST = 1, DAY_FIRST = 2 };

/* False unless all of the text is a valid and unambiguous time. Fractions of a second are dropped. */
bool timestamp_parse(const char *text, struct timestamp *);
/* The seconds of the time in a record's field, or 0 if it has none. */
int64_t timestamp_seconds(const json_t *record, const char *field);
/* The order that a date such as 1/29/2027 proves, or 0. */
unsigned timestamp_order(const char *text);
/* The time in ISO 8601, as an owned string. `orders` combines timestamp_order of all times in the file.
 * NULL and an error that quotes the text and names the cause. */
json_t *timestamp_to_iso(const char *text, unsigned orders, struct err *);

/* --- iso_time.c: the parts of a time in ISO 8601, for course files and submission times.
 *
 * Each function that takes a part advances the slice past it. After a failure, the position is unspecified. */

struct written_time {
	int year, month, day, hour, minute, second;
	int offset_s; /* east of UTC */
	bool has_seconds, has_offset;
};

/* Ignores the case of ASCII letters, and does not advance if the text is not there. */
bool iso_take_text(struct slice *, const char *text);
/* Spaces and no-break spaces. False if there is none. */
bool iso_take_blanks(struct slice *);
bool iso_take_number(struct slice *, size_t least_digits, size_t most_digits, int *number);
/* "2027-01-29" */
bool iso_take_date(struct slice *, struct written_time *);
/* "8:15", "08:15:30", "11:59 PM" or "5pm". With `fractions`, those of a second are allowed, and dropped. */
bool iso_take_clock(struct slice *, struct written_time *, bool fractions);
/* "Z", "UTC", "-05", "-0500" or "-05:00" */
bool iso_take_offset(struct slice *, struct written_time *);
/* The seconds since 1970, as if the clock had shown UTC. Fails if the date or the time of day does not exist. */
[[nodiscard]] int iso_clock_seconds(const struct written_time *, int64_t *clock_s, struct err *);

/* --- times_file.c: the file of `dlab grade --times`: when students submitted, or how many days they were late.
 *
 *     student,submitted,days,assignment
 *     student-a,2027-01-30 08:15,,
 *     student-b,,2,raft-a
 *
 * It is CSV. Only `student` and one of `submitted` and `days` are needed, and other columns give a warning.
 * Gradescope's table of grades, with Email and Submission Time, is such a file. */

/* Returns an owned array of {"row": N, "student": TEXT, "assignment": TEXT, and "submitted": TEXT or "days": N}. The
 * assignment is "" in a row for all of them. Times are valid (timestamp.h). NULL and an error that names the row. */
json_t *times_file_read(const char *path, json_t *warnings, struct err *);
/* The same for a file's contents, which are converted to UTF-8 in place. */
json_t *times_file_parse(struct buf *text, const char *path, json_t *warnings, struct err *);

#endif
