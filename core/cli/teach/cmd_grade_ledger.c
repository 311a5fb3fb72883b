#include "cmd_grade.h"

#include <stdlib.h>

#include "base/files.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/score/lateness.h"

static bool is_inside(const char *path, const char *folder)
{
	char *inner = realpath(path, NULL), *outer = realpath(folder, NULL);
	bool inside = inner && outer && strncmp(inner, outer, strlen(outer)) == 0 && strchr("/", inner[strlen(outer)]);
	free(inner);
	free(outer);
	return inside;
}

json_t *grade_recall_options(const char *out, const struct cmd_words *submissions)
{
	struct err ignored;
	for (int i = 0; i < submissions->n; i++)
		if (is_inside(out, submissions->word[i]))
			return json_object();
	const struct ledger l = { .book = gradebook_open_unchanged(out, &ignored), .folder = out };
	json_t *local = l.book ? ledger_facts(&l, FACT_LOCAL, &ignored) : NULL, *options = json_object();
	json_object_update(options, json_get(local, "options"));
	json_decref(local);
	gradebook_close(l.book);
	return options;
}

/* Another assistant's run may have added options for other labs while this one waited for the folder. */
int grade_keep_options(const struct ledger *l, json_t *options, struct err *e)
{
	json_t *local = ledger_facts(l, FACT_LOCAL, e);
	json_object_update_missing(json_get(options, "by_labs"), json_get(json_get(local, "options"), "by_labs"));
	json_decref(local);
	return local ? ledger_put_fact(l, FACT_LOCAL, "options", json_incref(options), e) : -1;
}

int grade_copy_gradebook(const char *out, const char *scratch, struct err *e)
{
	struct gradebook *book = gradebook_open_unchanged(out, e);
	char *from = xasprintf("%s/grades.csv", out), *to = xasprintf("%s/grades.csv", scratch);
	int rc = book ? gradebook_run(book, "VACUUM INTO ?1 || '/grades.db'", SQL_TEXTS(scratch), e) : -1;
	if (rc == 0 && file_exists(from))
		rc = file_copy_new(from, to, e);
	gradebook_close(book);
	free(from);
	free(to);
	return rc;
}

/* The entries of earlier downloads that a platform's metadata or folder name identified. */
static json_t *find_origins(const json_t *entries, const json_t *labs)
{
	json_t *origins = json_object(), *entry;
	for (size_t i = 0; (entry = json_array_get(entries, i)); i++) {
		json_t *identity = json_get(json_get(entry, "facts"), "identity"), *files = json_get(identity, "files");
		const char *file = json_string_value(json_array_get(files, 0));
		if (file && json_get(labs, json_get_string(entry, "lab", "")) && json_array_size(files) == 1 &&
		    !json_get(identity_person(identity, 0), "folder") && strcmp(file, "submission") != 0)
			json_object_set_new(origins, file, json_pack("{s:O, s:O}", "who", json_get(entry, "who"),
				"identity", identity));
	}
	return origins;
}

int grade_name_submissions(const struct ledger *l, struct class *c, const json_t *labs, struct err *e)
{
	json_t *entries = ledger_entries(l, e), *known = entries ? gradebook_identities(l->book, e) : NULL;
	json_t *origins = find_origins(entries, labs);
	int rc = known ? 0 : -1;
	submission_names_restore(c, origins);
	submission_names_assign(c, known);
	if (rc == 0 && file_exists(path_join(&c->arena, l->folder, "GRADES.DB")))
		rc = submission_names_check_case(c, known, e);
	json_decref(origins);
	json_decref(known);
	json_decref(entries);
	return rc;
}

/* An archive is extracted below the output folder, so its own path says more. */
static const char *source_of(const struct ledger *l, struct class *c, const struct submission *s,
	const struct cmd_words *words)
{
	const char *path = s->from.path[0], *desk = path_join(&c->arena, l->folder, "desk/");
	char *archive = words->n == 1 && strncmp(path, desk, strlen(desk)) == 0 ? realpath(words->word[0], NULL) : NULL;
	path = archive ? arena_printf(&c->arena, "%s", archive) : path;
	free(archive);
	return path;
}

int grade_open_entries(const struct ledger *l, struct class *c, json_t *labs, const struct cmd_words *words,
	bool has_roster, struct err *e)
{
	int rc = 0;
	for (size_t i = 0; i < c->n && rc == 0; i++) {
		const char *who = c->one[i].work.who, *source = source_of(l, c, &c->one[i].work, words), *lab;
		json_t *identity = json_get(c->identities, who), *value;
		json_t *facts = json_pack("{s:O, s:o*, s:b, s:o*}", "identity", identity,
			"time", lateness_platform_time(identity), "checked", true, "remembered", has_roster ? NULL : json_true());
		json_object_foreach(labs, lab, value)
			rc = rc == 0 ? ledger_open_entry(l, who, lab, source, facts, e) : rc;
		json_decref(facts);
	}
	return rc;
}

int grade_leave_to_other_shards(const struct ledger *l, const struct class *c, int part, int parts, struct err *e)
{
	for (size_t i = 0; i < c->n; i++) {
		int shard = (int)(i % (size_t)parts) + 1;
		if (shard != part && ledger_leave_to_shard(l, c->one[i].work.who, shard, e) != 0)
			return -1;
	}
	return ledger_withdraw_other_shards(l, e);
}

const char *grade_find_submission(struct semester *t, struct class *c, const char *name)
{
	if (json_get(c->identities, name))
		return name;
	json_t *names = semester_own(t, json_object()), *identities = semester_own(t, json_object());
	json_object_set_new_nocheck(names, name, json_true());
	for (const struct attempt *a = t->attempt; a < t->attempt + t->attempts_n; a++)
		if (a->current)
			json_object_set_new_nocheck(identities, a->who,
				json_pack("{s:O*, s:O*}", "people", a->people, "files", json_get(a->identity, "files")));
	const char *who = json_get_string(semester_own(t, identities_find(identities, names)), name, NULL);
	return who ? arena_printf(&c->arena, "%s", who) : NULL;
}
