#include "snapshot.h"

#include "field.h"
#include "kit.h"
#include "phase.h"
#include "query.h"
#include "wording.h"

#define PAPER "Chandy and Lamport: Distributed Snapshots (1985), section 3"

enum { AMOUNT_MAX = 1000000000 }; /* more than the bank has, and small enough to add up */

static const struct wording
	malformed = { "Message format: deposits and markers have the required fields", SOURCE_GUIDE ", parts 1 and 2",
		"deposit {amount} with the amount of a transfer, or marker {id}", "{a} sent {x}",
		"the grader reads these messages. Compare the fields with the guide", .kind = FINDING_OTHER,
		.lesson_rule = RULE_DEPOSITS, .subject = SUBJECT("message", "{y}", 0),
		.claims = { CLAIM_WRONG('a', "sent it malformed") } },
	second_marker = { "Marker rule: one marker per channel and snapshot", PAPER,
		"{a} sends {x} one marker for snapshot {0}", "{a} sent one at {@a}, and another at {@b}",
		"does {a} record and send markers only the first time that it sees this ID, in a request or a marker? It must "
		"remember every ID, even while other snapshots run and after this one is complete", .kind = FINDING_OTHER,
		.lesson_rule = RULE_MARKERS, .subject = SUBJECT("snapshot", "{0}", 0),
		.claims = { CLAIM('a', "sent {x} a marker"), CLAIM('c', "refused a restore"),
			CLAIM_WRONG('b', "sent {x} another") } },
	no_marker = { "Termination: a marker is sent on every channel", PAPER,
		"{a} sends a marker for snapshot {0} to every other node", "{a} learned of it at {@a}, but sent none to {x}",
		"does {a} send markers to all other nodes, including the one whose marker it received? Does it do so for each "
		"ID, even while another snapshot runs?", .kind = FINDING_LIVENESS,
		.lesson_rule = RULE_MARKERS, .subject = SUBJECT("snapshot", "{0}", 0),
		.claims = { CLAIM('a', "learned of it") } },
	incomplete = { "Termination: a snapshot completes when all markers have arrived", PAPER,
		"collect_ok for snapshot {0}", "all markers were sent, but {x}",
		"which channels is {a} still waiting for? The first marker closes its own channel too",
		.kind = FINDING_LIVENESS, .lesson_rule = RULE_TERMINATION, .subject = SUBJECT("snapshot", "{0}", 0),
		.claims = { CLAIM('b', "refused a restore"), CLAIM_WRONG('a', "has not completed it") } },
	premature = { "Snapshot consistency: a node's part is complete only after all markers", PAPER,
		"error 11 until the marker for snapshot {0} from {x} has arrived", "{y}",
		"does {a} wait for a marker on every incoming channel? Until then, more deposits may belong to the snapshot",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_NO_EARLY_RESULT, .subject = SUBJECT("snapshot", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "completed it without {x}") } },
	unknown_channel = { "Reply format: channel states are listed by sender", SOURCE_GUIDE ", part 3",
		"only other nodes' names as keys of \"channels\"", "{x}", "which name does {a} file a deposit under?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_CHANNEL_STATE, .subject = SUBJECT("snapshot", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "listed an unknown sender") } },
	missed = { "Snapshot consistency: money in flight is in the channel state", PAPER,
		"snapshot {0} has the deposit of {1} in the channel from {a} to {c}",
		"{a} sent it at {@a}, before its marker. It arrived at {@c}, after {c} had recorded at {@b}. But {x}",
		"does {c} record every deposit that arrives on a channel between its own recording and that channel's marker? "
		"A deposit belongs to every snapshot that is still recording the channel", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CHANNEL_STATE, .subject = SUBJECT("deposit", "{1}", 'a'),
		.claims = { CLAIM('a', "sent it before its marker"), CLAIM('b', "recorded snapshot {0}"), CLAIM('c', "got it"),
			CLAIM_WRONG('d', "left it out") } },
	stopped_early = { "Snapshot consistency: money in flight is in the channel state", PAPER,
		"snapshot {0} has the deposit of {1} in the channel from {a} to {b}",
		"{a} sent it at {@a}, before its marker. It arrived at {@c}. The list ends where the marker of snapshot {2} "
		"arrived, at {@b}: {x}",
		"does each snapshot keep its own set of open channels, which only its own marker changes? A deposit belongs to "
		"every snapshot that is still recording the channel", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_INDEPENDENT_SNAPSHOTS, .subject = SUBJECT("deposit", "{1}", 'a'),
		.claims = { CLAIM('a', "sent it before its marker"), CLAIM('b', "got the marker of {2}"), CLAIM('c', "got it"),
			CLAIM_WRONG('d', "left it out of {0}") } },
	truncated = { "Snapshot consistency: money in flight is in the channel state", PAPER,
		"snapshot {0} has all {1} deposits from {x} that reached {a} after it had recorded at {@a}, "
		"and before the marker",
		"{a} lists only {2}", "does {a} record every deposit until the channel's marker, however many arrive, and also "
		"equal amounts?", .lesson_rule = RULE_CHANNEL_STATE, .subject = SUBJECT("snapshot", "{0}", 0),
		.kind = FINDING_SAFETY,
		.claims = { CLAIM('a', "recorded it"), CLAIM_WRONG('b', "listed {2} of {1} deposits") } },
	not_in_flight = { "Snapshot consistency: a channel state holds only deposits that cross the cut", PAPER,
		"in snapshot {0}, the channel from {a} to {b} holds the deposits just before the marker of {@a}, in order: {x}",
		"{y}", "does {b} start with an empty list when it records, and stop recording this channel at its marker?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_CHANNEL_STATE, .subject = SUBJECT("snapshot", "{0}", 0),
		.claims = { CLAIM('a', "sent its marker"), CLAIM_WRONG('b', "listed other deposits") } },
	orphan = { "Snapshot consistency: no deposit is received before the cut and sent after it", PAPER,
		"{a} sends its markers for snapshot {0} before any further deposit",
		"the balance {1} that {a} recorded still includes the {2} that it sent to {x} at {@a}. The marker followed "
		"only at {@b}, so {x} counts that money too",
		"does {a} send its markers in the same handler that records its balance, before any other message?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_CONSISTENT_CUT, .subject = SUBJECT("snapshot", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "sent {2} before its marker"), CLAIM('b', "sent its marker") } },
	wrong_balance = { "Snapshot consistency: a recorded balance is the balance at the cut", PAPER,
		"{b} has {0} in snapshot {1}: {2} at the start, minus {3} sent before its markers, plus {4} received before "
		"the senders' markers and not listed in a channel", "{x}",
		"does {b} record its balance once, at the first request or marker ({@a}), and leave that copy unchanged?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_CONSISTENT_CUT, .subject = SUBJECT("snapshot", "{1}", 0),
		.claims = { CLAIM('a', "learned of it"), CLAIM_WRONG('b', "recorded {5}, not {0}") } };

static struct marker *marker_of(struct play *p, const struct snapshot *s, int from, int to)
{
	return &s->markers[from * play_nodes(p) + to];
}

struct snapshot *snapshot_find(const struct epoch *x, int64_t id)
{
	struct snapshot *s = x->snapshots;
	while (s && s->id != id)
		s = s->older;
	return s;
}

/* The node's reply to the last `restore` that it has refused while it knew of the snapshot; 0: none. */
static uint64_t refused_restore(struct play *p, const struct snapshot *s, int node)
{
	for (size_t i = history_count(play_history(p)); s->trigger[node] && i-- > 0;) {
		const struct op *op = history_at(play_history(p), i);
		if (op->node == node && op->call_seq > s->trigger[node] && op->answer.n && op->status != OP_OK &&
			op_is(op, "restore"))
			return op->return_seq;
	}
	return 0;
}

static const char refusal_hint[] = "{a} refused a restore while this snapshot was in progress. "
	"Does a restore that gets error 20 change nothing, and keep the snapshots in progress?";

static const char timeout_hint[] = "{a} had waited over a second for a marker. Does it give up on a snapshot, or "
	"complete it, after a timeout?";

/* By this event, the node had waited long enough for some marker that a timeout may have fired. */
static bool waited_long(struct play *p, const struct snapshot *s, int node, uint64_t until)
{
	const struct trace *t = play_trace(p);
	for (int from = 0; s->trigger[node] && from < play_nodes(p); from++) {
		const struct marker *m = marker_of(p, s, from, node);
		uint64_t end = m->arrived && m->arrived < until ? m->arrived : until;
		if (m->sent && trace_at(t, end)->t_ns - trace_at(t, s->trigger[node])->t_ns > NS_PER_S)
			return true;
	}
	return false;
}

/* --- following the messages --- */

static bool read_int(const struct event *e, const char *key, int64_t *value)
{
	return field_int(e->text, key, value) == FIELD_READ;
}

static struct snapshot *snapshot_of_marker(const struct epoch *x, struct play *p, const struct event *sent)
{
	int64_t id;
	if (!read_int(sent, "id", &id))
		FAIL_AS(p, &malformed, .at = { sent->seq }, .text = { play_quote(p, sent->text), "marker" },
			.lesson_rule = RULE_MARKERS);
	return snapshot_find(x, id);
}

static void note_trigger(struct snapshot *s, const struct event *e)
{
	if (!s->trigger[e->dst])
		s->trigger[e->dst] = e->seq;
}

static void on_request(struct epoch *x, struct play *p, const struct event *e)
{
	int64_t id;
	if (!read_int(e, "id", &id))
		return;
	struct snapshot *s = snapshot_find(x, id);
	if (!s) {
		s = arena_alloc(play_arena(p), sizeof *s);
		*s = (struct snapshot){ .older = x->snapshots, .id = id,
			.markers = arena_zero(play_arena(p), (size_t)(play_nodes(p) * play_nodes(p)) * sizeof *s->markers) };
		x->snapshots = s;
	}
	note_trigger(s, e);
}

static void on_deposit(struct epoch *x, struct play *p, const struct event *e)
{
	struct deposit *d = arena_alloc(play_arena(p), sizeof *d);
	*d = (struct deposit){ .older = x->deposits, .sent = e };
	if (!read_int(e, "amount", &d->amount) || d->amount < 1 || d->amount > AMOUNT_MAX)
		FAIL_AS(p, &malformed, .at = { e->seq }, .text = { play_quote(p, e->text), "deposit" });
	x->deposits = d;
}

static int rule_of_second_marker(struct play *p, const struct snapshot *s, const struct event *e, uint64_t refusal)
{
	const struct event *cause = e->cause ? trace_at(play_trace(p), e->cause) : NULL;
	if (refusal)
		return RULE_UNKNOWN_SNAPSHOT;
	if (waited_long(p, s, e->src, e->seq))
		return RULE_NO_TIMEOUTS;
	return cause && cause->seq > s->trigger[e->src] && event_is(p, cause,
		"snapshot") ? RULE_ONE_RECORDING : RULE_MARKERS;
}

static void on_marker(struct epoch *x, struct play *p, const struct event *e)
{
	struct snapshot *s = snapshot_of_marker(x, p, e);
	if (!s)
		return;
	struct marker *m = marker_of(p, s, e->src, e->dst);
	uint64_t refusal = m->sent ? refused_restore(p, s, e->src) : 0;
	if (m->sent)
		FAIL_AS(p, &second_marker, .at = { m->sent, e->seq, refusal }, .n = { s->id },
			.text = { play_node_name(p, e->dst) },
			.hint = refusal ? refusal_hint : waited_long(p, s, e->src, e->seq) ? timeout_hint : NULL,
			.lesson_rule = rule_of_second_marker(p, s, e, refusal));
	m->sent = e->seq;
}

static void on_arrival(struct epoch *x, struct play *p, const struct event *sent, const struct event *e)
{
	struct snapshot *s = event_is(p, sent, "marker") ? snapshot_of_marker(x, p, sent) : NULL;
	if (s) {
		marker_of(p, s, e->src, e->dst)->arrived = e->seq;
		note_trigger(s, e);
	}
	for (struct deposit *d = x->deposits; d && d->sent->seq >= sent->seq; d = d->older)
		if (d->sent->seq == sent->seq)
			d->arrived = e->seq;
}

void snapshot_watch(struct epoch *x, struct play *p, const struct event *e)
{
	const struct lanes *l = play_lanes(p);
	if (!e->msg || !lane_is_node(l, e->dst) || e->src == e->dst)
		return;
	if (lane_is_client(l, e->src) && (e->kind == EVENT_CALL || e->kind == EVENT_SEND) && event_is(p, e, "snapshot"))
		on_request(x, p, e);
	if (!lane_is_node(l, e->src))
		return;
	if (e->kind == EVENT_SEND && event_is(p, e, "deposit"))
		on_deposit(x, p, e);
	if (e->kind == EVENT_SEND && event_is(p, e, "marker"))
		on_marker(x, p, e);
	if (e->kind == EVENT_RECV && trace_message(play_trace(p), e->msg))
		on_arrival(x, p, trace_message(play_trace(p), e->msg), e);
}

/* --- termination --- */

static void need_markers(struct play *p, const struct snapshot *s)
{
	for (int from = 0; from < play_nodes(p); from++)
		for (int to = 0; to < play_nodes(p); to++)
			if (from != to && s->trigger[from] && !marker_of(p, s, from, to)->sent)
				FAIL_AS(p, &no_marker, .at = { s->trigger[from] }, .n = { s->id }, .text = { play_node_name(p, to) },
					.claims = { CLAIM_NEVER(from, play_text(p, "sent %s no marker for it", play_node_name(p, to))) });
}

bool snapshot_has_sent_all_markers(struct play *p, const struct snapshot *s)
{
	for (int from = 0; from < play_nodes(p); from++)
		for (int to = 0; to < play_nodes(p); to++)
			if (from != to && !marker_of(p, s, from, to)->sent)
				return false;
	return true;
}

void snapshot_fail_incomplete(struct play *p, const struct snapshot *s, const struct op *collect)
{
	need_markers(p, s);
	uint64_t refusal = refused_restore(p, s, collect->node);
	if (!refusal && waited_long(p, s, collect->node, collect->return_seq))
		FAIL_AS(p, &incomplete, .at = { collect->return_seq }, .n = { s->id }, .text = { say_answer(p, collect) },
			.hint = timeout_hint, .lesson_rule = RULE_NO_TIMEOUTS);
	FAIL_AS(p, &incomplete, .at = { collect->return_seq, refusal }, .n = { s->id }, .text = { say_answer(p, collect) },
		.hint = refusal ? refusal_hint : NULL, .lesson_rule = refusal ? RULE_UNKNOWN_SNAPSHOT : RULE_TERMINATION);
}

void need_not_premature(struct play *p, const struct snapshot *s, const struct op *collect)
{
	if (collect->status != OP_OK)
		return;
	bool timed_out = waited_long(p, s, collect->node, collect->return_seq);
	for (int from = 0; from < play_nodes(p); from++) {
		uint64_t arrived = marker_of(p, s, from, collect->node)->arrived;
		if (from != collect->node && (!arrived || arrived > collect->return_seq))
			FAIL_AS(p, &premature, .at = { collect->return_seq }, .n = { s->id },
				.text = { play_node_name(p, from), say_answer(p, collect) }, .hint = timed_out ? timeout_hint : NULL,
				.lesson_rule = timed_out ? RULE_NO_TIMEOUTS : RULE_NO_EARLY_RESULT);
	}
}

/* --- the cut --- */

/* One node's part of a snapshot, as it was collected. */
struct local_state {
	struct play *p;
	const struct epoch *epoch;
	const struct snapshot *snapshot;
	const struct op *collect;
	int node;
	uint64_t recorded_by; /* its first marker: it had recorded by then */
};

static bool is_before_marker(const struct local_state *c, const struct deposit *d)
{
	return d->sent->seq < marker_of(c->p, c->snapshot, d->sent->src, d->sent->dst)->sent;
}

/* From d on, the newest deposit that `from` sent to the node before its marker. */
static const struct deposit *next_incoming(const struct local_state *c, const struct deposit *d, int from)
{
	while (d && (d->sent->src != from || d->sent->dst != c->node || !is_before_marker(c, d)))
		d = d->older;
	return d;
}

[[noreturn]] static void fail_not_in_flight(const struct local_state *c, int from)
{
	const char *list = "";
	for (const struct deposit *d = c->epoch->deposits; (d = next_incoming(c, d, from)); d = d->older)
		if (d->arrived > c->snapshot->trigger[c->node])
			list = play_text(c->p, "%lld%s%s", (long long)d->amount, *list ? "," : "", list);
	FAIL_AS(c->p, &not_in_flight, .at = { marker_of(c->p, c->snapshot, from, c->node)->sent, c->collect->return_seq },
		.n = { c->snapshot->id }, .text = { play_text(c->p, "[%s]", list), say_answer(c->p, c->collect) },
		.hint = c->epoch->has_stale_messages ? "deposits from before the restore arrived while {b} was recording. Does "
			"it check a deposit's epoch before it adds it to a channel state?" : NULL,
		.lesson_rule = c->epoch->has_stale_messages ? RULE_OLD_DEPOSITS : RULE_CHANNEL_STATE);
}

/* A long list that lacks deposits is reported by its length, because a quote would be cut. */
static void need_whole_list(const struct local_state *c, int from, const json_t *list)
{
	enum { LONG = 8 };
	int64_t crossed = 0, listed = (int64_t)json_array_size(list);
	for (const struct deposit *d = c->epoch->deposits; (d = next_incoming(c, d, from)); d = d->older)
		crossed += d->arrived > c->recorded_by;
	if (listed >= LONG && listed < crossed)
		FAIL_AS(c->p, &truncated, .at = { c->recorded_by, c->collect->return_seq }, .nodes = lane_bit(from),
			.n = { c->snapshot->id, crossed, listed }, .text = { play_node_name(c->p, from) });
}

/* Fails if the list is only a part of the deposits that crossed the cut, and names the first one that it lacks. */
static void need_no_gap(const struct local_state *c, int from, const json_t *list)
{
	struct play *p = c->p;
	size_t count = 0, matched = 0;
	for (const struct deposit *d = c->epoch->deposits; (d = next_incoming(c, d, from)); d = d->older)
		count += d->arrived > c->recorded_by;
	if (json_array_size(list) >= count)
		return;
	const struct deposit **crossed = arena_alloc(play_arena(p), count * sizeof(void *)), *gap = NULL;
	size_t place = count, before_gap = 0;
	for (const struct deposit *d = c->epoch->deposits; (d = next_incoming(c, d, from)); d = d->older)
		if (d->arrived > c->recorded_by)
			crossed[--place] = d;
	for (size_t i = 0; i < count; i++) {
		int64_t amount;
		if (json_whole(json_array_get(list, matched), &amount) && amount == crossed[i]->amount) {
			matched++;
		} else if (!gap) {
			gap = crossed[i];
			before_gap = i;
		}
	}
	if (!gap || matched < json_array_size(list))
		return;
	uint64_t list_end = before_gap ? crossed[before_gap - 1]->arrived : c->recorded_by;
	for (const struct snapshot *s = c->epoch->snapshots; s && matched == before_gap; s = s->older) {
		uint64_t other = marker_of(p, s, from, c->node)->arrived;
		if (other > list_end && other < gap->arrived)
			FAIL_AS(p, &stopped_early, .at = { gap->sent->seq, other, gap->arrived, c->collect->return_seq },
				.n = { c->snapshot->id, gap->amount, s->id }, .text = { say_answer(p, c->collect) });
	}
	FAIL_AS(p, &missed, .at = { gap->sent->seq, c->recorded_by, gap->arrived, c->collect->return_seq },
		.n = { c->snapshot->id, gap->amount },
		.text = { say_answer(p, c->collect) });
}

/* The list must be the last deposits before the marker. The node recorded between its trigger and its first marker,
 * which bounds the list's length. Returns the list's sum. */
static int64_t check_channel(const struct local_state *c, int from, const json_t *list)
{
	struct play *p = c->p;
	need_whole_list(c, from, list);
	need_no_gap(c, from, list);
	const struct deposit *d = next_incoming(c, c->epoch->deposits, from);
	int64_t sum = 0, amount;
	for (size_t i = json_array_size(list); i > 0; i--, d = next_incoming(c, d->older, from)) {
		if (!d || !json_whole(json_array_get(list, i - 1), &amount) || amount != d->amount ||
			(d->arrived < c->snapshot->trigger[c->node] &&
				play_supports(p, EXACT_STEPS, "the check that a channel state has no deposit from before the cut")))
			fail_not_in_flight(c, from);
		sum += amount;
	}
	return sum;
}

static int64_t check_channels(const struct local_state *c, const json_t *channels)
{
	int64_t sum = 0;
	size_t known = 0;
	for (int from = 0; from < play_nodes(c->p); from++) {
		const json_t *list = json_get(channels, play_node_name(c->p, from));
		known += list && (from != c->node || !json_array_size(list));
		sum += from == c->node ? 0 : check_channel(c, from, list);
	}
	if (known != json_object_size(channels))
		FAIL_AS(c->p, &unknown_channel, .at = { c->collect->return_seq }, .text = { say_answer(c->p, c->collect) },
			.n = { c->snapshot->id });
	return sum;
}

/* Fails if the surplus is exactly what the node sent last before its markers. */
static void explain_by_late_marker(const struct local_state *c, int64_t recorded, int64_t expected)
{
	for (const struct deposit *d = c->epoch->deposits; d && d->sent->seq > c->snapshot->trigger[c->node];
		d = d->older) {
		if (d->sent->src != c->node || !is_before_marker(c, d))
			continue;
		expected += d->amount;
		if (expected == recorded)
			FAIL_AS(c->p, &orphan, .at = { d->sent->seq, marker_of(c->p, c->snapshot, c->node, d->sent->dst)->sent },
				.n = { c->snapshot->id, recorded, d->amount }, .text = { play_node_name(c->p, d->sent->dst) });
	}
}

static void check_balance(const struct local_state *c, int64_t recorded, int64_t in_flight)
{
	int64_t opening = c->epoch->opening[c->node], sent = 0, received = -in_flight;
	for (const struct deposit *d = c->epoch->deposits; d; d = d->older) {
		sent += d->sent->src == c->node && is_before_marker(c, d) ? d->amount : 0;
		received += d->sent->dst == c->node && is_before_marker(c, d) ? d->amount : 0;
	}
	int64_t expected = opening - sent + received;
	if (recorded == expected)
		return;
	explain_by_late_marker(c, recorded, expected);
	FAIL_AS(c->p, &wrong_balance, .at = { c->snapshot->trigger[c->node], c->collect->return_seq },
		.n = { expected, c->snapshot->id, opening, sent, received, recorded },
		.text = { say_answer(c->p, c->collect) });
}

void need_consistent_cut(const struct epoch *x, struct play *p, struct snapshot *s, const struct op *collect)
{
	const json_t *reply = play_answer(p, collect);
	struct local_state c = { p, x, s, collect, collect->node, UINT64_MAX };
	need_markers(p, s);
	need_not_premature(p, s, collect);
	for (int to = 0; to < play_nodes(p); to++)
		if (to != c.node && marker_of(p, s, c.node, to)->sent < c.recorded_by)
			c.recorded_by = marker_of(p, s, c.node, to)->sent;
	int64_t balance = json_get_int(reply, "balance", 0), in_flight = check_channels(&c, json_get(reply, "channels"));
	check_balance(&c, balance, in_flight);
	s->restored[c.node] = balance + in_flight;
	s->collected[c.node] = collect;
}

void snapshot_derive_restored(const struct epoch *x, struct play *p, struct snapshot *s)
{
	memcpy(s->restored, x->opening, sizeof s->restored);
	for (const struct deposit *d = x->deposits; d; d = d->older)
		if (d->sent->seq < marker_of(p, s, d->sent->src, d->sent->dst)->sent) {
			s->restored[d->sent->src] -= d->amount;
			s->restored[d->sent->dst] += d->amount;
		}
}
