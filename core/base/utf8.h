/* utf8.h - one character in UTF-8 (RFC 3629). The functions are inline because the protocol's reader uses them. */
#ifndef DLAB_UTF8_H
#define DLAB_UTF8_H

#include "base.h"

enum { UTF8_MAX = 4 };

/* The length of the character that begins the n > 0 bytes, or 0 if it is malformed, overlong or a surrogate. */
static inline size_t utf8_len(const unsigned char *s, size_t n)
{
	if (s[0] < 0x80)
		return 1;
	size_t len = s[0] >= 0xf0 ? 4 : s[0] >= 0xe0 ? 3 : 2;
	if (s[0] < 0xc2 || s[0] > 0xf4 || len > n)
		return 0;
	for (size_t i = 1; i < len; i++)
		if ((s[i] & 0xc0) != 0x80)
			return 0;
	if ((s[0] == 0xe0 && s[1] < 0xa0) || (s[0] == 0xed && s[1] > 0x9f) ||
	    (s[0] == 0xf0 && s[1] < 0x90) || (s[0] == 0xf4 && s[1] > 0x8f))
		return 0;
	return len;
}

/* Encodes a code point, and returns the number of bytes. */
static inline size_t utf8_put(uint32_t code, unsigned char out[UTF8_MAX])
{
	static const unsigned char lead[] = { 0, 0, 0xc0, 0xe0, 0xf0 };
	size_t n = code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
	for (size_t i = n - 1; i > 0; i--, code >>= 6)
		out[i] = (unsigned char)(0x80 | (code & 0x3f));
	out[0] = (unsigned char)(lead[n] | code);
	return n;
}

static inline void buf_code_point(struct buf *b, uint32_t code)
{
	unsigned char bytes[UTF8_MAX];
	if (code < 0x80)
		buf_char(b, (char)code);
	else
		buf_add(b, bytes, utf8_put(code, bytes));
}

#endif
