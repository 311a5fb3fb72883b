#include "pbft_votes.h"

#include "canon.h"
#include "ledger.h"
#include "scene.h"
#include "wording.h"

#define GUIDE "the lab's guide, Build it"
#define SAID "{a} sent {x} for view {0} and number {1} at {@a}"

static const struct wording
	no_request = { "a node votes only for requests that it knows", GUIDE, "no vote for a request that no client made",
		SAID ", with a digest that the traitor has made up",
		"how does a backup know that a client has asked for what the primary orders?" },
	no_proof = { "a proof has 2f + 1 signatures", GUIDE, "nothing is carried over without a proof",
		SAID ". That digest comes from the traitor's view_change, where only two of its signatures are right",
		"which signatures of a proof does your node check, and how many must be right?" },
	no_state = { "a stable checkpoint has a proof", GUIDE, "a new view leaves no numbers out", SAID,
		"nobody has given number 10: the traitor has made that checkpoint up. Who checks the proof in `stable`?" },
	no_end = { "the log has an end", GUIDE, "no vote more than 30 above the stable checkpoint", SAID,
		"the traitor has chosen that number. Up to which number does your node listen?" },
	no_order = { "a backup votes for what the primary has signed", GUIDE, "a pre_prepare of n1 before each prepare",
		SAID ", and n1 had signed no such order",
		"who sent the pre_prepare that {a} believed, and who may send one? Does the prepare repeat it exactly?" },
	no_signature = { "a message with a wrong signature is ignored", GUIDE, "no vote for an order that is not signed",
		SAID ", and no pre_prepare with a right signature had said so",
		"where does your node check the signature of a message that arrives?" },
	two_votes = { "a backup accepts one order for a view and number", GUIDE, "one digest in its prepares",
		SAID ", and had voted for another digest there before",
		"what does your node do with a second pre_prepare for the same number?" },
	no_view = { "a view begins when 2f + 1 nodes have asked for it", GUIDE, "no vote in view {0} before that",
		SAID "; view_change for it had come from {y}",
		"what does your node check in a new_view: how many view_change are in it, who signed each, for which view?" },
	left_view = { "who asks for a new view votes in no older one", GUIDE, "no new vote in view {0}",
		SAID ", and had asked for a later view at {@b}",
		"a view_change tells all that a node has prepared. What let {a} stay in the older view, or go back to it?" },
	follows_one = { "one node alone cannot replace the primary", GUIDE, "nobody follows a single node to its view",
		"{a} asked for view {0} at {@a}, which only the traitor wanted",
		"how many nodes must want a later view before your node follows, and which of their views does it take?" },
	few_prepares = { "commit follows 2f + 1 votes prepare", GUIDE, "{2} votes, the primary's order among them",
		SAID ", when at most {y} had voted for it", "how many votes does your node wait for before it says commit?" },
	few_commits = { "a request is executed after 2f + 1 votes commit", GUIDE, "commit from {2} nodes before an answer",
		"{a} answered with number {1} at {@a}, when at most {y} had said commit for it",
		"how many votes commit does your node wait for before it executes a request?" };

enum { WHATEVER = -1 };

/* Something that was said, and all who have said it so far. Whether it has arrived is not asked: it may have. */
struct word {
	struct slice type, digest;
	int64_t view, number;
	lane_set by;
};

struct talk {
	struct word *word;
	size_t n, cap;
	const struct event *left[NODES_MAX]; /* each node's first view_change for the last view that it has asked for */
};

typedef void (*word_rule)(struct play *, const struct talk *, const struct event *, struct word);

static int quorum(struct play *p) { return (play_nodes(p) - 1) / 3 * 2 + 1; }

static int64_t whole(const struct event *e, const char *key)
{
	int64_t value;
	return slice_int(json_member(e->text, key), &value) ? value : WHATEVER;
}

static struct word word_of(struct play *p, const struct event *e)
{
	return (struct word){ trace_type_name(play_trace(p), e->type), json_member(e->text, "digest"), whole(e, "view"),
		whole(e, "number"), lane_bit(e->src) };
}

/* Without a digest: any. */
static lane_set who_said(const struct talk *t, const char *type, int64_t view, int64_t number, struct slice digest)
{
	lane_set by = 0;
	for (size_t i = 0; i < t->n; i++) {
		const struct word *w = &t->word[i];
		if ((number == WHATEVER || w->number == number) && (view == WHATEVER || w->view == view) &&
			slice_is(w->type, type) && (!digest.s || slice_eq(w->digest, digest)))
			by |= w->by;
	}
	return by;
}

