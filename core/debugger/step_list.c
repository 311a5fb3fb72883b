#include "step_list.h"

#include <limits.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/text.h"
#include "trace/call_stacks.h"
#include "trace/node_steps.h"
#include "trace/rows.h"
#include "verdict/body_text.h"
#include "verdict/cited_steps.h"

enum { BRIEF_OUTPUTS = 4, BRIEF_COLUMNS = 110, WHOLE_COLUMNS = 2000, ENTRY_ROWS = 3 };

struct step_link {
	uint32_t next;  /* of a step or an output: the step's next output; or 0 */
	uint32_t fate;  /* of a SEND: its first arrival, or else its loss; or 0 */
	bool is_output;
};

struct step_list {
	const struct trace *trace;
	const struct lanes *lanes;
	struct verdict_layout layout;
	json_t *explanation, *stacks; /* owned; or NULL */
	struct step_link *link;       /* owned; by seq */
	struct cited_steps cited;
	struct slice subject;
	bool is_lockstep;
};

/* The verdict's line about an event; or NULL. */
static const json_t *verdict_line(const struct step_list *l, uint64_t seq)
{
	const json_t *story = json_get(l->explanation, "story");
	for (size_t i = 0; seq && i < json_array_size(story) && i < STORY_LINES; i++)
		if (json_get_int(json_array_get(story, i), "seq", 0) == (int64_t)seq)
			return json_array_get(story, i);
	return NULL;
}

/* --- the steps' outputs --- */

static bool is_step(const struct step_list *l, uint64_t seq)
{
	return seq && step_receiver(l->lanes, trace_at(l->trace, seq)) != LANE_NONE;
}

static bool is_listed_output(const struct event *e, struct slice last_state)
{
	switch (e->kind) {
	case EVENT_STATE: return !slice_eq(e->text, last_state);
	case EVENT_ARM: return !slice_is(e->text, SDK_RPC_TIMER);
	default: return e->kind == EVENT_SEND || e->kind == EVENT_REPLY || e->kind == EVENT_APPLY ||
		e->kind == EVENT_LOG || e->kind == EVENT_BAD;
	}
}

static void link_outputs(struct step_list *l)
{
	uint64_t last[NODES_MAX] = { 0 };
	struct slice state[NODES_MAX] = { { 0 } };
	for (uint64_t seq = 1; seq <= trace_count(l->trace); seq++) {
		const struct event *e = trace_at(l->trace, seq), *sent = trace_message(l->trace, e->msg);
		struct step_link *of_send = &l->link[sent ? sent->seq : 0];
		bool is_end = e->kind == EVENT_RECV || (e->kind == EVENT_DROP && e->why != DROP_END);
		if (sent && is_end && (!of_send->fate || trace_at(l->trace, of_send->fate)->kind == EVENT_DROP))
			of_send->fate = (uint32_t)seq;
		if (is_step(l, seq))
			last[e->dst] = seq;
		if (!lane_is_node(l->lanes, e->src) || !last[e->src] || message_is_forged(l->trace, e) ||
			!is_listed_output(e, e->kind == EVENT_STATE && verdict_line(l, seq) ? SLICE("") : state[e->src]))
			continue;
		l->link[last[e->src]].next = (uint32_t)seq;
		l->link[seq].is_output = true;
		last[e->src] = seq;
		state[e->src] = e->kind == EVENT_STATE ? e->text : state[e->src];
	}
}

static json_t *stored_json(struct store_run *run, const char *key)
{
	struct slice text = store_meta_get(run, key);
	return text.n ? json_loadb(text.s, text.n, 0, NULL) : NULL;
}

struct step_list *step_list_new(struct store_run *run, const struct trace *t, struct verdict_layout layout)
{
	struct step_list *l = xmalloc(sizeof *l);
	*l = (struct step_list){ .trace = t, .lanes = trace_lanes(t), .layout = layout,
		.explanation = stored_json(run, STORE_EXPLANATION), .stacks = stored_json(run, STORE_CALL_STACKS),
		.link = xcalloc(trace_count(t) + 1, sizeof *l->link), .is_lockstep = steps_are_lockstep(t) };
	l->cited = cited_steps_of(l->explanation, t);
	l->subject = slice_of(finding_data_of(l->explanation, t).subject.name);
	link_outputs(l);
	return l;
}

void step_list_free(struct step_list *l)
{
	json_decref(l->explanation);
	json_decref(l->stacks);
	free(l->link);
	free(l);
}

uint64_t step_list_first_cited(const struct step_list *l, int node)
{
	for (const struct cited_step *s = l->cited.at; s < l->cited.at + l->cited.n; s++)
		if (s->node != LANE_NONE && (node == LANE_NONE || s->node == node))
			return s->step;
	return 0;
}

uint64_t step_list_cited_event(const struct step_list *l, uint64_t step)
{
	for (const struct cited_step *s = l->cited.at; s < l->cited.at + l->cited.n; s++)
		if (s->step == step)
			return s->event;
	return step;
}

uint64_t step_list_failing(const struct step_list *l)
{
	for (const struct cited_step *s = l->cited.at; s < l->cited.at + l->cited.n; s++)
		if (s->priority == PRIORITY_SYMPTOM)
			return s->step;
	return 0;
}

