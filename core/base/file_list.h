/* file_list.h - sorted lists of files, and tests on their paths. Lists and strings live in the caller's arena. */
#ifndef DLAB_FILE_LIST_H
#define DLAB_FILE_LIST_H

#include "arena.h"

struct file_list {
	const char **path;
	size_t n, cap;
};

void file_list_add(struct arena *, struct file_list *, const char *path);
struct file_list file_list_sorted(struct file_list);
/* The regular files at any depth, relative to `folder`. Symbolic links are not followed. */
struct file_list file_list_tree(struct arena *, const char *folder);
/* The direct entries of a folder, except hidden ones and those that an operating system adds. */
struct file_list file_list_entries(struct arena *, const char *folder);
/* A hash of the names and contents of all files in a tree. */
const char *file_tree_digest(struct arena *, const char *folder);

char *path_join(struct arena *, const char *folder, const char *name);
const char *path_name(const char *path);
/* "" if the path has no folder. */
char *path_parent(struct arena *, const char *path);
/* With its dot; "" if there is none. */
const char *path_extension(const char *path);
bool path_same_file(const char *a, const char *b);

/* `words` is a list separated by spaces. Case is ignored. */
bool word_in(const char *word, const char *words);
/* The length of the path up to the end of its first component that is in `words`; 0 if there is none. */
size_t path_through(const char *path, const char *words);

/* Such as Thumbs.db, __MACOSX and lost+found. */
bool path_is_system_file(const char *path);
bool path_is_archive(const char *path);
bool path_is_source(const char *path);
/* Source code other than dlab's SDKs and third-party packages. */
bool path_is_own_source(const char *path);
/* A file of the SDK's package in a Java project. */
bool path_is_java_sdk(const char *path);

#endif
