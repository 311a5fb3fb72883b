/* phase_log.h - which phases a run went through, and what it skipped.
 *
 * The log is metadata and not part of the trace, so naming a phase changes no trace hash. It is a JSON object, the same
 * in a run file (STORE_PHASES) and as members of a run in `dlab test --json`. Every member is optional:
 *
 *   "variant"   {id, title}: the row that a storm's seed drew
 *   "phases"    [{id, title, seq, t_ns}], in order; each lasts from event `seq` until the next one begins
 *   "phase"     {id, title}: the phase in which the run failed
 *   "marks"     [{id, title, reached}], in the order of the lesson's steps; only in a failed run (mark.h)
 *   "skipped"   [{what, why, phase?}]: phases and checks that the fabric or the node could not run
 *   "fault_tools"  on docker, a text that says which tool injects each kind of network fault
 *
 * The functions accept NULL and malformed logs, because a run file is untrusted. */
#ifndef DLAB_PHASE_LOG_H
#define DLAB_PHASE_LOG_H

#include "base/json.h"

/* The "rule" of a run whose whole test was skipped. Its verdict is "unknown", and "seen" has the reason. */
#define TEST_CANNOT_RUN "the test cannot run here"

/* The members of a log that the object has, as a new log; NULL if it has none. */
json_t *phase_log_from_run(const json_t *run);
/* The entry of "phases" that contains an event or a time; borrowed; or NULL. */
const json_t *phase_log_at_event(const json_t *log, uint64_t seq);
const json_t *phase_log_at_time(const json_t *log, int64_t t_ns);

/* How many of the "marks" are done. A mark that was reached completes those before it, since a node with other message
 * names may reach only the later ones. These two also take a verdict (verdict_text.h). */
size_t phase_log_marks_done(const json_t *log);
/* The mark after those; borrowed. NULL if only the test itself remains. */
const json_t *phase_log_next_mark(const json_t *log);

/* "drain: three nodes leave", of a phase or a variant; empty for NULL. */
struct phase_label {
	char s[200];
};
struct phase_label phase_label(const json_t *entry);

/* Adds the entries that are new. *all is owned by the caller, and NULL while it is empty. */
void skipped_merge(json_t **all, const json_t *more);
/* Appends a sentence for each reason, each on its own line. */
void skipped_print(struct buf *, const json_t *skipped);

#endif
