/* sidecar.c - a load-balancing proxy after Envoy: discovery, balancing policies, retries, outlier ejection, canaries.
 *
 * n1 is the sidecar, and the other nodes are hosts of one service. The grader is the application and the control
 * plane. In a call's op, `value` says whether it is idempotent. */
#include <math.h>

#include "field.h"
#include "live_check.h"
#include "live_setup.h"
#include "phase.h"
#include "parts/elective_pictures.h"
#include "query.h"
#include "scene.h"
#include "sidecar.h"
#include "situation.h"
#include "swarm.h"
#include "validation.h"

enum { SAMPLE = 400, AWKWARD_KEYS = 3 };

/* --- checks --- */

static void check(struct play *p)
{
	need_sidecar_rules(p, latest_config(p));
}

/* Enough calls have failed for an ejection, in a test that demands them. */
static bool may_eject(struct play *p)
{
	return lesson_part(p) >= PART_EJECT && attempts_since(p, 0, ANY_NODE) - successes_since(p, 0) >= EJECT_AFTER;
}

/* For a call that was sent while n1 had hosts. */
static void need_forwarded(struct play *p, const struct op *op)
{
	const struct proxied_call *call = proxied(op);
	need_reply(p, op);
	if (!call->attempts)
		fail_reply(p, op, (struct finding){ .kind = FINDING_LIVENESS,
			.rule = "availability: while there are hosts, every call is forwarded",
			.expected = "work with the call's id for one of the hosts",
			.seen = play_text(p, "%s, without an attempt", say_answer(p, op)),
			.lesson_rule = may_eject(p) ? RULE_HALF_IN_USE : RULE_FORWARDING,
			.hint = may_eject(p) ? "which hosts does n1 choose from? Can it eject every host?" :
			"which hosts does n1 choose from?" });
	if (op->status == OP_FAILED && call->served_by)
		fail_reply(p, op, (struct finding){ .kind = FINDING_SAFETY,
			.rule = "validity: error 11 means that the call had no effect",
			.expected = "error 13, which says that the outcome is unknown",
			.seen = play_text(p, "%s, but %s has run the job", say_answer(p, op),
				play_node_name(p, lane_first(call->served_by))),
			.hint = "after a timeout, can n1 know whether the request or the reply was lost?",
			.lesson_rule = RULE_HONEST_ERRORS });
}

/* --- calls --- */

/* Negative keys stand for long names that differ only at their ends. */
static const char *call_fields(struct play *p, int64_t key, bool is_idempotent)
{
	const char *name = key < 0 ? play_text(p, "user-%0300lld", (long long)-key) : key == 0 ? "" :
		key == 1 ? "Zo\\u00eb \\\"#1\\\"" :
		play_text(p, "user-%0*lld", key < AWKWARD_KEYS ? 300 : 1, (long long)key);
	return play_text(p, "\"key\":\"%s\",\"idempotent\":%s", name, is_idempotent ? "true" : "false");
}

static int64_t random_key(struct play *p)
{
	return (int64_t)rng_below(play_rng(p), 1000000000);
}

static const struct op *start_call(struct play *p, int64_t key, bool is_idempotent)
{
	struct op *op = send_call(p, call_fields(p, key, is_idempotent));
	op->key = key;
	op->value = is_idempotent;
	return op;
}

/* A call that is not idempotent, and may fail. */
static const struct op *call_once(struct play *p)
{
	const struct op *op = start_call(p, random_key(p), false);
	need_forwarded(p, op);
	return op;
}

/* An idempotent call that must succeed. Returns the host of its first attempt. */
static int route(struct play *p, int64_t key, const char *hint)
{
	const struct op *op = start_call(p, key, true);
	need_forwarded(p, op);
	bool needs_retry = lesson_part(p) >= PART_RETRY && !proxied(op)->served_by;
	need_success_under(p, needs_retry ? RULE_ONE_RETRY : RULE_FORWARDING, op, "a healthy host is available", hint);
	return proxied(op)->first_host;
}

static const char forwarding_hint[] = "does n1 send work to a host, and reply with call_ok after work_ok?";

/* Sends calls one after another. Returns the mark before them. */
static size_t route_many(struct play *p, int count)
{
	size_t mark = proxy_mark(p);
	for (int i = 0; i < count; i++)
		route(p, random_key(p), forwarding_hint);
	return mark;
}

static int any_host(struct play *p)
{
	return random_backend(p, play_rng(p));
}

static int next_host(int host)
{
	return host % HOSTS + 1;
}

static void tune_all(struct play *p, int64_t fail_next)
{
	for (int host = 1; host <= HOSTS; host++)
		tune_backend(p, host, 0, fail_next);
}

/* --- shares --- */

struct range { int least, most; };

/* A binomial count is below the range, or above it, with a probability of less than one in a billion each. */
static struct range binomial_range(int n, double probability)
{
	struct range r = { 0, n };
	double below = 0, above = 0;
	for (int k = 0; k <= n; k++) {
		double log_ways = lgamma(n + 1) - lgamma(k + 1) - lgamma(n - k + 1);
		below += exp(log_ways + k * log(probability) + (n - k) * log1p(-probability));
		above += exp(log_ways + (n - k) * log(probability) + k * log1p(-probability));
		r.least += below < 1e-9;
		r.most -= above < 1e-9;
	}
	return r;
}

/* Claims the host's last three errors, and a success from each gap between them. */
static void claim_outcomes(struct play *p, int host, struct finding *f)
{
	int errors = 0;
	bool wants_success = false, was_reset = false;
	for (uint64_t seq = trace_count(play_trace(p)); seq > 0 && errors < EJECT_AFTER; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind != EVENT_SEND || e->src != host || e->dst != PROXY)
			continue;
		if (event_is(p, e, "error")) {
			finding_add_claim(f, (struct finding_claim)CLAIM(seq, "failed"));
			errors++;
			wants_success = true;
		} else if (wants_success && event_is(p, e, "work_ok")) {
			finding_add_claim(f, (struct finding_claim)CLAIM(seq, "succeeded"));
			wants_success = false;
			was_reset = true;
		}
	}
	if (errors == EJECT_AFTER && was_reset)
		f->seen = play_text(p, "%s. It had succeeded between its last three errors", f->seen);
}

