#include "spans.h"

#include <stdlib.h>

#include "base/array.h"
#include "base/text.h"
#include "trace/canon.h"
#include "trace/proto.h"

/* A longer causal chain, such as a circulating token, continues in a new trace. */
enum { DEPTH_MAX = 100, TEXT_COLUMNS = 1000 };

/* Each index leads to a span. */
struct reader {
	struct run_spans *spans;
	struct export *x;
	struct hash_table inputs;   /* from the seq of a node's input */
	struct hash_table messages; /* from a message's number, to its sender's span */
	struct hash_table replies;  /* from a reply's number, to the client span */
	struct hash_table requests; /* from the seq of a request, to its sender's span */
	struct hash_table timers;   /* from node and name, to the span that set it */
};

static struct run_span *span_at(const struct reader *r, size_t i)
{
	return &r->spans->at[i];
}

static size_t find(const struct hash_table *index, uint64_t key)
{
	return (size_t)hash_table_get(index, key, 0);
}

static uint64_t timer_key(const struct event *e)
{
	return hash_bytes((uint64_t)e->src, e->text.s ? e->text.s : "", e->text.n) | 1;
}

static struct slice keep(struct reader *r, const char *prefix, struct slice text)
{
	struct buf b = BUF_EMPTY;
	buf_str(&b, prefix);
	text_add(&b, text, TEXT_COLUMNS, false);
	struct slice kept = b.n ? arena_copy(&r->spans->texts, buf_as_slice(&b)) : SLICE("");
	buf_done(&b);
	return kept;
}

static void extend(struct reader *r, size_t i, int64_t t_ns)
{
	if (t_ns > span_at(r, i)->end_ns)
		span_at(r, i)->end_ns = t_ns;
}

static size_t add_span(struct reader *r, struct run_span s)
{
	struct run_spans *all = r->spans;
	all->at = heap_room(all->at, all->n, &all->cap, sizeof *all->at);
	if (s.parent && all->at[s.parent].depth >= DEPTH_MAX) {
		s.link = s.parent;
		s.parent = 0;
	}
	s.root = s.parent ? all->at[s.parent].root : all->n;
	s.depth = s.parent ? all->at[s.parent].depth + 1 : 0;
	s.end_ns = s.start_ns;
	all->at[all->n] = s;
	return all->n++;
}

/* --- messages --- */

static void on_message(struct reader *r, const struct event *e, bool selected)
{
	bool from_client = lane_is_client(r->x->lanes, e->src);
	struct slice type = export_name(r->x, e);
	bool has_id = stored_links_is_request(&r->x->links, e);
	size_t i = add_span(r, (struct run_span){ .parent = from_client ? 0 : find(&r->inputs, e->cause), .seq = e->seq,
		.start_ns = e->t_ns, .kind = from_client && has_id ? SPAN_CLIENT : SPAN_PRODUCER, .lane = e->src,
		.peer = e->dst, .selected = selected, .byzantine = event_is_lie(e),
		.name = keep(r, "", type.n ? type : SLICE("message")),
		.body = selected ? keep(r, "", e->text) : SLICE_NONE });
	if (e->msg)
		hash_table_put(&r->messages, e->msg, i);
	hash_table_put(&r->requests, e->seq, i);
}

static void on_reply(struct reader *r, const struct event *e, size_t client)
{
	struct run_span *request = span_at(r, client);
	request->kind = SPAN_CLIENT;
	if (e->msg)
		hash_table_put(&r->replies, e->msg, client);
	if (!request->receiver || span_at(r, request->receiver)->answered)
		return;
	struct run_span *server = span_at(r, request->receiver);
	server->kind = SPAN_SERVER;
	server->answered = true;
	server->byzantine = event_is_lie(e);
	server->error = slice_is(export_type(r->x, e), "error") ? "error reply" : NULL;
	extend(r, request->receiver, e->t_ns);
}

static void on_send(struct reader *r, const struct event *e, bool selected)
{
	size_t client = e->request ? find(&r->requests, e->request) : 0;
	if (client && span_at(r, client)->peer == e->src)
		on_reply(r, e, client);
	else
		on_message(r, e, selected);
}

/* After a reply, the node continues the work for which it sent the request. */
static void on_reply_arrival(struct reader *r, const struct event *e, size_t client)
{
	struct run_span *request = span_at(r, client);
	hash_table_put(&r->inputs, e->seq, request->parent ? request->parent : client);
	if (request->answered)
		return;
	request->answered = true;
	request->error = slice_is(export_type(r->x, e), "error") ? "error reply" : NULL;
	extend(r, client, e->t_ns);
}

