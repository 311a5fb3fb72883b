/* service_state.h - the state that the services (services.h) take from outside a run, and keep for the next one. */
#ifndef DLAB_SERVICE_STATE_H
#define DLAB_SERVICE_STATE_H

#include "services.h"

struct text_input;

/* The key and the value are JSON, and borrowed. lin-tso has one key, whose value is its next timestamp. */
struct service_write {
	int service;
	struct slice key, value;
};

/* The function is called for each change, before its reply is made. */
void services_on_write(struct services *, void (*)(void *ctx, const struct service_write *), void *ctx);
/* Before the first request. No read, however stale, finds an older value. */
void services_restore(struct services *, const struct service_write *);
/* The pages come from this text, which is borrowed, instead of from the seed. */
void services_use_input(struct services *, const struct text_input *);

#endif
