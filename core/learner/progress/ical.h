/* ical.h - a calendar as text, by RFC 5545 (iCalendar): properties whose lines end in CR LF, and are folded after 75
 * bytes, never inside a character. */
#ifndef DLAB_ICAL_H
#define DLAB_ICAL_H

#include <time.h>

#include "base/base.h"

struct ical_event {
	const char *uid;             /* the same for the same thing, whenever it is written; no other thing's anywhere */
	struct tm from, to;          /* days; `to` is the first one after it */
	time_t at;                   /* if not 0, the event is this instant instead */
	const char *summary, *text;  /* plain text, UTF-8 */
};

void ical_begin(struct buf *, const char *name);
void ical_add(struct buf *, const struct ical_event *, time_t now);
void ical_end(struct buf *);

#endif
