#include "port_forward.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/array.h"
#include "http_server.h"

enum { FORWARDED_MAX = 256, FORWARD_BUFFER = 32768, FORWARD_EVENTS = 64 };
/* In epoll, a connection is known by its slot. These follow the slots. */
enum { TAG_OTHER = FORWARDED_MAX, TAG_FIRST_LISTENER };
enum forward_side { FORWARD_CLIENT, FORWARD_NODE };

/* A socket, and what has been read from it for the other one. */
struct forward_end {
	int fd, lane;
	uint16_t port;
	bool has_spoken, has_ended;
	size_t sent, n;
	char data[FORWARD_BUFFER];
};

struct forwarded {
	struct forward_end end[2];
	struct dialled way;
	bool is_connected, is_broken, awaits_node, is_hangup_recorded;
	bool may_progress; /* epoll reports only changes */
};

struct forward_port {
	int listener, node;
	int ipv6_listener;      /* on ::1; or -1 */
	const int *engine_port; /* borrowed; NULL: the fabric knows the node's port */
};

struct port_forward {
	int epoll, ports;
	struct forward_port *port; /* owned */
	size_t port_cap;
	struct forwarded *slot[FORWARDED_MAX]; /* owned; NULL: free */
	bool was_full;
	struct client_traffic traffic;
};

static void forward_watch(const struct port_forward *f, int fd, uint32_t events, int tag)
{
	epoll_ctl(f->epoll, EPOLL_CTL_ADD, fd, &(struct epoll_event){ .events = events, .data.fd = tag });
}

/* --- one connection --- */

static void forward_record(struct port_forward *f, struct play *p, const struct forwarded *c, int side,
	enum packet_kind kind)
{
	const struct forward_end *from = &c->end[side], *to = &c->end[!side];
	size_t n = kind == PACKET_DATA ? from->n : 0;
	client_traffic_add(&f->traffic, p, &(struct packet_summary){ .kind = kind, .src = from->lane, .dst = to->lane,
		.src_port = from->port, .dst_port = to->port, .bytes = n, .start = { from->data, n } });
}

/* Returns 0 once the connection to the node is made, or an errno. */
static int connect_to_node(const struct forwarded *c)
{
	if (c->way.socket && c->way.socket->state != NET_CONNECTED)
		return net_has_failed(c->way.socket) ? ECONNREFUSED : EINPROGRESS;
	if (c->way.socket || connect(c->end[FORWARD_NODE].fd, (const struct sockaddr *)&c->way.to, sizeof c->way.to) == 0)
		return 0;
	return errno == EALREADY ? EINPROGRESS : errno;
}

/* Docker's proxy does this when nothing listens behind it. The request may be read before or after the node's end. */
static void record_hangup(struct port_forward *f, struct play *p, struct forwarded *c)
{
	const struct forward_end *client = &c->end[FORWARD_CLIENT], *node = &c->end[FORWARD_NODE];
	if (c->is_hangup_recorded || !client->has_spoken || client->has_ended || node->has_spoken || !node->has_ended)
		return;
	c->is_hangup_recorded = true;
	client_traffic_add_hangup(&f->traffic, p, node->lane, client->lane);
}

static void forward_read(struct port_forward *f, struct play *p, struct forwarded *c, int side)
{
	struct forward_end *from = &c->end[side];
	ssize_t n = recv(from->fd, from->data, sizeof from->data, MSG_DONTWAIT);
	if (n < 0 && errno == EAGAIN)
		return;
	if (n < 0) {
		c->is_broken = true;
		forward_record(f, p, c, side, PACKET_RST);
		return;
	}
	from->sent = 0;
	from->n = (size_t)n;
	from->has_spoken |= n > 0;
	from->has_ended = n == 0;
	c->awaits_node = side == FORWARD_CLIENT && n > 0;
	if (from->has_ended)
		shutdown(c->end[!side].fd, SHUT_WR);
	forward_record(f, p, c, side, n ? PACKET_DATA : PACKET_FIN);
	record_hangup(f, p, c);
}

