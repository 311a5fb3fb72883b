/* causes.c - stamps that follow causes, and values that travel in messages.
 *
 * Lamport, Time, Clocks, and the Ordering of Events in a Distributed System (1978): when a happened before b, the stamp
 * of a is smaller (the clock condition). What "happened before" is comes from past.h, so that a node is blamed only for
 * what it has surely read. It is enough to compare each stamp with the node's last one, and with the last one that it
 * has received from each peer: those before them are smaller still, or were found out earlier.
 *
 * What no peer or client can tell from a network fault is allowed. A message may wait in its sender's queue, or be
 * sent again unchanged. A crash may undo a receipt that no later timestamp has shown.
 *
 * A stamp is one number, or a vector with one for each node (Mattern, Virtual Time and Global States of Distributed
 * Systems, 1989). A vector also says what has *not* happened before: so none of its entries may be greater than what
 * can have come in messages. */
#include "base/array.h"
#include "base/sorted_search.h"
#include "judge/lab/calls.h"
#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/lab/need_field.h"
#include "judge/lab/phase.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/kit.h"
#include "trace/canon.h"
#include "trace/field.h"

#define PROPERTY_CLOCK_RESTART "clock survives a restart"
#define PROPERTY_CLOCK_TICK "every event advances the clock"
#define PROPERTY_CLOCK_RECEIVE "receive rule"

struct stamp {
	uint64_t seq;
	uint64_t since; /* what was known then is in the stamp: a message may leave long after its event */
	int64_t *entry;
	int64_t *most;  /* by entry, the greatest number that its node has said or was told up to here */
};

struct stamps {
	const struct causes *rule;
	int width;                   /* how many entries a stamp has */
	struct stamp *of[NODES_MAX]; /* by node, in the order of the trace; in the run's arena */
	size_t n[NODES_MAX], cap[NODES_MAX], all;
	int64_t *most[NODES_MAX];    /* so far */
};

static bool is_stamped(const struct play *p, const struct event *e)
{
	const struct lanes *l = play_lanes(p);
	return lane_is_node(l, e->src) && (e->kind == EVENT_REPLY || e->kind == EVENT_STATE || e->kind == EVENT_APPLY ||
		(e->kind == EVENT_SEND && lane_is_node(l, e->dst)));
}

/* A node that writes one struct for all messages also has the key in replies for which the lab does not define it. */
static bool reply_has_key(struct play *p, const struct event *reply, const char *key)
{
	struct slice type = trace_type_name(play_trace(p), reply->type);
	const struct call *call = play_lab(p)->calls ? call_answered(play_lab(p), type) : NULL;
	if (!call)
		return !slice_is(type, "error");
	struct call_key field;
	for (const char *at = call->answer; call_key_next(&at, &field);)
		if (slice_is(field.name, key))
			return true;
	return false;
}

/* In a report, or such a reply between nodes, 0 may be a field that was never set. */
static struct slice written(struct play *p, const struct causes *rule, uint64_t seq)
{
	const struct event *e = trace_at(play_trace(p), seq);
	struct slice body = trace_body(play_trace(p), e);
	bool has_key = reply_has_key(p, e, rule->key);
	if ((e->kind == EVENT_REPLY && !has_key) ||
		((event_is_report(e->kind) || !has_key) && field_int_or(body, rule->key, -1) == 0))
		return SLICE_NONE;
	return json_member(body, rule->key);
}

/* An entry that is missing is 0: nothing is known of that node. NULL: the event has no stamp. */
static int64_t *read_stamp(struct play *p, const struct causes *rule, uint64_t seq)
{
	struct slice text = written(p, rule, seq), name, value;
	char room[NAME_MAX_BYTES];
	int64_t *entry = arena_zero(play_arena(p), (size_t)(rule->vector ? play_nodes(p) : 1) * sizeof *entry);
	if (!rule->vector)
		return slice_int(text, entry) ? entry : NULL;
	if (!text.n || text.s[0] != '{')
		return NULL;
	for (size_t pos = 0; json_member_next(text, &pos, &name, &value);) {
		int node = lane_find(play_lanes(p), json_key(name, room, sizeof room));
		if (lane_is_node(play_lanes(p), node))
			slice_int(value, &entry[node]);
	}
	return entry;
}

static bool is_written(struct play *p, const struct causes *rule, uint64_t seq)
{
	return read_stamp(p, rule, seq) != NULL;
}

/* Which entry counts the events of this node. */
static int own_entry(const struct stamps *s, int node)
{
	return s->width == 1 ? 0 : node;
}

