#include "interview.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/encoding.h"
#include "base/files.h"
#include "base/text.h"
#include "base/write_confinement.h"
#include "grade/intake/output_folder.h"
#include "grade/intake/people/identity.h"
#include "grade/publish/grade_html.h"
#include "grade/score/assignments.h"
#include "judge/play/scenario_test.h"
#include "sandbox/box.h"
#include "quiz.h"

enum { CODE_ROWS = 40, SHEET_BYTES_MAX = 1 << 22 };

#define SECTION_FILE "section"
#define SHEET_MARK "<!-- dlab grade --interview replaces this file -->\n"

/* One assignment of one submission. */
struct section {
	const struct grading *grading;
	const char *folder;
	struct lab lab; /* with only the tests to search in */
	struct buf html;
	size_t questions;
};

static void add_lines(struct buf *b, const char *title, const char *lines)
{
	grade_html(b, "<h4>%s</h4>\n<p style=\"white-space:pre-wrap\">%s</p>\n", title, lines);
}

/* For an interviewer who does not know the lab. */
static void add_lab(struct buf *b, const struct lab *lab)
{
	grade_html(b, "<details><summary>About this lab: %s</summary>\n<p>The student's program runs on each node (n1, n2 "
		"and so on). In a command such as <code>n1 read</code>, a client sends a request to that node.</p>\n<dl>\n",
		lab->title);
	for (const struct call *call = lab->calls; call && call->ask; call++)
		grade_html(b, "<dt>%s</dt><dd>%s</dd>\n", call->ask, call->says ? call->says : "");
	buf_str(b, "</dl>\n</details>\n");
}

static void add_question(struct buf *b, const struct question *q, size_t number)
{
	struct buf intro = BUF_EMPTY, code = BUF_EMPTY, task = BUF_EMPTY, command = BUF_EMPTY;
	question_print_intro(&intro, q);
	question_print_code(&code, q, CODE_ROWS);
	question_print_task(&task, q);
	command_print_word(&command, q->run_file);
	grade_html(b, "<h3>Question %d</h3>\n<p>%s</p>\n<pre>%s</pre>\n<p>%s</p>\n", (int)number, buf_cstr(&intro),
		buf_cstr(&code), buf_cstr(&task));
	grade_html(b, "<details><summary>Hint</summary>\n<p>Hint: %s</p>\n</details>\n"
		"<details><summary>Answer and marking</summary>\n", q->hint);
	add_lines(b, "One answer", q->answer);
	add_lines(b, "Why it breaks the rule", q->explanation);
	add_lines(b, "What deserves credit", q->credit);
	grade_html(b, "<p>To show this run:</p>\n<pre>dlab open %s</pre>\n</details>\n", buf_cstr(&command));
	buf_done(&intro);
	buf_done(&code);
	buf_done(&task);
	buf_done(&command);
}

/* A workspace_visitor (grader.h). */
static int find_questions(void *ctx, const struct workspace *w, struct err *e)
{
	struct section *s = ctx;
	struct quiz quiz;
	struct locked_folder writable = { 0 };
	if (s->grading->box == BOX_NONE && confinement_is_available() && confinement_begin(&writable, e) != 0)
		return -1;
	const struct quiz_request request = { .workspace = w, .lab = &s->lab, .folder = s->folder,
		.box = s->grading->box == BOX_OWN, .strangers = s->grading->box == BOX_USER, .skips_failed_tests = true };
	int rc = quiz_begin(&quiz, &request, e) == 0 ? quiz_wait(&quiz, SIZE_MAX, e) : -1;
	if (quiz.n)
		add_lab(&s->html, &s->lab);
	for (; rc == 0 && s->questions < quiz.n; s->questions++)
		add_question(&s->html, &quiz.question[s->questions], s->questions + 1);
	if (rc == 0 && !quiz.n)
		err_set(e, "none of the %zu changes that dlab tried broke a rule only under a fault or a race", quiz.tried);
	quiz_done(&quiz);
	confinement_end(&writable);
	return rc;
}

