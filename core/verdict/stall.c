#include "stall.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/text.h"
#include "trace/fault.h"
#include "trace/field.h"
#include "trace/proto.h"
#include "body_text.h"

enum {
	EVENTS_READ = 200000, SLOTS = 8192, STREAMS_MAX = 2048, COUNTERS_MAX = 16, OUTPUTS_MAX = 64, NAME_COLUMNS = 28,
	HOPS_MAX = 8, TURN_SHOWN = 4, /* messages of a cycle */
	REPEATS_MIN = 4, RISES_MIN = 5,
	SILENCE_MS = 400, /* after this long, a retransmission is overdue */
	HASTE_MS = 20,    /* too short for a round of messages */
};

/* What became of a message that is no answer itself. UNNEEDED: it arrived, and its type usually gets no answer. */
enum outcome { IN_FLIGHT, ANSWERED, UNNEEDED, IGNORED, REFUSED, LOST, ANSWER_LOST };

/* Weakest first. A refusal often only waits for something else, so it ranks below a loss. */
enum sign {
	NO_SIGN, NEVER_ANSWERED, REPEATS_IN_VAIN, REFUSED_ONCE, COUNTER_RISES, REFUSED_AGAIN,
	NOT_REPEATED, IGNORED_AGAIN, CYCLE
};

/* What is known of an event. */
struct mark {
	const struct event *end;    /* of a message: its first arrival, or else its loss */
	const struct event *answer;
	uint64_t hash;
	unsigned turns, copies;     /* of a cycle that leads to this message; of its body on its link so far */
	bool has_output;            /* of an input: its handler sent something */
	bool has_reaction;          /* of a message: its handler sent something back, which may be an answer */
	bool is_answer, is_traced;  /* the latter: it follows from an open request */
};

/* The messages of one type on one link, since the last that succeeded. Traced ones have a stream of their own. */
struct stream {
	const struct event *first, *last, *last_arrived;
	unsigned sent, arrived, equal_answers; /* the latter: to the last ones, from a timer */
	bool varies, has_lost_answer;
};

/* A number in messages, such as a term, since the last progress. */
struct counter {
	struct slice key;
	int64_t from, to;
	const struct event *first, *last; /* messages that a timer sent with a new maximum */
	unsigned rises, hasty_rises;
	bool is_relevant;
};

struct search {
	const struct stall *in;
	const struct trace *trace;
	const struct lanes *lanes;
	uint64_t base, since;                /* the first event that is read, and that of the stall */
	const struct event *request;         /* the first open one that is cited; or NULL */
	struct mark *marks;
	struct { uint64_t key, value; } slot[SLOTS];
	struct { unsigned distinct, answered; bool has_effect; } type[TYPES_MAX];
	struct stream stream[STREAMS_MAX];
	struct counter counter[COUNTERS_MAX];
	size_t streams_n;
	uint64_t moved_on[NODES_MAX];        /* the node's last traced message of a type that was new for it */
	lane_set awaits;                     /* the nodes with a traced RPC that gets no reply */
	const struct event *cycle;
	enum sign sign;                      /* the best so far, */
	struct advice advice;                /* and its account */
};

/* --- lookups --- */

static struct mark *mark(const struct search *s, const struct event *e)
{
	struct mark *m = &s->marks[e && e->seq >= s->base && e->seq <= s->in->until ? e->seq - s->base + 1 : 0];
	return m == s->marks ? memset(m, 0, sizeof *m) : m;
}

/* A table of fixed size, in which a new key may evict another. */
static uint64_t *slot(struct search *s, uint64_t kind, uint64_t name)
{
	uint64_t key = rng_derive(kind, name), at = key % SLOTS;
	for (int i = 0; i < HOPS_MAX && s->slot[at].key && s->slot[at].key != key; i++)
		at = (at + 1) % SLOTS;
	s->slot[at].value = s->slot[at].key == key ? s->slot[at].value : 0;
	s->slot[at].key = key;
	return &s->slot[at].value;
}

enum { SLOT_STREAM = 1, SLOT_TRACED_STREAM, SLOT_TYPE, SLOT_TIMER };

