/* paxos_rules.c - each message is first recorded as evidence, and then checked against the evidence so far. */
#include "paxos.h"

#include <stdlib.h>

#include "array.h"
#include "calls.h"
#include "canon.h"
#include "claims.h"
#include "field.h"
#include "kit.h"
#include "kv.h"
#include "phase.h"
#include "scene.h"
#include "query.h"
#include "sorted_search.h"
#include "suspects.h"
#include "wording.h"

static const struct wording
	malformed = { "Message format: Paxos messages have the required fields", SOURCE_GUIDE ", parts 1 and 2",
		"{x}", "{a} sent {y}: {z}", "the grader reads these messages. Compare the fields with the table in the guide",
		.kind = FINDING_OTHER, .lesson_rule = RULE_FORMAT, .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('a', "sent a malformed message") } },
	shared_ballot = { "Uniqueness: no two proposers use the same ballot", PAXOS_PAPER "2.5",
		"only one proposer uses ballot {0}", "{x} used it at {@a}, and {y} at {@b}",
		"does the ballot contain the node's number? Multiples of 100 are reserved for the grader",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_UNIQUE_BALLOTS, .subject = SUBJECT("ballot", "{0}", 0),
		.claims = { CLAIM('a', "used it"), CLAIM_WRONG('b', "used it too") } },
	reserved_ballots = { "Uniqueness: a proposer avoids the grader's ballots", SOURCE_GUIDE ", part 2",
		"ballots that are not multiples of 100", "{a} used ballot {0} at {@a}, and then ballot {1} at {@b}",
		"does the node number in a ballot begin at 1? With 0, the first node shares its ballots with the grader",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_UNIQUE_BALLOTS, .subject = SUBJECT("ballot", "{1}", 0),
		.claims = { CLAIM('a', "used {0}"), CLAIM_WRONG('b', "used it") } },
	reused_ballot = { "Uniqueness: a proposer never reuses a ballot", PAXOS_PAPER "2.5",
		"a new ballot after the restart at {@b}",
		"{a} proposed a value in ballot {0} at {@a}, and prepared ballot {0} again at {@c}",
		"does {a} save its ballot before it sends prepare, and load it at startup?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_NO_REUSE, .subject = SUBJECT("ballot", "{0}", 0),
		.claims = { CLAIM('a', "proposed in it"), CLAIM('b', "restarted"), CLAIM_WRONG('c', "prepared it again") } },
	two_values = { "Uniqueness: a ballot has one value per slot", PAXOS_PAPER "2.2",
		"every accept for slot {1} in ballot {0} carries {x}, like the one at {@a}", "{b} sent {y} at {@b}",
		"does {b} select the value only once, even if more promises arrive? Does it give each slot only one command?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_ONE_VALUE, .subject = SUBJECT("slot", "{1}", 0),
		.claims = { CLAIM('a', "proposed in ballot {0}"), CLAIM_WRONG('b', "proposed another value") } },
	no_quorum = { "Safety: a proposer waits for promises from a majority", PAXOS_PAPER "2.2",
		"prepare_ok for ballot {0} from {2} of the {3} nodes, covering slot {1}, before any accept",
		"{a} sent accept at {@a}, with such promises from {x}",
		"how does {a} count promises? A majority is more than half. Count each acceptor once, and only for the "
		"current ballot", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PHASE_1_QUORUM, .subject = SUBJECT("ballot", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "sent accept") } },
	unsafe_value = { "Safety: a proposer adopts the highest-ballot accepted value (P2c)", PAXOS_PAPER "2.2",
		"{b} proposes {x} for slot {1}, because {a} reported that it accepted this value in ballot {2}",
		"{b} sent accept with {y} in ballot {0} at {@b}",
		"the reported value may already be chosen. What did {b} do with the vote in that promise? Does {b} compare the "
		"accepted ballots in all promises, before it falls back on a value of its own? Does it forget what it has "
		"adopted when it takes a new ballot?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_ADOPTION, .subject = SUBJECT("slot", "{1}", 0),
		.claims = { CLAIM('a', "reported a vote in {2}"), CLAIM_WRONG('b', "proposed another value") } },
	invented_value = { "Validity: only a proposed value is chosen", PAXOS_PAPER "2.1",
		"a value from a client's propose request in slot 0", "{a} sent accept with {x} at {@a}",
		"does {a} pass the client's value on unchanged? Slot 0 is not part of the log, which begins at slot 1",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALIDITY, .subject = SUBJECT("slot", "0", 0),
		.claims = { CLAIM_WRONG('a', "proposed an unknown value") } },
	unknown_proposal = { "Integrity: an acceptor reports only real proposals", PAXOS_PAPER "2.2",
		"a slot, ballot and value that some proposer sent in an accept", "{a} reported {x} at {@a}",
		"does {a} report the ballot in which it accepted the value, rather than the ballot that it promised? "
		"If it has accepted nothing, the list is empty"
		IF_RESTART(". Are a vote's ballot and value saved in one write?"), .kind = FINDING_SAFETY,
		.lesson_rule = RULE_REPORTED_VOTES, .subject = SUBJECT("slot", "{0}", 0),
		.claims = { CLAIM('b', "proposed another value"), CLAIM_WRONG('a', "reported a vote in {1}") } },
	broken_promise = { "Safety: an acceptor accepts nothing below its promised ballot (P1a)", PAXOS_PAPER "2.2",
		"{a} rejects ballot {0} in slot {1}, because it promised ballot {2} at {@a}", "{a} sent accept_ok at {@b}{x}",
		"does the accept handler compare the ballot with the promised one, and can the promised ballot ever "
		"decrease?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_KEPT_PROMISES, .subject = SUBJECT("ballot", "{0}", 0),
		.claims = { CLAIM('a', "promised {2}"), CLAIM('c', "restarted"), CLAIM_WRONG('b', "accepted {0}") } },
	lower_promise = { "Promise: an acceptor promises only increasing ballots", PAXOS_PAPER "2.2",
		"{a} rejects ballot {0}, because it promised ballot {1} with its {x} at {@a}", "{a} sent prepare_ok at {@b}{y}",
		"does {a} compare each prepare with the highest ballot that it has promised, and can the promised ballot ever "
		"decrease? Accepting a ballot promises it too", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_INCREASING_PROMISES, .subject = SUBJECT("ballot", "{0}", 0),
		.claims = { CLAIM('a', "promised {1}"), CLAIM('c', "restarted"), CLAIM_WRONG('b', "promised {0}") } },
	hidden_vote = { "Safety: a promise reports the highest-ballot accepted proposal", PAXOS_PAPER "2.2",
		"the promise for ballot {0} reports {x}, which {a} accepted for slot {1} in ballot {2} at {@a}",
		"{a} sent prepare_ok at {@b} with {y} for that slot{z}",
		"can a lower ballot overwrite an accepted proposal? Accepting a ballot must also raise the promised ballot",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_REPORTED_VOTES, .subject = SUBJECT("slot", "{1}", 0),
		.claims = { CLAIM('a', "voted in ballot {2}"), CLAIM('c', "restarted"),
			CLAIM_WRONG('b', "left that vote out") } },
	not_chosen = { "Agreement: clients see only values that a majority has accepted", PAXOS_PAPER "2.3",
		"accept_ok for {x} in one ballot from {0} of the {1} nodes, before the reply",
		"{a} replied {y} at {@a}, but {z}",
		"which votes did {a} count, and for which value? Does {a} wait for a majority, counting each acceptor once per "
		"ballot? Does it reply with the chosen value?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_AGREEMENT, .subject = SUBJECT("value", "{w}", 0),
		.claims = { CLAIM('b', "proposed it"), CLAIM_WRONG('a', "told a client") } };

