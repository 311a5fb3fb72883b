/* sim_net.c - raw sockets on sim: the packets of net.h cross the same links as messages do, and meet the same faults.
 *
 * Between two nodes each is in the trace as a message, whose type is its kind. What is lost of a connection is sent
 * again, later each time, and what is doubled counts once. Clients are one more host, which no fault touches; what they
 * do is told by sock.h. */
#include "fabric_sim.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/array.h"
#include "process/listening_ports.h"
#include "trace/decode/packet_record.h"
#include "server_node.h"

#define SUBNET "10.199.0."

enum {
	FIRST_PORT = 7001,
	HEADER_BYTES = 52, /* IP, and TCP with timestamps */
	SUBNET_IP = 10 << 24 | 199 << 16, FIRST_HOST = 10, /* of server nodes, as on docker */
	/* Linux's times and tries (tcp(7)); they double as in RFC 6298, section 5.5. */
	SYN_AGAIN_MS = 1000, SYN_RETRIES = 6, AGAIN_MS = 200, RETRIES = 15, AGAIN_MOST_MS = 120000
};

/* A packet on its way. */
struct flight {
	struct packet *packet; /* owned; NULL: the place is free */
	int copies, retries;
	bool arrived;
	uint32_t next_free;
};

struct carrier {
	struct flight *flight; /* owned; an item of the links has its place here as its slot */
	uint32_t n, free;      /* free == n: none is */
	size_t cap;
	char *peers;           /* owned */
	lane_set powered_off;
	struct packet_recorder recorder;
};

static int clients(const struct fabric *f)
{
	return f->cluster.lanes->nodes;
}

/* Without one, each node has its own port. */
static int common_port(const struct fabric *f)
{
	return f->cluster.kind == CLUSTER_SOCKETS ? f->cluster.listen_port : SERVER_NODE_PORT;
}

static bool has_separate_hosts(const struct fabric *f)
{
	return f->cluster.has_hosts || common_port(f);
}

static int port_of(const struct fabric *f, int node)
{
	return common_port(f) ? common_port(f) : FIRST_PORT + node;
}

static struct net_address address_for_clients(const struct fabric *f, int node)
{
	int port = f->cluster.listen_port ? f->cluster.listen_port : server_node_listen_port(f->cluster.argv, node);
	struct net_address a = net_loopback((uint16_t)(port ? port : port_of(f, node)));
	if (has_separate_hosts(f))
		a.ip.s6_addr32[3] = htonl((uint32_t)(SUBNET_IP + FIRST_HOST + node));
	return a;
}

/* Returns DLAB_PEERS, which the caller owns. Servers with a port each may also expect their peers on localhost. */
static char *separate_hosts(struct fabric *f)
{
	const struct lanes *l = f->cluster.lanes;
	struct buf peers = BUF_EMPTY;
	net_separate_hosts(f->net, SUBNET_IP + FIRST_HOST, l->nodes);
	if (!common_port(f))
		net_share_loopback(f->net);
	for (int i = 0; i < l->nodes; i++) {
		net_name_host(f->net, i, lane_name(l, i));
		buf_printf(&peers, "%s%s=" SUBNET "%d:%d", i ? "," : "", lane_name(l, i), FIRST_HOST + i, port_of(f, i));
	}
	buf_cstr(&peers);
	return peers.s;
}

int sim_net_open(struct fabric *f, struct err *e)
{
	int port[NODES_MAX];
	bool servers = f->cluster.kind == CLUSTER_LINES;
	if (servers && server_node_check_installed(f->cluster.argv, e) != 0)
		return -1;
	if (vtime_check(e) != 0)
		return err_wrap(e, "cannot simulate sockets on this machine (use --fabric %s)", servers ? "docker" : "proc");
	if (!(f->net = net_new(clients(f) + 1)))
		return err_errno(e, "cannot create the simulated network");
	for (int i = 0; i < NODES_MAX; i++)
		port[i] = FIRST_PORT + i;
	f->carrier = xcalloc(1, sizeof *f->carrier);
	f->carrier->peers = has_separate_hosts(f) ? separate_hosts(f) : node_peers(f->cluster.lanes, port);
	f->manner = MANNER_OWN_TIME;
	if (f->cluster.manner)
		*f->cluster.manner = f->manner;
	return 0;
}