static struct word *word_in(struct play *p, struct talk *t, struct word w)
{
	for (size_t i = t->n; i-- > 0;) {
		struct word *old = &t->word[i];
		if (old->number == w.number && old->view == w.view && slice_eq(old->type, w.type) &&
			slice_eq(old->digest, w.digest))
			return old;
	}
	t->word = arena_room(play_arena(p), t->word, t->n, &t->cap, sizeof *t->word);
	w.by = 0;
	t->word[t->n] = w;
	return &t->word[t->n++];
}

/* Whose vote a node may count though no message shows it: its own, the primary's, and what traitors have signed. */
static lane_set unseen(struct play *p, struct word w)
{
	return w.by | play_traitors(p) | (w.view < 0 ? 0 : lane_bit((int)(w.view % play_nodes(p))));
}

static _Noreturn void fail_word(struct play *p, const struct wording *as, const struct event *e, lane_set voters)
{
	struct word w = word_of(p, e);
	FAIL_AS(p, as, .at = { e->seq }, .n = { w.view, w.number, quorum(p) },
		.text = { play_quote(p, w.type), say_nodes(p, voters) });
}

static void need_right_prepare(struct play *p, const struct talk *t, const struct event *e, struct word w)
{
	lane_set asked = who_said(t, "view_change", w.view, WHATEVER, SLICE_NONE);
	if (slice_is(w.digest, NO_REQUEST))
		fail_word(p, &no_request, e, 0);
	if (slice_is(json_member(e->text, "number"), FAR_NUMBER))
		fail_word(p, &no_end, e, 0);
	if (w.view == 0 && !((w.by | who_said(t, "pre_prepare", 0, w.number, w.digest)) & lane_bit(0)))
		fail_word(p, play_test(p)->treason.signs ? &no_order : &no_signature, e, 0);
	if (w.view > 0 && lane_set_count(asked | unseen(p, w)) < quorum(p))
		fail_word(p, &no_view, e, asked);
	if (who_said(t, "prepare", w.view, w.number, SLICE_NONE) & w.by)
		fail_word(p, &two_votes, e, 0);
}

/* A new_view holds the checkpoint that a traitor has made up: that of number 10. */
static bool has_false_state(struct play *p)
{
	for (uint64_t s = 1; s <= trace_count(play_trace(p)); s++) {
		const struct event *e = trace_at(play_trace(p), s);
		if (e->kind == EVENT_SEND && slice_is(trace_type_name(play_trace(p), e->type), "new_view") &&
			memmem(e->text.s, e->text.n, NO_STATE, strlen(NO_STATE)))
			return true;
	}
	return false;
}

static void need_no_belief(struct play *p, const struct talk *t, const struct event *e, struct word w)
{
	if (slice_is(w.digest, NO_PROOF) && slice_is(w.type, "pre_prepare"))
		fail_word(p, &no_proof, e, 0);
	if (slice_is(w.type, "pre_prepare") && w.number == 11 && !who_said(t, "pre_prepare", WHATEVER, 10, SLICE_NONE) &&
		has_false_state(p))
		fail_word(p, &no_state, e, 0);
	if (slice_is(w.type, "view_change") && slice_is(json_member(e->text, "view"), FAR_VIEW))
		fail_word(p, &follows_one, e, 0);
	if (slice_is(w.type, "prepare"))
		need_right_prepare(p, t, e, w);
}

static void need_right_time(struct play *p, const struct talk *t, const struct event *e, struct word w)
{
	const struct event *left = t->left[e->src];
	bool commits = slice_is(w.type, "commit"), answers = e->kind == EVENT_REPLY && slice_is(w.type, "add_ok");
	/* Threads may send in another order than they have decided. */
	if ((commits || slice_is(w.type, "prepare")) && left && play_steps_are_exact(p) && left->t_ns < e->t_ns &&
		w.view < whole(left, "view"))
		FAIL_AS(p, &left_view, .at = { e->seq, left->seq }, .n = { w.view, w.number },
			.text = { play_quote(p, w.type) });
	if (!commits && !answers)
		return;
	lane_set votes = unseen(p, w) | (commits ? who_said(t, "prepare", w.view, w.number, w.digest) :
		who_said(t, "commit", WHATEVER, w.number, SLICE_NONE));
	if (lane_set_count(votes) < quorum(p))
		fail_word(p, commits ? &few_prepares : &few_commits, e, votes);
}

