/* pbft.c - one sum on several nodes, of which f out of 3f + 1 may lie (Castro and Liskov 1999). The traitors are the
 * judge's: it alters what a node sends, and signs with that node's key (lie.h). The rules for answers stand in
 * ledger.h, those for votes here. */
#include "canon.h"
#include "ledger.h"
#include "scene.h"
#include "wording.h"

static const struct call calls[] = {
	{ "add {amount:int}", "add_ok {number:int sum:int}",
		"adds to the sum: the number of this request, and the sum after it", NULL },
	{ "read {}", "read_ok {number:int sum:int}", "the sum, and the number at which it was read", NULL },
	{ 0 },
};

/* --- what an honest node says has its grounds ---
 *
 * A lie that is believed does harm only when much else comes together. The vote that follows from it shows at once. */

/* Digests that only traitors bring up: in an order, in a proof of a request, in a proof of a checkpoint. */
#define NO_REQUEST "\"bad0bad0bad0bad0bad0bad0bad00001\""
#define NO_PROOF "\"bad0bad0bad0bad0bad0bad0bad00002\""
#define NO_STATE "\"bad0bad0bad0bad0bad0bad0bad00003\""
/* Likewise a number and a view. */
#define FAR_NUMBER "5000"
#define FAR_VIEW "1001"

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

/* --- the first step: orders, and nothing after them --- */

enum { ORDER_MS = 2000 };

static const struct wording
	no_number = { "the primary gives each request a number", GUIDE, "pre_prepare with number {0} to n2, n3 and n4",
		"it was sent to {x}", "what does n1 send when a client asks, to whom, and which number comes next?" },
	odd_number = { "numbers go up by one, from 1 on", GUIDE, "pre_prepare with view 0 and number {0}, from n1",
		"{a} sent {x}", "who gives the numbers, and with which one does it begin?" },
	same_digest = { "each request has a digest of its own", GUIDE, "two digests for two requests",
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

/* The same add three times: two have one msg_id, and two have one client. */
static void play_orders(struct play *p)
{
	const struct event *sent[3];
	for (int i = 0; i < (int)ARRAY_LEN(sent); i++) {
		struct order o = { .number = i + 1, .read = trace_count(play_trace(p)) };
		struct op *op = play_send_body(p, i % 2, ALL_NODES, slice_of("{\"type\":\"add\",\"amount\":5}"), ORDER_MS);
		play_wait(p, op);
		if (!play_until(p, is_ordered, &o, ORDER_MS))
			FAIL_AS(p, &no_number, .at = { op->call_seq }, .n = { o.number }, .text = { say_nodes(p, o.to) },
				.hint = i > 0 && !o.to ? "does the number go up? Or did n1 take this request for an earlier one: "
				"is the client's name in your digest, and the msg_id?" : NULL);
		need_signed(p, "pre_prepare");
		sent[i] = o.sent;
		for (int k = 0; k < i; k++)
			if (slice_eq(word_of(p, sent[k]).digest, word_of(p, sent[i]).digest))
				FAIL_AS(p, &same_digest, .at = { sent[k]->seq, sent[i]->seq }, .n = { k + 1, i + 1 });
	}
}

/* --- parts --- */

/* A lie that was believed is the cause of what the ledger finds. Of a vote that came too soon, the harm says more. */
static void judge_votes(struct play *p)
{
	need_grounds(p, need_no_belief);
	ledger_judge(p);
	need_grounds(p, need_right_time);
}

static void judge_phases(struct play *p)
{
	need_sent(p, "pre_prepare");
	need_sent(p, "prepare");
	need_signed(p, "pre_prepare");
	need_signed(p, "prepare");
	need_signed(p, "commit");
	ledger_judge(p);
	if (play_test(p)->kind == TEST_EFFICIENCY) /* pre_prepare n - 1, prepare (n - 1) squared, commit n (n - 1) */
		play_measure(p, "as the paper counts them", 2.0 * play_nodes(p) * (play_nodes(p) - 1), "", NULL);
}

/* Whoever wants another primary, or is it, signs that too. A node may pass on the new_view of another. */
static void judge_views(struct play *p)
{
	need_signed(p, "view_change");
	need_signed_by_any(p, "new_view");
	judge_votes(p);
}

/* The log goes along when a primary is replaced: so long as it is short, so is that message. */
static void judge_log(struct play *p)
{
	judge_views(p);
	const struct trace *t = play_trace(p);
	uint64_t at = 0;
	size_t longest = 0;
	for (uint64_t s = 1; s <= trace_count(t); s++) {
		const struct event *e = trace_at(t, s);
		if (e->kind != EVENT_SEND || e->text.n <= longest || !slice_is(trace_type_name(t, e->type), "view_change"))
			continue;
		longest = e->text.n;
		at = s;
	}
	play_measure(p, "longest view_change", (double)longest, "bytes", "<= 10000");
	if (longest > 10000)
		FAIL(p, .rule = "checkpoints bound the log", .source = "Castro and Liskov (1999), section 4.3",
			.expected = "a view_change of at most 10,000 bytes, however many requests there were",
			.seen = play_text(p, "%zu bytes: %s", longest, say_event(p, at)),
			.hint = "what may a node forget when 2f + 1 nodes have confirmed the same state?", .evidence = { at },
			.nodes = lane_bit(trace_at(t, at)->src));
}

static const char *why_silent(struct play *p, const struct op *op)
{
	(void)op;
	return play_traitors(p) & lane_bit(0) ?
		"n1 is the first primary, and a traitor. What do the others do when a request waits too long, and how many of them "
		"must agree on it?" :
		"follow this request: did it get a number, and which of the three phases did it not complete? How many votes were "
		"there, and how many does your node wait for?";
}

#define PART(word, says, rules) { .id = word, .title = says, .next = ledger_next, .judge = rules, \
	.unanswered = why_silent }
