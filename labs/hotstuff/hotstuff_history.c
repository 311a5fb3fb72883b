/* hotstuff_history.c - generates histories for n4 (bft_generated.h): a tree of blocks with gaps and forks.
 *
 * Every QC needs both correct replicas, so they share one state. They vote by the lesson's rules, and lead on their
 * highest QC. The Byzantine leader builds on any block, equivocates, and hides QCs from them, so n4 may hold a later
 * lock than they do. They miss n4's turns. */
#include "hotstuff.h"

enum { BLOCKS_MAX = 128, GENESIS = 0, QUORUM = 3, RECENT = 4, FIRST_REQUEST = 2 };

enum flaw { NO_FLAW, OTHER_AUTHOR, OTHER_KEY, OTHER_QC, NO_TC, SHORT_TC, OLD_TC, FLAWS };

struct block {
	struct hotstuff_block header;
	int parent, request;
	int votes; /* 1: only the Byzantine replica's; 2: and a correct one's; QUORUM: certified */
};

struct simulation {
	struct generated *g;
	struct play *p;
	struct block blocks[BLOCKS_MAX];
	int n;
	int high_qc; /* a block. This and the next three are the state of the correct replicas */
	int64_t locked_view, voted_view, tc_view;
	int progress, attack; /* percent: a proposal is certified; the Byzantine replica sends each kind of extra message */
};

static int64_t view_of(const struct simulation *s, int block) { return s->blocks[block].header.view; }

static bool is_byzantine_view(const struct simulation *s, int64_t view)
{
	return hotstuff_leader(s->p, view) == bft_byzantine(s->g);
}

static int add_block(struct simulation *s, int parent, int64_t view, int request)
{
	struct hotstuff_block header = { view, bft_value(s->p, request), hotstuff_id(s->p, s->blocks[parent].header) };
	for (int i = 1; i < s->n; i++)
		if (s->blocks[i].parent == parent && view_of(s, i) == view && s->blocks[i].request == request)
			return i;
	assert(s->n < BLOCKS_MAX);
	s->blocks[s->n] = (struct block){ header, parent, request, 1 };
	return s->n++;
}

/* --- messages --- */

/* The Byzantine replica forges the signatures that it lacks, or leaves them out. */
static const char *certificate(struct simulation *s, const char *type, struct hotstuff_block b, int valid)
{
	const char *members = hotstuff_members(s->p, type, b), *sigs = "";
	int count = b.view == 0 ? 0 : valid < QUORUM && generated_chance(s->g, 30) ? valid : QUORUM;
	for (int i = 0; i < count; i++) {
		int node = i ? bft_played(s->g, i - 1) : bft_byzantine(s->g);
		sigs = play_text(s->p, "%s%s\"%s\":\"%s\"", sigs, i ? "," : "", play_node_name(s->p, node),
			play_signature(s->p, i < valid ? node : bft_byzantine(s->g), members));
	}
	return play_text(s->p, "{\"view\":%lld,\"value\":\"%s\",\"parent\":\"%s\",\"sigs\":{%s}}",
		(long long)b.view, b.value, b.parent, sigs);
}

/* A message under construction. */
struct draft {
	struct step step;
	struct hotstuff_content content;
	const char *members;
};

static void add_remark(struct simulation *s, struct draft *d, const char *remark, const char *question)
{
	d->step.what = play_text(s->p, "%s, %s", d->step.what, remark);
	d->step.question = question ? question : d->step.question;
}

static void attach_qc(struct simulation *s, struct draft *d, int block)
{
	const struct block *b = &s->blocks[block];
	d->members = play_text(s->p, "%s,\"qc\":%s", d->members, certificate(s, "vote", b->header, b->votes));
	d->content.in_qc = b->header;
	d->content.has_valid_qc = b->votes == QUORUM;
	add_remark(s, d, play_text(s->p, "with a QC for %s in view %lld", b->header.value, (long long)b->header.view),
		NULL);
	if (b->votes < QUORUM)
		add_remark(s, d, "which has too few valid signatures",
			"does your replica verify each signature in every QC, and require 2f + 1 valid ones?");
}

static void attach_tc(struct simulation *s, struct draft *d, int64_t view, int valid)
{
	d->members = play_text(s->p, "%s,\"tc\":%s", d->members,
		certificate(s, "new_view", (struct hotstuff_block){ view, BFT_NIL, BFT_NIL }, valid));
	d->content.tc_view = valid == QUORUM ? view : 0;
	if (view)
		add_remark(s, d, play_text(s->p, "and a %sTC for view %lld", valid < QUORUM ? "forged " : "", (long long)view),
			NULL);
}

