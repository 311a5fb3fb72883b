/* framing_gob.c - a stream of Go's gob values, each named after its type. In net/rpc, a Request or Response with the
 * method's name precedes each value, and the two are one message. */
#include <stdio.h>

#include "base/shorten.h"
#include "framing.h"

enum { RPC_FIELD_METHOD = 1, RPC_FIELD_SEQ, RPC_FIELD_ERROR };

struct gob_side {
	struct gob_types types;
	bool is_rpc;
	struct buf begun;              /* a value up to a type definition that has interrupted it */
	char title[DECODED_NAME_SIZE]; /* of that value, or from the header that awaits its value; or empty */
};

static struct gob_side *gob_side_of(const struct reading *r)
{
	return (struct gob_side *)r->state + r->side;
}

static bool is_rpc_header(struct gob_type t)
{
	int64_t ignored;
	return t.kind == GOB_STRUCT && slice_is(gob_next_field(&t, &ignored), "ServiceMethod");
}

/* A stream begins with a definition, which has its type's number twice. */
static bool gob_stream_recognizes(const struct reading *r, struct slice s)
{
	struct gob_reader packet = { .rest = s }, message = { .rest = gob_string(&packet) };
	int64_t id = gob_int(&message);
	if (message.failed || !message.rest.n || message.rest.s[message.rest.n - 1] != 0)
		return false;
	if (id < 0) {
		struct gob_type t = gob_parse_type(message.rest);
		return t.kind != GOB_UNKNOWN && t.id >= GOB_FIRST_USER_TYPE && -t.id == id;
	}
	if (!r->state)
		return false;
	struct gob_type t = gob_find_type(&gob_side_of(r)->types, id);
	return gob_side_of(r)->is_rpc ? is_rpc_header(t) : t.kind == GOB_STRUCT && packet.rest.n == 0;
}

static int64_t gob_stream_measure(struct reading *, struct slice s)
{
	struct gob_reader in = { .rest = s };
	uint64_t size = gob_uint(&in);
	if (in.failed && s.n <= sizeof size)
		return UNIT_INCOMPLETE;
	return size && size < UNIT_SIZE_MAX ? (int64_t)(s.n - in.rest.n + size) : UNIT_INVALID;
}

/* The service is left out of "Raft.RequestVote", as it is for gRPC. */
static void take_rpc_header(struct reading *r, bool is_response, struct gob_reader *in)
{
	struct gob_side *side = gob_side_of(r);
	struct slice method = SLICE(""), error = SLICE("");
	for (uint64_t field = 0, delta; (delta = gob_uint(in));) {
		field += delta;
		if (field == RPC_FIELD_METHOD)
			method = gob_string(in);
		else if (field == RPC_FIELD_ERROR)
			error = gob_string(in);
		else
			gob_uint(in);
	}
	const char *dot = memrchr(method.s, '.', method.n), *outcome = error.n ? " error" : " reply";
	char name[CALL_NAME_SIZE] = "net/rpc";
	if (dot && payload_is_text(method))
		shorten_copy(name, sizeof name, payload_skip(method, (size_t)(dot + 1 - method.s)));
	snprintf(side->title, sizeof side->title, "%s%s", name, is_response ? outcome : "");
	side->is_rpc = true;
	decoded_set_part(r->out, side->title);
	if (error.n) {
		struct buf quoted = BUF_EMPTY;
		buf_json_string(&quoted, error);
		decoded_add(r->out, side->title, side->title, buf_as_slice(&quoted));
		side->title[0] = '\0';
		buf_done(&quoted);
	}
}

static void take_gob_value(struct reading *r, struct slice message)
{
	struct gob_side *side = gob_side_of(r);
	struct buf fields = BUF_EMPTY;
	buf_slice(&side->begun, message);
	struct gob_reader in = { .rest = side->begun.n ? buf_as_slice(&side->begun) : SLICE("") };
	int64_t id = gob_int(&in);
	struct slice type_name = gob_find_type(&side->types, id).name;
	if (!side->is_rpc)
		shorten_copy(side->title, sizeof side->title, type_name.n ? type_name : SLICE("gob"));
	gob_print(&fields, &side->types, id, &in);
	bool continues = in.continued_at && side->begun.n < UNIT_KEPT_MAX;
	side->begun.n = continues ? (size_t)(in.continued_at - side->begun.s) : 0;
	if (!continues && side->title[0])
		decoded_add(r->out, side->title, side->title, buf_as_slice(&fields));
	if (!continues)
		side->title[0] = '\0';
	buf_done(&fields);
}

static void gob_stream_take(struct reading *r, struct unit u)
{
	struct gob_types *types = &gob_side_of(r)->types;
	struct gob_reader in = { .rest = u.start };
	gob_uint(&in); /* the size */
	struct slice message = in.rest;
	int64_t id = gob_int(&in);
	struct gob_type t = gob_find_type(types, id);
	if (id < 0 && id > INT64_MIN)
		gob_define(types, -id, in.rest);
	else if (is_rpc_header(t) && !gob_side_of(r)->begun.n)
		take_rpc_header(r, slice_is(t.name, "Response"), &in);
	else
		take_gob_value(r, message);
}

static void gob_stream_print_unfinished(struct buf *b, const struct reading *r, struct slice held)
{
	const struct gob_side *side = gob_side_of(r);
	struct gob_reader in = { .rest = held };
	gob_uint(&in); /* the size */
	if (side->title[0] || side->is_rpc)
		buf_str(b, side->title);
	else
		buf_slice(b, gob_find_type(&side->types, gob_int(&in)).name);
}

static void gob_stream_lose(struct reading *r)
{
	gob_side_of(r)->title[0] = '\0';
	buf_done(&gob_side_of(r)->begun);
}

static void gob_stream_done(void *state)
{
	struct gob_side *side = state;
	for (int i = 0; i < 2; i++) {
		buf_done(&side[i].types.definitions);
		buf_done(&side[i].begun);
	}
}

const struct framing framing_gob = {
	.state_size = 2 * sizeof(struct gob_side),
	.recognizes = gob_stream_recognizes,
	.measure = gob_stream_measure,
	.take = gob_stream_take,
	.print_unfinished = gob_stream_print_unfinished,
	.lose = gob_stream_lose,
	.done = gob_stream_done,
};
