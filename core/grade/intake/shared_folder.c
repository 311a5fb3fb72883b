#include "output_folder.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file_list.h"
#include "base/files.h"
#include "records.h"

static bool is_shared(const char *folder, struct stat *st)
{
	return stat(folder, st) == 0 && (st->st_mode & S_IWGRP) && !(st->st_mode & S_IWOTH);
}

/* With the set-group-ID bit, new files get the folder's group instead of their creator's. */
void shared_folder_enter(const char *folder)
{
	struct stat st;
	if (!is_shared(folder, &st))
		return;
	umask(umask(0) & ~(mode_t)S_IRWXG);
	if (st.st_gid != getegid() && !(st.st_mode & S_ISGID) && chmod(folder, (st.st_mode & ALLPERMS) | S_ISGID) != 0)
		fprintf(stderr, "Warning: new files in %s do not get its group; its owner can fix that with chmod g+s\n",
			folder);
}

int shared_folder_make_private(const char *path, struct err *e)
{
	struct stat st;
	if (folder_make(path, e) != 0)
		return -1;
	char *parent = xasprintf("%s/..", path);
	mode_t closed = is_shared(parent, &st) ? S_IRWXO : S_IRWXG | S_IRWXO;
	free(parent);
	if (stat(path, &st) == 0 && (!(st.st_mode & closed) || chmod(path, st.st_mode & ALLPERMS & ~closed) == 0))
		return 0;
	return err_errno(e, "cannot restrict access to %s", path);
}

/* Its own inode number in the name proves that dlab set the folder aside. */
bool shared_folder_is_left_scratch(const char *path)
{
	struct stat st;
	const char *suffix = strstr(path_name(path), ".left.");
	return suffix && lstat(path, &st) == 0 && strtoull(suffix + strlen(".left."), NULL, 10) == st.st_ino;
}

/* Working copies keep the permissions that a submission gave them, so only their owner may be able to delete them. */
void shared_folder_claim_scratch(const char *scratch)
{
	struct arena a;
	struct stat st;
	arena_init(&a);
	if (lstat(scratch, &st) == 0 && st.st_uid != geteuid())
		rename(scratch, arena_printf(&a, "%s.left.%llu", scratch, (unsigned long long)st.st_ino));
	const char *folder = path_parent(&a, scratch);
	struct file_list entries = file_list_entries(&a, folder);
	for (size_t i = 0; i < entries.n; i++)
		if (shared_folder_is_left_scratch(path_join(&a, folder, entries.path[i])))
			tree_remove(path_join(&a, folder, entries.path[i]), IGNORED_ERROR);
	arena_done(&a);
}
