/* hotstuff_rules.c - rebuilds the block tree from proposals and votes, and checks each vote and reply against it. A
 * block counts as certified as soon as a QC could exist: Byzantine replicas may have signed anything, and the leader
 * that collects the votes need not send its own. */
#include "hotstuff.h"
#include "loops.h"

#define VOTED "{a} voted for {x} in view {0} at {@a}"
#define IN_ITS_VIEW .subject = SUBJECT("view", "{0}", 0)
#define WRONG_VOTE CLAIM_WRONG('a', "voted for {x}")

static const struct wording
	two_votes = { "No equivocation: one vote per view", HOTSTUFF_PAPER "section 6",
		"each vote of a replica is for a later view than its last one", VOTED ", after a vote in view {1} at {@b}",
		"does your replica remember the last view in which it voted, and vote only in later ones?",
		.kind = FINDING_SAFETY,
		.lesson_rule = RULE_NO_EQUIVOCATION, IN_ITS_VIEW, .claims = { CLAIM('b', "voted in view {1}"), WRONG_VOTE } },
	not_proposed = { "Validity: replicas vote only for the leader's proposal", HOTSTUFF_PAPER "section 5",
		"a proposal from the leader of view {0} with the same value and parent", VOTED ", but there was none",
		"does your replica check the proposal's author, and copy its view, value and parent into the vote?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALID_PROPOSALS, IN_ITS_VIEW, .claims = { WRONG_VOTE } },
	no_qc = { "Quorum: a block's parent has 2f + 1 votes", HOTSTUFF_PAPER "section 4.2",
		"votes from {2} replicas for the parent block", VOTED ", but no block with the parent's ID had that many",
		"does the leader wait for 2f + 1 distinct voters? Is `parent` the hash of a string like \"0 nil nil\"?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALID_PROPOSALS, IN_ITS_VIEW, .claims = { WRONG_VOTE } },
	broke_lock = { "Locking: a replica votes only for blocks that respect its lock", HOTSTUFF_PAPER "section 4.3",
		"a parent from view {1} or later", VOTED ". Its parent is older than the block that {a} had locked at {@b}",
		"when a QC certifies a block, does your replica lock that block's parent, and keep a later lock?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_LOCK, IN_ITS_VIEW,
		.claims = { CLAIM('b', "locked view {1} earlier"), WRONG_VOTE } },
	no_tc = { "Pacemaker: a view starts only with a certificate", SOURCE_GUIDE ", part 1",
		"a parent from the view before, or a valid timeout certificate for view {0}",
		VOTED ". Its parent is from view {1}, and {a} had received no such certificate",
		"if a proposal's view is not its QC's view + 1, does your replica require a `tc` for exactly that view, with "
		"2f + 1 valid signatures?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_PROOF_OF_VIEW, IN_ITS_VIEW, .claims = { WRONG_VOTE } },
	no_request = { "Validity: replicas vote only for client requests", SOURCE_GUIDE ", part 1",
		"no vote for a block whose request has not arrived", VOTED ", but had not received that request",
		"before it votes, does your replica check that the value is nil or a request that it has received?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALIDITY, IN_ITS_VIEW, .claims = { WRONG_VOTE } },
	wrong_number = { "Total order: replicas execute the committed chain, oldest block first",
		HOTSTUFF_PAPER "section 5",
		"the number {1}, which is the position of request {x} in the committed chain",
		"{a} answered it with the number {0} at {@a}",
		"does a commit execute the block's ancestors first, each request once, "
		"and wait for one that has not arrived?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_EXECUTION, .subject = SUBJECT("request", "{x}", 0),
		.claims = { CLAIM_WRONG('a', "executed it as number {0}") } },
	no_chain = { "Three-chain: a commit requires three certified blocks in consecutive views",
		HOTSTUFF_PAPER "section 5", "a three-chain that starts at the block of {x} or at a descendant",
		"{a} answered request {x} at {@a}, but no such chain existed",
		"does your replica wait for the QC of the third block, also for a read, and check that the views are "
		"consecutive?", .lesson_rule = RULE_THREE_CHAIN, .subject = SUBJECT("request", "{x}", 0),
		.kind = FINDING_SAFETY, .claims = { CLAIM('b', "sent an invalid QC"), CLAIM_WRONG('a', "executed it") } };

struct tree_block {
	struct hotstuff_block header;
	const char *id;
	lane_set proposers, voters;
	bool committed;
	const struct step *forgery; /* in a history: the latest message with an invalid QC for this block; or NULL */
};

/* What a correct replica's votes so far oblige it to. */
struct voter {
	int64_t voted_view, locked_view;
	uint64_t voted_at, locked_at;
};

struct tree {
	struct tree_block *blocks; /* the first is the genesis block */
	size_t n, cap;
	struct voter voters[NODES_MAX];
	const struct generated *history; /* or NULL */
};

const char *hotstuff_id(struct play *p, struct hotstuff_block b)
{
	return play_digest(p, play_text(p, "%lld %s %s", (long long)b.view, b.value, b.parent));
}

int hotstuff_leader(struct play *p, int64_t view)
{
	return (int)((uint64_t)view / VIEWS_PER_TURN % (uint64_t)play_nodes(p));
}

/* Valid until the next block is added. */
static struct tree_block *add_block(struct play *p, struct tree *t, struct hotstuff_block h)
{
	for (size_t i = t->n; i-- > 0;) {
		const struct hotstuff_block *old = &t->blocks[i].header;
		if (old->view == h.view && strcmp(old->value, h.value) == 0 && strcmp(old->parent, h.parent) == 0)
			return &t->blocks[i];
	}
	t->blocks = arena_room(play_arena(p), t->blocks, t->n, &t->cap, sizeof *t->blocks);
	t->blocks[t->n] = (struct tree_block){ .header = h, .id = hotstuff_id(p, h) };
	return &t->blocks[t->n++];
}

static struct tree_block *parent_of(const struct tree *t, const struct tree_block *b)
{
	for (size_t i = t->n; b && i-- > 0;)
		if (strcmp(t->blocks[i].id, b->header.parent) == 0)
			return &t->blocks[i];
	return NULL;
}

static bool is_certified(struct play *p, const struct tree *t, const struct tree_block *b)
{
	lane_set collector = lane_bit(hotstuff_leader(p, (int64_t)((uint64_t)b->header.view + 1)));
	return b == t->blocks || lane_set_count(b->voters | play_traitors(p) | collector) >= bft_quorum(p);
}

static bool directly_follows(const struct tree_block *child, const struct tree_block *parent)
{
	return parent && child->header.view > 0 && child->header.view - 1 == parent->header.view;
}

/* The first of three blocks in consecutive views that end in this one; or NULL. */
static struct tree_block *chain_start(const struct tree *t, const struct tree_block *third)
{
	struct tree_block *second = parent_of(t, third), *first = parent_of(t, second);
	return directly_follows(third, second) && directly_follows(second, first) ? first : NULL;
}

/* The first block of the three-chain that ends in this one; or NULL. */
static struct tree_block *committed_by(struct play *p, const struct tree *t, const struct tree_block *third)
{
	return is_certified(p, t, third) ? chain_start(t, third) : NULL;
}

static void commit_if_three_chain(struct play *p, struct tree *t, const struct tree_block *third)
{
	for (struct tree_block *b = committed_by(p, t, third); b && !b->committed; b = parent_of(t, b))
		b->committed = true;
}

[[noreturn]]
static void fail_vote(struct play *p, const struct tree *t, const struct wording *as, const struct event *e,
	const struct tree_block *b, int64_t other_view, uint64_t earlier)
{
	(generated_fail_as)(p, t->history, as, (struct facts){
		.at = { e->seq, earlier }, .n = { b->header.view, other_view, bft_quorum(p) },
		.text = { b->header.value }, .claims = { bft_claim_trigger(p, e) } });
}
#define fail_vote(p, ...) fail_vote(CHECK_HERE(p), __VA_ARGS__)

static bool had_tc(const struct generated *g, int64_t view, const struct event *e)
{
	for (const struct step *s = g->steps; s < g->steps + g->done; s++) {
		const struct hotstuff_content *c = s->content;
		if (c && s->seq && s->seq < e->seq && c->tc_view == view)
			return true;
	}
	return false;
}

/* The rules that need to know what the voter has received. */
static void check_received(struct play *p, const struct tree *t, const struct event *e, const struct tree_block *b)
{
	const struct tree_block *parent = parent_of(t, b);
	if (!directly_follows(b, parent) && !had_tc(t->history, b->header.view, e))
		fail_vote(p, t, &no_tc, e, b, parent->header.view, 0);
	if (strcmp(b->header.value, BFT_NIL) != 0 && !bft_had_request(t->history, b->header.value, e))
		fail_vote(p, t, &no_request, e, b, 0, 0);
}

static void check_vote(struct play *p, struct tree *t, const struct event *e, const struct tree_block *b)
{
	struct voter *v = &t->voters[e->src];
	const struct tree_block *parent = parent_of(t, b), *grandparent = parent_of(t, parent);
	/* A node with threads may send its votes in another order than it has decided them. */
	bool in_order = play_supports(p, EXACT_STEPS, "the checks of the lock and the order of votes");
	if (v->voted_at && (b->header.view == v->voted_view || (in_order && b->header.view < v->voted_view)))
		fail_vote(p, t, &two_votes, e, b, v->voted_view, v->voted_at);
	if (!((b->proposers | play_traitors(p) | lane_bit(e->src)) & lane_bit(hotstuff_leader(p, b->header.view))))
		fail_vote(p, t, &not_proposed, e, b, 0, 0);
	if (!parent || !is_certified(p, t, parent))
		fail_vote(p, t, &no_qc, e, b, 0, 0);
	if (in_order && parent->header.view < v->locked_view)
		fail_vote(p, t, &broke_lock, e, b, v->locked_view, v->locked_at);
	if (t->history)
		check_received(p, t, e, b);
	v->voted_view = b->header.view;
	v->voted_at = e->seq;
	if (grandparent && grandparent->header.view > v->locked_view) {
		v->locked_view = grandparent->header.view;
		v->locked_at = e->seq;
	}
}

static bool has_value(const struct tree *t, const struct tree_block *b, const char *value)
{
	while (b && strcmp(b->header.value, value) != 0)
		b = parent_of(t, b);
	return b != NULL;
}

/* The number of distinct requests in the chain up to the first block with this value; 0 if the chain lacks the value,
 * or does not reach the genesis block. */
static int64_t position_in_chain(const struct tree *t, const struct tree_block *b, const char *value)
{
	int64_t position = 0;
	for (; b && b != t->blocks; b = parent_of(t, b))
		if (!has_value(t, parent_of(t, b), b->header.value) && (position || strcmp(b->header.value, value) == 0))
			position++;
	return b ? position : 0;
}

/* Fails if an invalid QC that the node has received would have committed the value. The node acted on the latest. */
static void blame_forgery(struct play *p, const struct tree *t, const struct event *e, const char *value)
{
	const struct tree_block *latest = NULL;
	for (const struct tree_block *b = t->blocks; b < t->blocks + t->n; b++)
		if (b->forgery && position_in_chain(t, chain_start(t, b), value) &&
			(!latest || b->forgery->seq > latest->forgery->seq))
			latest = b;
	if (!latest)
		return;
	const struct hotstuff_content *content = latest->forgery->content;
	bool in_proposal = content->proposed.value;
	FAIL_AFTER(p, t->history, &no_chain, .at = { e->seq, latest->forgery->seq }, .text = { value },
		.hint = play_text(p, "an invalid QC for view %lld would complete that chain. Does your replica verify the QC "
			"inside a %s before it uses it?", (long long)latest->header.view, in_proposal ? "proposal" : "new_view"),
		.lesson_rule = in_proposal ? RULE_VALID_PROPOSALS : RULE_TAKING_OVER);
}

/* In a history, blocks arrive in any order, so a three-chain may be completed by an ancestor. */
static void check_position(struct play *p, const struct tree *t, const struct event *e, const char *value)
{
	int64_t position = 0, number = bft_int(e, "number");
	for (size_t i = 0; i < t->n && !position; i++)
		position = position_in_chain(t, committed_by(p, t, &t->blocks[i]), value);
	if (!position)
		blame_forgery(p, t, e, value);
	if (!position || position != number)
		FAIL_AFTER(p, t->history, position ? &wrong_number : &no_chain, .at = { e->seq }, .n = { number, position },
			.text = { value }, .claims = { bft_claim_trigger(p, e) });
}

static void check_reply(struct play *p, const struct tree *t, const struct event *e, const char *value)
{
	for (size_t i = t->n; i-- > 0;)
		if (t->blocks[i].committed && strcmp(t->blocks[i].header.value, value) == 0)
			return;
	FAIL_AS(p, &no_chain, .at = { e->seq }, .text = { value }, .claims = { bft_claim_trigger(p, e) });
}

static void take_message(struct play *p, struct tree *t, const struct event *e, bool is_vote)
{
	struct tree_block *b = add_block(p, t,
		(struct hotstuff_block){ bft_int(e, "view"), bft_string(p, e, "value"), bft_string(p, e, "parent") });
	if (!is_vote) {
		b->proposers |= lane_bit(e->src);
	} else if (!(b->voters & lane_bit(e->src))) {
		if (bft_is_correct(p, e->src))
			check_vote(p, t, e, b);
		b->voters |= lane_bit(e->src);
	}
	commit_if_three_chain(p, t, b);
}

/* An invalid message still reveals its blocks, since a block is identified by its hash. */
static void take_step(struct play *p, struct tree *t, const struct step *step)
{
	const struct hotstuff_content *c = step->content;
	if (c->in_qc.value && c->has_valid_qc)
		add_block(p, t, c->in_qc)->voters |= lanes_all_nodes(play_lanes(p)) & ~lane_bit(N4);
	else if (c->in_qc.value)
		add_block(p, t, c->in_qc)->forgery = step;
	if (c->proposed.value)
		add_block(p, t, c->proposed)->proposers |= c->is_from_leader ?
			lane_bit(hotstuff_leader(p, c->proposed.view)) : 0;
}

static void check_trace(struct play *p, const struct generated *history)
{
	struct tree t = { .history = history };
	add_block(p, &t, HOTSTUFF_GENESIS);
	FOR_TRACE(e, play_trace(p), 1) {
		const struct step *step = generated_step_at(history, e);
		const char *answered = bft_answered_value(p, e);
		bool is_vote = bft_is_authored(p, e, "vote");
		if (answered && history)
			check_position(p, &t, e, answered);
		else if (answered && bft_is_correct(p, e->src))
			check_reply(p, &t, e, answered);
		else if (step)
			take_step(p, &t, step);
		else if (is_vote || bft_is_authored(p, e, "proposal"))
			take_message(p, &t, e, is_vote);
	}
}

void hotstuff_need_rules(struct play *p)
{
	check_trace(p, NULL);
}

void hotstuff_check_history(const struct generated *g) { check_trace(g->play, g); }
