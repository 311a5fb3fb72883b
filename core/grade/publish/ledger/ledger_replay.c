#include "ledger_replay.h"

#include <stdio.h>

#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/score/grade_runs.h"

/* What a name in the course or a times file first meant stays, because the course is not part of the record. */
static const char RESET[] =
	"DELETE FROM facts WHERE kind NOT IN ('" FACT_LOCAL "', 'name');"
	"DELETE FROM submissions WHERE who IN (SELECT who FROM ledger);"
	"UPDATE ledger SET position = NULL, facts = original";

static const char ENTER[] =
	"UPDATE ledger SET position = placed.position FROM (SELECT id, " LAST_POSITION " + row_number() "
	"OVER (ORDER BY recorded, rowid) AS position FROM ledger WHERE run = ?1) AS placed WHERE ledger.id = placed.id;"
	"INSERT OR REPLACE INTO submissions SELECT who, json_extract(original, '$.identity') FROM ledger WHERE run = ?1 "
	"ORDER BY position";

/* The run that continues an interrupted one finds its entries and cached results by the submissions' names. */
static const char RESERVE_NAMES[] =
	"INSERT OR IGNORE INTO submissions SELECT who, json_extract(original, '$.identity') FROM ledger WHERE run = ?1";

void ledger_replay_record(json_t *inputs, const struct semester_inputs *in, json_t *labs)
{
	json_object_set(inputs, "labs", labs);
	json_object_set(inputs, "roster", in->roster);
	json_object_set(inputs, "times", in->times);
	json_object_set(inputs, "times_file", in->times_file);
	json_object_set(inputs, "rubric", in->rubric);
	json_object_set_new(inputs, "rubric_is_default", json_boolean(in->rubric_is_default));
	json_object_set_new(inputs, "roster_is_default", json_boolean(in->roster_is_default));
	record_set_int(inputs, "team_changes", in->team_changes);
	person_set(inputs, "rubric_path", in->rubric_path);
	person_set(inputs, "forget", in->forget);
}

static json_t *download_of(const struct ledger *l, struct err *e)
{
	json_t *rows = gradebook_select(l->book, "SELECT who FROM ledger WHERE run = ?1", SQL_TEXTS(l->run), e);
	json_t *download = rows ? json_object() : NULL;
	json_t *row;
	list_foreach(rows, row)
		keys_add(download, json_text(row, "who"));
	json_decref(rows);
	return download;
}

static int repeat_update(struct semester *t, const json_t *inputs, struct err *e)
{
	json_t *copy = json_deep_copy(inputs), *download = download_of(&t->ledger, e);
	const struct semester_inputs in = { .roster = json_get(copy, "roster"), .rubric = json_get(copy, "rubric"),
		.times = json_get(copy, "times"), .rubric_path = json_get_string(copy, "rubric_path", NULL),
		.times_file = json_get(copy, "times_file"),
		.rubric_is_default = record_is(copy, "rubric_is_default"),
		.roster_is_default = record_is(copy, "roster_is_default"),
		.team_changes = (enum team_changes)json_get_int(copy, "team_changes", TEAMS_UNCHECKED),
		.forget = json_get_string(copy, "forget", NULL) };
	t->named = json_get(copy, "labs");
	t->download = download;
	int rc = semester_update(t, &in, e);
	semester_done(t);
	json_decref(copy);
	json_decref(download);
	return download && rc == 0 ? 0 : -1;
}

static int repeat_fact(struct semester *t, const json_t *fact, struct err *e)
{
	const char *kind = json_text(fact, "kind"), *key = json_text(fact, "key");
	json_t *value = json_get(fact, "value");
	if (json_is_array(value) && strcmp(kind, "roster") == 0)
		return semester_rosters_add(&t->ledger, key, value, t->warnings, e);
	return ledger_put_fact(&t->ledger, kind, key, json_is_null(value) ? NULL : json_incref(value), e);
}

