#include "ical.h"

enum { LINE_BYTES = 75 };

/* Section 3.1. The blank at the beginning of a line that goes on counts, too. */
static void add_line(struct buf *b, const char *name, const char *value)
{
	struct buf line = BUF_EMPTY;
	buf_printf(&line, "%s:%s", name, value);
	size_t column = 0;
	for (size_t i = 0, n; i < line.n; i += n) {
		for (n = 1; i + n < line.n && ((unsigned char)line.s[i + n] & 0xc0) == 0x80; n++)
			;
		if (column + n > LINE_BYTES) {
			buf_str(b, "\r\n ");
			column = 1;
		}
		buf_add(b, line.s + i, n);
		column += n;
	}
	buf_str(b, "\r\n");
	buf_done(&line);
}

/* Section 3.3.11. */
static void add_text(struct buf *b, const char *name, const char *text)
{
	struct buf value = BUF_EMPTY;
	for (; *text; text++) {
		if (*text == '\n')
			buf_str(&value, "\\n");
		else if (strchr("\\;,", *text))
			buf_printf(&value, "\\%c", *text);
		else if ((unsigned char)*text >= ' ')
			buf_char(&value, *text);
	}
	add_line(b, name, buf_cstr(&value));
	buf_done(&value);
}

static void add_day(struct buf *b, const char *name, const struct tm *day)
{
	char text[32];
	strftime(text, sizeof text, "%Y%m%d", day);
	add_line(b, name, text);
}

void ical_begin(struct buf *b, const char *name)
{
	add_line(b, "BEGIN", "VCALENDAR");
	add_line(b, "VERSION", "2.0");
	add_line(b, "PRODID", "-//dlab//dlab " DLAB_VERSION "//EN");
	add_text(b, "X-WR-CALNAME", name);
}

static void add_instant(struct buf *b, const char *name, time_t at)
{
	struct tm utc;
	char stamp[32];
	gmtime_r(&at, &utc);
	strftime(stamp, sizeof stamp, "%Y%m%dT%H%M%SZ", &utc);
	add_line(b, name, stamp);
}

void ical_add(struct buf *b, const struct ical_event *e, time_t now)
{
	add_line(b, "BEGIN", "VEVENT");
	add_text(b, "UID", e->uid);
	add_instant(b, "DTSTAMP", now);
	if (e->at) {
		add_instant(b, "DTSTART", e->at);
	} else {
		add_day(b, "DTSTART;VALUE=DATE", &e->from);
		add_day(b, "DTEND;VALUE=DATE", &e->to);
	}
	add_text(b, "SUMMARY", e->summary);
	add_text(b, "DESCRIPTION", e->text);
	add_line(b, "TRANSP", "TRANSPARENT");
	add_line(b, "END", "VEVENT");
}

void ical_end(struct buf *b)
{
	add_line(b, "END", "VCALENDAR");
}
