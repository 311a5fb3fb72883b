/* exactly-once.c - a counter that lives at n1, asked through front nodes over a network that loses and doubles.
 *
 * What reads may show is the kit's affair (counter.h). How a front and n1 talk is the node's own: no rule looks into a
 * message between nodes. The trace is searched for messages that hold an add's delta, but only to say more about a test
 * that has failed already. */
#include "carried.h"
#include "claims.h"
#include "costs.h"
#include "counter.h"
#include "exactly_once_phases.h"
#include "field.h"
#include "kit.h"
#include "live_check.h"
#include "live_setup.h"
#include "model_bounds.h"
#include "suspects.h"
#include "parts/boundary_crashes.h"
#include "parts/edge_values.h"
#include "parts/liveness.h"
#include "parts/pictures.h"
#include "phase.h"
#include "proto.h"
#include "query.h"
#include "round_trip.h"
#include "scene.h"
#include "stored_data.h"
#include "validation.h"
#include "weather.h"

enum {
	ANSWER_MS = 20000,      /* so long does a client wait, a little longer than a front tries */
	DELTA_LEAST = 1001, DELTAS = 997, DELTA_STEP = 389, /* a prime and a step: all different for 997 requests */
	OUTAGE_MS = 10000, OUTAGE_ADDS = 50, OUTAGE_PER_ADD = 20,
	WAVE_FROM_MS = 2000, WAVE_MS = 50, WAVES = (OUTAGE_MS - WAVE_FROM_MS) / WAVE_MS, WAVES_BUSY = 8,
	KEYS_LEFT = 60,
	SERVER = 0              /* n1 */
};

/* The lesson's rules. */
enum {
	RULE_EXACTLY_ONCE = 1, RULE_MONOTONIC_READS = 2, RULE_DEFINITE_ERRORS = 3, RULE_PROGRESS = 4, RULE_MALFORMED = 5,
	RULE_NO_SHARED_STATE = 6, RULE_DURABILITY = 8, RULE_FRONT_END_RECOVERY = 9, RULE_BACKOFF = 11, RULE_JITTER = 12,
	RULE_COST = 13, RULE_BOUNDED_TABLE = 14, RULE_SAFE_EXPIRY = 15, RULE_NO_SILENT_FAILURE = 16,
};

/* --- what the trace tells about one add --- */

struct way {
	int sent;           /* messages of its front to n1 that hold the delta */
	int arrived;        /* of these at n1, copies counted */
	int answered;       /* of those: n1 sent something to the front before it heard anything else */
	int before_answer;  /* of those, before the client had its answer */
	bool restarted;     /* n1 was started anew between two arrivals */
	int64_t first_ns, last_ns; /* of the arrivals */
	uint64_t last;      /* the place of the last one */
	uint64_t evidence[6];
};

static bool was_answered(struct play *p, const struct event *arrival)
{
	for (uint64_t seq = arrival->seq + 1; seq <= trace_count(play_trace(p)); seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->dst == SERVER && (e->kind == EVENT_RECV || e->kind == EVENT_CALL))
			return false;
		if (e->kind == EVENT_SEND && e->src == SERVER && e->dst == arrival->src)
			return true;
	}
	return false;
}

static struct way way_of(struct play *p, const struct op *add, uint64_t until)
{
	struct way w = { 0 };
	lane_set front = lane_bit(add->node), server = lane_bit(SERVER);
	const struct event *e = NULL;
	while ((e = next_carrying(p, EVENT_SEND, add->value, e ? e->seq + 1 : add->call_seq, until, front, server)))
		w.sent++;
	while ((e = next_carrying(p, EVENT_RECV, add->value, e ? e->seq + 1 : add->call_seq, until, front, server))) {
		w.restarted |= w.arrived > 0 && last_event(p, EVENT_START, SERVER, SERVER, e->seq) > w.evidence[0];
		w.first_ns = w.arrived ? w.first_ns : e->t_ns;
		w.last_ns = e->t_ns;
		w.last = e->seq;
		w.answered += was_answered(p, e);
		w.before_answer += add->return_seq && e->seq < add->return_seq;
		if (w.arrived < (int)ARRAY_LEN(w.evidence))
			w.evidence[w.arrived] = e->seq;
		w.arrived++;
	}
	return w;
}

/* A node was started anew between two places of the trace. */
static bool restarted(struct play *p, int node, uint64_t from, uint64_t to)
{
	return last_event(p, EVENT_START, node, node, to) > from;
}

/* Not at the start of the run, but after a kill. */
static bool had_a_life(struct play *p, int node, uint64_t before)
{
	return last_event(p, EVENT_KILL, node, LANE_NONE, before) > 0;
}

/* For a read of a later phase, the place of the workload's last final read, which was right. Otherwise 0. */
static uint64_t workload_end(struct play *p, const struct op *read)
{
	const struct history *h = play_history(p);
	uint64_t end = 0;
	for (size_t i = 0; !read->final && i < history_count(h); i++)
		if (history_at(h, i)->final && history_at(h, i)->call_seq < read->call_seq)
			end = history_at(h, i)->call_seq;
	return end;
}

static bool server_crash_may_explain(struct play *p, const struct op *read)
{
	return last_event(p, EVENT_KILL, SERVER, LANE_NONE, read->return_seq) > workload_end(p, read);
}

/* The front end of `other` has crashed before the read; or any front end, if `other` is NULL. */
static bool front_crash_may_explain(struct play *p, const struct op *read, const struct op *other)
{
	for (int node = SERVER + 1; node < play_nodes(p); node++)
		if ((!other || other->node == node) && had_a_life(p, node, read->call_seq))
			return true;
	return false;
}

/* --- why a read is wrong --- */

/* When there is no room, the last one makes it. */
static void put_in_order(uint64_t *places, size_t n, uint64_t place)
{
	size_t i = n - 1;
	for (; i > 0 && (!places[i - 1] || places[i - 1] > place); i--)
		places[i] = places[i - 1];
	places[i] = place;
}

/* The front end returned a value that n1 last sent to it before this add reached n1. */
static bool predates(struct play *p, const struct op *read, const struct op *add)
{
	uint64_t reached = add->node == SERVER ? add->call_seq : way_of(p, add, read->return_seq).evidence[0];
	lane_set front = lane_bit(read->node), server = lane_bit(SERVER);
	return reached && !may_have_consulted(p, read, SERVER) &&
		next_carrying(p, EVENT_SEND, read->result, 1, reached, server, front) &&
		!next_carrying(p, EVENT_SEND, read->result, reached, read->return_seq, server, front);
}

/* Otherwise a message with this delta may belong to another add. */
static bool has_unique_delta(struct play *p, const struct op *add)
{
	FOR_OPS(other, p, "add")
		if (other != add && other->value == add->value)
			return false;
	return true;
}

