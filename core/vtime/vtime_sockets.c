/* vtime_sockets.c - sockets of the simulated network (net.h): how a program gets one, and gives it an address. A
 * program that has no such network, and every other descriptor, is left to the kernel. */
#include "base/write_confinement.h"
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <fcntl.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { TYPE_FLAGS = SOCK_NONBLOCK | SOCK_CLOEXEC };

static struct net_socket *socket_of(const struct vtime *v, const struct thread *t, int fd)
{
	struct stat st;
	return fd_stat(t, fd, &st) == 0 && S_ISSOCK(st.st_mode) ? net_find(v->net, st.st_ino) : NULL;
}

int address_get(const struct thread *t, uint64_t at, uint32_t n, struct net_address *a)
{
	struct sockaddr_in6 raw = { 0 };
	return memory_get(t, at, &raw, n < sizeof raw ? n : sizeof raw) == 0 ? net_address_read(&raw, n, a) : EFAULT;
}

void address_put(const struct thread *t, const struct net_socket *s, struct net_address a, uint64_t at,
	uint64_t size_at)
{
	struct sockaddr_in6 raw;
	socklen_t room, n = net_address_write(a, s->is_v6, &raw);
	if (s->is_netlink) {
		n = sizeof(struct sockaddr_nl);
		memcpy(&raw, &(struct sockaddr_nl){ .nl_family = AF_NETLINK, .nl_pid = a.port }, n);
	}
	if (!at || memory_get(t, size_at, &room, sizeof room) != 0)
		return;
	memory_put(t, at, &raw, room < n ? room : n);
	memory_put(t, size_at, &n, sizeof n);
}

/* --- a new one --- */

/* Connects a unix socket of the program with us, and returns our end, or -1. They meet for a moment in the program's
 * own /tmp: that takes no right, and no network that a box might lack. The program may be another user. */
static int meet(struct vtime *v, struct thread *t, long fd, int type, uid_t user)
{
	struct sockaddr_un theirs = { .sun_family = AF_UNIX }, ours = theirs;
	snprintf(theirs.sun_path, sizeof theirs.sun_path, "/tmp/.dlab-%d-%llx", (int)t->tid, (unsigned long long)clock_ns());
	snprintf(ours.sun_path, sizeof ours.sun_path, "/proc/%d/root%.60s", (int)t->tid, theirs.sun_path);
	bool is_abstract = confinement_folder(); /* /tmp is not writable then, but the program is on our network */
	if (is_abstract) {
		theirs.sun_path[0] = '\0';
		ours = theirs;
	}
	int end = -1, door = socket(AF_UNIX, type | TYPE_FLAGS, 0);
	if (door >= 0 && bind(door, (struct sockaddr *)&ours, sizeof ours) == 0) {
		if ((is_abstract || lchown(ours.sun_path, user, (gid_t)-1) == 0) && listen(door, 1) == 0 &&
			GATE(v, t, SYS_connect, (uint64_t)fd, scratch_put(t, &theirs, sizeof theirs), sizeof theirs) == 0)
			end = accept4(door, NULL, NULL, TYPE_FLAGS);
		unlink(ours.sun_path);
	}
	if (door >= 0)
		close(door);
	return end;
}

/* Its descriptor in the program, or -errno. */
static long socket_make(struct vtime *v, struct thread *t, bool is_stream, bool is_v6, uint64_t flags)
{
	struct stat st;
	int type = is_stream ? SOCK_STREAM : SOCK_SEQPACKET, size = NET_BUFFER;
	long fd = GATE(v, t, SYS_socket, AF_UNIX, (uint64_t)type | flags);
	if (fd < 0)
		return fd;
	GATE(v, t, SYS_setsockopt, (uint64_t)fd, SOL_SOCKET, SO_SNDBUF, scratch_put(t, &size, sizeof size), sizeof size);
	int end = fd_stat(t, (int)fd, &st) == 0 ? meet(v, t, fd, type, st.st_uid) : -1;
	if (end < 0)
		vtime_doubts(v, "could not create a simulated socket (/tmp must be writable)");
	if (end >= 0 && net_adopt(v->net, v->host, end, st.st_ino, is_stream, is_v6))
		return fd;
	GATE(v, t, SYS_close, (uint64_t)fd);
	return -EMFILE;
}

static long netlink_make(struct vtime *v, struct thread *t)
{
	long fd = socket_make(v, t, false, false, t->arg[1] & TYPE_FLAGS);
	struct net_socket *s = fd < 0 ? NULL : socket_of(v, t, (int)fd);
	if (s) {
		s->is_netlink = true;
		s->local.port = 1;
	}
	return fd;
}

