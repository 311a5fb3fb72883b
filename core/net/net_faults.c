/* net_faults.c - faults that end connections without their programs' doing. */
#include "net_in.h"

#include <errno.h>

void net_abort_connections(struct net *net, int host, int peer)
{
	for (struct net_socket *s = sockets_open(net); s; s = s->next_open)
		if (s->host == host && s->peer && s->peer->host == peer) {
			socket_send_once(net, s, PACKET_RST);
			socket_abort(net, s, ECONNRESET);
		}
}

void net_crash_host(struct net *net, int host, int notified)
{
	for (struct net_socket *s = sockets_open(net); s; s = s->next_open)
		if (s->host == notified && s->peer && s->peer->host == host)
			socket_abort(net, s, ECONNRESET);
	for (size_t i = 0; i < net->sockets; i++) /* closed sockets too: they may be retransmitting, or in TIME_WAIT */
		if (net->socket[i]->host == host) {
			socket_abort(net, net->socket[i], ECONNRESET);
			net->socket[i]->lingers_ns = 0;
		}
}
