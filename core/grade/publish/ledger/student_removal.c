#include "student_data.h"

#include <fnmatch.h>
#include <stdio.h>

#include "base/files.h"
#include "grade/intake/output_folder.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/publish/class_results.h"
#include "grade/score/assignments.h"
#include "grade/score/grade_runs.h"
#include "grade/score/grader.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_names.h"
#include "grade/score/semester_teams.h"
#include "grade/score/semester_update.h"

#define PEOPLE_LISTED \
	"json_array_length(original, '$.identity.people') + coalesce(json_array_length(original, '$.people'), 0)"

struct removal {
	struct semester *t;
	size_t student;         /* PERSON_NONE in the first pass, which only collects people and names */
	const char *row;        /* the name of their row in the tables; or NULL */
	json_t *traces;         /* the term owns the documents */
	json_t *renamed;        /* maps each submission that had the student to its new name, or "" if it is gone */
	json_t *teammates;      /* maps a run and lab to another member of the team that it graded, or "" for own work */
	const char *run;        /* the one that is being cleaned */
	json_t *names;          /* those in times files and rubrics; once the student is known, only theirs */
	json_t *entries, *runs; /* for the run's inputs */
};

/* The term knows only the runs that count, so each record is first added to it. */
static bool is_theirs(const struct removal *r, json_t *person, const char *lab, const char *who)
{
	return json_object_size(person) && semester_add_record(r->t, person, lab, who) == r->student;
}

static void redact(const struct removal *r, json_t *object, const char *key)
{
	if (r->traces && json_is_string(json_get(object, key)))
		record_set_text(object, key,
			traces_redact(&r->t->arena, r->traces, json_text(object, key)));
}

/* --- entries --- */

static void drop_member(json_t *people, size_t index, size_t members)
{
	if (json_array_size(people) == members) /* otherwise it is a group's name */
		json_array_remove(people, index);
}

static const char *team_name(const struct removal *r, const json_t *entry)
{
	const char *who = json_text(entry, "who");
	const json_t *own = r->t->student[r->student].person;
	bool names_them = strcmp(traces_redact(&r->t->arena, r->traces, who), who) != 0 ||
		(json_get(own, "name") && strstr(who, person_get(own, "name")));
	return names_them ? semester_printf(r->t, "team %.8s", json_text(entry, "id")) : who;
}

static int leave_team(const struct removal *r, json_t *entry, size_t index, struct err *e)
{
	struct arena *a = &r->t->arena;
	json_t *original = json_get(entry, "original");
	const char *id = json_text(entry, "id"), *who = json_text(entry, "who");
	size_t members = json_array_size(entry_people(entry));
	drop_member(json_get(original, "people"), index, members);
	drop_member(json_get(json_get(original, "identity"), "people"), index, members);
	if (!*json_text(r->renamed, who))
		record_set_text(r->renamed, who, team_name(r, entry));
	size_t listed = json_array_size(json_get(original, "people")) +
		json_array_size(json_get(json_get(original, "identity"), "people"));
	record_set_int(r->entries, id, (json_int_t)listed);
	redact(r, entry, "source");
	return gradebook_run(r->t->ledger.book, "UPDATE ledger SET who = ?3, original = ?4, facts = ?4, source = ?5, "
		"results = replace(results, ?2, ?3), notes = replace(notes, ?2, ?3), problem = replace(problem, ?2, ?3) "
		"WHERE id = ?1", SQL_TEXTS(id, who, json_text(r->renamed, who), ledger_json_text(a, original),
		json_text(entry, "source")), e);
}

/* Another member of the entry's attempt, whom its download does not name (semester_teams.h); or NULL. */
static const struct student *unnamed_teammate(const struct removal *r, const json_t *entry)
{
	const struct semester *t = r->t;
	attempts_foreach(t, a)
		for (size_t i = 0; a->members_n > 1 && i < json_array_size(a->entries); i++)
			if (records_agree(json_array_get(a->entries, i), entry, "id"))
				return &t->student[a->member[a->member[0] == r->student]];
	return NULL;
}

