#include "sidecar.h"

#include "query.h"
#include "scene.h"
#include "swarm.h"

static const char *const policy_names[] = { "round_robin", "weighted", "least_conn", "ring_hash" };

/* --- the control plane --- */

struct state {
	const struct config *latest; /* in the order of sending */
	int64_t updates;
	struct subject subject;
};

static struct state *state_of(struct play *p)
{
	return PLAY_STATE(p, struct state);
}

struct subject *sidecar_subject(struct play *p)
{
	return &state_of(p)->subject;
}

const struct config *latest_config(struct play *p)
{
	return state_of(p)->latest;
}

struct config all_hosts(const struct play *p, enum policy policy)
{
	struct config c = { .policy = policy };
	for (int host = 1; host < play_nodes(p); host++)
		c.weights[host] = 1;
	return c;
}

/* New epochs are ten apart, which leaves room for stale ones. In some storms they outgrow 32 bits. */
static int64_t newest_epoch(struct play *p)
{
	return (swarm_option(p, "large epochs") ? (INT64_C(1) << 32) - 36 : 0) + 10 * state_of(p)->updates;
}

static struct config *remember(struct play *p, struct config given)
{
	struct state *s = state_of(p);
	struct config *c = arena_zero(play_arena(p), sizeof *c);
	*c = given;
	s->updates++;
	c->epoch = c->epoch ? c->epoch : newest_epoch(p);
	c->earlier = s->latest;
	s->latest = c;
	return c;
}

static const char *config_body(struct play *p, const struct config *c)
{
	const char *hosts = "";
	for (int i = 1; i <= HOSTS; i++) {
		int host = c->is_reversed ? HOSTS + 1 - i : i;
		if (c->weights[host])
			hosts = play_text(p, "%s%s\"%s\":%d", hosts, *hosts ? "," : "", play_node_name(p, host), c->weights[host]);
	}
	return play_text(p, "{\"type\":\"update\",\"epoch\":%lld,\"policy\":\"%s\",\"hosts\":{%s}%s}",
		(long long)c->epoch, policy_names[c->policy], hosts, !c->canary ? "" :
		play_text(p, ",\"canary\":{\"%s\":%d}", play_node_name(p, c->canary), c->percent));
}

void configure_sidecar(struct play *p, struct config given)
{
	struct config *c = remember(p, given);
	c->op = play_ask(p, PROXY, "%s", config_body(p, c));
	need_answer(p, c->op);
}

void write_update(struct play *p, struct op *op, struct rng *rng, struct buf *body)
{
	struct config c = { .policy = (enum policy)rng_below(rng, POLICIES), .op = op };
	for (int host = 1; host < play_nodes(p); host++)
		c.weights[host] = (int)rng_below(rng, 4);
	c.weights[random_backend(p, rng)]++;
	int canary = random_backend(p, rng), percent = (int)rng_below(rng, 101);
	if (!c.weights[canary]) {
		c.canary = canary;
		c.percent = percent < 15 ? 0 : percent > 85 ? 100 : percent;
	}
	if (rng_below(rng, 4) == 0)
		c.epoch = newest_epoch(p) - 5;
	op->node = PROXY;
	buf_str(body, config_body(p, remember(p, c)));
}

/* --- rules for every test --- */

/* The newest configuration that n1 had acknowledged before this place of the trace; or NULL. */
static const struct config *config_before(struct play *p, uint64_t seq)
{
	const struct config *newest = NULL;
	for (const struct config *c = state_of(p)->latest; c; c = c->earlier)
		if (c->op && c->op->status == OP_OK && c->op->return_seq < seq && (!newest || c->epoch > newest->epoch))
			newest = c;
	return newest;
}

/* The earliest place at which n1 can have known that the call's first attempt has failed: a message from its host, or
 * the shortest timeout. */
