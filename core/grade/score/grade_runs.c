#include "grade_runs.h"

#include <pwd.h>
#include <stdio.h>
#include <unistd.h>

#include "grade/intake/records.h"

#define NEXT_RUN_NUMBER "(SELECT coalesce(max(number), 0) + 1 FROM runs)"

static const char *user_name(struct arena *a)
{
	const struct passwd *user = getpwuid(geteuid());
	return user ? arena_printf(a, "%s", user->pw_name) : arena_printf(a, "user %u", (unsigned)geteuid());
}

/* As with a Lamport clock, a run follows all that it has seen, even if another machine's clock is ahead. */
int grade_run_begin(struct ledger *l, const char *command, const json_t *inputs, struct err *e)
{
	struct arena a;
	arena_init(&a);
	json_t *drawn = gradebook_select(l->book, "SELECT lower(hex(randomblob(12))) AS id", NULL, 0, e);
	snprintf(l->run, sizeof l->run, "%s", json_text(json_array_get(drawn, 0), "id"));
	int rc = !drawn ? -1 : gradebook_run(l->book, "INSERT INTO runs SELECT ?1, NULL, "
		"max(julianday('now'), coalesce(max(recorded), 0) + 1e-8), ?2, ?3, ?4, NULL, NULL FROM runs",
		SQL_TEXTS(l->run, user_name(&a), command, ledger_json_text(&a, inputs)), e);
	json_decref(drawn);
	arena_done(&a);
	return rc;
}

int grade_run_give_number(const struct ledger *l, struct err *e)
{
	return gradebook_run(l->book, "UPDATE runs SET number = " NEXT_RUN_NUMBER " WHERE id = ?1 AND number IS NULL",
		SQL_TEXTS(l->run), e);
}

int grade_run_set_testing(const struct ledger *l, bool testing, struct err *e)
{
	return gradebook_run(l->book, "UPDATE runs SET state = ?2 WHERE id = ?1",
		SQL_TEXTS(l->run, testing ? RUN_TESTING : NULL), e);
}

bool grade_run_is_interrupted(const json_t *run)
{
	return json_get(run, "state") && !json_get(run, "undone_by");
}

bool grade_run_counts(const json_t *run)
{
	return !json_get(run, "undone_by") && !json_get(run, "state");
}

int grade_runs_number_new(const struct ledger *l, struct err *e)
{
	return gradebook_run(l->book, "UPDATE runs SET number = new.number FROM (SELECT id, " NEXT_RUN_NUMBER " - 1 + "
		"row_number() OVER (ORDER BY recorded, id) AS number FROM runs WHERE number = 0) AS new WHERE runs.id = new.id",
		NULL, 0, e);
}

int64_t grade_run_number(const struct ledger *l)
{
	json_t *rows = gradebook_select(l->book, "SELECT number FROM runs WHERE id = ?1", SQL_TEXTS(l->run),
		IGNORED_ERROR);
	int64_t number = record_int(json_array_get(rows, 0), "number");
	json_decref(rows);
	return number;
}

int grade_run_keep_decisions(const struct ledger *l, struct err *e)
{
	return gradebook_run(l->book, "UPDATE runs SET inputs = json_set(inputs, '$.facts', json((SELECT " FACTS_AS_JSON
		" FROM (SELECT * FROM facts WHERE run = ?1 AND kind IN ('adjustments', "
		"'join', 'dispute', '" FACT_CONFIRMED "') ORDER BY rowid)))) WHERE id = ?1", SQL_TEXTS(l->run), e);
}

/* An undo is later than its runs, and can itself be undone. */
static void mark_undone(json_t *runs)
{
	json_t *undone_by = json_object();
	for (size_t i = json_array_size(runs); i-- > 0;) {
		json_t *run = json_array_get(runs, i), *by = json_get(undone_by, json_text(run, "id"));
		const json_t *targets = json_get(json_get(run, "inputs"), "undo");
		json_object_set(run, "undone_by", by);
		for (size_t k = 0; !by && json_is_string(json_array_get(targets, k)); k++)
			record_set_int(undone_by, list_text(targets, k),
				record_int(run, "number"));
	}
	json_decref(undone_by);
}

json_t *grade_runs(const struct ledger *l, struct err *e)
{
	json_t *runs = ledger_parse_column(l, gradebook_select(l->book, "SELECT id, number, author, command, inputs, "
		"origin, state, CASE WHEN recorded > 0 THEN strftime('%Y-%m-%d %H:%M', recorded) END AS time, changes "
		"FROM runs LEFT JOIN (SELECT run, count(*) AS changes FROM changes GROUP BY run) ON run = id "
		"ORDER BY recorded, id", NULL, 0, e), "inputs", e);
	mark_undone(runs);
	return runs;
}

int grade_run_rewrite(const struct ledger *l, const json_t *run, struct err *e)
{
	struct arena a;
	arena_init(&a);
	int rc = gradebook_run(l->book, "UPDATE runs SET command = ?2, inputs = ?3 WHERE id = ?1",
		SQL_TEXTS(json_text(run, "id"), json_text(run, "command"), ledger_json_text(&a, json_get(run, "inputs"))), e);
	arena_done(&a);
	return rc;
}

json_t *grade_runs_to_undo(const json_t *runs, int64_t number, struct err *e)
{
	const json_t *run;
	for (size_t i = 0; (run = json_array_get(runs, i)) && record_int(run, "number") != number;)
		i++;
	long long by = record_int(run, "undone_by");
	if (!run) {
		err_set(e, "there is no run %lld; --runs lists them", (long long)number);
	} else if (json_get(run, "undone_by")) {
		err_set(e, "run %lld has already undone run %lld; to restore it, use --undo %lld", by, (long long)number, by);
	} else if (json_get(json_get(run, "inputs"), "removed")) {
		err_set(e, "run %lld removed a student, which cannot be undone; grade their work again", (long long)number);
	} else {
		json_t *ids = json_pack("[O]", json_get(run, "id"));
		json_array_extend(ids, json_get(json_get(run, "inputs"), "merged"));
		return ids;
	}
	return NULL;
}
