/* codec.c - binary encodings: varints, Protobuf, Avro, and schema evolution during a rolling upgrade.
 *
 * Nodes send no messages to each other. The clients play the database: they hand a node the bytes that other versions
 * wrote. A node's only state is its schema version, which must survive a crash. */
#include "buf_take.h"
#include "claims.h"
#include "codec_checks.h"
#include "day.h"
#include "kit.h"
#include "live_setup.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "query.h"
#include "swarm.h"
#include "validation.h"

enum { SMALL_REQUESTS = 8, SIZE_RECORDS = 160, DAMAGED_REQUESTS = 400, ROLLING_RECORDS = 2, REPLY_MS = 5000 };

#define ACCOUNT "id:int name:text balance:int changes:[int]"
#define EXAMPLE_ACCOUNT "hex=\"0801181482010d61406578616d706c652e6f7267\""
#define MALFORMED "12: malformed input"
static const struct call calls[] = {
	{ "varint_encode {value:int zigzag:bool}", "varint_encode_ok {hex:text}", "writes a varint", MALFORMED,
		CALL_READS | CALL_NOT_POLLED },
	{ "varint_decode {hex:text zigzag:bool}", "varint_decode_ok {value:int}", "reads one varint", MALFORMED,
		CALL_READS | CALL_NOT_POLLED, .example = "hex=ac02" },
	{ "proto_encode {" ACCOUNT "}", "proto_encode_ok {hex:text}", "writes an account in Protobuf", NULL,
		CALL_READS | CALL_NOT_POLLED },
	{ "proto_decode {hex:text}", "proto_decode_ok {" ACCOUNT "}", "reads an account", MALFORMED,
		CALL_READS | CALL_NOT_POLLED, .example = EXAMPLE_ACCOUNT },
	{ "deposit {hex:text amount:int}", "deposit_ok {hex:text}",
		"adds the amount to a Protobuf account's balance, and appends it to the changes", MALFORMED,
		CALL_WRITES | CALL_FIRST },
	{ "upgrade {}", "upgrade_ok {}", "switches this node to version 2, permanently", NULL, CALL_WRITES | CALL_PRIVATE },
	{ "get_email {hex:text}", "get_email_ok {email:text}", "returns a Protobuf account's email address",
		MALFORMED "; 22: the node runs version 1", CALL_READS | CALL_NOT_POLLED, .example = EXAMPLE_ACCOUNT },
	{ "set_email {hex:text email:text}", "set_email_ok {hex:text}", "sets a Protobuf account's email address",
		"22: the node runs version 1", CALL_WRITES },
	{ "avro_encode {" ACCOUNT "}", "avro_encode_ok {hex:text}", "writes an account in Avro", NULL,
		CALL_READS | CALL_NOT_POLLED },
	{ "avro_decode {hex:text writer?:[{text}]}", "avro_decode_ok {" ACCOUNT "}", "reads an account", MALFORMED,
		CALL_READS | CALL_NOT_POLLED, .example = "hex=\"0202610200\"" },
	{ 0 },
};

/* --- requests --- */

/* A request under construction. Each generator below writes the body without its closing brace. */
struct request {
	struct play *p;
	struct rng *rng;
	struct buf *body;
	struct expectation *e;
	struct buf bytes; /* becomes e->bytes */
	bool small;
};

static struct request request_begin(struct play *p, struct rng *rng, struct buf *body)
{
	struct request r = { p, rng, body, arena_zero(play_arena(p), sizeof *r.e), BUF_EMPTY,
		history_count(play_history(p)) < SMALL_REQUESTS && !play_test(p)->storms };
	r.e->account = sample_account(rng, r.small);
	if (!r.small && r.e->account.changes_n < 8 && rng_below(rng, 100) == 0)
		r.e->account.name = sample_long_text(rng, play_arena(p));
	buf_cstr(&r.bytes);
	return r;
}

static struct expectation *request_end(struct request *r)
{
	buf_char(r->body, '}');
	r->e->bytes = buf_take(play_arena(r->p), &r->bytes);
	return r->e;
}

