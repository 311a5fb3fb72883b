/* raft_logs.c - rules on the nodes' logs that need only the mistake, and not the lost entry that may follow from it.
 *
 * They apply on sim, to messages with the paper's names and fields. Of other messages, only the votes are checked, from
 * their reports and in lockstep. */
#include "judge/lab/need_field.h"
#include "judge/lab/phase.h"
#include "trace/field.h"
#include "raft.h"

#include "base/array.h"
#include "judge/lab/query.h"
#include "judge/lab/wording.h"

static const struct wording
	lost_entry = { "Durability: an acknowledged entry stays in the log", PAPER "5.3, and Figure 2",
		"{a} keeps entry {0}{x} unless a later leader replaces it, because its leader counts this copy",
		"{a} acknowledged it at {@a}. At {@b} it reported a log that ends at index {2} (term {3})", NULL,
		.kind = FINDING_SAFETY, .property = "log durability", .subject = SUBJECT("log index", "{0}", 'a'),
		.claims = { CLAIM('a', "acknowledged it"), CLAIM('c', "restarted"),
			CLAIM_WRONG('b', "ends its log at {2} (term {3})") } },
	cut_too_much = { "Durability: an acknowledged entry stays in the log", PAPER "5.3, and Figure 2",
		"{a} keeps entry {0}{x}, which is committed, so that no leader's log conflicts with it",
		"{a} acknowledged it at {@a}, and rejected an append_entries at {@c}. At {@b} its log ended at index {2}",
		"what does {a} delete when the consistency check fails? Entries before the conflict may be committed, even if "
		"it does not know that yet", .kind = FINDING_SAFETY,
		.property = "log durability", .subject = SUBJECT("log index", "{0}", 'a'),
		.claims = { CLAIM('a', "acknowledged it"), CLAIM('c', "rejected a new leader"),
			CLAIM_WRONG('b', "ends its log at {2} (term {3})") } },
	outdated_candidate = { "Leader Completeness: no vote for an outdated log", PAPER "5.4.1",
		"{b} refuses its vote, because its log ends with a later term than that of {a}, "
		"or with the same term and is longer",
		"{a} sought votes in term {0} with a log ending at index {1} (term {2}). "
		"{b} voted for it at {@b}, with a log ending "
		"at index {3} (term {4})",
		"check how a voter compares the candidate's log with its own (section 5.4.1): first the last terms, then the "
		"lengths. Does the candidate send the index and term of its last entry?", .kind = FINDING_SAFETY,
		.property = "leader completeness", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM('a', "has last entry {1} (term {2})"),
			CLAIM_WRONG('b', "voted despite entry {3} (term {4})") } },
	old_term = { "Terms: a node adopts its leader's term", PAPER "5.1, and Figure 2",
		"{a} is in term {0} once it has answered an append_entries of that term",
		"{a} answered one at {@a}. At {@b} it answered another, and was still in term {1}",
		"does {a} adopt a higher term from every message, including append_entries?", .kind = FINDING_SAFETY,
		.property = "monotonic terms", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM('a', "answered its leader"), CLAIM_WRONG('b', "is still in term {1}") } },
	early_commit = { "Commit rule: a majority stores an entry before it is committed", PAPER "5.3 and 5.4.2",
		"leader_commit is at most {1}, "
		"the last entry that a majority has acknowledged to a leader of the entry's own term",
		"{a} sent leader_commit {0} at {@a}",
		"which append_entries_ok replies had {a} received by then, and what did it record for each? Does it count only "
		"successes from its current term, each up to the last entry of its own request?{x}", .kind = FINDING_SAFETY,
		.property = "commit rule", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "announced its commit") } },
	other_entry = { "State Machine Safety: a committed index keeps its entry", PAPER "5.3 and 7",
		"entry {0} has term {1} in every append_entries, since it was committed with that term",
		"{a} sent that entry at {@a}. At {@b}, {b} sent one of term {2} for index {0}, with prev_log_index {3}",
		"is prev_log_index the index just before the first entry in the message? If {b} has compacted the entries "
		"that a follower needs, does it send its snapshot instead, even to a follower with an empty log?",
		.kind = FINDING_SAFETY, .property = "state machine safety", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM('a', "sent it with term {1}"), CLAIM_WRONG('b', "sent it with term {2}") } };

