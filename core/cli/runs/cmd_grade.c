/* cmd_grade.c - `dlab grade`: the submissions of a class. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/random.h>
#include <unistd.h>

#include "attempts.h"
#include "box.h"
#include "class_page.h"
#include "cmd.h"
#include "cmd_grade_course.h"
#include "cmd_grade_output.h"
#include "course_grading.h"
#include "docker_image.h"
#include "download.h"
#include "files.h"
#include "forms.h"
#include "identity.h"
#include "lateness.h"
#include "package.h"
#include "parts.h"
#include "push.h"
#include "roster.h"
#include "rubric.h"
#include "scenario_grading.h"
#include "scenario_trial.h"
#include "score_tables.h"
#include "starter_kit.h"
#include "storm_count.h"
#include "stranger.h"
#include "times_file.h"
#include "workspace_course.h"

extern const struct command cmd_grade;

enum { LABS_MAX = 64, JOBS_MAX = 64, REGRADE_MAX = 1000, SEEDS_MAX = 100000, PARTS_MAX = 1000 };

#define RUBRIC "grade.json"
#define TOKEN "CANVAS_TOKEN"

struct options {
	const struct lab *labs[LABS_MAX + 1];
	int labs_n;
	int named_n; /* of the labs, those that --labs names; the others have only scenarios */
	struct buf lab_names; /* of all --labs options, resolved once it is known whether there is a course */
	struct course *course; /* owned; or NULL */
	const char *course_folder, *times;
	struct scenario_set scenarios;
	int64_t seed, seeds, jobs;
	int64_t storm_time_s;
	int64_t storms; /* 0: as the rubric or the lab says */
	int part, parts; /* this part of all submissions; 0: all */
	int64_t slurm;   /* so many parts are given to Slurm; 0: none */
	bool merge, dry_run, single;
	enum grade_box box;
	const char *image, *out, *rubric, *push, *roster, *assignment;
	const char *regrade[REGRADE_MAX]; /* names of submissions */
	size_t regrade_n;
	int package;     /* of package.h; -1: none, people are graded */
	const char *token; /* nobody who is graded finds it in the environment */
};

/* --- what was asked --- */

static int take_labs(struct options *o, const char *value)
{
	char *list = xstrdup(value), *save;
	int rc = 0;
	for (char *id = strtok_r(list, ",", &save); id && rc == 0; id = strtok_r(NULL, ",", &save)) {
		const struct lab *lab = cmd_need_lab(&cmd_grade, id);
		int at = 0;
		while (at < o->labs_n && o->labs[at] != lab)
			at++;
		if (lab && at == o->labs_n && at < LABS_MAX)
			o->labs[o->labs_n++] = lab;
		rc = lab ? 0 : EXIT_USAGE;
	}
	free(list);
	return rc;
}

static int take_scenario(struct options *o, const char *value)
{
	struct err e = { "" };
	return scenario_set_add(&o->scenarios, value, &e) == 0 ? 0 : cmd_usage(&cmd_grade, "%s", e.text);
}

static void add_scenarios_to_labs(struct options *o)
{
	o->named_n = o->labs_n;
	for (size_t i = 0; i < o->scenarios.n; i++)
		take_labs(o, o->scenarios.entry[i].lab->id);
	for (int i = 0; i < o->labs_n; i++)
		o->labs[i] = scenario_set_lab(&o->scenarios, o->labs[i], i < o->named_n);
}

static int resolve_labs(struct options *o)
{
	if (!o->course_folder)
		return take_labs(o, buf_cstr(&o->lab_names));
	if (o->scenarios.n)
		return cmd_usage(&cmd_grade, "with --course, name scenario tests in its `test:` or `hidden:` lines, not with "
			"--scenario");
	if (o->package >= 0)
		return cmd_usage(&cmd_grade, "`dlab course package %s` makes a course's autograders", o->course_folder);
	struct err e = { "" };
	o->course = course_load_source(o->course_folder, &e);
	o->labs_n = o->course ? grade_choose_assignments(o->course, buf_cstr(&o->lab_names), o->assignment, o->labs, &e) : -1;
	return o->labs_n > 0 ? 0 : cmd_usage(&cmd_grade, "%s", e.text);
}