#define NOT_SAVED "does {a} save its promised ballot and its accepted proposals before it replies, and load them " \
	"at startup?"
#define BALLOT_NOT_SAVED "the value survived the restart, but with an older ballot. Does {a} save its vote when it " \
	"accepts the same value again in a higher ballot?"

struct paxos_proposal {
	struct paxos_proposal *next;
	int64_t slot, ballot;
	struct slice value;
	uint64_t seq;       /* of the first accept */
	bool checked;
	lane_set voters;
	bool chosen;        /* the voters are a majority */
	uint64_t *acked;    /* by node: its first accept_ok among the messages checked so far */
};

/* An entry of a promise's `accepted` list. */
struct vote {
	int64_t slot, ballot;
	struct slice value, text;
};

struct paxos_promise {
	struct paxos_promise *next;
	const struct event *sent;
	int64_t slot, ballot;
	struct vote *votes; /* by slot, and then with the highest ballot first */
	size_t votes_n;
	bool received, checked;
};

struct paxos_ballot {
	struct paxos_ballot *next;
	int64_t number;
	const struct event *first;
	uint64_t proposed[2]; /* its first accept for the decree, and for the log */
};

struct paxos_input {
	struct paxos_input *next;
	struct slice value;
};

/* --- reading messages --- */

enum kind { PREPARE, PREPARE_OK, ACCEPT, ACCEPT_OK, OTHER };

static const char *const formats[OTHER] = {
	[PREPARE] = "prepare {ballot:int slot:int}", [PREPARE_OK] = "prepare_ok {ballot:int slot:int accepted:[any]}",
	[ACCEPT] = "accept {ballot:int slot:int value:any}", [ACCEPT_OK] = "accept_ok {ballot:int slot:int}",
};

struct message {
	const struct event *e;
	enum kind kind;
	int64_t slot, ballot;
	struct slice value;
};

