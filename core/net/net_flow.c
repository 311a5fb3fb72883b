/* net_flow.c - packets: what leads to one, and what it leads to.
 *
 *   FRESH --connect: SYN--> CONNECTS --SYN_ACK--> CONNECTED --FIN both ways; RST; its program has left--> closed
 *
 * A program's close is seen at our end as a hang-up, and with an error when it has left something unread: just where
 * TCP sends a reset in place of a FIN (RFC 2525, section 2.17). */
#include "net_in.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/pass.h"

enum { WINDOW = 2 * NET_BUFFER, AT_ONCE = MSG_DONTWAIT | MSG_NOSIGNAL };
static const int64_t TIME_WAIT_NS = 60 * NS_PER_S;

/* --- out --- */

static struct packet *packet_new(const struct packet *head, struct slice data)
{
	struct packet *p = xmalloc(sizeof *p + data.n);
	*p = *head;
	p->next = NULL;
	p->n = data.n;
	if (data.n)
		memcpy(p->data, data.s, data.n);
	return p;
}

static void emit(struct net *net, const struct packet *head, struct slice data)
{
	*net->outbox_end = packet_new(head, data);
	net->outbox_end = &(*net->outbox_end)->next;
}

struct packet *net_next(struct net *net)
{
	struct packet *p = net->outbox;
	if (p && !(net->outbox = p->next))
		net->outbox_end = &net->outbox;
	return p;
}

static void to_peer(struct net *net, struct net_socket *s, enum packet_kind kind, struct slice data)
{
	if (!socket_awaits_ack(s))
		s->waiting_since_ns = net->now_ns;
	s->under_way += data.n;
	emit(net, &(struct packet){ .kind = kind, .src = s->host, .dst = s->peer->host, .from = s, .to = s->peer,
		.source = s->local, .target = s->remote, .seq = s->sent++ }, data);
	timer_update(net, s);
}

void socket_send_once(struct net *net, struct net_socket *s, enum packet_kind kind)
{
	emit(net, &(struct packet){ .kind = kind, .src = s->host, .dst = s->peer->host, .from = s, .to = s->peer,
		.source = s->local, .target = s->remote, .once = true }, SLICE_NONE);
}

static void to_host(struct net *net, struct net_socket *s, int host, struct net_address to, struct slice data)
{
	emit(net, &(struct packet){ .kind = s->is_stream ? PACKET_SYN : PACKET_UDP, .src = s->host, .dst = host,
		.from = s, .source = port_source(net, s, to), .target = to }, data);
}

static void to_address(struct net *net, struct net_socket *s, struct net_address to, struct slice data)
{
	if (!broadcast_is_address(net, to.ip)) {
		to_host(net, s, port_host(net, s, to), to, data);
		return;
	}
	for (int host = 0; host < (int)net->separate_hosts; host++)
		if (broadcast_reaches_host(net, s, to, host))
			to_host(net, s, host, to, data);
}

static void refuse(struct net *net, const struct packet *p)
{
	emit(net, &(struct packet){ .kind = PACKET_RST, .src = p->dst, .dst = p->src, .from = p->to, .to = p->from,
		.source = p->target, .target = p->source }, SLICE_NONE);
}

int net_connect(struct net *net, struct net_socket *s, struct net_address to, int64_t now_ns)
{
	if (s->is_stream && s->state != NET_FRESH)
		return s->state == NET_CONNECTS ? EALREADY : EISCONN;
	int error = port_route(net, s, &to);
	if (error)
		return error;
	s->local = port_source(net, s, to);
	s->remote = to;
	s->state = s->is_stream ? NET_CONNECTS : NET_CONNECTED;
	s->waiting_since_ns = now_ns;
	timer_update(net, s);
	if (s->is_stream)
		to_address(net, s, to, SLICE_NONE);
	return s->is_stream ? EINPROGRESS : 0;
}

void net_disconnect(struct net_socket *s)
{
	s->local.ip = s->bound_ip;
	s->remote = (struct net_address){ 0 };
	s->state = NET_FRESH;
}

bool net_has_failed(const struct net_socket *s)
{
	return s->state == NET_CONNECTS && s->fd < 0;
}

int net_send_datagram(struct net *net, struct net_socket *s, const struct net_address *given, struct slice data)
{
	struct net_address to = given ? *given : s->remote;
	int error = to.port ? port_route(net, s, &to) : EDESTADDRREQ;
	if (!error)
		to_address(net, s, to, data);
	return error;
}

