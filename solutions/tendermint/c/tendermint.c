/* tendermint: a replicated sum that tolerates f Byzantine validators out of 3f + 1.
 *
 * This follows Algorithm 1 of Buchman, Kwon and Milosevic, "The latest gossip on BFT consensus" (2018), and cites its
 * lines. Each height decides one request, in one or more rounds of proposal, prevote and precommit. Every message goes
 * into a log, and `advance` applies whichever rules the log enables, so the order of arrival does not matter. */
#define DLAB_IMPLEMENTATION
#include "replica.h"

enum {
	TIMEOUT_STEP_MS = 50, /* every timeout grows by this much per round */
	GOSSIP_MS = 500,      /* a height that takes this long has stalled */
	CATCH_UP_HEIGHTS = 50 /* commits in one message to a validator that is behind */
};

enum step { PROPOSE, PREVOTE, PRECOMMIT, ANY_STEP };
static const char *const step_names[] = { "proposal", "prevote", "precommit" };

struct message {
	enum step type;
	int by;
	int64_t height, round, valid_round;
	struct word value, sig;
};

struct log {
	struct message *all;
	size_t n;
};

struct validator {
	struct replica r;
	struct log log;     /* of the current height and later ones */
	struct log commits; /* the precommits that decided the earlier heights */
	int64_t timeout_ms, height;
	int64_t round;      /* -1: the height starts when a request waits */
	enum step step;
	struct word locked_value, valid_value;
	int64_t locked_round, valid_round;
	bool timer_started[ANY_STEP];
};

static void advance(struct validator *);
static void start_round(struct validator *, int64_t round);

static int proposer(const struct validator *v, int64_t height, int64_t round)
{
	return (int)(((uint64_t)height - 1 + (uint64_t)round) % (uint64_t)v->r.n);
}

/* --- the message log --- */

static struct word signature(const struct validator *v, const struct message *m)
{
	return sign(&v->r, m->by, dlab_format(v->r.d, "%s %lld %lld %s", step_names[m->type], (long long)m->height,
		(long long)m->round, m->value.s));
}

static struct dlab_text *encode(const struct validator *v, const struct message *m)
{
	struct dlab_text *body = dlab_body(v->r.d, step_names[m->type]);
	dlab_put_int(body, "height", m->height);
	dlab_put_int(body, "round", m->round);
	dlab_put_string(body, "value", m->value.s);
	dlab_put_string(body, "by", node_name(&v->r, m->by));
	if (m->type == PROPOSE)
		dlab_put_int(body, "valid_round", m->valid_round);
	dlab_put_string(body, "sig", m->sig.s);
	return body;
}

static void append(struct log *log, struct message m)
{
	log->all = grow(log->all, log->n, sizeof *log->all);
	log->all[log->n++] = m;
}

/* The message is of the current height and this round. ANY_STEP and a NULL value match anything. */
static bool matches(const struct validator *v, const struct message *m, enum step type, int64_t round,
	const struct word *value)
{
	return m->height == v->height && m->round == round && (type == ANY_STEP || m->type == type) &&
		(!value || same(m->value, *value));
}

/* The number of distinct authors. */
static int count(const struct validator *v, enum step type, int64_t round, const struct word *value)
{
	uint64_t authors = 0;
	for (size_t i = 0; i < v->log.n; i++)
		if (matches(v, &v->log.all[i], type, round, value))
			authors |= UINT64_C(1) << v->log.all[i].by;
	return __builtin_popcountll(authors);
}

/* Conflicting messages of one author are all kept. */
static bool is_duplicate(const struct validator *v, const struct message *m)
{
	for (size_t i = 0; i < v->log.n; i++)
		if (same(v->log.all[i].sig, m->sig) && v->log.all[i].valid_round == m->valid_round)
			return true;
	return false;
}

static void record(struct validator *v, struct dlab_json body)
{
	struct message m = { PROPOSE, node_index(&v->r, get_word(&v->r, body, "by").s),
		dlab_int(dlab_get(body, "height"), -1), dlab_int(dlab_get(body, "round"), -1),
		dlab_int(dlab_get(body, "valid_round"), -1), get_word(&v->r, body, "value"), get_word(&v->r, body, "sig") };
	while (m.type < ANY_STEP && !same(get_word(&v->r, body, "type"), word_of(step_names[m.type])))
		m.type++;
	if (m.type == ANY_STEP || m.by < 0 || m.height < v->height || m.round < 0 || is_duplicate(v, &m))
		return;
	if ((m.type != PROPOSE || m.by == proposer(v, m.height, m.round)) && same(m.sig, signature(v, &m)))
		append(&v->log, m);
}

static void broadcast(struct validator *v, enum step type, struct word value)
{
	struct message m = { type, v->r.me, v->height, v->round, type == PROPOSE ? v->valid_round : -1, value, NIL };
	m.sig = signature(v, &m);
	send_to_others(&v->r, encode(v, &m));
	append(&v->log, m);
}

