/* framing.h - what a protocol provides to conversation.c, which splits each stream into units: a head, a frame, a
 * chunk. Only the first UNIT_KEPT_MAX bytes of a unit are buffered, and a framing's own state is bounded too.
 * To add a protocol, add a row to `framings` in conversation.c, and a sample to tests/fuzz/corpus/packets. */
#ifndef DLAB_FRAMING_H
#define DLAB_FRAMING_H

#include "trace/payload_text.h"
#include "credentials.h"

/* --- conversation.c: reads the two byte streams of a TCP connection as calls and replies. Pure.
 *
 * The first bytes that a framing (framing.h) recognizes decide the connection's protocol. A message is reported with
 * the packet that completes it, since that is when its receiver can act on it. Anything less is marked, as in
 * "part: PUT /x", or "incomplete: PUT /x" once the connection has ended.
 *
 * A capture may lack bytes. If they lie inside a unit of known size, only the end of a body is lost. Otherwise that
 * direction is not decoded until a packet begins with a recognizable unit, and names that depend on the missing bytes
 * are left out. */

enum { DECODED_NAME_SIZE = 96, DECODED_TEXT_SIZE = 512 };

/* What one packet says. Start with all zero. */
struct decoded {
	int messages;                 /* that end in it */
	bool is_framed;               /* its bytes fit the connection's framing */
	bool breaks_off;              /* it ends its connection in the middle of a message */
	char name[DECODED_NAME_SIZE]; /* of the first message: "RequestVote" */
	char text[DECODED_TEXT_SIZE]; /* "RequestVote term=2"; without a message, what the packet is a part of, if known */
};

struct conversation_side {
	bool is_synchronized; /* the boundaries of its units are known */
	bool is_past_opening; /* otherwise `held` has every byte that this side has sent */
	struct buf held;      /* the start of an incomplete unit */
	size_t size, lacking; /* of that unit; 0: not known yet */
	size_t kept_max;      /* of its bytes */
	bool has_hole;        /* later bytes cannot be appended to `held` */
	bool is_closed;
};

/* All zero: a new connection. */
struct conversation {
	const struct framing *framing; /* static; NULL: unknown */
	void *state;                   /* owned; the framing's */
	struct conversation_side side[2];
	bool expects_length_prefix;    /* so a first packet of a few binary bytes is not a message */
};

/* Takes the next bytes from side 0 or 1. They are followed by `missing` bytes that were not captured. */
void conversation_read(struct conversation *, int side, struct slice bytes, size_t missing, struct decoded *);
/* That side has sent its last byte. */
void conversation_close(struct conversation *, int side, struct decoded *);
/* That side has reset the connection, which ends both directions. */
void conversation_reset(struct conversation *, int side, struct decoded *);
void conversation_done(struct conversation *);

/* --- the framings --- */
enum { UNIT_KEPT_MAX = 17 << 10 /* holds an HTTP/2 frame of the default size */, UNIT_SIZE_MAX = 1 << 30 };
enum { ASSEMBLY_KEPT_MAX = 2048, OPEN_CALLS = 32, CALL_NAME_SIZE = 64 };
enum { UNIT_INCOMPLETE = 0, UNIT_INVALID = -1 };

struct unit {
	struct slice start; /* borrowed; as much of it as is known */
	size_t size;
};

/* A message that spans units: its first ASSEMBLY_KEPT_MAX bytes, and its size so far. All zero: empty. */
struct assembly {
	struct buf start;
	size_t size;
};

void assembly_add(struct assembly *, struct unit);
/* Borrowed until the next change. */
struct unit assembly_unit(const struct assembly *);
void assembly_clear(struct assembly *);

/* What each function of a framing gets. */
struct reading {
	void *state;         /* state_size bytes, zero at first; NULL while `recognizes` is tried on a new connection */
	int side;
	struct decoded *out;
	bool is_truncated;   /* `measure` will not get more bytes of this unit */
	size_t missing;      /* bytes that follow in this packet, but were not captured */
	size_t kept_max;     /* set by `measure`, for a unit that needs more than UNIT_KEPT_MAX */
	bool ends_protocol;  /* set by `take`: another protocol follows in both directions */
	const struct framing *successor; /* likewise: that protocol, if it is known */
	bool ends_mid_unit;  /* set by `take`: the next bytes do not begin a unit */
};

