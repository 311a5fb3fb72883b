#include "http_server.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define SOCKET_VARIABLE "DLAB_SERVE_SOCKET"

enum { CONTAINER_PORTS = 10 }; /* docker/lab/hub relays this many, from the default port on */

static int new_socket(void)
{
	return socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
}

static int shared_socket(void)
{
	const char *number = getenv(SOCKET_VARIABLE);
	return number ? (int)strtol(number, NULL, 10) : -1;
}

bool listener_is_inherited(void)
{
	return getenv(SOCKET_VARIABLE) != NULL;
}

void listener_stop_sharing(void)
{
	int fd = shared_socket();
	if (fd < 0)
		return;
	shutdown(fd, SHUT_RDWR); /* other children have inherited it too */
	close(fd);
	unsetenv(SOCKET_VARIABLE);
}

void listener_share_with_children(void)
{
	char *number = xasprintf("%d", new_socket()); /* the run reports a failure */
	setenv(SOCKET_VARIABLE, number, 1);
	free(number);
}

int listener_port(int listener)
{
	struct sockaddr_in address = { 0 };
	socklen_t size = sizeof address;
	getsockname(listener, (struct sockaddr *)&address, &size);
	return ntohs(address.sin_port);
}

char *listener_forwarded_url(int port)
{
	const char *codespace = getenv("CODESPACE_NAME"), *domain = getenv("GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN");
	if (codespace && domain)
		return xasprintf("https://%s-%d.%s", codespace, port, domain);
	const char *first = getenv("DLAB_HOST_PORT");
	int offset = port - SERVE_DEFAULT_PORT;
	if (!first || offset < 0 || offset >= CONTAINER_PORTS)
		return NULL;
	return xasprintf("http://localhost:%ld", strtol(first, NULL, 10) + offset);
}

static int bind_and_listen(int fd, const struct serve_options *o, struct err *e)
{
	const struct sockaddr_in address = { .sin_family = AF_INET, .sin_port = htons((uint16_t)o->port),
		.sin_addr.s_addr = htonl(o->is_shared ? INADDR_ANY : INADDR_LOOPBACK) };
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	if (bind(fd, (const struct sockaddr *)&address, sizeof address) == 0 && listen(fd, SOMAXCONN) == 0)
		return 0;
	if (errno == EADDRINUSE)
		return err_set(e, "port %d is already in use; choose another one with --port", (int)o->port);
	return err_set(e, "cannot listen on port %d (%s); choose another one with --port", (int)o->port, strerror(errno));
}

/* Closes the socket if it fails. */
static int listen_with(int fd, const struct serve_options *o, struct err *e)
{
	if (fd < 0 || fcntl(fd, F_SETFD, FD_CLOEXEC) != 0)
		return err_errno(e, "cannot create a socket");
	if (listener_port(fd) != 0 || bind_and_listen(fd, o, e) == 0)
		return fd;
	close(fd);
	return -1;
}

int listener_open(const struct serve_options *o, struct err *e)
{
	return listen_with(listener_is_inherited() ? shared_socket() : new_socket(), o, e);
}

int listener_open_ipv6(int port)
{
	const struct sockaddr_in6 address = { .sin6_family = AF_INET6, .sin6_port = htons((uint16_t)port),
		.sin6_addr = in6addr_loopback };
	int fd = socket(AF_INET6, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -1;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	if (bind(fd, (const struct sockaddr *)&address, sizeof address) == 0 && listen(fd, SOMAXCONN) == 0)
		return fd;
	if (errno == EADDRINUSE)
		printf("Another program has port %d on ::1, so use 127.0.0.1 instead of localhost.\n", port);
	close(fd);
	return -1;
}

int listener_open_loopback(int port, struct err *e)
{
	return listen_with(new_socket(), &(struct serve_options){ .port = port }, e);
}

int listener_open_at(const char *address, int port)
{
	struct sockaddr_in at = { .sin_family = AF_INET, .sin_port = htons((uint16_t)port) };
	errno = EINVAL;
	if (inet_pton(AF_INET, address, &at.sin_addr) != 1)
		return -1;
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -1;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	if (bind(fd, (const struct sockaddr *)&at, sizeof at) == 0 && listen(fd, SOMAXCONN) == 0)
		return fd;
	int error = errno;
	close(fd);
	errno = error;
	return -1;
}
