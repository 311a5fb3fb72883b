#include "cmd_grade.h"

#include <ctype.h>
#include <dirent.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/random.h>
#include <unistd.h>

#include "authoring/course_checks.h"
#include "base/files.h"
#include "base/workspace.h"
#include "docker/docker_image.h"
#include "grade/canvas/canvas.h"
#include "grade/intake/adjustments_file.h"
#include "grade/intake/download.h"
#include "grade/intake/output_folder.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/starter_kit.h"
#include "grade/intake/timestamp.h"
#include "grade/publish/class_page.h"
#include "grade/publish/forms.h"
#include "grade/publish/ledger/ledger_merge.h"
#include "grade/publish/ledger/ledger_replay.h"
#include "grade/publish/ledger/student_data.h"
#include "grade/publish/push.h"
#include "grade/publish/score_changes.h"
#include "grade/publish/score_tables.h"
#include "grade/publish/student_pages.h"
#include "grade/review/download_review.h"
#include "grade/score/assignments.h"
#include "grade/score/decisions.h"
#include "grade/score/grade_runs.h"
#include "grade/score/lab_tests.h"
#include "grade/score/lateness.h"
#include "grade/score/rubric.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_scores.h"
#include "process/stranger.h"
#include "quiz/interview.h"
#include "sandbox/box.h"

/* --- the seed: drawn once and stored, so that later runs give the same grades --- */

/* A lab that came from a merged folder keeps that folder's seeds. */
static int keep_for_lab(struct gradebook *book, const struct grading *g, const char *key, struct buf *value,
	struct err *e)
{
	struct arena a;
	arena_init(&a);
	const char *own_key = arena_printf(&a, "%s %s", key, g->labs[0]->id), *own = gradebook_get(book, own_key, &a, e);
	int rc = own ? gradebook_keep(book, *own ? own_key : key, value, e) : -1;
	arena_done(&a);
	return rc;
}

static int draw_seed(struct gradebook *book, struct grading *g, int64_t asked, struct err *e)
{
	uint64_t drawn = 0;
	if (asked < 0 && getrandom(&drawn, sizeof drawn, 0) != sizeof drawn)
		return err_errno(e, "cannot generate a random seed");
	struct buf text = BUF_EMPTY;
	buf_printf(&text, "%llu", (unsigned long long)(asked < 0 ? drawn >> 2 : (uint64_t)asked)); /* as --seed takes it */
	int rc = keep_for_lab(book, g, "seed", &text, e);
	g->seed = strtoull(buf_cstr(&text), NULL, 10);
	text.n = 0;
	buf_printf(&text, "%lld", (long long)g->seeds);
	if (rc == 0)
		rc = keep_for_lab(book, g, "seeds", &text, e);
	g->seeds = strtoll(buf_cstr(&text), NULL, 10);
	buf_done(&text);
	return rc;
}

/* --- a class --- */

static int64_t usable_cores(void)
{
	cpu_set_t set;
	return sched_getaffinity(0, sizeof set, &set) == 0 ? CPU_COUNT(&set) : sysconf(_SC_NPROCESSORS_ONLN);
}

static int grade_here(struct grade_session *s, struct err *e)
{
	struct grading g = s->grading;
	struct references references = { 0 };
	struct grade_progress p = grade_progress_start(s->book, s->identities, s->o.dry_run, s->o.verbose);
	json_t *lesson_rules = grade_lesson_rules(s->o.course, g.labs);
	arena_init(&references.arena);
	g.lesson_rules = lesson_rules;
	g.references = &references;
	g.files = (struct student_files){ .write = forms_student, .replace_replays = forms_replace_replays };
	class_grading_catch_interrupt();
	int rc = starter_kit_make(g.starters, s->o.course ? s->o.course->folder : NULL, e);
	if (rc == 0)
		rc = look_learn(s->book, g.starters, &references, e);
	if (rc == 0 && !references.n && s->class.n > 1)
		warning_add(s->class.warnings, "this installation has no reference solutions, so copies of them go unnoticed");
	fflush(stdout);
	if (rc == 0)
		rc = class_grade(&s->class, &g, s->o.jobs ? s->o.jobs : usable_cores(), grade_progress_update, &p, e);
	grade_progress_clear(&p);
	s->hidden_repairs = p.hidden_repairs;
	arena_done(&references.arena);
	json_decref(references.starter_hashes);
	json_decref(lesson_rules);
	return rc;
}

/* Each part is graded as `dlab grade --shard` does it. */
static int grade_by_slurm(struct grade_session *s, struct err *e)
{
	const struct grade_options *o = &s->o;
	struct arena *a = &s->class.arena;
	char *labs = grade_labs_text(o);
	int cpus = o->jobs ? (int)o->jobs : 1;
	const char *const settings[][2] = { { "--labs", labs }, { "--box", grade_box_names[o->box] },
		{ "--image", o->image },
		{ "--seed", arena_printf(a, "%llu", (unsigned long long)s->grading.seed) },
		{ "--seeds", arena_printf(a, "%lld", (long long)s->grading.seeds) }, { "--jobs", arena_printf(a, "%d", cpus) },
		{ "--storms", o->storms ? arena_printf(a, "%lld", (long long)o->storms) : NULL },
		{ "--storm-time", o->storm_time_s ? arena_printf(a, "%lld", (long long)o->storm_time_s) : NULL },
		{ "--rubric", o->rubric }, { "--roster", o->roster }, { "--course", o->course_folder },
		{ "--times", canvas_times_is_url(o->times) ? NULL : o->times /* the shards have no token */ } };
	size_t room = 2 * (ARRAY_LEN(settings) + o->regrade_n + o->scenarios.n) + (size_t)s->words.n + 4;
	const char **argv = arena_zero(a, room * sizeof *argv), **at = argv;
	*at++ = "grade";
	*at++ = "--yes"; /* the download was accepted here */
	for (size_t i = 0; i < ARRAY_LEN(settings); i++)
		if (settings[i][1]) {
			*at++ = settings[i][0];
			*at++ = settings[i][1];
		}
	for (size_t i = 0; i < o->regrade_n; i++) {
		*at++ = "--regrade";
		*at++ = o->regrade[i];
	}
	for (size_t i = 0; i < o->scenarios.n; i++) {
		*at++ = "--scenario";
		*at++ = o->scenarios.entry[i].scenario->path;
	}
	if (o->single)
		*at++ = "--single";
	for (int i = 0; i < s->words.n; i++)
		*at++ = s->words.word[i];
	fflush(stdout);
	int rc = parts_by_slurm(s->book, &s->class, &s->grading, argv, (int)o->slurm, cpus, e);
	struct grade_progress p = grade_progress_start(s->book, s->identities, false, o->verbose);
	for (size_t i = 0; i < s->class.n && rc == 0; i++)
		grade_show_submission(&p, s->class.one[i].work.who);
	s->hidden_repairs = p.hidden_repairs;
	free(labs);
	return rc;
}

