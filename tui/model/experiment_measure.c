/* experiment_measure.c - reads the facts that an experiment checks from the run's events. */
#include "experiment.h"

#include <stdlib.h>

#include "base/array.h"
#include "scenario/run_command.h"
#include "trace/call_origin.h"
#include "trace/field.h"
#include "trace/lab_terms.h"
#include "trace/proto.h"

#define KIND(name) (UINT64_C(1) << EVENT_##name)

struct exchange {
	struct event request, reply; /* the reply's seq is 0 if there is none */
};

/* A measure is "NAME NODES [SUBJECT [DETAIL]]". */
struct query {
	struct arena *arena;
	struct source *source;
	const int64_t *bounds_ns;
	size_t action;
	struct slice nodes;
	const char *subject, *detail; /* a request's type and a field of its reply; or receivers and a word */
	struct event *event;          /* those that the measure's filter has kept */
	size_t events, cap;
	struct measurement result;
};

static void add(struct query *q, int node, const char *text, bool is_failure)
{
	struct measurement *m = &q->result;
	ARENA_APPEND(q->arena, m->value, m->n, m->cap, (struct measured_value){ node, text, is_failure });
}

static const char *joined(struct query *q, const char *list, const char *item)
{
	return arena_printf(q->arena, "%s%s%s", list, *list ? ", " : "", item);
}

/* The same text for every spelling of a value. */
static const char *text_of(struct query *q, struct slice value)
{
	json_t *document = value.n ? field_document(value) : NULL;
	char *json = json_dumps(document, JSON_COMPACT | JSON_SORT_KEYS | JSON_ENCODE_ANY);
	char *plain = arena_printf(q->arena, "%s", json ? json : "null"), *end = plain;
	for (const char *at = plain; *at; at++)
		if (*at != '"')
			*end++ = *at;
	*end = '\0';
	json_decref(document);
	free(json);
	return plain;
}

/* --- filters --- */

static bool is_among(const struct lanes *lanes, int lane, struct slice names)
{
	return slice_is(names, "all") ? lane_is_node(lanes, lane) : mentions_word(names, slice_of(lane_name(lanes, lane)));
}

static void keep(struct query *q, const struct event *e)
{
	q->event = arena_room(q->arena, q->event, q->events, &q->cap, sizeof *q->event);
	q->event[q->events] = *e;
	q->event[q->events++].text = json_valid(e->text, NULL) ? arena_copy(q->arena, e->text) : SLICE("{}");
}

static void keep_exchange(void *query, const struct lanes *lanes, const struct event *e)
{
	struct query *q = query;
	bool is_request = lane_is_client(lanes, e->src) && event_origin(e, lanes) == ORIGIN_WORKLOAD &&
		is_among(lanes, e->dst, q->nodes) && slice_is(source_type(q->source, e->type), q->subject);
	if (is_request || e->kind == EVENT_REPLY)
		keep(q, e);
}

static void keep_message(void *query, const struct lanes *lanes, const struct event *e)
{
	struct query *q = query;
	if (e->kind != EVENT_SEND || e->src == e->dst || e->t_ns < q->bounds_ns[q->action])
		return;
	bool is_on_link = is_among(lanes, e->src, q->nodes) && is_among(lanes, e->dst, slice_of(q->subject));
	if (is_on_link && (!*q->detail || mentions_word(e->text, slice_of(q->detail))))
		keep(q, e);
}

static void keep_report(void *query, const struct lanes *, const struct event *e)
{
	if (event_is_report(e->kind) || e->kind == EVENT_EXIT)
		keep(query, e);
}

/* --- requests --- */

static struct exchange exchange_of(const struct query *q, const struct event *request)
{
	for (const struct event *e = request; e < q->event + q->events; e++)
		if (e->kind == EVENT_REPLY && e->request == request->seq)
			return (struct exchange){ *request, *e };
	return (struct exchange){ .request = *request };
}

static bool has_succeeded(const struct exchange *x)
{
	return x->reply.seq && !field_is(x->reply.text, "type", "error");
}

/* The field may be a path, such as "time.n1". */
static struct slice field_of_reply(struct query *q, const struct exchange *x)
{
	struct slice value = x->reply.text;
	for (char *path = arena_printf(q->arena, "%s", q->detail); path && value.n;)
		value = value.s[0] == '{' ? field_value(value, strsep(&path, ".")) : SLICE_NONE;
	return value;
}