/* Puts the teammate beside the one submitter, who then leaves the team. Canvas's file names keep their upload's ID. */
static void hand_over(const struct removal *r, json_t *entry, const struct student *teammate)
{
	struct arena *a = &r->t->arena;
	json_t *identity = json_get(json_get(entry, "original"), "identity"), *files = json_array();
	const char *upload = canvas_upload_of(a, identity);
	if (*upload)
		json_array_append_new(files,
			json_sprintf("team_%s_%s_work", person_get(teammate->person, "canvas_id"), upload));
	json_object_set_new(identity, "files", files);
	json_array_append_new(json_get(identity, "people"), person_general(teammate->person));
	json_object_del(json_get(entry, "original"), "people");
	json_object_set(entry, "facts", json_get(entry, "original"));
}

static int clean_entry(const struct removal *r, json_t *entry, struct err *e)
{
	const char *who = json_text(entry, "who");
	size_t members = json_array_size(entry_people(entry)), theirs = 0, index = 0;
	for (size_t i = 0; i < members; i++)
		if (is_theirs(r, json_array_get(entry_people(entry), i), json_text(entry, "lab"),
		    i ? semester_printf(r->t, "%s %zu", who, i + 1) : who)) {
			theirs++;
			index = i;
		}
	if (!theirs)
		return 0;
	const struct student *heir = members == 1 ? unnamed_teammate(r, entry) : NULL;
	if (heir) {
		hand_over(r, entry, heir);
		members++;
	}
	const struct student other = { .person = json_array_get(entry_people(entry), index ? 0 : 1) };
	record_set_text(r->teammates, semester_printf(r->t, "%s %s", json_text(entry, "run"),
		json_text(entry, "lab")), theirs < members ? student_id(&other) : "");
	if (theirs < members)
		return leave_team(r, entry, index, e);
	if (!json_get(r->renamed, who))
		json_object_set_new_nocheck(r->renamed, who, json_string(""));
	record_set_int(r->entries, json_text(entry, "id"), 0);
	return gradebook_run(r->t->ledger.book, "DELETE FROM ledger WHERE id = ?1", SQL_TEXTS(json_text(entry, "id")), e);
}

/* --- runs --- */

static bool clean_people(const struct removal *r, json_t *people, const char *lab)
{
	size_t before = json_array_size(people);
	for (size_t i = before; i-- > 0;)
		if (is_theirs(r, json_array_get(people, i), lab, ""))
			json_array_remove(people, i);
	return json_array_size(people) < before;
}

/* Another member of the attempt that a row of a times file describes, or a rubric without a row. "" if it is theirs
 * alone. */
static const char *teammate(const struct removal *r, const char *lab, const json_t *row)
{
	struct semester *t = r->t;
	const char *of_run = json_get_string(r->teammates, semester_printf(t, "%s %s", r->run, lab), NULL);
	size_t at = semester_lab_named(t, lab);
	const struct student_lab *in = &t->student[r->student].lab[at];
	for (size_t i = at < t->labs_n && !of_run ? in->attempts_n : 0; i-- > 0;) {
		const struct attempt *a = in->attempt[i];
		if (!row || records_agree(a->given, row, "days") ||
		    records_agree(a->given, row, "submitted"))
			return a->members_n > 1 ? student_id(&t->student[a->member[a->member[0] == r->student]]) : "";
	}
	return of_run ? of_run : "";
}

/* What a name in a file becomes: itself, "" if its row has to go, or another name of the team whose time it gives. */
static const char *name_after(const struct removal *r, const char *name, const char *lab, const json_t *row)
{
	if (r->student == PERSON_NONE)
		keys_add(r->names, name);
	if (*json_text(r->renamed, name))
		return json_text(r->renamed, name);
	return r->student != PERSON_NONE && json_get(r->names, name) ? teammate(r, lab, row) : name;
}