static bool is_node(const struct play *p, int lane)
{
	return lane_is_node(play_lanes(p), lane);
}

static bool is_message(const struct event *e)
{
	return e->kind == EVENT_SEND || e->kind == EVENT_CALL || e->kind == EVENT_REPLY;
}

/* The member as a non-negative integer, or -1. */
static int64_t number(struct slice object, const char *key)
{
	int64_t n = field_int_or(object, key, -1);
	return n >= 0 ? n : -1;
}

[[noreturn]] static void fail_format(struct play *p, const struct message *m, const char *problem)
{
	(play_fail_as)(p, &malformed, &(struct facts){
		.at = { m->e->seq }, .text = { formats[m->kind], play_quote(p, m->e->text), problem } });
}
#define fail_format(p, ...) fail_format(CHECK_HERE(p), __VA_ARGS__)

/* A no-op in the log may be null, which some libraries leave out. */
static struct slice value_in(struct slice object, int64_t slot)
{
	struct slice value = json_member(object, "value");
	return value.s || slot == PAXOS_DECREE_SLOT ? value : SLICE("null");
}

static struct message read_message(struct play *p, const struct event *e)
{
	struct message m = { .e = e };
	while (m.kind < OTHER && !slice_eq(call_name(formats[m.kind]), trace_type_name(play_trace(p), e->type)))
		m.kind++;
	if (m.kind == OTHER)
		return m;
	m.ballot = number(e->text, "ballot");
	m.slot = number(e->text, "slot");
	m.value = m.kind == ACCEPT ? value_in(e->text, m.slot) : json_member(e->text, "accepted");
	if (m.ballot < 1)
		fail_format(p, &m, "\"ballot\" must be a positive integer");
	if (m.slot < 0)
		fail_format(p, &m, "\"slot\" must be 0 or a positive integer");
	if (m.kind == ACCEPT && !m.value.s)
		fail_format(p, &m, "\"value\" is missing");
	if (m.kind == PREPARE_OK && !(m.value.s && (m.value.s[0] == '[' || slice_is(m.value, "null"))))
		fail_format(p, &m, "\"accepted\" must be a list, even if it is empty");
	return m;
}

static int compare_votes(const void *a, const void *b)
{
	const struct vote *x = a, *y = b;
	if (x->slot != y->slot)
		return x->slot < y->slot ? -1 : 1;
	return (x->ballot < y->ballot) - (x->ballot > y->ballot);
}

static void read_votes(struct play *p, const struct message *m, struct paxos_promise *promise)
{
	struct slice item;
	for (size_t pos = 0, cap = 0; m->value.s[0] == '[' && json_item_next(m->value, &pos, &item);) {
		struct vote v = { .text = item };
		if (item.s[0] == '{')
			v = (struct vote){ number(item, "slot"), number(item, "ballot"), value_in(item, number(item, "slot")),
				item };
		if (v.slot < 0 || v.ballot < 1 || !v.value.s)
			fail_format(p, m, "each entry of \"accepted\" needs a slot, a positive ballot and a value");
		ARENA_APPEND(play_arena(p), promise->votes, promise->votes_n, cap, v);
	}
	if (promise->votes_n)
		qsort(promise->votes, promise->votes_n, sizeof *promise->votes, compare_votes);
}

/* --- looking up evidence --- */

static int majority(const struct play *p)
{
	return play_nodes(p) / 2 + 1;
}

static bool same_value(struct slice a, struct slice b)
{
	return slice_eq(a, b) || json_same(a, b);
}

static bool covers(const struct paxos_promise *promise, int64_t slot)
{
	return promise->slot == PAXOS_DECREE_SLOT ? slot == PAXOS_DECREE_SLOT : slot >= promise->slot;
}

/* The highest-ballot vote that the promise reports for a slot, or NULL. */
static const struct vote *reported(const struct paxos_promise *promise, int64_t slot)
{
	size_t i = COUNT_BELOW(promise->votes, promise->votes_n, slot, slot);
	return i < promise->votes_n && promise->votes[i].slot == slot ? &promise->votes[i] : NULL;
}

static int64_t reported_ballot(const struct paxos_promise *promise, int64_t slot)
{
	const struct vote *v = reported(promise, slot);
	return v ? v->ballot : 0;
}

static struct paxos_proposal *find_proposal(const struct paxos *x, int64_t slot, int64_t ballot)
{
	struct paxos_proposal *q = x->proposals[slot % PAXOS_BUCKETS];
	while (q && (q->slot != slot || q->ballot != ballot))
		q = q->next;
	return q;
}

static struct paxos_promise *find_promise(const struct paxos *x, uint64_t msg)
{
	struct paxos_promise *promise = x->promises;
	while (promise && promise->sent->msg != msg)
		promise = promise->next;
	return promise;
}