static int take_part(struct options *o, const char *value)
{
	int used = 0;
	bool whole = sscanf(value, "%d/%d%n", &o->part, &o->parts, &used) == 2 && !value[used];
	if (whole && o->part >= 1 && o->part <= o->parts)
		return 0;
	return cmd_usage(&cmd_grade, "--shard takes a shard number and the number of shards, such as 2/8, not \"%s\"", value);
}

static const char *const box_names[] = { [BOX_NONE] = "none", [BOX_OWN] = "auto", [BOX_DOCKER] = "docker",
	[BOX_USER] = "auto" };

static int take_box(struct options *o, const char *value)
{
	for (size_t i = 0; i < ARRAY_LEN(box_names); i++)
		if (strcmp(box_names[i], value) == 0) {
			o->box = (enum grade_box)i;
			return 0;
		}
	return cmd_usage(&cmd_grade, "--box must be auto, docker or none, not \"%s\"", value);
}

static int take_package(struct options *o, const char *value)
{
	o->package = package_find(value);
	return o->package >= 0 ? 0 : cmd_usage(&cmd_grade, "--package must be gradescope or actions, not \"%s\"", value);
}

/* Unlike cmd_number, this reads all 19 digits of a drawn seed. */
static int take_seed(struct options *o, const char *value)
{
	o->seed = strtoll(value, NULL, 10);
	if (*value && !value[strspn(value, "0123456789")] && o->seed <= INT64_MAX / 2)
		return 0;
	return cmd_usage(&cmd_grade, "--seed takes an integer from 0 to %lld, not \"%s\"", (long long)(INT64_MAX / 2), value);
}

static int take_regrade(struct options *o, const char *value)
{
	if (o->regrade_n == REGRADE_MAX)
		return cmd_usage(&cmd_grade, "--regrade takes at most %d names; to regrade a class, use a new --out", REGRADE_MAX);
	o->regrade[o->regrade_n++] = value;
	return 0;
}

static int take_option(void *ctx, const struct cmd_option *option, const char *value)
{
	struct options *o = ctx;
	if (strcmp(option->name, "package") == 0)
		return take_package(o, value);
	if (strcmp(option->name, "shard") == 0)
		return take_part(o, value);
	if (strcmp(option->name, "regrade") == 0)
		return take_regrade(o, value);
	o->merge |= strcmp(option->name, "merge") == 0;
	o->dry_run |= strcmp(option->name, "dry-run") == 0;
	o->single |= strcmp(option->name, "single") == 0;
	if (strcmp(option->name, "labs") == 0)
		buf_printf(&o->lab_names, "%s,", value);
	if (strcmp(option->name, "scenario") == 0)
		return take_scenario(o, value);
	if (strcmp(option->name, "seeds") == 0)
		return cmd_number(&cmd_grade, option->name, value, 1, SEEDS_MAX, &o->seeds);
	if (strcmp(option->name, "storms") == 0)
		return cmd_number(&cmd_grade, option->name, value, 1, RUBRIC_STORMS_MAX, &o->storms);
	if (strcmp(option->name, "storm-time") == 0)
		return cmd_number(&cmd_grade, option->name, value, 1, DAY_S, &o->storm_time_s);
	if (strcmp(option->name, "seed") == 0)
		return take_seed(o, value);
	if (strcmp(option->name, "slurm") == 0)
		return cmd_number(&cmd_grade, option->name, value, 1, PARTS_MAX, &o->slurm);
	if (strcmp(option->name, "jobs") == 0)
		return cmd_number(&cmd_grade, option->name, value, 1, JOBS_MAX, &o->jobs);
	if (strcmp(option->name, "box") == 0)
		return take_box(o, value);
	if (strcmp(option->name, "image") == 0)
		o->image = value;
	else if (strcmp(option->name, "out") == 0)
		o->out = value;
	else if (strcmp(option->name, "rubric") == 0)
		o->rubric = value;
	else if (strcmp(option->name, "push") == 0)
		o->push = value;
	else if (strcmp(option->name, "roster") == 0)
		o->roster = value;
	else if (strcmp(option->name, "assignment") == 0)
		o->assignment = value;
	else if (strcmp(option->name, "course") == 0)
		o->course_folder = value;
	else if (strcmp(option->name, "times") == 0)
		o->times = value;
	return 0;
}

