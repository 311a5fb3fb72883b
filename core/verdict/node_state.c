/* node_state.c - what the accused nodes last reported, logged and saved. */
#include "inquiry.h"
#include "body_text.h"

enum { NODES_SHOWN = 5, NODES_IN_DETAIL = 2, FILES_SHOWN = 3, COLUMNS = 130 };

static void tell_event(struct inquiry *q, const struct event *e, const char *verb)
{
	if (e)
		inquiry_fact(q, "state", "%s %s at %s: %s", inquiry_name(q, e->src), verb, inquiry_time(q, e),
			inquiry_abridge(q, e->text, COLUMNS));
}

static const struct event *first_report_after(const struct inquiry *q, const struct event *start)
{
	for (uint64_t seq = start->seq; seq <= q->until; seq++)
		if (trace_at(q->trace, seq)->kind == EVENT_STATE && trace_at(q->trace, seq)->src == start->src)
			return trace_at(q->trace, seq);
	return NULL;
}

/* The reports on both sides of a crash show what the node did not save. */
static void tell_crash(struct inquiry *q, int node, bool in_detail)
{
	const struct event *crash = inquiry_last(q, EVENT_KILL, node, q->until);
	const struct event *start = inquiry_last(q, EVENT_START, node, q->until);
	if (crash && (!start || start->seq < crash->seq)) {
		inquiry_fact(q, "state", "%s crashed at %s, and was still down", inquiry_name(q, node), inquiry_time(q, crash));
	} else if (crash && in_detail && inquiry_has(q, q->suspects, node)) {
		inquiry_nominate(q, inquiry_last(q, EVENT_STATE, node, crash->seq), RANK_CHANGE);
		inquiry_nominate(q, first_report_after(q, start), RANK_CHANGE);
	}
}

/* Of many numbered files, such as the segments of a log, only those with the followed value are shown. */
static void tell_files(struct inquiry *q, int node)
{
	const char *name = inquiry_name(q, node);
	size_t files = 0, all = 0;
	for (size_t i = 0; i < q->run->files_n; i++)
		all += q->run->files[i].node == node;
	for (size_t i = 0; i < q->run->files_n; i++) {
		const struct saved_file *f = &q->run->files[i];
		bool is_relevant = all <= FILES_SHOWN || !strpbrk(f->name, "0123456789") || body_find(f->text, q->focus);
		if (f->node == node && is_relevant && files++ < FILES_SHOWN)
			inquiry_fact(q, "state", "%s's file %s when the run ended (%zu bytes): %s", name, f->name, f->text.n,
				memchr(f->text.s, '\0', f->text.n) ? "binary data" : inquiry_abridge(q, f->text, COLUMNS));
	}
	if (all > FILES_SHOWN)
		inquiry_fact(q, "state", "%s had %zu files with data", name, all);
}

static void conclude_state(struct inquiry *q, int node)
{
	const struct event *e = inquiry_last(q, EVENT_STATE, node, q->until);
	const char *report = e ? inquiry_abridge(q, e->text, COLUMNS) : "";
	if (e && q->rank[e->seq] < RANK_CAUSE && !inquiry_is_evidence(q, e->seq) && strchr(report, '='))
		inquiry_conclude(q, "state", PRIORITY_STATE, "%s last reported at %s: %s", inquiry_name(q, node),
			inquiry_time(q, e), report + (strncmp(report, "state ", strlen("state ")) == 0 ? strlen("state ") : 0));
}

static void tell_node(struct inquiry *q, int node, bool in_detail)
{
	tell_event(q, inquiry_last(q, EVENT_STATE, node, q->until), "last reported");
	tell_crash(q, node, in_detail);
	if (!in_detail)
		return;
	tell_event(q, inquiry_last(q, EVENT_APPLY, node, q->until), "last applied");
	const struct event *exit = inquiry_last(q, EVENT_EXIT, node, q->until);
	if (!exit || !inquiry_is_evidence(q, exit->seq)) /* then the verdict has the end of the log */
		tell_event(q, inquiry_last(q, EVENT_LOG, node, q->until), "last logged");
	tell_files(q, node);
}

/* The node of the latest evidence comes first. A lack of progress may be the fault of any node. */
void explain_state(struct inquiry *q)
{
	lane_set told = 0;
	for (uint64_t seq = q->until; seq && lane_set_count(told) < NODES_IN_DETAIL; seq--) {
		int node = inquiry_is_evidence(q, seq) ? event_lane(trace_at(q->trace, seq)) : LANE_NONE;
		if (lane_is_node(q->lanes, node) && (q->accused & ~told & lane_bit(node))) {
			tell_node(q, node, true);
			if (inquiry_has(q, q->suspects, node) && !(told & q->suspects))
				conclude_state(q, node);
			told |= lane_bit(node);
		}
	}
	lane_set rest = q->lanes->nodes <= NODES_SHOWN ? lanes_all_nodes(q->lanes) : q->accused;
	for (int node = 0; node < q->lanes->nodes && lane_set_count(told) < NODES_SHOWN; node++)
		if (rest & ~told & lane_bit(node)) {
			tell_node(q, node, (q->accused & lane_bit(node)) && lane_set_count(told & q->accused) < NODES_IN_DETAIL);
			told |= lane_bit(node);
		}
}