static uint64_t earliest_failure(struct play *p, const struct proxied_call *call, const struct event *retry)
{
	const struct event *first = trace_at(play_trace(p), call->first_sent), *e = first;
	while (e->seq < retry->seq && e->t_ns < first->t_ns + MS(EARLIEST_TIMEOUT_MS) &&
		!(e->kind == EVENT_RECV && e->src == call->first_host && e->dst == PROXY))
		e = trace_at(play_trace(p), e->seq + 1);
	return e->seq;
}

/* n1 may be using the known configuration, or any newer one that was sent so far. */
static bool may_be_listed(struct play *p, const struct config *known, int host)
{
	for (const struct config *c = state_of(p)->latest; c; c = c->earlier)
		if ((!known || c->epoch >= known->epoch) && (c->weights[host] || (c->percent && c->canary == host)))
			return true;
	return false;
}

/* False if so few of the host's attempts can have failed that it was never ejected. */
static bool may_be_ejected(struct play *p, int host)
{
	int failures = 0;
	for (size_t i = 0; i < proxy_mark(p); i++) {
		const struct proxied_call *call = proxied(history_at(play_history(p), i));
		if (!call || !(call->tried & lane_bit(host)))
			continue;
		failures += call->tried == lane_bit(host) ? call->attempts : 1;
		failures -= call->op->status == OP_OK && call->last_host == host && call->served_by == lane_bit(host);
	}
	return failures >= EJECT_AFTER;
}

/* A host that is certainly in use, in every configuration that n1 may have; 0: none besides `failed`. */
static int other_host_in_use(struct play *p, const struct config *known, int failed)
{
	for (int host = 1; host < play_nodes(p); host++) {
		bool is_in_use = known && host != failed && !may_be_ejected(p, host);
		for (const struct config *c = state_of(p)->latest; c && is_in_use; c = c->earlier)
			is_in_use = c->epoch < known->epoch || c->weights[host];
		if (is_in_use)
			return host;
	}
	return 0;
}

/* The last stale update that lists the host and was sent after the known configuration; or NULL. */
static const struct config *stale_listing(struct play *p, const struct config *known, int host)
{
	for (const struct config *c = state_of(p)->latest; known && c != known; c = c->earlier)
		if (c->op && c->epoch < known->epoch && (c->weights[host] || (c->percent && c->canary == host)))
			return c;
	return NULL;
}

[[noreturn]] static void fail_unlisted(struct play *p, const struct proxied_call *call, const struct config *known,
	const struct event *e)
{
	const struct config *stale = stale_listing(p, known, e->dst);
	struct finding f = { .rule = "discovery: calls go only to the hosts of the newest configuration",
		.kind = FINDING_OTHER, .expected = known ? play_text(p, "a host from %s", play_quote(p, known->op->request)) :
			"error 11, because n1 has no configuration yet",
		.seen = say_event(p, e->seq),
		.lesson_rule = !known ? RULE_NO_HOSTS : known->canary == e->dst ? RULE_TRAFFIC_SPLIT : RULE_DISCOVERY,
		.claims = { CLAIM(known ? known->op->return_seq : 0, play_text(p, "accepted epoch %lld", known ?
		(long long)known->epoch : 0)) },
		.hint = "does a newer epoch replace the whole configuration?" IF_MALFORMED(" Is a malformed update ignored as "
		"a whole?") };
	if (f.lesson_rule == RULE_TRAFFIC_SPLIT)
		f.hint = "at 0 %, the canary gets no call";
	if (!stale)
		fail_attempt(p, call, f);
	finding_add_claim(&f, (struct finding_claim)CLAIM(stale->op->call_seq, play_text(p, "got the stale epoch %lld",
		(long long)stale->epoch)));
	f.seen = play_text(p, "%s. That host is in the stale update of %s: %s", f.seen, say_time(p, stale->op->call_ns),
		play_quote(p, stale->op->request));
	f.hint = "is an older epoch ignored as a whole? A stale update must not even lower the epoch that n1 compares "
		"with. If it is ignored, does a newer epoch replace the whole configuration?";
	if (stale->earlier != known && stale->earlier->op && stale->earlier->epoch < stale->epoch)
		f.seen = play_text(p, "%s. The update before it had epoch %lld", f.seen, (long long)stale->earlier->epoch);
	fail_attempt(p, call, f);
}

