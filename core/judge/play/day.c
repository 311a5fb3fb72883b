/* day.c - plays a test that is data: requests, polls, weather, odd messages, the quiet phase; then what every lab asks
 * of answers and costs, and the rules of the test's part.
 *
 * Answers are looked at as they come. Where all requests must be answered, the first one that is not ends the day: what
 * comes after it takes long and says nothing more. The part's rules still speak before that one (day_is_whole). */
#include "day.h"

#include "fabric/server_node.h"
#include "judge/lab/calls.h"
#include "judge/lab/live_check.h"
#include "judge/lab/phase.h"
#include "judge/play/faults/storm.h"
#include "judge/play/faults/storm_clock.h"
#include "judge/play/faults/swarm.h"
#include "judge/play/faults/unchecked_recovery.h"
#include "judge/play/faults/weather.h"
#include "process/profile.h"
#include "trace/call_origin.h"
#include "costs.h"
#include "kit.h"
#include "needs.h"
#include "play.h"
#include "pollers.h"
#include "scene.h"
#include "voices.h"

enum {
	CLIENTS = 4, REQUESTS = 120,
	TIMED_RATE = 40, /* as in lab.txt. Without a rate, no time would pass if the nodes reply instantly */
	SETTLE_MS = 1000,
	GARBAGE_MS = 20,
	POLL_MS = 100
};

struct day_run {
	size_t asked;          /* of the list of requests */
	size_t thrown;         /* odd messages */
	int turn;              /* which node is polled next */
	bool whole[NODES_MAX]; /* in the quiet phase: what it showed last is all that it must show */
	bool lost;             /* a request has no answer, and had to have one */
	bool quiet, over;
	int64_t reply_limit_ms; /* day_set_reply_limit */
	void (*quiet_phase)(struct play *, int64_t limit_ms);
	void (*weather)(struct play *, const struct event *);
};

bool op_is_request(const struct op *op)
{
	return (op->shrinkable || op->before) && op->status != OP_SKIPPED && op->call_seq != 0;
}

bool op_is_poll(const struct op *op)
{
	return op_origin(op, NODES_MAX) == ORIGIN_POLL;
}

bool op_counts(const struct op *op)
{
	return !op_is_poll(op) && op->status != OP_SKIPPED && op->call_seq != 0;
}

bool day_is_whole(const struct play *p)
{
	return p->day ? !p->day->lost : !play_is_live(p);
}

int64_t day_settle_ms(const struct play *p)
{
	const struct part *part = p->test->part;
	return (part && part->settle_ms ? part->settle_ms : SETTLE_MS) + swarm_recovery_ms(p);
}

void day_set_quiet_phase(struct play *p, void (*wait)(struct play *, int64_t limit_ms))
{
	if (p->day)
		p->day->quiet_phase = wait;
}

void day_set_reply_limit(struct play *p, int64_t ms)
{
	if (p->day)
		p->day->reply_limit_ms = ms;
}

int64_t day_reply_limit_ms(const struct play *p, const struct op *op)
{
	return p->day && (op->final || p->test->day.answered == 100) ? p->day->reply_limit_ms : 0;
}

bool day_extend_timeout(const struct play *p, struct op *op)
{
	int64_t limit_ms = day_reply_limit_ms(p, op);
	struct op expired = *op;
	expired.status = OP_MAYBE;
	if (op->timeout_ms >= limit_ms || !op_is_owed(p, &expired))
		return false;
	op->timeout_ms = limit_ms;
	return true;
}

/* --- beside the requests --- */

static void poll_ended(struct play *p, struct op *op, void *arg)
{
	struct day_run *d = arg;
	const struct part *part = p->test->part;
	need_keys(p, op);
	d->whole[op->node] = d->quiet && part->is_whole && op->status == OP_OK && part->is_whole(p, op);
}

/* The nodes take turns, so that they are not all asked at one instant. */
static void poll_next(struct play *p, void *arg)
{
	struct day_run *d = arg;
	const struct part *part = p->test->part;
	if (d->over || storm_defers_client(p, poll_next, d))
		return;
	int node = d->turn++ % p->lanes.nodes;
	bool can_answer = p->node[node].ready && !p->node[node].paused;
	const struct op *poll = can_answer ? play_poll(p, node, node, slice_of(part->poll), ANSWER_MS) : NULL;
	if (poll) {
		p->client[poll->client].ended = poll_ended;
		p->client[poll->client].arg = d;
	}
	int64_t round_ms = part->poll_ms ? part->poll_ms : POLL_MS;
	play_agenda_add(p, play_now(p) + round_ms * NS_PER_MS / p->lanes.nodes, poll_next, d);
}

/* One odd message to every node; then the next. They begin after the first request: a node that answers none at all is
 * to be told that, not what it dies of. */
