#include "score_tables.h"

#include <stdio.h>
#include <unistd.h>

#include "base/files.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/score/assignments.h"
#include "student_pages.h"

enum { FILE_BYTES = 1 << 30 };
#define FACT_WRITTEN "written"
#define SCORE_TABLES "grades.csv term.csv canvas.csv moodle.csv moodle-worksheet.csv " MOODLE_FEEDBACK
#define OTHER_FILES "index.html changes.csv missing.csv"

/* NULL if there is no such file. */
static json_t *hash_of(const char *path)
{
	struct buf text = BUF_EMPTY;
	json_t *hash = file_read(path, FILE_BYTES, &text, IGNORED_ERROR) != 0 ? NULL :
		json_sprintf("%llx", (unsigned long long)hash_bytes(0, text.s, text.n));
	buf_done(&text);
	return hash;
}

const char *output_keep_edited(struct arena *a, const char *path, struct err *e)
{
	const char *folder = path_parent(a, path), *kept = arena_printf(a, "%s/edited-%s", folder, path_name(path));
	for (int n = 2; file_exists(kept); n++)
		kept = arena_printf(a, "%s/edited-%d-%s", folder, n, path_name(path));
	if (rename(path, kept) == 0)
		return kept;
	err_errno(e, "cannot keep your version of %s", path);
	return nullptr;
}

static int set_aside(struct arena *a, const char *path, const char *name, json_t *warnings, struct err *e)
{
	const char *kept = output_keep_edited(a, path, e);
	if (!kept)
		return -1;
	warning_add(warnings, "someone has edited %s, which dlab writes again in every run. That version is now %s, and "
		"changes no score. Enter corrections with --adjust FILE; see `dlab guide gradebook`", name, kept);
	return 0;
}

int output_files_release(const struct ledger *l, const char *was_read, bool withdraws_tables, json_t *warnings,
	struct err *e)
{
	struct arena a;
	json_t *local = ledger_facts(l, FACT_LOCAL, e), *staying = json_object(), *written;
	const char *name;
	int rc = local ? 0 : -1;
	arena_init(&a);
	json_object_foreach(json_get(local, FACT_WRITTEN), name, written) {
		const char *path = path_join(&a, l->folder, name);
		bool is_safe = *name != '.' && !strstr(name, "/../"); /* the gradebook may be someone else's */
		json_t *now = is_safe ? hash_of(path) : NULL;
		if (rc == 0 && now && !json_equal(now, written) && strcmp(name, was_read) != 0)
			rc = set_aside(&a, path, name, warnings, e);
		if (!strchr(name, '/') && !withdraws_tables)
			json_object_set(staying, name, written);
		else if (!strchr(name, '/') && rc == 0 && is_safe && !word_in(name, OTHER_FILES))
			unlink(path);
		json_decref(now);
	}
	for (char *rest = arena_printf(&a, SCORE_TABLES); rc == 0 && withdraws_tables && (name = strsep(&rest, " "));)
		unlink(path_join(&a, l->folder, name));
	if (rc == 0)
		rc = ledger_put_fact(l, FACT_LOCAL, FACT_WRITTEN, json_incref(staying), e);
	json_decref(staying);
	json_decref(local);
	arena_done(&a);
	return rc;
}

/* Each of the names follows the prefix. */
static void add_hashes(json_t *hashes, struct semester *t, const char *prefix, const char *names)
{
	for (char *rest = semester_printf(t, "%s", names); rest;) {
		const char *name = semester_printf(t, "%s%s", prefix, strsep(&rest, " "));
		json_object_set_new(hashes, name, hash_of(path_join(&t->arena, t->ledger.folder, name)));
	}
}

int output_files_record(struct class_results *r, struct err *e)
{
	struct semester *t = r->term;
	json_t *hashes = json_object();
	add_hashes(hashes, t, "", SCORE_TABLES " " OTHER_FILES);
	for (size_t i = 0; i < r->imports.n; i++) {
		add_hashes(hashes, t, "canvas", r->imports.path[i]);
		add_hashes(hashes, t, "moodle", r->imports.path[i]);
	}
	rows_foreach(r, row) {
		add_hashes(hashes, t, semester_printf(t, "students/%s/", row->who), STUDENT_FILES);
		add_hashes(hashes, t, semester_printf(t, HIDDEN_FOLDER "/%s/", row->who), "index.html");
	}
	return ledger_put_fact(&t->ledger, FACT_LOCAL, FACT_WRITTEN, hashes, e);
}
