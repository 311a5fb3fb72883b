#include "walk.h"

#include <stdlib.h>

#include "base/files.h"
#include "base/workspace.h"
#include "judge/lab/registry.h"

enum { PARTS_MAX = 9, PATCH_MAX = 1 << 20 };

/* A course may leave out parts, so the number comes from the file's name. */
int walk_read(const struct lab *lab, const struct part *part, struct buf *patch, struct err *e)
{
	char *home = dlab_home(e);
	int found = home ? 0 : -1;
	for (int number = 1; number <= PARTS_MAX && !found && !registry_folder(lab->id); number++) {
		char *path = xasprintf("%s/solutions/%s/walk/%d-%s.patch", home, lab->id, number, part->id);
		if (file_exists(path))
			found = file_read(path, PATCH_MAX, patch, e) == 0 ? number : -1;
		free(path);
	}
	free(home);
	return found;
}

void walk_print(struct buf *out, struct slice patch, const struct style *s)
{
	for (size_t at = 0, n; at < patch.n; at += n + 1) {
		const char *line = patch.s + at, *end = memchr(line, '\n', patch.n - at);
		const char *colour = *line == '+' ? s->green : *line == '-' ? s->red : *line == '@' ? s->dim : "";
		n = end ? (size_t)(end - line) : patch.n - at;
		buf_printf(out, "%s%.*s%s\n", colour, (int)n, line, *colour ? s->off : "");
	}
}
