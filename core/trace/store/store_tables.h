/* store_tables.h - the tables of a run file: the writer makes them, and the reader demands them letter by letter. */
#ifndef DLAB_STORE_TABLES_H
#define DLAB_STORE_TABLES_H

#include <sqlite3.h>

#include "trace/history.h"
#include "trace/trace.h"

enum {
	STORE_TABLES = 11,
	STORE_BUSY_MS = 2000, /* how long to wait for another process */
	VARINT_MAX = 5        /* bytes of a 32-bit number in a clock */
};

struct store_table {
	const char *name, *sql;
	bool read; /* store_open demands it as it stands: then a name can stand for nothing but this table */
};
extern const struct store_table store_tables[STORE_TABLES];

/* The columns of `events`, in their order. */
enum column {
	C_SEQ, C_T, C_KIND, C_WHY, C_SRC, C_DST, C_LANE, C_MSG, C_CAUSE, C_ARG, C_TYPE, C_TICK, C_TEXT, C_CLOCK,
	COLUMNS
};

/* Those of `ops`. */
enum op_column {
	O_N, O_F, O_CLIENT, O_NODE, O_FINAL, O_SHRINKABLE, O_STATUS, O_CODE, O_ORDINAL, O_KEY, O_VALUE, O_EXTRA, O_RESULT,
	O_REQUEST, O_ANSWER, O_CALL_NS, O_RETURN_NS, O_CALL_SEQ, O_RETURN_SEQ
};

/* SQLite takes some names as something else (":memory:", "", "file:..."); never a path with a slash in front. Owned by
 * the caller. */
char *store_plain_path(const char *path);
/* A text for a column, from 0; borrowed until the step. */
void store_bind_cstr(sqlite3_stmt *, int column, const char *text);
/* A run can end after a client has decided on a request, but before the trace has its call. That operation was never
 * sent, so this marks it as skipped. */
void store_skip_if_unsent(struct op *, const struct trace *);

#endif
