#include "parting.h"

#include "base/compare.h"
#include "base/text.h"
#include "trace/field.h"
#include "trace/loops.h"
#include "trace/node_steps.h"
#include "body_text.h"

enum { BODY_COLUMNS = 70, OUTPUTS_SHOWN = 3 };

/* One version's side of a step. */
struct step {
	const struct trace *trace;
	const struct event *input;
};

/* --- comparing events --- */

static bool is_input(const struct trace *t, const struct event *e)
{
	return step_receiver(trace_lanes(t), e) != LANE_NONE;
}

static bool is_output(const struct trace *t, const struct event *e)
{
	return step_writer(trace_lanes(t), e) != LANE_NONE || e->kind == EVENT_EXIT;
}

static bool is_init(const struct trace *t, const struct event *e)
{
	return e->kind == EVENT_CALL && slice_is(trace_type_name(t, e->type), "init");
}

/* An init has the settings and the data folder, which may differ. */
static uint64_t content_of(const struct trace *t, const struct event *e)
{
	return is_init(t, e) ? 0 : body_hash(trace_body(t, e)) + (e->kind == EVENT_ARM ? (uint64_t)e->arg : 0);
}

/* Which client is free for a request depends on the earlier replies, so all clients count as one. */
static bool is_same_lane(const struct trace *t, int a, int b)
{
	return a == b || (lane_is_client(trace_lanes(t), a) && lane_is_client(trace_lanes(t), b));
}

static bool is_alike(const struct trace *t, const struct event *e, const struct trace *other, const struct event *o)
{
	return e->kind == o->kind && is_same_lane(t, e->src, o->src) && is_same_lane(t, e->dst, o->dst) &&
		content_of(t, e) == content_of(other, o);
}

static bool is_same(const struct trace *t, const struct event *e, const struct trace *other, const struct event *o)
{
	return e->t_ns == o->t_ns && is_alike(t, e, other, o);
}

/* --- the outputs of a step --- */

static bool is_print(const struct trace *, const struct event *e)
{
	return e->kind == EVENT_LOG;
}

/* NULL at the node's next input, or when dlab kills it. */
static const struct event *next_in_step(struct step s, const struct event *after, typeof(is_output) *is_wanted)
{
	FOR_TRACE(e, s.trace, after->seq + 1) {
		if (step_receiver(trace_lanes(s.trace), e) == s.input->dst || (e->kind == EVENT_KILL && e->src == s.input->dst))
			break;
		if (e->src == s.input->dst && is_wanted(s.trace, e))
			return e;
	}
	return NULL;
}

/* A step without an input has no outputs. */
static const struct event *next_output(struct step s, const struct event *after)
{
	return s.input ? next_in_step(s, after, is_output) : NULL;
}

/* The next output that the other version's step lacks. Times are ignored, since only an SDK node takes no time. */
static const struct event *next_own_output(struct step s, const struct event *e, struct step other)
{
	while ((e = next_output(s, e))) {
		const struct event *match = next_output(other, other.input);
		while (match && !is_alike(s.trace, e, other.trace, match))
			match = next_output(other, match);
		if (!match)
			break;
	}
	return e;
}

static bool steps_differ(struct step a, struct step b)
{
	return next_own_output(a, a.input, b) || next_own_output(b, b.input, a);
}

/* --- choosing the step --- */

static const struct event *next_compared(const struct trace *t, uint64_t after)
{
	FOR_TRACE(e, t, after + 1)
		if (is_input(t, e) || is_output(t, e))
			return e;
	return NULL;
}

/* 0 if no node has sent one. */
static uint64_t first_private_message(const struct trace *t)
{
	FOR_TRACE(e, t, 1)
		if (e->kind == EVENT_SEND && is_output(t, e))
			return content_of(t, e) + (uint64_t)e->t_ns;
	return 0;
}

/* Sets the inputs to those of the first step that differs; false if there is none. */
static bool find_first_difference(struct step both[2])
{
	const struct event *at[2] = { next_compared(both[0].trace, 0), next_compared(both[1].trace, 0) };
	while (at[0] && at[1] && is_same(both[0].trace, at[0], both[1].trace, at[1]))
		for (int i = 0; i < 2; i++)
			at[i] = next_compared(both[i].trace, at[i]->seq);
	const struct event *output = NULL;
	for (int i = 0; i < 2; i++)
		if (at[i] && is_output(both[i].trace, at[i]) && (!output || at[i]->t_ns < output->t_ns))
			output = at[i];
	for (int i = 0; i < 2 && output; i++) {
		uint64_t last_equal = at[i] ? at[i]->seq - 1 : trace_count(both[i].trace);
		uint64_t seq = step_before(both[i].trace, last_equal, output->src);
		if (!seq)
			return false;
		both[i].input = trace_at(both[i].trace, seq);
	}
	return output;
}

