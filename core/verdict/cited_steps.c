#include "cited_steps.h"

#include <stdlib.h>

#include "call_stacks.h"
#include "node_steps.h"
#include "text.h"

enum {
	OTHER_NODE_PENALTY = 15, /* of a step's priority, if its node is not the accused */
	CALLERS_MAX = 5, INLINE_HANDLER_LINES = 12, OTHER_STEPS_MAX = 200, FUNCTION_COLUMNS = 40,
	CODE_ROW_COLUMNS = 62 /* of a field, less what wrapping wastes */
};

/* --- the steps --- */

static const struct event *event_of_line(const json_t *line, const struct trace *t)
{
	uint64_t seq = (uint64_t)json_get_int(line, "seq", 0);
	return seq - 1 < trace_count(t) ? trace_at(t, seq) : NULL;
}

static int priority_of_line(const json_t *line)
{
	int64_t priority = json_get_int(line, "priority", json_is_true(json_get(line, "evidence")) ? PRIORITY_EVIDENCE : 0);
	return priority < 0 ? 0 : priority < PRIORITY_SYMPTOM ? (int)priority : PRIORITY_SYMPTOM;
}

static int accused_node(const json_t *explanation, const struct trace *t)
{
	struct finding_data finding = finding_data_of(explanation, t);
	for (size_t i = 0; i < finding_claim_count(&finding); i++)
		if (finding.claims[i].is_wrong && lane_is_node(trace_lanes(t), finding.claims[i].node))
			return finding.claims[i].node;
	const json_t *story = json_get(explanation, "story"), *symptom = NULL;
	for (size_t i = 0; i < json_array_size(story); i++)
		if (priority_of_line(json_array_get(story, i)) >= priority_of_line(symptom))
			symptom = json_array_get(story, i);
	return event_of_line(symptom, t) ? event_lane(event_of_line(symptom, t)) : LANE_NONE;
}

static void add_cited_step(struct cited_steps *c, struct cited_step added)
{
	for (struct cited_step *s = c->at; s < c->at + c->n; s++)
		if (s->step == added.step) {
			*s = s->priority < added.priority ? added : *s;
			return;
		}
	if (added.step)
		c->at[c->n++] = added;
}

static int by_step_priority(const void *a, const void *b)
{
	const struct cited_step *x = a, *y = b;
	return x->priority != y->priority ? y->priority - x->priority : (x->step < y->step) - (x->step > y->step);
}

struct cited_steps cited_steps_of(const json_t *explanation, const struct trace *t)
{
	struct cited_steps c = { .n = 0 };
	const json_t *story = json_get(explanation, "story");
	int accused = accused_node(explanation, t);
	bool has_first = false;
	for (size_t i = 0; i < json_array_size(story) && i < STORY_LINES; i++) {
		const struct event *e = event_of_line(json_array_get(story, i), t);
		int priority = priority_of_line(json_array_get(story, i));
		bool is_shown = priority > PRIORITY_STATE && !json_get(json_array_get(story, i), "is_left_out");
		for (int side = 0; e && priority >= PRIORITY_CONTEXT && side < 2; side++) {
			int node = side ? e->dst : e->src;
			struct cited_step s = { step_behind(t, e->seq, node), e->seq, node, priority - side };
			if (node != accused) {
				s.priority -= OTHER_NODE_PENALTY;
			} else if (s.step && is_shown && (!has_first || (e->kind == EVENT_EXIT && priority == PRIORITY_SYMPTOM))) {
				s.priority = PRIORITY_ALWAYS + has_first;
				has_first = true;
			}
			add_cited_step(&c, s);
		}
	}
	qsort(c.at, c.n, sizeof *c.at, by_step_priority);
	return c;
}

/* --- their functions --- */

struct function_list {
	const struct trace *trace;
	const json_t *table;
	json_t *known;    /* owned; its keys are the names so far */
	const char *file; /* of the last function in the text */
	struct buf text;
	size_t columns;   /* that the text may take */
	bool is_muted;    /* a function becomes known, but is not listed */
};

/* The list reads "raft.py: on_vote:238, tick timer:45". An anonymous function is named after its input. */
static void list_function(struct function_list *l, uint64_t step, const struct stack_frame *frame, bool is_anonymous)
{
	const struct event *input = trace_at(l->trace, step);
	struct buf entry = BUF_EMPTY;
	struct slice input_name = input->msg ? trace_type_name(l->trace, input->type) : input->text;
	text_add(&entry, is_anonymous ? input_name : stack_frame_name(frame), FUNCTION_COLUMNS, false);
	buf_str(&entry, !is_anonymous ? "" : input->msg ? " handler" : " timer");
	bool is_new = !json_object_get(l->known, buf_cstr(&entry));
	json_object_set_new(l->known, buf_cstr(&entry), json_true());
	size_t before = l->text.n;
	if (strcmp(l->file, frame->file) == 0)
		buf_str(&l->text, ", ");
	else
		buf_printf(&l->text, "%s%s: ", before ? "; " : "", stack_frame_file(frame));
	buf_printf(&l->text, "%s:%d", buf_cstr(&entry), frame->line);
	if (is_new && !l->is_muted && l->text.n <= l->columns)
		l->file = frame->file;
	else
		l->text.n = before;
	buf_done(&entry);
}

