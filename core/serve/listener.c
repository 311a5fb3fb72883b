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

static int new_socket(const char *address)
{
	return socket(address && strchr(address, ':') ? AF_INET6 : AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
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

void listener_share_with_children(const char *address)
{
	char *number = xasprintf("%d", new_socket(address)); /* the run reports a failure */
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

/* A dashboard's socket may be listening already. Closes the socket if it fails; errno then says why. */
static int listen_with(int fd, const char *address, int port)
{
	struct sockaddr_in ipv4 = { .sin_family = AF_INET, .sin_port = htons((uint16_t)port) };
	struct sockaddr_in6 ipv6 = { .sin6_family = AF_INET6, .sin6_port = ipv4.sin_port };
	if (fd < 0 || (fcntl(fd, F_SETFD, FD_CLOEXEC) == 0 && listener_port(fd) != 0))
		return fd;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	int rc = -1;
	errno = EINVAL; /* also for a multicast address, which bind would accept */
	if (inet_pton(AF_INET, address, &ipv4.sin_addr) == 1 && ntohl(ipv4.sin_addr.s_addr) < INADDR_UNSPEC_GROUP)
		rc = bind(fd, (const struct sockaddr *)&ipv4, sizeof ipv4);
	else if (inet_pton(AF_INET6, address, &ipv6.sin6_addr) == 1)
		rc = bind(fd, (const struct sockaddr *)&ipv6, sizeof ipv6);
	if (rc == 0 && listen(fd, SOMAXCONN) == 0)
		return fd;
	int error = errno;
	close(fd);
	errno = error;
	return -1;
}

static int explain_failure(const char *address, int port, struct err *e)
{
	if (errno == EADDRINUSE)
		return err_set(e, "port %d is already in use; choose another one with --port", port);
	if (errno == EINVAL || errno == EADDRNOTAVAIL)
		return err_set(e, "cannot listen on \"%s\"; --bind takes an IP address of this machine, such as one that "
			"`hostname -I` prints", address);
	return err_set(e, "cannot listen on port %d (%s); choose another one with --port", port, strerror(errno));
}

int listener_open(const struct serve_options *o, struct err *e)
{
	const char *usual = o->is_shared ? "0.0.0.0" : "127.0.0.1", *address = o->address ? o->address : usual;
	int fd = listen_with(listener_is_inherited() ? shared_socket() : new_socket(address), address, (int)o->port);
	return fd >= 0 ? fd : explain_failure(address, (int)o->port, e);
}

int listener_open_ipv6(int port)
{
	int fd = listener_open_at("::1", port);
	if (fd < 0 && errno == EADDRINUSE)
		printf("Another program has port %d on ::1, so use 127.0.0.1 instead of localhost.\n", port);
	return fd;
}

int listener_open_loopback(int port, struct err *e)
{
	int fd = listener_open_at("127.0.0.1", port);
	return fd >= 0 ? fd : explain_failure("127.0.0.1", port, e);
}

int listener_open_at(const char *address, int port)
{
	return listen_with(new_socket(address), address, port);
}
