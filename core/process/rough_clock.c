#include "rough_clock.h"

#include <stdlib.h>

#include "preload_library.h"

static const unsigned char clock_library[] = {
#embed <clock.so> /* built from core/preload */
};

/* The variable with something before what it says already. */
static char *prepended(const char *name, const char *text, char joint)
{
	const char *old = getenv(name);
	return old && *old ? xasprintf("%s=%s%c%s", name, text, joint, old) : xasprintf("%s=%s", name, text);
}

bool rough_clock_put(const char *path)
{
	return preload_library_put(path, (struct slice){ (const char *)clock_library, sizeof clock_library });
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
