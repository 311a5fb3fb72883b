/* value_trail.c - follows the subject of a finding through the messages of the run.
 *
 * A search by value finds the subject in any format, but also finds an index or a term that happens to equal it. So
 * the subject is followed only if the trace rules that out: no message had it before its origin, every node that sent
 * it had received it, and the nodes do not count through it. */
#include "body_text.h"
#include "inquiry.h"

enum { NODES_SHOWN = 5, LENGTH_MIN = 3, COUNTER_DIGITS_MAX = 5, COUNTER_DISTANCE = 2, COLUMNS = 80 };

/* --- whether it can be followed --- */

static bool is_anywhere(const struct inquiry *q, bool from_clients, struct slice value)
{
	for (uint64_t seq = 1; seq <= q->until; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if ((e->kind == EVENT_SEND || e->kind == EVENT_CALL) && lane_is_client(q->lanes, e->src) == from_clients &&
			body_has(e->text, value))
			return true;
	}
	return false;
}

/* The nodes use a neighbouring number that no client gave them, so their own numbers may include this one. */
static bool is_near_a_counter(struct inquiry *q, struct slice value)
{
	int64_t number;
	if (value.n > COUNTER_DIGITS_MAX || !slice_int(value, &number) || number < 0 || number > INT32_MAX)
		return false;
	for (int64_t near = number - COUNTER_DISTANCE; near <= number + COUNTER_DISTANCE; near++) {
		struct slice text = slice_of(arena_printf(&q->arena, "%lld", (long long)near));
		if (near != number && !is_anywhere(q, true, text) && is_anywhere(q, false, text))
			return true;
	}
	return false;
}

/* By seq, whether the event has the value. NULL if a message has it that cannot have got it from the origin. */
static const bool *find_carriers(struct inquiry *q, struct slice value)
{
	bool *has = arena_zero(&q->arena, q->until + 1), knows[LANES_MAX] = { false };
	const struct event *origin = q->origin->msg ? trace_message(q->trace, q->origin->msg) : q->origin;
	for (uint64_t seq = 1; origin && seq <= q->until; seq++) {
		const struct event *e = trace_at(q->trace, seq), *sent = e->msg ? trace_message(q->trace, e->msg) : NULL;
		has[seq] = sent && sent != e ? has[sent->seq] : (sent || event_is_report(e->kind)) && body_has(e->text, value);
		if (!has[seq] || e->src < 0 || e->dst < 0)
			continue;
		knows[e->src] |= e == origin || lane_is_client(q->lanes, e->src);
		if (sent && (seq < origin->seq || (!knows[e->src] && !lane_is_client(q->lanes, e->dst))))
			return NULL;
		knows[e->dst] |= e->kind == EVENT_RECV || e->kind == EVENT_CALL;
	}
	return has[q->origin->seq] ? has : NULL;
}

/* --- following it --- */

/* The events of one node that contain the value. */
struct holder {
	const struct event *first_in, *last_in, *last_lost, *first_out, *last_out, *last_reply, *report;
	const struct event *crash; /* the last one after first_in */
	unsigned arrivals, losses, sends;
	bool is_addressed;         /* a message with the value was sent to it */
	bool is_saved, is_unsaved; /* by its files at the end; neither if it has none, or if no node's show the value */
};

static void note_event(const struct inquiry *q, struct holder *all, const struct event *e, bool has_value)
{
	int lane = e->kind == EVENT_DROP ? e->dst : event_lane(e);
	if (!lane_is_node(q->lanes, lane))
		return;
	struct holder *h = &all[lane];
	if (e->kind == EVENT_KILL && h->first_in)
		h->crash = e;
	if (!has_value)
		return;
	if (e->kind == EVENT_RECV || e->kind == EVENT_CALL) {
		h->first_in = h->arrivals++ ? h->first_in : e;
		h->last_in = e;
	} else if (e->kind == EVENT_DROP && e->why != DROP_END) {
		h->losses++;
		h->last_lost = e;
	} else if (e->kind == EVENT_SEND) {
		h->first_out = h->sends++ ? h->first_out : e;
		h->last_out = e;
		if (lane_is_node(q->lanes, e->dst))
			all[e->dst].is_addressed = true;
	} else if (e->kind == EVENT_REPLY) {
		h->last_reply = e;
	} else if (e->kind == EVENT_APPLY || e->kind == EVENT_STATE) {
		h->report = e;
	}
}

static void add_arrivals(struct inquiry *q, struct buf *b, const struct holder *h)
{
	if (h->first_in)
		buf_printf(b, "got it in %s from %s at %s", inquiry_type(q, h->first_in), inquiry_name(q, h->first_in->src),
			inquiry_time(q, h->first_in));
	else
		buf_str(b, "got no message with it");
	if (h->arrivals > 1)
		buf_printf(b, " (and in %u more, until %s)", h->arrivals - 1, inquiry_time(q, h->last_in));
	if (!h->first_in && h->losses)
		buf_printf(b, "; %u %s (%s from %s) at %s", h->losses, h->losses > 1 ? "were lost, the last" : "was lost",
			inquiry_type(q, h->last_lost), inquiry_name(q, h->last_lost->src), inquiry_time(q, h->last_lost));
}