/* The lab's own tests that the submission has passed, so that no question reveals a hidden test. */
static int choose_tests(struct section *s, struct gradebook *book, const char *who, struct arena *a, struct err *e)
{
	struct grade *grades;
	int n = gradebook_list(book, who, a, &grades, e), chosen = 0;
	struct test *tests = arena_zero(a, ((size_t)abs(n) + 1) * sizeof *tests);
	const char *verdict = NULL;
	for (const struct test *t = s->lab.tests; t->id; t++)
		for (const struct grade *g = grades; n > 0 && g < grades + n; g++) {
			if (strcmp(g->lab, s->lab.id) != 0 || strcmp(g->test, t->id) != 0)
				continue;
			verdict = g->verdict;
			if (grade_passed(g) && !scenario_of_test(t) && !assignment_hides(s->grading->rubric, g->lab, t->id))
				tests[chosen++] = *t;
		}
	s->lab.id = assignment_lab(s->grading->rubric, s->lab.id);
	s->lab.tests = tests;
	if (chosen || n < 0)
		return chosen ? 0 : -1;
	return !verdict ? err_set(e, "the submission could not be graded") :
		err_set(e, "the submission passed none of the lab's tests (%s)", verdict);
}

static const char *section_folder(const struct grading *g, const char *who, const struct lab *lab, struct arena *a)
{
	return arena_printf(a, "%s/" HIDDEN_FOLDER "/%s/" INTERVIEW_FOLDER "/%s", g->folder, who, lab->id);
}

/* Drops the old questions first, so that an interrupted search cannot leave them under the digest of other files. */
static int begin_section(const struct grading *g, struct gradebook *book, const char *who, const struct lab *lab,
	struct arena *a, struct err *e)
{
	const char *folder = section_folder(g, who, lab, a), *digest = gradebook_digest(book, who, lab->id, a, e);
	if (!digest || shared_folder_make_private(path_join(a, g->folder, HIDDEN_FOLDER), e) != 0 ||
	    folder_make(folder, e) != 0)
		return -1;
	const char *path = path_join(a, folder, INTERVIEW_DIGEST), *section = path_join(a, folder, SECTION_FILE);
	struct buf before = BUF_EMPTY;
	bool is_same = file_read(path, SHEET_BYTES_MAX, &before, e) == 0 && strcmp(buf_cstr(&before), digest) == 0;
	buf_done(&before);
	if (!is_same && file_exists(section) && tree_remove(section, e) != 0)
		return -1;
	return file_replace(path, slice_of(digest), e);
}

static int write_section(const struct grading *g, struct gradebook *book, const struct submission *work,
	const struct lab *lab, struct arena *a, struct err *e)
{
	struct section s = { .grading = g, .lab = *lab, .folder = section_folder(g, work->who, lab, a) };
	struct err why = { "the sandbox is unavailable, and the search cannot run in Docker" };
	struct buf line = BUF_EMPTY;
	char date[32];
	strftime(date, sizeof date, "%F %R UTC", gmtime(&(time_t){ time(NULL) }));
	grade_html(&s.html, "<h2>%s</h2>\n<p class=\"about\">Written on %s.</p>\n", lab->id, date);
	bool can_search = g->box != BOX_DOCKER && choose_tests(&s, book, work->who, a, &why) == 0;
	if (can_search && quiz_refusal(&s.lab))
		err_set(&why, "%s", quiz_refusal(&s.lab));
	else if (can_search)
		grade_visit_workspace(g, lab, work, find_questions, &s, &why);
	const char *outcome = !s.questions ? arena_printf(a, "no questions, because %s", why.text) :
		arena_printf(a, "%zu question%s", s.questions, s.questions == 1 ? "" : "s");
	if (!s.questions)
		grade_html(&s.html, "<p>There are %s.</p>\n", outcome);
	text_add(&line, slice_of(arena_printf(a, "%s, %s: %s", work->who, lab->id, outcome)), SIZE_MAX, false);
	printf("  %s\n", buf_cstr(&line));
	const char *path = path_join(a, s.folder, SECTION_FILE);
	int rc = folder_make(s.folder, e) == 0 ? file_replace(path, buf_as_slice(&s.html), e) : -1;
	buf_done(&line);
	buf_done(&s.html);
	return rc;
}

