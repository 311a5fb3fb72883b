/* fault_command.h - reads a fault as users write it: at a prompt, in a scenario, or in a test's schedule.
 *
 * A short form expands to a full form, which names its nodes and does not depend on the state of a run:
 *
 *     crash leader     kill n3
 *     delay 100ms      latency * > * 100ms
 *     cut n1 n2        cut n1 | n2 */
#ifndef DLAB_FAULT_COMMAND_H
#define DLAB_FAULT_COMMAND_H

#include "roles.h"

/* --- named_partition.c: the commands `isolate`, `halves`, `bridge` and `ring`, which stand for lists of cuts --- */
enum { NAMED_PARTITION_CUTS_MAX = NODES_MAX };

bool named_partition_exists(struct slice name);
/* `node` is the command's argument, and may be empty. Returns the number of cuts, or -1 and an error. Except for
 * `ring`, there are two: one for each direction. */
[[nodiscard]] int named_partition_cuts(const struct lanes *, struct slice name, struct slice node,
	struct fault out[NAMED_PARTITION_CUTS_MAX], struct err *);

/* --- fault_command.c --- */
enum { RUN_FAULTS_MAX = NAMED_PARTITION_CUTS_MAX }; /* that one command stands for */

/* The first word of a fault or a request. */
struct typed_verb {
	const char *word;  /* NULL ends the table */
	const char *means; /* the word of the full form */
	const char *examples;
};

extern const struct typed_verb typed_verbs[];
/* NULL if the word is not in the table. */
const struct typed_verb *typed_verb_find(struct slice word);

/* Reads a full form. As fault_parse, but commas between names are optional, a cut may have more than two sides, and
 * there are named partitions. */
[[nodiscard]] int run_fault_parse(const struct lanes *, struct slice, struct fault out[RUN_FAULTS_MAX], struct err *);
/* Appends the full form of a line, which may still be invalid. A full form is copied. Fails if no node has a role,
 * or if a list of nodes could mean two things. */
[[nodiscard]] int fault_command_expand(struct buf *out, const struct roles *, struct slice line, struct err *);
/* Reads any form: the number of its faults, or -1 and an error. */
[[nodiscard]]
int fault_command_parse(const struct roles *, struct slice line, struct fault out[RUN_FAULTS_MAX], struct err *);
/* Whether the line's meaning depends on which nodes have a role. */
bool fault_command_has_role(const struct roles *, struct slice line);
/* Checks a line of a file: -1 and the likely intention if the fault can affect nothing. For a full form, which releases
 * up to 0.4.0 accepted, the result is 1 instead, and the error is only a warning. */
[[nodiscard]] int fault_command_check_effect(const struct roles *, struct slice line, struct err *);
/* True, with the likely intention, if the faults of one line change nothing in any state of a run. */
bool faults_are_void(const struct lanes *, const struct fault *, int n, struct err *why);
/* Removes the nodes and roles at the start of a line, and writes them as "n1,n2" into the empty `out`. */
[[nodiscard]] int fault_command_take_nodes(struct buf *out, const struct roles *, struct slice *line, struct err *);
/* True also for "n9" in a cluster of five, so that the error is about the name. */
bool looks_like_node(struct slice word);

#endif
