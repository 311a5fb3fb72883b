#include "source_key.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "event_stacks.h"
#include "list.h"
#include "study_programs.h"

/* A request or a timer has no stack, so it stands for its handler's first action. */
static bool find_place(struct dash *d, struct stack_frame *place)
{
	const struct event *e = source_at(d->source, d->at);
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

void source_key_edit(struct dash *d, const char *arg)
{
	struct stack_frame place;
	struct err e;
	(void)arg;
	if (!d->inspector && !list_need_event(d))
		return;
	if (!source_call_stacks(d->source))
		dash_say(d, true, "this run has no source lines: see `dlab guide debugging`");
	else if (!find_place(d, &place))
		dash_say(d, true, "this event has no source line: select a message that a node sent");
	else if (edit_place(d, place, &e) != 0)
		dash_say(d, true, "%s", e.text);
}
