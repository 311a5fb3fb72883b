#include "port_forward.h"

#include <errno.h>
#include <stdio.h>

#include "http_server.h"

/* Replicas that share a range each get the next free port of it. */
static int listen_in_range(const struct compose_port *port)
{
	int fd = listener_open_at(port->address, port->first);
	for (int number = port->first + 1; fd < 0 && errno == EADDRINUSE && number <= port->last; number++)
		fd = listener_open_at(port->address, number);
	return fd;
}

static int explain_refusal(const struct compose_project *project, const struct compose_port *port, struct err *e)
{
	const struct compose_node *node = &project->node[port->node];
	if (errno != EADDRINUSE)
		return err_errno(e, "cannot listen on %s:%d for the service %s", port->address, port->first, node->service);
	if (node->replica > 1 && port->first == port->last)
		return err_set(e, "the replicas of %s cannot all publish port %d: give them a range of ports", node->service,
			port->first);
	return err_set(e, "port %d, which the service %s publishes, is already in use: stop the program that listens "
		"there, or change the port in the Compose file", port->first, node->service);
}

/* A TCP port that only the engine can listen on gets a second one, whose traffic is recorded. */
static int listen_for(const struct compose_project *project, struct compose_port *port, struct err *e)
{
	int fd = port->is_direct ? -1 : listen_in_range(port);
	port->is_direct |= fd < 0 && errno == EACCES;
	if (port->is_direct)
		fd = listener_open_at("127.0.0.1", 0);
	return fd >= 0 ? fd : explain_refusal(project, port, e);
}

struct port_forward *published_ports_open(struct compose_project *project, struct err *e)
{
	struct port_forward *f = port_forward_new(e);
	for (struct compose_port *port = project->port; f && port < project->port + project->ports; port++) {
		if (!port->is_tcp)
			continue;
		int fd = listen_for(project, port, e);
		if (fd < 0) {
			port_forward_close(f);
			return NULL;
		}
		port_forward_add(f, fd, port->node, &port->engine_port);
	}
	return f;
}

/* `own` is the port on which dlab listens. */
static void print_port(const struct compose_port *port, int own)
{
	const char *host = strcmp(port->address, "127.0.0.1") == 0 ? "localhost" : port->address;
	if (!port->is_tcp && !port->first)
		printf("  (see `docker ps` for port %d/%s)", port->target, json_text(port->definition, "protocol"));
	else if (!port->is_tcp)
		printf("  %s:%d/%s (not recorded)", host, port->first, json_text(port->definition, "protocol"));
	else if (!port->engine_port)
		printf("  (port %d is on an internal network)", port->target);
	else if (port->is_direct)
		printf("  localhost:%d (or %s:%d, which is not recorded)", own, host, port->first);
	else
		printf("  %s:%d", host, own);
}

static int name_width(const struct compose_project *project)
{
	size_t width = 0;
	for (int i = 0; i < project->ports; i++) {
		size_t n = strlen(project->node[project->port[i].node].name);
		width = n > width ? n : width;
	}
	return (int)width;
}

void published_ports_announce(const struct port_forward *f, const struct compose_project *project, struct buf *summary)
{
	printf("To run a command in a service, use `%s -p %s exec SERVICE COMMAND`.\n", compose_cli_name(&project->cli),
		project->run);
	printf("The project has started, and Ctrl-C stops it. %s",
		project->ports ? "Connect your own client to a node:" : "It publishes no ports.");
	for (int i = 0, listeners = 0; i < project->ports; i++) {
		const struct compose_port *port = &project->port[i];
		const char *name = project->node[port->node].name;
		int own = port->is_tcp ? port_forward_port(f, listeners++) : 0;
		if (i == 0 || port->node != port[-1].node)
			printf("\n  %-*s", name_width(project), name);
		print_port(port, own);
		if (port->engine_port)
			buf_printf(summary, "%s%s on %s%d", summary->n ? ", " : "", name, summary->n ? "" : "localhost:", own);
	}
	printf("\n");
}
