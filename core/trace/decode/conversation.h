/* conversation.h - reads the two byte streams of a TCP connection as calls and replies. Pure.
 *
 * The first bytes that a framing (framing.h) recognizes decide the connection's protocol. A message is reported with
 * the packet that completes it, since that is when its receiver can act on it. Anything less is marked, as in
 * "part: PUT /x", or "incomplete: PUT /x" once the connection has ended.
 *
 * A capture may lack bytes. If they lie inside a unit of known size, only the end of a body is lost. Otherwise that
 * direction is not decoded until a packet begins with a recognizable unit, and names that depend on the missing bytes
 * are left out. */
#ifndef DLAB_CONVERSATION_H
#define DLAB_CONVERSATION_H

#include "base.h"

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

#endif