static struct counter_story story(struct play *p, enum counter_wrong wrong, const struct op *read, const struct op *add)
{
	struct way w = way_of(p, add, read->return_seq);
	uint64_t crash = blamed_crash(p, lane_bit(SERVER), add->call_seq, read->return_seq);
	struct counter_story s = { .score = 2, .claims = { CLAIM(crash, "crashed") } };
	if (has_unique_delta(p, add)) {
		s.claims[1] = (struct finding_claim)CLAIM(w.evidence[0], "received it");
		s.claims[2] = (struct finding_claim)CLAIM(w.evidence[1], "received it again");
		for (size_t i = 2; i + 1 < ARRAY_LEN(s.claims); i++)
			s.claims[i + 1] = (struct finding_claim)CLAIM(w.evidence[i], play_text(p, "received copy %zu", i + 1));
	}
	memcpy(s.evidence, w.evidence, sizeof s.evidence);
	if (w.arrived > 1 && has_unique_delta(p, add)) {
		const char *first = say_time(p, w.first_ns), *last = say_time(p, w.last_ns);
		s.more = play_text(p, "n1 received %d messages from %s containing %lld, %s", w.arrived,
			play_node_name(p, add->node), (long long)add->value,
			strcmp(first, last) == 0 ? play_text(p, "at %s", first) : play_text(p, "between %s and %s", first, last));
	}
	uint64_t torn = weather_torn(p, SERVER, add->call_seq, read->return_seq);
	if (torn) {
		s.more = play_text(p, "%.*s", SLICE_ARG(trace_at(play_trace(p), torn)->text));
		put_in_order(s.evidence, ARRAY_LEN(s.evidence), torn);
	}
	if (wrong == COUNTER_REFUSED)
		s.score = w.arrived || add->node == SERVER ? 6 : 1;
	else if (wrong == COUNTER_TWICE && server_crash_may_explain(p, read))
		s.score = w.restarted ? 4 : 0; /* a crash doubles many adds, and any one may fit by chance */
	else if (wrong == COUNTER_TWICE)
		s.score = w.arrived > 1 ? 3 : w.arrived == 0; /* what came once was hardly counted twice */
	else if (!may_have_consulted(p, read, SERVER) || (add->node != SERVER && w.before_answer == 0))
		s.score = 5;
	else if (restarted(p, SERVER, add->return_seq, read->return_seq))
		s.score = 4;
	return s;
}

#define ASK "check that the front end replies with n1's response to this read. An earlier response may be stale"
#define KEY "can n1 recognize a duplicate? Does every copy of a request carry the same idempotency key, and " \
	"does n1 look that key up?"
#define ON_DISK "what did n1 know of this add after its restart? Does it recover both the counter and the " \
	"idempotency keys? Does it save both before replying?"
#define BETWEEN "n1 crashed between two file writes. Do the saved counter and keys agree after " \
	"each write?"
#define LIFE "a front end crashed and restarted. Does it reuse idempotency keys from before the crash? n1 would " \
	"discard those adds as duplicates"
#define EXPIRED "did n1 expire the key too early? The front end may still be retrying, or a copy may still be in flight"
#define AGE "n1 restarted late in the run. Does it recover the age of each key, or does the next add " \
	"expire keys that are still needed?"

static void judge_table(struct play *);

static bool keys_expire(struct play *p)
{
	return play_test(p)->part && play_test(p)->part->judge == judge_table;
}

/* Where keys grow old, an add came to n1 in two of its lives. That keys are saved at all, earlier tests have shown. */
static bool may_be_age(struct play *p, const struct op *read)
{
	const struct history *h = play_history(p);
	if (!keys_expire(p) || !server_crash_may_explain(p, read))
		return false;
	for (size_t i = 0; i < history_count(h); i++)
		if (history_at(h, i)->value && way_of(p, history_at(h, i), read->return_seq).restarted)
			return true;
	return false;
}

static const char *hint_unasked(struct play *p, const struct op *read)
{
	bool sent = last_event(p, EVENT_SEND, read->node, SERVER, read->return_seq) > read->call_seq;
	return hint_diagnosis(p, read->call_seq, read->return_seq,
		play_text(p, "%s replied to the read %s, so its value may be stale", play_node_name(p, read->node),
		sent ? "before n1's response could have arrived" : "without asking n1"));
}

/* The name of a string field of the first copy, such as its key, whose value the last copy lacks; or SLICE_NONE. */
static struct slice changed_string(struct play *p, const struct way *w)
{
	const struct trace *t = play_trace(p);
	struct slice key, value;
	if (w->arrived < 2)
		return SLICE_NONE;
	struct slice first = trace_body(t, trace_at(t, w->evidence[0])), last = trace_body(t, trace_at(t, w->last));
	for (size_t pos = 0; json_member_next(first, &pos, &key, &value);)
		if (!field_is_message_id(key) && value.s[0] == '"' && !text_holds_value(last, value))
			return key;
	return SLICE_NONE;
}

/* The first add whose copies reached n1 with different strings; or NULL. */
static const struct op *changed_retry(struct play *p, const struct op *read)
{
	FOR_OPS(add, p, "add") {
		if (!add->value || !add->call_seq || add->call_seq > read->return_seq || !has_unique_delta(p, add))
			continue;
		struct way w = way_of(p, add, read->return_seq);
		if (changed_string(p, &w).s)
			return add;
	}
	return NULL;
}

/* An earlier read was right, although n1 had received a duplicate before it. */
static bool has_recognized_duplicates(struct play *p, const struct op *read)
{
	uint64_t right = 0;
	FOR_OPS(other, p, "read")
		if (other->status == OP_OK && other->return_seq < read->return_seq && other->call_seq > right)
			right = other->call_seq;
	FOR_OPS(add, p, "add")
		if (add->value && add->call_seq && add->call_seq < right && way_of(p, add, right).arrived > 1)
			return true;
	return false;
}

/* NULL unless the copies of the add differ. */
static const char *hint_changed(struct play *p, const struct op *read, const struct op *add)
{
	struct way w = way_of(p, add, read->return_seq);
	struct slice changed = has_unique_delta(p, add) ? changed_string(p, &w) : SLICE_NONE;
	if (!changed.s)
		return NULL;
	return hint_diagnosis(p, w.evidence[0], w.last, play_text(p, "two copies of the add of %lld differ in the field %s. "
		"Does every copy of a request carry the same idempotency key, or does each retry get a new one?",
		(long long)add->value, play_quote(p, changed)));
}

/* The trace does not show which copy was applied again. */
static const char *hint_unrecognized(struct play *p, const struct op *read)
{
	return !has_recognized_duplicates(p, read) ? KEY : "n1 has recognized earlier duplicates. Does it keep a key for "
		"as long as a front end may retry, however many adds follow?";
}

static const char *hint_twice(struct play *p, const struct op *read, const struct op *add)
{
	struct way w = way_of(p, add, read->return_seq);
	if (add->node == SERVER)
		return "the client sent this add directly to n1, once. Look for two code paths that both update the counter";
	uint64_t torn = weather_torn(p, SERVER, add->call_seq, read->return_seq);
	if (torn)
		return hint_diagnosis(p, torn, 0, BETWEEN);
	if (w.arrived > 1 && restarted(p, add->node, add->call_seq, w.last))
		return play_text(p, "the last copy came from an earlier incarnation of %s, after that node had restarted (%s). Does "
			"n1 still recognize the keys of that incarnation, or reject them?%s", play_node_name(p, add->node),
			hint_cite(p, w.last), w.restarted ? " Also, " ON_DISK : "");
	const char *changed = hint_changed(p, read, add);
	if (changed)
		return changed;
	if (w.restarted)
		return hint_diagnosis(p, last_event(p, EVENT_KILL, SERVER, LANE_NONE, w.last), w.last, ON_DISK);
	if (w.arrived > 1 && w.last_ns - w.first_ns > 3 * NS_PER_S)
		return EXPIRED;
	return w.arrived < 2 ? KEY : hint_unrecognized(p, read);
}

