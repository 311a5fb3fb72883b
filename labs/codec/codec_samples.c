/* codec_samples.c - seeded records and schemas for the lab `codec`, weighted towards the formats' boundaries. */
#include "codec_wire.h"

enum { NUMBER_BITS = 50, LONG_LIST = 64 /* its count takes two bytes in Avro */, VERY_LONG_LIST = 300 };
enum { LONGEST_LIST = 1100, MANY_UNKNOWN = 70 };

/* Its length is next to one at which the length's varint grows, in Avro or in Protobuf, or outgrows a byte. */
static struct slice boundary_text(struct rng *rng)
{
#define LETTERS "abcdefghijklmnopqrstuvwxyz012345"
	static const char text[] = LETTERS LETTERS LETTERS LETTERS LETTERS LETTERS LETTERS LETTERS;
#undef LETTERS
	static const size_t lengths[] = { 1, 63, 64, 127, 128, 255, 256 };
	return (struct slice){ text, lengths[rng_below(rng, ARRAY_LEN(lengths))] };
}

int64_t sample_number(struct rng *rng, bool is_signed, bool small)
{
	int64_t n = rng_between(rng, 1, 300);
	uint64_t shape = small ? 0 : rng_below(rng, 8);
	if (shape == 1)
		n = 0;
	else if (shape == 2 || shape == 3) { /* where the varint grows by a byte */
		n = INT64_C(1) << (7 * rng_between(rng, 1, NUMBER_BITS / 7) - is_signed);
		n += rng_between(rng, -1, 1);
	} else if (shape == 4 || shape == 5)
		n = (int64_t)rng_below(rng, UINT64_C(1) << rng_between(rng, 1, NUMBER_BITS));
	else if (shape == 6 && rng_below(rng, 2))
		n = NUMBER_MAX;
	return is_signed && rng_below(rng, 2) ? -n : n;
}

struct slice sample_email(struct rng *rng)
{
	static const char *const emails[] = { "a@example.org", "b@example.org", "zoë@example.org", " C@Example.com " };
	uint64_t shape = rng_below(rng, 8);
	if (shape < 2)
		return SLICE("");
	return shape == 2 ? boundary_text(rng) : slice_of(emails[rng_below(rng, ARRAY_LEN(emails))]);
}

struct account sample_account(struct rng *rng, bool small)
{
	static const char *const names[] = { "cash", "rent", "tax", "", "café", "貯金", "gifts 🎁",
		"a \"joint\" account", "C:\\new\t100%s\n", " Petty Cash ",
		("savings for a journey around the world by train, by ship and on foot, which needs a name of more than one "
			"hundred and twenty-seven bytes") };
	struct account a = { .id = sample_number(rng, false, small) };
	a.name = slice_of(names[rng_below(rng, small ? 3 : ARRAY_LEN(names))]);
	if (!small && rng_below(rng, 6) == 0)
		a.name = boundary_text(rng);
	a.balance = sample_number(rng, true, small);
	a.changes_n = !small && rng_below(rng, 12) == 0 ? LONG_LIST : rng_below(rng, small ? 3 : 6);
	if (a.changes_n == LONG_LIST && rng_below(rng, 6) == 0)
		a.changes_n = rng_below(rng, 3) ? VERY_LONG_LIST : LONGEST_LIST;
	for (size_t i = 0; i < a.changes_n; i++)
		a.changes[i] = i > 0 && rng_below(rng, 4) == 0 ? a.changes[i - 1] :
			sample_number(rng, true, small || a.changes_n == LONGEST_LIST);
	return !small && rng_below(rng, 16) == 0 ? (struct account){ .name = SLICE("") } : a;
}

struct slice sample_long_text(struct rng *rng, struct arena *arena)
{
	size_t n = rng_below(rng, 2) ? 1100 : 4200;
	return (struct slice){ memset(arena_alloc(arena, n), 'x', n), n };
}

/* A number above `previous`. Some have the low bits of a known field's, and some make the tag five bytes long. */
static uint64_t next_field_number(struct rng *rng, uint64_t previous)
{
	static const int shifts[] = { 4, 5, 8, 13, 16, 28 };
	uint64_t number = UINT64_C(1) << shifts[rng_below(rng, ARRAY_LEN(shifts))];
	number += rng_below(rng, 5) ? (uint64_t)rng_between(rng, FIELD_ID, FIELD_CHANGES) : FIELD_EMAIL;
	if (number <= previous || rng_below(rng, 3))
		number = previous + (uint64_t)rng_between(rng, 1, rng_below(rng, 3) ? 5 : 3000);
	return number + (number == FIELD_EMAIL);
}

