/* hotstuff_catch_up.c - n4 commits two requests and then learns QCs that commit nothing. It must still help n3 to catch
 * up (bft_catch_up.h). Every QC has the votes of n1, n2 and n4. n1 is Byzantine. */
#include "parts/bft_catch_up.h"
#include "hotstuff.h"

static const struct wording no_vote = { "Voting: a replica votes for a safe proposal", HOTSTUFF_PAPER "section 5",
	"a vote in view {0}, whose proposal extends the highest QC", BFT_NOTHING_SENT,
	"does your replica accept a QC with its own signature, and keep voting when no request waits?" };

static struct hotstuff_block propose(struct bft_script *s, struct hotstuff_block parent, int64_t view,
	const char *value)
{
	struct play *p = s->play;
	struct hotstuff_block b = { view, value, hotstuff_id(p, parent) };
	hotstuff_deliver(s, b, hotstuff_certificate(p, "vote", parent, "n4", N4),
		view == parent.view + 1 ? NULL : hotstuff_tc(p, view, N3));
	bft_expect(s, BFT_MATCH("vote", "view", view, value), &no_vote);
	return b;
}

void hotstuff_play_catch_up(struct play *p)
{
	if (!bft_is_timed(p))
		return;
	struct bft_script s = bft_script_without_n3(p);
	struct hotstuff_block b = propose(&s, propose(&s, HOTSTUFF_GENESIS, 1, s.newer), 2, s.older);
	for (int view = 3; view <= 4; view++)
		b = propose(&s, b, view, BFT_NIL);
	play_for(p, 2 * BFT_TIMEOUT_MS); /* n3 asks for view 10, so its signature exists */
	for (int view = 10; view <= 12; view++)
		b = propose(&s, b, view, BFT_NIL);
	bft_need_n3_reply(&s, s.older, "look at n4's answers to n3. Only the QC for view 4 commits this request; those for "
		"views 10 and 11 commit nothing. Does the idle n4 answer a new_view with the QC of its latest commit, and supply "
		"committed blocks? Does n3 apply a QC below its highest, and repeat a lost fetch?",
		"does your replica compute the ID of each fetched block itself, and use the block only if a certified one refers "
		"to that ID?");
}
