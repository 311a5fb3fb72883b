/* explanation.h - what a failed run shows about its failure, for any lab and any message format.
 *
 * Everything here is read from the one run, so it is a fact and not a guess. An explanation is a JSON object, the same
 * in a run file (STORE_EXPLANATION) and in `dlab test --json`:
 *
 *   "finding"     the rule, the subject and the claims (finding_data.h)
 *   "facts"       [{about, text}]; `about` is "value", "traffic" or "state"; a run file may also have the
 *                 results of reruns, "faults" or "rerun", and from earlier releases "request" or "code"
 *   "story"       [{seq, t_ns, text, evidence}]: the events that matter, in order, at most STORY_LINES. Only those that
 *                 the check or the diagnosis cites are `evidence`; the others are context. A line also has
 *                 a `priority` and a `short` text for the short verdict, the `handler` (the seq of a node's input)
 *                 and that input's `node`, which `crashes` if it does so in this run. A message's arrival or loss has
 *                 `sent`: {seq}. The event of a claim has its words in `claim`, and `wrong`. One line is
 *                 `decisive`: the failure most likely began in its step, so `dlab debug` stops there
 *   "arrivals"    {carry_subject, events}: the seqs of messages that carry the subject, or else of late messages
 *   "prints"      [{handler, node, count, lines}]: the first and last lines that those handlers printed. If a
 *                 handler crashed, `own_lines` has the last ones that are no part of its stack trace
 *   "conclusions" [{about, text, priority}]: what the short verdict has in place of the facts
 *   "check"       {file, line} of the check in dlab's source; absent for a grader program
 *   "crash"       true if the evidence has a node that ended by itself
 *   "shows_crash" true if the short verdict may show a crash that the test injected
 *   "needs_no_crash" true if the rule is broken without crashes too, so the verdict blames none (needed_faults.h)
 *   "differs_at"  the event at which a rerun differed, if the node is not deterministic
 *
 * advice.h has the members about the advice. */
#ifndef DLAB_EXPLANATION_H
#define DLAB_EXPLANATION_H

#include "base/json.h"
#include "trace/fault.h"
#include "trace/finding_data.h"
#include "trace/history.h"
#include "trace/trace.h"

enum { STORY_LINES = 22, SUBJECT_ARRIVALS_MAX = 16 };

#define SLIP_OF_SDK "sdk warning" /* the kind of a slip that an SDK has logged */
#define SLIP_OF_NARROWING "narrowed number" /* the compiler may show its cause */

/* What a short verdict shows first. Below PRIORITY_CONTEXT, it shows nothing. */
enum {
	PRIORITY_ALWAYS = 101, PRIORITY_SYMPTOM = 100, PRIORITY_FAILING_PRINTS = 98, PRIORITY_SETTING = 96,
	PRIORITY_DIAGNOSED = 94, PRIORITY_CLAIM = 92, PRIORITY_CONCLUSION = 85, PRIORITY_EVIDENCE = 80,
	PRIORITY_WARNING = 78, PRIORITY_STATE = 52, PRIORITY_CONTEXT = 20, PRIORITY_STEP = 12
};

struct saved_file {
	int node;
	const char *name;
	struct slice text;
};

/* The messages that a cost counts. By default, all that nodes send to each other and to services. */
struct counted_messages {
	int64_t since_ns;
	lane_set from, to; /* nodes and services; 0: the default */
	const char *type;  /* NULL: any */
};

/* Everything is borrowed for the call. */
struct failed_run {
	const struct trace *trace;
	const struct history *history;
	const struct network *network;      /* the links without faults */
	const uint64_t *evidence;           /* entries that are 0 are ignored */
	size_t evidence_n;
	const struct finding_data *finding; /* or NULL */
	const json_t *diagnosed;            /* advice_events; or NULL */
	const json_t *noted;                /* the events of advice_note; or NULL */
	lane_set nodes;                     /* the accused */
	int64_t t_ns;                       /* of the violation */
	struct counted_messages counted;
	bool is_safety, is_cost;
	bool needs_no_crash;
	bool has_causes;                    /* each message is known to come from one handler: the nodes ran in lockstep */
	bool is_opaque;                     /* real servers: the trace has at most the first bytes of their packets */
	const struct saved_file *files;     /* at the end of the run */
	size_t files_n;
};

/* All but "check" and the members about the advice. Owned by the caller. */
json_t *explanation_make(const struct failed_run *);

/* The functions below accept NULL and malformed explanations, because a run file is untrusted. */

/* Calls `add` for each subject, with its facts on separate lines. */
void explanation_each_subject(const json_t *, void (*add)(void *ctx, const char *about, const char *text), void *ctx);
/* One line for each event, and below it what its handler printed. */
void explanation_print_story(struct buf *, const json_t *);
/* The parts of a story's line: "> 70   0.262 s  ", where ">" marks the wrong claims, or else the evidence;
 * "on_vote raft.py:21", if it is known; and the files that its handler saved. */
void explanation_print_head(struct buf *, const json_t *, const json_t *line);
bool explanation_marks(const json_t *, const json_t *line);
bool explanation_print_place(struct buf *, const json_t *, const json_t *line);
void explanation_print_writes(struct buf *, const json_t *, const json_t *line);
/* The callers of the line at which a node crashed or hung; nothing if it has none. */
void explanation_print_callers(struct buf *, const json_t *);
/* The entry of "prints" for the line's handler; or NULL. */
const json_t *explanation_prints(const json_t *, const json_t *line);

#endif