static int repeat_run(const struct semester *like, const json_t *run, struct err *e)
{
	struct semester t = semester_quiet_copy(like);
	const json_t *inputs = json_get(run, "inputs"), *facts = json_get(inputs, "facts");
	snprintf(t.ledger.run, sizeof t.ledger.run, "%s", json_text(run, "id"));
	int rc = gradebook_run(t.ledger.book, ENTER, SQL_TEXTS(t.ledger.run), e);
	if (rc == 0 && json_get(inputs, "labs"))
		rc = repeat_update(&t, inputs, e);
	for (size_t i = 0; i < json_array_size(facts) && rc == 0; i++)
		rc = repeat_fact(&t, json_array_get(facts, i), e);
	for (size_t i = 0; json_get(run, "origin") && i < json_array_size(t.warnings); i++)
		if (strstr(list_text(t.warnings, i), NEWER_WORKSHEET))
			json_array_append(like->warnings, json_array_get(t.warnings, i));
	json_decref(t.warnings);
	return rc == 0 ? ledger_withdraw_other_shards(&t.ledger, e) : -1;
}

int ledger_replay(const struct semester *like, const json_t *runs, struct err *e)
{
	int rc = gradebook_run(like->ledger.book, RESET, NULL, 0, e);
	const json_t *run;
	for (size_t i = 0; rc == 0 && (run = json_array_get(runs, i)); i++)
		if (grade_run_counts(run))
			rc = repeat_run(like, run, e);
	for (size_t i = 0; rc == 0 && (run = json_array_get(runs, i)); i++)
		if (grade_run_is_interrupted(run))
			rc = gradebook_run(like->ledger.book, RESERVE_NAMES, SQL_TEXTS(json_text(run, "id")), e);
	return rc;
}

int ledger_replay_all(const struct semester *like, struct err *e)
{
	json_t *runs = grade_runs(&like->ledger, e);
	int rc = runs ? ledger_replay(like, runs, e) : -1;
	json_decref(runs);
	return rc;
}

#define TESTING "(SELECT id FROM runs WHERE state = '" RUN_TESTING "')"

/* The replays of a half-tested submission are only beside its page, which is now written again. So its failed tests
 * have to be repeated. Its page is listed for removal. */
static const char SET_ASIDE[] =
	"DELETE FROM grades WHERE verdict != 'passed' AND (who, lab) IN (SELECT who, lab FROM ledger WHERE run IN " TESTING
	" AND shard IS NULL AND problem = '" GRADING_UNFINISHED "');"
	"INSERT OR REPLACE INTO facts SELECT '" FACT_LOCAL "', 'pages', json_patch(coalesce((SELECT value FROM facts WHERE "
	"kind = '" FACT_LOCAL "' AND key = 'pages'), '{}'), json_group_object(who, 1)), julianday('now'), '' FROM "
	"(SELECT DISTINCT who FROM ledger WHERE run IN " TESTING ");"
	"UPDATE runs SET state = '" RUN_INTERRUPTED "' WHERE id IN " TESTING;

int ledger_set_aside_interrupted(const struct semester *like, struct err *e)
{
	struct gradebook *book = like->ledger.book;
	json_t *runs = gradebook_begin(book, e) == 0 ? gradebook_select(book, "SELECT 1 FROM " TESTING, NULL, 0, e) : NULL;
	int rc = runs ? 0 : -1;
	if (json_array_size(runs) && (ledger_settle(&like->ledger, e) != 0 || ledger_replay_all(like, e) != 0 ||
	    gradebook_run(book, SET_ASIDE, NULL, 0, e) != 0))
		rc = -1;
	json_decref(runs);
	return gradebook_end(book, rc, e);
}

#define OF_LAB " WHERE who = ?1 AND lab = ?2"

#define HAS_OUR_SETUP "x.setup IS " TEST_SETUP(BEGUN("seed", "x.lab"), "x.lab")
#define LAST_ENTRY(of) \
	"(SELECT id FROM ledger WHERE who = " of ".who AND lab = " of ".lab AND shard IS NULL ORDER BY recorded DESC " \
	"LIMIT 1)"

