/* tendermint_scripts.c - the grader plays n1 to n3 against n4. At height 1, n1 proposes in rounds 0 and 4, n2 in
 * round 1, n3 in round 2, and n4 in round 3. */
#include "parts/bft_malformed.h"
#include "tendermint.h"

#define NOTHING_SENT "n4 sent none within 3 s of the last message, which was sent at {@a}"
#define SENT "n4 sent {x} at {@a}"

static const struct wording
	no_prevote = { "Prevote: a validator prevotes for a valid proposal", TENDERMINT_PAPER ", line 22",
		"a prevote for {x} at height 1, round {0}, with \"by\":\"n4\"", NOTHING_SENT,
		"does your validator take the author from `by`, and not from `src`? Does it name a request as in \"c1-1\"?" },
	no_precommit = { "Precommit: a validator precommits after a polka", TENDERMINT_PAPER ", line 36",
		"a precommit for {x} in round {0}, after prevotes from n1, n2 and n4 itself", NOTHING_SENT,
		"does your validator count its own prevote?" },
	no_reply = { "Decision: 2f + 1 precommits decide a value", TENDERMINT_PAPER ", line 49",
		"a reply to request {x}, after precommits from n1, n2 and n4 itself", NOTHING_SENT,
		"does your validator count its own precommit, and execute the request that the value names?" },
	no_skip = { "Round synchronization: f + 1 validators in a later round are followed", TENDERMINT_PAPER ", line 55",
		"a prevote in round {0}, which has a proposal and messages from two validators", NOTHING_SENT,
		"does your validator keep messages for later rounds, and start a round that f + 1 validators have reached? "
		"If it is locked on another value, it prevotes nil" },
	no_unlock = { "Locking: a later polka releases a lock", TENDERMINT_PAPER ", line 28",
		"a prevote for {x} in round {0}. Its polka in round 1 is later than n4's lock from round 0", NOTHING_SENT,
		"does your validator accept a proposal whose valid_round has a polka and is at least its locked round?" },
	no_valid_value = { "Valid value: a proposer repeats the last value that had a polka", TENDERMINT_PAPER ", line 15",
		"a proposal for {x} in round 3 with \"valid_round\":0", "n4 had sent no such proposal by {@a}",
		"does your validator record valid_value and valid_round at a polka, and propose them in its turn?" },
	no_late_reply = { "Decision: 2f + 1 precommits decide a value", TENDERMINT_PAPER ", line 49",
		"a reply to request {x}, which has three precommits in another round than n4's own", NOTHING_SENT,
		"does your validator decide on the precommits of any one round, earlier or later? If the request comes after "
		"them, does it apply the rules again?" },
	no_early_vote = { "Prevote: a validator prevotes for a valid proposal", TENDERMINT_PAPER ", line 22",
		"a prevote and a precommit at height 3, whose messages arrived before that height and before their request",
		NOTHING_SENT, "does your validator keep messages for later heights, and apply every rule again after a decision, "
		"a request and its own vote?" },
	no_oldest = { "Proposal: a proposer proposes its oldest waiting request", "the lab's guide, part 1",
		"a proposal for {x} at height 4", NOTHING_SENT,
		"does your validator start the next height if a request waits, and propose the one that arrived first?" },
	no_locked_prevote = { "Locking: a validator prevotes for its locked value", TENDERMINT_PAPER ", line 23",
		"a prevote for {x} in round {0}, since n4 is locked on it", NOTHING_SENT,
		"does your validator accept a proposal for its locked value, whatever its valid_round?" },
	kept_lock = { "Locking: each height starts without a lock", TENDERMINT_PAPER ", line 53",
		"a prevote for {x} at height 2", NOTHING_SENT,
		"does a decision reset the round, the lock and the valid value?" },
	other_polka = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", line 28",
		"no prevote for the proposal of round {0}. The polka of its valid_round was for nil or for the locked value", SENT,
		"does your validator count the prevotes of valid_round for the proposed value only? A polka for nil releases "
		"nothing" },
	counted_prevotes = { "Quorum: each validator counts once", TENDERMINT_PAPER ", line 36",
		"no precommit for the value: only n1 and n4 have prevoted for it", SENT ", after n1 repeated its prevote",
		"does your validator count distinct authors of one value, rather than messages, and require 2f + 1?" },
	counted_precommits = { "Quorum: each validator counts once", TENDERMINT_PAPER ", line 49",
		"no reply: only n1 and n4 have precommitted in round 0", SENT,
		"does your validator require precommits from 2f + 1 distinct authors in one round?" },
	not_waiting = { "Validity: validators prevote only for a waiting request", TENDERMINT_PAPER ", line 23",
		"no prevote at height 2 for a request that is already executed, or that no client sent", SENT,
		"before it prevotes, does your validator check that it holds the request, and has not executed it?" },
	wrong_proposer = { "Validity: only the round's proposer may propose", TENDERMINT_PAPER ", line 22",
		"no prevote for n2's proposal in round 0, whose proposer is n1", SENT,
		"does your validator check that the proposal's author is node_ids[(height - 1 + round) % n]?" },
	forged = { "Authentication: messages with invalid signatures are ignored", "the lab's guide, Messages",
		"no precommit: the prevotes by n2 and n3 are signed with n1's key", SENT,
		"does your validator verify each signature with the key of the author in `by`?" },
	stalled = { "Robustness: a validator survives malformed messages", "the lab's guide, Messages",
		"a reply to request {x}, after malformed messages and then valid precommits from n1 and n2", NOTHING_SENT,
		"does your validator ignore a message with a missing or mistyped field, and go on to the next one?" },
	followed_one = { "Round synchronization: one validator cannot force a new round", TENDERMINT_PAPER ", line 55",
		"no prevote in round 1, since only n2 has sent messages for it", SENT,
		"does your validator wait for f + 1 distinct authors before it skips to a later round?" },
	dropped_lock = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", line 23",
		"a prevote for nil in round 1, since n4 precommitted another value in round 0", SENT,
		"does your validator lock the value that it precommits, and keep the lock from round to round?" },
	believed_round = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", line 28",
		"no prevote for the proposal of round 2. It claims valid_round 1, but that round had no polka", SENT,
		"before it unlocks, does your validator hold 2f + 1 prevotes for the value from valid_round?" },
	older_polka = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", line 29",
		"a prevote for nil in round 5: the proposal's polka is from round 0, and n4's lock from round 4", SENT,
		"does your validator compare valid_round with its locked round, and move its lock with each precommit?" };

