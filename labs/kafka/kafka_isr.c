/* kafka_isr.c - the rules of in-sync replication. The ISR is whatever lin-kv holds, so the grader replays the writes
 * to it. A broker counts as having a client's message once any message that contains the value has reached it. */
#include <ctype.h>

#include "array.h"
#include "canon.h"
#include "carried.h"
#include "copies.h"
#include "field.h"
#include "kafka.h"
#include "loops.h"
#include "query.h"
#include "scene.h"
#include "suspects.h"
#include "swarm.h"

enum { VALUE_BYTES_MAX = 256, MIN_ISR = 2, LOOK_MS = 100, STABLE_MS = 1500 };

static const char design[] = "Kafka's design document, section \"Replication\"";

struct store {
	struct slice value;
	struct isr_metadata metadata;
};

static const char *say_brokers(struct play *p, lane_set set)
{
	const char *text = "";
	for (int i = 0; i < play_nodes(p); i++)
		if (set & lane_bit(i))
			text = play_text(p, "%s%s%s", text, *text ? ", " : "", play_node_name(p, i));
	return play_text(p, "[%s]", text);
}

/* Where the message that arrived at this place was sent; 0 for 0. */
static uint64_t sent_at(struct play *p, uint64_t arrival)
{
	return arrival ? trace_message(play_trace(p), trace_at(play_trace(p), arrival)->msg)->seq : 0;
}

/* --- replaying lin-kv --- */

static int broker_named(struct play *p, const json_t *name)
{
	int i = json_is_string(name) ? play_nodes(p) - 1 : -1;
	while (i >= 0 && strcmp(play_node_name(p, i), json_string_value(name)) != 0)
		i--;
	return i;
}

[[noreturn]] static void fail_write(struct play *p, const struct event *e, const char *expected, const char *hint)
{
	(play_fail)(p, &(struct finding){ .rule = "lin-kv holds only the partition's metadata", .expected = expected,
		.kind = FINDING_OTHER, .seen = play_text(p, "%s sent %s to %s", play_node_name(p, e->src),
			play_quote(p, trace_body(play_trace(p), e)), lane_name(play_lanes(p), e->dst)),
		.hint = hint, .nodes = lane_bit(e->src), .t_ns = e->t_ns, .evidence = { e->seq },
		.lesson_rule = RULE_METADATA, .subject = SUBJECT("request", trace_type_name(play_trace(p), e->type).s, 0),
		.claims = { CLAIM_WRONG(sent_at(p, e->seq), "sent it") } });
}
#define fail_write(p, ...) fail_write(CHECK_HERE(p), __VA_ARGS__)

/* White space and escapes do not count. */
static bool is_small(struct slice value)
{
	struct buf canonical = BUF_EMPTY;
	json_canon(&canonical, value);
	bool fits = value.n <= VALUE_BYTES_MAX || canonical.n <= VALUE_BYTES_MAX;
	buf_done(&canonical);
	return fits;
}

static struct isr_metadata read_metadata(struct play *p, const struct event *e, struct slice text)
{
	const json_t *value = play_json(p, text), *isr = json_get(value, "isr");
	struct isr_metadata m = { .written = e->seq, .leader = broker_named(p, json_get(value, "leader")) };
	bool valid = json_whole(json_get(value, "epoch"), &m.epoch) && m.leader >= 0 && is_small(text);
	for (size_t i = 0; i < json_array_size(isr); i++) {
		int member = broker_named(p, json_array_get(isr, i));
		valid &= member >= 0;
		m.isr |= member >= 0 ? lane_bit(member) : 0;
	}
	if (!valid || !(m.isr & lane_bit(m.leader)))
		fail_write(p, e, "a value of at most 256 bytes such as {\"epoch\":1,\"leader\":\"n1\",\"isr\":[\"n1\",\"n2\"]}",
			"does the value have all three fields, and is the leader in its own ISR?");
	return m;
}

/* The services take a missing field for null. */
static struct slice value_in(struct slice body, const char *key)
{
	struct slice value = field_value(body, key);
	return value.s ? value : SLICE("null");
}