static const struct paxos_proposal *chosen_in(const struct paxos *x, int64_t slot)
{
	const struct paxos_proposal *q = x->proposals[slot % PAXOS_BUCKETS];
	while (q && (q->slot != slot || !q->chosen))
		q = q->next;
	return q;
}

int64_t paxos_first_gap(const struct paxos *x)
{
	int64_t gap = 1;
	while (chosen_in(x, gap))
		gap++;
	for (size_t i = 0; i < PAXOS_BUCKETS; i++)
		for (const struct paxos_proposal *q = x->proposals[i]; q; q = q->next)
			if (q->chosen && q->slot > gap)
				return gap;
	return 0;
}

bool paxos_is_chosen_twice(const struct paxos *x, struct slice digits)
{
	const struct paxos_proposal *first = NULL;
	for (size_t i = 0; i < PAXOS_BUCKETS; i++)
		for (const struct paxos_proposal *q = x->proposals[i]; q; q = q->next) {
			if (!q->chosen || !kv_mentions(q->value, digits))
				continue;
			if (first && first->slot != q->slot)
				return true;
			first = q;
		}
	return false;
}

/* --- recording evidence --- */

static void record_input(struct paxos *x, struct play *p, struct slice value)
{
	struct paxos_input *input = arena_alloc(play_arena(p), sizeof *input);
	*input = (struct paxos_input){ x->inputs, value };
	x->inputs = input;
}

static void record_proposal(struct paxos *x, struct play *p, const struct message *m)
{
	struct paxos_proposal **bucket = &x->proposals[m->slot % PAXOS_BUCKETS], *q = arena_alloc(play_arena(p), sizeof *q);
	*q = (struct paxos_proposal){ .next = *bucket, .slot = m->slot, .ballot = m->ballot, .value = m->value,
		.seq = m->e->seq, .acked = arena_zero(play_arena(p), (size_t)play_nodes(p) * sizeof *q->acked) };
	*bucket = q;
	if (!is_node(p, m->e->src))
		record_input(x, p, m->value);
}

static void record_vote(struct paxos *x, struct play *p, const struct event *e, int64_t slot, int64_t ballot)
{
	struct paxos_proposal *q = find_proposal(x, slot, ballot);
	if (!q)
		return;
	q->voters |= lane_bit(e->src);
	q->chosen = lane_set_count(q->voters) >= majority(p);
}

/* A reported vote counts too: the acceptor may have crashed after it saved the vote and before it sent accept_ok. */
static void record_promise(struct paxos *x, struct play *p, const struct message *m)
{
	struct paxos_promise *promise = arena_alloc(play_arena(p), sizeof *promise);
	*promise = (struct paxos_promise){ .next = x->promises, .sent = m->e, .slot = m->slot, .ballot = m->ballot };
	read_votes(p, m, promise);
	x->promises = promise;
	for (size_t i = 0; i < promise->votes_n; i++)
		record_vote(x, p, m->e, promise->votes[i].slot, promise->votes[i].ballot);
}

static void record_request(struct paxos *x, struct play *p, const struct message *m)
{
	struct slice input = event_is(p, m->e, "propose") ? json_member(m->e->text, "value") : SLICE_NONE;
	if (input.s)
		record_input(x, p, input);
	if (m->kind == ACCEPT && !find_proposal(x, m->slot, m->ballot))
		record_proposal(x, p, m);
}

static void record_reply(struct paxos *x, struct play *p, const struct message *m)
{
	if (!is_node(p, m->e->src))
		return;
	if (m->kind == PREPARE_OK)
		record_promise(x, p, m);
	if (m->kind == ACCEPT_OK)
		record_vote(x, p, m->e, m->slot, m->ballot);
}

static void record_arrival(struct paxos *x, struct play *p, const struct event *e)
{
	struct paxos_promise *promise = event_is(p, e, "prepare_ok") ? find_promise(x, e->msg) : NULL;
	if (promise)
		promise->received = true;
}

static void count_request(struct paxos *x, const struct message *m)
{
	x->prepares += m->kind == PREPARE;
	x->accepts += m->kind == ACCEPT;
	if (m->kind == PREPARE && m->ballot > x->top_ballot)
		x->top_ballot = m->ballot;
	if (m->kind == ACCEPT && m->slot != PAXOS_DECREE_SLOT && m->ballot > x->leading_ballot) {
		x->leading_ballot = m->ballot;
		x->leader = m->e->src;
	}
}

/* --- the proposer's rules --- */

static const char *proposer_name(struct play *p, const struct event *e)
{
	return is_node(p, e->src) ? play_node_name(p, e->src) : "the grader";
}

static bool same_proposer(struct play *p, const struct event *a, const struct event *b)
{
	return a->src == b->src || (!is_node(p, a->src) && !is_node(p, b->src));
}

