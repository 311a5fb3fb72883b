/* inflater.h - decompresses the start of each message of a DEFLATE stream (RFC 1951) with zlib, which is loaded on
 * first use. Without the library, every call fails. */
#ifndef DLAB_INFLATER_H
#define DLAB_INFLATER_H

#include "framing.h"

/* All zero: nothing was read yet. */
struct inflater {
	struct z_stream_s *stream; /* owned */
};

/* Adds the output to the message. False if the bytes are malformed, expand too much, or refer to forgotten ones. */
bool inflater_read(struct inflater *, struct slice compressed, struct assembly *message);
/* Call it also when bytes were missed. */
void inflater_forget(struct inflater *);

#endif
