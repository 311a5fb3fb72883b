/* cmd_grade.c - `dlab grade`: the submissions of a class. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "authoring/course_checks.h"
#include "authoring/package_manifest.h"
#include "base/files.h"
#include "base/language_table.h"
#include "grade/intake/people/identity.h"
#include "grade/publish/package/package.h"
#include "cmd_grade.h"

/* A value that was pasted, or read from a file, often ends in a line break. */
static const char *trimmed(struct arena *a, const char *text)
{
	static const char space[] = " \t\r\n";
	struct slice rest = slice_of(text + strspn(text, space));
	while (rest.n && strchr(space, rest.s[rest.n - 1]))
		rest.n--;
	return arena_copy(a, rest).s;
}

const char *grade_package_languages(struct arena *a, const char *value, struct err *e)
{
	char *rest = arena_printf(a, "%s", value ? value : "c,go,javascript,java,rust");
	const char *list = "python"; /* the autograders' scripts need it */
	while (rest) {
		const char *name = strsep(&rest, ",");
		const struct language *language = language_find(name);
		if (!language) {
			err_set(e, "--languages takes names such as c,go, and there is no language \"%s\"", name);
			return nullptr;
		}
		if (!word_in(language->folder, list))
			list = arena_printf(a, "%s %s", list, language->folder);
	}
	return list;
}

static int write_zip(struct package_settings settings, const char *out, const char *to, struct err *e)
{
	struct arena *a = &settings.program->arena;
	if (!settings.dlab && settings.program->gradescope_obstacle)
		return err_set(e, "this dlab would not run on Gradescope, because it %s. As the argument, pass "
			PACKAGE_ARCHIVE_ADVICE, settings.program->gradescope_obstacle);
	if (folder_make(out, e) != 0 || !(settings.secret = package_secret_get(a, out, e)) ||
	    package_write_gradescope(&settings, to, e) != 0)
		return -1;
	if (settings.program->lacks_installer)
		fputs(PACKAGE_INSTALLER_WARNING, stderr);
	return package_secret_keep(a, out, settings.secret, e);
}

static int write_package(struct grade_session *s, const struct package_settings *settings)
{
	struct err e = { "" };
	bool is_zip = s->o.package == PACKAGE_GRADESCOPE;
	struct arena *a = &s->class.arena;
	const char *out = s->o.out, *name = is_zip ? "autograder.zip" : "dlab.yml";
	const char *draft = arena_printf(a, "%s/.new-%s", out, name);
	if (is_zip ? write_zip(*settings, out, draft, &e) != 0 :
	    folder_make(out, &e) != 0 || package_write_actions(settings, draft, &e) != 0)
		return cmd_world(&e);
	struct buf warning = {};
	int rc = package_put(a, draft, out, name, &warning, &e);
	fputs(buf_cstr(&warning), stderr);
	buf_done(&warning);
	if (rc != 0)
		return cmd_world(&e);
	missing_tests_of_package(s->o.labs);
	printf("%s\n", path_join(a, out, name));
	return EXIT_PASSED;
}

static bool is_debian_package(const char *path)
{
	static const char magic[] = "!<arch>\ndebian-binary";
	char start[sizeof magic] = "";
	FILE *file = fopen(path, "re");
	bool matches = file && fread(start, sizeof magic - 1, 1, file) == 1 && strcmp(start, magic) == 0;
	if (file)
		fclose(file);
	return matches;
}

static int package(struct grade_session *s)
{
	struct err e = { "" };
	if (s->words.n > 1 || (s->words.n == 0 && s->o.package == PACKAGE_ACTIONS))
		return cmd_usage(&cmd_grade, "--package takes one argument: for actions, the URL of the .deb that `make deb` "
			"builds; for gradescope, optionally that file or dlab's archive");
	const char *languages = grade_package_languages(&s->class.arena, s->o.languages, &e);
	if (!languages || grade_read_rubric(s, &e) != 0)
		return cmd_usage(&cmd_grade, "%s", e.text);
	if (s->o.storms) { /* a package has no option for it */
		s->rubric = s->rubric ? s->rubric : json_object();
		json_object_set_new(s->rubric, "storms", json_integer(s->o.storms));
	}
	const char *deb = s->words.n ? s->words.word[0] : NULL;
	if (deb && s->o.package == PACKAGE_ACTIONS) {
		deb = trimmed(&s->class.arena, deb);
		if (!*deb || strpbrk(deb, "\t\r\n"))
			return cmd_usage(&cmd_grade, "--package actions needs the URL of the .deb on one line");
	}
	bool is_file = deb && s->o.package == PACKAGE_GRADESCOPE, is_archive = is_file && path_is_archive(deb);
	if (is_file && !is_archive && !is_debian_package(deb))
		return cmd_usage(&cmd_grade, "%s is not a readable .deb or archive of dlab", deb);
	char *labs = grade_labs_text(&s->o);
	const struct scenario *scenarios[SCENARIO_TESTS_MAX + 1] = { 0 };
	for (size_t i = 0; i < s->o.scenarios.n; i++)
		scenarios[i] = s->o.scenarios.entry[i].scenario;
	struct package_program program;
	const struct package_settings settings = { .program = &program, .labs = labs, .dlab = is_archive ? NULL : deb,
		.scenarios = scenarios, .rubric = s->rubric,
		.seeds = arena_printf(&s->class.arena, "%lld", (long long)s->o.seeds) };
	int status = package_program_open(&program, is_archive ? deb : NULL, languages, s->o.out, &e) == 0 ?
		write_package(s, &settings) : cmd_usage(&cmd_grade, "%s", e.text);
	package_program_close(&program);
	free(labs);
	return status;
}

