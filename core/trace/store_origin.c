#include "store_origin.h"

#include "build_id.h"

enum { IDENTIFIER_MAX = 32 };

/* Run files are untrusted, so a value is printed only if it looks like a version or a build id. */
static const char *identifier(struct store_run *run, const char *key)
{
	struct slice value = store_meta_get(run, key);
	bool plain = value.n > 0 && value.n <= IDENTIFIER_MAX &&
		strspn(value.s, "0123456789abcdefghijklmnopqrstuvwxyz.+-~") == value.n;
	return plain ? value.s : "unknown";
}

static bool is_from_this_release(struct store_run *run)
{
	return slice_is(store_meta_get(run, STORE_DLAB), DLAB_VERSION);
}

bool store_is_from_this_build(struct store_run *run)
{
	return is_from_this_release(run) && slice_is(store_meta_get(run, STORE_BUILD), build_id());
}

char *store_foreign_origin(struct store_run *run)
{
	if (store_is_from_this_build(run))
		return NULL;
	if (is_from_this_release(run))
		return xasprintf("another build of dlab %s made this run (build %s; this is build %s)", DLAB_VERSION,
			identifier(run, STORE_BUILD), build_id());
	return xasprintf("another release made this run (dlab %s; this is dlab %s)", identifier(run, STORE_DLAB),
		DLAB_VERSION);
}