static void throw_next(struct play *p, void *arg)
{
	struct day_run *d = arg;
	bool asked = history_count(p->history) > 0;
	struct slice body = asked ? call_garbage(p, d->thrown++) : SLICE_NONE;
	for (int i = 0; body.s && i < p->lanes.nodes; i++)
		if (p->node[i].ready)
			play_throw(p, i, body);
	if (body.s || !asked)
		play_at(p, GARBAGE_MS, throw_next, d);
}

static int64_t garbage_ms(struct play *p)
{
	size_t n = 0;
	while (call_garbage(p, n).s)
		n++;
	return (int64_t)(n + 4) * GARBAGE_MS;
}

/* --- requests --- */

static int whom(struct play *p, const struct op *op, struct rng *rng)
{
	int nodes = p->lanes.nodes, node = p->test->day.node;
	if (op->before)
		return op->before->node;
	if (node == ALL_NODES)
		return 0;
	if (node != ANY_NODE)
		return node == OWN_NODE ? (op->client - 1) % nodes : node;
	node = swarm_target(p, (int)rng_below(rng, (uint64_t)nodes));
	for (int i = 0; i < nodes && !p->node[node].up; i++) /* nobody is there: the client goes to the next one */
		node = (node + 1) % nodes;
	return node;
}

static void next_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const char *const *asks = p->test->day.asks;
	struct day_run *d = arg;
	op->node = whom(p, op, rng);
	op->alike = p->test->day.node == ALL_NODES ? voices_needed(p) : 0;
	if (!asks) {
		p->test->part->next(p, op, rng, body, NULL);
		return;
	}
	buf_str(body, asks[d->asked++]);
	d->asked *= asks[d->asked] != NULL;
}

static int64_t request_ended(struct play *p, struct op *op, void *arg)
{
	const struct part *part = p->test->part;
	struct day_run *d = arg;
	need_keys(p, op);
	if (part->each)
		PROFILED(PROFILE_CHECKERS, part->each(p, op));
	int64_t again_ms = part->again ? part->again(p, op, NULL) : -1;
	d->lost |= again_ms < 0 && p->test->day.answered == 100 && op_is_owed(p, op);
	return again_ms;
}

static int64_t patience_ms(struct play *p, const struct day *day)
{
	if (day->answer_ms)
		return day->answer_ms;
	return p->storm ? storm_patience_ms(&p->rng) : ANSWER_MS;
}

static void ask(struct play *p, const struct day *day)
{
	const struct part *part = p->test->part;
	if ((!part->next && !day->asks) || day->clients < 0) {
		storm_for(p, day->ms);
		return;
	}
	struct workload load = { .clients = day->at_once, .count = day->at_once, .next = next_request, .again = request_ended,
		.timeout_ms = patience_ms(p, day), .arg = p->day, .stop = &p->day->lost };
	if (day->at_once)
		play_workload(p, &load);
	load.clients = day->clients ? day->clients : CLIENTS;
	load.rate = day->rate <= 0 && day->ms && !day->count ? TIMED_RATE : day->rate;
	load.duration_ms = day->ms;
	load.count = day->count || day->ms ? day->count : REQUESTS;
	load.until_struck = true;
	if (day->garbage) { /* each odd message has requests after it */
		load.duration_ms = garbage_ms(p);
		load.count = 0;
		load.rate = 4.0 * 1000 / GARBAGE_MS;
	}
	play_workload(p, &load);
}

/* --- the quiet phase --- */

static bool all_are_whole(struct play *p, void *arg)
{
	const struct day_run *d = arg;
	for (int i = 0; i < p->lanes.nodes; i++)
		if (!d->whole[i])
			return false;
	return true;
}

static void settle(struct play *p, struct day_run *d)
{
	play_note(p, "quiet phase: no faults and no client requests");
	d->quiet = true;
	if (d->quiet_phase)
		d->quiet_phase(p, day_settle_ms(p));
	else
		play_until(p, all_are_whole, d, day_settle_ms(p));
}

/* With ALL_NODES one request reaches everybody. */
static bool has_last(const struct day *day, int node)
{
	return day->node == node || (day->node == ALL_NODES ? node == 0 : day->node < 0);
}

/* A server that has exited fails the test immediately, unless its data was corrupted. */
static bool refuses_corrupted_data(const struct play *p, int node)
{
	return is_server_node(p->spec->argv) && !p->node[node].up;
}

/* When all is mended, every node that clients ask is asked once more. */
static void ask_last(struct play *p, const struct day *day)
{
	struct op *last[NODES_MAX] = { NULL };
	const char *body = p->test->part->last;
	int64_t timeout_ms = ANSWER_MS + swarm_recovery_ms(p); /* an idle node may still have a backed-off timeout */
	for (int i = 0; body && i < p->lanes.nodes; i++)
		if (has_last(day, i)) {
			last[i] = play_send_body(p, -1, day->node == ALL_NODES ? ALL_NODES : i, slice_of(body), timeout_ms);
			last[i]->final = true;
		}
	int asked = 0, excused = 0;
	for (int i = 0; i < p->lanes.nodes; i++) {
		if (!last[i])
			continue;
		asked++;
		play_wait(p, last[i]);
		if (last[i]->status != OP_OK && refuses_corrupted_data(p, i)) {
			last[i]->final = false;
			excused++;
			continue;
		}
		need_answer(p, last[i]);
		need_keys(p, last[i]);
	}
	if (excused && excused == asked)
		play_unknown(p, "no final read is possible: the servers have exited after their files were corrupted");
}

