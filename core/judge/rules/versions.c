/* versions.c - what was written is seen until it is replaced, and then no more. */
#include "versions.h"

#include <stdlib.h>

#include "base/hash_table.h"
#include "judge/lab/live_check.h"
#include "judge/play/diagnosis/op_claims.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/scene.h"
#include "trace/field.h"
#include "carried.h"
#include "copies.h"

struct shown {
	int64_t *value;
	size_t n;
};

/* One value of one key. */
struct version {
	const struct op *write;    /* the first put of it */
	bool is_repeated;          /* a user has put it again, so a read may show it twice, or after it was replaced */
	uint64_t replaced_seq;     /* the first acknowledgement of a write that replaces it; or UINT64_MAX */
	const struct op *shown_by; /* the last read that need_known has found it in */
};

struct story {
	struct play *p;
	const struct versions *v;
	enum sight promised;
	const struct op **write, **read; /* in the order of their calls */
	size_t writes, reads;
	struct hash_table values;        /* numbers the versions, by key and value */
	struct version *version;
	uint64_t *excused_seq;           /* by write: replies after this event are known not to need it; or UINT64_MAX */
};

/* --- who saw what --- */

static struct shown *shown_by(struct play *p, const struct op *op, const char *list)
{
	struct slice all = json_member(op->answer, list), item;
	struct shown *s = arena_zero(play_arena(p), sizeof *s);
	for (size_t pos = 0, cap = 0; all.n && json_item_next(all, &pos, &item);) {
		s->value = arena_room(play_arena(p), s->value, s->n, &cap, sizeof *s->value);
		s->n += slice_int(item, &s->value[s->n]);
	}
	return s;
}

/* NULL if no client has written it. */
static struct version *version_of(const struct story *s, int64_t key, int64_t value)
{
	uint32_t number = pair_find(&s->values, key, value);
	return number == HASH_ABSENT ? NULL : &s->version[number];
}

static bool shows(const struct shown *s, int64_t value)
{
	for (size_t i = 0; i < s->n; i++)
		if (s->value[i] == value)
			return true;
	return false;
}

/* The write replaces that value: its client had just read it. */
static bool replaces(const struct op *write, int64_t value)
{
	const struct op *read = write->before;
	if (!read || read->status != OP_OK)
		return false;
	struct shown *seen = read->data;
	return seen && shows(seen, value);
}

static bool may_have_happened(const struct op *write, const struct op *read)
{
	return write->key == read->key && write->status != OP_FAILED && write->call_seq < read->return_seq;
}

/* It was confirmed, and this read must know of it. */
static bool must_be_seen(const struct op *write, const struct op *read, enum sight promised)
{
	bool before = write->key == read->key && write->status == OP_OK && write->return_seq < read->call_seq;
	return before && (promised == SEES_ALL || read->final || (promised == SEES_OWN && write->client == read->client));
}

static bool may_overwrite(struct story *s, const struct op *write, const struct op *old)
{
	return s->v->overwrites && write != old && strcmp(write->f, s->v->put) == 0 &&
		(write->status != OP_OK || write->return_seq > old->call_seq);
}

/* --- what can be wrong with a read --- */

/* Who confirmed before this read that the value is replaced; NULL: nobody. */
static const struct op *replaced_by(struct story *s, const struct op *read, int64_t value, enum sight promised)
{
	const struct version *v = version_of(s, read->key, value);
	if (!v || v->is_repeated || v->replaced_seq > read->call_seq)
		return NULL;
	for (size_t i = 0; i < s->writes; i++)
		if (must_be_seen(s->write[i], read, promised) && replaces(s->write[i], value))
			return s->write[i];
	return NULL;
}

static const struct op *writer_of(struct story *s, const struct op *read, int64_t value)
{
	const struct version *v = version_of(s, read->key, value);
	return v && v->write->call_seq < read->return_seq ? v->write : NULL;
}