/* Sends the request from a play, and checks the reply. */
static const struct op *request_ask(struct request *r, int node)
{
	struct expectation *e = request_end(r);
	struct op *op = play_send(r->p, node, "%s", buf_cstr(r->body));
	buf_done(r->body);
	op->data = e;
	play_wait(r->p, op);
	need_keys(r->p, op);
	codec_check_reply(r->p, op);
	if (op_is_owed(r->p, op))
		need_answer(r->p, op);
	return op;
}

static void with_bytes(struct request *r, const char *type)
{
	const char *hex = hex_encode(play_arena(r->p), buf_as_slice(&r->bytes));
	buf_printf(r->body, "{\"type\":\"%s\",\"hex\":\"%s\"", type, hex);
}

static void with_account(struct request *r, const char *type)
{
	buf_printf(r->body, "{\"type\":\"%s\",", type);
	account_print(r->body, &r->e->account);
}

static void varint(struct request *r, bool encodes, bool zigzag)
{
	int64_t n = r->e->number = sample_number(r->rng, zigzag, r->small);
	r->e->zigzag = zigzag;
	varint_encode(&r->bytes, zigzag ? zigzag_encode(n) : (uint64_t)n);
	if (encodes) {
		buf_printf(r->body, "{\"type\":\"varint_encode\",\"value\":%lld", (long long)n);
	} else {
		with_bytes(r, "varint_decode");
		r->e->hint = zigzag ? "do you undo ZigZag after you read the varint? Odd values are negative numbers" :
			"does byte i contribute its lowest 7 bits, shifted left by 7 * i? The result can exceed 32 bits";
	}
	buf_printf(r->body, ",\"zigzag\":%s", zigzag ? "true" : "false");
}

static void unsigned_varint(struct request *r) { varint(r, rng_below(r->rng, 2), false); }
static void signed_varint(struct request *r) { varint(r, rng_below(r->rng, 2), true); }

/* Up to 10 bytes, a varint is valid even if a shorter one exists. */
static void padded_varint(struct request *r)
{
	r->e->number = sample_number(r->rng, false, false);
	varint_pad(&r->bytes, (uint64_t)r->e->number, (size_t)rng_between(r->rng, 8, 10));
	with_bytes(r, "varint_decode");
	buf_str(r->body, ",\"zigzag\":false");
	r->e->hint = "does the decoder accept a varint of up to 10 bytes, even if its last groups of bits are 0?";
}

static void to_proto(struct request *r)
{
	proto_encode(&r->bytes, &r->e->account, NULL);
	with_account(r, "proto_encode");
}

static void from_proto(struct request *r)
{
	proto_encode(&r->bytes, &r->e->account, NULL);
	with_bytes(r, "proto_decode");
	r->e->hint = "do you undo ZigZag for sint64 fields only, decode strings as UTF-8, and give a missing field "
		"its default?";
}

static void from_any_proto(struct request *r)
{
	proto_encode(&r->bytes, &r->e->account, r->rng);
	with_bytes(r, "proto_decode");
	r->e->is_variant = true;
	r->e->hint = "fields can come in any order. How does the node decode the field that differs? Does the last value "
		"of a field win? Do you collect the changes from every occurrence, packed or not? A varint may be longer than "
		"necessary";
}

/* Bytes from a writer with version 2 of the schema, or a later one. */
static void write_newer_proto(struct request *r)
{
	if (rng_below(r->rng, 2))
		r->e->account.email = sample_email(r->rng);
	if (rng_below(r->rng, 4))
		sample_unknown_fields(r->rng, play_arena(r->p), &r->e->account);
	proto_encode(&r->bytes, &r->e->account, r->small ? NULL : r->rng);
}

static const char SKIP_HINT[] = "do you skip an unknown field by its wire type (0, 1, 2 or 5)? A tag can be "
	"longer than one byte";

static void ask_decode(struct request *r)
{
	with_bytes(r, "proto_decode");
	r->e->hint = SKIP_HINT;
}

static void deposit(struct request *r, int64_t amount)
{
	struct account *a = &r->e->account;
	r->e->hint = SKIP_HINT;
	with_bytes(r, "deposit");
	buf_printf(r->body, ",\"amount\":%lld", (long long)amount);
	a->balance += amount;
	a->changes[a->changes_n++] = amount;
}