static bool clean_times(const struct removal *r, json_t *rows, const char *lab)
{
	bool changed = false;
	for (size_t i = json_array_size(rows); i-- > 0;) {
		json_t *row = json_array_get(rows, i);
		const char *own_lab = json_text(row, "assignment");
		const char *name = name_after(r, json_text(row, "student"), *own_lab ? own_lab : lab, row);
		changed |= strcmp(name, json_text(row, "student")) != 0;
		if (*name)
			record_set_text(row, "student", name);
		else
			json_array_remove(rows, i);
	}
	return changed;
}

/* A rubric's late.days, or the rows of times files that wait for a submission. */
static bool clean_by_name(const struct removal *r, json_t *by_name, const char *lab)
{
	json_t *before = semester_own(r->t, json_copy(by_name)), *value;
	const char *name;
	json_object_foreach(before, name, value) {
		const char *now = name_after(r, name, lab, json_is_object(value) ? value : NULL);
		if (strcmp(now, name) == 0)
			continue;
		json_object_del(by_name, name);
		if (*now && json_is_number(value) && json_number_value(value) > record_number(by_name, now))
			json_object_set_nocheck(by_name, now, value);
	}
	return by_name && !json_equal(before, by_name);
}

static json_t *late_days_of(const json_t *holder)
{
	return json_get(json_get(json_get(holder, "rubric"), "late"), "days");
}

static bool clean_facts(const struct removal *r, json_t *facts)
{
	bool changed = false;
	for (size_t i = json_array_size(facts); i-- > 0;) {
		json_t *fact = json_array_get(facts, i), *value = json_get(fact, "value"), *rows = json_get(value, "rows");
		const char *kind = json_text(fact, "kind"), *key = json_text(fact, "key");
		changed |= word_in(kind, "roster") ? clean_people(r, value, key) :
			clean_by_name(r, word_in(kind, "times") ? value : late_days_of(value), key);
		redact(r, value, "reason");
		redact(r, value, "subject");
		json_t *row;
		list_foreach(json_get(value, "rewords"), row)
			redact(r, row, "reason");
		list_foreach(rows, row)
			redact(r, row, "reason");
		bool theirs = is_theirs(r, json_get(value, "person"), json_text(json_get(value, "person"), "scope"), "");
		/* Format 3 kept the key of a forgotten adjustment. */
		if (theirs || (r->traces && json_is_null(value) && word_in(kind, "adjustments") &&
		    strcmp(traces_redact(&r->t->arena, r->traces, key), key) != 0)) {
			json_array_remove(facts, i);
			changed = true;
		}
	}
	return changed;
}

static int clean_run(struct removal *r, json_t *run, struct err *e)
{
	r->run = json_text(run, "id");
	json_t *inputs = json_get(run, "inputs");
	const char *lab = json_object_iter_key(json_object_iter(json_get(inputs, "labs")));
	lab = lab ? lab : "";
	bool changed = clean_people(r, json_get(inputs, "roster"), lab);
	changed |= clean_times(r, json_get(inputs, "times"), lab);
	changed |= clean_by_name(r, late_days_of(inputs), lab);
	changed |= clean_facts(r, json_get(inputs, "facts"));
	if (changed)
		keys_add(r->runs, json_text(run, "id"));
	redact(r, run, "command");
	return r->student == PERSON_NONE ? 0 : grade_run_rewrite(&r->t->ledger, run, e);
}

/* --- the other tables --- */

/* `select` gives id, person, and text if the table has free text. */
static int clean_table(const struct removal *r, const char *select, const char *delete, const char *update,
	struct err *e)
{
	struct gradebook *book = r->t->ledger.book;
	json_t *rows = semester_own(r->t, gradebook_select(book, select, NULL, 0, e)), *row;
	int rc = rows ? 0 : -1;
	for (size_t i = 0; rc == 0 && (row = json_array_get(rows, i)); i++) {
		const json_t *text = semester_own(r->t, json_incref(json_get(row, "text")));
		bool theirs = json_get(r->renamed, json_text(row, "person")); /* a score from format 2 */
		if (ledger_parse_member(row, "person"))
			theirs |= is_theirs(r, json_get(row, "person"), json_text(json_get(row, "person"), "scope"), "");
		redact(r, row, "text");
		if (theirs || (text && !json_equal(text, json_get(row, "text"))))
			rc = gradebook_run(book, theirs ? delete : update,
				SQL_TEXTS(json_text(row, "id"), json_text(row, "text")), e);
	}
	return rc;
}