static bool may_be_replaced(struct story *s, size_t index, const struct op *read)
{
	const struct op *write = s->write[index];
	for (size_t k = 1; k <= s->writes; k++) { /* mostly it is a later write */
		const struct op *other = s->write[(index + k) % s->writes];
		if (may_have_happened(other, read) && (replaces(other, write->value) || may_overwrite(s, other, write))) {
			s->excused_seq[index] = other->call_seq;
			return true;
		}
	}
	return false;
}

/* A write that this read must show, and does not, and that nobody can have replaced; NULL: none. After need_known. */
static const struct op *missing(struct story *s, const struct op *read, enum sight promised)
{
	if (promised == SEES_IN_THE_END && !read->final)
		return NULL;
	for (size_t i = s->writes; i-- > 0;) {
		const struct op *write = s->write[i];
		if (s->excused_seq[i] < read->return_seq || !must_be_seen(write, read, promised))
			continue;
		if (version_of(s, write->key, write->value)->shown_by != read && !may_be_replaced(s, i, read))
			return write;
	}
	return NULL;
}

/* --- words --- */

#define HINT_TOMBSTONE "this replica's own copy still has the value. Do the others keep a tombstone, and does read " \
	"repair send it even if the replica misses no value?"
#define HINT_MISSED "if this replica missed the write, should hinted handoff, read repair or anti-entropy have " \
	"delivered it? If it received the write, what did its merge keep?"

static const char *promise(const struct story *s, const struct op *read)
{
	return read->final ? "eventual consistency: every write reaches every replica" : s->promised == SEES_OWN ?
		"read-your-writes: a client sees its own writes" :
		"quorum intersection: a read reflects every write acknowledged before it";
}

static const char *promised_property(const struct story *s, const struct op *read)
{
	if (read->final)
		return PROPERTY_REPLICAS_CONVERGE;
	return s->promised == SEES_OWN ? "read-your-writes" : "quorum intersection";
}

/* "acknowledged 5", "acknowledged a delete" */
static struct finding_claim claim_update(struct story *s, const struct op *write)
{
	if (strcmp(write->f, s->v->put) == 0)
		return claim_write(s->p, write, s->v->value);
	return (struct finding_claim)CLAIM(write->return_seq, play_text(s->p, "acknowledged a %s", write->f));
}

/* The crash after which no node that can have stored the write before its acknowledgement had stayed up; or 0. */
static uint64_t crash_of_all_copies(struct story *s, const struct op *write, const struct op *read)
{
	uint64_t last = 0;
	for (lane_set rest = possible_copies(s->p, write); rest; rest &= rest - 1) {
		uint64_t crash = blamed_crash(s->p, lane_bit(lane_first(rest)), write->call_seq, read->return_seq);
		if (!crash)
			return 0;
		last = crash > last ? crash : last;
	}
	return last;
}

static const char *say_write(struct story *s, const struct op *write)
{
	const char *what = strcmp(write->f, s->v->put) == 0 ? play_text(s->p, "%lld", (long long)write->value) :
		play_text(s->p, "a %s", write->f);
	return play_text(s->p, "%s (acknowledged by %s at %s)", what, play_node_name(s->p, write->node),
		say_time(s->p, write->return_ns));
}

/* "n1 returned [1,2] at 0.120 s". A long list is only counted. */
static const char *say_read(struct story *s, const struct op *read)
{
	enum { LISTED = 8 };
	size_t n = ((const struct shown *)read->data)->n;
	const char *values = n > LISTED ? play_text(s->p, "%zu values", n) :
		n ? play_quote(s->p, json_member(read->answer, s->v->list)) : "no values";
	return play_text(s->p, "%s returned %s at %s", play_node_name(s->p, read->node), values,
		say_time(s->p, read->return_ns));
}

static const char *say_read_with(struct story *s, const struct op *read, int64_t value)
{
	return play_text(s->p, "%s, %s %lld", say_read(s, read), shows(read->data, value) ? "including" : "without",
		(long long)value);
}

