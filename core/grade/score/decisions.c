#include "decisions.h"

#include <stdlib.h>

#include "base/workspace.h"
#include "grade/intake/adjustments_file.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/person_name.h"
#include "grade/intake/records.h"
#include "absences.h"
#include "adjustments.h"
#include "grade_runs.h"
#include "semester_attempts.h"

#define ADDITIVE "adjustment"

enum { TELLING_WORD_BYTES = 4 };

bool item_is_additive(const char *item)
{
	return strcmp(item, ADDITIVE) == 0;
}

static const char *without_final_punctuation(struct semester *t, const char *text)
{
	size_t n = strlen(text);
	while (n && strchr(" .,;:!", text[n - 1]))
		n--;
	return semester_printf(t, "%.*s", (int)n, text);
}

bool same_reason(struct semester *t, const char *a, const char *b)
{
	return same_title(without_final_punctuation(t, a), without_final_punctuation(t, b));
}

static const char *subject_of(struct semester *t, const char *item, const char *reason)
{
	return item_is_additive(item) ? semester_printf(t, ADDITIVE " %s", reason) : item;
}

json_t *decision_about(struct semester *t, const struct student_lab *s, const char *item, const char *reason)
{
	return json_get(s->decisions, subject_of(t, item, reason));
}

static json_t *decision_for(struct semester *t, const struct student_lab *s, const char *reason)
{
	return decision_about(t, s, ADDITIVE, reason);
}

json_t *decision_row(const json_t *decision)
{
	return record_element(decision, "rows", 0);
}

const char *decision_text(struct semester *t, const json_t *decision)
{
	return decision_row(decision) ? adjustment_text(t, json_text(decision, "item"), json_get(decision, "rows")) :
		"a withdrawal";
}

bool decision_is_new(const struct semester *t, const json_t *decision)
{
	return *t->ledger.run && record_has(json_get(decision, "entry"), "run", t->ledger.run);
}

bool entry_follows(const json_t *entry, const json_t *decision)
{
	const json_t *other = json_get(decision, "entry");
	int64_t delay = record_int(entry, "time") - record_int(other, "time");
	return delay ? delay > 0 : record_int(entry, "row") > record_int(other, "row");
}

static json_t *find_reason(const json_t *rows, const char *reason)
{
	json_t *row;
	list_foreach(rows, row)
		if (record_has(row, "reason", reason))
			break;
	return row;
}

/* --- applying --- */

/* `row` may be NULL. With `sorted`, the order of the rows does not depend on that of the runs. */
static void replace_row(struct semester *t, struct student_lab *s, const char *reason, json_t *row, bool sorted)
{
	json_t *rows = semester_array(t), *other;
	list_foreach(json_get(s->adjustments, ADDITIVE), other) {
		int order = strcmp(json_text(other, "reason"), reason);
		if (row && sorted && order > 0) {
			json_array_append(rows, row);
			row = NULL;
		}
		if (order != 0)
			json_array_append(rows, other);
	}
	json_array_append(rows, row);
	json_object_set(s->adjustments, ADDITIVE, rows);
	if (!json_array_size(rows))
		json_object_del(s->adjustments, ADDITIVE);
}

void decision_drop(struct semester *t, struct student_lab *s, const char *reason)
{
	replace_row(t, s, reason, NULL, false);
}

static void apply_additive(struct semester *t, struct student_lab *s, json_t *fact)
{
	const char *reason = json_text(fact, "subject");
	replace_row(t, s, reason, decision_row(fact), json_get(fact, "file"));
	json_object_set_nocheck(s->decisions, subject_of(t, ADDITIVE, reason), fact);
}

static bool is_of_old_format(const json_t *decision)
{
	return json_get(decision, "subject") && !json_get(decision, "file");
}

static void apply_old_format(struct semester *t, struct student_lab *s, const json_t *fact)
{
	const json_t *rows = json_get(fact, "rows");
	const char *subject;
	json_t *decision;
	void *next;
	json_object_foreach_safe(s->decisions, next, subject, decision)
		if (is_of_old_format(decision)) {
			decision_drop(t, s, json_text(decision, "subject"));
			json_object_del(s->decisions, subject);
		}
	for (size_t i = 0; i == 0 || i < json_array_size(rows); i++) {
		json_t *row = json_array_get(rows, i);
		apply_additive(t, s, semester_own(t, json_pack("{s:s, s:s, s:[O*], s:O*}", "item", ADDITIVE,
			"subject", json_text(row ? row : fact, "reason"), "rows", row, "entry", json_get(fact, "entry"))));
	}
}

