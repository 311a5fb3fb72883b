#include "diagnosis.h"

#include "judge/play/kit.h"
#include "trace/loops.h"

enum { ARRIVALS_MIN = 20 }; /* a few requests may all have come at a bad moment */

/* Byzantine nodes, and those that the grader plays, may ignore a request or send an invalid one. */
static bool is_between_peers(struct play *p, const struct event *e)
{
	return e->src != e->dst && lane_is_node(&p->lanes, e->src) && lane_is_node(&p->lanes, e->dst) &&
		!((play_traitors(p) | p->scripted) & (lane_bit(e->src) | lane_bit(e->dst)));
}

/* A client's request that a node passes on unchanged keeps its msg_id, although that node waits for no reply. */
static bool is_own_request(const struct play *p, const struct event *sent)
{
	const struct event *input = sent->cause ? trace_at(p->trace, sent->cause) : NULL;
	return trace_is_request(p->trace, sent) && !(input && input->type == sent->type &&
		trace_is_request(p->trace, input) && trace_request_id(p->trace, input) == trace_request_id(p->trace, sent));
}

/* The first request that arrived, if many did and none was answered. Some nodes number all their messages and never
 * set in_reply_to, so a message of another type to the requester is an answer too. */
static const struct event *first_ignored_request(struct play *p)
{
	const struct event *first = NULL;
	lane_set requesters[NODES_MAX] = { 0 };
	size_t arrivals = 0;
	FOR_TRACE(e, p->trace, 1) {
		const struct event *sent = e->kind == EVENT_RECV ? trace_message(p->trace, e->msg) : NULL;
		if (sent && is_between_peers(p, e) && is_own_request(p, sent)) {
			first = first ? first : sent;
			requesters[e->dst] |= lane_bit(e->src);
			arrivals++;
		} else if (first && e->kind == EVENT_SEND && is_between_peers(p, e)) {
			bool is_to_requester = requesters[e->src] & lane_bit(e->dst);
			if (trace_request(p->trace, e) || (is_to_requester && e->type != first->type))
				return NULL;
		}
	}
	return arrivals >= ARRIVALS_MIN ? first : NULL;
}

void unanswered_requests_warn(struct play *p)
{
	struct result *r = p->result;
	const struct event *request = r->verdict == VERDICT_PASS ? first_ignored_request(p) : NULL;
	if (request)
		result_warn(r, WARNING_OTHER, LANE_NONE,
			"no node ever answered a \"%s\" request from another node. A sender "
			"that waits for the reply times out, and may retry forever. Reply in the handler, or send a plain "
			"message if you need no reply", play_quote(p, trace_type_name(p->trace, request->type)));
}