static void ask_withdraw_all(struct request *r)
{
	deposit(r, -r->e->account.balance);
}

static void ask_deposit(struct request *r)
{
	int64_t balance = r->e->account.balance, amount = sample_number(r->rng, true, r->small);
	if (!r->small && rng_below(r->rng, 6) == 0)
		amount = -balance;
	deposit(r, balance + amount > NUMBER_MAX || balance + amount < -NUMBER_MAX ? -amount : amount);
}

static void ask_get_email(struct request *r)
{
	with_bytes(r, "get_email");
}

static void set_email(struct request *r, struct slice email)
{
	r->e->account.email = email;
	with_bytes(r, "set_email");
	buf_str(r->body, ",\"email\":");
	buf_json_string(r->body, email);
}

static void ask_set_email(struct request *r)
{
	struct slice old = r->e->account.email;
	if (play_test(r->p)->storms && rng_below(r->rng, 40) == 0) {
		set_email(r, sample_long_text(r->rng, play_arena(r->p)));
		return;
	}
	set_email(r, old.n && rng_below(r->rng, 6) == 0 ? old :
		rng_below(r->rng, 12) ? sample_email(r->rng) : SLICE("\"a\\b%s\"@example.org"));
}

static void ask_usual_email(struct request *r) { set_email(r, SLICE("d@example.org")); }
static void ask_clear_email(struct request *r) { set_email(r, SLICE("")); }

static void from_newer_proto(struct request *r)
{
	write_newer_proto(r);
	(rng_below(r->rng, 3) ? ask_deposit : ask_decode)(r);
}

static void upgrade_or_email(struct request *r)
{
	if (rng_below(r->rng, 6) == 0) {
		buf_str(r->body, "{\"type\":\"upgrade\"");
		return;
	}
	write_newer_proto(r);
	(rng_below(r->rng, 2) ? ask_set_email : ask_get_email)(r);
}

static void to_avro(struct request *r)
{
	avro_encode(&r->bytes, &r->e->account, &AVRO_READER, NULL);
	with_account(r, "avro_encode");
}

static void from_avro(struct request *r)
{
	avro_encode(&r->bytes, &r->e->account, &AVRO_READER, r->small ? NULL : r->rng);
	with_bytes(r, "avro_decode");
	r->e->hint = "do you read blocks until the count 0, and the size that follows a negative count? Every long "
		"uses ZigZag, and can take several bytes";
}

/* Names the fields that the reader drops, because a verdict has no room for the whole schema. */
static const char *resolution_hint(struct play *p, const struct avro_schema *writer)
{
	const char *dropped = "";
	bool drops_array = false;
	for (const struct avro_field *f = writer->fields; f < writer->fields + writer->n; f++) {
		if (avro_reader_has(f->name))
			continue;
		dropped = play_text(p, "%s%s%s (%s)", dropped, *dropped ? ", " : "", f->name, f->type);
		drops_array |= strcmp(f->type, "array") == 0;
	}
	return play_text(p, "%s%sdo you read all %zu fields of the writer's schema, in its order, and match their whole "
		"names? Do the fields that it lacks get the reader's defaults?",
		*dropped ? play_text(p, "the reader must read and drop %s. ", play_quote(p, slice_of(dropped))) : "",
		drops_array ? "A dropped array also ends only at the count 0, after any number of blocks with positive or "
			"negative counts. Otherwise: " : "", writer->n);
}

static void from_other_avro(struct request *r)
{
	struct avro_schema writer = sample_writer(r->rng, &r->e->account);
	avro_encode(&r->bytes, &r->e->account, &writer, r->rng);
	with_bytes(r, "avro_decode");
	buf_str(r->body, ",\"writer\":");
	avro_schema_print(r->body, &writer);
	r->e->hint = resolution_hint(r->p, &writer);
}

