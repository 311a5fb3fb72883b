#include "package.h"

#include <stdlib.h>

#include "base/file_list.h"
#include "base/files.h"
#include "base/workspace.h"

enum { TEMPLATE_MAX = 1 << 16 };

static int template_read(const char *name, struct buf *text, struct err *e)
{
	char *home = dlab_home(e), *path = home ? xasprintf("%s/docker/grade/%s", home, name) : NULL;
	int rc = path ? file_read(path, TEMPLATE_MAX, text, e) : -1;
	free(path);
	free(home);
	return rc;
}

/* The templates work as they are: what stands behind the key, to the end of its line, is an example. */
static void fill_in(struct buf *text, const char *key, const char *value)
{
	struct buf filled = BUF_EMPTY;
	const char *whole = buf_cstr(text), *at = strstr(whole, key) + strlen(key);
	buf_printf(&filled, "%.*s%s%s", (int)(at - whole), whole, value, at + strcspn(at, "\n"));
	buf_done(text);
	*text = filled;
}

/* --- Gradescope: a zip --- */

/* A package from a newer system does not install on Gradescope's image, so setup.sh can build dlab from source.
 * A checkout has the source as folders, and an installation has it as source.tar.gz. */
int package_add_dlab(struct archive_writer *w, const char *name, const char *home, struct err *e)
{
	static const char *const parts[] = { "source.tar.gz", "LICENSE", "Makefile", "core", "labs", "tui", "docker",
		"stages" };
	int rc = 0;
	for (size_t i = 0; i < ARRAY_LEN(parts) && rc == 0; i++)
		rc = archive_add_tree(w, path_join(&w->arena, name, parts[i]), path_join(&w->arena, home, parts[i]), e);
	return rc;
}

/* Frees the text. */
static int add(struct archive_writer *w, const char *name, struct buf *text, struct err *e)
{
	int rc = archive_add_text(w, name, buf_as_slice(text), true, e);
	buf_done(text);
	return rc;
}

static int add_scripts(struct archive_writer *w, const struct package_settings *s, struct err *e)
{
	struct buf script = BUF_EMPTY, setup = BUF_EMPTY;
	if (template_read("run_autograder", &script, e) != 0)
		return -1;
	fill_in(&script, "\nLABS=", s->labs);
	fill_in(&script, "\nSEEDS=", s->seeds);
	fill_in(&script, "\nSECRET=", s->secret);
	if (add(w, "run_autograder", &script, e) != 0 || template_read("setup.sh", &setup, e) != 0)
		return -1;
	return add(w, "setup.sh", &setup, e);
}

/* The folder is the lab's name, because two labs can have tests of the same name. */
static const char *scenario_name(struct arena *a, const struct scenario *s)
{
	return arena_printf(a, "scenarios/%s/%s" SCENARIO_EXTENSION, s->lab, s->name);
}

static int fill_zip(struct archive_writer *w, const char *home, const struct package_settings *s, struct err *e)
{
	struct buf rubric = BUF_EMPTY;
	if (add_scripts(w, s, e) != 0 || (s->dlab && archive_add_file(w, "dlab_package.deb", s->dlab, e) != 0) ||
	    package_add_dlab(w, "dlab", home, e) != 0 || (s->course && archive_add_tree(w, "course", s->course, e) != 0))
		return -1;
	for (const struct scenario *const *x = s->scenarios; x && *x; x++)
		if (archive_add_text(w, scenario_name(&w->arena, *x), slice_of((*x)->source), false, e) != 0)
			return -1;
	if (!s->rubric)
		return 0;
	json_print(&rubric, s->rubric);
	return add(w, "grade.json", &rubric, e);
}

int package_write_gradescope(const struct package_settings *s, const char *to, struct err *e)
{
	struct archive_writer w;
	char *home = dlab_home(e);
	int rc = home ? archive_writer_open(&w, to, e) : -1;
	if (rc == 0)
		rc = archive_writer_close(&w, fill_zip(&w, home, s, e), e);
	free(home);
	return rc;
}

/* --- GitHub Actions: a workflow --- */