/* A scheme that hits one multiple of 100 on its way does no harm, unless the grader uses that ballot. */
static void check_not_reserved(struct play *p, const struct paxos_ballot *b)
{
	enum { RESERVED = 100 };
	const struct paxos_ballot *previous = b->next;
	while (previous && previous->first->src != b->first->src)
		previous = previous->next;
	if (is_node(p, b->first->src) && previous && b->number % RESERVED == 0 && previous->number % RESERVED == 0)
		FAIL_AS(p, &reserved_ballots, .at = { previous->first->seq, b->first->seq },
			.n = { previous->number, b->number });
}

static void check_ballot(struct paxos *x, struct play *p, const struct message *m)
{
	struct paxos_ballot *b = x->ballots;
	while (b && b->number != m->ballot)
		b = b->next;
	if (!b) {
		b = arena_alloc(play_arena(p), sizeof *b);
		*b = (struct paxos_ballot){ .next = x->ballots, .number = m->ballot, .first = m->e };
		x->ballots = b;
		check_not_reserved(p, b);
	}
	if (!same_proposer(p, b->first, m->e))
		FAIL_AS(p, &shared_ballot, .at = { b->first->seq, m->e->seq }, .n = { m->ballot },
			.text = { proposer_name(p, b->first), proposer_name(p, m->e) });
	uint64_t *proposed = &b->proposed[m->slot != PAXOS_DECREE_SLOT];
	if (m->kind == PREPARE && is_node(p, m->e->src) && *proposed && *proposed < x->started[m->e->src])
		FAIL_AS(p, &reused_ballot, .at = { *proposed, x->started[m->e->src], m->e->seq }, .n = { m->ballot });
	if (m->kind == ACCEPT && !*proposed)
		*proposed = m->e->seq;
}

/* The highest other ballot in which this value was proposed for this slot; 0: none. */
static int64_t adopted_ballot(const struct paxos *x, const struct message *m)
{
	int64_t ballot = 0;
	for (const struct paxos_proposal *q = x->proposals[m->slot % PAXOS_BUCKETS]; q; q = q->next)
		if (q->slot == m->slot && q->ballot != m->ballot && q->ballot > ballot && same_value(q->value, m->value))
			ballot = q->ballot;
	return ballot;
}

/* The sender has sent the others such a message, but never one to itself. */
static bool leaves_itself_out(struct play *p, int node, const char *type)
{
	bool has_sent = false;
	FOR_EVENTS(e, p, 0, EVENT_SEND, type) {
		if (e->src == node && e->dst == node)
			return false;
		has_sent |= e->src == node;
	}
	return has_sent;
}

/* A node has acted without a majority. Says which reply it has miscounted, if the trace shows that. */
static void explain_count(struct play *p, const struct event *action, enum kind reply, int64_t ballot, struct facts *f)
{
	const char *request = reply == PREPARE_OK ? "prepare" : "accept";
	const struct event *last = action->cause ? trace_at(play_trace(p), action->cause) : NULL;
	bool is_reply = event_is(p, last, reply == PREPARE_OK ? "prepare_ok" : "accept_ok") && play_steps_are_exact(p);
	int64_t replied = is_reply ? number(trace_body(play_trace(p), last), "ballot") : ballot;
	if (last && replied != ballot) {
		f->hint = hint_diagnosis(p, last->seq, 0, play_text(p, "{a} did so on a reply for ballot %lld. Does it count "
			"each acceptor once per ballot, and only for the current ballot?", (long long)replied));
	} else if (leaves_itself_out(p, action->src, request)) {
		f->hint = play_text(p, "{a} has sent %s only to the others. Its own vote counts only if it sends the "
			"messages to itself too", request);
		f->lesson_rule = RULE_VISIBLE_VOTES;
	}
}

/* The claims are each node's last promise that the proposer has received, whatever its ballot. */
[[noreturn]] static void fail_quorum(struct paxos *x, struct play *p, const struct message *m, lane_set promised)
{
	struct facts f = { .at = { m->e->seq }, .n = { m->ballot, m->slot, majority(p), play_nodes(p) },
		.text = { promised ? play_text(p, "only %s", say_nodes(p, promised)) : "no node" } };
	lane_set claimed = 0;
	size_t n = 0;
	for (const struct paxos_promise *r = x->promises; r && n < FINDING_CLAIMS_MAX; r = r->next) {
		if (!r->received || r->sent->dst != m->e->src || (claimed & lane_bit(r->sent->src)))
			continue;
		claimed |= lane_bit(r->sent->src);
		f.claims[n++] = (struct finding_claim)CLAIM(r->sent->seq, play_text(p, "promised %lld", (long long)r->ballot));
	}
	explain_count(p, m->e, PREPARE_OK, m->ballot, &f);
	play_fail_as(p, &no_quorum, &f);
}