#define HEX(type, hex) "{\"type\":\"" type "\",\"hex\":\"" hex "\""
#define PLAIN_VARINT(hex) HEX("varint_decode", hex) ",\"zigzag\":false"
#define WRITER(hex, name, type) HEX("avro_decode", hex) ",\"writer\":[{\"name\":\"" name "\",\"type\":\"" type "\"}]"
static void malformed(struct request *r)
{
	static const struct { const char *body, *why; } cases[] = {
		{ "{\"type\":\"varint_encode\",\"value\":-1,\"zigzag\":false", "a negative value needs ZigZag" },
		{ PLAIN_VARINT("zz"), "the string is not hex" },
		{ PLAIN_VARINT("015"), "the number of hex digits is odd" },
		{ PLAIN_VARINT("96"), "the bytes end in the middle of the varint" },
		{ PLAIN_VARINT("0101"), "a byte is left over after the varint" },
		{ PLAIN_VARINT("8080808080808080808000"), "the varint is longer than 10 bytes" },
		{ HEX("proto_decode", "0001"), "a tag has the field number 0" },
		{ HEX("proto_decode", "08012e00"), "a tag has the wire type 6" },
		{ HEX("proto_decode", "2201800801"), "the packed field ends in the middle of a varint" },
		{ HEX("proto_decode", "12ffffffff0761"), "the string's length exceeds the bytes that are left" },
		{ HEX("deposit", "08012d010203") ",\"amount\":1", "a field of wire type 5 has only 3 bytes" },
		{ HEX("avro_decode", "02010000"), "the string's length is negative" },
		{ HEX("avro_decode", "0200000000"), "a byte is left over after the record" },
		{ WRITER("02", "balance", "long"), "the writer has no id, and the reader has no default for it" },
		{ HEX("avro_decode", "02000000") ",\"writer\":[]", "the writer has no fields at all, and so no id" },
		{ WRITER("0261", "id", "string"), "the writer's id is a string, and the reader's is a long" },
	};
	size_t pick = rng_below(r->rng, ARRAY_LEN(cases));
	buf_str(r->body, cases[pick].body);
	r->e->malformed = cases[pick].why;
}

/* Protobuf that is cut between two fields is still valid, so this cuts inside the last one. */
static void truncated(struct request *r)
{
	bool is_avro = rng_below(r->rng, 2);
	r->e->account.name = SLICE("rent");
	if (is_avro)
		avro_encode(&r->bytes, &r->e->account, &AVRO_READER, NULL);
	else
		proto_encode(&r->bytes, &r->e->account, NULL);
	r->bytes.n = is_avro ? rng_below(r->rng, r->bytes.n) : r->bytes.n - 1;
	with_bytes(r, is_avro ? "avro_decode" : "proto_decode");
	r->e->malformed = "the bytes end in the middle of the record";
}

static void damaged_varint(struct request *r)
{
	r->e->malformed = damage_varint(r->rng, &r->bytes);
	with_bytes(r, "varint_decode");
	buf_printf(r->body, ",\"zigzag\":%s", rng_below(r->rng, 2) ? "true" : "false");
}

/* The requests that must parse a Protobuf account; set_email may just append. Only the first needs its changes. */
static const struct { const char *type, *more; } proto_requests[] = {
	{ "proto_decode", "" }, { "deposit", ",\"amount\":1" }, { "get_email", "" },
};

static void damaged_proto(struct request *r)
{
	size_t pick = rng_below(r->rng, ARRAY_LEN(proto_requests));
	struct account a = sample_account(r->rng, true);
	if (rng_below(r->rng, 2))
		a.email = SLICE("a@example.org");
	r->e->malformed = damage_proto(r->rng, &r->bytes, &a, pick == 0);
	with_bytes(r, proto_requests[pick].type);
	buf_str(r->body, proto_requests[pick].more);
}

static void damaged_avro(struct request *r)
{
	struct account a = sample_account(r->rng, true);
	struct avro_schema writer = sample_writer(r->rng, &a);
	r->e->malformed = damage_avro(r->rng, &r->bytes, &a, &writer);
	with_bytes(r, "avro_decode");
	buf_str(r->body, ",\"writer\":");
	avro_schema_print(r->body, &writer);
}

