#include "three_phase_rules.h"

#include "bank.h"
#include "claims.h"
#include "field.h"
#include "kit.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "suspects.h"
#include "wording.h"

#define BOOK "Bernstein, Hadzilacos and Goodman: Concurrency Control and Recovery in Database Systems, section "

enum { LATE_MS = 80 };

static const struct wording
	malformed = { "Message format: commit messages have the required fields", SOURCE_GUIDE ", part 1",
		"prepare {txn}, precommit {txn} or decide {txn, commit}", "{a} sent {x}: {y}",
		"the grader reads these messages. Compare the fields with the table in the guide", .kind = FINDING_OTHER,
		.lesson_rule = RULE_THREE_PHASES, .subject = SUBJECT("message", "{z}", 0),
		.claims = { CLAIM_WRONG('a', "sent it malformed") } },
	reused_id = { "Uniqueness: a transaction ID is never reused", SOURCE_GUIDE ", part 2",
		"a new ID after the restart",
		"{a} sent prepare for transaction {x} at {@a}, crashed, and sent it again at {@b}",
		"does {a} save an epoch counter, and make it part of each ID?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_UNIQUE_IDS, .subject = SUBJECT("transaction", "{x}", 'a'),
		.claims = { CLAIM('a', "began it"), CLAIM_WRONG('b', "began it again") } },
	two_phases = { "Three phases: a transfer is precommitted before it commits", BOOK "7.5",
		"a precommit message before transfer_ok", "{b} acknowledged {x} at {@b}, but has sent no precommit since {@a}",
		"after the votes, does {b} send precommit to the participants and wait for their replies?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_THREE_PHASES, .subject = SUBJECT("request", "transfer", 'a'),
		.claims = { CLAIM('a', "got it"), CLAIM_WRONG('b', "acknowledged it") } },
	unvoted = { "Three phases: precommit follows the votes of all participants", BOOK "7.5",
		"{b} has the vote of {y} on transaction {x} before it sends precommit",
		"{b} sent precommit at {@b}, but no message from {y} had arrived since {y} received the prepare",
		"does {b} wait for a yes vote from each participant? A missing vote means abort", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_THREE_PHASES, .subject = SUBJECT("transaction", "{x}", 'a'),
		.claims = { CLAIM('a', "sent prepare"), CLAIM_WRONG('b', "precommitted without {y}") } },
	uncertain = { "Safety: no node commits while an operational participant is uncertain", BOOK "7.5",
		"{y} receives precommit for transaction {x} before any node decides to commit",
		"{b} sent decide with commit at {@b}, but {y} was up and had received no precommit",
		"does {b} send precommit, and wait for the replies or a timeout? If {b} crashed now, {y} would abort",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_NONBLOCKING, .subject = SUBJECT("transaction", "{x}", 'a'),
		.claims = { CLAIM('a', "sent prepare"), CLAIM_WRONG('b', "committed before {y} knew") } },
	disagreement = { "Agreement: all nodes reach the same decision", BOOK "7.3",
		"every decide for transaction {x} says {y}, like that of {a} at {@a}", "{b} sent {z} at {@b}{w}",
		"which states did the two nodes collect? Only one node may coordinate at a time, and a decision is final",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_AGREEMENT, .subject = SUBJECT("transaction", "{x}", 0),
		.claims = { CLAIM('a', "decided {y}"), CLAIM_WRONG('b', "decided {z}") } },
	late_abort = { "Agreement: all nodes reach the same decision", BOOK "7.5",
		"{a} commits transaction {x}, since it sent precommit at {@a} and has not crashed",
		"{b} sent abort at {@b}, and {c} sent commit at {@c}",
		"what does {a} do when a reply to precommit is missing? All participants have voted yes, and a precommitted "
		"one may commit without {a}. Only a missing vote means abort", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_AGREEMENT, .subject = SUBJECT("transaction", "{x}", 0),
		.claims = { CLAIM('a', "sent precommit"), CLAIM_WRONG('b', "decided abort"), CLAIM('c', "decided commit") } };

struct three_phase_txn {
	struct three_phase_txn *next;
	struct slice id;
	const struct event *prepare, *decision; /* the first of each */
	const struct event *precommit;          /* the coordinator's first, unless it has crashed before its decision */
	lane_set participants;
	uint64_t prepared[NODES_MAX]; /* where each participant first received the prepare; 0: not yet */
	lane_set crashed;      /* down at some time since the first prepare */
	lane_set precommitted; /* have received a precommit, or sent one */
	lane_set decided;      /* have received the first decision, or sent it */
};

static bool is_commit(const struct event *decide)
{
	return field_is_true(decide->text, "commit");
}

