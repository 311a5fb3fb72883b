#include "pbft.h"

#include "loops.h"
#include "parts/bft.h"
#include "scene.h"

/* The votes of one type for one sequence number that a replica has received and sent. */
struct votes {
	lane_set senders;
	const struct event *first, *last; /* arrivals */
	const struct event *own;
};

struct slot {
	int node;
	int64_t view, number;
};

static struct votes votes_at(struct play *p, struct slot s, const char *type)
{
	struct votes v = { 0 };
	FOR_TRACE(e, play_trace(p), 1) {
		bool is_own = e->kind == EVENT_SEND && e->src == s.node;
		if ((!is_own && (e->kind != EVENT_RECV || e->dst != s.node)) || !event_is(p, e, type))
			continue;
		const struct event *sent = trace_message(play_trace(p), e->msg);
		if (bft_int(sent, "view") != s.view || bft_int(sent, "number") != s.number)
			continue;
		if (is_own) {
			v.own = e;
		} else if (lane_is_node(play_lanes(p), e->src)) {
			v.senders |= lane_bit(e->src);
			v.first = v.first ? v.first : e;
			v.last = e;
		}
	}
	return v;
}

static int64_t last_executed(struct play *p, int node)
{
	int64_t number = 0;
	FOR_EVENTS(e, p, 0, EVENT_REPLY, NULL)
		if (e->src == node && bft_answered_value(p, e) && bft_int(e, "number") > number)
			number = bft_int(e, "number");
	return number < INT64_MAX ? number : 0;
}

static const char *why_no_prepare(struct play *p, struct slot s, const struct event *order)
{
	enum { WINDOW = 30 };
	return hint_diagnosis(p, order->seq, 0, play_text(p, "%s got the pre_prepare for number %lld, but sent no prepare. "
		"%s", play_node_name(p, s.node), (long long)s.number,
		s.number > WINDOW ? "What did it do with that message? Does its window move with the stable checkpoint? Does "
			"it keep a message that is early?" :
		"Does it compute the same digest as the primary, and look again when the request arrives?"));
}

static const char *say_early(const struct votes *v, const struct event *step, const char *question)
{
	return v->first && step && v->first->seq < step->seq ? question : "";
}

/* NULL if the replica lacks the messages for its next step. */
static const char *why_replica_waits(struct play *p, struct slot s)
{
	struct votes order = votes_at(p, s, "pre_prepare"), prepares = votes_at(p, s, "prepare");
	struct votes commits = votes_at(p, s, "commit");
	lane_set self = lane_bit(s.node), primary = lane_bit(pbft_primary(p, s.view));
	const char *name = play_node_name(p, s.node);
	if (!order.first && !order.own)
		return NULL;
	if (order.first && !prepares.own && !commits.own)
		return why_no_prepare(p, s, order.first);
	if (prepares.last && !commits.own && lane_set_count(prepares.senders | self | primary) >= bft_quorum(p))
		return hint_diagnosis(p, prepares.last->seq, 0, play_text(p, "%s had prepare from %s for number %lld, but sent "
			"no commit. Does it count its own vote and the pre_prepare, and require %d?%s", name,
			say_nodes(p, prepares.senders), (long long)s.number, bft_quorum(p),
			say_early(&prepares, order.first, " Does it keep a vote that precedes the pre_prepare?")));
	if (commits.own && commits.last && lane_set_count(commits.senders | self) >= bft_quorum(p))
		return hint_diagnosis(p, commits.own->seq, commits.last->seq, play_text(p, "%s had its own commit and those of "
			"%s for number %lld, but did not reply. Does it count its own commit, require %d, and go on to the next "
			"number after each execution?%s", name, say_nodes(p, commits.senders), (long long)s.number, bft_quorum(p),
			say_early(&commits, commits.own, " Does it keep a commit that precedes its own?")));
	return NULL;
}

