#include "pending_entries.h"

#include "base/array.h"
#include "grade/intake/records.h"
#include "grade/score/grade_runs.h"

#define SELECT_ENTRIES "SELECT x.id, who, lab, shard, " \
	"coalesce(json_extract(facts, '$.people'), json_extract(facts, '$.identity.people'), '[]') AS people"
#define COUNTING_ENTRY "FROM ledger y WHERE y.who = x.who AND y.lab = x.lab AND +y.position NOT NULL AND "
#define NO_COUNTING_ENTRY "NOT EXISTS (SELECT 1 " COUNTING_ENTRY
#define IS_LATER "y.recorded > x.recorded"
#define SAME_UPLOAD "json_extract(y.original, '$.identity') = json_extract(x.original, '$.identity')"

/* A run is continued by passing the same uploads again. */
static const char OF_INTERRUPTED_RUN[] = SELECT_ENTRIES " FROM ledger x WHERE run = ?1 AND shard IS NULL AND "
	NO_COUNTING_ENTRY IS_LATER " AND " SAME_UPLOAD ") ORDER BY lab, who";

/* The run that graded the last of those uploads. There is no row while one of them is pending. */
static const char CONTINUED_BY[] = "SELECT number FROM (SELECT max(number) AS number, count(*) - count(number) AS "
	"pending FROM ledger x LEFT JOIN runs r ON r.id = (SELECT y.run " COUNTING_ENTRY IS_LATER " AND " SAME_UPLOAD
	" ORDER BY y.recorded LIMIT 1) WHERE x.run = ?1 AND x.shard IS NULL) WHERE pending = 0";

/* Each shard's run has entries for the whole download. */
static const char OF_MISSING_SHARDS[] = SELECT_ENTRIES ", json_extract(r.inputs, '$.shards') AS shards, min(x.id) "
	"FROM ledger x JOIN runs r ON r.id = x.run WHERE shard NOT NULL AND "
	"EXISTS (SELECT 1 FROM ledger WHERE run = x.run AND +position NOT NULL) AND "
	NO_COUNTING_ENTRY "(" IS_LATER " OR " SAME_UPLOAD ")) GROUP BY lab, shards, shard, who";

/* `run` is NULL for the missing shards. */
static int add_entries(struct semester *t, struct pending_entries *all, const json_t *run, struct err *e)
{
	json_t *rows = run ? gradebook_select(t->ledger.book, OF_INTERRUPTED_RUN,
		SQL_TEXTS(json_text(run, "id")), e) : gradebook_select(t->ledger.book, OF_MISSING_SHARDS, NULL, 0, e);
	rows = semester_own(t, ledger_parse_column(&t->ledger, rows, "people", e));
	const json_t *row;
	list_foreach(rows, row) {
		ARENA_APPEND(&t->arena, all->entry, all->n, all->cap, (struct pending_entry){ .id = json_text(row, "id"),
			.who = json_text(row, "who"), .lab = json_text(row, "lab"),
			.people = json_get(row, "people"), .shard = (int)record_int(row, "shard"),
			.shards = (int)record_int(row, "shards"), .run = record_int(run, "number"),
			.command = json_text(run, "command") });
	}
	return rows ? 0 : -1;
}

static int add_interrupted_runs(struct semester *t, struct pending_entries *all, struct err *e)
{
	const json_t *any = semester_select(t, "SELECT 1 FROM runs WHERE state NOT NULL LIMIT 1", NULL, 0, e);
	if (!json_array_size(any))
		return any ? 0 : -1;
	const json_t *runs = semester_own(t, grade_runs(&t->ledger, e)), *run;
	list_foreach(runs, run)
		if (grade_run_is_interrupted(run) && add_entries(t, all, run, e) != 0)
			return -1;
	return runs ? 0 : -1;
}

int pending_entries_find(struct semester *t, struct pending_entries *all, struct err *e)
{
	*all = (struct pending_entries){ 0 };
	return add_interrupted_runs(t, all, e) == 0 ? add_entries(t, all, NULL, e) : -1;
}

int64_t pending_entries_continued_by(const struct ledger *l, const json_t *run)
{
	if (!grade_run_is_interrupted(run))
		return 0;
	json_t *rows = gradebook_select(l->book, CONTINUED_BY, SQL_TEXTS(json_text(run, "id")),
		IGNORED_ERROR);
	int64_t number = record_int(json_array_get(rows, 0), "number");
	json_decref(rows);
	return number;
}

bool pending_entries_belong_together(const struct pending_entry *a, const struct pending_entry *b)
{
	return a->run == b->run && a->shard == b->shard && a->shards == b->shards && strcmp(a->lab, b->lab) == 0;
}
