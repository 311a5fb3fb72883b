/* traffic_table.c - the messages between nodes by type, trigger and sender. */
#include "traffic_table.h"

#include <stdlib.h>

#include "base/hash_table.h"
#include "body_text.h"
#include "inquiry.h"

enum {
	ROWS_MAX = 256, ROWS_SHOWN = 6, ROWS_CONCLUDED = 3, SENDERS_SHOWN = 3, TIMER_COLUMNS = 20,
	MINOR_FACTOR = 10, /* a row that is this much lighter than the first is left out of the conclusion */
	LARGE_BYTES = 100
};

struct row {
	const struct event *largest, *trigger;
	uint64_t messages, bytes, lost, repeats;
	double weight; /* its share of the messages or of the bytes, whichever is larger */
	unsigned by_sender[LANES_MAX];
};

struct table {
	struct row *row;
	size_t n;
	uint64_t messages, bytes;
	struct hash_table sent; /* of (body, sender and receiver) */
};

/* Timers often have a number in their name. */
static struct slice timer_stem(const struct event *timer)
{
	size_t n = 0;
	while (n < timer->text.n && (timer->text.s[n] < '0' || timer->text.s[n] > '9'))
		n++;
	return (struct slice){ timer->text.s, n };
}

static bool is_same_trigger(const struct event *a, const struct event *b)
{
	if (!a || !b || a->kind != b->kind)
		return a == b;
	return a->kind == EVENT_TIMER ? slice_eq(timer_stem(a), timer_stem(b)) : a->type == b->type;
}

static bool is_repeat(struct table *t, const struct event *e)
{
	size_t known = t->sent.n;
	return pair_number(&t->sent, (int64_t)body_hash(e->text), e->src * LANES_MAX + e->dst) < known;
}

static void count(const struct inquiry *q, struct table *t, const struct event *e)
{
	const struct event *trigger = q->run->has_causes ? inquiry_cause(q, e) : NULL, *end = inquiry_fate(q, e);
	struct row *r = t->row;
	t->messages++;
	t->bytes += e->text.n;
	while (r < t->row + t->n && (r->largest->type != e->type || !is_same_trigger(r->trigger, trigger)))
		r++;
	if (r == t->row + ROWS_MAX)
		return;
	t->n += r == t->row + t->n;
	if (!r->largest || e->text.n >= r->largest->text.n) {
		r->largest = e;
		r->trigger = trigger;
	}
	r->messages++;
	r->bytes += e->text.n;
	r->lost += end && end->kind == EVENT_DROP;
	r->repeats += is_repeat(t, e);
	r->by_sender[e->src]++;
}

static int heaviest_first(const void *a, const void *b)
{
	const struct row *x = a, *y = b;
	if (x->weight < y->weight || x->weight > y->weight)
		return x->weight < y->weight ? 1 : -1;
	return (x->largest->seq > y->largest->seq) - (x->largest->seq < y->largest->seq);
}

static const char *trigger_text(struct inquiry *q, const struct event *e)
{
	if (!e)
		return "unknown";
	if (e->kind == EVENT_TIMER)
		return arena_printf(&q->arena, "timer %s%s", inquiry_abridge(q, timer_stem(e), TIMER_COLUMNS),
			timer_stem(e).n < e->text.n ? "*" : "");
	if (e->kind == EVENT_CALL)
		return arena_printf(&q->arena, "client's %s", inquiry_type(q, e));
	return e->kind == EVENT_RECV ? inquiry_type(q, e) : "startup";
}

static const char *senders_text(struct inquiry *q, const struct row *r)
{
	struct buf b = BUF_EMPTY;
	int senders = 0, busiest = 0;
	for (int node = 0; node < lane_client(q->lanes, 0); node++) {
		busiest = r->by_sender[node] > r->by_sender[busiest] ? node : busiest;
		if (r->by_sender[node])
			buf_printf(&b, "%s%s", senders++ ? "," : "", inquiry_name(q, node));
	}
	if (senders > SENDERS_SHOWN) {
		b.n = 0;
		buf_printf(&b, "%d nodes", senders);
	}
	if (senders > 1)
		buf_printf(&b, " (%s: %u)", inquiry_name(q, busiest), r->by_sender[busiest]);
	return inquiry_take(q, &b);
}

