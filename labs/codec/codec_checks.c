#include "codec_checks.h"

#include "canon.h"
#include "kit.h"
#include "op_claims.h"
#include "query.h"

enum { ERROR_OLD_VERSION = 22 };
enum member { ID, NAME, BALANCE, CHANGES, EMAIL };

static bool is(const struct op *op, const char *type)
{
	return op_is(op, type);
}

static const char *say_bytes(struct play *p, struct slice bytes)
{
	return bytes.n ? play_quote(p, slice_of(hex_encode(play_arena(p), bytes))) : "no bytes";
}

static struct slice keep(struct play *p, struct buf *b)
{
	struct slice kept = arena_copy(play_arena(p), slice_of(buf_cstr(b)));
	buf_done(b);
	return kept;
}

/* The node's schema version while it handled the request; 0 if an upgrade may or may not have taken effect. */
static int version_during(struct play *p, const struct op *op)
{
	int version = 1;
	FOR_OPS(other, p, NULL) {
		if (other->node != op->node)
			continue;
		bool shows_version_2 = is(other, "upgrade") || is(other, "get_email") || is(other, "set_email");
		if (shows_version_2 && other->status == OP_OK && other->return_seq < op->call_seq)
			return 2;
		version = is(other, "upgrade") ? 0 : version;
	}
	return version;
}

/* Ends the hint with what is unusually large in the request, if anything is. */
static const char *with_sizes(struct play *p, const struct op *op, const char *hint)
{
	enum { MANY_UNKNOWN = 8, LONG_REQUEST = 1000 };
	const struct account *a = &((const struct expectation *)op->data)->account;
	uint64_t highest = a->unknown_n ? a->unknown[a->unknown_n - 1].number : 0;
	if (highest << 3 > INT32_MAX)
		hint = play_text(p, "%s%s The record has field number %llu, whose tag does not fit a signed 32-bit integer",
			hint, hint[strlen(hint) - 1] == '?' ? "" : ".", (unsigned long long)highest);
	if (a->unknown_n <= MANY_UNKNOWN && op->request.n < LONG_REQUEST)
		return hint;
	return play_text(p, "%s%s This request is also large, with %zu bytes of JSON%s, so check for fixed limits", hint,
		hint[strlen(hint) - 1] == '?' ? "" : ".", op->request.n,
		a->unknown_n > MANY_UNKNOWN ? play_text(p, " and %zu unknown fields", a->unknown_n) : "");
}

/* The rule that says what this valid request returns. */
static int rule_of_result(const struct op *op)
{
	const struct expectation *e = op->data;
	if (is(op, "varint_encode") || is(op, "varint_decode"))
		return e->zigzag ? RULE_ZIGZAG : RULE_VARINT;
	if (is(op, "proto_decode"))
		return e->account.unknown_n || e->account.email.n ? RULE_FORWARD_COMPATIBILITY : RULE_PROTO_DECODING;
	if (is(op, "avro_decode"))
		return json_member(op->request, "writer").s ? RULE_SCHEMA_RESOLUTION : RULE_AVRO_DECODING;
	if (is(op, "proto_encode") || is(op, "avro_encode"))
		return is(op, "avro_encode") ? RULE_AVRO_ENCODING : RULE_PROTO_ENCODING;
	return is(op, "get_email") ? RULE_BACKWARD_COMPATIBILITY : RULE_UPDATES;
}

/* --- comparing records --- */

static struct slice as_json(struct play *p, const struct account *a)
{
	struct buf b = BUF_EMPTY;
	buf_char(&b, '{');
	account_print(&b, a);
	buf_str(&b, ",\"email\":");
	buf_json_string(&b, a->email.n ? a->email : SLICE(""));
	buf_char(&b, '}');
	return keep(p, &b);
}

