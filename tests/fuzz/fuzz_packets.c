/* Any bytes as the packets of a connection: each gets a valid record of bounded size.
 * A packet is a byte of flags, its length in two bytes, and its payload. */
#include "trace/decode/framing.h"
#include "trace/decode/packet_record.h"
#include "trace/packet_message.h"
#include "need.h"

enum { FROM_SERVER = 1, FOLLOWS_GAP = 2, IS_TRUNCATED = 4, OVERLAPS = 8, HAS_FIN = 16, IS_UDP = 32, IS_RESENT = 64 };
enum { HEAD = 3, MISSING = 7, ESCAPE = 6 };

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void record(struct packet_recorder *recorder, uint32_t *seq, int flags, struct slice payload)
{
	int src = flags & FROM_SERVER;
	char *exact = memcpy(xmalloc(payload.n + !payload.n), payload.s, payload.n); /* so that an overrun is seen */
	seq[src] += flags & FOLLOWS_GAP ? MISSING : 0;
	seq[src] -= flags & OVERLAPS ? MISSING : 0;
	const struct packet_summary p = { .kind = flags & IS_UDP ? PACKET_UDP : PACKET_DATA, .src = src, .dst = !src,
		.seq = seq[src], .is_sampled = true, .has_fin = flags & HAS_FIN, .retransmission = flags & IS_RESENT,
		.bytes = payload.n + (flags & IS_TRUNCATED ? MISSING : 0), .start = { exact, payload.n } };
	seq[src] += (uint32_t)p.bytes;
	struct buf body = BUF_EMPTY;
	packet_record(&body, recorder, &p, 0);
	need(body.n < ESCAPE * (DECODED_NAME_SIZE + DECODED_TEXT_SIZE + PACKET_TEXT_MAX));
	need(packet_message_read(&(struct packet_message){ 0 }, buf_as_slice(&body)));
	buf_done(&body);
	free(exact);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	static struct packet_recorder recorder;
	uint32_t seq[2] = { 0 };
	struct buf syn = BUF_EMPTY;
	packet_record(&syn, &recorder, &(struct packet_summary){ .kind = PACKET_SYN, .dst = 1 }, 0);
	buf_done(&syn);
	for (size_t at = 0, length; at + HEAD <= n; at += HEAD + length) {
		length = (size_t)data[at + 1] << 8 | data[at + 2];
		length = length < n - at - HEAD ? length : n - at - HEAD;
		record(&recorder, seq, data[at], (struct slice){ (const char *)data + at + HEAD, length });
	}
	return 0;
}