static void add_reply(struct query *q, const struct exchange *x)
{
	const char *text = "no reply";
	if (has_succeeded(x))
		text = *q->detail ? text_of(q, field_of_reply(q, x)) : "ok";
	else if (x->reply.seq)
		text = arena_printf(q->arena, "error %s", text_of(q, field_value(x->reply.text, "code")));
	add(q, x->request.dst, text, !has_succeeded(x));
}

static void add_success(struct query *q, const struct exchange *x)
{
	if (has_succeeded(x))
		add_reply(q, x);
}

static void add_wait(struct query *q, const struct exchange *x)
{
	long long ms = (x->reply.t_ns - x->request.t_ns) / NS_PER_MS;
	if (has_succeeded(x))
		add(q, x->request.dst, arena_printf(q->arena, "%lld ms", ms), false);
	else
		add_reply(q, x);
}

static void add_items_except(struct query *q, const struct exchange *x, struct slice known)
{
	struct slice list = field_of_reply(q, x), item;
	if (!has_succeeded(x))
		add_reply(q, x);
	for (size_t pos = 0; list.n && list.s[0] == '[' && json_item_next(list, &pos, &item);)
		if (!known.n || !mentions_word(known, item))
			add(q, LANE_NONE, text_of(q, item), false);
}

static void add_items(struct query *q, const struct exchange *x)
{
	add_items_except(q, x, SLICE_NONE);
}

static void add_gained(struct query *q, const struct exchange *x)
{
	struct exchange previous = { 0 };
	for (const struct event *e = q->event; e->seq < x->request.seq; e++)
		if (e->dst == x->request.dst)
			previous = exchange_of(q, e);
	add_items_except(q, x, field_of_reply(q, &previous));
}

/* The requests of the latest action that has sent any. */
static void each_exchange(struct query *q, void (*measure)(struct query *, const struct exchange *))
{
	bool is_sent = false;
	for (size_t action = q->action + 1; !is_sent && action-- > 0;)
		for (size_t i = 0; i < q->events; i++) {
			if (q->event[i].kind == EVENT_REPLY || q->event[i].t_ns < q->bounds_ns[action])
				continue;
			struct exchange x = exchange_of(q, &q->event[i]);
			measure(q, &x);
			is_sent = true;
		}
	if (!is_sent)
		add(q, LANE_NONE, "not asked", true);
}

/* --- messages between nodes --- */

static void add_messages(struct query *q)
{
	add(q, LANE_NONE, arena_printf(q->arena, "%zu", q->events), false);
}

static void add_bytes(struct query *q)
{
	size_t bytes = 0;
	for (size_t i = 0; i < q->events; i++)
		bytes += q->event[i].text.n;
	add(q, LANE_NONE, arena_printf(q->arena, "%zu bytes", bytes), false);
}

static void add_gaps(struct query *q)
{
	enum { MESSAGES_MAX = 32 };
	const char *gaps = "";
	for (size_t i = 1; i < q->events && i < MESSAGES_MAX; i++) {
		double seconds = event_seconds(&q->event[i]) - event_seconds(&q->event[i - 1]);
		gaps = joined(q, gaps, arena_printf(q->arena, "%.2g", seconds));
	}
	if (*gaps)
		add(q, LANE_NONE, gaps, false);
}

static void add_sender(struct query *q, int node)
{
	for (size_t i = 0; i < q->events; i++)
		if (q->event[i].src == node) {
			add(q, LANE_NONE, lane_name(source_lanes(q->source), node), false);
			return;
		}
}

/* --- reports --- */

/* The latest one of this incarnation that has the field. */
static struct slice latest_state(const struct query *q, int node, const char *field)
{
	for (size_t i = q->events; i-- > 0;) {
		const struct event *e = &q->event[i];
		if (e->src == node && (e->kind == EVENT_EXIT || (e->kind == EVENT_STATE && field_value(e->text, field).s)))
			return e->text;
	}
	return SLICE("{}");
}

static void add_state(struct query *q, int node)
{
	struct slice value = field_value(latest_state(q, node, q->subject), q->subject);
	add(q, node, value.s ? text_of(q, value) : "not reported", !value.s);
}

