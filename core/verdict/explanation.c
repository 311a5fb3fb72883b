#include "explanation.h"

#include <signal.h>

#include "trace/call_stacks.h"
#include "inquiry.h"

enum { FLOOD_EVENTS = 5000, FLOOD_MS = 500, WRITES_SHOWN = 4 };

static bool ends_in_flood(const struct inquiry *q)
{
	return q->until > FLOOD_EVENTS && q->t_ns - trace_at(q->trace,
		q->until - FLOOD_EVENTS)->t_ns < FLOOD_MS * NS_PER_MS;
}

/* A finding without a subject is about the run as a whole. */
static void explain_traffic(struct inquiry *q)
{
	const struct finding_data *f = q->run->finding;
	if (!q->symptom || (f && (f->lesson_rule || f->property) && !f->subject.kind && !q->claims_n) || ends_in_flood(q))
		traffic_table(q);
}

static void explain_messages(struct inquiry *q)
{
	const struct failed_run *run = q->run;
	explain_subject(q);
	if (run->is_cost || inquiry_is_over_budget(q))
		traffic_table(q);
	else if (!run->is_safety && !json_array_size(q->facts))
		explain_traffic(q);
}

json_t *explanation_make(const struct failed_run *run)
{
	struct inquiry q;
	inquiry_init(&q, run);
	for (size_t i = 0; i < json_array_size(run->diagnosed); i++)
		inquiry_nominate(&q, inquiry_listed(&q, run->diagnosed, i), RANK_EVIDENCE);
	nominate_paths(&q);
	if (!run->is_opaque) {
		explain_messages(&q);
		nominate_decisive_step(&q);
	}
	explain_state(&q);
	for (size_t i = 0; i < json_array_size(run->noted); i++) /* context only: they have chosen no step */
		inquiry_nominate(&q, inquiry_listed(&q, run->noted, i), RANK_EVIDENCE);
	if (run->needs_no_crash)
		inquiry_fact(&q, "faults", "the same rule is also broken in a rerun without crashes");
	json_t *story = story_make(&q), *prints = story_summarize(&q, story);
	json_t *explanation = json_pack("{s:O, s:o, s:o, s:O}", "facts", q.facts, "story", story, "prints", prints,
		"conclusions", q.conclusions);
	if (run->finding)
		json_object_set_new(explanation, "finding", finding_data_to_json(run->finding, q.lanes));
	if (!run->is_opaque && !run->is_cost)
		json_object_set_new(explanation, "arrivals", subject_arrivals(&q));
	if (q.shows_crash)
		json_object_set_new(explanation, "shows_crash", json_true());
	if (run->needs_no_crash)
		json_object_set_new(explanation, "needs_no_crash", json_true());
	for (size_t i = 0; i < run->evidence_n; i++) {
		uint64_t seq = run->evidence[i];
		const struct event *e = seq - 1 < trace_count(q.trace) ? trace_at(q.trace, seq) : NULL;
		if (e && e->kind == EVENT_EXIT && e->arg != 1000 + SIGKILL)
			json_object_set_new(explanation, "crash", json_true());
	}
	inquiry_done(&q);
	return explanation;
}

void explanation_each_subject(const json_t *x, void (*add)(void *ctx, const char *about, const char *text), void *ctx)
{
	static const char *const subjects[] = { "value", "request", "traffic", "state", "faults", "rerun" };
	const json_t *facts = json_get(x, "facts");
	for (size_t k = 0; k < ARRAY_LEN(subjects); k++) {
		struct buf text = BUF_EMPTY;
		for (size_t i = 0; i < json_array_size(facts); i++)
			if (strcmp(json_get_string(json_array_get(facts, i), "about", ""), subjects[k]) == 0)
				buf_printf(&text, "%s%s", text.n ? "\n" : "", json_get_string(json_array_get(facts, i), "text", ""));
		if (text.n)
			add(ctx, subjects[k], buf_cstr(&text));
		buf_done(&text);
	}
}

bool explanation_marks(const json_t *x, const json_t *line)
{
	const json_t *claims = json_get(json_get(x, "finding"), "claims");
	bool marks_evidence = !json_get(line, "wrong"); /* which only the line of a claim has */
	for (size_t i = 0; i < json_array_size(claims); i++)
		marks_evidence &= !json_is_true(json_get(json_array_get(claims, i), "wrong"));
	return json_is_true(json_get(line, marks_evidence ? "evidence" : "wrong"));
}

