/* net.c - sockets: made, found by the inode of their program's end, closed. */
#include "net_in.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/array.h"

/* We hold a descriptor for each one of every host: who leaks them must meet its own limit, and not ours. */
static void make_room(int hosts)
{
	struct rlimit files;
	rlim_t wanted = (rlim_t)(hosts + 1) * NET_SOCKETS_MAX;
	if (getrlimit(RLIMIT_NOFILE, &files) != 0 || files.rlim_cur >= wanted)
		return;
	files.rlim_cur = wanted < files.rlim_max ? wanted : files.rlim_max;
	setrlimit(RLIMIT_NOFILE, &files);
}

struct net *net_new(int hosts)
{
	int watch = epoll_create1(EPOLL_CLOEXEC);
	if (watch < 0)
		return NULL;
	struct net *net = xcalloc(1, sizeof *net);
	net->watch = watch;
	net->by_inode.arena = &net->arena;
	net->due_ns = INT64_MAX;
	net->host = xcalloc((size_t)hosts, sizeof *net->host);
	net->events = hosts * NET_SOCKETS_MAX;
	net->event = xcalloc((size_t)net->events, sizeof *net->event);
	net->outbox_end = &net->outbox;
	make_room(hosts);
	return net;
}

static void packets_free(struct packet *p)
{
	for (struct packet *next; p; p = next) {
		next = p->next;
		free(p);
	}
}

void net_free(struct net *net)
{
	if (!net)
		return;
	for (size_t i = 0; i < net->sockets; i++) {
		socket_close(net, net->socket[i]);
		free(net->socket[i]);
	}
	packets_free(net->outbox);
	close(net->watch);
	free(net->bound);
	free(net->event);
	free(net->host);
	arena_done(&net->arena);
	free(net);
}

static void size_buffer(int fd)
{
	setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &(int){ NET_BUFFER }, sizeof(int));
}

struct net_socket *net_adopt(struct net *net, int host, int fd, uint64_t inode, bool is_stream, bool is_v6)
{
	struct net_socket *s = xmalloc(sizeof *s);
	struct epoll_event wanted = { .events = EPOLLIN | EPOLLOUT | EPOLLET, .data.ptr = s };
	if (net->host[host].open == NET_SOCKETS_MAX || epoll_ctl(net->watch, EPOLL_CTL_ADD, fd, &wanted) != 0) {
		free(s);
		close(fd);
		errno = EMFILE;
		return NULL;
	}
	*s = (struct net_socket){ .host = host, .is_stream = is_stream, .is_v6 = is_v6, .fd = fd, .inode = inode,
		.next_open = net->open };
	net->open = s;
	size_buffer(fd);
	net->host[host].open++;
	ARENA_APPEND(&net->arena, net->socket, net->sockets, net->socket_cap, s);
	hash_table_value(&net->by_inode, HASH_KEY(inode))->item = s;
	return s;
}

struct net_socket *net_pair(struct net *net, int host, int *fd)
{
	int end[2];
	struct stat st = { 0 };
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, end) != 0)
		return NULL;
	fstat(end[1], &st);
	size_buffer(end[1]);
	struct net_socket *s = net_adopt(net, host, end[0], st.st_ino, true, false);
	if (s)
		*fd = end[1];
	else
		close(end[1]);
	return s;
}

struct net_socket *net_find(const struct net *net, uint64_t inode)
{
	return hash_table_item(&net->by_inode, HASH_KEY(inode));
}

void socket_stir(struct net *net, struct net_socket *s)
{
	s->changes++;
	net->host[s->host].stirred = true;
}

bool net_take_stirred(struct net *net, int host)
{
	bool was = net->host[host].stirred;
	net->host[host].stirred = false;
	return was;
}

void socket_close(struct net *net, struct net_socket *s)
{
	if (s->fd < 0)
		return;
	epoll_ctl(net->watch, EPOLL_CTL_DEL, s->fd, NULL);
	close(s->fd);
	s->fd = -1;
	s->closed_ns = net->now_ns;
	packets_free(s->inbox);
	s->inbox = NULL;
	buf_done(&s->senders);
	buf_done(&s->groups);
	net->host[s->host].open--;
	socket_stir(net, s);
}

void socket_abort(struct net *net, struct net_socket *s, int error)
{
	s->error = error;
	s->is_aborted = true;
	socket_close(net, s);
}

struct net_socket *sockets_open(struct net *net)
{
	for (struct net_socket **link = &net->open; *link;)
		if ((*link)->fd < 0)
			*link = (*link)->next_open;
		else
			link = &(*link)->next_open;
	return net->open;
}

/* No option has the name 0. */
struct net_option *net_option(struct net_socket *s, int level, int name, bool make)
{
	for (struct net_option *o = s->option; o < s->option + NET_OPTIONS; o++) {
		if (!o->name && make)
			*o = (struct net_option){ .level = level, .name = name };
		if (o->level == level && o->name == name)
			return o;
	}
	return NULL;
}

bool option_is_on(struct net_socket *s, int level, int name)
{
	const struct net_option *o = net_option(s, level, name, false);
	return o && o->value[0];
}

int net_take_error(struct net_socket *s)
{
	int error = s->error;
	s->error = 0;
	return error;
}

/* A reset behind a FIN is for those who write. */
int net_end_of_input(struct net_socket *s)
{
	return s->error == EPIPE ? 0 : net_take_error(s);
}