void decision_apply(struct semester *t, struct student_lab *s, json_t *fact)
{
	const char *item = json_text(fact, "item");
	json_t *rows = json_get(fact, "rows");
	if (!s->decisions) {
		s->decisions = semester_object(t);
		s->adjustments = semester_object(t);
		s->withdrawals = semester_object(t);
	}
	if (item_is_additive(item)) {
		if (json_get(fact, "subject"))
			apply_additive(t, s, fact);
		else
			apply_old_format(t, s, fact);
		return;
	}
	json_object_set(s->decisions, item, fact);
	if (json_array_size(rows))
		json_object_set(s->adjustments, item, rows);
	else
		json_object_del(s->adjustments, item);
}

/* In the old format, a teammate's own rows replaced those of the group. */
void decisions_share(struct semester *t, const struct student_lab *from, struct student_lab *teammate)
{
	const json_t *row;
	const char *subject;
	json_t *own;
	bool has_old_format = false;
	json_object_foreach(teammate->decisions, subject, own)
		has_old_format |= is_of_old_format(own) && !is_missing_zero(decision_row(own));
	list_foreach(json_get(from->adjustments, ADDITIVE), row) {
		const char *reason = json_text(row, "reason");
		json_t *decision = decision_for(t, from, reason);
		bool is_replaced = decision_for(t, teammate, reason) || (has_old_format && is_of_old_format(decision));
		if (!is_replaced && !is_missing_zero(row))
			decision_apply(t, teammate, decision);
	}
}

bool decisions_give_points(const struct student_lab *s)
{
	const char *subject;
	json_t *decision;
	json_object_foreach(s->decisions, subject, decision)
		if (json_get(decision_row(decision), "points") && !json_get(decision, "needs_work"))
			return true;
	return false;
}

/* --- rewording --- */

static bool shares_word(const char *text, const char *other)
{
	char *words = xstrdup(text), *rest = words;
	bool found = false;
	for (const char *word; !found && (word = strsep(&rest, " ,.:;()"));)
		found = strlen(word) >= TELLING_WORD_BYTES && strcasestr(other, word);
	free(words);
	return found;
}

static bool looks_same(const json_t *row, const json_t *other)
{
	return !is_missing_zero(row) && records_agree(row, other, "points") &&
		shares_word(json_text(other, "reason"), json_text(row, "reason"));
}

static bool rewords(const json_t *decision, const char *reason)
{
	return find_reason(json_get(decision, "rewords"), reason);
}

static bool was_beside(struct semester *t, const json_t *decision, const json_t *other)
{
	return json_get(json_get(decision, "beside"), ledger_hash(&t->arena, json_text(other, "subject")));
}

/* Two decisions that count. Their files may have been passed in any order, or to different copies of the gradebook. */
static bool could_be_same(struct semester *t, const json_t *old, const json_t *new)
{
	const json_t *original;
	bool is_related = rewords(new, json_text(old, "subject")) || (json_get(old, "file") && json_get(new, "file") &&
		(looks_same(decision_row(new), decision_row(old)) ||
		same_reason(t, json_text(old, "subject"), json_text(new, "subject"))));
	list_foreach(json_get(old, "rewords"), original)
		is_related |= rewords(new, json_text(original, "reason"));
	return is_related && !was_beside(t, old, new) && !was_beside(t, new, old);
}

void decisions_each_rewording(struct semester *t, const struct student_lab *s,
	void (*found)(void *ctx, const char *old, const char *new), void *ctx)
{
	const json_t *rows = json_get(s->adjustments, ADDITIVE);
	for (size_t i = 0; i < json_array_size(rows); i++)
		for (size_t k = 0; k < i; k++) {
			const char *first = json_text(json_array_get(rows, k), "reason");
			const char *second = json_text(json_array_get(rows, i), "reason");
			bool is_reversed = rewords(decision_for(t, s, first), second);
			const char *old = is_reversed ? second : first, *new = is_reversed ? first : second;
			if (could_be_same(t, decision_for(t, s, old), decision_for(t, s, new)))
				found(ctx, old, new);
		}
}

