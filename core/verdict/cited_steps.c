#include "cited_steps.h"

#include <stdlib.h>

#include "advice.h"
#include "call_stacks.h"
#include "node_steps.h"
#include "text.h"

enum {
	OTHER_NODE_PENALTY = 15, /* of a step's priority, if its node is not the accused */
	DISTANCE_PENALTY = 8,    /* of a function's priority, for each unit of its distance from a stack */
	HELPER_DISTANCE = 6,     /* of a function that many kinds of output pass through */
	OTHER_STEPS_MAX = 200, STEP_EVENTS_MAX = 64, FUNCTIONS_MAX = 128, FUNCTION_COLUMNS = 40,
	CODE_ROW_COLUMNS = 66, CODE_COLUMNS = 124 /* two rows of a field, less what wrapping wastes */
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

/* The diagnosis may cite an input of the accused node, or a message between two others. If not, the step is 0. */
static struct cited_step diagnosed_step(const json_t *explanation, const struct trace *t, int accused)
{
	const json_t *events = advice_basis_of(explanation) > ADVICE_STALL ? advice_events(explanation) : NULL;
	for (size_t i = 0; i < json_array_size(events); i++) {
		uint64_t seq = (uint64_t)json_integer_value(json_array_get(events, i));
		int node = seq - 1 < trace_count(t) ? step_receiver(trace_lanes(t), trace_at(t, seq)) : LANE_NONE;
		if (node == LANE_NONE)
			continue;
		if (node == accused || (trace_at(t, seq)->kind == EVENT_RECV && trace_at(t, seq)->src != accused))
			return (struct cited_step){ seq, seq, node, PRIORITY_ALWAYS };
	}
	return (struct cited_step){ .step = 0 };
}

struct cited_steps cited_steps_of(const json_t *explanation, const struct trace *t)
{
	struct cited_steps c = { .n = 0 };
	const json_t *story = json_get(explanation, "story");
	int accused = accused_node(explanation, t);
	add_cited_step(&c, diagnosed_step(explanation, t, accused));
	bool has_first = c.n;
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
	struct listed_function {
		const char *name, *file;
		int line, priority, order;
	} at[FUNCTIONS_MAX];
	int n;
};

enum { PRIORITY_ON_SCREEN = 2 * PRIORITY_ALWAYS }; /* an event shows its line, so the list leaves it out */

static void list_function(struct function_list *l, const char *name, const char *file, int line, int priority)
{
	int i = 0;
	while (i < l->n && (strcmp(l->at[i].name, name) != 0 || strcmp(l->at[i].file, file) != 0))
		i++;
	if (!*name || i == FUNCTIONS_MAX || (i < l->n && l->at[i].priority >= priority))
		return;
	l->at[i] = (struct listed_function){ name, file, line, priority, i };
	l->n += i == l->n;
}

static const char *owner_name(const struct stack_frame *frame)
{
	return json_text(frame->owner, "name");
}

/* From the innermost frame up to the handler. A dispatcher above that tells nothing. */
static void list_stack(struct function_list *l, struct call_stack stack, const char *handler, int priority)
{
	for (int i = 0; i < stack.n; i++) {
		const struct stack_frame *frame = &stack.frame[i];
		const json_t *calls = json_get(frame->owner, "calls");
		int own = priority - DISTANCE_PENALTY * (i < stack.site ? HELPER_DISTANCE : i - stack.site);
		list_function(l, owner_name(frame), frame->file, frame->line, own);
		for (size_t k = 0; k < json_array_size(calls); k++) {
			const json_t *called = json_array_get(calls, k);
			int penalty = DISTANCE_PENALTY * ((int)json_get_int(called, "distance", 1) - 1);
			list_function(l, json_text(called, "function"), json_text(called, "file"),
				(int)json_get_int(called, "line", 0), own - penalty);
		}
		if (*handler && strcmp(owner_name(frame), handler) == 0)
			return;
	}
}

/* Empty if the step received the event. */
static struct call_stack stack_of_output(const struct function_list *l, const struct cited_step *s)
{
	const struct event *e = trace_at(l->trace, s->event), *sent = trace_message(l->trace, e->msg);
	return call_stack_at(l->table, e->seq != s->step && e->src == s->node ? (sent ? sent : e)->seq : 0);
}

/* The code behind the cited event comes before that of the step's saves and other outputs. */
static void list_step(struct function_list *l, const struct cited_step *s)
{
	struct call_stack handler = call_stack_of_handler(l->table, s->step), output = stack_of_output(l, s);
	const char *name = handler.n ? owner_name(&handler.frame[0]) : "";
	int lower = s->priority - (output.n ? 2 * DISTANCE_PENALTY : 0);
	list_stack(l, output, name, s->priority);
	list_stack(l, handler, name, lower);
	struct file_write write;
	for (size_t i = 0; i < STEP_EVENTS_MAX && call_stacks_write(l->table, s->step, i, &write); i++)
		list_stack(l, write.stack, name, lower);
	for (uint64_t seq = s->step + 1; handler.n && seq <= s->step + STEP_EVENTS_MAX; seq++)
		if (seq <= trace_count(l->trace) && trace_at(l->trace, seq)->cause == s->step)
			list_stack(l, call_stack_at(l->table, seq), name, lower - DISTANCE_PENALTY);
}

/* The short verdict always has room for the claims and the symptom, and shows their lines. */
static void skip_shown_line(struct function_list *l, const json_t *line, const struct event *e)
{
	const struct event *sent = trace_message(l->trace, e->msg);
	struct call_stack stack = call_stack_of_handler(l->table, json_get(line, "claim") ? e->seq : 0);
	stack = stack.n ? stack : call_stack_at(l->table, (sent ? sent : e)->seq);
	if (stack.n && (json_get(line, "claim") || priority_of_line(line) == PRIORITY_SYMPTOM))
		list_function(l, owner_name(&stack.frame[stack.site]), stack.frame[stack.site].file, 0, PRIORITY_ON_SCREEN);
}

/* A crash stands for the step in which the node recovered. */
static void list_recovery(struct function_list *l, const struct event *crash, int priority)
{
	for (uint64_t seq = crash->seq; seq <= trace_count(l->trace); seq++)
		if (step_receiver(trace_lanes(l->trace), trace_at(l->trace, seq)) == event_lane(crash)) {
			list_step(l, &(struct cited_step){ seq, seq, event_lane(crash), priority });
			return;
		}
}

/* The latest first, without those of the run's setup. A handler that sends nothing appears in no other way. */
static void list_other_handlers(struct function_list *l, int node)
{
	const json_t *rows = json_get(l->table, "handlers");
	for (size_t i = json_array_size(rows), left = OTHER_STEPS_MAX; i-- > 0 && left;) {
		const json_t *step = json_array_get(json_array_get(rows, i), 0);
		const struct event *input = trace_at(l->trace, (uint64_t)json_integer_value(step));
		if (input->dst == node && input->t_ns > 0) {
			list_stack(l, call_stack_of_handler(l->table, input->seq), "", PRIORITY_STATE);
			left--;
		}
	}
}

static int by_function_priority(const void *a, const void *b)
{
	const struct listed_function *x = a, *y = b;
	return x->priority != y->priority ? y->priority - x->priority : x->order - y->order;
}

/* The list reads "raft.py: on_vote:238, tick timer:45". Only a function close to the evidence is worth a second row. */
static void print_functions(struct buf *b, const struct function_list *l)
{
	const char *file = "";
	for (const struct listed_function *f = l->at; f < l->at + l->n; f++) {
		size_t before = b->n;
		if (strcmp(file, f->file) == 0)
			buf_str(b, ", ");
		else
			buf_printf(b, "%s%s: ", before ? "; " : "", stack_frame_file(&(struct stack_frame){ .file = f->file }));
		text_add(b, slice_of(f->name), FUNCTION_COLUMNS, false);
		buf_printf(b, ":%d", f->line);
		bool has_second_row = before > CODE_ROW_COLUMNS || f->priority >= PRIORITY_EVIDENCE;
		if (f->priority != PRIORITY_ON_SCREEN && b->n <= (has_second_row ? CODE_COLUMNS : CODE_ROW_COLUMNS))
			file = f->file;
		else
			b->n = before;
	}
}

void cited_steps_add_code(json_t *explanation, const json_t *call_stacks, const struct trace *t)
{
	struct cited_steps c = cited_steps_of(explanation, t);
	struct function_list l = { .trace = t, .table = call_stacks };
	const json_t *story = json_get(explanation, "story");
	for (size_t i = 0; i < json_array_size(story); i++) {
		const json_t *line = json_array_get(story, i);
		const struct event *e = event_of_line(line, t);
		if (e && e->kind == EVENT_KILL && priority_of_line(line) >= PRIORITY_CONTEXT)
			list_recovery(&l, e, priority_of_line(line));
		for (size_t k = 0; e && k < c.n; k++)
			if (c.at[k].event == e->seq && c.at[k].node == event_lane(e))
				skip_shown_line(&l, line, e);
	}
	for (size_t i = 0; i < c.n; i++)
		list_step(&l, &c.at[i]);
	bool has_entry = false;
	for (int i = 0; i < l.n; i++)
		has_entry |= l.at[i].priority != PRIORITY_ON_SCREEN;
	if (has_entry && c.n) /* or they would cost a row */
		list_other_handlers(&l, c.at[0].node);
	qsort(l.at, (size_t)l.n, sizeof *l.at, by_function_priority);
	struct buf text = BUF_EMPTY;
	print_functions(&text, &l);
	if (text.n) {
		json_t *fact = json_pack("{s:s, s:s}", "about", "code", "text", buf_cstr(&text));
		json_array_append_new(json_get(explanation, "facts"), json_deep_copy(fact));
		json_object_set_new(fact, "priority", json_integer(PRIORITY_CLAIM - 1));
		json_array_append_new(json_get(explanation, "conclusions"), fact);
	}
	buf_done(&text);
}