const char *tendermint_members(struct play *p, const char *type, int height, int round, const char *value)
{
	return play_text(p, "\"type\":\"%s\",\"height\":%d,\"round\":%d,\"value\":\"%s\"", type, height, round, value);
}

static const char *members(struct bft_script *s, const char *type, int round, const char *value)
{
	return tendermint_members(s->play, type, 1, round, value);
}

static void vote(struct bft_script *s, int author, const char *type, int round, const char *value)
{
	bft_deliver(s, author, author, members(s, type, round, value));
}

static void propose(struct bft_script *s, int author, int round, const char *value, int valid_round)
{
	bft_deliver(s, author, author,
		play_text(s->play, "%s,\"valid_round\":%d", members(s, "proposal", round, value), valid_round));
}

static void propose_at(struct bft_script *s, int height, const char *value)
{
	int author = tendermint_proposer(s->play, height, 0);
	bft_deliver(s, author, author,
		play_text(s->play, "%s,\"valid_round\":-1", tendermint_members(s->play, "proposal", height, 0, value)));
}

/* From n1 and the validators after it. */
static void vote_at(struct bft_script *s, int authors, const char *type, int height, int round, const char *value)
{
	for (int author = N1; author < authors; author++)
		bft_deliver(s, author, author, tendermint_members(s->play, type, height, round, value));
}

/* n4 prevotes for the newer request, which it would not propose by itself. */
static void open_round_0(struct bft_script *s)
{
	propose(s, N1, 0, s->newer, -1);
	bft_expect(s, IN_ROUND("prevote", 0, s->newer), &no_prevote);
	need_signed_by_any(s->play, "prevote");
}