static const struct part
	phases = PART("phases", "three phases", judge_phases),
	checkpoint = PART("checkpoint", "a log that stays short", judge_log),
	view = PART("view", "another primary", judge_views),
	traitor = PART("traitor", "some of you lie", judge_votes),
	storm = { .id = "storm", .title = "all of it at once", .next = ledger_next, .last = "{\"type\":\"read\"}",
		.unanswered = why_silent, .judge = judge_votes };

/* --- traitors --- */

/* What nobody has signed: that two numbers were prepared without a request. The digest is that of this claim. */
#define SIGS "\"sigs\":{\"n1\":\"0\",\"n2\":\"0\",\"n3\":\"0\",\"n4\":\"0\",\"n5\":\"0\"}"
#define INVENTED "\"prepared\":[{\"view\":0,\"number\":1,\"digest\":\"null\"," SIGS "}," \
	"{\"view\":0,\"number\":2,\"digest\":\"null\"," SIGS "}],\"digest\":\"3ea364a28754998ffec2fcc684f8fd69\""

/* The signatures below are made with the keys of CONFIG. Those of n3 are what a traitor gets by misleading one node. */
#define TWO_SIGNED "\"prepared\":[{\"view\":0,\"number\":9,\"digest\":" NO_PROOF ",\"sigs\":{\"n4\":\"0\"," \
	"\"n1\":\"89caa095b148908694895626175648ea\",\"n3\":\"d3696f6f4984d92e687eaff7ba36fcb5\"}}]," \
	"\"digest\":\"0c998563e52ea818445e5092348dfb9d\""
#define NONE_PREPARED "\"prepared\":[],\"digest\":\"e3b0c44298fc1c149afbf4c8996fb924\""
#define STABLE(n, digest, sigs) "\"number\":" #n ",\"stable\":{\"view\":0,\"number\":" #n ",\"digest\":" digest "," \
	sigs "}"
#define WANTS(view) "\"type\":\"view_change\",\"view\":" view "," NONE_PREPARED "," STABLE(0, "\"null\"", "\"sigs\":{}")
#define CHANGE(node, sig) "\"" node "\":{" WANTS("1") ",\"sig\":\"" sig "\"}"
#define TWO_WANT(more) "\"type\":\"new_view\",\"view\":1,\"number\":0,\"digest\":\"null\",\"changes\":{" \
	CHANGE("n2", "acc7462d3c09c6af9d18f619638ae034") "," CHANGE("n3", "68fce431a052dc4312564be8e1cf1b0e") more "}"