/* A node that has stopped reading may still have replied, so a failed write to it ends only that direction. */
static void forward_write(struct forwarded *c, int side)
{
	struct forward_end *from = &c->end[side];
	ssize_t n = send(c->end[!side].fd, from->data + from->sent, from->n - from->sent, MSG_DONTWAIT | MSG_NOSIGNAL);
	if (n < 0 && errno == EAGAIN)
		return;
	c->may_progress = true;
	from->sent += n > 0 ? (size_t)n : 0;
	from->has_ended = n < 0;
	c->is_broken = n < 0 && side == FORWARD_NODE;
}

static void forward_pump(struct port_forward *f, struct play *p, struct forwarded *c)
{
	int error = c->is_connected ? 0 : connect_to_node(c);
	c->may_progress = false;
	c->is_connected = error == 0;
	c->is_broken = error && error != EINPROGRESS;
	if (c->is_broken)
		forward_record(f, p, c, FORWARD_NODE, PACKET_RST);
	for (int side = FORWARD_NODE; side >= FORWARD_CLIENT && c->is_connected && !c->is_broken; side--) {
		const struct forward_end *from = &c->end[side];
		if (!from->has_ended && from->sent == from->n)
			forward_read(f, p, c, side);
		if (!from->has_ended && from->sent < from->n)
			forward_write(c, side);
	}
}

