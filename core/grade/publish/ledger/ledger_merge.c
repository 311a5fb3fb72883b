#include "ledger_merge.h"

#include <stdlib.h>

#include "base/files.h"
#include "grade/intake/output_folder.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/publish/score_changes.h"
#include "grade/score/decisions.h"
#include "grade/score/grade_runs.h"
#include "ledger_replay.h"
#include "student_data.h"

/* --- importing --- */

static int describe_folder(const struct ledger *l, const char *name, json_t *folders, struct err *e)
{
	json_t *rows = gradebook_select(l->book, "SELECT id FROM runs", NULL, 0, e), *ids = json_object();
	json_t *row;
	list_foreach(rows, row)
		keys_add(ids, json_text(row, "id"));
	json_array_append_new(folders, json_pack("{s:o, s:o}", "folder", json_string_nocheck(name), "runs", ids));
	json_decref(rows);
	return rows ? 0 : -1;
}

#define GIVEN_TIMES "SELECT id, who, lab, json_extract(original, '$.given') AS given FROM ledger WHERE given NOT NULL"

/* Format 3 wrote a time into its entry, so two copies can differ in an entry that both have. */
static int warn_of_old_times(const struct ledger *l, const struct ledger *from, json_t *warnings, struct err *e)
{
	json_t *theirs = gradebook_select(from->book, GIVEN_TIMES, NULL, 0, e), *row;
	list_foreach(theirs, row) {
		json_t *ours = gradebook_select(l->book, GIVEN_TIMES " AND id = ?1 AND given != ?2",
			SQL_TEXTS(json_text(row, "id"), json_text(row, "given")), e);
		if (json_array_size(ours))
			warning_add(warnings, "%s: %s has other --times for \"%s\", and those that were given last count",
				json_text(row, "lab"), from->folder, json_text(row, "who"));
		json_decref(ours);
	}
	json_decref(theirs);
	return theirs ? 0 : -1;
}

static int import_copy(const struct ledger *l, const char *part, const char *copy, json_t *folders, json_t *warnings,
	struct err *e)
{
	struct gradebook *book = gradebook_copy_open(part, copy, e);
	const struct ledger from = { .book = book, .folder = part };
	bool ready = book && ledger_recover(&(struct ledger){ .book = book, .folder = copy }, warnings, e) >= 0 &&
		student_removal_check(l, &from, e) == 0 && student_removal_check(&from, l, e) == 0 &&
		warn_of_old_times(l, &from, warnings, e) == 0 && describe_folder(&from, part, folders, e) == 0;
	gradebook_close(book);
	if (!ready || ledger_import_replays(l, part, e) != 0 || ledger_import_replays(l, copy, e) != 0)
		return -1;
	return parts_import(l->book, l->folder, part, copy, LEDGER_IMPORT, e);
}

/* Opening a gradebook migrates and recovers it, so a merge opens a copy. */
static int import_folder(const struct ledger *l, const char *part, json_t *folders, json_t *warnings, struct err *e)
{
	char *copy = xasprintf("%s/desk/.merged", l->folder);
	int rc = import_copy(l, part, copy, folders, warnings, e);
	tree_remove(copy, IGNORED_ERROR);
	free(copy);
	return rc;
}

static int import_if_idle(const struct ledger *l, const char *part, json_t *folders, json_t *warnings, struct err *e)
{
	struct folder_lock lock;
	int rc = !folder_lock_share(&lock, part) ?
		err_set(e, "dlab grade is still running in %s; merge it when that has finished", part) :
		import_folder(l, part, folders, warnings, e);
	folder_lock_release(&lock);
	return rc;
}

json_t *ledger_merge_import(const struct ledger *l, const char *name, char *const *parts, int n, json_t *warnings,
	struct err *e)
{
	struct arena a;
	json_t *folders = json_array();
	int rc = gradebook_run(l->book, "CREATE TEMP TABLE settings_before AS SELECT * FROM begun", NULL, 0, e) != 0 ? -1 :
		describe_folder(l, name, folders, e);
	arena_init(&a);
	for (int i = 0; i < n && rc == 0; i++) {
		bool found = file_exists(path_join(&a, parts[i], "grades.db"));
		bool of_slurm = !found && file_exists(parts[i]) && word_in(path_extension(parts[i]), ".log .sh");
		if (!of_slurm && !path_same_file(l->folder, parts[i])) /* part.* also matches the files of a Slurm job */
			rc = found ? import_if_idle(l, parts[i], folders, warnings, e) :
				err_set(e, "there is no grades.db in %s", parts[i]);
	}
	arena_done(&a);
	if (rc == 0)
		return folders;
	json_decref(folders);
	return NULL;
}