static void need_share(struct play *p, size_t mark, int host, struct range r, int lesson_rule, const char *rule,
	const char *hint)
{
	int got = attempts_since(p, mark, host);
	const struct config *newest = latest_config(p);
	for (const struct config *c = newest->earlier; c; c = c->earlier)
		newest = c->epoch > newest->epoch ? c : newest;
	if (got >= r.least && got <= r.most)
		return;
	const char *attempts = play_text(p, "%d attempt%s", got, got == 1 ? "" : "s");
	struct finding f = { .rule = rule, .kind = FINDING_OTHER, .nodes = lane_bit(PROXY) | lane_bit(host), .hint = hint,
		.expected = play_text(p, "%s gets %d to %d of %d attempts, after %s", play_node_name(p, host), r.least, r.most,
			attempts_since(p, mark, ANY_NODE), play_quote(p, newest->op->request)),
		.seen = play_text(p, "%s got %s", play_node_name(p, host), attempts),
		.lesson_rule = lesson_rule, .subject = SUBJECT("host", play_node_name(p, host), 0),
		.claims = { CLAIM(newest->op->call_seq, "got the configuration"),
			CLAIM_NEVER(PROXY, play_text(p, "gave it %s%s", got && got < r.least ? "only " : "", attempts)) } };
	if (lesson_rule == RULE_EJECTION && got < r.least)
		claim_outcomes(p, host, &f);
	play_fail(p, &f);
}

static void need_turns(struct play *p, const struct config *c)
{
	enum { ROUNDS = 6 };
	int hosts = 0;
	for (int host = 1; host <= HOSTS; host++)
		hosts += c->weights[host] > 0;
	size_t mark = route_many(p, ROUNDS * hosts);
	for (int host = 1; host <= HOSTS; host++)
		if (c->weights[host])
			need_share(p, mark, host, (struct range){ ROUNDS - 1, ROUNDS + 1 }, RULE_ROUND_ROBIN,
				"round-robin: the hosts take turns",
				"does each call go to the next host of the newest configuration, whatever its weight?");
}

/* --- discovery --- */

static void play_round_robin(struct play *p)
{
	struct config c = all_hosts(p, ROUND_ROBIN);
	c.weights[any_host(p)] = 3;
	configure_sidecar(p, c);
	need_turns(p, &c);
}

static void need_no_hosts(struct play *p)
{
	const struct op *op = start_call(p, random_key(p), true);
	need_reply(p, op);
	if (op->code != ERROR_REFUSED)
		fail_reply(p, op, (struct finding){ .rule = "discovery: a call is refused while there are no hosts",
			.kind = FINDING_OTHER, .expected = "error 11",
			.seen = say_answer(p, op), .hint = "what does n1 do when its list of hosts is empty?",
			.lesson_rule = RULE_NO_HOSTS });
}

static void play_updates(struct play *p)
{
	struct config c = all_hosts(p, ROUND_ROBIN), stale = c;
	int added = any_host(p), removed = next_host(added);
	need_no_hosts(p);
	c.weights[added] = 0;
	configure_sidecar(p, c);
	need_turns(p, &c);
	c.weights[added] = 1;
	c.weights[removed] = 0;
	configure_sidecar(p, c);
	stale.epoch = latest_config(p)->epoch - 2;
	configure_sidecar(p, stale);
	stale.epoch++;
	configure_sidecar(p, stale);
	need_turns(p, &c);
	configure_sidecar(p, (struct config){ .policy = ROUND_ROBIN });
	need_no_hosts(p);
	configure_sidecar(p, *latest_config(p)); /* the same update again */
	configure_sidecar(p, stale);
	need_no_hosts(p);
	configure_sidecar(p, c);
	need_turns(p, &c);
}

/* A sidecar may begin each configuration at a random host, so only a host that is starved proves a mistake. */
static void update_before_each_call(struct play *p)
{
	enum { CALLS = 25 * HOSTS };
	size_t mark = proxy_mark(p);
	for (int i = 0; i < CALLS; i++) {
		configure_sidecar(p, all_hosts(p, ROUND_ROBIN));
		route_many(p, 1);
	}
	for (int host = 1; host <= HOSTS; host++)
		need_share(p, mark, host, binomial_range(CALLS, 1.0 / HOSTS), RULE_ROUND_ROBIN,
			"round-robin: the hosts take turns",
			"an update with the same hosts came before each call. Does an update reset the turn to the first host?");
}

/* --- balancing --- */

/* The weights of the hosts in use add up to ten. They share what the canary leaves. */
static void need_weighted(struct play *p, const struct config *c, int calls, int ejected, const char *hint)
{
	size_t mark = route_many(p, calls);
	for (int host = 1; host <= HOSTS; host++)
		if (c->weights[host] && host != ejected)
			need_share(p, mark, host, binomial_range(calls, c->weights[host] * (100 - c->percent) / 1000.0),
				RULE_WEIGHTED, "weighted balancing: a host's share is proportional to its weight", hint);
}

static void play_weighted(struct play *p)
{
	int light = any_host(p), heavy = next_host(next_host(light));
	struct config c = { .policy = WEIGHTED };
	c.weights[light] = 1;
	c.weights[next_host(light)] = 3;
	c.weights[heavy] = 6;
	configure_sidecar(p, c);
	need_weighted(p, &c, SAMPLE, PROXY,
		"is each host chosen in proportion to its weight? Check the comparison at the edge of each host's interval");
	c.weights[light] = 6;
	c.weights[heavy] = 1;
	configure_sidecar(p, c);
	need_weighted(p, &c, SAMPLE / 4, PROXY, "this update changed only the weights. Does n1 use the new ones?");
}

struct slow_call { const struct op *op; int slow_host; };

static bool went_to_slow_host(const struct slow_call *c)
{
	return proxied(c->op)->attempts && proxied(c->op)->first_host == c->slow_host;
}

static bool has_ended_or_is_slow(struct play *, void *arg)
{
	const struct slow_call *c = arg;
	return c->op->status != OP_PENDING || went_to_slow_host(c);
}

