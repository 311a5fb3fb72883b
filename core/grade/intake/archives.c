#include "archives.h"

#include "base/install_advice.h"

int archives_load(struct archives *lib, struct err *e)
{
	static const char *const names[] = { ARCHIVE_FUNCTIONS(LIBRARY_NAME) NULL };
	if (shared_library_load("libarchive.so.13", names, lib))
		return 0;
	return err_set(e, "grading needs libarchive (%s)", advice_for_packages("libarchive13"));
}
