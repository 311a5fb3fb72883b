#include "export_check.h"

#include <assert.h>

#include "base/compare.h"
#include "grade/intake/records.h"
#include "grade/publish/score_tables.h"
#include "export_rules.h"

static_assert(SEMESTER_LABS_MAX <= 64, "a set of labs must fit 64 bits");

struct recall {
	struct export_check *check;
	struct class_results *results;
	struct semester *term;
	json_t *local;
	uint64_t own;   /* the run's labs */
	json_t *visited; /* sets of labs, as keys */
};

/* Labs that came in one download are one assignment on the platform. */
static uint64_t graded_together(const struct semester *t, size_t lab)
{
	const json_t *entry, *run = NULL;
	uint64_t labs = LAB_BIT(lab);
	list_foreach(t->entries, entry)
		if (record_has(entry, "lab", t->lab[lab].name))
			run = json_get(entry, "run");
	list_foreach(t->entries, entry) {
		size_t other = json_equal(json_get(entry, "run"), run) ? semester_lab_named(t, json_text(entry, "lab")) : lab;
		labs |= other < t->labs_n ? LAB_BIT(other) : 0;
	}
	return labs;
}

static void name_labs(struct semester *t, const json_t *named, uint64_t labs)
{
	labs_foreach(t, lab)
		t->lab[lab].named = labs & LAB_BIT(lab);
	t->named = named;
}

/* False if the student already has this hold, or needs no score. */
static bool note_hold(struct semester *t, const struct score_hold *h)
{
	struct student_lab *s = &t->student[h->student].lab[h->lab];
	if (!s->scored || s->excuse || (s->hold_codes && word_in(h->code, s->hold_codes)))
		return false;
	s->hold_codes = semester_printf(t, "%s%s%s", s->hold_codes ? s->hold_codes : "", s->hold_codes ? " " : "",
		h->code);
	s->hold_reason = semester_printf(t, "%s", h->reason);
	return true;
}

static void report(struct recall *r, const struct export_check *other, uint64_t labs)
{
	const char *list = labs_list(r->term, labs);
	struct arena *a = &r->results->arena;
	struct export_finding f = { .effect = "Still held" };
	bool is_part = (labs & r->own) == labs;
	for (const struct score_hold *h = other->hold; h && h < other->hold + other->holds_n; h++) {
		bool is_own = r->own & LAB_BIT(h->lab);
		if ((is_own && !is_part) || !note_hold(r->term, h))
			continue;
		if (is_own) /* a total must not include a score that is held back from the export of its lab */
			r->results->row_of[h->student]->held = true;
		f.fails |= is_own || (r->check->is_merge && strcmp(h->code, MERGE_CONFLICT) == 0);
		file_list_add(a, &f.students,
			arena_printf(a, "%s (%s)", semester_student_label(r->term, &r->term->student[h->student]), h->code));
	}
	if (!f.students.n)
		return;
	f.problem = arena_printf(a, "%s: some scores are not final", list);
	file_list_add(a, &f.repairs, arena_printf(a, "To see how to settle them: dlab grade --labs %s --out %s", list,
		r->check->out));
	export_check_add_finding(r->check, a, f);
}

/* Finds what a run without files would hold back, if it were about these labs. */
static int check_export(struct recall *r, uint64_t labs, struct err *e)
{
	struct semester *t = r->term;
	const char *key = labs_list(t, labs);
	if (!labs || json_get(r->visited, key))
		return 0;
	keys_add(r->visited, key);
	json_t *named = semester_object(t);
	labs_foreach(t, lab)
		if (labs & LAB_BIT(lab))
			keys_add(named, t->lab[lab].name);
	name_labs(t, named, labs);
	struct export_check other = { .out = r->check->out, .codes = (const char *[]){ NULL },
		.title = labs_title(t, r->local, labs, NULL) };
	struct class_results rows;
	(void)class_results_read(&rows, t, false, NULL);
	int rc = export_check_run(&other, &rows, e);
	if (rc == 0)
		report(r, &other, labs);
	for (size_t i = 0; i < t->students_n && (labs & r->own) == labs; i++)
		r->results->withheld[i] |= rows.withheld[i];
	class_results_done(&rows);
	return rc;
}

static int check_other_exports(struct recall *r, struct err *e)
{
	static const char prefix[] = FACT_HELD "--labs ";
	const struct push_plan *push = r->check->push;
	bool knows_own = !push || push_plan_is_usable(push); /* or else the run has not seen what Canvas showed before */
	const char *key;
	json_t *holds;
	int rc = 0;
	if (knows_own)
		keys_add(r->visited, labs_list(r->term, r->own));
	for (size_t lab = 0; lab < r->term->labs_n && rc == 0; lab++)
		rc = check_export(r, graded_together(r->term, lab), e);
	json_object_foreach(r->local, key, holds)
		if (rc == 0 && json_array_size(holds) && starts_with(key, prefix))
			rc = check_export(r, labs_parse(r->term, key + strlen(prefix)), e);
	return rc;
}

int open_holds_find(struct export_check *check, struct class_results *results, struct err *e)
{
	struct semester *t = results->term;
	if (export_check_run(check, results, e) != 0)
		return -1;
	for (size_t i = 0; i < check->holds_n; i++)
		note_hold(t, &check->hold[i]);
	if (t->untested || check->is_shard)
		return 0;
	struct recall r = { .check = check, .results = results, .term = t, .visited = semester_object(t),
		.local = semester_facts(t, FACT_LOCAL, e) };
	r.own = semester_named_labs(t);
	const json_t *named = t->named;
	json_t *warnings = t->warnings;
	t->warnings = semester_array(t);
	int rc = r.local ? check_other_exports(&r, e) : -1;
	name_labs(t, named, r.own);
	t->warnings = warnings;
	return rc == 0 ? former_scores_store(results, r.local, e) : rc;
}
