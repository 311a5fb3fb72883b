#include "framing.h"

#if __has_include(<zlib.h>)

#include <stdlib.h>
#define ZLIB_CONST
#include <zlib.h>

#include "net/shared_library.h"

#define ZLIB_FUNCTIONS(X) X(inflateInit2_) X(inflate) X(inflateEnd)

enum { OUTPUT_MAX = 64 << 20 /* of one call */ };

static struct {
	ZLIB_FUNCTIONS(LIBRARY_MEMBER)
} zlib;

static bool load_zlib(void)
{
	static const char *const names[] = { ZLIB_FUNCTIONS(LIBRARY_NAME) NULL };
	static bool was_tried, is_loaded;
	if (!was_tried)
		is_loaded = shared_library_load("libz.so.1", names, &zlib);
	was_tried = true;
	return is_loaded;
}

static bool open_stream(struct inflater *in)
{
	z_stream *z = xcalloc(1, sizeof *z);
	if (load_zlib() && zlib.inflateInit2_(z, -MAX_WBITS, ZLIB_VERSION, (int)sizeof *z) == Z_OK)
		in->stream = z;
	else
		free(z);
	return in->stream;
}

bool inflater_read(struct inflater *in, struct slice compressed, struct assembly *message)
{
	if (!in->stream && !open_stream(in))
		return false;
	char piece[ASSEMBLY_KEPT_MAX];
	z_stream *z = in->stream;
	int status = Z_OK;
	z->next_in = (const Bytef *)compressed.s;
	z->avail_in = (uInt)compressed.n;
	z->avail_out = 0;
	for (size_t total = 0; status == Z_OK && z->avail_out == 0 && total < OUTPUT_MAX; total += sizeof piece) {
		z->next_out = (Bytef *)piece;
		z->avail_out = sizeof piece;
		status = zlib.inflate(z, Z_SYNC_FLUSH);
		size_t n = sizeof piece - z->avail_out;
		assembly_add(message, (struct unit){ { piece, n }, n });
	}
	bool continues = (status == Z_OK || status == Z_BUF_ERROR) && z->avail_out > 0;
	if (!continues)
		inflater_forget(in);
	return continues || status == Z_STREAM_END;
}

void inflater_forget(struct inflater *in)
{
	if (in->stream)
		zlib.inflateEnd(in->stream);
	free(in->stream);
	in->stream = NULL;
}

#else

bool inflater_read(struct inflater *, struct slice, struct assembly *)
{
	return false;
}

void inflater_forget(struct inflater *)
{
}

#endif