/* What its program has written, as far as the window goes. True: it will write no more. */
static bool pull_data(struct net *net, struct net_socket *s)
{
	char piece[NET_BUFFER];
	while (s->under_way < WINDOW) {
		ssize_t n = recv(s->fd, piece, sizeof piece, MSG_DONTWAIT);
		if (n <= 0)
			return n == 0;
		to_peer(net, s, PACKET_DATA, (struct slice){ piece, (size_t)n });
		socket_stir(net, s);
	}
	return false;
}

static void pull(struct net *net, struct net_socket *s)
{
	if (s->fd < 0 || s->state != NET_CONNECTED)
		return;
	if (!s->fin_sent && pull_data(net, s)) {
		s->fin_sent = true;
		to_peer(net, s, PACKET_FIN, SLICE_NONE);
		if (s->listener && !s->fin_came)
			s->listener->lingers_ns = net->now_ns + TIME_WAIT_NS;
	}
	if (s->fin_sent && (s->fin_told || s->hung_up))
		socket_close(net, s);
}

void net_reset(struct net *net, struct net_socket *s)
{
	if (s->fd >= 0 && s->state == NET_CONNECTED) {
		pull_data(net, s);
		to_peer(net, s, PACKET_RST, SLICE_NONE);
	}
	socket_close(net, s);
}

/* --- in --- */

static void establish(struct net_socket *s)
{
	char plug[NET_BUFFER];
	while (recv(s->fd, plug, sizeof plug, MSG_DONTWAIT) > 0)
		;
	s->state = NET_CONNECTED;
}

/* False: there is no room for all of it. Who has shut its reading side does not get it, and is not blamed. */
static bool give_data(struct net *net, struct net_socket *s, const struct packet *p)
{
	size_t left = p->n - s->taken;
	ssize_t n = send(s->fd, p->data + s->taken, left, AT_ONCE);
	size_t given = n >= 0 ? (size_t)n : errno == EPIPE ? left : 0;
	s->peer->under_way -= given;
	if (given)
		timer_note_acked(net, s->peer);
	s->taken = given == left ? 0 : s->taken + given;
	return given == left;
}

/* To its program: what has come, in order. That opens its peer's window. */
static void push(struct net *net, struct net_socket *s)
{
	for (struct packet *p; (p = s->inbox) && p->seq == s->expected; free(p)) {
		if (p->kind == PACKET_DATA && !give_data(net, s, p))
			break;
		if (p->kind == PACKET_SYN_ACK)
			establish(s);
		if (p->kind == PACKET_FIN)
			s->fin_told = shutdown(s->fd, SHUT_WR) == 0;
		s->inbox = p->next;
		s->expected++;
		timer_note_acked(net, s->peer);
		timer_update(net, s);
	}
	socket_stir(net, s);
	pull(net, s);
	pull(net, s->peer);
}

static void take_syn(struct net *net, const struct packet *p)
{
	int fd = -1;
	struct net_socket *listener = port_owner(net, p->dst, true, p->target);
	struct net_socket *s = listener && listener->fd >= 0 ? net_pair(net, listener->host, &fd) : NULL;
	if (!s) {
		refuse(net, p);
		return;
	}
	s->state = NET_CONNECTED;
	s->is_v6 = listener->is_v6;
	s->listener = listener;
	s->local = p->target;
	s->remote = p->source;
	s->peer = p->from;
	s->peer->peer = s;
	memcpy(s->option, listener->option, sizeof s->option);
	if (pass_send(listener->fd, 0, &fd, 1) == 0)
		to_peer(net, s, PACKET_SYN_ACK, SLICE_NONE);
	else
		net_reset(net, s); /* too many wait already */
	close(fd);
	socket_stir(net, listener);
}

static void give_datagram(struct net *net, struct net_socket *s, const struct packet *p)
{
	if (!s || s->fd < 0)
		return;
	bool is_peer = s->remote.port == p->source.port && IN6_ARE_ADDR_EQUAL(&s->remote.ip, &p->source.ip);
	if ((s->state == NET_CONNECTED && !is_peer) || send(s->fd, p->data, p->n, AT_ONCE) < 0)
		return;
	buf_add(&s->senders, &p->source, sizeof p->source);
	socket_stir(net, s);
}

static void take_datagram(struct net *net, const struct packet *p)
{
	if (!broadcast_is_address(net, p->target.ip)) {
		give_datagram(net, port_owner(net, p->dst, false, p->target), p);
		return;
	}
	for (size_t i = 0; i < net->bounds; i++)
		if (net->bound[i]->host == p->dst && broadcast_reaches_socket(net, net->bound[i], p->target))
			give_datagram(net, net->bound[i], p);
}

