#include "base.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <time.h>

#include "out_of_memory.h"
#include "utf8.h"

static size_t digits_at(struct slice a, size_t at)
{
	size_t end = at;
	while (end < a.n && a.s[end] >= '0' && a.s[end] <= '9')
		end++;
	return end - at;
}

/* Reads "e-3" or nothing, up to the end. A huge exponent is capped. */
static bool read_exponent(struct slice a, size_t at, int64_t *exponent)
{
	*exponent = 0;
	if (at == a.n)
		return true;
	if ((a.s[at++] | 0x20) != 'e')
		return false;
	bool minus = at < a.n && a.s[at] == '-';
	at += minus || (at < a.n && a.s[at] == '+');
	if (at == a.n || at + digits_at(a, at) != a.n)
		return false;
	for (; at < a.n && *exponent < INT32_MAX; at++)
		*exponent = *exponent * 10 + (a.s[at] - '0');
	*exponent = minus ? -*exponent : *exponent;
	return true;
}

/* Nearly every number has this form, and cannot overflow. */
static bool read_short_digits(struct slice a, int64_t *out)
{
	enum { SAFE_DIGITS = 18 };
	int64_t v = 0;
	if (!a.n || a.n > SAFE_DIGITS)
		return false;
	for (size_t i = 0; i < a.n; i++) {
		if (a.s[i] < '0' || a.s[i] > '9')
			return false;
		v = v * 10 + (a.s[i] - '0');
	}
	*out = v;
	return true;
}

/* Digit by digit, so nothing is rounded. The sum is negative, because INT64_MIN has no positive counterpart. */
bool slice_int(struct slice a, int64_t *out)
{
	bool minus = a.n > 0 && a.s[0] == '-';
	if (read_short_digits(a, out))
		return true;
	size_t whole = digits_at(a, minus), point = minus + whole;
	size_t fraction = point < a.n && a.s[point] == '.' ? digits_at(a, point + 1) : 0;
	size_t end = point + (fraction ? fraction + 1 : 0);
	int64_t places, v = 0;
	if (!whole || !read_exponent(a, end, &places))
		return false;
	places += (int64_t)whole;
	for (size_t i = minus; i < end || (places > 0 && v); i++) {
		if (i == point && fraction)
			continue;
		int digit = i < end ? a.s[i] - '0' : 0;
		if (places-- > 0 ? __builtin_mul_overflow(v, 10, &v) || __builtin_sub_overflow(v, digit, &v) : digit != 0)
			return false;
	}
	if (!minus && v == INT64_MIN)
		return false;
	*out = minus ? v : -v;
	return true;
}

int err_set(struct err *e, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(e->text, sizeof e->text, fmt, ap);
	va_end(ap);
	return -1;
}

int err_errno(struct err *e, const char *fmt, ...)
{
	int saved = errno;
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(e->text, sizeof e->text, fmt, ap);
	va_end(ap);
	size_t n = strlen(e->text);
	snprintf(e->text + n, sizeof e->text - n, ": %s", strerror(saved));
	return -1;
}

int err_wrap(struct err *e, const char *fmt, ...)
{
	char inner[sizeof e->text];
	memcpy(inner, e->text, sizeof inner);
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(e->text, sizeof e->text, fmt, ap);
	va_end(ap);
	size_t n = strlen(e->text);
	snprintf(e->text + n, sizeof e->text - n, ": %.*s", (int)(sizeof inner / 2), inner);
	return -1;
}

