/* raft_rules.c - the safety rules of Raft and their words: what a node reports, and what a client hears, must agree
 * with all that was reported before. */
#include "trace/field.h"
#include "raft.h"

#include "judge/lab/need_field.h"
#include "judge/lab/phase.h"
#include "judge/lab/query.h"
#include "judge/lab/wording.h"
#include "judge/play/diagnosis/hint_conditions.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/kit.h"
#include "raft_diagnoses.h"

static const char after_kill[] = ", after a crash and restart";

/* --- what the rules say. The last line tells where to look; what to do there stands in the lab's hints --- */

static const struct wording
	no_state = { "Reporting: reports are complete", SOURCE_GUIDE ", Reports",
		"{a} reports its state in the init handler, every time it starts",
		"{a} applied entry {0} at {@a} without having reported its state since it started",
		"check that {a} sends a state report in its init handler", .kind = FINDING_OTHER,
		.property = "reporting", .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('b', "applied before its first report") } },
	silent_restart = { "Recovery: a restarted node reports its state in init", SOURCE_GUIDE ", Reports",
		"{a} reports its state in the init handler, after it has loaded its files",
		"{a} restarted at {@a}, and had reported nothing {x} at {@b}",
		"does the init handler of {a} send a state report, also when it has found saved state?", .kind = FINDING_OTHER,
		.property = "recovery", .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('a', "restarted without a report") } },
	unreported_term = { "Reporting: every new term is reported", SOURCE_GUIDE ", Reports",
		"{a} reports term {0} in the handler that adopts it",
		"{a} sent append_entries_ok with term {0} at {@b}, but its last report ({@a}) has term {1}",
		"does {a} report a higher term even when it is a follower already?", .kind = FINDING_OTHER,
		.property = "reporting", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM('a', "reported term {1}"), CLAIM_WRONG('b', "entered it without a report") } },
	no_leader = { "Reporting: reports are complete", SOURCE_GUIDE ", Reports",
		"a node reports being leader of term {1} before entries from that term are applied",
		"{a} applied entry {0} (term {1}) at {@a}, but no node has reported being leader of that term",
		"does a node report its state in the handler where it becomes leader?", .kind = FINDING_OTHER,
		.property = "reporting", .subject = SUBJECT("term", "{1}", 0),
		.claims = { CLAIM_WRONG('b', "applied its entry {0}") } },
	term_back = { "Monotonic terms: a node's term never decreases", FIGURE_2 " (persistent state)",
		"the term of {a} is at least {0} from {@a} on",
		"{a} reported term {0} at {@a}, then term {1} at {@b}{x}",
		"check the message that {a} handled at {@b}. Does it adopt a term that is lower than its own?",
		.kind = FINDING_SAFETY, .property = "monotonic terms", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM('a', "reported term {0}"), CLAIM('c', "restarted"),
			CLAIM_WRONG('b', "went back to term {1}") } },
	other_vote = { "Election Safety: one vote per term", PAPER "5.2",
		"after voting for {x} in term {0}, {a} votes for no other candidate in that term",
		"in term {0}, {a} reported a vote for {x} at {@a}, then a vote for {y} at {@b}{z}",
		"does {a} check its existing vote before granting one, and clear it only when the term increases?",
		.kind = FINDING_SAFETY, .property = "one vote per term", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM('a', "voted for {x}"), CLAIM('c', "restarted"), CLAIM_WRONG('b', "voted for {y}") } },
	lost_vote = { "Election Safety: one vote per term", PAPER "5.2",
		"after voting for {x} in term {0}, {a} keeps that vote until its term increases",
		"in term {0}, {a} reported a vote for {x} at {@a}, then \"vote\":null at {@b}",
		"check what {a} handled at {@b}. Only a higher term may clear the vote", .kind = FINDING_SAFETY,
		.property = "one vote per term", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM('a', "voted for {x}"), CLAIM_WRONG('b', "cleared its vote") } },
	not_leading = { "Roles: only the leader sends append_entries", PAPER "5.2",
		"{a} sends append_entries in term {0} only after reporting that it is leader of that term",
		"{a} sent append_entries in term {0} at {@b} as a {x}. It has never been leader of that term", NULL,
		.kind = FINDING_SAFETY, .property = "roles", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM('a', "is a {x}"), CLAIM_WRONG('b', "sent append_entries") } },
	still_candidate = { "Roles: a candidate yields to the leader of its term", PAPER "5.2",
		"{a} becomes a follower, and reports it, when it accepts append_entries in term {0}",
		"{a} replied with success at {@b}, but its last report ({@a}) says that it is a candidate in term {0}",
		"does {a} become a follower when it receives append_entries for its current term?", .kind = FINDING_OTHER,
		.property = "roles", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM('a', "is a candidate"), CLAIM_WRONG('b', "accepted a leader") } },
	commit_back = { "Monotonic commit: the commit index never decreases", FIGURE_2 " (volatile state)",
		"the commit index of {a} stays at least {0}",
		"{a} reported commit {0} at {@a}, then commit {1} at {@b}, with no restart in between",
		"check the message that {a} handled at {@b}. Can a delayed message lower its commit index?",
		.kind = FINDING_SAFETY, .property = "monotonic commit", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM('a', "committed it"), CLAIM_WRONG('b', "went back to commit {1}") } },
	two_leaders = { "Election Safety: at most one leader per term", PAPER "5.2", "at most one leader in term {0}",
		"both {a} (at {@a}) and {b} (at {@b}) reported being leader of term {0}",
		"compare the votes that {a} and {b} counted. Majorities overlap, so either a node voted twice or a count is "
		"wrong", .kind = FINDING_SAFETY,
		.property = "election safety", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM('a', "leads it"), CLAIM_WRONG('b', "leads it too") } },
	incomplete = { "Leader Completeness: a leader has every committed entry", PAPER "5.4",
		"{b}, the leader of term {0}, has entry {1}, which was committed in term {2} or earlier",
		"{a} applied entry {1} (term {3}) at {@a}. At {@b}, {b} was leader of term {0} with a log ending at index {4} "
		"(term {5})",
		NULL, .kind = FINDING_SAFETY,
		.property = "leader completeness", .subject = SUBJECT("log index", "{1}", 0),
		.claims = { CLAIM('a', "applied it"), CLAIM_WRONG('b', "leads term {0} without it") } },
	log_shorter = { "Durability: applied entries stay in the log or snapshot", PAPER "5.3 and 7",
		"last_index is at least {0}, since {a} has applied that entry",
		"{a} applied entry {0} (term {1}) at {@a}, then reported last_index {2}, last_term {3}, commit {4} at {@b}",
		"what did {a} delete from its log at {@b}? Does {a} truncate its log even when no entry conflicts?",
		.kind = FINDING_SAFETY, .property = "log durability", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM('a', "applied it"), CLAIM_WRONG('b', "ends its log at {2}") } },
	log_other = { "Durability: applied entries stay in the log or snapshot", PAPER "5.3 and 7",
		"last_term is {1}, the term of the entry that {a} applied at index {0}",
		"{a} applied entry {0} (term {1}) at {@a}, then reported last_index {2}, last_term {3}, commit {4} at {@b}",
		"if the log of {a} is empty at {@b}, last_term must come from the snapshot. Does the snapshot keep the term of "
		"its last entry?", .kind = FINDING_SAFETY,
		.property = "log durability", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM('a', "applied it with term {1}"), CLAIM_WRONG('b', "has it with term {3}") } },
	log_stale = { "Log order: terms never decrease along the log", PAPER "7, Figure 13",
		"every entry after index {0} in the log of {a} has term {1} or higher",
		"{a} applied entry {0} (term {1}) at {@a}, then reported last_index {2}, last_term {3}, commit {4} at {@b}",
		"did entry {0}, or a snapshot ending there, conflict with the log of {a}, and did {a} discard all entries "
		"after the conflict?", .kind = FINDING_SAFETY,
		.property = "log order", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM('a', "applied it with term {1}"), CLAIM_WRONG('b', "has term {3} after it") } },
	log_apart = { "Log order: a recovered log continues its snapshot", PAPER "7, Figure 13",
		"after its restart, the log of {a} ends at its snapshot (index {0}, term {1}), or goes on with entries of that "
		"term or higher",
		"in init, {a} reported last_index {2} and last_term {3} at {@a}, and that snapshot at {@b}",
		"can a crash leave a new snapshot beside an old log? Does init discard a log that conflicts with the snapshot?",
		.kind = FINDING_SAFETY, .property = "log order", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "ends its log at {2} (term {3})"), CLAIM('b', "loaded it with term {1}") } },
	uncommitted = { "Commit rule: only committed entries are applied", FIGURE_2 " (commitIndex, lastApplied)",
		"the commit index of {a} is at least {5}, since it has applied that entry",
		"{a} applied entry {0} (term {1}) at {@a}, then reported last_index {2}, last_term {3}, commit {4} at {@b}",
		"check the message that {a} handled at {@b}. Can a delayed message lower its commit index?",
		.kind = FINDING_SAFETY, .property = "monotonic commit", .subject = SUBJECT("log index", "{5}", 0),
		.claims = { CLAIM('a', "applied entry {0}"), CLAIM_WRONG('b', "reported commit {4}") } },
	later_term = { "Terms: a node applies no entry from a term above its own", PAPER "5.1",
		"while in term {2}, {a} applies only entries from term {2} or earlier",
		"it applied entry {0} (term {1}) at {@b}, but the highest term it had reported was {2}",
		"find the message that delivered entry {0}. Does {a} adopt and report a higher term before doing anything "
		"else?", .kind = FINDING_SAFETY,
		.property = "log order", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM('a', "is in term {2}"), CLAIM_WRONG('b', "applied it with term {1}") } };

