#include "key_actions.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "learner/study/study_programs.h"
#include "model/event_stacks.h"
#include "model/failure_screen.h"
#include "model/list.h"
#include "model/own_code.h"
#include "verdict/verdict_text.h"

/* A request or a timer has no stack, so it stands for its handler's first action. */
static bool find_place(struct dash *d, uint64_t seq, struct stack_frame *place)
{
	const struct event *e = source_at(d->source, seq);
	if (!e)
		return false;
	struct call_stack stack = event_stack(d->source, e);
	struct handler_action first = { .place = stack.frame[stack.site] };
	bool found = stack.n || handler_actions(d->source, e, &first, 1);
	*place = first.place;
	return found;
}

static int edit_place(struct dash *d, struct stack_frame place, struct err *e)
{
	const char *folder = source_meta(d->source, STORE_CWD);
	char *path = *place.file == '/' ? xstrdup(place.file) : xasprintf("%s/%s", *folder ? folder : ".", place.file);
	struct stat st;
	int rc = -1;
	if (stat(path, &st) != 0 || !S_ISREG(st.st_mode)) {
		err_set(e, "cannot find %s", path);
	} else if (!d->verbs.suspend) {
		err_set(e, "an editor needs a terminal");
	} else {
		d->verbs.suspend(d->verbs.ctx, true);
		rc = edit_at_line(path, place.line, e);
		d->verbs.suspend(d->verbs.ctx, false);
	}
	free(path);
	return rc;
}

/* In a verdict, any row but an event with a stack opens the line that it names, or else the verdict's first. */
static bool edit_verdict(struct dash *d)
{
	struct stack_frame place;
	struct err e;
	if (d->inspector || d->view != VIEW_SCORE || !failure_is_open(d))
		return false;
	uint64_t row = list_selected(d, VIEW_SCORE), seq = row ? list_event(d, VIEW_SCORE, row) : 0;
	if (seq && find_place(d, seq, &place))
		return false;
	struct buf text = BUF_EMPTY;
	if (row)
		list_print(&text, d, VIEW_SCORE, row);
	const char *root = source_meta(d->source, STORE_CWD);
	json_t *places = verdict_places(source_verdict(d->source), buf_cstr(&text), *root ? root : ".",
		source_meta(d->source, STORE_LAB));
	const json_t *first = json_array_get(places, 0);
	place.file = json_get_string(first, "file", "");
	place.line = (int)json_get_int(first, "line", 0);
	if (place.line && edit_place(d, place, &e) != 0)
		dash_say(d, true, "%s", e.text);
	json_decref(places);
	buf_done(&text);
	return place.line > 0;
}

/* At the first error, if the new code does not run. */
static void edit_own_code(struct dash *d)
{
	struct node_code *node = &d->code->node;
	struct err e;
	if (!node->file) {
		dash_say(d, true, "the node's command names no source file: edit and build it in another window");
		return;
	}
	const char *error = d->code->state == CODE_BROKEN ? buf_cstr(&d->code->error) : "";
	json_t *places = verdict_places(NULL, error, source_meta(d->source, STORE_CWD),
		path_parent(&node->arena, node->file));
	const json_t *first = json_array_get(places, 0);
	struct stack_frame place = { .file = json_get_string(first, "file", node->file),
		.line = (int)json_get_int(first, "line", 0) };
	int rc = edit_place(d, place, &e);
	own_code_poll(d, true);
	if (rc != 0)
		dash_say(d, true, "%s", e.text);
	json_decref(places);
}

void source_key_edit(struct dash *d, const char *)
{
	struct stack_frame place;
	struct err e;
	if (d->code) {
		edit_own_code(d);
		return;
	}
	if (d->live) {
		dash_say(d, true, "these nodes do not run your code");
		return;
	}
	if (edit_verdict(d) || (!d->inspector && !list_need_event(d)))
		return;
	if (!source_call_stacks(d->source))
		dash_say(d, true, "this run has no source lines: see `dlab guide debugging`");
	else if (!find_place(d, d->at, &place))
		dash_say(d, true, "this event has no source line: select a message that a node sent");
	else if (edit_place(d, place, &e) != 0)
		dash_say(d, true, "%s", e.text);
}
