/* old_credentials.h - hides the credentials in packets that a release up to 0.12.0 has recorded, as they are read.
 * Such a record has only the start of its packet, so a secret is followed across packets only if they were short, and
 * are read in order. */
#ifndef DLAB_OLD_CREDENTIALS_H
#define DLAB_OLD_CREDENTIALS_H

#include "trace/event.h"
#include "credentials.h"

enum { OLD_DIRECTIONS = 256 };

/* All zero: nothing was read yet. */
struct old_credentials {
	struct old_direction {
		uint64_t id, last_seq;
		bool has_secret;
		struct credential_scan scan;
	} direction[OLD_DIRECTIONS];
	struct buf body; /* owned */
};

/* For the events of a run that has packets. A changed text is borrowed until the next call. */
void old_credentials_hide(struct old_credentials *, struct event *);

#endif