/* Where n1 first received this add; 0: not before `until`. */
static uint64_t first_arrival(struct play *p, const struct op *add, uint64_t until)
{
	const struct event *e = !add->value || !add->call_seq ? NULL :
		next_carrying(p, EVENT_RECV, add->value, add->call_seq, until, lane_bit(add->node), lane_bit(SERVER));
	return e ? e->seq : 0;
}

/* A later add of the same front end that reached n1 before this one; or NULL. */
static const struct op *overtaken_by(struct play *p, const struct op *add, uint64_t until)
{
	uint64_t arrival = first_arrival(p, add, until);
	FOR_OPS(later, p, "add")
		if (later->node == add->node && later->call_seq > add->call_seq && later->value != add->value &&
			first_arrival(p, later, arrival))
			return later;
	return NULL;
}

static const char *hint_overtaken(struct play *p, const struct op *read, const struct op *add, const char *preface)
{
	const struct op *later = overtaken_by(p, add, read->return_seq);
	if (!later)
		return NULL;
	return hint_diagnosis(p, first_arrival(p, later, read->return_seq), first_arrival(p, add, read->return_seq),
		play_text(p, "%sthe add of %lld reached n1 after %s's later add of %lld. Does n1 keep only the newest key per "
		"front end, and mistake an older one for a duplicate? Or do both have the same key?", preface,
		(long long)add->value, play_node_name(p, add->node), (long long)later->value));
}

/* The adds that reached n1 out of order sum to what the read lacks, within a tenth. NULL: they do not. */
static const char *hint_reordered(struct play *p, const struct op *read)
{
	const struct op *example = NULL;
	int64_t acknowledged = 0, late = 0;
	FOR_OPS(add, p, "add") {
		if (add->value <= 0 || add->status != OP_OK || add->return_seq > read->call_seq)
			continue;
		acknowledged += add->value;
		if (overtaken_by(p, add, read->return_seq)) {
			late += add->value;
			example = example ? example : add;
		}
	}
	int64_t missing = read->result < 0 ? 0 : acknowledged - read->result;
	if (!example || late < missing - missing / 10 || late > missing + missing / 10)
		return NULL;
	return hint_overtaken(p, read, example, play_text(p, "the adds that reached n1 out of order sum to %lld, %s the "
		"missing amount. For example, ", (long long)late, late == missing ? "exactly" : "about"));
}

/* The retry that first brought the add to n1, if it lacks a string of the first attempt, such as its key; or 0. */
static uint64_t rekeyed_retry(struct play *p, const struct op *add, uint64_t until)
{
	struct way pair = { .arrived = 2, .last = first_arrival(p, add, until) };
	const struct event *first =
		next_carrying(p, EVENT_SEND, add->value, add->call_seq, pair.last, lane_bit(add->node), lane_bit(SERVER));
	pair.evidence[0] = first ? first->seq : 0;
	return first && changed_string(p, &pair).s ? trace_at(play_trace(p), pair.last)->cause : 0;
}

/* Where n1 received another add with all the strings of this one, before a restart or a rekeyed retry; or 0. */
static uint64_t earlier_use_of_key(struct play *p, const struct op *add, uint64_t until)
{
	uint64_t arrival = first_arrival(p, add, until), found = 0;
	FOR_OPS(old, p, "add") {
		if (old->node != add->node || old == add)
			continue;
		struct way pair = { .arrived = 2, .evidence = { first_arrival(p, old, arrival) }, .last = arrival };
		if (!pair.evidence[0] || changed_string(p, &pair).s)
			continue;
		if (found || !(restarted(p, add->node, old->call_seq, add->call_seq) || rekeyed_retry(p, add, until)))
			return 0; /* strings that several adds share need not be a key */
		found = pair.evidence[0];
	}
	return found;
}

static const char *hint_lost(struct play *p, const struct op *read, const struct op *add)
{
	struct way w = way_of(p, add, read->return_seq);
	const char *front = play_node_name(p, add->node);
	uint64_t torn = weather_torn(p, SERVER, add->call_seq, read->return_seq);
	if (torn)
		return hint_diagnosis(p, torn, 0, BETWEEN);
	if (add->node != SERVER && w.sent == 0)
		return play_text(p, "%s never sent n1 a message containing %lld. Check that front ends forward every add", front,
			(long long)add->value);
	if (add->node != SERVER && w.before_answer == 0)
		return hint_diagnosis(p, add->return_seq, w.evidence[0],
			"add_ok came before n1 had received this delta. Does the front end wait for n1's acknowledgement?");
	uint64_t reused = has_unique_delta(p, add) ? earlier_use_of_key(p, add, read->return_seq) : 0;
	if (reused)
		return hint_diagnosis(p, reused, w.evidence[0], !rekeyed_retry(p, add, read->return_seq) ? LIFE :
			"the retry of this add has the key of another add. Does every copy of a request keep its first key?");
	if (w.restarted || restarted(p, SERVER, add->return_seq, read->return_seq))
		return ON_DISK;
	if (had_a_life(p, add->node, add->call_seq))
		return LIFE;
	const char *overtaken = has_unique_delta(p, add) ? hint_overtaken(p, read, add, "") : NULL;
	return overtaken ? overtaken : "does n1 mistake this add for a duplicate, and can two different adds have the same "
		"key?";
}

/* An add that a front said yes to before the read, though nothing of it had come to n1. */
static const struct op *never_handed_on(struct play *p, const struct op *read)
{
	FOR_OPS(add, p, NULL)
		if (add->value && add->node != SERVER && add->status == OP_OK && add->return_seq < read->call_seq &&
			way_of(p, add, add->return_seq).arrived == 0)
			return add;
	return NULL;
}

static const char *hint_several(struct play *p, enum counter_wrong wrong, const struct op *read)
{
	const struct op *lost = never_handed_on(p, read);
	if (lost)
		return hint_diagnosis(p, lost->call_seq, lost->return_seq,
			play_text(p, "%s acknowledged the add of %lld at %s, before any message containing that number had reached "
			"n1. Does it wait for n1's acknowledgement?", play_node_name(p, lost->node),
			(long long)lost->value, say_time(p, lost->return_ns)));
	const char *reordered = wrong == COUNTER_LOST ? hint_reordered(p, read) : NULL;
	if (reordered)
		return reordered;
	const struct op *retried = wrong == COUNTER_TWICE ? changed_retry(p, read) : NULL;
	if (retried)
		return hint_changed(p, read, retried);
	bool front_crashed = front_crash_may_explain(p, read, nullptr);
	if (server_crash_may_explain(p, read))
		return front_crashed ? "the sum does not show which add went wrong, and both n1 and a front end have crashed. "
			"Find the first wrong step of the counter in `dlab replay`, and check the key of that request" : ON_DISK;
	if (wrong == COUNTER_LOST && front_crashed)
		return LIFE;
	if (wrong == COUNTER_TWICE && keys_expire(p) && workload_end(p, read))
		return EXPIRED;
	if (wrong == COUNTER_TWICE)
		return hint_unrecognized(p, read);
	if (read->result == 0)
		return "the read shows none of the adds. What did n1 do with them? Is n1's test for a duplicate inverted, so "
			"that it skips new keys? Or did the front end accept a reply that belongs to another request?";
	return "trace one missing add. What did n1 do with it, and which reply did its "
		"front end get? Did its front end accept a reply that belongs to another request? Can two different adds have "
		"the same key?";
}

