/* versions.h - values that replace one another, on several nodes: what was written is seen, until it is replaced by
 * somebody who has seen it.
 *
 * A client reads the values of a key, and writes one in their place. Two who do so at once have not seen one another:
 * then both values stand side by side. So which value a write replaces follows from the read before it (op->before); a
 * write without one replaces nothing. The key is op->key. */
#ifndef DLAB_VERSIONS_H
#define DLAB_VERSIONS_H

#include "judge/play/kit.h"

/* For a final read that misses a write. Which mechanism should have delivered it depends on the test. */
#define PROPERTY_REPLICAS_CONVERGE "replica convergence"

struct versions {
	const char *put, *value;    /* the request that writes a whole number, and its key */
	const char *remove;         /* the one that only replaces */
	const char *get, *list;     /* the one that shows the values, and the key of its answer */
	const char *own;            /* shows what one node has itself: for the end */
	bool overwrites;            /* a put may also replace values that its client has not read */
};

/* What a read must show, from the strongest on. */
enum sight {
	SEES_ALL,         /* every write that was confirmed before it began */
	SEES_OWN,         /* those of the same client */
	SEES_IN_THE_END   /* those that are `final` see all */
};

/* Measures how many reads missed something, whatever was promised. */
void need_versions(struct play *, const struct versions *, enum sight promised);
/* The answers to `own` that are final show the same for each key. */
void need_equal(struct play *, const struct versions *);

#endif