/* ?1 lists the runs that are not undone. An interrupted one does not count, but can still be continued. */
static const char STALE_RESULTS[] =
	"SELECT who, lab FROM attempts a WHERE NOT EXISTS (SELECT 1 FROM ledger x WHERE id = " LAST_ENTRY("a") " AND "
	"(position NOT NULL OR instr(?1, run)) AND x.digest = a.digest AND x.problem = a.problem AND " HAS_OUR_SETUP ")";

/* The last complete entry that counts, unless the cache has later work. Equal digests do not mean equal results. */
static const char VALID_ENTRIES[] =
	"SELECT id, who, lab FROM (SELECT id, who, lab, max(position) FROM ledger x WHERE position NOT NULL AND "
	"problem = '' AND " HAS_OUR_SETUP " GROUP BY who, lab) v WHERE id = " LAST_ENTRY("v") " OR "
	"NOT EXISTS (SELECT 1 FROM attempts WHERE who = v.who AND lab = v.lab)";

static const char RESTORE[] =
	"DELETE FROM grades" OF_LAB "; DELETE FROM notes" OF_LAB ";"
	"INSERT OR REPLACE INTO attempts SELECT who, lab, digest, '', "
	"coalesce((SELECT checked FROM attempts" OF_LAB "), recorded), build FROM ledger WHERE id = ?3;"
	"INSERT OR IGNORE INTO notes SELECT who, lab, json_extract(value, '$.kind'), json_extract(value, '$.text') "
	"FROM ledger, json_each(ledger.notes) WHERE ledger.id = ?3;"
	"INSERT OR REPLACE INTO marks SELECT who || '/' || lab, marks FROM ledger WHERE id = ?3 AND marks NOT NULL";

static int restore_entry(const struct ledger *l, const json_t *entry, struct err *e)
{
	struct arena a;
	struct grade *results;
	arena_init(&a);
	int n = ledger_results(l, entry, &a, &results, e);
	int rc = n < 0 ? -1 : gradebook_run(l->book, RESTORE,
		SQL_TEXTS(json_text(entry, "who"), json_text(entry, "lab"), json_text(entry, "id")), e);
	for (int i = 0; i < n && rc == 0; i++)
		rc = gradebook_put(l->book, &results[i], e);
	arena_done(&a);
	return rc;
}

int ledger_restore_results(const struct ledger *l, struct err *e)
{
	json_t *entries = gradebook_select(l->book, VALID_ENTRIES, NULL, 0, e);
	int rc = entries ? 0 : -1;
	for (size_t i = 0; i < json_array_size(entries) && rc == 0; i++)
		rc = restore_entry(l, json_array_get(entries, i), e);
	json_decref(entries);
	return rc;
}

static json_t *find_stale_results(const struct ledger *l, struct err *e)
{
	json_t *runs = grade_runs(l, e), *run;
	struct buf ids = BUF_EMPTY;
	list_foreach(runs, run)
		if (!json_get(run, "undone_by"))
			buf_printf(&ids, "%s ", json_text(run, "id"));
	json_t *stale = runs ? gradebook_select(l->book, STALE_RESULTS, SQL_TEXTS(buf_cstr(&ids)), e) : NULL;
	buf_done(&ids);
	json_decref(runs);
	return stale;
}

json_t *ledger_drop_stale_results(const struct ledger *l, struct err *e)
{
	json_t *stale = find_stale_results(l, e), *row;
	list_foreach(stale, row)
		if (gradebook_run(l->book, "DELETE FROM grades" OF_LAB "; DELETE FROM notes" OF_LAB ";"
		    "DELETE FROM attempts" OF_LAB "; DELETE FROM marks WHERE who = ?1 || '/' || ?2",
		    SQL_TEXTS(json_text(row, "who"), json_text(row, "lab")), e) != 0) {
			json_decref(stale);
			return NULL;
		}
	return stale;
}