static bool follows_large_add(struct play *p, const struct op *read)
{
	const struct history *h = play_history(p);
	for (size_t i = 0; i < history_count(h); i++)
		if (history_at(h, i)->value >= TWO_TO_THE_32 && history_at(h, i)->call_seq < read->call_seq)
			return true;
	return false;
}

static const char *hint(struct play *p, enum counter_wrong wrong, const struct op *read, const struct op *other)
{
	if (follows_large_add(p, read))
		return "the reads were right until an add of more than 32 bits. Are the delta and the counter 64-bit integers "
			"everywhere, also in messages and on disk?";
	const char *interrupted = hint_for_interrupted_save(p, SERVER, workload_end(p, read), read->call_seq);
	if (interrupted)
		return interrupted;
	if (wrong == COUNTER_REFUSED)
		return "error 11, like most codes, guarantees that the request had no effect. After a timeout, can a front end be "
			"sure of that?";
	if (!may_have_consulted(p, read, SERVER) && (other || !never_handed_on(p, read)))
		return hint_unasked(p, read);
	if (wrong == COUNTER_TWICE && may_be_age(p, read))
		return AGE;
	if (wrong == COUNTER_BACK && restarted(p, SERVER, other->return_seq, read->return_seq))
		return "n1 restarted between the two reads. Does it expose an add before saving it to disk?";
	if (wrong == COUNTER_BACK && read->node == SERVER && other->node != SERVER)
		return "the front end returned more than n1 had. Does it count an add that n1 has not applied yet?";
	if (wrong == COUNTER_BACK)
		return ASK;
	if (!other)
		return hint_several(p, wrong, read);
	return wrong == COUNTER_TWICE ? hint_twice(p, read, other) : hint_lost(p, read, other);
}

/* The first and the last copy of an add that reached n1 came over a second apart, with the same strings, such
 * as its key. */
static bool was_retried_late(struct play *p, const struct op *add, uint64_t until)
{
	struct way w = way_of(p, add, until);
	return w.last_ns - w.first_ns > NS_PER_S && !changed_string(p, &w).s;
}

static bool may_have_expired(struct play *p, const struct op *read, const struct op *twice)
{
	FOR_OPS(add, p, "add")
		if ((!twice || add == twice) && add->value && was_retried_late(p, add, read->return_seq))
			return true;
	return false;
}

/* Rules 8, 9 and 15 extend the first three to crashes and to expiry. */
static int broken_rule(struct play *p, enum counter_wrong wrong, const struct op *read, const struct op *other)
{
	if (wrong == COUNTER_REFUSED || !may_have_consulted(p, read, SERVER) || (!other && never_handed_on(p, read)))
		return 0;
	if (wrong == COUNTER_TWICE && may_be_age(p, read))
		return RULE_SAFE_EXPIRY;
	bool front_crashed = front_crash_may_explain(p, read, other);
	if (server_crash_may_explain(p, read))
		return front_crashed ? 0 : RULE_DURABILITY; /* after both crashes, only the general rule is surely broken */
	if (front_crashed)
		return RULE_FRONT_END_RECOVERY;
	return wrong == COUNTER_TWICE && may_have_expired(p, read, other) ? RULE_SAFE_EXPIRY : 0;
}

/* What a front end did wrong with this add; no event if the trace shows nothing. */
static struct finding_claim front_end_mistake(struct play *p, enum counter_wrong wrong, const struct op *read,
	const struct op *add)
{
	const struct trace *t = play_trace(p);
	struct way w = way_of(p, add, read->return_seq);
	struct slice changed = wrong == COUNTER_TWICE && has_unique_delta(p, add) ? changed_string(p, &w) : SLICE_NONE;
	if (changed.s)
		return (struct finding_claim)CLAIM_WRONG(trace_message(t, trace_at(t, w.last)->msg)->seq,
			play_text(p, "retried with a new %s", play_quote(p, changed)));
	uint64_t retry = wrong == COUNTER_LOST && has_unique_delta(p, add) ? rekeyed_retry(p, add, read->return_seq) : 0;
	if (retry && earlier_use_of_key(p, add, read->return_seq))
		return (struct finding_claim)CLAIM_WRONG(retry, "retried with another add's key");
	if (wrong == COUNTER_REFUSED)
		return (struct finding_claim)CLAIM_WRONG(add->return_seq, "sent a definite error");
	bool is_early = wrong == COUNTER_LOST && add->node != SERVER && w.before_answer == 0;
	return (struct finding_claim)CLAIM_WRONG(is_early ? add->return_seq : 0, "acknowledged too early");
}

/* A front end that only passes on n1's value is not to blame for it. Nor is n1, if a front end misled it. */
static struct finding_claim culprit(struct play *p, enum counter_wrong wrong, const struct op *read,
	const struct op *add)
{
	struct finding_claim claim = { 0 };
	if (!may_have_consulted(p, read, SERVER))
		return claim;
	const struct op *example = add ? add : wrong == COUNTER_TWICE ? changed_retry(p, read) :
		wrong == COUNTER_LOST ? never_handed_on(p, read) : NULL;
	if (example)
		claim = front_end_mistake(p, wrong, read, example);
	if (claim.seq || read->node == SERVER || wrong == COUNTER_REFUSED)
		return claim;
	const struct event *sum = next_carrying(p, EVENT_SEND, read->result, read->call_seq, read->return_seq,
		lane_bit(SERVER), lane_bit(read->node));
	const char *says = !add ? "sent this wrong sum" : wrong == COUNTER_TWICE ? "counted it twice" : "left it out";
	return (struct finding_claim)CLAIM_WRONG(sum ? sum->seq : 0, says);
}

static const struct counter counter = { .add = "add", .read = "read", .key = "value", .story = story, .hint = hint,
	.predates = predates, .lesson_rule = broken_rule, .culprit = culprit };

/* An add without a whole number is refused. */
static void need_refusals(struct play *p)
{
	static const char *const deltas[] = { "", ",\"delta\":\"5\"", ",\"delta\":null", ",\"delta\":1.5", ",\"delta\":[5]",
		",\"delta\":true" };
	for (size_t i = 0; i < ARRAY_LEN(deltas) * (size_t)play_nodes(p); i++) {
		const struct op *op = play_ask(p, (int)i % play_nodes(p), "{\"type\":\"add\"%s}", deltas[i / (size_t)play_nodes(p)]);
		if (op->status != OP_FAILED || op->code != ERROR_MALFORMED)
			FAIL_OPS(p, OPS(op), .rule = "input validation: an add without an integer delta is rejected",
				.expected = play_text(p, "error 12 (malformed-request) in reply to %s", play_quote(p, op->request)),
				.kind = FINDING_OTHER, .seen = say_answer(p, op),
				.hint = "validate delta first. Error 12 tells the client that the request had no effect",
				.lesson_rule = RULE_MALFORMED);
	}
}

/* --- after the workload --- */

static void read_everywhere(struct play *p)
{
	for (int i = 0; i < play_nodes(p); i++)
		need_served(p, i, "{\"type\":\"read\"}", ANSWER_MS);
}

