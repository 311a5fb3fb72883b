#include "source_lines.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/text.h"

enum { FUNCTION_COLUMNS = 80 };

struct reported_stack {
	uint16_t type;   /* of a message that it handled */
	bool dispatches; /* it handled another type too */
	size_t resolved; /* the index of its stack of one frame; 0: none yet */
};

static size_t cell(const json_t *row, size_t column)
{
	return (size_t)json_integer_value(json_array_get(row, column));
}

/* A callback gets both a reply and an error, so replies do not count. */
static void find_dispatchers(struct reported_stack *all, const json_t *rows, const struct trace *t)
{
	for (size_t i = 0; i < json_array_size(rows); i++) {
		const struct event *e = trace_at(t, cell(json_array_get(rows, i), 0));
		struct reported_stack *stack = &all[cell(json_array_get(rows, i), 1)];
		if (e->msg && !trace_request(t, e)) {
			stack->dispatches |= stack->type && stack->type != e->type;
			stack->type = e->type;
		}
	}
}

/* The frame of a registration has the function that registered the handler, which is not the one that ran. */
static json_t *handler_frame(const json_t *frames, const char *name)
{
	size_t at = 0;
	while (at + 1 < json_array_size(frames) && json_get(json_array_get(frames, at), "is_helper"))
		at++;
	struct slice file = slice_of(json_text(json_array_get(frames, at), "file"));
	if (!file.n || slice_ends_with(file, ".py") || slice_ends_with(file, ".c")) /* C has inlined functions first */
		return json_copy(json_array_get(frames, json_array_size(frames) - 1));
	struct buf clean = BUF_EMPTY;
	json_t *frame = json_copy(json_array_get(frames, at));
	text_add(&clean, slice_of(name ? name : ""), FUNCTION_COLUMNS, false);
	json_object_set_new(frame, "function", json_string(buf_cstr(&clean)));
	buf_done(&clean);
	return frame;
}

/* By step, the row of its first output that came from a function below the handler. Owned by the caller. */
static const json_t **nested_outputs(const json_t *events, const json_t *stacks, const struct trace *t)
{
	const json_t **output = (const json_t **)xcalloc(trace_count(t) + 1, sizeof(json_t *));
	for (size_t i = json_array_size(events); i-- > 0;) {
		const json_t *row = json_array_get(events, i);
		const struct event *e = trace_at(t, cell(row, 0));
		if (e->cause < e->seq && json_array_size(json_array_get(stacks, cell(row, 1))) > 1)
			output[e->cause] = row;
	}
	return output;
}

void handler_lines_resolve(struct raw_stacks *raw, json_t *stacks, const struct trace *t)
{
	struct reported_stack *all = xcalloc(json_array_size(stacks) + 1, sizeof *all);
	const json_t **outputs = nested_outputs(raw->events, stacks, t);
	find_dispatchers(all, raw->handlers, t);
	for (size_t i = 0; i < json_array_size(raw->handlers); i++) {
		json_t *row = json_array_get(raw->handlers, i);
		const json_t *output = all[cell(row, 1)].dispatches ? outputs[cell(row, 0)] : NULL;
		size_t index = cell(output ? output : row, 1);
		const json_t *frames = json_array_get(stacks, index);
		if (!all[index].resolved) {
			json_t *frame = output ? json_copy(json_array_get(frames, json_array_size(frames) - 2)) :
				handler_frame(frames, json_string_value(json_array_get(row, 2)));
			all[index].resolved = json_array_size(stacks);
			json_array_append_new(stacks, json_pack("[o*]", frame));
		}
		json_array_set_new(row, 1, json_integer((json_int_t)all[index].resolved));
		json_array_remove(row, 2);
	}
	free((void *)outputs);
	free(all);
}
