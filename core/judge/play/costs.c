/* costs.c - messages between nodes: how many a request costs, and which of them say what was said before. */
#include "costs.h"

#include <stdlib.h>

#include "judge/lab/phase.h"
#include "trace/field.h"
#include "verdict/traffic_table.h"
#include "kit.h"
#include "play.h"

enum {
	STORM = 200000, /* no test needs so many */
	LENIENT = 2     /* by the machine's clock a slow node is asked again, and answers again */
};

struct costs {
	uint64_t excused; /* beyond STORM, for the load that the test caused */
	uint64_t messages;
	uint64_t most;  /* the test ends with the next one */
	int64_t from_ns, to_ns;
};

static const char rule[] = MEASURE_SERVER_MESSAGES;

/* --- the same message twice --- */

struct said {
	uint64_t hash, seq;
};

enum teller { BY_ANYBODY, BY_THE_SAME };

struct repeats {
	uint64_t answers;    /* messages that are one: each is new, as the request was */
	uint64_t n;          /* messages that told a node what it had been told before */
	uint64_t most;       /* how often it was told what it was told most often */
	uint64_t first, last;/* places of that */
};

/* The msg_id is new each time, and says nothing. */
static uint64_t hash_said(const struct trace *t, const struct event *e, enum teller teller)
{
	uint32_t request = trace_request(t, e) ? trace_exchange(t, e) : 0;
	uint64_t hash = (uint64_t)e->dst << 16 | (teller == BY_THE_SAME ? (uint64_t)e->src : 0);
	struct slice key, value;
	struct buf body = BUF_EMPTY;
	hash = hash_bytes(hash, &request, sizeof request);
	for (size_t pos = 0; json_member_next(e->text, &pos, &key, &value);) {
		if (field_is_message_id(key))
			continue;
		body.n = 0;
		json_canon(&body, value);
		hash += hash_bytes(hash_bytes(0, key.s, key.n), body.s, body.n); /* a sum, so that the order has no effect */
	}
	buf_done(&body);
	return hash;
}

static int by_hash(const void *a, const void *b)
{
	const struct said *x = a, *y = b;
	return x->hash != y->hash ? (x->hash < y->hash ? -1 : 1) : x->seq < y->seq ? -1 : 1;
}

static bool is_between_nodes(const struct play *p, const struct event *e)
{
	return e->kind == EVENT_SEND && !lane_is_client(&p->lanes, e->src) && !lane_is_client(&p->lanes, e->dst);
}

static struct repeats find_repeats(struct play *p, int64_t to_ns, enum teller teller)
{
	struct repeats r = { 0 };
	size_t n = 0;
	struct said *all = arena_alloc(&p->arena, (trace_count(p->trace) + 1) * sizeof *all);
	for (uint64_t s = 1; s <= trace_count(p->trace); s++) {
		const struct event *e = trace_at(p->trace, s);
		if (!is_between_nodes(p, e) || e->t_ns < p->costs->from_ns || e->t_ns > to_ns)
			continue;
		all[n++] = (struct said){ hash_said(p->trace, e, teller), s };
		r.answers += trace_request(p->trace, e) != NULL;
	}
	qsort(all, n, sizeof *all, by_hash);
	for (size_t i = 0, k; i < n; i = k) {
		for (k = i + 1; k < n && all[k].hash == all[i].hash; k++)
			;
		r.n += k - i - 1;
		if (k - i > r.most)
			r = (struct repeats){ r.answers, r.n, k - i, all[i].seq, all[k - 1].seq };
	}
	return r;
}

static const char *say_repeats(struct play *p, const struct repeats *r)
{
	const struct event *e = trace_at(p->trace, r->first);
	if (r->n == 0)
		return "; none of them repeated an earlier message";
	return play_text(p, "; %llu of them repeated an earlier message: %s was sent %s %llu times",
		(unsigned long long)r->n, lane_name(&p->lanes, e->dst), play_quote(p, e->text), (unsigned long long)r->most);
}