static void send_draft(struct simulation *s, struct draft *d, int author)
{
	struct hotstuff_content *content = arena_alloc(play_arena(s->p), sizeof *content);
	*content = d->content;
	d->step.content = content;
	d->step.body = bft_signed(s->p, d->members, author, play_signature(s->p, d->step.from, d->members));
	generated_add(s->g, d->step);
}

static int pick_block(struct simulation *s, bool certified)
{
	int found[BLOCKS_MAX], n = 0;
	for (int i = s->n; i-- > 0;)
		if ((s->blocks[i].votes == QUORUM) == certified)
			found[n++] = i;
	return n ? found[generated_between(s->g, 0, n > RECENT && generated_chance(s->g, 70) ? RECENT - 1 : n - 1)] :
		GENESIS;
}

static void send_proposal(struct simulation *s, int block, enum flaw flaw)
{
	const struct block *b = &s->blocks[block];
	int64_t view = b->header.view;
	int leader = hotstuff_leader(s->p, view), from = flaw ? bft_byzantine(s->g) : leader;
	struct draft d = { .members = hotstuff_members(s->p, "proposal", b->header), .step.from = from,
		.step.what = play_text(s->p, "proposal for %s in view %lld", b->header.value, (long long)view),
		.content = { .proposed = b->header, .is_from_leader = from == leader } };
	if (from != leader)
		add_remark(s, &d, "not signed by its leader", "does your replica check the proposal's author and signature?");
	attach_qc(s, &d, flaw == OTHER_QC ? pick_block(s, true) : b->parent);
	if (strcmp(hotstuff_id(s->p, d.content.in_qc), b->header.parent) != 0)
		add_remark(s, &d, "which is not its parent", "does your replica check that `parent` is the block in `qc`?");
	if (view != view_of(s, b->parent) + 1 && flaw != NO_TC)
		attach_tc(s, &d, flaw == OLD_TC ? s->tc_view : view, flaw == SHORT_TC ? 1 : QUORUM);
	send_draft(s, &d, flaw == OTHER_KEY ? leader : from);
}

/* --- the correct replicas --- */

static void observe_qc(struct simulation *s, int block)
{
	int64_t locks = view_of(s, s->blocks[block].parent);
	s->high_qc = view_of(s, block) > view_of(s, s->high_qc) ? block : s->high_qc;
	s->locked_view = locks > s->locked_view ? locks : s->locked_view;
}

/* Shows them a valid proposal, of which `votes` are then cast, counting the Byzantine one. True if it is certified. */
static bool collect_votes(struct simulation *s, int block, int votes)
{
	struct block *b = &s->blocks[block];
	observe_qc(s, b->parent);
	if (b->header.view <= s->voted_view || view_of(s, b->parent) < s->locked_view || b->request == UNKNOWN_REQUEST ||
		hotstuff_leader(s->p, b->header.view + 1) == N4)
		return false;
	s->voted_view = b->header.view;
	b->votes = votes;
	return votes == QUORUM;
}

static int next_request(const struct simulation *s, int block)
{
	unsigned used = 0;
	for (; block != GENESIS; block = s->blocks[block].parent)
		used |= 1U << s->blocks[block].request;
	for (int request = 1; request <= GENERATED_REQUESTS; request++)
		if (!(used >> request & 1))
			return request;
	return NO_VALUE;
}

static int lead_correctly(struct simulation *s, int parent, int64_t view)
{
	observe_qc(s, parent);
	int block = add_block(s, parent, view, generated_chance(s->g, 60) ? next_request(s, parent) : NO_VALUE);
	send_proposal(s, block, NO_FLAW);
	return block;
}

/* --- the Byzantine replica --- */

static int propose_anything(struct simulation *s, int parent, int64_t view, enum flaw flaw)
{
	int request = generated_chance(s->g, 3) ? UNKNOWN_REQUEST : generated_between(s->g, NO_VALUE, GENERATED_REQUESTS);
	int block = add_block(s, parent, view, request);
	send_proposal(s, block, flaw);
	return block;
}

/* With a TC, any certified block will do as the parent. */
static int lead_maliciously(struct simulation *s, int tip, int64_t view)
{
	int block = GENESIS;
	for (int copies = generated_chance(s->g, s->attack) ? 2 : 1; copies > 0; copies--) {
		int parent = view == s->tc_view ? pick_block(s, true) : tip;
		int proposed = propose_anything(s, parent, view, NO_FLAW);
		block = block == GENESIS || generated_chance(s->g, 50) ? proposed : block;
	}
	return block;
}

