/* packet_record.h - writes a TCP or UDP packet between two nodes as the body of a message, for sim and docker alike:
 *
 *   {"type":"data","from":32789,"to":8000,"bytes":243,"text":"POST /replicate HTTP/1.1.\nHost: ..."}
 *
 * `from` and `to` are ports. `text` is the start of the payload, with a dot for each byte that is neither printable
 * ASCII nor a newline; credentials.h decides what of it is recorded. These members appear only where they apply:
 *
 *   "message":TEXT     the messages that end in this packet (conversation.c), or else its first line
 *   "name":TEXT        what similar messages share, such as the method of a call
 *   "binary":true      the payload is neither text nor in a known framing
 *   "routine":true     no message ends in this packet, or it is a reset after the last reply
 *   "again":N          the N'th retransmission
 *   "spurious":true    a retransmission of something that had already arrived
 *   "frequent":true    a retransmission soon after another one in the same direction
 *   "continues":true   a further part of the message that an earlier packet began
 *   "refused":true     a reset that answers a SYN
 *   "breaks_off":TEXT  the messages that a reset leaves incomplete
 *
 * packet_message.h reads these bodies. */
#ifndef DLAB_PACKET_RECORD_H
#define DLAB_PACKET_RECORD_H

#include "net/net.h"

enum { PACKET_TEXT_MAX = 200 };

struct packet_summary {
	enum packet_kind kind;
	int src, dst; /* lanes */
	uint16_t src_port, dst_port;
	int retransmission; /* 0: the original */
	bool is_spurious;
	uint32_t seq;       /* a retransmission has that of its original */
	bool is_sampled;    /* earlier packets may be missing, and `seq` counts bytes as in TCP */
	bool has_fin;       /* data that also closes its direction */
	size_t bytes;       /* of the whole payload */
	struct slice start; /* borrowed; as much of it as is known */
};

/* Remembers recent connections, in bounded memory. A new one may displace an idle one, which is then read as if its
 * earlier bytes were missing. All zero: none yet. */
struct packet_recorder {
	struct recorder_tables *tables; /* owned */
};

void packet_recorder_done(struct packet_recorder *);
/* Identifies the packet's direction of its connection, or the opposite one. */
uint64_t packet_direction(const struct packet_summary *, bool is_reversed);
/* Appends the body. Call it for each packet, in the order of sending. */
void packet_record(struct buf *body, struct packet_recorder *, const struct packet_summary *, int64_t now_ns);

#endif