/* Which messages used the budget. */
static const char *say_commonest_type(struct play *p)
{
	uint32_t *count = arena_zero(&p->arena, (UINT16_MAX + 1) * sizeof *count);
	uint16_t commonest = 0;
	int64_t to_ns = p->costs->to_ns ? p->costs->to_ns : play_now(p);
	for (uint64_t s = 1; s <= trace_count(p->trace); s++) {
		const struct event *e = trace_at(p->trace, s);
		if (is_between_nodes(p, e) && e->t_ns >= p->costs->from_ns && e->t_ns <= to_ns &&
			++count[e->type] > count[commonest])
			commonest = e->type;
	}
	if (!commonest)
		return "";
	return play_text(p, "; the commonest type was %s (%u)", play_quote(p, trace_type_name(p->trace, commonest)),
		(unsigned)count[commonest]);
}

/* --- too many --- */

enum unit { IN_MESSAGES, IN_BYTES };

static double cost_of(const struct play *p, const struct counted_messages *counted, enum unit unit, uint64_t seq)
{
	const struct event *e = trace_at(p->trace, seq);
	if (!message_is_counted(p->trace, counted, e))
		return 0;
	return unit == IN_BYTES ? (double)e->text.n : 1;
}

static uint64_t first_beyond(const struct play *p, const struct counted_messages *counted, enum unit unit, double most)
{
	const double rounding_error = 1e-6;
	double sum = 0;
	for (uint64_t seq = 1; seq <= trace_count(p->trace); seq++) {
		sum += cost_of(p, counted, unit, seq);
		if (sum > most + rounding_error)
			return seq;
	}
	return 0;
}

uint64_t first_message_beyond(const struct play *p, struct counted_messages counted, double most)
{
	return first_beyond(p, &counted, IN_MESSAGES, most);
}

uint64_t first_bytes_beyond(const struct play *p, struct counted_messages counted, double most)
{
	return first_beyond(p, &counted, IN_BYTES, most);
}

static uint64_t first_beyond_budget(const struct play *p, double most)
{
	return first_message_beyond(p, (struct counted_messages){ p->costs->from_ns, .from = EVERY_SENDER }, most);
}

static _Noreturn void fail_costs(struct play *p, const char *broken, double most, const char *expected,
	const char *seen)
{
	struct repeats r = find_repeats(p, play_now(p), BY_ANYBODY);
	(play_fail)(p, &(struct finding){
		.rule = broken, .kind = broken == rule ? FINDING_COST : FINDING_OTHER, .expected = expected,
		.seen = play_text(p, "%s%s%s", seen, say_repeats(p, &r), broken == rule ? say_commonest_type(p) : ""),
		.hint = 4 * r.n > 3 * (p->costs->messages - r.answers) ?
			"which nodes need this update, and which already have it? How could the sender know?" :
			"what is the minimum number of messages per request, and which of yours could be batched?",
		.nodes = lanes_all_nodes(&p->lanes), .evidence = { r.n ? r.first : 0, r.n ? r.last : 0 },
		.property = broken == rule ? "message budget" : PROPERTY_PROTOCOL,
		.claims = { CLAIM_EXCESS(first_beyond_budget(p, most)) } });
}
#define fail_costs(p, ...) fail_costs(CHECK_HERE(p), __VA_ARGS__)

static size_t requests_of(const struct play *p)
{
	size_t n = 0;
	for (size_t i = 0; i < history_count(p->history); i++)
		n += op_is_request(history_at(p->history, i));
	return n;
}

static _Noreturn void fail_most(struct play *p)
{
	const struct costs *c = p->costs;
	double bound = p->test->day.per_request;
	const char *seen = play_text(p, "%llu messages after %zu requests, %.1f s after the first",
		(unsigned long long)c->messages, requests_of(p), (double)(play_now(p) - c->from_ns) / (double)NS_PER_S);
	if (c->most == STORM)
		fail_costs(p, "message traffic is bounded", (double)(STORM + c->excused),
			play_text(p, "far fewer than %llu messages between nodes", (unsigned long long)(STORM + c->excused)), seen);
	fail_costs(p, rule, (double)c->most, play_text(p, "at most %.4g: %llu for all %lld requests", bound,
		(unsigned long long)c->most, (long long)p->test->day.count), seen);
}