static void note_files(const struct inquiry *q, struct holder *all)
{
	bool is_legible = false;
	for (const struct saved_file *f = q->run->files; f < q->run->files + q->run->files_n; f++) {
		all[f->node].is_saved |= body_find(f->text, q->focus) != NULL;
		is_legible |= all[f->node].is_saved;
	}
	for (const struct saved_file *f = q->run->files; f < q->run->files + q->run->files_n; f++)
		all[f->node].is_unsaved = is_legible && !all[f->node].is_saved;
}

static void tell_holder(struct inquiry *q, int node, const struct holder *h)
{
	struct buf b = BUF_EMPTY;
	add_arrivals(q, &b, h);
	if (h->last_out)
		buf_printf(&b, "; last sent it at %s", inquiry_time(q, h->last_out));
	if (h->report)
		buf_printf(&b, "; last reported it at %s", inquiry_time(q, h->report));
	if (h->last_reply)
		buf_printf(&b, "; last returned it at %s", inquiry_time(q, h->last_reply));
	if (h->crash)
		buf_printf(&b, "; crashed at %s", inquiry_time(q, h->crash));
	if (h->is_saved || h->is_unsaved)
		buf_printf(&b, "; at the end, it was %sin its files", h->is_saved ? "" : "not ");
	inquiry_fact(q, "value", "- %s %s", inquiry_name(q, node), inquiry_take(q, &b));
	bool is_suspect = inquiry_has(q, q->suspects, node);
	inquiry_nominate(q, h->first_in ? h->first_in : h->last_lost, is_suspect ? RANK_TRIGGER : RANK_CHANGE);
	inquiry_nominate(q, h->crash, is_suspect ? RANK_TRIGGER : RANK_CAUSE);
}

static void tell_origin(struct inquiry *q, struct slice value)
{
	const struct event *e = q->origin;
	bool is_request = e->msg && lane_is_client(q->lanes, e->src);
	inquiry_fact(q, "value", "%.*s first appears in %s`%s` %s %s at %s. Until the failure:", SLICE_ARG(value),
		is_request ? "the request " : "", inquiry_abridge(q, trace_body(q->trace, e), COLUMNS),
		is_request ? "to" : "from", inquiry_name(q, is_request ? e->dst : e->src), inquiry_time(q, e));
}

/* The accused come first, then the nodes that the value reached or was sent to, then the others. */
static int turn_of(const struct inquiry *q, int node, const struct holder *h)
{
	return q->accused & lane_bit(node) ? 0 : h->arrivals || h->losses ? 1 : 2;
}

/* --- the conclusion: how far a missing value got --- */

static const char *quoted(struct inquiry *q, struct slice value)
{
	int64_t number;
	return arena_printf(&q->arena, slice_int(value, &number) ? "%.*s" : "\"%.*s\"", SLICE_ARG(value));
}

static void conclude_arrived(struct inquiry *q, int node, const struct holder *h, uint64_t until)
{
	const char *then = "";
	if (h->crash && h->crash->seq < until)
		then = arena_printf(&q->arena, "; %s crashed at %s", inquiry_name(q, node), inquiry_time(q, h->crash));
	else if (h->last_reply && h->last_reply->seq < until)
		then = arena_printf(&q->arena, "; a reply still had it at %s", inquiry_time(q, h->last_reply));
	int priority = *then ? PRIORITY_EVIDENCE + 7 : 0; /* the arrival's own line says the rest */
	inquiry_conclude(q, "value", priority, "%s did reach %s, in %s from %s at %s%s", quoted(q, q->focus),
		inquiry_name(q, node), inquiry_type(q, h->first_in), inquiry_name(q, h->first_in->src),
		inquiry_time(q, h->first_in), then);
	inquiry_nominate(q, h->first_in, RANK_TRIGGER);
	q->arrival = h->first_in;
}

/* The value has left the node's files. Or the node never passed it on, and has crashed or is accused. */
static bool has_dropped(const struct inquiry *q, int node, const struct holder *h)
{
	bool is_singled_out = inquiry_has(q, q->accused, node) && q->accused != lanes_all_nodes(q->lanes);
	return h->first_in && (h->is_unsaved || (!h->sends && (h->crash || is_singled_out)));
}

