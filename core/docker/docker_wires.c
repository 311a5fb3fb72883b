#include "fabric_docker.h"

#include <stdlib.h>

#include "base/array.h"

enum {
	GRACE_MS = 300,       /* how long beyond its delay a message may take where something drops messages */
	LONG_GRACE_MS = 3000, /* and where nothing does: then it is only late, on a busy machine */
};

static int64_t latest_arrival(const struct link *link, const struct event *send, size_t bytes)
{
	struct network r = link_rule(link, send->src, send->dst);
	int64_t delay = r.mean_ns + 6 * (r.dist == DIST_EXPONENTIAL ? r.mean_ns : r.jitter_ns);
	if (r.reorder_million)
		delay = 5 * delay + 20 * NS_PER_MS;
	if (r.rate_bps)
		delay += 20 * (int64_t)bytes * NS_PER_S / r.rate_bps + NS_PER_S;
	int64_t late_ns = link_late_until(link, send->src, send->dst);
	return (late_ns > send->t_ns ? late_ns : send->t_ns) + delay;
}

struct wire wire_of(const struct link *link, const struct event *send, size_t bytes, int64_t extra_ns)
{
	bool drops = link_rule(link, send->src, send->dst).loss_million || link_is_cut(link, send->src, send->dst);
	int64_t due_ns = latest_arrival(link, send, bytes) + extra_ns;
	return (struct wire){ .msg = send->msg, .sent_ns = send->t_ns, .type = send->type, .dst = (int8_t)send->dst,
		.due_ns = due_ns, .give_up_ns = due_ns + (drops ? GRACE_MS : LONG_GRACE_MS) * NS_PER_MS };
}

struct event wire_event(const struct wire *w, int64_t now_ns, int src, int kind, int why)
{
	return (struct event){ .t_ns = now_ns, .kind = (uint8_t)kind, .why = (uint8_t)why, .src = (int16_t)src, .dst = w->dst,
		.msg = w->msg, .type = w->type, .arg = -1 };
}

static void push(struct wires *s, struct wire w)
{
	HEAP_APPEND(s->wire, s->n, s->cap, w);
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