/* Done first, so that building an image counts against no student's time limit. */
static int prepare_docker(const char *image, struct err *e)
{
	struct docker *d = docker_open(e);
	int rc = d ? docker_prepare_images(d, image, e) : -1;
	docker_close(d);
	return rc;
}

/* Where no boxes can be made, as in most containers, other users are the next best. */
static int choose_box(struct grading *g, struct err *e)
{
	struct err why = { "" };
	if (g->box != BOX_OWN)
		return g->box == BOX_DOCKER && !g->dry_run ? prepare_docker(g->image, e) : 0;
	int rc = box_check(e);
	if (rc == 0) {
		box_use_path();
		return 0;
	}
	if (g->dry_run)
		return 0;
	if (rc == BOX_SHORTAGE)
		return -1;
	if (stranger_check(g->folder, &why) != 0)
		return geteuid() == 0 ? err_set(e, "the sandbox is unavailable, and %s", why.text) : -1;
	printf("The sandbox is unavailable, so each node runs as a separate user. This isolation is weaker.\n");
	g->box = BOX_USER;
	return 0;
}

static struct semester new_semester(const struct grade_session *s)
{
	return (struct semester){ .ledger = s->ledger, .course = s->o.course, .course_rubric = s->rubric, .named = s->labs,
		.download = s->class.identities, .untested = s->o.dry_run && !s->o.recompute, .warnings = s->class.warnings };
}

static int show_kept_rubrics(const struct grade_session *s, struct semester *t, struct err *e)
{
	const json_t *rubrics = semester_own(t, ledger_facts(&s->ledger, "rubric", e));
	json_t *lines = semester_own(t, json_array());
	for (size_t i = 0; i < t->labs_n && !s->o.rubric; i++) {
		const char *path = json_get_string(json_get(rubrics, t->lab[i].name), "path", "");
		if (*path && t->lab[i].named)
			warning_add(lines, "Using the stored copy of the rubric %s for %s.", path, t->lab[i].name);
	}
	grade_show_lines(lines);
	return rubrics ? 0 : -1;
}

/* Takes ownership of the inputs, to which it adds the files that were read. */
static int begin_run(struct grade_session *s, json_t *labs, json_t *inputs, struct err *e)
{
	const struct grade_options *o = &s->o;
	const struct semester_inputs *in = &s->in;
	struct buf command = BUF_EMPTY;
	buf_str(&command, o->merge ? " --merge" : "");
	for (int i = 0; i < s->words.n; i++)
		grade_add_word(&command, s->words.word[i]);
	buf_slice(&command, buf_as_slice(&o->read));
	s->read_files = s->words.n || o->roster || in->times || in->adjustments || in->forget || !in->rubric_is_default;
	if (!s->read_files && !o->confirm_n)
		buf_str(&command, o->yes ? " --yes" : " " GRADE_NO_FILES);
	bool has_file = in->times && !canvas_times_is_url(o->times);
	s->in.times_file = has_file ? given_times_recall(&s->ledger, o->times, &s->class.arena, e) : NULL;
	ledger_replay_record(inputs, in, labs);
	int rc = has_file && !in->times_file ? -1 : grade_run_begin(&s->ledger, buf_cstr(&command) + 1, inputs, e);
	buf_done(&command);
	json_decref(inputs);
	return rc == 0 && s->read_files ? grade_run_give_number(&s->ledger, e) : rc;
}

static int store_inputs(struct grade_session *s, const json_t *labs, struct err *e)
{
	struct semester t = new_semester(s);
	t.named = labs;
	int rc = semester_update(&t, &s->in, e);
	if (rc == 0)
		rc = show_kept_rubrics(s, &t, e);
	semester_done(&t);
	return rc != 0 ? rc :
		grade_run_keep_decisions(&s->ledger, e) == 0 ? grade_keep_options(&s->ledger, s->kept, e) : -1;
}

static int question_download(struct grade_session *s, struct semester *t, struct err *e)
{
	const char *name = s->words.n == 1 && s->class.n > 1 ? s->words.word[0] : "";
	for (size_t n; (n = strlen(name)) && name[n - 1] == '/';)
		name = arena_printf(&t->arena, "%.*s", (int)n - 1, name);
	const char *doubt = s->o.yes ? NULL : wrong_download_doubt(t, path_name(name));
	if (doubt && s->o.dry_run)
		warning_add(s->class.warnings, "%s", doubt);
	if (!doubt || s->o.dry_run)
		return 0;
	err_set(e, "%s. Nothing was graded. If it is the right one, add --yes", doubt);
	return SEMESTER_BAD_INPUT;
}

/* Passing a download again repairs an assignment that different builds have graded. */
static int forget_other_builds(struct grade_session *s, struct semester *t, size_t lab, struct err *e)
{
	const char *name = t->lab[lab].name;
	size_t n = 0;
	int mixed = export_check_mixes_builds(t, lab, e);
	for (size_t i = 0; mixed > 0 && i < s->class.n; i++) {
		const char *who = s->class.one[i].work.who;
		if (!gradebook_has_other_build(s->book, who, name))
			continue;
		if (gradebook_restart(s->book, who, name, "", e) != 0)
			return -1;
		n++;
	}
	if (n)
		printf("%s: testing %zu submission%s again, which another build graded.\n", name, n, n == 1 ? "" : "s");
	return mixed < 0 ? -1 : 0;
}

