#include "preload_library.h"

#include <sys/statvfs.h>

#include "base/files.h"

bool preload_library_put(const char *path, struct slice library)
{
	struct err ignored;
	struct statvfs place;
	if (!file_exists(path) && file_write_new(path, library, &ignored) != 0)
		return false;
	return statvfs(path, &place) == 0 && !(place.f_flag & ST_NOEXEC);
}
