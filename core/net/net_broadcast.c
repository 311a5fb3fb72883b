/* net_broadcast.c - who gets an IPv4 broadcast or multicast, by the rules of ip(7) and socket(7).
 *
 * A broadcast goes to every host, including its sender. A multicast goes only to the hosts that have joined its group,
 * as through a switch that tracks memberships. Either reaches every matching socket there. */
#include "net_in.h"

#include <errno.h>

enum { GROUPS_MAX = 20 /* of a socket, as igmp_max_memberships */ };

/* In host byte order; 0 for an address of IPv6. */
static uint32_t ipv4_of(struct in6_addr ip)
{
	return IN6_IS_ADDR_V4MAPPED(&ip) ? ntohl(ip.s6_addr32[3]) : 0;
}

bool broadcast_is_address(const struct net *net, struct in6_addr address)
{
	uint32_t ip = ipv4_of(address);
	return net->separate_hosts && (IN_MULTICAST(ip) || ip == INADDR_BROADCAST || ip == (net->first_ip | NET_HOST_BITS));
}

int broadcast_check(const struct net *net, struct net_socket *s, struct net_address to)
{
	if (s->is_stream || !broadcast_is_address(net, to.ip))
		return ENETUNREACH;
	return IN_MULTICAST(ipv4_of(to.ip)) || option_is_on(s, SOL_SOCKET, SO_BROADCAST) ? 0 : EACCES;
}

/* --- groups --- */

/* Its offset in s->groups, or else the end. */
static size_t find_group(const struct net_socket *s, in_addr_t group)
{
	size_t at = 0;
	while (at < s->groups.n && memcmp(s->groups.s + at, &group, sizeof group) != 0)
		at += sizeof group;
	return at;
}

static int join(struct net_socket *s, in_addr_t group)
{
	if (!IN_MULTICAST(ntohl(group)))
		return EINVAL;
	if (find_group(s, group) < s->groups.n) /* it may be joining on each interface in turn */
		return 0;
	if (s->groups.n == GROUPS_MAX * sizeof group)
		return ENOBUFS;
	buf_add(&s->groups, &group, sizeof group);
	return 0;
}

static int leave(struct net_socket *s, in_addr_t group)
{
	size_t at = find_group(s, group);
	if (at < s->groups.n) {
		s->groups.n -= sizeof group;
		memmove(s->groups.s + at, s->groups.s + s->groups.n, sizeof group);
	}
	return 0;
}

/* Both struct ip_mreq and struct ip_mreqn begin with the group. */
int net_set_membership(struct net_socket *s, int level, int name, struct slice value)
{
	bool joins = name == IP_ADD_MEMBERSHIP || name == MCAST_JOIN_GROUP;
	if (level != IPPROTO_IP || !(joins || name == IP_DROP_MEMBERSHIP || name == MCAST_LEAVE_GROUP))
		return -1;
	bool has_sockaddr = name == MCAST_JOIN_GROUP || name == MCAST_LEAVE_GROUP;
	size_t at = has_sockaddr ? offsetof(struct group_req, gr_group) + offsetof(struct sockaddr_in, sin_addr) : 0;
	in_addr_t group;
	if (value.n < at + sizeof group)
		return EINVAL;
	memcpy(&group, value.s + at, sizeof group);
	return joins ? join(s, group) : leave(s, group);
}

static bool is_member(const struct net_socket *s, struct net_address group)
{
	return find_group(s, group.ip.s6_addr32[3]) < s->groups.n;
}

static bool host_is_member(const struct net *net, int host, struct net_address group)
{
	for (const struct net_socket *s = net->open; s; s = s->next_open)
		if (s->host == host && is_member(s, group))
			return true;
	return ipv4_of(group.ip) == INADDR_ALLHOSTS_GROUP;
}

/* --- delivery --- */

/* For options that are on by default. */
static bool is_turned_off(struct net_socket *s, int level, int name)
{
	return net_option(s, level, name, false) && !option_is_on(s, level, name);
}

bool broadcast_reaches_host(const struct net *net, struct net_socket *s, struct net_address to, int host)
{
	if (!IN_MULTICAST(ipv4_of(to.ip)))
		return true;
	int needed = host == s->host ? IP_MULTICAST_LOOP : IP_MULTICAST_TTL;
	return !is_turned_off(s, IPPROTO_IP, needed) && host_is_member(net, host, to);
}

bool broadcast_reaches_socket(const struct net *net, struct net_socket *s, struct net_address to)
{
	if (s->is_stream || !port_covers(net, s, to))
		return false;
	if (!IN_MULTICAST(ipv4_of(to.ip)) || is_member(s, to))
		return true;
	return !is_turned_off(s, IPPROTO_IP, IP_MULTICAST_ALL) && host_is_member(net, s->host, to);
}
