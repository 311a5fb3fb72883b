#include "raft_diagnoses.h"

#include "base/compare.h"
#include "judge/lab/mit_course.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/hint_conditions.h"
#include "judge/play/kit.h"
#include "trace/field.h"

/* --- roles --- */

/* The node's last message of this type before a place in the trace; or NULL. */
static const struct event *last_sent(struct play *p, int node, const char *type, uint64_t before)
{
	const struct event *last = NULL;
	FOR_EVENTS(e, p, 0, EVENT_SEND, type)
		last = e->src == node && e->seq < before ? e : last;
	return last;
}

const char *raft_unelected_hint(struct play *p, const struct raft_leader *l)
{
	const struct event *asked = last_sent(p, l->node, "request_vote", l->seq);
	uint64_t report = last_event(p, EVENT_STATE, l->node, LANE_NONE, l->seq);
	long long stood = asked ? report_number(asked->text, "term") : -1;
	if (stood < 0 || stood >= l->term || !report)
		return NULL;
	const char *name = play_node_name(p, l->node);
	FOR_EVENTS(e, p, l->seq, EVENT_SEND, "request_vote")
		if (e->src == l->node && report_number(e->text, "term") == l->term)
			return hint_diagnosis(p, l->seq, 0, play_text(p, "%s claimed to be leader of term %lld before it had "
				"asked for votes in that term. Does it begin each election as a candidate, with no votes left over "
				"from an earlier one?", name, (long long)l->term));
	if (field_is(trace_at(play_trace(p), report)->text, "role", "leader"))
		return hint_diagnosis(p, report, l->seq, play_text(p, "%s led an earlier term, and still claimed to be leader "
			"after it moved to term %lld, in which it never asked for votes. Does it step down wherever it adopts a "
			"higher term, and does its state report then say so?", name, (long long)l->term));
	return hint_diagnosis(p, asked->seq, l->seq, play_text(p, "%s last asked for votes in term %lld, and never in "
		"term %lld. Before it counts a vote or takes over, does it check that it is still a candidate in the term of "
		"its request?", name, stood, (long long)l->term));
}

/* --- an append_entries, and what became of it --- */

enum append_outcome { APPEND_OPEN, APPEND_ACCEPTED, APPEND_REJECTED };

struct append {
	const struct event *arrival; /* or its SEND, where the outcome is not asked for */
	struct slice body;
	int64_t term, prev, last; /* last: the index of its last entry, or `prev`; both are -1 if it has no position */
};

static struct append append_read(struct play *p, const struct event *e)
{
	struct slice body = trace_body(play_trace(p), e), entries = field_value(body, "entries"), entry;
	struct append a = { e, body, report_number(body, "term"), report_number(body, "prev_log_index"), -1 };
	a.last = a.prev;
	for (size_t pos = 0; a.prev >= 0 && slice_starts_with(entries, "[") && json_item_next(entries, &pos, &entry);)
		a.last++;
	return a;
}

/* The term of the sender's entry at that index; -1 if the message does not show it. */
static int64_t append_term_at(const struct append *a, int64_t index)
{
	if (index < a->prev || index > a->last)
		return -1;
	if (index == a->prev)
		return report_number(a->body, "prev_log_term");
	struct slice entries = field_value(a->body, "entries"), entry = SLICE_NONE;
	size_t pos = 0;
	for (int64_t i = a->prev; i < index; i++)
		json_item_next(entries, &pos, &entry);
	return slice_starts_with(entry, "{") ? report_number(entry, "term") : -1;
}

static enum append_outcome outcome_in(const struct event *reply)
{
	bool success;
	if (field_bool(reply->text, "success", &success) != FIELD_READ)
		return APPEND_OPEN;
	return success ? APPEND_ACCEPTED : APPEND_REJECTED;
}

static enum append_outcome append_outcome(struct play *p, const struct append *a)
{
	enum { REPLY_MS = 200 };
	const struct event *request = trace_message(play_trace(p), a->arrival->msg);
	FOR_EVENTS(e, p, a->arrival->seq, EVENT_SEND, "append_entries_ok") {
		if (e->t_ns > a->arrival->t_ns + REPLY_MS * NS_PER_MS)
			break;
		if (e->src == a->arrival->dst && raft_request_of(p, e, "append_entries") == request)
			return outcome_in(e);
	}
	return APPEND_OPEN;
}

/* --- a copy that a node has lost --- */

/* An entry, and a node that lacks it. */
struct lost_copy {
	int node;
	int64_t index, term;
	int64_t log_end; /* where the node says that its log ends; -1: it has not said */
};

/* Places in the trace, or 0. The others follow `had`. */
struct copy_history {
	uint64_t had;     /* the last sign that the node had the entry */
	uint64_t shorter; /* an append_entries that ends before the entry, and at `log_end` if that is known */
	uint64_t snapshot, restart;
};