static uint64_t link_of(const struct event *e)
{
	return (uint64_t)e->src << 32 | (uint64_t)e->dst << 16 | e->type;
}

/* A node with threads may also act after a sleep, and then its last input is no cause. */
static const struct event *input_of(const struct search *s, const struct event *e, int kind)
{
	const struct event *input = e->cause && e->cause < e->seq ? trace_at(s->trace, e->cause) : NULL;
	return input && input->kind == kind && e->t_ns - input->t_ns < HASTE_MS * NS_PER_MS ? input : NULL;
}

/* The message whose handler produced the event; or NULL. */
static const struct event *parent_of(const struct search *s, const struct event *e)
{
	const struct event *arrival = input_of(s, e, EVENT_RECV);
	return arrival ? trace_message(s->trace, arrival->msg) : NULL;
}

static bool is_request(const struct search *s, const struct event *e)
{
	return e->kind == EVENT_SEND && lane_is_node(s->lanes, e->src) && !lane_is_client(s->lanes, e->dst) &&
		!mark(s, e)->is_answer && !(s->in->excused & (lane_bit(e->src) | lane_bit(e->dst)));
}

static bool has_any_of(struct slice name, const char *const *words)
{
	while (*words && !memmem(name.s, name.n, *words, strlen(*words)))
		words++;
	return *words != NULL;
}

static bool is_refusal(const struct search *s, const struct event *answer)
{
	static const char *const refusals[] = { "error", "nack", "reject", "refus", NULL };
	static const char *const flags[] = { "ok", "success", "grant", "accept", NULL };
	bool is_denied = false;
	struct slice key, value, type = trace_type_name(s->trace, answer->type);
	for (size_t pos = 0; json_member_next(answer->text, &pos, &key, &value);) {
		if (slice_is(value, "true"))
			return false;
		is_denied |= slice_is(value, "false") && has_any_of(key, flags);
	}
	return is_denied || has_any_of(type, refusals);
}

/* Such messages have arrived, and never made a node do anything. */
static bool is_inert(const struct search *s, const struct event *e)
{
	return !s->type[e->type].has_effect && s->type[e->type].distinct && !trace_is_request(s->trace, e);
}

static enum outcome outcome_of(const struct search *s, const struct event *e)
{
	const struct mark *m = mark(s, e);
	if (!m->end || m->end->kind == EVENT_DROP)
		return m->end ? LOST : IN_FLIGHT;
	bool needs_answer = trace_is_request(s->trace, e) || 2 * s->type[e->type].answered > s->type[e->type].distinct;
	if (!m->answer)
		return needs_answer && !m->has_reaction ? IGNORED : UNNEEDED;
	const struct event *end = mark(s, m->answer)->end;
	return end && end->kind == EVENT_DROP ? ANSWER_LOST : is_refusal(s, m->answer) ? REFUSED : ANSWERED;
}

/* --- first pass: what happened to each message --- */

/* Without an id, an answer is what a message's handler sends back. */
static void read_fate(struct search *s, const struct event *e)
{
	const struct event *parent = parent_of(s, e);
	if (e->kind == EVENT_RECV || (e->kind == EVENT_DROP && e->why != DROP_END)) {
		struct mark *m = mark(s, trace_message(s->trace, e->msg));
		m->end = m->end && m->end->kind == EVENT_RECV ? m->end : e;
	} else if (parent && (e->kind == EVENT_SEND || e->kind == EVENT_REPLY || e->kind == EVENT_APPLY)) {
		s->type[parent->type].has_effect = mark(s, trace_at(s->trace, e->cause))->has_output = true;
	}
	if (e->kind != EVENT_SEND)
		return;
	const struct event *asked = trace_request(s->trace, e);
	if (!asked && parent && parent->src == e->dst && parent->type != e->type && !mark(s, parent)->is_answer &&
		!trace_is_request(s->trace, parent) && !trace_is_request(s->trace, e))
		asked = parent;
	mark(s, e)->hash = body_hash(e->text);
	mark(s, e)->is_answer = asked != NULL;
	mark(s, parent)->has_reaction |= parent && parent->src == e->dst;
	if (asked && !mark(s, asked)->answer)
		mark(s, asked)->answer = e;
}