static void add_at(struct play *p, int node, int64_t delta)
{
	const char *body = play_text(p, "{\"type\":\"add\",\"delta\":%lld}", (long long)delta);
	struct op *op = need_served(p, node, body, ANSWER_MS);
	op->value = delta;
}

/* Whatever the faults did to a node's keys, its next add must count. */
static void add_everywhere(struct play *p)
{
	for (int i = 0; i < play_nodes(p); i++)
		add_at(p, i, DELTA_LEAST + DELTAS + i);
	read_everywhere(p);
}

/* Deltas are never negative, because reads must be monotonic. */
static void add_extremes(struct play *p)
{
	for (int i = 0; i < play_nodes(p); i++) {
		add_at(p, i, 0);
		add_at(p, i, TWO_TO_THE_32 + i);
	}
	read_everywhere(p);
	need_counter(p, &counter);
}

static void need_right_counter(struct play *p)
{
	read_everywhere(p);
	need_counter(p, &counter);
}

static void play_overtaking(struct play *p)
{
	enum { FRONT = 1 };
	overtake_one_add(p, SERVER, FRONT);
	need_right_counter(p);
	overtake_one_add(p, FRONT, SERVER);
	need_right_counter(p);
}

/* If n2 returns an add that n1 does not have yet, the next read goes back. */
static void play_unapplied_add(struct play *p)
{
	enum { FRONT = 1, LOSS_MS = 15 };
	play_cut_one_way(p, lane_bit(FRONT), lane_bit(SERVER));
	struct op *add = play_send_body(p, -1, FRONT, slice_of("{\"type\":\"add\",\"delta\":998}"), ANSWER_MS);
	add->value = 998;
	play_for(p, LOSS_MS);
	play_heal(p);
	need_served(p, FRONT, "{\"type\":\"read\"}", ANSWER_MS);
	need_served(p, SERVER, "{\"type\":\"read\"}", ANSWER_MS);
	play_wait(p, add);
	need_answer(p, add);
	need_right_counter(p);
}

static bool has_lost_a_message(struct play *p, void *add)
{
	return suspect_any_loss(p, ((const struct op *)add)->call_seq, UINT64_MAX);
}

/* The smallest run in which a retry is applied twice. The phase's number delays the retry by so many ms. */
static void play_one_retry(struct play *p)
{
	enum { FRONT = 1, LOSS_MS = 200 };
	int64_t delay_ms = play_phase_number(p);
	play_cut_one_way(p, lane_bit(SERVER), lane_bit(FRONT));
	struct op *add = play_send_body(p, -1, FRONT, slice_of("{\"type\":\"add\",\"delta\":997}"), ANSWER_MS);
	add->value = 997;
	play_until(p, has_lost_a_message, add, LOSS_MS);
	if (delay_ms) {
		play_cut_one_way(p, lane_bit(FRONT), lane_bit(SERVER));
		play_for(p, delay_ms);
		add_at(p, SERVER, 1); /* a node may expire keys only when it gets an add */
	}
	play_heal(p);
	play_wait(p, add);
	need_answer(p, add);
	need_served(p, SERVER, "{\"type\":\"read\"}", ANSWER_MS);
	need_counter(p, &counter);
}

static void play_incarnations(struct play *p)
{
	add_in_many_incarnations(p);
	need_right_counter(p);
}

#define EVERY_STEP "kill n1 for 300ms at every step of add"

/* A crash at every step then also hits n1 between two saves of the same file. */
static void watch_server_saves(struct play *p)
{
	const char *faults = play_test(p)->day.weather;
	if (faults && strstr(faults, EVERY_STEP) && play_supports(p, EXACT_TIME, "a crash between two saves"))
		play_watch_saves(p, lane_bit(SERVER));
}

/* The second restart finds only what the first has left on disk. */
static void restart_twice(struct play *p)
{
	scene_restart(p, lane_bit(SERVER));
	scene_restart(p, lane_bit(SERVER));
	need_right_counter(p);
}

static void play_pending_restart(struct play *p)
{
	restart_with_many_pending(p);
	need_right_counter(p);
}

static const struct op *begin_add(struct play *p, int node, int64_t round)
{
	enum { FIRST_DELTA = 40000, TIMEOUT_MS = 300 };
	int64_t delta = FIRST_DELTA + round;
	const char *body = play_text(p, "{\"type\":\"add\",\"delta\":%lld}", (long long)delta);
	struct op *add = play_send_body(p, -1, node, slice_of(body), TIMEOUT_MS);
	add->value = delta;
	return add;
}

static const struct op *begin_forwarded_add(struct play *p, int64_t round)
{
	return begin_add(p, SERVER + 1, round);
}

static const struct op *begin_direct_add(struct play *p, int64_t round)
{
	return begin_add(p, SERVER, round);
}

static void verify_after_retries(struct play *p, int64_t round)
{
	enum { RETRIES_MS = 5000 };
	(void)round;
	play_for(p, RETRIES_MS);
	need_right_counter(p);
}

static void add_after_recovery(struct play *p, int64_t round)
{
	enum { FIRST_DELTA = 45000 };
	add_at(p, SERVER, FIRST_DELTA + round);
}

static void play_interrupted_saves(struct play *p)
{
	struct crash_sweep sweep = { .node = SERVER, .begin = begin_forwarded_add, .verify = verify_after_retries,
		.write = add_after_recovery };
	int rounds = sweep_crashes(p, &sweep);
	sweep.begin = begin_direct_add;
	crash_after_truncation(p, &sweep, rounds);
}

static void restart_after_extremes(struct play *p)
{
	add_extremes(p);
	scene_restart(p, lane_bit(SERVER));
	need_right_counter(p);
}

static void judge(struct play *p)
{
	const struct test *test = play_test(p);
	if (test->day.garbage) {
		need_refusals(p);
		read_everywhere(p);
	}
	if (test->storms && day_is_whole(p))
		add_everywhere(p);
	play_measure(p, "reads checked", (double)need_counter(p, &counter), "", NULL);
}

/* --- why a request has no answer --- */

static const char *unanswered(struct play *p, const struct op *op)
{
	static const char again[] = "check what the front end does after a timeout. How often does it retry, and for how "
		"long?";
	if (op->status == OP_FAILED && op->code == ERROR_MALFORMED)
		return "this request is valid, so check your input validation. A delta can be 0, or need more than 32 bits";
	if (op->node == SERVER)
		return "n1 holds the counter and can reply without contacting another node. What is it waiting for?";
	if (op->value == 0)
		return again;
	struct way w = way_of(p, op, trace_count(play_trace(p)));
	const char *front = play_node_name(p, op->node);
	if (w.sent == 0)
		return play_text(p, "%s never sent n1 a message containing %lld. Check that front ends forward every add", front,
			(long long)op->value);
	if (w.arrived > 1 && w.answered == 0 && had_a_life(p, op->node, op->call_seq))
		return play_text(p, "n1 received the request %d times and did not directly reply, not even to the first. %s had "
			"restarted before it. Does n1 judge it by what it remembers of the earlier incarnation, such as old keys or a "
			"low-water mark?", w.arrived, front);
	if (w.arrived > 1 && w.answered < w.arrived)
		return "does n1 reply to duplicates?";
	return w.sent > 1 ? again :
		play_text(p, "%s sent the request to n1 only once: %s", front, again);
}

/* --- asking --- */

