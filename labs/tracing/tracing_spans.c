/* tracing_spans.c - compares the spans that nodes report, and the critical path, with the messages of the run. */
#include "buf_take.h"
#include "tracing.h"
#include "phase.h"
#include "wording.h"

#define GUIDE SOURCE_GUIDE ", part 2"

static const struct wording
	malformed = { "Reply format: a span has the required fields", GUIDE,
		"span_id, kind (server or client), job, start_ms and end_ms", "{a} reported {x}",
		"compare the span with the guide. Its ID has 16 lowercase hex digits, and its times are integers",
		.kind = FINDING_OTHER, .lesson_rule = RULE_SPAN_FORMAT, .subject = SUBJECT("request", "spans", 0),
		.claims = { CLAIM_WRONG('a', "reported a malformed span") } },
	repeated = { "Uniqueness: the spans of a trace have different IDs", GUIDE, "one span with the ID {x}",
		"{a} reported it for {y}, and {b} for {z}",
		"is each span listed once? Does a server span get its own ID? The received ID is its parent",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_SPAN_FORMAT, .subject = SUBJECT("span", "{x}", 0),
		.claims = { CLAIM('a', "reported it for {y}"), CLAIM_WRONG('b', "reported it for {z}") } },
	unsampled = { "Consistent sampling: an unsampled trace has no spans", SOURCE_GUIDE ", part 4",
		"no spans in the trace {x}", "{a} reported a span for {y}",
		"does {a} look at the sampled flag before it stores a span?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_UNSAMPLED, .subject = SUBJECT("trace", "{x}", 'b'),
		.claims = { CLAIM('b', "got its request"), CLAIM_WRONG('a', "reported a span of it") } },
	no_client = { "Trace completeness: every attempt has a client span", GUIDE,
		"a client span for {x} with the ID {y}, which {a} sent at {@a}", "{a} reports no such span",
		"does {a} store the span whose ID it sent, also when the attempt times out?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_COMPLETENESS, .subject = SUBJECT("span", "{y}", 'a'),
		.claims = { CLAIM('a', "sent its ID in a call"), CLAIM_LACKS('b', "did not report it") } },
	no_server = { "Trace completeness: every execution has a server span", GUIDE,
		"a server span for {x} with {y}", "{a} received that request at {@a}, but reports no such span",
		"does {a} store a span whenever the context is sampled, with the job's whole name, and with the received span "
		"ID as its parent?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_COMPLETENESS, .subject = JOB_X,
		.claims = { CLAIM('a', "got a request for it"), CLAIM_WRONG('b', "had no server span for it") } },
	wrong_parent = { "Causality: a span's parent is the span that caused it", GUIDE,
		"the parent of the client span for {x} is a server span of {a} for {y}", "its parent_id is \"{z}\"",
		"which span does {a} use as the parent? It must be the job's own, not an earlier call or the caller's",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_CAUSALITY, .subject = JOB_X,
		.claims = { CLAIM('a', "called it from {y}"), CLAIM_WRONG('b', "reported another parent") } },
	invented = { "Causality: every span describes a call or an execution", GUIDE,
		"only spans that match the messages of the trace {x}", "{a} reported the span {y} for {z}, which matches none",
		"does {a} return only the spans of the requested trace, one for each attempt and each execution?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_NO_OTHER_SPANS, .subject = SUBJECT("span", "{y}", 0),
		.claims = { CLAIM_WRONG('a', "reported it for {z}") } },
	wrong_time = { "Span timing: a span lasts as long as its operation", GUIDE,
		"the {x} span for {y} lasts {z}{0} ms", "{a} reported {1} ms",
		"does {a} read its monotonic clock when the span starts, and again when it ends?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_TIMING, .subject = SUBJECT("job", "{y}", 0),
		.claims = { CLAIM('a', "began its {x} span"), CLAIM('b', "reached its end"),
			CLAIM_WRONG('c', "reported {1} ms") } },
	wrong_path = { "Critical path: the jobs that the reply waited for", SOURCE_GUIDE ", part 5", "{x}", "{y}",
		"does {a} walk back from the client span that ended last, through all steps?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CRITICAL_PATH, .subject = SUBJECT("request", "critical_path", 'a'),
		.claims = { CLAIM_WRONG('b', "returned another path") } },
	skewed_path = { "Critical path: the result does not depend on clock skew", SOURCE_GUIDE ", part 5", "{x}", "{y}",
		"{a} returned the right path for the same spans without skew. Does it compare times from different nodes? "
		"Their clocks differ", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CLOCK_SKEW, .subject = SUBJECT("request", "critical_path", 'a'),
		.claims = { CLAIM_WRONG('b', "returned another path"), CLAIM('c', "was right without skew") } };