/* Copies do not count, because a node that ignores them would make that look usual. */
static void count_answers(struct search *s, const struct event *e)
{
	struct mark *m = mark(s, e);
	if (!is_request(s, e) || !m->end || m->end->kind != EVENT_RECV)
		return;
	m->copies = input_of(s, e, EVENT_CALL) ? 1 : (unsigned)++*slot(s, m->hash, link_of(e));
	s->type[e->type].distinct += m->copies == 1;
	s->type[e->type].answered += m->copies == 1 && m->answer;
}

static bool is_open(const struct search *s, const struct event *e)
{
	const struct event *reply = trace_reply(s->trace, e);
	return e->kind == EVENT_CALL && trace_is_request(s->trace, e) &&
		(!reply || reply->seq > s->in->until || slice_is(trace_type_name(s->trace, reply->type), "error"));
}

/* A request may only wait behind an earlier one, so all count since the last of its type that succeeded. One that
 * another node has refused blocks nothing, and that node may have been right to refuse it. */
static void find_open_requests(struct search *s)
{
	for (size_t i = 0; i < s->in->cited_n; i++) {
		const struct event *e = s->in->cited[i] - 1 < s->in->until ? trace_at(s->trace, s->in->cited[i]) : NULL;
		e = e && e->kind == EVENT_REPLY ? trace_request(s->trace, e) : e;
		s->since = e && (!s->since || e->seq < s->since) ? e->seq : s->since;
		s->request = e && is_open(s, e) && (!s->request || e->seq < s->request->seq) ? e : s->request;
	}
	for (uint64_t seq = s->request ? s->request->seq : 0; seq >= s->base; seq--) {
		const struct event *e = trace_at(s->trace, seq);
		if (e->kind != EVENT_CALL || e->type != s->request->type)
			continue;
		if (!is_open(s, e))
			break;
		const struct event *reply = trace_reply(s->trace, e);
		mark(s, e)->is_traced = e->dst == s->request->dst || !reply || !field_is(reply->text, "type", "error");
	}
	s->since = s->since > s->base ? s->since : s->base;
}

/* --- second pass: streams, cycles and counters --- */

/* A timer follows from the handler that set it, unless it was already running in the background. The SDK's timer
 * serves all RPCs, so it follows from those that get no reply. */
static void read_timer(struct search *s, const struct event *e)
{
	uint64_t *pending = slot(s, SLOT_TIMER, hash_bytes((uint64_t)e->src, e->text.s, e->text.n));
	const struct event *set = *pending ? trace_at(s->trace, *pending) : NULL;
	bool is_set = e->kind == EVENT_ARM && e->arg >= 0;
	if (is_set)
		mark(s, e)->is_traced &= (!set || mark(s, set)->is_traced) && !slice_is(e->text, SDK_RPC_TIMER);
	else
		mark(s, e)->is_traced = slice_is(e->text, SDK_RPC_TIMER) ? s->awaits & lane_bit(e->src) :
			mark(s, set)->is_traced;
	*pending = is_set ? e->seq : 0;
}

static struct stream *stream_of(struct search *s, const struct event *e, bool is_traced)
{
	uint64_t *index = slot(s, is_traced ? SLOT_TRACED_STREAM : SLOT_STREAM, link_of(e));
	if (!*index && s->streams_n + 1 < STREAMS_MAX)
		*index = ++s->streams_n;
	return &s->stream[*index];
}

