/* raft_reports.c - the commit rule for nodes whose messages the grader cannot read, from their reports and from who
 * has sent anything to whom. It is weaker than raft_proof.c, so the result says which checks did not apply. */
#include "raft.h"

#include "judge/lab/need_field.h"
#include "judge/lab/phase.h"
#include "judge/lab/wording.h"
#include "judge/play/scene.h"

/* The first request that proposed a command; 0 for an entry without one. */
static uint64_t proposed_at(struct play *p, struct slice command)
{
	for (uint64_t seq = 1; command.n && seq <= trace_count(play_trace(p)); seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		struct slice proposed = e->kind == EVENT_CALL ? report_text(p, e->text, "command") : SLICE_NONE;
		if (proposed.n == command.n && memcmp(proposed.s, command.s, command.n) == 0)
			return seq;
	}
	return 0;
}

/* A node need not report that its log has grown. But it cannot store an entry unless it has reached the entry's term,
 * and has received a message that was sent after the entry was created. */
static lane_set possible_holders(const struct raft *r, struct play *p, const struct raft_leader *creator,
	struct slice command)
{
	uint64_t elected = trace_at(play_trace(p), creator->seq)->cause, proposed = proposed_at(p, command);
	lane_set holders = lane_bit(creator->node);
	for (int i = 0; i < play_nodes(p); i++) {
		const struct raft_node *n = &r->node[i];
		if (n->term >= creator->term && n->newest_message > elected && n->newest_message > proposed)
			holders |= lane_bit(i);
	}
	return holders;
}

void raft_reports_applied(const struct raft *r, struct play *p, const struct event *e, int64_t index)
{
	static const struct wording minority = { "Commit rule: a majority stores an entry before it is applied",
		PAPER "5.3", "an entry is applied only after more than half of all members store it",
		"{a} applied entry {0} (term {1}) at {@a}, when at most {x} stored it. Each other node had not reached that "
		"term, or had received no message that was sent after the entry was created",
		"which copies did the leader count? Does it reset match_index when it is elected, and ignore replies to "
		"requests from earlier terms?", .kind = FINDING_SAFETY,
		.property = "commit rule", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "applied it") } };
	if (r->reports != RAFT_WHOLE || !play_time_is_exact(p))
		return;
	const struct applied_entry *entry = &r->log.entry[index];
	const struct raft_leader *creator = r->leader;
	while (creator && creator->term != entry->term)
		creator = creator->next;
	if (!creator)
		return;
	/* The applying node may report its term later in this handler. */
	lane_set holders = possible_holders(r, p, creator, entry->command) | lane_bit(e->src);
	if (!raft_proof_is_majority(&r->proof, holders))
		FAIL_AS(p, &minority, .at = { e->seq }, .n = { index, entry->term }, .text = { say_nodes(p, holders) });
}

static const char unmatched[] = "without lockstep, the requests of this node's replies are not certain";

static const char *why_copies_are_unread(const struct raft_proof *proof)
{
	if (proof->foreign)
		return proof->unseen_copies ? proof->unseen_copies : proof->unread_for_logs;
	return proof->spoken ? NULL : proof->other_type;
}

void raft_reports_skipped_for_logs(const struct raft *r, struct play *p)
{
	const struct raft_proof *proof = &r->proof;
	const char *for_counts = why_copies_are_unread(proof);
	bool is_unmatched = proof->spoken && !proof->has_matched;
	bool has_bound = proof->foreign && !proof->unseen_copies;
	if (r->reports == RAFT_ELECTION && !r->hides_logs)
		return;
	if (for_counts)
		play_skip(p, with_rule(p, has_bound ? "part of the check of which copies a leader counts" :
			"the check of which copies a leader counts", "commit rule"), for_counts);
	if (!r->hides_logs && (for_counts || is_unmatched))
		play_skip(p, with_rule(p, RAFT_KEPT_ENTRIES, "log durability"), for_counts ? for_counts : unmatched);
}

void raft_reports_skipped(const struct raft *r, struct play *p)
{
	const struct raft_proof *proof = &r->proof;
	const char *for_votes = proof->unread_for_elections;
	if (!for_votes && !proof->has_granted)
		for_votes = !proof->has_unclear_vote ? proof->other_type :
			"without lockstep, a granted vote cannot be matched to its election";
	if (for_votes)
		play_skip(p, with_rule(p, "the comparison of messages with reported roles and votes", "reporting"), for_votes);
	raft_reports_skipped_for_logs(r, p);
	const char *for_candidates = for_votes ? for_votes : why_copies_are_unread(proof);
	if (for_candidates && !play_steps_are_exact(p) && !r->allows_any_vote && !r->hides_logs)
		play_skip(p, with_rule(p, "the check that no node votes for an outdated log", "leader completeness"),
			for_candidates);
}
