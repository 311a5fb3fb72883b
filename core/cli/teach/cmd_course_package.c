
#include <stdlib.h>

#include "authoring/course_checks.h"
#include "authoring/package_manifest.h"
#include "base/files.h"
#include "course/course_copy.h"
#include "course/workspace_course.h"
#include "grade/publish/package/package.h"
#include "grade/score/assignments.h"
#include "learner/catalogue/lab_search.h"
#include "cmd_course.h"
#include "cmd_grade.h"

enum { SEEDS_MAX = 100000 };

const struct cmd_option course_package_options[] = {
	{ .name = "out", .letter = 'o', .value = "DIR", .choices = "@folders",
	  OPTION_TEXT(struct course_package_options, out), .help = "package: the output folder (default packages)" },
	{ .name = "url", .value = "URL", OPTION_TEXT(struct course_package_options, url),
	  .help = "package: where GitHub and Classroom 50 download the students' package" },
	{ .name = "rubric", .value = "FILE", .choices = "@files", OPTION_TEXT(struct course_package_options, rubric),
	  .help = "package: the rubric (default: the course's grade.json, if it exists)" },
	{ .name = "seeds", .value = "N", OPTION_TEXT(struct course_package_options, seeds),
	  .help = "package: the autograders' runs per directed test (default 3)" },
	{ .name = "languages", .value = "LANG,...", OPTION_TEXT(struct course_package_options, languages),
	  .help = "package: the languages that the autograders install (default: all six)" },
	{ .name = "archive", .value = "FILE", .choices = "@files", OPTION_TEXT(struct course_package_options, archive),
	  .help = "package: take the program from this archive of dlab, instead of using this one" },
	{ 0 },
};

struct packaging {
	struct course *course; /* owned; its arena holds the paths */
	json_t *rubric;        /* owned */
	const char *url, *seeds;
	const char *out, *scratch;
	struct package_program program;
	const char *secret;
	struct file_list written; /* relative to `out` */
	struct buf obsolete;      /* owned; the report on files of earlier packages */
};

static const char *below(const struct packaging *p, const char *folder, const char *name)
{
	return path_join(&p->course->arena, folder, name);
}

/* Everything is first written to the scratch folder, so a failure leaves the previous packages as they were. */
static int write_for_students(struct packaging *p, struct err *e)
{
	const char *copy = below(p, p->scratch, "course"), *recordings = below(p, p->scratch, "recordings");
	if (course_copy_write(p->course, COURSE_FOR_STUDENTS, copy, e) != 0 ||
	    own_labs_package(p->course, copy, p->scratch, e) != 0 ||
		lab_search_restrict((const char *[]){ NULL }, e) != 0 ||
	    demo_recordings_make(p->course, p->program.home, recordings, p->scratch, e) != 0)
		return -1;
	return package_write_students(&p->program, copy, recordings,
		below(p, p->scratch, "students/" STUDENT_PACKAGE ".tar.gz"), e);
}

static int write_autograders(struct packaging *p, struct err *e)
{
	struct arena *arena = &p->course->arena;
	const char *copy = below(p, p->scratch, "graders");
	int rc = course_copy_write(p->course, COURSE_FOR_GRADERS, copy, e);
	for (size_t i = 0; i < p->course->n && rc == 0; i++) {
		const char *name = p->course->assignments[i].name;
		struct package_settings s = { .program = &p->program, .labs = name, .rubric = p->rubric, .seeds = p->seeds,
			.course = copy, .secret = p->secret };
		if (!p->program.gradescope_obstacle)
			rc = package_write_gradescope(&s, arena_printf(arena, "%s/gradescope/%s.zip", p->scratch, name), e);
		s.dlab = p->url;
		if (rc == 0 && !p->program.github_obstacle)
			rc = package_write_actions(&s, arena_printf(arena, "%s/students/%s.yml", p->scratch, name), e);
	}
	if (rc != 0 || p->program.github_obstacle)
		return rc;
	const struct package_settings all = { .program = &p->program, .dlab = p->url, .rubric = p->rubric,
		.seeds = p->seeds };
	return package_write_classroom50(&all, below(p, p->scratch, "students/autograder.py"), e);
}

static int move_files(struct packaging *p, const char *name, struct err *e)
{
	const char *from = below(p, p->scratch, name), *to = below(p, p->out, name);
	struct file_list files = file_list_entries(&p->course->arena, from);
	if (folder_make(to, e) != 0)
		return -1;
	for (size_t i = 0; i < files.n; i++) {
		const char *file = below(p, name, files.path[i]);
		if (package_put(&p->course->arena, below(p, from, files.path[i]), p->out, file, &p->obsolete, e) != 0)
			return -1;
		file_list_add(&p->course->arena, &p->written, file);
	}
	return 0;
}

