/* raft_reports.c - the commit rule for nodes whose messages the grader cannot read, from their reports and from who
 * has sent anything to whom. It is weaker than raft_proof.c, so the result says which checks did not apply. */
#include "raft.h"

#include "phase.h"
#include "scene.h"
#include "wording.h"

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
		"requests from earlier terms?",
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

void raft_reports_skipped(const struct raft *r, struct play *p)
{
	if (!play_supports(p, EXACT_ORDER, "the checks of the votes and acknowledgements behind Raft's reports"))
		return;
	const char *unread = r->proof.unread_for_elections;
	if (r->proof.foreign && r->reports != RAFT_ELECTION)
		play_skip(p, "the checks of which entries a follower has acknowledged, and which of them a leader may count",
			r->proof.unread_for_logs ? r->proof.unread_for_logs : unread);
	else if (unread)
		play_skip(p, "the comparison of messages with reported roles and votes", unread);
	else
		play_supports(p, EXACT_STEPS, "the comparison of each Raft message with its sender's reported role and log");
}
