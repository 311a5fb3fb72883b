#include "cmd_grade.h"

#include <stdio.h>

#include "grade/intake/people/identity.h"
#include "grade/publish/forms.h"
#include "grade/publish/ledger/ledger_replay.h"
#include "grade/publish/ledger/student_data.h"
#include "grade/publish/pending_entries.h"
#include "grade/score/grade_runs.h"
#include "grade/score/semester_attempts.h"

bool grade_amends(const struct grade_amendment *a)
{
	return a->undo || a->join || a->remove;
}

int grade_rebuild_cache(const struct semester *like, struct err *e)
{
	json_t *stale = ledger_drop_stale_results(&like->ledger, e), *row;
	int rc = stale ? 0 : -1;
	for (size_t i = 0; rc == 0 && (row = json_array_get(stale, i)); i++)
		rc = forms_replace_replays(like->course_rubric, like->ledger.folder, NULL, json_text(row, "who"),
			json_text(row, "lab"), e);
	json_decref(stale);
	return rc == 0 ? ledger_restore_results(&like->ledger, e) : -1;
}

static int begin_and_replay(struct ledger *l, const struct semester *like, const char *command, const json_t *inputs,
	struct err *e)
{
	return grade_run_begin(l, command, inputs, e) != 0 || grade_run_give_number(l, e) != 0 ||
		ledger_replay_all(like, e) != 0 ? -1 : grade_rebuild_cache(like, e);
}

/* The last graded of the labs that the undone runs were about, or else of all labs. */
static json_t *labs_to_export(const struct ledger *l, const char *ids, struct err *e)
{
	json_t *rows = gradebook_select(l->book, "WITH RECURSIVE undone(id) AS (SELECT value FROM json_each(?1) UNION "
		"SELECT x.value FROM undone JOIN runs USING(id), json_each(inputs, '$.undo') x), "
		"touched(lab) AS (SELECT lab FROM ledger WHERE run IN undone UNION SELECT lab FROM changes WHERE run IN "
		"undone) SELECT lab FROM ledger WHERE position NOT NULL ORDER BY lab IN touched DESC, position DESC LIMIT 1",
		SQL_TEXTS(ids), e);
	json_t *labs = rows ? json_object() : NULL;
	if (json_array_size(rows))
		json_object_set_new(labs, json_text(json_array_get(rows, 0), "lab"), json_true());
	json_decref(rows);
	return labs;
}

static const char *undo_summary(struct arena *a, int64_t number, const char *command)
{
	const char *advice = ". An undo does not restore course.txt or grade.json; edit them instead.";
	return arena_printf(a, "Undoing run %lld: %s%s", (long long)number, command,
		strstr(command, GRADE_NO_FILES) ? advice : "");
}

static int undo(struct ledger *l, const struct semester *like, int64_t number, json_t *report, struct err *e)
{
	struct arena a;
	json_t *runs = grade_runs(l, e), *ids = runs ? grade_runs_to_undo(runs, number, e) : NULL;
	json_t *inputs = json_pack("{s:O*}", "undo", ids);
	int rc = ids ? 0 : runs ? SEMESTER_BAD_INPUT : -1;
	arena_init(&a);
	if (rc == 0)
		rc = begin_and_replay(l, like, arena_printf(&a, "--undo %lld", (long long)number), inputs, e);
	if (rc == 0)
		rc = json_object_set_new(report, "labs", labs_to_export(l, ledger_json_text(&a, ids), e));
	for (size_t i = 0; i < json_array_size(runs); i++)
		if (json_get_int(json_array_get(runs, i), "number", 0) == number)
			json_object_set_new(report, "summary",
				json_string_nocheck(undo_summary(&a, number, json_text(json_array_get(runs, i), "command"))));
	arena_done(&a);
	json_decref(inputs);
	json_decref(ids);
	json_decref(runs);
	return rc;
}