/* A call is sent only while all fast hosts are idle, so the verdict depends neither on timing nor on ties. */
static void avoid_slow_host(struct play *p, int slow_host)
{
	const struct op *busy = NULL;
	size_t mark = proxy_mark(p);
	for (int i = 0; i < 4 * HOSTS; i++) {
		struct slow_call c = { start_call(p, random_key(p), false), slow_host };
		play_until(p, has_ended_or_is_slow, &c, 6000);
		if (!went_to_slow_host(&c)) {
			need_forwarded(p, c.op);
			continue;
		}
		if (busy && busy->status == OP_PENDING) {
			check(p);
			FAIL_OPS(p, OPS(busy, c.op),
				.rule = "least connections: a call goes to a host with the fewest attempts in flight",
				.kind = FINDING_OTHER, .expected = "an idle host",
				.seen = play_text(p, "%s, although the attempt of %s was still in flight there",
					say_event(p, proxied(c.op)->first_sent), say_time(p, busy->call_ns)),
				.hint = "does a host's count rise with each attempt, and fall again when the attempt ends?",
				.lesson_rule = RULE_LEAST_CONNECTIONS, .subject = SUBJECT("host", play_node_name(p, slow_host), 0),
				.claims = { CLAIM(proxied(busy)->first_sent, "sent it a call"),
					CLAIM_WRONG(proxied(c.op)->first_sent, "sent it another") });
		}
		busy = c.op;
	}
	need_replies(p, mark);
}

/* Dozens of attempts are in flight at one host during an update. Once they have ended, it counts as idle: no more and
 * no less. */
static void update_while_busy(struct play *p)
{
	enum { CALLS = 68 };
	int host = any_host(p);
	struct config only = { .policy = ROUND_ROBIN };
	only.weights[host] = 1;
	configure_sidecar(p, only);
	delay_backend(p, host, 100);
	size_t mark = proxy_mark(p);
	for (int i = 0; i < CALLS; i++)
		start_call(p, random_key(p), false);
	play_for(p, 1);
	configure_sidecar(p, all_hosts(p, LEAST_CONN));
	for (size_t i = mark; i < mark + CALLS; i++)
		need_success_under(p, RULE_FORWARDING, history_at(play_history(p), i), "its host is healthy",
			"does n1 keep track of every call in progress, however many there are, and also during an update?");
	avoid_slow_host(p, host);
	play_heal(p);
	delay_backend(p, next_host(host), 100);
	only.policy = LEAST_CONN;
	only.weights[next_host(host)] = 1;
	configure_sidecar(p, only);
	avoid_slow_host(p, next_host(host));
	play_heal(p);
}

static void slow_down_in_turn(struct play *p)
{
	configure_sidecar(p, all_hosts(p, LEAST_CONN));
	for (int host = 1; host <= HOSTS; host++) {
		delay_backend(p, host, 100);
		avoid_slow_host(p, host);
		play_heal(p);
	}
}

static void play_least_conn(struct play *p)
{
	play_phases(p, NULL);
	route_many(p, 1);
}

enum { RING_KEYS = 120 };

struct placement {
	int64_t key;
	int host;
	uint64_t sent;
};

/* The first attempt of the latest call. */
static uint64_t last_attempt(struct play *p)
{
	return proxied(history_at(play_history(p), proxy_mark(p) - 1))->first_sent;
}

static void need_same_hosts(struct play *p, const struct placement *keys, int removed, const char *after,
	const char *hint)
{
	for (int i = 0; i < RING_KEYS; i++) {
		int host = route(p, keys[i].key, forwarding_hint);
		if (host != keys[i].host && keys[i].host != removed)
			FAIL_OPS(p, OPS(history_at(play_history(p), proxy_mark(p) - 1)), .hint = hint,
				.rule = "consistent hashing: a key moves only while its host is missing", .kind = FINDING_OTHER,
				.expected = play_text(p, "user-%lld goes to %s, as it did at first", (long long)keys[i].key,
					play_node_name(p, keys[i].host)),
				.seen = play_text(p, "it went to %s after %s", play_node_name(p, host), after),
				.lesson_rule = RULE_RING_HASH,
				.subject = SUBJECT("key", play_text(p, "user-%lld", (long long)keys[i].key), 0),
				.claims = { CLAIM(keys[i].sent, play_text(p, "sent it to %s", play_node_name(p, keys[i].host))),
					CLAIM_WRONG(last_attempt(p), play_text(p, "sent it to %s", play_node_name(p, host))) });
	}
}

static void need_spread_keys(struct play *p, size_t mark, const char *hint)
{
	for (int host = 1; host <= HOSTS; host++)
		need_share(p, mark, host, (struct range){ 1, RING_KEYS * 2 / 3 },
			RULE_SPREAD_OF_KEYS, "consistent hashing: keys spread over all hosts", hint);
}

static void play_ring_hash(struct play *p)
{
	struct placement keys[RING_KEYS];
	struct config c = all_hosts(p, RING_HASH);
	configure_sidecar(p, c);
	size_t mark = proxy_mark(p);
	for (int i = 0; i < RING_KEYS; i++) {
		keys[i].key = random_key(p);
		keys[i].host = route(p, keys[i].key, forwarding_hint);
		keys[i].sent = last_attempt(p);
	}
	need_spread_keys(p, mark,
		"does each host have at least 50 points on the ring? Does the hash function mix similar strings well?");
	mark = proxy_mark(p);
	for (int i = 0; i < RING_KEYS; i++)
		route(p, -AWKWARD_KEYS - random_key(p), forwarding_hint);
	need_spread_keys(p, mark, "these keys are long, and differ only at their ends. Does n1 hash the whole key?");
	int removed = any_host(p);
	c.weights[removed] = 0;
	configure_sidecar(p, c);
	need_same_hosts(p, keys, removed, play_text(p, "%s was removed", play_node_name(p, removed)),
		"does a key's host depend on the number of hosts, as with a hash modulo n, or on earlier calls?");
	c.weights[removed] = 1;
	c.weights[next_host(removed)] = 5;
	c.is_reversed = true;
	configure_sidecar(p, c);
	need_same_hosts(p, keys, PROXY, "all hosts were listed again, in another order and with other weights",
		"do a host's points depend only on its name?");
}

/* --- retries --- */

