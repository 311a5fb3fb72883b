/* codec_records.c - prints seeded records and the grader's encodings of them, one JSON object per line, for
 * test_codec_formats.py. `*_read` is what the grader's decoder makes of the varied encoding. */
#include <stdio.h>

#include "../../labs/codec/codec_wire.h"

enum { RECORDS = 1000 };

static void print_account(struct buf *line, const char *key, const struct account *a)
{
	buf_printf(line, "\"%s\":{", key);
	account_print(line, a);
	buf_printf(line, ",\"email\":\"%.*s\"},", (int)a->email.n, a->email.n ? a->email.s : "");
}

/* A NULL schema selects Protobuf. Returns the bytes. */
static struct slice print_encoding(struct buf *line, struct arena *arena, const char *key, const struct account *a,
	const struct avro_schema *schema, struct rng *variation)
{
	struct buf out = BUF_EMPTY;
	buf_cstr(&out);
	if (schema)
		avro_encode(&out, a, schema, variation);
	else
		proto_encode(&out, a, variation);
	struct slice bytes = arena_copy(arena, buf_as_slice(&out));
	buf_done(&out);
	buf_printf(line, "\"%s\":\"%s\",", key, hex_encode(arena, bytes));
	return bytes;
}

static void print_record(struct buf *line, struct arena *arena, struct rng *rng)
{
	struct account a = sample_account(rng, false), read;
	if (rng_below(rng, 2))
		a.email = sample_email(rng);
	print_account(line, "record", &a);
	print_encoding(line, arena, "proto", &a, NULL, NULL);
	print_encoding(line, arena, "avro", &a, &AVRO_READER, NULL);
	if (!avro_decode(print_encoding(line, arena, "avro_varied", &a, &AVRO_READER, rng), &read))
		print_account(line, "avro_read", &read);
	sample_unknown_fields(rng, arena, &a);
	if (!proto_decode(print_encoding(line, arena, "proto_varied", &a, NULL, rng), &read))
		print_account(line, "proto_read", &read);
	buf_printf(line, "\"unknown_fields\":%zu,", a.unknown_n);
	struct avro_schema writer = sample_writer(rng, &a);
	print_account(line, "resolved", &a);
	print_encoding(line, arena, "avro_other", &a, &writer, rng);
	buf_str(line, "\"writer\":");
	avro_schema_print(line, &writer);
}

int main(void)
{
	struct arena arena;
	struct rng rng;
	arena_init(&arena);
	for (uint64_t seed = 1; seed <= RECORDS; seed++) {
		struct buf line = BUF_EMPTY;
		rng_seed(&rng, seed);
		print_record(&line, &arena, &rng);
		printf("{%s}\n", buf_cstr(&line));
		buf_done(&line);
	}
	arena_done(&arena);
	return 0;
}