struct net_address net_sender(struct net_socket *s, bool only_peeked)
{
	struct net_address a = s->remote;
	if (s->senders.n == 0)
		return a;
	memcpy(&a, s->senders.s, sizeof a);
	if (!only_peeked)
		memmove(s->senders.s, s->senders.s + sizeof a, s->senders.n -= sizeof a);
	return a;
}

static void break_with(struct net *net, struct net_socket *s, int error)
{
	if (s->fd >= 0)
		s->error = error;
	socket_close(net, s);
}

static void take_in_order(struct net *net, struct net_socket *s, const struct packet *p)
{
	struct packet **place = &s->inbox, *kept = packet_new(p, (struct slice){ p->data, p->n });
	while (*place && (*place)->seq < p->seq)
		place = &(*place)->next;
	kept->next = *place;
	*place = kept;
	s->fin_came |= p->kind == PACKET_FIN;
	timer_note_heard(net, s);
	push(net, s);
}

/* After an orderly close, the kernel answers until its FIN is acknowledged, and for a minute more. */
static void take_probe(struct net *net, struct net_socket *s)
{
	bool lingers = s->fin_sent && !s->is_aborted && (socket_awaits_ack(s) || net->now_ns < s->closed_ns + TIME_WAIT_NS);
	timer_note_heard(net, s);
	socket_send_once(net, s, s->fd >= 0 || lingers ? PACKET_KEEPALIVE_ACK : PACKET_RST);
}

/* A closed socket acknowledges it. */
static void take_late_fin(struct net *net, struct net_socket *s, const struct packet *p)
{
	s->expected = p->seq + 1;
	timer_note_acked(net, p->from);
}

void net_arrive(struct net *net, const struct packet *p, int64_t now_ns)
{
	struct net_socket *s = p->to;
	net->now_ns = now_ns;
	if (p->kind == PACKET_UDP)
		take_datagram(net, p);
	else if (p->kind == PACKET_SYN)
		take_syn(net, p);
	else if (p->kind == PACKET_RST)
		break_with(net, s, s->state == NET_CONNECTS ? ECONNREFUSED : s->fin_came ? EPIPE : ECONNRESET);
	else if (p->kind == PACKET_KEEPALIVE)
		take_probe(net, s);
	else if (p->kind == PACKET_KEEPALIVE_ACK)
		timer_note_heard(net, s);
	else if (s->fd >= 0 && s->hung_up && p->kind == PACKET_DATA)
		net_reset(net, s);
	else if (s->fd >= 0)
		take_in_order(net, s, p);
	else if (p->kind == PACKET_FIN && !s->is_aborted)
		take_late_fin(net, s, p);
	else
		refuse(net, p);
}

void net_give_up(struct net *net, const struct packet *p)
{
	struct net_socket *opener = p->from ? p->from->peer : nullptr;
	if (p->from)
		break_with(net, p->from, ETIMEDOUT);
	if (p->kind == PACKET_SYN_ACK && opener) /* its SYN has arrived, so nothing else would end its connect */
		break_with(net, opener, ETIMEDOUT);
}

bool net_end_has_arrived(const struct net_socket *s)
{
	return s->peer && s->peer->fin_came;
}

/* --- what programs have done --- */

static bool leaves_abruptly(struct net_socket *s, uint32_t events)
{
	const struct net_option *linger = net_option(s, SOL_SOCKET, SO_LINGER, false);
	return (events & EPOLLERR) || (s->inbox && s->inbox->n) || (linger && linger->value[0] && linger->value[1] == 0);
}

static void take_close(struct net *net, struct net_socket *s, uint32_t events)
{
	s->hung_up = true;
	if (!s->is_stream || s->state != NET_CONNECTED)
		socket_close(net, s);
	else if (leaves_abruptly(s, events))
		net_reset(net, s);
}

/* The kernel tells them in the order in which they came about. All closes are taken first: to whoever reads from our
 * end, an abrupt one looks like a FIN. */
void net_move(struct net *net, int64_t now_ns)
{
	struct epoll_event *event = net->event;
	int n = epoll_wait(net->watch, event, net->events, 0);
	net->now_ns = now_ns;
	for (int i = 0; i < n; i++)
		if (event[i].events & EPOLLHUP)
			take_close(net, event[i].data.ptr, event[i].events);
	for (int i = 0; i < n; i++) {
		struct net_socket *s = event[i].data.ptr;
		if (s->fd >= 0 && s->peer)
			push(net, s);
	}
}

const char *packet_kind_name(enum packet_kind kind)
{
	static const char *const names[] = {
#define X(name, text) text,
		PACKET_KINDS(X)
#undef X
	};
	return names[kind];
}