/* The faulty host is one that the policy has chosen, because a policy may always break ties in the same way. */
static void retry_under(struct play *p, enum policy policy)
{
	configure_sidecar(p, all_hosts(p, policy));
	int host = route(p, random_key(p), forwarding_hint);
	tune_backend(p, host, 0, FAIL_ALL);
	for (int i = 0; i < HOSTS * EJECT_AFTER; i++)
		route(p, random_key(p), "does the retry avoid the host that has failed, under every policy?");
	tune_backend(p, host, 0, 0);
}

/* The attempt fails when there is no host left to retry on. */
static void retry_without_hosts(struct play *p)
{
	int64_t key = sidecar_subject(p)->key;
	int host = sidecar_subject(p)->host;
	struct config c = { .policy = ROUND_ROBIN };
	c.weights[host] = 1;
	configure_sidecar(p, c);
	need_forwarded(p, start_call(p, key, true));
	play_kill(p, host);
	const struct op *op = start_call(p, key, true);
	play_for(p, MARGIN_MS);
	configure_sidecar(p, (struct config){ .policy = ROUND_ROBIN });
	need_forwarded(p, op);
}

/* While the first attempt waits for a crashed host, an update replaces the only other one. */
static void replace_other_host(struct play *p)
{
	int crashed = sidecar_subject(p)->host, removed = next_host(crashed), added = next_host(removed);
	struct config c = { .policy = RING_HASH };
	tune_backend(p, removed, 0, 0);
	tune_backend(p, added, 0, 0);
	play_for(p, EJECT_MS + MARGIN_MS);
	c.weights[crashed] = c.weights[removed] = 1;
	configure_sidecar(p, c);
	const struct op *op = start_call(p, sidecar_subject(p)->key, true);
	play_for(p, MARGIN_MS);
	c.weights[removed] = 0;
	c.weights[added] = 1;
	configure_sidecar(p, c);
	play_sometimes(p, op->status == OP_PENDING, "an update replaces a host during a call's first attempt");
	need_forwarded(p, op);
	need_success_under(p, RULE_ONE_RETRY, op, "a healthy host is in use",
		"an update arrived during the first attempt. Does the retry choose "
		"among the hosts of the newest configuration?");
}

static void play_idempotent(struct play *p)
{
	int64_t key = random_key(p);
	configure_sidecar(p, all_hosts(p, RING_HASH));
	int host = route(p, key, forwarding_hint);
	tune_backend(p, host, 0, FAIL_ALL);
	route(p, key, "is an idempotent call retried after an error? Does the retry avoid the host that has failed?");
	play_kill(p, host);
	route(p, key, "is an idempotent call retried after a timeout, on another host?");
	play_start(p, host);
	*sidecar_subject(p) = (struct subject){ host, key };
}

static void retry_under_other_policies(struct play *p)
{
	retry_under(p, ROUND_ROBIN);
	retry_under(p, WEIGHTED);
	retry_under(p, LEAST_CONN);
}

static void fail_both_attempts(struct play *p)
{
	tune_all(p, FAIL_ALL);
	need_forwarded(p, start_call(p, sidecar_subject(p)->key, true));
}

static void play_at_most_once(struct play *p)
{
	configure_sidecar(p, all_hosts(p, ROUND_ROBIN));
	route_many(p, 1);
	need_injected_failure(p, any_host(p), 0);
	tune_all(p, 1);
	call_once(p);
	tune_all(p, 0);
}

static void lose_replies(struct play *p)
{
	play_cut_one_way(p, lanes_all_nodes(play_lanes(p)) & ~lane_bit(PROXY), lane_bit(PROXY));
	call_once(p);
	need_forwarded(p, start_call(p, random_key(p), true));
	play_for(p, MARGIN_MS);
}

/* --- outlier ejection --- */

/* Returns the call that was the host's third failure; NULL if the host no longer gets calls before that. */
static const struct op *fail_until_ejected(struct play *p, int host)
{
	size_t mark = proxy_mark(p);
	for (int i = 0; i < 2 * HOSTS * EJECT_AFTER; i++) {
		const struct op *op = call_once(p);
		if (attempts_since(p, mark, host) == EJECT_AFTER)
			return op;
	}
	return NULL;
}

static const char ejection_hint[] = "do both errors and timeouts count as failures? Is an ejected host left out of the "
	"choice?";

/* The host is healthy again, but n1 cannot know that. In real time,
 * only the call is certain to precede the ejection. */
static void need_ejection(struct play *p, int host, const struct op *third, const char *hint)
{
	int64_t until_ns = (play_time_is_exact(p) ? third->return_ns : third->call_ns) + (EJECT_MS - MARGIN_MS) * NS_PER_MS;
	for (; play_now(p) < until_ns; play_for(p, 30)) {
		const struct op *op = call_once(p);
		if (proxied(op)->first_host == host && op->return_ns < until_ns)
			FAIL_OPS(p, OPS(third, op),
				.rule = "outlier ejection: a host that keeps failing gets no calls for a second", .kind = FINDING_OTHER,
				.expected = play_text(p, "no attempt at %s, whose third consecutive failure was at %s",
					play_node_name(p, host), say_time(p, third->return_ns)),
				.seen = say_event(p, proxied(op)->first_sent), .hint = hint,
				.lesson_rule = RULE_EJECTION, .subject = SUBJECT("host", play_node_name(p, host), 0),
				.claims = { CLAIM(third->return_seq, "saw its third failure"),
					CLAIM_WRONG(proxied(op)->first_sent, "sent it a call") });
	}
}

static void need_return(struct play *p, int host, const struct op *third)
{
	int64_t left_ms = EJECT_MS + MARGIN_MS - (third ? (play_now(p) - third->return_ns) / NS_PER_MS : 0);
	play_for(p, left_ms > 0 ? left_ms : 0);
	need_share(p, route_many(p, 3 * HOSTS), host, (struct range){ 1, 3 * HOSTS }, RULE_EJECTION,
		"outlier ejection: a host returns",
		"does an ejection end after a second?");
}

/* Ejects the failing host under two policies, by which the others must share the calls. Each sample takes less time
 * than an ejection lasts. */
