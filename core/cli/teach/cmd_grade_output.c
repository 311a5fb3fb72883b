#include "cmd_grade.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/text.h"
#include "grade/intake/people/identity.h"
#include "grade/publish/score_changes.h"
#include "grade/score/assignments.h"
#include "grade/score/rubric.h"

enum { BAR = 20, NAME_COLUMNS = 24, NAMES_SHOWN = 12 };

/* Returns the width of the text. */
static int show(FILE *f, const char *before, const char *text, const char *after)
{
	struct buf safe = BUF_EMPTY;
	size_t columns = text_add(&safe, slice_of(text), SIZE_MAX, false);
	fprintf(f, "%s%s%s", before, buf_cstr(&safe), after);
	buf_done(&safe);
	return (int)columns;
}

struct grade_progress grade_progress_start(struct gradebook *book, const json_t *identities, bool dry_run,
	bool verbose)
{
	return (struct grade_progress){ .style = style_of(stdout), .book = book, .identities = identities,
		.dry_run = dry_run, .verbose = verbose || dry_run, .began_ns = clock_ns() };
}

void grade_progress_clear(const struct grade_progress *p)
{
	if (p->style.terminal)
		printf("\r\033[K");
}

static void draw_bar(const struct grade_progress *p, const struct class *c)
{
	for (size_t i = 0; i < BAR; i++)
		fputs(i * c->n < c->ended * BAR ? p->style.bar_full : p->style.bar_empty, stdout);
	double left_s = (double)(clock_ns() - p->began_ns) / 1e9 / (double)c->ended * (double)(c->n - c->ended);
	printf("  %zu of %zu", c->ended, c->n);
	if (p->need_attention)
		printf("   %d to review", p->need_attention);
	if (c->ended < c->n)
		printf(left_s < 90 ? "   %.0f s left" : "   %.0f min left", left_s < 90 ? left_s : left_s / 60);
}

static void show_person(const json_t *person)
{
	static const char *const fields[][2] = { { "name", "" }, { "canvas_id", "Canvas ID " },
		{ "anonymous_id", "anonymous ID " }, { "moodle_id", "participant " }, { "number", "student number " },
		{ "login", "login " }, { "github", "GitHub user " }, { "email", "" } };
	bool any = false;
	for (size_t i = 0; i < ARRAY_LEN(fields); i++)
		if (*person_get(person, fields[i][0])) {
			fputs(any ? "; " : "      student: ", stdout);
			show(stdout, fields[i][1], person_get(person, fields[i][0]), "");
			any = true;
		}
	fputs(any ? "\n" : "", stdout);
}

static bool show_notes(const char *label, const char *const *notes)
{
	for (const char *const *note = notes; *note; note++)
		show(stdout, label, *note, "\n");
	return *notes;
}

static bool earned_nothing(const struct grade *g, int n, struct slice lab)
{
	double earned = 0, possible = 0;
	for (int i = 0; i < n; i++)
		if (slice_is(lab, g[i].lab)) {
			earned += g[i].earned;
			possible += g[i].of;
		}
	return possible > 0 && earned == 0;
}

/* The lateness was computed before the tests ran, but work that earns nothing spends no slip days. */
static void show_lateness(const json_t *rubric, const char *who, const struct grade *g, int n)
{
	const char *name;
	json_t *late;
	json_object_foreach(json_get(json_get(rubric, "lateness"), who), name, late) {
		const char *summary = json_get_string(late, "summary", "");
		bool spends_nothing = json_get_int(late, "slip_days", 0) > 0 && earned_nothing(g, n, slice_of(name));
		char *line = xasprintf("%s: %.*s", name, (int)strcspn(summary, spends_nothing ? "," : ""), summary);
		if (*summary)
			show(stdout, "      ", line, "\n");
		free(line);
	}
}

void grade_show_submission(struct grade_progress *p, const char *who)
{
	struct arena a;
	struct grade *g;
	struct err ignored;
	arena_init(&a);
	const char *problem = gradebook_problem(p->book, who, &a, &ignored);
	int n = gradebook_list(p->book, who, &a, &g, &ignored), width = show(stdout, "  ", who, " ");
	double possible, points = grades_sum(g, n, NULL, NULL, &possible);
	double days, kept = rubric_late_factor(gradebook_rubric(p->book), who, &days);
	bool graded = problem && !*problem && n >= 0;
	printf("%*s", width < NAME_COLUMNS ? NAME_COLUMNS - width : 0, "");
	if (graded && !p->dry_run)
		printf("%5.9g of %.9g points for this attempt", grade_round(points), grade_round(possible));
	else
		printf("  %s", graded ? "ready" : p->dry_run ? "cannot be graded" : "not graded");
	if (graded && kept < 1)
		printf(" (late: %g%% deducted)", grade_round(100 * (1 - kept)));
	printf("\n");
	if (graded)
		show_lateness(gradebook_rubric(p->book), who, g, n);
	struct buf unsafe = BUF_EMPTY;
	if (graded && !p->dry_run && grades_print_unsafe(&unsafe, g, n))
		show(stdout, "      not passed: safety violation in ", buf_cstr(&unsafe), "\n");
	buf_done(&unsafe);
	for (size_t i = 0; p->dry_run && identity_person(json_get(p->identities, who), i); i++)
		show_person(identity_person(json_get(p->identities, who), i));
	const char *const *repairs = gradebook_notes(p->book, who, NOTE_REPAIR, &a);
	if (p->verbose) {
		show_notes("      ", gradebook_notes(p->book, who, NOTE_STATUS, &a));
		show_notes("      repair: ", repairs);
	}
	for (; *repairs && !p->verbose; repairs++)
		p->hidden_repairs++;
	bool flagged = show_notes("      review: ", gradebook_notes(p->book, who, NOTE_ATTENTION | NOTE_COPY, &a));
	p->need_attention += flagged || !graded;
	arena_done(&a);
}