/* --- storing --- */

struct file {
	struct semester *term;
	const char *path, *id;
	json_t *stored;    /* the facts before this run */
	const json_t *author;
	json_t *given;     /* maps group_id to what the file said when it was last passed */
	json_t *originals; /* the ids of the files that it repeats a row of, as keys */
	json_t *groups;    /* maps group_id to what the file says now */
	struct file_edit *edit;
};

/* The file's rows about one lab, item and student. */
struct group {
	const struct file *file;
	const char *key, *lab, *item, *label;
	json_t *about;                /* {lab, item, person, rows} */
	const json_t *given;          /* maps the hash of each reason to that of its row; or NULL */
	const struct student_lab *in; /* NULL for everyone */
};

/* Unlike a fact's key, it is the same after a roster has completed the student's name. */
static const char *group_id(struct semester *t, const json_t *about)
{
	json_t *person = json_get(about, "person");
	return semester_printf(t, "%s %s %zu", json_text(about, "lab"), json_text(about, "item"),
		person ? person_index_find(&t->index, person) : t->students_n);
}

static struct group group_of(const struct file *f, const char *key, json_t *about)
{
	struct semester *t = f->term;
	struct group g = { .file = f, .key = key, .lab = json_text(about, "lab"), .item = json_text(about, "item"),
		.label = "everyone", .about = about, .given = json_get(f->given, group_id(t, about)) };
	if (json_get(about, "student")) {
		const struct student *s = &t->student[record_int(about, "student")];
		g.label = semester_student_label(t, s);
		g.in = &s->lab[semester_lab_named(t, g.lab)];
	}
	return g;
}

static json_t *current_decision(const struct group *g, const char *reason)
{
	return g->in ? decision_about(g->file->term, g->in, g->item, reason) : json_get(g->file->stored, g->key);
}

static const json_t *counting_rows(const struct group *g)
{
	return g->in ? json_get(g->in->adjustments, g->item) : NULL;
}

const char *row_hash(struct semester *t, const json_t *row)
{
	return ledger_hash(&t->arena, ledger_json_text(&t->arena, row));
}

/* Owned. */
static json_t *hash_rows(struct semester *t, const json_t *rows)
{
	json_t *given = json_object(), *row;
	list_foreach(rows, row)
		json_object_set_new(given, ledger_hash(&t->arena, json_text(row, "reason")), json_string(row_hash(t, row)));
	return given;
}

/* The hash of the row that had this reason when the file was last passed; or "". */
static const char *former_row(const struct group *g, const json_t *row)
{
	return json_text(g->given, ledger_hash(&g->file->term->arena, json_text(row, "reason")));
}

static bool is_repeated(const struct group *g, const json_t *row)
{
	return strcmp(former_row(g, row), row_hash(g->file->term, row)) == 0;
}

/* A row that counts, and that the file does not mention. */
static bool is_unlisted(const struct group *g, const json_t *row)
{
	return !find_reason(json_get(g->about, "rows"), json_text(row, "reason")) && !is_missing_zero(row);
}

/* The old row came from this file, from one that this is an edited copy of, or from an unknown one. Or it looks the
 * same, or this file withdraws it. */
static bool could_reword(const struct group *g, const json_t *row, const json_t *decision)
{
	const json_t *old = semester_own(g->file->term, json_pack("{s:O}", "reason", json_get(decision, "subject")));
	const json_t *listed = find_reason(json_get(g->about, "rows"), json_text(old, "reason"));
	const json_t *counting = find_reason(counting_rows(g), json_text(old, "reason"));
	const char *file = json_text(decision, "file");
	if (is_missing_zero(row) || is_missing_zero(counting))
		return false;
	if (listed)
		return json_get(listed, "withdrawn");
	return *former_row(g, old) ||
		(counting && (!*file || json_get(g->file->originals, file) || looks_same(row, counting)));
}

