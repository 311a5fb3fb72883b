#include "observer.h"

#include <stdlib.h>

#include "call_origin.h"
#include "event_types.h"

enum {
	KEPT_BYTES = 8192,     /* of a longer body, only the type is kept */
	AWAITED_EVENTS = 16384 /* how much longer than others a message is kept until it arrives or gets its reply */
};

#define KIND(name) (UINT64_C(1) << EVENT_##name)

struct observer *observer_new(const struct lab_picture *picture, int nodes, const struct observed_failure *failure)
{
	struct observer *v = xcalloc(1, sizeof *v);
	v->picture = picture;
	v->failure = *failure;
	v->memory = xcalloc(1, picture->memory + 1);
	for (int i = 0; i < CHART_TABLES; i++)
		v->chart.table[i].node_rows = picture->table[i].rows == ROWS_NAMED ? 0 : nodes;
	return v;
}

struct observer *observer_clone(const struct observer *from)
{
	struct observer *v = memcpy(xmalloc(sizeof *v), from, sizeof *v);
	v->memory = memcpy(xmalloc(v->picture->memory + 1), from->memory, v->picture->memory);
	v->bytes = sizeof *v + v->picture->memory + chart_unshare(&v->chart);
	for (struct kept_message *m = v->message; m < v->message + ARRAY_LEN(v->message); m++)
		if (m->body) {
			m->body = xstrdup(m->body);
			v->bytes += strlen(m->body);
		}
	return v;
}

void observer_free(struct observer *v)
{
	if (!v)
		return;
	for (size_t i = 0; i < ARRAY_LEN(v->message); i++)
		free(v->message[i].body);
	chart_done(&v->chart);
	free(v->memory);
	free(v);
}

static bool follows_messages(const struct observer *v)
{
	return v->picture->send || v->picture->receive || v->picture->shows & TIMELINE_MESSAGES || v->failure.evidence[0];
}

uint64_t observer_kinds(const struct observer *v)
{
	uint64_t unused = KIND(ARM) | KIND(TIMER) | KIND(SHOW) | (follows_messages(v) ? 0 : KIND(RECV) | KIND(DROP));
	return ((UINT64_C(1) << EVENT_KIND_COUNT) - 1) & ~(v->failure.evidence[0] ? 0 : unused);
}

/* --- messages that later events refer to --- */

static struct kept_message *messages_from(struct observer *v, const struct lanes *lanes, int sender)
{
	return v->message + (lane_is_client(lanes, sender) ? OBSERVER_MESSAGES : 0);
}

static void keep_message(struct observer *v, const struct observation *o)
{
	const struct event *e = o->event;
	struct kept_message *m = messages_from(v, o->lanes, e->src), *end = m + OBSERVER_MESSAGES;
	uint32_t lowest = m->keep_until;
	for (struct kept_message *other = m; lowest && other < end; other++)
		if (other->keep_until < lowest)
			lowest = (m = other)->keep_until;
	struct buf stub = BUF_EMPTY;
	if (o->body.n > KEPT_BYTES)
		buf_printf(&stub, "{\"type\":\"%.*s\"}", o->type.n < CHART_TEXT ? (int)o->type.n : 0, o->type.s);
	struct slice body = stub.n ? buf_as_slice(&stub) : o->body;
	*m = (struct kept_message){ .body = memcpy(xrealloc(m->body, body.n + 1), body.s, body.n), .seq = (uint32_t)e->seq,
		.ms = observed_ms(o), .request = (uint32_t)o->request_seq,
		.keep_until = (uint32_t)e->seq + AWAITED_EVENTS, .src = e->src, .dst = e->dst,
		.origin = (uint8_t)event_origin(e, o->lanes) };
	m->body[body.n] = '\0';
	buf_done(&stub);
}

static struct kept_message *message_at(struct observer *v, uint64_t seq)
{
	for (int i = 0; seq && i < OBSERVER_MESSAGES; i++)
		if (v->message[i].seq == seq)
			return &v->message[i];
	return NULL;
}

static struct kept_message *request_of(struct observer *v, const struct observation *o)
{
	struct kept_message *first = messages_from(v, o->lanes, o->event->dst);
	for (struct kept_message *m = first; o->event->request && m < first + OBSERVER_MESSAGES && m->body; m++)
		if (m->seq == o->event->request)
			return m;
	return NULL;
}

static void set_request(struct observation *o, const struct kept_message *request)
{
	if (request) {
		o->request = slice_of(request->body);
		o->request_seq = request->seq;
	}
}

static void set_body(struct observation *o, struct slice body)
{
	struct slice type = json_member(body, "type");
	o->body = body;
	if (type.n >= 2 && type.s[0] == '"')
		o->type = (struct slice){ type.s + 1, type.n - 2 };
}