struct framing {
	size_t state_size;
	/* Whether a message begins here. It must be strict, because the bytes may come from any point of any stream. */
	bool (*recognizes)(const struct reading *, struct slice);
	/* The size of the unit that begins here, which may exceed these bytes; or UNIT_INCOMPLETE or UNIT_INVALID. */
	int64_t (*measure)(struct reading *, struct slice);
	void (*take)(struct reading *, struct unit);
	/* The rest may be NULL. */
	/* Prints the label of a message that this side has begun but not ended. `held` is the start of its next unit. */
	void (*print_unfinished)(struct buf *, const struct reading *, struct slice held);
	void (*end_packet)(struct reading *);
	void (*lose)(struct reading *);  /* an unknown number of this side's units is missing */
	void (*close)(struct reading *); /* this side's stream has ended */
	void (*done)(void *state);
};

extern const struct framing framing_http1, framing_http2, framing_gob, framing_json, framing_length_json;
extern const struct framing framing_websocket, framing_postgres, framing_nats;

/* Reports a message as its title, followed by its fields. Either may be empty. These functions hide credentials. */
void decoded_add(struct decoded *, const char *name, const char *title, struct slice fields);
/* Reports the beginning of a message whose end may never be seen. */
void decoded_add_part(struct decoded *, struct slice label);
/* Says what the packet is, or which message it is a part of, in case no message ends in it. */
void decoded_set_context(struct decoded *, const char *text);
void decoded_set_part(struct decoded *, const char *label);

static inline bool payload_begins(struct slice s, const char *prefix)
{
	return s.n >= strlen(prefix) && memcmp(s.s, prefix, strlen(prefix)) == 0;
}

/* All of it, if `end` is absent. */
static inline struct slice text_before(struct slice s, char end)
{
	const char *at = memchr(s.s, end, s.n);
	return (struct slice){ s.s, at ? (size_t)(at - s.s) : s.n };
}

/* Removes the text up to and including `end`, and returns it without that. */
static inline struct slice text_take(struct slice *s, char end)
{
	struct slice taken = s->n ? text_before(*s, end) : SLICE("");
	*s = payload_skip(*s, taken.n + 1);
	return taken;
}

/* Empty if `mark` is absent. */
static inline struct slice text_after(struct slice s, const char *mark)
{
	const char *at = memmem(s.s, s.n, mark, strlen(mark));
	return at ? payload_skip(s, (size_t)(at - s.s) + strlen(mark)) : SLICE("");
}

static inline uint64_t big_endian_at(const char *bytes, size_t n)
{
	uint64_t value = 0;
	for (size_t i = 0; i < n; i++)
		value = value << 8 | (uint8_t)bytes[i];
	return value;
}

static inline uint64_t little_endian_at(const char *bytes, size_t n)
{
	uint64_t value = 0;
	while (n > 0)
		value = value << 8 | (uint8_t)bytes[--n];
	return value;
}

/* --- body_fields.c: prints the start of a message's body on one line, as `term=2 leader="n1"`. A body may be truncated
 * anywhere, so a parser for whole documents cannot do this. The output stops soon after DECODED_TEXT_SIZE bytes --- */

/* A JSON object as its fields, other text as it is, and binary data as its size. */
void body_print(struct buf *, struct unit);
void body_print_size(struct buf *, size_t bytes);
/* A string inside a binary message: in quotes, or else as its size. */
void body_print_string(struct buf *, struct unit);
/* As numbered fields, since only the .proto file has their names. */
void body_print_protobuf(struct buf *, struct unit);
/* Leaves out the member whose value is `omitted`, a result of body_json_member; or none. */
void body_print_json(struct buf *, struct slice object, struct slice omitted);

bool body_is_json_object(struct slice);
/* The size of the JSON value that begins here; 0 if its end is missing. It matches only brackets and quotes. */
size_t body_json_extent(struct slice);
/* The same for a value that comes in pieces. All zero: at its beginning. */
struct json_scan {
	size_t depth;
	bool in_string, is_escaped;
};
size_t body_json_scan(struct json_scan *, struct slice piece);
/* A top-level value as it was written, ignoring the key's case. SLICE_NONE if it is absent or truncated. */
struct slice body_json_member(struct slice object, const char *key);

#define BODY_SPACES " \t\r\n"

/* --- http_message.c: the label of a request or response in HTTP/1 or HTTP/2, whose body may come in pieces.
 *
 * A title is "PUT /x" or "200 OK for /x". A successful response puts its text first, as in `term=2 (200 OK for /vote)`,
 * because a narrow view has room for little else.
 *
 * A message is reported when its body ends. A stream may never end, though, so a body that outlasts its packet is also
 * shown on the way: its beginning as a part, and each later piece as a chunk. */

