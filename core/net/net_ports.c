/* net_ports.c - addresses, and who has them: the rules of ip(7), ipv6(7) and socket(7). */
#include "net_in.h"

#include <errno.h>

#include "base/array.h"

enum { FIRST_DRAWN = 32768, PORTS_DRAWN = 28232 /* as Linux has it */ };

/* --- addresses --- */

static struct in6_addr mapped(in_addr_t v4)
{
	return (struct in6_addr){ .s6_addr32 = { 0, 0, htonl(0xffff), v4 } };
}

static bool is_any(struct in6_addr ip)
{
	return IN6_IS_ADDR_UNSPECIFIED(&ip) || (IN6_IS_ADDR_V4MAPPED(&ip) && ip.s6_addr32[3] == 0);
}

static bool is_here(struct in6_addr ip)
{
	return is_any(ip) || IN6_IS_ADDR_LOOPBACK(&ip) || (IN6_IS_ADDR_V4MAPPED(&ip) && ip.s6_addr[12] == IN_LOOPBACKNET);
}

void net_separate_hosts(struct net *net, uint32_t first, int hosts)
{
	net->first_ip = first;
	net->separate_hosts = (uint32_t)hosts;
}

void net_share_loopback(struct net *net)
{
	net->shares_loopback = true;
}

static struct in6_addr host_ip(const struct net *net, int host)
{
	return mapped(htonl(net->first_ip + (uint32_t)host));
}

/* The separate host with this address, or -1. */
static int host_at(const struct net *net, struct in6_addr ip)
{
	uint32_t host = ntohl(ip.s6_addr32[3]) - net->first_ip;
	return IN6_IS_ADDR_V4MAPPED(&ip) && host < net->separate_hosts ? (int)host : -1;
}

static bool share_ports(const struct net *net, int a, int b)
{
	return a == b || !net->separate_hosts;
}

/* Of the same version. */
static struct in6_addr loopback_like(struct in6_addr ip)
{
	return IN6_IS_ADDR_V4MAPPED(&ip) ? mapped(htonl(INADDR_LOOPBACK)) : in6addr_loopback;
}

struct net_address net_loopback(uint16_t port)
{
	return (struct net_address){ mapped(htonl(INADDR_LOOPBACK)), port };
}

int net_address_read(const struct sockaddr_in6 *from, size_t n, struct net_address *to)
{
	struct sockaddr_in v4;
	bool is_v6 = from->sin6_family == AF_INET6;
	if (n < (is_v6 ? offsetof(struct sockaddr_in6, sin6_scope_id) : sizeof v4))
		return EINVAL;
	if (!is_v6 && from->sin6_family != AF_INET)
		return EAFNOSUPPORT;
	memcpy(&v4, from, sizeof v4);
	*to = (struct net_address){ is_v6 ? from->sin6_addr : mapped(v4.sin_addr.s_addr), ntohs(from->sin6_port) };
	return 0;
}

socklen_t net_address_write(struct net_address a, bool is_v6, struct sockaddr_in6 *to)
{
	struct sockaddr_in v4 = { .sin_family = AF_INET, .sin_port = htons(a.port), .sin_addr.s_addr = a.ip.s6_addr32[3] };
	*to = (struct sockaddr_in6){ .sin6_family = AF_INET6, .sin6_port = htons(a.port), .sin6_addr = a.ip };
	if (is_v6)
		return sizeof *to;
	memcpy(to, &v4, sizeof v4);
	return sizeof v4;
}

/* --- who has them --- */

/* What comes to this address is for a socket that stands at `own`. */
static bool covers(struct net_socket *s, struct net_address own, struct net_address a)
{
	if (own.port != a.port)
		return false;
	if (IN6_IS_ADDR_UNSPECIFIED(&own.ip))
		return !IN6_IS_ADDR_V4MAPPED(&a.ip) || !option_is_on(s, IPPROTO_IPV6, IPV6_V6ONLY);
	return is_any(own.ip) ? IN6_IS_ADDR_V4MAPPED(&a.ip) : IN6_ARE_ADDR_EQUAL(&own.ip, &a.ip);
}

/* The other one of a host's two addresses, where the loopback is shared. Any other address stays. */
static struct net_address alias_of(const struct net *net, int host, struct net_address a)
{
	const struct in6_addr loopback = net_loopback(0).ip;
	if (net->shares_loopback && IN6_ARE_ADDR_EQUAL(&a.ip, &loopback))
		a.ip = host_ip(net, host);
	else if (net->shares_loopback && host_at(net, a.ip) == host)
		a.ip = loopback;
	return a;
}

bool port_covers(const struct net *net, struct net_socket *s, struct net_address a)
{
	return covers(s, s->local, a) || covers(s, s->local, alias_of(net, s->host, a));
}

static bool overlaps(const struct net *net, struct net_socket *s, struct net_address at, struct net_socket *other)
{
	return other != s && other->is_stream == s->is_stream && share_ports(net, s->host, other->host) &&
		(port_covers(net, other, at) || covers(s, at, other->local));
}

static bool both_say(struct net_socket *a, struct net_socket *b, int name)
{
	return option_is_on(a, SOL_SOCKET, name) && option_is_on(b, SOL_SOCKET, name);
}

