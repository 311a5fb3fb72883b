#include "partial_runs.h"

#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/workspace.h"
#include "export/runfile.h"
#include "trace/store/db_file.h"

static void remove_run(const char *folder, const char *name)
{
	static const char *const ends[] = { "-wal", "-shm", "-journal", "" };
	char *path = xasprintf("%s/%s", folder, name);
	for (size_t i = 0; i < ARRAY_LEN(ends) && db_is_disposable_run(path); i++) {
		char *file = xasprintf("%s%s", path, ends[i]);
		unlink(file);
		free(file);
	}
	free(path);
}

/* A writer in a container has a PID that means nothing here, but its mark on the file shows. */
void partial_runs_remove_abandoned(void)
{
	struct workspace w;
	if (workspace_open(&w, &(struct err){ "" }) != 0)
		return;
	char *folder = xasprintf("%s/runs", w.state);
	DIR *d = opendir(folder);
	workspace_close(&w);
	for (const struct dirent *e; d && (e = readdir(d));) {
		pid_t writer = runfile_writer(e->d_name);
		if (writer && kill(writer, 0) != 0 && errno == ESRCH && !db_is_in_use(dirfd(d), e->d_name))
			remove_run(folder, e->d_name);
	}
	if (d)
		closedir(d);
	free(folder);
}