/* All zero: empty. */
struct http_body {
	struct assembly bytes;
	bool is_deferred; /* it is unlikely to be a stream, so its first packet is not shown */
	bool has_grown;   /* in this packet */
	bool is_shown;
	struct credential_scan credentials;
};

void http_body_add(struct http_body *, struct unit piece, struct decoded *);
void http_body_end_packet(struct http_body *, const char *title, struct decoded *);
/* The capture has missed its continuation. This and the next function clear the body. */
void http_body_lose(struct http_body *, const char *title, struct decoded *);
void http_body_report(struct http_body *, const char *name, const char *title, struct decoded *);
void http_body_clear(struct http_body *);

void http_print_label(struct buf *, const char *title, struct unit body);
/* The method that an XML-RPC call names; or empty. */
struct slice http_xml_rpc_method(struct slice body);

/* --- json_message.c: names a JSON object after a member such as "type", or after the JSON-RPC call that it
 * answers --- */

/* JSON-RPC's replies have only the id of their call. All zero: none is open. */
struct json_calls {
	struct json_call {
		uint64_t id_hash;
		char method[CALL_NAME_SIZE];
	} call[OPEN_CALLS];
};

/* The object may be truncated. */
void json_message_report(struct reading *, struct json_calls *, struct slice object);
/* The label of one that is not complete yet. */
void json_message_print(struct buf *, struct slice object);

/* --- hpack.c: decompresses the headers of one direction of an HTTP/2 connection (RFC 7541) with libnghttp2, which is
 * loaded on first use. Without the library, no header is known --- */

/* All zero: nothing was read yet. */
struct hpack {
	struct nghttp2_hd_inflater *inflater; /* owned */
};

typedef void hpack_visit(void *ctx, struct slice name, struct slice value);

/* Takes a fragment of a header block. */
void hpack_read(struct hpack *, struct slice fragment, bool is_last, hpack_visit *, void *ctx);
/* Call it also when a block was missed. References to headers from before that then yield an empty value. */
void hpack_forget(struct hpack *);

/* --- gob.c: reads Go's gob encoding, as the documentation of encoding/gob specifies it. A stream defines each type
 * once, with the names of its fields, and later values refer to the type by number.
 *
 * A reader that meets a malformed or truncated value sets `failed`, and returns zeros from then on. */

enum { GOB_TYPES_MAX = 64, GOB_FIRST_USER_TYPE = 64 };

struct gob_reader {
	struct slice rest;
	bool failed;
	const char *continued_at; /* it stopped here, at a type definition inside a value; a later message has the rest */
};

/* The types of one stream, as they were encoded. All zero: none. */
struct gob_types {
	struct { int64_t id; size_t at; } type[GOB_TYPES_MAX];
	int n;
	struct buf definitions;
};

/* In the order of the fields of Go's wireType. The later ones are types that encode themselves. */
enum gob_kind { GOB_UNKNOWN, GOB_ARRAY, GOB_SLICE, GOB_STRUCT, GOB_MAP, GOB_LAST_KIND = 7 };

struct gob_type {
	enum gob_kind kind;
	int64_t id, key, element;
	struct slice name;        /* borrowed from the types, as `fields` is */
	uint64_t field_count;
	struct gob_reader fields; /* for gob_next_field */
};

uint64_t gob_uint(struct gob_reader *);
int64_t gob_int(struct gob_reader *);
struct slice gob_string(struct gob_reader *);

struct gob_type gob_parse_type(struct slice definition);
/* Returns the field's name. */
struct slice gob_next_field(struct gob_type *, int64_t *type_id);
/* A type that does not fit in the table stays unknown. */
void gob_define(struct gob_types *, int64_t id, struct slice definition);
struct gob_type gob_find_type(const struct gob_types *, int64_t id);
/* Prints a message's value, such as `Term=2 Granted=false`, and learns the types that are defined inside it. */
void gob_print(struct buf *, struct gob_types *, int64_t type_id, struct gob_reader *);

/* --- inflater.c: decompresses the start of each message of a DEFLATE stream (RFC 1951) with zlib, which is loaded on
 * first use. Without the library, every call fails --- */

/* All zero: nothing was read yet. */
struct inflater {
	struct z_stream_s *stream; /* owned */
};

/* Adds the output to the message. False if the bytes are malformed, expand too much, or refer to forgotten ones. */
bool inflater_read(struct inflater *, struct slice compressed, struct assembly *message);
/* Call it also when bytes were missed. */
void inflater_forget(struct inflater *);

#endif
