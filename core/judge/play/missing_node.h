/* missing_node.h - ends a run whose test asks for a node where there is none.
 *
 * A rerun without some faults takes a script into states that its author never saw: no node is up, or none leads. The
 * kit's steps then end the run without a verdict, so a lab need not check each set before it takes a node from it. */
#ifndef DLAB_MISSING_NODE_H
#define DLAB_MISSING_NODE_H

struct play;

/* The run that this thread is playing, or NULL. Steps such as lane_first are not given it. */
void missing_node_set_run(struct play *);
[[noreturn]] void missing_node(void);

#endif