/* --- reading a report --- */

static const char *const roles[] = {
	[RAFT_FOLLOWER] = "follower", [RAFT_CANDIDATE] = "candidate", [RAFT_LEADER] = "leader",
};

/* -1: absent, or of another kind. */
struct report {
	int64_t term, commit, last_index, last_term;
	int role, vote; /* vote: a lane; LANE_UNKNOWN for a name that no node has */
};

static struct report report_read(struct play *p, struct slice body)
{
	struct report r = { report_number(body, "term"), report_number(body, "commit"), report_number(body, "last_index"),
		report_number(body, "last_term"), -1, LANE_NONE };
	struct slice role = report_text(p, body, "role"), vote = report_text(p, body, "vote");
	for (size_t i = 0; i < ARRAY_LEN(roles); i++)
		r.role = slice_is(role, roles[i]) ? (int)i : r.role;
	if (vote.s)
		r.vote = lane_find(play_lanes(p), vote);
	return r;
}

static void need_whole(struct play *p, const struct event *e, const struct report *r, enum raft_reports asked)
{
	bool vote = r->vote == LANE_NONE ? !field_value(e->text, "vote").s : lane_is_node(play_lanes(p), r->vote);
	const char *wrong = r->role < 0 ? "\"role\" is missing or invalid" :
		r->term < 0 ? "\"term\" is missing or not an integer" :
		!vote ? "\"vote\" must be a node ID or null" :
		asked == RAFT_ELECTION ? NULL :
		r->commit < 0 ? "\"commit\" is missing or not an integer" :
		r->last_index < 0 ? "\"last_index\" is missing or not an integer" :
		r->last_term < 0 ? "\"last_term\" is missing or not an integer" : NULL;
	if (wrong)
		fail_report(p, e, "{\"type\":\"state\",\"role\":\"follower\",\"term\":3,\"vote\":\"n1\",\"commit\":7,"
			"\"last_index\":9,\"last_term\":3}, where role is \"follower\", \"candidate\" or \"leader\", "
			"and vote is a node ID or null",
			wrong);
}

/* --- state reports --- */

/* The start of the node's present life when it lies after that place: it may have forgotten something. */
static uint64_t restart_after(const struct raft_node *n, uint64_t seq)
{
	return seq < n->start_seq ? n->start_seq : 0;
}