/* --- collecting --- */

static void add_span(struct play *p, struct request *r, const struct op *query, const json_t *j)
{
	struct span *s = arena_alloc(play_arena(p), sizeof *s);
	const char *kind = json_get_string(j, "kind", "");
	*s = (struct span){ .next = r->spans, .id = json_get_string(j, "span_id", ""), .node = query->node, .query = query,
		.parent_id = json_get_string(j, "parent_id", ""), .job = json_get_string(j, "job", ""),
		.is_server = strcmp(kind, "server") == 0 };
	bool has_times = json_whole(json_get(j, "start_ms"), &s->start_ms) &&
		json_whole(json_get(j, "end_ms"), &s->end_ms) &&
		s->start_ms > INT64_MIN / 4 && s->start_ms <= s->end_ms && s->end_ms < INT64_MAX / 4;
	if (!has_times || !is_hex_id(s->id, SPAN_ID_DIGITS) || !*s->job || (!s->is_server && strcmp(kind, "client") != 0)) {
		struct buf b = BUF_EMPTY;
		json_print(&b, j);
		const char *text = play_quote(p, buf_as_slice(&b));
		buf_done(&b);
		FAIL_AS(p, &malformed, .at = { query->return_seq }, .text = { text });
	}
	s->job = play_quote(p, slice_of(s->job));
	if (!r->context.sampled)
		FAIL_AS(p, &unsampled, .at = { query->return_seq, r->op->call_seq }, .text = { r->context.trace_id, s->job });
	for (const struct span *other = r->spans; other; other = other->next)
		if (strcmp(other->id, s->id) == 0)
			FAIL_AS(p, &repeated, .at = { other->query->return_seq, query->return_seq },
				.text = { s->id, other->job, s->job });
	r->spans = s;
}

static void collect(struct play *p, struct request *r)
{
	r->spans = NULL;
	for (int node = 0; node < play_nodes(p); node++) {
		const struct op *op = play_ask(p, node, "{\"type\":\"spans\",\"trace_id\":\"%s\"}", r->context.trace_id);
		const json_t *list = json_get(play_need_answer(p, op), "spans");
		need_keys(p, op);
		r->reported[node] = op->return_seq;
		for (size_t i = 0; i < json_array_size(list); i++)
			add_span(p, r, op, json_array_get(list, i));
	}
}

/* --- the tree --- */

static bool is_server_span(const struct span *s, const struct job *j, const char *parent_id)
{
	return s->is_server && s->node == j->node && strcmp(s->job, j->name) == 0 &&
		(!parent_id || strcmp(s->parent_id, parent_id) == 0);
}

const struct span *server_span(const struct job *j, const char *parent_id)
{
	const struct span *s = j->request->spans;
	while (s && !is_server_span(s, j, parent_id))
		s = s->next;
	return s;
}

static const struct span *span_with_id(const struct request *r, const char *id)
{
	const struct span *s = r->spans;
	while (s && strcmp(s->id, id) != 0)
		s = s->next;
	return s;
}

const struct span *client_span(const struct job *j, const struct attempt *a)
{
	const struct span *s = span_with_id(j->request, a->context.span_id);
	return s && !s->is_server && s->node == a->sent->src && strcmp(s->job, j->name) == 0 ? s : NULL;
}

const struct span *parent_span(const struct job *j, const struct attempt *a)
{
	const struct span *client = client_span(j, a);
	return client ? span_with_id(j->request, client->parent_id) : NULL;
}

