#include "imports.h"

#include "arena_text.h"
#include "compare.h"
#include "files.h"
#include "source_tree.h"
#include "text_match.h"

enum { SOURCE_BYTES_MAX = 1 << 20 };

/* "../raft/log.ts", path = "../raft" and Go's "dlab/raft/log" */
#define BY_PATH "[\"'](dlab/|(\\.\\./)+)%s[/\"']"
/* from raft.log, import raft.Log and #include "raft/log.h", all of which would find the lab's own raft first */
#define BY_NAME "^[ \t]*(from |import (static )?|#include \")%s[./ ]"

static bool names_folder(struct arena *a, const char *code, const char *importer, const char *name)
{
	if (!strstr(code, name) || name[strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-")])
		return false;
	const char *own = path_join(a, importer, name);
	bool is_hidden = file_exists(own) || file_exists(arena_printf(a, "%s.py", own)) ||
		file_exists(arena_printf(a, "%s.h", own));
	return regex_match(a, arena_printf(a, BY_PATH, name), code) ||
		(!is_hidden && regex_match(a, arena_printf(a, BY_NAME, name), code));
}

static void add_imports(struct arena *a, const char *root, const char *folder, struct file_list *found)
{
	const char *importer = path_join(a, root, folder), *parent = path_parent(a, folder);
	const struct file_list files = source_tree_list(a, importer);
	const struct file_list neighbours = file_list_entries(a, path_join(a, root, parent));
	for (size_t i = 0; i < files.n; i++) {
		const char *code = !is_source_file(files.path[i]) ? NULL :
			arena_read(a, path_join(a, importer, files.path[i]), SOURCE_BYTES_MAX, &(struct err){ "" }).s;
		for (size_t k = 0; code && k < neighbours.n; k++) {
			const char *other = path_join(a, parent, neighbours.path[k]);
			if (names_folder(a, code, importer, neighbours.path[k]) && !imports_include(*found, other) &&
				file_is_folder(path_join(a, root, other)))
				file_list_add(a, found, other);
		}
	}
}

struct file_list imported_folders(struct arena *a, const char *root, const char *folder)
{
	struct file_list found = { 0 };
	file_list_add(a, &found, folder);
	for (size_t i = 0; i < found.n; i++)
		add_imports(a, root, found.path[i], &found);
	return (struct file_list){ .path = found.path + 1, .n = found.n - 1 };
}

bool imports_include(struct file_list imports, const char *path)
{
	for (size_t i = 0; i < imports.n; i++)
		if (path_is_within(path, imports.path[i]))
			return true;
	return false;
}
