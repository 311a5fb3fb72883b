#include "packet_record.h"

#include "payload_text.h"

/* A program often writes one message in several pieces. A body follows its headers as late as Nagle's algorithm and a
 * delayed acknowledgement allow (RFC 9293, sections 3.7.4 and 3.8.6.3). */
enum { NEXT_PIECE_MS = 1, BODY_AFTER_HEADERS_MS = 250 };
enum { FREQUENT_MS = 1000 };

const char *packet_kind_name(enum packet_kind kind)
{
	static const char *const names[] = {
#define X(name, text) text,
		PACKET_KINDS(X)
#undef X
	};
	return names[kind];
}

uint64_t packet_direction(const struct packet_summary *p, bool is_reversed)
{
	uint64_t sender = (uint64_t)p->src << 16 | p->src_port;
	uint64_t receiver = (uint64_t)p->dst << 16 | p->dst_port;
	return is_reversed ? receiver << 32 | sender : sender << 32 | receiver;
}

static struct connection_turn *turn_of(struct packet_recorder *r, const struct packet_summary *p)
{
	uint64_t connection = packet_direction(p, p->src > p->dst);
	return &r->turn[hash_bytes(0, &connection, sizeof connection) % PACKET_CONNECTIONS];
}

/* Binary data is labelled with its size, so each of its packets must stay visible. */
static int64_t continuation_limit_ns(enum payload_form form, int64_t now_ns)
{
	if (form == PAYLOAD_BINARY)
		return -1;
	return now_ns + (form == PAYLOAD_HEADERS ? BODY_AFTER_HEADERS_MS : NEXT_PIECE_MS) * NS_PER_MS;
}

static void print_relation(struct buf *body, struct connection_turn *last, const struct packet_summary *p,
	struct slice text, int64_t now_ns)
{
	uint64_t direction = packet_direction(p, false);
	enum payload_form form = p->kind == PACKET_DATA ? payload_form_of(text) : PAYLOAD_BINARY;
	bool may_continue = p->kind == PACKET_DATA && form != PAYLOAD_HEADERS;
	if (may_continue && last->direction == direction && now_ns <= last->continues_until_ns) {
		buf_str(body, ",\"continues\":true");
		return;
	}
	if (p->kind == PACKET_RST && last->kind == PACKET_SYN && last->direction == packet_direction(p, true))
		buf_str(body, ",\"refused\":true");
	last->direction = direction;
	last->kind = p->kind;
	last->continues_until_ns = continuation_limit_ns(form, now_ns);
}

static void print_retransmission(struct buf *body, struct connection_turn *last, const struct packet_summary *p,
	int64_t now_ns)
{
	int64_t *frequent_until_ns = &last->frequent_until_ns[p->src > p->dst];
	buf_printf(body, ",\"again\":%d%s", p->retransmission, p->is_spurious ? ",\"spurious\":true" : "");
	if (now_ns < *frequent_until_ns)
		buf_str(body, ",\"frequent\":true");
	else
		*frequent_until_ns = now_ns + FREQUENT_MS * NS_PER_MS;
}

void packet_record(struct buf *body, struct packet_recorder *r, const struct packet_summary *p, int64_t now_ns)
{
	char printable[PACKET_TEXT_MAX];
	struct slice text = { printable, p->start.n < sizeof printable ? p->start.n : sizeof printable };
	for (size_t i = 0; i < text.n; i++) {
		char c = p->start.s[i];
		printable[i] = (c >= ' ' && c <= '~') || c == '\n' ? c : '.';
	}
	buf_printf(body, "{\"type\":\"%s\",\"from\":%d,\"to\":%d", packet_kind_name(p->kind), p->src_port, p->dst_port);
	if (p->retransmission)
		print_retransmission(body, turn_of(r, p), p, now_ns);
	else
		print_relation(body, turn_of(r, p), p, text, now_ns);
	if (p->bytes) {
		buf_printf(body, ",\"bytes\":%zu,\"text\":", p->bytes);
		buf_json_string(body, text);
	}
	buf_char(body, '}');
}
