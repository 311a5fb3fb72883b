/* codec_damage.c - bytes with exactly one of the faults that the lesson lists, anywhere in a valid record. */
#include "codec_wire.h"

enum { TOO_LONG = 11, UNKNOWN_NUMBER = 21 };

static void write_unfinished_varint(struct rng *rng, struct buf *out)
{
	for (int64_t n = rng_between(rng, 1, 10); n > 0; n--)
		buf_char(out, (char)0x81);
}

static void write_letters(struct buf *out, size_t n)
{
	while (n-- > 0)
		buf_char(out, 'a');
}

/* A length above `fits`. Some become `fits` again when they are cut to 8, 16 or 32 bits. */
static uint64_t excessive_length(struct rng *rng, uint64_t fits)
{
	static const int shifts[] = { 0, 0, 8, 16, 31, 32, 50 };
	return fits + (UINT64_C(1) << shifts[rng_below(rng, ARRAY_LEN(shifts))]);
}

const char *damage_varint(struct rng *rng, struct buf *out)
{
	switch (rng_below(rng, 4)) {
	case 0:
		return "there are no bytes";
	case 1:
		write_unfinished_varint(rng, out);
		return "the bytes end in the middle of the varint";
	case 2:
		varint_pad(out, rng_below(rng, 300), TOO_LONG);
		return "the varint is longer than 10 bytes";
	default:
		varint_encode(out, (uint64_t)sample_number(rng, false, false));
		buf_char(out, (char)rng_below(rng, 2));
		return "a byte is left over after the varint";
	}
}

/* --- Protobuf --- */

static void write_tag(struct buf *out, uint64_t number, uint64_t type)
{
	varint_encode(out, number << 3 | type);
}

/* A field that has this wire type in the schema, or an unknown one. */
static uint64_t number_for(struct rng *rng, int type)
{
	static const uint64_t varints[] = { FIELD_ID, FIELD_BALANCE, FIELD_CHANGES, UNKNOWN_NUMBER },
		lengths[] = { FIELD_NAME, FIELD_EMAIL, FIELD_CHANGES, UNKNOWN_NUMBER };
	return type == WIRE_VARINT ? varints[rng_below(rng, 4)] : type == WIRE_LEN ? lengths[rng_below(rng, 4)] :
		UNKNOWN_NUMBER;
}

static const char *write_unfinished_field(struct rng *rng, struct buf *out)
{
	static const int types[] = { WIRE_VARINT, WIRE_I64, WIRE_LEN, WIRE_LEN, WIRE_I32 };
	int type = types[rng_below(rng, ARRAY_LEN(types))];
	uint64_t shape = rng_below(rng, 8);
	if (shape == 0) {
		buf_char(out, (char)0x82);
		return "the bytes end in the middle of a tag";
	}
	write_tag(out, number_for(rng, type), (uint64_t)type);
	if (shape == 1)
		return "the bytes end after a tag";
	if (type == WIRE_I64 || type == WIRE_I32) {
		size_t size = type == WIRE_I64 ? 8 : 4;
		write_letters(out, size - 1 - (shape % 2 ? 0 : rng_below(rng, size)));
		return "the bytes end in the middle of a field of wire type 1 or 5";
	}
	if (type == WIRE_VARINT || shape == 2) {
		write_unfinished_varint(rng, out);
		return "the bytes end in the middle of a varint";
	}
	uint64_t size = rng_below(rng, 4);
	varint_encode(out, shape == 3 ? UINT64_MAX - size : excessive_length(rng, size));
	write_letters(out, size);
	return "the last field's length exceeds the bytes that are left";
}

