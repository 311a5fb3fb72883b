/* The functions of libcurl that dlab uses. Call libcurl_load first. */
#ifndef DLAB_LIBCURL_H
#define DLAB_LIBCURL_H

#define CURL_DISABLE_TYPECHECK /* its macros cannot follow `libcurl.` */
#include <curl/curl.h>

#include "base/base.h"
#include "shared_library.h"

#define CURL_FUNCTIONS(X) \
	X(curl_easy_cleanup) X(curl_easy_escape) X(curl_easy_getinfo) X(curl_easy_init) X(curl_easy_perform) \
	X(curl_easy_reset) X(curl_easy_setopt) X(curl_easy_strerror) X(curl_free) X(curl_mime_addpart) \
	X(curl_mime_data) X(curl_mime_filename) X(curl_mime_free) X(curl_mime_init) X(curl_mime_name) \
	X(curl_mime_type) X(curl_multi_add_handle) X(curl_multi_cleanup) X(curl_multi_info_read) X(curl_multi_init) \
	X(curl_multi_perform) X(curl_multi_poll) X(curl_multi_remove_handle) X(curl_multi_setopt) \
	X(curl_multi_strerror) X(curl_slist_append) X(curl_slist_free_all) X(curl_url) X(curl_url_cleanup) \
	X(curl_url_get) X(curl_url_set) X(curl_version_info)

struct libcurl {
	CURL_FUNCTIONS(LIBRARY_MEMBER)
};

extern struct libcurl libcurl;

[[nodiscard]] int libcurl_load(struct err *);

#endif
