#include "grade_ledger.h"

#include <stdlib.h>
#include <unistd.h>

#include "base/buf_take.h"
#include "base/file_list.h"
#include "base/files.h"
#include "grade/intake/output_folder.h"
#include "grade/intake/records.h"
#include "assignments.h"

#define OF_LAB " WHERE who = ?1 AND lab = ?2"

static const char *const replay_places[] = { "students", HIDDEN_FOLDER };

const char *ledger_json_text(struct arena *a, const json_t *doc)
{
	struct buf b = BUF_EMPTY;
	json_print(&b, doc);
	return buf_take(a, &b).s;
}

const char *ledger_hash(struct arena *a, const char *text)
{
	return arena_printf(a, "%016llx", (unsigned long long)hash_bytes(0, text, strlen(text)));
}

bool ledger_parse_member(json_t *row, const char *key)
{
	return json_object_set_new(row, key, json_loads(json_text(row, key), JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL)) == 0;
}

json_t *ledger_parse_column(const struct ledger *l, json_t *rows, const char *column, struct err *e)
{
	json_t *row;
	list_foreach(rows, row)
		if (!ledger_parse_member(row, column)) {
			err_set(e, "%s/grades.db is damaged: the column \"%s\" is not JSON; restore a backup", l->folder, column);
			json_decref(rows);
			return NULL;
		}
	return rows;
}

/* --- facts --- */

/* SQL: when a run began, as an integer that JSON keeps exactly. */
#define RUN_TIME "CAST(runs.recorded * 1e9 AS INTEGER)"

/* A decision learns from its run who entered it, and when (decisions.h). */
json_t *ledger_facts(const struct ledger *l, const char *kind, struct err *e)
{
	json_t *rows = ledger_parse_column(l, gradebook_select(l->book, "SELECT key, iif(kind = 'adjustments' AND "
		"json_valid(value), json_insert(value, '$.entry.run', run, '$.entry.author', author, '$.entry.time', " RUN_TIME
		"), value) AS value FROM facts LEFT JOIN runs ON runs.id = run WHERE kind = ?1 AND value NOT NULL "
		"ORDER BY facts.recorded, facts.rowid", SQL_TEXTS(kind), e), "value", e);
	json_t *facts = rows ? json_object() : NULL, *row;
	list_foreach(rows, row)
		json_object_set_nocheck(facts, json_text(row, "key"), json_get(row, "value"));
	json_decref(rows);
	return facts;
}

int ledger_put_fact(const struct ledger *l, const char *kind, const char *key, json_t *value, struct err *e)
{
	struct arena a;
	arena_init(&a);
	const char *text = value ? ledger_json_text(&a, value) : NULL;
	int rc = gradebook_run(l->book, "INSERT OR REPLACE INTO facts VALUES(?1, ?2, ?3, julianday('now'), ?4)",
		SQL_TEXTS(kind, key, text, l->run), e);
	json_decref(value);
	arena_done(&a);
	return rc;
}

/* --- replays: attempts/HASH/{students,hidden}/LAB-TEST.html --- */

static int link_file(struct arena *a, const char *from, const char *to, struct err *e)
{
	if (!file_exists(from) || file_exists(to))
		return 0;
	if (folder_make(path_parent(a, to), e) != 0)
		return -1;
	return link(from, to) == 0 ? 0 : file_copy_new(from, to, e);
}

/* Nodes that run as other users must not read the replays of hidden tests. */
static int keep_replay(const struct ledger *l, struct arena *a, const char *from, const char *name, struct err *e)
{
	const char *top = path_join(a, l->folder, LEDGER_REPLAYS);
	if (file_exists(from) && shared_folder_make_private(top, e) != 0)
		return -1;
	return link_file(a, from, path_join(a, top, name), e);
}

static int keep_replays(const struct ledger *l, struct arena *a, const json_t *entry, const json_t *results,
	const char *hash, struct err *e)
{
	const json_t *result;
	list_foreach(results, result)
		for (size_t k = 0; k < ARRAY_LEN(replay_places) && !record_has(result, "verdict", "passed"); k++) {
			const char *file = arena_printf(a, "%s-%s.html", json_text(entry, "lab"), json_text(result, "test"));
			const char *from = arena_printf(a, "%s/%s/%s/%s", l->folder, replay_places[k], json_text(entry, "who"),
				file);
			if (keep_replay(l, a, from, arena_printf(a, "%s/%s/%s", hash, replay_places[k], file), e) != 0)
				return -1;
		}
	return 0;
}

