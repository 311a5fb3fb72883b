#include "libmicrohttpd.h"

struct libmicrohttpd mhd;

int libmicrohttpd_load(struct err *e)
{
	static const char *const names[] = { MICROHTTPD_FUNCTIONS(LIBRARY_NAME) NULL };
	if (shared_library_load("libmicrohttpd.so.12", names, &mhd))
		return 0;
	return err_set(e, "--serve needs libmicrohttpd; install it with `apt-get install libmicrohttpd12`");
}
