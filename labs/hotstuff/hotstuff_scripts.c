/* hotstuff_scripts.c - the grader plays n1 to n3, which lead views 1 to 29, against n4, which leads view 30. */
#include "parts/bft_malformed.h"
#include "parts/near_signature.h"
#include "hotstuff.h"

static const struct wording
	no_vote = { "Voting: a replica votes for a safe proposal", HOTSTUFF_PAPER "section 5",
		"a vote for {x} in view {0}, with \"by\":\"n4\"", BFT_NOTHING_SENT,
		"does your replica take the author from `by`, and not from `src`? Does it accept a proposal whose QC or "
		"timeout certificate is valid and whose parent is at least as recent as its lock?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_VOTE },
	wrong_vote = { "Voting: a vote names the block and goes to the next leader", HOTSTUFF_PAPER "section 5",
		"a vote to n1 with the proposal's view, value and parent", BFT_SENT,
		"does your replica copy all three fields, and send the vote only to the leader of view + 1?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_VOTE, .subject = SUBJECT("view", "1", 0),
		.claims = { CLAIM_WRONG('a', "sent another vote") } },
	no_reply = { "Three-chain: three certified blocks in consecutive views commit", HOTSTUFF_PAPER "section 5",
		"a reply to request {x}: views 10, 11 and 12 are certified, and its block is their ancestor", BFT_NOTHING_SENT,
		"does a commit also execute the block's uncommitted ancestors, oldest first?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_THREE_CHAIN },
	voted_twice = { "No equivocation: one vote per view", HOTSTUFF_PAPER "section 6",
		"no vote for the leader's second proposal in view {0}", BFT_SENT,
		"does your replica remember the last view in which it voted, and vote only in later ones?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_NO_EQUIVOCATION },
	no_request = { "Validity: replicas vote only for client requests", SOURCE_GUIDE ", part 1",
		"no vote in view {0}, whose block names a request that no client sent", BFT_SENT,
		"before it votes, does your replica check that the value is nil or a request that it has received?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALIDITY },
	no_late_vote = { "Voting: a replica votes for a safe proposal", HOTSTUFF_PAPER "section 5",
		"a vote in view {0}, now that the request or the ancestor that it waited for has arrived",
		"n4 sent none within 3 s of that, at {@a}",
		"does your replica keep a proposal that it cannot vote for yet, and try again when a request or a block "
		"arrives? An older proposal must not replace it", .kind = FINDING_OTHER, .lesson_rule = RULE_VOTE },
	false_genesis = { "Quorum: a QC has 2f + 1 valid signatures", HOTSTUFF_PAPER "section 4.2",
		"no vote in view 1: the QC has no signatures, and its block is not the genesis block", BFT_SENT,
		"does your replica compare the value and the parent of a QC for view 0 with those of the genesis block?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALID_PROPOSALS },
	earlier_view = { "Validity: a block's view is later than its parent's", SOURCE_GUIDE ", part 1",
		"no vote in view {0}, whose QC is from that same view", BFT_SENT,
		"does your replica require a view later than the QC's, even if the proposal has a valid TC?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_PROOF_OF_VIEW },
	missed_lock = { "Locking: a replica votes only for blocks that respect its lock", HOTSTUFF_PAPER "section 4.3",
		"no vote in view {0}: a QC has locked a later block than its parent", BFT_SENT,
		"does your replica lock on every valid QC, also if it does not vote for the proposal that carries it, or if "
		"the ancestors arrive only later?", .kind = FINDING_SAFETY, .lesson_rule = RULE_LOCK },
	missing_ancestor = { "Locking: a replica knows a block's ancestors before it votes", SOURCE_GUIDE ", part 2",
		"no vote in view {0} while the block of view 41 is missing", BFT_SENT,
		"without the parent of the QC's block, your replica cannot move its lock. Does the vote wait for it?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_ANCESTORS },
	skipped_request = { "Total order: replicas execute the committed chain, oldest block first",
		HOTSTUFF_PAPER "section 5", "no reply for the block of view 16 before the request of view 15 has arrived",
		BFT_SENT, "does your replica wait for a committed request that it has not received?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_EXECUTION },
	no_late_reply = { "Execution: a replica executes every committed request", SOURCE_GUIDE ", part 2",
		"a reply to request {x}. The chain had one request twice, and then one that arrived after its commit",
		"n4 sent none within 3 s of its arrival at {@a}",
		"does your replica skip a request that it has executed, and go on executing when a missing one arrives?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_EXECUTION },
	miscounted = { "Execution: a replica executes each request once", SOURCE_GUIDE ", part 2",
		"number 3 and sum 835 for request {x}. The chain has the amounts 900, 900 again, -70 and 5",
		"n4 sent {y} at {@a}", "does your replica skip a request that it has executed from an earlier block, and "
		"count only the executed requests in `number`?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_EXECUTION, .subject = SUBJECT("request", "{x}", 0),
		.claims = { CLAIM_WRONG('a', "gave another result") } },
	no_ancestor_reply = { "Execution: a replica executes every committed request", SOURCE_GUIDE ", part 2",
		"a reply to request {x}: the QC for view 42 commits the blocks of views 20, 21 and 40", BFT_NOTHING_SENT,
		"if one QC commits several blocks, does your replica execute all of them?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_EXECUTION },
	out_of_order = { "Total order: replicas execute the committed chain, oldest block first",
		HOTSTUFF_PAPER "section 5",
		"number {0} for request {x}, in view {1}. One QC commits the blocks of views 20, 21 and 40, in that order",
		"n4 sent {y} at {@b}", "following the parents finds the newest block first. In which order does your replica "
		"execute the blocks that commit together?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_EXECUTION, .subject = SUBJECT("request", "{x}", 0),
		.claims = { CLAIM('a', "got it in view {1}"), CLAIM_WRONG('b', "gave it number {2}") } },
	not_oldest = { "Leading: a leader proposes its oldest waiting request", SOURCE_GUIDE ", part 2",
		"a proposal for the request that arrived first, since the chain has only empty blocks", BFT_SENT,
		"does your replica keep its waiting requests in the order of arrival? Otherwise one can starve",
		.kind = FINDING_OTHER, .lesson_rule = RULE_PROPOSING, .subject = SUBJECT("view", "30", 0),
		.claims = { CLAIM_WRONG('a', "proposed another value") } },
	proposed_again = { "Leading: a leader proposes a request that is not yet in the chain", SOURCE_GUIDE ", part 2",
		"another request, or nil, in view 31", BFT_SENT ", although the parent block has that request",
		"does your replica look for the request in the uncommitted ancestors of its new block?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_PROPOSING },
	few_votes = { "Quorum: a QC has votes from 2f + 1 distinct replicas", HOTSTUFF_PAPER "section 4.2",
		"no proposal in view 30: n1 has repeated its vote, and the others are forged or for another block", BFT_SENT,
		"as leader, does your replica verify each vote, and count its author once and for one block?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_COLLECTING },
	no_proposal = { "Leading: a QC starts the next view", HOTSTUFF_PAPER "section 5",
		"a proposal in view 30, which n4 leads, after all replicas have voted in view 29",
		"n4 sent none within 3 s of the last vote, which was sent at {@a}",
		"does your replica collect votes by their `by` field, and propose once it has a QC and a request waits?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_PROPOSING },
	wrong_leader = { "Validity: replicas vote only for the leader's proposal", HOTSTUFF_PAPER "section 5",
		"no vote in view 1: one proposal is by n2, and the others have invalid signatures", BFT_SENT,
		"does your replica compare the whole signature, and check that the author is node_ids[view // 10 % n]?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALID_PROPOSALS },
	short_qc = { "Quorum: a QC has 2f + 1 valid signatures", HOTSTUFF_PAPER "section 4.2",
		"no vote in view 2, because only two signatures in the QC are valid", BFT_SENT,
		"does your replica verify every signature in a QC, and require 2f + 1 valid ones?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_VALID_PROPOSALS },
	near_qc = { "Quorum: a QC has 2f + 1 valid signatures", HOTSTUFF_PAPER "section 4.2",
		"no vote in view 2: each QC has an incomplete or altered signature, a signer twice, "
		"or signatures for another type",
		BFT_SENT,
		"does your replica compare all 32 digits with the signature of a `vote`, and count each signer once?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALID_PROPOSALS },
	known_view = { "Quorum: a QC has 2f + 1 valid signatures", HOTSTUFF_PAPER "section 4.2",
		"no vote in view 10: its QC is forged. n4 holds a valid QC for that view, but for another block", BFT_SENT,
		"does your replica verify a QC even if it is not higher than one that it holds?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_VALID_PROPOSALS },
	lost_votes = { "Leading: a QC starts the next view", HOTSTUFF_PAPER "section 5",
		"a proposal in view 31, after all replicas have voted in view 30", BFT_NOTHING_SENT,
		"does the leader go on while a request waits? "
		"Does it keep n1's vote while n3 sends many votes for other blocks?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_COLLECTING },
	other_qc = { "Quorum: a block's QC certifies its parent", HOTSTUFF_PAPER "section 5",
		"no vote in view 2, because the QC is for another block than the parent", BFT_SENT,
		"does your replica check that `parent` is the ID of the block in `qc`?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALID_PROPOSALS },
	skipped_views = { "Pacemaker: a view starts only with a certificate", SOURCE_GUIDE ", part 1",
		"no vote in view {0}, which has neither a QC from the view before nor a valid timeout certificate", BFT_SENT,
		"if a proposal's view is not its QC's view + 1, does your replica require a `tc` for exactly that view, with "
		"2f + 1 valid signatures?", .kind = FINDING_OTHER, .lesson_rule = RULE_PROOF_OF_VIEW },
	stalled = { "Robustness: a replica survives malformed messages", SOURCE_GUIDE ", Messages",
		"a vote in view {0}, whose valid proposal followed the malformed messages", BFT_NOTHING_SENT,
		"what did your replica do with the malformed messages? Does your replica ignore a message with a missing or "
		"mistyped field, and go on to the next one? Does it survive extreme numbers and long strings? Does it verify "
		"the certificates in every type of message before it changes its view?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_MALFORMED },
	broke_lock = { "Locking: a replica votes only for blocks that respect its lock", HOTSTUFF_PAPER "section 4.3",
		"no vote in view 10: its parent is the genesis block, and n4 has locked the block of view 1", BFT_SENT,
		"when a QC certifies a block, does your replica lock that block's parent, "
		"and check the lock before it votes?", .kind = FINDING_SAFETY, .lesson_rule = RULE_LOCK },
	short_chain = { "Three-chain: a commit requires three certified blocks in consecutive views",
		HOTSTUFF_PAPER "section 5", "no reply while only the blocks of views 1 and 2 are certified", BFT_SENT,
		"does your replica wait for the QC of the third block? A proposal for it is not enough", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_THREE_CHAIN },
	broken_chain = { "Three-chain: a commit requires three certified blocks in consecutive views",
		HOTSTUFF_PAPER "section 5", "no reply while the certified blocks have the views 1, 2, 10 and 11", BFT_SENT,
		"does your replica check that the three views are consecutive? A gap can hide a conflicting QC",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_THREE_CHAIN };

const char *hotstuff_members(struct play *p, const char *type, struct hotstuff_block b)
{
	return play_text(p, "\"type\":\"%s\",\"view\":%lld,\"value\":\"%s\",\"parent\":\"%s\"", type, (long long)b.view,
		b.value, b.parent);
}

static const char *with_sigs(struct play *p, struct hotstuff_block b, const char *sigs)
{
	return play_text(p, "{\"view\":%lld,\"value\":\"%s\",\"parent\":\"%s\",\"sigs\":{%s}}", (long long)b.view, b.value,
		b.parent, sigs);
}

const char *hotstuff_certificate(struct play *p, const char *type, struct hotstuff_block b, const char *name,
	int third)
{
	const char *text = hotstuff_members(p, type, b);
	const char *sigs = b.view == 0 ? "" : play_text(p, "\"n1\":\"%s\",\"n2\":\"%s\",\"%s\":\"%s\"",
		play_signature(p, N1, text), play_signature(p, N2, text), name, play_signature(p, third, text));
	return with_sigs(p, b, sigs);
}

/* Two signatures are valid, and the third is nearly right. */
static const char *near_certificate(struct play *p, const char *type, struct hotstuff_block b, enum near_miss kind)
{
	const char *text = hotstuff_members(p, type, b);
	return with_sigs(p, b, play_text(p, "\"n1\":\"%s\",\"n2\":\"%s\",\"n3\":\"%s\"", play_signature(p, N1, text),
		play_signature(p, N2, text), near_signature(p, play_signature(p, N3, text), kind)));
}

static const char *certificate(struct play *p, const char *type, struct hotstuff_block b, int third)
{
	return hotstuff_certificate(p, type, b, "n3", third);
}

const char *hotstuff_qc(struct play *p, struct hotstuff_block b) { return certificate(p, "vote", b, N3); }

const char *hotstuff_tc(struct play *p, int64_t view, int third)
{
	return certificate(p, "new_view", (struct hotstuff_block){ view, BFT_NIL, BFT_NIL }, third);
}

static struct hotstuff_block child_of(struct play *p, struct hotstuff_block parent, int64_t view, const char *value)
{
	return (struct hotstuff_block){ view, value, hotstuff_id(p, parent) };
}

/* The end of a chain of empty blocks in these views. A phase finds the blocks of the one before it with this. */
static struct hotstuff_block empty_chain(struct play *p, struct hotstuff_block b, int first_view, int last_view)
{
	for (int view = first_view; view <= last_view; view++)
		b = child_of(p, b, view, BFT_NIL);
	return b;
}

const char *hotstuff_proposal(struct play *p, struct hotstuff_block b, const char *qc, const char *tc)
{
	return play_text(p, "%s,\"qc\":%s%s%s", hotstuff_members(p, "proposal", b), qc, tc ? ",\"tc\":" : "", tc ? tc : "");
}

void hotstuff_deliver(struct bft_script *s, struct hotstuff_block b, const char *qc, const char *tc)
{
	int leader = hotstuff_leader(s->play, b.view);
	bft_send(s, leader, hotstuff_proposal(s->play, b, qc, tc));
}

struct hotstuff_block hotstuff_propose(struct bft_script *s, struct hotstuff_block parent, int64_t view,
	const char *value)
{
	struct hotstuff_block b = child_of(s->play, parent, view, value);
	hotstuff_deliver(s, b, hotstuff_qc(s->play, parent), view == parent.view + 1 ? NULL :
		hotstuff_tc(s->play, view, N3));
	return b;
}

#define VOTE_IN(view, value) BFT_MATCH("vote", "view", view, value)

/* A proposal that n4 must vote for. */
static struct hotstuff_block extend(struct bft_script *s, struct hotstuff_block parent, int64_t view, const char *value)
{
	struct hotstuff_block b = hotstuff_propose(s, parent, view, value);
	bft_expect(s, VOTE_IN(view, value), &no_vote);
	return b;
}

/* A replica may send its vote to others too, in any order. Returns the copy for n1, or else the first. */
static const struct event *copy_for_leader(struct play *p, const struct event *vote)
{
	if (vote->dst == N1)
		return vote;
	play_for(p, HOTSTUFF_COPIES_MS);
	FOR_EVENTS(e, p, vote->seq, EVENT_SEND, NULL)
		if (e->src == N4 && e->dst == N1 && fields_same(e->text, vote->text, "sig"))
			return e;
	return vote;
}

void hotstuff_play_vote(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	struct hotstuff_block b = extend(s, HOTSTUFF_GENESIS, 1, s->newer);
	const struct event *vote = copy_for_leader(p, bft_expect(s, VOTE_IN(1, s->newer), &no_vote));
	if (vote->dst != N1 || strcmp(bft_string(p, vote, "parent"), b.parent) != 0)
		FAIL_AS(p, &wrong_vote, .at = { vote->seq },
			.text = { play_text(p, "%s to %s", play_quote(p, vote->text), lane_name(play_lanes(p), vote->dst)) });
	need_signed_by_any(p, "vote");
}

void hotstuff_play_vote_once(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	struct hotstuff_block first = extend(s, HOTSTUFF_GENESIS, 1, s->newer);
	hotstuff_propose(s, HOTSTUFF_GENESIS, 1, s->older);
	bft_forbid(s, VOTE_IN(1, s->older), &voted_twice);
	extend(s, first, 2, BFT_NIL);
	hotstuff_propose(s, HOTSTUFF_GENESIS, 1, s->older);
	bft_forbid(s, VOTE_IN(1, s->older), &voted_twice);
}

void hotstuff_play_late_request(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	struct hotstuff_block first = child_of(p, HOTSTUFF_GENESIS, 1, s->newer);
	hotstuff_propose(s, child_of(p, first, 2, BFT_NIL), 3, "c3-1");
	bft_forbid(s, VOTE_IN(3, NULL), &no_request);
	hotstuff_propose(s, first, 2, BFT_NIL);
	bft_expect(s, VOTE_IN(3, bft_request(s, 3)), &no_late_vote);
}

/* n3 is Byzantine. It has no valid TC for view 20, so whatever n4 makes of its messages, n4 stays in view 10. */
static void send_malformed(struct bft_script *s, struct hotstuff_block certified)
{
	struct play *p = s->play;
	struct hotstuff_block late = child_of(p, certified, 20, BFT_NIL), turn = { 20, BFT_NIL, BFT_NIL };
	const char *qc = hotstuff_qc(p, certified), *tc = hotstuff_tc(p, 10, N3),
		*new_view = hotstuff_members(p, "new_view", turn);
	const char *unknown_qc = hotstuff_certificate(p, "vote", certified, "n99", N3);
	const char *unknown_tc = hotstuff_certificate(p, "new_view", turn, "n99", N3);
	play_note(p, "certificates with an unknown signer and malformed messages follow");
	hotstuff_deliver(s, late, unknown_qc, unknown_tc);
	hotstuff_deliver(s, late, qc, unknown_tc);
	bft_forbid(s, VOTE_IN(20, NULL), &skipped_views);
	bft_send(s, N3, play_text(p, "%s,\"qc\":%s,\"tc\":%s", new_view, unknown_qc, unknown_tc));
	bft_send(s, N3, play_text(p, "%s,\"qc\":%s,\"tc\":%s", new_view, qc, hotstuff_tc(p, 20, N1)));
	bft_send(s, N3, play_text(p, "\"type\":\"sync\",\"qc\":%s", certificate(p, "vote", late, N1)));
	bft_return_malformed(s);
	bft_send_malformed_signed(s, N3, hotstuff_proposal(p, late, qc, tc));
	bft_send_malformed_signed(s, N3, hotstuff_members(p, "vote", certified));
	bft_send_malformed_signed(s, N3, play_text(p, "%s,\"qc\":%s,\"tc\":%s", new_view, qc, tc));
	bft_send_malformed(s, play_text(p, "\"type\":\"sync\",\"qc\":%s", qc));
	bft_send_malformed(s, play_text(p, "\"type\":\"fetch\",\"id\":\"%s\"", late.parent));
	bft_send_malformed(s, play_text(p,
		"\"type\":\"blocks\",\"blocks\":[{\"view\":20,\"value\":\"nil\",\"parent\":\"%s\"}]", late.parent));
}

/* Either a QC for view 2, or a TC for view 20. */
static void send_near_certificates(struct bft_script *s, struct hotstuff_block first, bool is_tc)
{
	struct play *p = s->play;
	struct hotstuff_block b = child_of(p, first, is_tc ? 20 : 2, BFT_NIL), turn = { 20, BFT_NIL, BFT_NIL };
	struct hotstuff_block about = is_tc ? turn : first;
	const char *type = is_tc ? "new_view" : "vote";
	const char *forged[NEAR_MISSES + 2] = { [NEAR_MISSES] = hotstuff_certificate(p, type, about, "n1", N1),
		certificate(p, is_tc ? "vote" : "new_view", about, N3) };
	for (enum near_miss kind = EMPTY_SIGNATURE; kind < NEAR_MISSES; kind++)
		forged[kind] = near_certificate(p, type, about, kind);
	for (size_t i = 0; i < ARRAY_LEN(forged); i++)
		hotstuff_deliver(s, b, is_tc ? hotstuff_qc(p, first) : forged[i], is_tc ? forged[i] : NULL);
}

void hotstuff_play_forgery(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	const char *genesis_qc = hotstuff_qc(p, HOTSTUFF_GENESIS);
	struct hotstuff_block rival = child_of(p, HOTSTUFF_GENESIS, 1, s->older);
	bft_send(s, N2, hotstuff_proposal(p, rival, genesis_qc, NULL));
	bft_deliver(s, N1, N2, hotstuff_proposal(p, rival, genesis_qc, NULL));
	bft_send_near_misses(s, N1, hotstuff_proposal(p, rival, genesis_qc, NULL));
	bft_forbid(s, VOTE_IN(1, NULL), &wrong_leader);
	hotstuff_propose(s, (struct hotstuff_block){ 0, s->older, BFT_NIL }, 1, BFT_NIL);
	bft_forbid(s, VOTE_IN(1, NULL), &false_genesis);
	struct hotstuff_block first = extend(s, HOTSTUFF_GENESIS, 1, s->newer);
	hotstuff_deliver(s, child_of(p, first, 2, BFT_NIL), certificate(p, "vote", first, N1), NULL);
	bft_forbid(s, VOTE_IN(2, NULL), &short_qc);
	send_near_certificates(s, first, false);
	bft_forbid(s, VOTE_IN(2, NULL), &near_qc);
	hotstuff_deliver(s, child_of(p, first, 2, s->older), hotstuff_qc(p, rival), NULL);
	bft_forbid(s, VOTE_IN(2, NULL), &other_qc);
	struct hotstuff_block late = child_of(p, first, 20, BFT_NIL);
	hotstuff_deliver(s, late, hotstuff_qc(p, first), NULL);
	hotstuff_deliver(s, late, hotstuff_qc(p, first), hotstuff_tc(p, 20, N1));
	hotstuff_deliver(s, late, hotstuff_qc(p, first), hotstuff_tc(p, 10, N3));
	send_near_certificates(s, first, true);
	bft_forbid(s, VOTE_IN(20, NULL), &skipped_views);
	hotstuff_propose(s, first, 2, BFT_NIL);
	struct hotstuff_block uncertified = child_of(p, HOTSTUFF_GENESIS, 1, BFT_NIL);
	hotstuff_deliver(s, child_of(p, uncertified, 10, s->older), certificate(p, "vote", uncertified, N1),
		hotstuff_tc(p, 10, N3));
	bft_forbid(s, VOTE_IN(10, NULL), &known_view);
	extend(s, first, 10, BFT_NIL);
}

void hotstuff_play_malformed(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	struct hotstuff_block first = child_of(p, HOTSTUFF_GENESIS, 1, s->newer);
	struct hotstuff_block tenth = child_of(p, first, 10, BFT_NIL);
	send_malformed(s, first);
	hotstuff_deliver(s, child_of(p, tenth, 11, BFT_NIL), hotstuff_qc(p, tenth), hotstuff_tc(p, 20, N1));
	hotstuff_propose(s, tenth, 11, BFT_NIL);
	bft_expect(s, VOTE_IN(11, BFT_NIL), &stalled);
	hotstuff_propose(s, child_of(p, tenth, 20, BFT_NIL), 20, BFT_NIL);
	bft_forbid(s, VOTE_IN(20, NULL), &earlier_view);
}

/* The lock moves on a QC that n4 cannot vote on, and then on one whose ancestors are missing. */
void hotstuff_play_lock_without_vote(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	struct hotstuff_block tenth = child_of(p, HOTSTUFF_GENESIS, 10, s->older);
	struct hotstuff_block eleventh = child_of(p, tenth, 11, BFT_NIL);
	hotstuff_propose(s, extend(s, eleventh, 12, BFT_NIL), 13, "c99-1");
	hotstuff_propose(s, tenth, 20, BFT_NIL);
	bft_forbid(s, VOTE_IN(20, NULL), &missed_lock);
	struct hotstuff_block base = extend(s, eleventh, 40, BFT_NIL), missing = child_of(p, base, 41, BFT_NIL);
	hotstuff_propose(s, child_of(p, missing, 42, BFT_NIL), 43, BFT_NIL);
	bft_forbid(s, VOTE_IN(43, NULL), &missing_ancestor);
	hotstuff_propose(s, base, 41, BFT_NIL);
	bft_expect(s, VOTE_IN(43, NULL), &no_late_vote);
	hotstuff_propose(s, base, 50, BFT_NIL);
	bft_forbid(s, VOTE_IN(50, NULL), &missed_lock);
}

void hotstuff_play_lock(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	struct hotstuff_block first = extend(s, HOTSTUFF_GENESIS, 1, s->newer);
	extend(s, extend(s, first, 2, BFT_NIL), 3, BFT_NIL);
	struct hotstuff_block fork = hotstuff_propose(s, HOTSTUFF_GENESIS, 10, s->older);
	bft_forbid(s, VOTE_IN(10, NULL), &broke_lock);
	/* The others were not locked, and have certified the fork. */
	extend(s, fork, 11, BFT_NIL);
}

/* The last of the blocks that continue the broken chain. They are proposed if `delivers`. */
static struct hotstuff_block chain_with_requests(struct bft_script *s, bool delivers)
{
	struct play *p = s->play;
	struct hotstuff_block first = child_of(p, HOTSTUFF_GENESIS, 1, s->newer);
	struct hotstuff_block b = empty_chain(p, child_of(p, first, 2, BFT_NIL), 10, 13);
	const char *const values[] = { s->newer, "c3-1", s->older, BFT_NIL, BFT_NIL, BFT_NIL };
	for (size_t i = 0; i < ARRAY_LEN(values); i++)
		b = delivers ? hotstuff_propose(s, b, b.view + 1, values[i]) : child_of(p, b, b.view + 1, values[i]);
	return b;
}

void hotstuff_play_commit_before_request(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	chain_with_requests(s, true);
	bft_forbid(s, BFT_REPLY(s->older), &skipped_request);
	bft_expect(s, BFT_REPLY(bft_request(s, 3)), &no_late_reply);
	const struct event *last = bft_expect(s, BFT_REPLY(s->older), &no_late_reply);
	if (bft_int(last, "number") != 3 || bft_int(last, "sum") != 900 - 70 + 5)
		FAIL_AS(p, &miscounted, .at = { last->seq }, .text = { s->older, play_quote(p, last->text) });
}

/* The gap before view 40 makes three blocks commit together. Their order is not that in which the requests arrived. */
void hotstuff_play_commit_together(struct play *p)
{
	enum { EXECUTED = 3, BLOCKS = 3, FIRST_CLIENT = 4 };
	static const int views[BLOCKS] = { 20, 21, 40 };
	struct bft_script *s = bft_script_of(p);
	struct hotstuff_block b = chain_with_requests(s, false);
	const char *values[BLOCKS];
	uint64_t proposals[BLOCKS];
	for (int i = 0; i < BLOCKS; i++)
		values[(i + 1) % BLOCKS] = bft_request(s, FIRST_CLIENT + i);
	for (int i = 0; i < BLOCKS; i++) {
		b = hotstuff_propose(s, b, views[i], values[i]);
		proposals[i] = s->last;
	}
	for (int view = 41; view <= 43; view++)
		b = hotstuff_propose(s, b, view, BFT_NIL);
	const struct event *replies[BLOCKS];
	for (int i = 0; i < BLOCKS; i++)
		replies[i] = bft_expect(s, BFT_REPLY(values[i]), &no_ancestor_reply);
	for (int i = 0; i < BLOCKS; i++) {
		int64_t expected = EXECUTED + i + 1, number = bft_int(replies[i], "number");
		if (number != expected)
			FAIL_AS(p, &out_of_order, .at = { proposals[i], replies[i]->seq }, .n = { expected, views[i], number },
				.text = { values[i], play_quote(p, replies[i]->text) });
	}
}

void hotstuff_play_broken_chain(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	struct hotstuff_block b = extend(s, extend(s, HOTSTUFF_GENESIS, 1, s->newer), 2, BFT_NIL);
	extend(s, b, 3, BFT_NIL);
	bft_forbid(s, BFT_REPLY(NULL), &short_chain);
	for (int view = 10; view <= 12; view++)
		b = extend(s, b, view, BFT_NIL);
	bft_forbid(s, BFT_REPLY(NULL), &broken_chain);
	hotstuff_propose(s, b, 13, BFT_NIL);
	bft_expect(s, BFT_REPLY(s->newer), &no_reply);
}

static const char *useless_vote(struct play *p, int index)
{
	return hotstuff_members(p,
		"vote", (struct hotstuff_block){ 30 + index % 8, play_text(p, "c99-%d", index), BFT_NIL });
}

void hotstuff_play_lead(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	struct hotstuff_block b = HOTSTUFF_GENESIS;
	for (int view = 20; view <= 29; view++)
		b = hotstuff_propose(s, b, view, BFT_NIL);
	const char *vote = hotstuff_members(p, "vote", b);
	for (int author = N1; author <= N3; author++) {
		bft_send(s, N1, vote);
		bft_deliver(s, author, author == N1 ? N2 : N1, vote);
	}
	bft_send_near_misses(s, N2, vote);
	bft_send(s, N3, hotstuff_members(p, "vote", (struct hotstuff_block){ b.view, s->newer, b.parent }));
	bft_forbid(s, BFT_MATCH("proposal", "view", 30, NULL), &few_votes);
	bft_send_from(s, N2, N3, vote);
	const struct event *e = bft_expect(s, BFT_MATCH("proposal", "view", 30, NULL), &no_proposal);
	if (strcmp(bft_string(p, e, "value"), s->older) != 0)
		FAIL_AS(p, &not_oldest, .at = { e->seq }, .text = { play_quote(p, e->text) });
}

void hotstuff_play_next_view(struct play *p)
{
	struct bft_script *s = bft_script_of(p);
	struct hotstuff_block b = empty_chain(p, HOTSTUFF_GENESIS, 20, 29);
	const char *vote = hotstuff_members(p, "vote", child_of(p, b, 30, s->older));
	bft_send(s, N1, vote);
	bft_flood(s, N3, useless_vote);
	bft_send_from(s, N2, N3, vote);
	bft_expect(s, BFT_MATCH("proposal", "view", 31, NULL), &lost_votes);
	bft_forbid(s, BFT_MATCH("proposal", "view", 31, s->older), &proposed_again);
	hotstuff_need_valid_messages(p, lane_bit(N4));
}
