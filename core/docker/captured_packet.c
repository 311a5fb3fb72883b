#include "packet_capture.h"

#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>

/* --- parsing --- */

static int hex_value(char digit)
{
	return digit <= '9' ? digit - '0' : digit - 'a' + 10;
}

static enum packet_kind tcp_kind(const struct tcphdr *tcp, size_t payload_bytes)
{
	if (tcp->rst)
		return PACKET_RST;
	if (tcp->syn)
		return tcp->ack ? PACKET_SYN_ACK : PACKET_SYN;
	return payload_bytes ? PACKET_DATA : PACKET_FIN;
}

/* Each returns the length of the header, or 0. It clears the checksum, which a device may fill in on the way.
 * `length` is that of the whole segment, of which `n` bytes were captured. */

static size_t parse_tcp(struct captured_packet *p, char *segment, size_t n, size_t length)
{
	struct tcphdr tcp;
	if (n < sizeof tcp)
		return 0;
	memcpy(&tcp, segment, sizeof tcp);
	size_t header = (size_t)tcp.doff * 4;
	if (header < sizeof tcp || header > n || (header == length && !tcp.syn && !tcp.fin && !tcp.rst))
		return 0;
	memset(segment + offsetof(struct tcphdr, check), 0, sizeof tcp.check);
	p->summary = (struct packet_summary){ .kind = tcp_kind(&tcp, length - header), .src_port = ntohs(tcp.source),
		.dst_port = ntohs(tcp.dest), .seq = ntohl(tcp.seq), .is_sampled = true, .has_fin = tcp.fin };
	p->seq = ntohl(tcp.seq);
	p->end_seq = p->seq + (uint32_t)(length - header) + tcp.syn + tcp.fin;
	p->ack = ntohl(tcp.ack_seq);
	p->has_ack = tcp.ack;
	return header;
}

static size_t parse_udp(struct captured_packet *p, char *datagram, size_t n)
{
	struct udphdr udp;
	if (n < sizeof udp)
		return 0;
	memcpy(&udp, datagram, sizeof udp);
	memset(datagram + offsetof(struct udphdr, check), 0, sizeof udp.check);
	p->summary = (struct packet_summary){ .kind = PACKET_UDP, .src_port = ntohs(udp.source),
		.dst_port = ntohs(udp.dest) };
	return sizeof udp;
}

bool captured_packet_parse(struct captured_packet *p, char bytes[CAPTURED_BYTES_MAX], struct slice hex)
{
	struct iphdr ip;
	size_t n = hex.n / 2 < CAPTURED_BYTES_MAX ? hex.n / 2 : CAPTURED_BYTES_MAX;
	if (n < sizeof ip)
		return false;
	for (size_t i = 0; i < n; i++)
		bytes[i] = (char)(hex_value(hex.s[2 * i]) * 16 + hex_value(hex.s[2 * i + 1]));
	memcpy(&ip, bytes, sizeof ip);
	size_t at = (size_t)ip.ihl * 4, length = ntohs(ip.tot_len), header = 0;
	if (ip.version != IPVERSION || at < sizeof ip || at > n || length < n)
		return false;
	*p = (struct captured_packet){ .source.s_addr = ip.saddr, .destination.s_addr = ip.daddr };
	if (ip.protocol == IPPROTO_TCP)
		header = parse_tcp(p, bytes + at, n - at, length - at);
	else if (ip.protocol == IPPROTO_UDP)
		header = parse_udp(p, bytes + at, n - at);
	if (header == 0)
		return false;
	p->identity = hash_bytes((uint64_t)ip.daddr << 16 | ip.id, bytes + at, n - at);
	at += header;
	p->summary.bytes = length - at;
	p->summary.start = (struct slice){ bytes + at, n - at };
	return true;
}

/* --- retransmissions --- */

/* Sequence numbers wrap around. */
static bool is_after(uint32_t a, uint32_t b)
{
	return a != b && a - b < UINT32_C(1) << 31;
}

void tcp_stream_send(struct tcp_stream *s, const struct captured_packet *p, struct packet_summary *summary)
{
	bool opens = summary->kind == PACKET_SYN || summary->kind == PACKET_SYN_ACK;
	if (summary->kind == PACKET_RST)
		return;
	if (!s->has_sent || (opens && p->seq != s->first_seq))
		*s = (struct tcp_stream){ .direction = s->direction, .has_sent = true, .first_seq = p->seq, .sent_seq = p->seq,
			.arrived_seq = p->seq, .retransmitted_end_seq = p->seq };
	if (is_after(p->end_seq, s->sent_seq)) {
		s->sent_seq = p->end_seq;
		return;
	}
	s->retransmissions = p->seq == s->retransmitted_seq ? s->retransmissions + 1 : 1;
	s->retransmitted_seq = p->seq;
	s->retransmitted_end_seq = s->sent_seq;
	summary->retransmission = s->retransmissions;
	summary->is_spurious = !is_after(p->end_seq, s->arrived_seq);
}

void tcp_stream_arrive(struct tcp_stream *s, const struct captured_packet *p)
{
	if (!is_after(p->seq, s->arrived_seq) && is_after(p->end_seq, s->arrived_seq))
		s->arrived_seq = p->end_seq;
}

void tcp_stream_acknowledge(struct tcp_stream *s, const struct captured_packet *p)
{
	if (p->has_ack && is_after(p->ack, s->arrived_seq))
		s->arrived_seq = p->ack;
}

bool tcp_stream_proves_arrival(const struct tcp_stream *s, uint32_t seq, uint32_t end_seq)
{
	return seq != end_seq && !is_after(end_seq, s->arrived_seq) && !is_after(s->retransmitted_end_seq, seq);
}
