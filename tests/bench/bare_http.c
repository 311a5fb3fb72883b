/* bare_http.c - the least that a server on libmicrohttpd can do: read a request, and send a constant reply.
 * It prints its port, and runs until its input ends. */
#include <microhttpd.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

static enum MHD_Result on_request(void *response, struct MHD_Connection *connection, const char *,
	const char *, const char *, const char *, size_t *size, void **context)
{
	if (*context && *size == 0)
		return MHD_queue_response(connection, MHD_HTTP_OK, response);
	*context = connection;
	*size = 0;
	return MHD_YES;
}

int main(void)
{
	static char reply[] = "{\"type\":\"echo_ok\",\"echo\":\"hello\"}\n";
	struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	struct MHD_Response *response = MHD_create_response_from_buffer(strlen(reply), reply, MHD_RESPMEM_PERSISTENT);
	MHD_add_response_header(response, "Content-Type", "application/json");
	struct MHD_Daemon *server = MHD_start_daemon(MHD_USE_EPOLL_INTERNAL_THREAD, 0, NULL, NULL, on_request, response,
		MHD_OPTION_SOCK_ADDR, &address, MHD_OPTION_END);
	if (!server)
		return 1;
	printf("%d\n", MHD_get_daemon_info(server, MHD_DAEMON_INFO_BIND_PORT)->port);
	fflush(stdout);
	while (getchar() != EOF)
		;
	MHD_stop_daemon(server);
	return 0;
}