static int join(struct ledger *l, const struct semester *like, const char *pair, struct err *e)
{
	struct semester t = *like;
	json_t *inputs = json_object();
	int rc = semester_compute(&t, e);
	if (rc == 0 && (rc = grade_run_begin(l, arena_printf(&t.arena, "--join %s", pair), inputs, e)) == 0) {
		size_t n = strcspn(pair, ",");
		t.ledger = *l;
		rc = student_joins_store(&t, arena_printf(&t.arena, "%.*s", (int)n, pair), pair + n + 1, e);
	}
	semester_done(&t);
	json_decref(inputs);
	return rc != 0 ? rc : grade_run_keep_decisions(l, e) == 0 ? grade_run_give_number(l, e) : -1;
}

static int remove_student(struct ledger *l, const struct semester *like, const char *name, json_t *report,
	struct err *e)
{
	struct buf summary = BUF_EMPTY;
	json_t *inputs = json_object();
	int rc = student_remove(like, name, inputs, report, e);
	long long own = json_get_int(report, "entries", 0), in_teams = json_get_int(report, "team_entries", 0);
	buf_printf(&summary, "To remove: %s, with %lld grading%s of their own work.", json_text(report, "student"), own,
		own == 1 ? "" : "s");
	buf_str(&summary, in_teams ? " Their teams keep their results." : "");
	json_object_set_new(report, "summary", json_string_nocheck(buf_cstr(&summary)));
	if (rc == 0)
		rc = begin_and_replay(l, like, "--remove (a student)", inputs, e);
	buf_done(&summary);
	json_decref(inputs);
	return rc;
}

int grade_amend(struct ledger *l, const struct semester *like, const struct grade_amendment *a, json_t *report,
	struct err *e)
{
	return a->undo ? undo(l, like, a->undo, report, e) : a->join ? join(l, like, a->join, e) :
		remove_student(l, like, a->remove, report, e);
}

/* A merged run has the number that it undid in its own folder. */
static const char *command_of(struct arena *a, const json_t *runs, const json_t *run)
{
	const json_t *target = json_array_get(json_get(json_get(run, "inputs"), "undo"), 0), *other;
	for (size_t i = 0; target && (other = json_array_get(runs, i)); i++)
		if (json_equal(json_get(other, "id"), target))
			return arena_printf(a, "--undo %lld", (long long)json_get_int(other, "number", 0));
	return json_text(run, "command");
}

static const char *status_of(struct arena *a, const struct ledger *l, const json_t *run)
{
	if (json_get(run, "undone_by"))
		return arena_printf(a, "  (undone by run %lld)", (long long)json_get_int(run, "undone_by", 0));
	long long later = pending_entries_continued_by(l, run);
	if (later)
		return arena_printf(a, "  (continued by run %lld)", later);
	return grade_run_counts(run) ? "" : "  (unfinished, so it does not count)";
}

void grade_show_continued_runs(const struct ledger *l)
{
	json_t *runs = grade_runs(l, &(struct err){ "" }), *run;
	int64_t current = grade_run_number(l);
	for (size_t i = 0; current && (run = json_array_get(runs, i)); i++)
		if (pending_entries_continued_by(l, run) == current)
			printf("Continuing run %lld, which did not finish.\n", (long long)json_get_int(run, "number", 0));
	json_decref(runs);
}

int grade_show_runs(const struct ledger *l, struct err *e)
{
	struct arena a;
	json_t *runs = grade_runs(l, e), *lines = json_array(), *run;
	int width = (int)strlen("By");
	arena_init(&a);
	for (size_t i = 0; (run = json_array_get(runs, i)); i++)
		if ((int)strlen(json_text(run, "author")) > width)
			width = (int)strlen(json_text(run, "author"));
	warning_add(lines, "Run  %-16s  %-*s  Scores  Read", "Time (UTC)", width, "By");
	for (size_t i = 0; (run = json_array_get(runs, i)); i++)
		if (json_get(run, "number"))
			warning_add(lines, "%3lld  %-16s  %-*s  %6s  %s%s", (long long)json_get_int(run, "number", 0),
				json_get_string(run, "time", "-"), width, *json_text(run, "author") ? json_text(run, "author") : "-",
				*json_text(run, "author") ? arena_printf(&a, "%lld", (long long)json_get_int(run, "changes", 0)) : "-",
				command_of(&a, runs, run), status_of(&a, l, run));
	if (runs)
		grade_show_lines(lines);
	arena_done(&a);
	json_decref(lines);
	json_decref(runs);
	return runs ? 0 : -1;
}