/* Of several, the last to get the value is the furthest that it came. False if no node is known to have dropped it. */
static bool conclude_dropped(struct inquiry *q, int lacking, const struct holder *all)
{
	const struct holder *last = NULL;
	for (int node = 0; node < q->lanes->nodes; node++)
		if (has_dropped(q, node, &all[node]) && (!last || all[node].first_in->seq > last->first_in->seq))
			last = &all[node];
	if (!last)
		return false;
	const char *then = last->is_unsaved ? "but at the end it was not in its files" : "and never sent it on";
	inquiry_conclude(q, "value", PRIORITY_CLAIM + 1, "%s never reached %s; %s got it at %s, %s",
		quoted(q, q->focus), inquiry_name(q, lacking), inquiry_name(q, last->first_in->dst),
		inquiry_time(q, last->first_in), then);
	inquiry_nominate(q, last->first_in, RANK_TRIGGER);
	inquiry_nominate(q, last->crash, RANK_TRIGGER);
	q->arrival = last->first_in;
	return true;
}

static void conclude_not_arrived(struct inquiry *q, int node, const struct holder *all, struct slice value)
{
	const struct holder *h = &all[node];
	struct buf b = BUF_EMPTY;
	lane_set reached = 0;
	for (int other = 0; other < q->lanes->nodes; other++)
		reached |= all[other].arrivals ? lane_bit(other) : 0;
	if (lane_set_count(reached) <= NODES_SHOWN)
		lane_set_print(&b, q->lanes, reached);
	else
		buf_printf(&b, "%d nodes", lane_set_count(reached));
	const char *name = inquiry_name(q, node);
	buf_printf(&b, " got %s; ", quoted(q, value));
	if (h->losses > 1)
		buf_printf(&b, "%u messages carrying it to %s were lost, the last at %s", h->losses, name,
			inquiry_time(q, h->last_lost));
	else if (h->losses)
		buf_printf(&b, "a message carrying it from %s to %s was lost at %s", inquiry_name(q, h->last_lost->src), name,
			inquiry_time(q, h->last_lost));
	else if (h->is_addressed)
		buf_printf(&b, "it was sent to %s, but had not arrived", name);
	else
		buf_printf(&b, "no message sent to %s contains %s", name, quoted(q, value));
	inquiry_conclude(q, "value", PRIORITY_CONCLUSION, "only %s", inquiry_take(q, &b));
}

/* About the last wrong claim that lacks the value, or that has no event. */
static void conclude(struct inquiry *q, const struct holder *all)
{
	const struct finding_claim *c = NULL;
	bool has_culprit = false; /* the check says itself which node lost the value */
	for (size_t i = 0; i < q->claims_n; i++)
		if (q->claims[i].is_wrong && (q->claims[i].lacks || !q->claims[i].seq))
			c = &q->claims[i];
	for (size_t i = 0; c && i < q->claims_n; i++)
		has_culprit |= q->claims[i].is_wrong && q->claims[i].node != c->node && &q->claims[i] < c;
	if (!c || !lane_is_node(q->lanes, c->node) || (q->lanes->nodes == 1 && !all[c->node].crash))
		return;
	const struct holder *h = &all[c->node];
	uint64_t until = c->seq ? c->seq : q->until + 1;
	if (h->first_in && h->first_in->seq < until && (h->first_in != q->origin || h->crash || h->last_reply))
		conclude_arrived(q, c->node, h, until);
	else if (q->focus_travels && !h->first_in && (has_culprit || !conclude_dropped(q, c->node, all)))
		conclude_not_arrived(q, c->node, all, q->focus);
}

static void tell_holders(struct inquiry *q, const struct holder *all)
{
	int shown = 0, others = 0, others_reached = 0;
	for (int turn = 0; turn < (q->focus_travels ? 3 : 2); turn++)
		for (int node = 0; node < q->lanes->nodes; node++) {
			if (turn_of(q, node, &all[node]) != turn)
				continue;
			if (shown++ < NODES_SHOWN)
				tell_holder(q, node, &all[node]);
			others += shown > NODES_SHOWN;
			others_reached += shown > NODES_SHOWN && all[node].arrivals;
		}
	if (others && q->focus_travels)
		inquiry_fact(q, "value", "- of the %d other nodes, %d got it", others, others_reached);
	if (!q->focus_travels && q->lanes->nodes > 1)
		inquiry_fact(q, "value", "- no message between nodes has it as text. If yours encode it, the trail ends here");
}

void explain_subject(struct inquiry *q)
{
	if (!q->origin || strcmp(q->run->finding->subject.kind, "key") == 0) /* all its values travel with a key */
		return;
	struct slice value = slice_of(q->run->finding->subject.name);
	if (lane_find(q->lanes, value) >= 0 || !body_has(trace_body(q->trace, q->origin), value))
		return;
	const bool *has = value.n < LENGTH_MIN ? NULL : find_carriers(q, value);
	if (!has || is_near_a_counter(q, value))
		return;
	struct holder all[NODES_MAX] = { { 0 } };
	for (uint64_t seq = 1; seq <= q->until; seq++)
		note_event(q, all, trace_at(q->trace, seq), has[seq]);
	q->focus = value;
	note_files(q, all);
	for (int node = 0; node < q->lanes->nodes; node++)
		q->focus_travels |= all[node].sends > 0;
	tell_origin(q, value);
	conclude(q, all);
	tell_holders(q, all);
}
