/* agent_abort.c - aborts the pod's TCP connections to another node, as `ss --kill` does (sock_diag(7)). Unlike ss, it
 * reports a kernel that cannot. */
#include "agent.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum { REPLY_MAX = 32768, STATES = 0xfff & ~(1 << TCP_LISTEN | 1 << TCP_TIME_WAIT | 1 << TCP_CLOSE) };

/* Sends one request, and appends the inet_diag_msg of each socket in the answer. 0, or an errno. */
static int ask(int diag, uint16_t type, uint16_t flags, const struct inet_diag_req_v2 *about, struct buf *found)
{
	const struct { struct nlmsghdr head; struct inet_diag_req_v2 body; } request = {
		{ .nlmsg_len = sizeof request, .nlmsg_type = type, .nlmsg_flags = NLM_F_REQUEST | flags }, *about };
	char reply[REPLY_MAX];
	if (send(diag, &request, sizeof request, 0) < 0)
		return errno;
	for (ssize_t n; (n = recv(diag, reply, sizeof reply, 0)) > 0;)
		for (size_t at = 0; at < (size_t)n;) {
			struct { struct nlmsghdr head; int error; } start;
			memcpy(&start, reply + at, sizeof start);
			if (start.head.nlmsg_type == NLMSG_DONE || start.head.nlmsg_type == NLMSG_ERROR)
				return -start.error;
			buf_add(found, reply + at + sizeof start.head, sizeof(struct inet_diag_msg));
			at += NLMSG_ALIGN(start.head.nlmsg_len);
		}
	return EIO;
}

/* A socket that has gone is no error. */
static int destroy(int diag, const struct inet_diag_msg *s)
{
	const struct inet_diag_req_v2 one = { .sdiag_family = s->idiag_family, .sdiag_protocol = IPPROTO_TCP, .id = s->id };
	struct buf none = BUF_EMPTY;
	int error = ask(diag, SOCK_DESTROY, NLM_F_ACK, &one, &none);
	buf_done(&none);
	return error == ENOENT || error == ESTALE ? 0 : error;
}

static bool leads_to(const struct inet_diag_msg *s, struct in_addr peer)
{
	return s->id.idiag_dst[s->idiag_family == AF_INET ? 0 : 3] == peer.s_addr; /* IPv6 has it as ::ffff:a.b.c.d */
}

static int abort_family(int diag, uint8_t family, struct in_addr peer)
{
	const struct inet_diag_req_v2 all = { .sdiag_family = family, .sdiag_protocol = IPPROTO_TCP,
		.idiag_states = STATES };
	struct buf found = BUF_EMPTY;
	struct inet_diag_msg s;
	int error = ask(diag, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, &all, &found);
	for (size_t at = 0; !error && at < found.n; at += sizeof s) {
		memcpy(&s, found.s + at, sizeof s);
		if (leads_to(&s, peer))
			error = destroy(diag, &s);
	}
	buf_done(&found);
	return error;
}

void agent_abort(struct agent *a, struct slice address)
{
	struct in_addr peer;
	char *text = xasprintf("%.*s", SLICE_ARG(address));
	bool has_peer = inet_pton(AF_INET, text, &peer) == 1;
	free(text);
	int diag = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
	/* No socket has this address, but a kernel that cannot destroy any says so. */
	int error = diag < 0 ? errno : destroy(diag, &(struct inet_diag_msg){ .idiag_family = AF_INET });
	if (!error && has_peer)
		error = abort_family(diag, AF_INET, peer);
	if (!error && has_peer)
		error = abort_family(diag, AF_INET6, peer);
	if (diag >= 0)
		close(diag);
	report_text(&a->report, "ran", "0 %d %s", error, error ? strerror(error) : "");
}