/* A value that was pasted, or read from a file, often ends in a line break. */
static const char *trimmed(struct arena *a, const char *text)
{
	static const char space[] = " \t\r\n";
	struct slice rest = slice_of(text + strspn(text, space));
	while (rest.n && strchr(space, rest.s[rest.n - 1]))
		rest.n--;
	return arena_copy(a, rest).s;
}

/* As --labs takes them; owned. */
static char *labs_text(const struct options *o)
{
	struct buf labs = BUF_EMPTY;
	for (int i = 0; i < o->named_n; i++)
		buf_printf(&labs, "%s%s", i ? "," : "", o->labs[i]->id);
	char *text = xstrdup(buf_cstr(&labs));
	buf_done(&labs);
	return text;
}

/* --- the seed: drawn once, and kept until somebody who is to have the same grades asks for it --- */

static int draw_seed(struct gradebook *book, struct grading *g, int64_t asked, struct err *e)
{
	uint64_t drawn = 0;
	if (asked < 0 && getrandom(&drawn, sizeof drawn, 0) != sizeof drawn)
		return err_errno(e, "cannot generate a random seed");
	struct buf text = BUF_EMPTY;
	buf_printf(&text, "%llu", (unsigned long long)(asked < 0 ? drawn >> 2 : (uint64_t)asked)); /* as --seed takes it */
	int rc = gradebook_keep(book, "seed", &text, e);
	g->seed = strtoull(buf_cstr(&text), NULL, 10);
	text.n = 0;
	buf_printf(&text, "%lld", (long long)g->seeds);
	if (rc == 0)
		rc = gradebook_keep(book, "seeds", &text, e);
	g->seeds = strtoll(buf_cstr(&text), NULL, 10);
	buf_done(&text);
	return rc;
}

/* --- a class --- */

struct session {
	struct options o;
	struct cmd_words words;
	struct class class;
	struct grading grading;
	struct gradebook *book;               /* owned */
	json_t *rubric, *roster, *identities; /* owned */
	json_t *times;                        /* owned; times_file.h */
	const char *desk;                     /* scratch files */
};

static int64_t usable_cores(void)
{
	cpu_set_t set;
	return sched_getaffinity(0, sizeof set, &set) == 0 ? CPU_COUNT(&set) : sysconf(_SC_NPROCESSORS_ONLN);
}

static int grade_here(struct session *s, struct err *e)
{
	struct grading g = s->grading;
	struct references references = { 0 };
	struct grade_progress p = grade_progress_start(s->book, s->identities, s->o.dry_run);
	arena_init(&references.arena);
	g.references = &references;
	g.files = (struct student_files){ .write = forms_student, .replace_replays = forms_replace_replays };
	g.starters = path_join(&s->class.arena, s->desk, ".starters");
	int rc = starter_kit_make(g.starters, s->o.course ? s->o.course->folder : NULL, e);
	if (rc == 0)
		rc = look_learn(s->book, g.starters, &references, e);
	if (rc == 0 && !references.n && s->class.n > 1)
		warning_add(s->class.warnings, "this installation has no reference solutions, so copies of them go unnoticed");
	fflush(stdout);
	if (rc == 0)
		rc = class_grade(&s->class, &g, s->o.jobs ? s->o.jobs : usable_cores(), grade_progress_update, &p, e);
	grade_progress_clear(&p);
	arena_done(&references.arena);
	return rc;
}