/* If this fails too, the next run takes the runs out. */
void ledger_merge_abandon(const struct ledger *l)
{
	if (gradebook_begin(l->book, IGNORED_ERROR) == 0)
		gradebook_end(l->book,
			gradebook_run(l->book, "DELETE FROM begun WHERE key NOT IN (SELECT key FROM settings_before)",
			NULL, 0, IGNORED_ERROR) == 0 ? ledger_recover(l, NULL, IGNORED_ERROR) : -1, IGNORED_ERROR);
}

/* --- conflicts --- */

struct search {
	const struct semester *like;
	const json_t *folders;
	json_t *runs;     /* those that count, oldest first */
	json_t *tried;    /* orders and shards, as keys */
	json_t *disputes; /* by lab and student */
	struct semester merged; /* with the runs in the order of their times */
	struct arena arena;
};

static bool is_new(json_t *set, const char *key)
{
	return !json_get(set, key) && json_object_set_new_nocheck(set, key, json_true()) == 0;
}

static bool has_run(const json_t *folder, const json_t *run)
{
	return json_get(json_get(folder, "runs"), json_text(run, "id"));
}

static bool alone_has_run(const struct search *s, const json_t *folder, const json_t *run)
{
	json_t *other;
	list_foreach(s->folders, other)
		if (has_run(other, run) != (other == folder))
			return false;
	return true;
}

static const char *order_key(struct search *s, const json_t *runs)
{
	uint64_t hash = 0;
	json_t *run;
	list_foreach(runs, run)
		hash = hash_bytes(hash, json_text(run, "id"),
			strlen(json_text(run, "id")));
	return arena_printf(&s->arena, "%llx", (unsigned long long)hash);
}

/* Either all of the folder's runs come first, or those that only it has come last. Both keep each run after those that
 * it has seen. Owned. */
static json_t *reordered(const struct search *s, const json_t *folder, bool last)
{
	json_t *early = json_array(), *late = json_array(), *run;
	list_foreach(s->runs, run)
		json_array_append((last ? alone_has_run(s, folder, run) : !has_run(folder, run)) ? late : early, run);
	json_array_extend(early, late);
	json_decref(late);
	return early;
}

/* Shards that read the same files have different students, so one stands for all. */
static bool repeats_a_shard(struct search *s, const json_t *folder)
{
	const json_t *run;
	uint64_t hash = 0;
	list_foreach(s->runs, run) {
		if (!alone_has_run(s, folder, run))
			continue;
		if (!json_get(json_get(run, "inputs"), "shards"))
			return false;
		const char *inputs = ledger_json_text(&s->arena, json_get(run, "inputs"));
		hash = hash_bytes(hash, inputs, strlen(inputs));
	}
	return hash && !is_new(s->tried, arena_printf(&s->arena, "shard %llx", (unsigned long long)hash));
}

/* `t` has the runs in another order. */
static void report(struct search *s, struct semester *t, const json_t *change, const json_t *folder, bool last)
{
	const char *student = json_text(change, "student"), *lab = json_text(change, "lab");
	const char *old = json_text(change, "old"), *new = json_text(change, "new");
	const char *key = arena_printf(&s->arena, "%s %s", lab, student);
	const struct student_lab *counts = semester_find_work(&s->merged, change), *other = semester_find_work(t, change);
	json_t *state = counts ? dispute_state(t, counts, other ? other : &(struct student_lab){ 0 }) : json_object();
	if (json_get(s->disputes, key)) {
		json_object_update(json_get(json_get(s->disputes, key), "state"), state);
		json_decref(state);
		return;
	}
	const char *reason = arena_printf(&s->arena, "it would be %s: %s", *new ? new : "empty",
		json_text(change, "reason"));
	warning_add(s->like->warnings, "conflict in %s for %s: the score is %s, because the latest run counts. With the "
		"runs of %s %s, %s", lab, student, *old ? old : "empty", json_text(folder, "folder"), last ? "last" : "first",
		reason);
	json_object_set_new_nocheck(s->disputes, key, json_pack("{s:s, s:O*, s:o, s:o}", "lab", lab,
		"person", json_get(change, "person"), "reason", json_string_nocheck(reason), "state", state));
}