/* The first member in which two JSON objects differ, or NULL. Go writes an empty list as null. */
static const char *differing_field(struct slice want, struct slice got, enum member first, enum member last)
{
	static const char *const names[] = { "id", "name", "balance", "changes", "email" };
	for (size_t i = first; i <= last; i++) {
		struct slice a = json_member(want, names[i]), b = json_member(got, names[i]);
		if (!b.s || !(json_same(a, b) || (slice_is(a, "[]") && slice_is(b, "null"))))
			return names[i];
	}
	return NULL;
}

static const char *say_member(struct play *p, struct slice object, const char *name)
{
	struct slice value = json_member(object, name);
	return value.s ? play_text(p, "%s %s", name, play_quote(p, value)) : play_text(p, "no %s", name);
}

static const char *say_unknown(struct play *p, const struct account *a)
{
	struct buf b = BUF_EMPTY;
	buf_str(&b, a->unknown_n ? "the unknown fields" : "no unknown fields");
	for (size_t i = 0; i < a->unknown_n; i++) {
		const struct wire_field *f = &a->unknown[i];
		buf_printf(&b, "%s %llu (wire type %d, %s)", i ? "," : "", (unsigned long long)f->number, f->type,
			f->type == WIRE_VARINT ? play_text(p, "value %llu", (unsigned long long)f->value) :
				say_bytes(p, f->payload));
	}
	return keep(p, &b).s;
}

static bool same_unknown(const struct account *a, const struct account *b)
{
	for (size_t i = 0; i < a->unknown_n && i < b->unknown_n; i++) {
		const struct wire_field *f = &a->unknown[i], *g = &b->unknown[i];
		if (f->number != g->number || f->type != g->type || f->value != g->value || !slice_eq(f->payload, g->payload))
			return false;
	}
	return a->unknown_n == b->unknown_n;
}

/* --- replies with a value --- */

static void check_varint_value(struct play *p, const struct op *op, const struct expectation *e)
{
	if (json_get_int(play_answer(p, op), "value", 0) != e->number)
		FAIL_OPS(p, OPS(op), .rule = "a varint is decoded to its value", .kind = FINDING_SAFETY,
			.expected = play_text(p, "%lld for %s%s", (long long)e->number, say_bytes(p, e->bytes),
				e->zigzag ? " with ZigZag" : ""),
			.seen = say_answer(p, op), .hint = e->hint,
			.lesson_rule = rule_of_result(op), .subject = SUBJECT("value", say_number(p, e->number), op->call_seq),
			.claims = { claim_wrong_result(p, op, "value") });
}

/* Which freedom of the encoding a wrong field points to. Its hint replaces the request's. */
static int rule_of_variant(struct play *p, const struct op *op, const char *field, const char **hint)
{
	const struct expectation *e = op->data;
	if (strcmp(field, "changes") == 0) {
		*hint = "do you collect the changes from every occurrence, packed or not, and wherever it is?";
		return RULE_REPEATED_FIELDS;
	}
	size_t count = proto_occurrences(e->bytes,
		strcmp(field, "id") == 0 ? FIELD_ID : strcmp(field, "name") == 0 ? FIELD_NAME : FIELD_BALANCE);
	if (count == 0) {
		*hint = "the bytes lack this field. Does it get its default?";
		return RULE_PROTO_DECODING;
	}
	struct slice got = json_member(op->answer, field);
	if (count == 1 || json_same(got, SLICE("0")) || json_same(got, SLICE("\"\""))) {
		*hint = "the bytes have this field. Do you accept it in any position, and with a longer varint than necessary?";
		return RULE_FIELD_ORDER;
	}
	*hint = play_text(p, "the bytes have this field %zu times. Does its last value win, even a default?", count);
	return RULE_LAST_VALUE_WINS;
}