/* The message or timer in whose handler a node made this report. */
static struct finding_claim claim_trigger(struct play *p, const struct event *report)
{
	const struct trace *t = play_trace(p);
	const struct event *e = report->cause && play_time_is_exact(p) ? trace_at(t, report->cause) : NULL;
	if (e && !play_steps_are_exact(p) && report->t_ns - e->t_ns > NS_PER_MS) /* a thread may have woken since */
		e = NULL;
	if (e && e->kind == EVENT_TIMER)
		return (struct finding_claim)CLAIM(e->seq, "handled a timer");
	if (!e || e->kind != EVENT_RECV || e->dst != report->src)
		return (struct finding_claim)CLAIM(0, "");
	int64_t term = report_number(trace_body(t, e), "term");
	return (struct finding_claim)CLAIM(e->seq, play_text(p, "got %s%s", play_quote(p, trace_type_name(t, e->type)),
		term < 0 ? "" : play_text(p, " of term %lld", (long long)term)));
}

static void take_term(struct play *p, struct raft *r, struct raft_node *n, const struct event *e, int64_t term)
{
	uint64_t restart = if_blamed(p, restart_after(n, n->term_seq));
	if (n->term_seq && term < n->term)
		FAIL_AS(p, &term_back, .at = { n->term_seq, e->seq, restart }, .n = { n->term, term },
			.text = { restart ? after_kill : "" }, .claims = { claim_trigger(p, e) },
			.hint = restart ? "does {a} save its term whenever it changes, and load it in init?" : NULL,
			.property = restart ? "persistent term and vote" : "monotonic terms");
	if (n->term_seq && term == n->term)
		return;
	n->term = term;
	n->term_seq = e->seq;
	n->vote = LANE_NONE;
	r->top_term = term > r->top_term ? term : r->top_term;
}

/* null after a restart: what counts is whether another vote follows. */
static void take_vote(struct play *p, struct raft *r, struct raft_node *n, const struct event *e, int vote)
{
	uint64_t restart = if_blamed(p, restart_after(n, n->vote_seq));
	if (vote >= 0 && n->vote >= 0 && n->vote != vote)
		FAIL_AS(p, &other_vote, .at = { n->vote_seq, e->seq, restart, n->torn_seq }, .n = { n->term },
			.text = { play_node_name(p, n->vote), play_node_name(p, vote), restart ? after_kill : "" },
			.hint = restart && n->torn_seq > n->vote_seq ? "{a} crashed between two file writes while starting a new "
				"term. Save the term and the vote together, in one write" :
				restart && r->folds && last_event(p, EVENT_APPLY, e->src, LANE_NONE, restart) > n->vote_seq ?
					"does {a} keep the vote when it saves a snapshot? Does it save its vote before replying, and load "
					"it in init?" :
				restart ? "does {a} save its vote before replying, and load it in init?" :
				vote != e->src ? NULL : hint_diagnosis(p, n->vote_seq, e->seq,
					"{a} became a candidate in a term in which it had "
					"already voted. Does it adopt the candidate's term when it votes, and raise its term when "
					"it stands?"),
			.property = restart ? "persistent term and vote" : "one vote per term");
	if (vote == LANE_NONE && n->vote >= 0 && !restart_after(n, n->vote_seq) && r->reports != RAFT_ANY)
		FAIL_AS(p, &lost_vote, .at = { n->vote_seq, e->seq }, .n = { n->term }, .text = { play_node_name(p, n->vote) },
			.claims = { claim_trigger(p, e) });
	if (vote < 0 || n->vote >= 0)
		return;
	n->vote = vote;
	n->vote_seq = e->seq;
	raft_proof_vote(&r->proof, p, e, n->term, vote);
	if (r->proof.foreign || r->proof.other_type)
		raft_logs_reported_vote(r, p, e);
}

struct raft_reach { struct raft_reach *next; int64_t term, index; uint64_t seq; };

int64_t raft_committed_by(const struct raft *r, int64_t term)
{
	int64_t index = 0;
	for (const struct raft_reach *reach = r->reach; reach; reach = reach->next)
		if (reach->term <= term && reach->index > index)
			index = reach->index;
	return index;
}

static void note_length(struct raft_node *n, int64_t index, uint64_t seq)
{
	if (index < n->longest)
		return;
	n->longest = index;
	n->longest_seq = seq;
}

/* A node that had applied the entry, and voted for one whose log was behind; -1: none is known. */
static int careless_voter(const struct play *p, const struct raft *r, int leader, const struct report *s, int64_t index)
{
	for (int i = 0; i < play_nodes(p) && s->last_term <= r->log.entry[index].term; i++) {
		uint64_t voted = raft_proof_voted(&r->proof, s->term, i, leader);
		if (i != leader && voted && r->log.node[i].index >= index && r->log.node[i].seq < voted)
			return i;
	}
	return -1;
}

/* A node whose log had an entry, and came back without it; -1: none is known. */
static int forgetful_node(const struct play *p, const struct raft *r, int64_t index)
{
	for (int i = 0; i < play_nodes(p); i++) {
		const struct raft_node *n = &r->node[i];
		if (n->longest >= index && n->woke >= 0 && n->woke < index && restart_after(n, n->longest_seq))
			return i;
	}
	return -1;
}

/* A node that had said yes to an entry, and whose log now ends before it, where a snapshot would; -1: none is known. */
static int overfolded_node(const struct play *p, const struct raft *r, int64_t index)
{
	for (int i = 0; i < play_nodes(p) && r->folds; i++) {
		int64_t last = r->node[i].last_index;
		if (last < index && last == r->log.node[i].index && r->node[i].start_seq < r->log.entry[index].seq &&
			raft_proof_accepted(&r->proof, p, i, r->log.entry[index].term) >= index)
			return i;
	}
	return -1;
}

