#include "step_list.h"

#include <limits.h>
#include <stdlib.h>

#include "body_text.h"
#include "call_stacks.h"
#include "cited_steps.h"
#include "debug_replay.h"
#include "node_steps.h"
#include "rows.h"
#include "verdict_text.h"

enum {
	BRIEF_OUTPUTS = 4, BRIEF_COLUMNS = 110, WHOLE_COLUMNS = 2000, ENTRY_ROWS = 3,
	USUAL_COLUMNS = 80, USUAL_INDENT = 4, HEADING_AND_COMMAND_ROWS = 5, /* of a verdict */
	SAME_KIND_MAX = 2, LATER_STEPS_MAX = 2, CANDIDATES_MAX = 500, CHOSEN_MAX = 256,
	MAIN_PRIORITY = PRIORITY_WARNING - PRIORITY_STEP /* of the evidence, also of another node than the accused */
};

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
		if (!lane_is_node(l->lanes, e->src) || !last[e->src] || !is_listed_output(e, state[e->src]))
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

/* The story has more lines than a verdict of the usual size has room for. */
static void mark_left_out(json_t *story, struct store_run *run, const struct style *style)
{
	struct verdict_layout layout = { .style = style, .columns = USUAL_COLUMNS, .indent = USUAL_INDENT };
	json_t *verdict = verdict_of_run_file(run);
	json_t *blocks = verdict_short_blocks(&layout, verdict, VERDICT_ROWS - HEADING_AND_COMMAND_ROWS);
	for (size_t i = 0; i < json_array_size(story); i++) {
		json_t *line = json_array_get(story, i);
		json_object_set_new(line, "is_left_out", json_true());
		for (size_t k = 0; k < json_array_size(blocks); k++)
			if (json_equal(json_get(json_array_get(blocks, k), "seq"), json_get(line, "seq")))
				json_object_del(line, "is_left_out");
	}
	json_decref(blocks);
	json_decref(verdict);
}