void sample_unknown_fields(struct rng *rng, struct arena *arena, struct account *a)
{
	static const int types[] = { WIRE_VARINT, WIRE_I64, WIRE_LEN, WIRE_I32 };
	uint64_t number = FIELD_CHANGES;
	int type = WIRE_VARINT;
	for (int64_t n = rng_below(rng, 25) ? rng_between(rng, 1, 3) : MANY_UNKNOWN; n > 0; n--) {
		if (!a->unknown_n || rng_below(rng, 3)) { /* otherwise the field is repeated */
			number = next_field_number(rng, number);
			type = types[rng_below(rng, ARRAY_LEN(types))];
		}
		size_t size = type == WIRE_I64 ? 8 : type == WIRE_I32 ? 4 : type == WIRE_LEN ? rng_below(rng, 6) : 0;
		if (type == WIRE_LEN && rng_below(rng, 4) == 0)
			size = a->unknown_n || rng_below(rng, 4) ? boundary_text(rng).n : sample_long_text(rng, arena).n;
		char *payload = arena_alloc(arena, size + 1);
		for (size_t i = 0; i < size; i++)
			payload[i] = (char)rng_next(rng);
		a->unknown[a->unknown_n++] = (struct wire_field){ number, type,
			type == WIRE_VARINT ? (uint64_t)sample_number(rng, false, false) : 0, { payload, size } };
	}
}

static void insert_anywhere(struct rng *rng, struct avro_schema *s, struct avro_field f)
{
	size_t at = rng_below(rng, s->n + 1);
	s->fields[s->n++] = s->fields[at];
	s->fields[at] = f;
}

/* Fills the schema with fields that the reader drops. */
static void add_many_fields(struct rng *rng, struct avro_schema *writer)
{
#define TEN(tens) tens "0", tens "1", tens "2", tens "3", tens "4", tens "5", tens "6", tens "7", tens "8", tens "9"
	static const char *const names[WRITER_FIELDS_MAX] = { TEN("f"), TEN("f1"), TEN("f2"), TEN("f3") };
#undef TEN
	static const char *const types[] = { "long", "long", "string", "array" };
	while (writer->n < WRITER_FIELDS_MAX - 1)
		insert_anywhere(rng, writer, (struct avro_field){ names[writer->n], types[rng_below(rng, ARRAY_LEN(types))] });
}

struct avro_schema sample_writer(struct rng *rng, struct account *a)
{
	static const struct avro_field added[][3] = { /* some have a name like one of the reader's */
		{ { "owner", "string" }, { "name2", "string" }, { "i", "string" } },
		{ { "limit", "long" }, { "id2", "long" }, { "Balance", "long" } },
		{ { "fees", "array" }, { "change", "array" }, { "ids", "array" } },
	};
	struct avro_schema writer = { 0 };
	for (size_t i = 0; i < AVRO_READER.n; i++) {
		const char *name = AVRO_READER.fields[i].name;
		if (strcmp(name, "id") == 0 || rng_below(rng, 4))
			insert_anywhere(rng, &writer, AVRO_READER.fields[i]);
		else if (strcmp(name, "name") == 0)
			a->name = SLICE("unnamed");
		else if (strcmp(name, "balance") == 0)
			a->balance = 0;
		else
			a->changes_n = 0;
	}
	for (size_t i = 0; i < ARRAY_LEN(added); i++)
		if (rng_below(rng, 3) == 0)
			insert_anywhere(rng, &writer, added[i][rng_below(rng, ARRAY_LEN(added[i]))]);
	if (rng_below(rng, 30) == 0)
		add_many_fields(rng, &writer);
	return writer;
}

void account_print(struct buf *out, const struct account *a)
{
	buf_printf(out, "\"id\":%lld,\"name\":", (long long)a->id);
	buf_json_string(out, a->name.n ? a->name : SLICE(""));
	buf_printf(out, ",\"balance\":%lld,\"changes\":[", (long long)a->balance);
	for (size_t i = 0; i < a->changes_n; i++)
		buf_printf(out, "%s%lld", i ? "," : "", (long long)a->changes[i]);
	buf_char(out, ']');
}

void avro_schema_print(struct buf *out, const struct avro_schema *s)
{
	buf_char(out, '[');
	for (size_t i = 0; i < s->n; i++)
		buf_printf(out, "%s{\"name\":\"%s\",\"type\":\"%s\"}", i ? "," : "", s->fields[i].name, s->fields[i].type);
	buf_char(out, ']');
}