/* Where to look, by what the leader has instead. */
static const char *completeness_hint(struct play *p, const struct raft *r, int leader, const struct report *s,
	const struct raft_reach *most)
{
	const struct raft_node *n = &r->node[leader];
	int64_t term = r->log.entry[most->index].term;
	int forgot = forgetful_node(p, r, most->index), voter = careless_voter(p, r, leader, s, most->index);
	int folded = overfolded_node(p, r, most->index);
	const char *by_messages = r->hides_logs ? raft_lost_copy_hint(p, most->index, term, s->term) : NULL;
	if (by_messages)
		return by_messages;
	if (folded >= 0)
		return play_text(p, "%s acknowledged entry {1}, but its last report ends at its last applied entry. Does it keep "
			"the entries after the snapshot when it %s?", play_node_name(p, folded),
			r->log.node[folded].snapshot == r->log.node[folded].index ? "installs the leader's snapshot" :
			"compacts its log");
	if (forgot >= 0 && r->folds && r->node[forgot].torn_seq > r->log.entry[most->index].seq)
		return hint_diagnosis(p, r->node[forgot].torn_seq, r->node[forgot].start_seq, play_text(p,
			"%s had an entry {1}, crashed between two file writes, and restarted with a log ending at index "
			"%lld. Is a snapshot saved no later than the shorter log?", play_node_name(p, forgot),
			(long long)r->node[forgot].woke));
	if (forgot >= 0 && forgot != leader)
		return hint_diagnosis(p, r->node[forgot].longest_seq, r->node[forgot].start_seq, play_text(p,
			"%s had an entry {1} before it crashed, but restarted with a log ending at index %lld. Are "
			"entries saved before a follower acknowledges them, and before a leader counts its own copy?",
			play_node_name(p, forgot),
			(long long)r->node[forgot].woke));
	if (voter >= 0)
		return hint_diagnosis(p, r->log.node[voter].seq,
			raft_proof_voted(&r->proof, s->term, voter, leader), play_text(p,
			"%s had applied entry {1}, yet voted for {b}. Check how a voter compares the candidate's "
			"log with its own (section 5.4.1)", play_node_name(p, voter)));
	if (n->longest >= most->index && s->last_index < n->longest && restart_after(n, n->longest_seq))
		return "the log of {b} was longer before it crashed. Does it save every entry, and load them all in init?";
	if (s->last_term > term && term < most->term)
		return "compare the run with Figure 8. Did a leader commit entry {1} without replicating an entry from its own "
			"term (section 5.4.2)?";
	if (s->last_term > term)
		return "which nodes acknowledged entry {1}? Did the leader credit each reply to the right index?";
	return "find the nodes that voted for {b}. Check how a voter compares the candidate's log with its own (section "
		"5.4.1)";
}

/* Adds the event that let the leader win without the entry, if one is known. */
static void claim_lost_copy(const struct play *p, const struct raft *r, int leader, const struct report *s,
	int64_t index, struct facts *f)
{
	int forgot = forgetful_node(p, r, index), voter = careless_voter(p, r, leader, s, index);
	int folded = overfolded_node(p, r, index);
	if (folded >= 0) {
		f->property = "snapshot durability";
		f->claims[0] = (struct finding_claim)CLAIM_WRONG(r->node[folded].state_seq, "dropped it from its log");
	} else if (forgot >= 0) {
		bool is_torn = r->folds && r->node[forgot].torn_seq > r->log.entry[index].seq;
		f->property = is_torn ? "snapshot durability" : "persistent log";
		f->claims[0] = (struct finding_claim)CLAIM(r->node[forgot].longest_seq, "had an entry there");
		f->claims[1] = (struct finding_claim)CLAIM_WRONG(r->node[forgot].start_seq, "restarted without it");
	} else if (voter >= 0) {
		f->claims[0] = (struct finding_claim)CLAIM_WRONG(raft_proof_voted(&r->proof, s->term, voter, leader),
			"voted for an older log");
	}
}

/* Leaders of later terms than that of the node that applied an entry must have it: it was committed in that term or an
 * earlier one. (Not: all that was applied so far. A candidate of an old term may win late.) */
static void need_complete(struct play *p, const struct raft *r, int node, const struct event *e, const struct report *s)
{
	const struct raft_reach *most = NULL;
	for (const struct raft_reach *reach = r->reach; reach; reach = reach->next)
		if (reach->term < s->term && (!most || reach->index > most->index))
			most = reach;
	if (!most || s->last_index < 0)
		return;
	int64_t term = r->log.entry[most->index].term, last = s->last_index, last_term = s->last_term;
	if (last >= most->index && (last_term < 0 || (last_term >= term && (last > most->index || last_term == term))))
		return;
	struct facts f = { .at = { most->seq, e->seq }, .n = { s->term, most->index, most->term, term, last, last_term },
		.hint = completeness_hint(p, r, node, s, most) };
	claim_lost_copy(p, r, node, s, most->index, &f);
	play_fail_as(p, &incomplete, &f);
}

/* The sender's request for votes, if this is its first append_entries with a position since; or NULL. */
static const struct event *candidacy_before(struct play *p, const struct event *append)
{
	for (uint64_t seq = append->seq - 1; seq; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		bool is_own = e->kind == EVENT_SEND && e->src == append->src;
		if (is_own && e->type == append->type && report_number(e->text, "prev_log_index") >= 0)
			return NULL;
		if (is_own && event_is(p, e, "request_vote"))
			return e;
	}
	return NULL;
}

/* With MIT's interface, reports lack the log. Its end is known if a new leader's first append_entries agrees with its
 * request for votes. The term of a no-op is only the shim's guess. */
static void need_complete_by_messages(struct play *p, const struct raft *r, const struct event *e)
{
	if (!r->hides_logs || r->proof.unseen_copies || r->proof.may_count_from_zero || !r->reach ||
		!event_is(p, e, "append_entries") || report_number(e->text, "prev_log_index") < 0)
		return;
	const struct event *asked = candidacy_before(p, e);
	struct report s = { .term = report_number(e->text, "term"), .last_index = report_number(e->text, "prev_log_index"),
		.last_term = report_number(e->text, "prev_log_term") };
	if (asked && report_number(asked->text, "term") == s.term &&
		report_number(asked->text, "last_log_index") == s.last_index &&
		report_number(asked->text, "last_log_term") == s.last_term &&
		r->log.entry[raft_committed_by(r, s.term - 1)].command.s)
		need_complete(p, r, e->src, e, &s);
}

