#include "output_file.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

int output_file_open(struct output_file *t, const char *path, struct err *e)
{
	struct stat st;
	*t = (struct output_file){ path, NULL, stdout };
	if (!path || strcmp(path, "-") == 0) {
		t->path = NULL;
		return 0;
	}
	bool in_place = (stat(path, &st) == 0 && !S_ISREG(st.st_mode)) || strcmp(path, "/dev/stdout") == 0;
	t->part = in_place ? NULL : xasprintf("%s.part-%ld", path, (long)getpid());
	t->file = t->part ? fopen(t->part, "wx") : fopen(path, "w");
	if (t->file)
		return 0;
	err_errno(e, "cannot write %s", path);
	free(t->part);
	return -1;
}

int output_file_close(struct output_file *t, bool whole, struct err *e)
{
	if (!t->path)
		return 0; /* main looks after stdout */
	bool bad = ferror(t->file);
	bad |= fclose(t->file) != 0;
	if (whole && (bad || (t->part && rename(t->part, t->path) != 0)))
		whole = err_errno(e, "cannot write %s", t->path) == 0;
	if (!whole && t->part)
		unlink(t->part);
	free(t->part);
	return whole ? 0 : -1;
}