/* --- options that the output folder keeps --- */

static void recall_course_and_labs(struct grade_session *s)
{
	struct grade_options *o = &s->o;
	struct arena *a = &s->class.arena;
	s->kept = o->package ? json_object() :
		grade_recall_options(o->out, o->merge ? &(struct cmd_words){ 0 } : &s->words);
	o->recompute = !s->words.n && !o->merge && !o->package && file_exists(path_join(a, o->out, "grades.db"));
	o->total = (o->merge || o->recompute) && strchr(buf_cstr(&o->lab_names), ',') != strrchr(buf_cstr(&o->lab_names), ',');
	o->dry_run |= o->history || o->list_runs || (o->amendment.remove && !o->yes);
	if (o->recompute && !o->lab_names.n && !o->push) {
		buf_str(&o->lab_names, json_get_string(s->kept, "labs", ""));
		o->total = json_is_true(json_get(s->kept, "total"));
		o->labs_recalled = true;
	}
	const char *folder = json_get_string(s->kept, "course", NULL);
	if (!o->course_folder && folder && !o->scenarios.n && grade_course_may_have(folder, buf_cstr(&o->lab_names))) {
		o->course_folder = arena_printf(a, "%s", folder);
		o->course_recalled = true;
	}
}

/* Completes the options from those of earlier runs, and updates these. Returns whether there were such runs, with the
 * same course. */
static bool exchange_options(struct grade_session *s)
{
	struct grade_options *o = &s->o;
	const char *course = o->course ? o->course->folder : "";
	bool continues = json_object_size(s->kept) && strcmp(json_get_string(s->kept, "course", ""), course) == 0;
	char *labs = grade_labs_text(o);
	if (!continues && file_exists(json_get_string(s->kept, "course", "")))
		s->former_course = arena_printf(&s->class.arena, "%s", json_get_string(s->kept, "course", ""));
	if (!json_get(s->kept, "by_labs"))
		json_object_set_new(s->kept, "by_labs", json_object());
	if (!json_get(json_get(s->kept, "by_labs"), labs))
		json_object_set_new(json_get(s->kept, "by_labs"), labs, json_object());
	json_t *own = json_get(json_get(s->kept, "by_labs"), labs);
	if (o->forget.n && word_in("assignment", buf_cstr(&o->forget)))
		json_object_del(own, "assignment");
	person_set(own, "assignment", o->assignment);
	person_set(own, "image", o->image);
	if (o->box_given)
		json_object_set_new(own, "docker", json_boolean(o->box == BOX_DOCKER));
	o->assignment = json_get_string(own, "assignment", o->assignment);
	o->box = json_is_true(json_get(own, "docker")) ? BOX_DOCKER : o->box;
	o->image = o->box == BOX_DOCKER ? json_get_string(own, "image", NULL) : o->image;
	o->total = o->course && (o->total || !o->labs_n); /* without --labs, a merge exports the whole term */
	person_set(s->kept, "course", course);
	json_object_set_new(s->kept, "labs", json_string(labs));
	json_object_set_new(s->kept, "total", json_boolean(o->total));
	free(labs);
	return continues;
}

static int check_access(struct grade_session *s)
{
	struct err e = { "" };
	const char *paths[] = { s->o.out, path_join(&s->class.arena, s->o.out, "grades.db") };
	for (size_t i = 0; i < ARRAY_LEN(paths) && !s->o.dry_run && !s->o.package; i++)
		if (access(paths[i], W_OK) != 0 && errno == EACCES && file_exists(paths[i])) {
			err_set(&e, "you may not write to %s. Its owner can share it: see `dlab guide gradebook`", paths[i]);
			return cmd_world(&e);
		}
	return 0;
}

