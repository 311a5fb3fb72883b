#include "source_tree.h"

#include <fts.h>
#include <stdlib.h>

#include "files.h"

/* A link may lead to a home folder or a whole disk, so only this many entries behind each link are read. */
enum { DEPTH_MAX = 13, LINKED_ENTRIES_MAX = 5000 };

bool is_source_file(const char *path)
{
	const char *extension = path_extension(path);
	bool is_dependency_list = strcmp(extension, ".d") == 0; /* C compilers write these */
	return (path_is_source(path) && !is_dependency_list) || strcmp(extension, ".mk") == 0 ||
		word_in(path_name(path), "Makefile GNUmakefile Cargo.toml dlab.json");
}

/* vim creates the file 4913 to see whether it may write. */
static bool is_left_out(const char *name, bool is_folder)
{
	if (*name == '.')
		return true;
	if (is_folder)
		return word_in(name, "bin build target node_modules __pycache__ venv");
	return strchr("~#", name[strlen(name) - 1]) || word_in(path_extension(name), ".o .pyc .tmp .swp .md") ||
		word_in(name, "dlab-screen.txt Cargo.lock 4913");
}

/* fts skips a link to a folder that it is already in. */
void source_tree_walk(const char *root, const char *subfolder, source_visitor *visit, void *ctx)
{
	char *top = xasprintf("%s%s%s", root, *subfolder ? "/" : "", subfolder);
	FTS *tree = fts_open((char *[]){ top, NULL }, FTS_LOGICAL | FTS_NOCHDIR, NULL);
	const FTSENT *link = NULL; /* the outermost linked folder that the walk is in */
	int linked_entries = 0;
	for (FTSENT *f; tree && (f = fts_read(tree));) {
		if (link && f->fts_level <= link->fts_level)
			link = NULL;
		linked_entries = link ? linked_entries + 1 : 0;
		bool is_folder = f->fts_info == FTS_D;
		if (f->fts_level > 0 && (f->fts_level > DEPTH_MAX || linked_entries > LINKED_ENTRIES_MAX ||
			is_left_out(f->fts_name, is_folder)))
			fts_set(tree, f, FTS_SKIP);
		else if (f->fts_info == FTS_F)
			visit(ctx, f->fts_path + strlen(root) + 1, f->fts_statp);
		else if (is_folder && !link && file_is_link(f->fts_path))
			link = f;
	}
	if (tree)
		fts_close(tree);
	free(top);
}

struct listing {
	struct arena *arena;
	struct file_list files;
};

static void add_to_listing(void *ctx, const char *path, const struct stat *)
{
	struct listing *l = ctx;
	file_list_add(l->arena, &l->files, path);
}

struct file_list source_tree_list(struct arena *a, const char *root)
{
	struct listing l = { .arena = a };
	source_tree_walk(root, "", add_to_listing, &l);
	return file_list_sorted(l.files);
}