static void need_fair_shares(struct play *p, int ejected)
{
	enum { ROUNDS = 8 };
	fail_until_ejected(p, ejected);
	size_t mark = route_many(p, ROUNDS * (HOSTS - 1));
	check(p);
	for (int host = next_host(ejected); host != ejected; host = next_host(host))
		need_share(p, mark, host, (struct range){ ROUNDS - 2, ROUNDS + 2 }, RULE_ROUND_ROBIN,
			"round-robin: the hosts take turns",
			"one host is ejected. Do the others take turns, or does one of them get its calls?");
	struct config c = all_hosts(p, WEIGHTED);
	c.weights[ejected] = 10;
	c.weights[next_host(ejected)] = 8;
	play_for(p, EJECT_MS + MARGIN_MS);
	configure_sidecar(p, c);
	fail_until_ejected(p, ejected);
	need_weighted(p, &c, SAMPLE / 2, ejected, "one host is ejected. Is its weight left out of the total?");
}

/* The host never recovers, and is ejected again after its return. need_sidecar_rules checks each call. */
static void eject_repeatedly(struct play *p)
{
	int host = sidecar_subject(p)->host;
	tune_backend(p, host, 0, FAIL_ALL);
	need_fair_shares(p, host);
	for (enum policy policy = ROUND_ROBIN; policy < POLICIES; policy++) {
		play_for(p, EJECT_MS + MARGIN_MS);
		configure_sidecar(p, all_hosts(p, policy));
		for (int i = 0; i < 8 * HOSTS; i++)
			call_once(p);
	}
}

/* Each ejection lasts a second, however many came before it. */
static void return_repeatedly(struct play *p)
{
	int host = sidecar_subject(p)->host;
	configure_sidecar(p, all_hosts(p, ROUND_ROBIN));
	for (int round = 0; round < 4; round++) {
		play_for(p, EJECT_MS + MARGIN_MS);
		size_t mark = proxy_mark(p);
		fail_until_ejected(p, host);
		need_share(p, mark, host, (struct range){ 1, EJECT_AFTER }, RULE_EJECTION, "outlier ejection: a host returns",
			"this host keeps failing. Does every ejection end after a second, also a repeated one?");
	}
}

/* Failures count as consecutive, however far apart they are, and whatever stale updates arrive in between. */
static void fail_rarely(struct play *p)
{
	enum { PAUSE_MS = 11000 };
	int host = sidecar_subject(p)->host;
	struct config stale = all_hosts(p, WEIGHTED);
	const struct op *op = NULL;
	stale.epoch = latest_config(p)->epoch - 1;
	for (int failures = 0; failures < EJECT_AFTER; failures++) {
		play_for(p, PAUSE_MS);
		configure_sidecar(p, stale);
		tune_backend(p, host, 0, 1);
		for (int i = 0; i < 2 * HOSTS && (i == 0 || proxied(op)->first_host != host); i++)
			op = call_once(p);
	}
	configure_sidecar(p, stale);
	if (proxied(op)->first_host == host)
		need_ejection(p, host, op, "these failures were 11 s apart. Does only a success reset the count? Is a stale "
			"update ignored as a whole?");
	need_return(p, host, op);
}

/* The host's work_ok for an earlier attempt is delayed, and arrives during its ejection. */
static void succeed_late(struct play *p)
{
	enum { HOLD_MS = 300, STEP_MS = 5 };
	int host = sidecar_subject(p)->host;
	size_t mark = proxy_mark(p);
	const struct op *late = NULL;
	play_fault(p, (struct fault){ .kind = FAULT_HOLD, .from = lane_bit(host), .to = lane_bit(PROXY),
		.mean_ns = HOLD_MS * NS_PER_MS });
	for (int i = 0; i < 2 * HOSTS && !attempts_since(p, mark, host); i++) {
		late = start_call(p, random_key(p), false);
		play_for(p, STEP_MS);
	}
	tune_backend(p, host, 0, EJECT_AFTER);
	const struct op *third = fail_until_ejected(p, host);
	bool is_late = third && late && late->status == OP_PENDING;
	play_sometimes(p, is_late, "a work_ok arrives during an ejection");
	if (is_late)
		need_ejection(p, host, third, "the work_ok for an earlier attempt was delayed until after that failure. Does a "
			"success only reset the count, and leave the ejection in place?");
	need_return(p, host, third);
}

static void play_errors(struct play *p)
{
	int host = any_host(p);
	configure_sidecar(p, all_hosts(p, ROUND_ROBIN));
	for (int round = 0; round < 2; round++) {
		tune_backend(p, host, 0, EJECT_AFTER - 1);
		size_t mark = proxy_mark(p);
		for (int i = 0; i < 5 * HOSTS; i++)
			call_once(p);
		need_share(p, mark, host, (struct range){ 4, 6 }, RULE_EJECTION,
			"outlier ejection: two failures are not enough",
			round == 0 ? "does it take three failures in a row to eject a host?" : "does a success reset the count?");
	}
	tune_backend(p, host, 0, EJECT_AFTER);
	const struct op *third = fail_until_ejected(p, host);
	if (third)
		need_ejection(p, host, third, ejection_hint);
	need_return(p, host, third);
	sidecar_subject(p)->host = host;
}

static void play_timeouts(struct play *p)
{
	int host = any_host(p);
	configure_sidecar(p, all_hosts(p, ROUND_ROBIN));
	play_kill(p, host);
	const struct op *third = fail_until_ejected(p, host);
	play_start(p, host);
	if (third)
		need_ejection(p, host, third, ejection_hint);
	need_return(p, host, third);
}

/* Two of three hosts fail, so one of the two stays in use. A canary is not a fourth host. */
static void fail_majority(struct play *p)
{
	int healthy = any_host(p);
	bool has_canary = play_phase_number(p) != 0;
	struct config c = all_hosts(p, ROUND_ROBIN);
	c.canary = has_canary ? next_host(healthy) : 0;
	c.weights[next_host(healthy)] = 0;
	configure_sidecar(p, c);
	tune_all(p, FAIL_ALL);
	tune_backend(p, healthy, 0, 0);
	for (int i = 0; i < 2 * HOSTS * EJECT_AFTER; i++)
		call_once(p);
	size_t mark = proxy_mark(p);
	for (int i = 0; i < 2 * HOSTS; i++)
		call_once(p);
	need_many_under(p, RULE_HALF_IN_USE, "calls to the two failing hosts of three", 2 * HOSTS - attempts_since(p, mark,
		healthy), 1,
		"outlier ejection: half of the hosts stay in use", has_canary ?
		"one of three hosts is less than half. Does n1 count the canary as a host?" :
		"one of three hosts is less than half. How does n1 round?");
}

