#include "packet_record.h"

#include <stdlib.h>

#include "base/shorten.h"
#include "trace/payload_text.h"
#include "credentials.h"
#include "framing.h"

/* A program often writes one message in several pieces. A body follows its headers as late as Nagle's algorithm and a
 * delayed acknowledgement allow (RFC 9293, sections 3.7.4 and 3.8.6.3). */
enum { NEXT_PIECE_MS = 1, BODY_AFTER_HEADERS_MS = 250 };
enum { FREQUENT_MS = 1000 };
enum { CONNECTION_SETS = 128, CONNECTION_WAYS = 8, ORIGINALS = 4096 };

/* Arrays are indexed by side_of. */
struct recorded_connection {
	uint64_t id;
	uint64_t last_use; /* 0: the slot is free */
	bool is_closing;
	bool is_answered;  /* its last message came from the server */
	int client_side;   /* -1: unknown */
	int last_side;
	enum packet_kind last_kind;
	int64_t continues_until_ns; /* until then, unframed data from last_side belongs to the same message */
	int64_t frequent_until_ns[2];
	bool knows_seq[2];
	uint32_t next_seq[2];
	struct conversation conversation;
	struct credential_scan credentials[2];
};

/* How a packet was described. Its retransmissions cannot be decoded again, because the conversation has moved on. */
struct original_packet {
	uint64_t id;
	size_t bytes;
	bool has_message;
	struct buf members;
};

struct recorder_tables {
	struct recorded_connection connection[CONNECTION_SETS][CONNECTION_WAYS];
	struct original_packet original[ORIGINALS];
	uint64_t packets;
	bool has_length_prefixes; /* in any connection so far */
	struct buf shown;         /* what may be recorded of the current packet's bytes */
};

void packet_recorder_done(struct packet_recorder *r)
{
	if (!r->tables)
		return;
	for (int set = 0; set < CONNECTION_SETS; set++)
		for (int way = 0; way < CONNECTION_WAYS; way++)
			conversation_done(&r->tables->connection[set][way].conversation);
	for (int i = 0; i < ORIGINALS; i++)
		buf_done(&r->tables->original[i].members);
	buf_done(&r->tables->shown);
	free(r->tables);
	r->tables = NULL;
}

/* --- connections --- */

uint64_t packet_direction(const struct packet_summary *p, bool is_reversed)
{
	uint64_t sender = (uint64_t)p->src << 16 | p->src_port;
	uint64_t receiver = (uint64_t)p->dst << 16 | p->dst_port;
	return is_reversed ? receiver << 32 | sender : sender << 32 | receiver;
}

static int side_of(const struct packet_summary *p)
{
	return p->src > p->dst;
}

static bool is_displaced_before(const struct recorded_connection *a, const struct recorded_connection *b)
{
	bool a_is_open = a->last_use && !a->is_closing;
	bool b_is_open = b->last_use && !b->is_closing;
	return a_is_open != b_is_open ? b_is_open : a->last_use < b->last_use;
}

static struct recorded_connection *connection_of(struct recorder_tables *t, const struct packet_summary *p)
{
	uint64_t id = packet_direction(p, side_of(p));
	struct recorded_connection *set = t->connection[hash_bytes(0, &id, sizeof id) % CONNECTION_SETS], *c = set;
	for (int way = 1; way < CONNECTION_WAYS && c->id != id; way++)
		if (set[way].id == id || is_displaced_before(&set[way], c))
			c = &set[way];
	bool opens = p->kind == PACKET_SYN && !p->retransmission;
	if (c->id != id || opens) {
		conversation_done(&c->conversation);
		*c = (struct recorded_connection){ .id = id, .client_side = opens ? side_of(p) : -1, .last_side = -1 };
	}
	c->last_use = ++t->packets;
	return c;
}

static struct original_packet *original_of(struct recorder_tables *t, const struct packet_summary *p, uint64_t *id)
{
	const uint64_t facts[] = { packet_direction(p, false), p->seq, p->kind };
	*id = hash_bytes(0, facts, sizeof facts);
	return &t->original[*id % ORIGINALS];
}

/* --- what a packet says --- */

static void print_text_member(struct buf *b, const char *key, struct slice value)
{
	if (!value.n)
		return;
	buf_printf(b, ",\"%s\":", key);
	buf_json_string(b, value);
}