static void add_leader(struct play *p, struct raft *r, int node, const struct event *e, int64_t term)
{
	struct raft_leader *l = arena_alloc(play_arena(p), sizeof *l);
	*l = (struct raft_leader){ r->leader, term, node, e->seq };
	if (play_steps_are_exact(p)) /* all voters' handlers are over */
		raft_proof_elected(&r->proof, p, l, r->reports);
	for (const struct raft_leader *other = r->leader; other; other = other->next)
		if (other->term == term && other->node != node) {
			const char *hint = raft_unelected_hint(p, l);
			FAIL_AS(p, &two_leaders, .at = { other->seq, e->seq }, .n = { term },
				.hint = hint ? hint : raft_unelected_hint(p, other));
		}
	r->leader = l;
	r->leaders++;
}

static void take_role(struct play *p, struct raft *r, const struct event *e, const struct report *s, bool new_term)
{
	struct raft_node *n = &r->node[e->src];
	int64_t term = s->term;
	if (s->role == RAFT_CANDIDATE && n->last_candidate != term) {
		n->first_candidate = n->candidacies++ ? n->first_candidate : term;
		n->last_candidate = term;
	}
	if (s->role == RAFT_LEADER && (new_term || n->role != RAFT_LEADER || !n->state_seq)) {
		add_leader(p, r, e->src, e, term);
		n->victories++;
	}
	if (s->role == RAFT_LEADER)
		need_complete(p, r, e->src, e, s);
	n->role = (enum raft_role)s->role;
}

/* A node that begins with a snapshot may say commit 0 at first. */
static void need_kept(struct play *p, const struct raft *r, const struct raft_node *n, const struct event *e,
	const struct report *s)
{
	int64_t last = s->last_index, last_term = s->last_term, commit = s->commit;
	int64_t term = n->kept ? r->log.entry[n->kept].term : 0;
	const struct wording *w = !n->kept ? NULL : last >= 0 && last < n->kept ? &log_shorter :
		commit >= 0 && commit < n->kept_alone ? &uncommitted :
		last == n->kept && last_term >= 0 && last_term != term ? &log_other :
		last > n->kept && last_term >= 0 && last_term < term ? &log_stale : NULL;
	if (!w)
		return;
	bool installs = e->cause && event_is(p, trace_at(play_trace(p), e->cause), "install_snapshot");
	const char *property = installs && w == &log_shorter ? "snapshot durability" : NULL;
	if (r->folds && w == &log_other && last_term == 0)
		property = "snapshot consistency";
	FAIL_AS(p, w, .at = { n->kept_seq, e->seq }, .n = { n->kept, term, last, last_term, commit, n->kept_alone },
		.property = property, .claims = { claim_trigger(p, e) },
		.hint = installs && w == &log_shorter ? "{a} was handling an install_snapshot. Does it ignore a snapshot that "
			"ends before its last applied entry?" : NULL);
}

static void take_state(struct play *p, struct raft *r, const struct event *e)
{
	struct raft_node *n = &r->node[e->src];
	struct report s = report_read(p, e->text);
	int64_t term = s.term, commit = s.commit;
	if (r->reports != RAFT_ANY)
		need_whole(p, e, &s, r->reports);
	need_kept(p, r, n, e, &s);
	raft_logs_report(r, p, e, s.last_index, s.last_term);
	n->last_index = s.last_index;
	if (term >= 0) {
		bool new_term = term != n->term;
		take_term(p, r, n, e, term);
		take_vote(p, r, n, e, s.vote);
		if (s.role >= 0)
			take_role(p, r, e, &s, new_term);
	}
	if (n->commit_seq && commit >= 0 && commit < n->commit)
		FAIL_AS(p, &commit_back, .at = { n->commit_seq, e->seq }, .n = { n->commit, commit },
			.claims = { claim_trigger(p, e) });
	if (commit >= 0) {
		n->commit = commit;
		n->commit_seq = e->seq;
	}
	note_length(n, s.last_index, e->seq);
	n->woke = n->woke < 0 ? s.last_index : n->woke;
	raft_proof_log(&r->proof, e->src, term, s.last_index, s.last_term);
	n->state_seq = e->seq;
}

/* --- apply reports --- */

bool raft_is_initial_entry(const struct raft *r, int64_t index)
{
	if (index < 1 || index > r->log.entries || r->log.entry[index].digest > 0 || r->log.entry[index].command.s)
		return false;
	for (const struct raft_vote *v = r->proof.votes; v; v = v->next)
		if (v->term <= r->log.entry[index].term)
			return false;
	return true;
}

static void take_apply(struct play *p, struct raft *r, const struct event *e)
{
	struct raft_node *n = &r->node[e->src];
	int64_t known = r->log.entries, index = applied_take(&r->log, p, e, &n->fresh_term);
	bool needs_copies = r->log.entries > known && !raft_is_initial_entry(r, index);
	if (needs_copies)
		raft_proof_applied(&r->proof, p, e, index, n->fresh_term);
	if (needs_copies && (r->proof.foreign || r->proof.other_type))
		raft_reports_applied(r, p, e, index);
	note_length(n, index, e->seq);
	if (!n->first_handler && r->log.node[e->src].snapshot == index)
		n->loaded_seq = e->seq;
	n->fresh_index = index;
	n->fresh_seq = e->seq;
	n->applied_alone = r->log.node[e->src].snapshot == index ? n->applied_alone : index;
	n->is_unsettled = true;
}

/* --- what is judged when a handler is over --- */

/* A candidate may have won and saved its first entry, and crashed before it could report that. */
static bool may_have_led_unseen(const struct play *p, const struct raft *r, int64_t term)
{
	for (int i = 0; i < play_nodes(p) && r->log.may_lack_reports; i++) {
		uint64_t stood = raft_proof_voted(&r->proof, term, i, i);
		if (stood && restart_after(&r->node[i], stood))
			return true;
	}
	return false;
}