/* Both lists outlast withdrawals, which can be undone, and which another copy of the gradebook may share. */
static void add_relations(const struct group *g, const json_t *row, const json_t *current, json_t *fact)
{
	struct semester *t = g->file->term;
	json_t *originals = json_array(), *beside = json_object(), *other;
	const char *key;
	bool is_new = !json_array_size(json_get(current, "rows"));
	json_array_extend(originals, json_get(current, "rewords"));
	json_object_update(beside, json_get(current, "beside"));
	json_object_foreach(is_new && !json_get(row, "withdrawn") ? g->in->decisions : NULL, key, other)
		if (json_get(other, "subject") && other != current && could_reword(g, row, other)) {
			json_array_append_new(originals, json_pack("{s:O}", "reason", json_get(other, "subject")));
			json_array_extend(originals, json_get(other, "rewords"));
		}
	for (size_t i = 0; !json_get(row, "withdrawn") && (other = record_element(g->about, "rows", i)); i++)
		if (other != row && !json_get(other, "withdrawn"))
			keys_add(beside, ledger_hash(&t->arena, json_text(other, "reason")));
	json_object_set_new(fact, "rewords", json_array());
	list_foreach(originals, other)
		if (!rewords(fact, json_text(other, "reason")))
			json_array_append(json_get(fact, "rewords"), other);
	json_object_set_new(fact, "beside", beside);
	json_decref(originals);
}

/* A mark needs no reason, and then the item alone names it. */
static bool withdraws(struct semester *t, const char *reason, const json_t *row)
{
	const char *own = json_text(row, "reason");
	return row && (same_reason(t, own, reason) || strcmp(own, NO_REASON) == 0 || strcmp(reason, NO_REASON) == 0);
}

/* The file is refused if it may mean another row. Otherwise it is probably being passed to a new gradebook. */
static int refuse_withdrawal(const struct group *g, const char *reason, bool is_repeat, struct err *e)
{
	struct semester *t = g->file->term;
	const json_t *rows = counting_rows(g), *row;
	const char *problem = semester_printf(t, "%s has no %s \"%s\" to withdraw%s%s", g->label, g->item, reason,
		rows ? "; give the reason in " : "", adjustment_text(t, g->item, rows));
	for (size_t i = 0; !is_repeat && (row = json_array_get(rows, i)); i++)
		if (is_unlisted(g, row))
			return err_set(e, "%s: %s", g->lab, problem);
	warning_add(t->warnings, "%s: skipped a row, because %s", g->lab, problem);
	return 0;
}

/* A team's decision, which Canvas's download gives to all members, may be overridden for one of them. */
static bool is_of_other_source(const struct group *g, const json_t *decision)
{
	const struct file *f = g->file;
	return semester_find_work(f->term, decision) == g->in && (!record_has(decision, "file", f->id) ||
		!json_equal(json_get(json_get(decision, "entry"), "author"), f->author));
}

static json_t *new_fact(const struct group *g, const char *file)
{
	return json_pack("{s:s, s:s, s:O*, s:s}", "lab", g->lab, "item", g->item, "person", json_get(g->about, "person"),
		"file", file);
}

static int store_row(const struct group *g, json_t *row, struct err *e)
{
	struct semester *t = g->file->term;
	const char *reason = json_text(row, "reason"), *key = g->key;
	const json_t *current = current_decision(g, reason), *counting = decision_row(current);
	const json_t *points = json_get(row, "points"), *former_points = json_get(counting, "points");
	bool is_withdrawal = json_get(row, "withdrawn"), is_repeat = is_repeated(g, row);
	json_t *rows = semester_own(t, json_pack("[O*]", is_withdrawal ? NULL : row));
	bool is_known = json_equal(rows, json_get(current, "rows")), is_zero = json_number_value(points) == 0;
	if (is_withdrawal && !is_known && !withdraws(t, reason, counting))
		return refuse_withdrawal(g, reason, is_repeat, e);
	if (is_repeat && !is_known) {
		decisions_warn_of_skipped(t, g->lab, semester_printf(t, "%s of %s (%s) in %s", g->item, g->label, reason,
			g->file->path));
		return 0;
	}
	json_t *fact = semester_own(t,
		new_fact(g, is_repeat ? json_get_string(current, "file", g->file->id) : g->file->id));
	json_object_set(fact, "rows", rows);
	json_object_set(fact, "entry", json_get(is_known ? current : g->about, "entry"));
	if (item_is_additive(g->item)) {
		if (points && is_zero && !counting && g->in->attempts_n && !is_missing_zero(row))
			return err_set(e, "%s: %s has work, so adding 0 points (%s) changes nothing. To set the score, add a "
				"column \"item\" with \"score\"", g->lab, g->label, reason);
		json_object_set(fact, "subject", json_get(row, "reason"));
		add_relations(g, row, current, fact);
		bool scored_alone = json_number_value(former_points) != 0 && !json_get(current, "needs_work");
		if (!is_zero && !scored_alone)
			keys_add(fact, "needs_work");
		key = semester_printf(t, "%s for %s", key, ledger_hash(&t->arena, reason));
	}
	if (points && former_points && !json_equal(points, former_points) && is_of_other_source(g, current) &&
	    dispute_raise(t, subject_of(t, g->item, reason), current, fact, e) != 0)
		return -1;
	return ledger_put_fact(&t->ledger, FACT_DECISION, key, json_incref(fact), e);
}