/* A retransmission belongs to the request of the message that it repeats. */
static void extend_stream(struct search *s, const struct event *e)
{
	struct mark *m = mark(s, e);
	const struct event *traced = stream_of(s, e, true)->last;
	m->is_traced |= traced && (mark(s, traced)->hash == m->hash ||
		(input_of(s, e, EVENT_TIMER) && outcome_of(s, traced) >= IGNORED));
	struct stream *t = stream_of(s, e, m->is_traced);
	enum outcome outcome = outcome_of(s, e);
	if (m->is_traced && trace_is_request(s->trace, e) && (outcome == IGNORED || outcome >= LOST))
		s->awaits |= lane_bit(e->src);
	if (m->is_traced && s->type[e->type].has_effect && !input_of(s, e, EVENT_TIMER) &&
		!(*slot(s, SLOT_TYPE, (uint64_t)e->src << 16 | e->type))++)
		s->moved_on[e->src] = e->seq;
	if (outcome == IN_FLIGHT && t->last && mark(s, t->last)->end)
		*t = s->in->t_ns - e->t_ns < SILENCE_MS * NS_PER_MS ? *t : (struct stream){ 0 };
	if (outcome == IN_FLIGHT)
		return;
	bool is_copy = t->last && mark(s, t->last)->hash == m->hash;
	bool was_good = t->last_arrived && outcome_of(s, t->last_arrived) <= UNNEEDED;
	if (!t->last || (was_good ? !is_copy || outcome == IGNORED || outcome == REFUSED : outcome == ANSWERED) ||
		(outcome == UNNEEDED && !is_copy))
		*t = (struct stream){ .first = e };
	bool is_equal = m->answer && mark(s, mark(s, t->last_arrived)->answer)->hash == mark(s, m->answer)->hash;
	if (outcome < LOST)
		t->equal_answers = is_equal && input_of(s, e, EVENT_TIMER) ? t->equal_answers + 1 : 0;
	t->varies |= t->sent && !is_copy;
	t->has_lost_answer |= outcome == ANSWER_LOST;
	t->last = e;
	t->sent++;
	t->arrived += outcome < LOST;
	t->last_arrived = outcome < LOST ? e : t->last_arrived;
}

/* Equal answers to different requests are progress, so every message of the cycle has to repeat. */
static void count_turns(struct search *s, const struct event *e)
{
	const struct event *parent = parent_of(s, e), *same = parent;
	for (int hops = 1; same && link_of(same) != link_of(e); hops++)
		same = hops < HOPS_MAX ? parent_of(s, same) : NULL;
	if (!same || mark(s, same)->hash != mark(s, e)->hash)
		return;
	unsigned before = mark(s, same)->turns, between = mark(s, parent)->turns;
	mark(s, e)->turns = 1 + (before < between ? before : between);
	bool is_current = mark(s, e)->is_traced || s->in->t_ns - e->t_ns < SILENCE_MS * NS_PER_MS;
	if (is_current && is_request(s, e) && mark(s, e)->turns >= REPEATS_MIN &&
		mark(s, e)->turns > mark(s, s->cycle)->turns)
		s->cycle = e;
}

/* A counter of the protocol is reported or passed on in another type of message, unlike the number of a heartbeat. */
static void read_number(struct search *s, struct counter *c, const struct event *e, int64_t number)
{
	bool is_passed_on = e->kind == EVENT_STATE || (parent_of(s, e) && !mark(s, e)->is_answer);
	if (c->last && number == c->to && e->type != c->last->type && is_passed_on)
		c->is_relevant = true;
	if (number <= c->to)
		return;
	c->to = number;
	if (e->kind != EVENT_SEND || !input_of(s, e, EVENT_TIMER) || outcome_of(s, e) == LOST) {
		c->from = c->rises ? c->from : number;
		return;
	}
	c->hasty_rises += c->last && e->t_ns - c->last->t_ns < HASTE_MS * NS_PER_MS;
	c->is_relevant |= mark(s, e)->is_traced && outcome_of(s, e) == REFUSED;
	c->first = c->rises++ ? c->first : e;
	c->last = e;
}

