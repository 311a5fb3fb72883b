/* hotstuff_pacemaker.c - a script (bft.h) in which n4's timer expires. Its older request waits throughout. */
#include "hotstuff.h"

#include "loops.h"
#include "scene.h"

#define GUIDE SOURCE_GUIDE ", parts 3 and 4"

enum { T = BFT_TIMEOUT_MS, LAST_VIEW = VIEWS_PER_TURN - 1, OWN_VIEW = 30, FAR_VIEW = 90 };

static const struct wording
	first_timeout = { "Pacemaker: a replica times out after timeout_ms in one view", GUIDE,
		"a new_view 900 ms after the view has changed", "the view changed at {@a}, and n4 sent {x}",
		"does the timer restart when the view changes, and only then? A repeated proposal or QC, a vote, a new_view or "
		"a request must not restart it", .kind = FINDING_OTHER,
		.lesson_rule = RULE_TIMEOUT },
	further_timeout = { "Pacemaker: a stalled replica repeats its new_view", GUIDE,
		"another new_view after each further timeout", "n4 timed out at {@a}, and then sent {x}",
		"does your replica restart the timer after each timeout?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_BROADCAST },
	wrong_request = { "Pacemaker: a new_view asks the right leader", GUIDE,
		"a new_view for view {0} to {y}, with a QC for view {1}", "n4 sent {x} to {z} at {@a}", NULL,
		.kind = FINDING_OTHER, .lesson_rule = RULE_NEXT_LEADER, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "asked {z} for view {2}") } },
	stopped_voting = { "Pacemaker: a replica keeps voting after a timeout", GUIDE, "a vote in view {0}",
		"n4 sent none within 3 s of the proposal, which was sent at {@a}",
		"a new_view promises nothing. Does it change your replica's view, or its last voted view?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_NEXT_LEADER },
	no_tc = { "Pacemaker: a new_view carries the highest TC", GUIDE,
		"a `tc` for view 10, which n1 has shown n4", BFT_SENT,
		"does your replica keep the highest TC of every message, and attach it?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_NEXT_LEADER, .subject = SUBJECT("TC", "for view 10", 0),
		.claims = { CLAIM_LACKS('a', "did not attach it") } },
	few_requests = { "Pacemaker: a view starts only with a certificate", GUIDE,
		"no proposal: only n1 has asked for view 30. The other requests are forged, or for view 20", BFT_SENT,
		"does your replica verify each new_view, and count its author once and for one view?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_TAKING_OVER },
	no_proposal = { "Pacemaker: 2f + 1 new_view messages start a view", GUIDE,
		"a proposal in view 30, which n4 leads and three replicas have asked for",
		"n4 sent none within 3 s of the last new_view, which was sent at {@a}",
		"does your replica form a TC from new_view messages, whatever QCs they carry, and then propose?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_TAKING_OVER },
	old_parent = { "Pacemaker: a new leader builds on the highest QC", HOTSTUFF_PAPER "section 4.3",
		"a proposal on top of the block of view 9, whose QC came in n2's new_view", BFT_SENT,
		"does the leader learn the QC of every new_view, and keep the highest?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_TAKING_OVER, .subject = SUBJECT("QC", "for view 9", 0),
		.claims = { CLAIM_LACKS('a', "built on another QC") } },
	older_tc = { "Pacemaker: a replica's view never decreases", GUIDE,
		"no new_view yet: n4 is in view 90, although an old message with a TC for view 10 has arrived", BFT_SENT,
		"does your replica keep its highest TC when a lower one arrives?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_TIMEOUT },
	long_timeout = { "Pacemaker: a replica times out after timeout_ms in one view", GUIDE,
		"a new_view 900 ms after the QC for view 90", "that QC arrived at {@a}, and n4 sent {x}",
		"does the timeout count only the views since the highest QC, so that a new QC shortens it again?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_TIMEOUT },
	no_own_tc = { "Pacemaker: 2f + 1 new_view messages start a view", GUIDE,
		"a new_view for view 130, since three replicas have asked all for view 120", "n4 sent none within 9 s of {@a}",
		"does every replica form a TC from 2f + 1 new_view messages, not only the leader of that view?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_BROADCAST, .subject = SUBJECT("view", "130", 0) },
	constant_timeout = { "Pacemaker: the timeout grows with each failed turn", GUIDE,
		"no new_view within 1.8 s, since eight turns have passed without a QC", BFT_SENT,
		"does your replica add timeout_ms for every ten views since its highest QC?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_TIMEOUT };

#define NEW_VIEW BFT_MATCH(.type = "new_view")

/* Waits, and returns the receivers of all copies of this message. */
static lane_set receivers_after(struct bft_script *s, const struct event *first, int64_t ms)
{
	lane_set to = 0;
	play_for(s->play, ms);
	FOR_TRACE(e, play_trace(s->play), first->seq)
		if (bft_is_authored(s->play, e, "new_view") && e->dst != N4 && bft_int(e, "view") == bft_int(first, "view"))
			to |= lane_bit(e->dst);
	return to;
}

static const struct event *expect_request(struct bft_script *s, struct bft_wait wait, int64_t view, lane_set to,
	int64_t qc_view)
{
	struct play *p = s->play;
	s->since = trace_count(play_trace(p));
	const struct event *e = bft_expect_after(s, NEW_VIEW, wait, wait.least_ms ? &first_timeout : &further_timeout);
	lane_set receivers = receivers_after(s, e, 1);
	if (to & ~receivers)
		receivers = receivers_after(s, e, HOTSTUFF_COPIES_MS);
	const char *hint = NULL;
	if (receivers != to || bft_int(e, "view") != view)
		hint = wait.least_ms ? "does the first timeout in each view ask only the next leader, counting from the view "
			"after a vote?" : "does each further timeout ask all replicas, counting from the current view?";
	else if (hotstuff_view_in(e, "qc") != qc_view)
		hint = "does a new_view carry the highest QC?";
	if (hint)
		FAIL_AS(p, &wrong_request, .at = { e->seq }, .n = { view, qc_view, bft_int(e, "view") }, .hint = hint,
			.text = { play_quote(p, e->text), say_nodes(p, to), say_nodes(p, receivers) },
			.lesson_rule = wait.least_ms ? RULE_NEXT_LEADER : RULE_BROADCAST);
	return e;
}

/* In view 2, the Byzantine leader n1 sends a valid message of each type. None of them changes the view. */
static void stall_view_2(struct bft_script *s)
{
	struct play *p = s->play;
	struct hotstuff_block first = hotstuff_propose(s, HOTSTUFF_GENESIS, 1, s->newer);
	struct hotstuff_block second = hotstuff_propose(s, first, 2, BFT_NIL);
	bft_send(s, N1, hotstuff_members(p, "vote", second));
	bft_send(s, N1, play_text(p, "\"type\":\"sync\",\"qc\":%s", hotstuff_qc(p, first)));
	bft_send(s, N1, play_text(p, "%s,\"qc\":%s",
		hotstuff_members(p, "new_view", (struct hotstuff_block){ VIEWS_PER_TURN, BFT_NIL, BFT_NIL }),
		hotstuff_qc(p, first)));
}

/* Fills in the blocks of the first turn. n4 times out in view 2, and three times in view 9. */
static void time_out(struct bft_script *s, struct hotstuff_block *blocks)
{
	const lane_set others = lane_bit(N1) | lane_bit(N2) | lane_bit(N3);
	for (int view = 1; view <= LAST_VIEW; view++) {
		blocks[view] = hotstuff_propose(s, blocks[view - 1], view, view == 1 ? s->newer : BFT_NIL);
		if (view == 2)
			expect_request(s, (struct bft_wait){ s->last, T, 2 * T, stall_view_2 }, 10, lane_bit(N2), 1);
		if (view == 3)
			bft_expect(s, BFT_MATCH("vote", "view", view, NULL), &stopped_voting);
	}
	const struct event *e = expect_request(s, (struct bft_wait){ s->last, T, 2 * T, bft_request_more }, 20,
		lane_bit(N3), 8);
	for (int i = 0; i < 2; i++)
		e = expect_request(s, (struct bft_wait){ e->seq, 0, 10 * T, NULL }, 10, others, 8);
}

static void ask(struct bft_script *s, int author, int signer, int64_t view, struct hotstuff_block certified)
{
	struct play *p = s->play;
	bft_deliver(s, author, signer, play_text(p, "%s,\"qc\":%s,\"tc\":%s",
		hotstuff_members(p, "new_view", (struct hotstuff_block){ view, BFT_NIL, BFT_NIL }), hotstuff_qc(p, certified),
		hotstuff_tc(p, 10, N3)));
}

static void learn_tc(struct bft_script *s, const struct hotstuff_block *blocks)
{
	ask(s, N1, N1, 20, blocks[7]);
	const struct event *e = expect_request(s, (struct bft_wait){ s->last, T, 3 * T, NULL }, 20, lane_bit(N3), 8);
	if (hotstuff_view_in(e, "tc") != 10)
		FAIL_AS(s->play, &no_tc, .at = { e->seq }, .text = { play_quote(s->play, e->text) });
}

static void take_over(struct bft_script *s, const struct hotstuff_block *blocks)
{
	for (int author = N1; author <= N3; author++) {
		ask(s, N1, N1, OWN_VIEW, blocks[7]);
		ask(s, author, N1, OWN_VIEW, blocks[7]);
	}
	/* A vote for the same three fields must not replace n1's signature in the TC. */
	bft_send(s, N1, hotstuff_members(s->play, "vote", (struct hotstuff_block){ OWN_VIEW, BFT_NIL, BFT_NIL }));
	ask(s, N2, N2, 20, blocks[8]);
	bft_forbid(s, BFT_MATCH(.type = "proposal"), &few_requests);
	ask(s, N2, N2, OWN_VIEW, blocks[9]);
	ask(s, N3, N3, OWN_VIEW, blocks[7]);
	const struct event *e = bft_expect(s, BFT_MATCH("proposal", "view", OWN_VIEW, NULL), &no_proposal);
	if (hotstuff_view_in(e, "qc") != LAST_VIEW)
		FAIL_AS(s->play, &old_parent, .at = { e->seq }, .text = { play_quote(s->play, e->text) },
			.claims = { bft_claim_trigger(s->play, e) });
}

static void skip_turns(struct bft_script *s, struct hotstuff_block certified)
{
	struct hotstuff_block far = hotstuff_propose(s, certified, FAR_VIEW, BFT_NIL);
	s->since = s->last;
	play_for(s->play, 2 * T);
	bft_forbid(s, NEW_VIEW, &constant_timeout);
	ask(s, N1, N1, 20, certified);
	play_for(s->play, 2 * T);
	bft_forbid(s, NEW_VIEW, &older_tc);
	hotstuff_propose(s, far, FAR_VIEW + 1, BFT_NIL);
	bft_expect_after(s, NEW_VIEW, (struct bft_wait){ s->last, T, 2 * T, NULL }, &long_timeout);
	for (int author = N1; author <= N3; author++)
		ask(s, author, author, 120, far);
	if (!bft_await(s, BFT_MATCH("new_view", "view", 130, NULL), 10 * T))
		FAIL_AS(s->play, &no_own_tc, .at = { s->last }, .nodes = lane_bit(N4),
			.claims = { bft_claim_message(s->play, trace_at(play_trace(s->play), s->last)),
				CLAIM_NEVER(N4, "did not ask for it") });
}

void hotstuff_play_pacemaker(struct play *p)
{
	if (!bft_is_timed(p))
		return;
	struct bft_script s = bft_script_begin(p);
	struct hotstuff_block blocks[VIEWS_PER_TURN] = { HOTSTUFF_GENESIS };
	time_out(&s, blocks);
	learn_tc(&s, blocks);
	take_over(&s, blocks);
	skip_turns(&s, blocks[LAST_VIEW]);
	hotstuff_need_valid_messages(p, lane_bit(N4));
}