/* Returns whether the event changed the metadata. */
static bool replay(struct play *p, struct store *s, const struct event *e)
{
	const struct lanes *lanes = play_lanes(p);
	if (e->kind != EVENT_RECV || lane_is_node(lanes, e->dst) || lane_is_client(lanes, e->dst))
		return false;
	struct slice body = trace_body(play_trace(p), e), type = trace_type_name(play_trace(p), e->type);
	bool cas = slice_is(type, "cas");
	struct slice key = value_in(body, "key"), from = value_in(body, "from"), to = value_in(body, cas ? "to" : "value");
	struct slice create = field_value(body, "create_if_not_exists");
	if (!cas && !slice_is(type, "write"))
		return false;
	if (strcmp(lane_name(lanes, e->dst), "lin-kv") != 0 || !json_text_is(key, "partition"))
		fail_write(p, e, "writes only to the key \"partition\" of lin-kv",
			"from part 2 on, the brokers replicate messages and offsets themselves. "
			"What is still stored in a service?");
	if (cas && !(s->value.s ? json_same(from, s->value) : create.s && !slice_is(create, "false")))
		return false;
	s->value = to;
	s->metadata = read_metadata(p, e, to);
	return true;
}

[[noreturn]] static void fail_repeatable(struct play *p, const struct event *e, uint64_t earlier, const char *says,
	const char *problem)
{
	(play_fail)(p, &(struct finding){ .rule = "the metadata changes only by cas, and never repeats", .source = design,
		.kind = FINDING_SAFETY, .expected = "a change that a delayed copy of a request cannot repeat",
		.seen = play_text(p, "at %s, %s sent %s, which %s", say_time(p, e->t_ns), play_node_name(p, e->src),
			play_quote(p, trace_body(play_trace(p), e)), problem),
		.hint = "is every change a cas that increments the version?", .nodes = lane_bit(e->src), .t_ns = e->t_ns,
		.evidence = { earlier, e->seq },
		.lesson_rule = RULE_METADATA, .subject = SUBJECT("key", "partition", 0),
		.claims = { CLAIM(sent_at(p, earlier), "wrote a value"), CLAIM_WRONG(sent_at(p, e->seq), says) } });
}
#define fail_repeatable(p, ...) fail_repeatable(CHECK_HERE(p), __VA_ARGS__)

void need_unique_metadata(struct play *p)
{
	struct store s = { .value = SLICE_NONE }, *past = NULL;
	size_t n = 0, cap = 0;
	FOR_TRACE(e, play_trace(p), 1) {
		if (!replay(p, &s, e) || (n && json_same(s.value, past[n - 1].value)))
			continue;
		if (n && slice_is(trace_type_name(play_trace(p), e->type), "write"))
			fail_repeatable(p, e, past[n - 1].metadata.written, "overwrote it",
				"overwrites whatever another broker has written");
		for (size_t i = 0; i < n; i++)
			if (past[i].metadata.epoch == s.metadata.epoch && json_same(s.value, past[i].value))
				fail_repeatable(p, e, past[i].metadata.written,
					"wrote that value again", "restores an earlier value, so an old cas can succeed again");
		ARENA_APPEND(play_arena(p), past, n, cap, s);
	}
}

struct isr_metadata isr_metadata_at(struct play *p, uint64_t until)
{
	struct store s = { .value = SLICE_NONE };
	for (uint64_t seq = 1; seq <= until && seq <= trace_count(play_trace(p)); seq++)
		replay(p, &s, trace_at(play_trace(p), seq));
	return s.metadata;
}

struct isr_metadata isr_next_leader(struct play *p, uint64_t since, uint64_t until)
{
	struct store s = { .value = SLICE_NONE };
	for (uint64_t seq = 1; seq <= until; seq++) {
		struct isr_metadata old = s.metadata;
		if (replay(p, &s, trace_at(play_trace(p), seq)) && seq > since && old.written &&
			s.metadata.leader != old.leader)
			return s.metadata;
	}
	return (struct isr_metadata){ 0 };
}

static struct isr_metadata current(struct play *p)
{
	return isr_metadata_at(p, UINT64_MAX);
}

