/* export_edn.h - the client history of a run, as Jepsen writes history.edn: one EDN map per line.
 *
 *   {:index 0, :time 1000000, :type :invoke, :process 1, :f :write, :value [0 3], :node "n1"}
 *
 * Client cN starts as process N, and becomes a new process after each operation whose outcome is unknown. Faults are
 * events of the process :nemesis. edn_workloads.h decides :f and :value. */
#ifndef DLAB_EXPORT_EDN_H
#define DLAB_EXPORT_EDN_H

#include <stdio.h>

#include "store.h"

/* Writes the history of a finished run. Returns the number of events, or -1 if the run file cannot be read.
 * The caller checks the stream for write errors. */
int64_t export_edn_history(struct store_run *, FILE *, struct err *);
/* The same as Jepsen's history.txt: process, type, f, value and error, separated by tabs. */
int64_t export_history_table(struct store_run *, FILE *, struct err *);

#endif
