/* txn_model.h - consistency models for transactions, by the names that Elle and Maelstrom use. */
#ifndef DLAB_TXN_MODEL_H
#define DLAB_TXN_MODEL_H

#include "txn_graph.h"

struct txn_model {
	const char *name;    /* "read-committed" */
	const char *aliases; /* its other names, separated by spaces */
	unsigned forbids;    /* TXN_KIND of each anomaly */
	int order;           /* enum txn_order: the cycles that it forbids may include this order's edges */
};

/* A name that Elle knows, but for which it looks for no anomaly. */
struct txn_refusal {
	const char *names, *reason;
};

/* Each is ended by an entry without a name. */
extern const struct txn_model txn_models[];
extern const struct txn_refusal txn_refusals[];

/* NULL and an error, which gives the reason and lists the models, if no model has that name. */
const struct txn_model *txn_model_find(struct slice name, struct err *);
/* Takes the first name off a list such as "read-committed, read-atomic". NULL: no model has that name. */
const struct txn_model *txn_model_next(const char **list);
/* Checks that a list names at least one model, and only known ones. */
[[nodiscard]] int txn_models_validate(const char *list, struct err *);
/* The last kind of cycle that it forbids, from TXN_G0 to TXN_G2. It forbids those before it too. */
int txn_model_widest_cycle(const struct txn_model *);
/* In the arena: "no G1, lost-update or G-single". */
const char *txn_model_summary(struct arena *, const struct txn_model *);

/* Static: "G-single" and so on. */
const char *txn_kind_name(int kind);
/* In the arena: the kind's name, with "-process" or "-realtime" if the cycle needs that order. */
const char *txn_anomaly_name(struct arena *, const struct txn_anomaly *);

struct txn_case {
	const struct txn *txns;
	size_t n;
	bool registers;
	/* Check registers as Maelstrom does: tolerate values that no transaction wrote, and future reads in the models that
	 * allow internal anomalies. Also assume that a register's writes follow its reads. */
	bool as_elle;
};

/* The most basic anomaly that the model forbids, in the arena; or NULL. A cycle is a shortest one of its kind. As in
 * Elle, a model is only checked for the anomalies in check_txn.h, so monotonic-atomic-view, for example, demands no
 * more than read-committed. */
const struct txn_anomaly *txn_model_violation(struct arena *, const struct txn_model *, const struct txn_case *);

/* Checks one history against several models. Start with { .history = ... }. */
struct txn_checker {
	struct txn_case history;
	struct txn_graph graph[TXN_REAL_TIME + 1]; /* by key order; built on first use */
};

/* Like txn_model_violation, but a cycle is a shortest one among all that the model forbids. It also orders the versions
 * of registers by client or by real time if the model guarantees that. */
const struct txn_anomaly *txn_smallest_violation(struct arena *, struct txn_checker *, const struct txn_model *);
void txn_checker_done(struct txn_checker *);

#endif