/* The clients send one more request each, and one for each that timed out: a checker refuses a history in which most
 * outcomes are unknown. Returns the first of these requests that has no answer, or NULL. */
static const struct op *ask_once_more(struct play *p, const struct day *day)
{
	size_t before = history_count(p->history);
	struct workload load = { .clients = day->clients > 0 ? day->clients : CLIENTS, .duration_ms = ANSWER_MS,
		.next = next_request, .again = request_ended, .arg = p->day };
	load.count = load.clients;
	for (size_t i = 0; i < before; i++)
		load.count += op_is_request(history_at(p->history, i)) && history_at(p->history, i)->status == OP_MAYBE;
	play_workload(p, &load);
	for (size_t i = before; i < history_count(p->history); i++)
		if (op_is_request(history_at(p->history, i)) && op_is_owed(p, history_at(p->history, i)))
			return history_at(p->history, i);
	return NULL;
}

static bool any_succeeded(const struct play *p)
{
	for (size_t i = 0; i < history_count(p->history); i++)
		if (history_at(p->history, i)->status == OP_OK)
			return true;
	return false;
}

/* --- the day --- */

/* A correct node may never take the step that triggers a fault, or may finish before it is due. */
static void need_weather(struct play *p)
{
	const char *missed = p->spec->skip.n ? NULL : weather_missed(p);
	const char *schedule = p->test->day.weather;
	bool has_trigger = schedule && (strstr(schedule, " after ") || strstr(schedule, " every step"));
	if (has_trigger && !p->test->storms && p->result->situations.n < SITUATIONS_MAX)
		play_sometimes(p, !missed, "the nodes send the messages that trigger each fault");
	else if (missed)
		play_skip(p, "a part of the fault schedule", missed);
}

static void happened(struct play *p, const struct event *e)
{
	p->day->weather(p, e);
	costs_watch(p, e);
}

static void begin(struct play *p, struct day_run *d)
{
	const struct day *day = &p->test->day;
	const struct scene *before = p->scene;
	if (p->test->part->begin)
		p->test->part->begin(p);
	if (test_row_has_steps(p->test) && p->scene == before) /* `begin` may have run it, with the lab's words */
		scene_continue(p, p->test->script, NULL);
	phases_play_slot(p, AFTER_BEGIN);
	costs_begin(p);
	weather_begin(p, day->weather);
	d->weather = p->happened;
	p->happened = happened;
	if (day->garbage)
		play_at(p, GARBAGE_MS, throw_next, d); /* after the first requests: a node that dies of it was well before */
	if (p->test->part->poll)
		poll_next(p, d);
}

void day_play_with_faults(struct play *p, void (*start_faults)(struct play *), int64_t busy_ms)
{
	const struct day *day = &p->test->day;
	const struct part *part = p->test->part;
	struct day_run *d = p->day = arena_zero(&p->arena, sizeof *d);
	const struct op *unanswered = NULL;
	begin(p, d);
	int64_t busy_until_ns = play_now(p) + busy_ms * NS_PER_MS;
	if (start_faults)
		start_faults(p);
	ask(p, day);
	if (start_faults && !d->lost) {
		if (play_now(p) < busy_until_ns)
			play_pump(p, busy_until_ns);
		if (part->next || day->asks)
			unanswered = ask_once_more(p, day);
	}
	if (day->linger_ms && !d->lost)
		play_for(p, day->linger_ms);
	costs_end(p);
	weather_end(p);
	uint64_t workload_end = trace_count(p->trace);
	if (!d->lost) {
		play_calm(p);
		settle(p, d);
		if (p->swarm && !part->last && (part->next || day->asks) && !any_succeeded(p)) /* the storm let nothing through */
			ask_once_more(p, day);
		if (part->is_whole) /* what brings everybody to the same belongs to the price */
			costs_end(p);
	}
	d->over = true;
	if (!d->lost) {
		ask_last(p, day);
		phases_play_slot(p, BEFORE_JUDGE);
	}
	if (part->judge)
		PROFILED(PROFILE_CHECKERS, part->judge(p));
	if (!d->lost)
		phases_play_slot(p, AFTER_JUDGE);
	need_answers(p, day->answered);
	if (unanswered && !part->last)
		need_answer(p, unanswered);
	need_weather(p);
	warn_of_unchecked_recovery(p, workload_end);
	need_costs(p);
}

void day_play(struct play *p)
{
	day_play_with_faults(p, NULL, 0);
}
