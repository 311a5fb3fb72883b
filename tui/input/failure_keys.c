#include "key_actions.h"

#include "model/failure_screen.h"

/* The key of a page also leaves it. */
static void turn_to(struct dash *d, enum failure_page page)
{
	d->pane = failure_shows(d, page) ? FAILURE_SUMMARY : (int)page;
	d->scroll = 0;
	*d->find = '\0';
}

void failure_key_rule(struct dash *d, const char *)
{
	struct buf text = BUF_EMPTY;
	struct err e;
	if (failure_print_rule(d, &text, &e) == 0)
		turn_to(d, FAILURE_RULE);
	else
		dash_say(d, true, "%s", e.text);
	buf_done(&text);
}

void failure_key_details(struct dash *d, const char *)
{
	if (failure_explanation(d))
		turn_to(d, FAILURE_DETAILS);
	else
		dash_say(d, true, "this run's file has no further details");
}

void failure_key_shrink(struct dash *d, const char *)
{
	struct err e = { "shrinking needs a terminal" };
	if (!failure_is_open(d))
		dash_say(d, true, "only a failed test can be shrunk");
	else if (!d->verbs.shrink || d->verbs.shrink(d->verbs.ctx, d, &e) != 0)
		dash_say(d, true, "%s", e.text);
}