int ledger_show_replay(const struct ledger *l, const json_t *entry, const char *test, const char *name, struct err *e)
{
	struct arena a;
	int rc = 0;
	arena_init(&a);
	const char *file = arena_printf(&a, "%s-%s.html", json_text(entry, "lab"), test);
	const char *hash = json_text(entry, "replays");
	for (size_t k = 0; k < ARRAY_LEN(replay_places) && rc == 0; k++)
		rc = link_file(&a, arena_printf(&a, "%s/" LEDGER_REPLAYS "/%s/%s/%s", l->folder, hash, replay_places[k], file),
			arena_printf(&a, "%s/%s/%s/%s", l->folder, replay_places[k], name, file), e);
	arena_done(&a);
	return rc;
}

int ledger_import_replays(const struct ledger *l, const char *from, struct err *e)
{
	struct arena a;
	int rc = 0;
	arena_init(&a);
	const char *top = path_join(&a, from, LEDGER_REPLAYS);
	struct file_list files = file_list_tree(&a, top);
	for (size_t i = 0; i < files.n && rc == 0; i++)
		rc = keep_replay(l, &a, path_join(&a, top, files.path[i]), files.path[i], e);
	arena_done(&a);
	return rc;
}

/* --- entries --- */

/* The entries of a submission stay in order even if the clock is set back. */
int ledger_open_entry(const struct ledger *l, const char *who, const char *lab, const char *source, const json_t *facts,
	struct err *e)
{
	struct arena a;
	arena_init(&a);
	const char *text = ledger_json_text(&a, facts);
	int rc = gradebook_run(l->book, "INSERT INTO ledger(" OPEN_ENTRY_COLUMNS ", original, run, position) "
		"VALUES(lower(hex(randomblob(12))), ?1, ?2, "
		"max(julianday('now'), (SELECT coalesce(max(recorded), 0) + 1e-8 FROM ledger" OF_LAB ")), julianday('now'), "
		"?3, ?4, '', ?5, '', '[]', '[]', ?4, nullif(?6, ''), " LAST_POSITION " + 1)",
		SQL_TEXTS(who, lab, source, text, GRADING_UNFINISHED, l->run), e);
	arena_done(&a);
	return rc;
}

int ledger_leave_to_shard(const struct ledger *l, const char *who, int shard, struct err *e)
{
	char *number = xasprintf("%d", shard);
	int rc = gradebook_run(l->book, "UPDATE ledger SET shard = ?3 WHERE who = ?1 AND +run = ?2",
		SQL_TEXTS(who, l->run, number), e);
	free(number);
	return rc;
}

int ledger_withdraw_other_shards(const struct ledger *l, struct err *e)
{
	return gradebook_run(l->book, "UPDATE ledger SET position = NULL WHERE run = ?1 AND shard NOT NULL",
		SQL_TEXTS(l->run), e);
}

int ledger_revise(const struct ledger *l, const json_t *entry, struct err *e)
{
	struct arena a;
	arena_init(&a);
	const char *text = ledger_json_text(&a, json_get(entry, "facts"));
	int rc = gradebook_run(l->book, "UPDATE ledger SET facts = ?2 WHERE id = ?1 AND facts != ?2",
		SQL_TEXTS(json_text(entry, "id"), text), e);
	arena_done(&a);
	return rc;
}

static const char SETTLE[] =
	"UPDATE ledger SET (digest, problem, build) = (SELECT digest, problem, build FROM attempts" OF_LAB "), "
	"results = ?4, notes = ?5, replays = ?6, revised = julianday('now'), "
	"seed = " BEGUN("seed", "?2") ", setup = " TEST_SETUP(BEGUN("seed", "?2"), "?2") ", "
	"marks = (SELECT marks FROM marks WHERE who IN (?1, ?1 || '/' || ?2) ORDER BY who DESC) WHERE id = ?3";

static int settle_entry(const struct ledger *l, const json_t *entry, struct err *e)
{
	const char *who = json_text(entry, "who"), *lab = json_text(entry, "lab");
	json_t *results = gradebook_select(l->book, "SELECT test, points, possible, verdict, rule, seen, next, seeds, "
		"passed, seconds, details FROM grades" OF_LAB " ORDER BY n", SQL_TEXTS(who, lab), e);
	json_t *notes = gradebook_select(l->book, "SELECT kind, text FROM notes" OF_LAB " ORDER BY rowid",
		SQL_TEXTS(who, lab), e);
	struct arena a;
	int rc = -1;
	arena_init(&a);
	if (results && notes) {
		const char *text = ledger_json_text(&a, results), *noted = ledger_json_text(&a, notes);
		const char *hash = arena_printf(&a, "%016llx",
			(unsigned long long)hash_bytes(hash_bytes(0, who, strlen(who)), text, strlen(text)));
		if (keep_replays(l, &a, entry, results, hash, e) == 0)
			rc = gradebook_run(l->book, SETTLE, SQL_TEXTS(who, lab, json_text(entry, "id"), text, noted, hash), e);
	}
	arena_done(&a);
	json_decref(results);
	json_decref(notes);
	return rc;
}