struct step_list *step_list_new(struct store_run *run, const struct trace *t, struct verdict_layout layout)
{
	struct step_list *l = xmalloc(sizeof *l);
	*l = (struct step_list){ .trace = t, .lanes = trace_lanes(t), .layout = layout,
		.explanation = stored_json(run, STORE_EXPLANATION), .stacks = stored_json(run, STORE_CALL_STACKS),
		.link = xcalloc(trace_count(t) + 1, sizeof *l->link), .is_lockstep = steps_are_lockstep(t) };
	mark_left_out(json_get(l->explanation, "story"), run, layout.style);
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
	for (size_t i = 0; node == LANE_NONE && i < l->cited.n; i++)
		if (debug_replay_check(l->trace, l->cited.at[i].step, &(struct err){ "" }) == 0)
			return l->cited.at[i].step;
	const struct cited_step *first = NULL;
	for (const struct cited_step *s = l->cited.at; s < l->cited.at + l->cited.n; s++) {
		if (s == l->cited.at && (node == LANE_NONE || node == s->node))
			return s->step;
		first = s->node == node && (!first || s->event < first->event) ? s : first;
	}
	return first ? first->step : 0;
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

/* The verdict's line about an event; or NULL. */
static const json_t *verdict_line(const struct step_list *l, uint64_t seq)
{
	const json_t *story = json_get(l->explanation, "story");
	for (size_t i = 0; seq && i < json_array_size(story) && i < STORY_LINES; i++)
		if (json_get_int(json_array_get(story, i), "seq", 0) == (int64_t)seq)
			return json_array_get(story, i);
	return NULL;
}

static bool is_evidence_line(const json_t *line)
{
	return json_is_true(json_get(line, "evidence"));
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
	if (e->kind == EVENT_RECV && e->why)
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
			*json_text(verdict_line(l, seq), "claim"))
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
		if (is_brief && outputs++ >= BRIEF_OUTPUTS && !is_evidence_line(verdict_line(l, seq))) {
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

struct step_choice {
	const struct step_list *list;
	struct { uint64_t seq, kind; } chosen[CHOSEN_MAX];
	size_t n;
	int rows_left;
};

/* Steps are of one kind if they have the same handler and types of input and outputs. A timer's number is ignored. */
static uint64_t kind_of_step(const struct step_list *l, uint64_t step)
{
	const struct event *input = trace_at(l->trace, step);
	uint64_t outputs = 0, name = input->type;
	for (size_t i = 0; !input->msg && i < input->text.n; i++)
		name = input->text.s[i] >= 'A' ? hash_bytes(name, &input->text.s[i], 1) : name;
	for (uint64_t seq = l->link[step].next; seq; seq = l->link[seq].next)
		outputs |= (uint64_t)1 << (trace_at(l->trace, seq)->type * 7U + trace_at(l->trace, seq)->kind) % 64;
	outputs += (uint64_t)call_stack_of_handler(l->stacks, step).frame[0].line;
	return hash_bytes(name, &outputs, sizeof outputs);
}

static bool mentions_subject(const struct step_list *l, uint64_t step)
{
	for (uint64_t seq = step; seq && l->subject.n; seq = l->link[seq].next)
		if (body_has(trace_body(l->trace, trace_at(l->trace, seq)), l->subject))
			return true;
	return false;
}

/* Unless it does not fit, or `most` of its kind have been chosen. */
static void choose_entry(struct step_choice *c, uint64_t seq, int most)
{
	uint64_t kind = kind_of_step(c->list, seq);
	for (size_t i = 0; i < c->n; i++)
		if (c->chosen[i].seq == seq || (c->chosen[i].kind == kind && --most == 0))
			return;
	int rows = step_list_print(NULL, c->list, seq, true);
	if (rows > c->rows_left || c->n == CHOSEN_MAX)
		return;
	c->rows_left -= rows;
	c->chosen[c->n].seq = seq;
	c->chosen[c->n++].kind = kind;
}

static void choose_cited(struct step_choice *c, int lowest)
{
	const struct step_list *l = c->list;
	const json_t *story = json_get(l->explanation, "story");
	for (const struct cited_step *s = l->cited.at; s < l->cited.at + l->cited.n && s->priority >= lowest; s++)
		choose_entry(c, s->step, INT_MAX);
	for (size_t i = 0; i < json_array_size(story) && i < STORY_LINES; i++) {
		uint64_t seq = (uint64_t)json_get_int(json_array_get(story, i), "seq", 0);
		const struct event *e = seq - 1 < trace_count(l->trace) ? trace_at(l->trace, seq) : NULL;
		bool is_of_lab = e && (e->kind == EVENT_KILL || step_list_has(l, seq)) && !is_step(l, seq);
		if (is_of_lab && json_get_int(json_array_get(story, i), "priority", 0) >= lowest - PRIORITY_STEP)
			choose_entry(c, seq, INT_MAX);
	}
}

/* A node's start and the timer for RPCs matter only if they ran some of the learner's code. */
static bool is_candidate(const struct step_list *l, uint64_t seq, int node)
{
	const struct event *e = trace_at(l->trace, seq);
	if (!is_step(l, seq) || (node != LANE_NONE && e->dst != node))
		return false;
	uint32_t output = l->link[seq].next;
	if (e->msg)
		return !slice_is(trace_type_name(l->trace, e->type), "init") || l->link[output].next;
	return !slice_is(e->text, SDK_RPC_TIMER) || output || call_stack_of_handler(l->stacks, seq).n;
}

/* `node` may be LANE_NONE. */
static void choose_earlier(struct step_choice *c, uint64_t from, int node, bool needs_subject, int most)
{
	for (uint64_t seq = from, left = CANDIDATES_MAX; seq && left && c->rows_left > 0; seq--)
		if (is_candidate(c->list, seq, node) && (!needs_subject || mentions_subject(c->list, seq))) {
			choose_entry(c, seq, most);
			left--;
		}
}

/* What the node did next, as long as it is of a new kind. */
static void choose_later(struct step_choice *c, const struct cited_step *from, uint64_t until)
{
	size_t most = c->n + LATER_STEPS_MAX;
	for (uint64_t seq = from->step, left = CANDIDATES_MAX; seq <= until && left && c->n < most; seq++)
		if (is_candidate(c->list, seq, from->node) && trace_at(c->list->trace, seq)->kind != EVENT_CALL) {
			choose_entry(c, seq, 1);
			left--;
		}
}

static int by_chosen_seq(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
	return (x > y) - (x < y);
}

void step_list_print_summary(struct buf *b, const struct step_list *l, int rows)
{
	struct step_choice c = { .list = l, .rows_left = rows };
	int accused = l->cited.n ? l->cited.at[0].node : LANE_NONE;
	uint64_t last = l->cited.n ? 0 : trace_count(l->trace);
	const struct cited_step *end = l->cited.at;
	for (; end < l->cited.at + l->cited.n && end->priority >= MAIN_PRIORITY; end++)
		last = end->node == accused && end->step > last ? end->step : last;
	bool is_unanswered = last && trace_at(l->trace, l->cited.at[0].event)->kind == EVENT_CALL;
	choose_cited(&c, MAIN_PRIORITY);
	choose_earlier(&c, last, accused, true, SAME_KIND_MAX);
	for (const struct cited_step *s = l->cited.at; s < end; s++)
		choose_later(&c, s, is_unanswered ? trace_count(l->trace) : last);
	choose_earlier(&c, last, accused, false, 1);
	choose_cited(&c, PRIORITY_CONTEXT);
	choose_earlier(&c, is_unanswered ? trace_count(l->trace) : last, LANE_NONE, false, 1);
	choose_earlier(&c, last, accused, false, SAME_KIND_MAX);
	qsort(c.chosen, c.n, sizeof *c.chosen, by_chosen_seq);
	for (size_t i = 0; i < c.n; i++)
		step_list_print(b, l, c.chosen[i].seq, true);
}
