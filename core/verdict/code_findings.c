#include "code_findings.h"

#include <limits.h>

#include "base/text.h"
#include "trace/call_stacks.h"

enum { TEXT_COLUMNS = 500 };

void code_findings_add(json_t *explanation, struct code_finding finding)
{
	struct buf text = BUF_EMPTY;
	if (!json_get(explanation, "code_findings"))
		json_object_set_new(explanation, "code_findings", json_array());
	text_add(&text, slice_of(finding.text), TEXT_COLUMNS, false);
	json_t *entry = json_pack("{s:s, s:s}", "label", finding.label, "text", buf_cstr(&text));
	if (finding.file && json_object_set_new(entry, "file", json_string(finding.file)) == 0)
		json_object_set_new(entry, "line", json_integer(finding.line));
	json_array_append_new(json_get(explanation, "code_findings"), entry);
	buf_done(&text);
}

bool code_findings_at(const json_t *explanation, size_t index, struct code_finding *finding)
{
	static const char *const labels[] = { CODE_ERROR, CODE_UNDEFINED };
	const json_t *entry = json_array_get(json_get(explanation, "code_findings"), index);
	int64_t line = json_get_int(entry, "line", 0);
	*finding = (struct code_finding){ .label = CODE_WARNING, .text = json_get_string(entry, "text", ""),
		.file = json_get_string(entry, "file", NULL), .line = line > 0 && line <= INT_MAX ? (int)line : 0 };
	for (size_t i = 0; i < ARRAY_LEN(labels); i++)
		if (strcmp(json_get_string(entry, "label", ""), labels[i]) == 0)
			finding->label = labels[i];
	return entry && index < CODE_FINDINGS_MAX;
}

static bool is_on_stack(const json_t *explanation, int64_t seq, const struct code_finding *f)
{
	struct call_stack stack = call_stack_at(call_stacks_of(explanation), (uint64_t)seq);
	const char *name = stack_frame_file(&(struct stack_frame){ .file = f->file });
	for (const struct stack_frame *frame = stack.frame; frame < stack.frame + stack.n; frame++)
		if (frame->line == f->line && strcmp(stack_frame_file(frame), name) == 0)
			return true;
	return false;
}

static enum code_position position_of(const json_t *explanation, const struct code_finding *f)
{
	const json_t *story = json_get(explanation, "story");
	if (strcmp(f->label, CODE_WARNING) != 0)
		return CODE_FIRST;
	for (size_t i = 0; f->file && i < json_array_size(story); i++) {
		const json_t *line = json_array_get(story, i);
		if (json_is_true(json_get(line, "evidence")) && is_on_stack(explanation, json_get_int(line, "seq", 0), f))
			return CODE_FIRST;
	}
	return CODE_LAST;
}

void code_findings_each(const json_t *explanation, enum code_position position,
	void (*add)(void *, const char *, const char *), void *ctx)
{
	struct code_finding finding;
	for (size_t i = 0; code_findings_at(explanation, i, &finding); i++)
		if (position_of(explanation, &finding) == position)
			add(ctx, finding.label, finding.text);
}
