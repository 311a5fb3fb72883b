#include "explain.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/text.h"

enum { BODY_SHOWN = 100 };

struct notice {
	const struct event *first;
	unsigned times;
};

static bool same_notice(const struct event *a, const struct event *b)
{
	if (a->kind != b->kind || a->why != b->why)
		return false;
	return a->kind == EVENT_BAD || slice_eq(a->text, b->text);
}

static void count_notice(struct notice *all, int *n, int max, const struct event *e)
{
	for (int i = 0; i < *n; i++)
		if (same_notice(all[i].first, e)) {
			all[i].times++;
			return;
		}
	if (*n < max)
		all[(*n)++] = (struct notice){ e, 1 };
}

static char *notice_text(const struct trace *t, const struct notice *n)
{
	const struct event *e = n->first;
	struct buf b = BUF_EMPTY;
	if (e->src >= 0)
		buf_printf(&b, "%s ", lane_name(trace_lanes(t), e->src));
	if (e->kind == EVENT_BAD) {
		buf_printf(&b, "%s: ", bad_text(e->why));
		text_add(&b, e->text, BODY_SHOWN, false);
	} else {
		text_add(&b, e->text, 2 * BODY_SHOWN, false);
	}
	if (n->times > 1)
		buf_printf(&b, " (%u times)", n->times);
	if (e->src >= 0)
		buf_printf(&b, ", first at %.3f s", (double)e->t_ns / (double)NS_PER_S);
	return b.s;
}

int explain_notices(const struct trace *t, struct warning *out, int max)
{
	struct notice all[16];
	int n = 0;
	for (uint64_t s = 1; s <= trace_count(t); s++) {
		const struct event *e = trace_at(t, s);
		if (e->kind == EVENT_BAD || e->kind == EVENT_LINT)
			count_notice(all, &n, max < 16 ? max : 16, e);
	}
	for (int i = 0; i < n; i++) {
		const struct event *e = all[i].first;
		out[i] = (struct warning){ e->kind == EVENT_LINT ? e->why : WARNING_OTHER, e->src, notice_text(t, &all[i]) };
	}
	return n;
}
