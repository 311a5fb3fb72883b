#include "archives.h"

#include <dlfcn.h>

int archives_load(struct archives *lib, struct err *e)
{
	void *handle = dlopen("libarchive.so.13", RTLD_NOW);
	bool whole = handle;
#define X(name) \
	if (whole) { \
		void *found = dlsym(handle, #name); \
		memcpy(&lib->name, &found, sizeof found); \
		whole = found; \
	}
	ARCHIVE_FUNCTIONS(X)
#undef X
	return whole ? 0 : err_set(e, "grading needs libarchive; install it with `apt-get install libarchive13`");
}