static bool need_server_span(struct play *p, const struct job *j, const char *parent_id, uint64_t arrived, bool final)
{
	bool found = server_span(j, parent_id) != NULL;
	if (!found && final)
		FAIL_AS(p, &no_server,
			.text = { j->name, *parent_id ? play_text(p, "the parent %s", parent_id) : "no parent" },
			.at = { arrived, j->request->reported[j->node] });
	return found;
}

/* A job that was retried has run several times. Any of these executions may have made the call. */
static bool need_attempt_spans(struct play *p, const struct job *j, const struct attempt *a, bool final)
{
	const struct span *client = client_span(j, a);
	const struct span *parent = parent_span(j, a);
	bool has_parent = parent && is_server_span(parent, j->parent, NULL);
	if (!client && final)
		FAIL_AS(p, &no_client, .text = { j->name, a->context.span_id },
			.at = { a->sent->seq, j->request->reported[a->sent->src] },
			.lesson_rule = a->answered && !a->next ? 0 : RULE_SPAN_PER_ATTEMPT);
	if (client && !has_parent && final)
		FAIL_AS(p, &wrong_parent, .at = { a->sent->seq, client->query->return_seq },
			.text = { j->name, j->parent->name, play_quote(p, slice_of(client->parent_id)) });
	return has_parent && (!a->arrived || need_server_span(p, j, a->context.span_id, a->arrived, final));
}

/* A request that arrived once has one server span. */
static bool is_execution_of(const struct span *s, const struct job *j, const struct attempt *a)
{
	return is_server_span(s, j, a->context.span_id) && (a->arrivals > 1 || s == server_span(j, a->context.span_id));
}

static bool matches_a_message(const struct request *r, const struct span *s)
{
	for (const struct job *j = r->root + 1; j < r->root + r->jobs; j++)
		for (const struct attempt *a = j->attempts; a; a = a->next)
			if (s->is_server ? is_execution_of(s, j, a) : s == client_span(j, a))
				return true;
	return s == server_span(r->root, r->context.span_id);
}

bool need_span_tree(struct play *p, struct request *r, bool final)
{
	collect(p, r);
	if (!r->context.sampled)
		return true;
	bool complete = need_server_span(p, r->root, r->context.span_id, r->op->call_seq, final);
	for (const struct job *j = r->root + 1; j < r->root + r->jobs; j++)
		for (const struct attempt *a = j->attempts; a; a = a->next)
			complete &= need_attempt_spans(p, j, a, final);
	for (const struct span *s = r->spans; s && complete; s = s->next) {
		complete = matches_a_message(r, s);
		if (!complete && final)
			FAIL_AS(p, &invented, .at = { s->query->return_seq }, .text = { r->context.trace_id, s->id, s->job });
	}
	return complete;
}

/* --- times --- */

/* Outside lockstep, a node sees an event later than the trace does. Only the job's delay is certain then. */
static void need_duration(struct play *p, const struct job *j, const struct span *s, uint64_t from, uint64_t to)
{
	const struct trace *trace = play_trace(p);
	bool exact = play_supports(p, EXACT_STEPS, "the exact duration of spans");
	if (!s) /* the trace had its arrival only after the spans were collected */
		return;
	int64_t reported = s->end_ms - s->start_ms;
	int64_t expected = exact ? (trace_at(trace, to)->t_ns - trace_at(trace, from)->t_ns) / NS_PER_MS : j->delay_ms;
	if (reported < expected - TIME_TOLERANCE_MS || (exact && reported > expected + TIME_TOLERANCE_MS))
		FAIL_AS(p, &wrong_time, .at = { from, to, s->query->return_seq }, .n = { expected, reported },
			.text = { s->is_server ? "server" : "client", j->name, exact ? "" : "at least " });
}

void need_span_times(struct play *p, const struct request *r)
{
	if (!r->context.sampled || !ran_once(r))
		return;
	need_duration(p, r->root, server_span(r->root, r->context.span_id), r->op->call_seq, r->op->return_seq);
	for (const struct job *j = r->root + 1; j < r->root + r->jobs; j++) {
		const struct attempt *a = j->attempts;
		need_duration(p, j, server_span(j, a->context.span_id), a->arrived, a->replied);
		need_duration(p, j, client_span(j, a), a->sent->seq, a->answered);
	}
}

/* --- the critical path --- */

