#include "framing.h"

#include <nghttp2/nghttp2.h>
#include <stdio.h>

#include "base/install_advice.h"
#include "net/shared_library.h"

#define NGHTTP2_FUNCTIONS(X) \
	X(nghttp2_hd_inflate_new) X(nghttp2_hd_inflate_del) X(nghttp2_hd_inflate_change_table_size) \
	X(nghttp2_hd_inflate_hd2) X(nghttp2_hd_inflate_end_headers)

enum { HPACK_TABLE_MAX = 256 << 10, HPACK_PLACEHOLDERS = 4096 / 33 /* fill a table of the default size */ };

static struct {
	NGHTTP2_FUNCTIONS(LIBRARY_MEMBER)
} nghttp2;

static bool load_nghttp2(void)
{
	static const char *const names[] = { NGHTTP2_FUNCTIONS(LIBRARY_NAME) NULL };
	static bool was_tried, is_loaded;
	if (!was_tried && !(is_loaded = shared_library_load("libnghttp2.so.14", names, &nghttp2)))
		fprintf(stderr, "dlab: naming gRPC calls needs libnghttp2 (%s)\n", advice_for_packages("libnghttp2-14"));
	was_tried = true;
	return is_loaded;
}

static bool inflate_fragment(struct hpack *h, struct slice in, bool is_last, hpack_visit *visit, void *ctx)
{
	for (int flags = NGHTTP2_HD_INFLATE_EMIT; flags & NGHTTP2_HD_INFLATE_EMIT;) {
		nghttp2_nv nv;
		flags = 0;
		ssize_t n = nghttp2.nghttp2_hd_inflate_hd2(h->inflater, &nv, &flags, (const uint8_t *)in.s, in.n, is_last);
		if (n < 0)
			return false;
		in = payload_skip(in, (size_t)n);
		if (visit && (flags & NGHTTP2_HD_INFLATE_EMIT))
			visit(ctx, (struct slice){ (char *)nv.name, nv.namelen }, (struct slice){ (char *)nv.value, nv.valuelen });
		if (flags & NGHTTP2_HD_INFLATE_FINAL)
			return nghttp2.nghttp2_hd_inflate_end_headers(h->inflater) == 0;
	}
	return true;
}

/* An index counts back from the newest entry of the table. So if placeholders stand for the entries that were missed,
 * every later entry still has its true index. */
static bool open_inflater(struct hpack *h)
{
	if (!load_nghttp2() || nghttp2.nghttp2_hd_inflate_new(&h->inflater) != 0)
		return false;
	nghttp2.nghttp2_hd_inflate_change_table_size(h->inflater, HPACK_TABLE_MAX);
	for (int i = 0; i < HPACK_PLACEHOLDERS; i++)
		inflate_fragment(h, SLICE("\x40\x01?\x00"), true, NULL, NULL);
	return true;
}

void hpack_read(struct hpack *h, struct slice fragment, bool is_last, hpack_visit *visit, void *ctx)
{
	if ((h->inflater || open_inflater(h)) && !inflate_fragment(h, fragment, is_last, visit, ctx))
		hpack_forget(h);
}

void hpack_forget(struct hpack *h)
{
	if (h->inflater)
		nghttp2.nghttp2_hd_inflate_del(h->inflater);
	h->inflater = NULL;
}
