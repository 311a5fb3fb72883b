/* packet_capture.h - records the TCP and UDP traffic between nodes as the events that sim has for it. Pure.
 *
 * nftables logs each packet twice for the agents (docker/agent_capture.c): at the sender before netem, and at the
 * receiver after the firewall. So a RECV is a packet that really arrived, and a DROP is one that the sender logged
 * and the receiver did not.
 *
 * The sender's kernel limits the rate of logging. It marks the packets that it logs with a DSCP value, and the receiver
 * logs only marked ones. Both ends therefore see the same sample, and the limit cannot make a packet look lost. */
#ifndef DLAB_PACKET_CAPTURE_H
#define DLAB_PACKET_CAPTURE_H

#include "fabric/route.h"
#include "trace/decode/packet_record.h"
#include "fabric_docker.h"
#include "shaping.h"

enum { CAPTURE_LOG_GROUP = 1 };

struct packet_capture;

/* Everything is borrowed until packet_capture_free. The events go into the router's queue. `address`: by node. */
struct packet_capture *packet_capture_new(struct router *, const char (*address)[16],
	struct link_history (*history)[NODES_MAX]);
void packet_capture_free(struct packet_capture *); /* NULL is harmless */
/* For nodes that may be on several networks. The array, by node, is borrowed likewise; NULL: each has one address. */
void packet_capture_set_networks(struct packet_capture *, const struct pod_networks *);
/* The nftables script for one node's pod. It can be repeated. */
void packet_capture_print_rules(struct buf *, const struct packet_capture *, int node);
/* The words after "capture T" in a line from the node's agent (docker/pod.h). */
void packet_capture_hear(struct packet_capture *, int64_t now_ns, int node, struct slice report);
/* Call it once a change of the links is in the trace. Arrivals over the links that it heals have waited for that. */
void packet_capture_links_changed(struct packet_capture *, int64_t now_ns);
/* The nodes whose host has crashed silently. */
void packet_capture_set_silent(struct packet_capture *, lane_set);
/* Records the packets that can no longer arrive. Do not call it while the kernel's rules are changing. */
void packet_capture_record_losses(struct packet_capture *, int64_t now_ns);

/* --- captured_packet.c: reads the first bytes of an IPv4 packet (RFC 791) that carries TCP (RFC 9293) or UDP (RFC
 * 768), and recognizes TCP's retransmissions. Pure --- */

enum { CAPTURED_BYTES_MAX = UINT16_MAX };

struct captured_packet {
	struct in_addr source, destination;
	struct packet_summary summary; /* its kind, ports, size and first bytes */
	uint64_t identity;             /* a hash that is the same at the sender and at the receiver */
	uint32_t seq, end_seq, ack;
	bool has_ack;
};

/* From hexadecimal digits. False if it is malformed, of another protocol, or a bare acknowledgement.
 * The packet's summary points into `bytes`. */
bool captured_packet_parse(struct captured_packet *, char bytes[CAPTURED_BYTES_MAX], struct slice hex);

/* One direction of a TCP connection. All zero apart from `direction`: nothing was sent yet. */
struct tcp_stream {
	uint64_t direction;
	bool has_sent;
	uint32_t first_seq;
	uint32_t sent_seq, arrived_seq; /* everything before these was sent, and has arrived */
	uint32_t retransmitted_seq;
	int retransmissions;            /* of that segment */
	uint32_t retransmitted_end_seq; /* nothing from here on was retransmitted */
};

/* Sets `retransmission` and `is_spurious` in the summary. */
void tcp_stream_send(struct tcp_stream *, const struct captured_packet *, struct packet_summary *);
void tcp_stream_arrive(struct tcp_stream *, const struct captured_packet *);
/* For a packet in the opposite direction. */
void tcp_stream_acknowledge(struct tcp_stream *, const struct captured_packet *);
/* Whether the segment was acknowledged and sent only once, so that this very copy has arrived. */
bool tcp_stream_proves_arrival(const struct tcp_stream *, uint32_t seq, uint32_t end_seq);

#endif
