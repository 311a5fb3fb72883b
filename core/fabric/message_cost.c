#include "fabric_sim.h"

#include <stdlib.h>

enum { UNICODE_ESCAPE_BYTES = sizeof "\\u0000" - 1 };

/* Each half of a surrogate pair stands for two of the character's four bytes. */
static size_t unicode_escape_size(const char *escape)
{
	const char digits[] = { escape[2], escape[3], escape[4], escape[5], '\0' };
	unsigned long code = strtoul(digits, NULL, 16);
	if (code < 0x80)
		return 1;
	return code < 0x800 || (code >= 0xd800 && code < 0xe000) ? 2 : 3;
}

size_t message_size(struct slice body)
{
	size_t size = 0;
	bool is_in_string = false;
	for (size_t i = 0; i < body.n; i++) {
		char c = body.s[i];
		if (c == '\\' && i + UNICODE_ESCAPE_BYTES <= body.n && body.s[i + 1] == 'u') {
			size += unicode_escape_size(body.s + i);
			i += UNICODE_ESCAPE_BYTES - 1;
		} else if (c == '\\') {
			size++;
			i++;
		} else {
			is_in_string ^= c == '"';
			size += is_in_string || (unsigned char)c > ' ';
		}
	}
	return size;
}

int64_t message_cost_ns(int64_t cost_ns, struct slice body)
{
	return cost_ns + cost_ns * (int64_t)message_size(body) / SLOW_BYTES_PER_COST;
}