static void need_current_host(struct play *p, const struct proxied_call *call, const struct event *retry)
{
	const struct config *known = config_before(p, earliest_failure(p, call, retry));
	if (known && !may_be_listed(p, known, retry->dst))
		fail_attempt(p, call, (struct finding){ .rule = "discovery: a retry goes to a host that is still in use",
			.kind = FINDING_OTHER, .expected = play_text(p, "a host from %s", play_quote(p, known->op->request)),
			.seen = play_text(p, "%s, although n1 had acknowledged that update at %s", say_event(p, retry->seq),
				say_time(p, known->op->return_ns)),
			.hint = "does a retry choose among the hosts of the newest configuration, or among those that its call "
				"started with?",
			.lesson_rule = RULE_ONE_RETRY,
			.claims = { CLAIM(known->op->return_seq, play_text(p, "accepted epoch %lld", (long long)known->epoch)) } });
}

static void check_at_most_once(struct play *p, const struct proxied_call *call, const struct event *e)
{
	if (call->attempts > 1 && !call->op->value)
		fail_attempt(p, call, (struct finding){ .kind = FINDING_SAFETY,
			.rule = "at most once: a call that is not idempotent is never retried",
			.expected = play_text(p, "one attempt for %s", play_quote(p, call->op->request)),
			.seen = play_text(p, "%s, and %s", say_event(p, call->first_sent), say_event(p, e->seq)),
			.hint = "the first attempt may have taken effect. Does n1 check `idempotent`, "
				"after errors and after timeouts?", .lesson_rule = RULE_AT_MOST_ONCE });
}

static void check_attempt(struct play *p, const struct proxied_call *call, const struct event *e)
{
	const struct config *known = config_before(p, call->op->call_seq);
	check_at_most_once(p, call, e);
	if (call->attempts > MAX_ATTEMPTS)
		fail_attempt(p, call, (struct finding){ .kind = FINDING_COST, .rule = "bounded retries: a call is retried once",
			.expected = play_text(p, "at most %d attempts for %s", MAX_ATTEMPTS, play_quote(p, call->op->request)),
			.seen = play_text(p, "%s, as attempt %d", say_event(p, e->seq), call->attempts),
			.hint = "what ends the retries of a call when every host fails?", .lesson_rule = RULE_ONE_RETRY });
	if (!may_be_listed(p, known, e->dst))
		fail_unlisted(p, call, known, e);
	if (call->attempts > 1 && play_time_is_exact(p))
		need_current_host(p, call, e);
	int other = call->attempts > 1 && e->dst == call->first_host ? other_host_in_use(p, known, e->dst) : 0;
	if (other)
		fail_attempt(p, call, (struct finding){ .kind = FINDING_LIVENESS,
			.rule = "failover: a retry goes to another host",
			.expected = play_text(p, "a retry on a different host, such as %s", play_node_name(p, other)),
			.seen = play_text(p, "%s, and %s", say_event(p, call->first_sent), say_event(p, e->seq)),
			.hint = "does the retry avoid the host that has failed, under every policy?",
			.lesson_rule = RULE_ONE_RETRY });
}

void sidecar_watch_live(struct play *p, const struct event *e)
{
	const struct proxied_call *call = proxy_watch(p, e);
	if (call)
		check_at_most_once(p, call, e);
}

void sidecar_watch(struct play *p, const struct event *e)
{
	const struct proxied_call *call = proxy_watch(p, e);
	if (call)
		check_attempt(p, call, e);
}

void write_first_update(struct play *p, struct buf *body)
{
	struct config c = { .epoch = 1, .policy = ROUND_ROBIN };
	for (int host = 1; host < play_nodes(p) && host <= HOSTS; host++)
		c.weights[host] = 1;
	buf_str(body, config_body(p, &c));
}