static void check_record(struct play *p, const struct op *op, const struct expectation *e)
{
	struct slice want = as_json(p, &e->account);
	const char *field = is(op, "get_email") ? differing_field(want, op->answer, EMAIL, EMAIL) :
		differing_field(want, op->answer, ID, CHANGES);
	int rule = rule_of_result(op);
	const char *hint = e->hint;
	if (rule == RULE_PROTO_DECODING && field && e->is_variant)
		rule = rule_of_variant(p, op, field, &hint);
	if (field)
		FAIL_OPS(p, OPS(op), .rule = "decoding returns the record that was encoded", .kind = FINDING_SAFETY,
			.expected = play_text(p, "%s from %s", say_member(p, want, field), say_bytes(p, e->bytes)),
			.seen = play_text(p, "%s returned %s at %s", play_node_name(p, op->node), say_member(p, op->answer, field),
				say_time(p, op->return_ns)),
			.hint = with_sizes(p, op, strcmp(field, "email") ? hint :
				"does version 2 read field 16, with \"\" as the default? If it occurs twice, the last value wins"),
			.lesson_rule = rule, .subject = SUBJECT("field", field, op->call_seq),
			.claims = { claim_wrong_result(p, op, field) });
}

/* --- replies with bytes --- */

struct slice codec_reply_bytes(struct play *p, const struct op *op)
{
	struct slice bytes = SLICE_NONE;
	const char *problem = hex_decode(play_arena(p), json_get_string(play_need_answer(p, op), "hex", "?"), &bytes);
	if (problem)
		FAIL_OPS(p, OPS(op), .rule = "bytes are written in hex", .expected = "a string such as \"0a96\"",
			.kind = FINDING_OTHER, .seen = play_text(p, "%s; %s", say_answer(p, op), problem),
			.hint = "does a byte below 16 get its leading zero? Write no spaces and no 0x",
			.lesson_rule = rule_of_result(op), .subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { claim_wrong_result(p, op, "hex") });
	return bytes;
}

static void check_varint_bytes(struct play *p, const struct op *op, const struct expectation *e)
{
	if (!slice_eq(codec_reply_bytes(p, op), e->bytes))
		FAIL_OPS(p, OPS(op), .rule = "a number is encoded as its shortest varint", .kind = FINDING_SAFETY,
			.expected = play_text(p, "%s for %lld%s", say_bytes(p, e->bytes), (long long)e->number,
				e->zigzag ? play_text(p, " (%llu after ZigZag)", (unsigned long long)zigzag_encode(e->number)) : ""),
			.seen = say_answer(p, op),
			.hint = e->zigzag ? "do you apply ZigZag, to positive numbers too, before you write the varint?" :
				"do you write all 64 bits, the lowest 7 first, with the top bit set in every byte but the last?",
			.lesson_rule = rule_of_result(op), .subject = SUBJECT("value", say_number(p, e->number), op->call_seq),
			.claims = { claim_wrong_result(p, op, "hex") });
}

static const char *hint_for_field(struct play *p, const struct op *op, const char *field)
{
	const struct expectation *e = op->data;
	if (strcmp(field, "email") == 0 && is(op, "set_email") && !e->account.email.n)
		return "the new address is empty, which is the default. If you leave it out, "
			"is the old address still in the bytes?";
	if (strcmp(field, "balance") == 0 && is(op, "deposit") && !e->account.balance)
		return "the new balance is 0, which is the default. If you leave it out, "
			"is the old balance still in the bytes?";
	if (strcmp(field, "email") == 0)
		return is(op, "set_email") ? "is the address written as field 16, after any older value?" :
			version_during(p, op) == 2 ? "does version 2 write the email address back?" :
			"to version 1, email is an unknown field. Does your node write unknown fields back?";
	if (is(op, "deposit") || is(op, "set_email"))
		return "a deposit adds the amount to the balance and appends it to the changes. Is everything else unchanged?";
	if (strcmp(field, "name") == 0)
		return "is the string's length the number of its UTF-8 bytes?";
	if (is(op, "avro_encode"))
		return "do you apply ZigZag to every long, including the id, lengths and counts?";
	return strcmp(field, "id") == 0 ? "id is a uint64: is it a plain varint, with the tag 08?" :
		"this field is a sint64: do you apply ZigZag to it? Is its tag right?";
}

