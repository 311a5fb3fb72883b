#include "sharing.h"

#include "serve/share_link.h"

#define SHARING_PAUSE "visitors off"
#define SHARING_RESUME "visitors on"
#define SHARING_RENEW "visitors new"

static bool is_address_hidden; /* like the port and the token, it belongs to the process and outlasts an undo */

static const json_t *serving_member(const struct dash *d, const char *name)
{
	return d->live && d->source ? json_get(source_serving(d->source), name) : NULL;
}

const json_t *sharing_audience(const struct dash *d)
{
	return serving_member(d, "audience");
}

bool sharing_is_on(const struct dash *d)
{
	return serving_member(d, "shared") != NULL;
}

/* It does not ask the run, which has no status for a moment after an undo. */
bool sharing_is_paused(const struct dash *d)
{
	return d->live && share_is_paused();
}

bool sharing_shows_address(const struct dash *d)
{
	return !is_address_hidden && sharing_is_on(d) && d->prompt == PROMPT_NONE;
}

void sharing_hide_address(void)
{
	is_address_hidden = true;
}

bool sharing_is_command(const char *line)
{
	return strcmp(line, SHARING_PAUSE) == 0 || strcmp(line, SHARING_RESUME) == 0 || strcmp(line, SHARING_RENEW) == 0;
}

static bool need_sharing(struct dash *d)
{
	if (!sharing_is_on(d))
		dash_say(d, true, "this run is not shared; start it with --share");
	return sharing_is_on(d);
}

void sharing_key_address(struct dash *d, const char *)
{
	if (need_sharing(d))
		is_address_hidden = false;
}

void sharing_key_new_address(struct dash *d, const char *)
{
	struct err e;
	if (!need_sharing(d))
		return;
	if (d->verbs.send(d->verbs.ctx, SHARING_RENEW, &e) == 0)
		is_address_hidden = false;
	else
		dash_say(d, true, "%s", e.text);
}

void sharing_key_visitors(struct dash *d, const char *arg)
{
	struct err e;
	bool pauses = *arg ? strcmp(arg, "off") == 0 : !share_is_paused();
	if (!need_sharing(d))
		return;
	if (d->verbs.send(d->verbs.ctx, pauses ? SHARING_PAUSE : SHARING_RESUME, &e) == 0)
		share_set_paused(pauses);
	else
		dash_say(d, true, "%s", e.text);
}
