/* codec_wire.h - the record of the lab `codec` in the Protobuf and Avro binary formats.
 *
 * The decoders accept every valid encoding. The encoders write the shortest one or, given an rng, a random valid one.
 * tests/cli/test_codec_formats.py compares both with protoc and the Avro library. */
#ifndef DLAB_CODEC_WIRE_H
#define DLAB_CODEC_WIRE_H

#include "arena.h"

enum { CHANGES_MAX = 1120, UNKNOWN_MAX = 80, WRITER_FIELDS_MAX = 40 };
enum field_number { FIELD_ID = 1, FIELD_NAME = 2, FIELD_BALANCE = 3, FIELD_CHANGES = 4, FIELD_EMAIL = 16 };
enum wire_type { WIRE_VARINT = 0, WIRE_I64 = 1, WIRE_LEN = 2, WIRE_I32 = 5 };

struct wire_field {
	uint64_t number;
	int type;
	uint64_t value;       /* of WIRE_VARINT */
	struct slice payload; /* of the other types */
};

/* Its slices borrow from the bytes that it was decoded from, or from an arena. */
struct account {
	int64_t id, balance;
	struct slice name;
	struct slice email; /* `s` is NULL if the writer does not know the field */
	int64_t changes[CHANGES_MAX];
	size_t changes_n;
	struct wire_field unknown[UNKNOWN_MAX]; /* by field number; occurrences of one number keep their order */
	size_t unknown_n;
};

/* A writer's schema. The types are "long", "string" and "array" (of longs). */
struct avro_schema {
	struct avro_field { const char *name, *type; } fields[WRITER_FIELDS_MAX];
	size_t n;
};
extern const struct avro_schema AVRO_READER;
bool avro_reader_has(const char *field);

/* --- codec_wire.c. A decoder returns NULL, or a static text that says why the bytes are invalid --- */
uint64_t zigzag_encode(int64_t);
void varint_encode(struct buf *, uint64_t);
/* A valid varint of the value, with so many bytes or more. Above 10 it is malformed. */
void varint_pad(struct buf *, uint64_t value, size_t size);
void proto_encode(struct buf *, const struct account *, struct rng *variation);
const char *proto_decode(struct slice bytes, struct account *);
/* How often valid bytes have this field. */
size_t proto_occurrences(struct slice bytes, uint64_t number);
/* A field that the account lacks gets an arbitrary value, which needs the rng. */
void avro_encode(struct buf *, const struct account *, const struct avro_schema *writer, struct rng *variation);
/* For bytes that were written with AVRO_READER. */
const char *avro_decode(struct slice bytes, struct account *);
const char *hex_encode(struct arena *, struct slice bytes);
const char *hex_decode(struct arena *, const char *hex, struct slice *bytes);

/* --- codec_samples.c: seeded data. `small` values keep the first verdicts of a test short --- */
/* The lesson's bound on magnitudes, so that JavaScript's numbers are exact. */
constexpr int64_t NUMBER_MAX = (INT64_C(1) << 51) - 1;
int64_t sample_number(struct rng *, bool is_signed, bool small);
/* It may be empty. */
struct slice sample_email(struct rng *);
/* Without an email address and unknown fields. */
struct account sample_account(struct rng *, bool small);
/* Adds fields that neither version of the lesson's schema has. */
void sample_unknown_fields(struct rng *, struct arena *, struct account *);
/* An older or newer schema that AVRO_READER can read. Fields that it lacks get their defaults in the account. */
struct avro_schema sample_writer(struct rng *, struct account *);
/* A string of several thousand bytes. */
struct slice sample_long_text(struct rng *, struct arena *);
/* Append JSON: the members id, name, balance and changes; the array of a schema's fields. */
void account_print(struct buf *, const struct account *);
void avro_schema_print(struct buf *, const struct avro_schema *);

/* --- codec_damage.c: malformed bytes. Each appends them, and returns a static text that says what is wrong --- */
const char *damage_varint(struct rng *, struct buf *);
/* `reads_changes`: the request has to look inside the packed list. */
const char *damage_proto(struct rng *, struct buf *, const struct account *, bool reads_changes);
/* May change the schema. */
const char *damage_avro(struct rng *, struct buf *, const struct account *, struct avro_schema *writer);

#endif
