#include "starter_kit.h"

#include <stdlib.h>
#include <unistd.h>

#include "base/files.h"
#include "base/language_table.h"
#include "base/subprocess.h"
#include "base/workspace.h"
#include "records.h"

enum { SOURCE_BYTES = 1 << 20 };

static int make_workspace(const char *folder, const char *language, const char *course, struct err *e)
{
	const char *argv[] = { "dlab", "new", folder, "--lang", language, course ? "--course" : NULL, course, NULL };
	return dlab_run_quietly(argv, NULL, e) == 0 ? 0 :
		err_set(e, "cannot create the %s starters in %s", language, folder);
}

int starter_kit_make(const char *folder, const char *course, struct err *e)
{
	tree_remove(folder, IGNORED_ERROR);
	int rc = folder_make(folder, e);
	for (size_t i = 0; language_at(i) && rc == 0; i++) {
		char *workspace = xasprintf("%s/%s", folder, language_at(i)->name);
		rc = make_workspace(workspace, language_at(i)->name, course, e);
		free(workspace);
	}
	return rc;
}

json_t *starter_kit_entry(struct intake *in, const char *language)
{
	const char *path = arena_printf(&in->arena, "%s/%s/dlab.json", in->starters, language);
	json_t *doc = json_read_file(path, WORKSPACE_FILE_MAX, IGNORED_ERROR);
	json_t *entry = json_incref(json_get(json_get(doc, "labs"), in->lab));
	json_decref(doc);
	return entry;
}

const char *starter_kit_build_tool(const json_t *build)
{
	for (size_t i = 0; i < json_array_size(build); i++) {
		const char *word = list_text(build, i);
		if (word && word_in(word, "java.mk rust.mk"))
			return word;
	}
	const char *program = list_text(build, 0);
	return program ? program : "";
}

bool starter_kit_has_build(struct intake *in, const char *language, const char *tool, const json_t *build)
{
	json_t *usual = word_in(starter_kit_build_tool(build), tool) ? starter_kit_entry(in, language) : NULL;
	bool same = json_equal(json_get(usual, "build"), build);
	json_decref(usual);
	return same;
}

bool intake_file_mentions(struct intake *in, const char *file, const char *phrase)
{
	struct buf text = BUF_EMPTY;
	bool found = file_read(intake_path(in, file), SOURCE_BYTES, &text, IGNORED_ERROR) == 0 &&
		strstr(buf_cstr(&text), phrase);
	buf_done(&text);
	return found;
}

const char *starter_kit_language(struct intake *in, const char *file)
{
	if (word_in(path_extension(file), ".c .go"))
		return word_in(path_extension(file), ".c") ? "c" : "go";
	if (strcmp(path_name(file), "Main.java") == 0 && intake_file_mentions(in, file, "import dlab."))
		return "java";
	return strcmp(path_name(file), "main.rs") == 0 && intake_file_mentions(in, file, "dlab::") ? "rust-make" : NULL;
}

bool starter_kit_needs_parent(struct intake *in, const char *file)
{
	return word_in(path_extension(file), ".js .ts") && intake_file_mentions(in, file, "../dlab");
}

/* `phrases` are separated by "|". */
static bool sources_mention(struct intake *in, const char *extensions, const char *phrases)
{
	char *rest = arena_printf(&in->arena, "%s", phrases);
	for (const char *phrase; (phrase = strsep(&rest, "|"));)
		for (size_t i = 0; i < in->files.n; i++)
			if (word_in(path_extension(in->files.path[i]), extensions) &&
			    intake_file_mentions(in, in->files.path[i], phrase))
				return true;
	return false;
}

bool starter_kit_is_flat_java(struct intake *in)
{
	return sources_mention(in, ".java", "new Dlab(") && !sources_mention(in, ".java", "import dlab.|package dlab;");
}

/* Python searches the script's own folder for modules. */
static const char *script_folder(struct intake *in, const json_t *entry)
{
	const char *script = json_string_value(record_element(entry, "run", 1));
	for (size_t i = 0; script && i < in->files.n; i++)
		if (strcmp(in->files.path[i], script) == 0)
			return path_parent(&in->arena, script);
	return "";
}

int starter_kit_add(struct intake *in, const char *language, const char *file, const char *folder, struct err *e)
{
	const char *from = arena_printf(&in->arena, "%s/%s/%s", in->starters, language, file);
	const char *to = path_join(&in->arena, folder, file);
	if (file_copy_new(from, intake_path(in, to), e) != 0)
		return -1;
	file_list_add(&in->arena, &in->files, to);
	file_list_add(&in->arena, &in->added, path_name(file));
	intake_repaired(in, "added the starter's %s", path_name(file));
	return 0;
}

int starter_kit_complete(struct intake *in, const json_t *entry, struct err *e)
{
	const char *tool = starter_kit_build_tool(json_get(entry, "build"));
	const struct language *l;
	for (size_t i = 0; (l = language_at(i)); i++)
		for (const struct needed_file *file = l->needed; file->name; file++) {
			if ((file->tool && strcmp(tool, file->tool) != 0) || intake_find(in, file->name) ||
			    !sources_mention(in, file->endings ? file->endings : l->ending, file->phrases))
				continue;
			const char *folder = word_in(path_extension(file->name), ".py") ? script_folder(in, entry) : "";
			if (starter_kit_add(in, l->name, file->name, folder, e) != 0)
				return -1;
		}
	return 0;
}