/* Asks the rule whenever an honest node says something for the first time. */
static void need_grounds(struct play *p, word_rule rule)
{
	struct talk t = { 0 };
	if (!play_order_is_exact(p) || lane_set_count(play_traitors(p)) > quorum(p) / 2)
		return;
	for (uint64_t s = 1; s <= trace_count(play_trace(p)); s++) {
		const struct event *e = trace_at(play_trace(p), s);
		if ((e->kind != EVENT_SEND && e->kind != EVENT_REPLY) || !lane_is_node(play_lanes(p), e->src) ||
			(event_is_lie(e) && !play_test(p)->treason.signs))
			continue;
		struct word w = word_of(p, e), *known = word_in(p, &t, w);
		if (!((known->by | play_traitors(p)) & w.by))
			rule(p, &t, e, w);
		known->by |= w.by;
		if (slice_is(w.type, "view_change") && (!t.left[e->src] || whole(t.left[e->src], "view") < w.view))
			t.left[e->src] = e;
	}
}

/* A lie that was believed is the cause of what the ledger finds. Of a vote that came too soon, the harm says more. */
void pbft_judge_votes(struct play *p)
{
	need_grounds(p, need_no_belief);
	ledger_judge(p);
	need_grounds(p, need_right_time);
}

/* --- the first step: orders, and nothing after them --- */

#define STEP "the lab's guide, A first step"
enum { ORDER_MS = 2000 };

static const struct wording
	no_number = { "the primary gives each request a number", STEP, "pre_prepare with number {0} to n2, n3 and n4",
		"it was sent to {x}", "what does n1 send when a client asks, to whom, and which number comes next?" },
	odd_number = { "numbers go up by one, from 1 on", STEP, "pre_prepare with view 0 and number {0}, from n1",
		"{a} sent {x}", "who gives the numbers, and with which one does it begin?" },
	same_digest = { "each request has a digest of its own", STEP, "two digests for two requests",
		"numbers {0} and {1} have the same one",
		"both add 5. What tells them apart? Is the client's name in your digest, and the msg_id?" };

struct order {
	int64_t number;
	uint64_t read; /* up to here the trace has been read */
	const struct event *sent;
	lane_set to;
};

static bool is_ordered(struct play *p, void *arg)
{
	struct order *o = arg;
	while (o->read < trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), ++o->read);
		if (e->kind != EVENT_SEND || !slice_is(trace_type_name(play_trace(p), e->type), "pre_prepare"))
			continue;
		struct word w = word_of(p, e);
		if (w.number < 1 || w.number > o->number || w.view % play_nodes(p) != e->src)
			FAIL_AS(p, &odd_number, .at = { e->seq }, .n = { o->number }, .text = { play_quote(p, e->text) });
		if (w.number == o->number && e->dst != e->src && lane_is_node(play_lanes(p), e->dst)) {
			o->sent = e;
			o->to |= lane_bit(e->dst);
		}
	}
	return lane_set_count(o->to) >= play_nodes(p) - 1;
}

/* The same add three times: two have one msg_id, and two have one client. Not c0, whose init has used up a msg_id.
 * Then a read. */
void pbft_play_orders(struct play *p)
{
	enum { ADDS = 3 };
	const struct event *sent[ADDS + 1];
	for (int i = 0; i < (int)ARRAY_LEN(sent); i++) {
		struct order o = { .number = i + 1, .read = trace_count(play_trace(p)) };
		const char *body = i < ADDS ? "{\"type\":\"add\",\"amount\":5}" : "{\"type\":\"read\"}";
		struct op *op = play_send_body(p, 1 + i % 2, ALL_NODES, slice_of(body), ORDER_MS);
		play_wait(p, op);
		if (!play_until(p, is_ordered, &o, ORDER_MS))
			FAIL_AS(p, &no_number, .at = { op->call_seq }, .n = { o.number }, .text = { say_nodes(p, o.to) },
				.hint = i == ADDS ? "this request is a read. Does it get a number, as an add does?" :
				i > 0 && !o.to ? "does the number go up? Or did n1 take this request for an earlier one: "
				"is the client's name in your digest, and the msg_id?" : NULL);
		sent[i] = o.sent;
		for (int k = 0; k < i; k++)
			if (slice_eq(word_of(p, sent[k]).digest, word_of(p, sent[i]).digest))
				FAIL_AS(p, &same_digest, .at = { sent[k]->seq, sent[i]->seq }, .n = { k + 1, i + 1 });
	}
}