[[noreturn]] static void fail_format(struct play *p, const struct event *e, const char *problem)
{
	(play_fail_as)(p, &malformed, &(struct facts){ .at = { e->seq }, .text = { play_quote(p, e->text), problem,
		trace_type_name(play_trace(p), e->type).s } });
}
#define fail_format(p, ...) fail_format(CHECK_HERE(p), __VA_ARGS__)

static const char *name_of(struct play *p, const struct three_phase_txn *t)
{
	struct slice id = t->id;
	json_text_string(play_arena(p), t->id, &id);
	return play_quote(p, id);
}

/* NULL if no prepare has had this ID. */
static struct three_phase_txn *find_txn(const struct three_phase *x, struct play *p, const struct event *sent)
{
	struct slice id = field_value(sent->text, "txn");
	struct three_phase_txn *t = x->txns;
	if (!id.s)
		fail_format(p, sent, "\"txn\" is missing");
	while (t && !slice_eq(t->id, id) && !json_same(t->id, id))
		t = t->next;
	return t;
}

/* --- the timing assumption: on a busy machine, a correct node can mistake a slow one for a crashed one --- */

static void note_delay(struct three_phase *x, struct play *p, int64_t since_ns, const struct event *e)
{
	x->late |= !play_time_is_exact(p) && e->t_ns - since_ns > LATE_MS * NS_PER_MS;
}

static void excuse_if_late(const struct three_phase *x, struct play *p)
{
	if (x->late)
		play_too_slow(p,
			"a node was slower than three-phase commit tolerates. Use --fabric sim, or a less busy machine");
}

static void track_replies(struct three_phase *x, struct play *p, const struct event *e)
{
	if (x->owes_reply_ns[e->src])
		note_delay(x, p, x->owes_reply_ns[e->src], e);
	x->owes_reply_ns[e->src] = 0;
	if ((event_is(p, e, "prepare") || event_is(p, e, "precommit")) && !(x->down & lane_bit(e->dst)))
		x->owes_reply_ns[e->dst] = e->t_ns;
}

/* --- the rules --- */

static void on_prepare(struct three_phase *x, struct play *p, const struct event *e)
{
	struct three_phase_txn *t = find_txn(x, p, e);
	if (!t) {
		t = arena_alloc(play_arena(p), sizeof *t);
		*t = (struct three_phase_txn){ .next = x->txns, .id = field_value(e->text, "txn"), .prepare = e,
			.crashed = x->down };
		x->txns = t;
	}
	if (t->crashed & lane_bit(e->src))
		FAIL_AS(p, &reused_id, .at = { t->prepare->seq, e->seq }, .text = { name_of(p, t) });
	t->participants |= lane_bit(e->dst);
}

/* Votes have no fixed format, so any chain of messages from the participant counts as one. */
static void check_votes(struct play *p, const struct three_phase_txn *t, const struct event *e)
{
	for (int node = 0; node < play_nodes(p); node++)
		if ((t->participants & lane_bit(node)) && node != e->src &&
			(!t->prepared[node] || !was_known(p, t->prepared[node], e->seq, PAST_POSSIBLE)))
			FAIL_AS(p, &unvoted, .at = { t->prepare->seq, e->seq }, .nodes = lane_bit(node),
				.text = { name_of(p, t), play_node_name(p, node) });
}

static void on_precommit(struct three_phase *x, struct play *p, const struct event *e)
{
	struct three_phase_txn *t = find_txn(x, p, e);
	if (!t)
		fail_format(p, e, "no prepare had this \"txn\"");
	if (e->src == t->prepare->src && !t->precommitted) {
		note_delay(x, p, t->prepare->t_ns, e);
		check_votes(p, t, e);
		t->precommit = e;
	}
	t->precommitted |= lane_bit(e->src);
	x->last_precommit = e->seq;
}

/* A node that has restarted may be passing on a decision that it had saved or was told in a reply. */
static void check_nonblocking(struct three_phase *x, struct play *p, const struct three_phase_txn *t,
	const struct event *e)
{
	lane_set unsure = t->participants & ~t->crashed & ~t->precommitted & ~lane_bit(e->src);
	if (!is_commit(e) || !unsure || (t->crashed & lane_bit(e->src)))
		return;
	if (x->owes_reply_ns[lane_first(unsure)])
		note_delay(x, p, x->owes_reply_ns[lane_first(unsure)], e);
	excuse_if_late(x, p);
	FAIL_AS(p, &uncertain, .at = { t->prepare->seq, e->seq }, .nodes = unsure,
		.text = { name_of(p, t), play_node_name(p, lane_first(unsure)) });
}