static int store_group(const struct group *g, struct err *e)
{
	struct semester *t = g->file->term;
	json_t *row;
	bool adds_reason = false;
	list_foreach(json_get(g->about, "rows"), row) {
		if (store_row(g, row, e) != 0)
			return -1;
		adds_reason |= !*former_row(g, row);
	}
	for (size_t i = 0; !adds_reason && (row = json_array_get(counting_rows(g), i)); i++)
		if (is_unlisted(g, row) && *former_row(g, row))
			warning_add(t->warnings, "%s: the adjustment \"%s\" of %s is no longer in %s, but still counts. To cancel "
				"it, set its points to \"withdrawn\"", g->lab, json_text(row, "reason"), g->label, g->file->path);
	json_t *fact = new_fact(g, g->file->id);
	json_object_set_new(fact, "given", hash_rows(t, json_get(g->about, "rows")));
	const char *key = semester_printf(t, "%s in %s", g->key, g->file->id);
	return ledger_put_fact(&t->ledger, FACT_DECISION, key, fact, e);
}

/* Another editor may have changed a reason's quotes, capitals or encoding of accents, and another
 * person may add a full stop. */
static void adopt_known_spelling(const struct group *g, json_t *row)
{
	const char *key;
	json_t *decision;
	if (!g->in || !item_is_additive(g->item) || current_decision(g, json_text(row, "reason")))
		return;
	json_object_foreach(g->in->decisions, key, decision) {
		const char *known = json_get_string(decision, "subject", NULL);
		if (known && same_reason(g->file->term, known, json_text(row, "reason")) &&
		    !find_reason(json_get(g->about, "rows"), known)) {
			person_set(row, "reason", known);
			return;
		}
	}
}

/* Formats up to 6 do not say which file a decision came from, but the command of its run does. */
static void find_old_history(const struct file *f, const json_t *run)
{
	struct semester *t = f->term;
	char *path = command_quote(f->path);
	bool had_file = strstr(semester_printf(t, "%s ", json_text(run, "command")),
		semester_printf(t, "--adjust %s ", path));
	const json_t *facts = json_get(json_get(run, "inputs"), "facts"), *fact;
	free(path);
	for (size_t i = 0; had_file && grade_run_counts(run) && (fact = json_array_get(facts, i)); i++) {
		const json_t *value = json_get(fact, "value"), *rows = json_get(value, "rows");
		if (!rows || json_get(value, "file") || !json_get(f->stored, json_text(fact, "key")))
			continue;
		if (!json_array_size(rows))
			rows = semester_own(t, json_pack("[{s:s, s:b}]", "reason", json_text(value, "reason"), "withdrawn", true));
		json_object_set_new(f->given, group_id(t, value), hash_rows(t, rows));
	}
}