/* Finds what the workers and the progress lines need to know about this run's submissions. */
static int prepare_tests(struct grade_session *s, struct err *e)
{
	struct semester t = new_semester(s);
	int rc = semester_compute(&t, e);
	s->grading.rubric = s->interim_rubric = rc == 0 ? semester_interim_rubric(&t) : NULL;
	gradebook_count_by(s->book, s->interim_rubric, s->o.labs);
	s->identities = json_object();
	for (size_t i = 0; i < t.attempts_n; i++)
		if (t.attempt[i].current)
			json_object_set_new_nocheck(s->identities, t.attempt[i].who,
				json_pack("{s:O}", "people", t.attempt[i].people));
	if (rc == 0)
		rc = question_download(s, &t, e);
	for (size_t i = 0; i < s->o.regrade_n && rc == 0; i++) {
		const char *name = s->o.regrade[i];
		if (!(s->o.regrade[i] = grade_find_submission(&t, &s->class, name))) {
			err_set(e, "--regrade: no submission is named \"%s\"; --dry-run lists the names", name);
			rc = SEMESTER_BAD_INPUT;
		}
	}
	for (size_t lab = 0; lab < t.labs_n && rc == 0; lab++)
		if (t.lab[lab].named)
			rc = forget_other_builds(s, &t, lab, e);
	semester_done(&t);
	return rc;
}

static int forget_results(struct grade_session *s, struct err *e)
{
	for (size_t i = 0; i < s->o.regrade_n; i++)
		for (const struct lab *const *lab = s->o.labs; *lab; lab++)
			if (gradebook_restart(s->book, s->o.regrade[i], (*lab)->id, "", e) != 0)
				return -1;
	return 0;
}

static int register_class(struct grade_session *s, struct err *e)
{
	const struct grade_options *o = &s->o;
	struct grading *g = &s->grading;
	int part = o->parts ? o->part : 1, parts = o->parts ? o->parts : 1, rc;
	if (o->dry_run && gradebook_run(s->book, "DELETE FROM grades; DELETE FROM notes; DELETE FROM attempts; "
	    "DELETE FROM begun WHERE key LIKE 'scenarios %'", NULL, 0, e) != 0) /* in the copy, so that all is examined */
		return -1;
	if (begin_run(s, s->labs, o->parts ? json_pack("{s:i}", "shards", parts) : json_object(), e) != 0 ||
	    grade_name_submissions(&s->ledger, &s->class, s->labs, e) != 0 ||
	    class_register(&s->class, part, parts, o->labs, s->book, e) != 0 ||
	    grade_open_entries(&s->ledger, &s->class, s->labs, &s->words, o->roster, e) != 0)
		return -1;
	if ((rc = store_inputs(s, s->labs, e)) != 0 || (rc = prepare_tests(s, e)) != 0)
		return rc;
	if (storm_count_begin(g, s->book, o->storms, e) != 0 || draw_seed(s->book, g, o->seed, e) != 0 ||
	    scenario_grading_begin(g, s->book, e) != 0 || forget_results(s, e) != 0 ||
	    grade_run_set_testing(&s->ledger, true, e) != 0)
		return -1;
	return grade_leave_to_other_shards(&s->ledger, &s->class, part, parts, e);
}

/* missing.csv is meant to be filled in, and passed to --adjust. */
static int release_files(struct grade_session *s, bool withdraws_tables, struct err *e)
{
	json_t *warnings = json_array();
	const char *missing = path_join(&s->class.arena, s->grading.folder, MISSING_FILE);
	const char *was_read = s->o.adjust && path_same_file(s->o.adjust, missing) ? MISSING_FILE : "";
	int rc = s->o.dry_run ? 0 : output_files_release(&s->ledger, was_read, withdraws_tables, warnings, e);
	grade_show_warnings(warnings, true);
	json_decref(warnings);
	return rc;
}

/* A run whose input is refused stores none of it. */
static int atomically(struct grade_session *s, int (*step)(struct grade_session *, struct err *), struct err *e)
{
	int rc = gradebook_begin(s->book, e) == 0 ? step(s, e) : -1;
	if (rc == 0)
		rc = release_files(s, step != register_class /* which changes no score */, e);
	return gradebook_end(s->book, rc, e) == 0 || rc != 0 ? rc : -1;
}

static int end_testing(struct grade_session *s, struct err *e)
{
	return grade_run_set_testing(&s->ledger, false, e);
}

/* The tables are still those of the runs that count, but the workers have written over the students' pages. */
static int restore_pages(struct grade_session *s, struct err *e)
{
	struct semester t = new_semester(s);
	struct class_results r;
	t.download = NULL;
	if (ledger_set_aside_interrupted(&t, e) != 0)
		return -1;
	int rc = semester_compute(&t, e);
	if (rc == 0) {
		struct export_check check = { .out = "", .codes = (const char *[]){ NULL }, .title = s->o.assignment };
		bool failed = class_results_read(&r, &t, false, e) != 0 || open_holds_find(&check, &r, e) != 0;
		rc = failed ? -1 : student_pages_write(&r, e);
		class_results_done(&r);
	}
	semester_done(&t);
	return rc;
}

static int abandon_run(struct grade_session *s, struct err *e)
{
	long long number = grade_run_number(&s->ledger);
	struct err why = { "" };
	char *out = command_quote(s->o.out);
	fprintf(stderr, "\nRun %lld did not finish, so it does not count, and no score has changed.\n"
		"To continue it, run the same command again. To discard it: dlab grade --out %s --undo %lld\n", number, out,
		number);
	free(out);
	if (!class_grading_interrupted())
		return -1;
	restore_pages(s, &why);
	return err_set(e, "%s", why.text);
}

static int grade_class(struct grade_session *s, struct err *e)
{
	const struct grade_options *o = &s->o;
	struct grading *g = &s->grading;
	int part = o->parts ? o->part : 1, parts = o->parts ? o->parts : 1;
	bool here = !o->slurm || o->dry_run;
	if ((here && choose_box(g, e) != 0) || (o->course && grade_check_secrecy(o->course, g, e) != 0) ||
	    grade_restrict_labs(o->course, e) != 0)
		return -1;
	if (!o->slurm)
		missing_tests_of_grading(g);
	int rc = atomically(s, register_class, e);
	if (rc != 0)
		return rc;
	if (g->seeds != o->seeds && (o->seeds_given || o->verbose))
		printf("Continuing with --seeds %lld, as in the first run. To change it, use a new --out.\n",
			(long long)g->seeds);
	storm_count_explain(g, s->book, o->storms);
	if (o->seed >= 0 && g->seed != (uint64_t)o->seed)
		warning_add(s->class.warnings, "--seed is ignored, because %s already has a seed; use a new --out", o->out);
	printf("Found %zu submission%s%s%s.\n", s->class.n, s->class.n == 1 ? "" : "s", s->class.platform ? " from " : "",
		s->class.platform ? s->class.platform : "");
	if (!o->dry_run)
		grade_show_continued_runs(&s->ledger);
	class_keep_part(&s->class, part, parts);
	if ((here ? grade_here(s, e) : grade_by_slurm(s, e)) == 0)
		return atomically(s, end_testing, e);
	return o->dry_run ? -1 : abandon_run(s, e);
}