static void add_leader(struct query *q, int node)
{
	struct slice state = latest_state(q, node, "role");
	if (state_leads(state))
		add(q, node, arena_printf(q->arena, "term %s", text_of(q, field_value(state, "term"))), false);
}

/* A no-op is left out, and so is a snapshot of the initial state. */
static void add_applied(struct query *q, int node)
{
	const char *list = "";
	for (size_t i = 0; i < q->events; i++) {
		const struct event *e = &q->event[i];
		if (e->src != node || e->kind == EVENT_STATE)
			continue;
		if (e->kind == EVENT_EXIT)
			list = "";
		else if (field_is_true(e->text, "snapshot") && field_int_or(e->text, "digest", 0))
			list = joined(q, list, "a snapshot");
		else if (field_value(e->text, "command").s)
			list = joined(q, list, text_of(q, field_value(e->text, "command")));
	}
	add(q, node, *list ? list : "nothing", false);
}

/* --- the table --- */

static const struct measure {
	const char *name;
	event_visitor *filter;
	void (*of_exchange)(struct query *, const struct exchange *);
	void (*of_node)(struct query *, int node);
	void (*of_all)(struct query *);
} measures[] = {
	{ "reply", keep_exchange, .of_exchange = add_reply },
	{ "successes", keep_exchange, .of_exchange = add_success },
	{ "wait", keep_exchange, .of_exchange = add_wait },
	{ "items", keep_exchange, .of_exchange = add_items },
	{ "gained", keep_exchange, .of_exchange = add_gained },
	{ "messages", keep_message, .of_all = add_messages },
	{ "bytes", keep_message, .of_all = add_bytes },
	{ "gaps", keep_message, .of_all = add_gaps },
	{ "senders", keep_message, .of_node = add_sender },
	{ "state", keep_report, .of_node = add_state },
	{ "leaders", keep_report, .of_node = add_leader },
	{ "applied", keep_report, .of_node = add_applied },
};

static const struct measure *take_measure(struct slice *words, bool *counts)
{
	struct slice name = line_take_word(words);
	*counts = slice_is(name, "count");
	if (*counts)
		name = line_take_word(words);
	for (size_t i = 0; i < ARRAY_LEN(measures); i++)
		if (slice_is(name, measures[i].name))
			return &measures[i];
	return NULL;
}

int measure_validate(const char *measure, struct err *e)
{
	struct slice words = slice_of(measure);
	if (!take_measure(&words, &(bool){ false }) || !words.n)
		return err_set(e, "\"%.40s\" is not a measure, such as \"reply n1 read value\"", measure);
	return 0;
}

static const char *take_word(struct arena *a, struct slice *words)
{
	struct slice word = line_take_word(words);
	return arena_printf(a, "%.*s", SLICE_ARG(word));
}

/* A failure stays, because the number is then unknown. */
static void replace_with_count(struct query *q)
{
	size_t n = q->result.n;
	for (size_t i = 0; i < n; i++)
		if (q->result.value[i].is_failure)
			return;
	q->result.n = 0;
	add(q, LANE_NONE, arena_printf(q->arena, "%zu", n), false);
}

struct measurement measure_run(struct arena *a, struct source *s, const struct experiment_check *check,
	const int64_t *bounds_ns)
{
	const uint64_t kinds = KIND(CALL) | KIND(REPLY) | KIND(SEND) | KIND(STATE) | KIND(APPLY) | KIND(EXIT);
	struct query q = { .arena = a, .source = s, .bounds_ns = bounds_ns, .action = check->action };
	struct slice words = slice_of(check->measure);
	bool counts;
	const struct measure *m = take_measure(&words, &counts);
	q.nodes = line_take_word(&words);
	q.subject = take_word(a, &words);
	q.detail = take_word(a, &words);
	source_each(s, (struct event_selection){ 1, source_seek(s, bounds_ns[q.action + 1] - 1), kinds }, m->filter, &q);
	if (m->of_exchange)
		each_exchange(&q, m->of_exchange);
	if (m->of_all)
		m->of_all(&q);
	for (int node = 0; m->of_node && node < source_lanes(s)->nodes; node++)
		if (is_among(source_lanes(s), node, q.nodes))
			m->of_node(&q, node);
	if (counts)
		replace_with_count(&q);
	if (!q.result.n)
		add(&q, LANE_NONE, "none", true);
	return q.result;
}