/* The event is the arrival of another node's reply to a request that the read caused. */
static bool is_response(struct play *p, const struct op *read, const struct event *e)
{
	const struct event *request = e->kind == EVENT_RECV && e->dst == read->node ? trace_request(play_trace(p), e) : NULL;
	return request && request->cause == read->call_seq && lane_is_node(play_lanes(p), e->src);
}

/* The node of the read, and those whose replies reached it meanwhile. */
static lane_set responders(struct play *p, const struct op *read)
{
	lane_set nodes = lane_bit(read->node);
	for (uint64_t seq = read->call_seq; seq < read->return_seq; seq++)
		if (is_response(p, read, trace_at(play_trace(p), seq)))
			nodes |= lane_bit(trace_at(play_trace(p), seq)->src);
	return nodes;
}

/* The first response to the read from one of the nodes that has the value, or that lacks it; or NULL. */
static const struct event *response_from(struct play *p, const struct op *read, lane_set nodes, int64_t value, bool has)
{
	for (uint64_t seq = read->call_seq; seq < read->return_seq; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (is_response(p, read, e) && (nodes & lane_bit(e->src)) &&
			text_holds_number(trace_body(play_trace(p), e), value) == has)
			return e;
	}
	return NULL;
}

/* The write's node, and those at which its value had arrived before the event `until`. */
static lane_set holders(struct play *p, const struct op *write, uint64_t until)
{
	lane_set nodes = lane_bit(write->node);
	const struct event *e = NULL;
	while ((e = next_carrying(p, EVENT_RECV, write->value, e ? e->seq + 1 : write->call_seq, until, ANY_LANE, ANY_LANE)))
		nodes |= trace_request(play_trace(p), e) ? 0 : lane_bit(e->dst);
	return nodes;
}

/* Another node that had got the value responded to the read without it. Returns that response's SEND; or 0. */
static uint64_t stale_response(struct play *p, const struct op *read, const struct op *write)
{
	lane_set others = holders(p, write, read->call_seq) & ~lane_bit(read->node);
	const struct event *e = response_from(p, read, others, write->value, false);
	return e ? trace_message(play_trace(p), e->msg)->seq : 0;
}

/* The last message that the operation's node sent to itself before its reply; or 0. */
static uint64_t sent_to_itself(struct play *p, const struct op *op)
{
	uint64_t seq = last_event(p, EVENT_SEND, op->node, op->node, op->return_seq);
	return seq > op->call_seq ? seq : 0;
}

/* Before the read, the value was sent to one of its responders, which has stayed up. Returns that arrival; or 0. */
static uint64_t arrival_at_responder(struct play *p, const struct op *read, const struct op *write)
{
	lane_set nodes = responders(p, read);
	const struct event *e = NULL;
	while ((e = next_carrying(p, EVENT_RECV, write->value, e ? e->seq + 1 : write->call_seq, read->call_seq, ANY_LANE,
		nodes)))
		if (!trace_request(play_trace(p), e) && !suspect_crash(p, lane_bit(e->dst), e->seq, read->return_seq))
			return e->seq;
	return 0;
}

/* A later read shows it: then it was not lost. */
static bool comes_later(struct story *s, const struct op *read, int64_t value)
{
	for (size_t i = 0; i < s->reads; i++)
		if (s->read[i]->call_seq > read->call_seq && s->read[i]->key == read->key && shows(s->read[i]->data, value))
			return true;
	return false;
}

/* A value beside it, whose client had not seen it. */
static const struct op *rival(struct story *s, const struct op *read, const struct op *write)
{
	const struct shown *shown = read->data;
	for (size_t i = 0; i < shown->n; i++) {
		const struct op *other = writer_of(s, read, shown->value[i]);
		if (other && other->return_seq > write->call_seq)
			return other;
	}
	return NULL;
}

