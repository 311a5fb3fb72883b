#include "stored_links.h"

/* Messages are numbered in order, so a number far beyond the event's own is from a damaged file. */
enum { MESSAGES_AHEAD_MAX = 1 << 16 };

void stored_links_done(struct stored_links *links)
{
	exchanges_done(&links->exchanges);
	*links = (struct stored_links){ 0 };
}

static struct slice type_name(void *run, uint16_t type)
{
	return store_type(run, type);
}

void stored_links_set(struct stored_links *links, struct store_run *run, struct event *e)
{
	if (e->seq <= links->seen) {
		e->request = exchanges_request(&links->exchanges, e->msg);
	} else if (e->seq == links->seen + 1) {
		links->seen++;
		if (e->msg <= e->seq + MESSAGES_AHEAD_MAX)
			exchanges_add(&links->exchanges, (struct type_names){ type_name, run }, e);
	}
}

bool stored_links_is_request(const struct stored_links *links, const struct event *e)
{
	return !e->request && exchanges_has_id(&links->exchanges, e->msg);
}