static void take_append_of_copy(const struct lost_copy *c, struct copy_history *h, const struct append *a,
	enum append_outcome outcome)
{
	bool carries = a->prev < c->index && append_term_at(a, c->index) == c->term;
	if (a->prev < 0 || !(carries || h->had))
		return;
	if (outcome == APPEND_ACCEPTED && a->last >= c->index) {
		bool is_replaced = !carries && a->prev < c->index;
		*h = (struct copy_history){ .had = is_replaced ? 0 : a->arrival->seq };
	} else if (outcome != APPEND_REJECTED && a->last < c->index && (c->log_end < 0 || a->last == c->log_end)) {
		h->shorter = h->shorter ? h->shorter : a->arrival->seq;
	}
}

/* Threads may handle two messages in either order, so a message counts when it is answered. One without an answer
 * counts when it arrives, because a node may truncate its log and then crash. */
static struct copy_history copy_history_of(struct play *p, const struct lost_copy *c, uint64_t until)
{
	struct copy_history h = { 0 };
	for (uint64_t seq = 1; seq < until; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		bool arrives = e->kind == EVENT_RECV && e->dst == c->node;
		bool answers = e->kind == EVENT_SEND && e->src == c->node && event_is(p, e, "append_entries_ok");
		const struct event *request = answers ? raft_request_of(p, e, "append_entries") : NULL;
		if (request) {
			struct append a = append_read(p, request);
			take_append_of_copy(c, &h, &a, outcome_in(e));
		} else if (arrives && event_is(p, e, "append_entries")) {
			struct append a = append_read(p, e);
			if (append_outcome(p, &a) == APPEND_OPEN)
				take_append_of_copy(c, &h, &a, APPEND_OPEN);
		} else if (arrives && event_is(p, e, "install_snapshot")) {
			h.snapshot = seq;
		} else if (e->kind == EVENT_APPLY && e->src == c->node && report_number(e->text, "index") == c->index) {
			h = (struct copy_history){ .had = seq };
		} else if (e->kind == EVENT_START && e->src == c->node) {
			h.restart = seq;
		}
	}
	return h;
}

/* `sign` says how the node showed that it lacks the entry. NULL if no event in between can have removed it. */
static const char *say_how_lost(struct play *p, const struct lost_copy *c, const struct copy_history *h,
	const char *sign)
{
	const char *between, *question;
	uint64_t seq = h->shorter ? h->shorter : h->restart ? h->restart : h->snapshot;
	if (!h->had || !seq)
		return NULL;
	if (h->shorter) {
		between = play_text(p, "got an append_entries that ends at index %lld",
			(long long)append_read(p, trace_at(play_trace(p), seq)).last);
		question = h->restart ? "Does it truncate its log even when no entry conflicts, or lose entries in a restart?" :
			"Does it truncate its log even when no entry conflicts?";
	} else if (h->restart) {
		between = "restarted";
		question = "Does it save its log after every change, as a follower and as a leader, and load all of it?";
	} else {
		between = "received an install_snapshot";
		question = "Does it ignore an old snapshot, and keep the entries that follow a new one?";
	}
	return hint_diagnosis(p, h->had, seq, play_text(p, "%s had entry %lld, then %s, and later %s. %s",
		play_node_name(p, c->node), (long long)c->index, between, sign, question));
}

static const struct event *request_of_winner(struct play *p, int64_t election)
{
	FOR_EVENTS(e, p, 0, EVENT_STATE, NULL) {
		if (report_number(e->text, "term") != election || !field_is(e->text, "role", "leader"))
			continue;
		const struct event *asked = last_sent(p, e->src, "request_vote", e->seq);
		return asked && report_number(asked->text, "term") == election ? asked : NULL;
	}
	return NULL;
}

/* The log that a request_vote describes is older than one that has this entry. */
static bool is_outdated(const struct event *asked, int64_t index, int64_t term)
{
	int64_t last_index = asked ? report_number(asked->text, "last_log_index") : -1;
	int64_t last_term = asked ? report_number(asked->text, "last_log_term") : -1;
	return last_index >= 0 && last_term >= 0 && (last_term < term || (last_term == term && last_index < index));
}

/* The sender of this request_vote, which may be NULL, had the entry before. */
static const char *outdated_request_hint(struct play *p, const struct event *asked, int64_t index, int64_t term)
{
	if (!is_outdated(asked, index, term))
		return NULL;
	const struct lost_copy copy = { asked->src, index, term, report_number(asked->text, "last_log_index") };
	struct copy_history h = copy_history_of(p, &copy, asked->seq);
	const char *sign = play_text(p, "asked for votes with last_log_index %lld and last_log_term %lld",
		(long long)copy.log_end, (long long)report_number(asked->text, "last_log_term"));
	const char *lost = copy.log_end < index ? say_how_lost(p, &copy, &h, sign) : NULL;
	return lost ? lost : hint_diagnosis(p, h.had, asked->seq, play_text(p, "%s had entry %lld (term %lld), but later "
		"%s. Do these describe the last entry of its log, committed or not, and does that log still hold what it has "
		"acknowledged%s?", play_node_name(p, asked->src), (long long)index, (long long)term, sign,
		h.restart ? ", even after a restart" : ""));
}