static void need_grounds(struct play *p, const struct raft *r, const struct raft_node *n, const struct event *apply)
{
	int64_t index = report_number(apply->text, "index"), term = report_number(apply->text, "term");
	const struct raft_leader *l = r->leader;
	while (l && l->term != term)
		l = l->next;
	bool may_be_late = false; /* its leader was deposed or stopped before its report was due */
	for (int i = 0; i < play_nodes(p) && !l && !play_steps_are_exact(p); i++)
		may_be_late |= r->node[i].stopped_seq || r->node[i].term > term;
	bool has_leader = l || may_be_late || may_have_led_unseen(p, r, term) || raft_is_initial_entry(r, index);
	const struct wording *w = !n->state_seq ? &no_state : term > n->term ? &later_term :
		!has_leader ? &no_leader : NULL;
	if (w)
		FAIL_AS(p, w, .at = { w == &later_term ? n->term_seq : apply->seq, apply->seq },
			.n = { index, term, n->term });
}

/* The state report of init precedes that of the snapshot, so need_kept has not compared them. A leader may repair the
 * log before the node reports again. */
static void need_recovered(struct play *p, const struct raft *r, const struct raft_node *n)
{
	if (!n->state_seq || n->role != RAFT_FOLLOWER)
		return;
	struct report s = report_read(p, trace_at(play_trace(p), n->state_seq)->text);
	int64_t index = report_number(trace_at(play_trace(p), n->loaded_seq)->text, "index");
	int64_t term = r->log.entry[index].term;
	if (s.last_index >= 0 && s.last_term >= 0 && (s.last_index < index || s.last_term < term))
		FAIL_AS(p, &log_apart, .at = { n->state_seq, n->loaded_seq }, .n = { index, term, s.last_index, s.last_term },
			.hint = s.last_term == 0 ? "does an empty log take last_index and last_term from the snapshot?" : NULL);
}

/* The node has applied this entry, in `term` or earlier. Its later reports must have it, and so must the leaders of
 * later terms. */
static void note_applied(struct play *p, struct raft *r, struct raft_node *n, uint64_t seq, int64_t term)
{
	int64_t index = report_number(trace_at(play_trace(p), seq)->text, "index");
	if (seq > n->start_seq && index >= n->kept) {
		n->kept = index;
		n->kept_alone = n->applied_alone <= index ? n->applied_alone : n->kept_alone;
		n->kept_seq = seq;
	}
	if (!n->state_seq)
		return;
	struct raft_reach *reach = r->reach;
	while (reach && reach->term != term)
		reach = reach->next;
	if (!reach) {
		reach = arena_zero(play_arena(p), sizeof *reach);
		reach->next = r->reach;
		r->reach = reach;
	}
	if (index > reach->index)
		*reach = (struct raft_reach){ reach->next, term, index, seq };
}

/* In lockstep: all that the node's last handler reported is there. */
static void settle(struct play *p, struct raft *r, struct raft_node *n)
{
	if (!n->is_unsettled || !play_steps_are_exact(p))
		return;
	n->is_unsettled = false;
	raft_proof_given(&r->proof, p, n->given, r->reports);
	raft_logs_votes(r, p, n->given);
	if (n->loaded_seq)
		need_recovered(p, r, n);
	n->loaded_seq = 0;
	n->given = NULL;
	if (n->fresh_index && r->reports != RAFT_ANY)
		need_grounds(p, r, n, trace_at(play_trace(p), n->fresh_seq));
	if (n->fresh_index)
		note_applied(p, r, n, n->fresh_seq, n->term);
	n->fresh_index = 0;
	applied_settle(&r->log, p, (int)(n - r->node));
}

static void need_restart_reported(struct play *p, const struct raft *r, const struct raft_node *n, uint64_t seq)
{
	if (n->has_restarted && !n->state_seq && r->reports != RAFT_ANY)
		FAIL_AS(p, &silent_restart, .at = { n->start_seq, seq }, .text = { play_steps_are_exact(p) ?
			"when its next handler began" : play_text(p, "%lld ms after its init_ok",
				(long long)raft_report_delay_ms(p)) });
}

static void handler_begins(struct play *p, struct raft *r, const struct event *e)
{
	struct raft_node *n = &r->node[e->dst];
	const struct trace *t = play_trace(p);
	if (!n->first_handler && !event_is(p, e, "init"))
		n->first_handler = e->seq;
	if (n->first_handler == e->seq && play_steps_are_exact(p))
		need_restart_reported(p, r, n, e->seq);
	settle(p, r, n);
	/* Reports of one instant were printed together, so neither is older than the other. */
	if (n->first_handler == e->seq && n->loaded_seq && n->state_seq && play_time_is_exact(p) &&
		trace_at(t, n->loaded_seq)->t_ns == trace_at(t, n->state_seq)->t_ns)
		need_recovered(p, r, n);
}

static const struct raft_leader *led(const struct raft *r, int node, int64_t term)
{
	const struct raft_leader *l = r->leader;
	while (l && (l->node != node || (term >= 0 && l->term != term)))
		l = l->next;
	return l;
}

/* What a message says of its sender's role must be what that one has reported. An old message may come late: its sender
 * led then. */
static void need_role(struct play *p, const struct raft *r, const struct event *e)
{
	const struct trace *t = play_trace(p);
	const struct raft_node *n = &r->node[e->src];
	const struct event *sent = trace_message(t, e->msg);
	struct slice type = trace_type_name(t, e->type);
	int64_t term;
	if (r->reports == RAFT_ANY || n->role == RAFT_LEADER || !sent || n->state_seq > sent->seq || !n->state_seq)
		return;
	bool appends = slice_is(type, "append_entries"), accepts = n->role == RAFT_CANDIDATE &&
		slice_is(type, "append_entries_ok") && field_is_true(sent->text, "success");
	if (!(appends || accepts) || field_int(sent->text, "term", &term) != FIELD_READ || term != n->term)
		return;
	const struct event *request = accepts ? raft_request_of(p, sent, "append_entries") : NULL;
	if (request && field_int_or(request->text, "term", term) != term)
		return; /* not the leader of its term; need_term_adopted checks that it adopts a higher one */
	if (accepts)
		FAIL_AS(p, &still_candidate, .at = { n->state_seq, sent->seq }, .n = { term });
	if (!led(r, e->src, term))
		FAIL_AS(p, &not_leading, .at = { n->state_seq, sent->seq }, .n = { term }, .text = { roles[n->role] },
			.hint = led(r, e->src, -1) ? "{a} was leader in an earlier term. Does it stop its heartbeats when it steps "
				"down, and stop its election timer while it is leader?" :
				"does {a} start sending append_entries before it has won the election?");
}