static uint64_t splitmix(uint64_t *x)
{
	uint64_t z = (*x += UINT64_C(0x9e3779b97f4a7c15));
	z = (z ^ (z >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
	z = (z ^ (z >> 27)) * UINT64_C(0x94d049bb133111eb);
	return z ^ (z >> 31);
}

void rng_seed(struct rng *r, uint64_t seed)
{
	for (size_t i = 0; i < ARRAY_LEN(r->s); i++)
		r->s[i] = splitmix(&seed);
}

uint64_t rng_derive(uint64_t seed, uint64_t purpose)
{
	uint64_t x = seed ^ (purpose * UINT64_C(0xd6e8feb86659fd93));
	splitmix(&x);
	return splitmix(&x);
}

static uint64_t rotl(uint64_t x, int k)
{
	return (x << k) | (x >> (64 - k));
}

uint64_t rng_next(struct rng *r)
{
	uint64_t *s = r->s;
	uint64_t result = rotl(s[1] * 5, 7) * 9;
	uint64_t t = s[1] << 17;
	s[2] ^= s[0];
	s[3] ^= s[1];
	s[1] ^= s[2];
	s[0] ^= s[3];
	s[2] ^= t;
	s[3] = rotl(s[3], 45);
	return result;
}

uint64_t rng_below(struct rng *r, uint64_t n)
{
	assert(n > 0);
	uint64_t x;
	do
		x = rng_next(r);
	while (x > UINT64_MAX - n && x >= UINT64_MAX - UINT64_MAX % n); /* the first test saves a division */
	return x % n;
}

int64_t rng_between(struct rng *r, int64_t lo, int64_t hi)
{
	assert(lo <= hi);
	return lo + (int64_t)rng_below(r, (uint64_t)(hi - lo) + 1);
}

double rng_unit(struct rng *r)
{
	return (double)(rng_next(r) >> 11) * 0x1.0p-53;
}

bool rng_chance(struct rng *r, uint32_t p_million)
{
	return p_million > 0 && rng_below(r, 1000000) < p_million;
}

_Noreturn void out_of_memory(void)
{
	struct rlimit limit;
	if (getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY)
		fprintf(stderr, "dlab: out of memory: the address space is limited to %llu MiB (see ulimit -v)\n",
			(unsigned long long)limit.rlim_cur >> 20);
	else
		fputs("dlab: out of memory\n", stderr);
	_Exit(OUT_OF_MEMORY_STATUS);
}

void *xmalloc(size_t n)
{
	void *p = malloc(n ? n : 1);
	if (!p)
		out_of_memory();
	return p;
}

void *xcalloc(size_t count, size_t size)
{
	void *p = calloc(count ? count : 1, size ? size : 1);
	if (!p)
		out_of_memory();
	return p;
}

void *xrealloc(void *old, size_t n)
{
	void *p = realloc(old, n ? n : 1);
	if (!p)
		out_of_memory();
	return p;
}

char *xstrdup(const char *s)
{
	size_t n = strlen(s) + 1;
	return memcpy(xmalloc(n), s, n);
}

char *xasprintf(const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	char *s = NULL;
	int n = vasprintf(&s, fmt, ap);
	va_end(ap);
	if (n < 0)
		out_of_memory();
	return s;
}

void buf_room(struct buf *b, size_t more)
{
	if (more > PTRDIFF_MAX / 2)
		out_of_memory();
	size_t need = b->n + more + 1;
	if (need <= b->cap)
		return;
	size_t cap = b->cap ? b->cap : 64;
	while (cap < need)
		cap *= 2;
	b->s = xrealloc(b->s, cap);
	b->cap = cap;
}

void buf_add(struct buf *b, const void *p, size_t n)
{
	if (n == 0)
		return;
	buf_room(b, n);
	memcpy(b->s + b->n, p, n);
	b->n += n;
	b->s[b->n] = '\0';
}

void buf_str(struct buf *b, const char *s)
{
	buf_add(b, s, strlen(s));
}

void buf_slice(struct buf *b, struct slice s)
{
	buf_add(b, s.s, s.n);
}

void buf_char(struct buf *b, char c)
{
	if (b->n + 1 >= b->cap)
		buf_room(b, 1);
	b->s[b->n++] = c;
	b->s[b->n] = '\0';
}

void buf_int(struct buf *b, int64_t v)
{
	char digits[24];
	size_t at = sizeof digits;
	uint64_t u = v < 0 ? 0 - (uint64_t)v : (uint64_t)v;
	do
		digits[--at] = (char)('0' + u % 10);
	while (u /= 10);
	if (v < 0)
		digits[--at] = '-';
	buf_add(b, digits + at, sizeof digits - at);
}

void buf_vprintf(struct buf *b, const char *fmt, va_list ap)
{
	va_list again;
	va_copy(again, ap);
	char usual[256];
	int n = vsnprintf(usual, sizeof usual, fmt, ap);
	assert(n >= 0);
	buf_room(b, (size_t)n);
	if ((size_t)n < sizeof usual)
		memcpy(b->s + b->n, usual, (size_t)n + 1);
	else
		vsnprintf(b->s + b->n, (size_t)n + 1, fmt, again);
	va_end(again);
	b->n += (size_t)n;
}

void buf_printf(struct buf *b, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	buf_vprintf(b, fmt, ap);
	va_end(ap);
}

bool slice_utf8(struct slice s)
{
	size_t i = 0, len = 1;
	while (i < s.n && len > 0) {
		for (uint64_t w; s.n - i >= sizeof w; i += sizeof w) { /* ASCII, which most texts are, eight bytes at once */
			memcpy(&w, s.s + i, sizeof w);
			if (w & UINT64_C(0x8080808080808080))
				break;
		}
		if (i == s.n)
			break;
		len = utf8_len((const unsigned char *)s.s + i, s.n - i);
		i += len;
	}
	return len > 0;
}

/* The number of ASCII characters at s that need no escape in JSON. */
static size_t plain_len(const char *s, size_t n)
{
	size_t i = 0;
	while (i < n && s[i] >= ' ' && s[i] <= '~' && s[i] != '"' && s[i] != '\\')
		i++;
	return i;
}

void buf_json_string(struct buf *b, struct slice s)
{
	buf_char(b, '"');
	for (size_t i = 0; i < s.n;) {
		unsigned char c = (unsigned char)s.s[i];
		size_t len = plain_len(s.s + i, s.n - i);
		if (len == 0)
			len = utf8_len((const unsigned char *)s.s + i, s.n - i);
		if (len == 0) {
			buf_str(b, "\xef\xbf\xbd");
			i++;
		} else if (c == '"' || c == '\\') {
			buf_char(b, '\\');
			buf_char(b, (char)c);
			i++;
		} else if (c < 0x20 || c == 0x7f) {
			buf_printf(b, "\\u%04x", c);
			i++;
		} else {
			buf_add(b, s.s + i, len);
			i += len;
		}
	}
	buf_char(b, '"');
}

const char *buf_cstr(struct buf *b)
{
	buf_room(b, 0);
	b->s[b->n] = '\0';
	return b->s;
}

void buf_done(struct buf *b)
{
	free(b->s);
	*b = BUF_EMPTY;
}

int64_t clock_ns(void)
{
	struct timespec ts;
	clock_gettime(CLOCK_MONOTONIC, &ts);
	return (int64_t)ts.tv_sec * NS_PER_S + ts.tv_nsec;
}

void boot_id(char out[BOOT_ID_MAX])
{
	FILE *f = fopen("/proc/sys/kernel/random/boot_id", "re");
	out[0] = '\0';
	if (f && !fgets(out, BOOT_ID_MAX, f))
		out[0] = '\0';
	if (f)
		fclose(f);
	out[strcspn(out, "\n")] = '\0';
}

uint64_t hash_bytes(uint64_t h, const void *data, size_t n)
{
	const unsigned char *p = data;
	const uint64_t k = UINT64_C(0x9fb21c651e98df25);
	h ^= n * k;
	for (; n >= 8; n -= 8, p += 8) {
		uint64_t w;
		memcpy(&w, p, 8);
		h = (h ^ w) * k;
		h ^= h >> 29;
	}
	if (n > 0) {
		uint64_t w = 0;
		memcpy(&w, p, n);
		h = (h ^ w) * k;
		h ^= h >> 29;
	}
	h *= UINT64_C(0xc2b2ae3d27d4eb4f);
	return h ^ (h >> 32);
}
