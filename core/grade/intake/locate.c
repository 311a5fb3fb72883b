#include "locate.h"

#include <ctype.h>
#include <stdio.h>
#include <unistd.h>

#include "base/arena_text.h"
#include "base/encoding.h"
#include "base/files.h"
#include "base/imports.h"
#include "base/language_table.h"
#include "base/workspace.h"
#include "judge/lab/registry.h"
#include "records.h"
#include "starter_kit.h"

bool locate_is_named(const char *name, const char *lab)
{
	for (; *lab; lab++)
		if (*lab == '-')
			name += strspn(name, "-_ ");
		else if (tolower((unsigned char)*name++) != *lab)
			return false;
	name += strspn(name, "-_ ()0123456789");
	return !*name || *name == '.';
}

/* --- with a dlab.json --- */

static int depth_of(const char *path)
{
	int depth = 0;
	while (*path)
		depth += *path++ == '/';
	return depth;
}

static const char *folder_of(struct intake *in, const char *file)
{
	return intake_path(in, path_parent(&in->arena, file));
}

/* The outermost dlab.json, or NULL. Different workspaces at the same depth are an error: either could be meant. */
static int find_config(struct intake *in, const char **config, struct err *e)
{
	const char *best = NULL, *rival = NULL;
	for (size_t i = 0; i < in->files.n; i++) {
		const char *path = in->files.path[i];
		if (!word_in(path_name(path), "dlab.json"))
			continue;
		if (!best || depth_of(path) < depth_of(best)) {
			best = path;
			rival = NULL;
		} else if (!rival && depth_of(path) == depth_of(best) &&
			strcmp(file_tree_digest(&in->arena, folder_of(in, path)),
				file_tree_digest(&in->arena, folder_of(in, best))) != 0) {
			rival = path;
		}
	}
	*config = best;
	return rival ? err_set(e, "there are several different workspaces (%s and %s); remove all but one", best, rival) :
		0;
}

static bool same_content(struct intake *in, const char *a, const char *b)
{
	struct slice x = arena_read(&in->arena, intake_path(in, a), WORKSPACE_FILE_MAX, IGNORED_ERROR);
	struct slice y = arena_read(&in->arena, intake_path(in, b), WORKSPACE_FILE_MAX, IGNORED_ERROR);
	return x.s && y.s && slice_eq(x, y);
}

/* A source file that was uploaded next to the workspace may be a newer version of the program in it. */
static int check_loose_program(struct intake *in, const char *config, struct err *e)
{
	size_t prefix = (size_t)(path_name(config) - config);
	for (size_t i = 0; prefix && i < in->files.n; i++) {
		const char *loose = in->files.path[i];
		bool harmless = depth_of(loose) > 0 || !path_is_own_source(loose) || !locate_is_named(loose, in->lab);
		for (size_t k = 0; k < in->files.n && !harmless; k++)
			harmless = strncmp(in->files.path[k], config, prefix) == 0 && same_content(in, loose, in->files.path[k]);
		if (!harmless)
			return err_set(e, "%s differs from the code in %.*s; remove one of them", loose, (int)prefix, config);
	}
	return 0;
}

static void note_unused_work(struct intake *in, const char *config)
{
	size_t prefix = (size_t)(path_name(config) - config);
	for (size_t i = 0; i < in->files.n; i++) {
		const char *path = in->files.path[i];
		bool outside = strncmp(path, config, prefix) != 0;
		if ((path != config && word_in(path_name(path), "dlab.json")) || path_is_archive(path) ||
		    (outside && path_is_own_source(path))) {
			file_list_add(&in->arena, &in->doubts,
				arena_printf(&in->arena, "graded the workspace of %s, but the submission also contains %s",
					config, path));
			return;
		}
	}
}

static void enter_folder(struct intake *in, const char *folder)
{
	if (!*folder)
		return;
	intake_repaired(in, "found the work in %s/", folder);
	intake_enter(in, intake_path(in, folder));
}

/* Enters the workspace. NULL if its dlab.json is invalid; `why` then has the reason. */
static json_t *read_config(struct intake *in, const char *config, struct err *why)
{
	bool converted = false;
	json_t *doc = encoding_read_json(intake_path(in, config), WORKSPACE_FILE_MAX, &converted, why);
	note_unused_work(in, config);
	enter_folder(in, path_parent(&in->arena, config));
	if (converted)
		intake_repaired(in, "converted dlab.json to UTF-8 without a byte order mark");
	if (doc && workspace_check(doc, why) == 0)
		return doc;
	err_wrap(why, "dlab.json is invalid");
	file_list_add(&in->arena, &in->doubts, why->text);
	in->guessed = true;
	json_decref(doc);
	return NULL;
}

/* --- without a usable command --- */

enum likelihood { UNRELATED, ANY_SOURCE, ANY_MAIN, IN_LAB_FOLDER, NAMED_AFTER_LAB };

static bool names_other_lab(const struct intake *in, const char *name)
{
	for (const struct lab *const *lab = registry_known(); *lab; lab++)
		if (strcmp((*lab)->id, in->lab) != 0 && locate_is_named(name, (*lab)->id))
			return true;
	return false;
}

