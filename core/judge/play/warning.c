#include "warning.h"

#include "play.h"

#define PREFIX "with seed "

void play_warn(struct play *p, const char *text)
{
	struct result *r = p->result;
	if (r->notices_n < NOTICES_MAX)
		r->notices[r->notices_n++] = xasprintf(PREFIX "%llu, %s", (unsigned long long)play_seed(p), text);
}

/* The engine adds its own notices after the play. */
bool result_has_lab_warning(const struct result *r)
{
	return r->notices_n > 0 && strncmp(r->notices[0], PREFIX, strlen(PREFIX)) == 0;
}