/* Each part is graded as `dlab grade --shard` does it. */
static int grade_by_slurm(struct session *s, struct err *e)
{
	const struct options *o = &s->o;
	struct arena *a = &s->class.arena;
	char *labs = labs_text(o);
	int cpus = o->jobs ? (int)o->jobs : 1;
	const char *const settings[][2] = { { "--labs", labs }, { "--box", box_names[o->box] }, { "--image", o->image },
		{ "--seed", arena_printf(a, "%llu", (unsigned long long)s->grading.seed) },
		{ "--seeds", arena_printf(a, "%lld", (long long)s->grading.seeds) }, { "--jobs", arena_printf(a, "%d", cpus) },
		{ "--storms", o->storms ? arena_printf(a, "%lld", (long long)o->storms) : NULL },
		{ "--storm-time", o->storm_time_s ? arena_printf(a, "%lld", (long long)o->storm_time_s) : NULL },
		{ "--rubric", o->rubric }, { "--roster", o->roster }, { "--course", o->course_folder },
		{ "--times", o->times } };
	size_t room = 2 * (ARRAY_LEN(settings) + o->regrade_n + o->scenarios.n) + (size_t)s->words.n + 3;
	const char **argv = arena_zero(a, room * sizeof *argv), **at = argv;
	*at++ = "grade";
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
	struct grade_progress p = grade_progress_start(s->book, s->identities, false);
	for (size_t i = 0; i < s->class.n && rc == 0; i++)
		grade_show_submission(&p, s->class.one[i].work.who);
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
	if (box_check(e) == 0) {
		box_use_path();
		return 0;
	}
	if (g->dry_run)
		return 0;
	if (stranger_check(g->folder, &why) != 0)
		return geteuid() == 0 ? err_set(e, "the sandbox is unavailable, and %s", why.text) : -1;
	printf("The sandbox is unavailable, so each node runs as a separate user. This isolation is weaker.\n");
	g->box = BOX_USER;
	return 0;
}

/* A shard matches names against the whole class, so that all shards agree. */
static int match_names(struct session *s, struct err *e)
{
	s->identities = gradebook_identities(s->book, e);
	if (!s->identities)
		return -1;
	for (void *i = json_object_iter(s->identities); i && !s->o.merge; i = json_object_iter_next(s->identities, i))
		json_object_set_new(json_object_iter_value(i), "earlier", json_true());
	json_t *found = json_deep_copy(s->class.identities);
	json_object_update(s->identities, found);
	json_decref(found);
	if (s->roster)
		identities_apply_roster(s->identities, s->roster, s->class.warnings);
	attempts_warn(s->identities, s->class.warnings);
	if (s->o.course) {
		const struct lateness_inputs in = { s->o.course, s->o.labs, s->identities, s->times, s->o.merge };
		return lateness_resolve(&in, s->book, s->rubric, s->class.warnings, e);
	}
	identities_resolve_late(s->identities, s->rubric, s->class.warnings);
	return 0;
}

static int forget_results(struct session *s, struct err *e)
{
	for (size_t i = 0; i < s->o.regrade_n; i++)
		for (const struct lab *const *lab = s->o.labs; *lab; lab++)
			if (gradebook_restart(s->book, s->o.regrade[i], (*lab)->id, "", e) != 0)
				return -1;
	return 0;
}

static int grade_class(struct session *s, struct err *e)
{
	const struct options *o = &s->o;
	struct grading *g = &s->grading;
	int part = o->parts ? o->part : 1, parts = o->parts ? o->parts : 1;
	bool here = !o->slurm || o->dry_run;
	if ((here && choose_box(g, e) != 0) || (o->course && grade_check_secrecy(o->course, g, e) != 0) ||
	    grade_restrict_labs(o->course, e) != 0 ||
	    storm_count_begin(g, s->book, o->storms, e) != 0 ||
	    draw_seed(s->book, g, o->seed, e) != 0 || scenario_grading_begin(g, s->book, e) != 0 ||
	    class_register(&s->class, part, parts, o->labs, s->book, e) != 0 || forget_results(s, e) != 0 ||
	    match_names(s, e) != 0)
		return -1;
	if (g->seeds != o->seeds)
		printf("Continuing with --seeds %lld, as in the first run. To change it, use a new --out.\n", (long long)g->seeds);
	storm_count_explain(g, o->storms);
	if (o->seed >= 0 && g->seed != (uint64_t)o->seed)
		warning_add(s->class.warnings, "--seed is ignored, because %s already has a seed; use a new --out", o->out);
	printf("Found %zu submission%s%s%s.\n", s->class.n, s->class.n == 1 ? "" : "s", s->class.platform ? " from " : "",
		s->class.platform ? s->class.platform : "");
	class_keep_part(&s->class, part, parts);
	return here ? grade_here(s, e) : grade_by_slurm(s, e);
}

/* --- results --- */

static int push(const struct options *o, const struct class_results *r, struct err *e)
{
	struct push_report report = { .rejected = json_array() };
	int rc = push_scores(o->push, o->token, r, &report, e);
	size_t lost = json_array_size(report.rejected);
	if (rc == 0 || report.sent)
		printf("%zu score%s sent to %s\n", report.sent, report.sent == 1 ? "" : "s", o->push);
	if (report.lowered)
		printf("Canvas's late policy deducted points from %zu of them.\n", report.lowered);
	grade_show_warnings(report.rejected);
	json_decref(report.rejected);
	return rc == 0 && lost ? err_set(e, "Canvas did not confirm %zu of %zu scores", lost, lost + report.sent) : rc;
}