/* The proposer may use any majority of the promises that it has received. The value is safe if one such majority
 * reports nothing newer than the proposal that the value was adopted from. */
static void check_value_is_safe(struct paxos *x, struct play *p, const struct message *m)
{
	const struct paxos_promise *newest = NULL;
	int64_t adopted = adopted_ballot(x, m);
	lane_set promised = 0, allowing = 0;
	for (const struct paxos_promise *r = x->promises; r; r = r->next) {
		if (r->ballot != m->ballot || !r->received || r->sent->dst != m->e->src || !covers(r, m->slot))
			continue;
		promised |= lane_bit(r->sent->src);
		if (reported_ballot(r, m->slot) <= adopted)
			allowing |= lane_bit(r->sent->src);
		else if (!newest || reported_ballot(r, m->slot) > reported_ballot(newest, m->slot))
			newest = r;
	}
	if (lane_set_count(promised) < majority(p))
		fail_quorum(x, p, m, promised);
	if (newest && lane_set_count(allowing) < majority(p))
		FAIL_AS(p, &unsafe_value, .at = { newest->sent->seq, m->e->seq },
			.n = { m->ballot, m->slot, reported_ballot(newest, m->slot) },
			.text = { play_quote(p, reported(newest, m->slot)->value), play_quote(p, m->value) });
}

static void check_validity(struct paxos *x, struct play *p, const struct message *m)
{
	for (const struct paxos_input *input = x->inputs; input; input = input->next)
		if (same_value(input->value, m->value))
			return;
	FAIL_AS(p, &invented_value, .at = { m->e->seq }, .text = { play_quote(p, m->value) });
}

static void check_accept(struct paxos *x, struct play *p, const struct message *m)
{
	struct paxos_proposal *q = find_proposal(x, m->slot, m->ballot);
	const struct paxos_proposal *chosen = chosen_in(x, m->slot);
	if (!same_value(q->value, m->value))
		FAIL_AS(p, &two_values, .at = { q->seq, m->e->seq }, .n = { m->ballot, m->slot },
			.text = { play_quote(p, q->value), play_quote(p, m->value) });
	if (q->checked || !is_node(p, m->e->src))
		return;
	q->checked = true;
	/* Repeating a value that is already chosen needs no promises. A leader may do it to update a follower. */
	if (!chosen || chosen == q || !same_value(chosen->value, m->value))
		check_value_is_safe(x, p, m);
	if (m->slot == PAXOS_DECREE_SLOT)
		check_validity(x, p, m);
}

/* --- the acceptor's rules --- */

static uint64_t restart_since(struct play *p, const struct message *m, uint64_t since)
{
	return blamed_restart(p, m->e->src, since, m->e->seq);
}

/* ", after restarting at 0.120 s", if the sender has restarted since an earlier event. Otherwise "". */
static const char *say_restart(struct play *p, const struct message *m, uint64_t since)
{
	uint64_t started = restart_since(p, m, since);
	return started ? play_text(p, ", after restarting at %s", say_time(p, trace_at(play_trace(p), started)->t_ns)) : "";
}

/* Whether the request that a reply answers may have arrived before an earlier event. A node with threads may then have
 * granted it in time, and only sent its replies in another order. */
static bool may_be_earlier(struct play *p, const struct message *reply, uint64_t since)
{
	for (uint64_t seq = 1; seq < since; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if ((e->kind != EVENT_RECV && e->kind != EVENT_CALL) || e->dst != reply->e->src ||
			!event_is(p, e, reply->kind == PREPARE_OK ? "prepare" : "accept"))
			continue;
		struct slice request = trace_body(play_trace(p), e);
		if (number(request, "ballot") == reply->ballot && number(request, "slot") == reply->slot)
			return true;
	}
	return false;
}

static void check_no_higher_vote(struct paxos *x, struct play *p, const struct message *m)
{
	for (const struct paxos_proposal *q = x->proposals[m->slot % PAXOS_BUCKETS]; q; q = q->next) {
		uint64_t acked = q->acked[m->e->src];
		if (q->slot != m->slot || q->ballot <= m->ballot || !acked || may_be_earlier(p, m, acked))
			continue;
		const char *restart = say_restart(p, m, acked);
		FAIL_AS(p, &broken_promise, .at = { acked, m->e->seq, restart_since(p, m, acked) },
			.n = { m->ballot, m->slot, q->ballot },
			.text = { restart },
			.hint = *restart ? NOT_SAVED : "does the accept handler raise the promised ballot, even if it has seen no "
				"prepare for it? Does it compare each ballot with the promised one?",
			.lesson_rule = *restart ? RULE_DURABILITY : RULE_KEPT_PROMISES);
	}
}

