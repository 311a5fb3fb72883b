#include "source_lines.h"

#include <signal.h>

#include "fabric/stack_probe.h"
#include "runner/jobs.h"
#include "trace/node_steps.h"
#include "verdict/log_text.h"
#include "verdict/stack_trace.h"

enum {
	TEXTS_MAX = 4096, TEXT_BYTES = 8192, NAME_BYTES = 200,
	EVENTS_KEPT = 200000, /* before the last one; earlier events get no stack */
	HANDLER_WAIT_MS = 1000, START_WAIT_MS = 3000,
};

struct collector {
	struct run_spec spec;
	struct stack_probe probe;
	const struct trace *recorded;
	const struct event *exit;
	uint64_t last;
	uint64_t matched, seen; /* so many events of the recording have recurred, in so many of the rerun */
	uint64_t last_invalid;  /* the latest BAD event of the recording that has a stack */
	bool has_diverged, has_stacks;
	bool output_differs;    /* it diverged at something that a node wrote */
	struct {
		uint64_t handler;   /* in the recording */
		int handlers_told;  /* in that step */
		struct slice call;  /* the body of the "stack" message that precedes its next message; or empty */
		struct slice dump;
	} node[NODES_MAX];
	json_t *index_of;       /* owned; from a "stack" message to [its text's index, file] or [index, true, function] */
	struct raw_stacks *out;
};

/* --- stacks --- */

static json_int_t add_text(struct collector *c, struct slice text)
{
	json_array_append_new(c->out->texts, json_stringn_nocheck(text.n ? text.s : "", text.n));
	return (json_int_t)json_array_size(c->out->texts) - 1;
}

/* Borrowed; NULL if there are too many. A run has few distinct stacks, so each is parsed once. */
static const json_t *intern(struct collector *c, struct slice body)
{
	char key[17];
	snprintf(key, sizeof key, "%016llx", (unsigned long long)hash_bytes(0, body.s, body.n));
	if (!json_object_get(c->index_of, key) && json_array_size(c->out->texts) < TEXTS_MAX) {
		json_t *doc = json_read(body, &(struct err){ "" }), *name = json_get(doc, "saved");
		struct slice text = slice_of(json_get_string(doc, "text", ""));
		text.n = text.n < TEXT_BYTES ? text.n : TEXT_BYTES;
		bool has_name = json_is_string(name) && json_string_length(name) <= NAME_BYTES;
		json_t *use = has_name ? name : json_is_true(json_get(doc, "handler")) ? json_true() : NULL;
		json_t *function = json_is_true(use) ? json_get(doc, "function") : NULL;
		json_object_set_new(c->index_of, key, json_pack("[I, O*, O*]", add_text(c, text), use, function));
		json_decref(doc);
	}
	return json_object_get(c->index_of, key);
}

/* The timer for RPCs first runs a function of the SDK, and then the callback that matters. A second report
 * for a message names the function to which a wrapper has passed it. */
static void take_handler(struct collector *c, const struct event *e, const json_t *known)
{
	uint64_t step = c->node[e->src].handler;
	const struct event *input = step ? trace_at(c->recorded, step) : NULL;
	int skipped = input && input->kind == EVENT_TIMER && slice_is(input->text, SDK_RPC_TIMER);
	int told = c->node[e->src].handlers_told++;
	json_t *last = json_array_get(c->out->handlers, json_array_size(c->out->handlers) - 1);
	if (!input || input->t_ns != e->t_ns)
		return;
	if (input->msg && json_array_size(last) == 2 && json_integer_value(json_array_get(last, 0)) == (json_int_t)step)
		json_array_set(last, 1, json_array_get(known, 0));
	else if (told == skipped)
		json_array_append_new(c->out->handlers, json_pack("[I, O, O*]", (json_int_t)step, json_array_get(known, 0),
			json_array_get(known, 2)));
}