static void complete_polka(struct bft_script *s, int round, const char *value)
{
	vote(s, N1, "prevote", round, value);
	vote(s, N2, "prevote", round, value);
	bft_expect(s, IN_ROUND("precommit", round, value), &no_precommit);
}

static struct bft_script locked_in_round_0(struct play *p)
{
	struct bft_script s = bft_script_begin(p);
	open_round_0(&s);
	complete_polka(&s, 0, s.newer);
	return s;
}

void tendermint_play_prevote(struct play *p)
{
	struct bft_script s = bft_script_begin(p);
	open_round_0(&s);
}

/* From height 2 on, messages arrive before their height and their request. n4 may prevote nil for an unknown one. */
static void deliver_early(struct bft_script *s)
{
	propose_at(s, 3, "c4-1");
	vote_at(s, 2, "prevote", 3, 0, "c4-1");
	vote_at(s, 3, "precommit", 2, 1, "c3-1");
	bft_expect(s, BFT_MATCH(.type = "add_ok", .value = bft_request(s, 3)), &no_late_reply);
	const char *fourth = bft_request(s, 4);
	const struct event *prevote = bft_expect(s, BFT_MATCH("prevote", "height", 3, NULL), &no_early_vote);
	if (strcmp(bft_string(s->play, prevote, "value"), fourth) == 0)
		bft_expect(s, BFT_MATCH("precommit", "height", 3, fourth), &no_early_vote);
	bft_request(s, 5);
	vote_at(s, 3, "precommit", 3, 0, fourth);
	bft_expect(s, BFT_MATCH("proposal", "height", 4, s->older), &no_oldest);
}

void tendermint_play_quorum(struct play *p)
{
	struct bft_script s = bft_script_begin(p);
	open_round_0(&s);
	for (int i = 0; i < 3; i++)
		vote(&s, N1, "prevote", 0, s.newer);
	vote(&s, N3, "prevote", 0, s.older);
	bft_forbid(&s, IN_ROUND("precommit", 0, s.newer), &counted_prevotes);
	complete_polka(&s, 0, s.newer);
	for (int i = 0; i < 3; i++)
		vote(&s, N1, "precommit", 0, s.newer);
	vote(&s, N3, "precommit", 1, s.newer);
	bft_forbid(&s, BFT_MATCH(.type = "add_ok"), &counted_precommits);
	vote(&s, N2, "precommit", 0, s.newer);
	bft_expect(&s, BFT_MATCH(.type = "add_ok", .value = s.newer), &no_reply);
	const char *const invalid[] = { s.newer, "c99-1" };
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++) {
		propose_at(&s, 2, invalid[i]);
		bft_forbid(&s, BFT_MATCH("prevote", "height", 2, invalid[i]), &not_waiting);
	}
	deliver_early(&s);
}

/* n3 is Byzantine. Whatever n4 makes of its messages, one validator can neither complete nor block a quorum. */
static void send_malformed(struct bft_script *s)
{
	enum { GOSSIP_WAIT_MS = 600 };
	play_for(s->play, GOSSIP_WAIT_MS); /* n4 shows its gossip format, if it has one yet */
	play_note(s->play, "malformed messages follow");
	bft_return_malformed(s);
	bft_send_malformed(s, "\"type\":\"gossip\",\"height\":1");
	bft_send_malformed_signed(s, N3, play_text(s->play, "%s,\"valid_round\":-1", members(s, "proposal", 2, s->newer)));
	bft_send_malformed_signed(s, N3, members(s, "prevote", 0, s->newer));
	bft_send_malformed_signed(s, N3, members(s, "precommit", 0, s->newer));
}