static enum payload_form print_unframed(struct buf *b, struct slice bytes)
{
	struct slice start = { bytes.s, bytes.n > PACKET_TEXT_MAX ? shorten_boundary(bytes, PACKET_TEXT_MAX) : bytes.n };
	enum payload_form form = start.n ? payload_form_of(start) : PAYLOAD_BINARY;
	struct buf label = BUF_EMPTY;
	if (form != PAYLOAD_BINARY)
		payload_print_label(&label, payload_skip(start, payload_span(start, "\r\n")));
	/* A Redis value such as "-x" or "404 x" is not an error. */
	if (payload_span(start, "$*") && payload_span(buf_as_slice(&label), "-0123456789"))
		print_text_member(b, "name", SLICE("text"));
	if (payload_is_text(buf_as_slice(&label)))
		print_text_member(b, "message", buf_as_slice(&label));
	else
		buf_str(b, ",\"binary\":true");
	buf_done(&label);
	return form;
}

static void print_decoded(struct buf *b, const struct decoded *d)
{
	print_text_member(b, "name", slice_of(d->name));
	print_text_member(b, "message", slice_of(d->text));
	if (!d->text[0])
		buf_str(b, ",\"binary\":true");
	if (!d->messages)
		buf_str(b, ",\"routine\":true");
}

static void print_datagram(struct buf *b, struct buf *shown, const struct packet_summary *p)
{
	struct conversation alone = { 0 };
	struct decoded d = { 0 };
	conversation_read(&alone, 0, p->start, p->bytes - p->start.n, &d);
	if (!d.messages)
		conversation_close(&alone, 0, &d);
	bool is_framed = d.messages && !d.breaks_off;
	credentials_print_packet(shown, &(struct credential_scan){ 0 }, p->start, is_framed || alone.framing);
	if (is_framed)
		print_decoded(b, &d);
	else
		print_unframed(b, buf_as_slice(shown));
	conversation_done(&alone);
}

/* Binary data is labelled with its size, so each of its packets must stay visible. */
static void print_unframed_segment(struct buf *b, struct recorded_connection *c, const struct packet_summary *p,
	struct slice shown, int64_t now_ns)
{
	enum payload_form form = print_unframed(b, shown);
	if (form != PAYLOAD_HEADERS && c->last_side == side_of(p) && now_ns <= c->continues_until_ns)
		buf_str(b, ",\"continues\":true");
	else if (form == PAYLOAD_BINARY)
		c->continues_until_ns = -1;
	else
		c->continues_until_ns = now_ns + (form == PAYLOAD_HEADERS ? BODY_AFTER_HEADERS_MS : NEXT_PIECE_MS) * NS_PER_MS;
}

/* Gives the conversation each byte once, and tells it of those that the capture has skipped. */
static void read_new_bytes(struct recorded_connection *c, const struct packet_summary *p, struct decoded *d)
{
	int side = side_of(p);
	int64_t gap = p->is_sampled && c->knows_seq[side] ? (int32_t)(p->seq - c->next_seq[side]) : 0;
	size_t seen = gap < 0 ? (size_t)-gap : 0;
	struct credential_scan *scan = &c->credentials[side];
	bool is_from_server = c->client_side < 0 ? p->src_port < p->dst_port : c->client_side != side;
	if (gap || (!c->knows_seq[side] && (p->is_sampled || c->client_side < 0)))
		*scan = CREDENTIALS_NO_CONTEXT;
	else if (c->last_side != side)
		credentials_take_turn(scan, is_from_server && !c->conversation.framing && !c->credentials[!side].lacks_context);
	if (gap > 0)
		conversation_read(&c->conversation, side, SLICE(""), (size_t)gap, &(struct decoded){ 0 });
	if (seen >= p->bytes)
		return;
	struct slice fresh = payload_skip(p->start, seen);
	conversation_read(&c->conversation, side, fresh, p->bytes - seen - fresh.n, d);
	c->knows_seq[side] = true;
	c->next_seq[side] = p->seq + (uint32_t)p->bytes;
}

/* Returns whether the packet has a message. */
static bool print_segment(struct buf *b, struct recorder_tables *t, struct recorded_connection *c,
	const struct packet_summary *p, int64_t now_ns)
{
	struct decoded d = { 0 };
	c->conversation.expects_length_prefix = t->has_length_prefixes;
	read_new_bytes(c, p, &d);
	t->has_length_prefixes |= c->conversation.expects_length_prefix;
	if (p->kind == PACKET_FIN || p->has_fin) {
		conversation_close(&c->conversation, side_of(p), &d);
		c->is_closing = true;
	}
	bool is_unframed = p->bytes && !d.messages && !d.is_framed;
	struct credential_scan *scan = &c->credentials[side_of(p)];
	credentials_print_packet(&t->shown, scan, p->start, !is_unframed);
	if (p->start.n < p->bytes)
		*scan = CREDENTIALS_NO_CONTEXT;
	if (is_unframed)
		print_unframed_segment(b, c, p, buf_as_slice(&t->shown), now_ns);
	else if (p->bytes || d.messages)
		print_decoded(b, &d);
	if (!is_unframed)
		c->continues_until_ns = -1;
	if (is_unframed || d.messages)
		c->is_answered = c->client_side == !side_of(p);
	return is_unframed || d.messages;
}