static const char *careless_vote_hint(struct play *p, const struct event *vote, int64_t index, int64_t term)
{
	const char *lost = outdated_request_hint(p, last_sent(p, vote->src, "request_vote", vote->seq), index, term);
	if (lost)
		return lost;
	const struct lost_copy copy = { vote->src, index, term, -1 };
	struct copy_history h = copy_history_of(p, &copy, vote->seq);
	const char *sign = play_text(p, "voted for %s, which lacked it", play_node_name(p, vote->dst));
	lost = say_how_lost(p, &copy, &h, sign);
	if (lost)
		return play_text(p, "%s Does it compare the candidate's log with its own (section 5.4.1)?", lost);
	return hint_diagnosis(p, h.had, vote->seq, play_text(p, "%s had entry %lld, yet %s. Does it take the last entry of "
		"its own log, and compare first the terms and then the indexes (section 5.4.1)?", play_node_name(p, vote->src),
		(long long)index, sign));
}

const char *raft_lost_copy_hint(struct play *p, int64_t index, int64_t term, int64_t election)
{
	const struct event *asked = request_of_winner(p, election);
	if (!is_outdated(asked, index, term))
		return NULL; /* then the votes were right */
	const char *own = outdated_request_hint(p, asked, index, term);
	if (own)
		return own;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "request_vote_ok") {
		const struct event *request = e->dst == asked->src ? raft_request_of(p, e, "request_vote") : NULL;
		bool is_vote = request && report_number(request->text, "term") == election &&
			field_is_true(e->text, "vote_granted");
		const char *hint = is_vote ? careless_vote_hint(p, e, index, term) : NULL;
		if (hint)
			return hint;
	}
	return NULL;
}

const char *raft_retraction_hint(struct play *p, const struct event *request)
{
	struct append rejected = append_read(p, request);
	if (append_term_at(&rejected, rejected.prev) != rejected.term) /* only then was it sent by this leader */
		return NULL;
	const struct lost_copy copy = { request->dst, rejected.prev, rejected.term, -1 };
	struct copy_history h = copy_history_of(p, &copy, request->seq);
	return say_how_lost(p, &copy, &h, "rejected the entries after it");
}

/* --- an entry that a follower should not have applied --- */

/* -1 for a no-op under MIT's shim, which can only guess its term. */
static int64_t applied_term(struct play *p, const struct event *apply)
{
	bool is_guess = mit_course_is_followed() && !report_text(p, apply->text, "command").s;
	return is_guess ? -1 : report_number(apply->text, "term");
}

/* The last append_entries that told the node to commit that index; its `arrival` is NULL if there is none. */
static struct append committing_append(struct play *p, const struct event *apply, int64_t index)
{
	struct append found = { .term = -1 };
	uint64_t start = last_event(p, EVENT_START, apply->src, LANE_NONE, apply->seq);
	FOR_EVENTS(e, p, start, EVENT_RECV, "append_entries") {
		if (e->dst != apply->src || e->seq > apply->seq)
			continue;
		struct append a = append_read(p, e);
		found = a.term >= found.term && report_number(a.body, "leader_commit") >= index ? a : found;
	}
	return found;
}

/* The term of the entry that the sender of this message has at that index; -1 if it has not shown that. */
static int64_t term_in_leader_log(struct play *p, const struct append *from, int64_t index)
{
	FOR_EVENTS(e, p, 0, EVENT_SEND, "append_entries") {
		struct append a = append_read(p, e);
		if (a.term == from->term && append_term_at(&a, index) > 0)
			return append_term_at(&a, index);
	}
	FOR_EVENTS(e, p, 0, EVENT_APPLY, NULL)
		if (e->src == from->arrival->src && report_number(e->text, "index") == index)
			return applied_term(p, e);
	return -1;
}

/* Of that leader's messages that reach the index, the last one that the node did not reject. */
static struct append verifying_append(struct play *p, const struct event *apply, int64_t term, int64_t index)
{
	struct append found = { .term = -1 };
	FOR_EVENTS(e, p, 0, EVENT_RECV, "append_entries") {
		if (e->dst != apply->src || e->seq > apply->seq)
			continue;
		struct append a = append_read(p, e);
		bool is_better = !found.arrival || a.prev < index;
		if (a.term == term && a.last >= index && is_better && append_outcome(p, &a) != APPEND_REJECTED)
			found = a;
	}
	return found;
}

