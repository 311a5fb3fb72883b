#include "changes.h"

#include <stdlib.h>

#include "base/files.h"
#include "base/imports.h"
#include "learner/catalogue/catalogue.h"
#include "learner/workspace/language.h"
#include "runner/reruns/rebuild.h"

static const struct language *language_of(const struct workspace *w)
{
	return language_in_workspace(json_get_string(w->doc, "language", ""), w->root, w->doc);
}

/* The script that the lab's command runs. With a build step, that would be a generated file. */
static const char *script_of(const struct workspace *w, const struct lab *lab)
{
	const json_t *entry = json_get(json_get(w->doc, "labs"), lab->id), *run = json_get(entry, "run");
	for (size_t i = json_get(entry, "build") ? 0 : json_array_size(run); i-- > 0;) {
		const char *word = json_string_value(json_array_get(run, i));
		if (word && *word != '/' && !strchr(word, ' ') && is_source_file(word))
			return strncmp(word, "./", 2) == 0 ? word + 2 : word;
	}
	return NULL;
}

char *lab_code_folder(const struct workspace *w, const char *lab)
{
	static const char *const mit_folders[] = { "src/raft1", "src/raft", "raft1" };
	for (size_t i = 0; workspace_is_mit(w->doc) && i < ARRAY_LEN(mit_folders); i++) {
		char *path = xasprintf("%s/%s", w->root, mit_folders[i]);
		bool exists = file_is_folder(path);
		free(path);
		if (exists)
			return xstrdup(mit_folders[i]);
	}
	return language_lab_folder(language_of(w), NULL, lab);
}

char *lab_main_file(const struct workspace *w, const struct lab *lab)
{
	const char *script = script_of(w, lab);
	if (script)
		return xstrdup(script);
	const struct language *language = language_of(w);
	char *folder = language_lab_folder(language, w->root, lab->id);
	char *relative = lab_code_folder(w, lab->id);
	char *name = language ? starter_file(folder, language, lab->id) : NULL;
	char *path = xasprintf("%s/%s", relative, name ? name : workspace_is_mit(w->doc) ? "raft.go" : "");
	free(name);
	free(relative);
	free(folder);
	return path;
}

bool lab_imports(const struct workspace *w, const char *lab, const char *path)
{
	struct arena a = { 0 };
	char *folder = lab_code_folder(w, lab);
	bool imports = imports_include(imported_folders(&a, w->root, folder), path);
	free(folder);
	arena_done(&a);
	return imports;
}

bool lab_awaits_first_go_build(const struct workspace *w, const struct lab *lab)
{
	const json_t *entry = json_get(json_get(w->doc, "labs"), lab->id);
	const char *tool = json_string_value(json_array_get(json_get(entry, "build"), 0));
	if (!tool || strcmp(tool, "go") != 0 || !rebuild_product(entry))
		return false;
	char *product = xasprintf("%s/%s", w->root, rebuild_product(entry));
	bool is_built = file_exists(product);
	free(product);
	return !is_built;
}

const struct lab *lab_of_file(const struct workspace *w, const char *path)
{
	const char *id;
	json_t *entry;
	json_object_foreach(json_object_get(w->doc, "labs"), id, entry) {
		char *folder = lab_code_folder(w, id);
		bool inside = strncmp(path, folder, strlen(folder)) == 0 && path[strlen(folder)] == '/';
		free(folder);
		if (inside)
			return catalogue_lab(id);
	}
	return NULL;
}
