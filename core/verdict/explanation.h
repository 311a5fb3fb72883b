/* explanation.h - what a failed run shows about its failure, for any lab and any message format.
 *
 * Everything here is read from the one run, so it is a fact and not a guess. An explanation is a JSON object, the same
 * in a run file (STORE_EXPLANATION) and in `dlab test --json`:
 *
 *   "facts"       [{about, text}]; `about` is "value", "request", "traffic" or "state"; a run file may also have the
 *                 results of reruns, "faults" or "rerun"
 *   "story"       [{seq, t_ns, text, evidence}]: the events that matter, in order, at most STORY_LINES
 *   "hint_kind"   "diagnosis", "common cause" or "next step"
 *   "hint_events" [seq]: the events that support a diagnosis */
#ifndef DLAB_EXPLANATION_H
#define DLAB_EXPLANATION_H

#include "fault.h"
#include "history.h"
#include "json.h"
#include "trace.h"

enum { STORY_LINES = 22 };

struct saved_file {
	int node;
	const char *name;
	struct slice text;
};

/* Everything is borrowed for the call. */
struct failed_run {
	const struct trace *trace;
	const struct history *history;
	const struct network *network;      /* the links without faults */
	const char *rule, *expected, *seen; /* never NULL */
	const uint64_t *evidence;           /* entries that are 0 are ignored */
	size_t evidence_n;
	lane_set nodes;                     /* the accused */
	int64_t t_ns;                       /* of the violation */
	int64_t cost_since_ns;              /* when the grader began to count messages */
	bool is_safety;
	bool has_causes;                    /* each message is known to come from one handler: the nodes ran in lockstep */
	bool is_opaque;                     /* real servers: the trace has at most the first bytes of their packets */
	const struct saved_file *files;     /* at the end of the run */
	size_t files_n;
};

/* "facts" and "story". Owned by the caller. */
json_t *explanation_make(const struct failed_run *);

/* The functions below accept NULL and malformed explanations, because a run file is untrusted. */

/* Calls `add` for each subject, with its facts on separate lines. */
void explanation_each_subject(const json_t *, void (*add)(void *ctx, const char *about, const char *text), void *ctx);
/* One line for each event; ">" marks the evidence. */
void explanation_print_story(struct buf *, const json_t *);
/* Appends the hint, which may be NULL, marked as what it is. Returns its label: "diagnosis" or "next". */
const char *explanation_print_hint(struct buf *, const json_t *, const char *hint);

#endif
