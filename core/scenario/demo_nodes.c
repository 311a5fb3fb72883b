#include "lesson_files.h"

#include <stdlib.h>

#include "base/files.h"

char *demo_node_path(const char *path)
{
	const char *old = strstr(path, "/tests/nodes/");
	if (!old || file_exists(path))
		return xstrdup(path);
	char *moved = xasprintf("%.*s/solutions/demos%s", (int)(old - path), path, strrchr(path, '/'));
	if (file_exists(moved))
		return moved;
	free(moved);
	return xstrdup(path);
}
