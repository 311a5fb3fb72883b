#include "package.h"

#include "base/arena_text.h"
#include "base/buf_take.h"
#include "base/files.h"
#include "grade/score/grade_ledger.h"

enum { TEMPLATE_MAX = 1 << 16 };

static const char *template_path(struct package_program *p, const char *name)
{
	return arena_printf(&p->arena, "%s/docker/grade/%s", p->home, name);
}

/* The templates work as they are: what follows a key, to the end of its line, is an example. `settings` has keys and
 * their values in turn, and ends with NULL. A value that is NULL keeps the example. Returns the text in the program's
 * arena; NULL and an error. */
static const char *fill_in(struct package_program *p, const char *name, const char *const *settings, struct err *e)
{
	const char *text = arena_read(&p->arena, template_path(p, name), TEMPLATE_MAX, e).s;
	for (; text && settings[0]; settings += 2) {
		const char *at = strstr(text, settings[0]);
		if (!at) {
			err_set(e, "%s is damaged, or belongs to another release of dlab", template_path(p, name));
			return nullptr;
		}
		at += strlen(settings[0]);
		if (settings[1])
			text = arena_printf(&p->arena, "%.*s%s%s", (int)(at - text), text, settings[1], at + strcspn(at, "\n"));
	}
	return text;
}

#define FILL_IN(s, name, e, ...) fill_in((s)->program, name, (const char *[]){ __VA_ARGS__, nullptr }, e)

/* A JSON string is also a Python string, and a word for the shell if it has only letters and spaces. */
static const char *quoted(struct arena *a, const char *text)
{
	struct buf literal = {};
	buf_json_string(&literal, slice_of(text));
	return buf_take(a, &literal).s;
}

/* The folder is the lab's name, because two labs can have tests of the same name. */
static const char *scenario_name(struct arena *a, const struct scenario *s)
{
	return arena_printf(a, "scenarios/%s/%s" SCENARIO_EXTENSION, s->lab, s->name);
}

static const char *public_rubric(const struct package_settings *s)
{
	json_t *public = s->rubric ? json_deep_copy(s->rubric) : json_object();
	json_object_del(public, "late"); /* it names students, and every student can read the workflow */
	const char *text = ledger_json_text(&s->program->arena, public);
	json_decref(public);
	return text;
}

/* --- Gradescope: a zip --- */

static int add_script(struct archive_writer *w, const char *name, const char *text, struct err *e)
{
	return text ? archive_add_text(w, name, slice_of(text), true, e) : -1;
}

static int fill_zip(struct archive_writer *w, const struct package_settings *s, struct err *e)
{
	const char *languages = quoted(&w->arena, s->program->languages);
	if (add_script(w, "setup.sh", FILL_IN(s, "setup.sh", e, "\nLANGUAGES=", languages), e) != 0 ||
	    add_script(w, "run_autograder",
		FILL_IN(s, "run_autograder", e, "\nLABS=", s->labs, "\nSEEDS=", s->seeds, "\nSECRET=", s->secret), e) != 0 ||
	    (s->dlab && archive_add_file(w, "dlab_package.deb", s->dlab, e) != 0) ||
	    package_add_dlab(w, "dlab", s->program, !s->program->gradescope_obstacle, e) != 0 ||
	    (s->course && archive_add_tree(w, "course", s->course, e) != 0))
		return -1;
	for (const struct scenario *const *x = s->scenarios; x && *x; x++)
		if (archive_add_text(w, scenario_name(&w->arena, *x), slice_of((*x)->source), false, e) != 0)
			return -1;
	return s->rubric ? add_script(w, "grade.json", ledger_json_text(&w->arena, s->rubric), e) : 0;
}

int package_write_gradescope(const struct package_settings *s, const char *to, struct err *e)
{
	struct archive_writer w;
	return archive_writer_open(&w, to, e) == 0 ? archive_writer_close(&w, fill_zip(&w, s, e), e) : -1;
}

/* --- GitHub Actions: a workflow --- */

