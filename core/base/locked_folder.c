#include "locked_folder.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "files.h"

int locked_folder_open(struct locked_folder *f, const char *parent, struct err *e)
{
	char *made = xasprintf("%s/dlab-XXXXXX", parent);
	f->path = mkdtemp(made) ? realpath(made, NULL) : NULL;
	free(made);
	if (!f->path)
		return err_errno(e, "cannot create a temporary folder in %s", parent);
	f->lock = open(f->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (f->lock >= 0)
		flock(f->lock, LOCK_SH | LOCK_NB);
	return 0;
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