static void ask(struct play *p, struct op *op, struct rng *rng, struct buf *body, unsigned reads)
{
	if (rng_below(rng, 100) < reads) {
		buf_str(body, "{\"type\":\"read\"}");
		return;
	}
	/* On a calm day each client adds the same number again and again: they are different adds all the same. */
	uint64_t n = play_test(p)->day.weather || play_test(p)->day.per_request > 0 ?
		history_count(play_history(p)) * DELTA_STEP + play_seed(p) % DELTAS : (uint64_t)op->client * DELTA_STEP;
	op->value = DELTA_LEAST + (int64_t)(n % DELTAS);
	buf_printf(body, "{\"type\":\"add\",\"delta\":%lld}", (long long)op->value);
}

/* n1 itself too: what it shows is what it must keep. */
static void next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	ask(p, op, rng, body, 35);
}

/* Nobody asks n1: what its clients know came through the fronts. */
static void next_add(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	op->node = 1 + (op->client - 1) % (play_nodes(p) - 1);
	ask(p, op, rng, body, 0);
}

/* --- when n1 is away: retries back off, and not all at once --- */

static bool is_between_nodes(const struct play *p, const struct event *e)
{
	return e->kind == EVENT_SEND && e->src < play_nodes(p) && e->dst < play_nodes(p);
}

static void judge_retries(struct play *p)
{
	judge(p);
	if (!play_test(p)->day.weather) /* n1 was there all the time */
		return;
	int64_t window[WAVES] = { 0 }, all = 0, busy = 0, sent = 0;
	const struct trace *t = play_trace(p);
	int64_t cut_ns = history_at(play_history(p), 0)->call_ns, from_ns = cut_ns + WAVE_FROM_MS * NS_PER_MS;
	for (uint64_t seq = 1; seq <= trace_count(t) && trace_at(t, seq)->t_ns < cut_ns + OUTAGE_MS * NS_PER_MS; seq++) {
		const struct event *e = trace_at(t, seq);
		int64_t i = (e->t_ns - from_ns) / (WAVE_MS * NS_PER_MS);
		sent += is_between_nodes(p, e);
		if (is_between_nodes(p, e) && e->t_ns >= from_ns && i < WAVES) {
			window[i]++;
			all++;
		}
	}
	need_within_limit(p, first_message_beyond(p, (struct counted_messages){ 0 }, OUTAGE_ADDS * OUTAGE_PER_ADD),
		"messages per add during the outage", (double)sent / OUTAGE_ADDS, OUTAGE_PER_ADD, "",
		"check your backoff. Does the delay grow with each retry?");
	measure_quantile(window, WAVES, 0.5); /* sorts */
	for (int i = WAVES - WAVES_BUSY; i < WAVES; i++)
		busy += window[i];
	double percent = all ? 100 * (double)busy / (double)all : 0;
	need_at_most(p, "retries in the 8 busiest 50 ms intervals", percent,
		play_timed_limit(p, percent, all >= OUTAGE_ADDS ? 50 : 0, "the check for jitter"), "%",
		"these requests all timed out together, so equal delays make them retry together. Do your delays have jitter?");
}

/* --- old keys are forgotten --- */

static int64_t reported_keys(struct play *p, uint64_t seq)
{
	return json_get_int(play_json(p, trace_at(play_trace(p), seq)->text), "table", -1);
}

/* n1's last report that has the table's size; 0: none. Other reports may follow it. */
static uint64_t last_table_report(struct play *p)
{
	uint64_t last = 0;
	FOR_EVENTS(e, p, 0, EVENT_STATE, NULL)
		if (e->src == SERVER && field_value(e->text, "table").s)
			last = e->seq;
	return last;
}

static bool was_added(struct play *p)
{
	const struct history *h = play_history(p);
	for (size_t i = 0; i < history_count(h); i++)
		if (history_at(h, i)->value && history_at(h, i)->status == OP_OK)
			return true;
	return false;
}

/* An empty table cannot have stayed empty through n1's adds. Another may have kept its size. */
static void need_fresh_report(struct play *p, uint64_t report)
{
	uint64_t start = last_event(p, EVENT_START, SERVER, SERVER, trace_count(play_trace(p)) + 1);
	const struct op *first = NULL;
	size_t adds = 0;
	FOR_OPS(add, p, "add") {
		if (add->status != OP_OK || add->call_seq < start)
			continue;
		first = first ? first : add;
		adds++;
	}
	if (adds > KEYS_LEFT && report < first->call_seq && reported_keys(p, report) == 0)
		FAIL(p, .rule = "state reporting: n1 reports the size of its deduplication table", .kind = FINDING_OTHER,
			.expected = "a report after each change of the table",
			.seen = play_text(p, "n1 last reported at %s, and %zu adds were acknowledged after that",
				say_time(p, trace_at(play_trace(p), report)->t_ns), adds),
			.hint = "does n1 report its table wherever it adds or deletes a key?",
			.nodes = lane_bit(SERVER), .evidence = { report },
			.lesson_rule = RULE_BOUNDED_TABLE, .subject = SUBJECT("field", "table", 0),
			.claims = { CLAIM_WRONG(report, "never reported it again") });
}

/* JSON without its choice of escapes and spaces. Empty if it is no JSON. */
static struct slice normalized(struct play *p, struct slice text)
{
	struct buf printed = BUF_EMPTY;
	const json_t *document = play_json(p, text);
	if (document)
		json_print(&printed, document);
	struct slice copy = slice_of(play_text(p, "%s", buf_cstr(&printed)));
	buf_done(&printed);
	return copy;
}

/* A string of the text that the add's message had and the previous add's had not, such as its key; or none. */
static struct slice find_key(struct slice text, struct slice message, struct slice previous)
{
	struct slice key, value;
	for (size_t pos = 0; message.n && previous.n && json_member_next(message, &pos, &key, &value);)
		if (value.s[0] == '"' && !text_holds_value(previous, value) && memmem(text.s, text.n, value.s, value.n))
			return value;
	return SLICE_NONE;
}

/* 0 unless the file is one JSON value with the last add's key. Then n1 has just written all of it, whereas a log or a
 * database can still contain deleted keys. */
static int64_t keys_in_file(struct play *p, struct slice file)
{
	const struct trace *t = play_trace(p);
	struct slice text = normalized(p, file), previous[NODES_MAX] = { { 0 } };
	struct slice last = SLICE_NONE;
	json_t *keys = json_object(); /* a set, because a front end may reuse a few names */
	FOR_OPS(add, p, "add") {
		uint64_t arrival = first_arrival(p, add, trace_count(t));
		if (!arrival)
			continue;
		struct slice message = normalized(p, trace_body(t, trace_at(t, arrival)));
		last = find_key(text, message, previous[add->node]);
		if (last.n)
			json_object_set_new_nocheck(keys, play_text(p, "%.*s", (int)last.n, last.s), json_true());
		previous[add->node] = message;
	}
	int64_t count = last.n ? (int64_t)json_object_size(keys) : 0;
	json_decref(keys);
	return count;
}