/* Quotes the value if YAML could read it as something else. It has no line break. NULL stays NULL. */
static const char *yaml_scalar(struct arena *a, const char *value)
{
	if (!value || (strncmp(value, "http", 4) == 0 && !strchr(value, ' ') && strchr(value, '\0')[-1] != ':'))
		return value;
	char *scalar = arena_zero(a, 2 * strlen(value) + 1);
	for (char *to = scalar; *value; value++) {
		if (*value == '\'')
			*to++ = *value;
		*to++ = *value;
	}
	return arena_printf(a, "'%s'", scalar);
}

/* One line for `printf %b`, in which neither YAML nor GitHub's ${{ }} finds anything to interpret. */
static void add_escaped(struct buf *b, const char *text)
{
	for (const unsigned char *c = (const unsigned char *)text; *c; c++)
		if (*c == '\n')
			buf_str(b, "\\n");
		else if (*c < ' ' || *c > '~' || strchr("\\'$", *c))
			buf_printf(b, "\\0%03o", *c);
		else
			buf_char(b, (char)*c);
}

/* The commands that write the scenario files. */
static void add_scenarios(struct buf *lines, const struct package_settings *s)
{
	static const char indent[] = "\n          ";
	struct arena *a = &s->program->arena;
	for (const struct scenario *const *x = s->scenarios; x && *x; x++) {
		const char *path = path_join(a, "/tmp", scenario_name(a, *x));
		buf_printf(lines, "%smkdir -p %s%sprintf %%b '", indent, path_parent(a, path), indent);
		add_escaped(lines, (*x)->source);
		buf_printf(lines, "' > %s%sset -- \"$@\" --scenario %s", path, indent, path);
	}
}

int package_write_actions(const struct package_settings *s, const char *to, struct err *e)
{
	struct arena *a = &s->program->arena;
	struct buf scenarios = {};
	add_scenarios(&scenarios, s);
	const char *text = FILL_IN(s, s->course ? "course-actions.yml" : "actions.yml", e,
		/* YAML would read an assignment that is named 01 or null as something else. */
		"\n  LABS: ", s->course || !*s->labs ? yaml_scalar(a, s->labs) : s->labs,
		"\n  PACKAGE: ", yaml_scalar(a, s->dlab),
		"\n  LANGUAGES: ", s->program->languages,
		"\n  SEEDS: ", s->seeds,
		"\n  RUBRIC: ", yaml_scalar(a, public_rubric(s)),
		"- name: Grade\n        run: |", buf_cstr(&scenarios));
	buf_done(&scenarios);
	return text ? file_replace(to, slice_of(text), e) : -1;
}

/* --- Classroom 50: a Python script --- */

int package_write_classroom50(const struct package_settings *s, const char *to, struct err *e)
{
	struct arena *a = &s->program->arena;
	const char *text = FILL_IN(s, "autograder.py", e,
		"\nPACKAGE = ", quoted(a, s->dlab),
		"\nLANGUAGES = ", quoted(a, s->program->languages),
		"\nSEEDS = ", quoted(a, s->seeds),
		"\nRUBRIC = ", quoted(a, public_rubric(s)));
	return text ? file_replace(to, slice_of(text), e) : -1;
}

/* --- the students' archive --- */

int package_write_students(struct package_program *p, const char *course, const char *recordings, const char *to,
	struct err *e)
{
	struct archive_writer w;
	if (archive_writer_open(&w, to, e) != 0)
		return -1;
	bool failed =
		archive_add_file(&w, STUDENT_PACKAGE "/README.txt", template_path(p, "students-readme.txt"), e) != 0 ||
		package_add_dlab(&w, STUDENT_PACKAGE, p, true, e) != 0 ||
		archive_add_tree(&w, STUDENT_PACKAGE "/share/dlab/recordings", recordings, e) != 0 ||
		archive_add_tree(&w, STUDENT_PACKAGE "/share/dlab/" COURSE_INSTALLED, course, e) != 0;
	return archive_writer_close(&w, failed, e);
}