/* A sentence about another node that received the value and is still up; or "". */
static const char *say_holder(struct story *s, const struct op *read, const struct op *write)
{
	lane_set others = 0;
	for (int node = 0; node < play_nodes(s->p); node++)
		others |= node != read->node && play_is_up(s->p, node) ? lane_bit(node) : 0;
	uint64_t got = next_carrier(s->p, EVENT_RECV, write->call_seq, write->value, others);
	if (!got)
		return "";
	lane_set holder = lane_bit(trace_at(play_trace(s->p), got)->dst);
	return play_text(s->p, " Another node got the value: %s. %s", hint_cite(s->p, got),
		suspect_crash(s->p, holder, got, read->return_seq) ?
		"It has restarted since. Did it save the value, and resume sending it?" : "What did it do with it?");
}

static const char *hint_for_lost_sibling(struct story *s, const struct op *read, uint64_t got, bool crashed)
{
	enum { MANY = 8 };
	size_t n = ((const struct shown *)read->data)->n;
	if (n >= MANY)
		return play_text(s->p, "how does a node compare versions, and can it detect concurrent writes? This read has "
			"%zu other siblings. Is there a limit on their number?", n);
	return play_text(s->p, "%s a node give each write a new version%s, and can it detect concurrent writes?",
		got ? "does" : "did any replica receive both values? Does",
		crashed ? ", keep both through a crash" : "");
}

/* The size of a quorum, "r" or "w", in the test's config; 0 if it has none. */
static int quorum_size(struct play *p, const char *name)
{
	const char *config = play_test(p)->config;
	return config ? (int)json_get_int(play_json(p, slice_of(config)), name, 0) : 0;
}

static const char *ask_about_counting(struct play *p, const struct op *op)
{
	uint64_t own = sent_to_itself(p, op);
	return own ? play_text(p, "%s. Does a coordinator count itself twice?", hint_cite(p, own)) :
		play_text(p, "Does a %s wait for that many nodes? Neither a timeout nor a reply to another request counts", op->f);
}

/* No node that is known to have had the value responded to the read. */
static const char *hint_for_disjoint(struct play *p, const struct op *read, const struct op *write)
{
	lane_set writers = holders(p, write, write->return_seq), readers = possible_copies(p, read);
	if (lane_set_count(writers) < quorum_size(p, "w"))
		return play_text(p, "when it was acknowledged, the value had been seen only at %s, but w is %d. %s",
			say_nodes(p, writers), quorum_size(p, "w"), ask_about_counting(p, write));
	if (lane_set_count(readers) < quorum_size(p, "r"))
		return play_text(p, "only %s can have responded to this read, but r is %d. %s", say_nodes(p, readers),
			quorum_size(p, "r"), ask_about_counting(p, read));
	return play_text(p, "when it was acknowledged, the value had reached %s. Did one of them respond to this read? %s",
		say_nodes(p, writers), sent_to_itself(p, read) ? ask_about_counting(p, read) :
		"A get needs r responses to its own queries, and must merge them all");
}

static const char *hint_for_missing(struct story *s, const struct op *read, const struct op *write)
{
	struct play *p = s->p;
	const char *node = play_node_name(p, read->node);
	uint64_t own_crash = blamed_crash(p, lane_bit(read->node), write->call_seq, read->return_seq);
	if (read->final && own_crash && was_known(p, write->call_seq, own_crash, PAST_POSSIBLE))
		return play_text(p, "%s. Had it saved the write? Or, " HINT_MISSED, say_event(p, own_crash));
	if (read->final)
		return play_text(p, HINT_MISSED "%s", say_holder(s, read, write));
	const struct event *fresh = response_from(p, read, ANY_LANE, write->value, true);
	if (fresh)
		return hint_diagnosis(p, fresh->seq, 0, play_text(p, "the response of %s had the value. How does %s choose among "
			"the responses? The newest version must win, even if it is in the minority",
			play_node_name(p, fresh->src), node));
	uint64_t stale = stale_response(p, read, write);
	int holder = stale ? trace_at(play_trace(p), stale)->src : read->node;
	if (!(holders(p, write, read->call_seq) & lane_bit(holder)))
		return hint_for_disjoint(p, read, write);
	uint64_t crash = blamed_crash(p, lane_bit(holder), write->call_seq, read->return_seq);
	if (crash)
		return hint_diagnosis(p, crash, stale, play_text(p, "%s had got the value, and has restarted since. Does it save "
			"a write before it acknowledges it?", play_node_name(p, holder)));
	if (stale)
		return hint_diagnosis(p, stale, 0, play_text(p, "%s had got the value, but responded without it. What did it "
			"do with the value? Can an older or equal version replace it?", play_node_name(p, holder)));
	return play_text(p, "%s itself had got the value. Does it store it, and include its own copy in reads when it "
		"compares the versions?", node);
}