/* The node applied an entry that its leader does not have, so the mistake is its own. */
static const char *stale_entry_hint(struct play *p, const struct event *apply)
{
	long long index = report_number(apply->text, "index"), term = applied_term(p, apply);
	struct append commit = committing_append(p, apply, index);
	long long right_term = commit.arrival ? term_in_leader_log(p, &commit, index) : -1;
	if (term < 0 || right_term < 0 || right_term == term)
		return NULL;
	const char *fact = play_text(p, "%s applied its entry %lld of term %lld, but its leader has one of term %lld there",
		play_node_name(p, apply->src), index, term, right_term);
	struct append verified = verifying_append(p, apply, commit.term, index);
	const char *rest;
	bool was_sent = verified.arrival && verified.prev < index;
	if (was_sent && last_event(p, EVENT_START, apply->src, LANE_NONE, apply->seq) > verified.arrival->seq)
		rest = ", and had sent it before the follower restarted. When entries replace others, does a follower save "
			"them all?";
	else if (was_sent)
		rest = ", and had sent it. Does a follower delete a conflicting entry and all that follow it, before it "
			"raises its commit index?";
	else if (verified.arrival)
		rest = play_text(p, ". The leader's prev_log_index was %lld. Does a follower compare prev_log_term with its "
			"own entry, even in a heartbeat, and raise its commit index only if they match?", (long long)verified.prev);
	else if (append_outcome(p, &commit) == APPEND_REJECTED)
		rest = ". It had rejected the append_entries with that leader_commit. Does a follower raise its commit index "
			"only after the consistency check has passed?";
	else
		rest = ". No append_entries that it accepted from this leader reached that index. Does a follower limit its "
			"commit index to the last entry that the message verified, and not to the end of its own log?";
	return hint_diagnosis(p, (verified.arrival ? verified : commit).arrival->seq, apply->seq,
		play_text(p, "%s%s", fact, rest));
}

/* The report is the first without a command, so this Raft appends no no-ops. */
static bool is_empty_slot(struct play *p, const struct event *apply)
{
	FOR_EVENTS(e, p, 0, EVENT_APPLY, NULL)
		if (!report_text(p, e->text, "command").s && !field_is_true(e->text, "snapshot"))
			return e == apply && report_number(e->text, "index") > 1;
	return false;
}

/* A leader creates one entry for each index, so two from the same term cannot be a matter of elections. */
static const char *misplaced_entry_hint(struct play *p, const struct event *first, const struct event *second)
{
	const struct event *empty = is_empty_slot(p, first) ? first : is_empty_slot(p, second) ? second : NULL;
	if (empty)
		return hint_diagnosis(p, empty->seq, 0, play_text(p, "%s applied an entry without a command, which no other "
			"node has done. Did it read a placeholder or an unused slot? Check the indexes and lengths wherever its "
			"log is cut or copied", play_node_name(p, empty->src)));
	if (report_number(first->text, "term") != report_number(second->text, "term") ||
		!report_text(p, first->text, "command").s || !report_text(p, second->text, "command").s)
		return NULL;
	return hint_diagnosis(p, first->seq, second->seq, "both entries have the same term, whose leader may create only "
		"one entry for each index. Is each entry sent, stored and applied at its own index, even after "
		"a repeated append_entries or a snapshot?");
}

/* A leader that had the other entry may only have changed its term. */
static bool has_created(struct play *p, int64_t index, int64_t term, int64_t other_term)
{
	lane_set holders = 0;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "append_entries") {
		struct append a = append_read(p, e);
		const struct event *end = append_term_at(&a, index) == other_term ? message_end(p, e->seq) : NULL;
		struct append arrived = a;
		arrived.arrival = end;
		if (end)
			holders |= lane_bit(e->src);
		if (end && end->kind == EVENT_RECV && index > a.prev && append_outcome(p, &arrived) != APPEND_REJECTED)
			holders |= lane_bit(e->dst);
		if (a.term == term && append_term_at(&a, index) == term)
			return !(holders & lane_bit(e->src));
	}
	return false;
}

bool raft_has_two_creators(struct play *p, int64_t index, int64_t term, int64_t other_term)
{
	return has_created(p, index, term, other_term) && has_created(p, index, other_term, term);
}

const char *raft_conflict_hint(struct play *p, const struct event *first, const struct event *second)
{
	int64_t index = report_number(first->text, "index");
	bool is_same_index = index == report_number(second->text, "index");
	const char *hint = is_same_index ? misplaced_entry_hint(p, first, second) : NULL;
	hint = hint ? hint : stale_entry_hint(p, second);
	hint = hint ? hint : stale_entry_hint(p, first);
	if (hint || !is_same_index)
		return hint;
	return raft_lost_copy_hint(p, index, applied_term(p, first), applied_term(p, second));
}
