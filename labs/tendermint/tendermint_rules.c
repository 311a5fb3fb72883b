/* tendermint_rules.c - checks each vote against the messages sent before it. A message that was sent may have arrived,
 * and a Byzantine validator may have signed anything, so both count in the voter's favor. */
#include "tendermint.h"

#define VOTED "{a} sent a {x} for {y} at height {0}, round {1}, at {@a}"

static const struct wording
	two_votes = { "No equivocation: one prevote and one precommit per round", TENDERMINT_PAPER,
		"a validator sends one {x} per height and round", VOTED ", after a different one at {@b}",
		"does each vote advance `step`, and does each rule and timeout check the step before it votes?" },
	not_proposed = { "Validity: validators prevote only for a proposed value", TENDERMINT_PAPER ", line 22",
		"a proposal for {y} from the proposer of round {1}", VOTED ", but the proposer had not proposed it",
		"does your validator check that the proposal's author is node_ids[(height - 1 + round) % n]?" },
	no_polka = { "Quorum: a precommit requires 2f + 1 prevotes", TENDERMINT_PAPER ", line 36",
		"prevotes for {y} from {2} validators in that round", VOTED ", but at most {z} had prevoted for it",
		"does your validator count distinct authors, for one height, round and value?" },
	broke_lock = { "Locking: only a later polka releases a lock", TENDERMINT_PAPER ", lines 22 to 33",
		"a prevote for nil or for the locked value", VOTED ". It had locked another value at {@b}, and no other "
		"value has had 2f + 1 prevotes since", "does your validator keep its lock from round to round?" },
	no_commit = { "Quorum: a decision requires 2f + 1 precommits", TENDERMINT_PAPER ", line 49",
		"precommits for {y} from {2} validators in one round before the reply",
		"{a} answered request {y} at {@a}, but no round had that many",
		"does your validator wait for precommits from 2f + 1 distinct authors, also for a read?" };

enum kind { PROPOSAL, PREVOTE, PRECOMMIT, KINDS };
static const char *const kind_names[KINDS] = { "proposal", "prevote", "precommit" };

/* All messages so far that say the same. */
struct tally {
	enum kind kind;
	int64_t height, round;
	const char *value;
	lane_set authors;
	uint64_t sent[NODES_MAX];
};

struct tallies {
	struct tally *all;
	size_t n, cap;
};

static bool same_value(const struct tally *a, const struct tally *b) { return strcmp(a->value, b->value) == 0; }

static bool is_nil(const struct tally *t) { return strcmp(t->value, BFT_NIL) == 0; }

static struct tally *find(const struct tallies *ts, enum kind kind, const struct tally *like)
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

static _Noreturn void fail_vote(struct play *p, const struct wording *as, const struct event *e, const struct tally *v,
	uint64_t earlier, lane_set voters)
{
	FAIL_AS(p, as, .at = { e->seq, earlier }, .n = { v->height, v->round, bft_quorum(p) },
		.text = { kind_names[v->kind], v->value, play_text(p, "%d", lane_set_count(voters)) });
}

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

/* Any later polka for something else counts, since earlier versions of Tendermint safely unlock on it. */
static bool is_released(struct play *p, const struct tallies *ts, const struct tally *lock)
{
	for (const struct tally *t = ts->all; t < ts->all + ts->n; t++)
		if (t->kind == PREVOTE && t->height == lock->height && t->round > lock->round && !same_value(t, lock) &&
			lane_set_count(possible_authors(p, t)) >= bft_quorum(p))
			return true;
	return false;
}

static void check_prevote(struct play *p, const struct tallies *ts, const struct event *e, const struct tally *vote)
{
	const struct tally *lock = lock_of(ts, e->src, vote);
	if (lock && same_value(lock, vote))
		return;
	if (lock && !is_released(p, ts, lock))
		fail_vote(p, &broke_lock, e, vote, lock->sent[e->src], 0);
	int proposer = (int)(((uint64_t)vote->height - 1 + (uint64_t)vote->round) % (uint64_t)play_nodes(p));
	if (!((possible_authors(p, find(ts, PROPOSAL, vote)) | lane_bit(e->src)) & lane_bit(proposer)))
		fail_vote(p, &not_proposed, e, vote, 0, 0);
}

static void check_vote(struct play *p, const struct tallies *ts, const struct event *e, const struct tally *vote)
{
	for (const struct tally *t = ts->all; t < ts->all + ts->n; t++)
		if (t->kind == vote->kind && t->height == vote->height && t->round == vote->round &&
			(t->authors & lane_bit(e->src)))
			fail_vote(p, &two_votes, e, vote, t->sent[e->src], 0);
	if (is_nil(vote) || !play_order_is_exact(p))
		return;
	lane_set prevoters = possible_authors(p, find(ts, PREVOTE, vote)) | lane_bit(e->src);
	if (vote->kind == PREVOTE)
		check_prevote(p, ts, e, vote);
	else if (lane_set_count(prevoters) < bft_quorum(p))
		fail_vote(p, &no_polka, e, vote, 0, prevoters);
}

static void check_reply(struct play *p, const struct tallies *ts, const struct event *e, const char *value)
{
	for (size_t i = ts->n; i-- > 0;) {
		const struct tally *t = &ts->all[i];
		if (t->kind == PRECOMMIT && strcmp(t->value, value) == 0 &&
			lane_set_count(possible_authors(p, t) | lane_bit(e->src)) >= bft_quorum(p))
			return;
	}
	fail_vote(p, &no_commit, e, &(struct tally){ .value = value }, 0, 0);
}

static void take_message(struct play *p, struct tallies *ts, const struct event *e, enum kind kind)
{
	struct tally said = { kind, bft_int(e, "height"), bft_int(e, "round"), bft_string(p, e, "value"), 0, { 0 } };
	struct tally *t = find(ts, kind, &said);
	if (t && (t->authors & lane_bit(e->src)))
		return;
	if (kind != PROPOSAL && bft_is_correct(p, e->src))
		check_vote(p, ts, e, &said);
	if (!t) {
		ts->all = arena_room(play_arena(p), ts->all, ts->n, &ts->cap, sizeof *ts->all);
		t = &ts->all[ts->n++];
		*t = said;
	}
	t->authors |= lane_bit(e->src);
	t->sent[e->src] = e->seq;
}

void tendermint_need_rules(struct play *p)
{
	struct tallies ts = { 0 };
	ts.all = arena_room(play_arena(p), ts.all, ts.n, &ts.cap, sizeof *ts.all);
	for (uint64_t s = 1; s <= trace_count(play_trace(p)); s++) {
		const struct event *e = trace_at(play_trace(p), s);
		const char *answered = bft_answered_value(p, e);
		if (answered && bft_is_correct(p, e->src) && play_order_is_exact(p))
			check_reply(p, &ts, e, answered);
		for (enum kind kind = PROPOSAL; kind < KINDS; kind++)
			if (bft_is_authored(p, e, kind_names[kind]))
				take_message(p, &ts, e, kind);
	}
}
