#include "canvas.h"

#include <stdlib.h>

#include "base/files.h"
#include "base/workspace.h"
#include "grade/intake/records.h"

static const char *const system_files[] = {
	"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora, Red Hat */
	"/etc/ssl/ca-bundle.pem",                            /* openSUSE */
	"/etc/ssl/cert.pem",
};

static bool use_if_present(CURL *curl, const char *path)
{
	return file_exists(path) && libcurl.curl_easy_setopt(curl, CURLOPT_CAINFO, path) == CURLE_OK;
}

void certificates_choose(CURL *curl)
{
	const char *usual = libcurl.curl_version_info(CURLVERSION_NOW)->cainfo;
	if (!usual || file_exists(usual))
		return;
	for (size_t i = 0; i < ARRAY_LEN(system_files); i++)
		if (use_if_present(curl, system_files[i]))
			return;
	char *home = dlab_home(IGNORED_ERROR);
	char *own = home ? xasprintf("%s/ca-certificates.crt", home) : NULL;
	if (own)
		use_if_present(curl, own);
	free(own);
	free(home);
}
