#include "slips.h"

#include "judge/play/kit.h"
#include "process/listening_ports.h"

#define USE_DLAB_LISTEN "listen on the address in the environment variable DLAB_LISTEN (host:port)"

static const struct listening_port *find_tcp_port(const struct listening_ports *ports, int number)
{
	for (int i = 0; i < ports->n; i++)
		if (ports->at[i].is_tcp && ports->at[i].number == number)
			return &ports->at[i];
	return NULL;
}

static bool is_any_node_ready(const struct play *p)
{
	for (int i = 0; i < p->lanes.nodes; i++)
		if (p->node[i].ready)
			return true;
	return false;
}

static const char *hint_for_other_port(struct play *p, const struct listening_port *port)
{
	if (is_any_node_ready(p) && p->cluster.listen_port)
		return play_text(p, "each node has its own IP address, so let them all listen on port %d",
			p->cluster.listen_port);
	return play_text(p, "use %s--listen %d%s, or " USE_DLAB_LISTEN, p->ops == &fabric_proc ? "--fabric sim " : "",
		port->number, port->scope == PORT_LOOPBACK ? " and listen on 0.0.0.0 rather than on localhost" : "");
}

static const char *hint_for_served_node(struct play *p, const struct listening_ports *ports)
{
	const struct listening_port *expected = find_tcp_port(ports, p->cluster.listen_port);
	if (expected && expected->scope != PORT_OPEN)
		return play_text(p, "listen on 0.0.0.0 or on the node's host name, rather than only on %s",
			expected->scope == PORT_LOOPBACK ? "localhost" : "IPv6");
	if (expected)
		return "the port is right, but the server does not answer there: check that it calls accept";
	if (ports->n == 0)
		return "check the node's log: the server may be waiting for something before it opens its port";
	if (!ports->at[0].is_tcp)
		return "dlab forwards only TCP, and waits for a TCP port. Open one as well; the nodes can still use UDP";
	return hint_for_other_port(p, &ports->at[0]);
}

struct wrong_port wrong_port_explain(struct play *p, int node)
{
	struct listening_ports ports = { 0 };
	struct buf seen = BUF_EMPTY;
	buf_printf(&seen, "%s does not accept connections", play_node_name(p, node));
	if (p->ops->list_ports) {
		p->ops->list_ports(p->fabric, node, &ports);
		buf_printf(&seen, " there: it listens on %s", ports.n ? "" : "no port");
		listening_ports_print(&seen, &ports);
	}
	struct wrong_port found = { play_text(p, "%s", buf_cstr(&seen)),
		p->cluster.forwards_ports ? hint_for_served_node(p, &ports) : USE_DLAB_LISTEN };
	buf_done(&seen);
	return found;
}
