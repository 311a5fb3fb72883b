#include "etcd_cluster.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

enum { CONNECTIONS = 128, CHUNK = 4096, CALLER = 0, CALLEE = 1 };

/* One socket, and the bytes from it that the other socket has not taken yet. */
struct side {
	int fd;
	size_t at, n;
	char bytes[CHUNK + 1];
};

struct connection {
	bool open;
	int from, to; /* members; `from` may be unknown */
	struct side side[2];
};

struct etcd_relay {
	int listener[ETCD_MEMBERS], relay_port[ETCD_MEMBERS], member_port[ETCD_MEMBERS];
	int wakeup; /* an eventfd */
	atomic_int isolated;
	atomic_bool stopping;
	bool running;
	pthread_t thread;
	struct connection connection[CONNECTIONS];
};

static struct sockaddr_in loopback(int port)
{
	return (struct sockaddr_in){ .sin_family = AF_INET, .sin_port = htons((uint16_t)port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
}

int reserve_loopback_port(int *port, struct err *e)
{
	struct sockaddr_in address = loopback(0);
	socklen_t size = sizeof address;
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), on = 1;
	if (fd >= 0 && bind(fd, (struct sockaddr *)&address, size) == 0 &&
		setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
		getsockname(fd, (struct sockaddr *)&address, &size) == 0) {
		*port = ntohs(address.sin_port);
		return fd;
	}
	err_errno(e, "cannot get a free port on 127.0.0.1");
	if (fd >= 0)
		close(fd);
	return -1;
}

/* --- the thread --- */

static void disconnect(struct connection *c)
{
	for (int i = 0; c->open && i < 2; i++)
		if (c->side[i].fd >= 0)
			close(c->side[i].fd);
	c->open = false;
}

static bool is_blocked(struct etcd_relay *r, const struct connection *c)
{
	int isolated = atomic_load(&r->isolated);
	return isolated != ETCD_NO_MEMBER && (c->from == isolated || c->to == isolated);
}

static void accept_caller(struct etcd_relay *r, int member)
{
	int fd = accept4(r->listener[member], NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK), on = 1;
	struct sockaddr_in address = loopback(r->member_port[member]);
	struct connection *c = r->connection;
	if (fd < 0)
		return;
	while (c < r->connection + CONNECTIONS && c->open)
		c++;
	if (c == r->connection + CONNECTIONS) {
		close(fd);
		return;
	}
	int callee = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	*c = (struct connection){ .open = true, .from = ETCD_NO_MEMBER, .to = member };
	c->side[CALLER].fd = fd;
	c->side[CALLEE].fd = callee;
	if (callee < 0 || is_blocked(r, c) ||
		(connect(callee, (struct sockaddr *)&address, sizeof address) != 0 && errno != EINPROGRESS)) {
		disconnect(c);
		return;
	}
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
	setsockopt(callee, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

static int sender_of(const struct etcd_relay *r, const char *http)
{
	static const char header[] = "\r\nX-PeerURLs: http://127.0.0.1:";
	const char *found = strcasestr(http, header);
	for (int i = 0; found && i < ETCD_MEMBERS; i++)
		if (strtol(found + sizeof header - 1, NULL, 10) == r->relay_port[i])
			return i;
	return ETCD_NO_MEMBER;
}

/* Moves one chunk from a side to the other. False when the connection must end. */
static bool forward(struct etcd_relay *r, struct connection *c, int from)
{
	struct side *s = &c->side[from];
	if (s->at == s->n) {
		ssize_t got = recv(s->fd, s->bytes, CHUNK, 0);
		if (got <= 0)
			return got < 0 && errno == EAGAIN;
		s->at = 0;
		s->n = (size_t)got;
		s->bytes[got] = '\0';
		if (from == CALLER && c->from == ETCD_NO_MEMBER)
			c->from = sender_of(r, s->bytes);
	}
	if (is_blocked(r, c))
		return false;
	ssize_t sent = send(c->side[!from].fd, s->bytes + s->at, s->n - s->at, MSG_NOSIGNAL);
	s->at += sent > 0 ? (size_t)sent : 0;
	return sent >= 0 || errno == EAGAIN;
}

/* A side waits for input, or, while it has bytes left over, for room at the other side. */
static struct pollfd wanted_by(const struct connection *c, int side)
{
	bool has_bytes = c->side[side].at < c->side[side].n;
	return (struct pollfd){ .fd = c->open ? c->side[has_bytes ? !side : side].fd : -1,
		.events = has_bytes ? POLLOUT : POLLIN };
}

static void relay_once(struct etcd_relay *r)
{
	enum { LISTENERS = 2 * CONNECTIONS, WAKEUP = LISTENERS + ETCD_MEMBERS };
	struct pollfd fds[WAKEUP + 1];
	eventfd_t count;
	for (int i = 0; i < LISTENERS; i++)
		fds[i] = wanted_by(&r->connection[i / 2], i % 2);
	for (int i = 0; i < ETCD_MEMBERS; i++)
		fds[LISTENERS + i] = (struct pollfd){ .fd = r->listener[i], .events = POLLIN };
	fds[WAKEUP] = (struct pollfd){ .fd = r->wakeup, .events = POLLIN };
	if (poll(fds, ARRAY_LEN(fds), -1) < 0)
		return;
	if (fds[WAKEUP].revents)
		eventfd_read(r->wakeup, &count);
	for (int i = 0; i < LISTENERS; i++) {
		struct connection *c = &r->connection[i / 2];
		if (c->open && (is_blocked(r, c) || (fds[i].revents && !forward(r, c, i % 2))))
			disconnect(c);
	}
	for (int i = 0; i < ETCD_MEMBERS; i++)
		if (fds[LISTENERS + i].revents)
			accept_caller(r, i);
}

static void *run(void *arg)
{
	struct etcd_relay *r = arg;
	while (!atomic_load(&r->stopping))
		relay_once(r);
	return NULL;
}

/* --- the owner --- */

/* The thread takes no signals: they belong to the caller. */
static int start_thread(struct etcd_relay *r, struct err *e)
{
	sigset_t all, before;
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	errno = pthread_create(&r->thread, NULL, run, r);
	r->running = errno == 0;
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return r->running ? 0 : err_errno(e, "cannot start the relay between the etcd members");
}

struct etcd_relay *etcd_relay_open(const int member_port[ETCD_MEMBERS], int relay_port[ETCD_MEMBERS], struct err *e)
{
	struct etcd_relay *r = xcalloc(1, sizeof *r);
	atomic_init(&r->isolated, ETCD_NO_MEMBER);
	atomic_init(&r->stopping, false);
	r->wakeup = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	bool ok = r->wakeup >= 0;
	for (int i = 0; i < ETCD_MEMBERS; i++) {
		r->member_port[i] = member_port[i];
		r->listener[i] = ok ? reserve_loopback_port(&r->relay_port[i], e) : -1;
		ok = r->listener[i] >= 0 && listen(r->listener[i], CONNECTIONS) == 0;
		relay_port[i] = r->relay_port[i];
	}
	if (!ok)
		err_errno(e, "cannot open the relay between the etcd members");
	else if (start_thread(r, e) == 0)
		return r;
	etcd_relay_close(r);
	return NULL;
}

void etcd_relay_isolate(struct etcd_relay *r, int member)
{
	atomic_store(&r->isolated, member);
	eventfd_write(r->wakeup, 1);
}

void etcd_relay_close(struct etcd_relay *r)
{
	if (!r)
		return;
	if (r->running) {
		atomic_store(&r->stopping, true);
		eventfd_write(r->wakeup, 1);
		pthread_join(r->thread, NULL);
	}
	for (int i = 0; i < CONNECTIONS; i++)
		disconnect(&r->connection[i]);
	for (int i = 0; i < ETCD_MEMBERS; i++)
		if (r->listener[i] >= 0)
			close(r->listener[i]);
	if (r->wakeup >= 0)
		close(r->wakeup);
	free(r);
}
