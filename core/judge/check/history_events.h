/* history_events.h - finds the events in the text of a history: JSON objects, EDN maps, or the lines of a Jepsen log.
 *
 * Lines that are clearly not events, such as a title or a logger's output, are skipped and counted. A line that may be
 * a damaged event is an error, because leaving it out could change a verdict. */
#ifndef DLAB_HISTORY_EVENTS_H
#define DLAB_HISTORY_EVENTS_H

#include "history_file.h"

/* The first four are also the columns of a log. */
enum history_field { FIELD_PROCESS, FIELD_TYPE, FIELD_F, FIELD_VALUE, FIELD_KEY, FIELD_INDEX, FIELD_TIME, FIELD_ERROR,
	FIELD_NODE, FIELD_FINAL, FIELD_REFUSED, HISTORY_FIELDS };
enum { HISTORY_INVOKE = OUTCOME_INFO + 1, HISTORY_UNKNOWN_TYPE };

struct history_event {
	int64_t field[HISTORY_FIELDS]; /* EDN_NIL if absent */
	bool has_value;                /* it has that field, even if it is nil */
	uint32_t line;
};

/* Calls `take` for each event, until that returns -1. Interns values in the history, and counts its skipped lines. */
int history_events_read(struct history_file *, struct slice text,
	int (*take)(void *ctx, const struct history_event *, struct err *), void *ctx, struct err *);
/* An enum outcome, HISTORY_INVOKE or HISTORY_UNKNOWN_TYPE. */
int history_event_type(struct slice name);
/* A name in lower case, without a leading colon and surrounding spaces. Other values are returned unchanged. */
int64_t history_plain_name(struct edn_table *, int64_t value);

#endif