/* The margins allow for a node that saves before it expires keys, or counts them in another way. */
static void need_true_report(struct play *p, const char *file, struct slice text)
{
	enum { FEW_KEYS = 10 };
	uint64_t report = last_table_report(p);
	long long reported = report ? reported_keys(p, report) : -1, stored = keys_in_file(p, text);
	if (stored > (reported == 0 ? FEW_KEYS : 2 * KEYS_LEFT))
		FAIL(p, .rule = "state reporting: n1 reports the size of its deduplication table", .kind = FINDING_OTHER,
			.expected = "\"table\" is the number of keys that n1 stores",
			.seen = play_text(p, "n1 reported %lld keys, but has just saved the keys of %lld adds in the file %s",
				reported, stored, play_quote(p, slice_of(file))),
			.hint = "does the report count the same table that n1 saves?",
			.nodes = lane_bit(SERVER), .evidence = { report },
			.lesson_rule = RULE_BOUNDED_TABLE, .subject = SUBJECT("field", "table", 0),
			.claims = { CLAIM_WRONG(report, play_text(p, "reported %lld of %lld keys", reported, stored)) });
}

static void judge_table(struct play *p)
{
	judge(p);
	if (!was_added(p))
		return; /* nothing has changed the table */
	uint64_t seq = last_table_report(p);
	int64_t keys = seq ? reported_keys(p, seq) : -1;
	if (keys < 0)
		FAIL(p, .rule = "state reporting: n1 reports the size of its deduplication table", .kind = FINDING_OTHER,
			.expected = "after each change, n1 sends {\"type\":\"state\",\"table\":N} to \"dlab\", where N is the number of "
				"stored keys",
			.seen = "n1 did not report its table size", .hint = "send the report with the SDK's state function",
			.nodes = lane_bit(SERVER),
			.lesson_rule = RULE_BOUNDED_TABLE, .subject = SUBJECT("field", "table", 0),
			.claims = { CLAIM_NEVER(SERVER, "did not report it") });
	need_fresh_report(p, seq);
	need_within_limit(p, seq, "idempotency keys stored at the end", (double)keys, KEYS_LEFT, "keys",
		"n1 can delete a key once no duplicate can arrive. A front end retries for 18 s, and a message is in flight for at "
		"most 3 s");
}

/* Cuts a front end off until well past its deadline. Any reply passes, even a late one: a design that expires keys
 * without a clock may keep retrying, with backoff. */
static void need_giving_up(struct play *p)
{
	enum { FRONT = 1, CUT_MS = 32000, WAIT_MS = 5 * CUT_MS, RECOVERY_MS = 5000 };
	play_cut_one_way(p, lane_bit(FRONT), lane_bit(SERVER));
	struct op *add = play_send_body(p, -1, FRONT, slice_of("{\"type\":\"add\",\"delta\":999}"), WAIT_MS);
	add->value = 999;
	play_for(p, CUT_MS);
	play_heal(p);
	play_wait(p, add);
	if (!add->answer.n)
		FAIL_OPS(p, OPS(add), .rule = "progress: a front end that gives up tells its client", .kind = FINDING_LIVENESS,
			.expected = "error 0 (timeout) once the deadline of 18 s has passed", .seen = say_answer(p, add),
			.hint = "what does the front end send to its client when it stops retrying?",
			.lesson_rule = RULE_NO_SILENT_FAILURE);
	play_for(p, RECOVERY_MS); /* a front end may refuse requests until it notices that n1 is back */
	add_everywhere(p);
	need_counter(p, &counter);
}

static void play_late_retries(struct play *p)
{
	delay_last_retries(p);
	need_right_counter(p);
}

static void play_slow_adds(struct play *p)
{
	add_slowly(p); /* an abandoned add must not keep later keys from expiring */
	read_everywhere(p);
	judge_table(p);
	if (play_supports(p, NEEDS_DATA_FOLDERS, "the comparison of the reported table with the saved one"))
		play_read_files(p, SERVER, need_true_report);
}

/* --- typed requests --- */

static void take_request(struct play *p, struct op *op)
{
	op->value = op_is(op, "add") ? field_int_or(op->request, "delta", -1) : 0;
	if (op->value < 0 || op->value > INT64_C(1) << 48)
		live_exclude(p, op, "an add has a negative or huge delta, which the lesson rules out");
}

static void judge_live(struct play *p)
{
	need_counter(p, &counter);
}

/* Rule 17. A key may expire once no copy of its add can arrive any more. */
static const char *why_keys_may_expire(struct play *p)
{
	enum { LIMIT_MS = 3000 };
	FOR_EVENTS_TO_VIOLATION(e, p, 0, EVENT_RECV) {
		const struct event *sent = trace_message(play_trace(p), e->msg);
		if (sent && is_between_nodes(p, sent) && e->t_ns - sent->t_ns > LIMIT_MS * NS_PER_MS)
			return "the lesson assumes that a message is in flight for at most 3 s";
	}
	const char *early = live_early_timer(p, lane_bit(0)); /* at a front end, it only causes a retry */
	return early ? early : live_late_timer(p, LIMIT_MS);
}

static const struct call calls[] = {
	{ "add {delta:int}", "add_ok {}", "adds delta to the counter on n1, exactly once", "12: delta is not an integer",
		CALL_WRITES, .to = "n2-" },
	{ "read {}", "read_ok {value:int}", "returns the current value of the counter on n1", NULL, CALL_READS,
		.to = "n2-" },
	{ 0 },
};

#define PART(name, says, asks, rules) { .id = name, .title = says, .next = asks, .judge = rules, \
	.begin = watch_server_saves, .last = "{\"type\":\"read\"}", .each = need_accepted, .unanswered = unanswered }
static const struct part count = PART("count", "retries and deduplication", next, judge),
	lives = PART("lives", "crash recovery", next, judge),
	retries = PART("retries", "backoff and jitter", next_add, judge_retries),
	forget = PART("forget", "expiring old keys", next_add, judge_table);

#define SLOW .network = { .mean_ns = 10 * NS_PER_MS, .dist = DIST_EXPONENTIAL }
#define DAY(...) .limit_ms = 600000, .day = { .node = ANY_NODE, .answer_ms = ANSWER_MS, __VA_ARGS__ }
/* n1 hears the fronts, and they do not hear n1. */
#define LOSE_ANSWERS "cut n1 > nodes for 1s"
#define LOSE_SOME "cut n1 > nodes for 400ms"
/* So late that a key without its time seems old; so early that who takes it for new has dropped it in the end. */
#define LATE_CRASH "28s cut n1 > nodes for 6s; 31s kill n1 for 100ms"

#define STORM_ROW .nodes = 3, .part = &lives, \
	.day = { .clients = 8, .node = ANY_NODE, .rate = 100, .ms = 1500, .weather = "storm for 1500ms" }
