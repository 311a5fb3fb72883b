/* net_timers.c - TCP keepalive and TCP_USER_TIMEOUT, by the rules of tcp(7).
 *
 * Data has no acknowledgements here. A packet counts as acknowledged once the peer's socket has taken it, so a user
 * timeout also ends a connection whose peer has stopped reading, as on Linux. A keepalive probe and its answer are
 * packets, and either can be lost. */
#include "net_in.h"

#include <errno.h>
#include <limits.h>
#include <netinet/tcp.h>

constexpr int64_t NEVER = INT64_MAX;

/* Linux's defaults and limits. */
static const struct tcp_option {
	int name, initial, least, most;
} tcp_options[] = {
	{ TCP_KEEPIDLE, 7200, 1, 32767 },
	{ TCP_KEEPINTVL, 75, 1, 32767 },
	{ TCP_KEEPCNT, 9, 1, 127 },
	{ TCP_USER_TIMEOUT, 0, 0, INT_MAX },
};

static const struct tcp_option *tcp_option_find(int level, int name)
{
	for (size_t i = 0; level == IPPROTO_TCP && i < ARRAY_LEN(tcp_options); i++)
		if (tcp_options[i].name == name)
			return &tcp_options[i];
	return NULL;
}

int net_option_default(int level, int name)
{
	const struct tcp_option *known = tcp_option_find(level, name);
	return known ? known->initial : 0;
}

static int64_t tcp_setting(struct net_socket *s, int name)
{
	const struct net_option *o = net_option(s, IPPROTO_TCP, name, false);
	return o ? o->value[0] : net_option_default(IPPROTO_TCP, name);
}

static int64_t user_timeout_ns(struct net_socket *s)
{
	return tcp_setting(s, TCP_USER_TIMEOUT) * NS_PER_MS;
}

bool socket_awaits_ack(const struct net_socket *s)
{
	return s->state == NET_CONNECTS || (s->peer && s->peer->expected < s->sent);
}

/* Keepalive is suspended while data is unacknowledged, so a socket has only one timer. */
static int64_t timer_due(struct net_socket *s)
{
	if (s->fd < 0 || !s->is_stream)
		return NEVER;
	if (socket_awaits_ack(s))
		return user_timeout_ns(s) ? s->waiting_since_ns + user_timeout_ns(s) : NEVER;
	if (s->state != NET_CONNECTED || !option_is_on(s, SOL_SOCKET, SO_KEEPALIVE))
		return NEVER;
	if (s->probes)
		return s->probed_ns + tcp_setting(s, TCP_KEEPINTVL) * NS_PER_S;
	return s->heard_ns + tcp_setting(s, TCP_KEEPIDLE) * NS_PER_S;
}

void timer_update(struct net *net, struct net_socket *s)
{
	int64_t due = timer_due(s);
	if (due < net->due_ns)
		net->due_ns = due;
}

void timer_note_heard(struct net *net, struct net_socket *s)
{
	s->heard_ns = net->now_ns;
	s->probes = 0;
	timer_update(net, s);
}

void timer_note_acked(struct net *net, struct net_socket *s)
{
	s->waiting_since_ns = net->now_ns;
	timer_note_heard(net, s);
}

/* A user timeout replaces the limit on the number of probes. */
static bool has_probed_enough(const struct net *net, struct net_socket *s)
{
	if (user_timeout_ns(s))
		return s->probes > 0 && net->now_ns - s->heard_ns >= user_timeout_ns(s);
	return s->probes >= tcp_setting(s, TCP_KEEPCNT);
}

static void expire(struct net *net, struct net_socket *s)
{
	if (socket_awaits_ack(s)) {
		socket_abort(net, s, ETIMEDOUT);
	} else if (has_probed_enough(net, s)) {
		socket_send_once(net, s, PACKET_RST);
		socket_abort(net, s, ETIMEDOUT);
	} else {
		socket_send_once(net, s, PACKET_KEEPALIVE);
		s->probes++;
		s->probed_ns = net->now_ns;
	}
}

int64_t net_due(const struct net *net)
{
	return net->due_ns;
}

void net_expire(struct net *net, int64_t now_ns)
{
	net->now_ns = now_ns;
	net->due_ns = NEVER;
	for (struct net_socket *s = sockets_open(net); s; s = s->next_open) {
		if (timer_due(s) <= now_ns)
			expire(net, s);
		timer_update(net, s);
	}
}

int net_set_option(struct net *net, struct net_socket *s, const struct net_option *given)
{
	const struct tcp_option *known = tcp_option_find(given->level, given->name);
	if (known && (given->value[0] < known->least || given->value[0] > known->most))
		return EINVAL;
	struct net_option *o = net_option(s, given->level, given->name, true);
	if (!o)
		return ENOBUFS;
	*o = *given;
	timer_update(net, s);
	return 0;
}

enum net_retry net_retry_rule(const struct packet *p)
{
	struct net_socket *s = p->from;
	if (p->once || p->kind == PACKET_UDP)
		return NET_RETRY_NEVER;
	if (!s || p->kind == PACKET_RST)
		return NET_RETRY_LIMITED;
	if (s->is_aborted)
		return NET_RETRY_NEVER;
	return s->fd >= 0 && s->state == NET_CONNECTED && user_timeout_ns(s) ? NET_RETRY_ALWAYS : NET_RETRY_LIMITED;
}