static void list_handler(struct function_list *l, uint64_t step)
{
	struct call_stack handler = call_stack_of_handler(l->table, step);
	if (handler.n)
		list_function(l, step, &handler.frame[0], !stack_frame_name(&handler.frame[0]).n);
}

/* Empty if the step received the event. */
static struct call_stack stack_of_output(const struct function_list *l, const struct cited_step *s)
{
	const struct event *e = trace_at(l->trace, s->event), *sent = trace_message(l->trace, e->msg);
	return call_stack_at(l->table, e->seq != s->step && e->src == s->node ? (sent ? sent : e)->seq : 0);
}

/* From the line that sent the event up to the handler. A dispatcher above that tells nothing. */
static void list_step(struct function_list *l, const struct cited_step *s, int callers)
{
	struct call_stack stack = stack_of_output(l, s), handler = call_stack_of_handler(l->table, s->step);
	const struct stack_frame *start = &handler.frame[0];
	struct slice handler_name = handler.n ? stack_frame_name(start) : SLICE("");
	for (int i = stack.site; i < stack.n && i <= stack.site + callers; i++) {
		const struct stack_frame *frame = &stack.frame[i];
		struct slice name = stack_frame_name(frame);
		bool is_inline = handler.n && !handler_name.n && strcmp(frame->file, start->file) == 0 &&
			frame->line >= start->line && frame->line < start->line + INLINE_HANDLER_LINES;
		bool is_handler = is_inline || (name.n ? slice_eq(name, handler_name) : !handler.n && i == stack.n - 1);
		if (is_handler || name.n)
			list_function(l, s->step, frame, is_inline || !name.n);
		if (is_handler)
			return;
	}
	if (callers || !stack.n)
		list_handler(l, s->step);
}

static void list_calls(struct function_list *l, const struct cited_step *s)
{
	struct call_stack stack = stack_of_output(l, s);
	stack = stack.n ? stack : call_stack_of_handler(l->table, s->step);
	for (int i = stack.site; i < stack.n && i <= stack.site + 1; i++)
		for (size_t k = 0; k < json_array_size(stack.frame[i].calls); k++) {
			const json_t *called = json_array_get(stack.frame[i].calls, k);
			struct stack_frame frame = { .file = json_text(called, "file"), .function = json_text(called, "function"),
				.line = (int)json_get_int(called, "line", 0) };
			list_function(l, s->step, &frame, false);
		}
}

/* The short verdict always has room for the claims, and shows their lines. */
static void skip_shown_lines(struct function_list *l, const json_t *story, const struct cited_steps *c)
{
	l->is_muted = true;
	for (const struct cited_step *s = c->at; s < c->at + c->n; s++)
		for (size_t i = 0; i < json_array_size(story); i++) {
			const json_t *line = json_array_get(story, i);
			bool is_claim = json_get_int(line, "seq", 0) == (int64_t)s->event && json_get(line, "claim");
			if (is_claim && event_lane(trace_at(l->trace, s->event)) == s->node)
				list_step(l, s, 0);
		}
	l->is_muted = false;
}

/* The latest first, without those of the run's setup. A handler that sends nothing appears in no other way. */
static void list_other_handlers(struct function_list *l, int node)
{
	const json_t *rows = json_get(l->table, "handlers");
	for (size_t i = json_array_size(rows), left = OTHER_STEPS_MAX; i-- > 0 && left;) {
		const json_t *step = json_array_get(json_array_get(rows, i), 0);
		const struct event *input = trace_at(l->trace, (uint64_t)json_integer_value(step));
		if (input->dst == node && input->t_ns > 0) {
			list_handler(l, input->seq);
			left--;
		}
	}
}

void cited_steps_add_code(json_t *explanation, const json_t *call_stacks, const struct trace *t)
{
	struct cited_steps c = cited_steps_of(explanation, t);
	struct function_list l = { .trace = t, .table = call_stacks, .known = json_object(), .file = "",
		.columns = 2 * (size_t)CODE_ROW_COLUMNS };
	skip_shown_lines(&l, json_get(explanation, "story"), &c);
	size_t main_steps = 0;
	for (; main_steps < c.n && c.at[main_steps].priority >= PRIORITY_DIAGNOSED - 1; main_steps++)
		list_step(&l, &c.at[main_steps], CALLERS_MAX);
	for (size_t i = main_steps; i-- > 0;)
		list_calls(&l, &c.at[i]);
	for (size_t i = main_steps; i < c.n; i++)
		list_step(&l, &c.at[i], CALLERS_MAX);
	if (l.text.n <= CODE_ROW_COLUMNS) /* the rest is not worth a row of its own */
		l.columns = CODE_ROW_COLUMNS;
	if (l.text.n)
		list_other_handlers(&l, c.at[0].node);
	if (l.text.n) {
		json_t *fact = json_pack("{s:s, s:s}", "about", "code", "text", buf_cstr(&l.text));
		json_array_append_new(json_get(explanation, "facts"), json_deep_copy(fact));
		json_object_set_new(fact, "priority", json_integer(PRIORITY_CLAIM - 1));
		json_array_append_new(json_get(explanation, "conclusions"), fact);
	}
	buf_done(&l.text);
	json_decref(l.known);
}
