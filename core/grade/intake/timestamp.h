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

#include "json.h"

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

#endif