const char *isr_describe(struct play *p)
{
	struct isr_metadata m = current(p);
	return !m.written ? "lin-kv has no key \"partition\"" : play_text(p, "lin-kv has epoch %lld, leader %s and ISR %s",
		(long long)m.epoch, play_node_name(p, m.leader), say_brokers(p, m.isr));
}

/* The place of the last message between two brokers in the past two seconds, or 0. */
static uint64_t recent_message(struct play *p, int from, int to)
{
	uint64_t seq = last_event(p, EVENT_SEND, from, to, trace_count(play_trace(p)) + 1);
	return seq && play_now(p) - trace_at(play_trace(p), seq)->t_ns < 2 * NS_PER_S ? seq : 0;
}

/* Says how far a broker outside the ISR gets with its leader. */
static void explain_absence(struct play *p, struct isr_metadata m, int broker, struct finding *f)
{
	const char *name = play_node_name(p, broker), *leader = play_node_name(p, m.leader);
	uint64_t request = recent_message(p, broker, m.leader), reply = recent_message(p, m.leader, broker);
	f->seen = play_text(p, "%s, without %s", f->seen, name);
	f->nodes = lane_bit(broker) | lane_bit(m.leader);
	f->subject = (struct finding_subject)SUBJECT("broker", name, 0);
	uint64_t last = last_event(p, EVENT_RECV, m.leader, broker, trace_count(play_trace(p)) + 1);
	if (last && !reply)
		finding_add_claim(f, (struct finding_claim)CLAIM(last, "last heard from the leader"));
	else if (request)
		finding_add_claim(f, (struct finding_claim)CLAIM(request, "contacted the leader"));
	finding_add_claim(f, (struct finding_claim)CLAIM_NEVER(request ? m.leader : broker, request ?
		"did not add it to the ISR" : "sent the leader nothing"));
	finding_add_evidence(f, last && !reply ? last : request);
	finding_add_evidence(f, reply);
	if (!request)
		f->hint = play_text(p, "%s has sent %s nothing for 2 s. What did it do after its last message, and what should "
			"send the next? Does it read the metadata again, and repeat a fetch that got no reply?", name, leader);
	else if (!reply)
		f->hint = play_text(p, "%s has sent %s nothing for 2 s. What did the follower do after that last message, and "
			"does it still fetch? Does the leader know that it leads epoch %lld, and do the fetches of %s carry that "
			"epoch?", leader, name, (long long)m.epoch, name);
	else
		f->hint = play_text(p, "how far do the last fetches of %s get, and what follows them? If they reach the end of "
			"the leader's log: does %s add it, and retry a cas that failed? If they stay behind: does %s append the "
			"entries?%s", name, leader, name,
			strcmp(play_test(p)->part->id, "isr") == 0 ? "" : " If the logs diverge, does it truncate to the lower of "
			"the two ends of the epoch, the leader's and its own?");
}

static struct isr_metadata await(struct play *p, lane_set members, struct finding failure)
{
	for (int64_t waited = 0;; waited += LOOK_MS) {
		struct isr_metadata m = current(p);
		if (m.written && ((m.isr & members) == members || play_is_partial(p)))
			return m;
		if (waited >= KAFKA_RECOVERY_MS + swarm_recovery_ms(p))
			break;
		play_for(p, LOOK_MS);
	}
	need_isr_rules(p);
	need_consistent_logs(p);
	failure.seen = isr_describe(p);
	failure.kind = FINDING_LIVENESS;
	struct isr_metadata m = current(p);
	if (m.written && (members & ~m.isr))
		explain_absence(p, m, lane_first(members & ~m.isr), &failure);
	play_fail(p, &failure);
}

struct isr_metadata isr_await_leader(struct play *p)
{
	return await(p, 0, (struct finding){ .rule = "the partition has a leader", .kind = FINDING_OTHER,
		.expected = "metadata under the key \"partition\" of lin-kv within 5 s",
		.hint = "which broker creates the metadata when it starts? A cas needs \"create_if_not_exists\": true",
		.lesson_rule = RULE_METADATA });
}