/* The first entry that is too small for `b` to be later than `a`: the node's own has grown, and none has shrunk.
 * -1: none. */
static int too_small(const struct stamps *s, const struct stamp *a, const struct stamp *b, int node)
{
	for (int i = 0; i < s->width; i++)
		if (i == own_entry(s, node) ? b->entry[i] <= a->entry[i] : b->entry[i] < a->entry[i])
			return i;
	return -1;
}

static void raise_most(const struct stamps *s, int64_t *most, const int64_t *entry)
{
	for (int i = 0; i < s->width; i++)
		most[i] = most[i] > entry[i] ? most[i] : entry[i];
}

static void begin_stamps(struct play *p, struct stamps *s, const struct causes *rule)
{
	*s = (struct stamps){ .rule = rule, .width = rule->vector ? play_nodes(p) : 1 };
	for (int i = 0; i < play_nodes(p); i++)
		s->most[i] = arena_zero(play_arena(p), (size_t)s->width * sizeof *s->most[i]);
}

static void add_stamp(struct play *p, struct stamps *s, int node, struct stamp stamp)
{
	size_t size = (size_t)s->width * sizeof *stamp.most;
	raise_most(s, s->most[node], stamp.entry);
	stamp.most = arena_alloc(play_arena(p), size);
	memcpy(stamp.most, s->most[node], size);
	ARENA_APPEND(play_arena(p), s->of[node], s->n[node], s->cap[node], stamp);
	s->all++;
}

/* The last stamp of a node at a place or before it; NULL: none. */
static const struct stamp *last_stamp(const struct stamps *s, int node, uint64_t place)
{
	size_t n = COUNT_UP_TO(s->of[node], s->n[node], seq, place);
	return n ? &s->of[node][n - 1] : NULL;
}

/* What one step of a node says with one stamp is one event: a message to several, a report of it. By the machine's
 * clock nobody can tell where a step ends, except that a reply's step follows its request. A report may also come
 * later, and again: it says what the clock shows. */
static bool same_event(struct play *p, const struct stamps *s, const struct stamp *a, const struct stamp *b)
{
	const struct event *x = trace_at(play_trace(p), a->seq), *y = trace_at(play_trace(p), b->seq);
	return memcmp(a->entry, b->entry, (size_t)s->width * sizeof *a->entry) == 0 && x->src == y->src &&
		(y->kind == EVENT_STATE ||
			(play_steps_are_exact(p) ? x->cause == y->cause : y->kind != EVENT_REPLY || b->since <= a->seq));
}

/* --- the verdict: the earlier event, what lies between, the later one --- */

/* By what did the node learn of `a`? When `a` is its own event: what has it heard since? */
static uint64_t heard_between(struct play *p, const struct causes *rule, uint64_t a, const struct stamp *b)
{
	const struct trace *t = play_trace(p);
	int node = trace_at(t, b->seq)->src;
	if (event_lane(trace_at(t, a)) != node)
		return heard_at(p, a, b->seq, PAST_PROVEN);
	if (a < b->since && trace_at(t, b->since)->kind == EVENT_CALL && is_written(p, rule, b->since))
		return b->since;
	for (uint64_t seq = b->since; seq > a; seq--)
		if (trace_at(t, seq)->kind == EVENT_RECV && trace_at(t, seq)->dst == node && is_written(p, rule, seq))
			return seq;
	return 0;
}

/* A receipt after `heard` whose older vector `b` repeats, in this entry and in all others but its own; or 0. */
static uint64_t older_receipt(struct play *p, const struct stamps *s, uint64_t heard, const struct stamp *b, int entry)
{
	const struct trace *t = play_trace(p);
	int node = trace_at(t, b->seq)->src;
	for (uint64_t seq = b->since; heard && entry != own_entry(s, node) && seq > heard; seq--) {
		const struct event *e = trace_at(t, seq);
		const int64_t *told = e->kind == EVENT_RECV && e->dst == node ? read_stamp(p, s->rule, seq) : NULL;
		if (!told || !told[entry])
			continue;
		for (int i = 0; i < s->width; i++)
			if (i != node && told[i] && told[i] != b->entry[i])
				return 0;
		return seq;
	}
	return 0;
}

