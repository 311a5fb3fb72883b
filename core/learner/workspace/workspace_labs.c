#include "workspace_labs.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/cargo_workspace.h"
#include "base/files.h"
#include "base/locked_folder.h"
#include "base/sdk_version.h"
#include "judge/folder/server_lab.h"
#include "language.h"

static struct { int fd, depth; } lock;

void workspace_lock(struct workspace *w)
{
	if (lock.depth++ > 0)
		return;
	lock.fd = folder_wait_for_lock(w->root);
	char *path = xasprintf("%s/dlab.json", w->root);
	json_t *current = workspace_read(path, &(struct err){ "" });
	if (current && !json_equal(current, w->doc)) {
		json_decref(w->doc);
		w->doc = json_incref(current);
	}
	json_decref(current);
	free(path);
}

void workspace_unlock(void)
{
	assert(lock.depth > 0);
	if (--lock.depth == 0)
		close(lock.fd);
}

/* A line for each member, and for each lab, so that it reads well. */
static void print_members(struct buf *b, const json_t *object, int depth)
{
	const char *key, *comma = "";
	json_t *value;
	buf_char(b, '{');
	json_object_foreach((json_t *)(uintptr_t)object, key, value) {
		buf_printf(b, "%s\n%*s", comma, 2 * depth + 2, "");
		comma = ",";
		buf_json_string(b, slice_of(key));
		buf_str(b, ": ");
		if (depth == 0 && strcmp(key, "labs") == 0)
			print_members(b, value, 1);
		else
			json_print(b, value);
	}
	buf_printf(b, "\n%*s}", 2 * depth, "");
}

int workspace_write(const char *folder, const json_t *doc, struct err *e)
{
	if (workspace_is_mit(doc))
		return err_set(e, "a checkout of MIT 6.5840 has no dlab.json to keep this setting in");
	char *path = xasprintf("%s/dlab.json", folder);
	struct buf b = BUF_EMPTY;
	print_members(&b, doc, 0);
	buf_char(&b, '\n');
	int rc = file_replace(path, buf_as_slice(&b), e);
	buf_done(&b);
	free(path);
	return rc;
}

/* Unlike the SDK's files, this one is replaced, because a new starter needs the types of its lab. */
static int update_contracts(const char *home, const struct language *language, const char *folder, struct err *e)
{
	struct buf text = BUF_EMPTY;
	char *path = xasprintf("%s/%s", folder, language->contracts);
	int rc = contracts_write(home, language, &text, e) == 0 ? file_replace(path, buf_as_slice(&text), e) : -1;
	free(path);
	buf_done(&text);
	return rc;
}

int workspace_copy_sdk(const char *home, const struct language *language, const char *folder, struct err *e)
{
	int rc = 0;
	for (const struct sdk_file *f = language->sdk; f->from && rc == 0; f++) {
		char *from = xasprintf("%s/core/sdk/%s", home, f->from), *to = xasprintf("%s/%s", folder, f->to);
		if (!file_exists(to) && !(f->optional && !file_exists(from))) {
			rc = file_copy_new(from, to, e);
			if (rc == 0 && language->commonjs)
				rc = commonjs_convert(to, e);
		}
		free(from);
		free(to);
	}
	return rc == 0 && language->contracts ? update_contracts(home, language, folder, e) : rc;
}

bool workspace_has_lab(const struct workspace *w, const struct lab *lab)
{
	return json_get(json_get(w->doc, "labs"), lab->id);
}

static bool is_entry_for(const json_t *entry, const struct language *language, const struct lab *lab, const char *file)
{
	json_t *usual = language_entry(language, lab->id, file);
	bool same = json_equal(usual, entry);
	json_decref(usual);
	return same;
}

int workspace_register_lab(const char *root, const struct language *language, const struct lab *lab,
	const json_t *entry, struct err *e)
{
	if (!language->cargo || !is_entry_for(entry, language, lab, ""))
		return 0;
	char *folder = xasprintf("%s/%s", root, lab->id), *file = starter_file(folder, language, lab->id);
	int rc = file ? cargo_add_member(root, lab->id, e) : 0;
	free(file);
	free(folder);
	return rc;
}

/* The lab's entry has the starter's commands, and they would not find a program. */
static bool is_program_gone(const char *folder, const struct language *language, const struct lab *lab,
	const json_t *entry)
{
	char *starter = language_fill(language->starter, lab->id, ""), *path = xasprintf("%s/%s", folder, starter);
	bool gone = entry && is_entry_for(entry, language, lab, starter) &&
		(language->build[0] ? folder_is_empty(folder, &(struct err){ "" }) == 1 : !file_exists(path));
	free(path);
	free(starter);
	return gone;
}

