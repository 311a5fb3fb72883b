#include "libmicrohttpd.h"

#include "base/install_advice.h"

struct libmicrohttpd mhd;

int libmicrohttpd_load(struct err *e)
{
	static const char *const names[] = { MICROHTTPD_FUNCTIONS(LIBRARY_NAME) NULL };
	if (shared_library_load("libmicrohttpd.so.12", names, &mhd))
		return 0;
	return err_set(e, "--serve needs libmicrohttpd (%s)", advice_to_install(PACKAGE_MICROHTTPD));
}
