#include "call_stacks.h"

#include <ctype.h>
#include <limits.h>

#include "base/compare.h"

const json_t *call_stacks_of(const json_t *explanation)
{
	return json_get(explanation, STORE_CALL_STACKS);
}

static uint64_t column(const json_t *row, size_t index)
{
	return (uint64_t)json_integer_value(json_array_get(row, index));
}

/* The index'th of the rows that begin with `seq`; or NULL. */
static const json_t *find_row(const json_t *rows, uint64_t seq, size_t index)
{
	size_t low = 0, high = json_array_size(rows);
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (column(json_array_get(rows, middle), 0) < seq)
			low = middle + 1;
		else
			high = middle;
	}
	const json_t *row = json_array_get(rows, low + index);
	return seq && column(row, 0) == seq ? row : NULL;
}

static struct call_stack stack_of_row(const json_t *table, const json_t *row)
{
	struct call_stack stack = { .n = 0 };
	const json_t *frames = row ? json_array_get(json_get(table, "stacks"), column(row, 1)) : NULL;
	for (size_t i = 0; i < json_array_size(frames) && stack.n < STACK_FRAMES_MAX; i++) {
		const json_t *frame = json_array_get(frames, i);
		const char *file = json_get_string(frame, "file", "");
		int64_t line = json_get_int(frame, "line", 0);
		if (*file && line > 0 && line <= INT_MAX)
			stack.frame[stack.n++] = (struct stack_frame){ file, json_get_string(frame, "function", ""), (int)line };
		if (stack.site == stack.n - 1 && i + 1 < json_array_size(frames) && json_is_true(json_get(frame, "is_helper")))
			stack.site++;
	}
	stack.site = stack.site < stack.n ? stack.site : 0;
	return stack;
}

struct call_stack call_stack_at(const json_t *table, uint64_t seq)
{
	return stack_of_row(table, find_row(json_get(table, "events"), seq, 0));
}

struct call_stack call_stack_of_handler(const json_t *table, uint64_t step)
{
	return stack_of_row(table, find_row(json_get(table, "handlers"), step, 0));
}

struct slice stack_frame_name(const struct stack_frame *frame)
{
	const char *name = frame->function;
	for (const char *at = name; *at; at++)
		name = strchr(".: ", *at) ? at + 1 : name;
	bool is_go_closure = starts_with(name, "func") && isdigit((unsigned char)name[strlen("func")]);
	bool is_anonymous = is_go_closure || isdigit((unsigned char)*name) || strpbrk(name, "<>{}[]()$?");
	return is_anonymous ? SLICE("") : slice_of(name);
}

const char *stack_frame_file(const struct stack_frame *frame)
{
	return strrchr(frame->file, '/') ? strrchr(frame->file, '/') + 1 : frame->file;
}

void stack_frame_print(struct buf *b, const struct stack_frame *frame)
{
	struct slice name = stack_frame_name(frame);
	buf_printf(b, "%.*s%s%s:%d", SLICE_ARG(name), name.n ? " " : "", stack_frame_file(frame), frame->line);
}

bool call_stacks_write(const json_t *table, uint64_t handler, size_t index, struct file_write *write)
{
	const json_t *row = find_row(json_get(table, "writes"), handler, index);
	const char *name = json_string_value(json_array_get(row, 2));
	if (name)
		*write = (struct file_write){ name, stack_of_row(table, row) };
	return name != NULL;
}
