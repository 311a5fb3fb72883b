#include "sockets.h"

#include "phase.h"

enum { CLOSE_MS = 5000 };

struct files {
	struct play *p;
	int limit, now;
};

static bool files_are_closed(void *arg)
{
	struct files *f = arg;
	f->now = play_open_files(f->p, 0);
	return f->now <= f->limit;
}

int need_files_closed(struct play *p, int before, const char *what, const char *hint)
{
	struct files f = { p, before + LEAK_SLACK, before };
	if (before < 0)
		play_skip(p, "the check for leaked descriptors", FILES_UNKNOWN);
	if (before < 0 || play_sock_wait(p, files_are_closed, &f, CLOSE_MS))
		return f.now;
	struct demand d = { "resource cleanup: no file descriptor leaks",
		play_text(p, "about as many open files after %s as before them (%d)", what, before), hint, RULE_NO_LEAKS };
	sock_fail_node(p, 0, &d, play_text(p, "the server has %d open files", f.now));
}