/* The bad digits stand where any byte would be valid, or after a valid record. */
static void damaged_hex(struct request *r)
{
	static const char *const endings[] = { "0g", "g0", "+1", "-0", "0x", "0:", "0@", "0", "010", "01z", "01zz" };
	const char *ending = endings[rng_below(r->rng, ARRAY_LEN(endings))];
	size_t pick = rng_below(r->rng, ARRAY_LEN(proto_requests) + 1);
	if (pick < ARRAY_LEN(proto_requests))
		buf_printf(r->body, HEX("%s", "08%s") "%s", proto_requests[pick].type, ending, proto_requests[pick].more);
	else
		buf_printf(r->body, PLAIN_VARINT("%s"), ending);
	r->e->malformed = "the string is not two hex digits per byte";
}

static void damaged(struct request *r)
{
	static void (*const kinds[])(struct request *) = { damaged_varint, damaged_hex, damaged_proto, damaged_proto,
		damaged_proto, damaged_avro, damaged_avro, padded_varint };
	kinds[rng_below(r->rng, ARRAY_LEN(kinds))](r);
}

/* --- workloads --- */

typedef void generator(struct request *);
enum { GENERATORS_MAX = 14 };

/* A phase's number selects its requests. Storms and scenarios have all of them. */
enum { ALL_REQUESTS, VARINT_PLAIN, VARINT_ZIGZAG, PROTO_ENCODE, PROTO_DECODE, PROTO_VARIANTS, EVOLVE_UNKNOWN,
	AVRO_RECORD, AVRO_RESOLVE, GARBAGE };
static generator *const mixes[][GENERATORS_MAX + 1] = {
	[VARINT_PLAIN] = { unsigned_varint },
	[VARINT_ZIGZAG] = { signed_varint },
	[PROTO_ENCODE] = { to_proto },
	[PROTO_DECODE] = { from_proto },
	[PROTO_VARIANTS] = { from_any_proto },
	[EVOLVE_UNKNOWN] = { from_newer_proto },
	[AVRO_RECORD] = { to_avro, from_avro },
	[AVRO_RESOLVE] = { from_other_avro },
	[GARBAGE] = { malformed, malformed, malformed, truncated, from_proto },
	[ALL_REQUESTS] = { unsigned_varint, signed_varint, to_proto, from_any_proto, from_newer_proto, upgrade_or_email,
		upgrade_or_email, to_avro, from_avro, from_other_avro, malformed, truncated, damaged, damaged },
};

static void next_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	generator *const *mix = mixes[play_phase_number(p)];
	unsigned weights[GENERATORS_MAX];
	int n = 0;
	while (mix[n])
		weights[n++] = 1;
	struct request r = request_begin(p, rng, body);
	mix[swarm_operation(p, rng, weights, n)](&r);
	op->data = request_end(&r);
}

/* The same records in both formats. */
static void play_sizes(struct play *p)
{
	for (int i = 0; i < SIZE_RECORDS; i++) {
		struct account account = sample_account(play_rng(p), i % 4 != 3);
		for (int is_avro = 0; is_avro < 2; is_avro++) {
			struct buf body = BUF_EMPTY;
			struct request r = request_begin(p, play_rng(p), &body);
			r.e->account = account;
			(is_avro ? to_avro : to_proto)(&r);
			request_ask(&r, 0);
		}
	}
	codec_need_compact(p);
}

/* A row of the database: the bytes that a node wrote last, and what they mean. */
struct row {
	struct slice bytes;
	struct account account;
};

static void visit(struct play *p, struct row *row, int node, generator *ask)
{
	struct buf body = BUF_EMPTY;
	struct request r = request_begin(p, play_rng(p), &body);
	r.e->account = row->account;
	buf_slice(&r.bytes, row->bytes);
	ask(&r);
	const struct op *op = request_ask(&r, node);
	if (op->status == OP_OK && ask != ask_get_email)
		*row = (struct row){ codec_reply_bytes(p, op), r.e->account };
}

/* An update to the value that a field already has, and updates to default values, which an encoder may leave out. */
static void reset_row(struct play *p, struct row *row)
{
	static generator *const steps[] = { ask_usual_email, ask_usual_email, ask_clear_email, ask_get_email,
		ask_withdraw_all, ask_withdraw_all };
	for (size_t i = 0; i < ARRAY_LEN(steps); i++)
		visit(p, row, (int)i % play_nodes(p), steps[i]);
}

struct database {
	struct row rows[ROLLING_RECORDS];
};

