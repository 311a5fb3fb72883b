#include "arguments.h"

enum { DASH_BYTES = 3 }; /* each of them, in UTF-8 */

/* The code point of the dash that the string starts with; 0 if there is none. */
static unsigned dash_at(const char *s)
{
	const unsigned char *u = (const unsigned char *)s;
	if ((u[0] & 0xf0) != 0xe0 || (u[1] & 0xc0) != 0x80 || (u[2] & 0xc0) != 0x80)
		return 0;
	unsigned c = (u[0] & 0x0fU) << 12 | (u[1] & 0x3fU) << 6 | (u[2] & 0x3fU);
	bool is_dash = (c >= 0x2010 && c <= 0x2015) || c == 0x2043 || c == 0x2212 || c == 0x2e3a || c == 0x2e3b ||
		c == 0xfe58 || c == 0xfe63 || c == 0xff0d;
	return is_dash ? c : 0;
}

unsigned long_dash_find(struct slice word)
{
	for (size_t i = 0; i + DASH_BYTES <= word.n; i++)
		if (dash_at(word.s + i))
			return dash_at(word.s + i);
	return 0;
}

bool long_dash_in_option(const char *word)
{
	size_t name = word[0] == '-' && word[1] != '-' && !dash_at(word + 1) ? 0 : strcspn(word, "="); /* -oVALUE */
	return (word[0] == '-' || dash_at(word)) && long_dash_find((struct slice){ word, name });
}

/* Copies from `from` to `to`, which is no later in the same string. Dashes are replaced up to the character `stop`. */
static void copy_replacing(char *to, const char *from, char stop)
{
	while (*from && *from != stop) {
		bool is_dash = dash_at(from) != 0;
		*to++ = (char)(is_dash ? '-' : *from);
		from += is_dash ? DASH_BYTES : 1;
	}
	memmove(to, from, strlen(from) + 1);
}

void long_dash_replace(char *word)
{
	copy_replacing(word, word, '\0');
}

void long_dash_fix_option(char *word)
{
	const char *name = word;
	while (*name == '-' || dash_at(name))
		name += *name == '-' ? 1 : DASH_BYTES;
	size_t dashes = strcspn(name, "=") == 1 ? 1 : 2;
	assert(word + dashes <= name);
	memset(word, '-', dashes);
	copy_replacing(word + dashes, name, '=');
}