/* The innermost name of a lab in the path decides, because a whole workspace may be in a folder such as raft/. But a
 * folder of this lab keeps its files, such as raft-kv/raft.py. */
static bool belongs_to_other_lab(struct intake *in, const char *path)
{
	if (locate_is_named(path_name(path_parent(&in->arena, path)), in->lab))
		return false;
	for (; *path && !locate_is_named(path_name(path), in->lab); path = path_parent(&in->arena, path))
		if (names_other_lab(in, path_name(path)))
			return true;
	return false;
}

struct file_list locate_lab_files(struct intake *in)
{
	struct file_list all = file_list_tree(&in->arena, in->tree), own = { 0 };
	const char *package = java_submission_folder(in);
	const char *folder = intake_path(in, file_is_folder(intake_path(in, package)) ? package : in->lab);
	const struct file_list imports = imported_folders(&in->arena, in->tree, folder + strlen(in->tree) + 1);
	for (size_t i = 0; i < all.n; i++)
		if (path_is_own_source(all.path[i]) &&
			(!belongs_to_other_lab(in, all.path[i]) || imports_include(imports, all.path[i])))
			file_list_add(&in->arena, &own, all.path[i]);
	return own.n ? own : all;
}

/* The name of the folder that a file belongs to. For Rust, that is the package around src/. */
static const char *owning_folder(struct intake *in, const char *path)
{
	const char *folder = path_parent(&in->arena, path);
	bool in_package = word_in(path_extension(path), ".rs") && word_in(path_name(folder), "src");
	return path_name(in_package ? path_parent(&in->arena, folder) : folder);
}

/* TypeScript that was compiled may use syntax that Node.js cannot run, so its JavaScript is the program. */
static bool is_script(struct intake *in, const char *path)
{
	const char *name = path_name(path), *extension = path_extension(path);
	if (word_in(extension, ".ts"))
		return !intake_find(in, arena_printf(&in->arena, "%.*s.js", (int)(strlen(name) - strlen(extension)), name));
	return word_in(extension, ".py .js .rb");
}

static enum likelihood likelihood_of(struct intake *in, const char *path)
{
	if (!path_is_own_source(path) || !(is_script(in, path) || starter_kit_language(in, path)))
		return UNRELATED;
	const char *name = path_name(path), *folder = owning_folder(in, path);
	bool is_main = locate_is_named(name, "main"), in_folder = locate_is_named(folder, in->lab);
	if (locate_is_named(name, in->lab) || (in_folder && is_main))
		return names_other_lab(in, folder) ? ANY_MAIN : NAMED_AFTER_LAB;
	if (in_folder)
		return IN_LAB_FOLDER;
	if (!in->only_lab || names_other_lab(in, name) || names_other_lab(in, folder))
		return UNRELATED;
	return is_main ? ANY_MAIN : ANY_SOURCE;
}

static bool is_compiled(const char *path)
{
	return word_in(path_extension(path), ".c .go");
}

static bool same_program(struct intake *in, const char *a, const char *b)
{
	return is_compiled(a) && word_in(path_extension(a), path_extension(b)) &&
		strcmp(folder_of(in, a), folder_of(in, b)) == 0;
}

/* Code that belongs to no lab by its name may still be the work for this one, so it must not count as missing. */
static int report_no_code(struct intake *in, struct err *e)
{
	for (size_t i = 0; i < in->files.n; i++) {
		const char *path = in->files.path[i];
		if (path_is_own_source(path) && !names_other_lab(in, path_name(path)) &&
		    !names_other_lab(in, owning_folder(in, path)) &&
		    !names_other_lab(in, arena_printf(&in->arena, "%.*s", (int)strcspn(path, "/"), path)))
			return err_set(e, "cannot tell how to run %s from files such as %s", in->lab, path);
	}
	if (in->files.n)
		err_set(e, "found no code for %s, only files such as %s", in->lab, in->files.path[0]);
	else
		err_set(e, "the submission contains no files");
	return LOCATE_NOTHING;
}

static int find_main_file(struct intake *in, const char **main_file, struct err *e)
{
	enum likelihood best = UNRELATED;
	const char *rival = NULL;
	for (size_t i = 0; i < in->files.n; i++) {
		const char *path = in->files.path[i];
		enum likelihood likelihood = likelihood_of(in, path);
		if (likelihood > best) {
			best = likelihood;
			*main_file = path;
			rival = NULL;
		} else if (best && likelihood == best && !same_program(in, path, *main_file)) {
			rival = path;
		}
	}
	in->guessed |= best < NAMED_AFTER_LAB;
	if (rival)
		return err_set(e, "either %s or %s could be the program for %s", *main_file, rival, in->lab);
	return best ? 0 : report_no_code(in, e);
}

