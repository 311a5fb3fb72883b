/* hotstuff_catch_up.c - n4 commits two requests and then learns QCs that commit nothing. It must still help n3 to catch
 * up (bft_catch_up.h). Every QC has the votes of n1, n2 and n4. n1 is Byzantine. */
#include "parts/bft_catch_up.h"
#include "hotstuff.h"

static const struct wording no_vote = { "Voting: a replica votes for a safe proposal", HOTSTUFF_PAPER "section 5",
	"a vote in view {0}, whose proposal extends the highest QC", BFT_NOTHING_SENT,
	"does your replica accept a QC with its own signature, and keep voting when no request waits?",
	.kind = FINDING_OTHER, .lesson_rule = RULE_VOTE };

static const char check_ids[] = "does your replica compute the ID of each fetched block itself, and use the block only "
	"if a certified one refers to that ID?";

struct chain {
	struct bft_script script;
	struct hotstuff_block last;
	const char *proposals[2 * VIEWS_PER_TURN]; /* the signed messages, by view */
};

static void extend(struct chain *c, int view, const char *value)
{
	struct play *p = c->script.play;
	struct hotstuff_block b = { view, value, hotstuff_id(p, c->last) };
	int leader = hotstuff_leader(p, view);
	const char *members = hotstuff_proposal(p, b, hotstuff_certificate(p, "vote", c->last, "n4", N4),
		view == c->last.view + 1 ? NULL : hotstuff_tc(p, view, N3));
	c->proposals[view] = bft_signed(p, members, leader, play_signature(p, leader, members));
	c->last = b;
	bft_send(&c->script, leader, members);
	bft_expect(&c->script, BFT_MATCH("vote", "view", view, value), &no_vote);
}

void hotstuff_play_catch_up(struct play *p)
{
	if (!bft_is_timed(p))
		return;
	PLAY_STATE(p, struct chain)->script = bft_script_without_n3(p);
	play_phases(p, NULL);
}

void hotstuff_play_missed_blocks(struct play *p)
{
	struct chain *c = PLAY_STATE(p, struct chain);
	c->last = HOTSTUFF_GENESIS;
	extend(c, 1, c->script.newer);
	extend(c, 2, c->script.older);
	for (int view = 3; view <= 4; view++)
		extend(c, view, BFT_NIL);
	play_for(p, 2 * BFT_TIMEOUT_MS); /* n3 asks for view 10, so its signature exists */
	for (int view = 10; view <= 12; view++)
		extend(c, view, BFT_NIL);
	bft_need_n3_reply(&c->script, c->script.older,
		"what did n4 answer to n3, and what did n3 do with that? Only the QC for view 4 commits this request; those "
		"for views 10 and 11 commit nothing. Does the idle n4 answer a new_view with the QC of its latest commit, and "
		"supply committed blocks? Does n3 apply a QC below its highest, and repeat a lost fetch?", check_ids);
}

/* n3 gets every block of a three-chain, but not the proposal that carries its last QC. */
void hotstuff_play_missed_qc(struct play *p)
{
	enum { FIRST = 13, LAST = FIRST + 3 };
	struct chain *c = PLAY_STATE(p, struct chain);
	play_cut_off(p, lane_bit(N3));
	const char *request = bft_request(&c->script, 3);
	for (int view = FIRST; view <= LAST; view++)
		extend(c, view, view == FIRST ? request : BFT_NIL);
	for (int view = VIEWS_PER_TURN; view < LAST; view++)
		play_throw(p, N3, slice_of(c->proposals[view]));
	bft_need_n3_reply(&c->script, request, "n3 was sent the blocks up to view 15, but not the QC for that view. Does "
		"the idle n4 answer a new_view with it? Does n3 apply a QC even if it already has its block?", check_ids);
}
