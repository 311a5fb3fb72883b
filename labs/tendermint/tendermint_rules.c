/* tendermint_rules.c - checks each vote against the messages sent before it. A message that was sent may have arrived,
 * and a Byzantine validator may have signed anything, so both count in the voter's favor. */
#include "array.h"
#include "field.h"
#include "loops.h"
#include "model_bounds.h"
#include "tendermint.h"

#define VOTED "{a} sent a {x} for {y} at height {0}, round {1}, at {@a}"
#define IN_ITS_ROUND .subject = SUBJECT("round", "{1} of height {0}", 0)
#define WRONG_VOTE CLAIM_WRONG('a', "sent {x} for {y}")

static const struct wording
	two_votes = { "No equivocation: one prevote and one precommit per round", TENDERMINT_PAPER,
		"a validator sends one {x} per height and round", VOTED ", after a different one at {@b}",
		"does each vote advance `step`, and does each rule and timeout check the step before it votes?",
		.kind = FINDING_SAFETY,
		.lesson_rule = RULE_NO_EQUIVOCATION, IN_ITS_ROUND, .claims = { CLAIM('b', "sent another {x}"), WRONG_VOTE } },
	not_proposed = { "Validity: validators prevote only for a proposed value", TENDERMINT_PAPER ", line 22",
		"a proposal for {y} from the proposer of round {1}", VOTED ", but the proposer had not proposed it",
		"does your validator check that the proposal's author is node_ids[(height - 1 + round) % n]?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_PREVOTE, IN_ITS_ROUND, .claims = { WRONG_VOTE } },
	no_polka = { "Quorum: a precommit requires 2f + 1 prevotes", TENDERMINT_PAPER ", line 36",
		"prevotes for {y} from {2} validators in that round", VOTED ", but at most {z} had prevoted for it",
		"does your validator count distinct authors, for one height, round and value?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PRECOMMIT, IN_ITS_ROUND, .claims = { WRONG_VOTE } },
	broke_lock = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", lines 22 to 33",
		"a prevote for nil or for the locked value", VOTED ". It had locked another value at {@b}, and no other "
		"value has had 2f + 1 prevotes since", "does your validator keep its lock from round to round, "
		"also after a polka for nil or one from an earlier round?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_LOCK, IN_ITS_ROUND, .claims = { CLAIM('b', "locked another value"), WRONG_VOTE } },
	left_round = { "Locking: a validator precommits only in its current round", TENDERMINT_PAPER ", line 36",
		"no precommit for a value in a round that the validator has left",
		VOTED ", after voting in a later round at {@b}",
		"when a polka for an earlier round arrives late, does your validator only record it?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PRECOMMIT, IN_ITS_ROUND, .claims = { CLAIM('b', "voted in a later round"), WRONG_VOTE } },
	not_waiting = { "Validity: validators prevote only for a waiting request", TENDERMINT_PAPER ", line 23",
		"no prevote for a request that is already executed, or that has not arrived", VOTED ", but {z}",
		"before it prevotes, does your validator check that it holds the request, and has not executed it?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALIDITY, .subject = SUBJECT("request", "{y}", 0),
		.claims = { CLAIM('b', "executed it"), CLAIM_WRONG('a', "prevoted for it") } },
	few_prevotes = { "Quorum: a precommit requires 2f + 1 prevotes", TENDERMINT_PAPER ", lines 34 and 44",
		"prevotes for anything from {2} validators in that round", VOTED ", but at most {z} had prevoted",
		"does the prevote timeout start only when 2f + 1 distinct validators have prevoted? Is one from an earlier "
		"round or height ignored?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_PREVOTE_TIMEOUT, IN_ITS_ROUND, .claims = { WRONG_VOTE } },
	early_round = { "Round synchronization: one validator cannot force a new round",
		TENDERMINT_PAPER ", lines 47 and 55",
		"2f + 1 precommits in the round before, or messages from f + 1 others for round {1} or later",
		VOTED ", but there were neither", "does your validator count distinct authors, at its own height, before it "
		"skips ahead or starts the precommit timeout? Is a timeout from an earlier round or height ignored?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_SYNCHRONIZATION, IN_ITS_ROUND, .claims = { WRONG_VOTE } },
	early_nil = { "Propose timeout: a validator prevotes nil after timeout_ms", TENDERMINT_PAPER ", line 57",
		"a wait of 300 ms for the round's proposal", VOTED ". There was no proposal, and it was still in an earlier "
		"round or height at {@b}",
		"does each round have its own timer? Is one from an earlier round or height ignored?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_PROPOSE_TIMEOUT, IN_ITS_ROUND,
		.claims = { CLAIM('b', "voted before that round"), WRONG_VOTE } },
	two_proposals = { "No equivocation: one proposal per round", TENDERMINT_PAPER ", line 19",
		"a proposer proposes one value in its round", VOTED ", after a different one at {@b}",
		"does your validator start each round only once?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PROPOSAL, IN_ITS_ROUND, .claims = { CLAIM('b', "proposed another value"), WRONG_VOTE } },
	wrong_valid_value = { "Valid value: a proposer repeats the last value that had a polka",
		TENDERMINT_PAPER ", line 15",
		"the value and the round of the last polka that the proposer has seen, or valid_round -1 if there is none",
		VOTED ", with {z}", "does your validator set valid_value and valid_round together at each polka for a value, "
		"and reset them only at the next height?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_VALID_VALUE, IN_ITS_ROUND, .claims = { CLAIM('b', "locked a value"), WRONG_VOTE } },
	not_oldest = { "Proposal: a proposer proposes its oldest waiting request", SOURCE_GUIDE ", part 1",
		"a proposal for {z}, which arrived earlier, at {@b}", VOTED,
		"does your validator keep its waiting requests in the order of arrival? Otherwise one can starve",
		.kind = FINDING_OTHER, .lesson_rule = RULE_PROPOSAL, .subject = SUBJECT("request", "{z}", 'b'),
		.claims = { CLAIM('b', "got it first"), CLAIM_WRONG('a', "proposed {y}") } },
	no_commit = { "Quorum: a decision requires 2f + 1 precommits", TENDERMINT_PAPER ", line 49",
		"precommits for {y} from {2} validators in one round of height {0} before the reply",
		"{a} answered request {y} with the number {0} at {@a}, but no round of that height had that many",
		"does your validator wait for precommits from 2f + 1 distinct authors, also for a read, and reply with their "
		"height?", .kind = FINDING_SAFETY, .lesson_rule = RULE_DECISION, .subject = SUBJECT("request", "{y}", 0),
		.claims = { CLAIM_WRONG('a', "executed this {z} at height {0}") } };

const char *const tendermint_kind_names[KINDS] = { "proposal", "prevote", "precommit" };

/* All messages so far that say the same. */
struct tally {
	enum tendermint_kind kind;
	int64_t height, round;
	const char *value;
	lane_set authors;
	uint64_t sent[NODES_MAX];
};

/* A client's request reached a validator. */
struct arrival {
	const struct event *event;
	const char *value;
	bool is_decided;
};

struct tallies {
	struct arrival *arrivals;
	size_t arrivals_n, arrivals_cap;
	struct tally *all;
	size_t n, cap;
	const struct generated *history;                     /* or NULL */
	const struct event *replies[GENERATED_REQUESTS + 1]; /* n4's, in a history */
};

int tendermint_proposer(struct play *p, int64_t height, int64_t round)
{
	return (int)(((uint64_t)height - 1 + (uint64_t)round) % (uint64_t)play_nodes(p));
}

static bool same_value(const struct tally *a, const struct tally *b) { return strcmp(a->value, b->value) == 0; }

static bool is_nil(const struct tally *t) { return strcmp(t->value, BFT_NIL) == 0; }

static struct tally *find(const struct tallies *ts, enum tendermint_kind kind, const struct tally *like)
{
	for (size_t i = ts->n; i-- > 0;) {
		struct tally *t = &ts->all[i];
		if (t->kind == kind && t->height == like->height && t->round == like->round && same_value(t, like))
			return t;
	}
	return NULL;
}

static lane_set possible_authors(struct play *p, const struct tally *t)
{
	return (t ? t->authors : 0) | play_traitors(p);
}

/* The node's vote of that kind in the height and round of `like`; or NULL. */
static const struct tally *vote_of(const struct tallies *ts, int node, enum tendermint_kind kind,
	const struct tally *like)
{
	for (const struct tally *t = ts->all; t < ts->all + ts->n; t++)
		if (t->kind == kind && t->height == like->height && t->round == like->round && (t->authors & lane_bit(node)))
			return t;
	return NULL;
}

/* A node may count its own vote before it sends it, unless it has voted otherwise. */
static lane_set votes_for(struct play *p, const struct tallies *ts, int node, enum tendermint_kind kind,
	const struct tally *like)
{
	return possible_authors(p, find(ts, kind, like)) | (vote_of(ts, node, kind, like) ? 0 : lane_bit(node));
}

/* A vote without evidence that directly follows a forged message breaks the rule on verifying that message. */
static int rule_of_forgery(struct play *p, const struct tallies *ts, const struct wording *as, const struct event *e)
{
	bool lacks_evidence = as == &not_proposed || as == &no_polka || as == &few_prevotes || as == &early_round ||
		as == &no_commit;
	const struct event *forged = lacks_evidence ? bft_forged_trigger(p, ts->history, e) : NULL;
	if (!forged)
		return 0;
	return event_is(p, forged, "gossip") ? RULE_RELAYED : RULE_AUTHENTICATION;
}

[[noreturn]] static void fail_vote(struct play *p, const struct tallies *ts, const struct wording *as,
	const struct event *e, const struct tally *v, uint64_t earlier, const char *detail)
{
	(generated_fail_as)(p, ts->history, as, (struct facts){
		.at = { e->seq, earlier }, .n = { v->height, v->round, bft_quorum(p) },
		.text = { tendermint_kind_names[v->kind], v->value, detail }, .lesson_rule = rule_of_forgery(p, ts, as, e),
		.claims = { bft_claim_trigger(p, e) } });
}
#define fail_vote(p, ...) fail_vote(CHECK_HERE(p), __VA_ARGS__)

/* The validator's last precommit for a value before the round of this vote; or NULL. */
static const struct tally *lock_of(const struct tallies *ts, int node, const struct tally *vote)
{
	const struct tally *lock = NULL;
	for (const struct tally *t = ts->all; t < ts->all + ts->n; t++)
		if (t->kind == PRECOMMIT && t->height == vote->height && t->round < vote->round && !is_nil(t) &&
			(t->authors & lane_bit(node)) && (!lock || t->round > lock->round))
			lock = t;
	return lock;
}

/* A later polka for any other value shows that the locked one was not decided. A polka for nil does not, because locked
 * validators prevote nil too. */
static bool is_released(struct play *p, const struct tallies *ts, const struct tally *lock)
{
	for (const struct tally *t = ts->all; t < ts->all + ts->n; t++)
		if (t->kind == PREVOTE && t->height == lock->height && t->round > lock->round && !same_value(t, lock) &&
			!is_nil(t) && lane_set_count(possible_authors(p, t)) >= bft_quorum(p))
			return true;
	return false;
}

static void check_waiting(struct play *p, const struct tallies *ts, const struct event *e, const struct tally *vote)
{
	if (!bft_had_request(ts->history, vote->value, e))
		fail_vote(p, ts, &not_waiting, e, vote, 0, "it had not received that request");
	for (int k = 1; k <= GENERATED_REQUESTS; k++) {
		const struct event *reply = ts->replies[k];
		if (reply && bft_int(reply, "number") < vote->height && strcmp(bft_value(p, k), vote->value) == 0)
			fail_vote(p, ts, &not_waiting, e, vote, reply->seq, "it had executed that request at an earlier height");
	}
}

static void check_prevote(struct play *p, const struct tallies *ts, const struct event *e, const struct tally *vote)
{
	const struct tally *lock = lock_of(ts, e->src, vote);
	if (lock && same_value(lock, vote))
		return;
	if (lock && !is_released(p, ts, lock))
		fail_vote(p, ts, &broke_lock, e, vote, lock->sent[e->src], NULL);
	int proposer = tendermint_proposer(p, vote->height, vote->round);
	if (!((possible_authors(p, find(ts, PROPOSAL, vote)) | lane_bit(e->src)) & lane_bit(proposer)))
		fail_vote(p, ts, &not_proposed, e, vote, 0, NULL);
	if (ts->history)
		check_waiting(p, ts, e, vote);
}

static void check_precommit(struct play *p, const struct tallies *ts, const struct event *e, const struct tally *vote)
{
	int prevotes = lane_set_count(votes_for(p, ts, e->src, PREVOTE, vote));
	if (prevotes < bft_quorum(p))
		fail_vote(p, ts, &no_polka, e, vote, 0, play_text(p, "%d", prevotes));
	if (lane_set_count(possible_authors(p, find(ts, PRECOMMIT, vote))) >= bft_quorum(p))
		return; /* the value is decided anyway */
	/* A node with threads may send its votes in another order than it has decided them. */
	for (const struct tally *t = ts->all; play_steps_are_exact(p) && t < ts->all + ts->n; t++)
		if (t->kind != PROPOSAL && t->height == vote->height && t->round > vote->round &&
			(t->authors & lane_bit(e->src)))
			fail_vote(p, ts, &left_round, e, vote, t->sent[e->src], NULL);
}

/* --- rounds and timeouts --- */

/* The authors of any message of that kind (KINDS: of any kind) in these rounds of a height. */
static lane_set authors_in(struct play *p, const struct tallies *ts, enum tendermint_kind kind, int64_t height,
	int64_t first, int64_t last)
{
	lane_set authors = play_traitors(p);
	for (const struct tally *t = ts->all; t < ts->all + ts->n; t++)
		if (t->height == height && t->round >= first && t->round <= last && (kind == KINDS || t->kind == kind))
			authors |= t->authors;
	return authors;
}

static int voters_in(struct play *p, const struct tallies *ts, int node, enum tendermint_kind kind, int64_t height,
	int64_t round)
{
	return lane_set_count(authors_in(p, ts, kind, height, round, round) | lane_bit(node));
}

static bool are_others_in(struct play *p, const struct tallies *ts, int node, int64_t height, int64_t round)
{
	return lane_set_count(authors_in(p, ts, KINDS, height, round, INT64_MAX) & ~lane_bit(node)) > bft_quorum(p) / 2;
}

static void check_round(struct play *p, const struct tallies *ts, const struct event *e, const struct tally *said)
{
	if (said->round > 0 && voters_in(p, ts, e->src, PRECOMMIT, said->height, said->round - 1) < bft_quorum(p) &&
		!are_others_in(p, ts, e->src, said->height, said->round))
		fail_vote(p, ts, &early_round, e, said, 0, NULL);
}

/* A validator may also precommit nil as it leaves the round. */
static void check_nil_precommit(struct play *p, const struct tallies *ts, const struct event *e,
	const struct tally *vote)
{
	int prevotes = voters_in(p, ts, e->src, PREVOTE, vote->height, vote->round);
	if (prevotes < bft_quorum(p) && voters_in(p, ts, e->src, PRECOMMIT, vote->height, vote->round) < bft_quorum(p) &&
		(vote->round == INT64_MAX || !are_others_in(p, ts, e->src, vote->height, vote->round + 1)))
		fail_vote(p, ts, &few_prevotes, e, vote, 0, play_text(p, "%d", prevotes));
}

/* The round began no earlier than the validator's previous vote. It need not wait once f + 1 others have given up. */
static void check_nil_prevote(struct play *p, const struct tallies *ts, const struct event *e, const struct tally *vote)
{
	enum { LEAST_WAIT_MS = 250 };
	uint64_t previous = 0;
	lane_set proposer = lane_bit(tendermint_proposer(p, vote->height, vote->round));
	if (!play_steps_are_exact(p) || (authors_in(p, ts, PROPOSAL, vote->height, vote->round, vote->round) & proposer) ||
		lane_set_count(possible_authors(p, find(ts, PREVOTE, vote))) > bft_quorum(p) / 2)
		return;
	for (const struct tally *t = ts->all; t < ts->all + ts->n; t++)
		if ((t->height != vote->height || t->round != vote->round) && t->sent[e->src] > previous)
			previous = t->sent[e->src];
	bool is_early = previous && e->t_ns - trace_at(play_trace(p), previous)->t_ns < LEAST_WAIT_MS * NS_PER_MS;
	if (is_early && !live_wrong_time(p, lane_bit(e->src)))
		fail_vote(p, ts, &early_nil, e, vote, previous, NULL);
}

/* --- proposals --- */

static bool may_be_decided(struct play *p, const struct tallies *ts, int node, const char *value, int64_t height)
{
	for (size_t i = ts->n; i-- > 0;) {
		const struct tally *t = &ts->all[i];
		if (t->kind == PRECOMMIT && t->height < height && strcmp(t->value, value) == 0 &&
			lane_set_count(possible_authors(p, t) | lane_bit(node)) >= bft_quorum(p))
			return true;
	}
	return false;
}

/* Requests within one millisecond may have the same timestamp, so their order is free. */
static void check_oldest(struct play *p, const struct tallies *ts, const struct event *e, const struct tally *proposal)
{
	struct arrival *end = ts->arrivals + ts->arrivals_n, *proposed = ts->arrivals;
	while (proposed < end && (proposed->event->dst != e->src || strcmp(proposed->value, proposal->value) != 0))
		proposed++;
	for (struct arrival *a = ts->arrivals; a < proposed; a++) {
		if (a->event->dst != e->src || (proposed < end && proposed->event->t_ns - a->event->t_ns < NS_PER_MS))
			continue;
		a->is_decided = a->is_decided || may_be_decided(p, ts, e->src, a->value, proposal->height);
		if (!a->is_decided)
			fail_vote(p, ts, &not_oldest, e, proposal, a->event->seq, a->value);
	}
}

static void check_proposal(struct play *p, const struct tallies *ts, const struct event *e, const struct tally *said)
{
	const struct tally *lock = lock_of(ts, e->src, said);
	struct tally polka = { .height = said->height, .round = bft_int(e, "valid_round"), .value = said->value };
	if (lock && polka.round < lock->round)
		fail_vote(p, ts, &wrong_valid_value, e, said, lock->sent[e->src], play_text(p, "valid_round %lld, although it "
			"had locked a value in round %lld", (long long)polka.round, (long long)lock->round));
	if (polka.round >= 0 && (is_nil(said) || lane_set_count(votes_for(p, ts, e->src, PREVOTE, &polka)) < bft_quorum(p)))
		fail_vote(p, ts, &wrong_valid_value, e, said, 0, play_text(p, "valid_round %lld, which had no polka for such a "
			"request", (long long)polka.round));
	if (polka.round < 0)
		check_oldest(p, ts, e, said);
}

/* A user can type such a request in a live run. Correct validators differ in whether 1.0 is an integer. */
static bool may_be_refused(struct play *p, const struct event *e)
{
	struct slice amount = field_value(e->text, "amount");
	int64_t number;
	return event_is(p, e, "add") &&
		(!amount.s || strspn(amount.s, "-0123456789") < amount.n || !slice_int(amount, &number));
}

/* The order is known only with exact steps. It is not demanded among malformed requests or Byzantine validators. */
static void take_request(struct play *p, struct tallies *ts, const struct event *e)
{
	if (!play_steps_are_exact(p) || play_test(p)->day.garbage || play_traitors(p) ||
		lane_is_node(play_lanes(p), e->src))
		return;
	const char *value = bft_request_value(p, e);
	if (!value)
		return;
	ARENA_APPEND(play_arena(p), ts->arrivals, ts->arrivals_n, ts->arrivals_cap,
		(struct arrival){ e, value, may_be_refused(p, e) });
}

/* --- the trace --- */

static void check_vote(struct play *p, const struct tallies *ts, const struct event *e, const struct tally *vote)
{
	const struct tally *other = vote_of(ts, e->src, vote->kind, vote);
	if (other)
		fail_vote(p, ts, vote->kind == PROPOSAL ? &two_proposals : &two_votes, e, vote, other->sent[e->src], NULL);
	play_supports(p, EXACT_STEPS, "the checks of early nil prevotes, and of the order of rounds and requests");
	if (vote->kind == PROPOSAL)
		check_proposal(p, ts, e, vote);
	else if (vote->kind == PREVOTE)
		(is_nil(vote) ? check_nil_prevote : check_prevote)(p, ts, e, vote);
	else
		(is_nil(vote) ? check_nil_precommit : check_precommit)(p, ts, e, vote);
	check_round(p, ts, e, vote);
}

static void check_reply(struct play *p, const struct tallies *ts, const struct event *e, const char *value)
{
	int64_t height = bft_int(e, "number");
	for (size_t i = ts->n; i-- > 0;) {
		const struct tally *t = &ts->all[i];
		if (t->kind == PRECOMMIT && t->height == height && strcmp(t->value, value) == 0 &&
			lane_set_count(votes_for(p, ts, e->src, PRECOMMIT, t)) >= bft_quorum(p))
			return;
	}
	fail_vote(p, ts, &no_commit, e, &(struct tally){ .height = height, .value = value }, 0,
		event_is(p, e, "add_ok") ? "add" : "read");
}

static void take_message(struct play *p, struct tallies *ts, const struct event *e, struct tendermint_message m)
{
	struct tally said = { m.kind, m.height, m.round, m.value, 0, { 0 } };
	struct tally *t = find(ts, m.kind, &said);
	bool is_played = ts->history && m.author != ts->history->subject;
	if (t && (t->authors & lane_bit(m.author)))
		return;
	if (!is_played && bft_is_correct(p, m.author))
		check_vote(p, ts, e, &said);
	if (!t) {
		ts->all = arena_room(play_arena(p), ts->all, ts->n, &ts->cap, sizeof *ts->all);
		t = &ts->all[ts->n++];
		*t = said;
	}
	t->authors |= lane_bit(m.author);
	t->sent[m.author] = e->seq;
}

static void take_event(struct play *p, struct tallies *ts, const struct event *e)
{
	const char *answered = bft_answered_value(p, e);
	if (e->kind == EVENT_CALL || e->kind == EVENT_RECV)
		take_request(p, ts, e);
	if (answered && bft_is_correct(p, e->src))
		check_reply(p, ts, e, answered);
	if (answered && ts->history)
		ts->replies[bft_answered_request(p, e)] = e;
	for (enum tendermint_kind kind = PROPOSAL; kind < KINDS; kind++)
		if (bft_is_authored(p, e, tendermint_kind_names[kind]))
			take_message(p, ts, e, (struct tendermint_message){ kind, bft_int(e, "height"), bft_int(e, "round"),
				bft_string(p, e, "value"), e->src });
}

static void check_trace(struct play *p, const struct generated *history)
{
	struct tallies ts = { .history = history };
	ts.all = arena_room(play_arena(p), ts.all, ts.n, &ts.cap, sizeof *ts.all);
	ts.arrivals = arena_room(play_arena(p), ts.arrivals, ts.arrivals_n, &ts.arrivals_cap, sizeof *ts.arrivals);
	FOR_TRACE(e, play_trace(p), 1) {
		const struct step *step = generated_step_at(history, e);
		if (!step)
			take_event(p, &ts, e);
		for (const struct tendermint_message *m = step ? step->content : NULL; m && m->value; m++)
			take_message(p, &ts, e, *m);
	}
}

void tendermint_need_rules(struct play *p) { check_trace(p, NULL); }

void tendermint_check_history(const struct generated *g) { check_trace(g->play, g); }