/* A message is in flight for at most 3 s, so only crashes and partitions may last longer. */
static const struct test variants[] = {
	{ .id = "long-outage", .title = "a crash or partition lasts up to a minute",
		STORM_ROW, .swarm = { .max_nodes = 5, .without = SWARM_DELAY | SWARM_PAUSE } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "calm", .title = "three nodes share one counter", .points = 10, .nodes = 3, .part = &count,
		DAY(.clients = 6, .rate = 30, .count = 100, .answered = 100),
		.phases = PHASES(
			{ "repeats", "each client adds the same number repeatedly", .play = day_play },
			{ "extremes", "each node gets an add of 0 and a very large one", .play = add_extremes }) },
	{ .id = "garbage", .title = "survives malformed messages", .points = 5, .nodes = 3, .part = &count,
		DAY(.garbage = true, .answered = 100) },
	{ .id = "loss", .title = "messages are lost, duplicated and reordered", .points = 10, .nodes = 4, .part = &count,
		.needs = NEEDS_BITE, SLOW, DAY(.clients = 10, .rate = 20, .count = 160, .answered = 90,
		.weather = "loss * > * 30%; duplicate * > * 20%; reorder * > * 20%"),
		.phases = PHASES(
			{ "one-add", "the reply to a single add is lost", .play = play_one_retry },
			{ "lossy", "ten clients use a network that loses 30% of messages", .play = day_play }) },
	{ .id = "duplicates", .title = "half of all messages are duplicated", .points = 10, .nodes = 4, .part = &count,
		.needs = NEEDS_BITE, SLOW, DAY(.clients = 8, .rate = 30, .count = 150, .answered = 100,
		.weather = "duplicate * > * 50%; reorder * > * 30%") },
	{ .id = "lost-answers", .title = "replies from n1 are lost", .points = 10, .nodes = 3, .part = &count,
		.needs = NEEDS_BITE, DAY(.clients = 12, .rate = 6, .ms = 9000, .answered = 100,
		.weather = "500ms cut n1 > nodes for 8s"),
		.phases = PHASES(
			{ "one-add", "one add is retried 7 s late",
				.play = play_one_retry, .n = 7000 },
			{ "silence", "all messages from n1 are lost for 8 s", .play = day_play },
			{ "overtaken", "270 adds overtake the retry of one add, twice",
				.play = play_overtaking, .needs = EXACT_TIME },
			{ "unapplied", "n2 and n1 are read while an add waits for its retry",
				.play = play_unapplied_add }) },
	{ .id = "away", .title = "a partition lasts 32 s", .points = 5, .nodes = 3,
		.part = &count, .needs = NEEDS_BITE, DAY(.clients = 18, .rate = 4, .ms = 33000,
		.weather = "cut n1 | n2 for 32s; cut n1 > n3 for 32s") },
	{ .id = "ends", .title = "half of all messages are lost", .points = 5, .kind = TEST_LIVENESS, .nodes = 4,
		.part = &count, .needs = NEEDS_BITE, DAY(.clients = 6, .rate = 10, .count = 60, .answered = 70,
		.weather = "loss * > * 50%") },
	{ .id = "fronts", .title = "a front end crashes and restarts", .points = 10, .nodes = 3, .part = &lives,
		.needs = NEEDS_BITE, DAY(.clients = 20, .rate = 20, .ms = 5000, .answered = 100,
		.weather = "500ms " LOSE_SOME "; 800ms kill n? for 100ms; 2s " LOSE_SOME "; 2300ms kill n? for 100ms; "
		"3500ms " LOSE_SOME "; 3800ms kill n? for 100ms"),
		.phases = PHASES(
			{ "incarnations", "n2 has twelve incarnations, with twelve adds each",
				.play = play_incarnations },
			{ "pending", "front ends crash with requests pending", .play = day_play }) },
	{ .id = "crash", .title = "n1 crashes and restarts", .points = 10, .nodes = 3, .part = &lives,
		.needs = NEEDS_BITE, SLOW, DAY(.clients = 20, .rate = 30, .ms = 6500, .answered = 100,
		.weather = "duplicate * > * 20%; 700ms " LOSE_ANSWERS "; 1200ms kill n1 for 500ms; 2700ms " LOSE_ANSWERS "; "
		"3200ms kill n1 for 500ms; 4300ms kill n1 for 300ms; 5200ms kill n1 for 300ms; 6100ms kill n1 for 300ms"),
		.phases = PHASES(
			{ "under-load", "n1 crashes five times, twice after lost replies", .play = day_play },
			{ "twice", "n1 restarts twice in a row", .play = restart_twice },
			{ "pending", "n1 restarts with 70 replies outstanding",
				.play = play_pending_restart },
			{ "mid-save", "n1 crashes in the middle of a save", .play = play_interrupted_saves,
				.needs = NEEDS_WRITE_CRASH },
			{ "extremes", "n1 restarts after very large adds", .play = restart_after_extremes }) },
	{ .id = "crash-steps", .title = "n1 crashes at every step of an add", .points = 5, .nodes = 3, .part = &lives,
		DAY(.clients = 2, .rate = 20, .ms = 500000, .weather = EVERY_STEP) },
	{ .id = "outage", .title = "n1 is unreachable for 10 s", .points = 5, .kind = TEST_EFFICIENCY, .nodes = 4,
		.part = &retries,
		.needs = NEEDS_BITE, DAY(.clients = OUTAGE_ADDS, .count = OUTAGE_ADDS, .answered = 100,
		.weather = "cut n1 | rest for 10s") },
	{ .id = "cost", .title = "at most 3 messages per request", .points = 5, .kind = TEST_EFFICIENCY, .nodes = 3,
		.part = &retries, .network = { .mean_ns = 10 * NS_PER_MS },
		DAY(.clients = 4, .rate = 20, .count = 100, .answered = 100, .per_request = 3) },
	{ .id = "pruned", .title = "old idempotency keys expire", .points = 5, .kind = TEST_EFFICIENCY, .nodes = 3,
		.part = &forget, .needs = NEEDS_BITE,
		DAY(.clients = 10, .rate = 1.2, .ms = 75000, .answered = 90,
		.weather = "loss * > * 10%; duplicate * > * 20%; " LATE_CRASH),
		.phases = PHASES(
			{ "expiry", "about 90 adds arrive in 75 s, and n1 crashes midway", .play = day_play },
			{ "deadline", "n2 cannot reach n1 for 32 s, and must tell its client",
				.play = need_giving_up, .needs = EXACT_TIME },
			{ "late-retries", "the last retries are in flight for almost 3 s",
				.play = play_late_retries, .needs = EXACT_TIME },
			{ "still-small", "after 70 more adds, the table must still be small",
				.play = play_slow_adds, .needs = EXACT_TIME }) },
	{ STORMS, .points = 5, STORM_ROW, .swarm = { .max_nodes = 5, .longest_ms = 1000, .variants = variants } },
	{ 0 },
};

const struct lab lab_exactly_once = {
	.id = "exactly-once", .title = "retries and idempotency", .stage = 1, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS(
		{ .next = next, .day = { .node = OWN_NODE, .weather = "" /* for distinct deltas */ } })),
	.calls = calls,
	.picture = &counter_picture,
	.live = LIVE_CHECKS({ "exactly-once semantics, monotonic reads, definite errors", .restart_part = "lives",
		.request = take_request, .judge = judge_live, .assumes = ASSUMES_CLOCKS,
		.broken_assumption = why_keys_may_expire }),
	.rules = LESSON_RULES(
		RULE(RULE_EXACTLY_ONCE, "exactly-once semantics"),
		RULE(RULE_EXACTLY_ONCE, "no lost adds"),
		RULE(RULE_MONOTONIC_READS, "monotonic reads"),
		RULE(RULE_DEFINITE_ERRORS, "definite failure"),
		RULE(RULE_PROGRESS, "availability"),
		RULE(RULE_MALFORMED, "input validation"),
		RULE(RULE_NO_SHARED_STATE, "no shared state"),
		RULE(RULE_BACKOFF, "messages per add during the outage"),
		RULE(RULE_JITTER, "retries in the 8 busiest 50 ms intervals"),
		RULE(RULE_COST, "message budget"),
		RULE(RULE_BOUNDED_TABLE, "idempotency keys stored at the end")),
};
