/* history_file.h - reads a history in Jepsen's format (JSON, EDN or a text log) and pairs each invocation with its
 * completion. It knows nothing about models. An event's position in the file is its time. */
#ifndef DLAB_HISTORY_FILE_H
#define DLAB_HISTORY_FILE_H

#include "base/edn.h"

enum { HISTORY_OPS_MAX = 2000000 };

/* INFO: the outcome is unknown. This includes operations that the file never completes. */
enum outcome { OUTCOME_OK, OUTCOME_FAIL, OUTCOME_INFO };
/* What a failed cas has observed. Only dlab's export says so, because other tools' failures may have any reason. */
enum refusal { REFUSAL_NONE, REFUSAL_MISMATCH, REFUSAL_NO_KEY };

struct recorded_op {
	int64_t process, f, key, input, output; /* interned values; EDN_NIL if absent */
	uint32_t call, ret;                     /* event numbers, from 1; 0 if absent */
	uint32_t call_line, ret_line;
	int client;                             /* the process, numbered from 0 */
	enum outcome outcome;
	enum refusal refusal;
	bool final;                             /* marked as invoked after the system had time to converge */
	bool has_output;                        /* its completion has a "value" field, even if it is nil */
	/* For reports only. An index is the event's "index" field, or else its position among all events, from 0. */
	int64_t call_index, ret_index;
	int64_t call_time, ret_time, node, error; /* interned values; EDN_NIL if absent */
};

/* An event of the process `nemesis`. */
struct recorded_fault {
	int64_t f, value;
	uint32_t after; /* the number of the last client event before it */
	uint32_t line;
};

struct history_file {
	struct edn_table values;
	struct recorded_op *op; /* in invocation order */
	size_t n, clients, failed;
	struct recorded_fault *fault;
	size_t faults;
	size_t skipped_lines;   /* lines that are not events */
	uint32_t first_skipped_line;
	uint32_t unsorted_line; /* the first event whose "time" is less than the one before it, or 0 */
	bool has_values;        /* some event has a "value" field, even if it is nil */
};

/* Allocates in the arena. Returns -1 and an error that names the line if the text is not a history. */
[[nodiscard]] int history_file_read(struct arena *, struct slice text, struct history_file *, struct err *);
/* Sets the error "line N: expected EXPECTED, found VALUE" and returns -1. */
int history_file_error(const struct history_file *, uint32_t line, const char *expected, int64_t found, struct err *);
/* True if the value is a list that starts with a micro-operation, such as [[:r 1 nil]]. */
bool history_file_is_txn(const struct history_file *, int64_t value);
/* The value as display text, in the history's arena. */
const char *history_file_show(const struct history_file *, int64_t value);

/* --- history_events.c: finds the events in the text of a history: JSON objects, EDN maps, or the lines of a Jepsen
 * log.
 *
 * Lines that are clearly not events, such as a title or a logger's output, are skipped and counted. A line that may be
 * a damaged event is an error, because leaving it out could change a verdict. */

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
[[nodiscard]] int history_events_read(struct history_file *, struct slice text,
	int (*take)(void *ctx, const struct history_event *, struct err *), void *ctx, struct err *);
/* An enum outcome, HISTORY_INVOKE or HISTORY_UNKNOWN_TYPE. */
int history_event_type(struct slice name);
/* A name in lower case, without a leading colon and surrounding spaces. Other values are returned unchanged. */
int64_t history_plain_name(struct edn_table *, int64_t value);

#endif