static void find_history(const struct file *f, json_t *groups)
{
	const char *key;
	json_t *value, *row;
	json_object_foreach(f->stored, key, value)
		if (json_get(value, "given") && record_has(value, "file", f->id))
			json_object_set(f->given, group_id(f->term, value), json_get(value, "given"));
	json_object_foreach(groups, key, value) {
		const struct group g = group_of(f, key, value);
		json_object_set(f->groups, group_id(f->term, value), value);
		list_foreach(json_get(value, "rows"), row) {
			adopt_known_spelling(&g, row);
			f->edit->rows++;
			f->edit->repeats |= is_repeated(&g, row);
			const json_t *current = current_decision(&g, json_text(row, "reason"));
			const char *file = json_text(current, "file");
			if (json_equal(row, decision_row(current)) && strcmp(file, f->id) != 0)
				keys_add(f->originals, file);
		}
	}
}

/* The file now gives the decision's row to another student. It cannot have meant work that has arrived since. */
static bool has_moved(const struct file *f, const json_t *decision)
{
	const char *key;
	json_t *about;
	json_object_foreach(f->groups, key, about) {
		const json_t *row = find_reason(json_get(about, "rows"), json_text(decision_row(decision), "reason"));
		if (!json_equal(row, decision_row(decision)) || !records_agree(about, decision, "lab") ||
		    !records_agree(about, decision, "item"))
			continue;
		const struct group g = group_of(f, key, about);
		if (g.in && !is_repeated(&g, row) &&
		    !(g.in->attempts_n && entry_follows(attempt_first_entry(g.in->attempt[0]), decision)))
			return true;
	}
	return false;
}

/* Notes the rows of `last`, a stored fact about the file's rows, that still count but are no longer in the file. */
static int find_deleted_rows(const struct file *f, const char *key, json_t *last, struct err *e)
{
	struct semester *t = f->term;
	const struct student_lab *s = semester_find_work(t, last);
	const char *id = group_id(t, last), *subject;
	const json_t *listed = json_get(json_get(f->groups, id), "rows");
	const struct group g = { .file = f, .given = json_get(f->given, id) };
	json_t *decision;
	if (!s || g.given != json_get(last, "given"))
		return 0;
	json_object_foreach(s->decisions, subject, decision) {
		const json_t *row = decision_row(decision);
		bool is_listed = json_get(decision, "subject") ? find_reason(listed, json_text(row, "reason")) : listed;
		if (!row || is_listed || is_missing_zero(row) || !records_agree(decision, last, "item") ||
		    !is_repeated(&g, row))
			continue;
		f->edit->deleted++;
		if (has_moved(f, decision))
			dispute_note_move(t, f->edit, subject, decision);
	}
	keys_add(last, "deleted");
	return listed ? 0 : ledger_put_fact(&t->ledger, FACT_DECISION, key, json_incref(last), e);
}

/* A hash, because the path could name a student. */
const char *decisions_file_id(struct arena *a, const char *path)
{
	char *absolute = realpath(path, NULL);
	const char *id = ledger_hash(a, absolute ? absolute : path);
	free(absolute);
	return id;
}

void decisions_warn_of_skipped(struct semester *t, const char *lab, const char *row)
{
	warning_add(t->warnings, "%s: skipped the %s, because another file has changed it since. To restore it, pass that "
		"row in a new file", lab, row);
}

int decisions_store(struct semester *t, json_t *groups, const char *path, struct err *e)
{
	const json_t *runs = semester_own(t, grade_runs(&t->ledger, e)); /* the current one is the last */
	const struct file f = { .term = t, .path = path, .id = decisions_file_id(&t->arena, path),
		.stored = semester_facts(t, FACT_DECISION, e),
		.author = json_get(json_array_get(runs, json_array_size(runs) - 1), "author"),
		.given = semester_object(t), .originals = semester_object(t), .groups = semester_object(t),
		.edit = &(struct file_edit){ .moved = semester_array(t) } };
	const char *key;
	json_t *about;
	if (!f.stored || !runs)
		return -1;
	json_t *run;
	list_foreach(runs, run)
		find_old_history(&f, run);
	find_history(&f, groups);
	json_object_foreach(f.stored, key, about)
		if (json_get(about, "given") && record_has(about, "file", f.id) && !json_get(about, "deleted") &&
		    find_deleted_rows(&f, key, about, e) != 0)
			return -1;
	json_object_foreach(groups, key, about) {
		const struct group g = group_of(&f, key, about);
		if (store_group(&g, e) != 0)
			return -1;
	}
	return disputes_store_moves(t, f.edit, e);
}
