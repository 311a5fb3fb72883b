#include "pbft.h"

#include "parts/bft.h"
#include "phase.h"
#include "query.h"
#include "scene.h"

#define GUIDE SOURCE_GUIDE ", Contract"
#define SAID "{a} sent {x} for view {0}, sequence number {1}, at {@a}"
#define ABOUT_VOTE .subject = SUBJECT("sequence number", "{1}", 0)
#define WRONG_VOTE CLAIM_WRONG('a', "sent {x} in view {0}")

static const struct wording
	no_request = { "Validity: replicas vote only for client requests", GUIDE,
		"no vote for a request that no client sent",
		SAID ", with a digest invented by the Byzantine replica",
		"before voting, does a backup check that it has received a client request with this digest?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALIDITY, ABOUT_VOTE, .claims = { WRONG_VOTE } },
	no_proof = { "Certificates: a prepared certificate needs 2f + 1 valid signatures", GUIDE,
	"a request is carried into a new view only with a valid certificate",
		SAID ". The digest comes from a certificate in the Byzantine replica's view_change that has only two valid "
		"signatures",
		"does your replica verify every signature in a certificate, and require 2f + 1 valid ones?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VERIFICATION, ABOUT_VOTE, .claims = { WRONG_VOTE } },
	no_state = { "Certificates: a stable checkpoint needs 2f + 1 valid signatures", GUIDE,
	"a new view skips no sequence numbers",
		SAID ". Number 10 had not been assigned, and a new_view has a forged checkpoint for it",
		"does your replica verify the certificate in `stable`?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_VERIFICATION, ABOUT_VOTE, .claims = { WRONG_VOTE } },
	no_end = { "Watermarks: sequence numbers stay within a window", GUIDE,
	"no vote for a sequence number more than 30 above the stable checkpoint", SAID,
		"does your replica ignore messages above its high watermark?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_WATERMARKS, ABOUT_VOTE, .claims = { WRONG_VOTE } },
	no_order = { "Pre-prepare: backups vote only for the primary's proposals", GUIDE,
	"every prepare matches an earlier pre_prepare from n1",
		SAID ", but n1 had signed no matching pre_prepare",
		"does {a} check that a pre_prepare comes from the primary, and copy its view, number and digest into the "
		"prepare?", .kind = FINDING_SAFETY, .lesson_rule = RULE_PREPARE, ABOUT_VOTE, .claims = { WRONG_VOTE } },
	no_signature = { "Authentication: messages with invalid signatures are ignored", GUIDE,
	"no vote for a pre_prepare with an invalid signature",
		SAID ", but no matching pre_prepare had a valid signature",
		"does your replica verify the signature of every incoming message?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_AUTHENTICATION, ABOUT_VOTE, .claims = { WRONG_VOTE } },
	two_votes = { "No equivocation: one prepare per view and sequence number", GUIDE,
	"a backup votes for only one digest at each view and sequence number",
		SAID ", after voting for a different digest there",
		"does your replica ignore a second pre_prepare for the same view and sequence number?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PREPARE, ABOUT_VOTE, .claims = { WRONG_VOTE } },
	below_window = { "Watermarks: sequence numbers stay within a window", GUIDE,
		"no vote for a sequence number at or below the stable checkpoint",
		SAID ", after voting for a different digest there. A later checkpoint may have been stable by then",
		"once old votes are discarded, does your replica ignore a pre_prepare at or below its stable checkpoint?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_WATERMARKS, ABOUT_VOTE, .claims = { WRONG_VOTE } },
	altered_proof = { "View change: a replica verifies every view_change inside a new_view", GUIDE,
		"no vote for another request at sequence number {1}, for which f + 1 correct replicas had sent commit",
		SAID ". The Byzantine primary had altered `changes` in every new_view that it sent for this view",
		"does your replica require 2f + 1 entries in `changes`, and check in each that the digest matches the "
		"`prepared` list and that every certificate has valid signatures?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_VERIFICATION, ABOUT_VOTE, .claims = { WRONG_VOTE } },
	below_new_view = { "View change: a new view starts above the highest stable checkpoint", GUIDE,
		"no vote for another request at sequence number {1}, which {a} has already executed",
		SAID ". The new_view that {b} had sent it at {@b} has the checkpoint {2} in `changes`",
		"does your replica reject a pre_prepare at or below the highest stable checkpoint in `changes`, even if its "
		"own is older?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_NO_REASSIGNMENT, ABOUT_VOTE,
		.claims = { CLAIM('b', "proved checkpoint {2}"), WRONG_VOTE } },
	no_view = { "View change: a new view needs 2f + 1 view_change messages", GUIDE,
	"no vote in view {0} until 2f + 1 replicas have requested that view",
		SAID ". That view had been requested by {y}",
		"does your replica check that a new_view contains 2f + 1 view_change messages, each validly signed and for "
		"this view?", .kind = FINDING_SAFETY, .lesson_rule = RULE_NEW_VIEW, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "sent {x} in it") } },
	left_view = { "View change: a replica stops voting in the view it leaves", GUIDE, "no new vote in view {0}",
		SAID ", after requesting a later view at {@b}",
		"why did {a} stay in the older view, or return to it? Its view_change must list everything it has prepared, so "
		"it cannot vote there afterward", .lesson_rule = RULE_LEAVING, .subject = SUBJECT("view", "{0}", 0),
		.kind = FINDING_SAFETY,
		.claims = { CLAIM('b', "requested a later view"), CLAIM_WRONG('a', "sent {x} in it") } },
	follows_one = { "View change: one replica cannot depose the primary", GUIDE,
	"a replica joins a view change only on its own timeout or at the request of f + 1 replicas",
		"{a} requested view {0} at {@a}, which only the Byzantine replica had requested",
		"does your replica wait until f + 1 replicas request a later view, and then join the lowest of those views?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_JOINING, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "requested it") } },
	few_prepares = { "Quorum: commit requires 2f + 1 prepare votes", GUIDE,
	"{2} matching votes before commit is sent, counting the primary's pre_prepare",
		SAID ", but at most {y} had voted for it", "how many prepare votes does your replica require before it sends "
		"commit? Count distinct senders for one view and digest", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_COMMIT, ABOUT_VOTE, .claims = { WRONG_VOTE } },
	few_commits = { "Quorum: execution requires 2f + 1 commit votes", GUIDE,
	"commit votes from {2} replicas before the reply",
		"{a} replied with sequence number {1} at {@a}, but at most {y} had sent commit for it",
		"how many commit votes does your replica require before it executes a request? Count distinct senders for one "
		"digest", .lesson_rule = RULE_EXECUTION, .subject = SUBJECT("sequence number", "{1}", 0),
		.kind = FINDING_SAFETY, .claims = { CLAIM_WRONG('a', "executed it") } };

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

/* A reply has neither a view nor a digest, whatever further fields it carries. */
static struct word word_of(struct play *p, const struct event *e)
{
	bool is_reply = e->kind == EVENT_REPLY;
	return (struct word){ trace_type_name(play_trace(p), e->type), is_reply ? SLICE_NONE : pbft_digest(p, e),
		is_reply ? WHATEVER : bft_int(e, "view"), bft_int(e, "number"), lane_bit(e->src) };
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

/* The sender's earlier prepare for the same view and sequence number; no claim if it has sent none. */
static struct finding_claim claim_earlier_vote(struct play *p, const struct event *vote)
{
	FOR_EVENTS(e, p, 0, EVENT_SEND, "prepare")
		if (e->seq < vote->seq && e->src == vote->src && fields_same(e->text, vote->text, "view number"))
			return (struct finding_claim)CLAIM(e->seq, play_text(p, "prepared %s", pbft_brief_digest(p, e)));
	return (struct finding_claim){ 0 };
}

static _Noreturn void fail_word(struct play *p, const struct wording *as, const struct event *e, lane_set voters)
{
	struct word w = word_of(p, e);
	(play_fail_as)(p, as, &(struct facts){ .at = { e->seq }, .n = { w.view, w.number, bft_quorum(p) },
		.text = { play_quote(p, w.type), say_nodes(p, voters) },
		.claims = { bft_claim_trigger(p, e), event_is(p, e, "prepare") ? claim_earlier_vote(p,
			e) : (struct finding_claim){ 0 } } });
}
#define fail_word(p, ...) fail_word(CHECK_HERE(p), __VA_ARGS__)

/* In an earlier view, f + 1 correct replicas sent commit for another digest. A valid new_view keeps that one. */
static bool contradicts_commit(struct play *p, const struct talk *t, struct word w)
{
	for (size_t i = 0; i < t->n; i++) {
		const struct word *old = &t->word[i];
		if (old->number == w.number && old->view < w.view && slice_is(old->type, "commit") &&
			!slice_eq(old->digest, w.digest) && lane_set_count(old->by & ~play_traitors(p)) > bft_quorum(p) / 2)
			return true;
	}
	return false;
}

/* Who has sent a message of that type and view for this sequence number or a higher one. */
static lane_set who_reached(const struct talk *t, const char *type, int64_t view, int64_t number)
{
	lane_set by = 0;
	for (size_t i = 0; i < t->n; i++)
		if (t->word[i].view == view && t->word[i].number >= number && slice_is(t->word[i].type, type))
			by |= t->word[i].by;
	return by;
}

/* The primary of that view sent new_view messages, and none of them was genuine. */
static bool is_view_forged(struct play *p, int64_t view)
{
	bool sent = false;
	for (uint64_t s = 1; s <= trace_count(play_trace(p)); s++) {
		const struct event *e = trace_at(play_trace(p), s);
		if (e->kind != EVENT_SEND || e->src != view % play_nodes(p) ||
			!slice_is(trace_type_name(play_trace(p), e->type), "new_view") || bft_int(e, "view") != view)
			continue;
		if (!event_is_lie(e))
			return false;
		sent = true;
	}
	return sent;
}

static int64_t highest_checkpoint(struct play *p, const struct event *new_view)
{
	int64_t highest = 0;
	for (int node = 0; node < play_nodes(p); node++) {
		const json_t *change = json_get(json_get(play_json(p, new_view->text), "changes"), play_node_name(p, node));
		int64_t number = json_get_int(change, "number", 0);
		highest = number > highest ? number : highest;
	}
	return highest;
}

/* The last new_view for this vote, if all that were sent to the voter start above its number. Otherwise NULL. */
static const struct event *new_view_above(struct play *p, const struct event *vote, struct word w)
{
	const struct event *last = NULL;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "new_view") {
		if (e->seq > vote->seq || e->dst != vote->src || bft_int(e, "view") != w.view)
			continue;
		if (highest_checkpoint(p, e) < w.number)
			return NULL;
		last = e;
	}
	return last;
}

/* Fails a vote that contradicts a commit, if the trace shows its cause; other cases are left to the ledger. A lagging
 * replica may vote below the checkpoint, since no quorum forms without one that signed it. */
static void explain_contradiction(struct play *p, const struct talk *t, const struct event *e, struct word w)
{
	if (is_view_forged(p, w.view))
		fail_word(p, &altered_proof, e, 0);
	if (!who_reached(t, "view_change", w.view, w.number) || !(who_reached(t, "checkpoint", 0, w.number) & w.by))
		return;
	const struct event *proof = new_view_above(p, e, w);
	if (proof)
		FAIL_AS(p, &below_new_view, .at = { e->seq, proof->seq }, .text = { "prepare" },
			.n = { w.view, w.number, highest_checkpoint(p, proof) });
	pbft_need_view_changes(p);
}

/* Each new_view that the voter had been sent for that view had enough entries, so it has failed to verify them. */
static bool had_full_new_view(struct play *p, const struct event *vote, int64_t view)
{
	bool had_one = false;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "new_view") {
		if (e->seq > vote->seq || e->dst != vote->src || bft_int(e, "view") != view)
			continue;
		if (json_object_size(json_get(play_json(p, e->text), "changes")) < (size_t)bft_quorum(p))
			return false;
		had_one = true;
	}
	return had_one;
}

static void need_right_prepare(struct play *p, const struct talk *t, const struct event *e, struct word w)
{
	lane_set asked = who_said(t, "view_change", w.view, WHATEVER, SLICE_NONE);
	if (slice_is(w.digest, NO_REQUEST))
		fail_word(p, &no_request, e, 0);
	if (w.number == FAR_NUMBER)
		fail_word(p, &no_end, e, 0);
	if (w.view == 0 && !((w.by | who_said(t, "pre_prepare", 0, w.number, w.digest)) & lane_bit(0)))
		fail_word(p, play_test(p)->treason.signs ? &no_order : &no_signature, e, 0);
	if (w.view > 0 && lane_set_count(asked | unseen(p, w)) < bft_quorum(p)) {
		struct wording unproven = no_view;
		unproven.lesson_rule = had_full_new_view(p, e, w.view) ? RULE_VERIFICATION : RULE_NEW_VIEW;
		fail_word(p, &unproven, e, asked);
	}
	if (w.view > 0 && contradicts_commit(p, t, w))
		explain_contradiction(p, t, e, w);
	if (who_said(t, "prepare", w.view, w.number, SLICE_NONE) & w.by)
		fail_word(p, w.number <= pbft_highest_stable(p, e) ? &below_window : &two_votes, e, 0);
}

/* A new_view holds the checkpoint that a traitor has made up: that of number 10. */
static bool has_false_state(struct play *p)
{
	FOR_EVENTS(e, p, 0, EVENT_SEND, "new_view")
		for (int node = 0; node < play_nodes(p); node++) {
			struct slice change = field_value(field_value(e->text, "changes"), play_node_name(p, node));
			struct slice digest = field_value(field_value(change, "stable"), "digest");
			if (digest.s && json_same(digest, slice_of(NO_STATE)))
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
	if (slice_is(w.type, "view_change") && w.view == FAR_VIEW)
		fail_word(p, &follows_one, e, 0);
	if (slice_is(w.type, "prepare"))
		need_right_prepare(p, t, e, w);
}

static void need_right_time(struct play *p, const struct talk *t, const struct event *e, struct word w)
{
	const struct event *left = t->left[e->src];
	bool commits = slice_is(w.type, "commit"), answers = e->kind == EVENT_REPLY && slice_is(w.type, "add_ok");
	/* Threads may send in another order than they have decided. */
	if ((commits || slice_is(w.type, "prepare")) && left && left->t_ns < e->t_ns && w.view < bft_int(left, "view") &&
		play_supports(p, EXACT_STEPS, "the check for votes in an abandoned view (rule 22)"))
		FAIL_AS(p, &left_view, .at = { e->seq, left->seq }, .n = { w.view, w.number },
			.text = { play_quote(p, w.type) });
	if (!commits && !answers)
		return;
	lane_set votes = unseen(p, w) | (commits ? who_said(t, "prepare", w.view, w.number, w.digest) :
		who_said(t, "commit", WHATEVER, w.number, SLICE_NONE));
	if (lane_set_count(votes) < bft_quorum(p))
		fail_word(p, commits ? &few_prepares : &few_commits, e, votes);
}

/* Asks the rule whenever an honest node says something for the first time. */
static void need_grounds(struct play *p, word_rule rule)
{
	struct talk t = { 0 };
	if (lane_set_count(play_traitors(p)) > bft_quorum(p) / 2)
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
		if (slice_is(w.type, "view_change") && (!t.left[e->src] || bft_int(t.left[e->src], "view") < w.view))
			t.left[e->src] = e;
	}
}

/* A lie that was believed is the cause of what the ledger finds. Of a vote that came too soon, the harm says more. */
void pbft_judge_votes(struct play *p)
{
	need_grounds(p, need_no_belief);
	pbft_need_no_false_state(p);
	pbft_need_no_early_checkpoint(p);
	ledger_judge_with_causes(p, pbft_cause_of_disagreement);
	need_grounds(p, need_right_time);
	pbft_need_equal_checkpoints(p);
	pbft_need_windows(p);
	pbft_need_view_changes(p);
}

/* --- the first step: orders, and nothing after them --- */

#define STEP SOURCE_GUIDE ", part 1"
enum { ORDER_MS = 2000 };

static const struct wording
	no_number = { "Ordering: the primary assigns each request a sequence number", STEP,
		"n1 sends a pre_prepare with sequence number {0} to n2, n3 and n4",
		"it was sent to {x}",
		"when a request arrives, does n1 take the next sequence number and send a pre_prepare to every backup?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_ORDERING, .subject = SUBJECT("sequence number", "{0}", 0),
		.claims = { CLAIM('a', "got the request") } },
	odd_number = { "Ordering: sequence numbers are consecutive from 1", STEP,
	"a pre_prepare from n1 with view 0 and number {0}",
		"{a} sent {x}", "check that only n1 assigns sequence numbers, and that it starts at 1", .kind = FINDING_OTHER,
		.lesson_rule = RULE_ORDERING, .subject = SUBJECT("sequence number", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "sent another pre_prepare") } },
	same_digest = { "Digests: different requests have different digests", STEP, "a different digest for each request",
		"the requests with sequence numbers {0} and {1} have the same digest",
		"both requests add 5. Does the digest include the client ID and the msg_id?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_DIGESTS, .subject = SUBJECT("digest", "{x}", 0),
		.claims = { CLAIM('a', "used it for sequence number {0}"),
			CLAIM_WRONG('b', "used it for sequence number {1}") } };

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
				.hint = i == ADDS ? "this request is a read. Reads need sequence numbers too" :
				i > 0 && !o.to ? "does n1 increment the sequence number? If it mistook this request for a duplicate, "
				"include the client ID and the msg_id in the digest" : NULL,
				.claims = { CLAIM_NEVER(N1, o.to ? "left out a backup" : "did not assign it") });
		sent[i] = o.sent;
		for (int k = 0; k < i; k++)
			if (slice_eq(word_of(p, sent[k]).digest, word_of(p, sent[i]).digest))
				FAIL_AS(p, &same_digest, .at = { sent[k]->seq, sent[i]->seq }, .n = { k + 1, i + 1 },
					.text = { pbft_brief_digest(p, sent[i]) });
	}
}
