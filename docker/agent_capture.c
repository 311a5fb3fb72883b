/* agent_capture.c - reports the packets that the pod's capture rules log (core/docker/packet_capture.h). The kernel
 * chooses the packets and sends their first bytes over netlink, so the agent's work and memory are bounded. */
#include "agent.h"

#include <errno.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_log.h>
#include <linux/netlink.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <unistd.h>

enum { SOCKET_BYTES = 4 << 20, MESSAGE_MAX = UINT16_MAX + 4096, READS_MAX = 8192, PROGRESS_EVERY_MS = 100 };

/* Each report wakes the Docker engine and dlab. So while the kernel is skipping packets, which it says once a second,
 * the others are reported in batches. */
enum { BATCHES_AFTER_SKIP = 1500 / PROGRESS_EVERY_MS };

/* The kernel answers only if it refuses. Returns 0, or an errno. */
static int bind_group(int fd, uint16_t group)
{
	const struct {
		struct nlmsghdr head;
		struct nfgenmsg group;
		struct nlattr attribute;
		struct nfulnl_msg_config_cmd command;
	} request = {
		{ .nlmsg_len = sizeof request, .nlmsg_type = NFNL_SUBSYS_ULOG << 8 | NFULNL_MSG_CONFIG,
		  .nlmsg_flags = NLM_F_REQUEST },
		{ .version = NFNETLINK_V0, .res_id = htons(group) },
		{ .nla_len = sizeof request.attribute + sizeof request.command, .nla_type = NFULA_CFG_CMD },
		{ NFULNL_CFG_CMD_BIND },
	};
	struct { struct nlmsghdr head; int error; } refusal;
	if (send(fd, &request, sizeof request, 0) < 0)
		return errno;
	return recv(fd, &refusal, sizeof refusal, 0) == sizeof refusal ? -refusal.error : 0;
}

/* Returns 0, or an errno. */
static int open_descriptors(struct agent *a, int group)
{
	const struct timespec period = { .tv_nsec = PROGRESS_EVERY_MS * NS_PER_MS };
	int bytes = SOCKET_BYTES;
	a->capture = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_NETFILTER);
	if (a->capture < 0)
		return errno;
	if (setsockopt(a->capture, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof bytes) != 0)
		setsockopt(a->capture, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof bytes);
	a->capture_timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	if (timerfd_settime(a->capture_timer, 0, &(struct itimerspec){ period, period }, NULL) != 0)
		return errno;
	return bind_group(a->capture, (uint16_t)group);
}

void capture_open(struct agent *a, int group)
{
	int error = open_descriptors(a, group);
	report_text(&a->report, "ran", "0 %d %s", error, error ? strerror(error) : "");
}

static struct slice find_attribute(struct slice message, int type)
{
	struct nlattr attribute;
	size_t at = sizeof(struct nlmsghdr) + sizeof(struct nfgenmsg);
	for (; at + sizeof attribute <= message.n; at += (attribute.nla_len + 3u) & ~3u) {
		memcpy(&attribute, message.s + at, sizeof attribute);
		if (attribute.nla_len < sizeof attribute || at + attribute.nla_len > message.n)
			break;
		if (attribute.nla_type == type)
			return (struct slice){ message.s + at + sizeof attribute, attribute.nla_len - sizeof attribute };
	}
	return SLICE_NONE;
}

static void report_packet(struct agent *a, struct slice message)
{
	static const char digits[] = "0123456789abcdef";
	struct slice prefix = find_attribute(message, NFULA_PREFIX), packet = find_attribute(message, NFULA_PAYLOAD);
	if (!prefix.n)
		return;
	a->line.n = 0;
	buf_add(&a->line, prefix.s, strnlen(prefix.s, prefix.n));
	if (slice_is(buf_as_slice(&a->line), "skipped"))
		a->capture_batches = BATCHES_AFTER_SKIP;
	buf_char(&a->line, ' ');
	for (size_t i = 0; i < packet.n; i++) {
		buf_char(&a->line, digits[(uint8_t)packet.s[i] >> 4]);
		buf_char(&a->line, digits[packet.s[i] & 0xf]);
	}
	report_line(&a->report, "capture", buf_as_slice(&a->line));
}

void capture_read(struct agent *a)
{
	char message[MESSAGE_MAX];
	for (int i = 0; a->capture >= 0 && i < READS_MAX; i++) {
		ssize_t n = recv(a->capture, message, sizeof message, 0);
		if (n < 0 && errno != ENOBUFS)
			return;
		if (n < 0 || report_full(&a->report))
			a->capture_overflowed = true;
		else
			report_packet(a, (struct slice){ message, (size_t)n });
	}
}

void capture_report_progress(struct agent *a)
{
	uint64_t periods;
	if (read(a->capture_timer, &periods, sizeof periods) < 0)
		return;
	a->capture_batches -= a->capture_batches > 0;
	capture_read(a);
	if (report_full(&a->report))
		return;
	report_line(&a->report, "capture", a->capture_overflowed ? SLICE("overflowed") : SLICE("complete"));
	a->capture_overflowed = false;
}