/* A replica had got the value, and responded to the read without it. The read's node is not marked, unless it
 * coordinated the rival write or a response had the value. */
static void claim_dropped_sibling(struct story *s, const struct op *read, const struct op *write,
	const struct op *other, struct finding *f)
{
	struct play *p = s->p;
	const struct trace *t = play_trace(p);
	lane_set others = holders(p, write, read->call_seq) & ~lane_bit(read->node);
	const struct event *e = response_from(p, read, others & lane_bit(other->node), write->value, false);
	e = e ? e : response_from(p, read, others, write->value, false);
	if (!e || other->node == read->node || !text_holds_number(trace_body(t, e), other->value) ||
		response_from(p, read, ANY_LANE, write->value, true) ||
		suspect_crash(p, lane_bit(e->src), write->call_seq, read->return_seq))
		return;
	uint64_t response = trace_message(t, e->msg)->seq;
	for (size_t i = 0; i < FINDING_CLAIMS_MAX; i++) {
		f->claims[i].is_wrong = false;
		if (f->claims[i].says && f->claims[i].seq == other->return_seq)
			f->claims[i] = (struct finding_claim)CLAIM(other->call_seq,
				play_text(p, "got the %s of %lld", other->f, (long long)other->value));
	}
	finding_add_claim(f, (struct finding_claim)CLAIM_LACKS(response, "left it out"));
	if (e->src == other->node)
		f->hint = hint_diagnosis(p, other->call_seq, response, play_text(p, "%s had got %lld, and lacks it after this "
			"%s. Does it replace only what the client's context covers, and can it detect concurrent writes?",
			play_node_name(p, e->src), (long long)write->value, other->f));
}

static _Noreturn void fail_missing(struct story *s, const struct op *read, const struct op *write)
{
	struct play *p = s->p;
	const struct op *other = comes_later(s, read, write->value) ? NULL : rival(s, read, write);
	uint64_t kill = 0;
	const char *crash = say_crash(p, write->call_seq, read->return_seq, &kill);
	uint64_t all_crashed = read->final ? 0 : crash_of_all_copies(s, write, read);
	const char *property = read->final ? PROPERTY_REPLICAS_CONVERGE : "no lost updates";
	const char *seen = play_text(p, "%s%s", say_read_with(s, read, write->value), crash);
	uint64_t got = arrival_at_responder(p, read, write);
	if (other) {
		struct finding f = {
			.rule = "no lost updates: a write replaces only the values that its client has read", .evidence = { kill },
			.expected = play_text(p, "%s is still present, because the client that wrote %lld had not read it",
				say_write(s, write), (long long)other->value), .kind = FINDING_SAFETY,
			.seen = seen, .hint = hint_for_lost_sibling(s, read, got, kill != 0),
			.property = all_crashed ? "durability" : property, .subject = subject_in_request(p, write, s->v->value),
			.claims = { CLAIM(write->return_seq, "acknowledged it"), claim_update(s, other), CLAIM(got, "received it"),
				CLAIM(all_crashed, "crashed"), CLAIM_LACKS(read->return_seq, "omitted it") } };
		claim_dropped_sibling(s, read, write, other, &f);
		play_fail_ops(p, OPS(write, other, read), f);
	}
	FAIL_OPS(p, OPS(write, read), .rule = promise(s, read), .evidence = { kill }, .expected = say_write(s, write),
		.seen = seen,
		.hint = hint_for_missing(s, read, write), .kind = read->final ? FINDING_LIVENESS : FINDING_SAFETY,
		.property = all_crashed ? "durability" : promised_property(s, read),
		.subject = subject_in_request(p, write, s->v->value),
		.claims = { CLAIM(write->return_seq, "acknowledged it"), CLAIM(got, "received it"), CLAIM(all_crashed, "crashed"),
			CLAIM_WRONG(stale_response(p, read, write), "responded without it"),
			CLAIM_LACKS(read->return_seq, "omitted it") });
}