static int try_order(struct search *s, const json_t *order, const json_t *folder, bool last, struct err *e)
{
	struct semester t = semester_quiet_copy(s->like);
	int rc = ledger_replay(&t, order, e);
	if (rc == 0) {
		const json_t *changes = semester_compute(&t, e) == 0 ? score_changes_find_all(&t, e) : NULL;
		json_t *change;
		list_foreach(changes, change)
			report(s, &t, change, folder, last);
		rc = changes ? 0 : -1;
		semester_done(&t);
	}
	json_decref(t.warnings);
	return rc;
}

static int try_orders(struct search *s, struct err *e)
{
	const json_t *folder;
	int rc = semester_compute(&s->merged, e) == 0 ? score_changes_set_baseline(&s->merged, e) : -1;
	is_new(s->tried, order_key(s, s->runs));
	for (int last = 1; last >= 0; last--)
		for (size_t i = 0; rc == 0 && (folder = json_array_get(s->folders, i)); i++) {
			if (last && repeats_a_shard(s, folder))
				keys_add(json_array_get(s->folders, i), "repeats");
			json_t *order = reordered(s, folder, last);
			if (!json_get(folder, "repeats") && is_new(s->tried, order_key(s, order)))
				rc = try_order(s, order, folder, last, e);
			json_decref(order);
		}
	return rc;
}

static int find_conflicts(const struct semester *like, const json_t *folders, const json_t *runs, json_t *conflicts,
	struct err *e)
{
	struct search s = { .like = like, .folders = folders, .runs = json_array(), .tried = json_object(),
		.disputes = conflicts, .merged = semester_quiet_copy(like) };
	arena_init(&s.arena);
	json_t *run;
	list_foreach(runs, run)
		if (grade_run_counts(run))
			json_array_append(s.runs, run);
	bool done = gradebook_run(like->ledger.book, "SAVEPOINT trial", NULL, 0, e) == 0 && try_orders(&s, e) == 0 &&
		gradebook_run(like->ledger.book, "ROLLBACK TO trial; RELEASE trial", NULL, 0, e) == 0;
	json_decref(s.runs);
	json_decref(s.tried);
	json_decref(s.merged.warnings);
	semester_done(&s.merged);
	arena_done(&s.arena);
	return done ? 0 : -1;
}

static void warn_of_undone(const json_t *folders, const json_t *runs, json_t *warnings)
{
	const json_t *run, *undo, *folder;
	list_foreach(runs, run)
		for (size_t k = 0; json_get(run, "undone_by") && json_get(run, "number") && (undo = json_array_get(runs, k));
			k++)
			for (size_t f = 0; json_equal(json_get(undo, "number"), json_get(run, "undone_by")) &&
			     (folder = json_array_get(folders, f)); f++)
				if (has_run(folder, run) && !has_run(folder, undo))
					warning_add(warnings, "%s still counted a run that run %lld has undone (%s). It stays undone",
						json_text(folder, "folder"), record_int(undo, "number"),
						json_text(run, "command"));
}

int ledger_merge_finish(const struct semester *like, const json_t *folders, json_t *merged, json_t *conflicts,
	struct err *e)
{
	json_t *runs = grade_runs_number_new(&like->ledger, e) == 0 ? grade_runs(&like->ledger, e) : NULL, *run;
	list_foreach(runs, run)
		if (json_get(run, "origin"))
			json_array_append(merged, json_get(run, "id"));
	warn_of_undone(folders, runs, like->warnings);
	int rc = !runs || ledger_replay(like, runs, e) != 0 ? -1 :
		json_array_size(merged) ? find_conflicts(like, folders, runs, conflicts, e) : 0;
	json_decref(runs);
	if (rc != 0)
		return -1;
	return gradebook_run(like->ledger.book, "UPDATE runs SET origin = NULL WHERE origin NOT NULL", NULL, 0, e);
}