void costs_watch(struct play *p, const struct event *e)
{
	struct costs *c = p->costs;
	if (!is_between_nodes(p, e) || ++c->messages <= c->most + c->excused || p->phase != PLAY_PLAYING)
		return;
	if (c->most == STORM)
		c->excused = send_limit_excused(p);
	if (c->messages > c->most + c->excused)
		fail_most(p);
}

void play_cost_begins(struct play *p)
{
	p->counted.since_ns = play_now(p);
}

static void need_few_counted(struct play *p, struct counted_messages counted, enum unit unit, const char *what,
	double value, double most, const char *hint)
{
	struct counted_messages before = p->counted;
	double total = 0;
	for (uint64_t seq = 1; seq <= trace_count(p->trace); seq++)
		total += cost_of(p, &counted, unit, seq);
	uint64_t excess = value > most ? first_beyond(p, &counted, unit, total * most / value) : 0;
	p->counted = counted;
	need_within_limit(p, excess, what, value, most, "", hint);
	p->counted = before;
}

void need_few_messages(struct play *p, struct counted_messages counted, const char *what, double value, double most,
	const char *hint)
{
	need_few_counted(p, counted, IN_MESSAGES, what, value, most, hint);
}

void need_few_bytes(struct play *p, struct counted_messages counted, const char *what, double value, double most,
	const char *hint)
{
	need_few_counted(p, counted, IN_BYTES, what, value, most, hint);
}

void costs_begin(struct play *p)
{
	const struct day *day = &p->test->day;
	struct costs *c = p->costs = arena_zero(&p->arena, sizeof *c);
	play_cost_begins(p);
	c->from_ns = play_now(p);
	c->most = STORM;
	/* How many requests there will be is known when each is asked once. */
	if (day->per_request > 0 && day->count && !p->test->part->again && play_time_is_exact(p))
		c->most = (uint64_t)(day->per_request * (double)(day->count + day->at_once));
}

void costs_end(struct play *p)
{
	p->costs->to_ns = play_now(p);
	p->costs->most = STORM; /* what comes now is no part of the price */
}

/* --- the bounds --- */

static void need_few_per_request(struct play *p, uint64_t messages, double bound)
{
	const struct costs *c = p->costs;
	double requests = (double)requests_of(p), each = (double)messages / requests;
	bool exact = play_timed_limit(p, each, bound, "the exact limit on messages per request") > 0;
	play_measure(p, rule, each, "", exact ? play_text(p, "<= %.4g", bound) : NULL);
	if (bound <= 0 || each <= bound)
		return;
	double news = exact ? each : (double)(messages - find_repeats(p, c->to_ns, BY_THE_SAME).n) / requests / LENIENT;
	if (news > bound)
		fail_costs(p, rule, bound * requests, play_text(p, "at most %.4g", bound),
			play_text(p, "%.1f: %llu messages for %.0f requests", each, (unsigned long long)messages, requests));
}

void need_costs(struct play *p)
{
	const struct day *day = &p->test->day;
	const struct costs *c = p->costs;
	bool is_sample = fabric_samples_traffic(p->ops, p->fabric);
	uint64_t messages = is_sample ? 0 : measure_traffic(p, c->from_ns, c->to_ns + 1).server_messages;
	double node_seconds = (double)(c->to_ns - c->from_ns) / (double)NS_PER_S * p->lanes.nodes;
	if (requests_of(p) && messages)
		need_few_per_request(p, messages, day->per_request);
	if (day->per_node_s > 0 || !requests_of(p))
		need_within_limit(p, first_beyond_budget(p, day->per_node_s * node_seconds), "messages per node per second",
			(double)messages / node_seconds,
			play_timed_limit(p, (double)messages / node_seconds, day->per_node_s, "the limit on the message rate"), "",
			"`dlab replay` shows the messages: which ones are sent to every node, or sent repeatedly?");
}
