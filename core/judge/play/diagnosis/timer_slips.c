/* timer_slips.c - the rows of slips.c that are about timers. */
#include "judge/play/kit.h"
#include "trace/loops.h"
#include "slips.h"

enum {
	SHORT_MS = 5,      /* a longer delay is more likely meant in milliseconds */
	REPEATS_MIN = 3, SHARE = 4, /* short timeouts caused a quarter of the messages */
	LOOK_BACK = 20000, /* events, in search of a message's previous copy */
	IDLE_MIN_MS = 1000, IDLE_PERIODS = 5,
	SEARCHES_MAX = 200,
};

/* What the handler of an input did. In lockstep, its events follow the input directly. */
struct effects {
	const struct event *sent; /* its first message */
	bool sets_timer;
};

static struct effects effects_of(const struct slip_search *s, const struct event *input)
{
	struct effects did = { 0 };
	FOR_TRACE(e, s->trace, input->seq + 1) {
		if (e->t_ns != input->t_ns || e->kind == EVENT_TIMER || e->kind == EVENT_RECV)
			break;
		if (e->cause != input->seq)
			continue;
		did.sent = !did.sent && (e->kind == EVENT_SEND || e->kind == EVENT_REPLY) ? e : did.sent;
		did.sets_timer |= e->kind == EVENT_ARM && e->arg >= 0;
	}
	return did;
}

static bool is_own_timer(const struct event *e, int kind)
{
	return e && e->kind == kind && !slice_is(e->text, RPC_TIMER);
}

static const char *timer_name(const struct slip_search *s, const struct event *e)
{
	return play_quote(s->p, e->text);
}

/* The node's last event of that kind for the same timer, before `e`; or NULL. */
static const struct event *previous(const struct slip_search *s, const struct event *e, int kind)
{
	for (uint64_t seq = e->seq - 1; seq > 0; seq--) {
		const struct event *other = trace_at(s->trace, seq);
		if (other->src == e->src && other->kind == EVENT_START)
			break;
		if (other->src == e->src && other->kind == kind && slice_eq(other->text, e->text))
			return other;
	}
	return NULL;
}

/* --- a timeout in seconds --- */

/* The same message, sent at most SHORT_MS earlier in another handler; or NULL. */
static const struct event *recent_copy(const struct slip_search *s, const struct event *sent)
{
	for (uint64_t seq = sent->cause; seq > 0 && sent->seq - seq < LOOK_BACK; seq--) {
		const struct event *e = trace_at(s->trace, seq);
		if (sent->t_ns - e->t_ns > SHORT_MS * NS_PER_MS)
			break;
		if (e->t_ns < sent->t_ns && e->dst == sent->dst && slip_is_copy(e, sent))
			return e;
	}
	return NULL;
}

/* The delay in ms of the timer that repeated this message, if it was short; otherwise -1. */
static int64_t short_delay(const struct slip_search *s, const struct event *sent)
{
	const struct event *timer = slip_handler(s, sent);
	if (!timer || timer->kind != EVENT_TIMER || !recent_copy(s, sent))
		return -1;
	const struct event *set = previous(s, timer, EVENT_ARM);
	if (!set || set->arg > SHORT_MS)
		return -1;
	if (is_own_timer(timer, EVENT_TIMER))
		return set->arg;
	/* The RPCs share one timer. Only if a request's own handler set it is its delay that request's timeout. */
	const struct event *first = recent_copy(s, sent), *input = slip_handler(s, set);
	return first->cause == set->cause && input && first->t_ns == set->t_ns ? set->arg : -1;
}

const char *slip_short_timeout(struct slip_search *s)
{
	struct slip_search all = *s; /* a budget accuses whoever replies, too */
	all.nodes = lanes_all_nodes(&s->p->lanes) & ~play_traitors(s->p);
	const struct event *example = NULL;
	int sends = 0, repeats = 0;
	for (uint64_t seq = s->until; seq > 0 && sends < SEARCHES_MAX; seq--) {
		const struct event *e = trace_at(s->trace, seq);
		if (!slip_is_own_send(&all, e) || trace_request(s->trace, e))
			continue;
		sends++;
		if (short_delay(s, e) >= 0 && repeats++ == 0)
			example = e;
	}
	if (repeats < REPEATS_MIN || repeats * SHARE < sends)
		return NULL;
	s->found.events[0] = example->seq;
	const struct event *timer = slip_handler(s, example);
	const char *what = is_own_timer(timer, EVENT_TIMER) ? play_text(s->p, "its timer \"%s\"", timer_name(s, timer)) :
		"an RPC timeout";
	return play_text(s->p, "%s repeats %s after %s of only %lld ms. Delays are in milliseconds, not seconds",
		play_node_name(s->p, example->src), slip_type(s, example), what, (long long)short_delay(s, example));
}

/* --- a timer that is not set again --- */

/* The timer's handler sent a message of the type that was sent when it was set, as a retry or a heartbeat does. */
static bool repeats_a_message(const struct slip_search *s, const struct event *set, const struct event *fired)
{
	const struct event *again = effects_of(s, fired).sent;
	for (uint64_t seq = set->cause + 1; again && again->kind == EVENT_SEND && seq < fired->seq; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		if (e->t_ns != set->t_ns)
			break;
		if (e->kind == EVENT_SEND && e->cause == set->cause && e->type == again->type)
			return true;
	}
	return false;
}

