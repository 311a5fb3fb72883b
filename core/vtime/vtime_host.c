/* vtime_host.c - what a program on a separate host of the simulated network (net.h) learns about that host: its name,
 * the addresses of its peers, and its interfaces (netdevice(7)).
 *
 * As in a container, the peers are in /etc/hosts, which the resolvers of all common languages read. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <net/if.h>
#include <net/if_arp.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/utsname.h>

#include "base/files.h"

enum { CONFIG_MAX = 1 << 16 };

static const char *host_name(const struct vtime *v)
{
	return v->net ? net_host_name(v->net, v->host) : NULL;
}

/* --- names --- */

/* A source such as systemd-resolved would answer from the machine's own /etc/hosts. */
static bool print_name_services(struct buf *out, const char *path)
{
	struct buf real = BUF_EMPTY;
	bool exists = file_read(path, CONFIG_MAX, &real, &(struct err){ "" }) == 0;
	for (const char *line = buf_cstr(&real); exists && *line;) {
		size_t n = strcspn(line, "\n");
		if (strncmp(line, "hosts:", strlen("hosts:")) == 0)
			buf_str(out, "hosts:          files dns\n");
		else
			buf_printf(out, "%.*s\n", (int)n, line);
		line += n + (line[n] == '\n');
	}
	bool differs = exists && !slice_eq(buf_as_slice(out), buf_as_slice(&real));
	if (!differs)
		out->n = 0;
	buf_done(&real);
	return differs;
}

bool host_print(const struct vtime *v, const char *path, struct buf *out)
{
	if (!host_name(v))
		return false;
	if (strcmp(path, "/etc/hosts") == 0)
		net_print_hosts(out, v->net);
	else if (strcmp(path, "/etc/hostname") == 0 || strcmp(path, "/proc/sys/kernel/hostname") == 0)
		buf_printf(out, "%s\n", host_name(v));
	else
		return strcmp(path, "/etc/nsswitch.conf") == 0 && print_name_services(out, path);
	return true;
}

bool host_answer_uname(struct vtime *v, struct thread *t, const struct view_call *, long *result)
{
	struct utsname names;
	if (!host_name(v) || uname(&names) != 0)
		return false;
	memset(names.nodename, 0, sizeof names.nodename);
	snprintf(names.nodename, sizeof names.nodename, "%s", host_name(v));
	*result = memory_put(t, t->arg[0], &names, sizeof names) == 0 ? 0 : -EFAULT;
	return true;
}

/* --- interfaces --- */

static struct sockaddr ipv4_address(in_addr_t ip)
{
	const struct sockaddr_in v4 = { .sin_family = AF_INET, .sin_addr.s_addr = ip };
	struct sockaddr address;
	memcpy(&address, &v4, sizeof address);
	return address;
}

/* False for a request that is left to the kernel. */
static bool describe_interface(struct ifreq *r, uint32_t request, struct net_interface in)
{
	snprintf(r->ifr_name, sizeof r->ifr_name, "%s", in.name);
	switch (request) {
	case SIOCGIFNAME:
	case SIOCGIFINDEX: r->ifr_ifindex = in.index; return true;
	case SIOCGIFFLAGS: r->ifr_flags = (short)in.flags; return true;
	case SIOCGIFMTU: r->ifr_mtu = in.mtu; return true;
	case SIOCGIFADDR: r->ifr_addr = ipv4_address(in.address); return true;
	case SIOCGIFBRDADDR: r->ifr_addr = ipv4_address(in.broadcast); return true;
	case SIOCGIFNETMASK: r->ifr_addr = ipv4_address(htonl(~(UINT32_MAX >> in.prefix_length))); return true;
	case SIOCGIFHWADDR:
		r->ifr_hwaddr = (struct sockaddr){ .sa_family = in.flags & IFF_LOOPBACK ? ARPHRD_LOOPBACK : ARPHRD_ETHER };
		memcpy(r->ifr_hwaddr.sa_data, in.mac, sizeof in.mac);
		return true;
	default: return false;
	}
}

/* Without a buffer, the program asks only for the size. */
static long list_interfaces(const struct vtime *v, const struct thread *t)
{
	struct ifconf list;
	struct ifreq all[NET_INTERFACES];
	if (memory_get(t, t->arg[2], &list, sizeof list) != 0)
		return -EFAULT;
	memset(all, 0, sizeof all);
	for (int i = 0; i < NET_INTERFACES; i++)
		describe_interface(&all[i], SIOCGIFADDR, net_interface_of(v->net, v->host, i + 1));
	size_t room = list.ifc_buf ? (size_t)(list.ifc_len > 0 ? list.ifc_len : 0) : sizeof all;
	size_t n = room < sizeof all ? room - room % sizeof *all : sizeof all;
	list.ifc_len = (int)n;
	if (list.ifc_buf && memory_put(t, (uintptr_t)list.ifc_buf, all, n) != 0)
		return -EFAULT;
	return memory_put(t, t->arg[2], &list, sizeof list) == 0 ? 0 : -EFAULT;
}

bool host_answer_ioctl(const struct vtime *v, const struct thread *t, long *result)
{
	uint32_t request = (uint32_t)t->arg[1];
	struct ifreq asked;
	if (host_name(v) && request == SIOCGIFCONF) {
		*result = list_interfaces(v, t);
		return true;
	}
	if (!host_name(v) || memory_get(t, t->arg[2], &asked, sizeof asked) != 0)
		return false;
	*result = -ENODEV;
	for (int index = 1; index <= NET_INTERFACES; index++) {
		struct ifreq answer = asked;
		if (!describe_interface(&answer, request, net_interface_of(v->net, v->host, index)))
			return false;
		if (request == SIOCGIFNAME ? asked.ifr_ifindex == index : !strncmp(asked.ifr_name, answer.ifr_name, IFNAMSIZ))
			*result = memory_put(t, t->arg[2], &answer, sizeof answer) == 0 ? 0 : -EFAULT;
	}
	return true;
}

#endif