static void on_arrival(struct reader *r, const struct event *e, bool selected)
{
	size_t client = find(&r->replies, e->msg), sender = find(&r->messages, e->msg);
	if (client)
		on_reply_arrival(r, e, client);
	if (!sender)
		return;
	size_t i = add_span(r, (struct run_span){ .parent = sender, .seq = e->seq, .start_ns = e->t_ns,
		.kind = SPAN_CONSUMER, .lane = e->dst, .peer = e->src, .selected = selected,
		.name = span_at(r, sender)->name });
	hash_table_put(&r->inputs, e->seq, i);
	if (span_at(r, sender)->receiver) /* a duplicate */
		return;
	span_at(r, sender)->receiver = i;
	span_at(r, sender)->error = NULL;
	extend(r, sender, e->t_ns);
}

static void on_drop(struct reader *r, const struct event *e)
{
	size_t client = find(&r->replies, e->msg), sender = find(&r->messages, e->msg);
	size_t i = client && !span_at(r, client)->answered ? client : sender && !span_at(r, sender)->receiver ? sender : 0;
	if (i && e->why != DROP_END) {
		span_at(r, i)->error = drop_text(e->why);
		extend(r, i, e->t_ns);
	}
}

/* --- other events --- */

static bool serves_a_client(const struct reader *r, size_t i)
{
	const struct run_span *root = span_at(r, span_at(r, i)->root);
	return i && lane_is_client(r->x->lanes, root->lane) && !slice_is(root->name, "init");
}

/* A timer continues a client's trace. Any other starts its own, or all heartbeats would form one endless trace. */
static void on_wakeup(struct reader *r, const struct event *e, bool selected)
{
	bool is_timer = e->kind == EVENT_TIMER;
	size_t cause = is_timer ? find(&r->timers, timer_key(e)) : 0;
	bool continues = serves_a_client(r, cause);
	size_t i = add_span(r, (struct run_span){ .parent = continues ? cause : 0, .link = continues ? 0 : cause,
		.seq = e->seq, .start_ns = e->t_ns, .kind = SPAN_INTERNAL, .lane = e->src, .peer = LANE_NONE,
		.selected = selected, .name = is_timer ? keep(r, "timer ", e->text) : SLICE("start") });
	hash_table_put(&r->inputs, e->seq, i);
}

static bool is_output(int kind)
{
	return event_is_report(kind) || kind == EVENT_ARM || kind == EVENT_LOG || kind == EVENT_BAD;
}

static void add_note(struct reader *r, const struct event *e)
{
	size_t i = is_output(e->kind) ? find(&r->inputs, e->cause) : 0;
	struct run_span *s = span_at(r, span_at(r, i)->selected ? i : 0);
	struct span_note *note = arena_alloc(&r->spans->texts, sizeof *note);
	struct buf text = BUF_EMPTY;
	export_say(r->x, &text, e, false);
	*note = (struct span_note){ .t_ns = e->t_ns, .kind = e->kind, .lane = event_lane(e),
		.text = keep(r, "", buf_as_slice(&text)) };
	buf_done(&text);
	*(s->notes ? &s->last_note->next : &s->notes) = note;
	s->last_note = note;
	extend(r, i, e->t_ns);
}

/* Timer settings and dashboard cells are left out unless --type names them. */
static bool is_selected(struct export *x, const struct event *e)
{
	return ((e->kind != EVENT_SHOW && e->kind != EVENT_ARM) || x->ask->types.n > 0) && export_wants(x, e) &&
		export_takes(x);
}

static void read_event(struct reader *r, const struct event *e)
{
	bool selected = is_selected(r->x, e);
	extend(r, 0, e->t_ns);
	if (e->kind == EVENT_ARM)
		hash_table_put(&r->timers, timer_key(e), find(&r->inputs, e->cause));
	switch (e->kind) {
	case EVENT_CALL:
	case EVENT_REPLY:
		on_send(r, e, selected);
		on_arrival(r, e, selected);
		break;
	case EVENT_SEND: on_send(r, e, selected); break;
	case EVENT_RECV: on_arrival(r, e, selected); break;
	case EVENT_DROP: on_drop(r, e); break;
	case EVENT_TIMER:
	case EVENT_START: on_wakeup(r, e, selected); break;
	default:
		if (selected)
			add_note(r, e);
	}
}

int run_spans_read(struct run_spans *spans, struct export *x, struct err *err)
{
	const struct hash_table empty = { .arena = &x->tables };
	struct reader r = { spans, x, empty, empty, empty, empty, empty };
	*spans = (struct run_spans){ 0 };
	arena_init(&spans->texts);
	add_span(&r, (struct run_span){ .kind = SPAN_INTERNAL, .lane = LANE_NONE, .peer = LANE_NONE, .selected = true,
		.name = SLICE("run") });
	for (const struct event *e; (e = export_next(x, err));)
		read_event(&r, e);
	for (struct run_span *s = spans->at; s < spans->at + spans->n; s++)
		if (s->kind == SPAN_CLIENT && !s->answered && !s->error)
			s->error = "no reply";
	return err->text[0] ? -1 : 0;
}

void run_spans_done(struct run_spans *spans)
{
	free(spans->at);
	arena_done(&spans->texts);
}
