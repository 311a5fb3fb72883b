#include "shared_library.h"

#include <dlfcn.h>
#include <string.h>

bool shared_library_load(const char *file, const char *const *names, void *functions)
{
	void *library = dlopen(file, RTLD_NOW);
	for (size_t i = 0; library && names[i]; i++) {
		void *found = dlsym(library, names[i]);
		if (!found)
			return false;
		memcpy((char *)functions + i * sizeof found, (const void *)&found, sizeof found);
	}
	return library;
}
