#include "framing.h"

enum { GOB_BOOL = 1, GOB_INT, GOB_UINT, GOB_FLOAT, GOB_BYTES, GOB_STRING, GOB_COMPLEX, GOB_INTERFACE };
enum { GOB_DEFINITIONS_MAX = 8192, GOB_DEPTH_MAX = 8 };

/* --- numbers and strings --- */

static struct slice gob_take(struct gob_reader *r, uint64_t n)
{
	r->failed |= n > r->rest.n;
	if (r->failed)
		return SLICE("");
	struct slice taken = { r->rest.s, n };
	r->rest = payload_skip(r->rest, n);
	return taken;
}

/* A small number is one byte. A larger one follows its negated size. */
uint64_t gob_uint(struct gob_reader *r)
{
	uint8_t first = (uint8_t)gob_take(r, 1).s[0];
	if (first < 0x80)
		return first;
	size_t size = 0x100u - first;
	r->failed |= size > sizeof(uint64_t);
	struct slice bytes = gob_take(r, size);
	return big_endian_at(bytes.s, bytes.n);
}

int64_t gob_int(struct gob_reader *r)
{
	uint64_t u = gob_uint(r);
	return (int64_t)(u & 1 ? ~(u >> 1) : u >> 1);
}

struct slice gob_string(struct gob_reader *r)
{
	return gob_take(r, gob_uint(r));
}

static double gob_float(struct gob_reader *r)
{
	uint64_t bits = __builtin_bswap64(gob_uint(r));
	double value;
	memcpy(&value, &bits, sizeof value);
	return value;
}

/* --- types --- */

/* Each field of a struct follows the difference between its number and the previous one. A zero ends the struct. */
static void gob_expect_delta(struct gob_reader *r, uint64_t delta)
{
	if (gob_uint(r) != delta)
		r->failed = true;
}

/* A struct of an optional name and a type's number. */
static struct slice gob_name_and_id(struct gob_reader *r, int64_t *id)
{
	struct slice name = SLICE("");
	if (gob_uint(r) == 1) {
		name = gob_string(r);
		gob_expect_delta(r, 1);
	}
	*id = gob_int(r);
	gob_expect_delta(r, 0);
	r->failed |= name.n && !payload_is_text(name);
	return name;
}

struct gob_type gob_parse_type(struct slice definition)
{
	struct gob_reader r = { .rest = definition };
	struct gob_type t = { 0 };
	uint64_t kind = gob_uint(&r);
	gob_expect_delta(&r, 1);
	t.name = gob_name_and_id(&r, &t.id);
	if (kind == GOB_MAP) {
		gob_expect_delta(&r, 1);
		t.key = gob_int(&r);
	}
	bool has_more = gob_uint(&r) == 1;
	if (has_more && kind == GOB_STRUCT)
		t.field_count = gob_uint(&r);
	else if (has_more)
		t.element = gob_int(&r);
	t.fields = r;
	t.kind = r.failed || kind > GOB_LAST_KIND ? GOB_UNKNOWN : (enum gob_kind)kind;
	return t;
}

struct slice gob_next_field(struct gob_type *t, int64_t *type_id)
{
	return gob_name_and_id(&t->fields, type_id);
}

/* A program that creates an encoder for each message repeats its definitions. */
void gob_define(struct gob_types *types, int64_t id, struct slice definition)
{
	bool has_room = types->n < GOB_TYPES_MAX && types->definitions.n + definition.n <= GOB_DEFINITIONS_MAX;
	if (!has_room || gob_find_type(types, id).kind != GOB_UNKNOWN)
		return;
	buf_room(&types->definitions, GOB_DEFINITIONS_MAX - types->definitions.n); /* so that they never move */
	types->type[types->n].id = id;
	types->type[types->n++].at = types->definitions.n;
	buf_slice(&types->definitions, definition);
}

struct gob_type gob_find_type(const struct gob_types *types, int64_t id)
{
	for (int i = 0; i < types->n; i++)
		if (types->type[i].id == id)
			return gob_parse_type(payload_skip(buf_as_slice(&types->definitions), types->type[i].at));
	return (struct gob_type){ .kind = GOB_UNKNOWN };
}

/* --- values --- */

struct gob_printer {
	struct buf *out;
	struct gob_types *types;
	struct gob_reader *in;
	int depth;
	struct slice chunk; /* the part of the enclosing interface value that is being read; or SLICE_NONE */
};

static void gob_print_value(struct gob_printer *, int64_t type_id);

static void gob_print_scalar(struct buf *b, int64_t type_id, struct gob_reader *in)
{
	size_t before = b->n;
	if (type_id == GOB_BOOL) {
		buf_str(b, gob_uint(in) ? "true" : "false");
	} else if (type_id == GOB_INT) {
		buf_printf(b, "%lld", (long long)gob_int(in));
	} else if (type_id == GOB_UINT) {
		buf_printf(b, "%llu", (unsigned long long)gob_uint(in));
	} else if (type_id == GOB_FLOAT) {
		buf_printf(b, "%.15g", gob_float(in));
	} else {
		struct slice s = gob_string(in);
		body_print_string(b, (struct unit){ s, s.n });
	}
	if (in->failed)
		b->n = before;
}

