#include "partial_runs.h"

#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "db_file.h"
#include "runfile.h"
#include "workspace.h"

static void remove_run(int folder, const char *name)
{
	static const char *const ends[] = { "-wal", "-shm", "-journal", "" };
	for (size_t i = 0; i < ARRAY_LEN(ends); i++) {
		char *file = xasprintf("%s%s", name, ends[i]);
		unlinkat(folder, file, 0);
		free(file);
	}
}

/* A writer in a container has a PID that means nothing here, but its mark on the file shows. */
void partial_runs_remove_abandoned(void)
{
	struct workspace w;
	if (workspace_open(&w, &(struct err){ "" }) != 0)
		return;
	char *folder = xasprintf("%s/runs", w.state);
	DIR *d = opendir(folder);
	free(folder);
	workspace_close(&w);
	if (!d)
		return;
	for (const struct dirent *e; (e = readdir(d));) {
		pid_t writer = runfile_writer(e->d_name);
		if (writer && kill(writer, 0) != 0 && errno == ESRCH && !db_is_in_use(dirfd(d), e->d_name))
			remove_run(dirfd(d), e->d_name);
	}
	closedir(d);
}
