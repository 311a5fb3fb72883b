/* hpack.h - decompresses the headers of one direction of an HTTP/2 connection (RFC 7541) with libnghttp2, which is
 * loaded on first use. Without the library, no header is known. */
#ifndef DLAB_HPACK_H
#define DLAB_HPACK_H

#include "base.h"

/* All zero: nothing was read yet. */
struct hpack {
	struct nghttp2_hd_inflater *inflater; /* owned */
};

typedef void hpack_visit(void *ctx, struct slice name, struct slice value);

/* Takes a fragment of a header block. */
void hpack_read(struct hpack *, struct slice fragment, bool is_last, hpack_visit *, void *ctx);
/* Call it also when a block was missed. References to headers from before that then yield an empty value. */
void hpack_forget(struct hpack *);

#endif
