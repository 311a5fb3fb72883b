/* codec_checks.h - checks each reply of the lab `codec`.
 *
 * Bytes from a node are decoded and compared as records, so every valid encoding passes. */
#ifndef DLAB_CODEC_CHECKS_H
#define DLAB_CODEC_CHECKS_H

#include "codec_wire.h"
#include "lab.h"

/* What a request must return. It is the operation's `data`. */
struct expectation {
	const char *malformed;  /* why the request must get error 12; or NULL */
	struct account account; /* the record in the reply */
	int64_t number;         /* of a varint request */
	bool zigzag;            /* likewise */
	struct slice bytes;     /* the request's bytes, or the shortest encoding of its value */
	const char *hint;       /* for a wrong result of decoding */
};

/* A part's `each`. */
void codec_check_reply(struct play *, const struct op *);
/* The bytes in a reply's "hex", in the run's arena. */
struct slice codec_reply_bytes(struct play *, const struct op *);
/* Reports the mean size of a record in each format, and requires the shortest encodings. */
void codec_need_compact(struct play *);

#endif
