
#include <stdlib.h>

#include "base/file_list.h"
#include "base/workspace.h"
#include "package.h"

#define SHARE STUDENT_PACKAGE "/share/dlab"
#define AGENT "agent-image.tar"

/* The agent is where docker_image.c looks for it: in the build folder, or in an installation's lib/dlab. A dlab from
 * the relocatable archive also has its libraries and their licences there. */
static int add_programs(struct archive_writer *w, struct err *e)
{
	struct arena *a = &w->arena;
	char *self = realpath("/proc/self/exe", NULL);
	const char *folder = path_parent(a, self ? self : "");
	free(self);
	if (archive_add_file(w, STUDENT_PACKAGE "/bin/dlab", "/proc/self/exe", e) != 0 ||
	    archive_add_tree(w, STUDENT_PACKAGE "/lib/dlab/" AGENT, path_join(a, folder, "docker/" AGENT), e) != 0)
		return -1;
	return archive_add_tree(w, STUDENT_PACKAGE "/lib/dlab", path_join(a, folder, "../lib/dlab"), e);
}

static int fill(struct archive_writer *w, const char *home, const char *course, const char *recordings, struct err *e)
{
	const char *readme = path_join(&w->arena, home, "docker/grade/students-readme.txt");
	if (archive_add_file(w, STUDENT_PACKAGE "/README.txt", readme, e) != 0 || add_programs(w, e) != 0 ||
	    package_add_dlab(w, SHARE, home, e) != 0 || archive_add_tree(w, SHARE "/recordings", recordings, e) != 0)
		return -1;
	return archive_add_tree(w, SHARE "/" COURSE_INSTALLED, course, e);
}

int student_package_write(const char *course, const char *recordings, const char *to, struct err *e)
{
	struct archive_writer w;
	char *home = dlab_home(e);
	int rc = home ? archive_writer_open(&w, to, e) : -1;
	if (rc == 0)
		rc = archive_writer_close(&w, fill(&w, home, course, recordings, e), e);
	free(home);
	return rc;
}
