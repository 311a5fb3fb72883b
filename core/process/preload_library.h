/* preload_library.h - puts one of the libraries of core/preload, which are built into dlab, where nodes can load it. */
#ifndef DLAB_PRELOAD_LIBRARY_H
#define DLAB_PRELOAD_LIBRARY_H

#include "base/base.h"

/* Writes the file, unless it exists. False if that fails or if the file system allows no programs. */
bool preload_library_put(const char *path, struct slice library);

#endif
