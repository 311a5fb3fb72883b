/* codec_picture.c - the bytes of the latest message, taken apart into the fields of its format. */
#include <ctype.h>
#include <stdlib.h>

#include "compare.h"
#include "parts/elective_pictures.h"

enum { BYTES_SHOWN = 6, FIELDS_SHOWN = 8, VARINT_BITS = 64, GROUP_BITS = 7, MORE = 0x80 };
enum wire_type { WIRE_VARINT, WIRE_FIXED64, WIRE_BYTES, WIRE_FIXED32 = 5 };

struct reader {
	const struct observation *o;
	struct slice hex; /* without quotes */
	size_t at;        /* in bytes */
	int fields;
};

static bool has_bytes(const struct reader *r, uint64_t n)
{
	return n <= r->hex.n / 2 - r->at;
}

static int byte_at(const struct reader *r, size_t at)
{
	return (int)strtol((char[]){ r->hex.s[2 * at], r->hex.s[2 * at + 1], '\0' }, NULL, 16);
}

static uint64_t read_varint(struct reader *r)
{
	uint64_t value = 0;
	for (int shift = 0, byte = MORE; byte & MORE && has_bytes(r, 1); shift += GROUP_BITS) {
		byte = byte_at(r, r->at++);
		value |= shift < VARINT_BITS ? (uint64_t)(byte & ~MORE) << shift : 0;
	}
	return value;
}

static long long from_zigzag(uint64_t n)
{
	return (long long)(n >> 1 ^ (0 - (n & 1)));
}

/* What has been read since `from`. */
static struct chart_text bytes_since(const struct reader *r, size_t from)
{
	struct chart_text text = { "" };
	for (size_t at = from; at < r->at && at < from + BYTES_SHOWN; at++)
		text = chart_printf("%s%s%02x", text.s, at > from ? " " : "", (unsigned)byte_at(r, at));
	return r->at > from + BYTES_SHOWN ? chart_printf("%s ...", text.s) : text;
}

static void skip(struct reader *r, uint64_t n)
{
	r->at = has_bytes(r, n) ? r->at + n : r->hex.n / 2;
}

static void put(struct reader *r, const char *column, const char *row, bool is_bytes, const char *text)
{
	picture_put(r->o, picture_keyed(r->o, 0, (uint64_t)r->fields, column, r->fields), picture_row(r->o, 0, row),
		(CHART_BLUE + r->fields % CHART_TAN) | (is_bytes ? CHART_FILLED : 0), text);
}

/* The field's value, from whichever of the request and the reply has it. */
static void put_value(struct reader *r, const char *name)
{
	struct slice value = json_member(r->o->body, name);
	struct chart_text text = chart_value(value.n ? value : json_member(r->o->request, name));
	bool zigzag = !strcmp(name, "balance") || !strcmp(name, "changes") || picture_is_true(r->o->request, "zigzag");
	put(r, name, "value", false, zigzag && *text.s ? chart_printf("%s, by ZigZag", text.s).s : text.s);
}

static void draw_varint(struct reader *r)
{
	for (; has_bytes(r, 1) && r->fields < FIELDS_SHOWN + 2; r->fields++) {
		struct chart_text name = chart_printf("byte %d", r->fields + 1), bits = { "" };
		int byte = byte_at(r, r->at++);
		for (int i = 0; i < GROUP_BITS; i++)
			bits.s[i] = (char)('0' + (byte >> (GROUP_BITS - 1 - i) & 1));
		put(r, name.s, "varint", true, bytes_since(r, r->at - 1).s);
		put(r, name.s, "top bit", false, byte & MORE ? "1: more" : "0: last");
		put(r, name.s, "7 bits, low first", false, bits.s);
	}
	r->fields = 0;
	r->at = 0;
	put(r, "", "the bits as a number", false, chart_printf("%llu", (unsigned long long)read_varint(r)).s);
	put_value(r, "value");
}

static void draw_protobuf(struct reader *r)
{
	static const char *const names[] = { NULL, "id", "name", "balance", "changes", "email" };
	for (; has_bytes(r, 1) && r->fields < FIELDS_SHOWN; r->fields++) {
		size_t from = r->at;
		uint64_t tag = read_varint(r), number = tag >> 3;
		const char *name = number > 0 && number < ARRAY_LEN(names) ? names[number] : "unknown";
		put(r, name, "Protobuf tag", true, bytes_since(r, from).s);
		put(r, name, "means", false, chart_printf("field %llu, type %d", (unsigned long long)number, (int)(tag & 7)).s);
		from = r->at;
		if ((tag & 7) == WIRE_VARINT)
			read_varint(r);
		else
			skip(r, (tag & 7) == WIRE_BYTES ? read_varint(r) : (tag & 7) == WIRE_FIXED32 ? 4 : 8);
		put(r, name, "payload", true, bytes_since(r, from).s);
		put_value(r, name);
	}
}

static void draw_avro(struct reader *r)
{
	static const struct { const char *name, *type; } fields[] = {
		{ "id", "ZigZag long" }, { "name", "string" }, { "balance", "ZigZag long" }, { "changes", "array" },
	};
	for (; has_bytes(r, 1) && r->fields < (int)ARRAY_LEN(fields); r->fields++) {
		const char *name = fields[r->fields].name, *type = fields[r->fields].type;
		size_t from = r->at;
		long long first = from_zigzag(read_varint(r));
		skip(r, !strcmp(type, "array") ? UINT64_MAX : !strcmp(type, "string") ? (uint64_t)first : 0);
		put(r, name, "schema's type", false, type);
		put(r, name, "Avro bytes, no tag", true, bytes_since(r, from).s);
		put_value(r, name);
	}
}

/* An account that another schema has written is not drawn. */
static void reply(const struct observation *o)
{
	struct slice hex = json_member(o->body, "hex");
	hex = hex.n ? hex : json_member(o->request, "hex");
	if (observed(o, "error") || hex.n < 4 || hex.s[0] != '"' || json_member(o->request, "writer").n)
		return;
	struct reader r = { .o = o, .hex = { hex.s + 1, hex.n - 2 } };
	for (size_t i = 0; i < r.hex.n; i++)
		if (!isxdigit((unsigned char)r.hex.s[i]))
			return;
	struct chart_text type = chart_text_of(o->type);
	picture_reset(o, 0);
	if (starts_with(type.s, "varint"))
		draw_varint(&r);
	else if (starts_with(type.s, "avro"))
		draw_avro(&r);
	else
		draw_protobuf(&r);
}

const struct lab_picture codec_picture = {
	.table = { { "The latest message on the wire. ZigZag writes a signed n as 2n, or as -2n - 1 if negative",
		"", ROWS_NAMED } },
	.timeline = "Requests", .shows = TIMELINE_REQUESTS, .before_board = true, .reply = reply,
};