static int write_packages(struct packaging *p, struct err *e)
{
	setenv(NO_COURSE_VARIABLE, "1", 1); /* for the demos, as the output folder may be in a workspace */
	if (folder_make(p->out, e) != 0 || !(p->secret = package_secret_get(&p->course->arena, p->out, e)))
		return -1;
	char *made = mkdtemp(path_join(&p->course->arena, p->out, ".package-XXXXXX"));
	char *scratch = made ? realpath(made, NULL) : NULL;
	if (!scratch)
		return err_errno(e, "cannot write in %s", p->out);
	p->scratch = scratch;
	bool done = folder_make(below(p, scratch, "students"), e) == 0 &&
		folder_make(below(p, scratch, "gradescope"), e) == 0 && write_autograders(p, e) == 0 &&
		write_for_students(p, e) == 0 && package_secret_keep(&p->course->arena, p->out, p->secret, e) == 0 &&
		move_files(p, "students", e) == 0 && move_files(p, "gradescope", e) == 0;
	tree_remove(scratch, &(struct err){ "" });
	free(scratch);
	return done ? package_manifest_update(&p->course->arena, p->out, &p->written, &p->obsolete, e) : -1;
}

static void print_files(const struct packaging *p, const char *folder, const char *extension)
{
	for (size_t i = 0; i < p->course->n; i++)
		printf("  %s/%s/%s%s\n", p->out, folder, p->course->assignments[i].name, extension);
}

/* Gradescope has the older system, so a program that runs there also runs on GitHub. */
static void print_result(const struct packaging *p)
{
	const struct package_program *program = &p->program;
	printf("For students:\n  %s/students/" STUDENT_PACKAGE ".tar.gz\n", p->out);
	if (program->github_obstacle) {
		printf("There are no autograders for GitHub and Classroom 50, because this dlab %s.\n",
			program->github_obstacle);
	} else {
		print_files(p, "students", ".yml");
		printf("For Classroom 50%s:\n  %s/students/autograder.py\n", p->url ? "" : ", which needs --url", p->out);
	}
	if (program->gradescope_obstacle) {
		printf("There are no autograders for Gradescope, because this dlab %s.\n"
			"To get all autograders, use --archive to pass " PACKAGE_ARCHIVE_ADVICE ".\n",
			program->gradescope_obstacle);
	} else {
		printf("For Gradescope only, as they contain the hidden tests and extensions:\n");
		print_files(p, "gradescope", ".zip");
	}
	if (!p->url && !program->github_obstacle)
		printf("The GitHub workflows take the package's URL from the repository variable DLAB_PACKAGE, "
			"or from --url.\n");
	if (program->lacks_installer && !program->github_obstacle)
		printf(PACKAGE_INSTALLER_WARNING);
}

static int try_own_lab(const struct course *c, const struct assignment *a, struct err *e)
{
	for (const struct test *t = NULL; (t = own_lab_next_test(c, a, t));)
		if (own_lab_try_test(a->lab, t, e) < 0)
			return -1;
	return 0;
}

/* Finds now what would otherwise stop the autograder for each student. */
static int check_course(struct packaging *p, const char *rubric, struct err *e)
{
	if (p->course->audience == COURSE_FOR_STUDENTS)
		return err_set(e, "%s is a students' copy; give the original course", p->course->folder);
	p->rubric = grade_course_rubric(p->course, &rubric, e);
	json_t *extended = json_deep_copy(p->rubric);
	int rc = extended ? course_extend_rubric(p->course, extended, e) : -1;
	json_decref(extended);
	for (size_t i = 0; i < p->course->n && rc == 0; i++)
		rc = try_own_lab(p->course, &p->course->assignments[i], e);
	for (size_t i = 0; i < p->course->n && rc == 0; i++)
		rc = grade_try_scenarios(&p->course->assignments[i], e);
	if (rc == 0 && rubric)
		printf("Using the rubric %s.\n", rubric);
	course_weigh(p->course, p->rubric);
	return rc;
}

int cmd_course_package(const struct command *command, const char *folder, const struct course_package_options *o)
{
	struct err e = { "" };
	int64_t seeds = 3;
	if (o->seeds && cmd_number(command, "seeds", o->seeds, 1, SEEDS_MAX, &seeds) != 0)
		return EXIT_USAGE;
	if (o->out && !*o->out)
		return cmd_usage(command, "--out takes a folder");
	if (o->url && (!strstr(o->url, "://") || strpbrk(o->url, " \t\r\n")))
		return cmd_usage(command, "--url takes the address where students can download " STUDENT_PACKAGE ".tar.gz");
	struct packaging p = { .course = course_load_source(folder, &e), .url = o->url,
		.out = o->out ? o->out : "packages" };
	if (!p.course)
		return cmd_usage(command, "%s", e.text);
	const char *languages = grade_package_languages(&p.course->arena, o->languages, &e);
	bool is_valid = languages && package_program_open(&p.program, o->archive, languages, p.out, &e) == 0 &&
		check_course(&p, o->rubric, &e) == 0;
	int status = is_valid ? EXIT_PASSED : cmd_usage(command, "%s", e.text);
	if (status == EXIT_PASSED) {
		p.seeds = arena_printf(&p.course->arena, "%lld", (long long)seeds);
		missing_tests_of_course_package(p.course);
		printf("Packing %zu assignment%s, and recording the demos.\n", p.course->n, p.course->n == 1 ? "" : "s");
		fflush(stdout);
		status = write_packages(&p, &e) == 0 ? EXIT_PASSED : cmd_world(&e);
	}
	if (status == EXIT_PASSED)
		print_result(&p);
	fputs(buf_cstr(&p.obsolete), stdout);
	buf_done(&p.obsolete);
	package_program_close(&p.program);
	json_decref(p.rubric);
	course_free(p.course);
	return status;
}