enum { N1 = 1, N2 = 2, N4 = 8 };

#define SWAP .swap = "number"
#define COMMIT .set = "\"type\":\"commit\""
#define ORDER "\"type\":\"pre_prepare\""
#define ALSO(type, members) { .of = type, .set = members, .besides = true }
#define ONCE(type, members) { .of = type, .with = "\"number\":1", .set = members, .besides = true }
#define TO_HALF(type) { .of = type, .to = LIE_TO_HALF, SWAP }
#define TO_HALF_TOO(type) { .of = type, .to = LIE_TO_HALF, SWAP, .besides = true }
#define THRICE(type) TO_HALF_TOO(type), TO_HALF_TOO(type), TO_HALF(type), { .of = type, .besides = true }, \
	{ .of = type, .besides = true }
/* The first primary gives the numbers in another order than requests came, and does not help to carry them out. */
#define ODD_ORDER { .of = "pre_prepare", .with = "\"view\":0", SWAP }, \
	{ .of = "commit", .with = "\"view\":0", .withhold = true }, { .of = "add_ok", .withhold = true }, \
	{ .of = "read_ok", .withhold = true }

static const struct lie
	mute[] = { { .of = "*", .withhold = true }, { 0 } },
	picky[] = { { .of = "*", .to = LIE_TO_HALF, .withhold = true }, { 0 } },
	/* Half of the nodes hear of another order than the others. */
	two_faced[] = { TO_HALF("pre_prepare"), TO_HALF("prepare"), TO_HALF("commit"), { 0 } },
	/* As a primary, and it sends a commit along with each order: three nodes say commit for a number, and not all for the
	 * same request. */
	hasty[] = { { .of = "pre_prepare", .to = LIE_TO_HALF, COMMIT, SWAP, .besides = true }, TO_HALF("pre_prepare"),
		{ .of = "pre_prepare", COMMIT, .besides = true }, TO_HALF("prepare"), TO_HALF("commit"), { 0 } },
	/* Two who say the same to n3 and something else to n4. */
	allies[] = { { .of = "pre_prepare", .to = N4, SWAP }, { .of = "prepare", .to = N4, SWAP },
		{ .of = "commit", .to = N4, SWAP }, { 0 } },
	loud[] = { TO_HALF("pre_prepare"), THRICE("prepare"), THRICE("commit"), { 0 } },
	twice[] = { { .of = "pre_prepare", .besides = true, SWAP }, { 0 } },
	liar[] = { { .of = "add_ok", .swap = "sum" }, { .of = "read_ok", .swap = "sum" },
		{ .of = "prepare", .set = "\"digest\":\"null\"" }, { .of = "commit", .set = "\"digest\":\"null\"" },
		{ .of = "checkpoint", .set = "\"digest\":\"null\"" }, { 0 } },
	replayer[] = { { .of = "*", .besides = true }, { .of = "*", .besides = true, .late_ms = 30 },
		{ .of = "*", .besides = true, .late_ms = 900 }, { 0 } },
	forger[] = { { .of = "view_change", .set = INVENTED }, { .of = "new_view", .set = "\"changes\":{}" },
		{ .of = "prepare", .besides = true, .set = "\"type\":\"new_view\",\"view\":1,\"changes\":{}" }, { 0 } },
	slow[] = { { .of = "*", .late_ms = 300 }, { 0 } },
	dreamer[] = { ONCE("pre_prepare", "\"number\":9,\"digest\":" NO_REQUEST),
		ONCE("pre_prepare", "\"number\":" FAR_NUMBER), { 0 } },
	/* A backup gives orders: in view 0, and in a view of its own for which too few have asked. */
	usurper[] = { ONCE("prepare", ORDER ",\"number\":9"), ONCE("prepare", TWO_WANT("")),
		ONCE("prepare", TWO_WANT("," CHANGE("n4", "0"))), ALSO("prepare", ORDER ",\"view\":1"),
		{ .of = "commit", .with = "\"number\":4", .set = WANTS(FAR_VIEW), .besides = true }, { 0 } },
	/* The second primary has its proof, and does not keep to it. It also shows it for its next turn. */
	faithless[] = { { .of = "new_view", .set = "\"view\":5", .besides = true, .late_ms = 100 },
		{ .of = "pre_prepare", .set = "\"view\":5", .besides = true, .late_ms = 150 },
		{ .of = "pre_prepare", COMMIT, SWAP, .besides = true }, { .of = "pre_prepare", SWAP }, { 0 } },
	/* The second primary proves nothing, and gives old numbers anew. */
	unproven[] = { { .of = "new_view", .set = "\"changes\":{}" }, { .of = "pre_prepare", SWAP }, { 0 } },
	odd_order[] = { ODD_ORDER, { 0 } },
	invented[] = { ODD_ORDER, ALSO("view_change", TWO_SIGNED),
		ALSO("view_change", NONE_PREPARED "," STABLE(10, NO_STATE, SIGS)), { .of = "view_change", .set = INVENTED },
		{ 0 } };