void sim_net_close(struct fabric *f)
{
	if (!f->net)
		return;
	for (uint32_t i = 0; i < f->carrier->n; i++)
		free(f->carrier->flight[i].packet);
	free(f->carrier->flight);
	free(f->carrier->peers);
	packet_recorder_done(&f->carrier->recorder);
	free(f->carrier);
	net_free(f->net);
}

struct node_door sim_net_door(const struct fabric *f, int node)
{
	return f->net ? (struct node_door){ FIRST_PORT + node, f->carrier->peers, f->net } : (struct node_door){ 0 };
}

int sim_net_dial(struct fabric *f, int node, struct dialled *d)
{
	int fd = -1;
	*d = (struct dialled){ .net = f->net, .socket = net_pair(f->net, clients(f), &fd) };
	if (!d->socket)
		return -1;
	fcntl(fd, F_SETFL, O_NONBLOCK);
	net_connect(f->net, d->socket, address_for_clients(f, node), f->now);
	return fd;
}

static void add_listener(void *ports, bool is_stream, struct net_address at)
{
	listening_ports_add(ports, is_stream, at.ip, at.port);
}

void sim_net_list_ports(struct fabric *f, int node, struct listening_ports *ports)
{
	if (f->net)
		net_each_listener(f->net, node, add_listener, ports);
}

/* --- flights --- */

static uint32_t flight_new(struct carrier *c, struct packet *p)
{
	uint32_t slot = c->free;
	if (slot == c->n)
		HEAP_APPEND(c->flight, c->n, c->cap, { .next_free = slot + 1 });
	c->free = c->flight[slot].next_free;
	c->flight[slot] = (struct flight){ .packet = p };
	return slot;
}

static void flight_end(struct carrier *c, uint32_t slot)
{
	assert(c->flight[slot].packet && c->flight[slot].copies == 0);
	free(c->flight[slot].packet);
	c->flight[slot] = (struct flight){ .next_free = c->free };
	c->free = slot;
}

/* Its last copy has arrived, or is lost. A wait for the next try is an item that crosses no link. */
static void land(struct fabric *f, uint32_t slot)
{
	struct flight *fl = &f->carrier->flight[slot];
	bool syn = fl->packet->kind == PACKET_SYN;
	enum net_retry rule = fl->arrived ? NET_RETRY_NEVER : net_retry_rule(fl->packet);
	if (rule == NET_RETRY_ALWAYS || (rule == NET_RETRY_LIMITED && fl->retries < (syn ? SYN_RETRIES : RETRIES))) {
		int64_t ms = (int64_t)(syn ? SYN_AGAIN_MS : AGAIN_MS) << (fl->retries < RETRIES ? fl->retries : RETRIES);
		fl->retries++;
		link_put(f->router.link, &(struct link_item){ .kind = ITEM_MESSAGE, .slot = slot,
			.due_ns = f->now + (ms < AGAIN_MOST_MS ? ms : AGAIN_MOST_MS) * NS_PER_MS });
		return;
	}
	if (rule == NET_RETRY_LIMITED)
		net_give_up(f->net, fl->packet);
	flight_end(f->carrier, slot);
}

/* The run's folder has a random name, which a server may send, as Redis does in its answer to INFO. */
static void mask_folder_name(const char *folder, char *text, size_t n)
{
	const char *name = folder ? strrchr(folder, '/') : NULL, *dash = name ? strchr(name, '-') : NULL;
	size_t fixed = dash ? (size_t)(dash + 1 - name) : 0;
	for (size_t at = 0; fixed && at + fixed < n; at++) {
		if (text[at] != '/')
			continue;
		size_t length = strlen(name) < n - at ? strlen(name) : n - at;
		if (memcmp(text + at, name, length) == 0)
			memset(text + at + fixed, 'X', length - fixed);
	}
}

