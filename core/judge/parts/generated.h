/* generated.h - generated histories: the grader plays all nodes but one, the subject.
 *
 * A lab simulates the other nodes from the seed, with no more Byzantine ones than it tolerates, and lists what they
 * send to the subject. The list does not depend on the subject's answers, so `dlab shrink` can drop messages from it.
 * The lab then checks what the subject sent against what had been delivered to it. All memory is the run's arena. */
#ifndef DLAB_GENERATED_H
#define DLAB_GENERATED_H

#include "judge/lab/wording.h"
#include "judge/rules/inject.h"

/* Added to a row of `storm`, whose workload runs instead where the grader cannot inject messages. */
#define GENERATED_HISTORY(function) .play = (function), .needs = NO_ANSWERS | MAY_MISS, \
	.network = { .mean_ns = NS_PER_MS, .dist = DIST_CONSTANT }

/* A message to the subject. */
struct step {
	int from;             /* a node; unused for a request */
	int client;           /* not 0: a request of this client */
	const char *body;
	const char *what;     /* "prevote for c1-1 in round 2" */
	const char *question; /* of an invalid message: for a subject that acts on it */
	const void *content;  /* what the lab's checker learns from it; or NULL */
	bool is_required;     /* neither the network nor `dlab shrink` drops it */
	int64_t at_ms;        /* from the start of generated_deliver */
	uint64_t seq;         /* its place in the trace once it is delivered; otherwise 0 */
};

struct generated {
	struct play *play;
	int subject;
	lane_set byzantine;
	struct step *steps; /* the first `done` are in the order of delivery */
	size_t n, cap, done;
};

/* Pauses the other nodes. */
struct generated *generated_begin(struct play *, int subject, lane_set byzantine);
void generated_add(struct generated *, struct step);
/* Moves the steps from `first` on ahead of up to `count` earlier ones. */
void generated_overtake(struct generated *, size_t first, size_t count);
/* Schedules the new steps as an asynchronous network might: mostly in order, with some lost, late or duplicated. */
void generated_reorder(struct generated *);
/* Delivers the new steps, each at its time. */
void generated_deliver(struct generated *);

/* The step that this event delivered; NULL if there is none, or no history. */
const struct step *generated_step_at(const struct generated *, const struct event *);
/* FAIL_AS for the subject's message at[0]. With a history, the verdict also names the message that came just before. */
[[noreturn]] void generated_fail_as(struct play *, const struct generated *, const struct wording *, struct facts);
#define FAIL_AFTER(p, g, wording, ...) generated_fail_as(CHECK_HERE(p), (g), (wording), (struct facts){ __VA_ARGS__ })

/* Random draws. Use at most one per argument list, whose order of evaluation depends on the compiler. */
bool generated_chance(struct generated *, int percent);
int generated_between(struct generated *, int least, int most);

#endif