/* --- acknowledged entries --- */

static struct slice entries_of(struct slice append)
{
	struct slice entries = field_value(append, "entries");
	return entries.n && entries.s[0] == '[' ? entries : SLICE("[]");
}

static int64_t term_of(struct slice entry)
{
	return entry.s[0] == '{' ? report_number(entry, "term") : -1;
}

/* A follower may store less than it was sent, and say how much in a field of its own, such as match_index. But a small
 * number can also be a copy from the request, a counter, or the zero of an unused field. */
struct position {
	char key[32];
	int64_t index;
	bool is_named; /* its key says that it is a position in the log */
};

/* Finds the reply's next number that is below `index`, and no copy from the request. */
static bool next_lower_position(struct slice reply, struct slice request, int64_t index, size_t *pos,
	struct position *out)
{
	struct slice key, value;
	while (json_member_next(reply, pos, &key, &value)) {
		char room[sizeof out->key];
		if (field_is_message_id(key) || !slice_int(value, &out->index) || out->index < 0)
			continue;
		snprintf(out->key, sizeof out->key, "%.*s", SLICE_ARG(json_key(key, room, sizeof room - 1)));
		bool is_next = strcasestr(out->key, "next");
		out->is_named = is_next || strcasestr(out->key, "match");
		if (out->index - is_next < index && (out->is_named || field_int_or(request, out->key, -1) != out->index))
			return true;
	}
	return false;
}

static bool says_partial(struct slice reply, struct slice request, int64_t index)
{
	struct position lower;
	for (size_t pos = 0; next_lower_position(reply, request, index, &pos, &lower);)
		if (lower.is_named && lower.index > 0)
			return true;
	return false;
}

/* A leader commits by the followers' positions, so a field that has never reached the commit index is not one. */
static bool may_be_position(const struct raft *r, struct play *p, const char *key)
{
	int64_t commit = r->log.entries > r->sent.commit ? r->log.entries : r->sent.commit;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "append_entries_ok")
		if (field_is_true(e->text, "success") && field_int_or(e->text, key, -1) >= commit)
			return true;
	return false;
}

/* A count of stored entries never exceeds its batch, not even an empty one, and is not always 0. */
static bool may_be_count(struct play *p, const char *key)
{
	bool has_counted = false;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "append_entries_ok") {
		const struct event *request = raft_request_of(p, e, "append_entries");
		if (!request || !field_is_true(e->text, "success"))
			continue;
		struct slice entries = entries_of(request->text), entry;
		int64_t value = field_int_or(e->text, key, -1), count = 0;
		for (size_t pos = 0; json_item_next(entries, &pos, &entry);)
			count++;
		if (value > count)
			return false;
		has_counted |= value > 0;
	}
	return has_counted;
}

/* Asked only when an acknowledged entry seems to be lost, because it reads the whole trace. */
static bool may_be_partial(const struct raft *r, struct play *p, const struct raft_acknowledged *a)
{
	const struct trace *t = play_trace(p);
	struct slice reply = trace_at(t, a->seq)->text, request = trace_body(t, trace_at(t, a->handler));
	struct position lower;
	for (size_t pos = 0; next_lower_position(reply, request, a->index, &pos, &lower);) {
		bool is_short = lower.index < a->index - report_number(request, "prev_log_index");
		if (!may_be_position(r, p, lower.key) && !(is_short && may_be_count(p, lower.key)))
			continue;
		if (!lower.is_named)
			play_skip(p, with_rule(p, "whether the entries of those replies stay in the log", "log durability"),
				play_text(p, "`%s` in some `append_entries_ok` replies may mean that fewer entries were stored",
				play_quote(p, slice_of(lower.key))));
		return true;
	}
	return false;
}

/* The first reply to a new leader may have been built before the node adopted its term. `asked` is a place in the
 * trace that precedes the handler of this reply. */