/* How often the timer has fired on this node; 0 if any node's callback sets a timer, or this node set it afterwards. */
static int count_firings(const struct slip_search *s, const struct event *fired, bool *only_at_start)
{
	int firings = 0;
	for (uint64_t seq = 1; seq <= s->until; seq++) {
		const struct event *e = trace_at(s->trace, seq), *input = slip_handler(s, e);
		firings = e->kind == EVENT_START && e->src == fired->src ? 0 : firings;
		if ((e->kind != EVENT_ARM && e->kind != EVENT_TIMER) || !slice_eq(e->text, fired->text))
			continue;
		if (e->kind == EVENT_TIMER ? effects_of(s, e).sets_timer : e->src == fired->src && seq > fired->seq)
			return 0;
		firings += e->kind == EVENT_TIMER && e->src == fired->src;
		*only_at_start &= e->kind == EVENT_TIMER || (input && slice_is(trace_type_name(s->trace, input->type), "init"));
	}
	return firings;
}

/* A timer that sent nothing may be for debugging. It gets a note, if it was the node's last. */
const char *slip_stopped_timer(struct slip_search *s)
{
	lane_set has_fired = 0;
	for (uint64_t seq = s->until, searches = 0; seq > 0 && searches < SEARCHES_MAX; seq--) {
		const struct event *e = trace_at(s->trace, seq);
		if (!is_own_timer(e, EVENT_TIMER) || !(s->nodes & lane_bit(e->src)))
			continue;
		struct effects did = effects_of(s, e);
		int64_t since_ms = (s->t_ns - e->t_ns) / NS_PER_MS;
		bool is_last = !(has_fired & lane_bit(e->src)) && since_ms >= IDLE_MIN_MS, only_at_start = true;
		has_fired |= lane_bit(e->src);
		if (did.sets_timer || (!did.sent && !is_last))
			continue;
		searches++;
		const struct event *set = previous(s, e, EVENT_ARM);
		int firings = set && set->arg && since_ms >= IDLE_PERIODS * set->arg ? count_firings(s, e, &only_at_start) : 0;
		if (!firings || !(only_at_start || repeats_a_message(s, set, e)))
			continue;
		s->found.events[0] = did.sent ? seq : 0;
		return play_text(s->p, "%s's timer \"%s\" %s at %s, and was not set again. A timer fires once: to repeat it, "
			"set it again in its callback", play_node_name(s->p, e->src), timer_name(s, e),
			firings == 1 ? "fired once," : "last fired", say_time(s->p, e->t_ns));
	}
	return NULL;
}

/* --- one name for several timers --- */

/* The next event of the same handler, other than a loss; or NULL. */
static const struct event *next_action(const struct slip_search *s, const struct event *e)
{
	if (!e)
		return NULL;
	for (uint64_t seq = e->seq + 1; seq <= s->until; seq++) {
		const struct event *next = trace_at(s->trace, seq);
		if (next->kind != EVENT_DROP && !event_is_report(next->kind))
			return next->cause == e->cause ? next : NULL;
	}
	return NULL;
}

/* The timer's next firing repeats that type of message to one node only, and not to the receiver of `sent`. One timer
 * that serves all peers may well be set several times. */
static bool serves_another_node(const struct slip_search *s, const struct event *set, const struct event *sent)
{
	const struct event *fired = NULL, *repeated = NULL;
	for (uint64_t seq = set->seq + 1; seq <= s->until; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		if (!fired && e->kind == EVENT_TIMER && e->src == set->src && slice_eq(e->text, set->text))
			fired = e;
		if (fired && e->t_ns > fired->t_ns)
			break;
		if (!fired || e->cause != fired->seq || e->kind != EVENT_SEND)
			continue;
		if (repeated)
			return false;
		repeated = e;
	}
	return repeated && repeated->type == sent->type && repeated->dst != sent->dst;
}

/* A handler sends, sets a timer, sends to another node, and sets the same timer. */
const char *slip_replaced_timer(struct slip_search *s)
{
	for (uint64_t seq = s->until, searches = 0; seq > 0 && searches < SEARCHES_MAX; seq--) {
		const struct event *sent = trace_at(s->trace, seq);
		const struct event *set = slip_is_own_send(s, sent) ? next_action(s, sent) : NULL;
		const struct event *other = next_action(s, set), *again = next_action(s, other);
		if (!again || !is_own_timer(set, EVENT_ARM) || again->kind != EVENT_ARM || set->arg < 0 ||
			!slice_eq(set->text, again->text) || other->kind != EVENT_SEND || other->type != sent->type ||
			other->dst == sent->dst)
			continue;
		searches++;
		const struct event *end = message_end(s->p, seq);
		if (!serves_another_node(s, again, sent) || !end || end->kind != EVENT_DROP || slip_is_repeated(s, sent, seq))
			continue;
		s->found.events[0] = sent->seq;
		return play_text(s->p, "%s set the timer \"%s\" after its %s to %s, and again after the one to %s. A timer "
			"replaces the one with the same name, so give each its own", play_node_name(s->p, sent->src),
			timer_name(s, set), slip_type(s, sent), lane_name(&s->p->lanes, sent->dst),
			lane_name(&s->p->lanes, other->dst));
	}
	return NULL;
}