static _Noreturn void fail_back(struct story *s, const struct op *read, int64_t value, const struct op *by)
{
	struct play *p = s->p;
	const struct op *write = writer_of(s, read, value);
	bool removed = strcmp(by->f, s->v->put) != 0;
	bool misses_tombstone = removed && was_known(p, by->call_seq, read->return_seq, PAST_POSSIBLE);
	/* A replica that was not in the write's quorum may have missed it. That violates liveness, not safety. */
	if (read->final && !(possible_copies(p, by) & lane_bit(read->node)))
		FAIL_OPS(s->p, OPS(by, read), .rule = promise(s, read), .expected = say_write(s, by),
			.seen = say_read_with(s, read, value),
			.hint = misses_tombstone ? HINT_TOMBSTONE : HINT_MISSED, .kind = FINDING_LIVENESS,
			.property = PROPERTY_REPLICAS_CONVERGE, .subject = subject_in_request(p, write, s->v->value),
			.claims = { claim_update(s, by),
				CLAIM_WRONG(read->return_seq, play_text(p, "still has %lld", (long long)value)) });
	FAIL_OPS(s->p, OPS(write, by->before, by, read),
		.rule = removed ? "no resurrection: a deleted value does not reappear" :
			"Overwriting: a put replaces the values that its context covers", .kind = FINDING_SAFETY,
		.expected = play_text(s->p, "%lld is absent, because it was superseded by %s", (long long)value, say_write(s, by)),
		.seen = say_read_with(s, read, value),
		.hint = play_text(s->p, "%s%s", removed && read->final ? HINT_TOMBSTONE : removed ?
			"what did each replica keep of the delete, and how did the read merge that? Did the delete remove the "
			"value from w nodes? Do they keep a tombstone, and does the read merge it?" :
			"the writer had read the old value. Does its context cover that value, and do both put and merge discard "
			"the versions that it covers?",
			suspect_informed_crash(s->p, by->call_seq, read->return_seq) ? " A node has crashed since. Does it save every "
			"change before it acknowledges it, even one that changes only the version vector?" : ""),
		.property = removed ? "no resurrection" : "overwriting",
		.subject = subject_in_request(p, write, s->v->value),
		.claims = { CLAIM(by->before->return_seq, "returned it"), claim_update(s, by),
			CLAIM_WRONG(read->return_seq, "still returns it") });
}

/* A definite error is a promise: nobody will ever see that value. */
static _Noreturn void fail_refused(struct story *s, const struct op *write, const struct op *read)
{
	struct play *p = s->p;
	const char *node = play_node_name(p, write->node);
	FAIL_OPS(p, OPS(write, read), .rule = "definite failure: a rejected write is never visible", .kind = FINDING_SAFETY,
		.expected = play_text(p, "no read returns %lld, because %s rejected the %s with the definite error %d",
			(long long)write->value, node, write->f, write->code),
		.seen = say_read_with(s, read, write->value),
		.hint = play_text(p, "can %s be sure that no replica stored this value? If not, use error 13, which means that the "
			"outcome is unknown", node),
		.property = "definite failure", .subject = subject_in_request(p, write, s->v->value),
		.claims = { CLAIM(write->return_seq, "rejected its write"), CLAIM_WRONG(read->return_seq, "returned it") });
}