static void need_term_adopted(const struct raft_node *n, struct play *p, const struct event *e, uint64_t asked,
	int64_t leader_term)
{
	if (!n->state_seq || n->term >= leader_term || report_number(e->text, "term") != n->term)
		return;
	for (uint64_t seq = asked; seq > n->state_seq; seq--) {
		const struct event *old = trace_at(play_trace(p), seq);
		bool is_reply = old->kind == EVENT_SEND && old->src == e->src && old->type == e->type;
		const struct event *request = is_reply ? raft_request_of(p, old, "append_entries") : NULL;
		if (request && report_number(request->text, "term") == leader_term)
			FAIL_AS(p, &old_term, .at = { seq, e->seq }, .n = { leader_term, n->term });
	}
}

static bool ends_with_entry(struct slice report, const struct raft_acknowledged *a)
{
	return report_number(report, "last_term") == a->term && report_number(report, "last_index") >= a->index;
}

static void take_acknowledgement(struct raft *r, struct raft_node *n, struct play *p, const struct event *e)
{
	const struct event *request = raft_request_of(p, e, "append_entries");
	if (!request)
		return;
	r->proof.has_matched = true;
	int64_t term = report_number(request->text, "term");
	bool is_lockstep = play_steps_are_exact(p);
	uint64_t asked = is_lockstep ? e->cause : request->seq;
	need_term_adopted(n, p, e, asked, term);
	bool may_be_replaced = !is_lockstep && (n->heard_term > term || r->proof.foreign); /* by a message that waits */
	if (!field_is_true(e->text, "success") || may_be_replaced)
		return;
	struct slice entries = entries_of(request->text), entry, last = SLICE_NONE;
	int64_t count = 0;
	for (size_t pos = 0; json_item_next(entries, &pos, &entry); count++)
		last = entry;
	if (!count)
		return;
	int64_t prev = report_number(request->text, "prev_log_index");
	if (prev < 0 || term != report_number(e->text, "term") || says_partial(e->text, request->text, prev + count) ||
		(n->acknowledged.seq && prev + count <= n->acknowledged.index))
		return;
	n->acknowledged = (struct raft_acknowledged){ .seq = e->seq, .handler = asked, .leader_term = term,
		.index = prev + count, .term = term_of(last) };
	n->acknowledged.was_reported = n->state_seq &&
		ends_with_entry(trace_at(play_trace(p), n->state_seq)->text, &n->acknowledged);
}

/* A later leader can replace only those of the acknowledged entries that were not committed. */
static void keep_committed(const struct raft *r, struct raft_acknowledged *a)
{
	if (a->is_committed)
		return;
	int64_t committed = raft_committed_by(r, a->leader_term);
	if (committed < a->index) {
		a->index = committed;
		a->term = committed && !r->log.entry[committed].untold ? r->log.entry[committed].term : 0;
	}
	a->is_committed = true;
	a->seq = a->index ? a->seq : 0;
}

/* Anything but a vote or an empty message may come from a later leader, and replace entries. */
static void take_arrival(const struct raft *r, struct raft_node *n, struct play *p, const struct event *e)
{
	if (event_is(p, e, "request_vote") || event_is(p, e, "request_vote_ok"))
		return;
	int64_t term = report_number(trace_body(play_trace(p), e), "term");
	n->heard_term = term > n->heard_term ? term : n->heard_term;
	if (!n->acknowledged.seq || (term > 0 && term <= n->acknowledged.leader_term) || message_is_empty(p, e))
		return;
	if (r->reports == RAFT_WHOLE && (event_is(p, e, "append_entries") || event_is(p, e, "append_entries_ok")))
		keep_committed(r, &n->acknowledged);
	else /* a snapshot proves that a majority has its entries, so a node may delete its log before it saves one */
		n->acknowledged.seq = 0;
}

static bool compacts_logs(struct play *p)
{
	return play_test(p)->config && field_int_or(slice_of(play_test(p)->config), "snapshot_entries", 0) > 0;
}