/* A list counts with its first item, as in a ballot [7, "n2"]. */
static void read_counters(struct search *s, const struct event *e)
{
	struct slice key, value;
	int64_t number;
	for (size_t pos = 0; json_member_next(e->text, &pos, &key, &value);) {
		if (value.n && *value.s == '[' && !json_item_next(value, &(size_t){ 0 }, &value))
			continue;
		struct counter *c = s->counter;
		while (c < s->counter + COUNTERS_MAX && c->key.s && !slice_eq(c->key, key))
			c++;
		if (c == s->counter + COUNTERS_MAX || field_is_message_id(key) || !slice_int(value, &number))
			continue;
		if (!c->key.s)
			*c = (struct counter){ .key = key, .from = number, .to = number };
		read_number(s, c, e, number);
	}
}

static void read_event(struct search *s, const struct event *e)
{
	if (e->kind != EVENT_CALL && e->cause)
		mark(s, e)->is_traced = mark(s, trace_at(s->trace, e->cause))->is_traced;
	if (e->kind == EVENT_ARM || e->kind == EVENT_TIMER)
		read_timer(s, e);
	if (is_request(s, e))
		extend_stream(s, e);
	if (e->kind == EVENT_SEND)
		count_turns(s, e);
	bool is_honest = lane_is_node(s->lanes, e->src) && !(s->in->excused & lane_bit(e->src));
	if (e->kind == EVENT_APPLY || (is_honest && e->kind == EVENT_REPLY && !field_is(e->text, "type", "error")))
		memset(s->counter, 0, sizeof s->counter);
	if (e->seq >= s->since && is_honest && (e->kind == EVENT_SEND || e->kind == EVENT_STATE))
		read_counters(s, e);
}

/* --- the account --- */

#define SAY(s, ...) arena_printf((s)->in->arena, __VA_ARGS__)

static const char *safe(const struct search *s, struct slice name)
{
	struct buf b = BUF_EMPTY;
	text_add(&b, name.n ? name : SLICE("a message"), NAME_COLUMNS, false);
	const char *text = SAY(s, "%s", buf_cstr(&b));
	buf_done(&b);
	return text;
}

static const char *type_of(const struct search *s, const struct event *e)
{
	return safe(s, trace_type_name(s->trace, e->type));
}

static uint64_t seq_of(const struct event *e)
{
	return e ? e->seq : 0;
}

/* Of equal signs, the one that began first counts. */
static void offer(struct search *s, enum sign sign, const char *text, const struct event *e, const struct event *then)
{
	if (sign <= s->sign)
		return;
	s->sign = sign;
	s->advice = (struct advice){ .basis = ADVICE_STALL, .text = text, .events = { seq_of(e), seq_of(then) } };
}

static void offer_repeats(struct search *s, const struct stream *t)
{
	const struct event *e = t->arrived >= REPEATS_MIN ? t->last_arrived : t->last;
	const char *receiver = lane_name(s->lanes, e->dst), *result = NULL;
	bool is_traced = mark(s, e)->is_traced;
	bool arrives = t->arrived >= REPEATS_MIN && (mark(s, e)->copies >= REPEATS_MIN || t->equal_answers >= REPEATS_MIN);
	enum sign sign = REPEATS_IN_VAIN;
	enum outcome outcome = outcome_of(s, e);
	if (outcome == IGNORED && is_traced && t->arrived >= REPEATS_MIN) {
		sign = 2 * s->type[e->type].answered > s->type[e->type].distinct ? IGNORED_AGAIN : sign;
		result = SAY(s, "%s received it, and sent no direct reply", receiver);
	} else if (outcome == REFUSED && arrives) {
		sign = REFUSED_AGAIN;
		result = SAY(s, "%s still refuses it", receiver);
	} else if (outcome == LOST && is_traced && !t->arrived && !t->has_lost_answer && !is_inert(s, e)) {
		result = mark(s, e)->end->why == DROP_DEAD ? SAY(s, "%s was down", receiver) : "None of them arrived";
	} else if (outcome == ANSWERED && arrives && body_fields(e->text) && is_traced &&
		input_of(s, t->first, EVENT_CALL)) {
		result = SAY(s, "It went on, although %s answered", receiver);
	}
	if (result)
		offer(s, sign, SAY(s, "%s has sent %s%s to %s %u times since %.3f s. %s", lane_name(s->lanes, e->src),
			t->varies ? "" : "the same ", type_of(s, e), receiver, t->sent, event_seconds(t->first), result), e,
			mark(s, e)->answer);
}