/* A run file may hold anything. */
static bool read_body(struct observation *o)
{
	struct slice text = o->event->text;
	if (!text.n || text.s[0] != '{' || !json_valid(text, NULL))
		return false;
	set_body(o, text);
	return true;
}

static void call_handler(picture_handler *handler, const struct observation *o)
{
	if (handler && lane_is_node(o->lanes, o->node))
		handler(o);
}

static bool is_in_timeline(const struct observation *o)
{
	for (int i = 0; i < o->chart->items; i++)
		if (o->chart->item[i].changed == (uint32_t)o->event->seq)
			return true;
	return false;
}

/* --- requests --- */

static bool needs_bar(const struct observer *v, const struct observation *o, enum call_origin origin)
{
	bool wanted = v->picture->shows & (TIMELINE_REQUESTS | TIMELINE_CLIENTS) && origin == ORIGIN_WORKLOAD;
	return wanted || (o->evidence && !is_in_timeline(o));
}

static struct chart_item *begin_request(const struct observer *v, const struct observation *o, struct slice body,
	uint64_t seq)
{
	int look = chart_colour(picture_field(body, "type").s);
	if (!(v->picture->shows & TIMELINE_CLIENTS))
		return picture_bar(o, o->node, seq, look, picture_call(body).s);
	return picture_bar(o, o->peer, seq, look,
		chart_printf("%s %s", lane_name(o->lanes, o->node), picture_call(body).s).s);
}

static void see_request(struct observer *v, struct observation *o)
{
	o->node = o->event->dst;
	o->peer = o->event->src;
	if (!read_body(o) || observed(o, "init") || observed(o, "topology"))
		return;
	keep_message(v, o);
	call_handler(v->picture->request, o);
	if (needs_bar(v, o, event_origin(o->event, o->lanes)))
		begin_request(v, o, o->body, o->event->seq);
}

static void see_reply(struct observer *v, struct observation *o)
{
	if (!read_body(o) || observed(o, "init_ok") || observed(o, "topology_ok"))
		return;
	struct kept_message *request = request_of(v, o);
	set_request(o, request);
	call_handler(v->picture->reply, o);
	if (!request)
		return;
	request->keep_until = 0;
	struct chart_text result = picture_result(o->body);
	if (picture_end_bar(o, request->seq, result.s) || !needs_bar(v, o, (enum call_origin)request->origin))
		return;
	struct chart_item *bar = begin_request(v, o, o->request, request->seq);
	bar->first = request->seq;
	bar->first_ms = request->ms;
	picture_end_bar(o, request->seq, result.s);
}

/* --- messages between nodes --- */

static void see_send(struct observer *v, struct observation *o)
{
	if (!follows_messages(v) || !read_body(o))
		return;
	struct kept_message *request = request_of(v, o);
	set_request(o, request);
	if (request)
		request->keep_until = (uint32_t)o->event->seq + AWAITED_EVENTS;
	call_handler(v->picture->send, o);
	keep_message(v, o);
}

/* The type and the first boolean, which is a vote or a decision in most protocols. */
static struct chart_text message_label(const struct observation *o)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(o->body, &pos, &key, &value);)
		if (value.s[0] == 't' || value.s[0] == 'f')
			return chart_printf("%.*s %.*s=%.*s", SLICE_ARG(o->type), SLICE_ARG(key), SLICE_ARG(value));
	return chart_text_of(o->type.n ? o->type : SLICE("message"));
}

static void draw_arrival(const struct observation *o)
{
	bool lost = o->event->kind == EVENT_DROP;
	struct chart_text label = o->evidence && o->type.n ? picture_call(o->body) : message_label(o);
	if (lost || event_is_duplicate(o->event))
		label = chart_printf("%s %s", lost ? "dropped:" : "duplicate", label.s);
	picture_point(o, o->node, o->peer, chart_colour(chart_text_of(o->type).s), label.s)->lost = lost;
}

static void see_arrival(struct observer *v, struct observation *o)
{
	const struct event *e = o->event;
	o->node = e->dst;
	o->peer = e->src;
	if (!follows_messages(v) || lane_is_client(o->lanes, e->src) || (e->kind == EVENT_DROP && e->why == DROP_END))
		return;
	struct kept_message *sent = message_at(v, e->cause);
	if (sent && sent->src == e->src && sent->dst == e->dst) {
		struct kept_message *request = message_at(v, sent->request);
		sent->keep_until = (uint32_t)e->seq;
		if (request)
			request->keep_until = (uint32_t)e->seq;
		set_body(o, slice_of(sent->body));
		set_request(o, request);
		call_handler(e->kind == EVENT_RECV ? v->picture->receive : NULL, o);
	}
	bool wanted = v->picture->shows & TIMELINE_MESSAGES && !(v->picture->omits && v->picture->omits(o));
	if ((wanted || o->evidence) && !is_in_timeline(o))
		draw_arrival(o);
}

/* --- nodes --- */