static int write_results(struct session *s, const struct class_results *r, struct err *e)
{
	const char *folder = s->grading.folder;
	json_t *similar = look_similar(s->book, e);
	int rc = similar ? score_tables_write(r, folder, s->o.assignment, s->roster != NULL, s->class.warnings, e) : -1;
	for (size_t i = 0; i < r->n && rc == 0; i++)
		rc = forms_student(s->book, folder, r->student[i].who, e);
	if (rc == 0)
		rc = class_page_write(r, s->book, similar, s->class.warnings, folder, e);
	if (rc == 0 && json_object_size(similar))
		printf("%zu submissions share code with another one; see index.html.\n", json_object_size(similar));
	if (rc == 0)
		printf("%s/grades.csv, canvas.csv, moodle.csv, %sindex.html\n", s->o.out,
			file_exists(path_join(&s->class.arena, folder, "moodle-worksheet.csv")) ? "moodle-worksheet.csv, " : "");
	json_decref(similar);
	return rc;
}

static int publish(struct session *s, struct err *e)
{
	struct class_results r;
	if (s->o.course && course_grading_mark_stale(s->book, s->class.warnings, e) != 0)
		return -1;
	int rc = class_results_read(&r, s->book, s->identities, s->o.labs, e);
	if (rc == 0)
		class_results_check(&r, s->class.warnings);
	if (rc == 0 && !s->o.dry_run)
		rc = write_results(s, &r, e);
	grade_show_warnings(s->class.warnings);
	size_t missing = rc == 0 ? grade_show_problems(&r, s->o.merge ? s->identities : s->class.identities) : 0;
	if (rc == 0 && s->o.push && !s->o.dry_run)
		rc = push(&s->o, &r, e);
	if (rc == 0 && missing)
		rc = err_set(e, "%zu of %zu submissions %s", missing, r.n, s->o.dry_run ? "cannot be graded" :
			"could not be graded, and the tables omit them. Fix the causes and run the same command again");
	class_results_done(&r);
	return rc;
}

/* --- the command --- */

static int read_course_settings(struct session *s, struct err *e)
{
	struct options *o = &s->o;
	printf("Using the course \"%s\" in %s.\n", o->course->title, o->course_folder);
	if (o->course->audience == COURSE_FOR_STUDENTS)
		warning_add(s->class.warnings, "%s is the students' copy of the course, without hidden tests and extensions",
			o->course_folder);
	if (!o->rubric && file_exists(RUBRIC) && !path_same_file(".", o->course->folder))
		warning_add(s->class.warnings, "ignored ./" RUBRIC "; a course's rubric is in its folder, or given with --rubric");
	s->rubric = grade_course_rubric(o->course, &o->rubric, e);
	if (!s->rubric || course_extend_rubric(o->course, s->rubric, e) != 0)
		return -1;
	if (o->rubric)
		printf("Using the rubric %s.\n", o->rubric);
	if (o->times && !(s->times = times_file_read(o->times, s->class.warnings, e)))
		return -1;
	return lateness_check_times(o->course, s->times, e) == 0 ? 0 : err_wrap(e, "%s", o->times);
}

/* ./grade.json is the default, unless the current folder is a student's. */
static int read_rubric(struct session *s, struct err *e)
{
	if (s->o.course)
		return read_course_settings(s, e);
	bool students_own = false;
	for (size_t i = 0; i < s->class.n; i++)
		students_own |= path_same_file(s->class.one[i].work.from.path[0], ".");
	if (!s->o.rubric && file_exists(RUBRIC) && students_own)
		warning_add(s->class.warnings, "ignored " RUBRIC ", which is part of the submission; to use it, pass --rubric");
	else if (!s->o.rubric && file_exists(RUBRIC))
		s->o.rubric = RUBRIC;
	if (!s->o.rubric)
		return 0;
	s->rubric = rubric_read(s->o.rubric, e);
	if (s->rubric && s->o.package < 0)
		printf("Using the rubric %s.\n", s->o.rubric);
	return s->rubric ? 0 : -1;
}

