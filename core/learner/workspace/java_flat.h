/* java_flat.h - Java workspaces without packages, which have Dlab.java at the top and LAB/Main.java. The SDK and the
 * starters are converted as they are copied into such a workspace. */
#ifndef DLAB_JAVA_FLAT_H
#define DLAB_JAVA_FLAT_H

#include "base.h"

/* Removes the package declaration and the imports of the SDK from one of dlab's own files. */
int java_flat_convert(const char *path, struct err *);

#endif
