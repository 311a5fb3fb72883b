/* hotstuff_messages.c - checks the messages of correct replicas by themselves: their certificates and receivers. */
#include "hotstuff.h"

#include "canon.h"
#include "phase.h"

#define GUIDE SOURCE_GUIDE ", Contract"
#define SENT "{a} sent a {x} for view {0} at {@a}"
#define IN_ITS_VIEW .subject = SUBJECT("view", "{0}", 0)

static const struct wording
	invalid_qc = { "Quorum: a QC has 2f + 1 valid signatures", HOTSTUFF_PAPER "section 4.2",
		"a correct replica sends only valid QCs", SENT ". Its QC for view {1} has {2} valid signatures",
		"does your replica verify each vote, and count it once and for its own block? Does it verify the QC inside "
		"every message before it uses it, also in a new_view?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_COLLECTING, .subject = SUBJECT("QC", "for view {1}", 0),
		.claims = { CLAIM_WRONG('a', "sent it, {2} signatures") } },
	invalid_tc = { "Pacemaker: a view starts only with a certificate", GUIDE,
		"a TC with 2f + 1 valid signatures for view {1}", SENT ". Its `tc` has {2} valid signatures for that view",
		"does your replica verify each new_view and each TC, and count an author once and for one view? Does it attach "
		"the TC whenever the view does not follow the QC's?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_TAKING_OVER, .subject = SUBJECT("TC", "for view {1}", 0),
		.claims = { CLAIM_WRONG('a', "sent it, {2} signatures") } },
	wrong_parent = { "Quorum: a block's QC certifies its parent", HOTSTUFF_PAPER "section 5",
		"`parent` is the ID of the block in `qc`, which is from an earlier view", SENT ", with a QC for another block",
		"does the leader build on the block of its highest QC, rather than on the latest block that it has seen?",
		.kind = FINDING_SAFETY,
		.lesson_rule = RULE_PROPOSING, IN_ITS_VIEW, .claims = { CLAIM_WRONG('a', "attached another QC") } },
	older_qc = { "Pacemaker: a replica uses its highest QC", HOTSTUFF_PAPER "section 6", "a QC for view {2} or later",
		SENT ", with a QC for view {1}. It had sent a higher one at {@b}",
		"when an old message arrives, does your replica keep the higher QC?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_PROPOSING, IN_ITS_VIEW,
		.claims = { CLAIM('b', "sent the QC of view {2}"), CLAIM_WRONG('a', "sent the QC of view {1}") } },
	two_proposals = { "No equivocation: one proposal per view", HOTSTUFF_PAPER "section 6",
		"a leader proposes one block in a view", SENT ", after another at {@b}",
		"does the leader remember the last view in which it proposed, also when a request or a late vote arrives?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_PROPOSING, IN_ITS_VIEW,
		.claims = { CLAIM('b', "proposed a block"), CLAIM_WRONG('a', "proposed another") } },
	not_leader = { "Validity: only a view's leader proposes", GUIDE, "a proposal only from {y}", SENT,
		"does your replica compare itself with the leader of the new block's view?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PROPOSING, IN_ITS_VIEW, .claims = { CLAIM_WRONG('a', "proposed in place of {y}") } },
	wrong_receiver = { "Voting: a vote names the block and goes to the next leader", HOTSTUFF_PAPER "section 5",
		"a vote to {y}, the leader of view {1}", SENT ", but not to {y}",
		"does your replica send its vote to the leader of view + 1, also at the end of a turn?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_VOTE, IN_ITS_VIEW, .claims = { CLAIM_WRONG('a', "did not vote to {y}") } };

/* What a replica has sent so far. */
struct sender {
	struct slice last_text;
	const struct event *proposal, *highest_qc;
	int64_t qc_view;
};

int64_t hotstuff_view_in(const struct event *e, const char *key)
{
	return field_int_or(field_value(e->text, key), "view", 0);
}

[[noreturn]] static void fail_message(struct play *p, const struct wording *as, const struct event *e, struct facts f)
{
	f.at[0] = e->seq;
	f.n[0] = bft_int(e, "view");
	f.text[0] = bft_string(p, e, "type");
	f.claims[0] = bft_claim_trigger(p, e);
	(play_fail_as)(p, as, &f);
}

#define FAIL_MESSAGE(p, as, e, ...) fail_message(CHECK_HERE(p), (as), (e), (struct facts){ __VA_ARGS__ })

/* The first message that brought the sender of `e` an invalid QC for this view; NULL if it has formed the QC itself. */
static const struct event *source_of_invalid_qc(struct play *p, const struct event *e, int64_t view)
{
	for (uint64_t seq = 1; seq < e->seq; seq++) {
		const struct event *got = trace_at(play_trace(p), seq);
		if ((got->kind != EVENT_RECV && got->kind != EVENT_CALL) || got->dst != e->src)
			continue;
		struct slice qc = field_value(trace_body(play_trace(p), got), "qc");
		if (field_int_or(qc, "view", 0) == view && hotstuff_valid_signatures(p, qc, "vote") < bft_quorum(p))
			return got;
	}
	return NULL;
}

[[noreturn]] static void fail_invalid_qc(struct play *p, const struct event *e, int64_t view, int valid)
{
	const struct event *source = source_of_invalid_qc(p, e, view);
	int rule = RULE_COLLECTING;
	if (source)
		rule = event_is(p, source, "new_view") ? RULE_TAKING_OVER : RULE_VALID_PROPOSALS;
	FAIL_MESSAGE(p, &invalid_qc, e, .n = { 0, view, valid }, .hint = hotstuff_forgery_hint(p), .lesson_rule = rule,
		.claims[1] = source == bft_trigger(p, e) ? (struct finding_claim){ 0 } : bft_claim_message(p, source));
}

static void check_qc(struct play *p, struct sender *s, const struct event *e)
{
	struct slice qc = json_member(e->text, "qc");
	int64_t view = hotstuff_view_in(e, "qc");
	int valid = view > 0 ? hotstuff_valid_signatures(p, qc, "vote") : bft_quorum(p);
	if (valid < bft_quorum(p))
		fail_invalid_qc(p, e, view, valid);
	if (view < s->qc_view && play_supports(p, EXACT_STEPS, "the check that a replica sends its highest QC"))
		FAIL_MESSAGE(p, &older_qc, e, .at[1] = s->highest_qc->seq, .n = { 0, view, s->qc_view });
	if (view > s->qc_view) {
		s->qc_view = view;
		s->highest_qc = e;
	}
}

static void check_tc(struct play *p, const struct event *e, int64_t view)
{
	struct slice tc = json_member(e->text, "tc");
	int valid = hotstuff_view_in(e, "tc") == view ? hotstuff_valid_signatures(p, tc, "new_view") : 0;
	if (valid < bft_quorum(p))
		FAIL_MESSAGE(p, &invalid_tc, e, .n = { 0, view, valid });
}

/* A leader may repeat a proposal, however old. */
static void check_proposal(struct play *p, struct sender *s, const struct event *e)
{
	int64_t view = bft_int(e, "view");
	if (s->proposal && bft_int(s->proposal, "view") == view && !fields_same(s->proposal->text, e->text, "sig"))
		FAIL_MESSAGE(p, &two_proposals, e, .at[1] = s->proposal->seq);
	if (s->proposal && bft_int(s->proposal, "view") >= view)
		return;
	s->proposal = e;
	if (hotstuff_leader(p, view) != e->src)
		FAIL_MESSAGE(p, &not_leader, e, .text[1] = play_node_name(p, hotstuff_leader(p, view)));
	check_qc(p, s, e);
	const json_t *qc = json_get(play_json(p, e->text), "qc");
	struct hotstuff_block parent = { json_get_int(qc, "view", 0), json_get_string(qc, "value", BFT_NIL),
		json_get_string(qc, "parent", BFT_NIL) };
	if (parent.view >= view || strcmp(hotstuff_id(p, parent), bft_string(p, e, "parent")) != 0)
		FAIL_MESSAGE(p, &wrong_parent, e, .n = { 0 });
	if (parent.view + 1 != view)
		check_tc(p, e, view);
}

static void check_new_view(struct play *p, struct sender *s, const struct event *e)
{
	int64_t tc_view = hotstuff_view_in(e, "tc");
	check_qc(p, s, e);
	if (tc_view > 0)
		check_tc(p, e, tc_view);
}

/* A replica may send its vote to others too. */
static void check_receiver(struct play *p, const struct event *vote)
{
	int64_t next = (int64_t)((uint64_t)bft_int(vote, "view") + 1);
	int leader = hotstuff_leader(p, next);
	if (vote->dst == leader || vote->src == leader || !play_supports(p, EXACT_STEPS, "the check of a vote's receiver"))
		return;
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL)
		if (e->src == vote->src && e->dst == leader && fields_same(e->text, vote->text, "sig"))
			return;
	FAIL_MESSAGE(p, &wrong_receiver, vote, .n[1] = next, .text[1] = play_node_name(p, leader));
}

void hotstuff_need_valid_messages(struct play *p, lane_set replicas)
{
	struct sender senders[NODES_MAX] = { 0 };
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL) {
		if (!lane_is_node(play_lanes(p), e->src) || !(replicas & lane_bit(e->src)))
			continue;
		struct sender *s = &senders[e->src];
		if (s->last_text.n && slice_eq(s->last_text, e->text))
			continue;
		s->last_text = e->text;
		if (bft_is_authored(p, e, "proposal"))
			check_proposal(p, s, e);
		else if (bft_is_authored(p, e, "new_view"))
			check_new_view(p, s, e);
		else if (bft_is_authored(p, e, "vote"))
			check_receiver(p, e);
	}
}
