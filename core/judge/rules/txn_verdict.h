/* txn_verdict.h - fails a test with a transaction anomaly, and draws its dependency cycle. */
#ifndef DLAB_TXN_VERDICT_H
#define DLAB_TXN_VERDICT_H

#include "judge/check/txn_model.h"
#include "judge/lab/lab.h"

/* In a Maelstrom test, the verdict's source is this, followed by Elle's name of the anomaly. */
#define TXN_SOURCE_ELLE "Elle: "

/* Each transaction's `index` is its place in the play's history. hint NULL: general advice on that kind of anomaly. */
[[noreturn]] void fail_txn_anomaly(struct play *, const struct txn_model *, const struct txn_case *,
	const struct txn_anomaly *, const char *hint);

#endif