static void vote(struct validator *v, enum step type, struct word value)
{
	v->step = type;
	broadcast(v, type, value);
}

/* --- timeouts (lines 57 to 67) --- */

static void on_propose_timeout(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct validator *v = arg;
	(void)d, (void)m;
	if (v->step == PROPOSE)
		vote(v, PREVOTE, NIL);
	advance(v);
}

static void on_prevote_timeout(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct validator *v = arg;
	(void)d, (void)m;
	if (v->step == PREVOTE)
		vote(v, PRECOMMIT, NIL);
	advance(v);
}

static void on_precommit_timeout(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct validator *v = arg;
	(void)d, (void)m;
	start_round(v, v->round + 1);
	advance(v);
}

static void start_timeout(struct validator *v, enum step step)
{
	static dlab_handler *const handlers[] = { on_propose_timeout, on_prevote_timeout, on_precommit_timeout };
	int64_t base_ms = step == PROPOSE ? v->timeout_ms : v->timeout_ms / 3;
	if (!v->timer_started[step])
		dlab_timer(v->r.d, step_names[step], base_ms + TIMEOUT_STEP_MS * v->round, handlers[step], v);
	v->timer_started[step] = true;
}

static void cancel_timeouts(struct validator *v)
{
	for (enum step step = PROPOSE; step < ANY_STEP; step++) {
		dlab_cancel_timer(v->r.d, step_names[step]);
		v->timer_started[step] = false;
	}
}

/* Lines 34 and 47: 2f + 1 validators have voted, but not alike. */
static void start_vote_timeouts(struct validator *v)
{
	if (v->step == PREVOTE && count(v, PREVOTE, v->round, NULL) >= v->r.quorum)
		start_timeout(v, PREVOTE);
	if (count(v, PRECOMMIT, v->round, NULL) >= v->r.quorum)
		start_timeout(v, PRECOMMIT);
}

/* --- gossip: what one correct validator has received, all eventually receive --- */

static struct dlab_text *gossip_of(const struct validator *v, const struct log *log, int64_t from, int64_t heights)
{
	struct dlab_text *body = dlab_body(v->r.d, "gossip"), *messages = dlab_array(v->r.d);
	for (size_t i = 0; i < log->n; i++)
		if (log->all[i].height >= from && log->all[i].height < from + heights)
			dlab_put(messages, NULL, dlab_as_json(encode(v, &log->all[i])));
	dlab_put_int(body, "height", v->height);
	dlab_put(body, "messages", dlab_as_json(messages));
	return body;
}

static void on_stall(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct validator *v = arg;
	(void)m;
	send_to_others(&v->r, gossip_of(v, &v->log, v->height, 1));
	dlab_timer(d, "gossip", GOSSIP_MS, on_stall, v);
}

static void on_gossip(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct validator *v = arg;
	struct dlab_json messages = dlab_get(m->body, "messages"), item = { 0 };
	int64_t height = dlab_int(dlab_get(m->body, "height"), -1);
	if (node_index(&v->r, m->src) < 0)
		return;
	if (height > 0 && height < v->height)
		dlab_send(d, m->src, gossip_of(v, &v->commits, height, CATCH_UP_HEIGHTS));
	while (dlab_next(messages, &item))
		record(v, item);
	advance(v);
}

/* --- the rules; each returns whether it changed anything --- */

static void show(const struct validator *v, const char *text)
{
	dlab_show(v->r.d, "height", (struct dlab_cell){ .at = v->height, .text = text, .tone = v->round + 1 });
}

static struct word oldest_waiting(const struct validator *v)
{
	return v->r.requests[v->r.first_waiting].value;
}

/* Lines 11 to 21. */
static void start_round(struct validator *v, int64_t round)
{
	cancel_timeouts(v);
	v->round = round;
	v->step = PROPOSE;
	show(v, dlab_format(v->r.d, "round %lld", (long long)round));
	start_timeout(v, PROPOSE);
	if (proposer(v, v->height, round) == v->r.me)
		broadcast(v, PROPOSE, v->valid_round >= 0 ? v->valid_value : oldest_waiting(v));
}

static bool start_height(struct validator *v)
{
	if (v->round >= 0)
		return false;
	dlab_timer(v->r.d, "gossip", GOSSIP_MS, on_stall, v);
	start_round(v, 0);
	return true;
}

/* Line 55: among f + 1 validators in a later round, one is correct. */
static bool skip_round(struct validator *v)
{
	int64_t latest = v->round;
	for (size_t i = 0; i < v->log.n; i++)
		if (v->log.all[i].round > latest && count(v, ANY_STEP, v->log.all[i].round, NULL) > v->r.faulty)
			latest = v->log.all[i].round;
	if (latest == v->round)
		return false;
	start_round(v, latest);
	return true;
}