static void check_encoding(struct play *p, const struct op *op, const struct expectation *e)
{
	struct slice bytes = codec_reply_bytes(p, op);
	struct account got;
	bool is_avro = is(op, "avro_encode"), is_update = !is_avro && !is(op, "proto_encode");
	const char *problem = is_avro ? avro_decode(bytes, &got) : proto_decode(bytes, &got);
	const char *source = play_text(p, is_update ? "the request's bytes were %s" : "one valid encoding is %s",
		say_bytes(p, e->bytes));
	const char *reply = play_text(p, "%s answered %s with %s at %s", play_node_name(p, op->node), op->f,
		say_bytes(p, bytes), say_time(p, op->return_ns));
	if (problem)
		FAIL_OPS(p, OPS(op), .rule = "an encoding is valid", .kind = FINDING_SAFETY,
			.expected = play_text(p, "%s bytes; %s", is_avro ? "Avro" : "Protobuf", source),
			.seen = play_text(p, "%s, but %s", reply, problem),
			.hint = is_avro ? "are lengths and counts ZigZag longs, and does one count of 0 end the array?" :
				"does each length count bytes, rather than characters or elements? Are tags and lengths varints?",
			.lesson_rule = rule_of_result(op), .subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "returned invalid bytes") });
	struct slice want = as_json(p, &e->account), seen = as_json(p, &got);
	const char *field = differing_field(want, seen, ID, EMAIL);
	bool is_unknown = field && strcmp(field, "email") == 0 && is(op, "deposit") && version_during(p, op) == 1;
	if (field)
		FAIL_OPS(p, OPS(op),
			.rule = is_update ? "an update changes only its own fields" : "the bytes encode the record",
			.kind = FINDING_SAFETY, .expected = play_text(p, "%s; %s", say_member(p, want, field), source),
			.seen = play_text(p, "%s, which decodes to %s", reply, say_member(p, seen, field)),
			.hint = with_sizes(p, op, hint_for_field(p, op, field)),
			.lesson_rule = is_unknown ? RULE_UNKNOWN_FIELDS : rule_of_result(op),
			.subject = SUBJECT("field", field, op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "encoded another value") });
	if (!same_unknown(&e->account, &got))
		FAIL_OPS(p, OPS(op), .rule = is_update ? "unknown fields are preserved" : "the bytes encode the record",
			.kind = FINDING_SAFETY, .expected = play_text(p, "%s; %s", say_unknown(p, &e->account), source),
			.seen = play_text(p, "%s, which has %s", reply, say_unknown(p, &got)),
			.hint = with_sizes(p, op,
				is_update ? "does your node write unknown fields back, with every occurrence and in their order?" :
				"which tag has a field number or wire type that the schema lacks?"),
			.lesson_rule = is_update ? RULE_UNKNOWN_FIELDS : rule_of_result(op),
			.subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, is_update ? "changed unknown fields" : "added unknown fields") });
}

/* --- refusals --- */

static void check_version(struct play *p, const struct op *op, bool refused)
{
	int version = version_during(p, op);
	uint64_t upgraded = 0;
	FOR_OPS(other, p, "upgrade")
		if (other->node == op->node && other->status == OP_OK)
			upgraded = other->return_seq;
	if (version == (refused ? 2 : 1))
		FAIL_OPS(p, OPS(op), .rule = "a node runs version 2 from its upgrade on", .kind = FINDING_OTHER,
			.expected = refused ? "no error 22 from a node that has acknowledged an upgrade, or has served version 2" :
				"error 22 from a node that was never upgraded",
			.seen = say_answer(p, op),
			.hint = refused ? "does the node save its version before it replies, and load it after a restart?" :
				"does this handler check the node's version, and does a new node start with version 1?",
			.lesson_rule = RULE_VERSIONS, .subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { CLAIM(upgraded, "acknowledged an upgrade"),
				CLAIM_WRONG(op->return_seq, refused ? "ran version 1" : "ran version 2") });
}

