/* commonjs.h - JavaScript workspaces that use CommonJS. The SDK and the starters are ES modules, and are converted as
 * they are copied into such a workspace. */
#ifndef DLAB_COMMONJS_H
#define DLAB_COMMONJS_H

#include "base.h"

/* By its package.json, or else by its copy of the SDK. False if it has neither. */
bool commonjs_is_used(const char *root);
/* Rewrites one of dlab's own files. It knows only their forms of `import` and `export`. */
int commonjs_convert(const char *path, struct err *);

#endif