static int write_sheet(const char *out, const char *who, const json_t *identity, struct arena *a, struct err *e)
{
	const char *hidden = path_join(a, out, HIDDEN_FOLDER), *folder = path_join(a, hidden, who), *names = "";
	const char *path = path_join(a, folder, INTERVIEW_SHEET), *sections = path_join(a, folder, INTERVIEW_FOLDER);
	struct buf b = BUF_EMPTY;
	bool is_ours = !file_exists(path) ||
		(file_read(path, SHEET_BYTES_MAX, &b, e) == 0 && strstr(buf_cstr(&b), SHEET_MARK));
	for (size_t i = 0; identity_person(identity, i); i++)
		names = arena_printf(a, "%s%s%s", names, *names ? "; " : "", person_display_name(identity_person(identity, i)));
	b.n = 0;
	grade_html_begin(&b, encoding_name(a, *names ? names : who), "Interview sheet, for staff only", NULL);
	struct file_list labs = file_list_entries(a, sections);
	for (size_t i = 0; i < labs.n; i++)
		if (file_read(arena_printf(a, "%s/%s/" SECTION_FILE, sections, labs.path[i]), SHEET_BYTES_MAX, &b, e) != 0)
			grade_html(&b, "<h2>%s</h2>\n<p>The search for questions has not finished. "
				"Run the same command again.</p>\n", labs.path[i]);
	buf_str(&b, "<p>The answers show understanding. They do not prove who wrote the code.</p>\n" SHEET_MARK
		"</body>\n</html>\n");
	int rc = !is_ours ? err_set(e, "dlab did not write %s, so it keeps that file and writes no sheet", path) :
		shared_folder_make_private(hidden, e) != 0 || folder_make(folder, e) != 0 ? -1 :
		file_replace(path, buf_as_slice(&b), e);
	buf_done(&b);
	return rc;
}

static int interview_submission(const struct grading *g, struct gradebook *book, const struct submission *work,
	struct err *e)
{
	struct arena a;
	arena_init(&a);
	json_t *identities = gradebook_identities(book, e);
	int rc = write_sheet(g->folder, work->who, json_get(identities, work->who), &a, e);
	for (const struct lab *const *lab = g->labs; *lab && rc == 0; lab++)
		if ((rc = write_section(g, book, work, *lab, &a, e)) == 0)
			rc = write_sheet(g->folder, work->who, json_get(identities, work->who), &a, e);
	fflush(stdout);
	json_decref(identities);
	arena_done(&a);
	return rc;
}

void interview_prepare(const struct class *c, const struct grading *g, struct gradebook *book)
{
	struct arena a;
	struct err ignored; /* the search writes to the same folders, and reports it */
	arena_init(&a);
	for (const struct handed_in *x = c->one; x < c->one + c->n; x++) {
		for (const struct lab *const *lab = g->labs; *lab; lab++)
			begin_section(g, book, x->work.who, *lab, &a, &ignored);
		write_sheet(g->folder, x->work.who, json_get(c->identities, x->work.who), &a, &ignored);
	}
	arena_done(&a);
}

void interview_class(struct class *c, const struct grading *graded, int64_t jobs)
{
	struct grading g = *graded;
	struct err e = { "" };
	g.instead = interview_submission;
	if (g.box == BOX_DOCKER && box_check(&e) == 0) {
		g.box = BOX_OWN;
		box_use_path();
	}
	for (size_t i = 0; i < c->n; i++)
		c->one[i].has_ended = false;
	fflush(stdout);
	if (class_grade(c, &g, jobs, NULL, NULL, &e) != 0)
		fprintf(stderr, "dlab grade: some interview sheets are missing: %s\n", e.text);
}