/* What the node's own last timestamp before the crash says about the part of its clock that it has lost. */
static const char *hint_for_restart(struct play *p, const struct stamps *s, const struct stamp *b, uint64_t restart)
{
	int node = trace_at(play_trace(p), b->seq)->src, own = own_entry(s, node);
	uint64_t crash = last_event(p, EVENT_KILL, node, LANE_NONE, restart);
	const struct stamp *issued = last_stamp(s, node, restart);
	const char *fact = "the restart set the node's clock back", *ask = "and reload it at startup";
	if (issued && b->entry[own] > issued->entry[own]) {
		fact = "the restarted node kept its own entry, but not the others";
		ask = "with all entries";
	} else if (b->entry[own] == 1) {
		fact = "after the restart, the node counted from 1 again";
	} else if (issued) {
		fact = "the restarted node fell below a timestamp that it had issued";
		ask = "and do so before it sends the new value";
	}
	return hint_diagnosis(p, crash ? crash : restart, 0,
		play_text(p, "%s. Does it save every change to its clock, %s?", fact, ask));
}

/* Which part of the receive rule the entry contradicts. `a` is the node's earlier timestamp, or the message's. */
static const char *hint_for_receipt(struct play *p, const struct stamps *s, const struct stamp *a,
	const struct stamp *b, int entry, uint64_t heard)
{
	const struct event *receipt = trace_at(play_trace(p), heard);
	const int64_t *told = read_stamp(p, s->rule, heard);
	const char *fact = "the node's clock is not above a timestamp that it received";
	bool was_ahead = told[entry] < a->entry[entry], fell_back = false;
	for (int i = 0; i < s->width; i++)
		fell_back |= b->entry[i] < a->entry[i];
	if (was_ahead)
		fact = fell_back ? "the node was ahead of the message, and then fell behind its own earlier timestamp" :
			"the node was ahead of the message, and the receipt left its own count unchanged";
	else if (!fell_back && receipt->kind == EVENT_CALL)
		fact = "the receive event only reached the message's count, and did not exceed it";
	else if (s->width > 1 && lane_is_node(play_lanes(p), receipt->src) && entry != receipt->src &&
		b->entry[receipt->src] >= told[receipt->src])
		fact = "the node has the sender's entry of the message, but not that of a third node";
	return hint_diagnosis(p, heard, b->seq, play_text(p, "%s, so check the receive rule. Does the node take the "
		"maximum of %s?", fact, s->rule->vector ? "every entry, and then increment its own" :
		"both timestamps, and then add 1"));
}

static const char *hint_for(struct play *p, const struct stamps *s, const struct stamp *a, const struct stamp *b,
	int entry, uint64_t heard, uint64_t restart)
{
	if (restart)
		return hint_for_restart(p, s, b, restart);
	if (!heard)
		return "does the node advance its clock for the second event before it reads the timestamp?";
	if (!is_written(p, s->rule, heard))
		return hint_diagnosis(p, heard, 0,
			"this message has no timestamp, so the receiver cannot update its clock. Where is it sent?");
	return hint_for_receipt(p, s, a, b, entry, heard);
}

/* "a "time" above 7", "a "time" whose entry n2 is 7 or more" */
static const char *say_least(struct play *p, const struct stamps *s, const struct stamp *a, int entry, int node)
{
	long long least = a->entry[entry];
	if (s->width == 1)
		return play_text(p, "a \"%s\" greater than %lld", s->rule->key, least);
	return play_text(p, "a \"%s\" whose entry %s is %s%lld%s", s->rule->key, play_node_name(p, entry),
		entry == node ? "greater than " : "", least, entry == node ? "" : " or more");
}

/* "sent time 7", or for a vector "received n2=7". */
static const char *say_entry(struct play *p, const struct causes *rule, uint64_t seq, int entry)
{
	static const char *const verbs[EVENT_KIND_COUNT] = { [EVENT_SEND] = "sent", [EVENT_RECV] = "received",
		[EVENT_CALL] = "received", [EVENT_REPLY] = "returned" };
	const char *verb = verbs[trace_at(play_trace(p), seq)->kind];
	const int64_t *stamp = read_stamp(p, rule, seq);
	if (trace_at(play_trace(p), seq)->kind == EVENT_START)
		return "restarted";
	if (!stamp)
		return "received no timestamp";
	return play_text(p, rule->vector ? "%s %s=%lld" : "%s %s %lld", verb ? verb : "reported",
		rule->vector ? play_node_name(p, entry) : rule->key, (long long)stamp[rule->vector ? entry : 0]);
}