static void take_off(struct fabric *f, uint32_t slot)
{
	struct flight *fl = &f->carrier->flight[slot];
	const struct packet *p = fl->packet;
	struct buf body = BUF_EMPTY;
	char *payload = memcpy(xmalloc(p->n + 1), p->data, p->n);
	mask_folder_name(f->cluster.data_root, payload, p->n);
	const struct packet_summary summary = { .kind = p->kind, .src = p->src, .dst = p->dst, .src_port = p->source.port,
		.dst_port = p->target.port, .retransmission = fl->retries, .seq = (uint32_t)p->seq, .bytes = p->n,
		.start = { payload, p->n } };
	packet_record(&body, &f->carrier->recorder, &summary, f->now);
	free(payload);
	struct link_item item = { .src = (int16_t)p->src, .dst = (int16_t)p->dst, .body = buf_as_slice(&body), .slot = slot,
		.wire_bytes = (uint32_t)p->n + HEADER_BYTES };
	fl->copies = router_send(&f->router, f->now, item, slice_of(packet_kind_name(p->kind)));
	buf_done(&body);
	if (fl->copies == 0)
		land(f, slot);
}

/* Its sender has given up while it waited for the next try. */
static bool is_abandoned(const struct fabric *f, const struct packet *p)
{
	return (f->carrier->powered_off & lane_bit(p->src)) || net_retry_rule(p) == NET_RETRY_NEVER ||
		(p->kind == PACKET_SYN && net_has_failed(p->from));
}

/* Records its arrival or its loss. */
static bool is_received(struct fabric *f, const struct link_item *item)
{
	if (!(f->carrier->powered_off & lane_bit(item->dst)))
		return router_arrive(&f->router, f->now, item);
	router_drop(&f->router, f->now, item, DROP_DEAD);
	return false;
}

void sim_net_arrive(struct fabric *f, const struct link_item *item)
{
	assert(item->slot < f->carrier->n);
	struct flight *fl = &f->carrier->flight[item->slot];
	if (fl->copies == 0) {
		if (is_abandoned(f, fl->packet))
			flight_end(f->carrier, item->slot);
		else
			take_off(f, item->slot);
		return;
	}
	if (is_received(f, item) && (!fl->arrived || fl->packet->kind == PACKET_UDP)) {
		fl->arrived = true;
		net_arrive(f->net, fl->packet, f->now);
	}
	if (--fl->copies == 0)
		land(f, item->slot);
}

/* --- between two steps --- */

static void carry(struct fabric *f)
{
	net_move(f->net, f->now);
	if (net_due(f->net) <= f->now)
		net_expire(f->net, f->now);
	for (struct packet *p; (p = net_next(f->net));) {
		if (p->src != p->dst && p->src != clients(f) && p->dst != clients(f)) {
			take_off(f, flight_new(f->carrier, p));
		} else {
			net_arrive(f->net, p, f->now);
			free(p);
		}
	}
}

/* As on the other fabrics, where that is how one finds out: somebody connects, and says nothing. */
static void knock(struct fabric *f, int node)
{
	int fd = sim_net_dial(f, node, &(struct dialled){ 0 });
	carry(f);
	if (fd >= 0)
		close(fd);
	carry(f);
	router_ready(&f->router, f->now, node);
}

void sim_net_move(struct fabric *f)
{
	carry(f);
	for (int i = 0; i < f->cluster.lanes->nodes; i++) {
		bool is_awaited = f->cluster.kind == CLUSTER_SOCKETS && f->router.node[i].phase == NODE_INIT;
		if (is_awaited && net_listens(f->net, address_for_clients(f, i)))
			knock(f, i);
		if (net_take_stirred(f->net, i) && f->own[i].vtime)
			own_stir(f, i);
	}
}

/* --- faults --- */

void sim_net_reset(struct fabric *f, const struct fault *fault)
{
	for (int a = 0; a < f->cluster.lanes->nodes; a++)
		for (int b = 0; b < f->cluster.lanes->nodes; b++)
			if (a != b && (fault->from & lane_bit(a)) && (fault->to & lane_bit(b)))
				net_abort_connections(f->net, a, b);
}

void sim_net_power_off(struct fabric *f, int node)
{
	if (!f->net)
		return;
	net_crash_host(f->net, node, clients(f));
	f->carrier->powered_off |= lane_bit(node);
}

void sim_net_power_on(struct fabric *f, int node)
{
	if (f->net)
		f->carrier->powered_off &= ~lane_bit(node);
}