/* --- results --- */

static int push(const struct grade_options *o, struct push_plan *plan, struct err *e)
{
	struct push_report report = { .rejected = json_array(), .unsent = json_array() };
	int rc = push_scores(plan, &report, e);
	size_t lost = json_array_size(report.rejected);
	if (rc == 0 || report.sent)
		printf("%zu score%s sent to %s\n", report.sent, report.sent == 1 ? "" : "s", o->push);
	if (report.lowered)
		printf("Canvas's late policy deducted points from %zu of them.\n", report.lowered);
	if (report.hidden)
		printf("Canvas hides %zu of them, and their pages, until you choose \"Post grades\" in its gradebook.\n",
			report.hidden);
	if (report.pages_attached || report.pages_unchanged)
		printf("Feedback pages: %zu attached, %zu already there.\n", report.pages_attached, report.pages_unchanged);
	grade_show_warnings(report.rejected, o->verbose);
	grade_show_warnings(report.unsent, o->verbose);
	json_decref(report.rejected);
	json_decref(report.unsent);
	if (rc == 0 && !lost && report.pages_failed)
		return err_set(e, "Canvas did not confirm %zu page%s. Run the same command again; no student gets one twice",
			report.pages_failed, report.pages_failed == 1 ? "" : "s");
	return rc == 0 && lost ? err_set(e, "Canvas did not confirm %zu of %zu scores", lost, lost + report.sent) : rc;
}

/* For the class page: the findings with all their names, then the other warnings, and then the notices. */
static json_t *page_warnings(const struct grade_session *s, const struct export_check *check, struct semester *t)
{
	json_t *all = semester_own(t, json_array());
	for (size_t i = 0; i < check->n; i++) {
		struct buf text = BUF_EMPTY;
		export_finding_print(&text, &check->finding[i], SIZE_MAX, "\n");
		warning_add(all, "%s", buf_cstr(&text));
		buf_done(&text);
	}
	json_t *notices = semester_own(t, json_array()), *warning;
	for (size_t i = 0; (warning = json_array_get(s->class.warnings, i)); i++)
		json_array_append(warning_is_notice(json_string_value(warning)) ? notices : all, warning);
	json_array_extend(all, notices);
	return all;
}

static bool exports_to_canvas(const struct class_results *r)
{
	for (size_t i = 0; i < r->term->students_n; i++)
		if (student_exported_labs(r, i) && json_get(r->term->student[i].person, "canvas_id"))
			return true;
	return false;
}

static void warn_of_forgiven_lateness(struct semester *t, size_t lab)
{
	struct buf names = BUF_EMPTY;
	for (const struct student *s = t->student; s < t->student + t->students_n; s++) {
		const struct student_lab *in = &s->lab[lab];
		if (in->counted && json_get(in->counted->identity, "late") && lateness_is_forgiven(t, in, 0, 0))
			buf_printf(&names, "%s%s", names.n ? ", " : "", semester_student_label(t, s));
	}
	if (names.n)
		warning_add(t->warnings, "%s: your course forgives the lateness of %s. If Canvas's late policy is on, set "
			"their status to \"None\" there, or they will lose points", t->lab[lab].name, buf_cstr(&names));
	buf_done(&names);
}

static bool has_column(struct grade_session *s, const char *title)
{
	const char *field = arena_printf(&s->class.arena, ROSTER_SCORE "%s", title);
	return s->o.roster && json_get(json_array_get(s->in.roster, 0), field);
}

/* canvas.csv overwrites what Canvas has, so a run that could not compare the two says so. An export without --labs is
 * meant for all assignments. */
static void warn_of_unchecked_import(struct grade_session *s, const struct class_results *r)
{
	static const char *const problem = "this run did not check Canvas for excused students and scores entered by hand, "
		"which importing canvas.csv would overwrite";
	const struct grade_options *o = &s->o;
	struct semester *t = r->term;
	bool is_export = o->roster && json_get(json_array_get(s->in.roster, 0), "canvas_id");
	for (const struct semester_lab *lab = t->lab; lab < t->lab + t->labs_n; lab++) {
		bool has_title = lab->named && o->assignment;
		const char *name = has_title ? o->assignment : grade_own_column(s, lab->name);
		const char *title = name == lab->name && lab->assignment ? lab->assignment->title : NULL;
		const char *labs = has_title ? labs_list(t, semester_named_labs(t)) : lab->name;
		if (lab->named)
			warn_of_forgiven_lateness(t, (size_t)(lab - t->lab));
		if (has_column(s, name) || !(lab->named || (is_export && o->labs_recalled)))
			continue;
		if (is_export)
			warning_add(s->class.warnings, "%s: %s has no column \"%s\". Pass it again with --labs %s "
				"--assignment \"TITLE\", using its title in Canvas", lab->named ? problem :
				"this run did not check an earlier assignment against Canvas", o->roster, title ? title : name, labs);
		else
			warning_add(s->class.warnings, "%s. Use --push, or pass a current export of Canvas's gradebook with "
				"--roster", problem);
	}
}

/* Moodle skips a row whose "Last modified (grade)" is outdated, and every upload changes that time. Without any
 * worksheet, score_tables_write has warned. */
static void warn_of_stale_worksheet(struct grade_session *s, const struct semester *t)
{
	if (s->o.roster && json_get(json_array_get(s->in.roster, 0), "moodle_id"))
		return;
	for (const struct semester_lab *lab = t->lab; lab < t->lab + t->labs_n; lab++)
		if (lab->named && json_get(json_array_get(lab->roster, 0), "moodle_id"))
			warning_add(s->class.warnings, "moodle-worksheet.csv is based on the worksheet of an earlier run, and "
				"Moodle skips every student whose grade has changed since then, even by your last upload. Pass a fresh "
				"worksheet with --roster before you upload it");
}