static void need_known(struct story *s, const struct op *read, const struct shown *shown)
{
	struct play *p = s->p;
	for (size_t i = 0; i < shown->n; i++) {
		const struct op *write = writer_of(s, read, shown->value[i]);
		struct version *v = version_of(s, read->key, shown->value[i]);
		if (!write && live_has_old_data(p))
			continue;
		if (!write)
			FAIL_OPS(p, OPS(read), .rule = "integrity: a read returns only values that clients wrote",
				.kind = FINDING_SAFETY, .expected = "only values that were written to this key",
				.seen = say_read_with(s, read, shown->value[i]),
				.hint = play_text(p, "could this value come from another key%s?",
					suspect_malformed(p, ANY_LANE, 1, read->return_seq) ? ", or from a malformed request" : ""),
				.property = "integrity", .subject = SUBJECT("value", say_number(p, shown->value[i]), 0),
				.claims = { CLAIM_WRONG(read->return_seq, "returned it") });
		bool is_duplicate = v->shown_by == read;
		v->shown_by = read;
		if (v->is_repeated)
			continue;
		if (write->status == OP_FAILED)
			fail_refused(s, write, read);
		if (is_duplicate)
			FAIL_OPS(p, OPS(write, read), .rule = "no duplication: a read returns each value once",
				.kind = FINDING_SAFETY, .expected = say_write(s, write),
				.seen = play_text(p, "%s twice", say_read_with(s, read, write->value)),
				.hint = "a write can arrive over two paths. How does your merge recognize identical versions?",
				.property = "integrity", .subject = subject_in_request(p, write, s->v->value),
				.claims = { CLAIM(write->call_seq, "was given it"),
					CLAIM_WRONG(read->return_seq, "returned it twice") });
		if (!was_known(p, write->call_seq, read->return_seq, PAST_POSSIBLE))
			need_way(p, write->call_seq, read->return_seq, play_text(p, "the value %lld", (long long)shown->value[i]));
	}
}

/* --- the whole --- */

static void note_replaced(struct story *s, const struct op *write)
{
	struct op *read = write->before;
	if (read && !read->data && live_is_judged(s->p, read))
		read->data = shown_by(s->p, read, s->v->list);
	const struct shown *seen = read && read->status == OP_OK && write->status == OP_OK ? read->data : NULL;
	for (size_t i = 0; seen && i < seen->n; i++) {
		struct version *v = version_of(s, write->key, seen->value[i]);
		if (v && write->return_seq < v->replaced_seq)
			v->replaced_seq = write->return_seq;
	}
}

static void index_versions(struct story *s)
{
	struct arena *a = s->values.arena = play_arena(s->p);
	s->version = arena_zero(a, (s->writes + 1) * sizeof *s->version);
	s->excused_seq = arena_zero(a, (s->writes + 1) * sizeof *s->excused_seq);
	for (size_t i = 0; i < s->writes; i++) {
		const struct op *write = s->write[i];
		if (strcmp(write->f, s->v->put) != 0)
			continue;
		struct version *v = &s->version[pair_number(&s->values, write->key, write->value)];
		v->is_repeated = (v->write && play_is_live(s->p)) || live_has_old_data(s->p);
		v->write = v->write ? v->write : write;
		v->replaced_seq = s->excused_seq[i] = UINT64_MAX;
	}
	for (size_t i = 0; i < s->writes; i++)
		note_replaced(s, s->write[i]);
}