/* A node fails, and is then removed or becomes the canary. One of the two remaining hosts must still be ejected. */
static void fail_beside_unlisted(struct play *p)
{
	int unlisted = any_host(p), percent = (int)play_phase_number(p);
	struct config c = { .policy = ROUND_ROBIN, .canary = percent ? unlisted : 0, .percent = percent };
	int failing = next_host(unlisted);
	tune_all(p, 0);
	configure_sidecar(p, all_hosts(p, ROUND_ROBIN));
	play_for(p, EJECT_MS + MARGIN_MS);
	route_many(p, 2 * HOSTS);
	play_for(p, EJECT_MS + MARGIN_MS); /* now no host can still be ejected */
	tune_backend(p, unlisted, 0, FAIL_ALL);
	fail_until_ejected(p, unlisted);
	c.weights[failing] = c.weights[next_host(failing)] = 1;
	configure_sidecar(p, c);
	tune_backend(p, failing, 0, FAIL_ALL);
	for (int i = 0; i < 10 * HOSTS; i++)
		call_once(p);
}

/* Half of the hosts are ejected, also for retries. Then an update leaves only those. */
static void fail_half(struct play *p)
{
	int first = any_host(p);
	struct config c = { .policy = ROUND_ROBIN };
	configure_sidecar(p, all_hosts(p, ROUND_ROBIN));
	for (int i = 0, host = first; i < HOSTS / 2; i++, host = next_host(host)) {
		tune_backend(p, host, 0, FAIL_ALL);
		c.weights[host] = 1;
	}
	for (int i = 0; i < 2 * HOSTS * EJECT_AFTER; i++)
		need_forwarded(p, start_call(p, random_key(p), true));
	configure_sidecar(p, c);
	call_once(p);
	tune_all(p, 0);
	play_for(p, EJECT_MS + MARGIN_MS);
}

static void play_all_fail(struct play *p)
{
	configure_sidecar(p, all_hosts(p, ROUND_ROBIN));
	tune_all(p, FAIL_ALL);
	for (int i = 0; i < 2 * HOSTS * EJECT_AFTER; i++)
		call_once(p);
	tune_all(p, 0);
	size_t mark = route_many(p, 2 * HOSTS);
	int used = 0;
	for (int host = 1; host <= HOSTS; host++)
		used += attempts_since(p, mark, host) > 0;
	need_many_under(p, RULE_HALF_IN_USE, "hosts in use after all have failed", used, HOSTS / 2,
		"outlier ejection: half of the hosts stay in use",
		"can n1 eject more than half of the hosts? The few that remain would be overloaded");
	play_for(p, EJECT_MS + MARGIN_MS);
	route_many(p, 2 * HOSTS);
}

/* --- canaries --- */

static void weigh_beside_canary(struct play *p)
{
	int canary = any_host(p);
	struct config c = { .policy = WEIGHTED, .canary = canary, .percent = 50 };
	for (int host = next_host(canary), i = 0; host != canary; host = next_host(host), i++)
		c.weights[host] = i == 1 ? 4 : 3;
	tune_all(p, 0);
	play_for(p, EJECT_MS + MARGIN_MS); /* the failures of the former canary may have ejected it as a host */
	configure_sidecar(p, c);
	need_weighted(p, &c, SAMPLE, PROXY, "the canary gets half of the calls. Is the choice among the hosts independent "
		"of that decision, and is the canary left out of the total weight?");
}

/* The canary is the only healthy node, and still gets no retry. need_sidecar_rules checks each attempt. */
static void fail_beside_canary(struct play *p)
{
	struct config c = all_hosts(p, ROUND_ROBIN);
	c.canary = any_host(p);
	c.weights[c.canary] = 0;
	c.percent = 50;
	tune_all(p, FAIL_ALL);
	tune_backend(p, c.canary, 0, 0);
	configure_sidecar(p, c);
	for (int i = 0; i < 10 * HOSTS; i++)
		need_forwarded(p, start_call(p, random_key(p), true));
}

static void play_canary(struct play *p)
{
	enum { FEW = 200 };
	const char *rule = "traffic split: the canary gets its percentage";
	const char *hint = "does n1 decide between the canary and the other hosts first, and only then apply the policy?";
	struct config c = all_hosts(p, ROUND_ROBIN);
	c.canary = any_host(p);
	c.weights[c.canary] = 0;
	configure_sidecar(p, c);
	route_many(p, FEW); /* at 0 %, the canary counts as not listed */
	c.percent = 5;
	configure_sidecar(p, c);
	need_share(p, route_many(p, SAMPLE), c.canary, binomial_range(SAMPLE, 0.05), RULE_TRAFFIC_SPLIT, rule, hint);
	c.percent = 50;
	configure_sidecar(p, c);
	need_share(p, route_many(p, FEW), c.canary, binomial_range(FEW, 0.5), RULE_TRAFFIC_SPLIT, rule, hint);
	c.percent = 100;
	configure_sidecar(p, c);
	need_share(p, route_many(p, 20), c.canary, (struct range){ 20, 20 }, RULE_TRAFFIC_SPLIT, rule, hint);
	tune_backend(p, c.canary, 0, FAIL_ALL);
	size_t mark = proxy_mark(p);
	for (int i = 0; i < 2 * EJECT_AFTER; i++)
		route(p, random_key(p), "does the retry of a call that failed on the canary go to one of the other hosts?");
	need_share(p, mark, c.canary, (struct range){ 2 * EJECT_AFTER, 2 * EJECT_AFTER }, RULE_CANARY_STAYS, rule,
		"does the canary keep its share, however often it has failed?");
	c.canary = c.percent = 0;
	configure_sidecar(p, c);
	need_turns(p, &c);
}

/* --- random workloads --- */

static void begin(struct play *p)
{
	configure_sidecar(p, all_hosts(p, ROUND_ROBIN));
}