static void print_reset(struct buf *b, struct recorded_connection *c, const struct packet_summary *p)
{
	struct decoded d = { 0 };
	conversation_reset(&c->conversation, side_of(p), &d);
	if (d.breaks_off)
		print_text_member(b, "breaks_off", slice_of(d.text));
	else if (c->last_kind == PACKET_SYN && c->last_side == !side_of(p))
		buf_str(b, ",\"refused\":true");
	else if (c->is_answered && (c->is_closing || c->conversation.framing))
		buf_str(b, ",\"routine\":true");
	c->is_closing = true;
}

static void print_original(struct buf *body, struct recorder_tables *t, struct recorded_connection *c,
	const struct packet_summary *p, int64_t now_ns)
{
	uint64_t id;
	struct original_packet *original = original_of(t, p, &id);
	original->id = id;
	original->bytes = p->bytes;
	original->members.n = 0;
	if (p->kind == PACKET_DATA || p->kind == PACKET_FIN)
		original->has_message = print_segment(&original->members, t, c, p, now_ns);
	else if (p->kind == PACKET_RST)
		print_reset(&original->members, c, p);
	else
		c->continues_until_ns = -1;
	if (p->kind == PACKET_SYN || p->kind == PACKET_SYN_ACK) {
		c->knows_seq[side_of(p)] = true;
		c->next_seq[side_of(p)] = p->seq + 1;
	}
	c->last_side = side_of(p);
	c->last_kind = p->kind;
	buf_slice(body, buf_as_slice(&original->members));
}

/* Linux merges lost segments when it sends them again, so the message may be in a later one. NULL if it is unknown. */
static const struct original_packet *find_resent(struct recorder_tables *t, struct packet_summary rest)
{
	for (;;) {
		uint64_t id;
		const struct original_packet *o = original_of(t, &rest, &id);
		if (o->id != id)
			return NULL;
		if (o->bytes == 0 || o->bytes >= rest.bytes || o->has_message)
			return o;
		rest.seq += (uint32_t)o->bytes;
		rest.bytes -= o->bytes;
	}
}

static void print_retransmission(struct buf *body, struct recorder_tables *t, struct recorded_connection *c,
	const struct packet_summary *p, int64_t now_ns)
{
	const struct original_packet *original = find_resent(t, *p);
	int64_t *frequent_until_ns = &c->frequent_until_ns[side_of(p)];
	buf_printf(body, ",\"again\":%d%s", p->retransmission, p->is_spurious ? ",\"spurious\":true" : "");
	if (now_ns < *frequent_until_ns)
		buf_str(body, ",\"frequent\":true");
	else
		*frequent_until_ns = now_ns + FREQUENT_MS * NS_PER_MS;
	credentials_print_packet(&t->shown, &CREDENTIALS_NO_CONTEXT, p->start, false);
	if (original)
		buf_slice(body, buf_as_slice(&original->members));
	else if (p->bytes)
		print_unframed(body, buf_as_slice(&t->shown));
}

static void print_first_bytes(struct buf *body, const struct packet_summary *p, struct buf *shown)
{
	shown->n = shown->n < PACKET_TEXT_MAX ? shown->n : PACKET_TEXT_MAX;
	payload_dot(shown->s, shown->n);
	buf_printf(body, ",\"bytes\":%zu,\"text\":", p->bytes);
	buf_json_string(body, buf_as_slice(shown));
}

void packet_record(struct buf *body, struct packet_recorder *r, const struct packet_summary *p, int64_t now_ns)
{
	if (!r->tables)
		r->tables = xcalloc(1, sizeof *r->tables);
	buf_printf(body, "{\"type\":\"%s\",\"from\":%d,\"to\":%d", packet_kind_name(p->kind), p->src_port, p->dst_port);
	struct recorded_connection *c = p->kind == PACKET_UDP ? NULL : connection_of(r->tables, p);
	r->tables->shown.n = 0;
	if (!c)
		print_datagram(body, &r->tables->shown, p);
	else if (p->retransmission)
		print_retransmission(body, r->tables, c, p, now_ns);
	else
		print_original(body, r->tables, c, p, now_ns);
	if (p->bytes)
		print_first_bytes(body, p, &r->tables->shown);
	buf_char(body, '}');
}