/* Apart from its fault, the field can be read, so a decoder that misses the fault goes on. */
static const char *write_invalid_field(struct rng *rng, struct buf *out, bool reads_changes)
{
	static const uint64_t bad_types[] = { 3, 4, 6, 7 };
	switch (rng_below(rng, reads_changes ? 7 : 5)) {
	case 0:
		write_tag(out, 0, rng_below(rng, 2) ? WIRE_VARINT : WIRE_LEN);
		buf_char(out, 0);
		return "a tag has the field number 0";
	case 1:
	case 2: {
		uint64_t number = number_for(rng, rng_below(rng, 2) ? WIRE_VARINT : WIRE_LEN);
		write_tag(out, number, bad_types[rng_below(rng, ARRAY_LEN(bad_types))]);
		if (rng_below(rng, 2))
			buf_char(out, 0);
		return "a tag has a wire type other than 0, 1, 2 and 5";
	}
	case 3:
		write_tag(out, number_for(rng, WIRE_VARINT), WIRE_VARINT);
		varint_pad(out, 1, TOO_LONG);
		return "a value's varint is longer than 10 bytes";
	case 4:
		varint_pad(out, FIELD_ID << 3 | WIRE_VARINT, TOO_LONG);
		buf_char(out, 1);
		return "a tag's varint is longer than 10 bytes";
	case 5:
		buf_slice(out, SLICE("\x22\x02\x02\x81"));
		return "the packed list ends in the middle of a varint";
	default:
		write_tag(out, FIELD_CHANGES, WIRE_LEN);
		varint_encode(out, TOO_LONG);
		varint_pad(out, 1, TOO_LONG);
		return "a varint in the packed list is longer than 10 bytes";
	}
}

const char *damage_proto(struct rng *rng, struct buf *out, const struct account *a, bool reads_changes)
{
	if (rng_below(rng, 3))
		proto_encode(out, a, rng);
	if (rng_below(rng, 2))
		return write_unfinished_field(rng, out);
	const char *why = write_invalid_field(rng, out, reads_changes);
	if (rng_below(rng, 2))
		proto_encode(out, a, NULL);
	return why;
}

/* --- Avro --- */

/* The bytes are valid in the changed schema. */
static const char *break_resolution(struct rng *rng, struct avro_schema *writer)
{
	static const char *const types[] = { "long", "string", "array" };
	const struct avro_field *wanted = &AVRO_READER.fields[rng_below(rng, AVRO_READER.n)];
	bool drops_id = rng_below(rng, 3) == 0;
	size_t at = 0, type = rng_below(rng, ARRAY_LEN(types));
	while (at < writer->n && strcmp(writer->fields[at].name, drops_id ? "id" : wanted->name) != 0)
		at++;
	if (drops_id) {
		writer->fields[at] = writer->fields[--writer->n];
		writer->n = rng_below(rng, 4) ? writer->n : 0;
		return "the writer has no id, and the reader has no default for it";
	}
	type = (type + (strcmp(types[type], wanted->type) == 0)) % ARRAY_LEN(types);
	writer->fields[at] = (struct avro_field){ wanted->name, types[type] };
	writer->n += at == writer->n;
	return "one of the writer's fields has another type than in the reader's schema";
}

static const char *write_invalid_value(struct rng *rng, struct buf *out, const char *type)
{
	uint64_t size = rng_below(rng, 4);
	if (strcmp(type, "long") == 0) {
		varint_pad(out, 2, TOO_LONG);
		return "a varint is longer than 10 bytes";
	}
	bool is_array = strcmp(type, "array") == 0, negative = rng_below(rng, 3) == 0;
	int64_t length = negative && !is_array ? -(int64_t)size - 1 : (int64_t)excessive_length(rng, size);
	varint_encode(out, zigzag_encode(negative && is_array ? -length : length));
	if (negative && is_array) /* the block's size is excessive too, because a reader may skip by it */
		varint_encode(out, zigzag_encode(length));
	write_letters(out, length < 0 ? size + 1 : size);
	if (is_array)
		buf_char(out, 0);
	return is_array ? "the bytes end in the middle of an array" : length < 0 ? "a string's length is negative" :
		"a string's length exceeds the bytes that are left";
}

const char *damage_avro(struct rng *rng, struct buf *out, const struct account *a, struct avro_schema *writer)
{
	uint64_t shape = rng_below(rng, 6);
	const char *why = shape < 2 ? break_resolution(rng, writer) : NULL;
	struct avro_schema written = *writer;
	written.n -= shape == 2;
	avro_encode(out, a, &written, rng);
	if (why)
		return why;
	if (shape == 2)
		return write_invalid_value(rng, out, writer->fields[written.n].type);
	if (shape == 3) {
		buf_char(out, (char)rng_below(rng, 3));
		return "a byte is left over after the record";
	}
	out->n = shape == 4 ? out->n - 1 : rng_below(rng, out->n);
	return "the bytes end in the middle of the record";
}
