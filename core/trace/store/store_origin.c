#include "store_meta.h"

#include <stdlib.h>

#include "base/buf_take.h"
#include "base/build_id.h"
#include "base/json.h"

enum { IDENTIFIER_MAX = 32 };

/* Run files are untrusted, so a value is printed only if it looks like a version or a build id. */
static const char *identifier(struct store_run *run, const char *key)
{
	struct slice value = store_meta_get(run, key);
	bool plain = value.n > 0 && value.n <= IDENTIFIER_MAX &&
		strspn(value.s, "0123456789abcdefghijklmnopqrstuvwxyz.+-~") == value.n;
	return plain ? value.s : "unknown";
}

static bool is_from_this_release(struct store_run *run)
{
	return slice_is(store_meta_get(run, STORE_DLAB), DLAB_VERSION);
}

bool store_is_from_this_build(struct store_run *run)
{
	return is_from_this_release(run) && slice_is(store_meta_get(run, STORE_BUILD), build_id());
}

char *store_foreign_origin(struct store_run *run)
{
	if (store_is_from_this_build(run))
		return NULL;
	if (is_from_this_release(run))
		return xasprintf("another build of dlab %s made this run (build %s; this is build %s)", DLAB_VERSION,
			identifier(run, STORE_BUILD), build_id());
	return xasprintf("another release made this run (dlab %s; this is dlab %s)", identifier(run, STORE_DLAB),
		DLAB_VERSION);
}

/* --- the workspace --- */

/* ROOT of a file in ROOT/.dlab/runs, or NULL. Owned by the caller. */
static char *workspace_of(const char *file)
{
	static const char runs[] = "/.dlab/runs";
	const char *slash = strrchr(file, '/');
	char *folder = slash ? xasprintf("%.*s/", (int)(slash - file), file) : xstrdup("."), *root = realpath(folder, NULL);
	size_t n = root ? strlen(root) : 0;
	free(folder);
	if (n > strlen(runs) && strcmp(root + n - strlen(runs), runs) == 0) {
		root[n - strlen(runs)] = '\0';
		return root;
	}
	free(root);
	return NULL;
}

/* What follows the folder in the path; NULL if the path is not in it. */
static const char *below(const char *path, const char *folder)
{
	size_t n = strlen(folder);
	return strncmp(path, folder, n) == 0 && (!path[n] || path[n] == '/') ? path + n : NULL;
}

const char *store_place_subfolder(const char *file, const char *cwd)
{
	char *root = workspace_of(file);
	const char *rest = root && cwd ? below(cwd, root) : NULL;
	free(root);
	return rest ? rest : STORE_OUTSIDE;
}

struct store_move store_move_find(struct arena *a, const char *file, const char *cwd, const char *subfolder)
{
	struct store_move move = { 0 };
	const char *rest = subfolder ? subfolder : "";
	if (!cwd || *cwd != '/' || strlen(cwd) <= strlen(rest) || strcmp(rest, STORE_OUTSIDE) == 0)
		return move;
	char *root = workspace_of(file);
	const char *from = arena_printf(a, "%.*s", (int)(strlen(cwd) - strlen(rest)), cwd);
	if (root && (subfolder ? strcmp(from, root) != 0 : !below(cwd, root)))
		move = (struct store_move){ from, arena_printf(a, "%s", root) };
	free(root);
	return move;
}

struct slice store_move_path(struct arena *a, const struct store_move *move, struct slice path)
{
	const char *rest = move->from && path.s ? below(path.s, move->from) : NULL;
	return rest ? slice_of(arena_printf(a, "%s%s", move->to, rest)) : path;
}

struct slice store_move_command(struct arena *a, const struct store_move *move, struct slice command)
{
	json_t *words = move->from && command.s ? json_read(command, &(struct err){ "" }) : NULL;
	for (size_t i = 0; i < json_array_size(words); i++) {
		json_t *word = json_array_get(words, i);
		if (json_is_string(word))
			json_string_set_nocheck(word, store_move_path(a, move, slice_of(json_string_value(word))).s);
	}
	if (json_is_array(words)) {
		struct buf text = BUF_EMPTY;
		json_print(&text, words);
		command = buf_take(a, &text);
	}
	json_decref(words);
	return command;
}