static int clean_records(struct removal *r, struct err *e)
{
	const struct ledger *l = &r->t->ledger;
	json_t *entries = gradebook_select(l->book, "SELECT id, run, who, lab, source, facts, original FROM ledger "
		"ORDER BY recorded, rowid", NULL, 0, e);
	entries = semester_own(r->t, ledger_parse_column(l, ledger_parse_column(l, entries, "facts", e), "original", e));
	json_t *runs = entries ? semester_own(r->t, grade_runs(l, e)) : NULL;
	int rc = runs ? 0 : -1;
	for (size_t i = 0; i < json_array_size(entries) && rc == 0; i++)
		rc = clean_entry(r, json_array_get(entries, i), e);
	for (size_t i = 0; i < json_array_size(runs) && rc == 0; i++)
		rc = clean_run(r, json_array_get(runs, i), e);
	if (rc != 0 || clean_table(r, "SELECT '' || rowid AS id, person, reason AS text FROM changes",
	    "DELETE FROM changes WHERE rowid = ?1", "UPDATE changes SET reason = ?2 WHERE rowid = ?1", e) != 0 ||
	    clean_table(r, "SELECT '' || rowid AS id, person FROM scores", "DELETE FROM scores WHERE rowid = ?1",
		"", e) != 0)
		return -1;
	return clean_table(r, "SELECT key AS id, value AS person FROM facts WHERE kind = 'name'",
		"DELETE FROM facts WHERE kind = 'name' AND key = ?1", "", e);
}

static int clean_cache(const struct removal *r, struct err *e)
{
	const char *who;
	json_t *name;
	json_object_foreach(r->renamed, who, name)
		if (gradebook_run(r->t->ledger.book, "DELETE FROM grades WHERE who = ?1; DELETE FROM notes WHERE who = ?1; "
		    "DELETE FROM attempts WHERE who = ?1; DELETE FROM submissions WHERE who = ?1; "
		    "DELETE FROM marks WHERE instr(who || '/', ?1 || '/') = 1", SQL_TEXTS(who), e) != 0)
			return -1;
	/* Format 2's times are in the ledger now, and a shard registers submissions that it does not grade. */
	return gradebook_run(r->t->ledger.book, "DELETE FROM begun WHERE key LIKE 'submitted %'; DELETE FROM submissions "
		"WHERE who NOT IN (SELECT who FROM ledger)", NULL, 0, e);
}

/* --- files --- */

static int remove_if_there(const char *path, struct err *e)
{
	return file_exists(path) ? tree_remove(path, e) : 0;
}

/* A team's folder is renamed, because the instructor may have added files to it. */
static int clean_pages(const struct removal *r, const struct class_results *rows, const char *name,
	const char *new_name, struct err *e)
{
	static const char *const places[] = { "students", HIDDEN_FOLDER };
	struct arena *a = &r->t->arena;
	bool is_theirs_alone = *name && *name != '.' && !strchr(name, '/');
	const char *hidden = arena_printf(a, "%s/" HIDDEN_FOLDER "/%s", r->t->ledger.folder, name);
	if (is_theirs_alone && (remove_if_there(path_join(a, hidden, INTERVIEW_SHEET), e) != 0 ||
		remove_if_there(path_join(a, hidden, INTERVIEW_FOLDER), e) != 0)) /* a team's interview names its members */
		return -1;
	for (size_t i = 0; i < rows->n && !*new_name; i++)
		is_theirs_alone &= strcmp(rows->student[i].who, name) != 0 ||
			(json_array_size(json_get(rows->student[i].identity, "people")) == 1 &&
			r->row == rows->student[i].who);
	for (size_t k = 0; is_theirs_alone && strcmp(name, new_name) != 0 && k < ARRAY_LEN(places); k++) {
		const char *place = path_join(a, r->t->ledger.folder, places[k]), *folder = path_join(a, place, name);
		if ((!*new_name || rename(folder, path_join(a, place, new_name)) != 0) && remove_if_there(folder, e) != 0)
			return -1;
	}
	return 0;
}