static void forward_remove(struct port_forward *f, int slot)
{
	struct forwarded *c = f->slot[slot];
	const struct linger reset = { .l_onoff = c->is_broken };
	for (const struct forward_end *end = c->end; end < c->end + 2 && end->fd >= 0; end++) {
		epoll_ctl(f->epoll, EPOLL_CTL_DEL, end->fd, NULL);
		setsockopt(end->fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
		close(end->fd);
	}
	free(c);
	f->slot[slot] = NULL;
}

/* -1 if there is none. */
static int forward_free_slot(struct port_forward *f, struct play *p)
{
	for (int slot = 0; slot < FORWARDED_MAX; slot++)
		if (!f->slot[slot])
			return slot;
	if (!f->was_full)
		play_note(p, "a client was turned away, because %d connections are already open", FORWARDED_MAX);
	f->was_full = true;
	return -1;
}

/* Each port has two listeners, so `index` counts two for each. */
static void forward_accept(struct port_forward *f, struct play *p, int index)
{
	const struct forward_port *port = &f->port[index / 2];
	int listener = index % 2 ? port->ipv6_listener : port->listener;
	struct sockaddr_in peer = { 0 }; /* an IPv6 address is cut off, but has its port in the same place */
	int fd = accept4(listener, (struct sockaddr *)&peer, &(socklen_t){ sizeof peer }, SOCK_CLOEXEC);
	if (fd < 0)
		return;
	int slot = forward_free_slot(f, p);
	if (slot < 0) {
		close(fd);
		return;
	}
	struct forwarded *c = f->slot[slot] = xcalloc(1, sizeof *c);
	c->awaits_node = true;
	c->end[FORWARD_CLIENT] = (struct forward_end){ .fd = fd, .port = ntohs(peer.sin_port),
		.lane = lane_client(&p->lanes, 1 + slot % (CLIENTS_MAX - 1)) };
	c->end[FORWARD_NODE] = (struct forward_end){ .fd = play_dial(p, port->node, &c->way), .lane = port->node,
		.port = (uint16_t)listener_port(port->listener) };
	if (port->engine_port)
		c->way.to.sin_port = htons((uint16_t)*port->engine_port);
	for (const struct forward_end *end = c->end; end < c->end + 2 && end->fd >= 0; end++) {
		setsockopt(end->fd, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
		forward_watch(f, end->fd, EPOLLIN | EPOLLOUT | EPOLLET, slot);
	}
	forward_record(f, p, c, FORWARD_CLIENT, PACKET_SYN);
}

/* --- all of them --- */

bool port_forward_step(struct port_forward *f, struct play *p)
{
	struct epoll_event events[FORWARD_EVENTS];
	bool is_busy = false;
	for (int i = 0, n = epoll_wait(f->epoll, events, FORWARD_EVENTS, 0); i < n; i++) {
		int tag = events[i].data.fd;
		if (tag >= TAG_FIRST_LISTENER)
			forward_accept(f, p, tag - TAG_FIRST_LISTENER);
		else if (tag != TAG_OTHER)
			f->slot[tag]->may_progress = true;
	}
	for (int slot = 0; slot < FORWARDED_MAX; slot++) {
		struct forwarded *c = f->slot[slot];
		if (!c || (c->is_connected && !c->may_progress))
			continue;
		forward_pump(f, p, c);
		is_busy |= c->may_progress;
		if (c->is_broken || (c->end[FORWARD_CLIENT].has_ended && c->end[FORWARD_NODE].has_ended))
			forward_remove(f, slot);
	}
	return is_busy;
}

int port_forward_waiting(const struct port_forward *f)
{
	int waiting = 0;
	for (int slot = 0; slot < FORWARDED_MAX; slot++)
		waiting += f->slot[slot] && f->slot[slot]->awaits_node;
	return waiting;
}

int port_forward_port(const struct port_forward *f, int index)
{
	return listener_port(f->port[index].listener);
}

int port_forward_fd(const struct port_forward *f)
{
	return f->epoll;
}

void port_forward_also_wake_on(struct port_forward *f, int fd)
{
	forward_watch(f, fd, EPOLLIN, TAG_OTHER);
}

static bool is_on_localhost(int listener)
{
	struct sockaddr_in own = { 0 };
	return getsockname(listener, (struct sockaddr *)&own, &(socklen_t){ sizeof own }) == 0 &&
		own.sin_addr.s_addr == htonl(INADDR_LOOPBACK);
}

void port_forward_add(struct port_forward *f, int listener, int node, const int *engine_port)
{
	f->port = heap_room(f->port, (size_t)f->ports, &f->port_cap, sizeof *f->port);
	int ipv6 = is_on_localhost(listener) ? listener_open_ipv6(listener_port(listener)) : -1;
	int tag = TAG_FIRST_LISTENER + 2 * f->ports;
	f->port[f->ports++] = (struct forward_port){ listener, node, ipv6, engine_port };
	forward_watch(f, listener, EPOLLIN, tag);
	if (ipv6 >= 0)
		forward_watch(f, ipv6, EPOLLIN, tag + 1);
}

static int open_node_ports(struct port_forward *f, lane_set nodes, int first_port, struct err *e)
{
	int last = NODES_MAX - 1;
	while (last > 0 && !(nodes & lane_bit(last)))
		last--;
	if (first_port + last > UINT16_MAX)
		return err_set(e, "the last node would get port %d; choose a lower one with --port", first_port + last);
	for (int node = 0; node <= last; node++) {
		if (!(nodes & lane_bit(node)))
			continue;
		int fd = listener_open_loopback(first_port ? first_port + node : 0, e);
		if (fd < 0)
			return -1;
		port_forward_add(f, fd, node, NULL);
	}
	return 0;
}

struct port_forward *port_forward_new(struct err *e)
{
	int epoll = epoll_create1(EPOLL_CLOEXEC);
	if (epoll < 0) {
		err_errno(e, "cannot wait for clients");
		return NULL;
	}
	struct port_forward *f = xcalloc(1, sizeof *f);
	f->epoll = epoll;
	return f;
}

struct port_forward *port_forward_open(lane_set nodes, int first_port, struct err *e)
{
	struct port_forward *f = port_forward_new(e);
	if (!f || open_node_ports(f, nodes, first_port, e) == 0)
		return f;
	port_forward_close(f);
	return NULL;
}

void port_forward_close(struct port_forward *f)
{
	if (!f)
		return;
	for (int slot = 0; slot < FORWARDED_MAX; slot++)
		if (f->slot[slot])
			forward_remove(f, slot);
	for (int i = 0; i < f->ports; i++) {
		close(f->port[i].listener);
		if (f->port[i].ipv6_listener >= 0)
			close(f->port[i].ipv6_listener);
	}
	free(f->port);
	close(f->epoll);
	client_traffic_done(&f->traffic);
	free(f);
}
