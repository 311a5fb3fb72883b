#include "storm_clock.h"

#include "judge/play/play.h"
#include "verdict/log_text.h"

enum {
	BUSY_MS = 300,        /* the clients keep their rate for this long into the outage */
	PROBES = 4,           /* after that, each sends about this many requests */
	OUTAGE_EVENTS = 8000, /* the outage ends when it has added this many events to the trace */
	CHECK_MS = 100,
};

struct deferred {
	storm_action action;
	void *arg;
	int64_t delay_ns; /* after the end of the outage */
	struct deferred *next;
};

struct deferred_list {
	struct deferred *first, *last;
};

struct storm_clock {
	int64_t began_ns, ended_ns; /* ended_ns 0: the storm goes on */
	bool frozen, probing;
	int64_t frozen_at_ns, thaw_at_ns, next_probe_ns;
	int64_t lost_ns;            /* the duration of the outage, once it has ended */
	uint64_t last_event;        /* of the outage's budget */
	struct deferred_list faults, clients;
};

static struct deferred *new_deferred(struct play *p, storm_action action, void *arg)
{
	struct deferred *d = arena_alloc(&p->arena, sizeof *d);
	*d = (struct deferred){ .action = action, .arg = arg };
	return d;
}

static void append(struct deferred_list *list, struct deferred *d)
{
	*(list->last ? &list->last->next : &list->first) = d;
	list->last = d;
}

static void reschedule(struct play *p, struct deferred_list *list)
{
	for (const struct deferred *d = list->first; d; d = d->next)
		play_agenda_add(p, play_now(p) + d->delay_ns, d->action, d->arg);
	*list = (struct deferred_list){ 0 };
}

static void thaw(struct play *p, struct storm_clock *c)
{
	c->frozen = false;
	c->lost_ns += play_now(p) - c->frozen_at_ns;
	reschedule(p, &c->faults);
	reschedule(p, &c->clients);
}

static void probe(struct play *p, struct storm_clock *c)
{
	const struct deferred *first = c->clients.first;
	c->clients = (struct deferred_list){ 0 };
	c->next_probe_ns = play_now(p) + (c->thaw_at_ns - c->frozen_at_ns) / PROBES;
	c->probing = true;
	for (const struct deferred *d = first; d; d = d->next)
		d->action(p, d->arg);
	c->probing = false;
}

static void check_outage(struct play *p, void *arg)
{
	struct storm_clock *c = arg;
	if (!c->frozen)
		return;
	if (play_now(p) >= c->thaw_at_ns || trace_count_without_prints(p->trace) >= c->last_event) {
		thaw(p, c);
		return;
	}
	if (play_now(p) >= c->next_probe_ns)
		probe(p, c);
	int64_t next_ns = play_now(p) + CHECK_MS * NS_PER_MS;
	play_agenda_add(p, next_ns < c->thaw_at_ns ? next_ns : c->thaw_at_ns, check_outage, c);
}

void storm_freeze(struct play *p, int64_t ms)
{
	struct storm_clock *c = p->storm_clock;
	c->frozen = true;
	c->frozen_at_ns = c->next_probe_ns = play_now(p);
	c->thaw_at_ns = play_now(p) + ms * NS_PER_MS;
	c->last_event = trace_count_without_prints(p->trace) + OUTAGE_EVENTS;
	check_outage(p, c);
}

int64_t storm_outage_left_ms(const struct play *p)
{
	const struct storm_clock *c = p->storm_clock;
	return c && c->frozen && c->thaw_at_ns > play_now(p) ? (c->thaw_at_ns - play_now(p)) / NS_PER_MS : 0;
}

bool storm_defers_client(struct play *p, storm_action action, void *arg)
{
	struct storm_clock *c = p->storm_clock;
	if (!c || !c->frozen || c->probing || play_now(p) < c->frozen_at_ns + BUSY_MS * NS_PER_MS)
		return false;
	append(&c->clients, new_deferred(p, action, arg));
	return true;
}

static void run_or_defer(struct play *p, void *arg)
{
	struct storm_clock *c = p->storm_clock;
	struct deferred *d = arg;
	if (!c->frozen) {
		d->action(p, d->arg);
		return;
	}
	int64_t left_ns = play_now(p) - c->frozen_at_ns;
	d->delay_ns = left_ns < BUSY_MS * NS_PER_MS ? left_ns : BUSY_MS * NS_PER_MS;
	append(&c->faults, d);
}

void storm_at(struct play *p, int64_t ms, storm_action action, void *arg)
{
	if (p->storm_clock)
		play_at(p, ms, run_or_defer, new_deferred(p, action, arg));
	else
		play_at(p, ms, action, arg);
}

int64_t storm_now(const struct play *p)
{
	const struct storm_clock *c = p->storm_clock;
	return !c ? play_now(p) : (c->frozen ? c->frozen_at_ns : play_now(p)) - c->lost_ns;
}

void storm_for(struct play *p, int64_t ms)
{
	int64_t until_ns = storm_now(p) + ms * NS_PER_MS;
	do
		play_pump(p, play_now(p) + until_ns - storm_now(p));
	while (storm_now(p) < until_ns);
}

void storm_clock_begin(struct play *p)
{
	if (!p->storm_clock) {
		p->storm_clock = arena_zero(&p->arena, sizeof *p->storm_clock);
		p->storm_clock->began_ns = play_now(p);
	}
	p->storm_clock->ended_ns = 0;
}

void storm_clock_end(struct play *p)
{
	struct storm_clock *c = p->storm_clock;
	if (c && c->frozen)
		thaw(p, c);
	if (c && !c->ended_ns)
		c->ended_ns = play_now(p);
}

int64_t storm_clock_elapsed_ms(const struct play *p)
{
	const struct storm_clock *c = p->storm_clock;
	return c ? ((c->ended_ns ? c->ended_ns : play_now(p)) - c->began_ns) / NS_PER_MS : 0;
}