/* The last event of the way has the wrong timestamp. */
static void claim_way(struct play *p, const struct causes *rule, const uint64_t *way, size_t places, int entry,
	struct finding *f)
{
	f->subject = (struct finding_subject)SUBJECT(rule->vector ? "vector entry" : "clock of",
		play_node_name(p, rule->vector ? entry : trace_at(play_trace(p), way[places - 1])->src), 0);
	for (size_t i = 0; i < places; i++)
		if (way[i])
			finding_add_claim(f, (struct finding_claim){ .seq = way[i], .says = say_entry(p, rule, way[i], entry),
				.is_wrong = i + 1 == places });
}

/* The events of a way, the first one first; a place 0 is left out. */
static void tell_way(struct play *p, const struct causes *rule, const uint64_t *way, size_t places, int entry,
	struct finding *f)
{
	claim_way(p, rule, way, places, entry, f);
	f->seen = "";
	for (size_t i = 0, n = 0; i < places; i++) {
		if (!way[i])
			continue;
		f->seen = play_text(p, "%s%s%s", f->seen, n ? "; then " : "", say_event(p, way[i]));
		const int64_t *stamp = read_stamp(p, rule, way[i]);
		if (stamp && rule->vector)
			f->seen = play_text(p, "%s with %s=%lld", f->seen, play_node_name(p, entry), (long long)stamp[entry]);
		else if (stamp)
			f->seen = play_text(p, "%s with timestamp %s", f->seen, play_quote(p, written(p, rule, way[i])));
		f->evidence[n++] = way[i];
	}
}

static const char *source_of(const struct causes *rule)
{
	return rule->vector ? "Mattern: Virtual Time and Global States of Distributed Systems (1989)" :
		"Lamport: Time, Clocks, and the Ordering of Events (1978), the clock condition";
}

/* Which step of the clock's algorithm the two events contradict. */
static const char *clock_property(struct play *p, const struct causes *rule, uint64_t heard, uint64_t restart)
{
	if (restart)
		return PROPERTY_CLOCK_RESTART;
	if (!heard)
		return PROPERTY_CLOCK_TICK;
	return is_written(p, rule, heard) ? PROPERTY_CLOCK_RECEIVE : "timestamped messages";
}

static _Noreturn void fail_stamp(struct play *p, const struct stamps *s, const struct stamp *a, const struct stamp *b,
	int entry)
{
	int node = trace_at(play_trace(p), b->seq)->src;
	uint64_t heard = heard_between(p, s->rule, a->seq, b);
	bool own = event_lane(trace_at(play_trace(p), a->seq)) == node;
	uint64_t known_since = own || !heard ? a->seq : heard; /* any restart after this may have lost `a` */
	uint64_t restart = blamed_restart(p, node, known_since, b->seq);
	uint64_t older = restart || !heard || !is_written(p, s->rule, heard) ? 0 : older_receipt(p, s, heard, b, entry);
	uint64_t way[] = { older && !own ? 0 : a->seq, own && restart ? 0 : heard, older, restart, b->seq };
	struct finding f = { .rule = "clock condition: if a happened before b, then a has the smaller timestamp",
		.kind = FINDING_SAFETY, .source = source_of(s->rule),
		.expected = say_least(p, s, a, entry, node),
		.hint = s->rule->hint ? s->rule->hint :
			hint_for(p, s, a, b, entry, a->seq == b->since ? a->seq : heard, restart),
		.nodes = lane_bit(event_lane(trace_at(play_trace(p), a->seq))) | lane_bit(node),
		.t_ns = trace_at(play_trace(p), b->seq)->t_ns + 1,
		.property = clock_property(p, s->rule, a->seq == b->since ? a->seq : heard, restart) }; /* 0 would be now */
	if (older && !s->rule->hint)
		f.hint = hint_diagnosis(p, older, b->seq, "a later message had an older vector, and the node ended up with its "
			"entries. Does the node take the maximum of every entry, instead of overwriting it?");
	if (a->entry[entry] > INT32_MAX && b->entry[entry] <= INT32_MAX)
		f.hint = play_text(p, "%s The timestamp needs more than 32 bits: is it truncated anywhere?", f.hint);
	tell_way(p, s->rule, way, ARRAY_LEN(way), entry, &f);
	(play_fail)(p, &f);
}
#define fail_stamp(p, ...) fail_stamp(CHECK_HERE(p), __VA_ARGS__)