/* Once all participants know the decision, a node may forget it, and what it says later does no harm. */
static void check_agreement(struct three_phase *x, struct play *p, const struct three_phase_txn *t,
	const struct event *e)
{
	if (is_commit(e) == is_commit(t->decision) || !(t->participants & ~t->decided))
		return;
	bool restarted = (t->crashed & lane_bit(e->src)) && blamed_crash(p, lane_bit(e->src), 1, e->seq);
	bool guessed = restarted && e->src != t->prepare->src && (x->down & lane_bit(t->decision->src)) &&
		last_event(p, EVENT_RECV, LANE_NONE, e->src, e->seq) < last_event(p, EVENT_KILL, e->src, LANE_NONE, e->seq);
	excuse_if_late(x, p);
	if (t->precommit && t->decision->src == t->precommit->src && is_commit(e))
		FAIL_AS(p, &late_abort, .at = { t->precommit->seq, t->decision->seq, e->seq },
			.text = { name_of(p, t) });
	FAIL_AS(p, &disagreement, .at = { t->decision->seq, e->seq },
		.text = { name_of(p, t), is_commit(e) ? "abort" : "commit", is_commit(e) ? "commit" : "abort",
			restarted ? ", after a restart" : "" }, .lesson_rule = guessed ? RULE_NO_GUESSING : RULE_AGREEMENT,
		.hint = restarted ? "{b} may have missed a decision while it was down. Does it wait until some node tells it "
			"the outcome, or until all nodes have restarted without one? A restarted n1 must not presume abort, "
			"and no node may forget an outcome that another one can still ask for" : NULL);
}

static void on_decide(struct three_phase *x, struct play *p, const struct event *e)
{
	struct three_phase_txn *t = find_txn(x, p, e);
	bool commits;
	if (field_bool(e->text, "commit", &commits) != FIELD_READ)
		fail_format(p, e, "\"commit\" must be true or false");
	if (!t)
		return;
	if (!t->decision) {
		t->decision = e;
		check_nonblocking(x, p, t, e);
	}
	check_agreement(x, p, t, e);
	t->decided |= lane_bit(e->src);
}

static void on_arrival(struct three_phase *x, struct play *p, const struct event *sent, uint64_t arrival)
{
	struct three_phase_txn *prepared = event_is(p, sent, "prepare") ? find_txn(x, p, sent) : NULL;
	if (prepared && !prepared->prepared[sent->dst])
		prepared->prepared[sent->dst] = arrival;
	bool precommit = event_is(p, sent, "precommit");
	struct three_phase_txn *t = precommit || event_is(p, sent, "decide") ? find_txn(x, p, sent) : NULL;
	if (t)
		*(precommit ? &t->precommitted : &t->decided) |= lane_bit(sent->dst);
}

/* Both accounts of a transfer may be on one node, which needs no commit protocol. */
static void check_three_phases(const struct three_phase *x, struct play *p, const struct event *reply)
{
	const struct event *asked = trace_request(play_trace(p), reply);
	int64_t from, to, participants = play_nodes(p) - 1;
	if (asked && field_int(asked->text, "from", &from) == FIELD_READ && field_int(asked->text, "to",
		&to) == FIELD_READ &&
		from % participants != to % participants && x->last_precommit < asked->seq)
		FAIL_AS(p, &two_phases, .at = { asked->seq, reply->seq }, .text = { play_quote(p, asked->text) });
}

static void on_crash(struct three_phase *x, int node)
{
	x->down |= lane_bit(node);
	x->owes_reply_ns[node] = 0;
	for (struct three_phase_txn *t = x->txns; t; t = t->next) {
		t->crashed |= lane_bit(node);
		if (node == t->prepare->src && !t->decision)
			t->precommit = NULL;
	}
}

static bool is_between_nodes(const struct play *p, const struct event *e)
{
	return e && lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst);
}

void three_phase_watch(struct three_phase *x, struct play *p, const struct event *e)
{
	bool message = e->kind == EVENT_SEND || e->kind == EVENT_CALL || e->kind == EVENT_REPLY;
	if (e->kind == EVENT_KILL)
		on_crash(x, e->src);
	if (e->kind == EVENT_READY)
		x->down &= ~lane_bit(e->src);
	if (e->kind == EVENT_RECV && is_between_nodes(p, trace_message(play_trace(p), e->msg)))
		on_arrival(x, p, trace_message(play_trace(p), e->msg), e->seq);
	if (message && lane_is_client(play_lanes(p), e->dst) && event_is(p, e, "transfer_ok") && bank_has_usual_nodes(p))
		check_three_phases(x, p, e);
	if (!message || !is_between_nodes(p, e))
		return;
	x->down &= ~lane_bit(e->src); /* a node may send before it has answered init */
	track_replies(x, p, e);
	if (event_is(p, e, "prepare"))
		on_prepare(x, p, e);
	if (event_is(p, e, "precommit"))
		on_precommit(x, p, e);
	if (event_is(p, e, "decide"))
		on_decide(x, p, e);
}