bool step_list_has(const struct step_list *l, uint64_t seq)
{
	const struct event *e = trace_at(l->trace, seq);
	return is_step(l, seq) || e->kind == EVENT_EXIT || e->kind == EVENT_FAULT || e->kind == EVENT_PAUSE ||
		e->kind == EVENT_RESUME || e->kind == EVENT_NOTE || (e->kind == EVENT_START && e->arg != 1);
}

/* --- one entry --- */

static bool is_in_verdict(const struct step_list *l, uint64_t seq)
{
	const json_t *line = verdict_line(l, seq);
	return line && json_get_int(line, "priority", PRIORITY_CONTEXT) >= PRIORITY_CONTEXT;
}

/* Frees the text and the place. */
static int print_step_row(struct buf *b, const struct step_list *l, const struct event *e, struct buf *text,
	struct buf *place, bool is_brief)
{
	const struct event *last = trace_at(l->trace, trace_count(l->trace));
	const json_t *line = verdict_line(l, e->seq);
	char time[32], head[96];
	int time_columns = snprintf(time, sizeof time, "%.3f s", event_seconds(last));
	snprintf(time, sizeof time, "%.3f s", event_seconds(e));
	bool is_output = l->link[e->seq].is_output;
	snprintf(head, sizeof head, "%c %*llu  %*s  %s", explanation_marks(l->explanation, line) ? '>' : ' ',
		snprintf(NULL, 0, "%llu", (unsigned long long)last->seq), (unsigned long long)e->seq, time_columns,
		is_output && l->is_lockstep ? "" : time, is_output ? "   " : "");
	struct verdict_event row = { .head = head, .text = buf_cstr(text), .place = place->n ? buf_cstr(place) : NULL,
		.claim = json_text(line, "claim") };
	int rows = verdict_add_event(b, &l->layout, row, is_brief ? ENTRY_ROWS : INT_MAX);
	buf_done(text);
	buf_done(place);
	return rows;
}

static void add_step_body(struct buf *b, const struct step_list *l, const struct event *e, bool is_brief)
{
	body_abridge(b, trace_body(l->trace, e), l->subject, is_brief ? BRIEF_COLUMNS : WHOLE_COLUMNS);
}

/* The function's name is left out if the row above has it. */
static void add_function_place(struct buf *b, const struct stack_frame *frame, struct slice above)
{
	struct stack_frame shown = *frame;
	shown.function = slice_eq(stack_frame_name(frame), above) ? "" : frame->function;
	stack_frame_print(b, &shown);
}

/* As the log of `dlab replay` words it. */
static void add_log_words(struct buf *b, const struct step_list *l, const struct event *e)
{
	struct rows rows;
	rows_init(&rows, l->trace, l->layout.style, &(struct rows_plan){ .width = l->layout.columns });
	rows.columns = l->link[e->seq].is_output; /* then it leaves out the node */
	rows_print_text(b, &rows, e);
}

/* The copy that the network adds can arrive before the original. */
static bool is_duplicate(const struct trace *t, const struct event *e)
{
	const struct event *sent = e->kind == EVENT_RECV ? trace_message(t, e->msg) : NULL;
	for (uint64_t seq = sent ? sent->seq : e->seq; seq < e->seq; seq++)
		if (trace_at(t, seq)->kind == EVENT_RECV && trace_at(t, seq)->msg == e->msg)
			return true;
	return false;
}

static int print_input(struct buf *b, const struct step_list *l, const struct event *e, bool is_brief)
{
	struct buf text = BUF_EMPTY, place = BUF_EMPTY;
	const struct event *request = e->msg ? trace_request(l->trace, e) : NULL;
	if (e->kind == EVENT_TIMER) {
		buf_printf(&text, "%s timer %.*s", lane_name(l->lanes, e->dst), SLICE_ARG(e->text));
	} else {
		buf_printf(&text, "%s <- %s  ", lane_name(l->lanes, e->dst), lane_name(l->lanes, e->src));
		add_step_body(&text, l, e, is_brief);
	}
	if (request)
		buf_printf(&text, "  (re: %llu)", (unsigned long long)request->seq);
	if (is_duplicate(l->trace, e))
		buf_str(&text, "  (a duplicate)");
	if (l->is_lockstep && !l->link[e->seq].next)
		buf_str(&text, "  (no output)");
	struct call_stack handler = call_stack_of_handler(l->stacks, e->seq);
	if (handler.n)
		add_function_place(&place, &handler.frame[0], SLICE(""));
	return print_step_row(b, l, e, &text, &place, is_brief);
}

static void add_receiver(struct buf *b, const struct step_list *l, const struct event *sent)
{
	uint32_t fate = l->link[sent->seq].fate;
	bool is_lost = fate && trace_at(l->trace, fate)->kind == EVENT_DROP;
	buf_printf(b, "%s%s", lane_name(l->lanes, sent->dst), is_lost ? " (LOST)" : "");
}

