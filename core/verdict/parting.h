/* parting.h - the step at which two versions of a node part, in two runs on sim with the same seed and commands.
 *
 * Both runs are deterministic, so they are equal until one node gets the same input in both, and answers differently.
 * Prints, drawings and message ids do not count. A parting is a JSON object:
 *
 *   "t_ns", "node"   when and where the step began
 *   "input"          what the node got: "got `ask id=7` from n3"
 *   "versions"       [{seq, did}] for the two traces: the input's event there, and what only that version did in the
 *                    step: "sent `decide id=7 commit=false` to n3", or "did nothing"
 *   "first_t_ns"     when the runs first differed, if that was in an earlier step than the one that is described
 *   "one_design"     false if even the first message between nodes differs. They are then probably two designs, whose
 *                    first difference explains nothing
 *
 * Its texts quote what nodes have sent, and are safe for a terminal. */
#ifndef DLAB_PARTING_H
#define DLAB_PARTING_H

#include "base/json.h"
#include "trace/trace.h"

/* A key of a run file: "1" if the node was a changed copy that no longer exists, so that no command repeats the run. */
#define STORE_TEMPORARY_NODE "temporary_node"

/* `evidence` has the events of a violation in the first trace; it may be empty, and zeros are ignored. A changed line
 * may act earlier without harm, so a similar step that led directly to one of them is preferred to the first one.
 * Owned by the caller. NULL if the runs do not differ, or if no node's step is the cause. */
json_t *parting_find(const struct trace *, const struct trace *, const uint64_t *evidence, size_t evidence_n);

/* Appends lines that end with newlines. The names are those of the two versions, such as "Your node" and "The copy":
 *
 *     At 0.412 s, n1 got `ask id=7` from n3.
 *       Your node  did nothing.
 *       The copy   sent `decide id=7 commit=false` to n3. */
void parting_print(struct buf *, const json_t *parting, const char *first_name, const char *second_name);

#endif