static _Noreturn void fail_guess(struct play *p, const struct stamps *s, const struct stamp *b, int entry, int64_t most)
{
	int node = trace_at(play_trace(p), b->seq)->src;
	const struct stamp *last = last_stamp(s, entry, known_until(p, entry, b->seq, PAST_POSSIBLE));
	struct finding f = { .rule = "causality: a vector clock counts only events in its causal past",
		.kind = FINDING_SAFETY, .source = source_of(s->rule),
		.expected = play_text(p, "a \"%s\" whose entry %s is at most %lld, the highest value that could have reached %s",
			s->rule->key, play_node_name(p, entry), (long long)most, play_node_name(p, node)),
		.hint = play_text(p, "entry %s counts events on %s only. Where does %s increase it, other than by merging a "
			"received vector?", play_node_name(p, entry), play_node_name(p, entry), play_node_name(p, node)),
		.nodes = lane_bit(node) | lane_bit(entry), .t_ns = trace_at(play_trace(p), b->seq)->t_ns + 1,
		.property = "only the causal past" };
	tell_way(p, s->rule, (uint64_t[]){ last ? last->seq : 0, b->seq }, 2, entry, &f);
	play_fail(p, &f);
}

/* --- the rule --- */

/* The node of `b` got this timestamp straight from its issuer, and has not restarted since. */
static bool was_received(struct play *p, const struct stamps *s, const struct stamp *a, const struct stamp *b)
{
	const struct trace *t = play_trace(p);
	int node = trace_at(t, b->seq)->src;
	uint64_t heard = heard_at(p, a->seq, b->seq, PAST_PROVEN);
	if (heard && play_is_live(p) && s->rule->vector && !is_written(p, s->rule, heard))
		return false; /* a live run also has the messages that replicate writes, which need no timestamp */
	return heard > last_event(p, EVENT_START, node, node, b->seq) &&
		trace_at(t, heard)->src == trace_at(t, a->seq)->src;
}

/* What the node stamped itself comes first: that needs no words about messages. A client may play a node, and ask with
 * a stamp. */
static void need_later(struct play *p, const struct stamps *s, const struct stamp *b)
{
	int nodes = play_nodes(p), own = trace_at(play_trace(p), b->seq)->src, entry;
	for (int i = 0; i < nodes; i++) {
		int node = (own + i) % nodes;
		uint64_t known = node == own ? b->since - 1 : known_until(p, node, b->since, PAST_PROVEN);
		const struct stamp *a = last_stamp(s, node, known);
		if (a && (entry = too_small(s, a, b, own)) >= 0 &&
			(node == own ? !same_event(p, s, a, b) : was_received(p, s, a, b)))
			fail_stamp(p, s, a, b, entry);
	}
	struct stamp asked = { .seq = b->since, .entry = b->since < b->seq ? read_stamp(p, s->rule, b->since) : NULL };
	if (asked.entry && (entry = too_small(s, &asked, b, own)) >= 0)
		fail_stamp(p, s, &asked, b, entry);
}

/* Of each other node: no more than its messages can have told, or those of a node that had heard of it. */
static void need_heard(struct play *p, const struct stamps *s, const struct stamp *b)
{
	int own = trace_at(play_trace(p), b->seq)->src;
	int64_t *most = arena_alloc(play_arena(p), (size_t)s->width * sizeof *most);
	memcpy(most, s->most[own], (size_t)s->width * sizeof *most);
	for (int node = 0; node < play_nodes(p); node++) {
		const struct stamp *a = node == own ? NULL : last_stamp(s, node, known_until(p, node, b->seq, PAST_POSSIBLE));
		if (a)
			raise_most(s, most, a->most);
	}
	for (int i = 0; i < s->width; i++)
		if (i != own && b->entry[i] > most[i])
			fail_guess(p, s, b, i, most[i]);
}

/* Where a request came to its node; one that waited until the node was up has a place of its own. */
static uint64_t arrival(struct play *p, const struct op *op)
{
	const struct event *end = trace_at(play_trace(p), op->call_seq)->kind == EVENT_CALL ? NULL :
		message_end(p, op->call_seq);
	return end ? end->seq : op->call_seq;
}

/* No earlier SEND, or RECV, on this link had this timestamp. */
static bool is_first_copy(struct play *p, const struct causes *rule, const struct event *e)
{
	struct slice stamp = written(p, rule, e->seq);
	for (uint64_t seq = e->seq; stamp.s && (seq = last_event(p, e->kind, e->src, e->dst, seq));)
		if (written(p, rule, seq).s && json_same(written(p, rule, seq), stamp))
			return false;
	return e->src != e->dst;
}