/* --labs names a lab in place of an assignment of the gradebook's course. */
static int refuse_lab(struct grade_session *s, const char *folder)
{
	struct err e = { "" };
	const struct lab *labs[GRADE_LABS_MAX + 1] = { 0 };
	struct course *c = course_read(folder, &e);
	if (c)
		(void)grade_choose_assignments(c, buf_cstr(&s->o.lab_names), NULL, labs, &e);
	course_free(c);
	err_wrap(&e, "%s has results that follow a course", s->o.out);
	return cmd_world(&e);
}

static int run_with_options(struct grade_session *s)
{
	if (check_access(s) != 0)
		return EXIT_WORLD;
	recall_course_and_labs(s);
	if (!s->words.n && !s->o.recompute &&
	    (s->o.history || s->o.adjust || s->o.list_runs || grade_amends(&s->o.amendment)))
		return cmd_usage(&cmd_grade, "there is no gradebook in %s; name its folder with --out", s->o.out);
	const char *course = json_get_string(s->kept, "course", NULL);
	if (!s->o.course_folder && course && !file_exists(course) && (s->o.recompute || !s->o.dry_run))
		return cmd_usage(&cmd_grade, "%s follows the course in %s, which is gone; give its folder with --course", s->o.out,
			course);
	if (!s->o.course_folder && course && file_exists(course) && !s->o.scenarios.n)
		return refuse_lab(s, course);
	int rc = grade_resolve_labs(&s->o);
	if (rc != 0)
		return rc;
	grade_add_scenario_labs(&s->o);
	s->labs = json_object();
	for (int i = 0; i < s->o.labs_n; i++)
		json_object_set_new(s->labs, s->o.labs[i]->id, json_true());
	bool continues = exchange_options(s);
	const char *token = getenv(GRADE_TOKEN);
	s->o.token = trimmed(&s->class.arena, token ? token : "");
	s->o.push = s->o.push ? trimmed(&s->class.arena, s->o.push) : NULL;
	unsetenv(GRADE_TOKEN);
	rc = grade_check_options(&s->o);
	return rc != 0 ? rc : s->o.package ? package(s) : grade_session_run(s, continues);
}

static int run(int argc, char **argv)
{
	struct grade_session s = { .o = { .seed = -1, .seeds = 3, .box = BOX_OWN, .out = "grades" } };
	int rc = cmd_parse(&cmd_grade, argc, argv, &s.words, grade_take_option, &s.o);
	class_init(&s.class);
	if (rc == 0)
		rc = run_with_options(&s);
	json_t *owned[] = { s.rubric, s.interim_rubric, s.identities, s.labs, s.kept, s.in.roster, s.in.rubric, s.in.times,
		s.in.times_file, s.in.adjustments, s.folders, s.amended, s.unused_zeros };
	for (size_t i = 0; i < ARRAY_LEN(owned); i++)
		json_decref(owned[i]);
	buf_done(&s.o.lab_names);
	buf_done(&s.o.forget);
	buf_done(&s.o.read);
	course_free(s.o.course);
	class_done(&s.class);
	scenario_set_done(&s.o.scenarios);
	return rc < 0 ? EXIT_PASSED : rc;
}

const struct command cmd_grade = {
	.name = "grade",
	.arguments = "SUBMISSION... --labs LAB,... [OPTIONS]",
	.summary = "Grade the submissions of a class",
	.help = "A first grading needs at most five options:\n"
		"  dlab grade download.zip --course ds --labs hw1 --roster class.csv --out term\n"
		"Add --dry-run to see what dlab finds, before it runs any test.\n\n"
		"Give a bulk download from Canvas, Moodle, Gradescope or GitHub Classroom, or a\n"
		"folder with one entry per student. Each submission is built and tested in a\n"
		"sandbox, with the same seeds. DIR gets CSV files to import, a class page, and a\n"
		"page for each student. A doubtful score is held back, and dlab says how to repair it.\n"
		"Run the same command again to continue, or to grade changed submissions.\n"
		"DIR keeps every attempt. Without submissions, dlab recomputes the scores in it.\n"
		"See `dlab guide grading` and `dlab guide gradebook`.\n"
		"Exit status: 0 all graded, 2 usage error, 3 some scores are missing, held back or\n"
		"not pushed, or a merge has conflicts.",
	.completes = "@files",
	.options = grade_option_table,
	.run = run,
};