struct isr_metadata isr_await_all(struct play *p)
{
	return await(p, lanes_all_nodes(play_lanes(p)), (struct finding){ .rule = "healthy brokers join the ISR",
		.kind = FINDING_OTHER, .expected = "every broker in the ISR within 5 s of the last fault",
		.hint = "does the missing broker fetch from the current leader, and can it catch up? Who then adds it?",
		.lesson_rule = RULE_FULL_ISR });
}

void isr_await_removal(struct play *p, lane_set absent, int64_t least_ms)
{
	play_for(p, least_ms);
	for (int64_t ms = least_ms; ms < KAFKA_RECOVERY_MS && (current(p).isr & absent) == absent; ms += LOOK_MS)
		play_for(p, LOOK_MS);
}

void isr_settle(struct play *p, int64_t limit_ms)
{
	const int64_t until_ns = play_now(p) + limit_ms * NS_PER_MS;
	for (int64_t wait_ms = STABLE_MS, left_ms; wait_ms > 0 && (left_ms = (until_ns - play_now(p)) / NS_PER_MS) > 0;) {
		play_for(p, wait_ms < left_ms ? wait_ms : left_ms);
		struct isr_metadata m = current(p);
		wait_ms = STABLE_MS;
		if (m.isr == lanes_all_nodes(play_lanes(p)))
			wait_ms -= (play_now(p) - trace_at(play_trace(p), m.written)->t_ns) / NS_PER_MS;
	}
}

/* --- who has which message --- */

struct copies {
	lane_set brokers;
	uint64_t first;         /* its arrival from the client */
	int64_t epoch;          /* at that time */
	const struct op *shown; /* the first reply that acknowledged or returned the message */
};

struct replication {
	struct copies *message; /* by value, from KAFKA_FIRST_VALUE */
	size_t n;
	struct store store;
	lane_set replaced_leaders; /* another broker has taken over from them */
};

static struct copies *copies_of(const struct replication *r, int64_t value)
{
	bool known = value >= KAFKA_FIRST_VALUE && value < KAFKA_FIRST_VALUE + (int64_t)r->n;
	return known ? &r->message[value - KAFKA_FIRST_VALUE] : NULL;
}

static void note_arrival(struct play *p, struct replication *r, const struct event *e)
{
	bool arrives = e->kind == EVENT_CALL || e->kind == EVENT_RECV;
	struct slice body = arrives && lane_is_node(play_lanes(p), e->dst) ? trace_body(play_trace(p), e) : SLICE_NONE;
	struct slice key, field;
	int64_t value;
	for (size_t member = 0; body.n && json_member_next(body, &member, &key, &field);) {
		for (size_t pos = 0; !field_is_message_id(key) && next_integer(field, &pos, &value);) {
			struct copies *c = copies_of(r, value);
			if (c && !c->brokers)
				*c = (struct copies){ .first = e->seq, .epoch = r->store.metadata.epoch };
			if (c)
				c->brokers |= lane_bit(e->dst);
		}
	}
}

static const char *say_shown(struct play *p, const struct replication *r, const struct copies *c)
{
	return play_text(p, "%s %s %lld at %s", play_node_name(p, c->shown->node),
		op_is(c->shown, "send") ? "acknowledged" : play_text(p, "answered a %s with", c->shown->f),
		KAFKA_FIRST_VALUE + (long long)(c - r->message), say_time(p, c->shown->return_ns));
}

static struct finding_subject subject_of(struct play *p, const struct replication *r, const struct copies *c)
{
	int64_t value = KAFKA_FIRST_VALUE + (c - r->message);
	return (struct finding_subject)SUBJECT("message", play_text(p, "%lld", (long long)value), c->first);
}

static const char *shown_claim(const struct copies *c)
{
	return op_is(c->shown, "send") ? "acknowledged it" : "returned it";
}

/* A replaced leader returns an entry of an earlier epoch that was never acknowledged, and that the ISR lacks. */
static bool is_replaced(const struct replication *r, const struct copies *c)
{
	return !op_is(c->shown, "send") && c->epoch < r->store.metadata.epoch && (r->replaced_leaders & c->brokers);
}

/* The first send of a message that the poll returned, if neither a client nor a broker had shown the poll's broker its
 * value; otherwise 0. */