void codec_check_reply(struct play *p, const struct op *op)
{
	const struct expectation *e = op->data;
	bool rejected = op->status == OP_FAILED && op->code == ERROR_MALFORMED;
	bool refused = op->status == OP_FAILED && op->code == ERROR_OLD_VERSION;
	if (is(op, "upgrade") || !op->answer.n)
		return;
	if (e->malformed && op->status == OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "malformed input is rejected", .kind = FINDING_OTHER,
			.expected = play_text(p, "error 12 for %s, because %s", play_quote(p, op->request), e->malformed),
			.seen = say_answer(p, op),
			.hint = "which check is missing, and does it apply to this request and to fields that are skipped? Does "
				"every read test that enough bytes are left?",
			.lesson_rule = RULE_MALFORMED_INPUT, .subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "accepted it") });
	if (!e->malformed && rejected)
		FAIL_OPS(p, OPS(op), .rule = "valid input is accepted", .kind = FINDING_OTHER,
			.expected = play_text(p, "%s_ok for %s", op->f, play_quote(p, op->request)), .seen = say_answer(p, op),
			.hint = with_sizes(p, op, e->hint ? e->hint : "which of your checks rejects this request?"),
			.lesson_rule = e->hint ? rule_of_result(op) : RULE_VALID_INPUT,
			.subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "rejected it") });
	if ((is(op, "set_email") || is(op, "get_email")) && (refused || op->status == OP_OK))
		check_version(p, op, refused);
	if (op->status != OP_OK)
		return;
	if (is(op, "varint_encode"))
		check_varint_bytes(p, op, e);
	else if (is(op, "varint_decode"))
		check_varint_value(p, op, e);
	else if (is(op, "proto_decode") || is(op, "avro_decode") || is(op, "get_email"))
		check_record(p, op, e);
	else
		check_encoding(p, op, e);
}

/* --- size --- */

void codec_need_compact(struct play *p)
{
	double json = 0, sizes[2] = { 0 }, counts[2] = { 0 };
	FOR_OPS(op, p, NULL) {
		const struct expectation *e = op->data;
		if (op->status != OP_OK)
			continue;
		struct slice bytes = codec_reply_bytes(p, op);
		struct buf members = BUF_EMPTY;
		bool is_avro = is(op, "avro_encode");
		if (bytes.n > e->bytes.n)
			FAIL_OPS(p, OPS(op), .rule = "an encoding is as short as possible", .kind = FINDING_COST,
				.expected = play_text(p, "%zu bytes, such as %s", e->bytes.n, say_bytes(p, e->bytes)),
				.seen = play_text(p, "%s returned %zu bytes: %s", play_node_name(p, op->node), bytes.n,
					say_bytes(p, bytes)),
				.hint = is_avro ? "is the array one block with a positive count?" :
					"do you leave out fields with default values, and pack the changes into one field?",
				.lesson_rule = RULE_SIZE, .subject = SUBJECT("request", op->f, op->call_seq),
				.claims = { CLAIM_WRONG(op->return_seq, play_text(p, "returned %zu bytes", bytes.n)) });
		account_print(&members, &e->account);
		json += (double)(keep(p, &members).n + strlen("{}"));
		sizes[is_avro] += (double)bytes.n;
		counts[is_avro]++;
	}
	if (counts[0] < 1 || counts[1] < 1)
		return;
	play_measure(p, "JSON bytes per record", json / (counts[0] + counts[1]), "", NULL);
	play_measure(p, "Protobuf bytes per record", sizes[0] / counts[0], "", NULL);
	play_measure(p, "Avro bytes per record", sizes[1] / counts[1], "", NULL);
}
