#include "grader.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/language_table.h"
#include "base/sdk_version.h"
#include "grade/intake/locate.h"
#include "grade/intake/starter_kit.h"
#include "grade/score/toolchain/toolchain.h"
#include "process/stranger.h"
#include "sandbox/box.h"
#include "assignments.h"
#include "lab_tests.h"

/* --- unpacking --- */

static int run_boxed(const struct lab_job *job, const struct box *b, char *const *argv, struct err *e)
{
	int log = open(job->log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
	int status = box_run(b, argv, log, e);
	close(log);
	return status < 0 ? -1 : WIFEXITED(status) ? WEXITSTATUS(status) : err_set(e, "%s was killed by a signal", argv[0]);
}

/* What a git repository without a working tree has at its HEAD, as an archive: in a box, as its config may name
 * programs that git would run. */
static int unpack_bare(const struct lab_job *job, struct intake *in, const char *from, struct err *e)
{
	const char *folder = arena_printf(&in->arena, "%s/desk/.git-%s", job->grading->folder, job->who);
	const char *archive = path_join(&in->arena, folder, "head.tar"), *top = "";
	enum grade_box box = job->grading->box;
	bool boxed = box == BOX_OWN || box == BOX_DOCKER, apart = box == BOX_USER;
	const char *argv[] = { "git", "-c", "safe.directory=*", "--git-dir", from, "archive", "--format=tar", "-o",
		boxed ? BOX_DATA "/head.tar" : archive, "HEAD", NULL };
	char *const *git = (char *const *)(uintptr_t)argv;
	if (folder_make(folder, e) != 0 || (apart && stranger_give(folder, e) != 0))
		return -1;
	int status = boxed ? run_boxed(job, &(struct box){ .home = from, .data = folder }, git, e) :
		apart ? stranger_build(NULL, folder, git, e) : lab_job_spawn(job, from, git[0], git, e);
	const struct submission head = { job->who, { .path = &archive, .n = 1 }, { .path = &top, .n = 1 } };
	int rc = status < 0 ? -1 : status > 0 ? err_set(e, "git cannot read a commit at the repository's HEAD") :
		intake_unpack(in, &head, e);
	tree_remove(folder, &(struct err){ "" });
	return rc;
}

static int unpack(const struct lab_job *job, struct intake *in, const struct submission *s, struct err *e)
{
	char *real = realpath(s->from.path[0], NULL);
	bool bare = s->from.n == 1 && submission_is_bare(s->from.path[0]) && real;
	int rc = bare ? unpack_bare(job, in, real, e) : intake_unpack(in, s, e);
	free(real);
	return rc;
}

/* --- one lab --- */

static int add_note(const struct lab_job *job, enum note_kind kind, const char *text, struct err *e)
{
	return gradebook_put_note(job->book, job->who, job->lab->id, kind, text, e);
}

static int add_notes(const struct lab_job *job, enum note_kind kind, const struct file_list *notes, struct err *e)
{
	int rc = 0;
	for (size_t i = 0; i < notes->n && rc == 0; i++)
		rc = add_note(job, kind, notes->path[i], e);
	return rc;
}

static bool has_unreliable_results(const struct lab_job *job, struct arena *a)
{
	struct err ignored; /* the next use of the gradebook reports it */
	struct grade *grades;
	int n = gradebook_list(job->book, job->who, a, &grades, &ignored);
	json_t *rows = gradebook_select(job->book, "SELECT build FROM attempts WHERE who = ?1 AND lab = ?2",
		SQL_TEXTS(job->who, job->lab->id), &ignored);
	bool unreliable = results_are_unreliable(grades, n, job->lab->id, json_text(json_array_get(rows, 0), "build"),
		json_get(job->grading->rubric, "regrades"));
	json_decref(rows);
	return unreliable;
}

static int drop_stale_results(const struct lab_job *job, struct intake *in, struct err *e)
{
	const struct grading *g = job->grading;
	const char *files = file_tree_digest(&in->arena, in->tree), *name = job->lab->id;
	const char *now = arena_printf(&in->arena, "%s%s", files, assignment_digest(g->rubric, name));
	const char *before = gradebook_digest(job->book, job->who, name, &in->arena, e);
	if (!before)
		return -1;
	bool same = strcmp(before, now) == 0, unreliable = same && has_unreliable_results(job, &in->arena);
	if (same && !unreliable && (!gradebook_has_other_build(job->book, job->who, name) || lab_tests_complete(job)))
		return 0; /* one build runs all tests of an attempt */
	if (g->files.replace_replays(g->rubric, g->folder, NULL, job->who, name, e) != 0 ||
	    gradebook_restart(job->book, job->who, name, now, e) != 0)
		return -1;
	if (unreliable)
		return add_note(job, NOTE_STATUS, "graded again, because a test had no reliable verdict", e);
	return !*before || same ? 0 : add_note(job, NOTE_STATUS, strcmp(before, DIGEST_UNKNOWN) == 0 ?
		"graded again, because dlab 0.2.0 did not record which files it graded" :
		starts_with(before, files) ? "graded again, because the course's tests changed" :
		"graded again, because the submission changed", e);
}

static int describe_commands(const struct lab_job *job, const struct workspace *w, struct err *e)
{
	struct buf text = BUF_EMPTY;
	buf_printf(&text, "%s: ", job->lab->id);
	json_print(&text, json_get(json_get(w->doc, "labs"), assignment_lab(job->grading->rubric, job->lab->id)));
	int rc = add_note(job, NOTE_STATUS, buf_cstr(&text), e);
	buf_done(&text);
	return rc;
}

/* Work in a language that dlab does not know can lie beside an unchanged starter. */
static bool runs_as_starter(struct intake *in, const struct workspace *w)
{
	const json_t *run = json_get(json_get(json_get(w->doc, "labs"), in->lab), "run");
	bool same = in->inferred;
	for (size_t i = 0; language_at(i) && !same; i++) {
		json_t *entry = starter_kit_entry(in, language_at(i)->name);
		same = json_equal(run, json_get(entry, "run"));
		json_decref(entry);
	}
	return same;
}

/* Before the build, whose failure would count as the student's. */
static int check_sdk(const struct workspace *w, const char *lab, struct err *e)
{
	char **command = workspace_command(w, lab, e);
	int rc = command && sdk_check(w->root, e) == 0 ? sdk_check_command(w->root, command, e) : -1;
	command_free(command);
	return rc;
}

static int grade_workspace(const struct lab_job *of_class, struct intake *in, bool has_starter_code, struct err *e)
{
	struct grading with_image = *of_class->grading, *g = &with_image;
	struct lab_job own = *of_class, *job = &own;
	own.grading = g;
	struct workspace w;
	if (chdir(in->root) != 0)
		return err_errno(e, "cannot enter %s", in->root);
	if (workspace_open(&w, e) != 0)
		return -1;
	int rc = check_sdk(&w, in->lab, e) == 0 ? lab_build_prepare_tools(g, in, &w, e) : -1;
	if (rc == 0 && has_starter_code && runs_as_starter(in, &w))
		rc = add_note(job, NOTE_ATTENTION | NOTE_STARTER,
			arena_printf(&in->arena, "%s: the code is the unchanged starter", job->lab->id), e);
	if (rc == 0 && !g->dry_run)
		rc = toolchain_probe(g, in, &w, e);
	if (rc == 0 && g->box == BOX_USER)
		rc = stranger_give(in->tree, e);
	const char *doubt = rc == 0 && !g->dry_run ? toolchain_doubt(g, in, job->log) : NULL;
	if (doubt)
		rc = add_note(job, NOTE_ATTENTION, doubt, e);
	if (rc == 0)
		rc = g->dry_run ? describe_commands(job, &w, e) : lab_tests_run(job, in, &w, e);
	workspace_close(&w);
	return chdir(g->folder) == 0 ? rc : err_errno(e, "cannot enter %s", g->folder);
}

/* Returns 0, or LOCATE_NOTHING or -1 with the reason. */
static int grade_copy(const struct lab_job *job, struct intake *in, const struct submission *s, struct err *e)
{
	if (unpack(job, in, s, e) != 0 || drop_stale_results(job, in, e) != 0)
		return -1;
	if (lab_tests_complete(job))
		return 0;
	if (!job->grading->dry_run && look_at(job->book, job->grading->references, job->who, job->lab->id, in, e) != 0)
		return -1;
	bool has_starter_code = look_is_starter(job->grading->references, in);
	int rc = locate_work(in, e);
	if (rc != 0)
		return rc;
	if (add_notes(job, NOTE_REPAIR, &in->repairs, e) != 0 || add_notes(job, NOTE_ATTENTION, &in->doubts, e) != 0)
		return -1;
	return grade_workspace(job, in, has_starter_code, e);
}

/* Several assignments can be parts of one lab. */
static bool has_one_lab(const struct grading *g)
{
	for (const struct lab *const *lab = g->labs; *lab; lab++)
		if (strcmp(assignment_lab(g->rubric, (*lab)->id), assignment_lab(g->rubric, g->labs[0]->id)) != 0)
			return false;
	return true;
}

/* Each lab gets a fresh copy, because the previous lab's build may have left links in the old one. */
static void copy_begin(struct intake *in, const struct lab_job *job)
{
	const struct grading *g = job->grading;
	*in = (struct intake){ .starters = g->starters, .lab = assignment_lab(g->rubric, job->lab->id),
		.only_lab = has_one_lab(g), .in_image = g->box == BOX_DOCKER };
	arena_init(&in->arena);
	in->tree = arena_printf(&in->arena, "%s/desk/%s", g->folder, job->who);
}

static int copy_end(struct intake *in, int rc)
{
	tree_remove(in->tree, &(struct err){ "" });
	arena_done(&in->arena);
	return rc;
}

static int grade_lab(const struct lab_job *job, const struct submission *s, struct err *e)
{
	struct intake in;
	copy_begin(&in, job);
	return copy_end(&in, grade_copy(job, &in, s, e));
}

int grade_visit_workspace(const struct grading *g, const struct lab *lab, const struct submission *s,
	workspace_visitor *visit, void *ctx, struct err *e)
{
	const struct lab_job job = { .grading = g, .who = s->who, .lab = lab, .log = "/dev/null" };
	struct intake in;
	struct workspace w;
	copy_begin(&in, &job);
	if (unpack(&job, &in, s, e) != 0 || locate_work(&in, e) != 0)
		return copy_end(&in, -1);
	int rc = chdir(in.root) == 0 ? workspace_open(&w, e) : err_errno(e, "cannot enter %s", in.root);
	if (rc == 0) {
		rc = chdir(g->folder) == 0 ? visit(ctx, &w, e) : err_errno(e, "cannot enter %s", g->folder);
		workspace_close(&w);
	}
	return copy_end(&in, rc);
}

/* --- all of it --- */

struct outcome {
	int rc;
	struct err why;
};

/* A missing lab earns 0 points only if the submission was readable for another lab. */
static int record_outcome(const struct lab_job *job, struct outcome *o, bool readable, struct err *e)
{
	if (o->rc == LOCATE_NOTHING && readable)
		o->rc = lab_tests_skip(job, "not handed in", o->why.text, "no code was submitted", e);
	for (char *c; !grader_error_summary(o->why.text) && (c = strchr(o->why.text, '\n'));)
		*c = ' ';
	const char *problem = !o->rc ? "" : *o->why.text ? o->why.text : GRADING_UNFINISHED;
	return gradebook_put_problem(job->book, job->who, job->lab->id, problem, e);
}

int grade_submission(const struct grading *g, struct gradebook *book, const struct submission *s, struct err *e)
{
	char *log = xasprintf("%s/desk/%s.log", g->folder, s->who), *report = xasprintf("%s/desk/%s.json", g->folder, s->who);
	struct lab_job job = { .grading = g, .book = book, .who = s->who, .log = log, .report = report,
		.started_ns = clock_ns() };
	size_t n = 0;
	while (g->labs[n])
		n++;
	struct outcome *outcomes = xcalloc(n + 1, sizeof *outcomes);
	bool readable = false, keep_log = false, machine_failed = false;
	int rc = 0;
	for (size_t i = 0; i < n && !keep_log; i++) {
		job.lab = g->labs[i];
		outcomes[i].rc = grade_lab(&job, s, &outcomes[i].why);
		readable |= outcomes[i].rc == 0;
		machine_failed |= outcomes[i].rc && starts_with(outcomes[i].why.text, MACHINE_ERROR);
		keep_log = outcomes[i].rc && strstr(outcomes[i].why.text, log);
		n = keep_log ? i + 1 : n; /* the next build would overwrite the log that the reason points to */
	}
	for (size_t i = 0; i < n && rc == 0; i++) {
		job.lab = g->labs[i];
		rc = record_outcome(&job, &outcomes[i], readable, e);
	}
	if (rc == 0)
		rc = g->files.write(book, g->folder, s->who, e);
	if (!keep_log)
		unlink(log);
	unlink(report);
	free(outcomes);
	free(log);
	free(report);
	return rc != 0 ? -1 : machine_failed;
}
