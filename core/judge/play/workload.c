/* workload.c - many clients, each with one operation at a time; what they ask follows from the seed alone.
 *
 * Every client draws from a stream of its own, in the order of its operations, and draws also for an operation
 * that is left out: so shrink can leave one out and the contents of the rest stay what they were. An operation has
 * its ordinal before `next` is asked to fill it in. Its time moves a little: one that is left out takes the
 * client's pause and, where there is no pause, about a round trip. The skip set can fix its time instead.
 *
 * An operation may be several requests (`again`): each is an op of its own in the history, and the client stays
 * busy. */
#include <math.h>
#include <stdlib.h>

#include "judge/play/faults/explored_run.h"
#include "judge/play/faults/storm_clock.h"
#include "judge/play/faults/weather.h"
#include "judge/search/schedule_run.h"
#include "play.h"
#include "pollers.h"

enum { CATCH_UP_NS = 1000000000 }; /* a client that has fallen further behind does not make up for it */
enum { INSTANT_OPS_MAX = 20000 };

struct worker {
	struct workload_run *run;
	struct rng rng;
	struct op *op; /* the request that it waits for, or that it will repeat; NULL: neither */
	int client;
	bool asleep;   /* between two operations */
	int64_t wake_ns;
	int64_t scheduled_ns; /* keeps_rate: when its last operation was due */
	int64_t turns; /* operations so far, with those that were left out */
};

struct workload_run {
	struct workload plan;
	struct play *play;
	int64_t begin_ns, end_ns;
	bool is_short;   /* its times come from short_workload.c */
	int64_t begun;   /* operations so far */
	int active;      /* operations under way */
	int sleeping;    /* workers that will ask again */
	struct worker *workers; /* in the run's arena */
	struct workload_run *next;
};

static void worker_ask(struct play *p, void *arg);

static bool is_stopped(const struct workload_run *w)
{
	return w->plan.stop && *w->plan.stop;
}

static bool workload_is_over(const struct workload_run *w)
{
	return is_stopped(w) || storm_now(w->play) >= w->end_ns || (w->plan.count > 0 && w->begun >= w->plan.count) ||
		(w->plan.until_struck && weather_has_struck(w->play));
}

/* Exponential gaps make a Poisson stream: -ln(u) * mean. */
static int64_t gap_ns(struct worker *k)
{
	const struct workload *plan = &k->run->plan;
	if (plan->rate <= 0)
		return 0;
	double mean = (double)NS_PER_S * plan->clients / plan->rate;
	return (int64_t)(-log(1.0 - rng_unit(&k->rng)) * mean);
}

static uint32_t next_ordinal(const struct play *p, const struct worker *k)
{
	return p->streams[STREAM_CLIENT + k->client] * SKIP_STREAMS + (uint32_t)(STREAM_CLIENT + k->client);
}

/* When the client's next kept operation starts; -1 if the skip set does not fix that. */
static int64_t fixed_start_ns(const struct play *p, const struct worker *k)
{
	return k->run->is_short ? -1 : skip_next_time(&p->spec->skip, next_ordinal(p, k));
}

static void worker_wake_in(struct play *p, struct worker *k, int64_t ns)
{
	int64_t fixed_ns = fixed_start_ns(p, k);
	if (fixed_ns >= 0 && !p->client[k->client].op)
		ns = fixed_ns > play_now(p) ? fixed_ns - play_now(p) : 0;
	k->run->sleeping += !k->asleep;
	k->asleep = true;
	k->wake_ns = play_now(p) + ns;
	play_agenda_add(p, k->wake_ns, worker_ask, k);
}

static void worker_await_turn(struct play *p, struct worker *k)
{
	const struct workload_run *w = k->run;
	int64_t due_ns = short_workload_due_ns(&w->plan, k->client - w->plan.first_client, k->turns);
	int64_t gap = w->begin_ns + due_ns - play_now(p);
	if (due_ns >= 0 && !workload_is_over(w))
		worker_wake_in(p, k, gap > 0 ? gap : 0);
}

