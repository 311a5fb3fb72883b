#include "stale_build.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "compare.h"
#include "file_list.h"
#include "lab_files.h"
#include "rebuild.h"

enum { COARSEST_TIMESTAMP_S = 2 };

static void remove_cached(struct arena *a, const char *folder, const char *prefix, const char *inner_path)
{
	struct file_list entries = file_list_entries(a, folder);
	for (size_t i = 0; i < entries.n; i++)
		if (starts_with(entries.path[i], prefix))
			unlink(arena_printf(a, "%s/%s%s", folder, entries.path[i], inner_path));
}

/* The product is only backdated, because a custom build command may name a file that it cannot make again. */
static void backdate_product(const char *product, const char *source)
{
	struct stat built, saved;
	if (stat(product, &built) != 0 || stat(source, &saved) != 0 || built.st_mtime < saved.st_mtime)
		return;
	const struct timespec times[] = { { .tv_nsec = UTIME_OMIT }, { .tv_sec = saved.st_mtime - COARSEST_TIMESTAMP_S } };
	utimensat(AT_FDCWD, product, times, 0);
}

void stale_build_invalidate(const struct workspace *w, const char *lab, const char *saved)
{
	struct arena a = { 0 };
	const json_t *entry = json_get(json_get(w->doc, "labs"), lab);
	const char *product = json_get(entry, "build") ? rebuild_product(entry) : NULL;
	const char *source = path_join(&a, w->root, saved), *extension = path_extension(saved);
	if (product && is_source_file(saved) && !is_source_file(product))
		backdate_product(path_join(&a, w->root, product), source);
	if (strcmp(extension, ".py") == 0) {
		const char *name = path_name(saved), *module = arena_printf(&a, "%.*s.", (int)(extension - name), name);
		remove_cached(&a, path_join(&a, path_parent(&a, source), "__pycache__"), module, "");
	}
	if (strcmp(extension, ".rs") == 0)
		remove_cached(&a, path_join(&a, w->root, "target/debug/.fingerprint"), lab,
			arena_printf(&a, "/dep-bin-%s", lab));
	arena_done(&a);
}
