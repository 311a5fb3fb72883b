#include "demo_recordings.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <unistd.h>

#include "file_list.h"
#include "files.h"
#include "subprocess.h"
#include "workspace.h"

int demo_record(const char *scenario, const char *to, const char *scratch, struct err *e)
{
	const char *argv[] = { "dlab", "demo", scenario, "--record", to, NULL };
	return dlab_run_quietly(argv, scratch, e) == 0 ? 0 : err_set(e, "cannot record the demo %s", scenario);
}

static int record_all(struct arena *a, const char *home, const char *folder, struct err *e)
{
	const char *stages = path_join(a, home, "stages"), *scratch = arena_printf(a, "%s.scratch", folder);
	struct file_list files = file_list_tree(a, stages);
	int rc = folder_make(folder, e) == 0 ? folder_make(scratch, e) : -1;
	for (size_t i = 0; i < files.n && rc == 0; i++) {
		const char *name = path_name(files.path[i]);
		if (fnmatch("*/*/*.scenario", files.path[i], FNM_PATHNAME) == 0)
			rc = demo_record(path_join(a, stages, files.path[i]),
				arena_printf(a, "%s/%.*s.db", folder, (int)(path_extension(name) - name), name), scratch, e);
	}
	tree_remove(scratch, &(struct err){ "" });
	return rc;
}

int demo_recordings_make(const char *folder, struct err *e)
{
	struct arena a;
	char *named = dlab_home(e), *home = named ? realpath(named, NULL) : NULL;
	int rc = named && !home ? err_errno(e, "cannot find %s", named) : -1;
	arena_init(&a);
	if (home && file_is_folder(path_join(&a, home, "recordings")))
		rc = folder_copy_new(path_join(&a, home, "recordings"), folder, NULL, e);
	else if (home)
		rc = record_all(&a, home, folder, e);
	arena_done(&a);
	free(home);
	free(named);
	return rc;
}