/* Acknowledging a proposal again is harmless, and so is acknowledging one that the promise has reported. */
static void check_accept_ok(struct paxos *x, struct play *p, const struct message *m)
{
	struct paxos_proposal *q = find_proposal(x, m->slot, m->ballot);
	if (!q)
		fail_format(p, m, "no accept had this ballot and slot. Copy both from the request");
	if (q->acked[m->e->src])
		return;
	q->acked[m->e->src] = m->e->seq;
	for (const struct paxos_promise *r = x->promises; r; r = r->next) {
		if (!r->checked || r->sent->src != m->e->src || r->ballot <= m->ballot || !covers(r, m->slot) ||
			reported_ballot(r, m->slot) == m->ballot)
			continue;
		const char *restart = say_restart(p, m, r->sent->seq);
		FAIL_AS(p, &broken_promise, .at = { r->sent->seq, m->e->seq, restart_since(p, m, r->sent->seq) },
			.n = { m->ballot, m->slot, r->ballot },
			.text = { restart }, .hint = *restart ? NOT_SAVED : NULL,
			.lesson_rule = *restart ? RULE_DURABILITY : RULE_KEPT_PROMISES);
	}
	check_no_higher_vote(x, p, m);
}

/* The acceptor promised a higher ballot in an earlier reply. */
static void check_lower_promise(struct play *p, const struct message *m, uint64_t since,
	int64_t ballot)
{
	if (may_be_earlier(p, m, since))
		return;
	const char *restart = say_restart(p, m, since);
	FAIL_AS(p, &lower_promise, .at = { since, m->e->seq, restart_since(p, m, since) }, .n = { m->ballot, ballot },
		.text = { event_is(p, trace_at(play_trace(p), since), "prepare_ok") ? "prepare_ok" : "accept_ok", restart },
		.hint = *restart ? NOT_SAVED : NULL,
		.lesson_rule = *restart ? RULE_DURABILITY : RULE_INCREASING_PROMISES);
}

/* Repeating a promise is harmless. The decree and the log may have separate promises. */
static void check_promise_increases(struct paxos *x, struct play *p, const struct paxos_promise *promise,
	const struct message *m)
{
	const struct paxos_promise *higher = NULL;
	for (const struct paxos_promise *r = x->promises; r; r = r->next) {
		if (!r->checked || r->sent->src != m->e->src ||
			(r->slot == PAXOS_DECREE_SLOT) != (m->slot == PAXOS_DECREE_SLOT))
			continue;
		if (r->ballot == m->ballot)
			return;
		higher = r->ballot > m->ballot ? r : higher;
	}
	if (higher)
		check_lower_promise(p, m, higher->sent->seq, higher->ballot);
	for (size_t i = 0; i < PAXOS_BUCKETS; i++)
		for (const struct paxos_proposal *q = x->proposals[i]; q; q = q->next)
			if (q->ballot > m->ballot && q->acked[m->e->src] && covers(promise, q->slot))
				check_lower_promise(p, m, q->acked[m->e->src], q->ballot);
}

static void check_vote_is_reported(struct play *p, const struct message *m,
	const struct paxos_promise *promise, const struct paxos_proposal *q)
{
	uint64_t acked = q->acked[m->e->src];
	if (!acked || q->ballot >= m->ballot || !covers(promise, q->slot) || reported_ballot(promise, q->slot) >= q->ballot)
		return;
	const struct vote *v = reported(promise, q->slot);
	const char *restart = say_restart(p, m, acked);
	const char *not_saved = v && same_value(v->value, q->value) ? BALLOT_NOT_SAVED :
		NOT_SAVED " If it does: does prepare_ok list every slot that the prepare covers, "
		"even those that {a} has applied?";
	bool is_cut_short = !v && promise->votes_n > 0; /* the acceptor has kept its votes for other slots */
	int rule = is_cut_short ? RULE_SLOTS : RULE_REPORTED_VOTES;
	FAIL_AS(p, &hidden_vote, .at = { acked, m->e->seq, restart_since(p, m, acked) },
		.n = { m->ballot, q->slot, q->ballot },
		.text = { play_quote(p, q->value), v ? play_quote(p, v->text) : "nothing", restart },
		.hint = *restart ? not_saved : v ? NULL : "does prepare_ok list every slot that the prepare covers?",
		.lesson_rule = *restart && !is_cut_short ? RULE_DURABILITY : rule);
}

