#include "warning.h"

#include "play.h"

void result_warn(struct result *r, enum warning_kind kind, int node, const char *fmt, ...)
{
	if (r->notices_n == NOTICES_MAX)
		return;
	struct buf text = BUF_EMPTY;
	va_list ap;
	va_start(ap, fmt);
	buf_vprintf(&text, fmt, ap);
	va_end(ap);
	r->notices[r->notices_n++] = (struct warning){ kind, node, xstrdup(buf_cstr(&text)) };
	buf_done(&text);
}

int result_find_warning(const struct result *r, enum warning_kind kind)
{
	for (int i = 0; i < r->notices_n; i++)
		if (r->notices[i].kind == kind)
			return i;
	return -1;
}

void play_warn(struct play *p, const char *text)
{
	result_warn(p->result, WARNING_WEAKNESS, LANE_NONE, "with seed %llu, %s", (unsigned long long)play_seed(p), text);
}
