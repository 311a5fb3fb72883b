/* net_interfaces.c - the names and network interfaces of hosts, and the answer to a program that lists those
 * interfaces (rtnetlink(7)).
 *
 * The real ones come and go with the machine's containers, so a seed would not repeat. A simulated host has lo and
 * eth0, and no routes or neighbours to list. */
#include "net_in.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <stdio.h>
#include <sys/socket.h>

enum { LO = 1, ETH0 = 2, MTU = 65536 };

void net_name_host(struct net *net, int host, const char *name)
{
	snprintf(net->host[host].name, sizeof net->host[host].name, "%s", name);
}

const char *net_host_name(const struct net *net, int host)
{
	return host < (int)net->separate_hosts ? net->host[host].name : NULL;
}

void net_print_hosts(struct buf *b, const struct net *net)
{
	buf_str(b, "127.0.0.1\tlocalhost\n");
	for (int host = 0; host < (int)net->separate_hosts; host++) {
		char text[INET_ADDRSTRLEN];
		in_addr_t ip = net_interface_of(net, host, ETH0).address;
		const char *name = net->host[host].name;
		buf_printf(b, "%s\t%s", inet_ntop(AF_INET, &ip, text, sizeof text), name);
		buf_printf(b, name[0] == 'n' && isdigit((unsigned char)name[1]) ? "\n" : " n%d\n", host + 1);
	}
	buf_str(b, "::1\tip6-localhost ip6-loopback\n");
}

struct net_interface net_interface_of(const struct net *net, int host, int index)
{
	if (index == LO)
		return (struct net_interface){ .name = "lo", .index = LO, .mtu = MTU, .prefix_length = 8,
			.flags = IFF_UP | IFF_RUNNING | IFF_LOOPBACK, .address = htonl(INADDR_LOOPBACK) };
	struct net_interface eth0 = { .name = "eth0", .index = ETH0, .mtu = MTU, .prefix_length = 24,
		.flags = IFF_UP | IFF_RUNNING, .address = htonl(INADDR_LOOPBACK + 1),
		.mac = { 2, 0, 0, 0, 0, (unsigned char)(host + 1) } };
	if (net->separate_hosts) {
		eth0.flags |= IFF_BROADCAST | IFF_MULTICAST;
		eth0.address = htonl(net->first_ip + (uint32_t)host);
		eth0.broadcast = htonl(net->first_ip | NET_HOST_BITS);
	}
	return eth0;
}

/* --- netlink --- */

struct reply {
	struct buf bytes;
	struct nlmsghdr head; /* of the message under construction, */
	size_t head_at;       /* and its offset */
};

/* Every length is a multiple of 4, which is netlink's alignment. */
static void add_bytes(struct reply *r, const void *from, size_t n)
{
	buf_add(&r->bytes, from, n);
	while (r->bytes.n % NLMSG_ALIGNTO)
		buf_char(&r->bytes, '\0');
	r->head.nlmsg_len = (uint32_t)(r->bytes.n - r->head_at);
	memcpy(r->bytes.s + r->head_at, &r->head, sizeof r->head);
}

static void add_message(struct reply *r, uint16_t type, const void *body, size_t n)
{
	r->head.nlmsg_type = type;
	r->head_at = r->bytes.n;
	buf_add(&r->bytes, &r->head, sizeof r->head);
	add_bytes(r, body, n);
}

static void add_attribute(struct reply *r, uint16_t type, const void *value, size_t n)
{
	add_bytes(r, &(struct rtattr){ .rta_len = (uint16_t)RTA_LENGTH(n), .rta_type = type }, sizeof(struct rtattr));
	add_bytes(r, value, n);
}

static void add_link(struct reply *r, struct net_interface in)
{
	const struct ifinfomsg link = { .ifi_type = in.index == LO ? ARPHRD_LOOPBACK : ARPHRD_ETHER, .ifi_index = in.index,
		.ifi_flags = in.flags };
	add_message(r, RTM_NEWLINK, &link, sizeof link);
	add_attribute(r, IFLA_IFNAME, in.name, strlen(in.name) + 1);
	add_attribute(r, IFLA_MTU, &in.mtu, sizeof in.mtu);
	add_attribute(r, IFLA_ADDRESS, in.mac, sizeof in.mac);
}

static void add_address(struct reply *r, const struct ifaddrmsg *about, const void *ip)
{
	size_t n = about->ifa_family == AF_INET ? sizeof(struct in_addr) : sizeof(struct in6_addr);
	add_message(r, RTM_NEWADDR, about, sizeof *about);
	add_attribute(r, IFA_ADDRESS, ip, n);
	if (about->ifa_family == AF_INET)
		add_attribute(r, IFA_LOCAL, ip, n);
}

static void add_ipv4_address(struct reply *r, struct net_interface in)
{
	uint8_t scope = in.index == LO ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
	const struct ifaddrmsg about = { AF_INET, (uint8_t)in.prefix_length, 0, scope, (uint32_t)in.index };
	add_address(r, &about, &in.address);
	if (in.broadcast)
		add_attribute(r, IFA_BROADCAST, &in.broadcast, sizeof in.broadcast);
}

/* With AI_ADDRCONFIG, getaddrinfo refuses a family that has only its loopback address. So eth0 has one of each. */
static void add_addresses(struct reply *r, const struct net *net, int host, int family)
{
	static const struct in6_addr link_local = { .s6_addr = { 0xfe, 0x80, [15] = 1 } };
	for (int index = LO; family != AF_INET6 && index <= ETH0; index++)
		add_ipv4_address(r, net_interface_of(net, host, index));
	if (family != AF_INET) {
		add_address(r, &(struct ifaddrmsg){ AF_INET6, 128, 0, RT_SCOPE_HOST, LO }, &in6addr_loopback);
		add_address(r, &(struct ifaddrmsg){ AF_INET6, 64, 0, RT_SCOPE_LINK, ETH0 }, &link_local);
	}
}

static void add_dump(struct reply *r, const struct net *net, int host, int type, int family)
{
	r->head.nlmsg_flags = NLM_F_MULTI;
	for (int index = LO; type == RTM_GETLINK && index <= ETH0; index++)
		add_link(r, net_interface_of(net, host, index));
	if (type == RTM_GETADDR)
		add_addresses(r, net, host, family);
	add_message(r, NLMSG_DONE, &(int){ 0 }, sizeof(int));
}

int net_ask_netlink(struct net *net, struct net_socket *s, struct slice request)
{
	struct nlmsghdr asked;
	if (request.n <= sizeof asked)
		return EINVAL;
	memcpy(&asked, request.s, sizeof asked);
	struct reply r = { .bytes = BUF_EMPTY, .head = { .nlmsg_seq = asked.nlmsg_seq, .nlmsg_pid = s->local.port } };
	if (asked.nlmsg_flags & NLM_F_DUMP)
		add_dump(&r, net, s->host, asked.nlmsg_type, request.s[sizeof asked]);
	else
		add_message(&r, NLMSG_ERROR, &(struct nlmsgerr){ -EOPNOTSUPP, asked }, sizeof(struct nlmsgerr));
	int error = send(s->fd, r.bytes.s, r.bytes.n, MSG_DONTWAIT | MSG_NOSIGNAL) < 0 ? ENOBUFS : 0;
	buf_done(&r.bytes);
	socket_stir(net, s);
	return error;
}