static const char *lost_entry_hint(struct play *p, const struct raft_node *n, uint64_t handler, int64_t last_index)
{
	bool compacts = compacts_logs(p);
	bool restarted = n->start_seq > n->acknowledged.seq && !n->state_seq;
	if (restarted && last_index > n->acknowledged.index)
		return "did {a} restart with entries that it had replaced? When it truncates its log, are they deleted from "
			"disk too?";
	if (!compacts && !restarted && last_index >= n->acknowledged.index)
		return "the log of {a} is long enough, but ends in an older term. What does it do with a conflicting entry?";
	if (compacts && last_index == n->acknowledged.index)
		return "where does {a} take last_term from? If its log is empty, that must come from the snapshot. Does the "
			"snapshot keep the term of its last entry? Otherwise, is an entry saved when it replaces another?";
	if (restarted)
		return play_text(p, "{a} restarted in between. Are entries saved before a follower acknowledges them, also "
			"those that replace others, and does init load them all?%s", !compacts ? "" :
			" Is a snapshot saved no later than the shorter log, and do the entries after it stay on disk?");
	if (handler && event_is(p, trace_at(play_trace(p), handler), "install_snapshot"))
		return "{a} lost the entry when it installed a snapshot. If its log has the snapshot's last entry, does it "
			"keep the entries after the snapshot?";
	return play_text(p, "what did {a} keep and delete in its log when it handled its last message? Does {a} truncate "
		"its log even when no entry conflicts?%s",
		!compacts ? "" : " Does it keep the entries after the snapshot when it compacts its log, and when it installs "
		"the leader's snapshot?");
}

/* The node's last reply to an append_entries, if that was a rejection; otherwise 0. */
static uint64_t last_rejection(struct play *p, int node, uint64_t since)
{
	uint64_t rejection = 0;
	FOR_EVENTS(e, p, since, EVENT_SEND, "append_entries_ok")
		if (e->src == node)
			rejection = field_is_true(e->text, "success") ? 0 : e->seq;
	return rejection;
}

/* The report was made after the handler that sent the acknowledgement. */
static bool is_after_reply(struct play *p, const struct raft_node *n, const struct event *report)
{
	const struct raft_acknowledged *a = &n->acknowledged;
	if (play_steps_are_exact(p))
		return report->cause != a->handler;
	int64_t since_ns = report->t_ns - trace_at(play_trace(p), a->seq)->t_ns;
	return a->was_reported || n->start_seq > a->seq ||
		(n->stopped_seq < a->seq && since_ns > raft_report_delay_ms(p) * NS_PER_MS);
}

void raft_logs_report(struct raft *r, struct play *p, const struct event *e, int64_t last_index, int64_t last_term)
{
	struct raft_node *n = &r->node[e->src];
	struct raft_acknowledged *a = &n->acknowledged;
	a->was_reported |= ends_with_entry(e->text, a);
	if (!a->seq || !is_after_reply(p, n, e) || last_index < 0 || last_term < 0)
		return;
	if (last_index >= a->index && last_term >= a->term) {
		a->was_loaded |= !n->state_seq;
		return;
	}
	if (may_be_partial(r, p, a)) {
		a->seq = 0;
		return;
	}
	uint64_t restart = n->start_seq > a->seq && !n->state_seq ? n->start_seq : 0;
	uint64_t rejection = a->is_committed ? last_rejection(p, e->src, a->seq) : 0;
	const char *term = a->term > 0 ? play_text(p, " (term %lld)", (long long)a->term) : "";
	if (rejection && (!restart || a->was_loaded))
		FAIL_AS(p, &cut_too_much, .at = { a->seq, e->seq, rejection }, .text = { term },
			.n = { a->index, a->term, last_index, last_term });
	bool by_snapshot = restart ? n->torn_seq > a->seq : last_index == r->log.node[e->src].index ||
		(e->cause && event_is(p, trace_at(play_trace(p), e->cause), "install_snapshot"));
	const char *property = restart ? "persistent log" : "log durability";
	if (compacts_logs(p) && last_index == a->index && last_term == 0)
		property = "snapshot consistency";
	else if (compacts_logs(p) && by_snapshot)
		property = "snapshot durability";
	FAIL_AS(p, &lost_entry, .at = { a->seq, e->seq, restart }, .n = { a->index, a->term, last_index, last_term },
		.text = { term }, .hint = lost_entry_hint(p, n, e->cause, last_index), .property = property);
}

/* --- votes --- */