static int open_gradebook(struct session *s, struct err *e)
{
	s->book = gradebook_open(s->grading.folder, e);
	int changed = s->book ? course_grading_begin(s->o.course, s->book, s->o.out, e) : -1;
	if (changed < 0)
		return -1;
	if (changed)
		printf("The course has changed since the last run. All scores follow the new version.\n");
	gradebook_count_by(s->book, s->rubric);
	return 0;
}

static int merge(struct session *s, struct err *e)
{
	if (parts_merge(s->book, s->grading.folder, s->words.word, s->words.n, e) != 0 ||
	    course_grading_begin(s->o.course, s->book, s->o.out, e) < 0)
		return -1;
	return match_names(s, e);
}

static int grade_into(struct session *s, const char *folder)
{
	const struct options *o = &s->o;
	const struct lab *labs[LABS_MAX + 1] = { 0 }; /* a submission's folders are named after labs, not assignments */
	for (int i = 0; i < o->labs_n; i++)
		labs[i] = o->course ? course_assignment(o->course, o->labs[i]->id)->lab : o->labs[i];
	const struct download_options download = { .labs = labs, .out = o->out, .scratch = s->desk, .single = o->single };
	struct err e = { "" };
	if ((o->roster && !(s->roster = roster_read(o->roster, s->class.warnings, &e))) ||
	    (!o->merge && download_read(&s->class, s->words.word, s->words.n, &download, &e) != 0) || read_rubric(s, &e) != 0)
		return disk_is_full(folder) ? cmd_world(grade_printable(&e)) : cmd_usage(&cmd_grade, "%s", grade_printable(&e)->text);
	for (size_t i = 0; i < o->regrade_n; i++)
		if (!json_get(s->class.identities, o->regrade[i]))
			return cmd_usage(&cmd_grade, "--regrade: no submission is named \"%s\"; --dry-run lists the names", o->regrade[i]);
	s->grading = (struct grading){ .folder = folder, .labs = o->labs, .seeds = o->seeds, .rubric = s->rubric,
		.box = o->box, .image = o->image, .dry_run = o->dry_run, .storm_time_s = o->storm_time_s };
	int rc = open_gradebook(s, &e) != 0 ? -1 : o->merge ? merge(s, &e) : grade_class(s, &e);
	if (rc == 0)
		rc = publish(s, &e);
	gradebook_close(s->book);
	json_decref(s->grading.storms);
	fflush(stdout);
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

/* Two gradings in one folder would delete each other's working copies, and so fail correct submissions. */
static int grade_exclusively(struct session *s, const char *folder)
{
	s->desk = path_join(&s->class.arena, folder, "desk");
	if (folder_is_empty(s->desk, &(struct err){ "" }) != 1 &&
	    !file_exists(path_join(&s->class.arena, folder, "grades.db")))
		return cmd_usage(&cmd_grade, "dlab would overwrite %s with scratch files; choose another --out", s->desk);
	int lock = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (flock(lock, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
		fprintf(stderr, "Waiting for another dlab grade to finish in %s.\n", s->o.out);
		flock(lock, LOCK_EX);
	}
	int status = grade_into(s, folder);
	clear_desk(s->desk);
	close(lock);
	return status;
}

static int grade(struct session *s)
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
	int status = grade_exclusively(s, folder);
	if (s->o.dry_run)
		tree_remove(folder, &e);
	else if (!existed)
		rmdir(folder); /* succeeds only if nothing was written */
	free(folder);
	return status;
}

static int package(struct session *s)
{
	struct err e = { "" };
	if (s->words.n > 1 || (s->words.n == 0 && s->o.package == package_find("actions")))
		return cmd_usage(&cmd_grade, "--package takes one argument, the .deb that `make deb` builds: its URL for actions, "
			"or optionally its file for gradescope");
	if (read_rubric(s, &e) != 0)
		return cmd_usage(&cmd_grade, "%s", e.text);
	if (s->o.storms) { /* a package has no option for it */
		s->rubric = s->rubric ? s->rubric : json_object();
		json_object_set_new(s->rubric, "storms", json_integer(s->o.storms));
	}
	const char *deb = s->words.n ? s->words.word[0] : NULL;
	if (deb && s->o.package == package_find("actions")) {
		deb = trimmed(&s->class.arena, deb);
		if (!*deb || strpbrk(deb, "\t\r\n"))
			return cmd_usage(&cmd_grade, "--package actions needs the URL of the .deb on one line");
	}
	char *labs = labs_text(&s->o);
	const struct scenario *scenarios[SCENARIO_TESTS_MAX + 1] = { 0 };
	for (size_t i = 0; i < s->o.scenarios.n; i++)
		scenarios[i] = s->o.scenarios.entry[i].scenario;
	const struct package_settings settings = { .labs = labs, .dlab = deb, .scenarios = scenarios,
		.rubric = s->rubric, .seeds = arena_printf(&s->class.arena, "%lld", (long long)s->o.seeds) };
	char *path = package_write(s->o.package, &settings, s->o.out, &e);
	int status = path ? EXIT_PASSED : cmd_world(&e);
	if (path)
		printf("%s\n", path);
	free(labs);
	free(path);
	return status;
}

static int check_push(const struct options *o)
{
	struct err e = { "" };
	if (push_check_url(o->push, &e) != 0)
		return cmd_usage(&cmd_grade, "--push: %s", e.text);
	if (!push_url_has_scheme(o->push))
		fprintf(stderr, "dlab grade: --push: the URL does not start with https://, so the token is sent unencrypted\n");
	if (!*o->token && !o->dry_run)
		return cmd_usage(&cmd_grade, "--push needs a Canvas access token in the environment variable " TOKEN);
	if (push_check_token(o->token, &e) != 0)
		return cmd_usage(&cmd_grade, TOKEN ": %s", e.text);
	return o->labs_n ? 0 : cmd_usage(&cmd_grade, "--push needs the labs whose total it sends, such as --labs raft");
}

static int check_options(const struct options *o)
{
	if (o->push && check_push(o) != 0)
		return EXIT_USAGE;
	if (o->dry_run && (o->merge || o->package >= 0))
		return cmd_usage(&cmd_grade, "--dry-run cannot be combined with --merge or --package");
	if (o->regrade_n && (o->merge || o->package >= 0))
		return cmd_usage(&cmd_grade, "--regrade cannot be combined with --merge or --package");
	if (o->times && !o->course)
		return cmd_usage(&cmd_grade, "--times needs --course, which has the due dates; a rubric takes days in \"late\"");
	if (o->merge)
		return 0;
	if (o->parts && o->slurm)
		return cmd_usage(&cmd_grade, "--slurm creates its own shards, so it cannot be combined with --shard");
	if (o->parts && o->seed < 0)
		return cmd_usage(&cmd_grade, "--shard needs --seed, so that all shards run the same tests");
	if (o->labs_n == 0)
		return cmd_usage(&cmd_grade, "name the labs to grade, such as --labs raft or --labs echo,broadcast");
	if (o->image && o->box != BOX_DOCKER)
		return cmd_usage(&cmd_grade, "--image requires --box docker");
	struct err e = { "" };
	int rc = scenario_trial(&o->scenarios, &e);
	for (int i = 0; o->course && i < o->labs_n && rc == 0; i++)
		rc = grade_try_scenarios(course_assignment(o->course, o->labs[i]->id), &e);
	return rc == 0 ? 0 : cmd_usage(&cmd_grade, "%s", e.text);
}

static int run(int argc, char **argv)
{
	struct session s = { .o = { .seed = -1, .seeds = 3, .box = BOX_OWN, .out = "grades", .package = -1 } };
	int rc = cmd_parse(&cmd_grade, argc, argv, &s.words, take_option, &s.o);
	if (rc == 0)
		rc = resolve_labs(&s.o);
	buf_done(&s.o.lab_names);
	if (rc != 0) {
		scenario_set_done(&s.o.scenarios);
		course_free(s.o.course);
		return rc < 0 ? EXIT_PASSED : rc;
	}
	add_scenarios_to_labs(&s.o);
	class_init(&s.class);
	s.o.token = trimmed(&s.class.arena, getenv(TOKEN) ? getenv(TOKEN) : "");
	s.o.push = s.o.push ? trimmed(&s.class.arena, s.o.push) : NULL;
	unsetenv(TOKEN);
	rc = check_options(&s.o);
	if (rc == 0)
		rc = s.o.package >= 0 ? package(&s) : grade(&s);
	json_decref(s.rubric);
	json_decref(s.roster);
	json_decref(s.identities);
	json_decref(s.times);
	course_free(s.o.course);
	class_done(&s.class);
	scenario_set_done(&s.o.scenarios);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "labs", .letter = 'l', .value = "LAB,...", .choices = "@labs",
	  .help = "the labs to grade; with --course, its assignments" },
	{ .name = "course", .value = "DIR", .choices = "@folders",
	  .help = "take the assignments, tests, points and due dates from this course folder" },
	{ .name = "times", .value = "FILE", .choices = "@files",
	  .help = "with --course, times of submission or days late (CSV), where the download has none" },
	{ .name = "scenario", .value = "FILE", .choices = "@files",
	  .help = "also grade with this test of your own (see `dlab guide scenarios`); can be repeated" },
	{ .name = "out", .letter = 'o', .value = "DIR", .choices = "@folders", .help = "the output folder (default grades)" },
	{ .name = "dry-run", .help = "list the students, their commands and all repairs, without running any test" },
	{ .name = "single", .help = "treat each argument as one submission, never as a class" },
	{ .name = "regrade", .value = "NAME", .help = "test this submission again, even if it is unchanged (repeatable)" },
	{ .name = "roster", .value = "FILE", .choices = "@files",
	  .help = "read student IDs from the platform's gradebook, roster or grading worksheet (CSV)" },
	{ .name = "rubric", .value = "FILE", .choices = "@files",
	  .help = "weights of labs and tests, and late deductions (default grade.json, if it exists)" },
	{ .name = "assignment", .value = "NAME",
	  .help = "in canvas.csv and moodle.csv, write the total in one column with this name" },
	{ .name = "push", .value = "URL",
	  .help = "send each total to the Canvas assignment " PUSH_URL_FORM ", using the token in $CANVAS_TOKEN" },
	{ .name = "seeds", .letter = 'n', .value = "N",
	  .help = "runs per directed test, all of which must pass (default 3)" },
	{ .name = "storms", .value = "N",
	  .help = "runs per randomized fault test (default: the rubric's number, or else 500)" },
	{ .name = "storm-time", .value = "SECONDS",
	  .help = "for autograders: run storms last, and beyond the first 50 only until a submission has taken this long" },
	{ .name = "seed", .letter = 's', .value = "N",
	  .help = "derive the tests' seeds from N (default: a random number, stored in grades.db)" },
	{ .name = "jobs", .letter = 'j', .value = "N",
	  .help = "submissions to grade in parallel (default: one per core, or one per Slurm job)" },
	{ .name = "box", .value = "KIND", .choices = "auto docker none",
	  .help = "how to isolate submissions: auto (the sandbox; default), docker (containers, in real time) or none" },
	{ .name = "image", .value = "IMAGE",
	  .help = "with --box docker, the image to build and run in (default: Debian with Python)" },
	{ .name = "slurm", .value = "N", .help = "grade in N Slurm jobs, wait for them, and merge the results" },
	{ .name = "shard", .value = "I/N", .help = "grade only shard I of N; give each shard its own --out" },
	{ .name = "merge", .help = "merge the output folders given as arguments into DIR" },
	{ .name = "package", .value = "KIND", .choices = PACKAGE_KINDS,
	  .help = "instead of grading, write a Gradescope autograder (gradescope) or a GitHub workflow (actions). "
		"The argument is dlab's .deb: a URL for actions, or an optional file for gradescope" },
	{ 0 },
};

const struct command cmd_grade = {
	.name = "grade",
	.arguments = "SUBMISSION... --labs LAB,... [OPTIONS]",
	.summary = "Grade the submissions of a class",
	.help = "Give a bulk download from Canvas, Moodle, Gradescope or GitHub Classroom, or a\n"
		"folder with one entry per student. Each submission is built and tested in a\n"
		"sandbox, with the same seeds. DIR gets CSV files to import, a class page, and a\n"
		"page for each student. An unreadable submission is listed, and gets no score.\n"
		"Run the same command again to continue, or to grade changed submissions.\n"
		"See `dlab guide grading`.\n"
		"Exit status: 0 all graded, 2 usage error, 3 some were not graded or not pushed.",
	.completes = "@files",
	.options = options,
	.run = run,
};
