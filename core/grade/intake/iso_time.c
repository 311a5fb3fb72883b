#include "timestamp.h"

#include <ctype.h>
#include <strings.h>
#include <time.h>

enum { OFFSET_MAX_MINUTES = 14 * 60 };

static void advance(struct slice *s, size_t n)
{
	*s = (struct slice){ s->s + n, s->n - n };
}

bool iso_take_text(struct slice *s, const char *text)
{
	size_t n = strlen(text);
	if (s->n < n || strncasecmp(s->s, text, n) != 0)
		return false;
	advance(s, n);
	return true;
}

bool iso_take_blanks(struct slice *s)
{
	size_t before = s->n;
	while (iso_take_text(s, " ") || iso_take_text(s, "\xc2\xa0") || iso_take_text(s, "\xe2\x80\xaf"))
		;
	return s->n < before;
}

bool iso_take_number(struct slice *s, size_t least_digits, size_t most_digits, int *number)
{
	size_t n = 0;
	for (*number = 0; n < s->n && n < most_digits && isdigit((unsigned char)s->s[n]); n++)
		*number = *number * 10 + s->s[n] - '0';
	advance(s, n);
	return n >= least_digits;
}

bool iso_take_date(struct slice *s, struct written_time *w)
{
	return iso_take_number(s, 4, 4, &w->year) && iso_take_text(s, "-") && iso_take_number(s, 2, 2, &w->month) &&
		iso_take_text(s, "-") && iso_take_number(s, 2, 2, &w->day);
}

static bool take_half_of_day(struct slice *s, bool *afternoon)
{
	struct slice rest = *s;
	iso_take_blanks(&rest);
	*afternoon = iso_take_text(&rest, "PM") || iso_take_text(&rest, "p.m.");
	if (!*afternoon && !iso_take_text(&rest, "AM") && !iso_take_text(&rest, "a.m."))
		return false;
	*s = rest;
	return true;
}

bool iso_take_clock(struct slice *s, struct written_time *w, bool fractions)
{
	bool afternoon;
	int digit;
	w->minute = 0;
	if (!iso_take_number(s, 1, 2, &w->hour))
		return false;
	bool has_minutes = iso_take_text(s, ":");
	if (has_minutes && !iso_take_number(s, 2, 2, &w->minute))
		return false;
	w->has_seconds = has_minutes && iso_take_text(s, ":");
	if (w->has_seconds && !iso_take_number(s, 2, 2, &w->second))
		return false;
	if (fractions && has_minutes && (iso_take_text(s, ".") || iso_take_text(s, ",")))
		while (iso_take_number(s, 1, 1, &digit))
			;
	if (!take_half_of_day(s, &afternoon))
		return has_minutes;
	bool valid = w->hour >= 1 && w->hour <= 12;
	w->hour = w->hour % 12 + (afternoon ? 12 : 0);
	return valid;
}

bool iso_take_offset(struct slice *s, struct written_time *w)
{
	w->has_offset = true;
	if (iso_take_text(s, "Z") || iso_take_text(s, "UTC"))
		return true;
	int hours, minutes = 0, sign = iso_take_text(s, "-") ? -1 : iso_take_text(s, "+") ? 1 : 0;
	if (!sign || !iso_take_number(s, 2, 2, &hours) ||
	    ((iso_take_text(s, ":") || s->n) && !iso_take_number(s, 2, 2, &minutes)))
		return false;
	w->offset_s = sign * (hours * 60 + minutes) * 60;
	return minutes < 60 && hours * 60 + minutes <= OFFSET_MAX_MINUTES;
}

int iso_clock_seconds(const struct written_time *w, int64_t *clock_s, struct err *e)
{
	struct tm tm = { .tm_year = w->year - 1900, .tm_mon = w->month - 1, .tm_mday = w->day, .tm_hour = w->hour,
		.tm_min = w->minute, .tm_sec = w->second };
	if (w->hour > 23 || w->minute > 59 || w->second > 59)
		return err_set(e, "the time of day must be from 00:00 to 23:59");
	*clock_s = timegm(&tm); /* which turns 30 February into a day in March */
	if (tm.tm_mon != w->month - 1 || tm.tm_mday != w->day)
		return err_set(e, "there is no date %04d-%02d-%02d (year, month, day)", w->year, w->month, w->day);
	return 0;
}
