/* The functions of libmicrohttpd that dlab uses. Call libmicrohttpd_load first. */
#ifndef DLAB_LIBMICROHTTPD_H
#define DLAB_LIBMICROHTTPD_H

#include <microhttpd.h>

#include "base/base.h"
#include "shared_library.h"

#define MICROHTTPD_FUNCTIONS(X) \
	X(MHD_add_connection) X(MHD_add_response_header) X(MHD_create_response_from_buffer) X(MHD_destroy_response) \
	X(MHD_get_connection_info) X(MHD_get_daemon_info) X(MHD_get_timeout) X(MHD_http_unescape) \
	X(MHD_lookup_connection_value) X(MHD_queue_response) X(MHD_quiesce_daemon) X(MHD_resume_connection) X(MHD_run) \
	X(MHD_start_daemon) X(MHD_stop_daemon) X(MHD_suspend_connection)

struct libmicrohttpd {
	MICROHTTPD_FUNCTIONS(LIBRARY_MEMBER)
};

extern struct libmicrohttpd mhd;

[[nodiscard]] int libmicrohttpd_load(struct err *);

#endif
