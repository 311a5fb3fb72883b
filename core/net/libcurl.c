#include "libcurl.h"

#include "base/install_advice.h"

struct libcurl libcurl;

int libcurl_load(struct err *e)
{
	static const char *const names[] = { CURL_FUNCTIONS(LIBRARY_NAME) NULL };
	if (shared_library_load("libcurl.so.4", names, &libcurl) ||
		shared_library_load("libcurl-gnutls.so.4", names, &libcurl))
		return 0;
	return err_set(e, "this needs libcurl (%s)", advice_for_packages("libcurl4"));
}
