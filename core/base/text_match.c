#include "text_match.h"

#include <regex.h>

#include "compare.h"

enum { WORD_MAX_BYTES = 40 };

/* Optimal string alignment (Damerau-Levenshtein without overlapping swaps). */
size_t edit_distance(const char *a, const char *b)
{
	size_t d[WORD_MAX_BYTES + 1][WORD_MAX_BYTES + 1];
	size_t n = strlen(a), m = strlen(b);
	if (n > WORD_MAX_BYTES || m > WORD_MAX_BYTES)
		return SIZE_MAX;
	for (size_t i = 0; i <= n; i++)
		d[i][0] = i;
	for (size_t j = 0; j <= m; j++)
		d[0][j] = j;
	for (size_t i = 1; i <= n; i++)
		for (size_t j = 1; j <= m; j++) {
			d[i][j] = size_min(size_min(d[i - 1][j], d[i][j - 1]) + 1, d[i - 1][j - 1] + (a[i - 1] != b[j - 1]));
			if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
				d[i][j] = size_min(d[i][j], d[i - 2][j - 2] + 1);
		}
	return d[n][m];
}

const char *regex_match(struct arena *a, const char *pattern, const char *text)
{
	regex_t compiled;
	regmatch_t match;
	[[maybe_unused]] int invalid = regcomp(&compiled, pattern, REG_EXTENDED | REG_NEWLINE);
	assert(!invalid);
	bool found = regexec(&compiled, text, 1, &match, 0) == 0;
	regfree(&compiled);
	return found ? arena_printf(a, "%.*s", match.rm_eo - match.rm_so, text + match.rm_so) : nullptr;
}
