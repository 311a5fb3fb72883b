#include "log_timestamp.h"

#include <regex.h>
#include <stdio.h>

/* What may come first: a level, an address or a process ID, but no lowercase word. */
#define LOG_PREFIX "(([^ ]*[^a-z ] +){0,3}[a-z]*)"
#define LOG_DATE "([0-9]{4}[-/][0-9]{2}[-/][0-9]{2}|[0-9]{2}[ /][A-Z][a-z]{2}[ /][0-9]{4})( - |[ T:])"
#define LOG_TIME "[0-9]{2}:[0-9]{2}:[0-9]{2}([.,][0-9]+)?(Z| UTC| ?[-+][0-9]{2}:?[0-9]{2})?"

enum { LOG_HEAD_SIZE = 80 };

void log_print_without_timestamp(struct buf *b, struct slice line)
{
	static regex_t pattern;
	static bool is_compiled;
	if (!is_compiled)
		is_compiled = regcomp(&pattern, "^(" LOG_PREFIX "\\[?" LOG_DATE "|\\[?)" LOG_TIME "]?:? +", REG_EXTENDED) == 0;
	char head[LOG_HEAD_SIZE];
	regmatch_t match[3];
	snprintf(head, sizeof head, "%.*s", (int)line.n, line.n ? line.s : "");
	if (!is_compiled || !strchr(head, ':') || regexec(&pattern, head, ARRAY_LEN(match), match, 0) != 0) {
		buf_slice(b, line);
		return;
	}
	if (match[2].rm_eo > 0) {
		buf_add(b, head, (size_t)match[2].rm_eo);
		buf_str(b, head[match[2].rm_eo - 1] == ' ' ? "" : " ");
	}
	buf_add(b, line.s + match[0].rm_eo, line.n - (size_t)match[0].rm_eo);
}
