#include "store_tables.h"

const struct store_table store_tables[STORE_TABLES] = {
	{ .name = "meta", .sql = "CREATE TABLE meta(key TEXT PRIMARY KEY, value TEXT)", .read = true },
	{ .name = "lanes", .sql = "CREATE TABLE lanes(id INTEGER PRIMARY KEY, name TEXT, kind TEXT)" },
	{ .name = "kinds", .sql = "CREATE TABLE kinds(id INTEGER PRIMARY KEY, name TEXT, meaning TEXT)" },
	{ .name = "reasons", .sql = "CREATE TABLE reasons(kind INTEGER, why INTEGER, text TEXT, PRIMARY KEY(kind, why))" },
	{ .name = "types", .sql = "CREATE TABLE types(id INTEGER PRIMARY KEY, name TEXT)", .read = true },
	{ .name = "events",
	  .sql = "CREATE TABLE events(seq INTEGER PRIMARY KEY, t INTEGER, kind INTEGER, why INTEGER, src INTEGER, "
		"dst INTEGER, lane INTEGER, msg INTEGER, cause INTEGER, arg INTEGER, type INTEGER, tick INTEGER, "
		"text, clock BLOB)", .read = true },
	{ .name = "ops",
	  .sql = "CREATE TABLE ops(n INTEGER PRIMARY KEY, f TEXT, client INTEGER, node INTEGER, final INTEGER, "
		"shrinkable INTEGER, status INTEGER, code INTEGER, ordinal INTEGER, key INTEGER, value INTEGER, "
		"extra INTEGER, result INTEGER, request, answer, call_ns INTEGER, return_ns INTEGER, "
		"call_seq INTEGER, return_seq INTEGER)", .read = true },
	{ .name = "evidence", .sql = "CREATE TABLE evidence(n INTEGER PRIMARY KEY, seq INTEGER)", .read = true },
	{ .name = "statuses", .sql = "CREATE TABLE statuses(id INTEGER PRIMARY KEY, name TEXT)" },
	{ .name = "readable",
	  .sql = "CREATE VIEW readable AS SELECT e.seq, e.t / 1e6 AS ms, k.name AS kind, s.name AS src, d.name AS dst, "
		"nullif(e.msg, 0) AS msg, y.name AS type, r.text AS why, e.arg, e.text FROM events e "
		"LEFT JOIN kinds k ON k.id = e.kind LEFT JOIN lanes s ON s.id = e.src LEFT JOIN lanes d ON d.id = e.dst "
		"LEFT JOIN types y ON y.id = e.type LEFT JOIN reasons r ON r.kind = e.kind AND r.why = e.why" },
	{ .name = "operations",
	  .sql = "CREATE VIEW operations AS SELECT o.n, o.client, l.name AS node, o.f, t.name AS status, "
		"nullif(o.code, -1) AS code, o.call_ns / 1e6 AS call_ms, "
		"CASE WHEN o.return_seq THEN o.return_ns / 1e6 END AS return_ms, o.request, o.answer "
		"FROM ops o LEFT JOIN lanes l ON l.id = o.node LEFT JOIN statuses t ON t.id = o.status" },
};

char *store_plain_path(const char *path)
{
	return path[0] == '/' ? xstrdup(path) : xasprintf("./%s", path);
}

void store_bind_cstr(sqlite3_stmt *q, int column, const char *text)
{
	sqlite3_bind_text(q, column + 1, text, -1, SQLITE_STATIC);
}

void store_skip_if_unsent(struct op *op, const struct trace *trace)
{
	if (op->status != OP_PENDING || !op->call_seq ||
		(op->call_seq <= trace_count(trace) && trace_at(trace, op->call_seq)->kind == EVENT_CALL))
		return;
	op->status = OP_SKIPPED;
	op->call_seq = 0;
}