enum fate begin_new_socket(struct vtime *v, struct thread *t)
{
	int family = (int)t->arg[0], type = (int)t->arg[1] & ~TYPE_FLAGS, protocol = (int)t->arg[2];
	bool is_stream = type == SOCK_STREAM;
	if (v->net && family == AF_NETLINK && protocol == NETLINK_ROUTE)
		return call_over(v, t, netlink_make(v, t));
	if (!v->net || (family != AF_INET && family != AF_INET6))
		return call_goes(v, t);
	if ((!is_stream && type != SOCK_DGRAM) || (protocol && protocol != (is_stream ? IPPROTO_TCP : IPPROTO_UDP)))
		return call_over(v, t, -EPROTONOSUPPORT);
	return call_over(v, t, socket_make(v, t, is_stream, family == AF_INET6, t->arg[1] & TYPE_FLAGS));
}

/* --- addresses --- */

static enum fate do_bind(struct vtime *v, struct thread *t, struct net_socket *s)
{
	struct net_address at;
	if (s->is_netlink)
		return call_over(v, t, 0);
	int error = address_get(t, t->arg[1], (uint32_t)t->arg[2], &at);
	net_move(v->net, vtime_now(v)); /* it may have closed who had the address just now */
	return call_over(v, t, -(error ? error : net_bind(v->net, s, at)));
}

static enum fate do_listen(struct vtime *v, struct thread *t, struct net_socket *s)
{
	return call_over(v, t, -net_listen(v->net, s));
}

static enum fate do_name(struct vtime *v, struct thread *t, struct net_socket *s)
{
	bool own = t->nr == SYS_getsockname;
	if (!own && s->state != NET_CONNECTED)
		return call_over(v, t, -ENOTCONN);
	address_put(t, s, own ? s->local : s->remote, t->arg[1], t->arg[2]);
	return call_over(v, t, 0);
}

/* --- connections --- */

/* That a connection is made is told by poll as room to write. So there must be none until then: a unix socket has none
 * when a quarter of its buffer is taken. */
static void plug(struct vtime *v, struct thread *t)
{
	struct piece page[NET_BUFFER / 2 / 4096 + 1];
	for (size_t i = 0; i < ARRAY_LEN(page); i++)
		page[i] = (struct piece){ CODE_AT, 4096 };
	GATE(v, t, SYS_writev, t->arg[0], scratch_put(t, page, sizeof page), ARRAY_LEN(page));
}

/* Linux lets a socket that was refused try again. Its pair is closed: a new one takes its number. NULL: none does. */
static struct net_socket *renew(struct vtime *v, struct thread *t, const struct net_socket *old)
{
	int fd = (int)t->arg[0];
	long fresh = socket_make(v, t, true, old->is_v6, fd_never_waits(v, t, fd) ? SOCK_NONBLOCK : 0);
	if (fresh < 0)
		return NULL;
	uint64_t flags = GATE(v, t, SYS_fcntl, t->arg[0], F_GETFD) == FD_CLOEXEC ? O_CLOEXEC : 0;
	GATE(v, t, SYS_dup3, (uint64_t)fresh, t->arg[0], flags);
	GATE(v, t, SYS_close, (uint64_t)fresh);
	return socket_of(v, t, fd);
}

/* getaddrinfo() does this between its attempts to find a source address for each result. */
static bool is_disconnect(const struct thread *t, const struct net_socket *s)
{
	sa_family_t family;
	return !s->is_stream && (uint32_t)t->arg[2] >= sizeof family &&
		memory_get(t, t->arg[1], &family, sizeof family) == 0 && family == AF_UNSPEC;
}

static enum fate do_connect(struct vtime *v, struct thread *t, struct net_socket *s)
{
	struct net_address to;
	if (s->is_netlink || (t->again && s->state == NET_CONNECTED))
		return call_over(v, t, 0);
	if (is_disconnect(t, s)) {
		net_disconnect(s);
		return call_over(v, t, 0);
	}
	if (s->error)
		return call_over(v, t, -net_take_error(s));
	if (net_has_failed(s) && !(s = renew(v, t, s)))
		return call_over(v, t, -ECONNABORTED);
	int error = address_get(t, t->arg[1], (uint32_t)t->arg[2], &to);
	error = error ? error : net_connect(v->net, s, to, vtime_now(v));
	if (error == EINPROGRESS)
		plug(v, t);
	if (error != EINPROGRESS && error != EALREADY)
		return call_over(v, t, -error);
	return socket_waits(v, t, s, false, t->again ? -EINPROGRESS : -error);
}

/* The descriptor that waits at a listener (pass.h), or -errno. */
static long receive_descriptor(struct vtime *v, struct thread *t, uint64_t flags)
{
	struct letter {
		struct message head;
		struct piece piece;
		struct { size_t n; int level, type, fd; } rights; /* a cmsghdr, and what follows it */
		char byte;
	} letter = {
		.head = { .pieces_at = SCRATCH_AT + offsetof(struct letter, piece), .pieces = 1,
			.control_at = SCRATCH_AT + offsetof(struct letter, rights), .control_n = sizeof letter.rights },
		.piece = { SCRATCH_AT + offsetof(struct letter, byte), 1 },
		.rights.fd = -EMFILE,
	};
	long r = GATE(v, t, SYS_recvmsg, t->arg[0], scratch_put(t, &letter, sizeof letter), flags | MSG_DONTWAIT);
	if (r <= 0)
		return r == 0 ? -EINVAL : r; /* 0: it was shut down */
	memcpy(&letter, t->of->image->page->scratch, sizeof letter);
	return letter.rights.fd;
}