static void tell_rows(struct inquiry *q, const struct table *t)
{
	inquiry_fact(q, "traffic", "%6s %8s %7s %5s  type <- trigger; senders", "count", "bytes", "repeats", "lost");
	for (const struct row *r = t->row; r < t->row + t->n && r < t->row + ROWS_SHOWN; r++)
		inquiry_fact(q, "traffic", "%6llu %8llu %7llu %5llu  %s <- %s; %s", (unsigned long long)r->messages,
			(unsigned long long)r->bytes, (unsigned long long)r->repeats, (unsigned long long)r->lost,
			inquiry_type(q, r->largest), trigger_text(q, r->trigger), senders_text(q, r));
}

static const char *who_sent(struct inquiry *q)
{
	struct buf b = BUF_EMPTY;
	lane_set_print(&b, q->lanes, q->run->counted.to);
	const char *receivers = inquiry_take(q, &b);
	return q->run->counted.to ? arena_printf(&q->arena, "%s was sent", receivers) : "nodes sent";
}

static void conclude(struct inquiry *q, const struct table *t, int64_t since_ns)
{
	struct buf b = BUF_EMPTY;
	const struct row *r = t->row;
	for (; r < t->row + t->n && r < t->row + ROWS_CONCLUDED && r->weight * MINOR_FACTOR >= t->row->weight; r++) {
		buf_printf(&b, "%s%llu %s", b.n ? "; " : "", (unsigned long long)r->messages, inquiry_type(q, r->largest));
		if (r->trigger)
			buf_printf(&b, " on %s", trigger_text(q, r->trigger));
		if (q->run->is_cost && r->bytes > LARGE_BYTES * r->messages)
			buf_printf(&b, " (%llu bytes)", (unsigned long long)r->bytes);
		if (2 * r->repeats > r->messages && r->trigger && r->trigger->kind == EVENT_TIMER)
			buf_printf(&b, ", %llu equal to an earlier one", (unsigned long long)r->repeats);
	}
	int priority = json_array_size(q->conclusions) ? PRIORITY_STATE : PRIORITY_CONCLUSION;
	inquiry_conclude(q, "traffic", priority, "since %.3f s, %s %s%s", (double)since_ns / (double)NS_PER_S,
		who_sent(q), inquiry_take(q, &b), r < t->row + t->n ? "; and others" : "");
}

bool message_is_counted(const struct trace *t, const struct counted_messages *c, const struct event *e)
{
	const struct lanes *lanes = trace_lanes(t);
	if (e->kind != EVENT_SEND || e->t_ns < c->since_ns || lane_is_client(lanes, e->src) ||
		lane_is_client(lanes, e->dst))
		return false;
	return (c->from ? c->from : lanes_all_nodes(lanes)) & lane_bit(e->src) && (!c->to || c->to & lane_bit(e->dst)) &&
		(!c->type || slice_is(trace_type_name(t, e->type), c->type));
}

void traffic_table(struct inquiry *q)
{
	int64_t since_ns = q->run->counted.since_ns;
	struct table t = { .row = arena_zero(&q->arena, ROWS_MAX * sizeof *t.row), .sent.arena = &q->arena };
	for (uint64_t seq = 1; seq <= q->until; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (message_is_counted(q->trace, &q->run->counted, e))
			count(q, &t, e);
	}
	if (!t.messages)
		return;
	for (struct row *r = t.row; r < t.row + t.n; r++) {
		double of_messages = (double)r->messages / (double)t.messages, of_bytes = (double)r->bytes / (double)t.bytes;
		r->weight = q->run->is_cost && of_bytes > of_messages ? of_bytes : of_messages;
	}
	qsort(t.row, t.n, sizeof *t.row, heaviest_first);
	inquiry_fact(q, "traffic", "from %.3f s to the failure, %s %llu %s%s (%llu bytes)%s:",
		(double)since_ns / (double)NS_PER_S, who_sent(q), (unsigned long long)t.messages,
		q->run->counted.type ? "counted message" : "message", t.messages == 1 ? "" : "s", (unsigned long long)t.bytes,
		t.n > ROWS_SHOWN ? ", including" : "");
	tell_rows(q, &t);
	if ((!since_ns || since_ns < q->t_ns) && (q->run->is_cost || !json_array_size(q->run->diagnosed)))
		conclude(q, &t, since_ns);
}
