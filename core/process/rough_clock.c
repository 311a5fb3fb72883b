#include "rough_clock.h"

#include <stdlib.h>
#include <sys/statvfs.h>

#include "clock_library.h" /* made from core/preload/clock.c */
#include "files.h"

/* The variable with something before what it says already. */
static char *prepended(const char *name, const char *text, char joint)
{
	const char *old = getenv(name);
	return old && *old ? xasprintf("%s=%s%c%s", name, text, joint, old) : xasprintf("%s=%s", name, text);
}

bool rough_clock_put(const char *path)
{
	struct err e;
	struct statvfs place;
	if (!file_exists(path) && file_write_new(path, (struct slice){ clock_library, sizeof clock_library }, &e) != 0)
		return false;
	return statvfs(path, &place) == 0 && !(place.f_flag & ST_NOEXEC);
}

int rough_clock_env(const char *path, int64_t begin_ns, char **entries)
{
	int n = 0;
	entries[n++] = prepended("LD_PRELOAD", path, ':');
	entries[n++] = xasprintf("DLAB_CLOCK=%lld", (long long)begin_ns);
	/* A node with this sanitizer wants to be the first library, and refuses to start otherwise. */
	entries[n++] = prepended("ASAN_OPTIONS", "verify_asan_link_order=0", ':');
	return n;
}