static uint64_t unseen_send(struct play *p, const struct op *poll, int64_t value)
{
	uint64_t first = 0;
	FOR_OPS(send, p, "send") {
		if (!op_counts(send) || field_int_or(send->request, "msg", 0) != value)
			continue;
		if (send->node == poll->node)
			return 0;
		first = first ? first : send->call_seq;
	}
	bool is_seen = first &&
		next_carrying(p, EVENT_SEND, value, first, poll->return_seq, ANY_LANE, lane_bit(poll->node));
	return is_seen ? 0 : first;
}

/* A broker that seems to lack a message may have got it in another form. Its first poll with messages shows that. */
static void need_visible(struct play *p, int broker)
{
	const struct op *poll = NULL;
	FOR_OPS(op, p, "poll")
		if (!poll && op->node == broker && kafka_messages(p, op).n)
			poll = op;
	struct kafka_entries got = poll ? kafka_messages(p, poll) : (struct kafka_entries){ NULL, 0 };
	for (size_t i = 0; i < got.n; i++) {
		int64_t value = got.at[i].value;
		uint64_t sent = unseen_send(p, poll, value);
		if (sent)
			FAIL_OPS(p, OPS(poll), .rule = "visible values: brokers send each message as plain JSON",
				.kind = FINDING_OTHER, .expected = play_text(p, "%lld appears in a message to %s", (long long)value,
					play_node_name(p, broker)),
				.seen = play_text(p, "%s returned it at %s, but no message to that broker had it",
					play_node_name(p, broker), say_time(p, poll->return_ns)),
				.hint = "are entries encoded or compressed between brokers, or shared through a file?",
				.lesson_rule = RULE_VISIBLE_VALUES,
				.subject = SUBJECT("message", play_text(p, "%lld", (long long)value), sent),
				.claims = { CLAIM(sent, "got it from a client"), CLAIM_WRONG(poll->return_seq, "returned it") });
	}
}

static void check_shown(struct play *p, const struct replication *r, const struct copies *c)
{
	const struct isr_metadata *m = &r->store.metadata;
	const char *hint = !op_is(c->shown, "send") ? "does a read stop at the high watermark, and does that wait for "
		"the whole ISR?" :
		"does the leader wait for every broker that lin-kv may list, including one that it is adding or has "
		"not yet removed?";
	if (c->shown->node == m->leader && (r->replaced_leaders & lane_bit(m->leader)))
		hint = play_text(p, "%s %s has led before. Does it forget its followers' positions in each new epoch?", hint,
			play_node_name(p, c->shown->node));
	if (m->isr & ~c->brokers) {
		need_visible(p, lane_first(m->isr & ~c->brokers));
		struct finding f = { .rule = "high watermark: clients see only what the whole ISR has", .source = design,
			.expected = "a message is acknowledged or returned only after it has reached every member of the ISR",
			.seen = play_text(p, "%s, when the ISR was %s and %s had not received it", say_shown(p, r, c),
				say_brokers(p, m->isr), say_brokers(p, m->isr & ~c->brokers)),
			.hint = hint, .evidence = { m->written }, .kind = FINDING_SAFETY,
			.lesson_rule = is_replaced(r, c) ? RULE_TRUNCATION : RULE_HIGH_WATERMARK, .subject = subject_of(p, r, c),
			.claims = { CLAIM(sent_at(p, m->written), play_text(p, "set the ISR to %s", say_brokers(p, m->isr))),
				CLAIM_WRONG(c->shown->return_seq, shown_claim(c)), CLAIM(c->first, "got it from a client") } };
		if (!explain_divergent_entry(p, c->shown, KAFKA_FIRST_VALUE + (c - r->message), &f) &&
			!(c->brokers & lane_bit(m->leader)))
			explain_former_leader(p, c->shown->node, c->shown->return_seq, &f);
		play_fail_ops(p, OPS(c->shown), f);
	}
	if (lane_set_count(c->brokers) < MIN_ISR && play_nodes(p) >= MIN_ISR)
		FAIL_OPS(p, OPS(c->shown), .rule = "minimum ISR: clients see only what two brokers have", .source = design,
			.expected = "a message is acknowledged or returned only after it has reached two brokers",
			.seen = play_text(p, "%s, when no other broker had received it", say_shown(p, r, c)),
			.hint = "does the high watermark advance while the leader is alone in the ISR?", .kind = FINDING_SAFETY,
			.lesson_rule = RULE_MINIMUM_ISR, .subject = subject_of(p, r, c),
			.claims = { CLAIM(c->first, "got it from a client"), CLAIM_WRONG(c->shown->return_seq, shown_claim(c)) });
}

