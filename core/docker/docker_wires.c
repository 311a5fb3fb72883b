#include "docker_wires.h"

#include <stdlib.h>

enum { FIRST_CAP = 256 };

static void push(struct wires *s, struct wire w)
{
	if (s->n == s->cap) {
		s->cap = s->cap ? 2 * s->cap : FIRST_CAP;
		s->wire = xrealloc(s->wire, s->cap * sizeof *s->wire);
	}
	s->wire[s->n++] = w;
}

void wires_add(struct wires *s, uint64_t k, struct wire w)
{
	while (s->n + 1 < k)
		push(s, (struct wire){ .settled = true });
	w.settled = w.msg == 0;
	push(s, w);
}

struct wire *wires_find(struct wires *s, int64_t k)
{
	return k >= 1 && (uint64_t)k <= s->n ? &s->wire[k - 1] : NULL;
}

const struct wire *wires_overdue(struct wires *s, int64_t now_ns)
{
	while (s->open < s->n && s->wire[s->open].settled)
		s->open++;
	for (size_t i = s->open; i < s->n; i++) {
		struct wire *w = &s->wire[i];
		if (w->settled || w->give_up_ns > now_ns)
			continue;
		w->settled = true;
		return w;
	}
	return NULL;
}

void wires_wait(struct wires *s, int64_t more_ns)
{
	for (size_t i = s->open; i < s->n; i++) {
		s->wire[i].due_ns += more_ns;
		s->wire[i].give_up_ns += more_ns;
	}
}

void wires_done(struct wires *s)
{
	free(s->wire);
	*s = (struct wires){ 0 };
}

void fault_window_set(struct fault_window *w, bool in_force, int64_t began_ns, int64_t ended_ns)
{
	bool was_in_force = w->until_ns == INT64_MAX;
	if (in_force && !was_in_force)
		*w = (struct fault_window){ began_ns, INT64_MAX };
	else if (!in_force && was_in_force)
		w->until_ns = ended_ns;
}

enum drop wire_drop_reason(const struct wire *w, const struct link_history *link)
{
	bool cut = link->cut.until_ns > w->sent_ns, lossy = link->loss.until_ns > w->sent_ns;
	if (cut && (!lossy || link->cut.from_ns <= w->due_ns))
		return DROP_CUT;
	return DROP_LOSS;
}