/* Gob omits a field that is zero, but a refused vote should still read `Granted=false`. */
static void gob_print_struct(struct gob_printer *p, struct gob_type *t)
{
	const char *space = "";
	uint64_t next_sent = gob_uint(p->in);
	for (uint64_t number = 1; number <= t->field_count && !p->in->failed; number++) {
		int64_t type_id;
		struct slice name = gob_next_field(t, &type_id);
		bool is_number = type_id >= GOB_BOOL && type_id <= GOB_FLOAT;
		p->in->failed |= t->fields.failed;
		if (p->in->failed || (number != next_sent && !is_number))
			continue;
		buf_printf(p->out, "%s%.*s=", space, SLICE_ARG(name));
		space = " ";
		if (number == next_sent) {
			gob_print_value(p, type_id);
			next_sent += gob_uint(p->in);
		} else {
			buf_str(p->out, type_id == GOB_BOOL ? "false" : "0");
		}
	}
	p->in->failed |= next_sent > t->field_count;
}

static void gob_print_items(struct gob_printer *p, const struct gob_type *t)
{
	for (uint64_t i = 0, n = gob_uint(p->in); i < n && !p->in->failed; i++) {
		buf_str(p->out, i ? " " : "");
		if (t->kind == GOB_MAP) {
			gob_print_value(p, t->key);
			buf_char(p->out, ':');
		}
		gob_print_value(p, t->element);
	}
}

/* By itself, a value other than a struct follows a zero. */
static void gob_print_whole(struct gob_printer *p, int64_t type_id)
{
	if (gob_find_type(p->types, type_id).kind != GOB_STRUCT)
		gob_expect_delta(p->in, 0);
	gob_print_value(p, type_id);
}

/* A value's size precedes it, although it may be truncated. */
static void gob_begin_chunk(struct gob_printer *p)
{
	uint64_t size = gob_uint(p->in);
	p->chunk = (struct slice){ p->in->rest.s, size < p->in->rest.n ? size : p->in->rest.n };
}

/* The type of an interface value may be defined on the spot. Each definition ends the message, or else the chunk of
 * the enclosing interface value, and the next one continues it. */
static int64_t gob_concrete_type(struct gob_printer *p)
{
	for (;;) {
		const char *at = p->in->rest.s;
		int64_t id = gob_int(p->in);
		if (id >= 0 || id == INT64_MIN || p->in->failed)
			return id;
		size_t size = p->chunk.s ? (size_t)(p->chunk.s + p->chunk.n - p->in->rest.s) : p->in->rest.n;
		struct slice definition = gob_take(p->in, size);
		if (!p->in->failed)
			gob_define(p->types, -id, definition);
		if (!p->chunk.s) {
			p->in->continued_at = at;
			p->in->failed = true;
		}
		gob_begin_chunk(p);
	}
}

static void gob_print_interface(struct gob_printer *p)
{
	if (gob_string(p->in).n == 0) {
		buf_str(p->out, p->in->failed ? "" : "nil");
		return;
	}
	int64_t type_id = gob_concrete_type(p);
	struct slice enclosing = p->chunk;
	gob_begin_chunk(p);
	gob_print_whole(p, type_id);
	p->chunk = enclosing;
}

static void gob_print_composite(struct gob_printer *p, struct gob_type *t)
{
	bool is_struct = t->kind == GOB_STRUCT, has_brackets = !is_struct || p->depth > 1;
	if (has_brackets)
		buf_char(p->out, is_struct ? '{' : '[');
	if (is_struct)
		gob_print_struct(p, t);
	else
		gob_print_items(p, t);
	if (has_brackets && !p->in->failed)
		buf_char(p->out, is_struct ? '}' : ']');
}

static void gob_print_value(struct gob_printer *p, int64_t type_id)
{
	struct gob_type t = gob_find_type(p->types, type_id);
	p->in->failed |= p->depth == GOB_DEPTH_MAX || p->out->n > DECODED_TEXT_SIZE;
	if (p->in->failed)
		return;
	p->depth++;
	if ((type_id >= GOB_BOOL && type_id <= GOB_STRING) || t.kind > GOB_MAP)
		gob_print_scalar(p->out, type_id, p->in);
	else if (type_id == GOB_INTERFACE)
		gob_print_interface(p);
	else if (t.kind != GOB_UNKNOWN)
		gob_print_composite(p, &t);
	else
		p->in->failed = true;
	p->depth--;
}

void gob_print(struct buf *b, struct gob_types *types, int64_t type_id, struct gob_reader *in)
{
	struct gob_printer p = { .out = b, .types = types, .in = in };
	gob_print_whole(&p, type_id);
	if (in->failed)
		buf_str(b, "...");
}
