#include "progress.h"

#include <stdlib.h>

#include "base/sdk_version.h"
#include "base/test_alias.h"
#include "base/workspace.h"

/* The points of each test in dlab 0.1.0, as SQL rows. */
static const struct { const char *lab, *rows; } first_weights[] = {
	{ "echo",
	  "('one',20), ('three-nodes',15), ('ids-out-of-order',15), ('long-line',15), ('unicode',15),"
	  "('unknown-type',10), ('garbage',10)" },
	{ "sockets",
	  "('one-line',6), ('two-in-one',8), ('byte-by-byte',10), ('many-clients',10), ('slow-reader',12),"
	  "('half-close',8), ('long-line',8), ('reset',10), ('no-leaks',10), ('last-line',6), ('restart',6),"
	  "('sigterm',6)" },
	{ "exactly-once",
	  "('calm',10), ('duplicates',10), ('loss',15), ('lost-answers',10), ('crash',15), ('fronts',10),"
	  "('ends',5), ('storm',10), ('cost',5), ('pruned',5), ('garbage',5)" },
	{ "unique-ids",
	  "('one-node',15), ('three-nodes',25), ('partition',20), ('restart',30), ('garbage',10)" },
	{ "broadcast",
	  "('one-node',10), ('five-nodes',20), ('partition',20), ('loss',15), ('efficient',15), ('tight',10),"
	  "('garbage',10)" },
	{ "raft",
	  "('elect-one',3), ('elect-again',3), ('elect-many',3), ('elect-no-quorum',2), ('elect-undisturbed',2),"
	  "('elect-stale-leader',2), ('log-agree',2), ('log-follower',2), ('log-leader',3),"
	  "('log-rejoin-follower',2), ('log-behind',3), ('log-no-quorum',3), ('log-concurrent',2), ('log-late',3),"
	  "('log-rejoin',3), ('log-backup',2), ('log-messages',1), ('log-bytes',1), ('persist-all',2),"
	  "('persist-one-by-one',3), ('persist-partitioned',3), ('persist-vote',3), ('persist-figure-8',3),"
	  "('persist-figure-8-random',3), ('persist-lossy',2), ('persist-churn',3), ('persist-churn-lossy',3),"
	  "('snap-bounded',3), ('snap-install',3), ('snap-install-lossy',2), ('snap-install-crash',2),"
	  "('snap-install-lossy-crash',2), ('snap-restart',3), ('snap-restart-follower',3), ('member-add',3),"
	  "('member-remove',2), ('member-remove-leader',3), ('member-one-at-a-time',3), ('garbage',4)" },
	{ "raft-kv",
	  "('basic',8), ('five',8), ('partition',10), ('leader-cut',12), ('crash',10), ('lossy',8), ('once',12),"
	  "('progress',8), ('snapshot',8), ('sessions-in-snapshot',6), ('everything',6), ('garbage',4)" },
};

static const char COPY_RENAMED[] =
	"INSERT INTO tests SELECT lab, %Q, attempts, passes, first_pass, last_verdict, last_rule, last_seed, last_time "
	"FROM tests WHERE lab = %Q AND test = %Q "
	"ON CONFLICT(lab, test) DO UPDATE SET attempts = attempts + excluded.attempts, passes = passes + excluded.passes, "
	"first_pass = CASE WHEN excluded.passes > 0 THEN excluded.first_pass ELSE first_pass END";

static const char CARRY_POINTS[] =
	"WITH weights(test, points) AS (VALUES %s) INSERT INTO carried "
	"SELECT lab, sum(points) FROM tests JOIN weights USING(test) WHERE lab = %Q AND passes > 0 GROUP BY lab";

static int run_and_free(sqlite3 *db, char *sql)
{
	int code = sql ? sqlite3_exec(db, sql, NULL, NULL, NULL) : SQLITE_NOMEM;
	sqlite3_free(sql);
	return code;
}

/* Neither release recorded its version. If the learner has replaced the SDK copy, the order of dlab.json still
 * tells: only 0.1.0 listed broadcast directly after unique-ids, and `dlab new --add` appends. */
static bool made_by_first_release(const char *root)
{
	struct err ignored;
	char *path = xasprintf("%s/dlab.json", root);
	json_t *doc = workspace_read(path, &ignored), *labs = json_get(doc, "labs");
	const char *next = json_object_iter_key(json_object_iter_next(labs, json_object_iter_at(labs, "unique-ids")));
	bool first = (next && strcmp(next, "broadcast") == 0) || sdk_version_in(root) == 1;
	json_decref(doc);
	free(path);
	return first;
}

int progress_migrate(sqlite3 *db, const char *root)
{
	bool first = made_by_first_release(root);
	int code = sqlite3_exec(db, "CREATE TABLE carried(lab TEXT PRIMARY KEY, points INTEGER NOT NULL) WITHOUT ROWID",
		NULL, NULL, NULL);
	for (const struct test_alias *a = test_aliases; a->lab && code == SQLITE_OK; a++) {
		code = run_and_free(db, sqlite3_mprintf(COPY_RENAMED, a->current, a->lab, a->former));
		first |= sqlite3_changes(db) > 0;
	}
	for (size_t i = 0; first && i < ARRAY_LEN(first_weights) && code == SQLITE_OK; i++)
		code = run_and_free(db, sqlite3_mprintf(CARRY_POINTS, first_weights[i].rows, first_weights[i].lab));
	return code;
}
