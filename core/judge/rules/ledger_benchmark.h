/* ledger_benchmark.h - one experiment for every protocol that serves the ledger (ledger.h), to compare them.
 *
 * It knows no message types. It assumes that an idle cluster is silent, and that the leader is the first replica to
 * send a message after a request. */
#ifndef DLAB_LEDGER_BENCHMARK_H
#define DLAB_LEDGER_BENCHMARK_H

#include "judge/lab/lab.h"

/* Reports "messages per decision", "decision latency", "messages per leader change" and "bytes per leader change".
 * A leader change costs what a decision with it takes beyond the next one, with the old leader still down. */
extern const struct test ledger_benchmark_test;

#endif
