#include "edited_labs.h"

#include <stdlib.h>

#include "base/files.h"
#include "base/locked_folder.h"
#include "base/scratch.h"
#include "grade/score/look.h"
#include "learner/catalogue/roadmap.h"
#include "language.h"

/* Only the last word counts, because the flags before it differ between releases. */
static bool names_same_file(const json_t *a, const json_t *b)
{
	return a == b || json_equal(json_array_get(a, json_array_size(a) - 1), json_array_get(b, json_array_size(b) - 1));
}

/* The hashes of the lab's starters, with and without challenge mode; owned. NULL and an error. */
static json_t *hash_starters(const struct language *language, const struct lab *lab, struct err *e)
{
	struct locked_folder scratch = { 0 };
	char *home = dlab_home(e);
	int rc = home ? locked_folder_open(&scratch, scratch_folder(), e) : -1;
	locked_folder_remove_on_exit(&scratch);
	for (int challenge = 0; challenge <= 1 && rc >= 0; challenge++) {
		char *folder = xasprintf("%s/%d", scratch.path, challenge);
		rc = starter_make(home, language, lab, challenge, folder, e);
		free(folder);
	}
	json_t *hashes = rc >= 0 ? identical_files_hash_all(scratch.path) : NULL;
	locked_folder_close(&scratch);
	free(home);
	return hashes;
}

int lab_is_changed(const struct workspace *w, const struct lab *lab, struct err *e)
{
	const char *name = json_get_string(w->doc, "language", "python");
	const struct language *language = language_in_workspace(name, w->root, w->doc);
	const json_t *entry = json_get(json_get(w->doc, "labs"), lab->id);
	if (!entry || !language)
		return entry != NULL;
	json_t *starters = hash_starters(language, lab, e);
	if (!starters)
		return -1;
	char *folder = language_lab_folder(language, w->root, lab->id);
	char *file = language_fill(language->starter, lab->id, "");
	json_t *usual = language_entry(language, lab->id, file), *own = identical_files_hash_all(folder);
	char *main_file = xasprintf("%s/%s/%s", folder, language->sources ? language->sources : ".", file);
	bool is_link = file_is_link(folder) || file_is_link(main_file); /* in a clone, it may lead nowhere */
	bool is_changed = is_link || !names_same_file(json_get(usual, "run"), json_get(entry, "run")) ||
		!names_same_file(json_get(usual, "build"), json_get(entry, "build"));
	for (void *i = json_object_iter(own); i; i = json_object_iter_next(own, i))
		is_changed |= !identical_files_is_from_dlab(starters, json_object_iter_key(i));
	json_decref(starters);
	json_decref(usual);
	json_decref(own);
	free(folder);
	free(file);
	free(main_file);
	return is_changed;
}

static bool is_under_git(const char *root)
{
	struct arena a = { 0 };
	while (*root && root[1] && !file_exists(path_join(&a, root, ".git")))
		root = path_parent(&a, root);
	bool found = *root && root[1];
	arena_done(&a);
	return found;
}

char *edited_labs_notice(const struct workspace *w)
{
	if (!w->doc || workspace_is_mit(w->doc) || !is_under_git(w->root))
		return nullptr;
	struct buf names = BUF_EMPTY;
	for (const struct lab *lab = nullptr; (lab = roadmap_after(lab));)
		if (lab_is_changed(w, lab, &(struct err){ "" }) == 1)
			buf_printf(&names, "%s%s", names.n ? ", " : "", lab->id);
	char *notice = names.n ? xasprintf("This workspace has your code for %s, but no points, because Git does not carry "
		"them to a clone.", buf_cstr(&names)) : nullptr;
	buf_done(&names);
	return notice;
}