static bool is_from_init(struct play *p, uint64_t report)
{
	uint64_t handler = trace_at(play_trace(p), report)->cause;
	return handler && event_is(p, trace_at(play_trace(p), handler), "init");
}

/* Without lockstep, a report may come after a leader of that term or a later one has changed the log. */
static bool may_have_followed(const struct raft *r, struct play *p, uint64_t report, int64_t term)
{
	int node = trace_at(play_trace(p), report)->src;
	FOR_EVENTS(e, p, 0, EVENT_RECV, NULL)
		if (e->seq < report && e->dst == node && !event_is(p, e, "request_vote") &&
			!event_is(p, e, "request_vote_ok") && report_number(trace_body(play_trace(p), e), "term") >= term)
			return true;
	return r->proof.foreign;
}

/* Compares the logs in the candidate's and the voter's reports of their votes. */
static void need_up_to_date(const struct raft *r, struct play *p, int64_t election, int node, uint64_t voted)
{
	uint64_t stood = raft_proof_voted(&r->proof, election, node, node);
	if (!stood || r->allows_any_vote)
		return;
	struct slice candidate = trace_at(play_trace(p), stood)->text, voter = trace_at(play_trace(p), voted)->text;
	int64_t index = report_number(candidate, "last_index"), term = report_number(candidate, "last_term");
	int64_t own_index = report_number(voter, "last_index"), own_term = report_number(voter, "last_term");
	if (own_term >= election) /* it follows this candidate already, which has won without it */
		return;
	if (index < 0 || term < 0 || term > own_term || (term == own_term && index >= own_index))
		return;
	if (play_steps_are_exact(p) || (!field_is(candidate, "role", "follower") &&
		!may_have_followed(r, p, stood, election) && !may_have_followed(r, p, voted, election)))
		FAIL_AS(p, &outdated_candidate, .at = { stood, voted }, .n = { election, index, term, own_index, own_term },
			.hint = is_from_init(p, voted) ? "{b} restarted with this vote, and then granted it. What had it saved, "
				"and what did it check before granting the vote? Can a crash between two file writes pair a new term "
				"with an old vote? Does a repeated request skip the comparison of logs?" : NULL);
}

static bool has_leader(const struct raft *r, int64_t term)
{
	const struct raft_leader *l = r->leader;
	while (l && l->term != term)
		l = l->next;
	return l;
}

/* A vote may also be reported first after a restart, and granted later. Until its term has a leader, the voter's log
 * stays as it was in that report. */
void raft_logs_votes(const struct raft *r, struct play *p, const struct raft_vote *given)
{
	const struct trace *t = play_trace(p);
	for (; given; given = given->untold)
		if (given->seq && (!play_steps_are_exact(p) || !has_leader(r, given->term) ||
			trace_at(t, given->seq)->cause == trace_at(t, given->granted)->cause))
			need_up_to_date(r, p, given->term, given->candidate, given->seq);
}

/* A follower may record the winner as its vote without having granted one, so only open elections count. Nor does a
 * vote in the report of init: a crash between two file writes can pair a new term with the previous vote. */
void raft_logs_reported_vote(const struct raft *r, struct play *p, const struct event *e)
{
	const struct raft_node *n = &r->node[e->src];
	if (r->reports == RAFT_WHOLE && play_steps_are_exact(p) && n->state_seq && !has_leader(r, n->term))
		need_up_to_date(r, p, n->term, n->vote, e->seq);
}

/* --- the commit index of a node that does not report what it applies --- */

/* A question to append, if the sender of this append_entries has led an earlier term; or else "". */
static const char *reelection_hint(struct play *p, const struct event *append)
{
	FOR_EVENTS(e, p, 0, EVENT_SEND, "append_entries")
		if (e->src == append->src && report_number(e->text, "term") < report_number(append->text, "term"))
			return " It has led before. Does it reset match_index when it is elected?";
	return "";
}

static void need_committed(const struct raft_proof *proof, struct play *p, const struct event *e)
{
	int64_t commit = report_number(e->text, "leader_commit");
	if (!proof->spoken || proof->unseen_copies || commit <= proof->confirmed)
		return;
	struct facts f = { .at = { e->seq }, .n = { commit, proof->confirmed }, .text = { reelection_hint(p, e) },
		.hint = commit > proof->counted.index ? NULL : "a majority has entry {0}, but it is from an earlier term. "
			"Does {a} check an entry's term before committing it (Figure 8)?" };
	raft_proof_claim_copies(proof, p, &f);
	play_fail_as(p, &early_commit, &f);
}