/* What followed a message's first arrival or its loss. */
struct sequel {
	const struct event *crash; /* of the receiver, before it had anything new to tell the sender */
	bool is_repeated, is_reachable, sender_is_down;
	bool is_resumed;           /* a timer sent it to another node, or sent another of its type, which may include it */
	bool is_reassigned;        /* any node got a copy, or a message of its type from a timer */
};

static struct sequel sequel_of(const struct search *s, const struct event *sent, const struct event *end)
{
	struct sequel q = { .is_reachable = end->kind != EVENT_DROP || (end->why != DROP_CUT && end->why != DROP_DEAD) };
	bool has_result = false;
	for (uint64_t seq = sent->seq + 1; seq <= s->in->until; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		bool is_own = is_request(s, e) && e->src == sent->src && e->cause != sent->cause;
		bool is_copy = is_own && mark(s, e)->hash == mark(s, sent)->hash;
		q.is_repeated |= is_copy && e->dst == sent->dst;
		q.is_resumed |= (is_copy || (is_own && link_of(e) == link_of(sent))) && input_of(s, e, EVENT_TIMER);
		q.is_reassigned |= is_copy || (is_own && e->type == sent->type && input_of(s, e, EVENT_TIMER));
		if (e->src == sent->src && (e->kind == EVENT_KILL || e->kind == EVENT_START))
			q.sender_is_down = e->kind == EVENT_KILL;
		if (seq < end->seq)
			continue;
		has_result |= is_request(s, e) && e->src == sent->dst && e->dst == sent->src;
		q.crash = !q.crash && !has_result && e->kind == EVENT_KILL && e->src == sent->dst ? e : q.crash;
		q.is_reachable |= end->why == DROP_DEAD ? e->kind == EVENT_START && e->src == end->dst :
			e->kind == EVENT_FAULT && (e->arg == FAULT_HEAL || e->arg == FAULT_UNCUT);
	}
	return q;
}

static void offer_stop(struct search *s, const struct event *e)
{
	enum outcome outcome = outcome_of(s, e);
	const struct mark *m = mark(s, e);
	const struct event *end = mark(s, m->answer)->end ? mark(s, m->answer)->end : m->end;
	uint64_t next_step = s->moved_on[e->src];
	bool has_moved_on = next_step > e->seq && trace_at(s->trace, next_step)->cause != e->cause;
	if (!end || outcome == ANSWERED || is_inert(s, e) || !m->is_traced || has_moved_on)
		return;
	struct sequel q = sequel_of(s, e, end);
	if (q.is_repeated || q.sender_is_down)
		return;
	const char *sender = lane_name(s->lanes, e->src), *receiver = lane_name(s->lanes, e->dst), *result;
	const struct event *then = m->answer;
	enum sign sign = NOT_REPEATED;
	if (outcome >= LOST && !q.is_reachable) {
		sign = NEVER_ANSWERED;
		result = SAY(s, "No answer could come, because %s was %s", receiver,
			end->why == DROP_CUT ? "unreachable" : "down");
	} else if (outcome >= LOST) {
		sign = s->in->may_abandon ? NO_SIGN : sign;
		result = SAY(s, "%s was lost, and %s never repeated that message", outcome == LOST ? "It" : "The answer",
			sender);
	} else if (outcome == REFUSED) {
		sign = mark(s, end)->has_output ? NO_SIGN : REFUSED_ONCE;
		result = SAY(s, "%s refused it, and %s sent nothing in response", receiver, sender);
	} else if (q.crash) {
		then = q.crash;
		sign = q.is_reassigned ? NO_SIGN : sign;
		result = SAY(s, "%s crashed at %.3f s without having answered, and %s never repeated that message",
			receiver, event_seconds(then), sender);
	} else {
		sign = outcome == IGNORED ? NEVER_ANSWERED : NO_SIGN;
		result = SAY(s, "%s received it, and sent no direct reply", receiver);
	}
	offer(s, q.is_resumed ? NO_SIGN : sign, SAY(s, "%s sent %s to %s at %.3f s. %s", sender, type_of(s, e),
		receiver, event_seconds(e), result), e, then);
}

