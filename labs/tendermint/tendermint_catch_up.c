/* tendermint_catch_up.c - n4 decides each height in another way, and must then supply the deciding precommits to n3
 * (bft_catch_up.h). Every quorum consists of n1, n2 and n4. n1 is Byzantine. */
#include "parts/bft_catch_up.h"
#include "tendermint.h"

static const struct wording no_precommit = { "Precommit: a validator precommits after a polka",
	TENDERMINT_PAPER ", line 36", "a precommit for {x} in round {0}, after its proposal and prevotes from n1 and n2",
	BFT_NOTHING_SENT, "has your validator decided the height before, and followed n1 and n2 to this round?",
	.kind = FINDING_OTHER, .lesson_rule = RULE_PRECOMMIT };

static void vote(struct bft_script *s, const char *type, int height, int round, const char *value)
{
	bft_send_from(s, N1, N2, tendermint_members(s->play, type, height, round, value));
}

/* In a round whose proposer is n1 or n2. */
static void make_polka(struct bft_script *s, int height, int round, const char *value)
{
	tendermint_propose(s, height, round, value, -1);
	vote(s, "prevote", height, round, value);
	bft_expect(s, IN_ROUND("precommit", round, value), &no_precommit);
}

static void decide_in_earlier_round(struct bft_script *s, int height, const char *value)
{
	make_polka(s, height, 0, value);
	vote(s, "prevote", height, 1, BFT_NIL);
	vote(s, "precommit", height, 0, value);
}

static void decide_despite_lies(struct bft_script *s, int height, int round, const char *value)
{
	const char *lie = tendermint_members(s->play, "precommit", height, round, BFT_NIL);
	make_polka(s, height, round, value);
	bft_send(s, N1, lie);
	bft_deliver(s, N2, N1, tendermint_members(s->play, "precommit", height, round, value));
	vote(s, "precommit", height, round, value);
	bft_send(s, N1, lie);
	bft_deliver(s, N2, N1, tendermint_members(s->play, "precommit", height, round, value));
}

void tendermint_play_catch_up(struct play *p)
{
	if (!bft_is_timed(p))
		return;
	struct bft_script s = bft_script_without_n3(p);
	decide_in_earlier_round(&s, 1, s.newer);
	decide_despite_lies(&s, 2, 0, s.older);
	const char *last = bft_request(&s, 3);
	decide_despite_lies(&s, 3, 2, last);
	bft_need_n3_reply(&s, last, "look at n4's answers to the gossip of n3. Do they have 2f + 1 valid precommits for "
		"each height, from the round that decided it? n4 decided height 1 after it had left that round, and height 3 "
		"in round 2. If they do, does n3 decide on them, and repeat its gossip?",
		"does your validator verify every signature in a gossip message, also when it is catching up?");
}