/* If the students' IDs show their platform, names only its files, and says what to do with them. */
static void show_files(struct grade_session *s, const struct class_results *r)
{
	const char *folder = s->grading.folder, *out = s->o.out;
	bool canvas = exports_to_canvas(r);
	bool moodle = file_exists(path_join(&s->class.arena, folder, "moodle-worksheet.csv"));
	printf("%s/grades.csv, ", out);
	for (size_t i = 0; i < r->imports.n && !canvas && !moodle; i++)
		printf("canvas%s, moodle%s, ", r->imports.path[i], r->imports.path[i]);
	puts("index.html, term.csv, changes.csv");
	if (s->o.parts || s->o.push) /* a shard is merged first, and a push needs no file */
		return;
	if (r->imports.n > 1)
		puts("Import each assignment's own file. canvas.csv and moodle.csv leave out the students who lack one of the "
			"scores, because an empty cell would erase a score on the platform.");
	for (size_t i = 0; canvas && i < r->imports.n; i++)
		printf("%s %s/canvas%s", i ? " and" : "For Canvas, import", out, r->imports.path[i]);
	if (canvas)
		puts(", or send the scores and feedback pages with --push.");
	if (moodle)
		printf("For Moodle, choose \"Upload grading worksheet\" with %s/moodle-worksheet.csv.\n", out);
	if (moodle && file_exists(path_join(&s->class.arena, folder, MOODLE_FEEDBACK)))
		printf("Then choose \"Upload multiple feedback files in a zip\" with %s/" MOODLE_FEEDBACK ".\n", out);
}

static int write_results(struct grade_session *s, struct class_results *r, const struct export_check *check,
	struct err *e)
{
	const char *folder = s->grading.folder, *labs = json_get_string(s->kept, "labs", "");
	if (s->o.labs_recalled && *labs)
		printf("Exporting --labs %s%s.\n", labs, s->o.amendment.undo ? "" : ", as in the last run");
	int similar = class_results_find_similar(r, e);
	if (similar < 0 || score_tables_write(r, s->o.assignment, s->class.warnings, e) != 0 ||
	    semester_table_write(r, e) != 0 || student_pages_write(r, e) != 0)
		return -1;
	moodle_feedback_write(r, folder, s->class.warnings);
	if (!s->o.parts && file_exists(path_join(&s->class.arena, folder, "moodle-worksheet.csv")))
		warn_of_stale_worksheet(s, r->term);
	warnings_remove_repeated(s->class.warnings);
	if (class_page_write(r, page_warnings(s, check, r->term), folder, e) != 0)
		return -1;
	if (similar)
		printf("%d submissions share code with another one; see index.html.\n", similar);
	show_files(s, r);
	return 0;
}

static bool removes_a_score(const json_t *changes)
{
	const json_t *change;
	for (size_t i = 0; (change = json_array_get(changes, i)); i++)
		if (isdigit((unsigned char)*json_text(change, "old")) && !*json_text(change, "new"))
			return true;
	return false;
}

static int report_changes(const struct grade_session *s, struct semester *t, const json_t *changes, struct err *e)
{
	grade_show_changes(score_changes_mark_held(t, changes), s->o.dry_run);
	if (s->o.amendment.undo && json_array_size(changes) && !s->o.dry_run && !s->o.push)
		puts("If you have imported or pushed these scores, send them again.");
	if (removes_a_score(changes) && !s->o.dry_run)
		puts("Where a student now has no score, delete the old one on the platform.");
	for (const struct semester_lab *lab = t->lab; lab < t->lab + t->labs_n && !s->o.dry_run; lab++) {
		bool changed = false;
		for (size_t i = 0; i < json_array_size(changes) && !lab->named; i++)
			changed |= strcmp(json_get_string(json_array_get(changes, i), "lab", ""), lab->name) == 0;
		if (changed)
			printf("To export the new scores of %s: dlab grade --out %s --labs %s\n", lab->name, s->o.out, lab->name);
	}
	return s->o.dry_run ? 0 : score_changes_commit(t, changes, e);
}

/* An undo takes back what a run has read or decided. The course and its rubric are read again in every run. */
static void show_run_number(const struct grade_session *s, const struct export_check *check)
{
	long long number = grade_run_number(&s->ledger);
	if (!number || s->o.dry_run || s->o.parts || s->o.amendment.remove)
		return;
	char *out = command_quote(s->o.out);
	if (!s->read_files && !check->confirmed && !grade_amends(&s->o.amendment))
		printf("This was run %lld. It read no new files, so there is nothing to undo. To take back an edit of "
			"course.txt or grade.json, edit it again.\n", number);
	else
		printf("This was run %lld. To take it back%s: dlab grade --out %s --undo %lld\n", number,
			s->course_changed ? ", except for the changes to the course" : "", out, number);
	fflush(stdout);
	free(out);
}

static int finish_removal(const struct grade_session *s, struct err *e)
{
	json_t *warnings = json_array();
	int rc = student_removal_finish(&s->ledger, json_get(s->amended, "traces"), warnings, e);
	grade_show_warnings(warnings, true);
	json_decref(warnings);
	return rc;
}

/* With submissions or --remove, --yes answers another question, and must not confirm what nobody has seen. */
static int check_export(const struct grade_session *s, struct class_results *r, struct export_check *check,
	struct push_plan *plan, struct err *e)
{
	const struct grade_options *o = &s->o;
	char *out = command_quote(o->out);
	*check = (struct export_check){ .out = arena_printf(&r->arena, "%s", out), .is_shard = o->parts,
		.codes = o->confirm, .title = o->assignment, .is_merge = o->merge };
	free(out);
	if (o->yes && !o->merge && !grade_amends(&o->amendment))
		check->confirm = o->recompute ? CONFIRM_ALL : CONFIRM_DOWNLOAD;
	class_results_check(r, s->class.warnings);
	const char *address = o->push ? o->push : o->times;
	bool reads_canvas = o->push || canvas_times_is_url(o->times);
	if (!reads_canvas || !*o->token || r->term->untested)
		return open_holds_find(check, r, e);
	if (push_plan_read(plan, address, o->token, r, e) != 0)
		return -1;
	char *url = command_quote(address);
	check->push = *plan->error.text && !canvas_times_is_url(o->times) ? NULL : plan; /* the push reports the error */
	check->push_url = o->push ? arena_printf(&r->arena, "%s", url) : NULL;
	free(url);
	return open_holds_find(check, r, e);
}

