/* tendermint_scripts.c - the grader plays n1 to n3 against n4. At height 1, n1 proposes in rounds 0 and 4, n2 in
 * round 1, n3 in round 2, and n4 in round 3. */
#include "parts/bft_malformed.h"
#include "tendermint.h"

#include "inject.h"
#include "situation.h"

static const struct wording
	no_prevote = { "Prevote: a validator prevotes for a valid proposal", TENDERMINT_PAPER ", line 22",
		"a prevote for {x} at height 1, round {0}, with \"by\":\"n4\"", BFT_NOTHING_SENT,
		"what did your validator do with this message? Does your validator take the author from `by`, and not from "
		"`src`? Does it name a request as in \"c1-1\"?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_PREVOTE },
	no_precommit = { "Precommit: a validator precommits after a polka", TENDERMINT_PAPER ", line 36",
		"a precommit for {x} in round {0}, after prevotes from n1, n2 and n4 itself", BFT_NOTHING_SENT,
		"which prevotes did your validator count? Does your validator count its own prevote? Does it accept a valid "
		"vote after a forged copy?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_PRECOMMIT },
	no_reply = { "Decision: 2f + 1 precommits decide a value", TENDERMINT_PAPER ", line 49",
		"a reply to request {x}, after precommits from n1, n2 and n4 itself", BFT_NOTHING_SENT,
		"does your validator count its own precommit, and execute the request that the value names?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_DECISION },
	no_skip = { "Round synchronization: f + 1 validators in a later round are followed", TENDERMINT_PAPER ", line 55",
		"a prevote in round {0}, which has a proposal and messages from two validators", BFT_NOTHING_SENT,
		"does your validator keep messages for later rounds, and start a round that f + 1 validators have reached? "
		"If it is locked on another value, it prevotes nil",
		.kind = FINDING_OTHER, .lesson_rule = RULE_SYNCHRONIZATION },
	no_unlock = { "Locking: a later polka releases a lock", TENDERMINT_PAPER ", line 28",
		"a prevote for {x} in round {0}. Its polka in round 1 is later than n4's lock from round 0", BFT_NOTHING_SENT,
		"does your validator accept a proposal whose valid_round has a polka and is at least its locked round?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_LOCKED_PREVOTE },
	no_valid_value = { "Valid value: a proposer repeats the last value that had a polka", TENDERMINT_PAPER ", line 15",
		"a proposal for {x} in round 3 with \"valid_round\":0", "n4 had sent no such proposal by {@a}",
		"does your validator record valid_value and valid_round at a polka, and propose them in its turn?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_VALID_VALUE },
	no_late_reply = { "Decision: 2f + 1 precommits decide a value", TENDERMINT_PAPER ", line 49",
		"a reply to request {x}, which has three precommits in another round than n4's own", BFT_NOTHING_SENT,
		"does your validator decide on the precommits of any one round, earlier or later? If the request comes after "
		"them, does it apply the rules again?", .kind = FINDING_OTHER, .lesson_rule = RULE_DECISION },
	no_early_vote = { "Prevote: a validator prevotes for a valid proposal", TENDERMINT_PAPER ", line 22",
		"a prevote and a precommit at height 3, whose messages arrived before that height and before their request",
		BFT_NOTHING_SENT, "does your validator keep messages for later heights, and apply every rule again after a "
		"decision, a request and its own vote?", .kind = FINDING_OTHER, .lesson_rule = RULE_PREVOTE },
	no_oldest = { "Proposal: a proposer proposes its oldest waiting request", SOURCE_GUIDE ", part 1",
		"a proposal for {x} at height 4", BFT_NOTHING_SENT,
		"does your validator start the next height if a request waits, and propose the one that arrived first?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_PROPOSAL },
	no_locked_prevote = { "Locking: a validator prevotes for its locked value", TENDERMINT_PAPER ", line 23",
		"a prevote for {x} in round {0}, since n4 is locked on it", BFT_NOTHING_SENT,
		"does your validator accept a proposal for its locked value, whatever its valid_round?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_LOCKED_PREVOTE },
	kept_lock = { "Locking: each height starts without a lock", TENDERMINT_PAPER ", line 53",
		"a prevote for {x} at height 2", BFT_NOTHING_SENT,
		"does a decision reset the round, the lock and the valid value?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_LOCK },
	other_polka = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", line 28",
		"no prevote for the proposal of round {0}. The polka of its valid_round was for nil or for the locked value",
		BFT_SENT, "does your validator count the prevotes of valid_round for the proposed value only? A polka for nil "
		"releases nothing", .kind = FINDING_SAFETY, .lesson_rule = RULE_VALID_ROUND },
	nil_released = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", line 44",
		"no prevote for the proposal of round 12. n4 locked another value in round 0, and the only later polka was "
		"for nil", BFT_SENT, "does your validator keep its lock after a polka for nil?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_LOCK },
	trusted_gossip = { "Authentication: messages with invalid signatures are ignored", SOURCE_GUIDE ", part 4",
		"no reply to this request. Its precommits came in n1's gossip, with signatures for another value", BFT_SENT,
		"does your validator verify the signature of each message inside a gossip message?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_RELAYED },
	counted_prevotes = { "Quorum: each validator counts once", TENDERMINT_PAPER ", line 36",
		"no precommit for the value: only n1 and n4 have prevoted for it", BFT_SENT ", after n1 repeated its prevote",
		"does your validator count distinct authors of one value, rather than messages, and require 2f + 1?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_PRECOMMIT },
	counted_precommits = { "Quorum: each validator counts once", TENDERMINT_PAPER ", line 49",
		"no reply: only n1 and n4 have precommitted in round 0", BFT_SENT,
		"does your validator require precommits from 2f + 1 distinct authors in one round?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_DECISION },
	not_waiting = { "Validity: validators prevote only for a waiting request", TENDERMINT_PAPER ", line 23",
		"no prevote at height 2 for a request that is already executed, or that no client sent", BFT_SENT,
		"before it prevotes, does your validator check that it holds the request, and has not executed it?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALIDITY },
	wrong_proposer = { "Validity: only the round's proposer may propose", TENDERMINT_PAPER ", line 22",
		"no prevote for n2's proposal in round 0, whose proposer is n1", BFT_SENT,
		"does your validator check that the proposal's author is node_ids[(height - 1 + round) % n]?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_PREVOTE },
	forged = { "Authentication: messages with invalid signatures are ignored", SOURCE_GUIDE ", Messages",
		"no precommit: the prevotes by n2 and n3 have another key, or a signature that is incomplete or for another "
		"message", BFT_SENT, "does your validator verify each signature with the key of the author in `by`, and "
		"compare all 32 digits?", .kind = FINDING_SAFETY, .lesson_rule = RULE_AUTHENTICATION },
	stalled = { "Robustness: a validator survives malformed messages", SOURCE_GUIDE ", Messages",
		"a reply to request {x}, after malformed messages and then valid precommits from n1 and n2", BFT_NOTHING_SENT,
		"what did your validator do with the malformed messages? Does your validator ignore a message with a missing "
		"or mistyped field, and go on to the next one? Does it survive extreme numbers and long strings, and keep n1's "
		"precommit while n3 sends many useless votes?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_MALFORMED },
	followed_one = { "Round synchronization: one validator cannot force a new round", TENDERMINT_PAPER ", line 55",
		"no prevote in round 1, since only n2 has sent messages for it", BFT_SENT,
		"does your validator wait for f + 1 distinct authors before it skips to a later round?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_SYNCHRONIZATION },
	dropped_lock = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", line 23",
		"a prevote for nil in round 1, since n4 precommitted another value in round 0", BFT_SENT,
		"does your validator lock the value that it precommits, and keep the lock from round to round?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_LOCK },
	believed_round = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", line 28",
		"no prevote for the proposal of round 2. It claims valid_round 1, but that round had no polka", BFT_SENT,
		"before it unlocks, does your validator hold 2f + 1 prevotes for the value from valid_round?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALID_ROUND },
	stale_lock = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", line 38",
		"a prevote for nil in round 9: the proposal's polka is from round 6, and n4 last precommitted in round 8",
		BFT_SENT, "does each precommit for a value set locked_round, also if that value is locked already?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_LOCK },
	stale_valid_value = { "Valid value: a proposer repeats the last value that had a polka",
		TENDERMINT_PAPER ", line 42",
		"a proposal in round {0} for {y} with \"valid_round\":{1}", BFT_SENT,
		"does every polka for a value set both valid_value and valid_round, also if the value is the same? Does a "
		"decision reset them?", .lesson_rule = RULE_VALID_VALUE, .subject = SUBJECT("round", "{0}", 0),
		.kind = FINDING_OTHER, .claims = { CLAIM_WRONG('a', "proposed {z}") } },
	no_turn = { "Round synchronization: f + 1 validators in a later round are followed", TENDERMINT_PAPER ", line 55",
		"a proposal in round {0}, whose proposer is n4, after votes from two validators for that round",
		BFT_NOTHING_SENT,
		"does your validator count the authors of all types of message, in any later round, however far ahead?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_SYNCHRONIZATION },
	followed_highest = { "Round synchronization: one validator cannot force a new round", TENDERMINT_PAPER ", line 55",
		"no proposal in round {0}, since only n3 has sent a message for it", BFT_SENT,
		"does your validator count the authors for each later round separately?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_SYNCHRONIZATION },
	no_far_reply = { "Decision: 2f + 1 precommits decide a value", TENDERMINT_PAPER ", line 49",
		"a reply to request {x}. Its precommits arrived many heights early, and its client has other requests",
		BFT_NOTHING_SENT, "does your validator keep the messages of every later height? Does it tell requests apart by "
		"their whole value?", .kind = FINDING_OTHER, .lesson_rule = RULE_PREVOTE },
	older_polka = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", line 29",
		"a prevote for nil in round 5: the proposal's polka is from round 0, and n4's lock from round 4", BFT_SENT,
		"does your validator compare valid_round with its locked round, and move its lock with each precommit?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_LOCKED_PREVOTE };

const char *tendermint_members(struct play *p, const char *type, int height, int round, const char *value)
{
	return play_text(p, "\"type\":\"%s\",\"height\":%d,\"round\":%d,\"value\":\"%s\"", type, height, round, value);
}

static const char *members(struct bft_script *s, const char *type, int round, const char *value)
{
	return tendermint_members(s->play, type, 1, round, value);
}

void tendermint_vote(struct bft_script *s, int author, const char *type, int round, const char *value)
{
	bft_send(s, author, members(s, type, round, value));
}

void tendermint_propose(struct bft_script *s, int height, int round, const char *value, int valid_round)
{
	bft_send(s, tendermint_proposer(s->play, height, round), play_text(s->play, "%s,\"valid_round\":%d",
		tendermint_members(s->play, "proposal", height, round, value), valid_round));
}

/* From n1 and the validators after it. */
static void vote_at(struct bft_script *s, int authors, const char *type, int height, int round, const char *value)
{
	bft_send_from(s, N1, authors - 1, tendermint_members(s->play, type, height, round, value));
}

/* n4 prevotes for the newer request, which it would not propose by itself. */
static void open_round_0(struct bft_script *s)
{
	tendermint_propose(s, 1, 0, s->newer, -1);
	bft_expect(s, IN_ROUND("prevote", 0, s->newer), &no_prevote);
	need_signed_by_any(s->play, "prevote");
}

static void complete_polka(struct bft_script *s, int round, const char *value)
{
	tendermint_vote(s, N1, "prevote", round, value);
	tendermint_vote(s, N2, "prevote", round, value);
	bft_expect(s, IN_ROUND("precommit", round, value), &no_precommit);
}

static struct bft_script *locked_in_round_0(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	open_round_0(s);
	complete_polka(s, 0, s->newer);
	return s;
}

void tendermint_play_prevote(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	open_round_0(s);
}

/* From height 2 on, messages arrive before their height and their request. n4 may prevote nil for an unknown one. */
void tendermint_play_early_messages(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	tendermint_propose(s, 3, 0, "c4-1", -1);
	vote_at(s, 2, "prevote", 3, 0, "c4-1");
	vote_at(s, 3, "precommit", 2, 1, "c3-1");
	bft_expect(s, BFT_REPLY(bft_request(s, 3)), &no_late_reply);
	const char *fourth = bft_request(s, 4);
	const struct event *prevote = bft_expect(s, BFT_MATCH("prevote", "height", 3, NULL), &no_early_vote);
	if (strcmp(bft_string(s->play, prevote, "value"), fourth) == 0)
		bft_expect(s, BFT_MATCH("precommit", "height", 3, fourth), &no_early_vote);
	bft_request(s, 5);
	vote_at(s, 3, "precommit", 3, 0, fourth);
	bft_expect(s, BFT_MATCH("proposal", "height", 4, s->older), &no_oldest);
}

/* The precommits arrive highest first. The first value is a prefix of the next ten. */
void tendermint_play_far_heights(struct play *p)
{
	enum { FIRST_HEIGHT = 5, HEIGHTS = 21 };
	struct bft_script *s = bft_script_of(p);
	const char *values[HEIGHTS];
	for (int i = 0; i < HEIGHTS; i++)
		values[i] = bft_request_with_id(s, i ? 999 + i : 100);
	for (int i = HEIGHTS; i-- > 0;)
		vote_at(s, 3, "precommit", FIRST_HEIGHT + i, 0, values[i]);
	vote_at(s, 3, "precommit", FIRST_HEIGHT - 1, 0, s->older);
	for (int i = 0; i < HEIGHTS; i++)
		bft_expect(s, BFT_REPLY(values[i]), &no_far_reply);
}

void tendermint_play_quorum(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	open_round_0(s);
	for (int i = 0; i < 3; i++)
		tendermint_vote(s, N1, "prevote", 0, s->newer);
	tendermint_vote(s, N3, "prevote", 0, s->older);
	bft_forbid(s, IN_ROUND("precommit", 0, s->newer), &counted_prevotes);
	complete_polka(s, 0, s->newer);
	for (int i = 0; i < 3; i++)
		tendermint_vote(s, N1, "precommit", 0, s->newer);
	tendermint_vote(s, N3, "precommit", 1, s->newer);
	bft_forbid(s, BFT_REPLY(NULL), &counted_precommits);
	tendermint_vote(s, N2, "precommit", 0, s->newer);
	bft_expect(s, BFT_REPLY(s->newer), &no_reply);
}

void tendermint_play_invalid_values(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	const char *const invalid[] = { s->newer, "c99-1" };
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++) {
		tendermint_propose(s, 2, 0, invalid[i], -1);
		bft_forbid(s, BFT_MATCH("prevote", "height", 2, invalid[i]), &not_waiting);
	}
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

static const char *useless_vote(struct play *p, int index)
{
	return tendermint_members(p, "prevote", 2 + index, 0, BFT_NIL);
}

/* n4 has seen the borrowed signatures in valid messages, or gets those later. */
static void forge_prevote(struct bft_script *s, int author)
{
	struct play *p = s->play;
	const char *prevote = members(s, "prevote", 0, s->newer), *later = tendermint_members(p, "prevote", 2, 0, s->newer);
	bft_deliver(s, author, N1, prevote);
	bft_send_near_misses(s, author, prevote);
	bft_send(s, author, later);
	bft_send_with_sig(s, author, play_signature(p, author, later), prevote);
	bft_send_with_sig(s, author, play_signature(p, author, prevote), members(s, "prevote", 0, s->older));
}

void tendermint_play_forgery(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	bft_send(s, N2, play_text(p, "%s,\"valid_round\":-1", members(s, "proposal", 0, s->older)));
	bft_forbid(s, IN_ROUND("prevote", 0, s->older), &wrong_proposer);
	open_round_0(s);
	forge_prevote(s, N2);
	forge_prevote(s, N3);
	bft_forbid(s, IN_ROUND("precommit", 0, s->newer), &forged);
	complete_polka(s, 0, s->newer);
}

void tendermint_play_malformed(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	send_malformed(s);
	tendermint_vote(s, N1, "precommit", 0, s->newer);
	bft_flood(s, N3, useless_vote);
	tendermint_vote(s, N2, "precommit", 0, s->newer);
	bft_expect(s, BFT_REPLY(s->newer), &stalled);
}

/* n4 is still locked from round 0. */
void tendermint_play_nil_polka(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	tendermint_propose(s, 1, 4, s->newer, -1);
	tendermint_vote(s, N2, "prevote", 4, BFT_NIL);
	bft_expect(s, IN_ROUND("prevote", 4, s->newer), &no_locked_prevote);
	vote_at(s, 3, "prevote", 1, 4, BFT_NIL);
	for (int round = 6; round <= 10; round += 4) {
		tendermint_propose(s, 1, round, s->older, round == 6 ? 4 : 0);
		tendermint_vote(s, N1, "prevote", round, BFT_NIL);
		bft_forbid(s, IN_ROUND("prevote", round, s->older), &other_polka);
	}
}

void tendermint_play_after_nil(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	tendermint_propose(s, 1, 12, s->older, -1);
	tendermint_vote(s, N2, "prevote", 12, BFT_NIL);
	bft_forbid(s, IN_ROUND("prevote", 12, s->older), &nil_released);
}

void tendermint_play_late_decision(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	vote_at(s, 3, "precommit", 1, 0, s->newer);
	bft_expect(s, BFT_REPLY(s->newer), &no_late_reply);
	tendermint_propose(s, 2, 0, s->older, -1);
	bft_expect(s, BFT_MATCH("prevote", "height", 2, s->older), &kept_lock);
}

void tendermint_play_lock(struct play *p)
{
	struct bft_script *s = locked_in_round_0(p);
	tendermint_propose(s, 1, 1, s->older, -1);
	tendermint_vote(s, N2, "prevote", 1, s->older);
	bft_forbid(s, IN_ROUND("prevote", 1, NULL), &followed_one);
	tendermint_vote(s, N3, "prevote", 1, s->older);
	bft_expect(s, IN_ROUND("prevote", 1, NULL), &no_skip);
	bft_forbid(s, IN_ROUND("prevote", 1, s->older), &dropped_lock);
	tendermint_propose(s, 1, 2, s->older, 1);
	tendermint_vote(s, N2, "prevote", 2, BFT_NIL);
	tendermint_vote(s, N3, "prevote", 2, s->older);
	bft_forbid(s, IN_ROUND("prevote", 2, s->older), &believed_round);
}

/* n4 precommits its locked value again in round 8, and only then sees the polka of round 6 for the other value. */
void tendermint_play_renewed_lock(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	tendermint_propose(s, 1, 8, s->older, 4);
	complete_polka(s, 8, s->older);
	vote_at(s, 3, "prevote", 1, 6, s->newer);
	tendermint_propose(s, 1, 9, s->newer, 6);
	tendermint_vote(s, N3, "prevote", 9, s->newer);
	bft_forbid(s, IN_ROUND("prevote", 9, s->newer), &stale_lock);
}

void tendermint_play_unlock(struct play *p)
{
	struct bft_script *s = locked_in_round_0(p);
	tendermint_propose(s, 1, 1, s->older, -1);
	tendermint_vote(s, N2, "prevote", 1, s->older);
	tendermint_vote(s, N3, "prevote", 1, s->older);
	tendermint_propose(s, 1, 4, s->older, 1);
	tendermint_vote(s, N3, "prevote", 4, BFT_NIL);
	tendermint_vote(s, N1, "prevote", 4, s->older);
	tendermint_vote(s, N1, "prevote", 1, s->older); /* completes the polka after n4 has left round 1 */
	bft_expect(s, IN_ROUND("prevote", 4, s->older), &no_unlock);
	complete_polka(s, 4, s->older);
	tendermint_propose(s, 1, 5, s->newer, 0);
	tendermint_vote(s, N2, "prevote", 5, s->newer);
	tendermint_vote(s, N3, "prevote", 5, BFT_NIL);
	bft_forbid(s, IN_ROUND("prevote", 5, s->newer), &older_polka);
}

static void check_proposal(struct bft_script *s, const struct event *e, const char *value, int valid_round)
{
	if (strcmp(bft_string(s->play, e, "value"), value) != 0 || bft_int(e, "valid_round") != valid_round)
		FAIL_AS(s->play, &stale_valid_value, .at = { e->seq }, .n = { bft_int(e, "round"), valid_round },
			.text = { play_quote(s->play, e->text), value,
				play_text(s->play, "%s from %lld", play_quote(s->play, slice_of(bft_string(s->play, e, "value"))),
				(long long)bft_int(e, "valid_round")) });
}

/* n1 and n2 take n4 to a round in which it proposes. */
static void need_proposal(struct bft_script *s, int height, int round, const char *value, int valid_round)
{
	vote_at(s, 2, "precommit", height, round, BFT_NIL);
	check_proposal(s, bft_expect(s, IN_ROUND("proposal", round, NULL), &no_turn), value, valid_round);
}

static void replace_valid_value(struct bft_script *s)
{
	for (int round = 5; round <= 9; round += 4) {
		tendermint_propose(s, 1, round, s->older, round == 5 ? -1 : 5);
		vote_at(s, 3, "prevote", 1, round, s->older);
		need_proposal(s, 1, round + 2, s->older, round);
	}
}

void tendermint_play_far_round(struct play *p)
{
	enum { FAR_ROUND = 303 };
	struct bft_script *s = bft_script_of(p);
	tendermint_vote(s, N3, "prevote", FAR_ROUND, BFT_NIL);
	tendermint_vote(s, N1, "prevote", 12, BFT_NIL);
	bft_forbid(s, IN_ROUND("proposal", FAR_ROUND, NULL), &followed_highest);
	need_proposal(s, 1, FAR_ROUND, s->older, 9);
	vote_at(s, 3, "precommit", 1, 9, s->older);
	need_proposal(s, 2, 2, s->newer, -1);
}

void tendermint_play_valid_value(struct play *p)
{
	struct bft_script *s = locked_in_round_0(p);
	tendermint_vote(s, N1, "prevote", 3, BFT_NIL);
	tendermint_vote(s, N2, "prevote", 3, BFT_NIL);
	check_proposal(s, bft_expect(s, IN_ROUND("proposal", 3, s->newer), &no_valid_value), s->newer, 0);
	replace_valid_value(s);
}

/* --- scripts that follow a workload --- */

struct bft_script tendermint_take_over(struct play *p, int *height)
{
	enum { SETTLE_MS = 500, HEIGHT_MAX = 1000 };
	play_for(p, SETTLE_MS);
	uint64_t since = trace_count(play_trace(p));
	*height = 1;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "precommit")
		if (bft_is_correct(p, e->src) && bft_int(e, "height") >= *height && bft_int(e, "height") < HEIGHT_MAX)
			*height = (int)bft_int(e, "height") + 1;
	struct bft_script s = bft_script_begin(p);
	s.since = since;
	return s;
}

/* The two values have the same length. */
static const char *with_other_value(struct play *p, struct slice text, const char *old, const char *value)
{
	char *copy = arena_zero(play_arena(p), text.n + 1);
	memcpy(copy, text.s, text.n);
	for (char *at = strstr(copy, old); at; at = strstr(at + 1, old))
		memcpy(at, value, strlen(old));
	return copy;
}

/* The format of gossip is the learner's. So n4 gets precommits for a request that it lacks, and gossips them. The
 * Byzantine n1 returns that gossip with the value of a waiting request in their place. */
void tendermint_play_forged_gossip(struct play *p)
{
	enum { GOSSIP_WAIT_MS = 1200 };
	int height;
	struct bft_script s = tendermint_take_over(p, &height);
	const char *missing = play_text(p, "c9%s", s.newer + strlen("c2"));
	vote_at(&s, 3, "precommit", height, 0, missing);
	play_for(p, GOSSIP_WAIT_MS);
	const struct event *gossip = message_since(p, s.last, EVENT_SEND, "gossip", lane_bit(N4), lane_bit(N1));
	if (!play_sometimes(p, gossip, "n4 gets its own gossip back with altered votes"))
		return;
	s.last = play_inject(p, &(struct injection){ N1, N4, with_other_value(p, gossip->text, missing, s.newer),
		"altered gossip", true });
	bft_forbid(&s, BFT_REPLY(s.newer), &trusted_gossip);
}