static void take_stack(struct collector *c, const struct event *e)
{
	uint64_t handler = c->node[e->src].handler;
	c->has_stacks = true;
	c->node[e->src].call = SLICE_NONE;
	if (c->matched + EVENTS_KEPT < c->last)
		return;
	const json_t *known = intern(c, e->text);
	if (json_array_size(known) == 1)
		c->node[e->src].call = e->text;
	else if (json_is_true(json_array_get(known, 1)))
		take_handler(c, e, known);
	else if (known && json_array_size(c->out->writes) < EVENTS_KEPT)
		json_array_append_new(c->out->writes, json_pack("[I, O, O]", (json_int_t)handler, json_array_get(known, 0),
			json_array_get(known, 1)));
}

static void add_event(struct collector *c, json_int_t text)
{
	json_array_append_new(c->out->events, json_pack("[I, I]", (json_int_t)c->matched, text));
}

static void take_exit(struct collector *c, const struct trace *t, const struct event *e)
{
	struct buf log = BUF_EMPTY;
	crash_log(&log, t, e, true);
	add_event(c, add_text(c, c->probe.has_crash ? buf_as_slice(&log) : c->node[e->src].dump));
	buf_done(&log);
}

/* `e` is the rerun's copy of the recorded event `matched`. */
static void take_event(struct collector *c, const struct trace *t, const struct event *e)
{
	int lane = event_lane(e);
	if (!lane_is_node(trace_lanes(t), lane))
		return;
	if (e->kind == EVENT_RECV || e->kind == EVENT_CALL || e->kind == EVENT_TIMER || e->kind == EVENT_START) {
		c->node[lane].handler = c->matched;
		c->node[lane].handlers_told = 0;
	}
	if (step_writer(trace_lanes(t), e) != LANE_NONE && c->node[lane].call.n)
		add_event(c, json_integer_value(json_array_get(intern(c, c->node[lane].call), 0)));
	if (c->exit && c->matched == c->exit->seq)
		take_exit(c, t, e);
	if (e->kind != EVENT_NOTE)
		c->node[lane].call = SLICE_NONE;
	if (e->kind == EVENT_READY && !c->has_stacks && !c->exit) /* no SDK, or an old copy */
		c->probe.is_over = true;
}

/* A message that dlab dropped has a stack too. The recording has it before its next compared event. */
static void take_invalid_line(struct collector *c, const struct event *e)
{
	struct slice call = c->node[e->src].call;
	c->node[e->src].call = SLICE_NONE;
	for (uint64_t seq = c->matched + 1; call.n && seq <= trace_count(c->recorded); seq++) {
		const struct event *original = trace_at(c->recorded, seq);
		if (original->kind != EVENT_BAD && original->kind != EVENT_LINT && original->kind != EVENT_LOG)
			return;
		if (original->kind == EVENT_BAD && seq > c->last_invalid && original->src == e->src) {
			c->last_invalid = seq;
			json_array_append_new(c->out->events, json_pack("[I, O]", (json_int_t)seq,
				json_array_get(intern(c, call), 0)));
			return;
		}
	}
}

/* The rerun has ended, and only its logs are left. The recording may still end with invalid lines. */
static void take_logged_stack(struct collector *c, const struct event *e)
{
	take_stack(c, e);
	if (!c->has_diverged)
		take_invalid_line(c, e);
}

/* Before a crash, only what the last handler did is likely to be its cause. */
static void take_warning(struct collector *c, const struct event *e, struct slice text)
{
	if (c->out->warning || (c->exit && (e->src != c->exit->src || e->t_ns != c->exit->t_ns)))
		return;
	c->out->warning = xasprintf("%.*s", SLICE_ARG(text));
	c->out->handler = log_handler(c->recorded, c->node[e->src].handler);
}

/* --- the comparison --- */

static bool is_compared(const struct event *e)
{
	return e->kind != EVENT_LOG && e->kind != EVENT_LINT && e->kind != EVENT_BAD && e->kind != EVENT_VERDICT;
}

