/* tendermint_timeouts.c - a script (bft.h) in which n4's timeouts expire. n2 is Byzantine. */
#include "tendermint.h"

#include "inject.h"
#include "situation.h"

#define TIMED "the wait began at {@a}, and n4 sent {x}"

enum { T = BFT_TIMEOUT_MS, LATE_ROUND = 20, GOSSIP_MS = 500 };

static const struct wording
	propose_timeout = { "Propose timeout: a validator prevotes nil after timeout_ms", TENDERMINT_PAPER ", line 57",
		"a prevote for nil 900 ms after the start of round 0, which has no proposal", TIMED,
		"does each height start with the timeout of round 0? Are the timers of earlier rounds and heights ignored? A "
		"further request must not restart the timer", .kind = FINDING_OTHER, .lesson_rule = RULE_PROPOSE_TIMEOUT },
	prevote_timeout = { "Prevote timeout: a validator waits for a polka, and then precommits nil",
		TENDERMINT_PAPER ", lines 34 and 61", "a precommit for nil 300 ms after the third validator's prevote", TIMED,
		"does the timer start once, when 2f + 1 validators have prevoted for anything? Further messages must not "
		"restart it", .kind = FINDING_OTHER, .lesson_rule = RULE_PREVOTE_TIMEOUT },
	precommit_timeout = { "Precommit timeout: a validator waits for a decision, and then starts the next round",
		TENDERMINT_PAPER ", lines 47 and 65", "a prevote in round 1, 300 ms after the third validator's precommit",
		TIMED,
		"does the timer start once, when 2f + 1 validators have precommitted anything? Further messages must not "
		"restart it", .kind = FINDING_OTHER, .lesson_rule = RULE_PRECOMMIT_TIMEOUT },
	no_next_round = { "Precommit timeout: a validator waits for a decision, and then starts the next round",
		TENDERMINT_PAPER ", lines 47 and 65",
		"a prevote in round 1 of height 4, after three precommits for nil in round 0",
		"n4 sent none within 3 s of the third, at {@a}. The others' prevotes of round 0 had not reached it",
		"does the precommit timeout start in any step, even if your validator has not precommitted?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_PRECOMMIT_TIMEOUT },
	skipped_wait = { "Precommit timeout: a validator waits for a decision, and then starts the next round",
		TENDERMINT_PAPER ", lines 47 and 65", "no vote in round 1 until 300 ms after three precommits for nil",
		BFT_SENT ", within 180 ms",
		"does your validator wait even if all 2f + 1 precommits are for nil? It could otherwise miss a late polka, "
		"on which another has locked", .kind = FINDING_OTHER, .lesson_rule = RULE_PRECOMMIT_TIMEOUT },
	no_wait = { "Precommit timeout: a validator waits for a decision, and then starts the next round",
		TENDERMINT_PAPER ", lines 47 and 65", "a wait between three precommits for nil and the next round",
		"n4 prevoted in round {0} at {@a}, within 30 ms of the third",
		"does your validator wait even if all 2f + 1 precommits are for nil? It could otherwise miss a late polka, "
		"on which another has locked", .lesson_rule = RULE_PRECOMMIT_TIMEOUT, .subject = SUBJECT("round", "{0}", 0),
		.kind = FINDING_OTHER, .claims = { CLAIM_WRONG('a', "began it immediately") } },
	nil_polka = { "Prevote timeout: a polka for nil needs no wait", TENDERMINT_PAPER ", line 44",
		"a precommit for nil immediately after three prevotes for nil", TIMED,
		"does your validator count the prevotes for nil like those for a value?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_PREVOTE_TIMEOUT },
	few_prevotes = { "Quorum: a precommit requires 2f + 1 prevotes", TENDERMINT_PAPER ", line 34",
		"no precommit while only n1 and n4 have prevoted", BFT_SENT,
		"does the prevote timeout start only when 2f + 1 validators have prevoted?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PREVOTE_TIMEOUT },
	two_precommits = { "No equivocation: one prevote and one precommit per round", TENDERMINT_PAPER ", line 36",
		"no second precommit in round 0, whose polka came after n4's precommit for nil", BFT_SENT,
		"does your validator check its step before it precommits on a polka?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_NO_EQUIVOCATION },
	left_round = { "Round synchronization: a round ends only after 2f + 1 precommits", TENDERMINT_PAPER ", line 47",
		"no prevote in round {0}: the round before it has fewer than three precommits", BFT_SENT,
		"does the precommit timeout start only when 2f + 1 validators have precommitted in this round? Is one from an "
		"earlier round ignored?", .kind = FINDING_OTHER, .lesson_rule = RULE_PRECOMMIT_TIMEOUT },
	not_locked = { "Locking: a validator locks only what it precommits", TENDERMINT_PAPER ", line 37",
		"a prevote for the proposal of round 1, since n4 precommitted nil in round 0", BFT_SENT,
		"when a polka comes after its precommit, does your validator set only valid_value and valid_round?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_LOCK },
	locked_nil = { "Locking: a validator locks only what it precommits", TENDERMINT_PAPER ", line 44",
		"a prevote for its own proposal of {x} in round 3, since n4 has precommitted only nil",
		"n4 sent none within 3 s of {@a}", "does a precommit for nil leave locked_value and locked_round unchanged?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_LOCK },
	no_valid_value = { "Valid value: a proposer repeats the last value that had a polka", TENDERMINT_PAPER ", line 42",
		"a proposal for {x} in round 3. Its polka in round 0 came after n4's precommit for nil",
		"n4 had sent no such proposal 3 s after {@a}",
		"does your validator set valid_value even after it has precommitted nil, and propose that rather than its "
		"locked value? A polka for nil must not replace it", .kind = FINDING_OTHER, .lesson_rule = RULE_VALID_VALUE },
	locked_value_proposed = { "Valid value: a proposer repeats the last value that had a polka",
		TENDERMINT_PAPER ", line 42", "a proposal for {x} with \"valid_round\":2 in round 5 of height 3",
		"n4 sent {y} at {@a}. It had locked {z} in round 0. The polka of round 2 was complete at {@b}, after its "
		"precommit for nil",
		"does a polka set valid_value even if your validator holds a lock and has precommitted nil?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_VALID_VALUE, .subject = SUBJECT("value", "{x}", 0),
		.claims = { CLAIM_WRONG('a', "did not propose it from 2") } },
	constant_timeout = { "Propose timeout: timeouts grow with the round", SOURCE_GUIDE ", part 2",
		"no prevote for nil in round 20 until 1.9 s after its start", BFT_SENT,
		"does your validator add 50 ms per round to each timeout? Is a timer from an earlier round ignored?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_PROPOSE_TIMEOUT },
	late_timeout = { "Timeouts: every timeout grows with the round", SOURCE_GUIDE ", part 2",
		"no vote in round {0} yet: the prevote and precommit timeouts of round 40 take 2.3 s",
		BFT_SENT ", within 600 ms", "does your validator add 50 ms per round to all three timeouts?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_PREVOTE_TIMEOUT },
	no_reply = { "Decision: 2f + 1 precommits decide a value", TENDERMINT_PAPER ", line 49",
		"a reply to request {x}, after precommits from n1, n3 and n2, which had first precommitted another value",
		"n4 sent none within 3 s of the last one, which was sent at {@a}",
		"if an author signs two values in one round, does your validator count it once for each?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_CONFLICTING_VOTES },
	partial_gossip = { "Gossip: a stalled validator relays all messages of its height", SOURCE_GUIDE ", part 4",
		"gossip with {x}", "n4's gossip to {y} at {@a} lacks it, as does all later gossip",
		"does your validator include every type of message, of all authors and rounds? A validator may need a polka "
		"from any earlier round to release its lock", .kind = FINDING_OTHER,
		.lesson_rule = RULE_GOSSIP, .subject = SUBJECT("message", "{x}", 0),
		.claims = { CLAIM_LACKS('a', "left it out of gossip") } },
	no_gossip = { "Gossip: a stalled validator relays all messages of its height", SOURCE_GUIDE ", part 4",
		"gossip to every other validator every 500 ms while a request waits, with {x}",
		"n4 sent none to {y} since {@a}",
		"does your validator repeat its gossip, at every height? Further messages, gossip and requests must not "
		"postpone it", .kind = FINDING_OTHER, .lesson_rule = RULE_GOSSIP, .subject = SUBJECT("message", "gossip", 0) };

static void prevote_anything(struct bft_script *s)
{
	tendermint_vote(s, N2, "prevote", 0, play_text(s->play, "c99-%llu", (unsigned long long)s->last));
}

static void precommit_anything(struct bft_script *s)
{
	tendermint_vote(s, N2, "precommit", 0, play_text(s->play, "c99-%llu", (unsigned long long)s->last));
}

/* Some string in the document contains `text`. With a key, only a non-empty string under that key counts. */
static bool has_string(const json_t *j, const char *key, const char *text)
{
	const char *own = key ? json_get_string(j, key, "") : json_is_string(j) ? json_string_value(j) : "";
	bool found = *own && strstr(own, text);
	for (size_t i = 0; !found && i < json_array_size(j); i++)
		found = has_string(json_array_get(j, i), key, text);
	json_t *object = (json_t *)(uintptr_t)j;
	for (void *at = json_object_iter(object); !found && at; at = json_object_iter_next(object, at))
		found = has_string(json_object_iter_value(at), key, text) || (!key && strstr(json_object_iter_key(at), text));
	return found;
}

static bool lacks_signature(struct play *p, const struct event *gossip, const char *signature)
{
	const json_t *body = play_json(p, gossip->text);
	if (has_string(body, "sig", ""))
		return !has_string(body, NULL, signature);
	play_skip(p, "the contents of gossip", "`gossip` has no messages with the field `sig`");
	return false;
}

/* n2 gossips too. The format is the learner's, so it returns the first gossip of n4. */
static void return_gossip(struct play *p)
{
	const struct event *e = message_since(p, 0, EVENT_SEND, "gossip", lane_bit(N4), lane_bit(N2));
	if (e)
		play_inject(p, &(struct injection){ N2, N4, play_text(p, "%.*s", SLICE_ARG(e->text)),
			"a scripted message", true });
}

/* Returns the place at which it began. */
static uint64_t stall(struct bft_script *s, int height)
{
	uint64_t since = s->last;
	for (int i = 0; i < 8; i++) {
		play_for(s->play, GOSSIP_MS / 2);
		bft_send(s, N2, tendermint_members(s->play, "prevote", height, 0, play_text(s->play, "c98-%d", i)));
		bft_request_more(s);
		if (height == 1)
			return_gossip(s->play);
	}
	return since;
}

/* The format is the learner's. `signature` is demanded only if the gossip shows signatures as they are. */
static void need_gossip(struct play *p, uint64_t since, const char *signature, const char *what)
{
	for (int node = N1; node < N4; node++) {
		const struct event *e = message_since(p, since, EVENT_SEND, "gossip", lane_bit(N4), lane_bit(node));
		if (!e)
			FAIL_AS(p, &no_gossip, .at = { since }, .text = { what, play_node_name(p, node) }, .nodes = lane_bit(N4),
				.claims = { CLAIM_NEVER(N4, play_text(p, "then sent none to %s", play_node_name(p, node))) });
		uint64_t first = e->seq;
		while (e && signature && lacks_signature(p, e, signature))
			e = message_since(p, e->seq, EVENT_SEND, "gossip", lane_bit(N4), lane_bit(node));
		if (!e)
			FAIL_AS(p, &partial_gossip, .at = { first }, .text = { what, play_node_name(p, node) });
	}
}

static void need_relayed(struct play *p, uint64_t since, int author, const char *type, int round, const char *value)
{
	need_gossip(p, since, play_signature(p, author, tendermint_members(p, type, 1, round, value)),
		play_text(p, "%s's %s for %s in round %d", play_node_name(p, author), type, value, round));
}

/* The polka is completed after n4 has precommitted nil. */
static void time_out_in_round_0(struct bft_script *s)
{
	bft_expect_after(s, IN_ROUND("prevote", 0, BFT_NIL), (struct bft_wait){ s->first, T, 2 * T, bft_request_more },
		&propose_timeout);
	tendermint_vote(s, N1, "prevote", 0, s->newer);
	play_for(s->play, T);
	bft_forbid(s, IN_ROUND("precommit", 0, NULL), &few_prevotes);
	tendermint_vote(s, N2, "prevote", 0, s->older);
	bft_expect_after(s, IN_ROUND("precommit", 0, BFT_NIL), (struct bft_wait){ s->last, T / 3, 2 * T, prevote_anything },
		&prevote_timeout);
	tendermint_vote(s, N3, "prevote", 0, s->newer);
	tendermint_vote(s, N2, "prevote", 0, s->newer);
	bft_forbid(s, IN_ROUND("precommit", 0, s->newer), &two_precommits);
}

static void time_out_into_round_1(struct bft_script *s)
{
	struct play *p = s->play;
	tendermint_propose(s, 1, 1, s->older, -1);
	tendermint_vote(s, N1, "precommit", 0, s->newer);
	play_for(p, 2 * T);
	bft_forbid(s, IN_ROUND("prevote", 1, NULL), &left_round);
	tendermint_vote(s, N2, "precommit", 0, BFT_NIL);
	bft_expect_after(s, IN_ROUND("prevote", 1, NULL), (struct bft_wait){ s->last, T / 3, 2 * T, precommit_anything },
		&precommit_timeout);
	bft_forbid(s, IN_ROUND("prevote", 1, BFT_NIL), &not_locked);
	for (int author = N1; author < N4; author++)
		tendermint_vote(s, author, "prevote", 1, BFT_NIL);
	bft_expect_after(s, IN_ROUND("precommit", 1, BFT_NIL), (struct bft_wait){ s->last, 0, T / 6, NULL }, &nil_polka);
	uint64_t since = stall(s, 1);
	need_relayed(p, since, N1, "prevote", 0, s->newer);
	need_relayed(p, since, N2, "prevote", 0, s->newer);
	need_relayed(p, since, N2, "prevote", 0, s->older);
	need_relayed(p, since, N1, "precommit", 0, s->newer);
	need_relayed(p, since, N2, "proposal", 1, s->older);
}

/* n4 leaves each round while one of its timers runs. */
static void skip_rounds(struct bft_script *s)
{
	tendermint_vote(s, N1, "precommit", 1, BFT_NIL);
	tendermint_vote(s, N2, "precommit", 1, s->older);
	tendermint_vote(s, N1, "prevote", 3, BFT_NIL);
	tendermint_vote(s, N2, "prevote", 3, BFT_NIL);
	bft_expect(s, IN_ROUND("proposal", 3, s->newer), &no_valid_value);
	bft_expect(s, IN_ROUND("prevote", 3, s->newer), &locked_nil);
	play_for(s->play, 3 * T);
	bft_forbid(s, IN_ROUND("prevote", 4, NULL), &left_round);
	for (int round = LATE_ROUND - 4; round <= LATE_ROUND; round += 4) {
		play_for(s->play, T);
		tendermint_vote(s, N1, "prevote", round, s->newer);
		tendermint_vote(s, N3, "prevote", round, s->newer);
	}
	play_for(s->play, T + T / 3);
	bft_forbid(s, IN_ROUND("prevote", LATE_ROUND, NULL), &constant_timeout);
}

/* A lock from round 0 may still need its polka. Only the content is checked here, since the wait was short. */
static void need_old_rounds_relayed(struct bft_script *s)
{
	struct play *p = s->play;
	for (int node = N1; node < N4; node++)
		if (!message_since(p, s->last, EVENT_SEND, "gossip", lane_bit(N4), lane_bit(node)))
			return;
	need_relayed(p, s->last, N3, "prevote", 0, s->newer);
}

static void decide_and_time_out(struct bft_script *s)
{
	tendermint_vote(s, N2, "prevote", LATE_ROUND, s->newer);
	tendermint_vote(s, N2, "precommit", LATE_ROUND, s->older);
	tendermint_vote(s, N1, "precommit", LATE_ROUND, s->newer);
	tendermint_vote(s, N3, "precommit", LATE_ROUND, s->newer);
	tendermint_vote(s, N2, "precommit", LATE_ROUND, s->newer);
	uint64_t decided = s->since = s->last;
	if (!bft_await(s, BFT_MATCH("prevote", "height", 2, NULL), 2 * T))
		bft_expect(s, BFT_REPLY(s->newer), &no_reply);
	bft_expect_after(s, BFT_MATCH("prevote", "height", 2, BFT_NIL), (struct bft_wait){ decided, T, 2 * T, NULL },
		&propose_timeout);
	need_gossip(s->play, stall(s, 2), NULL, "its messages of height 2");
}

/* Only demands that the timeout has grown, since any rate of growth is correct. Returns whether it ended soon. */
static bool time_out_later(struct bft_script *s, struct bft_pattern vote)
{
	play_for(s->play, T / 3 + T / 10);
	bft_forbid(s, vote, &late_timeout);
	return bft_await(s, vote, 5 * T) != NULL;
}

static void time_out_in_late_round(struct bft_script *s)
{
	enum { ROUND = 40 };
	struct play *p = s->play;
	tendermint_propose(s, 2, ROUND, s->older, -1);
	bft_send_from(s, N1, N2, tendermint_members(p, "prevote", 2, ROUND, BFT_NIL));
	if (!time_out_later(s, IN_ROUND("precommit", ROUND, BFT_NIL)))
		return;
	tendermint_propose(s, 2, ROUND + 1, s->older, -1);
	bft_send(s, N1, tendermint_members(p, "precommit", 2, ROUND, BFT_NIL));
	bft_send(s, N2, tendermint_members(p, "precommit", 2, ROUND, s->older));
	time_out_later(s, IN_ROUND("prevote", ROUND + 1, NULL));
}

/* Decides n4's proposal in round 5 of height 3. At height 4, n4 gets the others' precommits without their prevotes. */
static void time_out_without_precommit(struct bft_script *s, const char *proposed, const char *waiting)
{
	struct play *p = s->play;
	s->since = s->last;
	bft_send_from(s, N2, N3, tendermint_members(p, "prevote", 3, 5, proposed));
	bft_send_from(s, N1, N3, tendermint_members(p, "precommit", 3, 5, proposed));
	if (!bft_await(s, BFT_MATCH("prevote", "height", 4, NULL), 2 * T))
		return;
	tendermint_propose(s, 4, 1, waiting, -1);
	bft_send_from(s, N1, N3, tendermint_members(p, "precommit", 4, 0, BFT_NIL));
	bft_forbid(s, IN_ROUND("prevote", 1, NULL), &skipped_wait);
	bft_expect(s, IN_ROUND("prevote", 1, NULL), &no_next_round);
}

/* At height 3, n4 locks one value in round 0, and sees a polka for another too late to precommit it in round 2.
 * Earlier phases judge the steps that lead there. */
static void see_late_polka_while_locked(struct bft_script *s)
{
	enum { DECIDING_ROUND = 43 };
	struct play *p = s->play;
	const char *locked = bft_request(s, 3), *valid = bft_request_with_id(s, 9000);
	tendermint_propose(s, 2, DECIDING_ROUND, s->older, -1);
	bft_send_from(s, N1, N3, tendermint_members(p, "prevote", 2, DECIDING_ROUND, s->older));
	bft_send_from(s, N1, N3, tendermint_members(p, "precommit", 2, DECIDING_ROUND, s->older));
	s->since = s->last;
	tendermint_propose(s, 3, 0, locked, -1);
	bft_send_from(s, N1, N2, tendermint_members(p, "prevote", 3, 0, locked));
	if (!bft_await(s, IN_ROUND("precommit", 0, locked), T))
		return;
	tendermint_propose(s, 3, 2, valid, -1);
	bft_send(s, N1, tendermint_members(p, "prevote", 3, 2, valid));
	bft_send(s, N2, tendermint_members(p, "prevote", 3, 2, BFT_NIL));
	if (!bft_await(s, IN_ROUND("precommit", 2, BFT_NIL), 5 * T))
		return;
	bft_send_from(s, N2, N3, tendermint_members(p, "prevote", 3, 2, valid));
	uint64_t polka = s->last;
	bft_send_from(s, N1, N2, tendermint_members(p, "prevote", 3, 5, BFT_NIL));
	const struct event *e = bft_await(s, IN_ROUND("proposal", 5, NULL), T);
	if (e && (strcmp(bft_string(p, e, "value"), valid) != 0 || bft_int(e, "valid_round") != 2))
		FAIL_AS(p, &locked_value_proposed, .at = { e->seq, polka }, .text = { valid, play_quote(p, e->text), locked },
			.claims = { bft_claim_message(p, trace_at(play_trace(p), polka)) });
	if (e)
		time_out_without_precommit(s, valid, locked);
}

void tendermint_play_timeouts(struct play *p)
{
	if (!bft_is_timed(p))
		return;
	struct bft_script s = bft_script_begin(p);
	time_out_in_round_0(&s);
	time_out_into_round_1(&s);
	skip_rounds(&s);
	need_old_rounds_relayed(&s);
	decide_and_time_out(&s);
	time_out_in_late_round(&s);
	see_late_polka_while_locked(&s);
}

/* The workload's timeouts are short, but those of a late round are long enough to tell a wait from none. */
void tendermint_play_nil_round(struct play *p)
{
	enum { AT_LEAST_ROUND = 40 };
	int height, round = AT_LEAST_ROUND;
	struct bft_script s = tendermint_take_over(p, &height);
	while (tendermint_proposer(p, height, round) != N1)
		round++;
	tendermint_propose(&s, height, round, s.older, -1);
	bft_send(&s, N2, tendermint_members(p, "prevote", height, round, BFT_NIL));
	if (!play_sometimes(p, bft_await(&s, IN_ROUND("prevote", round, NULL), T), "n4 follows the others to a late round"))
		return;
	bft_send(&s, N1, tendermint_members(p, "prevote", height, round, BFT_NIL));
	bft_send(&s, N3, tendermint_members(p, "prevote", height, round, BFT_NIL));
	bft_expect_after(&s, IN_ROUND("precommit", round, BFT_NIL), (struct bft_wait){ s.last, 0, T / 6, NULL },
		&nil_polka);
	tendermint_propose(&s, height, round + 1, s.older, -1);
	if (bft_await(&s, IN_ROUND("prevote", round + 1, NULL), 0))
		return; /* it follows a single validator, which lock-keep reports */
	bft_send_from(&s, N1, N2, tendermint_members(p, "precommit", height, round, BFT_NIL));
	const struct event *early = bft_await(&s, IN_ROUND("prevote", round + 1, NULL), 1);
	if (early)
		FAIL_AS(p, &no_wait, .at = { early->seq, s.last }, .n = { round + 1 });
}