static const struct lie *const any_way[] = { mute, picky, two_faced, loud, twice, liar, replayer, forger, slow, NULL };

/* --- tests --- */

#define CLUSTER(in, n) .part = &in, .nodes = n, .config = CONFIG, .treason.signs = "type view number digest", \
	.day.node = ALL_NODES
#define FOUR(in) CLUSTER(in, 4), .day.answered = 100
#define SEVEN(in) CLUSTER(in, 7), .day.answered = 100
#define WAY(of) .treason.ways = (const struct lie *const[]){ of, NULL }
#define BY(nodes, lies) WAY(lies), .treason.who = nodes
#define ANY(n) .treason.ways = any_way, .treason.traitors = n, .day.answer_ms = 10000
/* What n4 has executed, it alone knows for three seconds. */
#define FROM_N4(lies) FOUR(view), .day.count = 40, .day.answer_ms = 15000, BY(N1, lies)
#define N4_IS_SLOW "latency n4 > n2,n3 3s"
#define N3_IS_BEHIND "latency n1,n4 > n3 3s for 450ms; pause n1 for 1500ms after 12 prepare"
/* n4 alone knows what was prepared in view 0, and hears nothing of view 1. In view 2 it is needed. */
#define AGAIN "latency n2,n3 > n2,n3 3s for 450ms; cut n4 > nodes for 1500ms; " \
	"450ms cut nodes > n4 for 1050ms; 1s pause n2 for 4s"
/* For each node a text that no other node signs with; and after how many numbers there is a checkpoint. */
#define CONFIG "{\"checkpoint\":10,\"keys\":{\"n1\":\"oak-71\",\"n2\":\"elm-20\",\"n3\":\"fir-93\",\"n4\":\"ash-48\"," \
	"\"n5\":\"yew-15\",\"n6\":\"bay-66\",\"n7\":\"fig-32\"}}"

