/* build_id.h - identifies the sources that this program was built from.
 *
 * Two builds with the same version number may give different runs for one seed. The build id tells them apart. The
 * Makefile hashes the names and contents of the source files, so the id does not depend on git, the compiler or the
 * build directory. */
#ifndef DLAB_BUILD_ID_H
#define DLAB_BUILD_ID_H

/* Twelve hexadecimal digits; static. */
const char *build_id(void);

#endif
