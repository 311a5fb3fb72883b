#include "locked_folder.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "file_list.h"
#include "files.h"
#include "libc_compat.h"
#include "subprocess.h"

/* A symbolic link to the folder's own name, so that a copy that a user keeps under another name is not marked. */
#define MARKER ".dlab-scratch"

/* The lock comes first, so `dlab clean` never finds the folder marked and unlocked. Without locks or links in the file
 * system, the folder is still usable. */
char *locked_folder_create(const char *parent, int *lock)
{
	char *path = xasprintf("%s/dlab-XXXXXX", parent);
	if (!mkdtemp(path)) {
		free(path);
		return NULL;
	}
	*lock = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	flock(*lock, LOCK_SH | LOCK_NB);
	(void)!symlinkat(path_name(path), *lock, MARKER);
	return path;
}

bool locked_folder_is_marked(const char *path)
{
	char *marker = xasprintf("%s/" MARKER, path), name[NAME_MAX + 1] = "";
	bool is_marked = readlink(marker, name, NAME_MAX) > 0 && strcmp(name, path_name(path)) == 0;
	free(marker);
	return is_marked;
}

int locked_folder_open(struct locked_folder *f, const char *parent, struct err *e)
{
	char *absolute = realpath(parent, NULL);
	f->path = absolute ? locked_folder_create(absolute, &f->lock) : NULL;
	free(absolute);
	return f->path ? 0 : err_errno(e, "cannot create a temporary folder in %s", parent);
}

/* It forks twice, because the end of a run kills every descendant of its process. */
void locked_folder_remove_on_exit(const struct locked_folder *f)
{
	pid_t pid = f->path ? fork() : -1;
	if (pid > 0)
		subprocess_wait(pid);
	if (pid != 0)
		return;
	if (setsid() >= 0 && fork() == 0) {
		closefrom(0);
		if (flock(open(f->path, O_RDONLY | O_DIRECTORY), LOCK_EX) == 0)
			tree_remove(f->path, &(struct err){ "" });
	}
	_exit(0);
}

void locked_folder_close(struct locked_folder *f)
{
	struct err ignored;
	if (!f->path)
		return;
	tree_remove(f->path, &ignored);
	if (f->lock >= 0)
		close(f->lock);
	free(f->path);
	f->path = NULL;
}

int folder_wait_for_lock(const char *path)
{
	int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	while (flock(fd, LOCK_EX) != 0 && errno == EINTR)
		;
	return fd;
}