/* The handler that sent this message is over. A vote's reply is no evidence, since it may repeat a pre-vote's term. */
static void need_term_reported(struct play *p, const struct raft *r, const struct event *sent)
{
	const struct raft_node *n = &r->node[sent->src];
	if (r->reports == RAFT_ANY || !n->term_seq || !event_is(p, sent, "append_entries_ok"))
		return;
	int64_t term = report_number(sent->text, "term");
	if (term > n->term)
		FAIL_AS(p, &unreported_term, .at = { n->state_seq ? n->state_seq : n->term_seq, sent->seq },
			.n = { term, n->term });
}

static void take_message(struct play *p, struct raft *r, const struct event *e)
{
	struct raft_node *sender = &r->node[e->src];
	const struct event *sent = e->kind == EVENT_RECV ? trace_message(play_trace(p), e->msg) : NULL;
	if (sent && sent->seq > r->node[e->dst].newest_message && !message_is_empty(p, sent))
		r->node[e->dst].newest_message = sent->seq;
	if (e->kind == EVENT_RECV && play_steps_are_exact(p)) {
		settle(p, r, sender); /* what it sent arrives when its handler is over */
		need_role(p, r, e);
		if (sent)
			need_term_reported(p, r, sent);
	}
	bool was_foreign = r->proof.foreign;
	raft_proof_message(&r->proof, p, e, &sender->given);
	if (r->proof.foreign && !was_foreign) /* now, so that a failure has it too */
		raft_reports_skipped_for_logs(r, p);
	raft_logs_message(r, p, e);
	sender->is_unsettled |= sender->given != NULL;
	if (!play_steps_are_exact(p)) /* judge_send takes each vote alone */
		sender->given = NULL;
}

static void life_begins(struct raft_node *n, const struct event *e)
{
	n->has_restarted = n->start_seq != 0;
	n->start_seq = e->seq;
	n->state_seq = n->commit_seq = n->first_handler = n->loaded_seq = 0;
	n->commit = n->fresh_index = n->applied_alone = n->kept = n->kept_alone = 0;
	n->role = RAFT_FOLLOWER;
	n->woke = -1;
}

static bool is_outsider(const struct raft *r, const struct lanes *l, int lane)
{
	return lane_is_node(l, lane) && (r->outsiders & lane_bit(lane));
}

/* --- without lockstep: the same checks, when an event's reports are due --- */

/* On sim it is below the lesson's shortest election timeout, so that the next election's report is no substitute. */
enum { REPORT_DELAY_MS = 120, REAL_REPORT_DELAY_MS = 1000 };

int64_t raft_report_delay_ms(const struct play *p)
{
	return play_steps_are_exact(p) ? 0 : play_time_is_exact(p) ? REPORT_DELAY_MS : REAL_REPORT_DELAY_MS;
}

void raft_await_reports(struct play *p)
{
	play_for(p, (play_time_is_exact(p) ? 2 : 1) * raft_report_delay_ms(p));
}

/* A voter may have been stopped, or have gone on to a later term, before its report was due. */
static void judge_election(struct play *p, const struct raft *r, const struct event *e)
{
	const struct raft_leader *l = r->leader;
	while (l && l->seq > e->seq)
		l = l->next;
	if (!l || l->seq != e->seq)
		return;
	lane_set may_not_report = 0;
	for (int i = 0; i < play_nodes(p); i++)
		if (r->reports == RAFT_ANY || r->node[i].stopped_seq || r->node[i].term > l->term)
			may_not_report |= lane_bit(i);
	raft_proof_elected_with(&r->proof, p, l, may_not_report);
}

/* In real time, a later report can stand in for a missing one. */
static void note_late_term(struct play *p, const struct raft *r, const struct event *sent)
{
	const struct trace *t = play_trace(p);
	if (r->reports == RAFT_ANY || r->node[sent->src].term_seq < sent->seq || !event_is(p, sent, "append_entries_ok"))
		return;
	uint64_t due = sent->seq;
	while (due < trace_count(t) && trace_at(t, due)->t_ns <= sent->t_ns + REPORT_DELAY_MS * NS_PER_MS)
		due++;
	uint64_t report = last_event(p, EVENT_STATE, sent->src, LANE_NONE, due);
	if (report && report_number(trace_at(t, report)->text, "term") < report_number(sent->text, "term"))
		play_supports(p, EXACT_TIME, "the check that a new term is reported promptly");
}

static void judge_send(struct play *p, const struct raft *r, const struct event *e, bool has_run)
{
	const struct raft_vote *v = event_is(p, e, "request_vote_ok") ? r->proof.votes : NULL;
	while (v && v->granted != e->seq)
		v = v->next;
	raft_proof_given(&r->proof, p, v, v && has_run && r->node[e->src].term <= v->term ? r->reports : RAFT_ANY);
	raft_logs_votes(r, p, v);
	if (has_run) {
		need_role(p, r, e);
		need_term_reported(p, r, e);
		note_late_term(p, r, e);
	}
}

static void judge_event(struct play *p, struct raft *r, const struct event *e)
{
	struct raft_node *n = &r->node[e->src];
	bool has_run = n->stopped_seq < e->seq; /* otherwise a crash or a pause may have cost it its reports */
	if (e->kind == EVENT_STATE)
		judge_election(p, r, e);
	if (e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->dst))
		judge_send(p, r, e, has_run);
	if (e->kind == EVENT_APPLY && has_run && n->loaded_seq == e->seq)
		need_recovered(p, r, n);
	if (e->kind == EVENT_APPLY && has_run && r->reports != RAFT_ANY)
		need_grounds(p, r, n, e);
	if (e->kind == EVENT_APPLY)
		note_applied(p, r, n, e->seq, has_run ? n->term : r->top_term);
	if (e->kind == EVENT_REPLY && has_run)
		applied_settle_until(&r->log, p, e->src, e->seq);
	if (e->kind == EVENT_REPLY && has_run && event_is(p, e, "init_ok"))
		need_restart_reported(p, r, n, e->seq);
}