static void worker_sleep(struct play *p, struct worker *k)
{
	if (k->run->is_short) {
		worker_await_turn(p, k);
		return;
	}
	int64_t gap = gap_ns(k);
	if (k->run->plan.keeps_rate) {
		int64_t behind = play_now(p) - k->scheduled_ns;
		k->scheduled_ns = (behind > CATCH_UP_NS ? play_now(p) - CATCH_UP_NS : k->scheduled_ns) + gap;
		gap = k->scheduled_ns > play_now(p) ? k->scheduled_ns - play_now(p) : 0;
	}
	if ((storm_now(p) + gap < k->run->end_ns || fixed_start_ns(p, k) >= 0) && !workload_is_over(k->run))
		worker_wake_in(p, k, gap);
}

void play_workload_wake(struct play *p, int most)
{
	for (struct workload_run *w = p->workloads; w; w = w->next)
		for (int i = 0; i < w->plan.clients && most > 0; i++) {
			struct worker *k = &w->workers[(w->begun + i) % w->plan.clients];
			if (k->asleep) {
				worker_wake_in(p, k, 0);
				most--;
			}
		}
}

static struct op *worker_next(struct play *p, struct worker *k, struct buf *body)
{
	struct op *op = history_add(p->history);
	op->client = k->client;
	op->shrinkable = true;
	k->turns++;
	op->call_ns = play_now(p);
	if (play_skips(p, STREAM_CLIENT + k->client, &op->ordinal))
		op->status = OP_SKIPPED;
	k->run->plan.next(p, op, &k->rng, body, k->run->plan.arg);
	return op;
}

/* After an operation that is left out. Those of a counted workload do not count when only some are kept: else
 * a client that skips fast would take the places of others. It ends when none of its own is left. */
static void worker_skip(struct play *p, struct worker *k, const struct op *op)
{
	struct workload_run *w = k->run;
	const struct skip_set *skip = &p->spec->skip;
	if (w->is_short) {
		worker_await_turn(p, k);
		return;
	}
	if (!skip->rest)
		w->begun++;
	else if (w->plan.count > 0 && !skip_keeps_later(skip, op->ordinal))
		return;
	int64_t round_trip = 2 * p->cluster.network.mean_ns;
	int64_t took = w->plan.rate > 0 ? 0 : round_trip > NS_PER_MS ? round_trip : NS_PER_MS;
	worker_wake_in(p, k, took + gap_ns(k));
}

/* The operations that are left out before one with a fixed start make their draws, but take no time. */
static void worker_skip_to_kept(struct play *p, struct worker *k)
{
	while (skip_has(&p->spec->skip, next_ordinal(p, k))) {
		p->body.n = 0;
		worker_next(p, k, &p->body);
		gap_ns(k);
	}
}

static void worker_call(struct play *p, struct worker *k, struct op *op)
{
	int64_t timeout_ms = k->run->plan.timeout_ms;
	k->op = op;
	play_call(p, op, k->client, buf_as_slice(&p->body), timeout_ms ? timeout_ms : ANSWER_MS);
}

/* Another request of the operation that is under way: it comes and goes with the first one, so shrink does not see
 * it. */
static void worker_ask_again(struct play *p, void *arg)
{
	struct worker *k = arg;
	if (is_stopped(k->run) || storm_defers_client(p, worker_ask_again, k))
		return;
	struct op *op = history_add(p->history);
	op->client = k->client;
	op->before = k->op;
	op->call_ns = play_now(p);
	p->body.n = 0;
	k->run->plan.next(p, op, &k->rng, &p->body, k->run->plan.arg);
	worker_call(p, k, op);
}