void tendermint_play_forgery(struct play *p)
{
	struct bft_script s = bft_script_begin(p);
	propose(&s, N2, 0, s.older, -1);
	bft_forbid(&s, IN_ROUND("prevote", 0, s.older), &wrong_proposer);
	open_round_0(&s);
	bft_deliver(&s, N2, N1, members(&s, "prevote", 0, s.newer));
	bft_deliver(&s, N3, N1, members(&s, "prevote", 0, s.newer));
	bft_forbid(&s, IN_ROUND("precommit", 0, s.newer), &forged);
	complete_polka(&s, 0, s.newer);
	send_malformed(&s);
	vote(&s, N1, "precommit", 0, s.newer);
	vote(&s, N2, "precommit", 0, s.newer);
	bft_expect(&s, BFT_MATCH(.type = "add_ok", .value = s.newer), &stalled);
}

/* n4 is still locked from round 0, and that round is decided after all. */
static void keep_lock_until_decision(struct bft_script *s)
{
	propose(s, N1, 4, s->newer, -1);
	vote(s, N2, "prevote", 4, BFT_NIL);
	bft_expect(s, IN_ROUND("prevote", 4, s->newer), &no_locked_prevote);
	vote_at(s, 3, "prevote", 1, 4, BFT_NIL);
	for (int round = 6; round <= 10; round += 4) {
		propose(s, N3, round, s->older, round == 6 ? 4 : 0);
		vote(s, N1, "prevote", round, BFT_NIL);
		bft_forbid(s, IN_ROUND("prevote", round, s->older), &other_polka);
	}
	vote_at(s, 3, "precommit", 1, 0, s->newer);
	bft_expect(s, BFT_MATCH(.type = "add_ok", .value = s->newer), &no_late_reply);
	propose_at(s, 2, s->older);
	bft_expect(s, BFT_MATCH("prevote", "height", 2, s->older), &kept_lock);
}

void tendermint_play_lock(struct play *p)
{
	struct bft_script s = locked_in_round_0(p);
	propose(&s, N2, 1, s.older, -1);
	vote(&s, N2, "prevote", 1, s.older);
	bft_forbid(&s, IN_ROUND("prevote", 1, NULL), &followed_one);
	vote(&s, N3, "prevote", 1, s.older);
	bft_expect(&s, IN_ROUND("prevote", 1, NULL), &no_skip);
	bft_forbid(&s, IN_ROUND("prevote", 1, s.older), &dropped_lock);
	propose(&s, N3, 2, s.older, 1);
	vote(&s, N2, "prevote", 2, BFT_NIL);
	vote(&s, N3, "prevote", 2, s.older);
	bft_forbid(&s, IN_ROUND("prevote", 2, s.older), &believed_round);
	keep_lock_until_decision(&s);
}

void tendermint_play_unlock(struct play *p)
{
	struct bft_script s = locked_in_round_0(p);
	propose(&s, N2, 1, s.older, -1);
	vote(&s, N2, "prevote", 1, s.older);
	vote(&s, N3, "prevote", 1, s.older);
	propose(&s, N1, 4, s.older, 1);
	vote(&s, N3, "prevote", 4, BFT_NIL);
	vote(&s, N1, "prevote", 4, s.older);
	vote(&s, N1, "prevote", 1, s.older); /* completes the polka after n4 has left round 1 */
	bft_expect(&s, IN_ROUND("prevote", 4, s.older), &no_unlock);
	complete_polka(&s, 4, s.older);
	propose(&s, N2, 5, s.newer, 0);
	vote(&s, N2, "prevote", 5, s.newer);
	vote(&s, N3, "prevote", 5, BFT_NIL);
	bft_forbid(&s, IN_ROUND("prevote", 5, s.newer), &older_polka);
}

void tendermint_play_valid_value(struct play *p)
{
	struct bft_script s = locked_in_round_0(p);
	vote(&s, N1, "prevote", 3, BFT_NIL);
	vote(&s, N2, "prevote", 3, BFT_NIL);
	const struct event *e = bft_expect(&s, IN_ROUND("proposal", 3, s.newer), &no_valid_value);
	if (bft_int(e, "valid_round") != 0)
		FAIL_AS(p, &no_valid_value, .at = { e->seq }, .text = { s.newer });
}
