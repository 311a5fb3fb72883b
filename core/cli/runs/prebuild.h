/* prebuild.h - compiles dlab's own copy of the Go SDK at low priority while a lesson is being read, so that the first
 * save finds the standard library in Go's cache. It uses no file of the workspace: opening someone else's folder must
 * not run their build. The other languages have no cache outside the workspace. */
#ifndef DLAB_PREBUILD_H
#define DLAB_PREBUILD_H

/* On SIGTERM, it interrupts the build and waits for all of its processes. Returns an exit status. */
int prebuild_run(void);

#endif