bool workspace_lacks_program(const char *folder, const struct language *language, const struct lab *lab,
	const json_t *entry)
{
	if (entry) /* any file may be the program under a new name */
		return is_program_gone(folder, language, lab, entry) && folder_is_empty(folder, &(struct err){ "" }) == 1;
	char *found = starter_file(folder, language, lab->id);
	bool lacks = !found;
	free(found);
	return lacks;
}

static void explain_missing_program(const struct workspace *w, const struct language *language, const struct lab *lab,
	const char *folder, struct err *e)
{
	const char *relative = folder + strlen(w->root) + 1;
	char *starter = language_fill(language->starter, lab->id, ""), *other = starter_file(folder, language, lab->id);
	char *guess = other ? xasprintf(" to %s", other) : xstrdup("");
	err_set(e, "the program %s/%s is missing. If you renamed it%s, rename it back, or put the new name in dlab.json. "
		"`dlab reset %s` restores the starter", relative, language->build[0] ? "" : starter, guess, lab->id);
	free(guess);
	free(other);
	free(starter);
}

/* A new folder appears complete or not at all. An existing one keeps its files. Returns as starter_make does. */
static int create_starter(const struct workspace *w, const struct language *language, const struct lab *lab,
	const char *folder, struct err *e)
{
	char *home = dlab_home(e), *draft = xasprintf("%s/starter-%ld", w->state, (long)getpid());
	bool in_place = file_exists(folder);
	int rc = home ? folder_make(w->state, e) : -1;
	if (rc == 0)
		rc = starter_make(home, language, lab, workspace_is_challenge(w->doc), in_place ? folder : draft, e);
	if (rc == 1 && workspace_copy_sdk(home, language, w->root, e) != 0)
		rc = -1;
	if (rc == 1 && !in_place && rename(draft, folder) != 0)
		rc = err_errno(e, "cannot create %s", folder);
	tree_remove(draft, &(struct err){ "" });
	free(draft);
	free(home);
	return rc;
}

static void announce(const struct workspace *w, const struct lab *lab, const char *folder, const char *file,
	bool created, bool listed)
{
	int sdk = sdk_version_in(w->root);
	fprintf(stderr, listed ? "The program of %s was missing. Its starter is now %s/%s.\n" :
		created ? "Added the lab %s to this workspace. Its starter is %s/%s.\n" :
		"Added the lab %s to dlab.json, with your existing %s/%s.\n", lab->id, folder + strlen(w->root) + 1, file);
	if (created && sdk > 0 && sdk < SDK_CURRENT)
		fprintf(stderr,
			"Your SDK copy is version %d. If the lesson uses a newer function, see `dlab guide upgrading`.\n", sdk);
}

static int add_entry(struct workspace *w, const struct language *language, const struct lab *lab, const char *file,
	struct err *e)
{
	if (!json_get(w->doc, "labs"))
		json_object_set_new(w->doc, "labs", json_object());
	json_object_set_new(json_get(w->doc, "labs"), lab->id, language_entry(language, lab->id, file));
	return workspace_write(w->root, w->doc, e);
}

static int need_lab(struct workspace *w, const struct lab *lab, bool may_restore, struct err *e)
{
	const struct language *language = language_in_workspace(json_get_string(w->doc, "language", ""), w->root, w->doc);
	if (!language || lab_has_servers(lab))
		return 0;
	if (sdk_check_layout(w->root, e) != 0)
		return -1;
	workspace_lock(w);
	const json_t *entry = json_get(json_get(w->doc, "labs"), lab->id);
	char *folder = language_lab_folder(language, w->root, lab->id);
	bool lacks = workspace_lacks_program(folder, language, lab, entry);
	if (is_program_gone(folder, language, lab, entry) && !(lacks && may_restore)) {
		explain_missing_program(w, language, lab, folder, e);
		workspace_unlock();
		free(folder);
		return -1;
	}
	int created = lacks ? create_starter(w, language, lab, folder, e) : 0;
	char *file = created > 0 || (created == 0 && !entry) ? starter_file(folder, language, lab->id) : NULL;
	int rc = created < 0 ? -1 : file && !entry ? add_entry(w, language, lab, file, e) : 0;
	if (rc == 0)
		rc = workspace_register_lab(w->root, language, lab, json_get(json_get(w->doc, "labs"), lab->id), e);
	if (rc == 0 && language->cargo)
		rc = cargo_drop_missing_members(w->root, e);
	if (rc == 0 && file)
		announce(w, lab, folder, file, created, entry);
	workspace_unlock();
	free(file);
	free(folder);
	return rc == 0 ? 0 : err_wrap(e, "cannot add the lab %s", lab->id);
}

int workspace_need_lab(struct workspace *w, const struct lab *lab, struct err *e)
{
	return need_lab(w, lab, true, e);
}

int workspace_need_program(struct workspace *w, const struct lab *lab, struct err *e)
{
	return need_lab(w, lab, false, e);
}
