#include "file_list.h"

#include <dirent.h>
#include <fnmatch.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/stat.h>

#include "array.h"
#include "compare.h"
#include "language_table.h"

void file_list_add(struct arena *a, struct file_list *list, const char *path)
{
	ARENA_APPEND(a, list->path, list->n, list->cap, arena_printf(a, "%s", path));
}

struct file_list file_list_sorted(struct file_list list)
{
	if (list.n)
		qsort(list.path, list.n, sizeof *list.path, compare_string);
	return list;
}

struct file_list file_list_tree(struct arena *a, const char *folder)
{
	struct file_list list = { 0 };
	char *roots[] = { path_join(a, folder, "."), NULL };
	FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
	for (const FTSENT *f; tree && (f = fts_read(tree));)
		if (f->fts_info == FTS_F)
			file_list_add(a, &list, f->fts_path + strlen(roots[0]) + 1);
	if (tree)
		fts_close(tree);
	return file_list_sorted(list);
}

struct file_list file_list_entries(struct arena *a, const char *folder)
{
	struct file_list list = { 0 };
	DIR *dir = opendir(folder);
	for (const struct dirent *entry; dir && (entry = readdir(dir));)
		if (entry->d_name[0] != '.' && !path_is_system_file(entry->d_name))
			file_list_add(a, &list, entry->d_name);
	if (dir)
		closedir(dir);
	return file_list_sorted(list);
}

const char *file_tree_digest(struct arena *a, const char *folder)
{
	struct file_list files = file_list_tree(a, folder);
	uint64_t hash = 1;
	for (size_t i = 0; i < files.n; i++) {
		char block[16384];
		FILE *f = fopen(path_join(a, folder, files.path[i]), "rbe");
		hash = hash_bytes(hash, files.path[i], strlen(files.path[i]) + 1);
		for (size_t n; f && (n = fread(block, 1, sizeof block, f)) > 0;)
			hash = hash_bytes(hash, block, n);
		if (f)
			fclose(f);
	}
	return arena_printf(a, "%016llx", (unsigned long long)hash);
}

char *path_join(struct arena *a, const char *folder, const char *name)
{
	return arena_printf(a, "%s%s%s", folder, *folder && *name ? "/" : "", name);
}

const char *path_name(const char *path)
{
	const char *slash = strrchr(path, '/');
	return slash ? slash + 1 : path;
}

char *path_parent(struct arena *a, const char *path)
{
	const char *slash = strrchr(path, '/');
	return arena_printf(a, "%.*s", slash ? (int)(slash - path) : 0, path);
}

const char *path_extension(const char *path)
{
	const char *dot = strrchr(path_name(path), '.');
	return dot ? dot : path + strlen(path);
}

bool path_same_file(const char *a, const char *b)
{
	struct stat x, y;
	return stat(a, &x) == 0 && stat(b, &y) == 0 && x.st_dev == y.st_dev && x.st_ino == y.st_ino;
}

static bool listed(const char *word, size_t length, const char *words)
{
	while (*words) {
		size_t n = strcspn(words, " ");
		if (n == length && strncasecmp(word, words, n) == 0)
			return true;
		words += n + (words[n] == ' ');
	}
	return false;
}

bool word_in(const char *word, const char *words)
{
	return listed(word, strlen(word), words);
}

size_t path_through(const char *path, const char *words)
{
	for (const char *at = path; *at;) {
		size_t n = strcspn(at, "/");
		if (listed(at, n, words))
			return (size_t)(at - path) + n;
		at += n + (at[n] == '/');
	}
	return 0;
}

bool path_is_system_file(const char *path)
{
	static const char *const patterns[] = {
		"__MACOSX", ".DS_Store", "._*", "Icon\r", "Network Trash Folder", "Temporary Items", /* macOS */
		"Thumbs.db*", "ehthumbs*.db", "desktop.ini", "$RECYCLE.BIN", "System Volume Information", "~$*", "*.lnk",
		"*Zone.Identifier", /* from Windows into WSL */
		"lost+found", "@eaDir", "#recycle", /* Linux, and network storage */
	};
	for (size_t i = 0; i < ARRAY_LEN(patterns); i++)
		if (fnmatch(patterns[i], path_name(path), FNM_CASEFOLD) == 0)
			return true;
	return false;
}

bool path_is_archive(const char *path)
{
	const char *extension = path_extension(path);
	return word_in(extension, ".zip .tar .tgz .txz .tbz2 .7z .rar") ||
		(word_in(extension, ".gz .xz .bz2 .zst") && strcasestr(path_name(path), ".tar"));
}

bool path_is_source(const char *path)
{
	if (slice_ends_with(slice_of(path), ".d.ts")) /* only types, which no node runs */
		return false;
	return word_in(path_extension(path), ".py .c .h .go .cc .cpp .cxx .hpp .rs .java .kt .scala .clj .js .mjs .cjs .ts "
		".mts .cts .rb .cs .fs .ml .hs .erl .ex .exs .lua .pl .php .sh .swift .zig .nim .jl .r .d .dart .rkt .scm "
		".lisp");
}

bool path_is_java_sdk(const char *path)
{
	return strstr(path, "src/main/java/dlab/");
}

bool path_is_own_source(const char *path)
{
	static const char libraries[] = "vendor vendored _vendor third_party third-party thirdparty 3rdparty external "
		"deps node_modules site-packages target cJSON.c cJSON.h jsmn.h uthash.h json.hpp stb_ds.h";
	if (!path_is_source(path) || path_is_java_sdk(path) || path_through(path, libraries))
		return false;
	for (size_t i = 0; sdk_source_at(i); i++)
		if (path_through(path, sdk_source_at(i)))
			return false;
	return true;
}