/* Upgrades and restarts one node at a time. After each, every node updates the same rows. */
static void play_rolling_upgrade(struct play *p)
{
	struct row *rows = PLAY_STATE(p, struct database)->rows;
	for (size_t i = 0; i < ROLLING_RECORDS; i++) {
		struct buf bytes = BUF_EMPTY;
		rows[i].account = sample_account(play_rng(p), true);
		if (i > 0)
			sample_unknown_fields(play_rng(p), play_arena(p), &rows[i].account);
		proto_encode(&bytes, &rows[i].account, NULL);
		rows[i].bytes = buf_take(play_arena(p), &bytes);
	}
	for (int upgraded = 0; upgraded < play_nodes(p); upgraded++) {
		play_need_answer(p, play_ask(p, upgraded, "{\"type\":\"upgrade\"}"));
		play_kill(p, upgraded);
		play_start(p, upgraded);
		for (size_t i = 0; i < ROLLING_RECORDS; i++)
			for (int node = 0; node < play_nodes(p); node++) {
				visit(p, &rows[i], node, ask_get_email);
				visit(p, &rows[i], node, ask_set_email);
				visit(p, &rows[i], node, ask_deposit);
			}
	}
}

static void reset_rows(struct play *p)
{
	struct row *rows = PLAY_STATE(p, struct database)->rows;
	for (size_t i = 0; i < ROLLING_RECORDS; i++)
		reset_row(p, &rows[i]);
}

/* A packed list ends in the middle of a varint. What follows is valid either as it is, or after a decoder has read past
 * the list's end to finish that varint. */
static void need_packed_bounds(struct play *p)
{
	static const char *const records[] = { "220180", "2201800801", "22018001", "220180010801", "08012202028180011801" };
	for (size_t i = 0; i < ARRAY_LEN(records); i++) {
		struct buf body = BUF_EMPTY;
		struct request r = request_begin(p, play_rng(p), &body);
		buf_printf(r.body, HEX("proto_decode", "%s"), records[i]);
		r.e->malformed = "the packed list ends in the middle of a varint";
		request_ask(&r, 0);
	}
}

/* A run needs a successful request. A slow node may be sent so few that an error is the correct reply to all. */
static void need_one_success(struct play *p)
{
	FOR_OPS(op, p, NULL)
		if (op->status == OP_OK)
			return;
	struct buf body = BUF_EMPTY;
	struct request r = request_begin(p, play_rng(p), &body);
	unsigned_varint(&r);
	request_ask(&r, 0);
}

static void judge_robust(struct play *p)
{
	if (play_test(p)->storms)
		need_one_success(p);
	need_odd_refused(p);
}

/* Version 2 must validate its requests too, and only it looks at the bytes of get_email. */
static void damage_after_upgrade(struct play *p)
{
#define ENCODE(type, changes) "{\"type\":\"" type "\",\"id\":1,\"name\":\"a\",\"balance\":1,\"changes\":" changes "}"
	static const char *const mistyped[] = { ENCODE("proto_encode", "[1,\"2\"]"), ENCODE("avro_encode", "[1,2.5]"),
		ENCODE("proto_encode", "{\"a\":1}"), HEX("deposit", "") ",\"amount\":1.5}",
		HEX("deposit", "") ",\"amount\":true}",
		HEX("varint_decode", "01") ",\"zigzag\":1}", HEX("avro_decode", "02000000") ",\"writer\":[\"id\"]}",
		HEX("avro_decode", "0202") ",\"writer\":[{\"name\":\"id\",\"type\":\"long\"},{\"name\":1,\"type\":\"long\"}]}",
		NULL };
	play_need_answer(p, play_ask(p, 0, "{\"type\":\"upgrade\"}"));
	need_odd_refused(p);
	need_rejected(p, 0, mistyped);
	for (int i = 0; i < DAMAGED_REQUESTS; i++) {
		struct buf body = BUF_EMPTY;
		struct request r = request_begin(p, play_rng(p), &body);
		(i % 8 == 7 ? from_newer_proto : damaged)(&r);
		request_ask(&r, 0);
	}
	need_packed_bounds(p);
}

/* --- tests --- */

/* In `storm`, a client gives up early only on a node that was down or paused. */
static void allow_slow_replies(struct play *p)
{
	day_set_reply_limit(p, REPLY_MS);
}

