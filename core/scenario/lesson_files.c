#include "lesson_files.h"

#include <stdlib.h>

#include "base/workspace.h"

int lesson_files_find(glob_t *files, const char *lab, const char *file, struct err *e)
{
	char *home = dlab_home(e);
	if (!home)
		return -1;
	struct buf pattern = BUF_EMPTY;
	for (const char *c = home; *c; c++)
		buf_printf(&pattern, "%s%c", strchr("*?[\\", *c) ? "\\" : "", *c);
	buf_printf(&pattern, "/stages/*/%s/%s", lab, file);
	*files = (glob_t){ 0 };
	int found = glob(buf_cstr(&pattern), 0, NULL, files);
	int rc = found == 0 || found == GLOB_NOMATCH ? 0 : err_set(e, "cannot read %s/stages", home);
	buf_done(&pattern);
	free(home);
	return rc;
}