static enum fate do_accept(struct vtime *v, struct thread *t, struct net_socket *s)
{
	uint64_t flags = t->nr == SYS_accept4 ? t->arg[3] : 0;
	long fd = s->state == NET_LISTENS ? receive_descriptor(v, t, flags & SOCK_CLOEXEC ? MSG_CMSG_CLOEXEC : 0) : -EINVAL;
	if (fd == -EAGAIN)
		return socket_waits(v, t, s, true, -EAGAIN);
	const struct net_socket *guest = t->arg[1] ? socket_of(v, t, (int)fd) : NULL;
	if (guest)
		address_put(t, guest, guest->remote, t->arg[1], t->arg[2]);
	if (fd >= 0 && (flags & SOCK_NONBLOCK))
		GATE(v, t, SYS_ioctl, (uint64_t)fd, FIONBIO, scratch_put(t, &(int){ 1 }, sizeof(int)));
	return call_over(v, t, fd);
}

/* --- options: time-outs are kept by the kernel, all others here --- */

static enum fate do_set_option(struct vtime *v, struct thread *t, struct net_socket *s)
{
	int level = (int)t->arg[1], name = (int)t->arg[2];
	size_t n = (socklen_t)t->arg[4];
	if (level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO))
		return call_goes(v, t);
	char request[sizeof(struct group_req)];
	struct slice whole = { request, n < sizeof request ? n : sizeof request };
	if (memory_get(t, t->arg[3], request, whole.n) != 0)
		return call_over(v, t, -EFAULT);
	int error = net_set_membership(s, level, name, whole);
	if (error >= 0)
		return call_over(v, t, -error);
	struct net_option given = { .level = level, .name = name };
	memcpy(given.value, request, n < sizeof given.value ? n : sizeof given.value);
	return call_over(v, t, -net_set_option(v->net, s, &given));
}

/* False: a unix socket says the same. */
static bool find_option(struct net_socket *s, int name, int *value)
{
	switch (name) {
	case SO_ERROR: *value = net_take_error(s); return true;
	case SO_TYPE: *value = s->is_stream ? SOCK_STREAM : SOCK_DGRAM; return true;
	case SO_DOMAIN: *value = s->is_v6 ? AF_INET6 : AF_INET; return true;
	case SO_PROTOCOL: *value = s->is_stream ? IPPROTO_TCP : IPPROTO_UDP; return true;
	case SO_ACCEPTCONN: *value = s->state == NET_LISTENS; return true;
	default: return false;
	}
}

static enum fate do_get_option(struct vtime *v, struct thread *t, struct net_socket *s)
{
	int level = (int)t->arg[1], name = (int)t->arg[2], found[2] = { net_option_default(level, name) };
	const struct net_option *o = net_option(s, level, name, false);
	socklen_t room, n = level == SOL_SOCKET && name == SO_LINGER ? sizeof found : sizeof *found;
	if (!o && level == SOL_SOCKET && !find_option(s, name, found))
		return call_goes(v, t);
	if (memory_get(t, t->arg[4], &room, sizeof room) != 0)
		return call_over(v, t, -EFAULT);
	n = room < n ? room : n;
	memory_put(t, t->arg[3], o ? o->value : found, n);
	memory_put(t, t->arg[4], &n, sizeof n);
	return call_over(v, t, 0);
}

/* Who knows these calls does without them. */
static enum fate do_without(struct vtime *v, struct thread *t, struct net_socket *s)
{
	(void)s;
	return call_over(v, t, -ENOSYS);
}

static const struct {
	int nr;
	enum fate (*begin)(struct vtime *, struct thread *, struct net_socket *);
} meanings[] = {
	{ SYS_read, socket_read }, { SYS_readv, socket_read }, { SYS_recvfrom, socket_read }, { SYS_recvmsg, socket_read },
	{ SYS_write, socket_write }, { SYS_writev, socket_write }, { SYS_sendto, socket_write }, { SYS_sendmsg, socket_write },
	{ SYS_accept, do_accept }, { SYS_accept4, do_accept }, { SYS_connect, do_connect },
	{ SYS_bind, do_bind }, { SYS_listen, do_listen }, { SYS_getsockname, do_name }, { SYS_getpeername, do_name },
	{ SYS_setsockopt, do_set_option }, { SYS_getsockopt, do_get_option },
	{ SYS_recvmmsg, do_without }, { SYS_sendmmsg, do_without },
};

bool socket_call(struct vtime *v, struct thread *t, enum fate *fate)
{
	size_t i = 0;
	while (i < ARRAY_LEN(meanings) && meanings[i].nr != t->nr)
		i++;
	struct net_socket *s = i < ARRAY_LEN(meanings) ? socket_of(v, t, (int)t->arg[0]) : NULL;
	if (s)
		*fate = meanings[i].begin(v, t, s);
	return s;
}

#endif