#define PART(name, says) .id = (name), .title = (says), .next = next_request, .each = codec_check_reply, .settle_ms = 1
static const struct part varints = { PART("varint", "variable-length integers") },
	proto = { PART("proto", "Protocol Buffers") },
	evolve = { PART("evolve", "schema evolution") },
	avro = { PART("avro", "Avro") },
	robust = { PART("robust", "malformed input and crashes"), .begin = allow_slow_replies, .judge = judge_robust };

#define ONE_NODE(in, requests, mix) .part = &(in), .nodes = 1, \
	.day = { .clients = 1, .count = (requests), .answered = 100 }, \
	.phases = PHASES({ "samples", "one node gets " #requests " random requests", .play = day_play, .n = (mix) })

static const struct test tests[] = {
	{ .id = "varint-plain", .title = "unsigned integers", .points = 5,
		ONE_NODE(varints, 120, VARINT_PLAIN) },
	{ .id = "varint-zigzag", .title = "signed integers", .points = 10,
		ONE_NODE(varints, 120, VARINT_ZIGZAG) },
	{ .id = "proto-encode", .title = "writes an account", .points = 10,
		ONE_NODE(proto, 100, PROTO_ENCODE) },
	{ .id = "proto-decode", .title = "reads an account", .points = 10,
		ONE_NODE(proto, 100, PROTO_DECODE) },
	{ .id = "proto-variants", .title = "reads every valid encoding", .points = 10,
		ONE_NODE(proto, 100, PROTO_VARIANTS) },
	{ .id = "evolve-unknown", .title = "unknown fields survive an update", .points = 10,
		ONE_NODE(evolve, 120, EVOLVE_UNKNOWN) },
	{ .id = "evolve-rolling", .title = "a rolling upgrade loses no data", .points = 10, .part = &evolve, .nodes = 3,
		.phases = PHASES(
			{ "upgrade", "three nodes are upgraded and restarted in turn", .play = play_rolling_upgrade },
			{ "defaults", "an address is repeated and cleared; a balance becomes 0", .play = reset_rows }) },
	{ .id = "avro-record", .title = "writes and reads an account", .points = 10,
		ONE_NODE(avro, 160, AVRO_RECORD) },
	{ .id = "avro-resolve", .title = "reads data of other schemas", .points = 10,
		ONE_NODE(avro, 100, AVRO_RESOLVE) },
	{ .id = "avro-size", .title = "sizes in JSON, Protobuf and Avro", .points = 5, .kind = TEST_EFFICIENCY,
		.part = &avro, .nodes = 1, .play = play_sizes },
	{ .id = "garbage", .title = "malformed input gets error 12", .points = 5, .part = &robust, .nodes = 1,
		.day = { .garbage = true, .answered = 100 },
		.phases = PHASES(
			{ "version-1", "malformed requests and bytes arrive", .play = day_play, .n = GARBAGE },
			{ "version-2", "the node is upgraded, and gets more kinds of damage",
				.play = damage_after_upgrade, .slot = AFTER_JUDGE }) },
	{ STORMS, .points = 5, .part = &robust, .nodes = 3,
		.day = { .node = ANY_NODE, .rate = 80, .ms = 1500, .answer_ms = 1000, .answered = 100,
			.weather = "storm for 1500ms" },
		.swarm = { .min_nodes = 1, .without = SWARM_ALL & ~(SWARM_CRASH | SWARM_PAUSE), .longest_ms = 2000 } },
	{ 0 },
};

const struct lab lab_codec = {
	.id = "codec", .title = "binary formats and schema evolution", .stage = 2, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(
		.bench.why_declined = "its work is encoding and decoding, and the model does not charge for computation",
		LIVE_WORKLOADS({ .next = next_request, .day.node = OWN_NODE }),
		LIVE_EXAMPLES({ "any deposit" })),
	.calls = calls,
	.picture = &codec_picture,
	.rules = LESSON_RULES(
		RULE(RULE_VALID_INPUT, "availability"),
		RULE_IN("storm", RULE_REPLIES, "availability"),
		RULE(RULE_MALFORMED_REQUESTS, "input validation")),
};
