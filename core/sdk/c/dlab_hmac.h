/* dlab_hmac.h - SHA-256 and HMAC for nodes in C, for the labs that need them. Other languages have both in their
 * standard libraries: hashlib and hmac in Python, crypto/sha256 and crypto/hmac in Go.
 *
 *	char hex[DLAB_HEX];
 *	dlab_sha256("message", hex);        64 hex digits and a NUL
 *	dlab_hmac("key", "message", hex);   the same, but only a holder of the key can compute them
 *
 * SHA-256 follows FIPS 180-4, and HMAC follows RFC 2104. This file needs only C11. */
#ifndef DLAB_HMAC_H
#define DLAB_HMAC_H

#include <stdint.h>
#include <string.h>

enum { DLAB_HEX = 65, DLAB_HASH_BLOCK = 64, DLAB_HASH_BYTES = 32 };

struct dlab_hash {
	uint32_t h[8];
	uint64_t n; /* bytes so far */
	unsigned char block[DLAB_HASH_BLOCK];
};

static inline uint32_t dlab_hash_turn(uint32_t x, int n)
{
	return x >> n | x << (32 - n);
}

static inline void dlab_hash_mix(struct dlab_hash *s)
{
	static const uint32_t k[64] = {
		0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
		0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
		0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
		0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
		0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
		0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
		0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
		0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
	};
	uint32_t w[64];
	for (int i = 0; i < 16; i++)
		w[i] = (uint32_t)s->block[4 * i] << 24 | (uint32_t)s->block[4 * i + 1] << 16 |
			(uint32_t)s->block[4 * i + 2] << 8 | s->block[4 * i + 3];
	for (int i = 16; i < 64; i++)
		w[i] = w[i - 16] + w[i - 7] +
			(dlab_hash_turn(w[i - 15], 7) ^ dlab_hash_turn(w[i - 15], 18) ^ w[i - 15] >> 3) +
			(dlab_hash_turn(w[i - 2], 17) ^ dlab_hash_turn(w[i - 2], 19) ^ w[i - 2] >> 10);
	uint32_t a = s->h[0], b = s->h[1], c = s->h[2], d = s->h[3], e = s->h[4], f = s->h[5], g = s->h[6], h = s->h[7];
	for (int i = 0; i < 64; i++) {
		uint32_t x = h + k[i] + w[i] + ((e & f) ^ (~e & g)) +
			(dlab_hash_turn(e, 6) ^ dlab_hash_turn(e, 11) ^ dlab_hash_turn(e, 25));
		uint32_t y = ((a & b) ^ (a & c) ^ (b & c)) + (dlab_hash_turn(a, 2) ^ dlab_hash_turn(a, 13) ^ dlab_hash_turn(a, 22));
		h = g, g = f, f = e, e = d + x, d = c, c = b, b = a, a = x + y;
	}
	const uint32_t v[8] = { a, b, c, d, e, f, g, h };
	for (int i = 0; i < 8; i++)
		s->h[i] += v[i];
}

static inline void dlab_hash_add(struct dlab_hash *s, const void *text, size_t n)
{
	for (const unsigned char *at = text; n > 0;) {
		size_t used = s->n % DLAB_HASH_BLOCK, part = n < DLAB_HASH_BLOCK - used ? n : DLAB_HASH_BLOCK - used;
		memcpy(s->block + used, at, part);
		s->n += part;
		at += part;
		n -= part;
		if (used + part == DLAB_HASH_BLOCK)
			dlab_hash_mix(s);
	}
}

static inline struct dlab_hash dlab_hash_begin(void)
{
	return (struct dlab_hash){ .h = { 0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab,
		0x5be0cd19 } };
}

static inline void dlab_hash_end(struct dlab_hash *s, unsigned char out[DLAB_HASH_BYTES])
{
	static const unsigned char pad[DLAB_HASH_BLOCK] = { 0x80 };
	unsigned char length[8];
	for (int i = 0; i < 8; i++)
		length[i] = (unsigned char)(s->n * 8 >> (56 - 8 * i));
	dlab_hash_add(s, pad, 1 + (DLAB_HASH_BLOCK + 55 - s->n % DLAB_HASH_BLOCK) % DLAB_HASH_BLOCK);
	dlab_hash_add(s, length, sizeof length);
	for (int i = 0; i < DLAB_HASH_BYTES; i++)
		out[i] = (unsigned char)(s->h[i / 4] >> (24 - 8 * (i % 4)));
}

static inline void dlab_hash_hex(const unsigned char bytes[DLAB_HASH_BYTES], char hex[DLAB_HEX])
{
	for (int i = 0; i < 2 * DLAB_HASH_BYTES; i++)
		hex[i] = "0123456789abcdef"[bytes[i / 2] >> (i % 2 ? 0 : 4) & 15];
	hex[2 * DLAB_HASH_BYTES] = '\0';
}

static inline void dlab_sha256(const char *text, char hex[DLAB_HEX])
{
	unsigned char bytes[DLAB_HASH_BYTES];
	struct dlab_hash s = dlab_hash_begin();
	dlab_hash_add(&s, text, strlen(text));
	dlab_hash_end(&s, bytes);
	dlab_hash_hex(bytes, hex);
}

static inline void dlab_hmac(const char *key, const char *text, char hex[DLAB_HEX])
{
	unsigned char block[DLAB_HASH_BLOCK] = { 0 }, bytes[DLAB_HASH_BYTES];
	struct dlab_hash s = dlab_hash_begin();
	if (strlen(key) > sizeof block) {
		dlab_hash_add(&s, key, strlen(key));
		dlab_hash_end(&s, block);
	} else {
		memcpy(block, key, strlen(key));
	}
	for (size_t i = 0; i < sizeof block; i++)
		block[i] ^= 0x36;
	s = dlab_hash_begin();
	dlab_hash_add(&s, block, sizeof block);
	dlab_hash_add(&s, text, strlen(text));
	dlab_hash_end(&s, bytes);
	for (size_t i = 0; i < sizeof block; i++)
		block[i] ^= 0x36 ^ 0x5c;
	s = dlab_hash_begin();
	dlab_hash_add(&s, block, sizeof block);
	dlab_hash_add(&s, bytes, sizeof bytes);
	dlab_hash_end(&s, bytes);
	dlab_hash_hex(bytes, hex);
}

#endif