void explanation_print_head(struct buf *b, const json_t *x, const json_t *line)
{
	const json_t *story = json_get(x, "story"), *last = json_array_get(story, json_array_size(story) - 1);
	int seq_width = snprintf(NULL, 0, "%lld", (long long)json_get_int(last, "seq", 0));
	int time_width = snprintf(NULL, 0, "%.3f", (double)json_get_int(last, "t_ns", 0) / (double)NS_PER_S);
	buf_printf(b, "%c %*lld  %*.3f s  ", explanation_marks(x, line) ? '>' : ' ', seq_width,
		(long long)json_get_int(line, "seq", 0), time_width, (double)json_get_int(line, "t_ns", 0) / (double)NS_PER_S);
}

static void add_frame(struct buf *b, const struct stack_frame *frame)
{
	buf_printf(b, "%s:%d", stack_frame_file(frame), frame->line);
}

static bool add_place(struct buf *b, struct call_stack stack)
{
	if (stack.n)
		stack_frame_print(b, &stack.frame[stack.site]);
	return stack.n;
}

bool explanation_print_place(struct buf *b, const json_t *x, const json_t *line)
{
	int64_t seq = json_get_int(line, "seq", 0), sent = json_get_int(json_get(line, "sent"), "seq", seq);
	struct call_stack sender = call_stack_at(call_stacks_of(x), (uint64_t)sent);
	struct call_stack handler = call_stack_of_handler(call_stacks_of(x), (uint64_t)seq);
	return add_place(b, handler.n ? handler : sender);
}

void explanation_print_writes(struct buf *b, const json_t *x, const json_t *line)
{
	struct file_write write;
	uint64_t handler = (uint64_t)json_get_int(line, "handler", 0);
	for (size_t i = 0; handler && i < WRITES_SHOWN && call_stacks_write(call_stacks_of(x), handler, i, &write); i++) {
		if (!i)
			buf_printf(b, "in that step, %s saved ", json_get_string(line, "node", "the node"));
		buf_printf(b, "%s%s%s", i ? ", then " : "", write.name, write.stack.n ? " at " : "");
		if (write.stack.n)
			add_frame(b, &write.stack.frame[0]);
	}
}

void explanation_print_callers(struct buf *b, const json_t *x)
{
	const json_t *table = call_stacks_of(x);
	struct call_stack stack = call_stack_at(table, (uint64_t)json_get_int(table, "exit", 0));
	for (int i = 0; stack.n > 1 && i < stack.n; i++) {
		const char *function = stack.frame[i].function;
		buf_printf(b, "%s%s%s", i ? ", called by " : "", function, *function ? " at " : "");
		add_frame(b, &stack.frame[i]);
	}
}

const json_t *explanation_prints(const json_t *x, const json_t *line)
{
	const json_t *prints = json_get(x, "prints");
	for (size_t i = 0; i < json_array_size(prints); i++)
		if (json_get_int(json_array_get(prints, i), "handler", -1) == json_get_int(line, "handler", 0))
			return json_array_get(prints, i);
	return NULL;
}

static void add_prints(struct buf *b, const json_t *prints, int indent)
{
	const json_t *lines = json_get(prints, "lines");
	size_t n = json_array_size(lines);
	int64_t hidden = json_get_int(prints, "count", 0) - (int64_t)n;
	for (size_t i = 0; i < n; i++) {
		const char *text = json_string_value(json_array_get(lines, i));
		if (hidden > 0 && i == n / 2)
			buf_printf(b, "%*s(%lld more lines)\n", indent, "", (long long)hidden);
		buf_printf(b, "%*s%s printed: %s\n", indent, "", json_get_string(prints, "node", ""), text ? text : "");
	}
}

void explanation_print_story(struct buf *b, const json_t *x)
{
	const json_t *story = json_get(x, "story");
	for (size_t i = 0; i < json_array_size(story); i++) {
		const json_t *line = json_array_get(story, i), *prints = explanation_prints(x, line);
		struct buf place = BUF_EMPTY;
		size_t start = b->n, earlier = 0;
		explanation_print_head(b, x, line);
		int indent = (int)(b->n - start) + 2;
		bool has_place = explanation_print_place(&place, x, line);
		buf_str(b, json_get_string(line, "text", ""));
		if (*json_get_string(line, "claim", ""))
			buf_printf(b, "  [%s]", json_get_string(line, "claim", ""));
		buf_printf(b, "%s%s\n", has_place ? "  " : "", buf_cstr(&place));
		buf_done(&place);
		while (prints && explanation_prints(x, json_array_get(story, earlier)) != prints)
			earlier++;
		if (prints && earlier == i)
			add_prints(b, prints, indent);
	}
}