/* Quotes the value if YAML could read it as something else. It has no line break. */
static void fill_in_yaml(struct buf *text, const char *key, const char *value)
{
	struct buf scalar = BUF_EMPTY;
	const char *quote = strncmp(value, "http", 4) == 0 && !strchr(value, ' ') && strchr(value, '\0')[-1] != ':' ? "" : "'";
	buf_str(&scalar, quote);
	for (; *value; value++) {
		if (*value == *quote)
			buf_char(&scalar, *quote);
		buf_char(&scalar, *value);
	}
	buf_str(&scalar, quote);
	fill_in(text, key, buf_cstr(&scalar));
	buf_done(&scalar);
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

/* Adds the commands that write the scenario files, before the line that writes the rubric. */
static void add_scenarios(struct buf *text, const struct package_settings *s)
{
	static const char indent[] = "\n          ";
	struct buf lines = BUF_EMPTY;
	struct arena a;
	arena_init(&a);
	for (const struct scenario *const *x = s->scenarios; *x; x++) {
		const char *path = path_join(&a, "/tmp", scenario_name(&a, *x));
		buf_printf(&lines, "%smkdir -p %s%sprintf %%b '", indent, path_parent(&a, path), indent);
		add_escaped(&lines, (*x)->source);
		buf_printf(&lines, "' > %s%sset -- \"$@\" --scenario %s", path, indent, path);
	}
	fill_in(text, "- name: Grade\n        run: |", buf_cstr(&lines));
	arena_done(&a);
	buf_done(&lines);
}

static void print_public_rubric(struct buf *b, const struct package_settings *s)
{
	json_t *public = s->rubric ? json_deep_copy(s->rubric) : json_object();
	json_object_del(public, "late"); /* it names students, and every student can read the workflow */
	json_print(b, public);
	json_decref(public);
}

int package_write_actions(const struct package_settings *s, const char *to, struct err *e)
{
	struct buf text = BUF_EMPTY;
	int rc = template_read(s->course ? "course-actions.yml" : "actions.yml", &text, e);
	if (rc == 0) {
		struct buf rubric = BUF_EMPTY;
		print_public_rubric(&rubric, s);
		/* YAML would read an assignment that is named 01 or null as something else. */
		(s->course || !*s->labs ? fill_in_yaml : fill_in)(&text, "\n  LABS: ", s->labs);
		fill_in(&text, "\n  SEEDS: ", s->seeds);
		fill_in_yaml(&text, "\n  RUBRIC: ", buf_cstr(&rubric));
		if (s->dlab)
			fill_in_yaml(&text, "\n  PACKAGE: ", s->dlab);
		if (s->scenarios)
			add_scenarios(&text, s);
		buf_done(&rubric);
		rc = file_replace(to, buf_as_slice(&text), e);
	}
	buf_done(&text);
	return rc;
}

/* --- Classroom 50: a Python script --- */

/* A JSON string is also a Python string. */
static void fill_in_python(struct buf *text, const char *key, const char *value)
{
	struct buf literal = BUF_EMPTY;
	buf_json_string(&literal, slice_of(value));
	fill_in(text, key, buf_cstr(&literal));
	buf_done(&literal);
}

int package_write_classroom50(const struct package_settings *s, const char *to, struct err *e)
{
	struct buf text = BUF_EMPTY, rubric = BUF_EMPTY;
	int rc = template_read("autograder.py", &text, e);
	if (rc == 0) {
		print_public_rubric(&rubric, s);
		if (s->dlab)
			fill_in_python(&text, "\nPACKAGE = ", s->dlab);
		fill_in_python(&text, "\nSEEDS = ", s->seeds);
		fill_in_python(&text, "\nRUBRIC = ", buf_cstr(&rubric));
		rc = file_replace(to, buf_as_slice(&text), e);
	}
	buf_done(&rubric);
	buf_done(&text);
	return rc;
}

static const struct {
	const char *kind, *file;
	int (*write)(const struct package_settings *s, const char *to, struct err *);
} kinds[] = {
	{ "gradescope", "autograder.zip", package_write_gradescope },
	{ "actions", "dlab.yml", package_write_actions },
};

int package_find(const char *kind)
{
	int i = ARRAY_LEN(kinds) - 1;
	while (i >= 0 && strcmp(kinds[i].kind, kind) != 0)
		i--;
	return i;
}

char *package_write(int kind, const struct package_settings *s, const char *folder, struct err *e)
{
	char *to = xasprintf("%s/%s", folder, kinds[kind].file);
	struct package_secret secret;
	struct package_settings settings = *s;
	settings.secret = secret.hex;
	if (folder_make(folder, e) == 0 && package_secret_get(folder, &secret, e) == 0 &&
	    kinds[kind].write(&settings, to, e) == 0 &&
	    (kinds[kind].write != package_write_gradescope || package_secret_keep(folder, &secret, e) == 0))
		return to;
	free(to);
	return NULL;
}