/* The same message to several nodes takes one row. Returns the last of those sends. */
static const struct event *add_sends(struct buf *b, const struct step_list *l, const struct event *e, bool is_brief)
{
	const struct event *last = e;
	buf_str(b, "-> ");
	add_receiver(b, l, e);
	for (uint64_t seq = l->link[e->seq].next; seq && e->kind == EVENT_SEND; seq = l->link[seq].next) {
		const struct event *next = trace_at(l->trace, seq);
		if (next->kind != EVENT_SEND || next->t_ns != e->t_ns || body_hash(next->text) != body_hash(e->text) ||
			is_in_verdict(l, seq))
			break;
		buf_str(b, ", ");
		add_receiver(b, l, last = next);
	}
	buf_str(b, "  ");
	add_step_body(b, l, e, is_brief);
	return last;
}

static int print_outputs(struct buf *b, const struct step_list *l, uint64_t step, bool is_brief)
{
	int rows = 0, outputs = 0, hidden = 0;
	struct call_stack handler = call_stack_of_handler(l->stacks, step);
	struct slice handler_name = handler.n ? stack_frame_name(&handler.frame[0]) : SLICE("");
	for (uint64_t seq = l->link[step].next; seq; seq = l->link[seq].next) {
		const struct event *e = trace_at(l->trace, seq);
		if (is_brief && outputs++ >= BRIEF_OUTPUTS && !is_in_verdict(l, seq)) {
			hidden++;
			continue;
		}
		struct buf text = BUF_EMPTY, place = BUF_EMPTY;
		struct call_stack stack = call_stack_at(l->stacks, seq);
		if (e->msg)
			seq = add_sends(&text, l, e, is_brief)->seq;
		else
			add_log_words(&text, l, e);
		if (stack.n)
			add_function_place(&place, &stack.frame[stack.site], handler_name);
		rows += print_step_row(b, l, e, &text, &place, is_brief);
	}
	if (hidden && b)
		buf_printf(b, "%*s(%d more)\n", l->layout.columns / 4, "", hidden);
	return rows + (hidden > 0);
}

int step_list_print(struct buf *b, const struct step_list *l, uint64_t seq, bool is_brief)
{
	const struct event *e = trace_at(l->trace, seq);
	if (is_step(l, seq)) {
		int rows = print_input(b, l, e, is_brief);
		return rows + print_outputs(b, l, seq, is_brief);
	}
	struct buf text = BUF_EMPTY, place = BUF_EMPTY;
	const json_t *line = verdict_line(l, seq);
	if (is_brief && line)
		buf_str(&text, json_get_string(line, "short", json_text(line, "text")));
	else
		add_log_words(&text, l, e);
	return print_step_row(b, l, e, &text, &place, is_brief);
}

/* --- one screen --- */

/* `shown` is sorted. */
static void print_arrivals(struct buf *b, const struct step_list *l, const uint64_t *shown, size_t shown_n)
{
	const json_t *arrivals = json_get(l->explanation, "arrivals"), *events = json_get(arrivals, "events");
	uint64_t chosen[SUBJECT_ARRIVALS_MAX];
	size_t n = 0;
	for (size_t i = 0; i < json_array_size(events) && i < SUBJECT_ARRIVALS_MAX; i++) {
		uint64_t seq = (uint64_t)json_integer_value(json_array_get(events, i));
		if (seq <= trace_count(l->trace) && is_step(l, seq) &&
			!bsearch(&seq, shown, shown_n, sizeof seq, compare_uint64))
			chosen[n++] = seq;
	}
	struct finding_subject subject = finding_data_of(l->explanation, l->trace).subject;
	if (n && subject.kind && json_is_true(json_get(arrivals, "carry_subject"))) {
		buf_str(b, "Other messages about the ");
		text_add(b, slice_of(subject.kind), BRIEF_COLUMNS, false);
		buf_char(b, ' ');
		text_add(b, l->subject, BRIEF_COLUMNS, false);
		buf_str(b, " include:\n");
	} else if (n) {
		buf_str(b, "Late and duplicate messages, which may be harmless, include:\n");
	}
	qsort(chosen, n, sizeof *chosen, compare_uint64);
	for (size_t i = 0; i < n; i++)
		step_list_print(b, l, chosen[i], true);
}

/* The verdict of an early release may cite no step. The run's last steps then take their place. */
void step_list_print_summary(struct buf *b, struct buf *arrivals, const struct step_list *l, int rows)
{
	uint64_t chosen[CITED_STEPS_MAX], seq = trace_count(l->trace) + 1;
	size_t n = 0;
	for (size_t i = 0; seq && i < (l->cited.n ? l->cited.n : CITED_STEPS_MAX); i++) {
		seq = l->cited.n ? l->cited.at[i].step : step_before(l->trace, seq - 1, LANE_NONE);
		int needed = seq ? step_list_print(NULL, l, seq, true) : INT_MAX;
		if (needed <= rows) {
			rows -= needed;
			chosen[n++] = seq;
		}
	}
	qsort(chosen, n, sizeof *chosen, compare_uint64);
	for (size_t i = 0; i < n; i++)
		step_list_print(b, l, chosen[i], true);
	print_arrivals(arrivals, l, chosen, n);
}
