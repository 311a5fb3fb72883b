#include "log_text.h"

#include "base/compare.h"

bool log_report(const struct event *e, const char *prefix, struct slice *rest)
{
	if (e->kind != EVENT_LOG || e->arg != 0 || !e->text.n)
		return false;
	const char *found = memmem(e->text.s, e->text.n, prefix, strlen(prefix)); /* it may follow an unfinished line */
	if (found) {
		found += strlen(prefix);
		*rest = (struct slice){ found, (size_t)(e->text.s + e->text.n - found) };
	}
	return found != NULL;
}

uint64_t log_handler(const struct trace *t, uint64_t input)
{
	const struct event *e = input ? trace_at(t, input) : NULL;
	return e && e->kind != EVENT_START && !(e->msg && slice_is(trace_type_name(t, e->type), "init")) ? input : 0;
}

/* The length of the colour code at the start of the text, or 0. gcc and grep follow each with "erase in line". */
static size_t colour_code_length(struct slice text)
{
	if (!slice_starts_with(text, "\033["))
		return 0;
	size_t n = 2;
	while (n < text.n && text.s[n] >= '0' && text.s[n] <= ';')
		n++;
	return n < text.n && (text.s[n] == 'm' || text.s[n] == 'K') ? n + 1 : 0;
}

void log_add_without_colours(struct buf *b, struct slice text)
{
	for (size_t at = 0; at < text.n;) {
		size_t code = colour_code_length((struct slice){ text.s + at, text.n - at });
		if (!code)
			buf_char(b, text.s[at]);
		at += code ? code : 1;
	}
}

uint64_t trace_count_without_prints(const struct trace *t)
{
	return trace_seq_without_prints(t, trace_count(t));
}