/* Links a `send` request to its message: the one that its handler sent to that peer, or else the next new `note`. */
static void link_note(struct play *p, const struct causes *rule, const struct op *send, uint64_t *request)
{
	const struct trace *t = play_trace(p);
	int to = lane_find(play_lanes(p), slice_of(json_get_string(play_json(p, send->request), "to", "")));
	uint64_t since = arrival(p, send);
	if (trace_at(t, since)->kind == EVENT_DROP)
		return;
	for (uint64_t seq = since + 1; seq <= trace_count(t); seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_KILL && e->src == send->node)
			return;
		if (e->kind == EVENT_SEND && e->src == send->node && e->dst == to && !request[seq] &&
			(e->cause == since || (event_is(p, e, "note") && is_first_copy(p, rule, e)))) {
			request[seq] = since;
			return;
		}
	}
}

/* By the place of an answer or a note, that of its request. */
static const uint64_t *requests(struct play *p, const struct causes *rule)
{
	const struct history *h = play_history(p);
	uint64_t *request = arena_zero(play_arena(p), (trace_count(play_trace(p)) + 1) * sizeof *request);
	for (size_t i = 0; i < history_count(h); i++)
		if (history_at(h, i)->return_seq)
			request[history_at(h, i)->return_seq] = arrival(p, history_at(h, i));
	FOR_OPS(op, p, rule->send)
		if (rule->send && op->call_seq && op->status != OP_FAILED)
			link_note(p, rule, op, request);
	return request;
}

/* A message that no request accounts for left on a timer, or after a sleep, so its timestamp may have any age. */
static bool may_be_queued(struct play *p, const struct event *e, const uint64_t *request)
{
	const struct event *input = e->cause ? trace_at(play_trace(p), e->cause) : NULL;
	return e->kind == EVENT_SEND && !request[e->seq] && input &&
		(input->kind == EVENT_TIMER || e->t_ns - input->t_ns >= NS_PER_MS);
}

/* No peer or client sees a report, so a crash may undo it. */
static void forget_reports(struct play *p, struct stamps *s, int node)
{
	while (s->n[node] && trace_at(play_trace(p), s->of[node][s->n[node] - 1].seq)->kind == EVENT_STATE)
		s->n[node]--;
}

/* --- a receipt has a number of its own ---
 *
 * After a message stamped 5 the receipt has at least 6, and the next event of that node 7. Only receipts count that
 * must move the clock on: a second copy may be taken for what it is. Of a vector, the clock is the node's own entry.
 * A first copy must move the clock on even if a later message has overtaken it.
 *
 * This is a convention for counting, so it holds only for the notes that clients ask for, and not for a protocol that
 * is built on the clock. As in Lamport's lock, a message that a receipt causes may share its timestamp. */

struct receipt {
	uint64_t seq;   /* of the last one that moved the clock; 0: an event since then has told a stamp */
	int64_t clock;  /* what it shows at least */
	uint64_t heard; /* the last event at this node that may have moved it */
	uint64_t stale; /* the last one since that stamp that told nothing new; or 0 */
};

static bool has_news(const struct stamps *s, const int64_t *told, int node)
{
	for (int i = 0; i < s->width; i++)
		if (told[i] > s->most[node][i])
			return true;
	return false;
}

/* The previous message from this sender had a greater scalar timestamp. */
static bool is_overtaken(struct play *p, const struct causes *rule, const struct event *e, int64_t told)
{
	int64_t time;
	for (uint64_t seq = e->seq; (seq = last_event(p, EVENT_RECV, e->src, e->dst, seq));)
		if (slice_int(written(p, rule, seq), &time))
			return time > told;
	return false;
}

static void note_receipt(struct play *p, struct stamps *s, const struct event *e, const uint64_t *request,
	struct receipt *r)
{
	const struct causes *rule = s->rule;
	const struct event *sent = trace_message(play_trace(p), e->msg);
	const int64_t *told = sent && lane_is_node(play_lanes(p), sent->src) ? read_stamp(p, rule, e->seq) : NULL;
	r->heard = e->seq;
	if (!told)
		return;
	bool fresh = rule->vector ? has_news(s, told, e->dst) : *told >= r->clock;
	bool moves = fresh || ((rule->vector || is_overtaken(p, rule, e, *told)) && is_first_copy(p, rule, e));
	int64_t clock = fresh && !rule->vector ? *told : r->clock;
	bool is_note = !rule->send || request[sent->seq];
	if (moves && is_note && !trace_request(play_trace(p), sent)) /* nobody may have waited for an answer */
		*r = (struct receipt){ e->seq, clock + (clock < INT64_MAX), e->seq, fresh ? r->stale : e->seq };
	raise_most(s, s->most[e->dst], told);
}