static void next_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	uint64_t dice = rng_below(rng, 10);
	if (dice == 0) {
		write_update(p, op, rng, body);
	} else if (dice == 1 && swarm_option(p, "faulty hosts")) {
		write_backend_request(p, op, rng, body);
	} else {
		op->value = (int64_t)rng_below(rng, 2);
		op->key = (int64_t)rng_below(rng, (uint64_t)swarm_range(p, "keys", 1, 20, 100));
		write_call(p, op, body, call_fields(p, op->key, op->value));
	}
}

static const struct op *probe(struct play *p, int key)
{
	return start_call(p, key, true);
}

/* A rejected update changes nothing, not even the epoch. */
static void reject_updates(struct play *p)
{
#define UPDATE "{\"type\":\"update\",\"epoch\":1000000,\"policy\":\"round_robin\""
	static const char *const updates[] = { UPDATE "}", UPDATE ",\"hosts\":[\"n2\"]}",
		UPDATE ",\"hosts\":{\"n2\":1},\"canary\":\"n3\"}", NULL };
	struct config c = all_hosts(p, ROUND_ROBIN);
	need_rejected(p, PROXY, updates);
	c.weights[1] = 0;
	configure_sidecar(p, c);
	route_many(p, 2 * HOSTS);
}

/* A count of attempts in flight that went wrong during the faults shows when only two hosts compete. */
static void compare_counts(struct play *p)
{
	configure_sidecar(p, all_hosts(p, ROUND_ROBIN));
	play_for(p, EJECT_MS + MARGIN_MS);
	for (int host = 1; host < play_nodes(p); host++)
		call_once(p);
	play_for(p, EJECT_MS + MARGIN_MS);
	for (int host = 2; host < play_nodes(p); host++) {
		struct config c = { .policy = LEAST_CONN };
		c.weights[host - 1] = c.weights[host] = 1;
		configure_sidecar(p, c);
		size_t mark = proxy_mark(p);
		for (int i = 0; i < HOSTS; i++)
			start_call(p, random_key(p), false);
		need_replies(p, mark);
		play_for(p, 1);
	}
	check(p);
}

static bool compares_counts(struct play *p)
{
	return swarm_option(p, "pairs of hosts") && play_seed(p) % 2;
}

static void recover(struct play *p)
{
	for (size_t i = 0; i < proxy_mark(p); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (proxied(op) && op_counts(op))
			need_forwarded(p, op);
	}
	check(p);
	need_service_restored(p, probe, 0, 3 * EJECT_MS, forwarding_hint);
}

static void need_rejected_tune_ignored(struct play *p)
{
	int host = play_nodes(p) - 1;
	tune_backend(p, host, 0, 0);
	need_rejected(p, host, (const char *const[]){ "{\"type\":\"tune\",\"fail_next\":1}", NULL });
	need_success_under(p, RULE_MALFORMED, send_work(p, host, ATTEMPT_MS), "the tune with fail_next 1 got error 12",
		"does tune check both fields before it sets either, and return after the error?");
}

static void need_rejected_calls_dropped(struct play *p, size_t mark)
{
	for (size_t i = mark; i < proxy_mark(p); i++) {
		const struct op *op = history_at(play_history(p), i);
		FOR_EVENTS(e, p, op->call_seq, EVENT_SEND, "work")
			if (e->cause == op->call_seq && op->code == ERROR_MALFORMED)
				FAIL_OPS(p, OPS(op), .rule = "input validation: a rejected request has no effect",
					.kind = FINDING_SAFETY,
					.expected = play_text(p, "no attempt for %s, which got error 12", play_quote(p, op->request)),
					.seen = say_event(p, e->seq), .hint = "does the handler return after the error?",
					.lesson_rule = RULE_MALFORMED, .subject = SUBJECT("request", op->f, op->call_seq),
					.claims = { CLAIM(op->return_seq, "rejected it"), CLAIM_WRONG(e->seq, "forwarded it") });
	}
}

static void judge(struct play *p)
{
	if (!day_is_whole(p)) /* the phase has been left out */
		recover(p);
	if (!play_test(p)->day.garbage || !day_is_whole(p))
		return;
	need_backends_validate(p);
	size_t mark = proxy_mark(p);
	need_odd_refused(p);
	need_rejected_calls_dropped(p, mark);
	need_rejected_tune_ignored(p);
}

/* --- tables --- */

static const struct call calls[] = {
	BACKEND_CALLS,
	{ "update {epoch:int policy:text hosts:{int} canary?:{int}}", "update_ok {}",
		"configures the sidecar", NULL, CALL_WRITES | CALL_PRIVATE, .to = "n1", .example = "epoch=+" },
	{ "call {id:int key:text idempotent:bool}", "call_ok {}", "has the sidecar run a job on some host",
		"11: there are no hosts; 13: the outcome is unknown", CALL_WRITES, .to = "n1" },
	{ 0 },
};

static const struct part
	discover = { .id = "discover", .title = "service discovery" },
	balance = { .id = "balance", .title = "balancing policies" },
	retry = { .id = "retry", .title = "safe retries" },
	eject = { .id = "eject", .title = "outlier ejection" },
	canary = { .id = "canary", .title = "canary releases", .begin = begin, .next = next_request, .settle_ms = 1,
		.judge = judge };

#define IN(group) .part = &(group), .nodes = HOSTS + 1
#define DIRECTED .check = check, .needs = MAY_MISS, STEADY_NETWORK
#define PLAY(function) .play = (function), DIRECTED