/* For versions that first differ only in timing: pairs each node's inputs in their order, and sets the first pair with
 * different outputs. If the inputs diverge before that, the timing matters, and its step stays. False if neither
 * happens. */
static bool find_difference_in_content(struct step both[2])
{
	uint64_t paired[NODES_MAX] = {};
	struct step a = both[0], b = both[1];
	FOR_TRACE(e, a.trace, 1) {
		if (!is_input(a.trace, e))
			continue;
		a.input = e;
		b.input = next_compared(b.trace, paired[e->dst]);
		while (b.input && step_receiver(trace_lanes(b.trace), b.input) != e->dst)
			b.input = next_compared(b.trace, b.input->seq);
		if (!b.input || !is_alike(a.trace, e, b.trace, b.input))
			return true;
		paired[e->dst] = b.input->seq;
		if (steps_differ(a, b)) {
			both[0] = a;
			both[1] = b;
			return true;
		}
	}
	return false;
}

/* How many equal inputs precede this one in its instant. */
static int rank_in_instant(struct step s)
{
	int rank = 0;
	for (uint64_t seq = s.input->seq - 1; seq > 0 && trace_at(s.trace, seq)->t_ns == s.input->t_ns; seq--)
		rank += is_same(s.trace, s.input, s.trace, trace_at(s.trace, seq));
	return rank;
}

/* Follows an event's causes back to a client's request, and sets the inputs to the earliest step on that path which
 * both versions took, with different outputs. Only a step after the present inputs replaces them, and only if its input
 * has their type. Then the changed line has probably acted again, whereas other steps merely show its consequences. */
static void prefer_cause_of(struct step both[2], uint64_t seq)
{
	struct step a = both[0], b = both[1], earliest[2] = { a, b };
	for (uint64_t cursor = trace_count(b.trace); seq > 0 && seq <= trace_count(a.trace);) {
		a.input = trace_at(a.trace, seq);
		seq = a.input->kind == EVENT_CALL || a.input->cause >= seq ? 0 : a.input->cause;
		while (cursor > 1 && trace_at(b.trace, cursor)->t_ns >= a.input->t_ns)
			cursor--;
		FOR_TRACE(e, b.trace, cursor) {
			if (e->t_ns > a.input->t_ns || a.input->kind != both[0].input->kind || a.input->type != both[0].input->type)
				break;
			b.input = e;
			if (is_same(a.trace, a.input, b.trace, e) && rank_in_instant(a) == rank_in_instant(b) &&
				steps_differ(a, b))
				memcpy(earliest, ((struct step[]){ a, b }), sizeof earliest);
		}
	}
	if (earliest[0].input->seq > both[0].input->seq)
		memcpy(both, earliest, sizeof earliest);
}

/* --- describing it --- */

/* A body that is too long loses the fields that its counterpart has too, or the two might look the same. */
static void add_body(struct buf *b, struct slice body, struct slice counterpart)
{
	json_t *own = body_fits(body, BODY_COLUMNS) ? NULL : field_document(body), *value;
	json_t *other = body_is_object(counterpart) ? field_document(counterpart) : NULL;
	struct buf reduced = BUF_EMPTY;
	const char *key;
	json_object_foreach(other, key, value)
		if (strcmp(key, "type") != 0 && json_equal(value, json_get(own, key)))
			json_object_del(own, key);
	json_print(&reduced, own);
	body_abridge(b, own && other ? buf_as_slice(&reduced) : body, SLICE_NONE, BODY_COLUMNS);
	buf_str(b, own && other ? " ..." : "");
	buf_done(&reduced);
	json_decref(own);
	json_decref(other);
}

static void add_quoted(struct buf *b, const char *verb, const struct trace *t, const struct event *e,
	struct slice counterpart)
{
	buf_printf(b, "%s `", verb);
	if (e->kind == EVENT_TIMER || e->kind == EVENT_ARM)
		text_add(b, e->text, BODY_COLUMNS, false);
	else
		add_body(b, trace_body(t, e), counterpart);
	buf_char(b, '`');
}

static void add_input(struct buf *b, struct step s)
{
	const struct lanes *lanes = trace_lanes(s.trace);
	if (is_init(s.trace, s.input)) {
		buf_str(b, "started");
		return;
	}
	add_quoted(b, s.input->kind == EVENT_TIMER ? "was woken by its timer" : "got", s.trace, s.input, SLICE_NONE);
	if (s.input->kind != EVENT_TIMER)
		buf_printf(b, " from %s", lane_is_client(lanes, s.input->src) ? "a client" : lane_name(lanes, s.input->src));
}

/* The other version's output of the same kind and type, if it has one. */
static struct slice counterpart_of(const struct trace *t, const struct event *e, struct step other)
{
	for (const struct event *o = other.input; (o = next_output(other, o));)
		if (o->kind == e->kind && slice_eq(trace_type_name(t, e->type), trace_type_name(other.trace, o->type)))
			return o->text;
	return SLICE_NONE;
}