static void offer_counter(struct search *s, const struct counter *c)
{
	if (c->rises < RISES_MIN || !c->is_relevant)
		return;
	offer(s, COUNTER_RISES, SAY(s, "%s has risen from %lld to %lld since %.3f s, %u times on "
		"the timer \"%s\"%s", safe(s, c->key), (long long)c->from, (long long)c->to, event_seconds(c->first), c->rises,
		safe(s, input_of(s, c->last, EVENT_TIMER)->text), 2 * c->hasty_rises < c->rises ? "" :
		SAY(s, ", mostly within %d ms of the previous rise", HASTE_MS)), c->last, mark(s, c->last)->answer);
}

static void offer_cycle(struct search *s, const struct event *last)
{
	offer(s, CYCLE, SAY(s, "%s sent the same %s to %s %u times in a loop, each as a result of the one before",
		lane_name(s->lanes, last->src), type_of(s, last), lane_name(s->lanes, last->dst), mark(s, last)->turns + 1),
		NULL, NULL);
	const struct event *e = last;
	for (int i = TURN_SHOWN; i-- > 0 && (e == last || link_of(e) != link_of(last)); e = parent_of(s, e))
		s->advice.events[i] = e->seq;
}

static int by_first(const void *a, const void *b)
{
	uint64_t x = seq_of(((const struct stream *)a)->first), y = seq_of(((const struct stream *)b)->first);
	return (x > y) - (x < y);
}

/* A stream with backoff is still repeating if its silence is no longer than twice its length so far. The messages of
 * the request's own handler count even if others followed on their links, unless they are batches. */
static void offer_streams(struct search *s)
{
	const struct event *reply = s->request ? trace_reply(s->trace, s->request) : NULL;
	int64_t overdue_ns = (reply && reply->seq <= s->in->until ? HASTE_MS : SILENCE_MS) * NS_PER_MS; /* if it gave up */
	uint64_t first = s->request && s->in->t_ns - s->request->t_ns >= overdue_ns ? s->request->seq : 0;
	for (uint64_t seq = first; first && seq <= s->in->until && seq < first + OUTPUTS_MAX; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		if (e->cause == first && is_request(s, e) && mark(s, e)->end && !memchr(e->text.s, '[', e->text.n))
			offer_stop(s, e);
	}
	qsort(s->stream + 1, s->streams_n, sizeof *s->stream, by_first);
	for (const struct stream *t = s->stream + 1; t <= s->stream + s->streams_n; t++) {
		if (!t->last || !t->first)
			continue;
		int64_t silence_ns = s->in->t_ns - t->last->t_ns;
		if (t->sent >= REPEATS_MIN && silence_ns <= 2 * (t->last->t_ns - t->first->t_ns))
			offer_repeats(s, t);
		else if (silence_ns >= overdue_ns)
			offer_stop(s, t->last);
	}
}

struct advice stall_explain(const struct stall *in)
{
	struct search *s = arena_zero(in->arena, sizeof *s);
	s->in = in;
	s->trace = in->trace;
	s->lanes = trace_lanes(in->trace);
	s->base = in->until > EVENTS_READ ? in->until - EVENTS_READ : 1;
	s->marks = arena_zero(in->arena, (in->until - s->base + 2) * sizeof *s->marks);
	find_open_requests(s);
	void (*const passes[])(struct search *, const struct event *) = { read_fate, count_answers, read_event };
	for (size_t i = 0; i < ARRAY_LEN(passes); i++) {
		memset(s->slot, 0, sizeof s->slot);
		for (uint64_t seq = s->base; seq <= in->until; seq++)
			passes[i](s, trace_at(s->trace, seq));
	}
	if (s->cycle)
		offer_cycle(s, s->cycle);
	for (const struct counter *c = s->counter; c < s->counter + COUNTERS_MAX; c++)
		offer_counter(s, c);
	offer_streams(s);
	return s->advice;
}