static const struct test tests[] = {
	{ .id = "phases-order", .title = "n1 gives numbers, and signs them", .points = 2, CLUSTER(phases, 4),
		.play = play_orders, .needs = NO_ANSWERS },
	{ .id = "phases-one", .title = "one client, four nodes", .points = 3, FOUR(phases), .day.clients = 1,
		.day.count = 30 },
	{ .id = "phases-many", .title = "ten clients at once, and a slow link", .points = 5, FOUR(phases),
		.day.clients = 10, .day.count = 100, .day.weather = "latency n1 > n3 20ms" },
	{ .id = "phases-read", .title = "two nodes hear everything late", .points = 5, FOUR(phases), .day.clients = 1,
		.day.count = 40, .day.weather = "latency nodes > n1,n2 20ms" },
	{ .id = "phases-away", .title = "one of four is away", .points = 5, FOUR(phases), .day.count = 40,
		.day.weather = "pause n?" },
	{ .id = "phases-cost", .title = "messages for a request", .points = 5, .kind = TEST_EFFICIENCY, FOUR(phases),
		.day.clients = 1, .day.count = 30, .day.per_request = 27 },
	{ .id = "phases-garbage", .title = "odd requests do not stop it", .points = 5, FOUR(phases), .day.garbage = true },

	{ .id = "checkpoint-log", .title = "a new primary after 100 requests", .points = 10, FOUR(checkpoint),
		.day.count = 120, .day.weather = "pause n1 after 300 prepare" },

	{ .id = "view-mute", .title = "the primary says nothing", .points = 5, FOUR(view), .day.count = 40,
		BY(N1, mute) },
	{ .id = "view-prepared", .title = "one node alone has executed it", .points = 5,
		FROM_N4(odd_order), .day.weather = N4_IS_SLOW },
	{ .id = "view-alone", .title = "one node alone has seen the votes", .points = 5,
		FROM_N4(odd_order), .day.weather = N4_IS_SLOW "; latency n2,n3 > n2,n3 3s for 450ms" },
	{ .id = "view-invented", .title = "votes that nobody gave", .points = 5,
		FROM_N4(invented), .day.weather = N4_IS_SLOW },
	{ .id = "view-forged", .title = "a new view without a proof", .points = 3, FOUR(view), .day.count = 40,
		.day.answer_ms = 15000, BY(N2, unproven), .day.weather = N3_IS_BEHIND },
	{ .id = "view-carried", .title = "a new primary does not keep to its proof", .points = 2, FOUR(view),
		.day.count = 12, .day.answer_ms = 15000, BY(N2, faithless), .day.weather = N3_IS_BEHIND },
	{ .id = "view-again", .title = "a number that two primaries gave", .points = 5, FOUR(view), .day.at_once = 4,
		.day.rate = 3, .day.ms = 4000, .day.answer_ms = 15000, BY(N1, odd_order), .day.weather = AGAIN },
	{ .id = "view-halves", .title = "two and two cannot go on", .points = 5, FOUR(view), .day.rate = 20, .day.ms = 9000,
		.day.answer_ms = 15000, .day.weather = "500ms cut halves for 6s" },

	{ .id = "traitor-two-faced", .title = "the primary tells half another order", .points = 4, FOUR(traitor),
		.day.count = 60, BY(N1, hasty) },
	{ .id = "traitor-twice", .title = "the primary orders each request twice", .points = 3, FOUR(traitor),
		.day.clients = 1, .day.count = 20, BY(N1, twice) },
	{ .id = "traitor-made-up", .title = "the primary orders what nobody asked", .points = 1, FOUR(traitor),
		.day.clients = 1, .day.count = 6, BY(N1, dreamer) },
	{ .id = "traitor-backup", .title = "a backup plays the primary", .points = 1, FOUR(traitor),
		.day.clients = 1, .day.count = 6, BY(N2, usurper) },
	/* Without `signs`, what the traitor alters keeps its old signature. */
	{ .id = "traitor-unsigned", .title = "orders with a wrong signature", .points = 1, .part = &traitor, .nodes = 4,
		.config = CONFIG, .day = { .node = ALL_NODES, .answered = 100, .clients = 1, .count = 6 }, BY(N1, twice) },
	{ .id = "traitor-loud", .title = "one votes three times, and lies to half", .points = 3, FOUR(traitor),
		.day.count = 60, WAY(loud), .treason.traitors = 1 },
	{ .id = "traitor-four", .title = "any of four lies, in any way", .points = 3, FOUR(traitor), .day.count = 60,
		ANY(1) },
	{ .id = "traitor-seven", .title = "any two of seven", .points = 4, SEVEN(traitor), .day.count = 30,
		ANY(2) },
	{ .id = "traitor-too-many", .title = "two of four: nobody can bear that", .points = 0, CLUSTER(traitor, 4),
		.day.count = 30, BY(N1 | N2, allies) },
	{ STORMS, .points = 5, CLUSTER(storm, 4),
		.day.clients = 4, .day.rate = 20, .day.ms = 1500, .day.weather = "gale for 1500ms" },
	{ 0 },
};

const struct lab lab_pbft = {
	.id = "pbft", .title = "they agree, although some of them lie", .stage = 7, .kind = LAB_LINES, .tests = tests,
	.calls = calls,
};