static void add_output(struct buf *b, const struct trace *t, const struct event *e, struct step other)
{
	static const char *const verbs[] = { [EVENT_SEND] = "sent", [EVENT_REPLY] = "replied",
		[EVENT_ARM] = "set its timer", [EVENT_STATE] = "reported", [EVENT_APPLY] = "reported" };
	bool cancels = e->kind == EVENT_ARM && e->arg < 0;
	if (e->kind == EVENT_EXIT)
		buf_str(b, "exited");
	else
		add_quoted(b, cancels ? "cancelled its timer" : verbs[e->kind], t, e, counterpart_of(t, e, other));
	if (e->kind == EVENT_SEND)
		buf_printf(b, " to %s", lane_name(trace_lanes(t), e->dst));
	else if (e->kind == EVENT_ARM && !cancels)
		buf_printf(b, " to %lld ms", (long long)e->arg);
}

/* A message to several nodes is quoted once. Timers are mentioned only if nothing else differs. */
static void add_own_outputs(struct buf *b, struct step s, struct step other)
{
	int count = 0;
	bool has_only_timers = true;
	for (const struct event *e = s.input; (e = next_own_output(s, e, other));)
		has_only_timers &= e->kind == EVENT_ARM;
	for (const struct event *last = s.input, *e; (e = next_own_output(s, last, other)); last = e) {
		if (e->kind == EVENT_ARM && !has_only_timers)
			continue;
		bool is_copy = e->kind == EVENT_SEND && last->kind == EVENT_SEND && body_hash(e->text) == body_hash(last->text);
		count += !is_copy;
		if (count > OUTPUTS_SHOWN)
			continue;
		if (is_copy) {
			buf_printf(b, ", %s", lane_name(trace_lanes(s.trace), e->dst));
			continue;
		}
		buf_str(b, count > 1 ? "; " : "");
		add_output(b, s.trace, e, other);
	}
	if (count > OUTPUTS_SHOWN)
		buf_printf(b, "; and %d more", count - OUTPUTS_SHOWN);
}

/* For a version that has only left something out: all its outputs, and its first print, which may say why. */
static void add_whole_step(struct buf *b, struct step s)
{
	const struct event *output = next_output(s, s.input), *print = next_in_step(s, s.input, is_print);
	buf_str(b, output || print ? "only " : "did nothing");
	add_own_outputs(b, s, (struct step){});
	if (print) {
		buf_str(b, output ? "; printed `" : "printed `");
		text_add(b, print->text, BODY_COLUMNS, false);
		buf_char(b, '`');
	}
}

static json_t *describe_version(struct step s, struct step other)
{
	struct buf did = BUF_EMPTY;
	if (next_own_output(s, s.input, other))
		add_own_outputs(&did, s, other);
	else if (steps_differ(s, other))
		add_whole_step(&did, s);
	else
		buf_str(&did, "wrote the same lines, in its own order or at its own pace");
	json_t *version = json_pack("{s:I,s:s}", "seq", (json_int_t)s.input->seq, "did", buf_cstr(&did));
	buf_done(&did);
	return version;
}

json_t *parting_find(const struct trace *first, const struct trace *second, const uint64_t *evidence, size_t evidence_n)
{
	struct step both[2] = { { .trace = first }, { .trace = second } };
	if (!find_first_difference(both) || !(steps_differ(both[0], both[1]) || find_difference_in_content(both)))
		return NULL;
	bool is_one_design = first_private_message(first) == first_private_message(second);
	int64_t first_ns = both[0].input->t_ns;
	for (size_t i = 0; i < evidence_n; i++)
		prefer_cause_of(both, evidence[i]);
	struct buf input = BUF_EMPTY;
	add_input(&input, both[0]);
	int64_t t_ns = both[0].input->t_ns;
	json_t *parting = json_pack("{s:I,s:s,s:s,s:[o,o],s:o*,s:b}", "t_ns", (json_int_t)t_ns,
		"node", lane_name(trace_lanes(first), both[0].input->dst), "input", buf_cstr(&input),
		"versions", describe_version(both[0], both[1]), describe_version(both[1], both[0]),
		"first_t_ns", first_ns < t_ns ? json_integer(first_ns) : NULL, "one_design", is_one_design);
	buf_done(&input);
	return parting;
}

void parting_print(struct buf *b, const json_t *parting, const char *first_name, const char *second_name)
{
	int width = int_max(columns_in(first_name), columns_in(second_name));
	buf_printf(b, "At %.3f s, %s %s.\n", (double)json_get_int(parting, "t_ns", 0) / (double)NS_PER_S,
		json_text(parting, "node"), json_text(parting, "input"));
	for (size_t i = 0; i < 2; i++)
		buf_printf(b, "  %-*s  %s.\n", width, i ? second_name : first_name,
			json_text(json_array_get(json_get(parting, "versions"), i), "did"));
}
