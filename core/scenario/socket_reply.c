#include "socket_reply.h"

#include <stdlib.h>

#include "trace/socket_step.h"

/* The inverse of sock_quote. `at` follows the opening quote. */
static void unquote(struct buf *b, const char *at, const char *end)
{
	for (; at < end && *at != '"'; at++) {
		if (*at != '\\' || end - at < 2) {
			buf_char(b, *at);
		} else if (*++at == 'x' && end - at > 2) {
			buf_char(b, (char)strtol((const char[]){ at[1], at[2], '\0' }, NULL, 16));
			at += 2;
		} else {
			buf_char(b, (char)(*at == 'n' ? '\n' : *at == 'r' ? '\r' : *at));
		}
	}
}

bool socket_reply_read(struct slice text, struct buf *reply)
{
	const struct slice whole = SLICE(SOCKET_WHOLE_REPLY), verb = SLICE(" " STEP_RECEIVED);
	if (text.n >= whole.n && memcmp(text.s, whole.s, whole.n) == 0) {
		reply->n = 0;
		buf_slice(reply, (struct slice){ text.s + whole.n, text.n - whole.n });
		return false;
	}
	const char *quote = text.n ? memchr(text.s, '"', text.n) : NULL;
	if (!quote || !memmem(text.s, (size_t)(quote - text.s), verb.s, verb.n))
		return false;
	reply->n = 0;
	unquote(reply, quote + 1, text.s + text.n);
	return true;
}
