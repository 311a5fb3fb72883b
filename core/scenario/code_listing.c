#include "code_listing.h"

#include <limits.h>

#include "base/array.h"
#include "base/compare.h"
#include "base/text.h"

enum { TAB_COLUMNS = 4 };

static const char marks[] = { CODE_CONTEXT, CODE_REMOVED, CODE_ADDED, CODE_FLAWED };

bool code_listing_add(struct code_listing *c, struct arena *a, struct slice line)
{
	if (!line.n || !memchr(marks, line.s[0], sizeof marks))
		return false;
	struct buf spaced = BUF_EMPTY, safe = BUF_EMPTY;
	for (size_t i = 1; i < line.n; i++)
		if (line.s[i] == '\t')
			buf_printf(&spaced, "%*s", (int)(TAB_COLUMNS - spaced.n % TAB_COLUMNS), "");
		else
			buf_char(&spaced, line.s[i]);
	text_add(&safe, buf_as_slice(&spaced), SIZE_MAX, false);
	size_t indent = strspn(buf_cstr(&safe), " ");
	ARENA_APPEND(a, c->line, c->n, c->cap, (struct code_line){ .mark = (enum code_mark)line.s[0], .indent = (int)indent,
		.text = arena_printf(a, "%s", buf_cstr(&safe) + indent) });
	buf_done(&spaced);
	buf_done(&safe);
	return true;
}

void code_listing_dedent(struct code_listing *c)
{
	int shared = INT_MAX;
	for (size_t i = 0; i < c->n; i++)
		if (*c->line[i].text)
			shared = int_min(shared, c->line[i].indent);
	for (size_t i = 0; i < c->n; i++)
		c->line[i].indent = *c->line[i].text ? c->line[i].indent - shared : 0;
}