static void check_prepare_ok(struct paxos *x, struct play *p, const struct message *m)
{
	struct paxos_promise *promise = find_promise(x, m->e->msg);
	check_promise_increases(x, p, promise, m);
	promise->checked = true;
	for (size_t i = 0; i < promise->votes_n; i++) {
		const struct vote *v = &promise->votes[i];
		const struct paxos_proposal *q = find_proposal(x, v->slot, v->ballot);
		if (!q || !same_value(q->value, v->value))
			FAIL_AS(p, &unknown_proposal, .at = { m->e->seq, q && is_node(p, trace_at(play_trace(p), q->seq)->src) ?
				q->seq : 0 }, .n = { v->slot, v->ballot }, .text = { play_quote(p, v->text) },
				.lesson_rule = q && restart_since(p, m, q->seq) ? RULE_DURABILITY : RULE_REPORTED_VOTES);
	}
	for (size_t i = 0; i < PAXOS_BUCKETS; i++)
		for (const struct paxos_proposal *q = x->proposals[i]; q; q = q->next)
			check_vote_is_reported(p, m, promise, q);
}

/* --- the learner's rule --- */

static bool proposes(const struct paxos_proposal *q, struct slice value, bool decree)
{
	return (q->slot == PAXOS_DECREE_SLOT) == decree && (decree ? same_value : kv_mentions)(q->value, value);
}

static void check_is_chosen(struct paxos *x, struct play *p, const struct event *reply, struct slice value, bool decree)
{
	const struct paxos_proposal *best = NULL;
	for (size_t i = 0; i < PAXOS_BUCKETS; i++) /* the recent slots first, because the log may be long */
		if (x->proposals[i] && x->proposals[i]->chosen && proposes(x->proposals[i], value, decree))
			return;
	for (size_t i = 0; i < PAXOS_BUCKETS; i++)
		for (const struct paxos_proposal *q = x->proposals[i]; q; q = q->next) {
			if (!proposes(q, value, decree))
				continue;
			if (q->chosen)
				return;
			best = best && lane_set_count(best->voters) >= lane_set_count(q->voters) ? best : q;
		}
	const char *why = !best ? "no accept message contained that value" :
		!best->voters ? "no acceptor had sent accept_ok for it" :
		play_text(p, "only %s had accepted it, in ballot %lld", say_nodes(p, best->voters), (long long)best->ballot);
	struct facts f = { .at = { reply->seq, best ? best->seq : 0 }, .n = { majority(p), play_nodes(p) },
		.text = { play_text(p, "%s%s", decree ? "" : "a command that contains ", play_quote(p, value)),
			play_quote(p, reply->text), why, *subject_name(p, value) ? subject_name(p, value) : "(empty)" },
		.lesson_rule = decree ? RULE_AGREEMENT : RULE_CHOSEN_FIRST };
	for (int i = 0, n = 0; best && i < play_nodes(p) && n < FINDING_CLAIMS_MAX; i++)
		if (best->acked[i])
			f.claims[n++] = (struct finding_claim)CLAIM(best->acked[i], "voted for it");
	if (best)
		explain_count(p, reply, ACCEPT_OK, best->ballot, &f);
	play_fail_as(p, &not_chosen, &f);
}

static void check_client_reply(struct paxos *x, struct play *p, const struct event *e)
{
	struct slice request = kv_latest_request(x->request, p, e);
	if (!request.s)
		return;
	bool decree = event_is(p, e, "propose_ok");
	struct slice value = decree ? json_member(e->text, "value") : kv_acknowledged_value(p, request, e);
	if (value.s)
		check_is_chosen(x, p, e, value, decree);
}

/* --- the run --- */

static void check_message(struct paxos *x, struct play *p, const struct message *m)
{
	const struct event *e = m->e;
	if (m->kind == PREPARE || m->kind == ACCEPT)
		check_ballot(x, p, m);
	if (m->kind == ACCEPT)
		check_accept(x, p, m);
	kv_note_request(x->request, p, e);
	if (!is_node(p, e->src))
		return;
	if (m->kind == PREPARE_OK)
		check_prepare_ok(x, p, m);
	if (m->kind == ACCEPT_OK)
		check_accept_ok(x, p, m);
	if (lane_is_client(play_lanes(p), e->dst))
		check_client_reply(x, p, e);
}

void paxos_watch(struct paxos *x, struct play *p, const struct event *e)
{
	if (e->kind == EVENT_START)
		x->started[e->src] = e->seq;
	if (e->kind == EVENT_RECV)
		record_arrival(x, p, e);
	if (!is_message(e))
		return;
	struct message m = read_message(p, e);
	if (is_node(p, e->src))
		count_request(x, &m);
	record_request(x, p, &m);
	record_reply(x, p, &m);
	check_message(x, p, &m);
}

void paxos_retract_vote(struct paxos *x, int acceptor, int64_t ballot)
{
	struct paxos_proposal *q = find_proposal(x, PAXOS_DECREE_SLOT, ballot);
	if (q)
		q->acked[acceptor] = 0;
}

void paxos_finish(struct paxos *x, struct play *p)
{
	size_t ballots = 0;
	for (const struct paxos_ballot *b = x->ballots; b; b = b->next)
		ballots++;
	play_measure(p, "ballots", (double)ballots, "", NULL);
}