/* A note may cite an event by its number, which logs can move. */
static bool is_same(const struct event *a, const struct event *b)
{
	return a->kind == b->kind && a->t_ns == b->t_ns && a->msg == b->msg && a->src == b->src && a->dst == b->dst &&
		(a->kind == EVENT_NOTE || (a->arg == b->arg && slice_eq(a->text, b->text)));
}

static void compare(struct collector *c, const struct trace *t, const struct event *e)
{
	do
		c->matched++;
	while (!is_compared(trace_at(c->recorded, c->matched)));
	const struct event *original = trace_at(c->recorded, c->matched);
	c->has_diverged = !is_same(e, original);
	c->output_differs = c->has_diverged && e->kind != EVENT_EXIT && original->kind != EVENT_EXIT &&
		(step_writer(trace_lanes(t), e) != LANE_NONE || step_writer(trace_lanes(t), original) != LANE_NONE);
	if (!c->has_diverged)
		take_event(c, t, e);
	c->probe.is_over |= c->has_diverged || c->matched == c->last;
}

/* After the last event, the files that its handler saved may still follow. */
static void catch_up(void *ctx, const struct trace *t, const struct event *newest)
{
	struct collector *c = ctx;
	while (c->seen < trace_count(t)) {
		const struct event *e = trace_at(t, ++c->seen);
		struct slice warning;
		if (e->kind == EVENT_LOG && e->arg == LOG_OF_CALL)
			take_logged_stack(c, e);
		else if (e->kind == EVENT_LOG && e->arg == LOG_OF_HANG)
			c->node[e->src].dump = e->text;
		else if (log_report(e, LOG_WARNING, &warning))
			take_warning(c, e, warning);
		else if (e->kind == EVENT_BAD && !c->probe.is_over)
			take_invalid_line(c, e);
		else if (is_compared(e) && !c->probe.is_over)
			compare(c, t, e);
	}
	if (newest && !newest->seq) /* it is not in the trace */
		take_stack(c, newest);
}

/* --- the run --- */

static void keep(void *ctx, const struct trace *t, const struct history *)
{
	catch_up(ctx, t, NULL);
}

static void make_job(const void *ctx, size_t, struct job *j)
{
	const struct collector *c = ctx;
	*j = (struct job){ .spec = c->spec, .keep = keep, .keep_ctx = c->spec.watch_ctx };
}

static bool job_ended(void *, size_t, struct job *)
{
	return true;
}

static void expect_exit(struct stack_probe *probe, const struct event *exit)
{
	bool in_handler = exit->why == EXIT_NO_DONE;
	probe->has_crash = exit->arg != 1000 + SIGKILL;
	probe->hang.node = exit->src;
	probe->hang.t_ns = exit->t_ns;
	if (!probe->has_crash)
		probe->hang.limit_ns = (in_handler ? HANDLER_WAIT_MS : START_WAIT_MS) * NS_PER_MS;
}

uint64_t stack_rerun(const struct run_spec *spec, const struct trace *recorded, uint64_t last,
	const struct event *exit, struct raw_stacks *out)
{
	while (last > 0 && !is_compared(trace_at(recorded, last)))
		last--;
	if (last == 0)
		return 0;
	struct collector c = { .spec = *spec, .recorded = recorded, .last = last, .exit = exit, .out = out,
		.index_of = json_object() };
	c.spec.probe = &c.probe;
	c.spec.watch = catch_up;
	c.spec.watch_ctx = &c;
	if (exit)
		expect_exit(&c.probe, exit);
	jobs_run(&(struct job_list){ .n = 1, .ctx = &c, .make = make_job, .ended = job_ended }, 1, &(struct err){ "" });
	if (c.has_diverged || c.matched != last) {
		json_array_clear(out->events);
		json_array_clear(out->handlers);
		json_array_clear(out->writes);
	}
	json_decref(c.index_of);
	/* Collecting stacks can itself change a node that runs in virtual time, and a rough clock starts at the real
	 * time. */
	return c.output_differs && !spec->test->rough_clock && steps_are_lockstep(recorded) ? c.matched : 0;
}