static void see_crash(struct observer *v, const struct observation *o)
{
	struct observation unmarked = *o;
	unmarked.evidence = false;
	v->down |= lane_bit(o->node);
	v->cited_down |= o->evidence ? lane_bit(o->node) : 0;
	for (struct chart_item *item = v->chart.item; item < v->chart.item + v->chart.items; item++)
		if (item->lane == o->node && !item->last)
			item->lost = picture_end_bar(&unmarked, item->key, "?");
	picture_point(o, o->node, LANE_NONE, CHART_PLAIN, o->event->kind == EVENT_KILL ? "crashes" : "exits")->lost = true;
}

/* A crashed node's row keeps its last state until it restarts. A claim stays after that too. */
static void forget_state(struct observer *v, const struct observation *o)
{
	for (int t = 0; t < CHART_TABLES; t++) {
		struct chart_table *table = &v->chart.table[t];
		for (int i = 0; v->picture->table[t].rows == ROWS_NODE_STATE && i < table->columns; i++)
			if (!chart_cell(&table->column[i], o->node)->evidence)
				chart_set(&table->column[i], o->node, &(struct chart_cell){ .changed = (uint32_t)o->event->seq });
	}
}

static void see_node(struct observer *v, struct observation *o)
{
	int kind = o->event->kind;
	bool down = v->down >> o->node & 1;
	if (kind == EVENT_START && down)
		forget_state(v, o);
	if (kind == EVENT_START) /* its text has the config */
		call_handler(v->picture->line, o);
	if ((kind == EVENT_KILL || kind == EVENT_EXIT) && !down) {
		see_crash(v, o);
	} else if (kind == EVENT_START && down) {
		v->down &= ~lane_bit(o->node);
		struct chart_item *restart = picture_point(o, o->node, LANE_NONE, CHART_TAN, "restarts");
		restart->is_restart = true;
		restart->context = v->cited_down >> o->node & 1;
		v->cited_down &= ~lane_bit(o->node);
	} else if (event_is_scripting(o->event)) {
		picture_point(o, o->node, LANE_NONE, CHART_TAN, "played by the grader");
	} else if (kind == EVENT_PAUSE || kind == EVENT_RESUME) {
		picture_point(o, o->node, LANE_NONE, CHART_TAN, kind == EVENT_PAUSE ? "pauses" : "resumes");
	} else if (kind == EVENT_LOG || kind == EVENT_SOCK) {
		call_handler(v->picture->line, o);
	} else if ((kind == EVENT_STATE || kind == EVENT_APPLY) && (v->picture->report || o->evidence) && read_body(o)) {
		call_handler(v->picture->report, o);
	}
}

/* For evidence that nothing else has drawn. */
static void draw_evidence(const struct observation *o)
{
	const struct event *e = o->event;
	struct chart_text text = chart_printf("%s %s", event_kind_name(e->kind), chart_text_of(o->type).s);
	if (e->kind == EVENT_SEND || e->kind == EVENT_REPLY)
		text = chart_printf("%s to %s", picture_call(o->body).s, lane_name(o->lanes, e->dst));
	else if (e->text.n)
		text = chart_printf("%s %s", event_kind_name(e->kind),
			o->type.n ? picture_result(o->body).s : chart_text_of(e->text).s);
	picture_point(o, o->node, LANE_NONE, CHART_PLAIN, text.s);
}

void observer_apply(struct observer *v, const struct lanes *lanes, const struct event *e)
{
	v->seq = e->seq;
	if (e->src < 0 || e->src >= lanes_count(lanes) || e->dst < 0 || e->dst >= lanes_count(lanes))
		return;
	struct observation o = { .chart = &v->chart, .memory = v->memory, .lanes = lanes, .event = e, .node = e->src,
		.peer = e->dst, .body = SLICE("{}"), .type = SLICE(""), .request = SLICE("{}") };
	for (int t = 0; t < CHART_TABLES; t++)
		o.subject[t] = observed_failure_column(&v->failure, v->picture->table[t].columns);
	for (int i = 0; i < OBSERVER_EVIDENCE && v->failure.evidence[i]; i++) {
		o.evidence |= v->failure.evidence[i] == e->seq;
		o.is_wrong |= v->failure.evidence[i] == e->seq && v->failure.is_wrong[i];
	}
	if (e->kind == EVENT_CALL || (e->kind == EVENT_SEND && lane_is_client(lanes, e->src)))
		see_request(v, &o);
	else if (e->kind == EVENT_REPLY)
		see_reply(v, &o);
	else if (e->kind == EVENT_SEND)
		see_send(v, &o);
	else if (e->kind == EVENT_RECV || e->kind == EVENT_DROP)
		see_arrival(v, &o);
	else if (lane_is_node(lanes, e->src))
		see_node(v, &o);
	if (o.evidence && !is_in_timeline(&o))
		draw_evidence(&o);
}
