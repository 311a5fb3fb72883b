/* situation.h - the situation that a directed test is about, and whether a run reached it.
 *
 * A script can only steer: an election may go another way, or a node may never send the message that a crash waits
 * for. Such a run passes without having tested much. The test therefore states its situation, as in Antithesis's
 * "sometimes" assertions. A miss is never a failure, because a correct node may avoid the situation. `dlab test` and
 * `dlab grade` try further seeds, and report what no seed reached. */
#ifndef DLAB_SITUATION_H
#define DLAB_SITUATION_H

#include "judge/lab/lab.h"

enum { SITUATIONS_MAX = 8, SITUATION_BYTES = 120, FURTHER_SEEDS_MAX = 5 };

/* States a situation, and returns `occurred`. It is reached once any call with the same text says so. The text is a
 * clause that is the same for every seed: "a voter crashes right after its vote". The trace does not change, and
 * randomized fault tests ignore the call. */
bool play_sometimes(struct play *, bool occurred, const char *situation);

/* The first message of a type (NULL: any) from one set of nodes to another that was sent (EVENT_SEND) or received
 * (EVENT_RECV) after place `since` of the trace; NULL if there is none. */
const struct event *message_since(const struct play *, uint64_t since, int kind, const char *type, lane_set from,
	lane_set to);

/* Of one run, or of several runs of one test. All zero: none. */
struct situations {
	struct situation {
		char what[SITUATION_BYTES];
		bool reached;
	} at[SITUATIONS_MAX];
	int n;
};

void situations_merge(struct situations *, const struct situations *more);
bool situations_all_reached(const struct situations *);
/* What a passing test has not checked: the situations that so many runs missed, and what they skipped (phase_log.h).
 * One or more lines, owned by the caller; NULL if it checked everything. */
char *unchecked_text(const struct situations *, size_t runs, const json_t *skipped);
/* A sentence about those that so many runs did not reach. Owned by the caller; NULL if all were reached. */
char *situations_missed_text(const struct situations *, size_t runs);

/* [{"what": TEXT, "reached": BOOL}]; the caller owns it. */
json_t *situations_to_json(const struct situations *);
/* The list may be NULL. */
void situations_merge_json(struct situations *, const json_t *list);

#endif