static void judge_due_events(struct play *p, struct raft *r, const struct event *now)
{
	int64_t due_ns = now->t_ns - raft_report_delay_ms(p) * NS_PER_MS;
	while (trace_at(play_trace(p), r->judged_seq + 1)->t_ns < due_ns) {
		const struct event *e = trace_at(play_trace(p), ++r->judged_seq);
		if (lane_is_node(play_lanes(p), e->src) && !is_outsider(r, play_lanes(p), e->src) &&
			!is_outsider(r, play_lanes(p), e->dst))
			judge_event(p, r, e);
	}
}

/* An applied entry need not wait once its node has exited, or has reported it as committed: no older report follows. */
static void settle_early(struct play *p, struct raft *r, const struct event *e)
{
	struct raft_node *n = &r->node[e->src];
	if (!play_steps_are_exact(p) && n->fresh_index && (e->kind == EVENT_EXIT || n->commit >= n->fresh_index))
		note_applied(p, r, n, n->fresh_seq, n->commit >= n->fresh_index ? n->term : r->top_term);
}

/* --- the whole --- */

void raft_watch(struct raft *r, struct play *p, const struct event *e)
{
	const struct lanes *l = play_lanes(p);
	bool begins = e->kind == EVENT_CALL || e->kind == EVENT_RECV || e->kind == EVENT_TIMER;
	if (r->outsiders && (is_outsider(r, l, e->src) || is_outsider(r, l, e->dst)))
		return;
	if (!play_steps_are_exact(p))
		judge_due_events(p, r, e);
	applied_watch(&r->log, p, e);
	if (lane_is_client(l, e->src) && (e->kind == EVENT_CALL || e->kind == EVENT_SEND))
		raft_proof_reconfigure(&r->proof, p, e);
	if (begins && lane_is_node(l, e->dst))
		handler_begins(p, r, e);
	switch (e->kind) {
	case EVENT_STATE: take_state(p, r, e); break;
	case EVENT_APPLY: take_apply(p, r, e); break;
	case EVENT_START: life_begins(&r->node[e->src], e); break;
	case EVENT_PAUSE: r->node[e->src].stopped_seq = UINT64_MAX; break;
	case EVENT_RESUME: r->node[e->src].stopped_seq = e->seq; break;
	case EVENT_EXIT:
		r->node[e->src].stopped_seq = e->seq;
		settle(p, r, &r->node[e->src]);
		break;
	case EVENT_REPLY:
		raft_proof_reconfigured(&r->proof, p, e, r->node[e->src].term < r->top_term ? -1 : r->top_term);
		r->node[e->src].is_unsettled |= r->log.node[e->src].promises != NULL;
		break;
	case EVENT_SEND:
	case EVENT_RECV:
		if (lane_is_node(l, e->src) && lane_is_node(l, e->dst))
			take_message(p, r, e);
		if (e->kind == EVENT_SEND && lane_is_node(l, e->src))
			need_complete_by_messages(p, r, e);
		break;
	default: break;
	}
	if (e->kind == EVENT_STATE || e->kind == EVENT_APPLY || e->kind == EVENT_EXIT)
		settle_early(p, r, e);
}

static void begin(struct raft *r, struct play *p, enum raft_reports asked, lane_set members, lane_set outsiders)
{
	*r = (struct raft){ .reports = asked, .outsiders = outsiders };
	raft_proof_begin(&r->proof, p, members);
	for (int i = 0; i < NODES_MAX; i++)
		r->node[i].vote = LANE_NONE;
	applied_begin(&r->log, p);
	r->log.explain_conflict = raft_conflict_hint;
	r->log.has_two_creators = raft_has_two_creators;
	for (uint64_t seq = 1; seq <= trace_count(play_trace(p)); seq++)
		raft_watch(r, p, trace_at(play_trace(p), seq));
}

void raft_begin(struct raft *r, struct play *p, enum raft_reports asked, lane_set members)
{
	begin(r, p, asked, members, 0);
}

void raft_begin_group(struct raft *r, struct play *p, lane_set members)
{
	begin(r, p, RAFT_ANY, members, lanes_all_nodes(play_lanes(p)) & ~members);
}

void raft_end(struct raft *r, struct play *p)
{
	for (int i = 0; i < play_nodes(p); i++)
		settle(p, r, &r->node[i]);
	raft_reports_skipped(r, p);
}

int raft_leader(const struct raft *r, const struct play *p)
{
	int leader = -1;
	for (int i = 0; i < play_nodes(p); i++) {
		const struct raft_node *n = &r->node[i];
		if (play_is_up(p, i) && n->state_seq && n->role == RAFT_LEADER && (leader < 0 || n->term > r->node[leader].term))
			leader = i;
	}
	return leader;
}

/* --- telling --- */

/* ", was candidate in 16 of the terms 4 to 19, and never leader" */
static const char *candidate_text(struct play *p, const struct raft_node *n)
{
	const char *won = n->victories == 0 ? "never elected" : n->victories == 1 ? "elected once" :
		play_text(p, "elected %u times", n->victories);
	if (n->candidacies == 0)
		return play_text(p, " (%s)", n->victories ? won : "never a candidate");
	if (n->candidacies == 1)
		return play_text(p, " (candidate in term %lld, %s)", (long long)n->first_candidate, won);
	return play_text(p, " (candidate %u times in terms %lld to %lld, %s)", n->candidacies,
		(long long)n->first_candidate, (long long)n->last_candidate, won);
}

const char *raft_story(struct play *p, const struct raft *r, int node)
{
	const struct raft_node *n = &r->node[node];
	const char *name = play_node_name(p, node);
	if (!play_is_up(p, node) || !n->state_seq)
		return play_text(p, "%s %s", name, play_is_up(p, node) ? "has reported no state" : "is down");
	return play_text(p, "%s is %s in term %lld%s", name, roles[n->role], (long long)n->term, candidate_text(p, n));
}