static int remove_unused_replays(const struct removal *r, struct err *e)
{
	struct semester *t = r->t;
	const json_t *used = semester_select(t, "SELECT DISTINCT replays FROM ledger", NULL, 0, e);
	json_t *set = semester_object(t);
	const char *top = path_join(&t->arena, t->ledger.folder, LEDGER_REPLAYS);
	struct file_list folders = file_list_entries(&t->arena, top);
	int rc = used ? 0 : -1;
	json_t *row;
	list_foreach(used, row)
		keys_add(set, json_text(row, "replays"));
	for (size_t i = 0; i < folders.n && rc == 0; i++)
		if (!json_get(set, folders.path[i]))
			rc = tree_remove(path_join(&t->arena, top, folders.path[i]), e);
	return rc;
}

/* Scratch files, the backups of migrations, and what Slurm's jobs left: the gradebook has their results. */
static int remove_working_files(const struct removal *r, struct err *e)
{
	struct arena *a = &r->t->arena;
	struct file_list entries = file_list_entries(a, r->t->ledger.folder);
	bool used_slurm = file_exists(path_join(a, r->t->ledger.folder, "part.sh"));
	for (size_t i = 0; i < entries.n; i++) {
		const char *name = entries.path[i], *path = path_join(a, r->t->ledger.folder, name);
		bool of_job = used_slurm && (strcmp(name, "part.sh") == 0 || fnmatch("part.[0-9]*", name, 0) == 0);
		bool is_scratch = strcmp(name, "desk") == 0 || shared_folder_is_left_scratch(path);
		bool is_backup = fnmatch(GRADEBOOK_BACKUP "[0-9]*.db*", name, 0) == 0;
		if ((of_job || is_scratch || is_backup) && tree_remove(path, e) != 0)
			return -1;
	}
	return 0;
}

static int clean_files(const struct removal *r, const struct class_results *rows, struct err *e)
{
	const char *who;
	json_t *name;
	json_object_foreach(r->renamed, who, name)
		if (clean_pages(r, rows, who, json_string_value(name), e) != 0)
			return -1;
	if (r->row && !json_get(r->renamed, r->row) && clean_pages(r, rows, r->row, "", e) != 0)
		return -1;
	return remove_unused_replays(r, e) == 0 ? remove_working_files(r, e) : -1;
}

/* --- all of it --- */

static void keep_own_names(struct removal *r)
{
	json_t *own = semester_object(r->t), *found;
	const char *name;
	for (size_t lab = 0; lab < r->t->labs_n || !lab; lab++) {
		json_t *meanings = semester_find_students(r->t, lab, r->names);
		json_object_foreach(meanings, name, found)
			if (json_array_size(found) == 1 && semester_found_student(r->t, found, 0) == &r->t->student[r->student])
				keys_add(own, name);
	}
	r->names = own;
}

static void describe(const struct removal *r, json_t *report)
{
	json_int_t in_teams = 0;
	const char *id;
	json_t *people;
	json_object_foreach(r->entries, id, people)
		in_teams += json_integer_value(people) > 0;
	record_set_text(report, "student",
		semester_student_label(r->t, &r->t->student[r->student]));
	record_set_int(report, "entries", (json_int_t)json_object_size(r->entries) - in_teams);
	record_set_int(report, "team_entries", in_teams);
	json_object_set(report, "traces", r->traces);
}