/* After an interrupted run, the cached results are that run's, and not those of the last entry that counts. */
int ledger_settle(const struct ledger *l, struct err *e)
{
	json_t *open = gradebook_begin(l->book, e) != 0 ? NULL : gradebook_select(l->book, "SELECT id, who, lab FROM "
		"ledger x JOIN attempts USING(who, lab) WHERE x.problem = ?1 AND x.position = (SELECT max(+position) "
		"FROM ledger WHERE who = x.who AND lab = x.lab) AND NOT EXISTS (SELECT 1 FROM ledger y CROSS JOIN runs ON "
		"runs.id = y.run WHERE y.who = x.who AND y.lab = x.lab AND y.recorded > x.recorded AND "
		"state = '" RUN_INTERRUPTED "')", SQL_TEXTS(GRADING_UNFINISHED), e);
	int rc = open ? 0 : -1;
	for (size_t i = 0; i < json_array_size(open) && rc == 0; i++)
		rc = settle_entry(l, json_array_get(open, i), e);
	json_decref(open);
	return gradebook_end(l->book, rc, e);
}

json_t *ledger_entries(const struct ledger *l, struct err *e)
{
	json_t *rows = gradebook_select(l->book, "SELECT id, run, who, lab, datetime(recorded) AS graded, source, seed, "
		"setup, build, facts, digest, problem, replays, notes, (SELECT " RUN_TIME " FROM runs WHERE runs.id = run) "
		"AS time FROM ledger WHERE position NOT NULL ORDER BY position", NULL, 0, e);
	return ledger_parse_column(l, ledger_parse_column(l, rows, "facts", e), "notes", e);
}

int ledger_results(const struct ledger *l, const json_t *entry, struct arena *a, struct grade **out, struct err *e)
{
	json_t *rows = ledger_parse_column(l, gradebook_select(l->book, "SELECT results FROM ledger WHERE id = ?1",
		SQL_TEXTS(json_text(entry, "id")), e), "results", e);
	const json_t *results = json_get(json_array_get(rows, 0), "results");
	int n = rows ? (int)json_array_size(results) : -1;
	*out = grades_from_rows(results, json_text(entry, "who"), json_text(entry, "lab"), a);
	json_decref(rows);
	return n;
}

#define MORE_COLUMNS "seed, marks, run, original, shard, setup, build"
/* What changes when an entry is settled, or changed in format 3 when it was revised. */
#define LATER_COLUMNS "revised, original, digest, problem, replays, notes, results, seed, marks, setup, build"
#define IS_OPEN(table) "(" table ".problem = '" GRADING_UNFINISHED "')"

/* The other folder's scores are the baseline for a lab that has none here. Each lab keeps its own seeds.
 * A run that had a number has 0 until the merge is finished. */
const char LEDGER_IMPORT[] =
	"INSERT OR IGNORE INTO begun SELECT DISTINCT key || ' ' || lab, value FROM part.begun, part.ledger "
	"WHERE key IN ('seed', 'seeds') AND lab NOT IN (SELECT lab FROM main.ledger) AND "
	"key || ' ' || lab NOT IN (SELECT key FROM part.begun);"
	"INSERT OR IGNORE INTO changes SELECT * FROM part.changes WHERE run IS NULL OR run NOT IN (SELECT id "
	"FROM main.runs);"
	"INSERT OR IGNORE INTO runs SELECT id, number * 0, recorded, author, command, inputs, ?1, state FROM part.runs;"
	"UPDATE runs SET state = NULL WHERE state NOT NULL AND id IN (SELECT id FROM part.runs WHERE state IS NULL);"
	"INSERT OR IGNORE INTO ledger(" OPEN_ENTRY_COLUMNS ", " MORE_COLUMNS ") SELECT " OPEN_ENTRY_COLUMNS
	", " MORE_COLUMNS " FROM part.ledger ORDER BY rowid;"
	"UPDATE ledger SET (" LATER_COLUMNS ") = (SELECT " LATER_COLUMNS " FROM part.ledger p WHERE p.id = ledger.id) "
	"WHERE EXISTS (SELECT 1 FROM part.ledger p WHERE p.id = ledger.id AND iif(" IS_OPEN("p") " = "
	IS_OPEN("ledger") ", p.revised > ledger.revised, " IS_OPEN("ledger") "));"
	"INSERT OR IGNORE INTO facts SELECT * FROM part.facts WHERE kind = 'name' OR "
	"(kind = '" FACT_LOCAL "' AND (key GLOB '" FACT_PUSHED "*' OR key GLOB '" FACT_HELD "*'));"
	"INSERT INTO scores SELECT person, lab, points, basis, 1 FROM part.scores "
	"WHERE lab NOT IN (SELECT lab FROM main.scores WHERE NOT imported)";