static _Noreturn void fail_uncounted(struct play *p, const struct causes *rule, const struct receipt *r, uint64_t seq)
{
	const struct event *e = trace_at(play_trace(p), seq);
	const char *entry = rule->vector ? play_text(p, " whose entry %s is", play_node_name(p, e->src)) : "";
	struct finding f = { .rule = "clock condition: every event advances the clock", .source = source_of(rule),
		.expected = play_text(p, "a \"%s\"%s greater than %lld, the lowest possible value for the preceding receive event",
			rule->key, entry, (long long)r->clock), .kind = FINDING_SAFETY,
		.hint = "receiving a message and sending one are separate events. Does the clock advance for each of them?",
		.nodes = lane_bit(e->src), .t_ns = e->t_ns + 1,
		.property = "a receipt is an event" };
	if (r->stale)
		f.hint = play_text(p, "%s The message at %s %s, but it was no duplicate, so it counts too", f.hint,
			say_time(p, trace_at(play_trace(p), r->stale)->t_ns), rule->vector ? "had no new entry" : "was reordered");
	tell_way(p, rule, (uint64_t[]){ r->seq, seq }, 2, e->src, &f);
	play_fail(p, &f);
}

/* `since`: where the request came that this event answers, or its own place. */
static void need_counted(struct play *p, const struct causes *rule, uint64_t since, uint64_t seq, struct receipt *r)
{
	const struct event *e = trace_at(play_trace(p), seq);
	const int64_t *stamp = read_stamp(p, rule, seq);
	if (!stamp)
		return;
	int64_t own = stamp[rule->vector ? e->src : 0];
	bool now = since == seq || since >= r->heard; /* else the answer may be late, and its event older */
	bool is_own_event = e->kind != EVENT_STATE && e->cause != r->seq;
	if (r->seq && now && is_own_event && own <= r->clock)
		fail_uncounted(p, rule, r, seq);
	if (own >= r->clock)
		*r = (struct receipt){ 0, own, r->heard, 0 };
}

static void need_receipts(struct play *p, const struct causes *rule, const uint64_t *request)
{
	struct receipt of[NODES_MAX] = { 0 };
	struct stamps heard;
	const struct trace *t = play_trace(p);
	begin_stamps(p, &heard, rule);
	for (uint64_t seq = 1; seq <= trace_count(t); seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_START && lane_is_node(play_lanes(p), e->src))
			of[e->src] = (struct receipt){ 0 };
		else if (e->kind == EVENT_RECV && lane_is_node(play_lanes(p), e->dst))
			note_receipt(p, &heard, e, request, &of[e->dst]);
		else if (is_stamped(p, e) && (e->kind != EVENT_REPLY || request[seq]) && !may_be_queued(p, e, request))
			need_counted(p, rule, request[seq] ? request[seq] : seq, seq, &of[e->src]);
	}
}

/* --- all of it --- */

static size_t count_sends(struct play *p, int from, int to, uint64_t since, uint64_t until)
{
	size_t n = 0;
	for (uint64_t seq = since; seq < until; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		n += e->kind == EVENT_SEND && e->src == from && e->dst == to;
	}
	return n;
}

/* From the last request to the first, there are at least as many messages as requests. A node may send after it has
 * replied, so nothing is demanded for requests before its last crash. */
static void need_sending_on(struct play *p, const char *f, int from, int to)
{
	const struct history *h = play_history(p);
	const char *name = play_node_name(p, to);
	uint64_t until = trace_count(play_trace(p)) + 1, crash = last_event(p, EVENT_KILL, from, LANE_NONE, until);
	size_t requests = 0, messages = 0;
	for (size_t i = history_count(h); i-- > 0;) {
		const struct op *op = history_at(h, i);
		if (op->node != from || op->call_seq < crash || op->status != OP_OK || strcmp(op->f, f) != 0 ||
			strcmp(json_get_string(play_json(p, op->request), "to", ""), name) != 0)
			continue;
		messages += count_sends(p, from, to, op->call_seq, until);
		until = op->call_seq;
		if (messages >= ++requests)
			continue;
		FAIL_OPS(p, OPS(op), .rule = play_text(p, "protocol: a %s request makes the node send a message", f),
			.expected = play_text(p, "a message from %s to %s for each request", play_node_name(p, from), name),
			.seen = messages ? play_text(p, "%zu requests but only %zu messages since %s", requests, messages,
				say_event(p, op->call_seq)) : play_text(p, "no such message after %s", say_event(p, op->call_seq)),
			.hint = play_text(p, "check that your %s handler sends a message to the node named in \"to\", every time", f),
			.kind = FINDING_OTHER, .property = "a send request sends",
			.subject = SUBJECT("request", f, op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "sent no message for it") });
	}
}