/* The starter's build expects the sources in a folder named after the lab. */
static int move_to_folder(struct intake *in, const char *main_file, const char *folder, struct err *e)
{
	const char *from = folder_of(in, main_file), *to = intake_path(in, folder);
	if (strcmp(from, to) == 0)
		return 0;
	unlink(to); /* a binary that is named after the lab */
	if (folder_make(to, e) != 0)
		return -1;
	for (size_t i = 0; i < in->files.n; i++) {
		const char *path = in->files.path[i], *name = path_name(path), *full = intake_path(in, path);
		if (strcmp(folder_of(in, path), from) != 0)
			continue;
		if (word_in(name, "Makefile go.mod") || (!in->only_lab && is_compiled(name) && names_other_lab(in, name))) {
			unlink(full);
			in->guessed = true;
		} else if (path_is_own_source(name) && rename(full, path_join(&in->arena, to, name)) != 0) {
			return err_errno(e, "cannot move %s", path);
		}
	}
	intake_repaired(in, "moved the source files into %s/", folder);
	intake_enter(in, in->root);
	return 0;
}

/* The folder that would be the workspace, if this were the lab's main file in it. */
static const char *workspace_of(struct intake *in, const char *file, bool is_java, bool is_cargo_member)
{
	const char *folder = path_parent(&in->arena, file);
	if (is_java) {
		const char *project = java_submission_project_of(in, file);
		in->guessed |= !project; /* it may declare another package, or have lost some that it imports */
		return project ? project : folder;
	}
	if (is_cargo_member)
		folder = path_parent(&in->arena, folder);
	else if (word_in(path_extension(file), ".rs")) /* its edition and dependencies are unknown */
		in->guessed |= word_in(path_name(folder), "src") || intake_find(in, "Cargo.toml");
	return locate_is_named(path_name(folder), in->lab) ? path_parent(&in->arena, folder) : folder;
}

static int infer_script_entry(struct intake *in, const char *file, json_t **entry, struct err *e)
{
	const char *interpreter = "ruby";
	if (word_in(path_extension(file), ".py"))
		interpreter = "python3";
	if (word_in(path_extension(file), ".js .ts"))
		interpreter = "node";
	bool must_move = !strchr(file, '/') && starter_kit_needs_parent(in, file);
	*entry = json_pack("{s:[s, s]}", "run", interpreter, must_move ? path_join(&in->arena, in->lab, file) : file);
	return must_move ? move_to_folder(in, file, in->lab, e) : 0;
}

static int infer_entry(struct intake *in, const char *reason, json_t **entry, struct err *e)
{
	const char *file = "";
	int rc = find_main_file(in, &file, e);
	if (rc != 0) {
		struct err detail = *e;
		err_set(e, "%s (%s)", detail.text, reason);
		return rc;
	}
	bool is_member = cargo_submission_is_member(in, file);
	const char *language = is_member ? "rust" : starter_kit_language(in, file);
	bool is_java = word_in(path_extension(file), ".java");
	const char *folder = workspace_of(in, file, is_java, is_member);
	enter_folder(in, folder);
	file += *folder ? strlen(folder) + 1 : 0;
	intake_repaired(in, "used the default command for %s, because %s", file, reason);
	if (!language)
		return infer_script_entry(in, file, entry, e);
	*entry = starter_kit_entry(in, language);
	if (!*entry)
		return err_set(e, "there is no default command for %s", file);
	return is_member ? 0 : move_to_folder(in, file, is_java ? java_submission_folder(in) : in->lab, e);
}

static int write_config(struct intake *in, json_t *doc, json_t *entry, struct err *e)
{
	struct buf text = BUF_EMPTY;
	json_t *config = doc ? json_copy(doc) : json_object();
	json_object_set_new(config, "labs", json_pack("{s:O}", in->lab, entry));
	json_print(&text, config);
	int rc = file_replace(intake_path(in, "dlab.json"), buf_as_slice(&text), e);
	json_decref(config);
	buf_done(&text);
	return rc;
}

int locate_work(struct intake *in, struct err *e)
{
	const char *config;
	struct err reason = { "there is no dlab.json" };
	if (find_config(in, &config, e) != 0 || (config && check_loose_program(in, config, e) != 0))
		return -1;
	if (!config && intake_find(in, "labrpc.go"))
		return err_set(e, "dlab cannot grade a checkout of MIT 6.5840; run `dlab test raft` in it instead");
	if (starter_kit_is_flat_java(in))
		return err_set(e, FLAT_JAVA_REFUSAL);
	json_t *doc = config ? read_config(in, config, &reason) : NULL;
	json_t *entry = json_get(json_get(doc, "labs"), in->lab), *inferred = NULL;
	int rc = 0;
	if (doc)
		err_set(&reason, "dlab.json does not list %s", in->lab);
	if (!entry || repair_commands(in, entry, &reason) != 0) {
		rc = infer_entry(in, reason.text, &inferred, e);
		entry = inferred;
		in->inferred = true;
	}
	if (rc == 0)
		rc = cargo_submission_prepare(in, entry, e);
	if (rc == 0)
		rc = java_submission_prepare(in, entry, e);
	if (rc == 0 && (repair_files(in, entry, e) != 0 || starter_kit_complete(in, entry, e) != 0 ||
			write_config(in, doc, entry, e) != 0))
		rc = -1;
	json_decref(inferred);
	json_decref(doc);
	return rc;
}