static int publish(struct grade_session *s, struct semester *t, struct err *e)
{
	struct class_results r;
	struct export_check check = { 0 };
	struct push_plan plan = { 0 };
	int rc = class_results_read(&r, t, s->o.total, e);
	semester_scores_warn(t);
	student_joins_warn(t);
	wrong_download_warn(t);
	if (s->o.box == BOX_DOCKER)
		warning_add(s->class.warnings, "with --box docker the tests run in real time, where a pass proves less: a "
			"wrong node can pass. For the simulator's checks, grade into a new --out without that option");
	if (rc == 0)
		rc = check_export(s, &r, &check, &plan, e);
	if (rc == 0)
		rc = missing_work_report(&r, &check, s->unused_zeros, e);
	if (rc == 0 && !check.push && !s->o.push && !s->o.parts && exports_to_canvas(&r))
		warn_of_unchecked_import(s, &r);
	const json_t *changes = NULL;
	if (rc == 0 && !t->untested && !(changes = score_changes_find(t, e)))
		rc = -1;
	warnings_remove_repeated(s->class.warnings);
	if (rc == 0 && !s->o.dry_run)
		rc = write_results(s, &r, &check, e);
	grade_show_routine(s->hidden_repairs, grade_show_warnings(s->class.warnings, s->o.verbose || s->o.dry_run));
	size_t missing = rc == 0 ? grade_show_problems(&r) : 0;
	if (rc == 0 && !t->untested)
		rc = report_changes(s, t, changes, e);
	if (!s->o.dry_run && output_files_record(&r, rc == 0 ? e : &(struct err){ "" }) != 0)
		rc = -1;
	if (rc == 0 && !s->o.dry_run)
		rc = finish_removal(s, e);
	if (s->o.push && s->o.dry_run)
		printf("This was a dry run: nothing was sent%s.\n",
			check.push ? "" : ", and the scores in Canvas were not compared");
	show_run_number(s, &check);
	size_t unresolved = rc == 0 ? grade_show_findings(&check) : 0;
	if (rc == 0 && s->o.push && !s->o.dry_run)
		rc = push(&s->o, &plan, e);
	if (rc == 0 && missing)
		rc = grade_fail_ungraded(t, s->o.dry_run, e);
	if (rc == 0 && unresolved && !t->untested && !s->o.parts)
		rc = err_set(e, "the export to the platform lacks the students named above");
	push_plan_done(&plan);
	class_results_done(&r);
	return rc;
}

static int show_history(const struct grade_session *s, struct semester *t, struct err *e)
{
	struct class_results r;
	struct export_check check = { .out = "", .codes = (const char *[]){ NULL }, .title = s->o.assignment };
	bool failed = class_results_read(&r, t, s->o.total, e) != 0 || open_holds_find(&check, &r, e) != 0;
	class_results_done(&r);
	if (failed)
		return -1;
	const json_t *lines = student_history(t, s->o.history, e);
	grade_show_lines(lines);
	return lines ? 0 : SEMESTER_BAD_INPUT;
}

static int finish(struct grade_session *s, struct err *e)
{
	if (ledger_settle(&s->ledger, e) != 0)
		return -1;
	if (s->o.list_runs)
		return grade_show_runs(&s->ledger, e);
	struct semester t = new_semester(s);
	int rc = semester_compute(&t, e) != 0 ? -1 : s->o.history ? show_history(s, &t, e) : publish(s, &t, e);
	semester_done(&t);
	return rc;
}

/* --- the gradebook --- */

static int read_course_settings(struct grade_session *s, struct err *e)
{
	struct grade_options *o = &s->o;
	if (o->course_recalled && !o->list_runs)
		printf("Using the course \"%s\" in %s.\n", o->course->title, o->course_folder);
	if (o->course->audience == COURSE_FOR_STUDENTS)
		warning_add(s->class.warnings, "%s is the students' copy of the course, which leaves out hidden tests, "
			"extensions and manual points", o->course_folder);
	if (!o->rubric && file_exists(RUBRIC_FILE) && !path_same_file(".", o->course->folder))
		warning_add(s->class.warnings,
			"ignored ./" RUBRIC_FILE "; a course's rubric is in its folder, or given with --rubric");
	if (!(s->in.rubric = grade_course_rubric(o->course, &o->rubric, e)))
		return -1;
	json_t *trial = json_deep_copy(s->in.rubric);
	int rc = course_extend_rubric(o->course, trial, e);
	json_decref(trial);
	s->rubric = rc == 0 ? grade_course_rubric(o->course, &(const char *){ NULL }, e) : NULL;
	if (!s->rubric || course_extend_rubric(o->course, s->rubric, e) != 0)
		return -1;
	if (o->rubric)
		printf("Using the rubric %s.\n", o->rubric);
	if (s->in.rubric_is_default && grade_late_days_problem(o->course, s->in.rubric))
		warning_add(s->class.warnings, "%s: %s", o->rubric, grade_late_days_problem(o->course, s->in.rubric));
	if (!o->times || canvas_times_is_url(o->times))
		return 0;
	if (!(s->in.times = times_file_read(o->times, s->class.warnings, e)))
		return -1;
	return given_times_check(o->course, s->in.times, e) == 0 ? 0 : err_wrap(e, "%s", o->times);
}

static bool is_scenario_test(const void *scenarios, const char *name)
{
	const struct scenario_set *set = scenarios;
	const struct slice lab = { name, strcspn(name, "/") };
	for (size_t i = 0; name[lab.n] && i < set->n; i++)
		if (slice_is(lab, set->entry[i].lab->id) && strcmp(set->entry[i].test.id, name + lab.n + 1) == 0)
			return true;
	return false;
}

/* ./grade.json is the default, unless the current folder is a student's. */
int grade_read_rubric(struct grade_session *s, struct err *e)
{
	if (s->o.course)
		return read_course_settings(s, e);
	bool students_own = false;
	for (size_t i = 0; i < s->class.n; i++)
		students_own |= path_same_file(s->class.one[i].work.from.path[0], ".");
	if (!s->o.rubric && file_exists(RUBRIC_FILE) && students_own)
		warning_add(s->class.warnings,
			"ignored " RUBRIC_FILE ", which is part of the submission; to use it, pass --rubric");
	else if (!s->o.rubric && file_exists(RUBRIC_FILE))
		s->o.rubric = RUBRIC_FILE;
	if (!s->o.rubric)
		return 0;
	s->rubric = rubric_read(s->o.rubric, is_scenario_test, &s->o.scenarios, e);
	s->in.rubric = json_incref(s->rubric);
	if (s->rubric && !s->o.package)
		printf("Using the rubric %s.\n", s->o.rubric);
	return s->rubric ? 0 : -1;
}