/* Without Byzantine replicas and view changes, each sequence number gets a reply, which shows how far a replica is. */
static const char *why_votes_stall(struct play *p)
{
	int64_t highest = 0;
	for (int node = 0; node < play_nodes(p); node++) {
		struct slot next = { node, 0, last_executed(p, node) + 1 };
		const char *hint = last_event(p, EVENT_PAUSE, node, node, trace_count(play_trace(p))) ? NULL :
			why_replica_waits(p, next);
		if (hint)
			return hint;
		highest = next.number > highest ? next.number : highest;
	}
	if (last_event(p, EVENT_PAUSE, N1, N1, trace_count(play_trace(p))))
		return NULL;
	if (votes_at(p, (struct slot){ N1, 0, highest }, "pre_prepare").own)
		return play_text(p, "no replica got a quorum of votes for number %lld. Does each vote go to all other "
			"replicas?", (long long)highest);
	return play_text(p, "n1 sent no pre_prepare for number %lld. Does it order every request%s?", (long long)highest,
		event_after(p, 0, EVENT_SEND, "checkpoint") ? ", and those that wait when a checkpoint becomes stable" : "");
}

static const struct event *last_sent(struct play *p, const char *type, int64_t view)
{
	const struct event *last = NULL;
	FOR_EVENTS(e, p, 0, EVENT_SEND, type)
		last = bft_is_correct(p, e->src) && (view < 0 || bft_int(e, "view") == view) ? e : last;
	return last;
}

static lane_set requesters(struct play *p, int64_t view, int receiver)
{
	lane_set nodes = 0;
	FOR_EVENTS(e, p, 0, EVENT_RECV, "view_change")
		if (e->dst == receiver && lane_is_node(play_lanes(p), e->src) &&
			bft_int(trace_message(play_trace(p), e->msg), "view") == view)
			nodes |= lane_bit(e->src);
	return nodes;
}

/* Describes the first view that a correct primary failed to start or to use; NULL if there is none. */
static const char *why_view_stalls(struct play *p, int64_t view)
{
	int primary = pbft_primary(p, view);
	const char *name = play_node_name(p, primary);
	const struct event *start = last_sent(p, "new_view", view), *order = last_sent(p, "pre_prepare", view);
	lane_set asked = requesters(p, view, primary) & ~play_traitors(p);
	if (!bft_is_correct(p, primary) || last_event(p, EVENT_PAUSE, primary, primary, trace_count(play_trace(p))))
		return NULL;
	if (!start && lane_set_count(asked | lane_bit(primary)) >= bft_quorum(p))
		return play_text(p, "%s got view_change for its view %lld from %s, but sent no new_view. Which of them did it "
			"count? Does it count its own? Does its verification accept a correct message, also one with the initial "
			"checkpoint?", name,
			(long long)view, say_nodes(p, asked));
	if (start && !order)
		return hint_diagnosis(p, start->seq, 0, play_text(p, "%s started view %lld, but sent no pre_prepare in it. "
			"Does the new primary order the waiting requests?", name, (long long)view));
	if (start && !last_sent(p, "prepare", view))
		return hint_diagnosis(p, start->seq, order->seq, play_text(p, "%s started view %lld and sent pre_prepare, but "
			"no backup voted in it. Do they accept that new_view, and vote again at numbers that an earlier view "
			"used?", name, (long long)view));
	return NULL;
}

const char *pbft_why_stalled(struct play *p, const struct op *op)
{
	const struct event *change = last_sent(p, "view_change", -1);
	const char *hint = !play_traitors(p) && !event_after(p, 0, EVENT_SEND, "new_view") &&
		!event_after(p, 0, EVENT_DROP, NULL) ? why_votes_stall(p) : NULL;
	if (hint)
		return hint;
	if (!change || change->seq < op->call_seq)
		return "no correct replica sent view_change while this request waited. Does every waiting request time out, "
			"also after a view has started?";
	bool has_votes = false; /* if such a view did not help, the later ones only follow from that */
	for (int64_t view = 1; view <= play_nodes(p) && !hint && !has_votes; view++) {
		const struct event *start = last_sent(p, "new_view", view);
		hint = why_view_stalls(p, view);
		has_votes = start && start->seq > op->call_seq && last_sent(p, "commit", view);
	}
	if (hint)
		return hint;
	return play_text(p, "the last view_change was for view %lld. %s"
		IF_LOSS(" Is view_change repeated until the view starts?") " Do the replicas request the same view, and go on "
		"to the next if it does not start?%s",
		(long long)bft_int(change, "view"), !has_votes ? "What keeps that view from making progress?" :
		"Which sequence number is the next to execute, and what did the new views assign to it?",
		!event_after(p, 0, EVENT_SEND, "new_view") ? "" :
		" Does the new primary order the waiting requests, and can a replica that is behind catch up?");
}