/* The message was acknowledged or returned while the request that changed the ISR was in flight. */
static void explain_late_cas(struct play *p, const struct event *arrival, const struct op *shown, struct finding *f)
{
	const struct event *sent = trace_message(play_trace(p), arrival->msg);
	finding_add_evidence(f, shown->return_seq);
	if (!sent || sent->seq > shown->call_seq)
		return;
	f->hint = hint_diagnosis(p, sent->seq, shown->return_seq, play_text(p, "%s sent this change at %s, so it was in "
		"flight during that %s. %s", play_node_name(p, sent->src), say_time(p, sent->t_ns), shown->f,
		suspect_crash(p, lane_bit(sent->src), sent->seq, shown->return_seq) ?
		"It crashed in between. Does a restarted leader claim a new epoch before it commits anything?" :
		"Does the leader wait for a joining follower from the moment it sends the cas, until it sees a newer version? "
		"A timeout or a read of the old version settles nothing"));
}

static void check_change(struct play *p, const struct replication *r, struct isr_metadata old, const struct event *e)
{
	const struct isr_metadata *m = &r->store.metadata;
	struct finding f = { .source = design, .nodes = lane_bit(e->src), .t_ns = e->t_ns, .kind = FINDING_SAFETY,
		.evidence = { old.written, e->seq } };
	const char *change = play_text(p, "at %s, %s replaced epoch %lld, leader %s, ISR %s with epoch %lld, leader %s, "
		"ISR %s", say_time(p, e->t_ns), play_node_name(p, e->src), (long long)old.epoch, play_node_name(p, old.leader),
		say_brokers(p, old.isr), (long long)m->epoch, play_node_name(p, m->leader), say_brokers(p, m->isr));
	f.seen = change;
	f.subject = (struct finding_subject)SUBJECT("epoch", play_text(p, "%lld", (long long)m->epoch), 0);
	f.claims[0] = (struct finding_claim)CLAIM(sent_at(p, old.written), play_text(p, "set the ISR to %s",
		say_brokers(p, old.isr)));
	f.claims[1] = (struct finding_claim)CLAIM_WRONG(sent_at(p, e->seq), play_text(p, "made %s its leader",
		play_node_name(p, m->leader)));
	if (m->epoch < old.epoch || (m->epoch == old.epoch && m->leader != old.leader)) {
		f.rule = "leader epochs increase";
		f.lesson_rule = RULE_EPOCHS;
		f.claims[0].says = play_text(p, "made %s lead epoch %lld", play_node_name(p, old.leader), (long long)old.epoch);
		f.expected = "one leader for each epoch, and no return to an earlier epoch";
		f.hint = "does a new leader increment the epoch? "
			"Is every change a cas from the value that the broker last read?";
	} else if (!(old.isr & lane_bit(m->leader))) {
		f.rule = "no unclean leader election";
		f.lesson_rule = RULE_CLEAN_ELECTIONS;
		f.expected = "a new leader comes from the ISR";
		f.hint = "a broker outside the ISR may lack acknowledged messages. "
			"What must it do while the whole ISR is down?";
	}
	for (const struct copies *c = r->message; c < r->message + r->n && !f.rule; c++) {
		if (!c->shown || c->shown->return_seq > e->seq || !(m->isr & ~c->brokers))
			continue;
		f.rule = "every ISR member has every committed message";
		f.lesson_rule = RULE_JOINING;
		f.subject = subject_of(p, r, c);
		f.claims[0] = (struct finding_claim)CLAIM(c->shown->return_seq, shown_claim(c));
		f.claims[1].says = play_text(p, "added %s, which lacks it",
			play_node_name(p, lane_first(m->isr & ~c->brokers)));
		f.expected = "a broker joins the ISR only after it has caught up";
		f.seen = play_text(p, "%s; %s had not received a committed message: %s", change,
			say_brokers(p, m->isr & ~c->brokers), say_shown(p, r, c));
		f.hint = "how far must a follower have fetched before it is added? Does the leader wait for it from the "
			"moment it sends the cas?";
		explain_late_cas(p, e, c->shown, &f);
	}
	if (f.rule)
		play_fail(p, &f);
}

