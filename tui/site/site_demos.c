/* site_demos.c - a page for each bundled demo. */
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/scratch.h"
#include "cli/command/cmd.h"
#include "demos/demo_page.h"
#include "demos/demo_session.h"
#include "site.h"

static int play(const struct scenario *demo, const char *links, struct buf *page, struct err *e)
{
	struct demo_cluster cluster;
	struct demo_session session;
	int rc = demo_cluster_init(&cluster, demo, "sim", (uint64_t)demo->seed, NULL, e);
	if (rc == 0) {
		rc = session_open(&session, demo, &cluster, true, e);
		if (rc == 0)
			rc = session_play_all(&session, false, e) == EXIT_PASSED ? 0 : -1;
		if (rc == 0)
			rc = demo_page_print_linked(page, session.path, demo, links, e);
		session_close(&session);
	}
	demo_cluster_done(&cluster);
	return rc;
}

/* A case study always uses its recording, so that making a site needs no server. */
static char *recording_of(struct site *s, const struct scenario *demo)
{
	const struct site_page *lesson = demo->lab ? site_page_named(s, slice_of(demo->lab)) : NULL;
	if (lesson && lesson->kind == SITE_OTHER)
		return xasprintf("%.*s.db", (int)(strlen(demo->path) - strlen(SCENARIO_EXTENSION)), demo->path);
	return demo_recording(demo);
}

static int add_demo(struct site *s, const struct scenario *demo, struct err *e)
{
	struct buf page = BUF_EMPTY;
	const char *links = site_demo_links(s, demo);
	char *recording = recording_of(s, demo);
	int rc = recording ? demo_page_print_linked(&page, recording, demo, links, e) : play(demo, links, &page, e);
	if (rc == 0)
		site_add_file(s, site_demo_file(s, demo), &page);
	buf_done(&page);
	free(recording);
	return rc == 0 ? 0 : err_wrap(e, "cannot play the demo %s (--no-demos leaves the demos out)", demo->name);
}

/* A demo stores its run below the current folder, so they are played in a temporary one. */
int site_build_demos(struct site *s, struct err *e)
{
	if (!s->demos.n)
		return 0;
	struct locked_folder folder = { 0 };
	int back = open(".", O_PATH | O_CLOEXEC);
	if (back < 0)
		return err_errno(e, "cannot open the current folder");
	int rc = locked_folder_open(&folder, scratch_folder(), e);
	locked_folder_remove_on_exit(&folder);
	if (rc == 0 && chdir(folder.path) != 0)
		rc = err_errno(e, "cannot enter %s", folder.path);
	for (size_t i = 0; rc == 0 && i < s->demos.n; i++)
		rc = add_demo(s, s->demos.demo[i], e);
	if (fchdir(back) != 0 && rc == 0)
		rc = err_errno(e, "cannot return to the current folder");
	close(back);
	locked_folder_close(&folder);
	return rc;
}