void grade_progress_update(void *progress, const struct class *c, const struct handed_in *x)
{
	struct grade_progress *p = progress;
	grade_progress_clear(p);
	grade_show_submission(p, x->work.who);
	if (p->style.terminal)
		draw_bar(p, c);
	fflush(stdout);
}

size_t grade_show_warnings(const json_t *warnings, bool verbose)
{
	size_t hidden = 0;
	fflush(stdout);
	for (size_t i = 0; i < json_array_size(warnings); i++) {
		const char *text = json_string_value(json_array_get(warnings, i));
		if (warning_is_notice(text) && !verbose)
			hidden++;
		else
			show(stderr, warning_is_notice(text) ? "" : "Warning: ", text, "\n");
	}
	return hidden;
}

void grade_show_routine(size_t repairs, size_t notices)
{
	if (repairs)
		printf("%zu routine repair%s%s", repairs, repairs == 1 ? "" : "s", notices ? " and " : "");
	if (notices)
		printf("%zu %snotice%s", notices, repairs ? "" : "routine ", notices == 1 ? "" : "s");
	if (repairs || notices)
		puts(": see index.html, or add -v.");
}

static void show_paragraph(const char *label, const char *text)
{
	char *lines = xstrdup(text), *save;
	for (char *line = strtok_r(lines, "\n", &save); line; line = strtok_r(NULL, "\n", &save))
		show(stderr, line == lines ? label : "", line, "\n");
	free(lines);
}

size_t grade_show_findings(const struct export_check *check)
{
	size_t failing = 0;
	fflush(stdout);
	for (const struct export_finding *f = check->finding; f && f < check->finding + check->n; f++) {
		struct buf text = BUF_EMPTY;
		export_finding_print(&text, f, NAMES_SHOWN, "\n  ");
		show_paragraph("", buf_cstr(&text));
		buf_done(&text);
		failing += f->fails;
	}
	return failing;
}

size_t grade_show_problems(const struct class_results *r)
{
	size_t n = 0;
	fflush(stdout);
	for (const struct student_result *s = r->student; s < r->student + r->n; s++)
		if (s->fails_run) {
			show(stderr, n++ ? "  " : "Not graded:\n  ", s->who, ": ");
			show(stderr, "", s->ungraded, "\n");
		}
	for (const struct student_result *s = r->student; s < r->student + r->n; s++)
		if (s->fails_run && student_new_grader_error(r, s, true))
			show_paragraph("Error: ", s->grader_error);
	return n;
}

int grade_fail_ungraded(const struct semester *t, bool dry_run, struct err *e)
{
	json_t *all = json_object(), *failed = json_object();
	for (const struct student *student = t->student; student < t->student + t->students_n; student++)
		for (size_t lab = 0; lab < t->labs_n; lab++) {
			const struct student_lab *s = &student->lab[lab];
			for (size_t i = 0; i < s->attempts_n; i++) {
				const struct attempt *a = s->attempt[i], *latest = s->ungraded ? s->ungraded : s->counted;
				if (json_object_size(t->download) ? !a->current : !t->lab[lab].named || a != latest)
					continue;
				json_object_set_new_nocheck(all, a->who, json_true());
				if (s->problem || (s->ungraded && *a->problem))
					json_object_set_new_nocheck(failed, a->who, json_true());
			}
		}
	err_set(e, "%zu of %zu submissions %s", json_object_size(failed), json_object_size(all),
		dry_run ? "cannot be graded" : "could not be graded, and have no new score. Fix the causes and grade them "
		"again, or set their scores with --adjust");
	json_decref(all);
	json_decref(failed);
	return -1;
}

void grade_show_lines(const json_t *lines)
{
	for (size_t i = 0; i < json_array_size(lines); i++)
		show(stdout, "", json_string_value(json_array_get(lines, i)), "\n");
}

void grade_show_changes(const json_t *changes, bool dry_run)
{
	size_t first = 0, ungraded = 0, shown = 0;
	const json_t *change;
	for (size_t i = 0; (change = json_array_get(changes, i)); i++) {
		first += json_is_true(json_get(change, "first"));
		ungraded += json_is_false(json_get(change, "first"));
	}
	if (ungraded)
		printf("%zu new score%s, and %zu not graded.\n", first, first == 1 ? "" : "s", ungraded);
	else if (first)
		printf("%zu new score%s.\n", first, first == 1 ? "" : "s");
	for (size_t i = 0; (change = json_array_get(changes, i)); i++) {
		struct buf text = BUF_EMPTY;
		if (json_get(change, "first"))
			continue;
		if (!shown++)
			puts(dry_run ? "Scores that would change:" : "Scores that changed:");
		score_change_print(&text, change);
		show(stdout, "  ", json_get_string(change, "student", ""), ": ");
		show(stdout, "", buf_cstr(&text), "\n");
		buf_done(&text);
	}
	if (!json_array_size(changes))
		puts(dry_run ? "No score would change." : "No score changed.");
	fflush(stdout);
}

struct err *grade_printable(struct err *e)
{
	struct buf safe = BUF_EMPTY;
	text_add(&safe, slice_of(e->text), SIZE_MAX, false);
	err_set(e, "%s", buf_cstr(&safe));
	buf_done(&safe);
	return e;
}