/* Extends an old block in the view after it. The QC is forged unless the block is certified. */
static void extend_old_block(struct simulation *s)
{
	int parent = pick_block(s, generated_chance(s->g, 40));
	if (is_byzantine_view(s, view_of(s, parent) + 1))
		propose_anything(s, parent, view_of(s, parent) + 1, s->blocks[parent].votes < QUORUM &&
			generated_chance(s->g, 40) ? OTHER_QC : NO_FLAW);
}

static void send_new_view(struct simulation *s, int64_t view)
{
	struct hotstuff_block turn = { (view / VIEWS_PER_TURN + 1) * VIEWS_PER_TURN, BFT_NIL, BFT_NIL };
	struct draft d = { .members = hotstuff_members(s->p, "new_view", turn), .step.from = bft_byzantine(s->g),
		.step.what = play_text(s->p, "new_view for view %lld", (long long)turn.view) };
	attach_qc(s, &d, pick_block(s, generated_chance(s->g, 60)));
	attach_tc(s, &d, s->tc_view, QUORUM);
	send_draft(s, &d, d.step.from);
}

/* An invalid proposal for the view that is about to begin, or for a later one of the Byzantine replica. */
static void forge_proposal(struct simulation *s, int tip, int64_t view)
{
	enum flaw flaw = (enum flaw)generated_between(s->g, OTHER_AUTHOR, FLAWS - 1);
	if (flaw >= NO_TC) {
		while (!is_byzantine_view(s, view) || view == s->tc_view)
			view++;
		propose_anything(s, pick_block(s, true), view, flaw);
	} else if (flaw != OTHER_QC) {
		propose_anything(s, tip, view, flaw);
	} else if (is_byzantine_view(s, view) && view == s->tc_view) {
		int parent = pick_block(s, false);
		if (view_of(s, parent) < view)
			propose_anything(s, parent, view, generated_chance(s->g, 50) ? OTHER_QC : NO_FLAW);
	}
}

static void interfere(struct simulation *s, int tip, int64_t view)
{
	if (generated_chance(s->g, s->attack))
		forge_proposal(s, tip, view);
	if (generated_chance(s->g, s->attack))
		extend_old_block(s);
	if (generated_chance(s->g, s->attack))
		send_new_view(s, view);
}

/* --- the history --- */

/* The correct replicas time out until they have a TC for a later turn, often the Byzantine replica's. */
static int64_t change_leader(struct simulation *s, int64_t view)
{
	bool wants_byzantine = generated_chance(s->g, 60);
	do
		view = (view / VIEWS_PER_TURN + 1) * VIEWS_PER_TURN;
	while (hotstuff_leader(s->p, view) == N4 || (wants_byzantine && !is_byzantine_view(s, view)));
	return s->tc_view = view;
}

static void generate(struct simulation *s, int block)
{
	enum { BLOCKS_PER_VIEW = 4 };
	for (int views = generated_between(s->g, 12, 40); views > 0 && s->n + BLOCKS_PER_VIEW <= BLOCKS_MAX; views--) {
		int votes = generated_chance(s->g, s->progress) ? QUORUM : generated_between(s->g, 1, QUORUM);
		bool is_certified = votes > 1 && collect_votes(s, block, votes);
		bool goes_on = is_certified && generated_chance(s->g, 90);
		int64_t view = goes_on ? view_of(s, block) + 1 : change_leader(s, view_of(s, block));
		int tip = goes_on ? block : s->high_qc;
		interfere(s, tip, view);
		block = is_byzantine_view(s, view) ? lead_maliciously(s, tip, view) : lead_correctly(s, tip, view);
	}
}

void hotstuff_play_history(struct play *p)
{
	struct simulation *s = arena_zero(play_arena(p), sizeof *s);
	s->p = p;
	s->g = bft_generated_begin(p);
	s->progress = generated_between(s->g, 20, 85);
	s->attack = generated_between(s->g, 5, 50);
	s->blocks[s->n++] = (struct block){ HOTSTUFF_GENESIS, GENESIS, NO_VALUE, QUORUM };
	int first = add_block(s, GENESIS, 1, FIRST_REQUEST);
	bft_add_requests(s->g, 1, FIRST_REQUEST);
	send_proposal(s, first, NO_FLAW);
	bft_need_first_vote(s->g, "vote");
	bft_add_requests(s->g, FIRST_REQUEST + 1, GENERATED_REQUESTS);
	generate(s, first);
	bft_generated_finish(s->g);
	hotstuff_check_history(s->g);
	hotstuff_need_valid_messages(p, lane_bit(N4));
	bft_need_own_sums(s->g);
}