void need_isr_rules(struct play *p)
{
	const struct trace *t = play_trace(p);
	struct kafka_op *ops;
	size_t n = kafka_history(p, &ops);
	struct replication r = { .n = history_count(play_history(p)) };
	const struct kafka_op **reply_at = arena_zero(play_arena(p), (trace_count(t) + 1) * sizeof *reply_at);
	r.message = arena_zero(play_arena(p), (r.n + 1) * sizeof *r.message);
	for (size_t i = 0; i < n; i++)
		if (ops[i].outcome == OUTCOME_OK)
			reply_at[ops[i].ret] = &ops[i];
	for (uint64_t seq = 1; seq <= trace_count(t); seq++) {
		struct isr_metadata old = r.store.metadata;
		note_arrival(p, &r, trace_at(t, seq));
		if (replay(p, &r.store, trace_at(t, seq)) && old.written) {
			check_change(p, &r, old, trace_at(t, seq));
			r.replaced_leaders |= lane_bit(old.leader) & ~lane_bit(r.store.metadata.leader);
		}
		for (size_t i = 0; reply_at[seq] && i < reply_at[seq]->got.n; i++) {
			struct copies *c = copies_of(&r, reply_at[seq]->got.at[i].value);
			if (!c || c->shown || !c->brokers) /* without any copy it is a phantom, which the log's checker reports */
				continue;
			c->shown = history_at(play_history(p), reply_at[seq]->index);
			check_shown(p, &r, c);
		}
	}
}

/* --- committed offsets --- */

struct commit {
	const struct op *op;
	struct kafka_entries offsets;
};

/* Whether another commit, of the same group if any, may already have stored this offset. */
static bool may_be_stored(const struct commit *all, size_t n, const struct op *op, const struct kafka_entry *offset)
{
	for (const struct commit *c = all; c < all + n && c->op->call_seq < op->return_seq; c++) {
		bool is_related = c->op != op && strcmp(c->op->f, op->f) == 0 && c->op->key == op->key;
		for (size_t i = 0; is_related && i < c->offsets.n; i++)
			if (c->offsets.at[i].key == offset->key && c->offsets.at[i].offset >= offset->offset)
				return true;
	}
	return false;
}

void need_replicated_commits(struct play *p)
{
	const struct history *h = play_history(p);
	struct commit *all = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *all);
	size_t n = 0;
	FOR_OPS(op, p, NULL)
		if (op_counts(op) && (op_is(op, "commit_offsets") || op_is(op, "commit_group")))
			all[n++] = (struct commit){ op, kafka_offsets(p, json_get(play_json(p, op->request), "offsets")) };
	for (const struct commit *c = all; c < all + n; c++)
		for (size_t i = 0; c->op->status == OP_OK && i < c->offsets.n; i++)
			if (!may_be_stored(all, n, c->op, &c->offsets.at[i]) && lane_set_count(possible_copies(p, c->op)) < MIN_ISR)
				FAIL_OPS(p, OPS(c->op), .rule = "durability: a committed offset survives the crash of any broker",
					.kind = FINDING_SAFETY, .source = design,
					.expected = play_text(p, "a second broker has the %s before it is acknowledged", c->op->f),
					.seen = play_text(p, "%s, before it could have heard from any broker that had it",
						say_answer(p, c->op)),
					.hint = "does a commit go through the log, "
						"and get its reply only when the high watermark passes it?",
					.lesson_rule = RULE_DURABILITY, .subject = SUBJECT("request", c->op->f, c->op->call_seq),
					.claims = { CLAIM_WRONG(c->op->return_seq, "acknowledged it alone") });
}