static const struct span *only_client_span(const struct job *j)
{
	return client_span(j, j->attempts);
}

static const struct job *answered_last(struct job *const *calls)
{
	const struct job *last = *calls;
	for (; *calls; calls++)
		if ((*calls)->attempts->answered > last->attempts->answered)
			last = *calls;
	return last;
}

/* Appends the true path, which follows from the order of the replies. False if the spans do not show that order, as
 * when two calls end in the same millisecond. */
static bool find_true_path(const struct job *j, json_t *path)
{
	int64_t previous_end_ms = INT64_MIN;
	json_array_append_new(path, json_string(j->name));
	for (int step = 0; step < STEPS_MAX && j->calls[step][0]; step++) {
		const struct job *last = answered_last(j->calls[step]);
		const struct span *critical = only_client_span(last);
		for (struct job *const *call = j->calls[step]; *call; call++) {
			const struct span *s = only_client_span(*call);
			if (s->start_ms < previous_end_ms || s->end_ms <= critical->start_ms ||
				(s != critical && s->end_ms >= critical->end_ms))
				return false;
		}
		previous_end_ms = critical->end_ms;
		if (!find_true_path(last, path))
			return false;
	}
	return true;
}

/* The spans in random order, with a random offset for each node's clock. */
static const char *print_spans(struct play *p, const struct span *spans, int64_t skew_ms)
{
	int64_t offsets[NODES_MAX];
	json_t *list = json_array();
	struct buf b = BUF_EMPTY;
	for (int node = 0; node < play_nodes(p); node++)
		offsets[node] = rng_between(play_rng(p), 0, skew_ms);
	for (const struct span *s = spans; s; s = s->next)
		json_array_insert_new(list, rng_below(play_rng(p), json_array_size(list) + 1),
			json_pack("{ss ss ss ss sI sI}", "span_id", s->id, "parent_id", s->parent_id, "kind",
				s->is_server ? "server" : "client", "job", s->job, "start_ms",
				(json_int_t)s->start_ms + offsets[s->node], "end_ms", (json_int_t)s->end_ms + offsets[s->node]));
	json_print(&b, list);
	json_decref(list);
	return buf_take(play_arena(p), &b).s;
}

/* As JSON, or NULL. */
static const char *print_true_path(struct play *p, const struct request *r)
{
	json_t *path = json_array();
	struct buf b = BUF_EMPTY;
	bool is_clear = find_true_path(r->root, path);
	json_print(&b, path);
	json_decref(path);
	const char *text = is_clear ? play_text(p, "%s", buf_cstr(&b)) : NULL;
	buf_done(&b);
	return text;
}

static const struct op *ask_path(struct play *p, int node, const struct span *spans, int64_t skew_ms)
{
	const struct op *op = play_ask(p, node, "{\"type\":\"critical_path\",\"spans\":%s}",
		print_spans(p, spans, skew_ms));
	play_need_answer(p, op);
	need_keys(p, op);
	return op;
}

static bool has_path(struct play *p, const struct op *op, const char *expected)
{
	return json_equal(json_get(play_answer(p, op), "jobs"), play_json(p, slice_of(expected)));
}

/* A second request, without skew, shows which rule a wrong path breaks. */
void need_path(struct play *p, int node, const struct span *spans, const char *expected, int64_t skew_ms)
{
	const struct op *op = ask_path(p, node, spans, skew_ms);
	if (has_path(p, op, expected))
		return;
	const struct op *unskewed = skew_ms ? ask_path(p, node, spans, 0) : op;
	if (has_path(p, unskewed, expected))
		FAIL_AS(p, &skewed_path, .at = { op->call_seq, op->return_seq, unskewed->return_seq },
			.text = { expected, say_answer(p, op) });
	FAIL_AS(p, &wrong_path, .at = { op->call_seq, op->return_seq }, .text = { expected, say_answer(p, op) });
}

bool need_critical_path(struct play *p, const struct request *r, int64_t skew_ms)
{
	const char *expected = r->context.sampled && ran_once(r) ? print_true_path(p, r) : NULL;
	if (expected)
		need_path(p, r->root->node, r->spans, expected, skew_ms);
	return expected != NULL;
}