static int open_gradebook(struct grade_session *s, struct err *e)
{
	int old_format = s->o.dry_run ? 0 : gradebook_back_up(s->grading.folder, e);
	s->book = old_format < 0 ? NULL : gradebook_open(s->grading.folder, e);
	if (s->book && old_format)
		printf("The gradebook now has a format that earlier releases cannot read. %s/" GRADEBOOK_BACKUP "%d.db is a "
			"backup of the old grades.db, until you remove a student.\n", s->o.out, old_format);
	s->ledger = (struct ledger){ .book = s->book, .folder = s->grading.folder };
	int migrated = s->book ? ledger_recover(&s->ledger, s->class.warnings, e) : -1;
	if (migrated > 0)
		printf("An older dlab wrote this gradebook, and did not store --roster and --rubric. If you used them, "
			"pass them once more.\n");
	int changed = migrated < 0 ? -1 : course_grading_begin(s->o.course, s->book, s->o.out, e);
	if (changed < 0)
		return -1;
	s->course_changed = changed;
	if (changed && !s->o.list_runs)
		printf("The course has changed since the last run. All scores follow the new version.\n");
	if (changed && s->former_course)
		warning_add(s->class.warnings,
			"--course replaces the different course in %s, for everyone who uses this gradebook",
			s->former_course);
	gradebook_count_by(s->book, s->rubric, s->o.labs);
	const struct semester like = new_semester(s);
	return ledger_set_aside_interrupted(&like, e);
}

static int finish_merge(struct grade_session *s, struct err *e)
{
	const struct semester like = new_semester(s);
	json_t *merged = json_array(), *inputs = json_pack("{s:o}", "merged", merged);
	json_t *conflicts = json_object();
	bool failed = ledger_merge_finish(&like, s->folders, merged, conflicts, e) != 0 ||
		grade_rebuild_cache(&like, e) != 0 || begin_run(s, s->labs, json_incref(inputs), e) != 0 ||
		disputes_store(&s->ledger, conflicts, e) != 0;
	json_decref(conflicts);
	json_decref(inputs);
	return failed ? -1 : store_inputs(s, s->labs, e);
}

static int merge(struct grade_session *s, struct err *e)
{
	s->folders = ledger_merge_import(&s->ledger, s->o.out, s->words.word, s->words.n, s->class.warnings, e);
	int rc = !s->folders || course_grading_begin(s->o.course, s->book, s->o.out, e) < 0 ? -1 :
		atomically(s, finish_merge, e);
	if (rc != 0)
		ledger_merge_abandon(&s->ledger);
	return rc;
}

/* The last run may have been another assistant's, so its --labs chooses only what is exported. */
static int recompute(struct grade_session *s, struct err *e)
{
	struct semester t = new_semester(s);
	int rc = semester_open(&t, e);
	bool ambiguous = rc == 0 && s->o.labs_recalled && t.labs_n > 1 && !s->o.history && !s->o.list_runs;
	const char *option = ambiguous ? semester_inputs_need_labs(&t, &s->in) : NULL;
	json_t *labs = ambiguous && s->in.roster && !s->canvas_facts ? semester_own(&t, json_object()) : s->labs;
	if (option) {
		struct buf names = BUF_EMPTY;
		for (size_t i = 0; i < t.labs_n; i++)
			buf_printf(&names, "%s%s", i ? ", " : "", t.lab[i].name);
		err_set(e, "which assignment is %s for? Add --labs with any of %s", option, buf_cstr(&names));
		buf_done(&names);
		rc = SEMESTER_BAD_INPUT;
	}
	if (ambiguous || s->o.list_runs) { /* it is as stored, or not asked for */
		json_decref(s->in.rubric);
		s->in.rubric = NULL;
	}
	if (rc == 0 && !s->o.list_runs)
		rc = begin_run(s, labs, json_object(), e) == 0 ? store_inputs(s, labs, e) : -1;
	semester_done(&t);
	return rc;
}

/* After an undo, the last run's labs may have no results left. */
static void export_instead(struct grade_session *s, json_t *labs)
{
	const char *lab = json_object_iter_key(json_object_iter(labs));
	json_object_clear(s->labs);
	json_object_update(s->labs, labs);
	json_object_set_new(s->kept, "labs", json_string(lab ? lab : ""));
	json_object_set_new(s->kept, "total", json_false());
	s->o.assignment = json_get_string(json_get(json_get(s->kept, "by_labs"), lab ? lab : ""), "assignment", NULL);
	s->o.total = false;
}

static int amend(struct grade_session *s, struct err *e)
{
	const struct semester like = new_semester(s);
	s->amended = json_object();
	int rc = grade_amend(&s->ledger, &like, &s->o.amendment, s->amended, e);
	if (rc != 0)
		return rc;
	json_t *lines = json_pack("[O*]", json_get(s->amended, "summary"));
	grade_show_lines(lines);
	json_decref(lines);
	if (json_get(s->amended, "labs") && s->o.labs_recalled)
		export_instead(s, json_get(s->amended, "labs"));
	return grade_keep_options(&s->ledger, s->kept, e);
}

static int update_gradebook(struct grade_session *s, struct err *e)
{
	if (s->o.recompute)
		return atomically(s, grade_amends(&s->o.amendment) ? amend : recompute, e);
	return s->o.merge ? merge(s, e) : grade_class(s, e);
}

static int select_zeros(struct grade_session *s, struct err *e)
{
	const struct grade_options *o = &s->o;
	if (!o->adjust || !o->labs_n || !path_same_file(o->adjust, path_join(&s->class.arena, o->out, MISSING_FILE)))
		return 0;
	json_t *last = grade_recall_options(o->out, &s->words);
	s->unused_zeros = json_array();
	bool is_current = missing_work_select(s->in.adjustments, s->labs, json_text(last, "labs"), s->unused_zeros);
	json_decref(last);
	if (is_current)
		return 0;
	char *labs = grade_labs_text(o), *out = command_quote(o->out);
	err_set(e, "a run for another assignment has rewritten %s, so nothing was changed. To list the missing work of "
		"%s again: dlab grade --out %s --labs %s", o->adjust, labs, out, labs);
	free(labs);
	free(out);
	return -1;
}