static const struct test tests[] = {
	{ .id = "discover-turns", .title = "four hosts take turns", .points = 8, IN(discover), PLAY(play_round_robin) },
	{ .id = "discover-updates", .title = "hosts come and go", .points = 8, IN(discover), DIRECTED, .phases = PHASES(
		{ "changes", "hosts are added and removed, between stale updates", .play = play_updates },
		{ "frequent", "an update with the same hosts precedes each call", .play = update_before_each_call }) },
	{ .id = "balance-weighted", .title = "shares follow the weights", .points = 8, IN(balance), PLAY(play_weighted) },
	{ .id = "balance-least", .title = "a slow host gets fewer calls", .points = 8, IN(balance), PLAY(play_least_conn),
		.phases = PHASES(
		{ "slow", "each host in turn is slow", .play = slow_down_in_turn },
		{ "update", "68 attempts are in flight during an update", .play = update_while_busy, .needs = EXACT_TIME }) },
	{ .id = "balance-ring", .title = "keys stay with their hosts", .points = 10, IN(balance), PLAY(play_ring_hash) },
	{ .id = "retry-idempotent", .title = "a retry goes to another host", .points = 8, IN(retry), DIRECTED,
		.phases = PHASES(
		{ "ring", "a key's host returns errors, and then crashes", .play = play_idempotent },
		{ "policies", "a host fails under each other policy", .play = retry_under_other_policies },
		{ "all-fail", "the retry fails too", .play = fail_both_attempts },
		{ "no-hosts", "an update removes all hosts during an attempt", .play = retry_without_hosts },
		{ "replaced", "an update replaces the other host during an attempt", .play = replace_other_host }) },
	{ .id = "retry-unsafe", .title = "other calls run at most once", .points = 10, IN(retry), DIRECTED,
		.phases = PHASES(
		{ "error", "a call that is not idempotent gets an error", .play = play_at_most_once },
		{ "lost-replies", "replies are lost, for both kinds of call", .play = lose_replies }) },
	{ .id = "eject-errors", .title = "a host keeps returning errors", .points = 8, IN(eject), DIRECTED,
		.phases = PHASES(
		{ "eject", "a host stays after two errors, but not after three", .play = play_errors },
		{ "rare-failures", "failures come 11 s apart, between stale updates", .play = fail_rarely,
			.needs = EXACT_STEPS },
		{ "late-success", "a late work_ok arrives during an ejection", .play = succeed_late, .needs = EXACT_STEPS },
		{ "policies", "the host keeps failing under each policy", .play = eject_repeatedly, .needs = EXACT_STEPS },
		{ "return", "it must return from four more ejections", .play = return_repeatedly, .needs = EXACT_STEPS }) },
	{ .id = "eject-timeouts", .title = "a host crashes and restarts", .points = 6, IN(eject), PLAY(play_timeouts) },
	{ .id = "eject-all", .title = "every host fails at once", .points = 8, IN(eject), DIRECTED,
		.phases = PHASES(
		{ "half", "half of the hosts fail, and an update leaves only those", .play = fail_half },
		{ "all", "all hosts fail", .play = play_all_fail },
		{ "majority", "two of three hosts fail", .play = fail_majority },
		{ "removed", "a host fails after an ejected one was removed", .play = fail_beside_unlisted,
			.needs = EXACT_STEPS }) },
	{ .id = "canary-split", .title = "a release goes from 0 to 100 %", .points = 8, IN(canary), DIRECTED,
		.phases = PHASES(
		{ "shares", "the canary gets 0, 5, 50 and 100 %, fails and is removed", .play = play_canary },
		{ "weighted", "the hosts share the other calls by weight", .play = weigh_beside_canary,
			.needs = EXACT_STEPS },
		{ "majority", "two of three hosts fail beside a canary", .play = fail_majority, .needs = EXACT_STEPS,
			.n = true },
		{ "former-host", "an ejected host becomes the canary, and another fails", .play = fail_beside_unlisted,
			.needs = EXACT_STEPS, .n = 30 },
		{ "retries", "every host fails beside a healthy canary", .play = fail_beside_canary,
			.needs = EXACT_STEPS }) },
	{ .id = "canary-garbage", .title = "malformed requests are harmless", .points = 4, IN(canary),
		.day = { .garbage = true }, .phases = PHASES(
		{ "garbage", "malformed requests arrive among valid ones", .play = day_play },
		{ "recovery", "calls must succeed again", .play = recover, .slot = BEFORE_JUDGE },
		{ "updates", "a valid update follows malformed ones with a higher epoch", .play = reject_updates,
			.slot = BEFORE_JUDGE }) },
	{ STORMS, .points = 6, IN(canary),
		.day = { .clients = 10, .rate = 80, .ms = 1500, .count = 150, .answer_ms = 5000,
			.weather = "squall for 1500ms" },
		.swarm = { .min_nodes = 2, .max_nodes = HOSTS + 1, .without = SWARM_DUPLICATE, .no_backoff = true },
		.phases = PHASES(
		{ "faults", "calls and updates arrive under random faults", .play = day_play },
		{ "recovery", "calls must succeed again", .play = recover, .slot = BEFORE_JUDGE },
		{ "counts", "pairs of hosts compete under least_conn", .play = compare_counts, .slot = BEFORE_JUDGE,
			.needs = EXACT_STEPS, .when = compares_counts }) },
	{ 0 },
};

static void read_live_call(struct play *p, struct op *op)
{
	op->value = field_is_true(op->request, "idempotent");
	proxy_live_request(p, op);
}

/* The load configures a sidecar that has never had an update. Any later update is the user's. */
static void next_of_load(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	if (history_count(play_history(p)) == 1 && !event_after(p, 0, EVENT_CALL, "update"))
		write_first_update(p, body);
	else
		write_call(p, op, body, call_fields(p, (int64_t)rng_below(rng, 20), op->client % 2));
}

const struct lab lab_sidecar = {
	.id = "sidecar", .title = "a load-balancing service mesh proxy", .stage = 9, .kind = LAB_LINES,
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS({ .min_nodes = 2, .next = next_of_load, .day.answer_ms = 5000 }),
		.shown = { .setup = 1 },
		LIVE_EXAMPLES({ "n1 call", .changes = "n2- tune fail_next=0; n2- work timeout_ms=1000" })),
	.tests = tests, .calls = calls, .watch = sidecar_watch,
	.picture = &attempts_picture,
	.live = LIVE_CHECKS({ "validity, at most once", "call", .request = read_live_call, .each = need_honest_success,
		.watch = sidecar_watch_live }),
	.rules = LESSON_RULES(RULE(3, "availability"), RULE_FOR("update", 4, "availability"),
		RULE_FOR("tune", 12, "availability"), RULE_FOR("work", 12, "availability"), RULE(2, "validity"),
		RULE(12, "injected failures"), RULE(18, "recovery"), RULE(RULE_MALFORMED, "input validation"))
};
