/* framing.h - what a protocol provides to conversation.c, which splits each stream into units: a head, a frame, a
 * chunk. Only the first UNIT_KEPT_MAX bytes of a unit are buffered, and a framing's own state is bounded too.
 * To add a protocol, add a row to `framings` in conversation.c, and a sample to tests/fuzz/corpus/packets. */
#ifndef DLAB_FRAMING_H
#define DLAB_FRAMING_H

#include "conversation.h"
#include "payload_text.h"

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
extern const struct framing framing_websocket;

/* Reports a message as its title, followed by its fields. Either may be empty. */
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

#endif