static int read_inputs(struct grade_session *s, const struct download_options *download, struct err *e)
{
	struct grade_options *o = &s->o;
	s->in = (struct semester_inputs){ .rubric_is_default = !o->rubric, .adjustments_path = o->adjust,
		.team_changes = o->changes_teams ? TEAMS_CONFIRMED : TEAMS_KEPT, .forget = o->forget.s };
	if ((o->roster && grade_read_roster(s, e) != 0) ||
	    (o->adjust && !(s->in.adjustments = adjustments_file_read(o->adjust, s->class.warnings, e))) ||
	    select_zeros(s, e) != 0 ||
	    (!o->merge && !o->recompute && download_read(&s->class, s->words.word, s->words.n, download, e) != 0) ||
	    grade_read_rubric(s, e) != 0)
		return -1;
	s->in.rubric_path = o->rubric;
	return 0;
}

static int grade_into(struct grade_session *s, const char *folder)
{
	const struct grade_options *o = &s->o;
	/* A submission's folders are named after labs, not assignments. */
	const struct lab *labs[GRADE_LABS_MAX + 1] = { 0 };
	for (int i = 0; i < o->labs_n; i++)
		labs[i] = o->course ? course_assignment(o->course, o->labs[i]->id)->lab : o->labs[i];
	const struct download_options download = { .labs = labs, .out = o->out, .scratch = s->desk, .single = o->single };
	struct err e = { "" };
	if (read_inputs(s, &download, &e) != 0)
		return disk_is_full(folder) ? cmd_world(grade_printable(&e)) :
			cmd_usage(&cmd_grade, "%s", grade_printable(&e)->text);
	if (grade_read_canvas(s, &e) != 0)
		return cmd_world(grade_printable(&e));
	s->grading = (struct grading){ .folder = folder, .labs = o->labs, .seeds = o->seeds, .rubric = s->rubric,
		.box = o->box, .image = o->image, .dry_run = o->dry_run, .storm_time_s = o->storm_time_s,
		.starters = path_join(&s->class.arena, s->desk, ".starters") };
	int rc = open_gradebook(s, &e) != 0 || grade_check_class_list(s, &e) != 0 ? -1 : update_gradebook(s, &e);
	bool interviews = rc == 0 && o->interview && !o->dry_run;
	if (interviews)
		interview_prepare(&s->class, &s->grading, s->book);
	if (rc == 0)
		rc = finish(s, &e);
	gradebook_close(s->book);
	if (interviews) { /* last, so that it cannot delay or lose a score */
		printf("Writing the interview sheets, %s/" HIDDEN_FOLDER "/NAME/" INTERVIEW_SHEET ":\n", o->out);
		interview_class(&s->class, &s->grading, o->jobs ? o->jobs : usable_cores());
	}
	json_decref(s->canvas_facts);
	json_decref(s->grading.storms);
	fflush(stdout);
	if (rc == SEMESTER_BAD_INPUT)
		return cmd_usage(&cmd_grade, "%s", grade_printable(&e)->text);
	if (class_grading_interrupted() && !*e.text)
		return EXIT_WORLD;
	if (s->amended && o->amendment.remove && o->dry_run)
		printf("Nothing was removed yet. This cannot be undone; to do it, add --yes.\n");
	return rc == 0 ? EXIT_PASSED : cmd_world(grade_printable(&e));
}

/* Keeps only the logs of tests that could not be run. */
static void clear_desk(const char *desk)
{
	DIR *d = opendir(desk);
	for (const struct dirent *x; d && (x = readdir(d));) {
		char *path = xasprintf("%s/%s", desk, x->d_name);
		if (!word_in(x->d_name, ". ..") && !word_in(path_extension(path), ".log"))
			tree_remove(path, &(struct err){ "" });
		free(path);
	}
	if (d)
		closedir(d);
	rmdir(desk);
}

/* Grading replaces or deletes these. In a folder that was never graded into, they belong to the user. */
static const char *file_in_the_way(struct arena *a, const char *folder)
{
	static const char *const names[] = { "desk", "students", HIDDEN_FOLDER, LEDGER_REPLAYS, "index.html", "grades.csv",
		"canvas.csv", "moodle.csv", "moodle-worksheet.csv", "term.csv", "changes.csv", MISSING_FILE, MOODLE_FEEDBACK,
		"part.sh" };
	if (file_exists(path_join(a, folder, "grades.db")) || file_exists(path_join(a, folder, GRADES_LOCK_FILE)))
		return NULL;
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (file_exists(path_join(a, folder, names[i])))
			return path_join(a, folder, names[i]);
	return NULL;
}

/* Two gradings in one folder would delete each other's working copies, and so fail correct submissions. */
static int grade_exclusively(struct grade_session *s, const char *folder)
{
	s->desk = path_join(&s->class.arena, folder, "desk");
	const char *taken = file_in_the_way(&s->class.arena, folder);
	if (taken)
		return cmd_usage(&cmd_grade, "dlab would overwrite %s; choose another --out", taken);
	struct folder_lock lock;
	struct err e = { "" };
	shared_folder_enter(folder);
	if (folder_lock_take(&lock, folder, s->o.out, &e) != 0) {
		folder_lock_release(&lock);
		return cmd_world(&e);
	}
	shared_folder_claim_scratch(s->desk);
	int status = grade_into(s, folder);
	clear_desk(s->desk);
	if (!file_exists(path_join(&s->class.arena, folder, "grades.db")))
		folder_lock_discard(&lock);
	folder_lock_release(&lock);
	return status;
}

/* A dry run works on a copy of the gradebook, unless that follows another course. */
int grade_session_run(struct grade_session *s, bool continues)
{
	struct err e = { "" };
	const char *tmp = getenv("TMPDIR");
	const char *out = !s->o.dry_run ? s->o.out :
		mkdtemp(path_join(&s->class.arena, tmp && *tmp ? tmp : "/tmp", "dlab-dry-run-XXXXXX"));
	bool existed = out && file_exists(out);
	char *folder = out && folder_make(out, &e) == 0 ? realpath(out, NULL) : NULL;
	if (!folder) {
		err_errno(&e, "cannot create %s", out ? out : "a temporary folder");
		return cmd_world(&e);
	}
	bool copies = s->o.dry_run && (s->o.recompute || continues);
	int status = copies && grade_copy_gradebook(s->o.out, folder, &e) != 0 ? cmd_world(&e) :
		grade_exclusively(s, folder);
	if (s->o.dry_run)
		tree_remove(folder, &e);
	else if (!existed)
		rmdir(folder); /* succeeds only if nothing was written */
	free(folder);
	if (class_grading_interrupted())
		raise(SIGINT); /* so that a shell's loop stops too */
	return status;
}