/* A node that answers and sends nothing would have no causes to get wrong. */
static void need_sending(struct play *p, const char *f)
{
	for (int from = 0; from < play_nodes(p); from++)
		for (int to = 0; to < play_nodes(p); to++)
			need_sending_on(p, f, from, to);
}

/* What a client told counts as heard, whether it was answered or not. */
static void hear_client(struct play *p, struct stamps *s, const struct event *e)
{
	bool asks = lane_is_client(play_lanes(p), e->src) && (e->kind == EVENT_CALL || e->kind == EVENT_SEND);
	const int64_t *told = asks ? read_stamp(p, s->rule, e->seq) : NULL;
	if (told)
		raise_most(s, s->most[e->dst], told);
}

/* No event has one. Where nothing was answered, there may have been none. */
static void need_stamps(struct play *p, const struct causes *rule)
{
	const struct history *h = play_history(p);
	for (size_t i = 0; i < history_count(h); i++)
		if (history_at(h, i)->return_seq)
			FAIL_OPS(p, OPS(history_at(h, i)), .rule = "protocol: events carry timestamps", .kind = FINDING_OTHER,
				.expected = play_text(p, rule->vector ? "an object \"%s\" with integer entries in messages, replies and reports" :
					"an integer \"%s\" in messages, replies and reports", rule->key),
				.seen = play_text(p, "no event has a timestamp. The first reply was: %s", say_answer(p, history_at(h, i))),
				.hint = "the message table in the guide shows which messages need a timestamp",
				.nodes = lanes_all_nodes(play_lanes(p)),
				.property = "timestamped messages");
}

void need_causes(struct play *p, const struct causes *rule)
{
	if (rule->send && !play_is_live(p))
		need_sending(p, rule->send);
	struct stamps s;
	const uint64_t *request = requests(p, rule);
	const struct trace *t = play_trace(p);
	begin_stamps(p, &s, rule);
	for (uint64_t seq = 1; seq <= trace_count(t); seq++) {
		struct stamp b = { .seq = seq, .since = request[seq] ? request[seq] : seq };
		const struct event *e = trace_at(t, seq);
		bool late = e->kind == EVENT_REPLY && !request[seq]; /* nobody knows how old its stamp is */
		hear_client(p, &s, e);
		if (e->kind == EVENT_START && lane_is_node(play_lanes(p), e->src))
			forget_reports(p, &s, e->src);
		if (late || !is_stamped(p, e) || !(b.entry = read_stamp(p, rule, seq)))
			continue;
		if (!may_be_queued(p, e, request))
			need_later(p, &s, &b);
		if (rule->vector)
			need_heard(p, &s, &b);
		add_stamp(p, &s, e->src, b);
	}
	play_measure(p, "timestamped events", (double)s.all, "", NULL);
	if (s.all == 0 && !play_is_live(p))
		need_stamps(p, rule);
	play_supports(p, EXACT_STEPS, /* same_event */
		with_rule(p, "the check that sending advances the clock", "every event advances the clock"));
	if (play_supports(p, EXACT_STEPS,
		with_rule(p, "the check of the timestamps of receive events", "a receipt is an event")))
		need_receipts(p, rule, request);
}

/* --- nothing travels but in messages --- */

void need_way(struct play *p, uint64_t given, uint64_t shown, const char *what)
{
	if (was_known(p, given, shown, PAST_POSSIBLE))
		return;
	const struct event *x = trace_at(play_trace(p), given), *y = trace_at(play_trace(p), shown);
	const char *from = lane_name(play_lanes(p), x->dst), *to = lane_name(play_lanes(p), y->src);
	FAIL(p, .rule = "no shared state: nodes communicate only through messages", .kind = FINDING_OTHER,
		.expected = play_text(p, "%s reaches %s from %s through one or more messages", what, to, from),
		.seen = play_text(p, "a client sent it to %s at %s and %s returned it at %s, but no chain of messages connects the "
			"two events", from, say_time(p, x->t_ns), to, say_time(p, y->t_ns)),
		.hint = "do your nodes share a file, a socket or memory? They must work as if they ran on separate machines",
		.nodes = lane_bit(x->dst) | lane_bit(y->src), .t_ns = y->t_ns ? y->t_ns : 1, .evidence = { given, shown },
		.property = "no shared state",
		.subject = SUBJECT("node", to, 0),
		.claims = { CLAIM(given, "received the value"), CLAIM_WRONG(shown, "knew the value without a message") });
}