/* The files go before the transaction ends, so that the command can be repeated after an interruption. */
static int remove_from_term(struct semester *t, const char *name, json_t *inputs, json_t *report, struct err *e)
{
	struct class_results rows;
	struct removal r = { .t = t, .student = PERSON_NONE, .renamed = semester_object(t),
		.names = semester_object(t), .entries = semester_object(t),
		.runs = semester_object(t), .teammates = semester_object(t) };
	size_t listed = t->students_n;
	int rc = class_results_read(&rows, t, false, e) == 0 ? clean_records(&r, e) : -1;
	const struct student *s = rc == 0 ? semester_need_student(t, name, e) : NULL;
	if (s) {
		r.student = (size_t)(s - t->student);
		r.row = r.student < listed && rows.row_of[r.student] ? rows.row_of[r.student]->who : NULL;
		r.traces = student_traces(t, s);
		keep_own_names(&r);
		rc = clean_records(&r, e) != 0 || clean_cache(&r, e) != 0 || clean_files(&r, &rows, e) != 0 ? -1 :
			ledger_put_fact(&t->ledger, FACT_LOCAL, "vacuum", json_true(), e);
		json_object_set_new(inputs, "removed", json_pack("{s:O, s:O}", "entries", r.entries, "runs", r.runs));
		describe(&r, report);
	}
	class_results_done(&rows);
	return rc == 0 && !s ? SEMESTER_BAD_INPUT : rc;
}

int student_remove(const struct semester *like, const char *name, json_t *inputs, json_t *report, struct err *e)
{
	struct semester t = semester_quiet_copy(like);
	int rc = semester_compute(&t, e) == 0 ? remove_from_term(&t, name, inputs, report, e) : -1;
	json_decref(t.warnings);
	semester_done(&t);
	return rc;
}

int student_removal_finish(const struct ledger *l, const json_t *traces, json_t *warnings, struct err *e)
{
	json_t *local = ledger_facts(l, FACT_LOCAL, e), *log = NULL;
	int rc = local ? 0 : -1;
	if (json_get(local, "vacuum")) {
		log = gradebook_run(l->book, "VACUUM", NULL, 0, e) != 0 ? NULL :
			gradebook_select(l->book, "PRAGMA wal_checkpoint(TRUNCATE)", NULL, 0, e);
		rc = !log ? -1 : !record_int(json_array_get(log, 0), "busy") ?
			ledger_put_fact(l, FACT_LOCAL, "vacuum", NULL, e) :
			err_set(e,
				"another program is reading grades.db, so it still has old pages; close it and run dlab grade again");
	}
	if (rc == 0 && traces)
		traces_warn_of_files(traces, l->folder, warnings);
	json_decref(log);
	json_decref(local);
	return rc;
}

static const char STILL_THERE[] =
	"SELECT ' (see the submission \"' || who || '\")' AS hint FROM json_each(?1, '$.entries') x JOIN ledger ON "
	"ledger.id = x.key WHERE " PEOPLE_LISTED " > x.value UNION ALL "
	"SELECT '' FROM json_each(?1, '$.runs') y JOIN runs ON runs.id = y.key WHERE y.key NOT IN (SELECT x.key FROM "
	"runs r, json_each(r.inputs, '$.removed.runs') x) LIMIT 1";

int student_removal_check(const struct ledger *l, const struct ledger *other, struct err *e)
{
	json_t *removals = gradebook_select(l->book, "SELECT json_extract(inputs, '$.removed') AS removed FROM runs "
		"WHERE removed NOT NULL", NULL, 0, e), *removal;
	int rc = removals ? 0 : -1;
	for (size_t i = 0; rc == 0 && (removal = json_array_get(removals, i)); i++) {
		json_t *found = gradebook_select(other->book, STILL_THERE, SQL_TEXTS(json_text(removal, "removed")), e);
		rc = !found ? -1 : !json_array_size(found) ? 0 : err_set(e, "%s still has a student%s who was removed from %s. "
			"Remove the student there too with --remove, and merge again", other->folder,
			json_text(json_array_get(found, 0), "hint"), l->folder);
		json_decref(found);
	}
	json_decref(removals);
	return rc;
}