static void worker_ask(struct play *p, void *arg)
{
	struct worker *k = arg;
	struct workload_run *w = k->run;
	if (!k->asleep || play_now(p) < k->wake_ns) /* it was woken early */
		return;
	bool is_fixed = fixed_start_ns(p, k) >= 0;
	if (!is_fixed && storm_defers_client(p, worker_ask, k))
		return;
	k->asleep = false;
	w->sleeping--;
	if (workload_is_over(w))
		return;
	if (w->begun > INSTANT_OPS_MAX && !w->plan.count && play_now(p) == w->begin_ns)
		play_unknown(p, "invalid lab workload: its requests take no time, so its duration needs a rate or a count");
	if (p->client[k->client].op) { /* the lab sent a request from this client before the workload began */
		worker_wake_in(p, k, NS_PER_MS);
		return;
	}
	if (is_fixed)
		worker_skip_to_kept(p, k);
	p->body.n = 0;
	struct op *op = worker_next(p, k, &p->body);
	if (op->status == OP_SKIPPED) {
		worker_skip(p, k, op);
		return;
	}
	w->begun++;
	w->active++;
	worker_call(p, k, op);
}

static void worker_op_ended(struct play *p, struct worker *k)
{
	struct workload_run *w = k->run;
	struct op *op = k->op;
	int64_t pause_ms = w->plan.again ? w->plan.again(p, op, w->plan.arg) : -1;
	if (pause_ms >= 0) {
		play_at(p, pause_ms, worker_ask_again, k);
		return;
	}
	k->op = NULL;
	w->active--;
	if (w->plan.done)
		w->plan.done(p, op, w->plan.arg);
	worker_sleep(p, k);
}

/* The client may have been asked by hand as well. */
static void op_ended(struct play *p, struct op *op, void *arg)
{
	struct worker *k = arg;
	if (k->op == op)
		worker_op_ended(p, k);
}

void play_workload_start(struct play *p, const struct workload *plan)
{
	struct workload_run *w = arena_zero(&p->arena, sizeof *w);
	w->plan = *plan;
	w->play = p;
	w->begin_ns = play_now(p);
	w->is_short = explored_run_shortens(p, plan);
	if (w->plan.first_client == 0)
		w->plan.first_client = 1;
	assert(w->plan.first_client + plan->clients <= SKIP_CLIENTS);
	w->end_ns = plan->duration_ms ? storm_now(p) + plan->duration_ms * NS_PER_MS : INT64_MAX;
	assert(plan->duration_ms || plan->count);
	w->workers = arena_zero(&p->arena, (size_t)plan->clients * sizeof *w->workers);
	w->next = p->workloads;
	p->workloads = w;
	for (int i = 0; i < plan->clients; i++) {
		struct worker *k = &w->workers[i];
		k->run = w;
		k->scheduled_ns = play_now(p);
		k->client = w->plan.first_client + i;
		struct client *c = &p->client[k->client];
		c->reserved = true;
		c->ended = op_ended;
		c->arg = k;
		rng_seed(&k->rng, rng_derive(p->spec->seed, 100 + (uint64_t)k->client));
		worker_sleep(p, k);
	}
}

bool play_workload_has_client(const struct play *p, int client)
{
	for (const struct workload_run *w = p->workloads; w; w = w->next)
		if (client >= w->plan.first_client && client < w->plan.first_client + w->plan.clients)
			return true;
	return false;
}

static bool workloads_are_over(struct play *p, void *arg)
{
	(void)arg;
	for (struct workload_run *w = p->workloads; w; w = w->next)
		if (!is_stopped(w) && (w->active > 0 || (w->sleeping > 0 && !workload_is_over(w))))
			return false;
	return true;
}

void play_workload_wait(struct play *p)
{
	play_until(p, workloads_are_over, NULL, 3600 * 1000);
	for (struct workload_run *w = p->workloads; w; w = w->next)
		for (int i = 0; i < w->plan.clients; i++) {
			struct client *c = &p->client[w->plan.first_client + i];
			c->reserved = false;
			c->ended = NULL;
		}
	p->workloads = NULL;
}

void play_workload(struct play *p, const struct workload *plan)
{
	play_workload_start(p, plan);
	play_workload_wait(p);
}
