/* mutation.h - small changes to one message, of the kinds in enum alteration.
 *
 * The Byzantine node signs only with its own key, so whatever it changes in another node's message has an invalid
 * signature afterwards. A field never changes its JSON type: the labs' other tests send malformed messages. */
#ifndef DLAB_MUTATION_H
#define DLAB_MUTATION_H

#include "byzantine.h"
#include "byzantine_mark.h"

/* What a Byzantine node has seen, oldest first. The lists and their strings are borrowed. */
struct knowledge {
	struct slice *messages; /* that it has sent or received */
	size_t messages_n, messages_cap;
	struct slice *batches;  /* those of them that have no signature of their own, but signed parts */
	size_t batches_n, batches_cap;
	const char **values;
	size_t values_n, values_cap;
};

struct mutation {
	const struct byzantine_format *format;
	const struct traitors *keys;
	const struct lanes *lanes;
	const struct knowledge *known;
	int node; /* the Byzantine sender */
	struct rng rng;
};

/* Appends the changed message to `body`, and what was changed to `what`. False if this kind does not apply to the
 * message; the buffers are then of no use. */
bool mutate(struct mutation *, enum alteration, struct slice message, struct buf *body, struct buf *what);

#endif