/* Line 28: a proposal that cites a polka counts only once we hold that polka. */
static bool is_justified(const struct validator *v, const struct message *proposal)
{
	return proposal->valid_round == -1 || (proposal->valid_round < v->round &&
		count(v, PREVOTE, proposal->valid_round, &proposal->value) >= v->r.quorum);
}

/* Lines 22 to 33. A request that is unknown may still arrive, so it is left to the timeout. */
static bool prevote_on_proposal(struct validator *v)
{
	for (size_t i = 0; v->step == PROPOSE && i < v->log.n; i++) {
		const struct message *m = &v->log.all[i];
		if (matches(v, m, PROPOSE, v->round, NULL) && is_waiting(&v->r, m->value) && is_justified(v, m)) {
			bool lock_allows = v->locked_round <= m->valid_round || same(v->locked_value, m->value);
			vote(v, PREVOTE, lock_allows ? m->value : NIL);
			return true;
		}
	}
	return false;
}

/* Finds the value, or nil, that has 2f + 1 prevotes in this round. */
static bool find_polka(const struct validator *v, struct word *value)
{
	for (size_t i = 0; i < v->log.n; i++) {
		*value = v->log.all[i].value;
		if (matches(v, &v->log.all[i], PREVOTE, v->round, NULL) && count(v, PREVOTE, v->round, value) >= v->r.quorum)
			return true;
	}
	return false;
}

/* Lines 36 to 46. */
static bool precommit_on_polka(struct validator *v)
{
	struct word value;
	if (v->step == PROPOSE || !find_polka(v, &value) || (!same(value, NIL) && !is_waiting(&v->r, value)))
		return false;
	if (!same(value, NIL)) {
		v->valid_value = value;
		v->valid_round = v->round;
	}
	if (v->step != PREVOTE)
		return false;
	if (!same(value, NIL)) {
		v->locked_value = value;
		v->locked_round = v->round;
		show(v, dlab_format(v->r.d, "locked %s", value.s));
	}
	vote(v, PRECOMMIT, value);
	return true;
}

/* Keeps the deciding precommits, and discards the other messages of this height. */
static void finish_height(struct validator *v, int64_t round, struct word value)
{
	size_t kept = 0;
	for (size_t i = 0; i < v->log.n; i++) {
		if (matches(v, &v->log.all[i], PRECOMMIT, round, &value))
			append(&v->commits, v->log.all[i]);
		else if (v->log.all[i].height > v->height)
			v->log.all[kept++] = v->log.all[i];
	}
	v->log.n = kept;
	v->height++;
	v->round = v->locked_round = v->valid_round = -1;
	cancel_timeouts(v);
	dlab_cancel_timer(v->r.d, "gossip");
}

/* Lines 49 to 54: 2f + 1 precommits from any one round. */
static bool decide(struct validator *v)
{
	for (size_t i = 0; i < v->log.n; i++) {
		struct message m = v->log.all[i];
		if (matches(v, &m, PRECOMMIT, m.round, NULL) && count(v, PRECOMMIT, m.round, &m.value) >= v->r.quorum &&
			is_waiting(&v->r, m.value)) {
			dlab_show(v->r.d, "height", (struct dlab_cell){ .at = v->height, .text = m.value.s, .settled = true });
			execute(&v->r, m.value);
			finish_height(v, m.round, m.value);
			return true;
		}
	}
	return false;
}

static void advance(struct validator *v)
{
	while (v->r.waiting &&
		(decide(v) || start_height(v) || skip_round(v) || prevote_on_proposal(v) || precommit_on_polka(v)))
		continue;
	if (v->round >= 0)
		start_vote_timeouts(v);
}

/* --- handlers --- */

static void on_request(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct validator *v = arg;
	(void)d;
	accept_request(&v->r, m);
	advance(v);
}

static void on_message(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)d;
	record(arg, m->body);
	advance(arg);
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct validator *v = arg;
	(void)m;
	replica_init(&v->r);
	v->timeout_ms = dlab_int(dlab_get(dlab_config(d), "timeout_ms"), 300);
}

int main(void)
{
	static struct validator v = { .height = 1, .round = -1, .locked_round = -1, .valid_round = -1 };
	v.r.d = dlab_new();
	dlab_on(v.r.d, "init", on_init, &v);
	dlab_on(v.r.d, "add", on_request, &v);
	dlab_on(v.r.d, "read", on_request, &v);
	dlab_on(v.r.d, "gossip", on_gossip, &v);
	for (enum step step = PROPOSE; step < ANY_STEP; step++)
		dlab_on(v.r.d, step_names[step], on_message, &v);
	return dlab_run(v.r.d);
}