static struct story *story_of(struct play *p, const struct versions *v, enum sight promised)
{
	const struct history *h = play_history(p);
	size_t room = history_count(h) + 1;
	struct story *s = arena_zero(play_arena(p), sizeof *s);
	*s = (struct story){ .p = p, .v = v, .promised = promised };
	s->write = arena_alloc(play_arena(p), room * sizeof *s->write);
	s->read = arena_alloc(play_arena(p), room * sizeof *s->read);
	for (size_t i = 0; i + 1 < room; i++) {
		struct op *op = history_at(h, i);
		bool own = v->own && strcmp(op->f, v->own) == 0;
		if (!op->call_seq || op->status == OP_SKIPPED)
			continue;
		bool has_result = op->status == OP_OK || op->code == ERROR_NO_KEY; /* that error means an empty list */
		if (strcmp(op->f, v->put) == 0 || (v->remove && strcmp(op->f, v->remove) == 0)) {
			s->write[s->writes++] = op;
		} else if (has_result && (own || strcmp(op->f, v->get) == 0) && !live_is_judged(p, op)) {
			op->data = shown_by(p, op, v->list);
			s->read[s->reads++] = op;
		}
	}
	index_versions(s);
	return s;
}

static bool is_stale(struct story *s, const struct op *read)
{
	const struct shown *shown = read->data;
	bool stale = missing(s, read, SEES_ALL) != NULL;
	for (size_t i = 0; i < shown->n && !stale; i++)
		stale = replaced_by(s, read, shown->value[i], SEES_ALL) != NULL;
	return stale;
}

void need_versions(struct play *p, const struct versions *v, enum sight promised)
{
	struct story *s = story_of(p, v, promised);
	size_t stale = 0, reads = 0;
	for (size_t i = 0; i < s->reads; i++) {
		const struct op *read = s->read[i];
		const struct shown *shown = read->data;
		need_known(s, read, shown);
		if (!read->final && v->own && strcmp(read->f, v->own) == 0 && (play_test(p)->storms || play_is_live(p)))
			continue; /* one replica may lag */
		const struct op *lost = missing(s, read, promised);
		if (lost)
			fail_missing(s, read, lost);
		for (size_t k = 0; k < shown->n; k++) {
			const struct op *by = replaced_by(s, read, shown->value[k], promised);
			if (by)
				fail_back(s, read, shown->value[k], by);
		}
		reads += !read->final;
		stale += !read->final && !play_is_live(p) && is_stale(s, read);
	}
	if (reads)
		play_measure(p, "stale reads", 100 * (double)stale / (double)reads, "%", promised == SEES_ALL ? "0 %" : NULL);
}

static const struct op *differs(const struct story *s, const struct op *a)
{
	const struct shown *x = a->data;
	for (size_t i = 0; i < s->reads; i++) {
		const struct op *b = s->read[i];
		const struct shown *y = b->data;
		bool same = x->n == y->n;
		for (size_t k = 0; k < x->n && same; k++)
			same = shows(y, x->value[k]);
		if (b->final && b->key == a->key && !same)
			return b;
	}
	return NULL;
}

void need_equal(struct play *p, const struct versions *v)
{
	struct story *s = story_of(p, v, SEES_IN_THE_END);
	size_t n = 0;
	for (size_t i = 0; i < s->reads; i++) {
		const struct op *a = s->read[i], *b = a->final ? differs(s, a) : NULL;
		n += a->final;
		if (b)
			FAIL_OPS(p, OPS(a, b), .rule = "convergence: all replicas eventually hold the same values",
				.kind = FINDING_LIVENESS, .expected = "the same values on every replica",
				.seen = play_text(p, "%s; %s", say_answer(p, a), say_answer(p, b)),
				.hint = "how do two replicas discover a difference in a key that no client reads or writes? That takes "
					"hinted handoff or anti-entropy, which must continue after a lost message",
				.property = PROPERTY_REPLICAS_CONVERGE, .subject = subject_in_request(p, a, "key"),
				.claims = { claim_result(p, a, v->list), claim_wrong_result(p, b, v->list) });
	}
	play_measure(p, "replicas of keys compared", (double)n, "", NULL);
}