static bool holds_its_port(const struct net *net, const struct net_socket *s)
{
	return s->fd >= 0 || s->lingers_ns > net->now_ns;
}

static bool is_taken(const struct net *net, struct net_socket *s, struct net_address at)
{
	for (size_t i = 0; i < net->bounds; i++) {
		struct net_socket *other = net->bound[i];
		if (!overlaps(net, s, at, other) || !holds_its_port(net, other) || both_say(s, other, SO_REUSEPORT))
			continue;
		if (!both_say(s, other, SO_REUSEADDR) || (other->fd >= 0 && other->state == NET_LISTENS))
			return true;
	}
	return false;
}

/* Who is gone is remembered, so that what is sent there still goes to its host: until another takes its place, and not
 * for a port that was drawn. */
static void enter(struct net *net, struct net_socket *s)
{
	size_t kept = 0;
	for (size_t i = 0; i < net->bounds; i++) {
		struct net_socket *other = net->bound[i];
		if (holds_its_port(net, other) || (other->local.port < FIRST_DRAWN && !overlaps(net, s, s->local, other)))
			net->bound[kept++] = other;
	}
	net->bound = heap_room(net->bound, kept, &net->bound_cap, sizeof *net->bound);
	net->bound[kept] = s;
	net->bounds = kept + 1;
}

int net_bind(struct net *net, struct net_socket *s, struct net_address at)
{
	bool draws = at.port == 0;
	if (s->local.port)
		return EINVAL;
	if (!is_here(at.ip) && host_at(net, at.ip) != s->host && (s->is_stream || !broadcast_is_address(net, at.ip)))
		return EADDRNOTAVAIL;
	for (int tries = draws ? PORTS_DRAWN : 1; tries > 0; tries--) {
		if (draws)
			at.port = (uint16_t)(FIRST_DRAWN + net->ports_drawn++ % PORTS_DRAWN);
		if (is_taken(net, s, at))
			continue;
		s->local = at;
		s->bound_ip = at.ip;
		enter(net, s);
		return 0;
	}
	return EADDRINUSE;
}

static int bind_anywhere(struct net *net, struct net_socket *s)
{
	return s->local.port ? 0 : net_bind(net, s, (struct net_address){ s->is_v6 ? in6addr_any : mapped(INADDR_ANY), 0 });
}

int net_listen(struct net *net, struct net_socket *s)
{
	if (!s->is_stream)
		return EOPNOTSUPP;
	if (s->state != NET_FRESH)
		return s->state == NET_LISTENS ? 0 : EINVAL;
	if (bind_anywhere(net, s) != 0 || is_taken(net, s, s->local))
		return EADDRINUSE;
	s->state = NET_LISTENS;
	return 0;
}

int port_route(struct net *net, struct net_socket *s, struct net_address *to)
{
	int error = is_here(to->ip) || host_at(net, to->ip) >= 0 ? 0 : broadcast_check(net, s, *to);
	if (error)
		return error;
	if (is_any(to->ip))
		to->ip = loopback_like(to->ip);
	return bind_anywhere(net, s);
}

struct net_address port_source(const struct net *net, const struct net_socket *s, struct net_address to)
{
	struct in6_addr own = is_here(to.ip) ? loopback_like(to.ip) : host_ip(net, s->host);
	struct in6_addr alias = alias_of(net, s->host, s->local).ip;
	bool is_chosen = is_any(s->local.ip) || broadcast_is_address(net, s->local.ip) || IN6_ARE_ADDR_EQUAL(&alias, &own);
	return (struct net_address){ is_chosen ? own : s->local.ip, s->local.port };
}

/* On a shared loopback, a packet for a port that never had a listener does not leave its host. */
int port_host(const struct net *net, const struct net_socket *s, struct net_address to)
{
	if (!is_here(to.ip))
		return host_at(net, to.ip);
	const struct net_socket *owner = port_owner(net, s->host, s->is_stream, to);
	for (int host = 0; !owner && net->shares_loopback && host < (int)net->separate_hosts; host++)
		owner = port_owner(net, host, s->is_stream, to);
	return owner ? owner->host : s->host;
}

struct net_socket *port_owner(const struct net *net, int host, bool is_stream, struct net_address at)
{
	struct net_socket *last = NULL;
	for (size_t i = 0; i < net->bounds && !(last && last->fd >= 0); i++) {
		struct net_socket *s = net->bound[i];
		bool receives = is_stream ? s->state == NET_LISTENS : !s->is_stream;
		if (receives && share_ports(net, host, s->host) && port_covers(net, s, at))
			last = s;
	}
	return last;
}

bool net_listens(const struct net *net, struct net_address at)
{
	const struct net_socket *s = port_owner(net, host_at(net, at.ip), true, at);
	return s && s->fd >= 0;
}

void net_each_listener(const struct net *net, int host, net_visit_listener *visit, void *ctx)
{
	for (size_t i = 0; i < net->bounds; i++) {
		const struct net_socket *s = net->bound[i];
		if (s->host == host && s->fd >= 0 && s->state == (s->is_stream ? NET_LISTENS : NET_FRESH))
			visit(ctx, s->is_stream, s->local);
	}
}
