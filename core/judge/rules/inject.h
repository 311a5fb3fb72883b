/* inject.h - lets the grader play nodes: it pauses their processes, and sends messages in their names.
 *
 * An injected message is an ordinary SEND in the trace, after a note that describes it. It arrives immediately,
 * whatever the latency or loss of the link. */
#ifndef DLAB_INJECT_H
#define DLAB_INJECT_H

#include "judge/lab/lab.h"

struct injection {
	int from, to;
	const char *body, *description; /* in the run's arena */
	bool is_required;               /* `dlab shrink` may not leave it out */
};

/* Drops all that these nodes send to the others, until play_heal. `dlab shrink` keeps this fault. */
void play_mute(struct play *, lane_set nodes);
/* Pauses these nodes for the rest of the run. `dlab shrink` keeps this fault. */
void play_replace(struct play *, lane_set nodes);
/* Says that the grader plays these nodes once they are paused. play_replace calls it. */
void play_script_nodes(struct play *, lane_set nodes);
/* Isolates every node until play_heal, to see what it has by itself. Views show that as a probe, not as a fault. */
void play_probe_alone(struct play *);
/* Returns the SEND's place in the trace, or 0 if this run leaves the message out. */
uint64_t play_inject(struct play *, const struct injection *);

/* The note of an injected message. */
bool event_is_injection(const struct event *);

#endif
