#include "package.h"

#include <stdlib.h>
#include <unistd.h>

#include "archives.h"
#include "file_list.h"
#include "files.h"
#include "workspace.h"

enum { TEMPLATE_MAX = 1 << 16, DLAB_MAX = 1 << 28 };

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

struct zip {
	struct archives lib;
	struct archive *archive;
};

/* Frees the text. */
static int add(const struct zip *z, const char *name, struct buf *text, struct err *e)
{
	const struct archives *lib = &z->lib;
	struct archive_entry *entry = lib->archive_entry_new();
	lib->archive_entry_set_pathname(entry, name);
	lib->archive_entry_set_filetype(entry, AE_IFREG);
	lib->archive_entry_set_perm(entry, 0755);
	lib->archive_entry_set_size(entry, (la_int64_t)text->n);
	bool whole = lib->archive_write_header(z->archive, entry) == ARCHIVE_OK &&
		lib->archive_write_data(z->archive, text->s, text->n) == (la_ssize_t)text->n;
	lib->archive_entry_free(entry);
	buf_done(text);
	return whole ? 0 : err_set(e, "cannot add %s to the archive: %s", name, lib->archive_error_string(z->archive));
}

static int add_file(const struct zip *z, const char *name, const char *path, struct err *e)
{
	struct buf text = BUF_EMPTY;
	int rc = file_read(path, DLAB_MAX, &text, e) == 0 ? add(z, name, &text, e) : -1;
	buf_done(&text);
	return rc;
}

/* A package from a newer system does not install on Gradescope's image, so setup.sh can build dlab from source.
 * A checkout has the source as folders, and an installation has it as source.tar.gz. */
static int add_source(const struct zip *z, struct arena *a, const char *home, struct err *e)
{
	static const char *const parts[] = { "source.tar.gz", "Makefile", "core", "labs", "tui", "docker", "stages" };
	int rc = 0;
	for (size_t i = 0; i < ARRAY_LEN(parts) && rc == 0; i++) {
		const char *path = path_join(a, home, parts[i]), *name = path_join(a, "dlab", parts[i]);
		struct file_list files = file_list_tree(a, path);
		if (file_exists(path) && !file_is_folder(path))
			rc = add_file(z, name, path, e);
		for (size_t k = 0; k < files.n && rc == 0; k++)
			if (!path_through(files.path[k], "__pycache__"))
				rc = add_file(z, path_join(a, name, files.path[k]), path_join(a, path, files.path[k]), e);
	}
	return rc;
}

static int fill_zip(const struct zip *z, struct arena *a, const char *home, const struct package_settings *s,
	struct err *e)
{
	struct buf script = BUF_EMPTY, rubric = BUF_EMPTY;
	if (template_read("run_autograder", &script, e) != 0)
		return -1;
	fill_in(&script, "\nLABS=", s->labs);
	fill_in(&script, "\nSEEDS=", s->seeds);
	if (add(z, "run_autograder", &script, e) != 0 ||
	    add_file(z, "setup.sh", path_join(a, home, "docker/grade/setup.sh"), e) != 0 ||
	    (s->dlab && add_file(z, "dlab_package.deb", s->dlab, e) != 0) || add_source(z, a, home, e) != 0)
		return -1;
	if (!s->rubric)
		return 0;
	json_print(&rubric, s->rubric);
	return add(z, "grade.json", &rubric, e);
}

static int write_gradescope(const struct package_settings *s, const char *to, struct err *e)
{
	struct zip z;
	struct arena a;
	char *home = archives_load(&z.lib, e) == 0 ? dlab_home(e) : NULL;
	if (!home)
		return -1;
	arena_init(&a);
	z.archive = z.lib.archive_write_new();
	z.lib.archive_write_set_format_zip(z.archive);
	bool opened = z.lib.archive_write_open_filename(z.archive, to) == ARCHIVE_OK;
	int rc = opened ? fill_zip(&z, &a, home, s, e) : -1;
	if (!opened || (rc == 0 && z.lib.archive_write_close(z.archive) != ARCHIVE_OK))
		rc = err_set(e, "cannot write %s: %s", to, z.lib.archive_error_string(z.archive));
	z.lib.archive_write_free(z.archive);
	if (rc != 0 && opened)
		unlink(to);
	arena_done(&a);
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

static int write_actions(const struct package_settings *s, const char *to, struct err *e)
{
	struct buf text = BUF_EMPTY;
	int rc = template_read("actions.yml", &text, e);
	if (rc == 0) {
		struct buf rubric = BUF_EMPTY;
		json_t *public = s->rubric ? json_deep_copy(s->rubric) : json_object();
		json_object_del(public, "late"); /* it names students, and every student can read the workflow */
		json_print(&rubric, public);
		fill_in(&text, "\n  LABS: ", s->labs);
		fill_in(&text, "\n  SEEDS: ", s->seeds);
		fill_in_yaml(&text, "\n  RUBRIC: ", buf_cstr(&rubric));
		fill_in_yaml(&text, "\n  PACKAGE: ", s->dlab);
		json_decref(public);
		buf_done(&rubric);
		rc = file_replace(to, buf_as_slice(&text), e);
	}
	buf_done(&text);
	return rc;
}

static const struct {
	const char *kind, *file;
	int (*write)(const struct package_settings *s, const char *to, struct err *);
} kinds[] = {
	{ "gradescope", "autograder.zip", write_gradescope },
	{ "actions", "dlab.yml", write_actions },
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
	if (folder_make(folder, e) == 0 && kinds[kind].write(s, to, e) == 0)
		return to;
	free(to);
	return NULL;
}