/* --- the entries of such a node --- */

/* Only terms are compared, because a node may add or drop other fields when it saves an entry. */
static void need_same_entries(struct raft *r, struct play *p, const struct event *e)
{
	struct raft_sent *sent = &r->sent;
	struct slice entries = entries_of(e->text), entry;
	int64_t leader_term = report_number(e->text, "term"), commit = report_number(e->text, "leader_commit");
	int64_t prev = report_number(e->text, "prev_log_index");
	if (r->proof.foreign || prev < 0 || prev > (int64_t)sent->n)
		return;
	for (size_t pos = 0, i = (size_t)prev; json_item_next(entries, &pos, &entry); i++) {
		int64_t term = term_of(entry), index = (int64_t)i + 1;
		if (i == sent->n)
			ARENA_APPEND(play_arena(p), sent->at, sent->n, sent->cap, (struct raft_sent_entry){ 0 });
		struct raft_sent_entry *old = &sent->at[i];
		if (old->is_committed && index <= commit && term > 0 && old->term > 0 && term != old->term)
			FAIL_AS(p, &other_entry, .at = { old->seq, e->seq }, .n = { index, old->term, term, prev });
		if (!old->is_committed && leader_term > old->leader_term)
			*old = (struct raft_sent_entry){ .term = term, .leader_term = leader_term, .seq = e->seq };
	}
	for (; sent->commit < commit && sent->commit < (int64_t)sent->n; sent->commit++)
		sent->at[sent->commit].is_committed = sent->at[sent->commit].leader_term == leader_term;
}

/* What the first leader has committed before it has sent anything are initial entries (raft_is_initial_entry). */
static void take_initial_entries(struct raft *r, const struct event *e)
{
	int64_t prev = report_number(e->text, "prev_log_index"), commit = report_number(e->text, "leader_commit");
	if (commit > r->proof.confirmed && commit <= prev) /* earlier messages may have proved more */
		r->proof.confirmed = commit;
}

static void take_append(struct raft *r, struct play *p, const struct event *e)
{
	bool is_whole = report_number(e->text, "prev_log_index") >= 0 && report_number(e->text, "leader_commit") >= 0;
	if (!r->sent.has_begun && !is_whole)
		return; /* a bare heartbeat does not show the initial entries */
	if (!r->sent.has_begun)
		take_initial_entries(r, e);
	r->sent.has_begun = true;
	need_committed(&r->proof, p, e);
	need_same_entries(r, p, e);
}

/* Where no report shows a leader's log, its messages do: its own entries follow all those of earlier terms. */
static void note_older_entries(struct raft_proof *proof, const struct event *e)
{
	struct slice entries = entries_of(e->text), entry;
	int64_t term = report_number(e->text, "term"), index = report_number(e->text, "prev_log_index");
	int64_t entry_term = report_number(e->text, "prev_log_term");
	for (size_t pos = 0; index >= 0 && entry_term < term; index++) {
		bool is_further = proof->own[e->src].term < term || proof->own[e->src].index <= index;
		if (entry_term > 0 && is_further && proof->own[e->src].term <= term)
			raft_proof_log(proof, e->src, term, index, entry_term);
		if (!json_item_next(entries, &pos, &entry))
			break;
		entry_term = term_of(entry);
	}
}

void raft_logs_message(struct raft *r, struct play *p, const struct event *e)
{
	if (e->kind == EVENT_RECV)
		take_arrival(r, &r->node[e->dst], p, e);
	else if (event_is(p, e, "append_entries_ok"))
		take_acknowledgement(r, &r->node[e->src], p, e);
	else if (r->reports == RAFT_ANY && event_is(p, e, "append_entries"))
		take_append(r, p, e);
	if (r->hides_logs && e->kind == EVENT_SEND && event_is(p, e, "append_entries"))
		note_older_entries(&r->proof, e);
}
