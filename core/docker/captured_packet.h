/* captured_packet.h - reads the first bytes of an IPv4 packet (RFC 791) that carries TCP (RFC 9293) or UDP (RFC 768),
 * and recognizes TCP's retransmissions. Pure. */
#ifndef DLAB_CAPTURED_PACKET_H
#define DLAB_CAPTURED_PACKET_H

#include "packet_record.h"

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
